//! Reads the elements of an array in a trial decode, resuming from a checkpoint where possible.

use super::{Stop, TrialWalker, Wrong};
use crate::protocol::decode::trial::{
    implausibility,
    mistake::{ContentEnd, Mistake},
    trace::Checkpoint,
};
use crate::protocol::schema::FieldPlan;

impl<'a> TrialWalker<'a> {
    pub(super) fn array(
        &mut self,
        plan: &'static FieldPlan,
        element: &'static FieldPlan,
        wrong: Wrong,
    ) -> Result<(), Stop> {
        let count = match wrong {
            Some((idx, Mistake::LengthMissing(ContentEnd::After(count)))) => {
                self.missing_length(idx, plan, self.cursor.at(), count);
                count
            }
            Some((idx, Mistake::LengthMissing(ContentEnd::Before(n_left)))) => {
                let (site, from) = (self.site, self.cursor.at());
                let mut count = 0;
                while count == 0 || self.cursor.left() > n_left {
                    self.element(plan, element)?;
                    count += 1;
                }
                self.site = site;
                self.missing_length(idx, plan, from, count);
                return Ok(());
            }
            _ => self.length(plan, wrong)?,
        };
        let array = self.n_decisions;
        let (first, mut previous) = self.resume(array)?;
        let was_repeated = self.is_repeated;
        self.is_repeated |= count > 1;
        for idx in first..count {
            if let Some(trace) = &mut self.trace {
                trace.note_checkpoint(Checkpoint {
                    array,
                    idx,
                    step: self.n_decisions,
                    at: self.cursor.at(),
                    previous_len: previous.len(),
                    scores: self.scores,
                });
            }
            let rest = self.cursor.rest();
            self.precedes_element = idx + 1 < count;
            let len = self.element(plan, element)?;
            let bytes = rest.get(..len).unwrap_or_default();
            self.score(0, implausibility::element(previous, bytes));
            previous = bytes;
        }
        self.is_repeated = was_repeated;
        Ok(())
    }

    /// Reads one element and returns its length.
    fn element(&mut self, array: &FieldPlan, plan: &'static FieldPlan) -> Result<usize, Stop> {
        let from = self.cursor.at();
        self.field(plan, array.node.name)?;
        match self.cursor.at() - from {
            // Stop rather than loop over a huge count.
            0 => Err(Stop::Invalid),
            len => Ok(len),
        }
    }

    /// Skips to the array's last checkpoint that the tolerances do not affect. Returns the index of
    /// the next element, and the bytes of the one before it.
    fn resume(&mut self, array: usize) -> Result<(usize, &'a [u8]), Stop> {
        let step = self.precedent.step;
        let checkpoints = if array <= step { self.precedent.checkpoints } else { &[] };
        let earlier = checkpoints.get(..checkpoints.partition_point(|found| found.step <= step));
        let mut inside =
            earlier.into_iter().flatten().rev().take_while(|found| found.step >= array);
        let Some(&checkpoint) = inside.find(|found| found.array == array) else {
            return Ok((0, &[]));
        };
        let skipped = self.take(checkpoint.at.saturating_sub(self.cursor.at()))?;
        self.n_skipped += skipped.len();
        self.n_decisions = checkpoint.step;
        self.scores = checkpoint.scores;
        let previous = skipped.get(skipped.len().saturating_sub(checkpoint.previous_len)..);
        Ok((checkpoint.idx, previous.unwrap_or_default()))
    }
}
