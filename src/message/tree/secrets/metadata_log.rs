//! Finds the secrets of the metadata log in records that are not decoded as such.

use uuid::Uuid;

use super::{
    NodeId, Tree,
    damage::{is_damaged, is_malformed},
};
use crate::protocol::event::{Node, Role, Section, Value};
use crate::protocol::schema::secrets::{is_secret_metadata_record, metadata};
use crate::protocol::wire::{Span, gaps};

const METADATA_TOPIC: &[u8] = b"__cluster_metadata";
const METADATA_TOPIC_ID: Uuid = Uuid::from_u128(1);

/// What is known about the topic of some records.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::message::tree) enum Log {
    Unknown,
    Metadata,
    Other,
}

impl Log {
    /// The log of the records in `tree` whose topic no node names.
    pub(in crate::message::tree) fn of(tree: &Tree) -> Log {
        tree.topic().map_or(Log::Unknown, |name| Log::known(name.as_bytes() == METADATA_TOPIC))
    }

    /// The log of the records after node `id`, which may name their topic.
    pub(in crate::message::tree) fn after(self, tree: &Tree, id: NodeId) -> Log {
        let leaf = tree.node(id).zip(tree.raw_value(id));
        leaf.and_then(|(node, value)| is_metadata_log(node, value)).map_or(self, Log::known)
    }

    /// The log of the record `id`.
    pub(super) fn at(tree: &Tree, id: NodeId) -> Log {
        let earlier = tree.notable_nodes().take_while(|&other| other < id);
        earlier.fold(Log::of(tree), |log, other| log.after(tree, other))
    }

    fn known(is_metadata: bool) -> Log {
        if is_metadata { Log::Metadata } else { Log::Other }
    }
}

/// If a leaf names the topic of the records after it, whether that is the metadata log.
pub(super) fn is_metadata_log(node: &Node, value: Value<'_>) -> Option<bool> {
    let is_topic = matches!(node.role, Role::TopicName | Role::TopicId);
    (is_topic && node.section != Section::Record).then(|| {
        matches!(value, Value::String(METADATA_TOPIC, _)) || value == Value::Uuid(METADATA_TOPIC_ID)
    })
}

/// Whether the key or value `id` is a metadata record with secret fields. One that is malformed counts
/// only if its topic is unknown.
pub(super) fn is_metadata_secret(tree: &Tree, id: NodeId, log: Log) -> bool {
    tree.raw_data(id).is_some_and(|bytes| {
        is_secret_metadata_record(bytes)
            || log == Log::Unknown && metadata::starts_secret_record(bytes)
    })
}

/// The secrets of the metadata records among the leaves of a tree whose fields may be misread. If
/// the tree has no damage, its bytes are not assumed to have any either.
pub(super) fn in_stray_metadata_records(tree: &Tree, log: Log) -> Vec<Span> {
    let search =
        if is_damaged(tree) { metadata::secret_ranges } else { metadata::after_intact_headers };
    let mut spans = Vec::new();
    for run in doubtful_runs(tree, log) {
        let bytes = tree.raw_bytes(Span::new(run.buffer, 0, run.end()));
        for captured in gaps::captured(run.at..run.end(), tree.gaps_in(run.buffer)) {
            let ranges = search(bytes, captured).into_iter();
            spans.extend(ranges.map(|it| Span::new(run.buffer, it.start, it.end)));
        }
    }
    spans
}

/// The runs of leaves that may hide a metadata record: all but intact batches and the records of other
/// topics. A run continues after a damaged batch, whose length may be wrong. A gap alone casts no doubt on
/// the fields after the records.
fn doubtful_runs(tree: &Tree, mut log: Log) -> Vec<Span> {
    let has_only_gaps = tree.has_gaps() && !is_malformed(tree, NodeId::ROOT);
    let mut records_end = None;
    let mut runs = Vec::new();
    let mut open: Option<Span> = None;
    let mut skipped_until = 0;
    for (id, entry) in tree.nodes().zip(&tree.entries) {
        if id.0 < skipped_until {
            continue;
        }
        if records_end == Some(id.0) {
            runs.extend(open.take());
        }
        if has_only_gaps && entry.node.role == Role::Records {
            records_end = Some(entry.end);
        }
        log = log.after(tree, id);
        let is_skipped = match entry.node.role {
            Role::Records => log == Log::Other,
            // A deferred batch is searched in its own tree.
            Role::Batch | Role::Message => tree.deferred(id).is_some() || is_intact(tree, id),
            _ => false,
        };
        if is_skipped {
            skipped_until = entry.end;
            runs.extend(open.take());
        } else if tree.raw_value(id).is_some() {
            let leaf = entry.span;
            runs.extend(open.take_if(|run| run.buffer != leaf.buffer));
            let run = open.unwrap_or(leaf);
            open = Some(Span::new(run.buffer, run.at, run.end().max(leaf.end())));
        }
    }
    runs.extend(open);
    runs
}

/// Whether a batch or message has a valid CRC and no error.
fn is_intact(tree: &Tree, entry: NodeId) -> bool {
    let is_valid_crc = |id| match (tree.node(id).map(|node| node.role), tree.raw_value(id)) {
        (Some(Role::Checksum { computed }), Some(Value::Uint32(stored))) => {
            computed == Some(stored)
        }
        _ => false,
    };
    tree.children(entry).any(is_valid_crc) && !is_malformed(tree, entry)
}
