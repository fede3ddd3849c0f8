//! Attributes long waits to a broker (`slow-broker`, or `broker-unavailable` if it is fenced), to
//! replication (`slow-replication`), or to nothing that the capture shows (`long-wait`).

use std::collections::{BTreeMap, BTreeSet};

use super::{
    broker_unavailable::{failover_errors, has_error},
    connections::{Connections, broker_name},
    delays::{self, Delay, MIN_DELAY},
    outages::unanswered,
};
use crate::analysis::check::incidents::{incident::Incident, kind::IncidentKind, traffic::Traffic};
use crate::analysis::check::{
    evidence::Evidence,
    incidents::phrases::{duration, list, occasions},
};
use crate::analysis::history::{
    Subject,
    periods::{Period, Periods},
    topology::Topology,
};
use crate::analysis::history::{
    endings::HANDOVER_ERRORS,
    waits::{RequestClass, WaitPart},
};
use crate::protocol::event::{MILLISECOND, SECOND, counted};
use crate::protocol::schema::ApiKey;
use crate::source::session::{Endpoint, Handshake};
use IncidentKind::{BrokerUnavailable, LongWait, SlowBroker, SlowReplication};

/// One delay of a known cause is reported if it outlasts `heartbeat.interval.ms`.
const LONG_DELAY: i64 = 3 * SECOND;

/// Any other must outlast `offsets.commit.timeout.ms`, the shortest timeout of a request. So must
/// recurring delays in total, which must also take a tenth of the capture.
const LONG_WAIT: i64 = 5 * SECOND;

/// The controller fences a silent broker no sooner: `broker.session.timeout.ms` less
/// `broker.heartbeat.interval.ms`. Shorter delays this near a leader change are a planned restart's.
const MIN_FAILOVER: i64 = 7 * SECOND;

/// Allows for `retry.backoff.ms` and a new connection between a timeout and the retry.
const RETRY_GAP: i64 = 250 * MILLISECOND;

/// Delays that overlap in time or follow each other as retries do, with their start and end.
type Episode<'d> = (Vec<&'d Delay>, i64, i64);

/// Adds the incidents, and lets the outages among `incidents` account for the waits during them.
pub(super) fn detect(
    traffic: &Traffic<'_>,
    connections: &Connections<'_>,
    incidents: &mut Vec<Incident>,
) {
    let topology = &traffic.history.topology;
    let mut delays = delays::find(traffic, connections);
    delays.sort_by_key(|delay| (delay.start, delay.exchange.n));
    leave_to_outages(&mut delays, incidents);
    if delays.is_empty() {
        return;
    }
    let context = Context::of(traffic, connections, topology);
    let mut by_cause: BTreeMap<_, Vec<Episode<'_>>> = BTreeMap::new();
    for (part, ..) in WaitPart::ALL {
        for mut episode in episodes(delays.iter().filter(|delay| delay.part == part)) {
            let is_short = episode.0.iter().all(|delay| delay.nanos < MIN_FAILOVER);
            let near = (episode.1 - MIN_FAILOVER, episode.2 + MIN_FAILOVER);
            let kind = context.attribute(&mut episode).unwrap_or(LongWait);
            if kind == BrokerUnavailable || !(is_short && has_between(&context.handovers, near)) {
                by_cause.entry((kind, part)).or_default().push(episode);
            }
        }
    }
    let waits = delays.iter().map(|it| (it.start, it.end, it.exchange.n));
    let errors = failover_errors(traffic).into_iter();
    let (_, last) = traffic.index.times().unwrap_or_default();
    let open = connections.all().flat_map(unanswered);
    let open = open.filter(|it| it.time() + MIN_DELAY <= last);
    let mut effects: Vec<_> = waits.chain(errors.map(|(time, n)| (time, time, n))).collect();
    effects.extend(open.map(|it| (it.time(), it.time() + MIN_DELAY, it.n)));
    let mut named = BTreeSet::new();
    for ((kind, _), mut episodes) in by_cause {
        episodes
            .retain(|it| kind != LongWait || it.0.iter().any(|it| !named.contains(&it.exchange.n)));
        let Some(mut incident) = context.incident(kind, &episodes) else {
            continue;
        };
        let margin = MIN_FAILOVER * i64::from(kind == BrokerUnavailable);
        let is_named = incident.kind != LongWait;
        for &(start, end, n) in effects.iter().filter(|_| is_named) {
            let next = episodes.get(episodes.partition_point(|it| it.2 + margin < start));
            if next.is_some_and(|it| it.1 <= end) && named.insert(n) {
                incident.explained_exchanges.push(n);
            }
        }
        incidents.push(incident);
    }
}

/// Moves each delay to the earliest outage that it overlaps. They are in the order of their start.
fn leave_to_outages(delays: &mut Vec<Delay>, incidents: &mut [Incident]) {
    let outages = incidents.iter_mut().filter(|it| it.kind == BrokerUnavailable);
    let mut outages: Vec<_> = outages.filter_map(|it| Some((it.period()?, it))).collect();
    outages.sort_by_key(|&(period, _)| period);
    let mut outages = outages.into_iter().peekable();
    delays.retain(|delay| {
        while outages.next_if(|(period, _)| period.end + MIN_FAILOVER < delay.start).is_some() {}
        let during = outages.peek_mut().filter(|(period, _)| period.start <= delay.end);
        during.map(|(_, outage)| outage.explained_exchanges.push(delay.exchange.n)).is_none()
    });
}

/// Joins delays that are in the order of their start.
fn episodes<'d>(delays: impl Iterator<Item = &'d Delay>) -> Vec<Episode<'d>> {
    let mut episodes: Vec<Episode<'d>> = Vec::new();
    for delay in delays {
        match episodes.last_mut().filter(|it| delay.start - it.2 <= RETRY_GAP) {
            Some((delays, _, end)) => {
                delays.push(delay);
                *end = delay.end.max(*end);
            }
            None => episodes.push((vec![delay], delay.start, delay.end)),
        }
    }
    episodes
}

fn covered(episodes: &[Episode<'_>]) -> i64 {
    episodes.iter().map(|(_, start, end)| end - start).sum()
}

fn has_between(times: &BTreeSet<i64>, (start, end): (i64, i64)) -> bool {
    times.range(start..).next().is_some_and(|&time| time <= end)
}

/// What the rest of the capture says about the time of an episode.
struct Context<'c, 'a> {
    traffic: &'c Traffic<'a>,
    topology: &'c Topology,
    /// For each server, when it began responses, and the periods of the connections that it served.
    servers: BTreeMap<Endpoint, (BTreeSet<i64>, Periods)>,
    /// When a leader or coordinator was seen to change.
    handovers: BTreeSet<i64>,
}

impl<'c, 'a> Context<'c, 'a> {
    fn of(traffic: &'c Traffic<'a>, connections: &Connections<'_>, topology: &'c Topology) -> Self {
        let moves = topology.moves.iter().filter(|moved| moved.from.id >= 0);
        let mut handovers = BTreeSet::from_iter(moves.map(|moved| moved.time));
        let mut servers: BTreeMap<_, (BTreeSet<_>, Vec<_>)> = BTreeMap::new();
        for connection in connections.all() {
            let (times, served) = servers.entry(connection.info.server).or_default();
            let mut since =
                (connection.tcp.handshake == Handshake::NotCaptured).then_some(i64::MIN);
            for (it, time) in connection.exchanges().filter_map(|it| Some((it, it.response?.time)))
            {
                since.get_or_insert(time);
                // Rounding bounds the size of the set.
                times.insert(time - time % (10 * MILLISECOND));
                handovers.extend(has_error(traffic, &it, HANDOVER_ERRORS).then_some(time));
            }
            served.extend(
                since.map(|since| {
                    Period::new(since, connection.tcp.close.map_or(i64::MAX, |it| it.0))
                }),
            );
        }
        let servers = servers.into_iter();
        let servers =
            servers.map(|(at, (times, served))| (at, (times, Periods::from_iter(served))));
        Context { traffic, topology, servers: servers.collect(), handovers }
    }

    /// Names the cause, and keeps only the delays that show it. A broker is at fault if requests
    /// that need no other node wait for it. Replication is, if a leader goes on answering meanwhile.
    fn attribute(&self, (delays, start, end): &mut Episode<'_>) -> Option<IncidentKind> {
        delays.first().filter(|it| it.part == WaitPart::Broker)?;
        let mut by_server: BTreeMap<Endpoint, Vec<&Delay>> = BTreeMap::new();
        for &delay in delays.iter() {
            by_server.entry(delay.server).or_default().push(delay);
        }
        let blame = |(server, own): (Endpoint, Vec<&Delay>)| {
            let local = own.iter().filter(|it| it.class == RequestClass::Local);
            let local = covered(&episodes(local.copied()));
            let is_silent = !self.is_responsive(own.iter().max_by_key(|it| it.nanos)?);
            let is_slow = local * 2 >= *end - *start || local > 0 && is_silent;
            // A broker that is starting has no earlier connection.
            self.servers.get(&server).filter(|(_, served)| served.contains(*start))?;
            match (is_slow || is_silent) && self.is_fenced(server, &own)? {
                true => Some((BrokerUnavailable, server)),
                false => is_slow.then_some((SlowBroker, server)),
            }
        };
        let blamed: BTreeSet<_> = by_server.into_iter().filter_map(blame).collect();
        if let Some(&(kind, _)) = blamed.first() {
            delays.retain(|it| blamed.contains(&(kind, it.server)));
            return Some(kind);
        }
        let is_write = |it: &&Delay| it.class == RequestClass::Replicated;
        delays.iter().find(|it| is_write(it) && self.is_responsive(it))?;
        // The capture may have dropped the requests that show a stalled broker.
        if self.traffic.history.capture_gaps().has_dropped(Period::new(*start, *end)) {
            return None;
        }
        delays.retain(is_write);
        Some(SlowReplication)
    }

    /// Whether the server answered anything in the middle half of a delay.
    fn is_responsive(&self, delay: &Delay) -> bool {
        let middle = (delay.start + delay.nanos / 4, delay.end - delay.nanos / 4);
        self.servers.get(&delay.server).is_some_and(|(times, _)| has_between(times, middle))
    }

    /// Whether a broker left Metadata, or lost its partitions, while these requests waited for it.
    fn is_fenced(&self, server: Endpoint, own: &[&Delay]) -> Option<bool> {
        let (start, end) = (own.first()?.start, own.iter().map(|it| it.end).max()?);
        let later = self.topology.snapshots_from(start).iter();
        let mut during = later.take_while(|snapshot| snapshot.time <= end + MIN_DELAY);
        let node = self.topology.broker_at(server, start);
        let is_omitted = node.is_some_and(|node| during.any(|snapshot| snapshot.omits(node)));
        let is_rejected = |it: &&Delay| has_error(self.traffic, &it.exchange, HANDOVER_ERRORS);
        Some(match end - start {
            MIN_FAILOVER.. => is_omitted || own.iter().any(is_rejected),
            // A broker that shuts down leaves Metadata too, but it never answers.
            LONG_DELAY.. => is_omitted && own.iter().any(|it| it.exchange.response.is_some()),
            _ => false,
        })
    }

    /// The incident, if the episodes did enough harm.
    fn incident(&self, mut kind: IncidentKind, episodes: &[Episode<'_>]) -> Option<Incident> {
        let delays: Vec<_> = episodes.iter().flat_map(|it| it.0.iter().copied()).collect();
        let n_open = delays.iter().filter(|it| it.exchange.response.is_none()).count();
        // Replication delays responses. If none arrives, they may as well be lost in a proxy.
        if kind == SlowReplication && n_open == delays.len() {
            kind = LongWait;
        }
        let (first, last) = self.traffic.index.times()?;
        let (total, worst) = (covered(episodes), delays.iter().max_by_key(|it| it.nanos)?);
        let is_sustained = episodes.iter().any(|it| it.2 - it.1 >= LONG_WAIT)
            || total >= LONG_WAIT.max(last.saturating_sub(first) / 10);
        // Bulk transfers and deep pipelines take a second or two all the time.
        let is_harmful = is_sustained && worst.part == WaitPart::Broker
            || worst.nanos >= if kind == LongWait { LONG_WAIT } else { LONG_DELAY };
        if !is_harmful && kind != BrokerUnavailable {
            return None;
        }
        let servers: BTreeSet<_> = delays.iter().map(|it| it.server).collect();
        let node = |&at: &Endpoint| self.topology.broker_at(at, first);
        let subject =
            list(servers.iter().map(|server| broker_name(node(server), &server.to_string())));
        let lengths: Vec<_> = episodes.iter().map(|(_, start, end)| end - start).collect();
        let occasions = occasions(&lengths);
        let what = match kind {
            BrokerUnavailable => format!("stopped answering {occasions}, and was fenced"),
            SlowBroker if worst.nanos < MIN_DELAY => format!("slowed down {occasions}"),
            SlowBroker => format!("stalled {occasions}"),
            SlowReplication => format!("replication held up writes {occasions}"),
            _ => format!("responses were overdue {occasions}"),
        };
        let evidence: Vec<_> = delays.iter().map(|it| cite(it)).collect();
        let incident = Incident {
            summary: format!(
                "{what}. {} waited; at worst, {}",
                counted(delays.len(), "request"),
                cite(worst).detail,
            ),
            advice: self.advice(kind, &delays, worst).to_owned(),
            scope: self.traffic.scope(delays.iter().map(|it| &it.exchange)),
            figures: vec![
                ("requests", delays.len() as i64),
                ("unanswered", n_open as i64),
                ("duration_ms", total / MILLISECOND),
                ("longest_ms", worst.nanos / MILLISECOND),
            ],
            end: delays.iter().map(|it| it.end).max(),
            primary: delays.iter().position(|delay| delay.exchange.n == worst.exchange.n),
            periods: episodes.iter().map(|&(_, start, end)| Period::new(start, end)).collect(),
            ..Incident::new(kind, subject, evidence)
        };
        if kind != LongWait {
            return Some(incident);
        }
        let brokers = servers.iter().filter_map(node).map(Subject::Broker);
        let partitions = self.topology.partitions.keys();
        let partitions = partitions.filter(|at| incident.scope.topics.contains(&*at.topic.name));
        let subjects: Vec<_> = brokers.chain(partitions.cloned().map(Subject::Partition)).collect();
        let onset = delays.iter().map(|it| it.exchange.time()).min()?;
        Some(incident.after_last_change(self.traffic, &subjects, onset))
    }

    /// The remedy for the part of the broker or of the path in which the time went.
    fn advice(&self, kind: IncidentKind, delays: &[&Delay], worst: &Delay) -> &'static str {
        let are_all = |api| delays.iter().all(|it| it.exchange.api_key() == api);
        match (kind, worst.part) {
            (SlowReplication, _) => {
                "find the in-sync follower that lags, by its replica fetcher's MaxLag, and repair \
                 or stop it; it holds up writes until replica.lag.time.max.ms removes it from the ISR"
            }
            (LongWait, WaitPart::Sending | WaitPart::Network | WaitPart::Receiving) => {
                "the time went in transit, so look for congestion or packet loss on the path"
            }
            (LongWait, _) => {
                "compare the broker's RequestQueueTimeMs, LocalTimeMs and RemoteTimeMs for this \
                 API; if they are low, the time went in a proxy or on the path"
            }
            _ if worst.nanos >= MIN_DELAY && !self.is_responsive(worst) => {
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
}

/// A wait and its split, e.g. `Fetch took 5.5 s (intended 500 ms, broker 5 s)`.
fn cite(Delay { exchange, wait, .. }: &Delay) -> Evidence {
    let wait = wait.whole;
    let parts = WaitPart::ALL.into_iter().filter_map(|(part, name, _)| {
        let nanos = wait.part(part).filter(|&it| it > wait.total() / 100)?;
        Some(format!("{name} {}", duration(nanos)))
    });
    let verb = exchange.response.map_or("was unanswered after", |_| "took");
    let (api, parts) = (exchange.api_key(), Vec::from_iter(parts).join(", "));
    let detail = format!("{api} {verb} {} ({parts})", duration(wait.total()));
    Evidence::wait(exchange, detail)
}
