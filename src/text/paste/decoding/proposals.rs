//! Proposes frames whose type is given or still open, and says when a proposal needs no rival.

use super::heading;
use crate::protocol::decode::{
    DecodeAs, Framing, Identification, IdentifiedMessage, split_messages,
};
use crate::protocol::schema::Catalogue;
use crate::text::hextext::Part;
use crate::text::paste::item::PasteItem;

/// Proposes all of `chunk` as one frame, whose type is still to be identified.
pub(super) fn unsplit(chunk: &Part, framing: Framing<'static>) -> IdentifiedMessage {
    let (decode_as, identification) = (DecodeAs::Requests, Identification::Header);
    IdentifiedMessage { range: 0..chunk.bytes.len(), framing, decode_as, identification }
}

/// Whether `item` is valid in a layout that its header or its request names, so that no other
/// type could outscore it. Produce also needs a size prefix: its API key is 0, and many other bytes
/// start with zeros.
pub(super) fn is_certain(frame: &IdentifiedMessage, item: &PasteItem) -> bool {
    let is_named = match frame.identification {
        Identification::Paired => true,
        Identification::Header => {
            frame.framing != Framing::Bare || item.header().is_some_and(|found| found.api.0 != 0)
        }
        _ => false,
    };
    is_named && !item.tree.has_errors()
}

/// Splits `chunk` into frames of the type given by the caller. A grid with its tree is one frame.
pub(super) fn frames_of_type(
    catalogue: &'static Catalogue,
    claim: DecodeAs,
    chunk: &Part,
) -> Vec<IdentifiedMessage> {
    if let Some(heading) = &chunk.heading {
        return vec![IdentifiedMessage {
            decode_as: claim,
            ..unsplit(chunk, heading::framing(heading))
        }];
    }
    split_messages(catalogue, claim, &chunk.bytes)
        .into_iter()
        .map(|piece| IdentifiedMessage {
            range: piece.range,
            framing: piece.framing,
            decode_as: claim,
            identification: Identification::Header,
        })
        .collect()
}
