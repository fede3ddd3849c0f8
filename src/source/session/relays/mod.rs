//! Traffic that was captured on both legs of a TCP relay, such as docker-proxy or a sidecar.
//!
//! The *downstream* leg leads from the client to the relay, and the *upstream* leg from there to the
//! broker. An exchange on the upstream leg is a *copy* of its *original* on the downstream leg.

mod legs;
mod scan;
mod totals;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use foldhash::{HashMap, HashSet};

pub(super) use scan::RelayScan;

use super::{Endpoint, Exchange, Index, Session, Status};
use crate::protocol::event::{MILLISECOND, counted};
use crate::traffic::net::Ends;

/// How long a relay takes at most to pass on a request or a new connection. A client waits longer
/// before it retries.
pub(crate) const MAX_RELAY_DELAY: i64 = 40 * MILLISECOND;

/// The relayed connections of a capture.
#[derive(Clone, Debug, Default)]
pub(crate) struct Relays {
    /// The number of the downstream connection, by that of the upstream one.
    downstream: BTreeMap<u32, u32>,
    /// The canonical servers of the downstream and the upstream legs.
    servers: HashSet<[Endpoint; 2]>,
    /// The number of each original, by that of its copy.
    originals: HashMap<u32, u32>,
    /// Changes whenever a verdict on two connections changes.
    pub(crate) revision: u64,
    /// Changes whenever records that were indexed before become copies, or cease to be.
    pub(crate) records_revision: u64,
}

impl Session {
    /// The relayed connections in `index`, which must be this session's or a copy of it. The cost depends
    /// only on what has been indexed since the last call.
    pub(crate) fn relays(&self, index: &Index) -> Arc<Relays> {
        let mut scan = self.relay_scan.lock();
        scan.advance(self, index)
    }

    /// The client and server of each connection that ends at a sidecar instead of that server.
    pub(crate) fn redirected(&self) -> HashSet<Ends> {
        self.nat_aliases.redirected()
    }
}

impl Relays {
    /// Whether a connection only carries copies of another's messages.
    pub(crate) fn is_upstream(&self, connection: u32) -> bool {
        self.downstream.contains_key(&connection)
    }

    /// The connection whose messages `upstream` carries.
    pub(crate) fn downstream(&self, upstream: u32) -> Option<u32> {
        self.downstream.get(&upstream).copied()
    }

    /// Whether a relay at one of two canonical addresses leads to the other.
    pub(super) fn links(&self, one: Endpoint, other: Endpoint) -> bool {
        self.servers.contains(&[one, other]) || self.servers.contains(&[other, one])
    }

    /// The canonical address of a relay that leads to `upstream` and nowhere else, as a published port does.
    pub(crate) fn dedicated_relay(&self, upstream: Endpoint) -> Option<Endpoint> {
        let relays = self.servers.iter().filter(|[_, to]| *to == upstream).map(|[from, _]| *from);
        relays
            .filter(|relay| self.servers.iter().filter(|[from, _]| from == relay).count() == 1)
            .min()
    }

    /// The exchange that `copy` repeats.
    pub(crate) fn original(&self, index: &Index, copy: &Exchange) -> Option<Exchange> {
        index.exchange(*self.originals.get(&copy.n)? as usize)
    }

    /// The original of `copy`, unless the capture has lost some of its records on the client's leg.
    pub(crate) fn original_of_records(&self, index: &Index, copy: &Exchange) -> Option<Exchange> {
        self.original(index, copy).filter(|original| {
            let is_awaited = original.status == Status::Unanswered || !original.is_looked_into;
            copy.records <= original.records || is_awaited
        })
    }

    /// The same, if the copy also has no error or TCP trouble that the original lacks.
    pub(crate) fn equivalent(&self, index: &Index, copy: &Exchange) -> Option<Exchange> {
        let original = self.original_of_records(index, copy)?;
        let has_same_faults = !original.has_only_error_codes()
            && copy.status == original.status
            && copy.problems <= original.problems;
        let troubles = index.tcp_troubles(copy);
        let is_equivalent = (copy.has_only_error_codes() || has_same_faults)
            && index.errors(copy).iter().all(|code| index.errors(&original).contains(code))
            && troubles.iter().all(|trouble| index.tcp_troubles(&original).contains(trouble));
        is_equivalent.then_some(original)
    }

    /// The upstream connections of which `keep` selects both legs.
    pub(crate) fn copies(&self, index: &Index, keep: &dyn Fn(&Exchange) -> bool) -> BTreeSet<u32> {
        if self.downstream.is_empty() {
            return BTreeSet::new();
        }
        let kept: HashSet<_> = index.exchanges().filter(keep).map(|it| it.connection).collect();
        let legs = self.downstream.iter();
        let both = legs.filter(|&(up, down)| kept.contains(up) && kept.contains(down));
        both.map(|(&upstream, _)| upstream).collect()
    }

    /// The number of each copy, by that of its original.
    pub(crate) fn copy_numbers(&self) -> HashMap<u32, u32> {
        self.originals.iter().map(|(&copy, &original)| (original, copy)).collect()
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.downstream.is_empty()
    }

    /// Says that `keep` selects traffic twice, and how to select it once.
    pub(crate) fn note(&self, index: &Index, keep: &dyn Fn(&Exchange) -> bool) -> Option<String> {
        let copies = self.copies(index, keep);
        let upstream = *copies.first()?;
        Some(format!(
            "the traffic of {} was captured twice, before and after a relay such as docker-proxy or \
             a sidecar (connection {upstream} carries the messages of connection {}); totals count \
             it once, and the filter '{}' leaves out the copies",
            counted(copies.len(), "connection"),
            self.downstream(upstream)?,
            self.filter(index),
        ))
    }

    /// A filter that rejects the upstream legs: by address if the relay has its own.
    pub(crate) fn filter(&self, index: &Index) -> String {
        let (mut relay_hosts, mut other_hosts) = (BTreeSet::new(), BTreeSet::new());
        for (connection, n) in index.numbered_connections().filter(|(it, _)| it.n_exchanges > 0) {
            let hosts = if self.is_upstream(n) { &mut relay_hosts } else { &mut other_hosts };
            hosts.insert(connection.client.addr);
        }
        if relay_hosts.is_disjoint(&other_hosts) {
            let terms = relay_hosts.iter().map(|host| {
                if host.is_ipv4() {
                    format!("!client.startsWith(\"{host}:\")")
                } else {
                    format!("!client.startsWith(\"[{host}]:\")")
                }
            });
            return Vec::from_iter(terms).join(" && ");
        }
        let numbers = Vec::from_iter(self.downstream.keys().map(u32::to_string));
        format!("!(connection in [{}])", numbers.join(","))
    }
}
