//! What the records of a list have in common.

use super::{row::shown_time, sort::RecordColumn};
use crate::source::record_scan::{Provenance, Record};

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
    first: Option<Provenance>,
}

impl Overview {
    pub(super) fn add(&mut self, record: &Record<'_>) {
        self.earliest = self.earliest.into_iter().chain(shown_time(record)).min();
        let other = record.provenance;
        let Some(first) = &self.first else {
            (self.first, self.constant) = (Some(Provenance::clone(other)), COMPARED.to_vec());
            return;
        };
        self.constant.retain(|column| match column {
            RecordColumn::Direction => first.direction == other.direction,
            RecordColumn::Client => first.client_id == other.client_id,
            RecordColumn::Topic => first.topic == other.topic,
            _ => first.partition == other.partition,
        });
    }
}
