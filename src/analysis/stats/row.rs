//! A row of a table.

use std::{collections::BTreeSet, net::IpAddr};

use super::{PartitionTrouble, Replication, Tally, attribution::Attribution};
use crate::source::session::{Endpoint, Software};

/// The value by which a row's exchanges are grouped.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum Key {
    /// API key and version.
    Api {
        key: i16,
        version: i16,
    },
    /// Raw SASL tokens, which have no header.
    SaslToken,
    /// Responses whose request was not captured.
    Orphan,
    Client {
        /// The client id; `None` if null or unknown.
        client_id: Option<Box<str>>,
        /// The client's software name and version, if the connection reported them in ApiVersions.
        software: Option<Software>,
    },
    Topic(Box<str>),
    Partition(Box<str>, i32),
    Connection(u32),
    Server(Endpoint),
    /// The lowest of the addresses of a client host.
    Host(IpAddr),
    /// An error code, and the API that returned it.
    Error {
        code: i16,
        api: Option<i16>,
    },
    /// The start of a time bucket, in nanoseconds since 1970.
    Time(i64),
    /// A group id or transactional id.
    Id(String),
}

impl Key {
    pub(crate) fn topic(&self) -> Option<&str> {
        match self {
            Key::Topic(topic) | Key::Partition(topic, _) => Some(topic),
            _ => None,
        }
    }
}

/// A row of a table.
#[derive(Clone, Debug)]
pub(crate) struct Row {
    pub key: Key,
    pub tally: Tally,
    /// For a topic or partition row, what is its own in messages that may name thousands of them.
    pub attribution: Option<Attribution>,
    /// For a partition row, its brokers if Metadata gave them.
    pub replication: Option<Replication>,
    /// For a client or host row, its source addresses. `::1` and 127.0.0.1 are one host.
    pub hosts: BTreeSet<IpAddr>,
    /// For a host row, its client ids.
    pub client_ids: BTreeSet<String>,
    /// For a host row, whether a PROXY header gave its address.
    pub is_proxied: bool,
    /// For a connection row, the client and server endpoints.
    pub ends: Option<(Endpoint, Endpoint)>,
    /// For a server row, the broker's node id, if the capture contains it.
    pub node: Option<i32>,
}

impl Row {
    pub(super) fn new(key: Key, tally: Tally) -> Row {
        Row {
            key,
            tally,
            attribution: None,
            replication: None,
            hosts: BTreeSet::new(),
            client_ids: BTreeSet::new(),
            is_proxied: false,
            ends: None,
            node: None,
        }
    }

    pub(crate) fn partition_trouble(&self) -> Option<PartitionTrouble> {
        self.replication.as_ref()?.trouble()
    }

    /// For a topic or partition row, the size of its batches.
    pub(crate) fn record_bytes(&self) -> Option<u64> {
        self.attribution.map(|of| of.record_bytes)
    }
}
