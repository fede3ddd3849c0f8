//! Attributes long waits to a broker (`slow-broker`, or `broker-unavailable` if the cluster lost it),
//! to replication (`slow-replication`), or to nothing that the capture shows (`long-wait`).
//!
//! Neither a broker nor replication is blamed for the waits of one host while others were served.

use std::{
    collections::{BTreeMap, BTreeSet},
    net::IpAddr,
};

use super::{
    broker_unavailable::{failover_errors, is_affected, remedy},
    connections::{Connections, broker_names, path_name, sole},
    delay_causes::{BrokerActivity, Episode, LONG_DELAY, episodes, total_length},
    delays::{Delay, MIN_DELAY},
    network_stall::stalled_connections,
    other_hosts::OtherHosts,
    slow_transfer::{SlowTransfer, Suspect},
};
use crate::analysis::check::{
    evidence::Evidence,
    incidents::{
        figure::Figure,
        incident::{Circumstance, Incident},
        kind::IncidentKind,
        phrases::occasions,
        traffic::Traffic,
    },
};
use crate::analysis::history::{
    Subject,
    brokers::{Broker, BrokerState, FailureMode, Listing, MIN_FAILOVER, Verdict, unanswered},
    defaults::OFFSETS_COMMIT_TIMEOUT,
    periods::{Period, periods_by_key},
    waits::WaitPart,
};
use crate::protocol::event::{MILLISECOND, counted, duration};
use crate::protocol::schema::ApiKey;
use crate::source::session::Endpoint;
use IncidentKind::{BrokerUnavailable, LongWait, SlowBroker, SlowReplication};

/// A delay without a known cause is reported if it lasts for `offsets.commit.timeout.ms`, the
/// shortest timeout of a request. Shorter delays are sustained, and reported too, if they cover
/// this time without a break, or add up to both this time and a tenth of the capture.
const LONG_WAIT: i64 = OFFSETS_COMMIT_TIMEOUT;

/// Adds incidents for long waits. Waits during a broker outage that is already in `incidents`
/// become symptoms of that outage, and waits on a blocked path are left to its incident.
pub(super) fn detect(
    traffic: &Traffic<'_>,
    connections: &Connections<'_>,
    mut delays: Vec<Delay>,
    incidents: &mut Vec<Incident>,
) {
    let blocked = stalled_connections(incidents);
    delays.retain(|delay| !blocked.contains(&delay.exchange.connection));
    delays.sort_by_key(|delay| (delay.period.start, delay.exchange.n));

    if delays.is_empty() {
        return;
    }
    let activity = BrokerActivity::of(traffic, connections);
    let other_hosts = OtherHosts::of(traffic, &delays);
    let mut by_cluster: BTreeMap<usize, ClusterDelays> = BTreeMap::new();
    for (n, period) in possible_symptoms(traffic, connections) {
        if let Some(cluster) = traffic.cluster_at(n) {
            by_cluster.entry(cluster).or_default().symptoms.push((n, period));
        }
    }
    for delay in delays {
        by_cluster.entry(traffic.cluster(&delay.exchange)).or_default().delays.push(delay);
    }
    for (cluster, mut delayed) in by_cluster {
        let is_in_cluster = |outage: &Incident| {
            outage.evidence.iter().any(|piece| {
                let connection = piece.connection.and_then(|n| traffic.index.connection(n));
                connection.zip(piece.time).is_some_and(|(connection, time)| {
                    traffic.history.topology.instances.cluster_of(connection.server, time)
                        == cluster
                })
            })
        };
        let outages = incidents
            .iter_mut()
            .filter(|incident| incident.kind == BrokerUnavailable && is_in_cluster(incident));
        leave_to_outages(&mut delayed.delays, outages);
        add_incidents(traffic, &activity, &other_hosts, cluster, delayed, incidents);
    }
}

/// The long waits in one cluster, and the other exchanges that a stalled broker could explain there.
#[derive(Default)]
struct ClusterDelays {
    delays: Vec<Delay>,
    symptoms: Vec<(u32, Period)>,
}

/// What the episodes of one incident have in common.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Cause {
    kind: IncidentKind,
    part: WaitPart,
    /// The host that waited, if other hosts did not.
    lone_host: Option<IpAddr>,
    /// The verdict on a broker that is unavailable.
    verdict: Option<Verdict>,
}

/// Adds an incident for each cause of the long waits in one cluster.
fn add_incidents(
    traffic: &Traffic<'_>,
    activity: &BrokerActivity<'_, '_>,
    other_hosts: &OtherHosts<'_, '_>,
    cluster: usize,
    delayed: ClusterDelays,
    incidents: &mut Vec<Incident>,
) {
    let ClusterDelays { delays, mut symptoms } = delayed;
    let waits = BTreeSet::from_iter(delays.iter().map(|delay| delay.exchange.n));
    symptoms.extend(delays.iter().map(|delay| (delay.exchange.n, delay.period)));
    let mut by_verdict: BTreeMap<_, Vec<&Delay>> = BTreeMap::new();
    for delay in &delays {
        by_verdict.entry(activity.failover(delay)).or_default().push(delay);
    }
    let others = by_verdict.remove(&None).unwrap_or_default();
    let mut by_cause = BTreeMap::from_iter(by_verdict.into_iter().map(|(verdict, own)| {
        let cause =
            Cause { kind: BrokerUnavailable, part: WaitPart::Broker, lone_host: None, verdict };
        (cause, episodes(own.into_iter()))
    }));
    for (part, ..) in WaitPart::ALL {
        for mut episode in episodes(others.iter().copied().filter(|delay| delay.part == part)) {
            if activity.is_planned_restart(cluster, &episode) {
                continue;
            }
            let lone_host = other_hosts.lone_sufferer(&episode.delays);
            let kind = match lone_host {
                Some(_) => LongWait,
                None => activity.attribute(&mut episode).unwrap_or(LongWait),
            };
            by_cause
                .entry(Cause { kind, part, lone_host, verdict: None })
                .or_default()
                .push(episode);
        }
    }
    let mut explained = BTreeSet::new();
    // A wait in a queue may be explained by the transfer that it followed, so those come last.
    let mut by_cause = Vec::from_iter(by_cause);
    by_cause.sort_by_key(|(cause, _)| (cause.kind, cause.part == WaitPart::Queue));
    for (cause @ Cause { kind, part, .. }, mut episodes) in by_cause {
        if kind != BrokerUnavailable {
            episodes.retain(|episode| {
                episode.delays.iter().any(|delay| !explained.contains(&delay.exchange.n))
            });
        }
        let Some(mut incident) = incident(traffic, activity, cause, &episodes) else {
            continue;
        };
        if incident.kind != LongWait {
            let margin = if kind == BrokerUnavailable { MIN_FAILOVER } else { 0 };
            for &(n, period) in &symptoms {
                let n_ended =
                    episodes.partition_point(|episode| episode.period.end + margin < period.start);
                let overlaps =
                    episodes.get(n_ended).is_some_and(|next| next.period.start <= period.end);
                // An error or a missing response at the same time may be a coincidence.
                let is_related = || waits.contains(&n) || is_affected(traffic, &incident.scope, n);
                if overlaps && is_related() && explained.insert(n) {
                    incident.explained_exchanges.push(n);
                }
            }
        } else if part == WaitPart::Receiving {
            let queued = queued_behind(&episodes, &delays).filter(|&n| explained.insert(n));
            incident.explained_exchanges.extend(queued);
        }
        incidents.push(incident);
    }
}

/// The exchanges among `delays` that waited in the queue of a connection during its slow responses.
fn queued_behind(transfers: &[Episode<'_>], delays: &[Delay]) -> impl Iterator<Item = u32> {
    let transfers = transfers.iter().flat_map(|episode| &episode.delays);
    let busy = periods_by_key(transfers.map(|it| (it.exchange.connection, it.period)));
    let queued = delays.iter().filter(move |delay| {
        let periods = busy.get(&delay.exchange.connection);
        delay.part == WaitPart::Queue
            && periods.is_some_and(|periods| periods.within(delay.middle()).next().is_some())
    });
    queued.map(|delay| delay.exchange.n)
}

/// Removes the delays that overlap a broker outage, and makes each a symptom of the earliest such
/// outage. `delays` must be sorted by their start.
fn leave_to_outages<'i>(delays: &mut Vec<Delay>, outages: impl Iterator<Item = &'i mut Incident>) {
    let mut outages: Vec<_> =
        outages.filter_map(|outage| Some((outage.period()?, outage))).collect();
    outages.sort_by_key(|&(period, _)| period);
    let mut outages = outages.into_iter().peekable();
    delays.retain(|delay| {
        let Period { start, end } = delay.period;
        while outages.next_if(|(period, _)| period.end + MIN_FAILOVER < start).is_some() {}
        match outages.peek_mut() {
            Some((period, outage)) if period.start <= end => {
                outage.explained_exchanges.push(delay.exchange.n);
                false
            }
            _ => true,
        }
    });
}

/// The numbers and periods of the exchanges that a stalled broker could explain: failover
/// errors and unanswered requests.
fn possible_symptoms(traffic: &Traffic<'_>, connections: &Connections<'_>) -> Vec<(u32, Period)> {
    let (_, last) = traffic.index.times().unwrap_or_default();
    let capture_end = last.saturating_add(traffic.index.silence.unwrap_or(0));
    let errors = failover_errors(traffic).into_iter().map(|(time, n)| (n, Period::at(time)));
    let open = connections
        .all()
        .flat_map(unanswered)
        .map(|exchange| (exchange.n, Period::new(exchange.time(), exchange.time() + MIN_DELAY)))
        .filter(|(_, period)| period.end <= capture_end);
    errors.chain(open).collect()
}

/// The incident for the episodes of one cause, if their delays are long or sustained.
fn incident(
    traffic: &Traffic<'_>,
    activity: &BrokerActivity<'_, '_>,
    Cause { mut kind, lone_host, verdict, .. }: Cause,
    episodes: &[Episode<'_>],
) -> Option<Incident> {
    let topology = &traffic.history.topology;
    let delays: Vec<_> =
        episodes.iter().flat_map(|episode| episode.delays.iter().copied()).collect();
    let n_open = delays.iter().filter(|delay| delay.exchange.response.is_none()).count();
    // Slow replication only delays responses. If no write is ever answered, the responses may
    // instead have been lost in a proxy.
    if kind == SlowReplication && n_open == delays.len() {
        kind = LongWait;
    }
    let (first, last) = traffic.index.times()?;
    let total = total_length(episodes);
    let lengths: Vec<_> = episodes.iter().map(|episode| episode.period.length()).collect();
    let worst = delays.iter().max_by_key(|delay| delay.period.length())?;
    let longest = worst.period.length();
    let is_sustained = lengths.iter().any(|&length| length >= LONG_WAIT)
        || total >= LONG_WAIT.max(last.saturating_sub(first) / 10);
    // Sustained delays count only in broker time, because healthy bulk transfers and deep pipelines
    // routinely spend a second or two in transit or in the queue.
    let is_harmful = is_sustained && worst.part == WaitPart::Broker
        || longest >= if kind == LongWait { LONG_WAIT } else { LONG_DELAY };
    let was_silent = verdict.is_some_and(|it| it.fault != FailureMode::ClusterLink);
    if !is_harmful && !was_silent {
        return None;
    }
    let servers: BTreeSet<_> = delays.iter().map(|delay| delay.server).collect();
    let node = |&server: &Endpoint| topology.broker_at(server, first);
    let transfer = SlowTransfer::of(traffic, worst).filter(|_| verdict.is_none());
    let brokers = broker_names(traffic, &servers, first);
    let subject = match (lone_host, transfer.as_ref().map(SlowTransfer::suspect)) {
        (None, _) | (_, Some(Suspect::Broker)) => brokers,
        (Some(host), None | Some(Suspect::Path)) => path_name(traffic, &[host], &servers, first),
        (Some(host), Some(Suspect::ClientOrUnknown)) => {
            format!("connections from {host} to {brokers}")
        }
    };
    let is_uncompared = matches!(kind, SlowBroker | SlowReplication)
        && sole(delays.iter().map(|delay| delay.host)).is_some();
    let comparison = match lone_host {
        Some(_) => ". Other hosts got prompt responses meanwhile",
        None if is_uncompared => ". No comparable request of another host was captured",
        None => "",
    };
    let occasions = occasions(&lengths);
    let is_fenced = verdict.is_some_and(|it| it.listing == Listing::Dropped);
    let what = match kind {
        BrokerUnavailable if !was_silent => {
            format!(
                "was dropped by its cluster while it answered, and held up requests {occasions}"
            )
        }
        BrokerUnavailable if is_fenced => format!("stopped answering {occasions}, and was fenced"),
        BrokerUnavailable => {
            format!("stopped answering {occasions}, and then sent its clients elsewhere")
        }
        SlowBroker if longest < MIN_DELAY => format!("slowed down {occasions}"),
        SlowBroker => format!("stalled {occasions}"),
        SlowReplication => format!("replication held up writes {occasions}"),
        _ => format!("responses were overdue {occasions}"),
    };
    let evidence: Vec<_> = delays.iter().map(|delay| cite(delay)).collect();
    let transit = transfer.as_ref().map_or_default(|it| format!(". {}", it.summary()));
    let mut incident = Incident {
        summary: format!(
            "{what}. {} waited; at worst, {}{transit}{comparison}",
            counted(delays.len(), "request"),
            cite(worst).detail,
        ),
        advice: match (verdict, &transfer) {
            (Some(verdict), _) => remedy(verdict.fault).to_owned(),
            (_, Some(transfer)) => transfer.advice(traffic),
            _ => advice(activity, kind, lone_host, &delays, worst).to_owned(),
        },
        scope: traffic.scope(delays.iter().map(|delay| &delay.exchange)),
        figures: vec![
            (Figure::Requests, delays.len() as i64),
            (Figure::Unanswered, n_open as i64),
            (Figure::DurationMs, total / MILLISECOND),
            (Figure::LongestMs, longest / MILLISECOND),
        ],
        end: delays.iter().map(|delay| delay.period.end).max(),
        primary: delays.iter().position(|delay| delay.exchange.n == worst.exchange.n),
        periods: episodes.iter().map(|episode| episode.period).collect(),
        ..Incident::new(kind, subject, evidence)
    };
    incident.figures.extend(transfer.iter().flat_map(SlowTransfer::figures));
    if kind == SlowReplication {
        return Some(Incident { last_change: departure(traffic, worst), ..incident });
    }
    if kind != LongWait {
        return Some(incident);
    }
    let brokers = servers.iter().filter_map(node).map(Subject::Broker);
    let partitions = topology
        .partitions
        .keys()
        .filter(|partition| incident.scope.topics.contains(&*partition.topic.name));
    let subjects: Vec<_> = brokers.chain(partitions.cloned().map(Subject::Partition)).collect();
    let onset = delays.iter().map(|delay| delay.exchange.time()).min()?;
    Some(incident.after_last_change(traffic, &subjects, onset))
}

/// The broker that left Metadata while a write waited for its replicas, or just afterwards.
fn departure(traffic: &Traffic<'_>, write: &Delay) -> Option<Circumstance> {
    let period = Period::new(write.period.start, write.period.end + LONG_DELAY);
    traffic.history.brokers().events.iter().find_map(|event| {
        let Broker::Node(node) = event.broker else { return None };
        let time = event.time_of(BrokerState::Unlisted)?;
        if !period.contains(time) || node.cluster != traffic.cluster(&write.exchange) {
            return None;
        }
        let delay = duration(time - period.start);
        Some(Circumstance {
            text: format!(
                "{delay} after the longest wait began, broker {} was missing from Metadata",
                node.id
            ),
            n: traffic.history.topology.snapshots_from(time).first().map(|it| it.exchange.n),
        })
    })
}

/// The remedy for the part of the broker or of the path in which the time went.
fn advice(
    activity: &BrokerActivity<'_, '_>,
    kind: IncidentKind,
    lone_host: Option<IpAddr>,
    delays: &[&Delay],
    worst: &Delay,
) -> &'static str {
    let are_all = |api| delays.iter().all(|delay| delay.exchange.api_key() == api);
    match (kind, worst.part) {
        (SlowReplication, _) => {
            "find the in-sync follower that lags, by its replica fetcher's MaxLag, and repair \
             or stop it; it holds up writes until replica.lag.time.max.ms removes it from the ISR"
        }
        (LongWait, WaitPart::Network) => {
            "the time went in transit, so look for congestion or packet loss on the path"
        }
        (LongWait, _) if lone_host.is_some() => {
            "check this host's link and any proxy on its path, then the partitions that only it uses"
        }
        (LongWait, _) => {
            "compare the broker's RequestQueueTimeMs, LocalTimeMs and RemoteTimeMs for this \
             API; if they are low, the time went in a proxy or on the path"
        }
        _ if worst.period.length() >= MIN_DELAY && !activity.is_responsive(worst) => {
            "it answered nobody meanwhile, so look for a pause of the whole process: in its \
             garbage collection log first, then on its host"
        }
        _ if are_all(ApiKey::API_VERSIONS) => {
            "only new connections waited, so compare their number with max.connections"
        }
        _ if are_all(ApiKey::PRODUCE) => {
            "only writes waited, so check the latency of the broker's log disks"
        }
        _ => {
            "it kept answering, so it is overloaded: check RequestHandlerAvgIdlePercent, and \
             move partitions off it or raise num.io.threads"
        }
    }
}

/// A wait and its split, e.g. `Fetch took 5.5 s (intended 500 ms, broker 5 s)`.
fn cite(Delay { exchange, wait, .. }: &Delay) -> Evidence {
    let wait = wait.whole;
    let parts = WaitPart::ALL.into_iter().filter_map(|(part, name, _)| {
        let nanos = wait.part(part).filter(|&nanos| nanos > wait.total() / 100)?;
        Some(format!("{name} {}", duration(nanos)))
    });
    let verb = exchange.response.map_or("was unanswered after", |_| "took");
    let api = exchange.api_key();
    let parts = parts.collect::<Vec<_>>().join(", ");
    let detail = format!("{api} {verb} {} ({parts})", duration(wait.total()));
    Evidence::wait(exchange, detail)
}
