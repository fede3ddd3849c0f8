//! Diagnoses bytes after the last field that belong to no field.

use super::{Case, Repair, Subject, cost};
use crate::protocol::decode::edit::Edit;
use crate::protocol::decode::{limits, trial::Ending};
use crate::protocol::event::n_bytes;
use crate::protocol::wire::{BufferId, Span};

impl Case<'_> {
    /// Checks for a complete, plausible message followed by one more integer or by zeros.
    pub(super) fn trailing_surplus(&self) -> Option<Repair> {
        let baseline = self.baseline.as_ref()?;
        let tail = self.bytes.get(baseline.at..)?;
        let is_zeros = tail.iter().all(|&byte| byte == 0);
        // Without one of these, a short message fits at the start of almost any bytes.
        let is_identified = self.has_correct_size()
            || baseline.text >= limits::MIN_TEXT_EVIDENCE
            || matches!(self.subject, Subject::Structure(_));
        // Non-zero bytes that cannot be one integer suggest that decoding ended early by mistake.
        let is_surplus = is_zeros || matches!(tail.len(), 1 | 2 | 4 | 8);
        if !(self.is_complete() && is_identified && is_surplus) {
            return None;
        }
        let (what, cost) = match is_zeros {
            true => (" (zeros)", cost::TRAILING_ZEROS),
            false => ("", cost::TRAILING_BYTES),
        };
        let len = n_bytes(tail.len() as u64);
        Some(
            Repair::new(
                Span::new(BufferId::FRAME, baseline.at, self.bytes.len()),
                format!(
                    "{len} of unexpected data{what} after the last field; the rest is a valid {} \
                 version {}",
                    self.expected?.body.name, self.version
                ),
                cost + baseline.penalty(),
            )
            .with_fixes([self.fix([Edit::surplus(baseline.at, tail)])]),
        )
    }

    /// Whether every field has a plausible value and only trailing bytes remain.
    pub(super) fn is_complete(&self) -> bool {
        self.baseline.as_ref().is_some_and(|baseline| {
            baseline.ending == Ending::Trailing && baseline.implausibility == 0
        })
    }
}
