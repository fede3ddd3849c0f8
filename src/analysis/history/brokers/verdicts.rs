//! Decides what failed when a broker served nobody: its process, its host, the path to it, or its link
//! to the cluster. That follows from how its host reacted, and from whether the cluster still listed it.

use super::{
    ByServer, Identities, MAX_FAILOVER, MIN_FAILOVER,
    events::{Broker, BrokerEvent, BrokerState},
    is_redirected,
    outages::Outage,
    silences::Silence,
};
use crate::analysis::history::{
    History,
    defaults::{BROKER_HEARTBEAT_INTERVAL, RETRY_BACKOFF_MAX},
    endings::{MAX_HANDOVER, TcpConnection},
    periods::Period,
    topology::{Node, Topology},
};
use crate::source::session::{Endpoint, Exchange, Handshake};

/// How the host of a broker reacted to what clients sent.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Reaction {
    Answers,
    /// It acknowledged segments or accepted connections, but no request was answered.
    #[default]
    Acknowledges,
    /// Segments were retransmitted in vain.
    Ignores,
    Refuses,
}

/// What the cluster said of the broker meanwhile.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Listing {
    #[default]
    Unknown,
    /// Another broker still listed it after [`MAX_FAILOVER`].
    Kept,
    /// Others took its partitions or groups.
    Replaced,
    Dropped,
}

/// What failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Fault {
    /// The process stalled.
    Process,
    /// The path from the captured clients lost their packets.
    Path,
    /// The broker or its host is gone.
    Broker,
    /// Something refused connections on its behalf, or its listener was down.
    Listener,
    /// It was cut off from its cluster.
    ClusterLink,
    /// Either the broker or the path to it.
    Unsettled,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Verdict {
    pub(crate) reaction: Reaction,
    pub(crate) listing: Listing,
}

/// A period with a verdict that the established connections to one server show.
pub(crate) struct Stoppage {
    pub(crate) server: Endpoint,
    pub(crate) period: Period,
    pub(crate) verdict: Verdict,
    /// Whether the capture shows its end.
    pub(super) is_over: bool,
    /// The requests that were overdue while the server answered nobody.
    pub(crate) waiting: Vec<Exchange>,
}

impl Verdict {
    pub(crate) fn fault(self) -> Fault {
        match (self.reaction, self.listing) {
            (Reaction::Answers, _) => Fault::ClusterLink,
            (Reaction::Acknowledges, _) => Fault::Process,
            (_, Listing::Replaced | Listing::Dropped) => Fault::Broker,
            (_, Listing::Unknown) => Fault::Unsettled,
            (Reaction::Ignores, Listing::Kept) => Fault::Path,
            (Reaction::Refuses, Listing::Kept) => Fault::Listener,
        }
    }

    /// Whether the cluster went on without the broker.
    pub(crate) fn has_failed_over(self) -> bool {
        matches!(self.listing, Listing::Replaced | Listing::Dropped)
    }

    /// `is_replaced` says whether other brokers took its partitions.
    pub(super) fn of_outage(
        outage: &Outage<'_>,
        is_replaced: bool,
        topology: &Topology,
    ) -> Verdict {
        let has = |handshake| outage.attempts.iter().any(|it| it.tcp.handshake == handshake);
        // A frozen broker drops SYNs once its listen queue is full.
        let reaction = if outage.silence.as_ref().is_some_and(|it| it.is_acknowledged) {
            Reaction::Acknowledges
        } else if has(Handshake::Refused) {
            Reaction::Refuses
        } else if has(Handshake::TimedOut) {
            Reaction::Ignores
        } else {
            Reaction::Acknowledges
        };
        let certain = Period::new(outage.start, outage.last_failure());
        let is_kept = outage.node.is_some_and(|node| is_kept(topology, node, certain));
        // A broker that was kept and is dropped much later has failed anew.
        let limit = if is_kept { certain.end.saturating_add(MAX_FAILOVER) } else { i64::MAX };
        let absence = Period::new(outage.start, outage.recovered.unwrap_or(limit));
        let listing = match outage.node {
            Some(node) if is_dropped(topology, node, absence) => Listing::Dropped,
            _ if is_kept => Listing::Kept,
            _ if is_replaced => Listing::Replaced,
            _ => Listing::Unknown,
        };
        Verdict { reaction, listing }
    }
}

impl Stoppage {
    /// `None` if the process merely stalled, and kept its partitions and groups.
    pub(super) fn of_silence(
        history: &History<'_>,
        identities: &Identities<'_, '_>,
        silence: Silence,
    ) -> Option<Stoppage> {
        let Silence { server, period, is_over, waiting, .. } = silence;
        let waited = Period::new(period.start, silence.last_wait);
        let is_long = waited.length() >= MIN_FAILOVER;
        // A broker that shuts down also leaves Metadata, but never answers the waiting requests.
        let is_unplanned = is_long || waiting.iter().any(|it| it.response.is_some());
        let noticed = Period::new(waited.start, waited.end.saturating_add(RETRY_BACKOFF_MAX));
        let topology = &history.topology;
        let is_ignored = silence.has_loss && !silence.is_acknowledged;
        let listing = match identities.at(server, waited.start) {
            Some(node) if is_unplanned && is_dropped(topology, node, noticed) => Listing::Dropped,
            Some(node) if is_ignored && is_kept(topology, node, waited) => Listing::Kept,
            _ if is_long && waiting.iter().any(|it| is_redirected(history, it)) => {
                Listing::Replaced
            }
            _ => Listing::Unknown,
        };
        let reaction = if is_ignored { Reaction::Ignores } else { Reaction::Acknowledges };
        let verdict = Verdict { reaction, listing };
        (is_ignored || verdict.has_failed_over()).then_some(Stoppage {
            server,
            period,
            verdict,
            is_over,
            waiting,
        })
    }

    /// The periods in which the broker of `event` was cut off from its cluster. It answered when the
    /// controller had already lost it, and unlike a broker that shuts down, it ended no connection and went
    /// on answering.
    pub(super) fn of_omission(
        event: &BrokerEvent,
        by_server: &ByServer<'_>,
        identities: &Identities<'_, '_>,
        topology: &Topology,
    ) -> Vec<Stoppage> {
        let (Broker::Node(node), Some(omitted)) =
            (event.broker, event.time_of(BrokerState::Unlisted))
        else {
            return Vec::new();
        };
        if !event.has_left || event.states.keys().any(|&state| state < BrokerState::Unlisted) {
            return Vec::new();
        }
        let back = event.time_of(BrokerState::Back);
        let later = topology.snapshots_from(omitted).iter();
        let omissions = later
            .take_while(|it| back.is_none_or(|back| it.time < back))
            .filter(|it| it.omits(node));
        let last_omission = omissions.last().map_or(omitted, |it| it.time);
        let period = Period::new(omitted - MAX_FAILOVER, back.unwrap_or(last_omission));
        let lost = Period::new(omitted - MIN_FAILOVER, omitted);
        let around = Period::new(lost.start, omitted.saturating_add(MAX_HANDOVER));
        let has_answered = |connection: &TcpConnection<'_>, period: Period| {
            let mut responses = connection.exchanges().filter_map(|it| it.response);
            !connection.is_to_controller && responses.any(|it| period.contains(it.time))
        };
        // A new connection may be to a new process, but not before that is listed again.
        let has_gone_on = |connection: &&TcpConnection<'_>| {
            let until = if connection.tcp.start < omitted { i64::MAX } else { last_omission };
            has_answered(
                connection,
                Period::new(omitted.saturating_add(BROKER_HEARTBEAT_INTERVAL), until),
            )
        };
        let has_ended = |connection: &&TcpConnection<'_>| {
            connection.server_close().is_some_and(|(time, _)| around.contains(time))
                || connection.never_connected() && around.contains(connection.tcp.start)
        };
        let listeners = by_server.iter().filter(|&(&server, connections)| {
            identities.at(server, period.start) == Some(node)
                && !connections.iter().any(has_ended)
                && connections.iter().any(|it| has_answered(it, lost))
                && connections.iter().any(has_gone_on)
        });
        let verdict = Verdict { reaction: Reaction::Answers, listing: Listing::Dropped };
        let is_over = back.is_some();
        listeners
            .map(|(&server, _)| Stoppage { server, period, verdict, is_over, waiting: Vec::new() })
            .collect()
    }
}

fn is_dropped(topology: &Topology, node: Node, period: Period) -> bool {
    topology.brokers.first_omission(node, period.start).is_some_and(|time| time <= period.end)
}

/// Whether another broker listed `node` when it would have been dropped, had it failed in `period`.
fn is_kept(topology: &Topology, node: Node, period: Period) -> bool {
    let late = topology.snapshots_from(period.start.saturating_add(MAX_FAILOVER)).iter();
    late.take_while(|it| it.time <= period.end).any(|it| {
        it.cluster() == node.cluster
            && it.listener(node).is_some()
            && topology.broker_at(it.exchange.server(), it.time) != Some(node)
    })
}
