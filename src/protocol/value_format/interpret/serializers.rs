//! Guesses the output of Kafka's serialisers for numbers and windowed keys, which names no format.
//!
//! `UUIDSerializer` writes text, which needs no guess. The 16-byte form of a UUID is recognised too.

use std::ops::Range;

use uuid::{Uuid, Variant};

use super::{as_text, integer, scalar_text, timestamp};
use crate::protocol::records::Payload;
use crate::protocol::value_format::{Content, Field, Framing, is_plausible_protobuf};

pub(super) const UUID: &str = "uuid";

/// The years 2000 to 2099 in milliseconds. One in six million random suffixes lies within them.
const WINDOW_TIMES: Range<i64> = 946_684_800_000..4_102_444_800_000;

/// The magnitudes at which eight bytes are a Double. As a Long, they would exceed 4 * 10^18.
const DOUBLE_MAGNITUDES: Range<f64> = 1e-12..1e18;

/// The magnitudes at which four bytes may be a Float. As an Integer, they would exceed 8 * 10^8.
const FLOAT_MAGNITUDES: Range<f32> = 1e-9..1e12;

/// The fields that `bytes` probably hold; `None` for text.
pub(super) fn guess(payload: Payload, bytes: &[u8]) -> Option<Field> {
    match payload {
        Payload::Key => windowed(bytes).or_else(|| scalar(bytes)),
        Payload::Value => scalar(bytes),
    }
}

/// What else `bytes` could well be: a Float, or data after a schema id. For example, the Avro long
/// 10001 with schema 7 has the bytes of the Long 128097281.
pub(super) fn rival(bytes: &[u8]) -> Option<String> {
    if let Ok(float) = bytes.try_into().map(f32::from_be_bytes) {
        return FLOAT_MAGNITUDES.contains(&float.abs()).then(|| format!("the float32 {float:?}"));
    }
    let id = Framing::of_prefix(bytes)?.id;
    id.is_plausible().then(|| format!("schema {id}"))
}

/// A guess on one line. A windowed key is `key@start`, `key@start/end` or `key@start #sequence`.
pub(super) fn text(field: &Field) -> String {
    let Some(key) = field.content.member("key") else {
        return scalar_text(&field.content);
    };
    let mut text = scalar_text(key);
    for (separator, name) in [("@", "window_start"), ("/", "window_end"), (" #", "sequence")] {
        // The sequence is 0 unless the store retains duplicates.
        let part = field.content.member(name).filter(|part| !matches!(part, Content::Int(0)));
        text.extend(part.map(|part| format!("{separator}{}", scalar_text(part))));
    }
    text
}

/// The layouts of Streams' `WindowKeySchema` and `SessionKeySchema`. The key is followed by the
/// start, by the end and the start, or in a changelog by the start and a sequence number.
fn windowed(bytes: &[u8]) -> Option<Field> {
    let time = |name: &'static str, before: &[u8], millis| {
        Field::new("int64", before.len()..before.len() + 8, timestamp(millis)).named(name)
    };
    let (ty, fields) = match split_time(bytes) {
        Some((rest, start)) => {
            let last = time("window_start", rest, start);
            match split_time(rest).filter(|&(_, end)| end >= start) {
                Some((key, end)) => {
                    ("session window", vec![inner_key(key), time("window_end", key, end), last])
                }
                None => ("time window", vec![inner_key(rest), last]),
            }
        }
        None => {
            let (rest, sequence) = bytes.split_last_chunk::<4>()?;
            let (key, start) = split_time(rest)?;
            let sequence = Content::Int(integer(sequence).filter(|&number| number >= 0)?);
            let sequence = Field::new("int32", rest.len()..bytes.len(), sequence).named("sequence");
            ("window store key", vec![inner_key(key), time("window_start", key, start), sequence])
        }
    };
    Some(Field::new(ty, 0..bytes.len(), Content::Object(fields)))
}

/// Splits a plausible time off the end, if anything precedes it.
fn split_time(bytes: &[u8]) -> Option<(&[u8], i64)> {
    let (rest, time) = bytes.split_last_chunk()?;
    let millis = i64::from_be_bytes(*time);
    (!rest.is_empty() && WINDOW_TIMES.contains(&millis)).then_some((rest, millis))
}

fn inner_key(bytes: &[u8]) -> Field {
    let guess = scalar(bytes).filter(|_| rival(bytes).is_none());
    let field = guess.unwrap_or_else(|| match as_text(bytes) {
        Some(text) => Field::new("string", 0..bytes.len(), Content::Text(text.to_owned())),
        None => Field::new("bytes", 0..bytes.len(), Content::Bytes(bytes.to_vec())),
    });
    field.named("key")
}

fn scalar(bytes: &[u8]) -> Option<Field> {
    let (ty, content) = match bytes.len() {
        4 | 8 | 16 if as_text(bytes).is_some() => return None,
        4 => ("int32", Content::Int(integer(bytes)?)),
        8 => match f64::from_be_bytes(bytes.try_into().ok()?) {
            number if DOUBLE_MAGNITUDES.contains(&number.abs()) => {
                ("float64", Content::Float(number))
            }
            _ if is_plausible_protobuf(bytes) => return None,
            _ => ("int64", Content::Int(integer(bytes)?)),
        },
        16 if !is_plausible_protobuf(bytes) => {
            let is_standard = |uuid: &Uuid| {
                uuid.get_variant() == Variant::RFC4122 && (1..=8).contains(&uuid.get_version_num())
            };
            (UUID, Content::Text(Uuid::from_slice(bytes).ok().filter(is_standard)?.to_string()))
        }
        _ => return None,
    };
    Some(Field::new(ty, 0..bytes.len(), content).named("data"))
}
