//! Decides what failed in an episode. That follows from how the broker's host reacted, from whether
//! the broker served other hosts, and from whether its cluster still listed it.
//!
//! Invariant: missing evidence counts for no fault. The verdict then names every cause that remains.

use std::collections::BTreeMap;

use super::{
    Episode, MAX_FAILOVER, controllers, is_redirected, omitted_until,
    servers::{Servers, span},
};
use crate::analysis::history::{
    History,
    defaults::{BROKER_HEARTBEAT_INTERVAL, RECONNECT_BACKOFF_MAX, RETRY_BACKOFF_MAX},
    periods::{Period, Periods, periods_by_key},
    topology::{MetadataSnapshot, Node},
};
use crate::source::session::Handshake;

/// What failed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum FailureMode {
    /// The process, its host or the path to it.
    #[default]
    Unknown,
    /// The process stalled while its host acknowledged requests.
    Stall,
    /// The process ended without handing over its partitions.
    Crash,
    /// The process ended like that, or something refused connections on its behalf.
    CrashOrRefusal,
    /// The process ended, and the capture does not show whether it had handed over.
    Exit,
    /// The broker was shut down on purpose.
    Shutdown,
    /// Connections were refused while the cluster kept the broker.
    Refusal,
    /// Connections were refused while the broker served older ones.
    Listener,
    /// The host vanished for its cluster too.
    Host,
    HostOrPath,
    /// The path from the captured hosts lost their packets, while the cluster kept the broker.
    Path,
    /// The path from some hosts was blocked, while the broker served others.
    PathOfSome,
    /// The broker was cut off from its cluster.
    ClusterLink,
    /// A controller, or the path to it. A broker in the same process did not fail.
    Controller,
    /// A controller stopped, and its resignation could not have been read.
    ControllerExit,
}

/// What the cluster said of the broker meanwhile.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Listing {
    #[default]
    Unknown,
    /// Another broker still listed it when it would have been fenced.
    Kept,
    /// Others took its partitions or groups.
    Replaced,
    Dropped,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Verdict {
    pub(crate) fault: FailureMode,
    pub(crate) listing: Listing,
}

/// How the host of a broker reacted to what the failing clients sent.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Reaction {
    Unknown,
    Answers,
    /// It acknowledged segments, but no request was answered.
    Acknowledges,
    /// Segments were retransmitted in vain.
    Ignores,
    Refuses,
}

pub(super) struct Judge<'h, 'a> {
    history: &'h History<'a>,
    servers: &'h Servers<'h, 'a>,
    /// When each broker may have failed.
    failures: BTreeMap<Node, Periods>,
    /// When any port of each broker shows a stall.
    stalls: BTreeMap<Node, Periods>,
}

impl FailureMode {
    /// Whether nothing speaks against the broker itself.
    pub(super) fn is_of_path(self) -> bool {
        matches!(self, FailureMode::Path | FailureMode::PathOfSome) || self.is_of_controller()
    }

    pub(crate) fn is_of_controller(self) -> bool {
        matches!(self, FailureMode::Controller | FailureMode::ControllerExit)
    }
}

impl Verdict {
    /// Whether the cluster went on without the broker.
    pub(crate) fn has_failed_over(self) -> bool {
        matches!(self.listing, Listing::Replaced | Listing::Dropped)
    }

    /// Whether packets were lost, and nothing shows whether the broker had failed.
    pub(crate) fn is_unsettled(self) -> bool {
        self.fault == FailureMode::HostOrPath && self.listing == Listing::Unknown
    }
}

impl<'h, 'a> Judge<'h, 'a> {
    /// A broker may have left the quorum in any of the `episodes`, and whenever an attempt to reach
    /// it failed while it served no other host.
    pub(super) fn new<'e>(
        history: &'h History<'a>,
        servers: &'h Servers<'h, 'a>,
        episodes: impl Iterator<Item = &'e Episode<'e>> + Clone,
    ) -> Self {
        let of_node = |it: &Episode<'_>| Some((it.node?, it.period()));
        let stalls = episodes.clone().filter(|it| reaction(it) == Reaction::Acknowledges);
        let connections = servers.all.values().flat_map(|server| &server.connections);
        let attempts = connections.filter(|it| it.never_connected()).filter_map(|it| {
            let node = servers.identities.at(it.server(), it.tcp.start)?;
            let next =
                Period::new(it.tcp.start + RECONNECT_BACKOFF_MAX, it.tcp.start + MAX_FAILOVER);
            let is_serving = servers.service_to_others(it.server())?.overlaps(next);
            (!is_serving).then_some((node, Period::new(it.tcp.start, it.tcp.end)))
        });
        Judge {
            history,
            servers,
            failures: periods_by_key(episodes.filter_map(of_node).chain(attempts)),
            stalls: periods_by_key(stalls.filter_map(of_node)),
        }
    }

    pub(super) fn verdict(&self, episode: &Episode<'_>) -> Verdict {
        if let Some(served) = self.service_to_others(episode) {
            return if self.is_cut_off(episode, served) {
                Verdict { fault: FailureMode::ClusterLink, listing: Listing::Dropped }
            } else {
                Verdict { fault: FailureMode::PathOfSome, listing: Listing::Unknown }
            };
        }
        if episode.is_of_controller()
            && let Some(fault) = controllers::fault(episode, self.servers, &self.history.topology)
        {
            return Verdict { fault, listing: Listing::Unknown };
        }
        let reaction = reaction(episode);
        let listing = self.listing(episode, reaction);
        let fault = match (reaction, listing) {
            (Reaction::Ignores, Listing::Kept) => FailureMode::Path,
            _ if episode.failover.is_planned => FailureMode::Shutdown,
            (Reaction::Unknown, _) if self.has_stall(episode) => FailureMode::Stall,
            (Reaction::Unknown, _) => FailureMode::Unknown,
            (Reaction::Answers, _) => FailureMode::ClusterLink,
            (Reaction::Acknowledges, _) => FailureMode::Stall,
            (Reaction::Ignores, Listing::Dropped) => FailureMode::Host,
            (Reaction::Ignores, _) => FailureMode::HostOrPath,
            (Reaction::Refuses, _) if episode.has_survivor => FailureMode::Listener,
            (Reaction::Refuses, Listing::Kept) => FailureMode::Refusal,
            (Reaction::Refuses, _) if !episode.failover.was_leading => FailureMode::Exit,
            (Reaction::Refuses, Listing::Unknown) => FailureMode::CrashOrRefusal,
            (Reaction::Refuses, _) => FailureMode::Crash,
        };
        Verdict { fault, listing }
    }

    fn has_stall(&self, episode: &Episode<'_>) -> bool {
        let stalls = episode.node.and_then(|node| self.stalls.get(&node));
        stalls.is_some_and(|periods| periods.overlaps(episode.certain()))
    }

    /// When the broker served other hosts while the attempts of `episode` failed.
    fn service_to_others(&self, episode: &Episode<'_>) -> Option<&Periods> {
        let failed = episode.attempts.iter().copied().filter(|it| it.never_connected());
        let period = span(failed.clone())?;
        // A broker that stops closes its listening socket first, and responds a moment longer.
        let margin = RECONNECT_BACKOFF_MAX.max(period.length() / 4);
        let late = Period::new(period.start + margin, period.end);
        let mut services = failed.map(|it| self.servers.service_to_others(it.server()));
        let first = services.next()??;
        (first.overlaps(late) && services.all(|it| it.is_some_and(|it| it.overlaps(late))))
            .then_some(first)
    }

    /// Whether the broker `served` while Metadata omitted it.
    fn is_cut_off(&self, episode: &Episode<'_>, served: &Periods) -> bool {
        let (topology, period) = (&self.history.topology, episode.certain());
        let omission = episode.node.and_then(|node| {
            let first = topology.brokers.first_omission(node, period.start)?;
            let last = omitted_until(topology, node, Period::new(first, period.end))?;
            Some(Period::new(first.saturating_add(BROKER_HEARTBEAT_INTERVAL), last))
        });
        omission.is_some_and(|omission| served.overlaps(omission))
    }

    fn listing(&self, episode: &Episode<'_>, reaction: Reaction) -> Listing {
        let certain = episode.certain();
        let is_unreached = matches!(reaction, Reaction::Ignores | Reaction::Refuses);
        let is_kept = is_unreached && episode.node.is_some_and(|node| self.is_kept(node, certain));
        // A broker that was kept and is dropped much later has failed anew.
        let limit = if is_kept { certain.end.saturating_add(MAX_FAILOVER) } else { i64::MAX };
        let noticed = certain.end.saturating_add(RETRY_BACKOFF_MAX);
        let end = episode.recovered.map_or(limit, |time| time.max(noticed));
        let brokers = &self.history.topology.brokers;
        let omission = episode.node.and_then(|node| brokers.first_omission(node, episode.start));
        let has_redirected = episode.silence.as_ref().is_some_and(|silence| {
            silence.is_long() && silence.waiting.iter().any(|it| is_redirected(self.history, it))
        });
        if omission.is_some_and(|time| time <= end) {
            Listing::Dropped
        } else if is_kept {
            Listing::Kept
        } else if has_redirected || episode.failover.moves().next().is_some() {
            Listing::Replaced
        } else {
            Listing::Unknown
        }
    }

    /// Whether another broker listed `node` when it would have been dropped, had it failed in `period`.
    fn is_kept(&self, node: Node, period: Period) -> bool {
        let topology = &self.history.topology;
        let late = topology.snapshots_from(period.start.saturating_add(MAX_FAILOVER)).iter();
        late.take_while(|it| it.time <= period.end).any(|it| {
            it.listener(node).is_some()
                && topology.broker_at(it.exchange.server(), it.time) != Some(node)
                && self.has_quorum(it)
        })
    }

    /// Whether more than half of the listed brokers worked for as long as it takes to fence one.
    /// Brokers may also be the controllers, and only a working quorum fences a broker.
    fn has_quorum(&self, snapshot: &MetadataSnapshot) -> bool {
        let recent = Period::new(snapshot.time - MAX_FAILOVER, snapshot.time);
        let failed = snapshot.listeners().iter().filter(|listener| {
            self.failures.get(&listener.node).is_some_and(|periods| periods.overlaps(recent))
        });
        failed.count() * 2 < snapshot.listeners().len()
    }
}

fn reaction(episode: &Episode<'_>) -> Reaction {
    let has = |handshake| episode.attempts.iter().any(|it| it.tcp.handshake == handshake);
    let silence = episode.silence.as_ref();
    if episode.cut_off_until.is_some() {
        Reaction::Answers
    } else if silence.is_some_and(|it| it.is_acknowledged) {
        // A frozen broker drops SYNs once its listen queue is full.
        Reaction::Acknowledges
    } else if has(Handshake::Refused) {
        Reaction::Refuses
    } else if has(Handshake::TimedOut) || silence.is_some_and(|it| it.has_loss) {
        Reaction::Ignores
    } else if silence.is_some_and(|it| it.waiting.iter().any(|it| it.response.is_some())) {
        // The same process answered in the end, and nothing was lost.
        Reaction::Acknowledges
    } else {
        Reaction::Unknown
    }
}
