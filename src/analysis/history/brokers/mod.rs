//! The history of each broker, as far as the packets show it: serving, handing over, silent, fenced,
//! back and leading again. Detectors, reports and the TUI read it, and do not derive their own.

mod blocked_paths;
mod controllers;
mod events;
mod failovers;
mod identities;
mod outages;
mod silences;
mod verdicts;

use std::collections::BTreeMap;

use super::{
    History,
    defaults::{BROKER_HEARTBEAT_INTERVAL, BROKER_SESSION_TIMEOUT},
    endings::{MAX_HANDOVER, TcpConnection},
    is_redirect,
    periods::{Period, Periods},
    topology::{Node, canonical_server},
};
use crate::source::session::{Endpoint, Exchange, TopicInstances};
pub(crate) use blocked_paths::BlockedPath;
pub(crate) use events::{Broker, BrokerEvent, BrokerState};
pub(crate) use failovers::Failover;
use identities::Identities;
pub(crate) use outages::{Outage, unanswered};
use silences::Silence;
pub(crate) use verdicts::{Fault, Listing, Reaction, Stoppage, Verdict};

/// The shortest time in which the controller can fence a broker that has fallen silent:
/// `broker.session.timeout.ms` less `broker.heartbeat.interval.ms`.
pub(crate) const MIN_FAILOVER: i64 = BROKER_SESSION_TIMEOUT - BROKER_HEARTBEAT_INTERVAL;

/// With default settings, KRaft has dropped a failed broker from Metadata after this long.
const MAX_FAILOVER: i64 = BROKER_SESSION_TIMEOUT + BROKER_HEARTBEAT_INTERVAL;

/// The connections to each server, in the order in which they were opened.
type ByServer<'a> = BTreeMap<Endpoint, Vec<&'a TcpConnection<'a>>>;

#[derive(Default)]
pub(crate) struct BrokerHistory<'a> {
    /// Every restart and outage, in time order.
    pub(crate) events: Vec<BrokerEvent>,
    /// The outages that connections show, except for shutdowns that left another broker to serve.
    pub(crate) outages: Vec<(Outage<'a>, Failover)>,
    pub(crate) blocked_paths: Vec<BlockedPath<'a>>,
    /// The brokers at the servers that failed, even if Metadata does not list those listeners.
    pub(crate) failed_nodes: BTreeMap<Endpoint, Node>,
    /// Sorted by server and time, and disjoint.
    stoppages: Vec<Stoppage>,
    /// Around the controlled restarts.
    restarts: ClusterPeriods,
    /// Around the moves of leaders that no failure forced.
    handovers: ClusterPeriods,
    /// The instants at which any leader or coordinator was seen to change.
    changes: ClusterPeriods,
}

#[derive(Default)]
struct ClusterPeriods(Vec<(usize, Periods)>);

impl<'a> BrokerHistory<'a> {
    pub(super) fn of(history: &History<'a>) -> BrokerHistory<'a> {
        let mut by_server = ByServer::new();
        for connection in history.endings.direct_connections() {
            by_server.entry(connection.server()).or_default().push(connection);
        }
        let identities = Identities::new(history);
        let silences =
            Vec::from_iter(by_server.values().flat_map(|it| silences::find(history, it)));
        let mut blocked_paths = blocked_paths::find(&by_server);
        let outages =
            outages::find(&by_server, &silences, &identities, &blocked_paths, &history.topology);
        let mut outages = failovers::harmful(history, outages);
        let of_paths = outages.extract_if(.., |(it, failover)| {
            if it.is_of_controller() {
                !controllers::has_broker_failed(it, &by_server, &identities, &history.topology)
            } else {
                !it.attempts.is_empty() && failover.verdict.fault() == Fault::Path
            }
        });
        blocked_paths.extend(
            of_paths.flat_map(|(it, _)| blocked_paths::of_outage(&it, &by_server, &identities)),
        );
        blocked_paths.sort_by_key(|path| (path.server, path.host));
        let mut brokers = BrokerHistory {
            outages,
            blocked_paths,
            stoppages: silences
                .iter()
                .filter(|it| !it.waiting.iter().any(|it| is_to_controller(history, it)))
                .filter_map(|it| Stoppage::of_silence(history, &identities, it.clone()))
                .collect(),
            ..BrokerHistory::default()
        };
        let stopped = brokers
            .outages
            .iter()
            .flat_map(|(it, _)| it.servers.iter().map(|&server| (server, it.start)));
        let silent = brokers.failed_over().map(|it| (it.server, it.period.start));
        brokers.failed_nodes = stopped
            .chain(silent)
            .filter_map(|(server, time)| Some((server, identities.at(server, time)?)))
            .collect();
        brokers.events = events::join(brokers.signs(history, &identities), &history.topology);
        let cut_off = brokers.events.iter().flat_map(|event| {
            Stoppage::of_omission(event, &by_server, &identities, &history.topology)
        });
        for stoppage in Vec::from_iter(cut_off) {
            brokers.add_cut_off(stoppage, &silences);
        }
        brokers.date_handovers(history);
        brokers
    }

    /// Adds the stoppage of a broker that was cut off from its cluster, unless it fell silent too.
    fn add_cut_off(&mut self, stoppage: Stoppage, silences: &[Silence]) {
        let Stoppage { server, period, .. } = stoppage;
        let until_dropped = Period::new(period.start, period.start + MAX_FAILOVER);
        let mut own = silences.iter().filter(|silence| silence.server == server);
        let was_silent = own.any(|silence| silence.period.overlaps(until_dropped));
        if !was_silent && self.stoppage(server, period).is_none() {
            let is_earlier = |other: &Stoppage| (other.server, other.period) < (server, period);
            self.stoppages.insert(self.stoppages.partition_point(is_earlier), stoppage);
        }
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
    pub(crate) fn stoppage(&self, server: Endpoint, period: Period) -> Option<&Stoppage> {
        let server = canonical_server(server);
        let idx = self
            .stoppages
            .partition_point(|it| (it.server, it.period.end) < (server, period.start));
        self.stoppages.get(idx).filter(|it| it.server == server && it.period.overlaps(period))
    }

    /// The stoppages in which packets to a broker were lost, and nothing shows whether it had failed.
    pub(crate) fn unreachable(&self) -> impl Iterator<Item = &Stoppage> {
        self.stoppages.iter().filter(|it| it.verdict.fault() == Fault::Unsettled)
    }

    fn failed_over(&self) -> impl Iterator<Item = &Stoppage> {
        self.stoppages.iter().filter(|it| it.verdict.has_failed_over())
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
        let unplanned = self.outages.iter().filter(|(_, failover)| !failover.is_planned);
        let outages = unplanned.map(|(it, _)| {
            sign(
                &Vec::from_iter(it.servers.clone()),
                &[(BrokerState::Silent, it.start)],
                it.recovered,
            )
        });
        let silences = self.failed_over().map(|it| {
            sign(
                &[it.server],
                &[(BrokerState::Silent, it.period.start)],
                it.is_over.then_some(it.period.end),
            )
        });
        shutdowns.chain(outages).chain(silences).flatten().collect()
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
        let mut by_cluster: BTreeMap<usize, Vec<Period>> = BTreeMap::new();
        periods.for_each(|(cluster, period)| by_cluster.entry(cluster).or_default().push(period));
        let merged =
            by_cluster.into_iter().map(|(cluster, all)| (cluster, Periods::from_iter(all)));
        ClusterPeriods(merged.collect())
    }

    fn overlap(&self, cluster: usize, period: Period) -> bool {
        let mut own = self.0.iter().filter(|(other, _)| may_be_same_cluster(cluster, *other));
        own.any(|(_, periods)| periods.overlaps(period))
    }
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
