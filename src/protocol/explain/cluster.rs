//! Cluster metadata learned from traffic: topic names by topic id, and addresses by node id.
//!
//! A topic id never changes its name (KIP-516). A node has one address per listener and may move,
//! so all its observed addresses are kept. Collection depends only on field roles, not on message
//! types.

use std::fmt;

use foldhash::HashMap;
use uuid::Uuid;

use super::limits;
use crate::protocol::event::{Role, Value};

/// Topic names by id, addresses by node id.
#[derive(Clone, Debug, Default)]
pub struct Cluster {
    topics: HashMap<Uuid, Box<str>>,
    nodes: HashMap<i32, Vec<Address>>,
}

/// A host and port on which a node listens.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Address {
    pub host: Box<str>,
    pub port: u16,
}

impl fmt::Display for Address {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.host.contains(':') {
            write!(f, "[{}]:{}", self.host, self.port)
        } else {
            write!(f, "{}:{}", self.host, self.port)
        }
    }
}

/// A mapping learned from adjacent fields of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ClusterFact<'a> {
    /// The name of a topic id.
    Topic { id: Uuid, name: &'a str },
    /// An address of a node.
    Node { node: i32, host: &'a str, port: u16 },
}

impl Cluster {
    /// The topic name of the KRaft metadata log, whose records name topics and nodes.
    pub(crate) const METADATA_LOG: &str = "__cluster_metadata";

    /// The topic id of the metadata log, which is the same in all clusters.
    pub(crate) const METADATA_LOG_ID: Uuid = Uuid::from_u128(1);

    /// Maximum number of topic names stored.
    pub(crate) const MAX_TOPICS: usize = limits::MAX_TOPICS;

    /// Whether `name` has the length and characters that brokers allow.
    pub(crate) fn is_topic_name(name: &str) -> bool {
        let is_legal = |byte: u8| byte.is_ascii_alphanumeric() || b"._-".contains(&byte);
        (1..=limits::MAX_TOPIC_NAME_LEN).contains(&name.len()) && name.bytes().all(is_legal)
    }

    /// The name of the topic with this id.
    pub fn topic(&self, id: Uuid) -> Option<&str> {
        if id == Cluster::METADATA_LOG_ID {
            return Some(Cluster::METADATA_LOG);
        }
        self.topics.get(&id).map(AsRef::as_ref)
    }

    /// The name of a topic, or if that is unknown, its id as Kafka's tools print it.
    pub(crate) fn topic_or_id(&self, id: Uuid) -> String {
        self.topic(id).map_or_else(|| super::base64(id), str::to_owned)
    }

    /// The ids of all nodes, in no order.
    pub(crate) fn node_ids(&self) -> impl Iterator<Item = i32> {
        self.nodes.keys().copied()
    }

    /// The addresses of a node, in the order observed.
    pub fn addresses(&self, node: i32) -> &[Address] {
        self.nodes.get(&node).map_or_default(Vec::as_slice)
    }

    /// The addresses with this port and their nodes, in no order.
    pub(crate) fn listeners_on(&self, port: u16) -> impl Iterator<Item = (i32, &Address)> {
        self.nodes.iter().flat_map(move |(&node, addresses)| {
            let on_port = addresses.iter().filter(move |address| address.port == port);
            on_port.map(move |address| (node, address))
        })
    }

    /// The number of addresses of all nodes.
    pub(crate) fn n_addresses(&self) -> usize {
        self.nodes.values().map(Vec::len).sum()
    }

    /// Whether [`Cluster::learn`] would store `fact`: it is new and no limit has been reached.
    pub fn would_learn(&self, fact: ClusterFact<'_>) -> bool {
        match fact {
            ClusterFact::Topic { id, .. } => {
                self.topics.len() < limits::MAX_TOPICS && !self.topics.contains_key(&id)
            }
            ClusterFact::Node { node, host, port } => match self.nodes.get(&node) {
                None => self.nodes.len() < limits::MAX_NODES,
                Some(known) => {
                    known.len() < limits::MAX_NODE_ADDRESSES
                        && !known.iter().any(|known| known.port == port && *known.host == *host)
                }
            },
        }
    }

    /// Learns all that `other` knows.
    pub(crate) fn merge(&mut self, other: &Cluster) {
        for (&id, name) in &other.topics {
            self.learn(ClusterFact::Topic { id, name });
        }
        for (&node, addresses) in &other.nodes {
            for Address { host, port } in addresses {
                self.learn(ClusterFact::Node { node, host, port: *port });
            }
        }
    }

    /// Stores `fact`, unless it is already known or a limit has been reached.
    pub fn learn(&mut self, fact: ClusterFact<'_>) {
        if !self.would_learn(fact) {
            return;
        }
        match fact {
            ClusterFact::Topic { id, name } => {
                self.topics.insert(id, name.into());
            }
            ClusterFact::Node { node, host, port } => {
                let host = host.into();
                self.nodes.entry(node).or_default().push(Address { host, port });
            }
        }
    }
}

/// Resolves topic and node ids for display, from the current message first and then from the rest
/// of the capture.
#[derive(Clone, Copy, Debug, Default)]
pub struct ClusterLookup<'a> {
    /// Metadata from the message being displayed.
    pub here: Option<&'a Cluster>,
    /// Metadata from the rest of the capture.
    pub elsewhere: Option<&'a Cluster>,
}

impl<'a> ClusterLookup<'a> {
    /// The name of the topic with this id.
    pub fn topic(self, id: Uuid) -> Option<&'a str> {
        let here = self.here.and_then(|here| here.topic(id));
        here.or_else(|| self.elsewhere?.topic(id))
    }

    /// The addresses of a node as a comma-separated list, abbreviated if there are many.
    pub fn address(self, node: i32) -> Option<String> {
        let addresses_in = |cluster: Option<&'a Cluster>| {
            let addresses = cluster?.addresses(node);
            (!addresses.is_empty()).then_some(addresses)
        };
        let addresses = addresses_in(self.here).or_else(|| addresses_in(self.elsewhere))?;
        let mut text = addresses
            .iter()
            .take(limits::MAX_SHOWN_ADDRESSES)
            .map(Address::to_string)
            .collect::<Vec<_>>()
            .join(", ");
        let more = addresses.len().saturating_sub(limits::MAX_SHOWN_ADDRESSES);
        if more > 0 {
            text.push_str(&format!(", +{more}"));
        }
        Some(text)
    }
}

/// Combines fields, fed in wire order, into [`ClusterFact`]s. Each method that takes a field returns the
/// fact that it completes, if any.
///
/// A topic's name and id are in the same struct, in either order. A host and port follow their node
/// id, in the same struct or in an array nested in it.
#[derive(Debug, Default)]
pub struct FactCollector {
    /// Empty if unset.
    topic: String,
    /// Nil if unset.
    id: Uuid,
    node: Option<i32>,
    /// Empty if unset.
    host: String,
    port: Option<u16>,
}

impl FactCollector {
    /// Resets all state at the start of a message.
    pub fn clear(&mut self) {
        self.boundary();
        self.node = None;
    }

    /// Marks the start or end of a struct or array. Only the node id is retained.
    pub fn boundary(&mut self) {
        self.topic.clear();
        self.id = Uuid::nil();
        self.host.clear();
        self.port = None;
    }

    /// Records a value according to its role; most roles are ignored.
    pub fn value(&mut self, role: Role, value: Value<'_>) -> Option<ClusterFact<'_>> {
        let text = |bytes| std::str::from_utf8(bytes).unwrap_or_default();
        match (role, value) {
            (Role::TopicName, Value::String(name, _)) => self.topic(text(name)),
            (Role::TopicId, Value::Uuid(id)) => self.topic_id(id),
            (Role::Host, Value::String(host, _)) => self.host(text(host)),
            (Role::Port, Value::Int32(port)) => self.port(port.into()),
            (Role::Port, Value::Uint16(port)) => self.port(port.into()),
            (Role::BrokerId, Value::Int32(node)) => {
                self.node(node);
                None
            }
            _ => None,
        }
    }

    /// Records a topic name.
    pub fn topic(&mut self, name: &str) -> Option<ClusterFact<'_>> {
        self.topic.clear();
        if name.len() <= limits::MAX_TOPIC_NAME_LEN {
            self.topic.push_str(name);
        }
        self.topic_fact()
    }

    /// Records a topic id.
    pub fn topic_id(&mut self, id: Uuid) -> Option<ClusterFact<'_>> {
        self.id = id;
        self.topic_fact()
    }

    /// Records a node id.
    pub fn node(&mut self, node: i32) {
        self.node = Some(node);
    }

    /// Records a node's host.
    pub fn host(&mut self, host: &str) -> Option<ClusterFact<'_>> {
        self.host.clear();
        if host.len() <= limits::MAX_HOST_LEN {
            self.host.push_str(host);
        }
        self.node_fact()
    }

    /// Records a node's port.
    pub fn port(&mut self, port: i64) -> Option<ClusterFact<'_>> {
        self.port = u16::try_from(port).ok();
        self.node_fact()
    }

    fn topic_fact(&self) -> Option<ClusterFact<'_>> {
        (!self.topic.is_empty() && !self.id.is_nil())
            .then_some(ClusterFact::Topic { id: self.id, name: &self.topic })
    }

    fn node_fact(&self) -> Option<ClusterFact<'_>> {
        // A negative id means "no node".
        let node = self.node.filter(|&node| node >= 0)?;
        let port = self.port.filter(|_| !self.host.is_empty())?;
        let host = &self.host;
        Some(ClusterFact::Node { node, host, port })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn node(node: i32, host: &str, port: u16) -> ClusterFact<'_> {
        ClusterFact::Node { node, host, port }
    }

    #[test]
    fn lookup_prefers_current_message_and_lists_addresses() {
        let (mut here, mut elsewhere) = (Cluster::default(), Cluster::default());
        for port in 1..=5 {
            elsewhere.learn(node(1, "b", port));
            elsewhere.learn(node(1, "b", port));
        }
        elsewhere.learn(node(2, "fe80::1", 9092));
        here.learn(node(1, "a", 9092));
        let known = ClusterLookup { here: Some(&here), elsewhere: Some(&elsewhere) };
        assert_eq!(known.address(1).unwrap(), "a:9092");
        assert_eq!(known.address(2).unwrap(), "[fe80::1]:9092");
        assert_eq!(known.address(3), None);
        let known = ClusterLookup { here: None, ..known };
        assert_eq!(known.address(1).unwrap(), "b:1, b:2, b:3, +2");
    }

    #[test]
    fn combines_fields_in_either_order() {
        let mut fields = FactCollector::default();
        let id = Uuid::from_u128(7);
        assert_eq!(fields.topic("t"), None);
        let fact = ClusterFact::Topic { id, name: "t" };
        assert_eq!(fields.topic_id(id), Some(fact));
        fields.boundary();
        assert_eq!(fields.topic_id(id), None);
        assert_eq!(fields.topic("t"), Some(fact));
        fields.boundary();
        assert_eq!(fields.topic("other"), None);
        fields.node(3);
        fields.boundary();
        assert_eq!(fields.port(9092), None);
        assert_eq!(fields.host("h"), Some(node(3, "h", 9092)));
        assert_eq!(fields.host(""), None);
        assert_eq!(fields.port(-1), None);
        fields.node(-1);
        fields.host("h");
        assert_eq!(fields.port(9092), None);
    }

    #[test]
    fn storage_is_bounded() {
        let mut cluster = Cluster::default();
        for port in 0..1000 {
            cluster.learn(node(1, "h", port));
        }
        assert_eq!(cluster.addresses(1).len(), limits::MAX_NODE_ADDRESSES);
        let mut fields = FactCollector::default();
        fields.topic(&"x".repeat(limits::MAX_TOPIC_NAME_LEN + 1));
        assert_eq!(fields.topic_id(Uuid::from_u128(7)), None);
    }
}
