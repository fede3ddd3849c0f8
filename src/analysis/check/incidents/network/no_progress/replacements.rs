//! Recognises failed attempts that a served connection replaces at once: a retry at the same server,
//! or the fallback from IPv6 to IPv4 (RFC 8305).

use std::{collections::BTreeSet, net::IpAddr};

use super::{Stage, stage_of};
use crate::analysis::history::{
    defaults::RECONNECT_BACKOFF_MAX,
    endings::{ConnectionFailure, TcpConnection},
};
use crate::protocol::event::MILLISECOND;

/// How much the delay of a fallback to IPv4 may vary. It is set by a timer.
const MAX_JITTER: i64 = 100 * MILLISECOND;

/// The fewest IPv6 attempts that show a constant delay, and so tie them to an IPv4 address.
const MIN_FALLBACKS: usize = 3;

/// The connections that got an answer, in time order.
pub(super) struct ServedConnections<'c> {
    all: Vec<&'c TcpConnection<'c>>,
    /// The time of the last packet of any connection.
    capture_end: i64,
}

impl<'c> ServedConnections<'c> {
    pub(super) fn of(connections: &[&'c TcpConnection<'c>]) -> ServedConnections<'c> {
        let is_served =
            |it: &&TcpConnection<'_>| it.info.from_start && stage_of(it) > Stage::Unanswered;
        ServedConnections {
            all: connections.iter().copied().filter(is_served).collect(),
            capture_end: connections.iter().map(|it| it.tcp.end).max().unwrap_or(0),
        }
    }

    /// Whether each of one host's failed attempts was replaced, as far as the capture lasts.
    pub(super) fn replace(&self, failed: &[&TcpConnection<'_>]) -> bool {
        let mut failed = failed.to_vec();
        failed.retain(|it| self.capture_end.saturating_sub(it.tcp.end) > 2 * RECONNECT_BACKOFF_MAX);
        // A rejected login fails alike on every connection, so any that is served is another client's.
        let is_rejected =
            |it: &&TcpConnection<'_>| it.ending.failure == Some(ConnectionFailure::ClosedAfterTls);
        !failed.is_empty()
            && !failed.iter().any(is_rejected)
            && (self.are_retried(&failed) || self.fall_back(&failed))
    }

    fn are_retried(&self, failed: &[&TcpConnection<'_>]) -> bool {
        failed.iter().all(|attempt| {
            self.following(attempt, attempt.tcp.close.map_or(attempt.tcp.end, |(time, ..)| time))
                .any(|next| (next.host(), next.server()) == (attempt.host(), attempt.server()))
        })
    }

    /// Whether one IPv4 address follows every IPv6 attempt after the same delay. The delay
    /// alone ties them, so an address that connects much more often does not count.
    fn fall_back(&self, failed: &[&TcpConnection<'_>]) -> bool {
        let fallbacks = |attempt: &TcpConnection<'_>| {
            let (start, port) = (attempt.tcp.start, attempt.server().port);
            let following = self.following(attempt, start);
            let ipv4 = following.filter(move |it| it.host().is_ipv4() && it.server().port == port);
            ipv4.map(move |it| (it.host(), it.tcp.start - start))
        };
        if failed.len() < MIN_FALLBACKS || !failed.iter().all(|it| it.host().is_ipv6()) {
            return false;
        }
        let first = failed.iter().take(MIN_FALLBACKS);
        let patterns: BTreeSet<(IpAddr, i64)> = first.flat_map(|it| fallbacks(it)).collect();
        patterns.into_iter().any(|(host, delay)| {
            let is_alike = |(other, its_delay): (IpAddr, i64)| {
                other == host && (its_delay - delay).abs() <= MAX_JITTER
            };
            failed.iter().all(|it| fallbacks(it).any(is_alike))
                && self.all.iter().filter(|it| it.host() == host).count() <= 2 * failed.len()
        })
    }

    /// The connections that the client of `attempt` may have opened within the longest reconnect
    /// backoff after `time`. They have its client id and its PROXY address, if it got to send those.
    fn following(
        &self,
        attempt: &TcpConnection<'_>,
        time: i64,
    ) -> impl Iterator<Item = &'c TcpConnection<'c>> + use<'_, 'c> {
        let id_of = |it: &TcpConnection<'_>| it.exchanges().find_map(|exchange| exchange.client_id);
        let origin_of = |it: &TcpConnection<'_>| Some(it.index.proxied_client(it.n)?.ip());
        let (id, origin) = (id_of(attempt), origin_of(attempt));
        let n_earlier = self.all.partition_point(|it| it.tcp.start < time);
        let later = self.all.iter().copied().skip(n_earlier);
        later
            .take_while(move |it| it.tcp.start - time <= RECONNECT_BACKOFF_MAX)
            .filter(move |it| id.is_none() || id_of(it) == id)
            .filter(move |it| origin.is_none() || origin_of(it) == origin)
    }
}
