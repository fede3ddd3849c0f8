//! Decodes the bytes at the cursor as each primitive type of the protocol, for the data inspector.
//! The results are escaped and safe to display.

use std::fmt::LowerExp;

use uuid::Uuid;

use crate::analysis::model::escape;
use crate::protocol::event::counted;
use crate::protocol::explain;
use crate::protocol::wire::{BufferId, Cursor};

/// Maximum number of bytes shown as text.
const MAX_TEXT_BYTES: usize = 24;

/// The bytes decoded as one type.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct InspectorRow {
    pub name: &'static str,
    /// The big-endian value, as Kafka writes it; `-` if there are too few bytes.
    pub value: String,
    /// The little-endian value, or the bits of a single byte; empty if byte order does not apply.
    pub swapped: String,
    /// The number of bytes that the value takes; `None` for text, which takes any.
    pub width: Option<usize>,
}

/// Decodes the start of `bytes` as every type, most likely first.
pub(super) fn inspect(bytes: &[u8]) -> Vec<InspectorRow> {
    /// Decodes a fixed-width number in both byte orders.
    macro_rules! number {
        ($type:ty) => {
            number!($type, |number| number.to_string())
        };
        ($type:ty, $show:expr) => {{
            let raw = bytes.first_chunk().copied();
            (raw.map(<$type>::from_be_bytes).map($show), raw.map(<$type>::from_le_bytes).map($show))
        }};
    }
    let mut cursor = Cursor::new(bytes, BufferId::FRAME);
    let varint_width = cursor.uvarlong().ok().map(|_| cursor.at());
    let uvarint = varint(bytes, |cursor| cursor.uvarlong().ok());
    let varint = varint(bytes, |cursor| cursor.varlong().ok());
    let uuid = bytes.first_chunk().map(|raw| Uuid::from_bytes(*raw));
    let ms = bytes.first_chunk().map(|raw| i64::from_be_bytes(*raw));
    let seconds = bytes.first_chunk().map(|raw| u32::from_be_bytes(*raw));
    let s = seconds.map(|seconds| i64::from(seconds) * 1000);
    let read = [
        ("byte", Some(1), byte(bytes)),
        ("int16", Some(2), number!(i16)),
        ("uint16", Some(2), number!(u16)),
        ("int32", Some(4), number!(i32)),
        ("uint32", Some(4), number!(u32)),
        ("int64", Some(8), number!(i64)),
        ("uint64", Some(8), number!(u64)),
        ("uvarint", varint_width, (uvarint, None)),
        ("varint", varint_width, (varint, None)),
        ("length+1", varint_width, (compact(bytes), None)),
        ("text", None, (text(bytes), None)),
        ("uuid", Some(16), (uuid.map(|uuid| uuid.to_string()), None)),
        ("time ms", Some(8), (ms.and_then(explain::time), None)),
        ("time s", Some(4), (s.and_then(explain::time), None)),
        ("float64", Some(8), number!(f64, float)),
        ("float32", Some(4), number!(f32, float)),
    ];
    let row =
        |(name, width, (value, swapped)): (_, _, (Option<String>, Option<String>))| InspectorRow {
            name,
            width,
            value: value.unwrap_or_else(|| "-".to_owned()),
            swapped: swapped.unwrap_or_default(),
        };
    read.into_iter().map(row).collect()
}

/// The first byte as a number and as bits.
fn byte(bytes: &[u8]) -> (Option<String>, Option<String>) {
    let first = bytes.first();
    let value = first.map(|byte| match byte.cast_signed() {
        signed @ ..0 => format!("{byte}, signed {signed}"),
        _ => byte.to_string(),
    });
    (value, first.map(|byte| format!("{byte:08b}")))
}

/// Uses exponent notation for extreme values, which keeps implausible floats short.
fn float<T: Copy + Into<f64> + ToString + LowerExp>(value: T) -> String {
    match value.into().abs() {
        size if size == 0.0 || (1e-4..1e12).contains(&size) => value.to_string(),
        _ => format!("{value:e}"),
    }
}

/// A variable-length integer and its encoded size.
fn varint<T: ToString>(
    bytes: &[u8],
    read: impl Fn(&mut Cursor<'_>) -> Option<T>,
) -> Option<String> {
    let mut cursor = Cursor::new(bytes, BufferId::FRAME);
    let value = read(&mut cursor)?.to_string();
    Some(format!("{value} ({})", counted(cursor.at(), "byte")))
}

/// The length of a compact string or array, which is stored plus one.
fn compact(bytes: &[u8]) -> Option<String> {
    let mut cursor = Cursor::new(bytes, BufferId::FRAME);
    Some(match cursor.uvarint().ok()? {
        0 => "null".to_owned(),
        n => (n - 1).to_string(),
    })
}

fn text(bytes: &[u8]) -> Option<String> {
    let start = bytes.get(..MAX_TEXT_BYTES).unwrap_or(bytes);
    let valid = start.utf8_chunks().next().map(|chunk| chunk.valid())?;
    (!valid.is_empty()).then(|| format!("\"{}\"", escape(valid.as_bytes())))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn value(bytes: &[u8], name: &str) -> (String, String) {
        let rows = inspect(bytes);
        let found = rows.iter().find(|row| row.name == name).unwrap();
        (found.value.clone(), found.swapped.clone())
    }

    fn pair(value: &str, swapped: &str) -> (String, String) {
        (value.to_owned(), swapped.to_owned())
    }

    #[test]
    fn decodes_numbers_in_both_byte_orders() {
        let bytes = [0xff, 0xfe, 0, 1, 0, 0, 0, 0];
        assert_eq!(value(&bytes, "byte"), pair("255, signed -1", "11111111"));
        assert_eq!(value(&bytes, "int16"), pair("-2", "-257"));
        assert_eq!(value(&bytes, "uint16"), pair("65534", "65279"));
        assert_eq!(value(&bytes, "int32"), pair("-131071", "16842495"));
        assert_eq!(value(&1.5_f32.to_be_bytes(), "float32").0, "1.5");
        assert_eq!(value(&(-2.25_f64).to_le_bytes(), "float64").1, "-2.25");
    }

    #[test]
    fn varints_report_their_size() {
        assert_eq!(value(&[0xac, 0x02], "uvarint").0, "300 (2 bytes)");
        assert_eq!(value(&[0xac, 0x02], "varint").0, "150 (2 bytes)");
        assert_eq!(value(&[0x01], "varint").0, "-1 (1 byte)");
        assert_eq!(value(&[0x01], "length+1").0, "0");
        assert_eq!(value(&[0x00], "length+1").0, "null");
        // Truncated and unterminated varints.
        assert_eq!(value(&[0x80], "uvarint").0, "-");
        assert_eq!(value(&[0xff; 12], "varint").0, "-");
    }

    #[test]
    fn decodes_times_uuids_and_text() {
        let ms = 1_793_527_200_000_i64.to_be_bytes();
        assert_eq!(value(&ms, "time ms").0, explain::time(1_793_527_200_000).unwrap());
        let s = 1_793_527_200_u32.to_be_bytes();
        assert_eq!(value(&s, "time s").0, explain::time(1_793_527_200_000).unwrap());
        assert_eq!(value(&[0; 16], "uuid").0, "00000000-0000-0000-0000-000000000000");
        assert_eq!(value(b"orders\xff", "text").0, "\"orders\"");
        assert_eq!(value(b"\x1b[2J", "text").0, "\"\\u{1b}[2J\"");
        assert_eq!(value(&[0xff], "text").0, "-");
    }

    #[test]
    fn empty_input_has_no_values() {
        assert!(inspect(&[]).iter().all(|row| row.value == "-"));
    }
}
