//! Compares a ListOffsets response with its request. A search by time finds the first record at or
//! after that time, so an answer with an earlier timestamp is wrong.

use std::collections::HashMap;

use super::{NodeId, Tree};
use crate::protocol::event::{Code, FieldRef, Problem, Severity, Value};
use crate::protocol::schema::ApiKey;

const TIMESTAMP: &str = "Timestamp";

/// The name of a topic, and the index of one of its partitions.
type Partition<'t> = (&'t [u8], i64);

impl Tree {
    /// Warns of each answer in this response that is earlier than the time that `request` asks for.
    /// Calls `request` only if an answer has a timestamp.
    pub(crate) fn check_searched_offsets(&mut self, request: impl FnOnce() -> Option<Tree>) {
        if self.api() != Some(ApiKey::LIST_OFFSETS) || self.has_errors() || self.has_gaps() {
            return;
        }
        // A record in the oldest format has no timestamp, which is then -1.
        let has_record = |id| {
            self.integer(id, "ErrorCode") == Some(0)
                && self.integer(id, "Offset") >= Some(0)
                && self.integer(id, TIMESTAMP) >= Some(0)
        };
        let answers = Vec::from_iter(self.partitions().filter(|&(_, id)| has_record(id)));
        if answers.is_empty() {
            return;
        }
        let Some(request) = request().filter(|it| !it.has_errors() && !it.has_gaps()) else {
            return;
        };
        let asked: HashMap<Partition<'_>, NodeId> = request.partitions().collect();
        let early = Vec::from_iter(answers.into_iter().filter_map(|(partition, id)| {
            let wanted = request.integer(*asked.get(&partition)?, TIMESTAMP)?;
            let found = self.integer(id, TIMESTAMP).filter(|&found| found < wanted)?;
            Some((self.field(id, TIMESTAMP)?, found, wanted))
        }));
        for (id, found, wanted) in early {
            let problem = Problem {
                severity: Severity::Warning,
                code: Code::Inconsistent,
                span: self.span(id),
                place: FieldRef::Field(TIMESTAMP),
                message: format!(
                    "the timestamp is {found}, expected at least {wanted}: the request asks for \
                     the first record at or after that time"
                ),
            };
            self.contradict(id, "is earlier than the Timestamp of the request", problem);
        }
    }

    /// The partitions of a ListOffsets request or response, each with its struct.
    fn partitions(&self) -> impl Iterator<Item = (Partition<'_>, NodeId)> {
        self.nodes().filter_map(|id| {
            let index = self.integer(id, "PartitionIndex")?;
            let name = self.ancestors(id).find_map(|topic| self.field(topic, "Name"))?;
            Some(((self.raw_data(name)?, index), id))
        })
    }

    /// The value of the integer field `name` of the struct `id`.
    fn integer(&self, id: NodeId, name: &str) -> Option<i64> {
        match self.raw_value(self.field(id, name)?)? {
            Value::Int16(value) => Some(value.into()),
            Value::Int32(value) => Some(value.into()),
            Value::Int64(value) => Some(value),
            _ => None,
        }
    }
}
