//! Decodes a saved message as the type that its heading states.

use super::{
    content::decode_content,
    messages::MessageDecoder,
    stated_request::{decode_stated_request, header},
    structure::decode_plan_exactly,
};
use crate::message::annotate::{Interpretation, annotate};
use crate::message::tree::Builder;
use crate::protocol::decode::{DecodeAs, Framing, StructurePrefix};
use crate::protocol::schema::Plan;
use crate::text::hextext::Part;
use crate::text::paste::{
    identify::frame_type::FrameType,
    item::{ItemKind, PasteItem, PasteVisitor, SourceMap},
    labels,
    options::Purpose,
    saved::{SavedKind, SavedType},
    signatures::{self, Printable},
    structure_spec,
};

/// Emits all of `chunk` as one item of type `ty`.
pub(super) fn decode_saved<V: PasteVisitor>(
    messages: &mut MessageDecoder<'_>,
    ty: SavedType,
    purpose: Purpose,
    chunk: &Part,
    source: SourceMap,
    visitor: &mut V,
) -> Result<(), V::Error> {
    let (frames, bytes) = (messages.frames, chunk.bytes.as_slice());
    let framing = if ty.lacks_size { Framing::Bare } else { Framing::Sized };
    let item = match ty.kind {
        SavedKind::Request(Some(stated))
            if header(framing, bytes).is_some_and(|it| it != stated) =>
        {
            decode_stated_request(frames, stated, framing, bytes, &source)
        }
        SavedKind::Request(_) => {
            return messages.decode_whole((DecodeAs::Requests, framing), chunk, &source, visitor);
        }
        SavedKind::Response(api, version) => {
            let message = (DecodeAs::Responses { api, version }, framing);
            return messages.decode_whole(message, chunk, &source, visitor);
        }
        SavedKind::Token => frames.item(FrameType::SaslToken(framing), bytes, &source),
        SavedKind::Structure(plan, at) => match prefix(plan, at) {
            Some(lead) => decode_plan_exactly(&frames, plan, lead, purpose, bytes, &source),
            None => structure_at(messages, plan, at, bytes, source),
        },
        SavedKind::Records => frames.item(FrameType::Records, bytes, &source),
        SavedKind::Content(name) => decode_content(name, bytes.to_vec(), source),
        SavedKind::Unknown | SavedKind::Undecoded(labels::UNDECODED) => {
            let label = signatures::foreign(bytes).or_else(|| Some(Printable::of(bytes)?.name()));
            frames.unrecognised(label.unwrap_or(labels::UNDECODED), &[], bytes, &source)
        }
        SavedKind::Undecoded(label) => frames.unrecognised(label, &[], bytes, &source),
    };
    visitor.item(item)
}

/// What precedes a structure of `plan` at offset `at`; `None` if that is nothing that it is stored with.
fn prefix(plan: &Plan, at: usize) -> Option<StructurePrefix> {
    if at == 0 {
        return Some(StructurePrefix::None);
    }
    let (_, lead) = structure_spec::plan(plan.name, None, &[]).ok()?;
    (at == size_of::<i16>() && lead != StructurePrefix::None).then_some(lead)
}

fn structure_at(
    messages: &MessageDecoder<'_>,
    plan: &'static Plan,
    at: usize,
    bytes: &[u8],
    source: SourceMap,
) -> PasteItem {
    let interpretation =
        Interpretation::Structure { name: plan.name.to_owned(), version: plan.version, at };
    let (frames, builder) = (messages.frames, Builder::new(Vec::new()));
    match annotate(frames.catalogue, builder, frames.budget, Framing::Bare, bytes, &interpretation)
    {
        Some(decoded) => PasteItem::new(decoded.tree, ItemKind::Structure(plan), source),
        None => frames.unrecognised(labels::UNDECODED, &[], bytes, &source),
    }
}
