//! The one scale on which all explanations compete. A lower cost means a more likely cause.
//!
//! The cost of an explanation is that of its causes, plus the score of the values that it leaves:
//! 8 for an implausible one and up to 4 for an unusual one. Both lists are in ascending order.

use crate::protocol::decode::trial::{
    mistake::{ContentEnd, Mistake, Specificity},
    scope::{Scope, Site, Tolerance},
    walk::AppliedMistake,
};
use crate::protocol::event::Role;
use crate::protocol::schema::{FieldPlan, OtherFieldKind, TypePlan};

/// A fact rather than a guess, such as a wrong size prefix before a valid message.
pub(super) const CERTAIN: u32 = 0;
/// Each field after the first, if together they make up another version.
pub(super) const FURTHER_FIELD_OF_VERSION: u32 = 1;
pub(super) const FRAMED_TWICE: u32 = 2;
/// Added to a missing header if the body also has another version.
pub(super) const BODY_OF_OTHER_VERSION: u32 = 2;
/// Each field of other versions after the first.
pub(super) const FURTHER_VERSION_FIELD: u32 = 3;
/// Added to a mistake that fits easily and is made once. An encoder repeats it in every element.
const ONLY_ONCE: u32 = 3;
pub(super) const IS_REQUEST: u32 = 4;
/// A text conversion whose reversal gives a valid message or batch.
pub(super) const TEXT_CONVERSION: u32 = 4;
/// Added to another API if it accounts only for the trailing bytes, and for no more text.
pub(super) const NO_MORE_TEXT: u32 = 4;
/// Added to a mistake in a message whose size prefix is wrong as well.
pub(super) const WRONG_SIZE_TOO: u32 = 4;
pub(super) const KEY_AND_VERSION_SWAPPED: u32 = 5;
pub(super) const LITTLE_ENDIAN: u32 = 5;
/// Another message or a newline after a complete one.
pub(super) const TRAILING_MESSAGE: u32 = 5;
/// All or part of the size prefix is missing.
pub(super) const OTHER_START: u32 = 6;
/// A mistake in a batch, which its CRC or all of its records confirm.
pub(super) const RECORD_BATCH: u32 = 8;
/// Group metadata without its leading version.
pub(super) const VERSION_PREFIX_MISSING: u32 = 8;
/// Added to a response that no readable text supports.
pub(super) const NO_TEXT: u32 = 8;
/// Added if a field's content, such as a record batch, is malformed after the repair.
pub(super) const MALFORMED_CONTENT: u32 = 8;
/// A field of other versions, present or missing.
pub(super) const VERSION_FIELD: u32 = 9;
/// Another version whose difference is not only in its fields.
pub(super) const OTHER_VERSION: u32 = 10;
/// Added for each mistake after the first. Fields of other versions count as one.
pub(super) const FURTHER_MISTAKE: u32 = 10;
/// Added to fields of other versions if no version has those present without those missing.
const CONTRARY_VERSIONS: u32 = 10;
/// A text conversion whose reversal only gives a correct size prefix.
pub(super) const TEXT_CONVERSION_BY_SIZE: u32 = 12;
/// Up to here an explanation is confident, and other APIs are not tried.
pub(super) const MAX_CONFIDENT: u32 = 16;
/// Added to an explanation that contradicts a correct size prefix.
pub(super) const AGAINST_SIZE: u32 = 20;
/// Repeated U+FFFD, which real messages do not contain.
pub(super) const REPLACEMENT_CHARACTERS: u32 = 20;
/// A response header that is missing after a correct size prefix.
pub(super) const HEADER_MISSING: u32 = 20;
/// Most malformed requests also parse as some response.
pub(super) const IS_RESPONSE: u32 = 20;
/// Zeros after the last field, as left by a buffer that was sized too generously.
pub(super) const TRAILING_ZEROS: u32 = 21;
/// Up to here a mistake is one that encoders make, so it rivals a much likelier one.
pub(super) const MAX_RIVAL: u32 = 24;
pub(super) const OTHER_API: u32 = 26;
pub(super) const TRAILING_BYTES: u32 = 27;
/// Up to here an explanation has one cause, and is short enough to be named with another.
pub(super) const MAX_SINGLE: u32 = 27;
/// Up to here group metadata is diagnosed, although its protocol may be an unknown one.
pub(super) const MAX_IN_UNKNOWN_PROTOCOL: u32 = 32;
/// Added instead of [`AGAINST_SIZE`] if a plausible explanation agrees with the size prefix.
pub(super) const AGAINST_SIZE_AND_RIVAL: u32 = 50;
/// Added to an explanation that does not cover every byte.
pub(super) const PARTIAL: u32 = 100;

/// Explanations with one result are named together if their costs differ by at most this much.
pub(super) const EQUIVALENCE_MARGIN: u32 = 1;
/// Explanations that cost at most this much more than the best one are as likely.
pub(super) const TIE_MARGIN: u32 = 4;
/// Explanations that cost more than this above the best one probably fit by chance.
pub(super) const MAX_SPREAD: u32 = 16;

/// The cost of mistakes that occur together.
pub(super) fn of_mistakes(applied: impl Iterator<Item = (Tolerance, AppliedMistake)>) -> u32 {
    let (mut cost, mut n_causes) = (0, 0);
    let mut fields = Vec::new();
    for (tolerance, applied) in applied {
        let field = tolerance.version_field();
        let is_further_field = field.is_some() && !fields.is_empty();
        n_causes += u32::from(!is_further_field);
        cost += match is_further_field {
            _ if applied.is_padding => TRAILING_ZEROS,
            true => FURTHER_VERSION_FIELD,
            false => of_mistake(tolerance, applied.site, applied.n_occurrences > 1),
        };
        let is_present = tolerance.mistake != Mistake::VersionFieldMissing;
        fields.extend(field.map(|plan| (plan.field.versions, is_present)));
    }
    // If any version agrees with all the fields, then one at the edge of a range does.
    let mut edges =
        fields.iter().flat_map(|(versions, _)| [0, versions.min, versions.max.saturating_add(1)]);
    let agrees = |version| {
        fields.iter().all(|(versions, is_present)| versions.contains(version) == *is_present)
    };
    if fields.len() > 1 && !edges.any(agrees) {
        cost += CONTRARY_VERSIONS;
    }
    cost + n_causes.saturating_sub(1) * FURTHER_MISTAKE
}

/// The cost of a mistake that first occurs at `site`. `is_repeated` says that it occurs again.
pub(super) fn of_mistake(tolerance: Tolerance, site: Site, is_repeated: bool) -> u32 {
    let Tolerance { mistake, scope } = tolerance;
    let field = match site {
        Site::Field(field) => Some(field),
        Site::End(_) => None,
    };
    let cost =
        base(mistake, field) + if site.is_in_header() { in_header(mistake, field) } else { 0 };
    match scope {
        Scope::Step(_) if is_easy_to_fit(mistake) => cost + ONLY_ONCE,
        Scope::All(_) | Scope::Site(_) if is_repeated && is_confirmed_by_repetition(mistake) => {
            cost * 2 / 3
        }
        _ => cost,
    }
}

/// Each further occurrence confirms a wrong encoding, but not a layout or a guessed count.
fn is_confirmed_by_repetition(mistake: Mistake) -> bool {
    !mistake.concerns_layout() && !matches!(mistake, Mistake::LengthMissing(ContentEnd::After(2..)))
}

fn is_easy_to_fit(mistake: Mistake) -> bool {
    mistake.specificity() != Specificity::Specific && base(mistake, None) > MAX_CONFIDENT
}

fn base(mistake: Mistake, field: Option<&FieldPlan>) -> u32 {
    let ty = field.map(|field| &field.ty);
    let size = field.and_then(FieldPlan::int_size);
    let is_classic = field.is_some_and(|field| !field.compact);
    match mistake {
        Mistake::Null | Mistake::NullMarker | Mistake::UuidAsText | Mistake::ExtraBeforeBatch => 3,
        Mistake::Characters(_) | Mistake::TagSizeMissing => 5,
        Mistake::Flexible | Mistake::NonFlexible => 6,
        Mistake::TagsMissing | Mistake::TagsExtra => 8,
        Mistake::TagsAfterLoop => 9,
        Mistake::Added(other) if !matches!(other.kind, OtherFieldKind::TaggedHere(_)) => {
            VERSION_FIELD
        }
        Mistake::VersionFieldMissing => VERSION_FIELD,
        Mistake::PlusOne | Mistake::PresenceMissing | Mistake::TagSize => 10,
        // It comes first in most responses, but last in some.
        Mistake::Late(_) if field.is_some_and(|field| field.node.role == Role::Throttle) => 10,
        Mistake::Fixed(0 | 4) | Mistake::Compact => 11,
        Mistake::ExtraNul | Mistake::Added(_) => 12,
        Mistake::Off(-1 | 1) => 14,
        Mistake::LengthMissing(_) if matches!(ty, Some(TypePlan::Records)) => 14,
        Mistake::Fixed(2) if !is_classic => 14,
        Mistake::Reversed | Mistake::NulTerminated => 16,
        // Only 0 and 1 are accepted, so a wide bool is strong evidence.
        Mistake::Width(_) if size.is_none() => 18,
        Mistake::Off(_) | Mistake::Byte { .. } => 20,
        Mistake::Late(1) => 20,
        Mistake::Width(4) if size == Some(8) => 20,
        Mistake::FieldMissing if !field.is_some_and(FieldPlan::is_element) => 21,
        Mistake::Fixed(2) | Mistake::Zigzag => 21,
        Mistake::LengthMissing(ContentEnd::Evident | ContentEnd::After(1)) => 22,
        Mistake::Late(_) | Mistake::Early(_) | Mistake::LengthMissing(ContentEnd::Before(_)) => 23,
        Mistake::Width(2 | 4 | 8) if matches!(size, Some(2 | 4)) => 24,
        Mistake::LengthMissing(ContentEnd::After(_)) => 24,
        Mistake::TagCount | Mistake::TagCountWidth(_) | Mistake::RestMissing => 26,
        Mistake::Fixed(_) | Mistake::FieldMissing | Mistake::Extra(_) => 27,
        Mistake::Width(_) => 30,
    }
}

/// The further cost of a mistake in a header, whose fixed fields are rarely wrong.
fn in_header(mistake: Mistake, field: Option<&FieldPlan>) -> u32 {
    let is_client_id = field.is_some_and(|field| field.fixed_length().is_some());
    match mistake {
        // Header version 0 has no client id.
        Mistake::FieldMissing if is_client_id => 0,
        // A zero after the client id is more likely a tagged-fields byte.
        Mistake::ExtraNul | Mistake::Width(_) | Mistake::Extra(_) | Mistake::FieldMissing => 10,
        _ => 0,
    }
}
