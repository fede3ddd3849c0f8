//! Checks an index file against the invariants that a broker maintains when it writes one. Spans
//! and messages give positions in the file.

use std::ops::Range;

use super::{
    file::{Entry, IndexFile, KNOWN_SNAPSHOT_VERSION, int},
    layout::{
        COUNT, CRC, FIRST_OFFSET, Field, INDEX_OFFSET, IndexKind, LAST_OFFSET, POSITION,
        SNAPSHOT_VERSION, TIME_OFFSET, TIMESTAMP, TXN_VERSION,
    },
};
use crate::protocol::event::{Code, FieldRef, Problem, Severity, n_bytes, n_trailing_bytes};
use crate::protocol::records::Polynomial;
use crate::protocol::wire::{BufferId, Span};

/// The problems and notes that concern no single entry.
pub(crate) fn file_problems(file: &IndexFile) -> Vec<Problem> {
    let kind = file.name.kind;
    if kind == IndexKind::ProducerSnapshot {
        return snapshot_problems(file);
    }
    let mut problems = Vec::new();
    if file.name.base_offset.is_none() && kind != IndexKind::Transaction {
        let message = "no file name gives the base offset, so offsets are relative to the start of \
                       the segment";
        problems.push(note(Code::Inconsistent, 0..0, message.to_owned()));
    }
    let zeros = file.preallocated();
    if !zeros.is_empty() {
        let message = format!(
            "{} zero bytes from position {} are preallocated space, not entries",
            zeros.len(),
            zeros.start
        );
        problems.push(note(Code::Preallocated, zeros, message));
    }
    let rest = file.remainder();
    if !rest.is_empty() {
        let message = format!(
            "the file is truncated: the entry at position {} has {} of {} bytes",
            rest.start,
            rest.len(),
            file.layout().entry_len
        );
        problems.push(error(Code::Short, rest, message));
    }
    problems
}

fn snapshot_problems(file: &IndexFile) -> Vec<Problem> {
    let (bytes, layout) = (file.bytes.as_slice(), file.layout());
    let (Some(version), Some(stored), Some(count)) =
        (int(bytes, &SNAPSHOT_VERSION), int(bytes, &CRC), int(bytes, &COUNT))
    else {
        let message = format!(
            "the file is truncated: the header at position 0 has {} of {} bytes",
            bytes.len(),
            layout.header_len
        );
        return vec![error(Code::Short, 0..bytes.len(), message)];
    };
    if version != KNOWN_SNAPSHOT_VERSION {
        let message = format!("is {version}, expected {KNOWN_SNAPSHOT_VERSION}");
        return vec![field_error(Code::UnknownVersion, 0, &SNAPSHOT_VERSION, &message)];
    }
    let mut problems = Vec::new();
    let (stored, computed) = (stored as u32, snapshot_crc(bytes));
    if stored != computed {
        let message = format!("is 0x{stored:08x}, but the computed CRC-32C is 0x{computed:08x}");
        problems.push(field_error(Code::Checksum, 0, &CRC, &message));
    }
    let (rest, n_entries) = (file.remainder(), file.n_entries());
    if count < 0 {
        let message = format!("the entry count at position {} is {count}", COUNT.at);
        problems.push(error(Code::NegativeLength, COUNT.at..layout.header_len, message));
    } else if count > n_entries as i64 {
        let message = format!(
            "the file is truncated: entry {} of {count}, at position {}, has {} of {}",
            n_entries + 1,
            rest.start,
            rest.len(),
            n_bytes(layout.entry_len as u64)
        );
        problems.push(error(Code::Short, rest, message));
    } else if !rest.is_empty() {
        let trailing = n_trailing_bytes(rest.len());
        let message = format!("{trailing} at position {}, after the last entry", rest.start);
        problems.push(error(Code::TrailingBytes, rest, message));
    }
    problems
}

/// The checksum that a producer snapshot should have.
pub(super) fn snapshot_crc(bytes: &[u8]) -> u32 {
    Polynomial::Crc32c.of(bytes.get(COUNT.at..).unwrap_or_default())
}

/// How a field compares with that of the previous entry.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Order {
    Increasing,
    NonDecreasing,
}

/// The problems of entry `idx`, counting from 0.
pub(crate) fn entry_problems(file: &IndexFile, idx: usize) -> Vec<Problem> {
    let ordered: &[(Field, Order)] = match file.name.kind {
        IndexKind::Offset => &[(INDEX_OFFSET, Order::Increasing), (POSITION, Order::NonDecreasing)],
        IndexKind::Time => &[(TIMESTAMP, Order::Increasing), (TIME_OFFSET, Order::NonDecreasing)],
        IndexKind::Transaction => &[(LAST_OFFSET, Order::Increasing)],
        IndexKind::ProducerSnapshot => return Vec::new(),
    };
    let Some(entry) = file.entry(idx) else {
        return Vec::new();
    };
    let previous = idx.checked_sub(1).and_then(|idx| file.entry(idx));
    if entry.is_zero() && (idx > 0 || file.name.kind != IndexKind::Time) {
        // A run of zeros, as a crash leaves it, is one problem.
        if idx > 1 && previous.is_some_and(|previous| previous.is_zero()) {
            return Vec::new();
        }
        let message = format!("the entry at position {} is all zeros", entry.at);
        let range = entry.at..entry.at + entry.bytes.len();
        return vec![error(Code::Inconsistent, range, message)];
    }
    let mut problems = Vec::new();
    for (field, order) in ordered {
        let value = entry.get(field).unwrap_or_default();
        let message = match previous.and_then(|previous| previous.get(field)) {
            _ if value < 0 => format!("is negative ({value})"),
            Some(before) if value < before || (value == before && *order == Order::Increasing) => {
                format!("is out of order: {value} follows {before}")
            }
            _ => continue,
        };
        problems.push(field_error(Code::Inconsistent, entry.at, field, &message));
    }
    if file.name.kind == IndexKind::Transaction {
        problems.extend(transaction_problem(entry, file.name.base_offset));
    }
    problems
}

fn transaction_problem(entry: Entry<'_>, base_offset: Option<i64>) -> Option<Problem> {
    let version = entry.get(&TXN_VERSION)?;
    let (first, last) = (entry.get(&FIRST_OFFSET)?, entry.get(&LAST_OFFSET)?);
    let (code, field, message) = match base_offset {
        _ if version != 0 => {
            (Code::UnknownVersion, TXN_VERSION, format!("is {version}, expected 0"))
        }
        Some(base) if last < base => (
            Code::Inconsistent,
            LAST_OFFSET,
            format!("is {last}, before the segment's base offset {base}"),
        ),
        _ if first > last => {
            (Code::Inconsistent, FIRST_OFFSET, format!("is {first}, after the last offset {last}"))
        }
        _ => return None,
    };
    Some(field_error(code, entry.at, &field, &message))
}

/// An error in `field` of the entry or header at `start`. The field is the subject of `predicate`.
fn field_error(code: Code, start: usize, field: &Field, predicate: &str) -> Problem {
    let at = start + field.at;
    let message = format!("{} at position {at} {predicate}", field.name);
    Problem { place: FieldRef::Field(field.name), ..error(code, at..at + field.len(), message) }
}

fn error(code: Code, range: Range<usize>, message: String) -> Problem {
    Problem {
        severity: Severity::Error,
        code,
        span: Span::new(BufferId::FRAME, range.start, range.end),
        place: FieldRef::Here,
        message,
    }
}

pub(super) fn note(code: Code, range: Range<usize>, message: String) -> Problem {
    Problem { severity: Severity::Note, ..error(code, range, message) }
}
