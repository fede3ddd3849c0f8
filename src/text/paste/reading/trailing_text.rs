//! Decides whether the text after the last escape of a value is data: the words that follow it, or
//! the dots that end it. Any text of the right length satisfies a size prefix, so that is no proof.
//!
//! Invariant: such text is data only within the last string of a message that has no problem.
//! Likewise, the final zero that gdb omits is restored only if the message then has no problem, and is a
//! doubt otherwise.

use super::{
    doubt::TextDoubt,
    rank::ParsedBytes,
    trial::{Fit, item_fit},
};
use crate::message::tree::NodeId;
use crate::protocol::event::{Role, Severity};
use crate::protocol::schema::Catalogue;
use crate::protocol::wire::BufferId;
use crate::text::hextext::{Family, LineColumn, ParseWarning, Part};
use crate::text::paste::{
    decoding::parts::PartDecoder,
    error::PasteError,
    item::{PasteItem, PasteNote, PasteVisitor},
    options::{PasteOptions, Purpose},
};

/// Merges each candidate that only adds trailing text to another one into that, part by part.
pub(super) fn settle_trailing_text(
    catalogue: &'static Catalogue,
    options: PasteOptions,
    candidates: &mut Vec<ParsedBytes>,
) {
    for idx in (1..candidates.len()).rev() {
        let (earlier, rest) = candidates.split_at_mut(idx);
        let Some(longer) = rest.first() else { continue };
        if let Some(shorter) = earlier.iter_mut().find(|it| adds_only_text(longer, it)) {
            merge(catalogue, options, longer, shorter);
            candidates.remove(idx);
        }
    }
}

fn adds_only_text(longer: &ParsedBytes, shorter: &ParsedBytes) -> bool {
    let starts_with = |(long, short): (&Part, &Part)| {
        long.bytes.starts_with(&short.bytes) && long.places.starts_with(&short.places)
    };
    [longer.family, shorter.family] == [Some(Family::Escaped); 2]
        && longer.parts.len() == shorter.parts.len()
        && longer.parts.iter().zip(&shorter.parts).all(starts_with)
}

fn merge(
    catalogue: &'static Catalogue,
    options: PasteOptions,
    longer: &ParsedBytes,
    shorter: &mut ParsedBytes,
) {
    let mut judge = Judge { text: &[], role: TextRole::Unrelated, allows_zero: false };
    let mut decoder = PartDecoder::new(catalogue, options, &mut judge);
    for (long, short) in longer.parts.iter().zip(&mut shorter.parts) {
        let text = long.places.get(short.bytes.len()..).unwrap_or_default();
        *decoder.visitor() = Judge { text, role: TextRole::Unrelated, allows_zero: false };
        let (Ok(()), Some(&place)) = (decoder.decode(long), text.first()) else {
            continue;
        };
        let Judge { role, allows_zero, .. } = *decoder.visitor();
        if long.bytes.get(short.bytes.len()..) == Some(&[0]) {
            if allows_zero {
                let text = "restored a final zero, which gdb omits from a char array and the size prefix counts";
                shorter.warnings.push(ParseWarning { place, text: text.to_owned() });
                short.clone_from(long);
            } else {
                shorter.doubts.push(TextDoubt::OmittedZero(place));
            }
            continue;
        }
        let has_more_words = long.notes.iter().any(|note| note.place > place);
        let doubt = match role {
            TextRole::LastString => has_more_words.then_some(TextDoubt::CompletesString(place)),
            TextRole::Possible => Some(TextDoubt::Skipped(place)),
            TextRole::Unrelated => None,
        };
        if short.holes.is_empty() {
            shorter.doubts.extend(doubt);
        }
        if role == TextRole::LastString {
            *short = Part { label: short.label.take(), ..long.clone() };
        }
    }
}

/// What trailing text is to the message before it.
#[derive(Clone, Copy, PartialEq, Eq)]
enum TextRole {
    Unrelated,
    /// It would continue a string of a malformed message, or be the last numbers of a valid one.
    Possible,
    /// It is the rest of the last string of a message that has no problem.
    LastString,
}

/// Finds the role of the bytes at the places of `text`.
struct Judge<'a> {
    text: &'a [LineColumn],
    role: TextRole,
    /// Whether the last message has no problem, and does not end in a value that the zero would change
    /// without a checksum to confirm it.
    allows_zero: bool,
}

impl PasteVisitor for Judge<'_> {
    type Error = PasteError;

    fn item(&mut self, item: PasteItem) -> Result<(), PasteError> {
        let (tree, places) = (&item.tree, item.positions().unwrap_or_default());
        let at = places.len().checked_sub(self.text.len());
        let Some((at, leaf)) = at.and_then(|at| Some((at, tree.at(BufferId::FRAME, at)?))) else {
            return Ok(());
        };
        // A topic name has no spaces. A length of 32 is a space, so the span has the length too.
        let is_in_string = tree.span(leaf).at < at
            && tree.raw_data(leaf).is_some()
            && tree.node(leaf).is_some_and(|node| node.role != Role::TopicName);
        let is_flawless = item_fit(&item).0 == Fit::Sound
            && tree.span(NodeId::ROOT).end() == places.len()
            && tree.problems().iter().all(|found| found.problem.severity == Severity::Note);
        let mut owners = tree.ancestors(leaf).filter_map(|id| tree.node(id));
        let is_confirmed = tree.raw_data(leaf).is_none_or(|it| it.is_empty())
            || owners.any(|node| matches!(node.role, Role::Batch | Role::Message));
        self.allows_zero = is_flawless && is_confirmed;
        if is_in_string && is_flawless && tree.span(leaf).end() == places.len() {
            self.role = TextRole::LastString;
        } else if is_in_string || is_flawless {
            self.role = TextRole::Possible;
        }
        Ok(())
    }

    fn note(&mut self, _: PasteNote) {}

    fn wants_notes(&self) -> bool {
        false
    }

    fn purpose(&self) -> Purpose {
        Purpose::Trial
    }
}
