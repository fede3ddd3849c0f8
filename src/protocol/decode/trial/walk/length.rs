//! Reads lengths and counts in a trial decode, applying any tolerated mistake.

use super::{Stop, TrialWalker, value::reversed};
use crate::protocol::decode::{
    limits,
    trial::{correction, implausibility, mistake::Mistake, trace::SuspectLength, wording},
};
use crate::protocol::schema::{FieldPlan, TypePlan};

impl TrialWalker<'_> {
    /// Reads a length or count. `fixed_width` is the width of its non-compact form.
    pub(super) fn length(
        &mut self,
        plan: &'static FieldPlan,
        fixed_width: usize,
        wrong: Option<(usize, Mistake)>,
    ) -> Result<usize, Stop> {
        if let Some((idx, Mistake::Byte(correct))) = wrong {
            return self.length_byte(plan, idx, correct);
        }
        let from = self.cursor.at();
        let mistake = wrong.map(|(_, mistake)| mistake);
        let width = match mistake {
            Some(Mistake::Fixed(0)) => Some(fixed_width),
            Some(Mistake::Fixed(width)) => Some(width),
            Some(Mistake::Narrow) => Some(2),
            Some(Mistake::Compact) => None,
            _ if plan.compact => None,
            _ => Some(fixed_width),
        };
        let (stored, is_compact) = match width {
            None => (i64::from(self.uvarint()?), true),
            Some(width) if mistake == Some(Mistake::Reversed) => {
                (reversed(self.int(width)?, width), false)
            }
            Some(width) => (self.int(width)?, false),
        };
        let plus_one = is_compact != (mistake == Some(Mistake::PlusOne));
        let declared = stored - i64::from(plus_one);
        let span = self.cursor.since(from);
        self.declared = Some(declared);
        if mistake.is_none() {
            self.note_suspect_length(plan, is_compact.then_some(span.len), stored, declared);
        }
        let length = match mistake {
            Some(Mistake::Off(by)) => {
                // A miscount is unlikely to yield null or more than the whole message.
                if declared < 0 || declared > self.cursor.end() as i64 {
                    self.unusual += implausibility::IMPLAUSIBLE;
                }
                declared + by
            }
            _ => declared,
        };
        if let Some(mistake) = mistake {
            let is_null_refused = mistake == Mistake::Null && length == -1;
            let correct = if is_null_refused { 0 } else { length };
            self.correct(span, || correction::length(plan, correct));
        }
        let length = match usize::try_from(length) {
            Ok(length) if length <= self.cursor.left() => length,
            // The message may be truncated inside the array.
            Ok(length)
                if matches!(plan.ty, TypePlan::Array(_))
                    && length <= limits::MAX_TRUNCATED_COUNT =>
            {
                self.excess_count_at.get_or_insert(from);
                length
            }
            Ok(_) => return Err(Stop::Truncated),
            Err(_) if length == -1 && plan.nullable => 0,
            Err(_) if length == -1 && mistake == Some(Mistake::Null) => {
                let idx = wrong.map_or(usize::MAX, |(idx, _)| idx);
                self.record_use(idx, span, || wording::null(plan, is_compact, fixed_width));
                self.declared = None;
                return Ok(0);
            }
            Err(_) => return Err(Stop::Invalid),
        };
        self.declared = None;
        // A length that reads the same in both byte orders is not a mistake.
        let has_no_effect =
            mistake == Some(Mistake::Reversed) && reversed(stored, fixed_width) == stored;
        if let Some((idx, mistake)) =
            wrong.filter(|&(_, mistake)| mistake != Mistake::Null && !has_no_effect)
        {
            self.record_use(idx, span, || {
                wording::length(plan, mistake, fixed_width, stored, declared)
            });
        }
        Ok(length)
    }

    /// Records the length in the trace if it is out of range or overlong. `compact` is the width of
    /// a compact length.
    fn note_suspect_length(
        &mut self,
        plan: &FieldPlan,
        compact: Option<usize>,
        stored: i64,
        declared: i64,
    ) {
        let null = if plan.nullable { -1 } else { 0 };
        let is_out_of_range = !(null..=self.cursor.left() as i64).contains(&declared);
        let is_overlong = compact.is_some_and(|n_bytes| {
            n_bytes > 1 && (is_out_of_range || stored >> (7 * (n_bytes - 1)) == 0)
        });
        let (step, at) = (self.n_decisions.saturating_sub(1), self.cursor.at());
        if let Some(trace) = self.trace.as_mut().filter(|_| is_out_of_range || is_overlong) {
            trace.note_suspect_length(SuspectLength {
                step,
                at,
                declared,
                is_overlong,
                is_out_of_range,
            });
        }
    }

    /// Reads a compact length as if it consisted of the single byte `correct`.
    fn length_byte(
        &mut self,
        plan: &'static FieldPlan,
        idx: usize,
        correct: u8,
    ) -> Result<usize, Stop> {
        let from = self.cursor;
        let declared = i64::from(self.uvarint()?) - 1;
        let n_bytes = self.cursor.at() - from.at();
        self.cursor = from;
        let span = self.here(1);
        self.take(1)?;
        let length = match usize::from(correct).checked_sub(1) {
            Some(length) if length <= self.cursor.left() => length,
            None if plan.nullable => 0,
            _ => return Err(Stop::Invalid),
        };
        self.record_use(idx, span, || wording::length_byte(plan, n_bytes, declared, correct));
        self.correct(span, || Some(vec![correct]));
        Ok(length)
    }
}
