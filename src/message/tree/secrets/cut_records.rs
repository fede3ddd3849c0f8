//! Finds the secrets in records that cannot be read because bytes are missing: those after a gap, and
//! those of a record or compressed batch that is cut.

use super::{NodeId, Tree, metadata_log::Log, spans::within};
use crate::protocol::event::Role;
use crate::protocol::records::{Codec, Overview, decompressed_start};
use crate::protocol::schema::secrets::{connect, connect_status, metadata};
use crate::protocol::wire::Span;

/// The undecoded bytes that follow each gap. The gap may have taken all that shows them to be a secret,
/// and the middle of a private key looks like any other data.
pub(super) fn after_gaps(tree: &Tree) -> impl Iterator<Item = Span> {
    let undecoded = tree.notable_entries().filter(|(_, entry)| entry.node.role == Role::Undecoded);
    undecoded.map(|(_, entry)| entry.span).filter(|span| {
        span.at.checked_sub(1).is_some_and(|at| tree.gap_at(span.buffer, at).is_some())
    })
}

/// The secrets of Connect's records in the undecoded leaf `id`, such as the start of a cut record.
pub(super) fn in_cut_records(tree: &Tree, id: NodeId) -> Vec<Span> {
    let span = tree.value_span(id);
    let bytes = tree.raw_bytes(span);
    if connect::may_contain_secrets(bytes) {
        return vec![span];
    }
    connect_status::stray_traces(bytes).into_iter().map(|range| within(span, range)).collect()
}

/// The undecoded bytes of the entry `batch`, if it is compressed and the part that decompresses has a
/// secret, or a gap keeps it from being searched.
pub(super) fn in_cut_batch(tree: &Tree, batch: NodeId, log: Log) -> Vec<Span> {
    let undecoded = || tree.children(batch).filter(|&id| role(tree, id) == Some(Role::Undecoded));
    if undecoded().next().is_none() {
        return Vec::new();
    }
    let span = tree.span(batch);
    let first_gap = tree.children(batch).find(|&id| role(tree, id) == Some(Role::NotCaptured));
    let end = first_gap.map_or(span.end(), |gap| tree.span(gap).at);
    let captured = tree.raw_bytes(Span::new(span.buffer, span.at, end));
    // A cut block of zstd does not decompress, although its literals can be recovered.
    let is_unsearchable = first_gap.is_some()
        && Overview::of(captured).is_some_and(|it| it.attributes.codec() == Some(Codec::Zstd));
    let start = if is_unsearchable { Vec::new() } else { decompressed_start(captured) };
    let has_secret = is_unsearchable
        || connect::may_contain_secrets(&start)
        || connect_status::may_contain_trace(&start)
        || log == Log::Unknown
            && !metadata::after_intact_headers(&start, 0..start.len()).is_empty();
    if has_secret { undecoded().map(|id| tree.value_span(id)).collect() } else { Vec::new() }
}

fn role(tree: &Tree, id: NodeId) -> Option<Role> {
    tree.node(id).map(|node| node.role)
}

impl Tree {
    /// Whether this is a message with a `records` field, or anything but a message of a known type.
    pub(crate) fn may_hold_records(&self) -> bool {
        let Some((api, root)) = self.api().zip(self.node(NodeId::ROOT)) else {
            return true;
        };
        api.records_direction().is_some_and(|direction| root.name.ends_with(direction.suffix()))
    }
}
