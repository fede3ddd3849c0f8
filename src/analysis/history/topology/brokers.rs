//! The addresses at which Metadata lists each broker, and the times at which a broker is missing.

use std::{
    collections::{BTreeMap, BTreeSet},
    net::IpAddr,
};

use foldhash::HashMap;

use super::metadata::{MetadataSnapshot, Node};
use crate::source::session::Endpoint;

/// An index of the brokers in all Metadata responses.
#[derive(Default)]
pub(crate) struct Brokers {
    /// The addresses of each broker: its port and, unless it has a host name, its IP address.
    pub(crate) addresses: BTreeMap<Node, BTreeSet<(Option<IpAddr>, u16)>>,
    /// For each advertised address, the index of the first Metadata response that lists the
    /// address.
    listings: HashMap<(Option<IpAddr>, u16), usize>,
    /// For each broker, the times of its cluster's Metadata responses that do not list the broker.
    omissions: HashMap<Node, Vec<i64>>,
}

impl Brokers {
    pub(super) fn of(snapshots: &[MetadataSnapshot]) -> Brokers {
        let mut brokers = Brokers::default();
        for (snapshot_idx, snapshot) in snapshots.iter().enumerate() {
            for listener in snapshot.listeners() {
                let address = (listener.address, listener.port);
                let addresses = brokers.addresses.entry(listener.node).or_default();
                addresses.insert(address);
                brokers.listings.entry(address).or_insert(snapshot_idx);
            }
        }
        for snapshot in snapshots.iter().filter(|snapshot| !snapshot.listeners().is_empty()) {
            let cluster = snapshot.cluster();
            let nodes = Node { cluster, id: 0 }..=Node { cluster, id: i64::MAX };
            let listed: BTreeSet<_> =
                snapshot.listeners().iter().map(|listener| listener.node).collect();
            for (&node, _) in brokers.addresses.range(nodes) {
                if !listed.contains(&node) {
                    brokers.omissions.entry(node).or_default().push(snapshot.time);
                }
            }
        }
        brokers
    }

    /// The time of the first Metadata response, at or after `time`, that does not list broker
    /// `node`.
    pub(crate) fn first_omission(&self, node: Node, time: i64) -> Option<i64> {
        let times = self.omissions.get(&node)?;
        times.get(times.partition_point(|&omitted| omitted < time)).copied()
    }

    /// The time of the last Metadata response that does not list broker `node`.
    pub(crate) fn last_omission(&self, node: Node) -> Option<i64> {
        self.omissions.get(&node)?.last().copied()
    }

    pub(super) fn first_listing(&self, server: Endpoint) -> Option<usize> {
        let addresses = [Some(server.addr), None].map(|address| (address, server.port));
        let listings = addresses.iter().filter_map(|address| self.listings.get(address));
        listings.min().copied()
    }
}
