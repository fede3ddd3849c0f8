//! The sentence for one change: the specific mistake if one matches, and otherwise what is there.

use uuid::Uuid;

use super::changes::Change;
use crate::protocol::decode::{
    form::{Encoding, Form},
    search::{Deviation, Nesting, Parse, Part, Slot, SlotId, SlotKind},
};
use crate::protocol::event::{Section, counted, listed, n_bytes, spaced_hex};
use crate::protocol::schema::{FieldPlan, Kind, OtherField, OtherFieldKind, Plan, TypePlan};
use crate::protocol::wire::{BufferId, Cursor};

pub(super) fn describe(reading: &Parse<'_>, change: &Change) -> String {
    let (made, slot) = (&change.made, reading.layout.slot(change.made.slot));
    let written = reading.input.slice(made.start, made.end);
    match (made.deviation, slot.kind) {
        (Some(Deviation::Unexpected(4)), _) if repeats_id(reading, made.start, written) => {
            "the correlation id is written twice".to_owned()
        }
        (Some(Deviation::Unexpected(_)), _) => unexpected(slot, written),
        (Some(Deviation::Displaced(id)), _) => out_of_order(reading, id, made.slot),
        (Some(deviation), SlotKind::Field(plan)) => field(slot, plan, deviation, change, written),
        (_, SlotKind::TagSize(plan)) => match Form::VARINT.read_at(written, 0) {
            Some((size, _)) => {
                format!(
                    "tagged field {} has size {size}, but its content is {}",
                    name(plan),
                    n_bytes(change.number as u64)
                )
            }
            None => format!(
                "the size of tagged field {} is missing: expected an unsigned varint ({}) after \
                 its tag",
                name(plan),
                change.number
            ),
        },
        _ => tagged_fields(reading, change, written),
    }
}

/// Describes consecutive missing fields.
pub(super) fn missing_run(reading: &Parse<'_>, run: &[Change]) -> String {
    let slots = || run.iter().map(|change| reading.layout.slot(change.made.slot));
    let mut names = Vec::from_iter(slots().map(|slot| slot.plan().map_or("tagged_fields", name)));
    names.dedup();
    let is_at_end = run.iter().all(|change| change.made.start == reading.input.bytes.len());
    match names.as_slice() {
        [first, ..] if is_at_end => {
            format!("the message ends early: {first} and everything after it is missing")
        }
        _ if reading.layout.body.kind == Kind::Response
            && slots().all(|slot| slot.part == Part::Header) =>
        {
            "the response header is missing".to_owned()
        }
        _ => format!("{} are missing", listed(&names)),
    }
}

/// Whether the `bytes` at offset `at` of a response follow its correlation id, and equal it.
fn repeats_id(reading: &Parse<'_>, at: usize, bytes: &[u8]) -> bool {
    let mut earlier = reading.moves.iter().filter(|made| made.start < at);
    reading.layout.body.kind == Kind::Response
        && earlier.all(|made| reading.layout.slot(made.slot).part == Part::Header)
        && bytes != [0; 4]
        && at.checked_sub(4).is_some_and(|id_at| reading.input.slice(id_at, at) == bytes)
}

fn unexpected(slot: &Slot, bytes: &[u8]) -> String {
    let (len, owner) = (n_bytes(bytes.len() as u64), slot.owner.name);
    let zeros = if bytes.iter().all(|&byte| byte == 0) { " (zeros)" } else { "" };
    match (slot.kind, bytes) {
        (SlotKind::Field(plan), _) => {
            format!("{len} of unexpected data{zeros} before {}", name(plan))
        }
        (_, [0]) if slot.owner.flexible => {
            format!("{owner} ends with an extra 00 byte, like a second tagged-fields count")
        }
        _ => format!("{len} of unexpected data{zeros} after the last field of {owner}"),
    }
}

/// Describes the field `moved`, which was sent before slot `before`.
fn out_of_order(reading: &Parse<'_>, moved: SlotId, before: SlotId) -> String {
    let layout = reading.layout;
    let fields = &layout.slot(moved).owner.fields;
    let position = |id| {
        let plan = layout.slot(id).plan();
        fields
            .iter()
            .take_while(|&field| plan.is_none_or(|plan| !std::ptr::eq(plan, field)))
            .count()
    };
    let (home, sent) = (position(moved), position(before));
    let [moved, sent_after, sent_before, previous, next] =
        [home, sent.wrapping_sub(1), sent, home.wrapping_sub(1), home + 1]
            .map(|idx| fields.get(idx).map_or("", name));
    match sent < home {
        true if sent_before == previous => {
            format!("{moved} comes before {previous}, but should come after it")
        }
        true => format!("{moved} comes before {sent_before}, but should come after {previous}"),
        false if sent == fields.len() => {
            format!("{moved} is the last field, but should come before {next}")
        }
        false if sent_after == next => {
            format!("{moved} comes after {next}, but should come before it")
        }
        false => format!("{moved} comes after {sent_after}, but should come before {next}"),
    }
}

fn tagged_fields(reading: &Parse<'_>, change: &Change, written: &[u8]) -> String {
    let slot = reading.layout.slot(change.made.slot);
    let owner = slot.owner.name;
    let header = (slot.part == Part::Header).then_some(reading.layout.body.kind);
    let is_only_after_loop = || {
        let mut visits = reading.moves.iter().zip(reading.moves.iter().skip(1));
        visits.all(|(made, next)| {
            made.slot != change.made.slot
                || made.deviation.is_none() == (next.nesting == Nesting::Close)
        }) && matches!(reading.layout.slot(slot.next).kind, SlotKind::Element(_))
    };
    match (written, header) {
        ([], Some(Kind::Request)) => {
            "the request header is missing the tagged-fields byte (00) that follows client_id \
             in header version 2"
                .to_owned()
        }
        ([], Some(_)) => {
            "the response header is missing the tagged-fields byte (00) that follows correlation_id"
                .to_owned()
        }
        ([], None) if is_only_after_loop() => format!(
            "only the last {owner} ends with a tagged-fields byte (00), but every element needs \
             its own"
        ),
        ([], None) => format!("the tagged-fields byte (00) at the end of {owner} is missing"),
        ([0], Some(kind)) => format!(
            "the {} header ends with a tagged-fields byte, which header version {} does not have",
            kind.name(),
            u8::from(kind == Kind::Request)
        ),
        ([0], None) => {
            format!("{owner} ends with a tagged-fields byte, which this version does not have")
        }
        ([count], _) => format!(
            "the tagged-fields byte at the end of {owner} is {count:02x}, expected 00 (no tagged \
             fields)"
        ),
        _ => format!(
            "the tagged-fields count at the end of {owner} is an int{}, expected an unsigned \
             varint (00)",
            8 * written.len()
        ),
    }
}

fn field(
    slot: &Slot,
    plan: &FieldPlan,
    deviation: Deviation,
    change: &Change,
    written: &[u8],
) -> String {
    let (name, number, correct) = (name(plan), change.number, spaced_hex(&change.edit.replacement));
    match (deviation, &plan.ty) {
        (Deviation::Missing, _) => format!("{name} of {} is missing", slot.owner.name),
        _ if !slot.is_expected => {
            let tag = plan.field.tagged.map_or(0, |(_, tag)| tag);
            format!("{name} is written as an ordinary field, but is tagged field {tag}")
        }
        (Deviation::NoPrefix, TypePlan::Struct(_)) => {
            format!("the presence byte (01) of {name} is missing")
        }
        (_, TypePlan::Struct(_)) if number == 1 => {
            format!("the presence byte of {name} is {}, expected 01", spaced_hex(written))
        }
        (_, TypePlan::Struct(_)) => format!(
            "{name} is null, but its presence byte is {}; a null struct is written as {correct}",
            spaced_hex(written)
        ),
        (Deviation::UuidAsText, _) => {
            format!("{name} is a 36-character string, expected a 16-byte UUID")
        }
        (Deviation::Null, _) => null(plan),
        (Deviation::NullMarker, _) if written.first() == Some(&0) => zero_count(plan),
        (Deviation::NullMarker, _) => {
            format!("{name} is null with the length -1, but a compact null is written as 00")
        }
        (Deviation::Nul { has_length: true }, _) => format!(
            "{name} is followed by a NUL (00) that its length does not include; Kafka strings are \
             not NUL-terminated"
        ),
        (Deviation::Nul { .. }, _) => {
            format!(
                "{name} is NUL-terminated (00), expected a length prefix instead: {}",
                correct_length(plan, number)
            )
        }
        (Deviation::Padded, _) => format!(
            "{} of unexpected data between the length of {name} and the record batch",
            n_bytes(change.edit.range.len() as u64)
        ),
        (Deviation::NoPrefix, ty) => {
            let content = match ty {
                TypePlan::Records => "records",
                TypePlan::Array(_) => "elements",
                _ => "content",
            };
            format!(
                "{} is missing: expected {} before the {content}",
                length_of(plan),
                correct_length(plan, number)
            )
        }
        (Deviation::Encoded(form) | Deviation::WrongPrefix(form), _) if plan.has_length() => {
            length(plan, form, number, written.split_at(change.edit.range.len()))
        }
        (Deviation::Encoded(Form(Encoding::LittleEndian(_), _)), _) => {
            format!("{name} is little-endian, expected {number} in big-endian")
        }
        (_, TypePlan::Bool) => {
            format!("{name} is an int{}, expected a 1-byte bool", 8 * written.len())
        }
        _ => format!(
            "{name} is written as {}, expected an int{}",
            n_bytes(written.len() as u64),
            8 * plan.width()
        ),
    }
}

/// Describes the `prefix` of `content`, which was read in `form` and should mean `correct`.
fn length(plan: &FieldPlan, form: Form, correct: i64, (prefix, content): (&[u8], &[u8])) -> String {
    let (of, own, bits) = (length_of(plan), Form::of(plan), 8 * plan.width());
    let Some((stored, _)) = Form(form.0, 0).read_at(prefix, 0) else {
        return format!(
            "{of} is the byte {}, expected {}",
            spaced_hex(prefix),
            correct_length(plan, correct)
        );
    };
    if form.0 == own.0 {
        return miscount(plan, stored, correct, content);
    }
    match form.0 {
        Encoding::Fixed(4)
            if (stored, correct) == (0, 0)
                && plan.nullable
                && matches!(plan.ty, TypePlan::Array(_)) =>
        {
            zero_count(plan)
        }
        Encoding::Fixed(width) if plan.compact => format!(
            "{of} is an int{} ({stored}), but this version uses {}",
            8 * width,
            correct_length(plan, correct)
        ),
        _ if stored - i64::from(form.1) != correct => format!(
            "{of} is written as {}, expected {}",
            spaced_hex(prefix),
            correct_length(plan, correct)
        ),
        Encoding::Fixed(width) => format!("{of} is an int{}, expected an int{bits}", 8 * width),
        Encoding::LittleEndian(_) => {
            format!("{of} is little-endian, expected {correct} in big-endian")
        }
        Encoding::Zigzag => {
            format!("{of} is a zigzag varint, expected {}", correct_length(plan, correct))
        }
        Encoding::Varint if plan.node.section == Section::Header => {
            let found = if form == Form::COMPACT { "compact" } else { "1 byte wide" };
            format!("{of} is {found}, but it is an int16 in every header version")
        }
        Encoding::Varint => {
            format!("{of} is an unsigned varint, but this version uses an int{bits}")
        }
    }
}

/// Describes a length that has the right encoding, but the wrong number `stored`.
fn miscount(plan: &FieldPlan, stored: i64, correct: i64, content: &[u8]) -> String {
    let (of, declared) = (length_of(plan), stored - i64::from(plan.compact));
    let text = str::from_utf8(content).ok().filter(|text| !text.is_ascii());
    let units = text.into_iter().flat_map(|text| {
        [(text.chars().count(), "character"), (text.encode_utf16().count(), "UTF-16 code unit")]
    });
    let (found, expected) = (amount(plan, declared), amount(plan, correct));
    match units.into_iter().find(|&(n_units, _)| n_units as i64 == declared) {
        Some((n_units, noun)) => {
            format!("{of} counts {}, expected its {expected} of UTF-8", counted(n_units, noun))
        }
        None if (declared, correct) == (-1, 0) && !plan.nullable => null(plan),
        None if plan.compact && stored == correct => {
            format!("{of} is written as {stored}, expected {}: compact lengths are n+1", stored + 1)
        }
        None if !plan.compact && stored == correct + 1 => {
            format!("{of} is {stored}, one too high: only compact lengths are n+1")
        }
        None if matches!(plan.ty, TypePlan::Array(_)) && declared >= 0 && correct >= 0 => {
            let verb = if correct == 1 { "follows" } else { "follow" };
            format!("{of} declares {found}, but {correct} {verb}")
        }
        None => format!("{of} is {found}, expected {expected}"),
    }
}

fn null(plan: &FieldPlan) -> String {
    let what = match plan.ty {
        TypePlan::Array(_) => "array",
        TypePlan::String => "string",
        _ => "bytes field",
    };
    format!(
        "{} is null, which this version does not allow; an empty {what} is written as {}",
        name(plan),
        spaced_hex(&Form::of(plan).write(0))
    )
}

/// Describes four zeros in place of a nullable compact count, which have two readings.
fn zero_count(plan: &FieldPlan) -> String {
    format!(
        "{} is an int32 (0), expected one byte: 01 for no elements, or 00 for null, which \
         librdkafka pads like this",
        length_of(plan)
    )
}

fn correct_length(plan: &FieldPlan, len: i64) -> String {
    if plan.compact {
        format!("an unsigned varint of n+1 ({})", len + 1)
    } else {
        format!("an int{} ({len})", 8 * plan.width())
    }
}

/// The name of a field with its value, given the `bytes` that were sent for it.
pub(super) fn assignment(other: &OtherField, bytes: &[u8]) -> String {
    let plan = &other.plan;
    let skip_varint = |at| Form::VARINT.read_at(bytes, at).map_or(at, |(_, end)| end);
    let start =
        if let OtherFieldKind::Tagged(_) = other.kind { skip_varint(skip_varint(0)) } else { 0 };
    let rest = |at: usize| bytes.get(at..).unwrap_or_default();
    let value = match (&plan.ty, Form::of(plan).read_at(bytes, start)) {
        _ if plan.measure(&mut Cursor::new(rest(start), BufferId::FRAME)).is_none() => {
            spaced_hex(rest(start))
        }
        (TypePlan::Uuid, _) => Uuid::from_slice(rest(start)).unwrap_or_default().to_string(),
        (TypePlan::Struct(_) | TypePlan::Float64, _) | (_, None) => spaced_hex(rest(start)),
        (TypePlan::Bool, Some((flag, _))) => (flag != 0).to_string(),
        (_, Some((number, _))) if !plan.has_length() => number.to_string(),
        (TypePlan::String, Some((0.., at))) => format!("{:?}", String::from_utf8_lossy(rest(at))),
        (_, Some((len, at))) if at == bytes.len() => amount(plan, len),
        (_, Some((len, at))) => format!("{}: {}", amount(plan, len), spaced_hex(rest(at))),
    };
    format!("{} = {value}", name(plan))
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
pub(super) fn name(plan: &FieldPlan) -> &str {
    match (plan.node.section, plan.node.name) {
        (Section::Header, "RequestApiKey") => "request_api_key",
        (Section::Header, "RequestApiVersion") => "request_api_version",
        (Section::Header, "CorrelationId") => "correlation_id",
        (Section::Header, "ClientId") => "client_id",
        // An element is referred to by the name of its array.
        _ => &plan.field.name,
    }
}
