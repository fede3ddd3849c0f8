//! Writes records as JSON lines, as specified in docs/RECORDS.md.

use std::{io::Write, sync::Arc};

use crate::analysis::model::{RecordField, RecordRow, RecordValue, hex};
use crate::analysis::query::{ListColumn, RecordColumn};
use crate::output::render::{
    list::{cells::push_joined, json::ValueWriter},
    text::{push_integer, push_json, push_name, push_string, write_json},
};
use crate::source::record_scan::Provenance;

/// Writes one object per record, with the columns as members.
#[derive(Clone, Debug)]
pub(crate) struct RecordJson {
    /// Each column with `,"name":`.
    members: Vec<(Vec<u8>, RecordColumn)>,
    /// The number of leading members that depend only on the provenance.
    n_shared: usize,
    /// The number of members up to the last that a record of a user topic can have.
    n_ordinary: usize,
    /// The provenance of the previous record, and the text of the shared members.
    shared: (Option<Arc<Provenance>>, Vec<u8>),
    times: ValueWriter,
}

impl RecordJson {
    pub(super) fn new(columns: Vec<RecordColumn>) -> RecordJson {
        let is_shared = |column: &&RecordColumn| column.field().is_some_and(RecordField::is_shared);
        let n_shared = columns.iter().take_while(is_shared).count();
        let mut all = columns.iter();
        let last_ordinary = all.rposition(|column| !column.is_only_for_internal());
        let members = columns.into_iter().map(|column| {
            let mut prefix = vec![b','];
            push_name(&mut prefix, column.member());
            (prefix, column)
        });
        RecordJson {
            members: members.collect(),
            n_shared,
            n_ordinary: last_ordinary.map_or(0, |idx| idx + 1),
            shared: (None, Vec::new()),
            times: ValueWriter::new(),
        }
    }

    /// Appends the line of a record.
    pub(super) fn line(&mut self, out: &mut Vec<u8>, row: &RecordRow<'_>) {
        let provenance = row.record.provenance;
        let (previous, text) = &mut self.shared;
        let known = previous.as_ref();
        if !known.is_some_and(|known| Arc::ptr_eq(known, provenance)) {
            *previous = Some(Arc::clone(provenance));
            text.clear();
            let shared = self.members.get(..self.n_shared).unwrap_or_default();
            push_members(text, &mut self.times, shared, row);
        }
        let start = out.len();
        out.extend_from_slice(text);
        let end = if row.is_internal() { self.members.len() } else { self.n_ordinary };
        let own = self.members.get(self.n_shared..end).unwrap_or_default();
        push_members(out, &mut self.times, own, row);
        match out.get_mut(start) {
            Some(comma) => *comma = b'{',
            None => out.push(b'{'),
        }
        out.extend_from_slice(b"}\n");
    }

    /// Appends one value.
    pub(super) fn value(&mut self, out: &mut Vec<u8>, value: RecordValue<'_>) {
        push_value(out, &mut self.times, value);
    }
}

fn push_members(
    out: &mut Vec<u8>,
    times: &mut ValueWriter,
    members: &[(Vec<u8>, RecordColumn)],
    row: &RecordRow<'_>,
) {
    for (prefix, column) in members {
        match column.value(row) {
            RecordValue::Null | RecordValue::Bool(false) if column.is_optional => {}
            value => {
                out.extend_from_slice(prefix);
                push_value(out, times, value);
            }
        }
    }
}

#[inline]
fn push_value(out: &mut Vec<u8>, times: &mut ValueWriter, value: RecordValue<'_>) {
    match value {
        RecordValue::Null => out.extend_from_slice(b"null"),
        RecordValue::Bool(true) => out.extend_from_slice(b"true"),
        RecordValue::Bool(false) => out.extend_from_slice(b"false"),
        RecordValue::Int(number) => push_integer(out, number),
        RecordValue::Time(nanos) => times.push_time(out, nanos),
        RecordValue::Text(text) => push_string(out, &text),
        RecordValue::Bytes(bytes) => push_bytes(out, Some(bytes)),
        RecordValue::Marks(marks) if marks.is_empty() => out.extend_from_slice(b"[]"),
        RecordValue::Marks(marks) => {
            out.push(b'[');
            push_joined(out, marks.names(), b',', push_string);
            out.push(b']');
        }
        RecordValue::Headers(headers) if headers.is_empty() => out.extend_from_slice(b"[]"),
        RecordValue::Headers(headers) => {
            out.push(b'[');
            push_joined(out, headers.iter(), b',', |out, (key, value)| {
                out.extend_from_slice(b"{\"key\":");
                push_bytes(out, Some(key));
                out.extend_from_slice(b",\"value\":");
                push_bytes(out, value);
                out.push(b'}');
            });
            out.push(b']');
        }
        RecordValue::Json(json) => push_json(out, json),
        RecordValue::Exact(part) => _ = write_json(out, &part),
    }
}

/// Appends a string if the bytes are UTF-8, and otherwise `{"hex":"..."}`.
#[inline]
fn push_bytes(out: &mut Vec<u8>, bytes: Option<&[u8]>) {
    let Some(bytes) = bytes else {
        return out.extend_from_slice(b"null");
    };
    match std::str::from_utf8(bytes) {
        Ok(text) => push_string(out, text),
        Err(_) => {
            // Writing to memory cannot fail.
            let _ = write!(out, "{{\"hex\":\"{}\"}}", hex(bytes));
        }
    }
}
