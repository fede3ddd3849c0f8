//! Explains a wrong checksum by finding the bytes and the algorithm that give the stored value.

use std::ops::Range;

use super::{
    checksum::Polynomial,
    decompress::Container,
    header::{BATCH_HEADER_LEN, BatchHeader, HEADER_FIELDS, LENGTH_AT, LOG_OVERHEAD, MAGIC_AT},
};
use crate::protocol::event::n_bytes;

/// The search computes about a hundred checksums, so larger entries get only the first few.
const MAX_SEARCHED_BYTES: usize = 1 << 20;

/// Describes a mismatch between `stored` and `computed`, the checksum of `entry[from..]`. If a
/// known mistake yields the stored value, the message names it.
pub(super) fn mismatch_message(
    polynomial: Polynomial,
    stored: u32,
    computed: u32,
    entry: &[u8],
    from: usize,
) -> String {
    let mistake = Mismatch { polynomial, stored, entry, from }.mistake();
    let mistake = mistake.map_or_default(|mistake| format!("; the stored value is {mistake}"));
    format!(
        "crc is 0x{stored:08x}, computed 0x{computed:08x} ({} of the {} after it){mistake}",
        polynomial.name(),
        n_bytes(entry.len().saturating_sub(from) as u64),
    )
}

struct Mismatch<'a> {
    /// The one that the format requires.
    polynomial: Polynomial,
    stored: u32,
    entry: &'a [u8],
    /// The end of the checksum field, where the covered bytes start.
    from: usize,
}

impl Mismatch<'_> {
    fn mistake(&self) -> Option<String> {
        if self.stored == 0 {
            return Some("zero, so it was probably never computed".to_owned());
        }
        let covered = self.entry.get(self.from..)?;
        let found = self.of(&[covered], "these bytes");
        if found.is_some() || covered.len() > MAX_SEARCHED_BYTES {
            return found;
        }
        self.other_range(covered)
            .or_else(|| self.other_field_value())
            .or_else(|| self.other_arithmetic(covered))
    }

    /// Describes the stored value if it is a checksum of the concatenated `pieces`, named `what`.
    fn of(&self, pieces: &[&[u8]], what: &str) -> Option<String> {
        [self.polynomial, self.polynomial.other()].into_iter().find_map(|polynomial| {
            let sum = polynomial.of_pieces(pieces.iter().copied());
            let forms = [
                (sum, "", ""),
                (!sum, "the bitwise NOT of ", ""),
                (sum.swap_bytes(), "", " in reverse byte order (little-endian)"),
                (sum & 0x7fff_ffff, "", " without its highest bit"),
                (sum.wrapping_neg(), "the negation of ", ""),
                (
                    sum.rotate_right(15).wrapping_add(0xa282_ead8),
                    "",
                    ", masked as in Snappy frames",
                ),
            ];
            let (_, before, after) = forms.into_iter().find(|form| form.0 == self.stored)?;
            let instead = if polynomial == self.polynomial {
                String::new()
            } else {
                format!(", but this format uses {}", self.polynomial.full_name())
            };
            Some(format!("{before}the {} of {what}{after}{instead}", polynomial.name()))
        })
    }

    /// The fields with their names. A batch has only those of its header.
    fn fields(&self) -> Vec<(&'static str, Range<usize>)> {
        if self.polynomial == Polynomial::Crc32c {
            let header = HEADER_FIELDS.iter().map(|it| (it.name, it.at..it.at + it.len));
            return header.chain([("the records", BATCH_HEADER_LEN..self.entry.len())]).collect();
        }
        let key_at = if self.entry.get(MAGIC_AT) == Some(&0) { 18 } else { 26 };
        let key_length = self.entry.get(key_at..).and_then(<[u8]>::first_chunk);
        let key_len = key_length.and_then(|&bytes| usize::try_from(i32::from_be_bytes(bytes)).ok());
        let value_at = key_at + 4 + key_len.unwrap_or(0);
        vec![
            ("offset", 0..LENGTH_AT),
            ("message_size", LENGTH_AT..LOG_OVERHEAD),
            ("crc", LOG_OVERHEAD..MAGIC_AT),
            ("magic", MAGIC_AT..17),
            ("attributes", 17..18),
            ("timestamp", 18..key_at),
            ("the key's length", key_at..key_at + 4),
            ("the value's length", value_at..value_at + 4),
            ("the value", value_at + 4..self.entry.len()),
        ]
    }

    /// Tries a start at every field, and ends that are slightly off.
    fn other_range(&self, covered: &[u8]) -> Option<String> {
        let crc_at = self.from.checked_sub(4)?;
        let from_field = |(name, range): (&str, Range<usize>)| {
            if range.start > crc_at {
                let what = format!("the bytes from {name} on");
                return self.of(&[self.entry.get(range.start..)?], &what);
            }
            let before = self.entry.get(range.start..crc_at)?;
            let zeroed = format!("the bytes from {name} on, with the crc field zeroed");
            let skipped = format!("the bytes from {name} on, without the crc field");
            self.of(&[before, &[0; 4], covered], &zeroed)
                .or_else(|| self.of(&[before, covered], &skipped))
        };
        let header = BatchHeader::of(self.entry).filter(|_| self.polynomial == Polynomial::Crc32c);
        let (rest_of_header, records) =
            covered.split_at(BATCH_HEADER_LEN.saturating_sub(self.from).min(covered.len()));
        self.fields()
            .into_iter()
            .find_map(from_field)
            .or_else(|| self.of(&[&[0], covered], "these bytes plus one at the start"))
            .or_else(|| self.of(&[covered.get(1..)?], "these bytes without the first"))
            .or_else(|| self.of(&[covered.split_last()?.1], "these bytes without the last"))
            // A batch is followed by the next base offset, which starts with a zero.
            .or_else(|| self.of(&[covered, &[0]], "these bytes plus one at the end"))
            .or_else(|| header.and(self.of(&[rest_of_header], "the header without the records")))
            .or_else(|| {
                let content =
                    Container::Kafka(Some(header?.attributes().codec()?)).unpack(records)?;
                self.of(&[rest_of_header, &content], "the batch before its records were compressed")
            })
    }

    /// Tries each covered field as 0, as -1 and as absent: it was set after the checksum was
    /// computed, or the two were computed by different code.
    fn other_field_value(&self) -> Option<String> {
        let is_integer =
            |range: &Range<usize>| range.start >= self.from && (1..=8).contains(&range.len());
        let mut fields = self.fields().into_iter().filter(|(_, range)| is_integer(range));
        fields.find_map(|(name, range)| {
            let (before, after) =
                (self.entry.get(self.from..range.start)?, self.entry.get(range.end..)?);
            let is_null = self.entry.get(range.clone())?.iter().all(|&byte| byte == 0xff);
            let actual = if is_null { "-1" } else { "its final value" };
            [(0, 0), (0xff, -1)]
                .into_iter()
                .find_map(|(byte, value)| {
                    let what = format!("these bytes with {value} for {name} instead of {actual}");
                    self.of(&[before, &vec![byte; range.len()], after], &what)
                })
                .or_else(|| self.of(&[before, after], &format!("these bytes without {name}")))
        })
    }

    /// Tries mistakes in the implementation of the CRC.
    fn other_arithmetic(&self, covered: &[u8]) -> Option<String> {
        // Inverting the first four bytes cancels the initial value.
        let (first, rest) = covered.split_first_chunk::<4>()?;
        let what = "these bytes with an initial value of 0 instead of 0xffffffff";
        self.of(&[&first.map(|byte| !byte), rest], what).or_else(|| {
            // Code that reads whole words first takes single bytes until its pointer is aligned.
            let starts = |len: usize| (0..len).map(move |start| (len, start));
            starts(8).chain(starts(4)).find_map(|(len, start)| {
                let mut bytes = covered.to_vec();
                bytes.get_mut(start..)?.chunks_exact_mut(len).for_each(<[u8]>::reverse);
                let what = format!(
                    "these bytes with each {len}-byte word reversed, as little-endian code reads \
                     them on a big-endian host"
                );
                self.of(&[&bytes], &what)
            })
        })
    }
}
