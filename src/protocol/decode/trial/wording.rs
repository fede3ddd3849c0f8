//! The user-visible description of each mistake.

use super::{length_prefix::LengthPrefix, mistake::Mistake};
use crate::protocol::event::{Section, counted, n_bytes};
use crate::protocol::schema::{FieldPlan, StructPlan, TypePlan};

const REQUEST_HEADER: &str = "RequestHeader";
const RESPONSE_HEADER: &str = "ResponseHeader";

pub(super) fn tags_missing(plan: &StructPlan) -> String {
    match plan.name {
        REQUEST_HEADER => {
            "the request header is missing the tagged-fields byte (00) that follows client_id \
             in header version 2"
                .to_owned()
        }
        RESPONSE_HEADER => {
            "the response header is missing the tagged-fields byte (00) that follows correlation_id"
                .to_owned()
        }
        name => format!("the tagged-fields byte (00) at the end of {name} is missing"),
    }
}

pub(super) fn tags_extra(plan: &StructPlan) -> String {
    match (plan.name, plan.flexible) {
        (REQUEST_HEADER, false) => "the request header ends with a tagged-fields byte, which \
                                    header version 1 does not have"
            .to_owned(),
        (RESPONSE_HEADER, false) => {
            "the response header ends with a tagged-fields byte, which header version 0 does \
             not have"
                .to_owned()
        }
        (name, true) => format!("{name} ends with an extra 00 byte"),
        (name, false) => {
            format!("{name} ends with a tagged-fields byte, which this version does not have")
        }
    }
}

pub(super) fn tag_count(plan: &StructPlan, count: u8) -> String {
    format!(
        "the tagged-fields byte at the end of {} is {count:02x}, but the message is valid with 00 \
         (no tagged fields)",
        plan.name
    )
}

pub(super) fn tag_size(field: &FieldPlan, size: usize, taken: usize) -> String {
    format!(
        "tagged field {} has size {size}, but its content is {}",
        field.node.name,
        n_bytes(taken as u64)
    )
}

pub(super) fn field_missing(plan: &FieldPlan, owner: &str) -> String {
    format!("{} of {owner} is missing", name(plan))
}

pub(super) fn presence_missing(plan: &FieldPlan) -> String {
    format!("the presence byte (01) of {} is missing", name(plan))
}

pub(super) fn extra(plan: &FieldPlan, len: usize) -> String {
    format!("{} of unexpected data before {}", n_bytes(len as u64), name(plan))
}

pub(super) fn width(plan: &FieldPlan, width: usize, size: usize) -> String {
    format!("{} is written as {}, expected an int{}", name(plan), n_bytes(width as u64), 8 * size)
}

pub(super) fn wide_bool(plan: &FieldPlan, width: usize) -> String {
    format!("{} is an int{}, expected a 1-byte bool", name(plan), 8 * width)
}

pub(super) fn uuid_as_text(plan: &FieldPlan) -> String {
    format!("{} is a 36-character string, expected a 16-byte UUID", name(plan))
}

pub(super) fn length_missing(plan: &FieldPlan, len: usize) -> String {
    format!(
        "the length of {} is missing: expected {} before the record batch",
        name(plan),
        correct_length(plan, "int32", len)
    )
}

pub(super) fn extra_before_batch(plan: &FieldPlan, len: usize) -> String {
    format!(
        "{} of unexpected data between the length of {} and the record batch",
        n_bytes(len as u64),
        name(plan)
    )
}

pub(super) fn swapped(plan: &FieldPlan, next: &FieldPlan) -> String {
    let (first, second) = (name(plan), name(next));
    format!("{second} comes before {first}, but should come after it")
}

pub(super) fn extra_nul(plan: &FieldPlan) -> String {
    format!(
        "{} is followed by a NUL (00) that its length does not include; Kafka strings are not \
         NUL-terminated",
        name(plan)
    )
}

pub(super) fn nul_terminated(plan: &FieldPlan, len: usize) -> String {
    format!(
        "{} is NUL-terminated (00), expected a length prefix instead: {}",
        name(plan),
        correct_length(plan, "int16", len)
    )
}

/// Describes the correct length prefix. `fixed` is its type in non-flexible versions.
fn correct_length(plan: &FieldPlan, fixed: &str, len: usize) -> String {
    match plan.compact {
        true => format!("an unsigned varint of n+1 ({})", len + 1),
        false => format!("an {fixed} ({len})"),
    }
}

pub(super) fn reversed(plan: &FieldPlan, correct: i64) -> String {
    format!("{} is little-endian, expected {correct} in big-endian", name(plan))
}

pub(super) fn null(plan: &FieldPlan, is_compact: bool, fixed_width: usize) -> String {
    let what = match plan.ty {
        TypePlan::Array(_) => "array",
        TypePlan::String => "string",
        _ => "bytes field",
    };
    let empty = match is_compact {
        true => "01".to_owned(),
        false => "00 ".repeat(fixed_width).trim_end().to_owned(),
    };
    format!(
        "{} is null, which this version does not allow; an empty {what} is written as {empty}",
        name(plan)
    )
}

/// Describes a wrong length or count. `stored` is the number on the wire and `declared` the length
/// that it encodes.
pub(super) fn length(
    plan: &FieldPlan,
    mistake: Mistake,
    fixed_width: usize,
    stored: i64,
    declared: i64,
) -> String {
    let of = length_of(plan);
    let mistake = match mistake {
        Mistake::Narrow => Mistake::Fixed(2),
        mistake => mistake,
    };
    match mistake {
        Mistake::Fixed(width) if plan.compact => {
            let bits = 8 * if width == 0 { fixed_width } else { width };
            let correct = stored + 1;
            format!(
                "{of} is an int{bits} ({stored}), but this version uses an unsigned varint of \
                 n+1 ({correct})"
            )
        }
        Mistake::Fixed(1) if plan.node.section == Section::Header => {
            "the length of client_id is 1 byte wide, but it is an int16 in every header version"
                .to_owned()
        }
        Mistake::Fixed(width) => {
            format!("{of} is an int{}, expected an int{}", 8 * width, 8 * fixed_width)
        }
        Mistake::Compact if plan.node.section == Section::Header => {
            "the length of client_id is compact, but it is an int16 in every header version"
                .to_owned()
        }
        Mistake::Compact => {
            format!("{of} is an unsigned varint, but this version uses an int{}", 8 * fixed_width)
        }
        Mistake::Reversed => format!("{of} is little-endian, expected {stored} in big-endian"),
        Mistake::PlusOne if plan.compact => {
            format!("{of} is written as {stored}, expected {}: compact lengths are n+1", stored + 1)
        }
        Mistake::PlusOne => {
            format!("{of} is {stored}, one too high: only compact lengths are n+1")
        }
        Mistake::Off(by) => miscount(plan, declared, declared + by),
        _ => of,
    }
}

/// Describes a length in which one byte should have been `byte`. `stored` is `None` if the prefix
/// cannot be read as it is.
pub(super) fn length_byte(
    plan: &FieldPlan,
    stored: Option<LengthPrefix>,
    correct: LengthPrefix,
    byte: u8,
) -> String {
    let found = match stored {
        Some(stored) if stored.width == correct.width => {
            return miscount(plan, stored.length, correct.length);
        }
        Some(LengthPrefix { length, width }) => {
            format!("{} (a varint of {})", amount(plan, length), n_bytes(width as u64))
        }
        None => "not a valid varint".to_owned(),
    };
    let encoding = match correct.width {
        1 => format!("the single byte {byte:02x}"),
        width => format!("a varint of {}", n_bytes(width as u64)),
    };
    format!(
        "{} is {found}, but the message is valid with {encoding} ({})",
        length_of(plan),
        amount(plan, correct.length)
    )
}

fn miscount(plan: &FieldPlan, declared: i64, correct: i64) -> String {
    format!(
        "{} is {}, but the message is valid with {}",
        length_of(plan),
        amount(plan, declared),
        amount(plan, correct)
    )
}

fn length_of(plan: &FieldPlan) -> String {
    let what = match plan.ty {
        TypePlan::Array(_) => "count",
        _ => "length",
    };
    format!("the {what} of {}", name(plan))
}

/// Formats a length with its unit.
fn amount(plan: &FieldPlan, n: i64) -> String {
    let noun = match plan.ty {
        TypePlan::Array(_) => "element",
        _ => "byte",
    };
    match n {
        -1 => "null".to_owned(),
        _ => counted(n, noun),
    }
}

/// The display name of a field. Header fields are shown in snake case.
pub(in crate::protocol::decode) fn name(plan: &FieldPlan) -> &str {
    match (plan.node.section, plan.node.name) {
        (Section::Header, "RequestApiKey") => "request_api_key",
        (Section::Header, "RequestApiVersion") => "request_api_version",
        (Section::Header, "CorrelationId") => "correlation_id",
        (Section::Header, "ClientId") => "client_id",
        // An element is referred to by the name of its array.
        _ => &plan.field.name,
    }
}
