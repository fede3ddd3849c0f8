//! The user-visible description of each mistake.

use uuid::Uuid;

use super::{
    length_prefix::LengthPrefix,
    mistake::{Mistake, TextUnit},
};
use crate::protocol::event::{Section, counted, n_bytes};
use crate::protocol::schema::{FieldPlan, OtherField, OtherFieldKind, Plan, StructPlan, TypePlan};

const REQUEST_HEADER: &str = "RequestHeader";
const RESPONSE_HEADER: &str = "ResponseHeader";

/// Describes a mistake that affects the whole body, if it has a description of its own.
pub(in crate::protocol::decode) fn throughout(
    mistake: Mistake,
    body: &StructPlan,
) -> Option<&'static str> {
    Some(match mistake {
        Mistake::NonFlexible => {
            "the body uses the non-flexible encoding (int16 and int32 lengths, no tagged fields), \
             but this version is flexible"
        }
        Mistake::Flexible => {
            "the body uses the flexible encoding (compact lengths and tagged fields), but this \
             version is not flexible"
        }
        Mistake::TagsMissing => {
            "every struct in the body is missing its final tagged-fields byte (00)"
        }
        Mistake::TagsExtra if !body.flexible => {
            "every struct in the body ends with a tagged-fields byte (00), which this version \
             does not have"
        }
        Mistake::Fixed(0) => {
            "the lengths in the body are fixed-width, but this version is flexible and uses \
             compact lengths"
        }
        Mistake::Compact => {
            "the lengths in the body are compact, but this version is not flexible and uses \
             fixed-width lengths"
        }
        Mistake::Reversed => "the integers in the body are little-endian, expected big-endian",
        _ => return None,
    })
}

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

pub(super) fn tags_after_loop(plan: &StructPlan) -> String {
    format!(
        "only the last {} ends with a tagged-fields byte (00), but every element needs its own",
        plan.name
    )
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
        (name, true) => {
            format!("{name} ends with an extra 00 byte, like a second tagged-fields count")
        }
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

pub(super) fn tag_count_width(plan: &StructPlan, width: usize) -> String {
    format!(
        "the tagged-field count at the end of {} is an int{}, expected an unsigned varint (00)",
        plan.name,
        8 * width
    )
}

pub(super) fn tag_size(field: &FieldPlan, size: Option<usize>, taken: usize) -> String {
    let (name, content) = (field.node.name, n_bytes(taken as u64));
    match size {
        Some(size) => format!("tagged field {name} has size {size}, but its content is {content}"),
        None => format!(
            "the size of tagged field {name} is missing: expected an unsigned varint ({taken}) \
             after its tag"
        ),
    }
}

/// The name of a field, with that of its struct if `message` has another field of that name.
pub(super) fn unique_name(message: &'static Plan, plan: &FieldPlan, owner: &str) -> String {
    let own = message.structs().into_iter().flat_map(|structure| &structure.fields);
    let others = message.other_fields().iter().map(|other| &other.plan);
    match own.chain(others).filter(|field| field.node.name == plan.node.name).count() {
        ..=1 => name(plan).to_owned(),
        _ => format!("{} of {owner}", name(plan)),
    }
}

/// Names a field of another version, or describes a tagged field among the untagged ones.
pub(super) fn added(message: &'static Plan, other: &OtherField) -> String {
    let name = unique_name(message, &other.plan, other.owner.name);
    match other.kind {
        OtherFieldKind::Untagged => name,
        OtherFieldKind::Tagged(_) => format!("the tagged field {name}"),
        OtherFieldKind::TaggedHere(tag) => {
            format!("{name} is written as an ordinary field, but is tagged field {tag}")
        }
    }
}

/// The name of a field with its value, given the `bytes` that encode it.
pub(super) fn assignment(plan: &FieldPlan, bytes: &[u8]) -> String {
    let prefix = LengthPrefix::read(plan, bytes);
    let content = bytes.get(prefix.map_or(0, |prefix| prefix.width)..).unwrap_or_default();
    let hex = || String::from_iter(content.iter().map(|byte| format!(" {byte:02x}")));
    let value = match (&plan.ty, prefix) {
        (_, Some(LengthPrefix { length: -1, .. })) => "null".to_owned(),
        (TypePlan::String, _) => format!("{:?}", String::from_utf8_lossy(content)),
        (_, Some(prefix)) if content.is_empty() => amount(plan, prefix.length),
        (_, Some(prefix)) => format!("{}:{}", amount(plan, prefix.length), hex()),
        (TypePlan::Bool, _) => (content != [0]).to_string(),
        (TypePlan::Uuid, _) => Uuid::from_slice(content).unwrap_or_default().to_string(),
        (TypePlan::Int8 | TypePlan::Int16 | TypePlan::Int32 | TypePlan::Int64, _) => {
            let sign = -i64::from(content.first().is_some_and(|&byte| byte >= 0x80));
            content.iter().fold(sign, |value, &byte| value << 8 | i64::from(byte)).to_string()
        }
        _ => hex().trim_start().to_owned(),
    };
    format!("{} = {value}", name(plan))
}

pub(super) fn rest_missing(plan: &FieldPlan) -> String {
    format!("the message ends early: {} and everything after it is missing", name(plan))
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

pub(super) fn extra_at_end(plan: &StructPlan, len: usize) -> String {
    format!("{} of unexpected data after the last field of {}", n_bytes(len as u64), plan.name)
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
    let content = match plan.ty {
        TypePlan::Records => "the records",
        TypePlan::Array(_) => "the elements",
        _ => "the content",
    };
    format!(
        "{} is missing: expected {} before {content}",
        length_of(plan),
        correct_length(plan, len)
    )
}

pub(super) fn extra_before_batch(plan: &FieldPlan, len: usize) -> String {
    format!(
        "{} of unexpected data between the length of {} and the record batch",
        n_bytes(len as u64),
        name(plan)
    )
}

/// Describes the one field in `delayed`, which was written after `advanced`.
pub(super) fn late(owner: &StructPlan, delayed: &[FieldPlan], advanced: &[FieldPlan]) -> String {
    let [moved, next, previous, last] =
        [delayed.first(), advanced.first(), advanced.last(), owner.fields.last()]
            .map(|field| field.map_or("", name));
    match previous == last {
        true => format!("{moved} is the last field, but should come before {next}"),
        false if previous == next => {
            format!("{moved} comes after {next}, but should come before it")
        }
        false => format!("{moved} comes after {previous}, but should come before {next}"),
    }
}

/// Describes the one field in `advanced`, which was written before `delayed`.
pub(super) fn early(delayed: &[FieldPlan], advanced: &[FieldPlan]) -> String {
    let [moved, next, last] =
        [advanced.first(), delayed.first(), delayed.last()].map(|field| field.map_or("", name));
    let last = if last == next { "it" } else { last };
    format!("{moved} comes before {next}, but should come after {last}")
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
        correct_length(plan, len)
    )
}

/// Describes the correct length prefix.
fn correct_length(plan: &FieldPlan, len: usize) -> String {
    match plan.compact {
        true => format!("an unsigned varint of n+1 ({})", len + 1),
        false => format!("an int{} ({len})", 8 * plan.fixed_length().unwrap_or(0)),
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

pub(super) fn null_struct(plan: &FieldPlan) -> String {
    format!("{} is null, but its presence byte is 00; a null struct is written as ff", name(plan))
}

pub(super) fn negative_null(plan: &FieldPlan) -> String {
    format!("{} is null with the length -1, but a compact null is written as 00", name(plan))
}

/// Describes four zeros in place of a nullable compact count, which have two readings.
pub(super) fn zero_count(plan: &FieldPlan) -> String {
    format!(
        "{} is an int32 (0), expected one byte: 01 for no elements, or 00 for null, which \
         librdkafka pads like this",
        length_of(plan)
    )
}

/// Describes a wrong length or count. `stored` is the number on the wire, `declared` the length
/// that it encodes, and `correct` the length of the content.
pub(super) fn length(
    plan: &FieldPlan,
    mistake: Mistake,
    stored: i64,
    declared: i64,
    correct: i64,
) -> String {
    let of = length_of(plan);
    let fixed_width = plan.fixed_length().unwrap_or(0);
    match mistake {
        Mistake::Fixed(0)
            if stored == 0 && plan.nullable && matches!(plan.ty, TypePlan::Array(_)) =>
        {
            zero_count(plan)
        }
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
        Mistake::Zigzag => {
            format!("{of} is a zigzag varint, but compact lengths are unsigned varints")
        }
        Mistake::Characters(unit) => {
            let noun = match unit {
                TextUnit::CodePoints => "character",
                TextUnit::Utf16 => "UTF-16 code unit",
            };
            let (found, expected) = (counted(declared, noun), amount(plan, correct));
            format!("{of} counts {found}, expected its {expected} of UTF-8")
        }
        _ => miscount(plan, declared, correct),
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
