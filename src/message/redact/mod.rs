//! Removes application data and credentials from a decoded message.
//!
//! [`redact`] builds a second tree with the same offsets, which every output format renders as
//! usual. [`redact_to_wire`] gives the same content as valid wire bytes for a capture.
//!
//! Invariant: the new buffers start as filler, and only the bytes that `policy` approves
//! are copied into them.

mod in_place;
mod malformed;
mod partial;
mod policy;
mod rebuild;
mod report;
mod serialize;
mod uncaptured;

pub(crate) use in_place::{InPlace, mask_in_place};
pub(crate) use malformed::is_intact;
pub(crate) use report::RedactionReport;
pub(crate) use serialize::Serialized;

use std::{io, sync::Arc};

use crate::message::tree::Tree;
use crate::protocol::{
    decode::Decoded,
    wire::{BufferId, gaps},
};
use policy::Action;
use rebuild::{Rebuilt, rebuild, redacted_buffers};

/// The byte that replaces removed data.
pub(crate) const FILLER: u8 = b'*';

/// Whether a message or batch is known to be what it was decoded as.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Identification {
    Certain,
    /// The fields may be something else, so only the header is kept.
    Ambiguous,
    /// It follows damage and may start inside a record, so nothing is kept unless it is intact.
    AfterDamage,
}

/// A copy of `tree` without record contents, secrets and undecoded bytes. The copy of an outline is an
/// outline, whose batches are redacted when they are decoded.
pub(crate) fn redact(
    tree: &Tree,
    identification: Identification,
    report: &mut RedactionReport,
) -> Tree {
    let tree = tree.opening(&malformed::misaligned_batches(tree));
    let outer = actions(&tree, identification, report);
    let mut buffers = redacted_buffers(&tree, &outer, BufferId::FRAME).into_iter();
    let mut frame = buffers.next().unwrap_or_default();
    let nodes = tree.deferred_batches().map(|batch| batch.node);
    for id in nodes.filter(|id| outer.get(id.idx()) == Some(&Action::Keep)) {
        let span = tree.span(id);
        if let (Some(batch), Some(target)) =
            (tree.batch_alone(id), frame.get_mut(span.at..span.end()))
        {
            let inner = actions(&batch, Identification::Certain, report);
            let buffers = redacted_buffers(&batch, &inner, BufferId::FRAME);
            let redacted = buffers.first().map_or(&[][..], Vec::as_slice);
            for part in gaps::captured(0..span.len, batch.gaps_in(BufferId::FRAME)) {
                if let Some((target, source)) = target.get_mut(part.clone()).zip(redacted.get(part))
                {
                    target.copy_from_slice(source);
                }
            }
        }
    }
    let Rebuilt { tree: mut redacted, batches } =
        rebuild(&tree, &outer, frame.into(), buffers.collect());
    if !batches.is_empty() {
        redacted.derive_batches_from(
            tree.into_owned(),
            |id| batches.get(&id).copied(),
            redact_batch,
        );
    }
    redacted
}

/// Redacts the tree of one batch, whose message has been redacted to `frame`.
fn redact_batch(batch: &Tree, frame: &Arc<Vec<u8>>) -> Tree {
    let actions = actions(batch, Identification::Certain, &mut RedactionReport::default());
    rebuild(batch, &actions, Arc::clone(frame), redacted_buffers(batch, &actions, BufferId(1))).tree
}

/// The wire bytes of what [`redact`] returns, without building that tree. The batches of an outline
/// are redacted one at a time.
pub(crate) fn redact_to_wire(
    tree: &Tree,
    identification: Identification,
    report: &mut RedactionReport,
) -> io::Result<Serialized> {
    let tree = &*tree.opening(&malformed::misaligned_batches(tree));
    let actions = actions(tree, identification, report);
    let buffers = redacted_buffers(tree, &actions, BufferId::FRAME);
    let mut batch_to_wire = |batch: &Tree| redact_to_wire(batch, Identification::Certain, report);
    serialize::serialize(tree, &actions, &buffers, &mut batch_to_wire)
}

fn actions(
    tree: &Tree,
    identification: Identification,
    report: &mut RedactionReport,
) -> Vec<Action> {
    let untrusted = malformed::untrusted_nodes(tree, identification);
    let actions = policy::actions(tree, &untrusted);
    report.add(tree, &actions);
    actions
}

/// The header values of `decoded` that remain in the `redacted` tree; `None` if it has no header.
pub(crate) fn redact_header(decoded: &Decoded, redacted: &Tree) -> Option<Decoded> {
    let header = malformed::header(redacted)?;
    let client_id = redacted.field(header, "client_id");
    let client_id = client_id.and_then(|id| redacted.raw_data(id));
    Some(Decoded {
        client_id: client_id.map(|text| String::from_utf8_lossy(text).into_owned()),
        ..decoded.clone()
    })
}
