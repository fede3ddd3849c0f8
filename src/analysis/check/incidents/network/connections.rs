//! The TCP connections and connection attempts of a capture, by server.

use std::collections::{BTreeMap, HashSet};

pub(super) use crate::analysis::check::incidents::links::scope_of;
use crate::analysis::check::incidents::traffic::Traffic;
pub(super) use crate::analysis::history::endings::Link;
pub(super) use crate::analysis::history::topology::canonical;
use crate::source::session::{Endpoint, Handshake};

/// All connections of a capture.
pub(super) struct Connections<'a> {
    /// In the order in which they were opened. The keys are [`canonical`].
    pub(super) by_server: BTreeMap<Endpoint, Vec<Link<'a>>>,
}

impl<'a> Connections<'a> {
    pub(super) fn of(traffic: &Traffic<'a>) -> Connections<'a> {
        let mut links = traffic.endings.links.clone();
        links.retain(|link| link.is_like_direct() || link.last_heard().is_some());
        // A client tries every address of a name such as `localhost`, although the broker may
        // listen on only one address family.
        let family =
            |link: &Link<'_>| (link.connection.server.port, link.connection.server.addr.is_ipv6());
        let reached = links.iter().filter(|link| link.is_established());
        let reached: HashSet<(u16, bool)> = reached.map(family).collect();
        links.retain(|link| {
            let (port, is_ipv6) = family(link);
            reached.contains(&(port, is_ipv6)) || !reached.contains(&(port, !is_ipv6))
        });
        links.sort_by_key(|link| link.tcp.start);
        let mut by_server: BTreeMap<Endpoint, Vec<Link<'a>>> = BTreeMap::new();
        for link in links {
            let mut server = link.connection.server;
            server.addr = canonical(server.addr);
            by_server.entry(server).or_default().push(link);
        }
        Connections { by_server }
    }

    pub(super) fn all(&self) -> impl Iterator<Item = &Link<'a>> {
        self.by_server.values().flatten()
    }
}

/// Whether the connections to one server show that it is a broker.
pub(super) fn is_broker(links: &[Link<'_>]) -> bool {
    let mut served = links.iter().filter(|link| link.last_heard().is_some());
    links.iter().any(|link| link.connection.n_exchanges > 0) || served.any(|link| link.is_kafka)
}

/// What became of some failed attempts, as a verb phrase.
pub(super) fn outcome(attempts: &[&Link<'_>]) -> &'static str {
    let are_all = |handshake| attempts.iter().all(|link| link.tcp.handshake == handshake);
    if are_all(Handshake::Refused) {
        "refused"
    } else if are_all(Handshake::TimedOut) {
        "timed out"
    } else {
        "failed"
    }
}
