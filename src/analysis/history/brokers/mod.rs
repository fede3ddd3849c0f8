//! The history of each broker, as far as the packets show it: serving, handing over, silent, fenced,
//! back and leading again. Detectors, reports and the TUI read it, and do not derive their own.

mod blocked_paths;
mod controllers;
mod cut_offs;
mod episode;
mod events;
mod failovers;
mod identities;
mod outages;
mod servers;
mod silences;
mod verdicts;

use std::collections::BTreeMap;

use super::{
    History,
    defaults::{BROKER_HEARTBEAT_INTERVAL, BROKER_SESSION_TIMEOUT},
    endings::{MAX_HANDOVER, TcpConnection},
    is_redirect,
    periods::{Period, Periods, periods_by_key},
    topology::{Node, Topology, canonical_server},
};
use crate::source::session::{Endpoint, Exchange, TopicInstances};
pub(crate) use episode::Episode;
pub(crate) use events::{Broker, BrokerEvent, BrokerState};
use failovers::Failover;
use identities::Identities;
pub(crate) use outages::unanswered;
use servers::Servers;
use silences::Silence;
use verdicts::Judge;
pub(crate) use verdicts::{FailureMode, Listing, Verdict};

/// The shortest time in which the controller can fence a broker that has fallen silent:
/// `broker.session.timeout.ms` less `broker.heartbeat.interval.ms`.
pub(crate) const MIN_FAILOVER: i64 = BROKER_SESSION_TIMEOUT - BROKER_HEARTBEAT_INTERVAL;

/// With default settings, KRaft has dropped a failed broker from Metadata after this long.
const MAX_FAILOVER: i64 = BROKER_SESSION_TIMEOUT + BROKER_HEARTBEAT_INTERVAL;

#[derive(Default)]
pub(crate) struct BrokerHistory<'a> {
    /// Every restart and outage, in time order.
    pub(crate) events: Vec<BrokerEvent>,
    /// The outages that connections show, except for shutdowns that left another broker to serve.
    pub(crate) outages: Vec<Episode<'a>>,
    /// The episodes of single hosts in which no broker failed, by server and host.
    pub(crate) blocked_paths: Vec<Episode<'a>>,
    /// The brokers at the servers that failed, even if Metadata does not list those listeners.
    pub(crate) failed_nodes: BTreeMap<Endpoint, Node>,
    /// The episodes of established connections, except for mere stalls of a broker that kept its
    /// partitions and groups. They are sorted by server and time, and disjoint.
    stoppages: Vec<Episode<'a>>,
    /// Around the controlled restarts.
    restarts: ClusterPeriods,
    /// Around the moves of leaders that no failure forced.
    handovers: ClusterPeriods,
    /// The instants at which any leader or coordinator was seen to change.
    changes: ClusterPeriods,
}

#[derive(Default)]
struct ClusterPeriods(BTreeMap<usize, Periods>);

impl<'a> BrokerHistory<'a> {
    pub(super) fn of(history: &History<'a>) -> BrokerHistory<'a> {
        let (servers, topology) = (&Servers::of(history), &*history.topology);
        let identities = &servers.identities;
        let silences = servers.all.values().flat_map(|it| silences::find(history, &it.connections));
        let silences = Vec::from_iter(silences);
        let mut blocked_paths =
            blocked_paths::find(servers, &Judge::new(history, servers, [].iter()));
        let outages = outages::find(servers, &silences, &blocked_paths, topology);
        let of_brokers =
            silences.iter().filter(|it| !it.waiting.iter().any(|it| is_to_controller(history, it)));
        let mut stoppages = Vec::from_iter(of_brokers.map(|it| it.episode(identities)));

        let judge = Judge::new(history, servers, outages.iter().chain(&stoppages));
        let mut outages = failovers::harmful(history, outages);
        for episode in outages.iter_mut().chain(&mut stoppages) {
            episode.verdict = judge.verdict(episode);
        }
        stoppages.retain(|it| {
            it.verdict.has_failed_over()
                || !matches!(it.verdict.fault, FailureMode::Stall | FailureMode::Unknown)
        });
        let of_paths = outages.extract_if(.., |it| it.verdict.fault.is_of_path());
        blocked_paths.extend(of_paths.flat_map(|it| blocked_paths::split(it, servers)));
        blocked_paths.sort_by_key(|it| it.attempts.first().map(|it| (it.server(), it.host())));

        let mut brokers =
            BrokerHistory { outages, blocked_paths, stoppages, ..BrokerHistory::default() };
        let failed =
            brokers.failures().flat_map(|it| it.servers.iter().map(|&server| (server, it.start)));
        brokers.failed_nodes = failed
            .filter_map(|(server, time)| Some((server, identities.at(server, time)?)))
            .collect();
        brokers.events = events::join(brokers.signs(history, identities), topology);
        let cut_offs = cut_offs::find(&brokers.events, servers, topology).into_iter();
        let cut_offs = cut_offs.map(|it| Episode { verdict: judge.verdict(&it), ..it });
        brokers.add_cut_offs(cut_offs.collect(), &silences);
        brokers.date_handovers(history);
        brokers
    }

    /// Adds the episodes of brokers that were cut off from their clusters, unless they fell silent too.
    fn add_cut_offs(&mut self, mut cut_offs: Vec<Episode<'a>>, silences: &[Silence]) {
        let silent = periods_by_key(silences.iter().map(|it| (it.server, it.period)));
        cut_offs.retain(|episode| {
            let until_dropped = Period::new(episode.start, episode.start + MAX_FAILOVER);
            episode.servers.iter().all(|&server| {
                !silent.get(&server).is_some_and(|periods| periods.overlaps(until_dropped))
                    && self.stoppage(server, episode.period()).is_none()
            })
        });
        cut_offs.sort_by_key(|it| (it.server(), it.start));
        cut_offs.dedup_by(|a, b| a.servers == b.servers && a.period().overlaps(b.period()));
        self.stoppages.append(&mut cut_offs);
        self.stoppages.sort_by_key(|it| (it.server(), it.start));
    }

    /// Whether leaders may move at `time` because of a controlled restart.
    pub(crate) fn is_restarting(&self, cluster: usize, time: i64) -> bool {
        self.restarts.overlap(cluster, Period::at(time))
    }

    /// Whether leaders moved around `time` although no broker had failed.
    pub(crate) fn is_handing_over(&self, cluster: usize, time: i64) -> bool {
        self.handovers.overlap(cluster, Period::at(time))
    }

    /// Whether any leader or coordinator was seen to change in `period`.
    pub(crate) fn has_change(&self, cluster: usize, period: Period) -> bool {
        self.changes.overlap(cluster, period)
    }

    /// The first stoppage of `server` that overlaps `period`.
    pub(crate) fn stoppage(&self, server: Endpoint, period: Period) -> Option<&Episode<'a>> {
        let server = Some(canonical_server(server));
        let is_past = |it: &Episode<'_>| (it.server(), it.period().end) < (server, period.start);
        let next = self.stoppages.get(self.stoppages.partition_point(is_past));
        next.filter(|it| it.server() == server && it.period().overlaps(period))
    }

    /// The stoppages in which packets to a broker were lost, and nothing shows whether it had failed.
    pub(crate) fn unreachable(&self) -> impl Iterator<Item = &Episode<'a>> {
        self.stoppages.iter().filter(|it| it.verdict.is_unsettled())
    }

    /// Whether the broker at `server` had an outage in `period`.
    pub(crate) fn has_failed(&self, server: Endpoint, period: Period) -> bool {
        let server = canonical_server(server);
        self.failures().any(|it| it.servers.contains(&server) && it.period().overlaps(period))
    }

    /// The outages, and the stoppages after which the cluster went on without the broker.
    fn failures(&self) -> impl Iterator<Item = &Episode<'a>> {
        self.outages.iter().chain(self.stoppages.iter().filter(|it| it.verdict.has_failed_over()))
    }

    /// An event for each shutdown, outage and failover of a silent server.
    fn signs(&self, history: &History<'_>, identities: &Identities<'_, '_>) -> Vec<BrokerEvent> {
        let topology = &history.topology;
        let sign = |servers: &[Endpoint], states: &[(BrokerState, i64)], back: Option<i64>| {
            let (&server, &(_, time)) = servers.first().zip(states.first())?;
            let node = servers.iter().find_map(|&server| identities.at(server, time));
            Some(BrokerEvent {
                broker: node.map_or(Broker::At(server), Broker::Node),
                cluster: node
                    .map_or_else(|| topology.instances.cluster_of(server, time), |it| it.cluster),
                has_left: true,
                states: states
                    .iter()
                    .copied()
                    .chain(back.map(|it| (BrokerState::Back, it)))
                    .collect(),
            })
        };
        let shutdowns = history.endings.shutdowns.iter().map(|it| {
            let states =
                [(BrokerState::HandingOver, it.handed_over), (BrokerState::Stopped, it.stopped)];
            sign(&[it.server], &states, it.back)
        });
        let failures = self.failures().filter(|it| !it.failover.is_planned).map(|it| {
            let servers = Vec::from_iter(it.servers.iter().copied());
            sign(&servers, &[(BrokerState::Silent, it.start)], it.recovered)
        });
        shutdowns.chain(failures).flatten().collect()
    }

    fn date_handovers(&mut self, history: &History<'_>) {
        let History { index, topology, .. } = history;
        let (controlled, others): (Vec<_>, Vec<_>) =
            self.events.iter().partition(|it| it.is_controlled());
        self.restarts = ClusterPeriods::of(controlled.into_iter().filter_map(|event| {
            let stopped = event.time_of(BrokerState::Stopped)?;
            let back = event.time_of(BrokerState::Back).unwrap_or(stopped);
            Some((event.cluster, Period::new(stopped - MAX_HANDOVER, back + MAX_HANDOVER)))
        }));
        // Metadata can first show a broker's return together with its election.
        let failures = ClusterPeriods::of(others.iter().map(|event| {
            let Period { start, end } = event.absence();
            (event.cluster, Period::new(start, end - 1))
        }));
        let moves = topology.moves.iter().filter(|moved| moved.from.id >= 0);
        let planned = moves.clone().filter(|moved| {
            moved.to.id >= 0 && !failures.overlap(moved.to.cluster, Period::at(moved.time))
        });
        // Clients ask for Metadata after their first errors, and a coordinator then still has to load.
        self.handovers = ClusterPeriods::of(planned.map(|moved| {
            (
                moved.to.cluster,
                Period::new(moved.time - MIN_FAILOVER, moved.time + 2 * MIN_FAILOVER),
            )
        }));
        let redirected = index.exchanges().filter(|exchange| is_redirected(history, exchange));
        let redirects =
            redirected.filter_map(|it| Some((topology.cluster_of(&it), it.response?.time)));
        let changes = moves.map(|moved| (moved.from.cluster, moved.time)).chain(redirects);
        self.changes =
            ClusterPeriods::of(changes.map(|(cluster, time)| (cluster, Period::at(time))));
    }
}

impl ClusterPeriods {
    fn of(periods: impl Iterator<Item = (usize, Period)>) -> ClusterPeriods {
        ClusterPeriods(periods_by_key(periods))
    }

    fn overlap(&self, cluster: usize, period: Period) -> bool {
        let mut own = self.0.iter().filter(|&(&other, _)| may_be_same_cluster(cluster, other));
        own.any(|(_, periods)| periods.overlaps(period))
    }
}

/// Until when in `period` the other brokers omit `node` from Metadata, if they do so from its start.
fn omitted_until(topology: &Topology, node: Node, period: Period) -> Option<i64> {
    let snapshots = topology.snapshots_from(period.start).iter();
    let of_others = snapshots.take_while(|it| it.time <= period.end).filter(|it| {
        it.cluster() == node.cluster
            && topology.broker_at(it.exchange.server(), it.time) != Some(node)
    });
    let omissions = of_others.take_while(|it| it.listener(node).is_none());
    omissions.filter(|it| it.omits(node)).last().map(|it| it.time)
}

fn is_redirected(history: &History<'_>, exchange: &Exchange) -> bool {
    history.index.sent_errors(exchange).iter().copied().any(is_redirect)
        && !is_to_controller(history, exchange)
}

fn is_to_controller(history: &History<'_>, exchange: &Exchange) -> bool {
    history.endings.connection(exchange.connection).is_some_and(|it| it.is_to_controller)
}

/// Whether two cluster numbers are equal, or either is unknown.
pub(crate) fn may_be_same_cluster(a: usize, b: usize) -> bool {
    a == b || [a, b].contains(&TopicInstances::UNKNOWN_CLUSTER)
}

/// Whether the connections to one server show that it is a broker.
pub(crate) fn is_broker<'c>(connections: impl IntoIterator<Item = &'c TcpConnection<'c>>) -> bool {
    connections
        .into_iter()
        .any(|it| it.info.n_exchanges > 0 || it.is_kafka && it.last_heard().is_some())
}
