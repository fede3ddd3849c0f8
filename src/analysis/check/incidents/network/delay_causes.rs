//! Joins delays into episodes, and finds whether a broker or replication caused each episode.
//!
//! A broker is at fault if requests that need no other node wait for it: ApiVersions, Metadata,
//! Produce with `acks=1`, or a fetch beyond `MaxWaitMs`. Replication is at fault if no broker is,
//! and Produce with `acks=all`, offset commits or transaction requests wait while their leader
//! answers other requests. Neither is at fault while packets to a broker are lost.

use std::collections::{BTreeMap, BTreeSet};

use super::{connections::Connections, delays::Delay};
use crate::analysis::check::incidents::{kind::IncidentKind, traffic::Traffic};
use crate::analysis::history::{
    brokers::{MIN_FAILOVER, Verdict, may_be_same_cluster},
    defaults::{CLASSIC_HEARTBEAT_INTERVAL, RETRY_BACKOFF},
    periods::{Period, Periods},
    waits::{RequestClass, WaitPart},
};
use crate::protocol::event::MILLISECOND;
use crate::protocol::schema::error_codes::NOT_ENOUGH_REPLICAS;
use crate::source::session::{Endpoint, Handshake};

/// A single delay with a known cause is reported if it lasts for `heartbeat.interval.ms`.
pub(super) const LONG_DELAY: i64 = CLASSIC_HEARTBEAT_INTERVAL;

/// The longest pause between a request timing out and its retry: `retry.backoff.ms` and the time to
/// open a new connection.
const RETRY_GAP: i64 = RETRY_BACKOFF + 150 * MILLISECOND;

/// Delays that overlap in time, or follow each other as closely as retries do.
pub(super) struct Episode<'d> {
    pub(super) delays: Vec<&'d Delay>,
    pub(super) period: Period,
}

/// Joins delays, which must be sorted by their start, into episodes.
pub(super) fn episodes<'d>(delays: impl Iterator<Item = &'d Delay>) -> Vec<Episode<'d>> {
    let mut episodes: Vec<Episode<'d>> = Vec::new();
    for delay in delays {
        match episodes.last_mut() {
            Some(last) if delay.period.start - last.period.end <= RETRY_GAP => {
                last.delays.push(delay);
                last.period = last.period.union(delay.period);
            }
            _ => episodes.push(Episode { delays: vec![delay], period: delay.period }),
        }
    }
    episodes
}

pub(super) fn total_length(episodes: &[Episode<'_>]) -> i64 {
    episodes.iter().map(|episode| episode.period.length()).sum()
}

/// When each broker was answering requests.
pub(super) struct BrokerActivity<'c, 'a> {
    traffic: &'c Traffic<'a>,
    /// When each server began its responses, rounded to 10 ms to bound the memory.
    response_times: BTreeMap<Endpoint, BTreeSet<i64>>,
    /// When each server had an open connection that it had already served.
    serving: BTreeMap<Endpoint, Periods>,
    /// When writes were refused for lack of in-sync replicas.
    shortages: Periods,
}

impl<'c, 'a> BrokerActivity<'c, 'a> {
    pub(super) fn of(traffic: &'c Traffic<'a>, connections: &Connections<'_>) -> Self {
        let mut response_times: BTreeMap<_, BTreeSet<_>> = BTreeMap::new();
        let mut serving: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for connection in connections.all() {
            let server = connection.info.server;
            let times = response_times.entry(server).or_default();
            let mut since =
                (connection.tcp.handshake == Handshake::NotCaptured).then_some(i64::MIN);
            for &time in &connection.response_times {
                since.get_or_insert(time);
                times.insert(time - time % (10 * MILLISECOND));
            }
            if let Some(since) = since {
                let closed = connection.tcp.close.map_or(i64::MAX, |(time, ..)| time);
                serving.entry(server).or_default().push(Period::new(since, closed));
            }
        }
        let serving = serving
            .into_iter()
            .map(|(server, periods)| (server, periods.into_iter().collect()))
            .collect();
        let shortages = traffic.history.error_fates().runs().iter().filter_map(|run| {
            let refusals = run.failures.iter().filter(|it| it.code == NOT_ENOUGH_REPLICAS);
            refusals.map(|it| Period::at(it.answered)).reduce(Period::union)
        });
        BrokerActivity { traffic, response_times, serving, shortages: shortages.collect() }
    }

    /// Whether an episode looks like part of a rolling restart: all its delays are too short for a
    /// failover (7 s), and a leader or coordinator changed within that time of the episode.
    pub(super) fn is_planned_restart(&self, cluster: usize, episode: &Episode<'_>) -> bool {
        let Period { start, end } = episode.period;
        let around = Period::new(start - MIN_FAILOVER, end + MIN_FAILOVER);
        episode.delays.iter().all(|delay| delay.period.length() < MIN_FAILOVER)
            && self.traffic.history.brokers().has_change(cluster, around)
    }

    /// The verdict on the broker of a delay, if the cluster went on without that broker meanwhile.
    pub(super) fn failover(&self, delay: &Delay) -> Option<Verdict> {
        let stoppage = self.traffic.history.brokers().stoppage(delay.server, delay.period)?;
        let is_failure = stoppage.verdict.has_failed_over()
            && (stoppage.silence.is_none() || self.was_serving(delay.server, stoppage.start));
        is_failure.then_some(stoppage.verdict)
    }

    /// A broker that was not yet serving any connection is starting up, rather than slow.
    fn was_serving(&self, server: Endpoint, time: i64) -> bool {
        self.serving.get(&server).is_some_and(|serving| serving.contains(time))
    }

    /// Finds the cause of an episode, and keeps only the delays that show that cause.
    pub(super) fn attribute(&self, episode: &mut Episode<'_>) -> Option<IncidentKind> {
        if episode.delays.first()?.part != WaitPart::Broker {
            return None;
        }
        let history = &self.traffic.history;
        let mut by_server: BTreeMap<Endpoint, Vec<&Delay>> = BTreeMap::new();
        for &delay in &episode.delays {
            // A host acknowledges the last requests before its packets are lost.
            if history.brokers().stoppage(delay.server, delay.period).is_none() {
                by_server.entry(delay.server).or_default().push(delay);
            }
        }
        by_server.retain(|&server, delays| self.is_slow(server, delays, episode.period));
        if !by_server.is_empty() {
            episode.delays.retain(|delay| by_server.contains_key(&delay.server));
            return Some(IncidentKind::SlowBroker);
        }
        let cluster = self.traffic.cluster(&episode.delays.first()?.exchange);
        // The follower for which writes wait may be the broker that cannot be reached.
        if history.brokers().unreachable().any(|it| {
            let own =
                it.server().map(|server| history.topology.instances.cluster_of(server, it.start));
            own.is_some_and(|own| may_be_same_cluster(own, cluster))
                && it.period().intersection(episode.period).length() > episode.period.length() / 2
        }) {
            return None;
        }
        let is_write = |delay: &&Delay| delay.class == RequestClass::Replicated;
        let has_responsive_leader =
            episode.delays.iter().any(|delay| is_write(delay) && self.is_responsive(delay));
        // Replication is not blamed if dropped packets may hide the requests to a stalled broker.
        if !has_responsive_leader || history.capture_gaps().has_dropped(episode.period) {
            return None;
        }
        // The followers may then have left the ISR, so that none of them lags in it.
        let shortage =
            self.shortages.within(episode.period).map(Period::length).fold(0, i64::saturating_add);
        if shortage > episode.period.length() / 4 * 3 {
            return None;
        }
        episode.delays.retain(is_write);
        Some(IncidentKind::SlowReplication)
    }

    /// Whether the delays at one server show that its broker was slow during an episode.
    fn is_slow(&self, server: Endpoint, delays: &[&Delay], episode: Period) -> bool {
        let local = delays.iter().copied().filter(|delay| delay.class == RequestClass::Local);
        let local_time = total_length(&episodes(local));
        let longest = delays.iter().max_by_key(|delay| delay.period.length());
        let is_silent = || longest.is_some_and(|delay| !self.is_responsive(delay));
        self.was_serving(server, episode.start)
            && (local_time * 2 >= episode.length() || local_time > 0 && is_silent())
    }

    /// Whether the server answered any request in the middle half of a delay.
    pub(super) fn is_responsive(&self, delay: &Delay) -> bool {
        let middle = delay.middle();
        self.response_times.get(&delay.server).is_some_and(|times| has_time_in(times, middle))
    }
}

fn has_time_in(times: &BTreeSet<i64>, period: Period) -> bool {
    times.range(period.start..).next().is_some_and(|&time| time <= period.end)
}
