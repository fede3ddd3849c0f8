//! Scores how implausible a value is for its field. Interpretations that fit by chance contain many
//! implausible values, which distinguishes them from the correct one.

use uuid::Uuid;

use crate::protocol::event::{Meaning, Names, Node, Role, Section, Value};
use crate::protocol::records::{Extent, looks_like_records, may_start_a_batch};
use crate::protocol::schema::{ApiKey, FieldContent, error_codes::PLAUSIBLE_CODES};

/// Score of a value that does not occur in real messages.
pub(in crate::protocol::decode) const IMPLAUSIBLE: u32 = 8;

/// Score of a value that occurs mainly in hand-made messages.
const UNUSUAL: u32 = 4;

/// Score of a value that is legitimate but rare.
const RARE: u32 = 2;

/// The highest error code that a Kafka release defines.
const NEWEST_ERROR: i64 = 136;

/// The start of the years 2000 and 2200, in milliseconds since the Unix epoch.
const YEAR_2000: i64 = 946_684_800_000;
const YEAR_2200: i64 = 7_258_118_400_000;

/// The longest plausible throttle time, in milliseconds.
const MAX_THROTTLE_MS: i64 = 3_600_000;

/// Whether real messages have this value in this field.
pub(crate) fn is_plausible_value(node: &Node, value: Value<'_>) -> bool {
    let of_number = |size, value| number(node, size, value) + unusual(node, size, value);
    let score = match value {
        Value::Int16(value) => of_number(2, value.into()),
        Value::Int32(value) => of_number(4, value.into()),
        Value::Int64(value) => of_number(8, value),
        Value::String(bytes, _) => str::from_utf8(bytes).map_or(IMPLAUSIBLE, |it| text(node, it)),
        _ => 0,
    };
    score < UNUSUAL
}

/// Scores an integer of `size` bytes for implausibility.
pub(super) fn number(node: &Node, size: usize, value: i64) -> u32 {
    match node.role {
        Role::ErrorCode => return unless(PLAUSIBLE_CODES.contains(&(value as i16)), IMPLAUSIBLE),
        Role::ApiKey => {
            let key = i16::try_from(value).map(ApiKey);
            return unless(key.is_ok_and(|key| key.name().is_some()), IMPLAUSIBLE);
        }
        Role::BrokerId => return unless((-10..1 << 24).contains(&value), IMPLAUSIBLE),
        _ => {}
    }
    // Correlation ids are arbitrary.
    if node.section == Section::Header {
        return 0;
    }
    match node.meaning {
        Meaning::Choice(_) => unless((-3..=255).contains(&value), IMPLAUSIBLE),
        Meaning::Duration(_) | Meaning::Size(_) => unless(value >= -2, IMPLAUSIBLE),
        Meaning::Time(_) => unless((-10..YEAR_2200).contains(&value), IMPLAUSIBLE),
        Meaning::Bits(_) => 0,
        _ if size == 8 => unless((-10..1 << 52).contains(&value), RARE),
        _ if size == 4 => {
            unless((-10..1 << 30).contains(&value) || value == i64::from(i32::MAX), RARE)
        }
        _ => unless(value >= -10, RARE),
    }
}

/// Scores a possible but unusual integer. This score only ranks interpretations that all fit.
pub(super) fn unusual(node: &Node, size: usize, value: i64) -> u32 {
    match node.role {
        Role::Port => return unless((-1..1 << 16).contains(&value), IMPLAUSIBLE),
        Role::Partition if !(-1..1 << 20).contains(&value) => return IMPLAUSIBLE,
        Role::Partition | Role::BrokerId => return unless(value < 1 << 16, UNUSUAL),
        Role::Throttle => {
            return match value {
                0 => 0,
                1..=MAX_THROTTLE_MS => UNUSUAL,
                _ => IMPLAUSIBLE,
            };
        }
        Role::ErrorCode => return unless(value <= NEWEST_ERROR, UNUSUAL),
        Role::ApiKey => return 0,
        _ if node.section == Section::Header => return 0,
        _ => {}
    }
    match node.meaning {
        Meaning::Time(_) => unless(value <= 0 || value >= YEAR_2000, RARE),
        Meaning::Bits(Names::AclOperations) => {
            let is_set = value == i64::from(i32::MIN) || (0..1 << 20).contains(&value);
            unless(is_set, IMPLAUSIBLE)
        }
        Meaning::Choice(_) | Meaning::Duration(_) | Meaning::Size(_) | Meaning::Bits(_) => 0,
        // The epoch of a broker is an offset in the metadata log; the others count changes.
        _ if node.name.ends_with("Epoch") => {
            let limit = if size == 8 { 1 << 32 } else { 1 << 24 };
            unless((-2..limit).contains(&value), UNUSUAL)
        }
        _ if size == 8 => long(value),
        _ if size == 4 => int(value),
        _ => 0,
    }
}

/// Scores a general int64. Few exceed 2^40, and two int32 values read as one int64 have a small
/// number in each half.
fn long(value: i64) -> u32 {
    match (value >> 32, value & 0xffff_ffff) {
        _ if value == i64::MAX => 0,
        (1.., low) if low < 1 << 16 => RARE,
        (0x100.., _) => 1,
        _ => 0,
    }
}

/// Scores a general int32. A misaligned one ends in zeros, and one read from a string is all ASCII.
fn int(value: i64) -> u32 {
    let bytes = (value as i32).to_be_bytes();
    if value == i64::from(i32::MAX) {
        0
    } else if bytes.iter().all(u8::is_ascii_graphic) {
        UNUSUAL
    } else {
        unless(value <= 0xffff || value & 0xffff != 0, 1)
    }
}

/// Scores a float. Unrelated bytes usually read as a very small or very large number.
pub(super) fn float(value: f64) -> u32 {
    let is_common = value == 0.0 || (1e-6..1e15).contains(&value.abs());
    unless(is_common, UNUSUAL)
}

/// Scores a UUID. Kafka generates random ones (RFC 9562, version 4) and reserves small values.
pub(super) fn id(id: Uuid) -> u32 {
    unless(is_random_id(id) || id.as_u128() < 1 << 16, UNUSUAL)
}

pub(crate) fn is_random_id(id: Uuid) -> bool {
    id.get_version_num() == 4 && id.get_variant() == uuid::Variant::RFC4122
}

/// Scores a string for implausibility.
pub(super) fn text(node: &Node, text: &str) -> u32 {
    let is_legal = match node.role {
        Role::TopicName => {
            let legal =
                |byte: u8| byte.is_ascii_alphanumeric() || matches!(byte, b'.' | b'_' | b'-');
            text.len() <= 249 && text.bytes().all(legal)
        }
        _ if text.is_ascii() => !text.bytes().any(|byte| byte.is_ascii_control()),
        _ => !text.contains(char::is_control),
    };
    unless(is_legal, IMPLAUSIBLE)
}

/// Scores a possible but unusual string: hosts and topics have names.
pub(super) fn unusual_text(node: &Node, text: &str) -> u32 {
    unless(!matches!(node.role, Role::Host | Role::TopicName) || !text.is_empty(), RARE)
}

/// Scores the content of a bytes field: subscriptions and assignments start with a small version.
pub(super) fn content(inside: FieldContent, bytes: &[u8]) -> u32 {
    match inside {
        FieldContent::Subscription | FieldContent::Assignment if !bytes.is_empty() => {
            let version = bytes.first_chunk().copied().map(i16::from_be_bytes);
            unless(version.is_some_and(|version| (0..16).contains(&version)), UNUSUAL)
        }
        _ => 0,
    }
}

/// Scores the end of records. Only a broker cuts the last entry, at the size limit of a fetch.
pub(super) fn records_end(node: &Node, records: &[u8]) -> u32 {
    let rest = records.get(whole_entries_len(records)..).unwrap_or_default();
    let may_be_cut = || may_start_a_batch(rest) || looks_like_records(rest);
    match rest {
        [] => 0,
        _ if node.section == Section::Response && may_be_cut() => RARE,
        _ => IMPLAUSIBLE,
    }
}

/// The length of the complete batches and messages at the start of `bytes`.
fn whole_entries_len(bytes: &[u8]) -> usize {
    let mut rest = bytes;
    while let Extent::Whole(len) = Extent::of(rest)
        && looks_like_records(rest)
    {
        rest = rest.get(len..).unwrap_or_default();
    }
    bytes.len() - rest.len()
}

/// Scores an array element. Surplus zeros read as elements repeat each other, and real ones differ.
pub(super) fn element(previous: &[u8], bytes: &[u8]) -> u32 {
    unless(previous != bytes || bytes.iter().any(|&byte| byte != 0), UNUSUAL)
}

fn unless(is_plausible: bool, implausibility: u32) -> u32 {
    if is_plausible { 0 } else { implausibility }
}

#[cfg(test)]
mod tests {
    use crate::protocol::explain::ErrorCode;

    #[test]
    fn newest_error_matches_the_error_table() {
        let newest = ErrorCode::all().map(|error| i64::from(error.0)).max();
        assert_eq!(newest, Some(super::NEWEST_ERROR));
    }
}
