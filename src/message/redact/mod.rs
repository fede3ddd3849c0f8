//! Removes application data and credentials from a decoded message.
//!
//! [`redact`] builds a second tree with the same offsets, which every output format renders as
//! usual. [`redact_to_wire`] gives the same content as valid wire bytes for a capture.
//!
//! Invariant: the new buffers start as filler, and only the bytes that `policy` approves
//! are copied into them.

mod malformed;
mod policy;
mod rebuild;
mod report;
mod serialize;

pub(crate) use malformed::is_intact;
pub(crate) use policy::is_public_text;
pub(crate) use report::RedactionReport;
pub(crate) use serialize::Serialized;

use std::io;

use crate::message::tree::Tree;
use crate::protocol::decode::Decoded;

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

/// A copy of `tree` without record contents, secrets and undecoded bytes.
pub(crate) fn redact(
    tree: &Tree,
    identification: Identification,
    report: &mut RedactionReport,
) -> Tree {
    let actions = actions(tree, identification, report);
    let mut redacted = rebuild::rebuild(tree, &actions);
    // Filler can match a schema, and would show as made-up fields.
    redacted.keep_payloads_opaque();
    redacted
}

/// The wire bytes of what [`redact`] returns, without building that tree.
pub(crate) fn redact_to_wire(
    tree: &Tree,
    identification: Identification,
    report: &mut RedactionReport,
) -> io::Result<Serialized> {
    let actions = actions(tree, identification, report);
    let mut buffers = rebuild::approved_bytes(tree, &actions);
    rebuild::update_checksums(tree, &actions, &mut buffers);
    serialize::serialize(tree, &actions, &buffers)
}

fn actions(
    tree: &Tree,
    identification: Identification,
    report: &mut RedactionReport,
) -> Vec<policy::Action> {
    let untrusted = malformed::untrusted_nodes(tree, identification);
    let actions = policy::actions(tree, &untrusted);
    report.add(tree, &actions);
    actions
}

/// The header values of `decoded` that remain in the `redacted` tree; `None` if it has no header.
pub(crate) fn redact_header(decoded: &Decoded, redacted: &Tree) -> Option<Decoded> {
    let header = malformed::header(redacted)?;
    let client_id = redacted.field(header, "client_id");
    let client_id = client_id.and_then(|id| redacted.text_or_bytes(id));
    Some(Decoded {
        client_id: client_id.map(|text| String::from_utf8_lossy(text).into_owned()),
        ..decoded.clone()
    })
}
