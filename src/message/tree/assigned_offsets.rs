//! The offsets that a broker gave the records of a Produce request, which only its response states.

use std::ops::Range;

use super::{NodeId, Tree};
use crate::protocol::event::Role;

/// The base offset that the batches of one partition were given.
#[derive(Clone, Debug)]
pub(crate) struct AssignedOffset {
    /// Where the batches are in the frame.
    pub records: Range<usize>,
    pub base_offset: i64,
}

impl Tree {
    pub(crate) fn set_assigned_offsets(&mut self, offsets: Vec<AssignedOffset>) {
        self.assigned_offsets = offsets;
    }

    /// The offset that `record` was given. A broker numbers the records consecutively, whatever offsets
    /// they were sent with. Those of a second batch, which only old versions allow, are not counted.
    pub(crate) fn assigned_offset(&self, record: NodeId) -> Option<i64> {
        let mut outermost = record;
        for outer in self.ancestors(record) {
            let node = self.node(outer)?;
            if matches!(node.role, Role::Batch | Role::Message) {
                if node.index != Some(0) {
                    return None;
                }
                outermost = outer;
            }
        }
        let at = self.span(outermost).at;
        let assigned = self.assigned_offsets.iter().find(|it| it.records.contains(&at))?;
        assigned.base_offset.checked_add(self.node(record)?.index?.into())
    }
}
