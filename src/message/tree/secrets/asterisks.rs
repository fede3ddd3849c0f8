//! Tells whether the message of a tree is malformed only because an export has masked it.

use std::{iter, ops::Range};

use super::{Log, NodeId, Tree};
use crate::message::tree::NodeProblem;
use crate::protocol::event::{Code, Problem, Role, Severity};
use crate::protocol::wire::{BufferId, Span, asterisks};

/// The length of `{"properties":{`, from which an export masks the rest of a malformed batch.
const MIN_RUN_IN_BATCH: usize = 15;

impl Tree {
    /// Whether there is an error, and a field that cannot be decoded starts in a run of asterisks. Records
    /// often have some, as in a card number, so there the run must reach the end of its batch, and be long
    /// or follow a gap.
    pub(crate) fn fails_at_asterisks(&self) -> bool {
        let is_error = |it: &&Problem| it.severity == Severity::Error && it.code != Code::Checksum;
        let errors = || self.decoding_problems().map(|found| &found.problem).filter(is_error);
        let (Some(frame), Some(_)) = (self.buffers.first(), errors().next()) else {
            return false;
        };
        let batches = self.entries.iter().filter(|entry| {
            matches!(entry.node.role, Role::Batch | Role::Message)
                && entry.span.buffer == BufferId::FRAME
        });
        let batches = Vec::from_iter(batches.map(|entry| entry.span));
        let mut runs = Vec::from_iter(asterisks::runs(&frame.raw_bytes));
        runs.retain(|run| {
            let batch = batches.get(batches.partition_point(|batch| batch.end() <= run.start));
            let may_be_mask = run.len() >= MIN_RUN_IN_BATCH
                || self.gap_at(BufferId::FRAME, run.start.saturating_sub(1)).is_some();
            batch.is_none_or(|batch| run.start < batch.at || run.end >= batch.end() && may_be_mask)
        });
        let is_in_run = |span: Span| {
            // A field that is missing at the end follows the last byte.
            let at = span.at.min(frame.len().saturating_sub(1));
            let run = runs.get(runs.partition_point(|run| run.end <= at));
            span.buffer == BufferId::FRAME && run.is_some_and(|run| run.start <= at)
        };
        let undecoded = self.entries.iter().filter(|entry| entry.node.role == Role::Undecoded);
        errors().map(|it| it.span).chain(undecoded.map(|entry| entry.span)).any(is_in_run)
    }

    /// The runs of asterisks in which records of the metadata log fail and end, in order. An export masks
    /// the undecoded bytes of such a record, which can be too few for [`asterisks::runs`].
    pub(crate) fn metadata_masks(&self) -> Vec<Range<usize>> {
        let errors = self.decoding_problems().filter(|it| it.problem.severity == Severity::Error);
        let masks = errors.filter_map(|NodeProblem { problem, node }| {
            let is_record = |&id: &NodeId| self.node(id).is_some_and(|it| it.role == Role::Record);
            let record = iter::once(*node).chain(self.ancestors(*node)).find(is_record)?;
            let span = self.span(record);
            let len = self.raw_bytes(span).iter().rev().take_while(|&&byte| byte == b'*').count();
            let run = span.end() - len..span.end();
            let is_mask = span.buffer == BufferId::FRAME
                && len > 0
                && problem.span.at >= run.start
                && Log::at(self, record) == Log::Metadata;
            is_mask.then_some(run)
        });
        masks.collect()
    }

    /// Reports the sorted `masks`, which were decoded like gaps, and names their leaves.
    pub(crate) fn set_masks(&mut self, masks: &[Range<usize>]) {
        let Some(first) = masks.first() else {
            return;
        };
        for entry in self.entries.iter_mut().filter(|it| it.node.role == Role::NotCaptured) {
            let mask = masks.get(masks.partition_point(|mask| mask.end <= entry.span.at));
            if mask.is_some_and(|mask| mask.start <= entry.span.at) {
                entry.node.name = "masked";
                entry.node.about = "asterisks in place of the sender's bytes";
            }
        }
        self.add_problem(Problem::masked(Span::new(BufferId::FRAME, first.start, first.end)));
    }
}
