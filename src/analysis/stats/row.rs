//! A row of a table, and its state while exchanges are counted.

use std::{
    collections::{BTreeSet, HashMap},
    net::IpAddr,
};

use super::{Software, Tally, attribution::Attribution, losses::Precisions};
use crate::source::session::Endpoint;

/// The value by which a row's exchanges are grouped.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Key {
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
    /// An error code, and the API that returned it.
    Error {
        code: i16,
        api: Option<i16>,
    },
    /// The start of a time bucket, in nanoseconds since 1970.
    Time(i64),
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
pub struct Row {
    pub key: Key,
    pub tally: Tally,
    /// For a topic or partition row, the size of its batches on the wire, without decompression.
    pub record_bytes: u64,
    /// For a client row, its source addresses.
    pub hosts: BTreeSet<IpAddr>,
    /// For a connection row, the client and server endpoints.
    pub ends: Option<(Endpoint, Endpoint)>,
    /// For a server row, the broker's node id, if the capture contains it.
    pub node: Option<i32>,
}

/// A row, with what the supplement of its table holds for it.
pub(super) struct Draft {
    pub row: Row,
    pub attribution: Option<Attribution>,
    pub precisions: Precisions,
}

/// A row under construction.
#[derive(Clone, Default)]
pub(super) struct Counts {
    pub tally: Tally,
    pub precisions: Precisions,
}

impl Counts {
    pub(super) fn draft(self, key: Key) -> Draft {
        let Counts { tally, precisions } = self;
        let row =
            Row { key, tally, record_bytes: 0, hosts: BTreeSet::new(), ends: None, node: None };
        Draft { row, attribution: None, precisions }
    }
}

/// A topic or partition row under construction.
#[derive(Default)]
pub(super) struct AttributedRow {
    pub counts: Counts,
    pub attribution: Attribution,
    pub record_bytes: u64,
}

impl AttributedRow {
    pub(super) fn draft(self, key: Key) -> Draft {
        let mut draft = self.counts.draft(key);
        draft.row.record_bytes = self.record_bytes;
        Draft { attribution: Some(self.attribution), ..draft }
    }
}

pub(super) fn drafts(by_key: HashMap<Key, Counts>) -> Vec<Draft> {
    by_key.into_iter().map(|(key, counts)| counts.draft(key)).collect()
}
