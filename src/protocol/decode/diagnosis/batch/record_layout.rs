//! Finds how an encoder wrote the fields of its records, if not as the format requires.
//!
//! A deviation is a group of fields that share one wrong encoding. The search tries each deviation,
//! and then each pair, until all of the records parse and agree with the batch header.

use std::ops::Range;

use super::{
    Doubt,
    integer_encoding::{Encoding, INTEGER_ENCODINGS},
};
use crate::protocol::decode::edit::{Edit, EditEffect};
use crate::protocol::encode::Writer;
use crate::protocol::records::BatchHeader;
use crate::protocol::wire::{BufferId, Cursor};
use Field::*;

/// What shows that the bytes are the ones that the encoder wrote.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Evidence {
    None,
    /// The CRC is valid, so the bytes are not damaged, and unlikelier mistakes are worth a search.
    Checksum,
}

/// The deviations of a batch's records.
pub(super) struct WrongLayout {
    /// The first field that deviates, within the records.
    pub range: Range<usize>,
    pub message: String,
    /// The edits that correct the records; several sets if other deviations fit equally well.
    pub fixes: Vec<Vec<Edit>>,
    /// Why the fixes are only a guess.
    pub doubt: Option<Doubt>,
}

/// The integers of a record, in wire order.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Field {
    Length,
    Attributes,
    TimestampDelta,
    OffsetDelta,
    KeyLength,
    ValueLength,
    HeaderCount,
    HeaderKeyLength,
    HeaderValueLength,
}

impl Field {
    fn is_length_of_bytes(&self) -> bool {
        matches!(self, KeyLength | ValueLength | HeaderKeyLength | HeaderValueLength)
    }
}

const N_FIELDS: usize = 9;

/// The fields that an encoder writes with the same code, each with its name.
const GROUPS: [(&[Field], &str); 14] = [
    (&[Length], "the record lengths"),
    (&[HeaderCount], "the header counts"),
    (&[OffsetDelta], "the offset deltas"),
    (&[TimestampDelta], "the timestamp deltas"),
    (&[TimestampDelta, OffsetDelta], "the timestamp and offset deltas"),
    (&[KeyLength], "the key lengths"),
    (&[ValueLength], "the value lengths"),
    (&[HeaderKeyLength], "the lengths of header keys"),
    (&[HeaderValueLength], "the lengths of header values"),
    (&[HeaderKeyLength, HeaderValueLength], "the lengths of header keys and values"),
    (&[KeyLength, ValueLength], "the key and value lengths"),
    (
        &[KeyLength, ValueLength, HeaderKeyLength, HeaderValueLength],
        "the lengths inside the records",
    ),
    (
        &[Length, KeyLength, ValueLength, HeaderKeyLength, HeaderValueLength],
        "the record lengths and the lengths inside the records",
    ),
    (
        &[Length, KeyLength, ValueLength, HeaderCount, HeaderKeyLength, HeaderValueLength],
        "all lengths and counts of the records",
    ),
];

const VARINTS: &[Field] = &[
    Length,
    TimestampDelta,
    OffsetDelta,
    KeyLength,
    ValueLength,
    HeaderCount,
    HeaderKeyLength,
    HeaderValueLength,
];

/// The fields that an encoder may forget, each with its name.
const OMISSIONS: [(&[Field], &str); 6] = [
    (&[HeaderCount], "their header count (00 for no headers)"),
    (&[Attributes], "the attributes byte (00) after their length"),
    (&[TimestampDelta], "their timestamp_delta"),
    (&[OffsetDelta], "their offset_delta"),
    (&[KeyLength], "their key length (01 for null)"),
    (&[Length], "their length"),
];

/// Fields with a wrong encoding.
#[derive(Clone, Copy)]
struct Deviation {
    fields: &'static [Field],
    name: &'static str,
    encoding: Encoding,
}

/// How an encoder writes each [`Field`].
#[derive(Clone, Copy)]
struct Layout([Encoding; N_FIELDS]);

/// How well parsed records agree with the header of their batch. Greater is better.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Agreement {
    /// The offset deltas are 0, 1, 2 and so on, as producers number them.
    offsets: bool,
    /// The latest timestamp is `max_timestamp`.
    timestamps: bool,
}

const FULL_AGREEMENT: Agreement = Agreement { offsets: true, timestamps: true };

/// The integers of a record.
struct Record {
    timestamp_delta: i64,
    offset_delta: i64,
    /// The integers after the record's length, each with its position and intended value.
    integers: Vec<(Field, Range<usize>, i64)>,
    /// The value and the position of its length.
    length: (i64, Range<usize>),
    /// The number of bytes after its length.
    len: usize,
}

/// Whether `bytes` are exactly the records that `header` counts.
pub(super) fn are_records(header: BatchHeader<'_>, bytes: &[u8]) -> bool {
    Layout::of(&[]).parse(header, bytes).is_some()
}

/// Whether `bytes` are the records that `header` counts, with its last offset and timestamp.
pub(super) fn match_header(header: BatchHeader<'_>, bytes: &[u8]) -> bool {
    Layout::of(&[]).parse(header, bytes).is_some_and(|records| {
        Agreement::of(header, &records) == FULL_AGREEMENT && is_uncompacted(header)
    })
}

/// Finds the fewest deviations with which `bytes` are the records of `header`.
pub(super) fn diagnose(
    header: BatchHeader<'_>,
    bytes: &[u8],
    evidence: Evidence,
) -> Option<WrongLayout> {
    // Records that parse as they are can only have wrong offsets, and compaction leaves gaps.
    let as_written = Layout::of(&[]).parse(header, bytes);
    if as_written
        .as_ref()
        .is_some_and(|records| Agreement::of(header, records).offsets || !is_uncompacted(header))
    {
        return None;
    }
    let least = Agreement { offsets: as_written.is_some(), timestamps: false };
    let mut singles = deviations();
    if as_written.is_some() {
        singles.retain(|it| it.fields.contains(&OffsetDelta) && it.encoding != Encoding::Missing);
    }
    let found = best_fit(header, bytes, &mut singles.iter().map(|&single| vec![single]), least);
    if found.is_some() || evidence == Evidence::None || as_written.is_some() {
        return found;
    }
    let mut pairs = singles.iter().enumerate().flat_map(|(idx, &first)| {
        let is_apart = move |second: &&Deviation| {
            !first.fields.iter().any(|field| second.fields.contains(field))
        };
        singles.iter().skip(idx + 1).filter(is_apart).map(move |&second| vec![first, second])
    });
    best_fit(header, bytes, &mut pairs, FULL_AGREEMENT)
}

fn is_uncompacted(header: BatchHeader<'_>) -> bool {
    i64::from(header.last_offset_delta()) + 1 == i64::from(header.records_count())
}

/// All deviations. Of those with the same result, the first one is reported.
fn deviations() -> Vec<Deviation> {
    let with = |encoding| move |(fields, name)| Deviation { fields, name, encoding };
    let mut all = Vec::from(OMISSIONS.map(with(Encoding::Missing)));
    all.push(with(Encoding::WithItself)((&[Length], "the record lengths")));
    for encoding in INTEGER_ENCODINGS {
        // One routine for all varints is likelier than a mistake in several places.
        let groups = [(VARINTS, "all varints of the records")].into_iter().chain(GROUPS);
        all.extend(groups.map(with(encoding)));
    }
    all.push(with(Encoding::PlainButNullKey)((VARINTS, "all varints of the records")));
    all.push(with(Encoding::Fixed(2))((&[Attributes], "the attributes of the records")));
    let texts =
        GROUPS.into_iter().filter(|(fields, _)| fields.iter().all(Field::is_length_of_bytes));
    all.extend(texts.map(with(Encoding::Characters)));
    all.push(with(Encoding::Wrong)((&[Length], "the record lengths")));
    all
}

/// The first of the `candidates` whose records agree best with the header, and at `least` so well.
fn best_fit(
    header: BatchHeader<'_>,
    bytes: &[u8],
    candidates: &mut dyn Iterator<Item = Vec<Deviation>>,
    mut least: Agreement,
) -> Option<WrongLayout> {
    let mut best: Option<WrongLayout> = None;
    for deviations in candidates {
        let Some(records) = Layout::of(&deviations).parse(header, bytes) else {
            continue;
        };
        let agreement = Agreement::of(header, &records);
        if agreement < least {
            continue;
        }
        let layout = Layout::of(&deviations);
        let edits = Vec::from_iter(records.iter().flat_map(|record| record.edits(layout, bytes)));
        match &mut best {
            Some(best) if agreement == least => {
                let result = Edit::apply(&edits, bytes);
                if best.fixes.iter().all(|known| Edit::apply(known, bytes) != result) {
                    best.fixes.push(edits);
                }
            }
            _ => best = Some(WrongLayout::new(&deviations, &records, edits)),
        }
        least = agreement;
    }
    best
}

impl WrongLayout {
    fn new(deviations: &[Deviation], records: &[Record], edits: Vec<Edit>) -> WrongLayout {
        let first_wrong = edits.iter().find(|edit| edit.effect != EditEffect::Consequence);
        let descriptions = deviations.iter().map(|deviation| deviation.describe(records));
        WrongLayout {
            range: first_wrong.map_or(0..0, |edit| edit.range.clone()),
            message: Vec::from_iter(descriptions).join("; and "),
            fixes: vec![edits],
            doubt: Layout::of(deviations).has_mixed_header_lengths().then_some(Doubt::Implausible),
        }
    }
}

impl Deviation {
    fn describe(self, records: &[Record]) -> String {
        let name = self.name;
        match self.encoding {
            Encoding::Plain if self.fields == VARINTS => {
                "the records use plain varints, expected zig-zag (n is written as 2n)".to_owned()
            }
            Encoding::PlainButNullKey => {
                "the records use plain varints, expected zig-zag (n is written as 2n); only their null \
                 keys (01) are right"
                    .to_owned()
            }
            Encoding::Plain => {
                format!("{name} are plain varints, expected zig-zag (n is written as 2n)")
            }
            Encoding::Compact => format!(
                "{name} are compact (n+1) as in flexible messages, expected zig-zag (n is written \
                 as 2n)"
            ),
            Encoding::ZigZagTwice => {
                format!("{name} are zig-zag encoded twice (n is written as 4n), expected once (2n)")
            }
            Encoding::Fixed(_) if self.fields == [Attributes] => {
                format!("{name} are int16 like those of the batch, expected int8")
            }
            Encoding::Fixed(len) => format!("{name} are int{}, expected zig-zag varints", 8 * len),
            Encoding::Missing => format!("the records are missing {name}"),
            Encoding::Characters => format!("{name} count characters, expected UTF-8 bytes"),
            Encoding::WithItself => format!(
                "{name} include the length field itself, but should count only the bytes after it"
            ),
            Encoding::ZigZag | Encoding::Wrong => describe_wrong_lengths(records),
        }
    }
}

/// Describes the first wrong record length, and what the wrong ones have in common.
fn describe_wrong_lengths(records: &[Record]) -> String {
    let mut wrong = records.iter().enumerate().filter(|(_, record)| record.excess() != 0);
    let Some((idx, first)) = wrong.next() else {
        return "the record lengths are wrong".to_owned();
    };
    let (stored, actual) = (first.length.0, first.len as i64);
    let is_cut =
        |n_bits: u32| actual >> (n_bits - 1) != 0 && actual % (1 << (n_bits - 1)) == stored;
    let excess = first.excess();
    let is_constant = records.len() > 1 && records.iter().all(|record| record.excess() == excess);
    let cause = if [7, 8, 14, 16].into_iter().any(is_cut) {
        "its varint has lost the high bits".to_owned()
    } else if stored == 0 {
        "it was never filled in".to_owned()
    } else if is_constant {
        let direction = if excess > 0 { "high" } else { "low" };
        format!("every record's length is {} too {direction}", excess.unsigned_abs())
    } else {
        "the fields of the record have that length".to_owned()
    };
    format!("the length of record {idx} is {stored}, expected {actual}: {cause}")
}

impl Agreement {
    fn of(header: BatchHeader<'_>, records: &[Record]) -> Agreement {
        let latest = records.iter().map(|record| record.timestamp_delta).max();
        Agreement {
            offsets: (0..).zip(records).all(|(idx, record)| record.offset_delta == idx),
            timestamps: latest == header.max_timestamp().checked_sub(header.base_timestamp()),
        }
    }
}

impl Layout {
    /// The correct layout, apart from `deviations`.
    fn of(deviations: &[Deviation]) -> Layout {
        let mut layout = Layout([Encoding::ZigZag; N_FIELDS]);
        layout.set(Attributes, Encoding::Fixed(1));
        for deviation in deviations {
            deviation.fields.iter().for_each(|&field| layout.set(field, deviation.encoding));
        }
        layout
    }

    fn set(&mut self, field: Field, encoding: Encoding) {
        if let Some(slot) = self.0.get_mut(field as usize) {
            *slot = encoding;
        }
    }

    fn get(self, field: Field) -> Encoding {
        self.0.get(field as usize).copied().unwrap_or(Encoding::ZigZag)
    }

    /// Whether the two lengths of a header have different mistakes. One of them may then only absorb
    /// other bytes: a compact value and its tagged-fields byte also read as a longer, plain value.
    fn has_mixed_header_lengths(self) -> bool {
        let (key, value) = (self.get(HeaderKeyLength), self.get(HeaderValueLength));
        key != value && key != Encoding::ZigZag && value != Encoding::ZigZag
    }

    /// The records, if as many as `header` counts fill `bytes`.
    fn parse(self, header: BatchHeader<'_>, bytes: &[u8]) -> Option<Vec<Record>> {
        let mut cursor = Cursor::new(bytes, BufferId::FRAME);
        let records = (0..header.records_count()).map(|idx| self.record(idx, &mut cursor));
        let records: Vec<_> = records.collect::<Option<_>>()?;
        (cursor.left() == 0 && !records.is_empty()).then_some(records)
    }

    fn record(self, idx: i32, cursor: &mut Cursor<'_>) -> Option<Record> {
        let from = cursor.at();
        let length = self.get(Length).read(cursor, 0)?;
        let start = cursor.at();
        let mut integers = Vec::new();
        let mut read = |field: Field, default: i64| {
            let (range, value) = self.field(field, default, cursor)?;
            integers.push((field, range, value));
            Some(value)
        };
        let attributes = i8::try_from(read(Attributes, 0)?).ok()?;
        let timestamp_delta = read(TimestampDelta, 0)?;
        let offset_delta = read(OffsetDelta, idx.into())?;
        read(KeyLength, -1)?;
        read(ValueLength, -1)?;
        for _ in 0..read(HeaderCount, 0).filter(|&count| count >= 0)? {
            read(HeaderKeyLength, -1).filter(|&len| len >= 0)?;
            read(HeaderValueLength, -1)?;
        }
        let len = cursor.at() - start;
        let has_length = match self.get(Length) {
            // Without a length, only the unused attributes show that a record starts here.
            Encoding::Missing | Encoding::Wrong => attributes == 0,
            Encoding::WithItself => length == (cursor.at() - from) as i64,
            _ => length == len as i64,
        };
        has_length.then_some(Record {
            timestamp_delta,
            offset_delta,
            integers,
            length: (length, from..start),
            len,
        })
    }

    /// Reads an integer, and skips the bytes that it is the length of. Returns its position and value.
    fn field(
        self,
        field: Field,
        default: i64,
        cursor: &mut Cursor<'_>,
    ) -> Option<(Range<usize>, i64)> {
        let (encoding, from) = (self.get(field), cursor.at());
        let value = match encoding.read(cursor, default)? {
            1 if (encoding, field) == (Encoding::PlainButNullKey, KeyLength) => -1,
            value => value,
        };
        let range = from..cursor.at();
        if !field.is_length_of_bytes() || value == -1 {
            return Some((range, value));
        }
        let mut len = usize::try_from(value).ok()?;
        if encoding == Encoding::Characters {
            let window = cursor.rest().get(..len.saturating_mul(4)).unwrap_or(cursor.rest());
            let text = window.utf8_chunks().next().map_or("", |chunk| chunk.valid());
            len = text.char_indices().map(|(at, _)| at).chain([text.len()]).nth(len)?;
        }
        cursor.take(len).ok()?;
        Some((range, len as i64))
    }
}

impl Record {
    /// By how much the stored length exceeds the actual one.
    fn excess(&self) -> i64 {
        self.length.0.saturating_sub(self.len as i64)
    }

    /// The edits that correct this record of `bytes`, which was written with `layout`.
    fn edits(&self, layout: Layout, bytes: &[u8]) -> Vec<Edit> {
        let edit = |(field, range, value): (Field, Range<usize>, i64)| {
            let mut writer = Writer::default();
            match field {
                Attributes => writer.i8(value as i8),
                _ => writer.varint(value),
            }
            let correct = writer.into_bytes();
            (bytes.get(range.clone()) != Some(&correct)).then(|| Edit::new(range, correct))
        };
        let edits = Vec::from_iter(self.integers.iter().cloned().filter_map(edit));
        let len = Edit::len_after(&edits, self.len);
        let length = edit((Length, self.length.1.clone(), len as i64));
        let was_right = layout.get(Length) == Encoding::ZigZag;
        length.map(|edit| edit.consequence_if(was_right)).into_iter().chain(edits).collect()
    }
}
