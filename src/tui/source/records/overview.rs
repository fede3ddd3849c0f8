//! What the records of a list have in common, and how wide their cells are.

use std::collections::BTreeSet;

use unicode_width::UnicodeWidthStr;

use super::{
    index::RecordId,
    row::{RecordRow, shown_time},
    sort::RecordColumn,
};
use crate::source::record_scan::{Outcome, Provenance, Record};
use crate::tui::source::sampling::{Sampler, digits, widen};

/// Records that are all measured. Few, because their keys and values have to be decoded.
const MEASURED_RECORDS: usize = 200;

/// The columns that can have one value for a whole list.
const COMPARED: [RecordColumn; 4] =
    [RecordColumn::Direction, RecordColumn::Client, RecordColumn::Topic, RecordColumn::Partition];

/// A summary of the records scanned so far.
#[derive(Clone, Debug, Default)]
pub(crate) struct Overview {
    /// The columns in which all records have the same value.
    pub constant: Vec<RecordColumn>,
    /// The time of the earliest record, in nanoseconds.
    pub earliest: Option<i64>,
    /// Whether a record was left out because it is routine.
    pub has_hidden_routine: bool,
    /// Whether a record was left out because it is a relay's copy.
    pub has_hidden_copies: bool,
    /// The record with the highest id.
    pub last: RecordId,
    /// The widest cell of each column.
    pub widest: RecordRow,
    /// The first distinct keys among the measured records.
    pub keys: BTreeSet<String>,
    sampler: Sampler<10>,
    first: Option<Provenance>,
}

impl Overview {
    /// The kinds of records that were left out, if any.
    pub(crate) fn hidden(&self) -> Option<&'static str> {
        match (self.has_hidden_routine, self.has_hidden_copies) {
            (false, false) => None,
            (true, false) => Some("routine"),
            (false, true) => Some("relayed"),
            (true, true) => Some("routine and relayed"),
        }
    }

    pub(super) fn add(&mut self, id: RecordId, record: &Record<'_>) {
        self.measure(id, record);
        self.earliest = self.earliest.into_iter().chain(shown_time(record)).min();
        let other = record.provenance;
        let Some(first) = &self.first else {
            (self.first, self.constant) = (Some(Provenance::clone(other)), COMPARED.to_vec());
            return;
        };
        self.constant.retain(|column| match column {
            RecordColumn::Direction => first.direction == other.direction,
            RecordColumn::Client => {
                (&first.client_id, first.host()) == (&other.client_id, other.host())
            }
            RecordColumn::Topic => first.topic == other.topic,
            _ => first.partition == other.partition,
        });
    }

    fn measure(&mut self, id: RecordId, record: &Record<'_>) {
        self.last = self.last.max(id);
        let provenance = record.provenance;
        let magnitude = |bytes: Option<&[u8]>| bytes.map_or(0, |it| digits(it.len() as u64));
        let sizes = [
            provenance.client_id.as_deref().map_or(0, str::len),
            provenance.topic.as_deref().map_or(0, str::len),
            provenance.partition.map_or(0, |index| digits(index.unsigned_abs().into())),
            record.offset.map_or(0, |offset| digits(offset.unsigned_abs())),
            record.age_ms().map_or(0, |ms| digits(ms.unsigned_abs()) + usize::from(ms < 0)),
            record.key.map_or(0, <[u8]>::len),
            magnitude(record.value),
            usize::from(record.headers.iter().next().is_some()),
            record.marks.names().map(str::len).sum(),
            record.outcome.map_or(0, |outcome| match outcome {
                Outcome::Acknowledged => 1,
                Outcome::Unacknowledged => 2,
                Outcome::Unknown => 3,
                Outcome::Failed(_) => 4,
            }),
        ];
        if !self.sampler.picks(MEASURED_RECORDS, sizes) {
            return;
        }
        let (row, widest) = (RecordRow::new(id, record), &mut self.widest);
        widest.time = widest.time.max(row.time);
        widest.partition = widest.partition.max(row.partition);
        widest.offset = widest.offset.max(row.offset);
        widest.age_ms =
            widest.age_ms.into_iter().chain(row.age_ms).max_by_key(|ms| ms.to_string().len());
        if row.direction.len() > widest.direction.len() {
            widest.direction = row.direction;
        }
        for (widest, text) in [
            (&mut widest.client_id, row.client_id.as_deref().unwrap_or_default()),
            (&mut widest.key, row.key.as_deref().unwrap_or("null")),
            (&mut widest.value, row.value.as_deref().unwrap_or("null")),
        ] {
            widen(widest.get_or_insert_default(), text);
        }
        if self.keys.len() < MEASURED_RECORDS {
            self.keys.extend(row.key);
        }
        let topics = [widest.topic.take(), row.topic];
        widest.topic = topics.into_iter().flatten().max_by_key(|topic| topic.width());
        widen(&mut widest.headers, &row.headers);
        widen(&mut widest.outcome, &row.outcome);
        // Only a later exchange tells whether a produced record was aborted.
        if record.outcome.is_some() {
            widen(&mut widest.outcome, "aborted, ok");
        }
        for (widest, own) in widest.interpreted_widths.iter_mut().zip(row.interpreted_widths) {
            *widest = own.max(*widest);
        }
    }
}
