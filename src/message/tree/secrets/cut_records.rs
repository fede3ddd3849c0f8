//! Finds the secrets in records that cannot be read because bytes are missing: those after a gap, and
//! those of a compressed batch that is cut.

use super::{NodeId, Tree, metadata_log::Log};
use crate::protocol::event::{DynSink, FieldSink, Node, Role, Scope, Section, Value};
use crate::protocol::records::{decompressed_start, stray_streams};
use crate::protocol::schema::secrets::{connect, metadata};
use crate::protocol::wire::{BufferId, Span};

/// The undecoded bytes of the entry `batch`, if it is compressed and the part that decompresses has a
/// secret.
pub(super) fn in_cut_batch(tree: &Tree, batch: NodeId, log: Log) -> Vec<Span> {
    let undecoded = || tree.children(batch).filter(|&id| role(tree, id) == Some(Role::Undecoded));
    if undecoded().next().is_none() {
        return Vec::new();
    }
    let span = tree.span(batch);
    let first_gap = tree.children(batch).find(|&id| role(tree, id) == Some(Role::NotCaptured));
    let end = first_gap.map_or(span.end(), |gap| tree.span(gap).at);
    let start = decompressed_start(tree.raw_bytes(Span::new(span.buffer, span.at, end)));
    let has_secret = connect::may_contain_secrets(&start)
        || log == Log::Unknown
            && !metadata::after_intact_headers(&start, 0..start.len()).is_empty();
    if has_secret { undecoded().map(|id| tree.value_span(id)).collect() } else { Vec::new() }
}

/// The bytes after a gap that may be the rest of a Connect config, because a JSON member in them has a
/// dotted name, they decompress to one, or they end like one after the start of its key. Logs have such
/// names too, but the config topic has only partition 0 and its own keys.
pub(super) fn after_gaps(tree: &Tree) -> Vec<Span> {
    if !tree.has_gaps() || tree.api().is_some_and(|api| api.records_direction().is_none()) {
        return Vec::new();
    }
    let is_candidate = |&id: &NodeId| {
        role(tree, id) == Some(Role::Records)
            && tree.overlaps_gap(tree.span(id))
            && partition(tree, id).is_none_or(|partition| partition == 0)
    };
    let in_fields = tree.nodes().filter(is_candidate);
    let mut spans = Vec::from_iter(in_fields.flat_map(|id| Remains::secrets(tree, id, true)));
    spans.extend(Remains::secrets(tree, NodeId::ROOT, false));
    spans
}

/// Whether a batch whose header is missing has a config. The search ends at a record of another topic.
fn has_compressed_config(bytes: &[u8]) -> bool {
    let may_be_own = |records: &Vec<u8>| connect::starts_foreign_record(records) != Some(true);
    stray_streams(bytes).take_while(may_be_own).any(|it| connect::may_contain_secrets(&it))
}

fn partition(tree: &Tree, records: NodeId) -> Option<i32> {
    let mut siblings = tree.children(tree.parent(records)?);
    match tree.raw_value(siblings.find(|&id| role(tree, id) == Some(Role::Partition))?)? {
        Value::Int32(partition) => Some(partition),
        _ => None,
    }
}

fn role(tree: &Tree, id: NodeId) -> Option<Role> {
    tree.node(id).map(|node| node.role)
}

/// What the leaves of a `records` field, or of a message, show of their topic.
#[derive(Default)]
struct Remains {
    /// Whether to look at the undecoded bytes within `records` fields, or at those outside them.
    is_in_records: bool,
    follows_gap: bool,
    /// Whether a gap has cut a record whose key, as far as it was captured, is that of a config.
    has_cut_config: bool,
    after_gaps: Vec<Span>,
    has_config: bool,
    has_foreign_record: bool,
}

impl Remains {
    fn secrets(tree: &Tree, scope: NodeId, is_in_records: bool) -> Vec<Span> {
        let mut remains = Remains { is_in_records, ..Remains::default() };
        for id in tree.descendants(scope) {
            if let Some(batch) = tree.deferred(id) {
                let mut note =
                    |node: &Node, value: Value<'_>, span| remains.note(node, value, span);
                tree.replay(batch, &mut DynSink(&mut FieldSink(Scope::ALL, &mut note)));
            } else if let Some((node, value)) = tree.node(id).zip(tree.raw_value(id)) {
                remains.note(node, value, tree.span(id));
            }
            if remains.has_foreign_record {
                return Vec::new();
            }
        }
        if remains.has_config { remains.after_gaps } else { Vec::new() }
    }

    fn note(&mut self, node: &Node, value: Value<'_>, span: Span) {
        let follows_gap = std::mem::replace(&mut self.follows_gap, node.role == Role::NotCaptured);
        let bytes = match value {
            Value::Bytes(bytes, _) => bytes,
            _ => &[],
        };
        let is_in_records = matches!(node.section, Section::Record | Section::RecordBatch);
        match node.role {
            Role::Payload if node.name == "key" => {
                self.has_foreign_record |= connect::is_foreign_key(bytes);
            }
            Role::Undecoded if follows_gap && is_in_records == self.is_in_records => {
                self.has_config |= connect::has_dotted_member(bytes)
                    || self.has_cut_config && connect::has_config_end(bytes)
                    || has_compressed_config(bytes);
                self.after_gaps.push(span);
            }
            Role::Undecoded
                if !follows_gap
                    && node.section == Section::Record
                    && span.buffer == BufferId::FRAME =>
            {
                self.has_foreign_record |= connect::starts_foreign_record(bytes) == Some(true);
                self.has_cut_config |= connect::may_start_config_record(bytes);
            }
            _ => {}
        }
    }
}
