//! Reads lengths and counts in a trial decode, applying any tolerated mistake.

use super::{Stop, TrialWalker, value::reversed};
use crate::protocol::decode::{
    limits,
    trial::{
        correction, implausibility, length_prefix::LengthPrefix, mistake::Mistake,
        trace::SuspectLength, wording,
    },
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
        let wrong = match wrong {
            Some((idx, Mistake::Byte { idx: byte_idx, correct })) => {
                return self.length_byte(plan, idx, byte_idx, correct);
            }
            Some((_, Mistake::PlusOne)) if self.is_legal_zero(plan) => None,
            wrong => wrong,
        };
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
            self.note_suspect_length(plan, declared);
        }
        let length = match mistake {
            Some(Mistake::Off(by)) => {
                self.score_miscount(declared);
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

    /// Whether the next length is stored as 0 in a nullable field. That is null or empty, and
    /// correcting it by one would only turn it into the other.
    fn is_legal_zero(&self, plan: &FieldPlan) -> bool {
        let zero = if plan.compact { -1 } else { 0 };
        plan.nullable
            && LengthPrefix::read(plan, self.cursor.rest())
                .is_some_and(|prefix| prefix.length == zero)
    }

    /// A miscount is unlikely to yield null or more than the whole message.
    fn score_miscount(&mut self, declared: i64) {
        if declared < 0 || declared > self.cursor.end() as i64 {
            self.unusual += implausibility::IMPLAUSIBLE;
        }
    }

    /// Records the length in the trace if it is out of range.
    fn note_suspect_length(&mut self, plan: &FieldPlan, declared: i64) {
        let null = if plan.nullable { -1 } else { 0 };
        let is_out_of_range = !(null..=self.cursor.left() as i64).contains(&declared);
        let (step, at) = (self.n_decisions.saturating_sub(1), self.cursor.at());
        if let Some(trace) = self.trace.as_mut().filter(|_| is_out_of_range) {
            trace.note_suspect_length(SuspectLength { step, at, declared });
        }
    }

    /// Reads a length as if its byte `byte_idx` were `byte`, for tolerance `idx`.
    fn length_byte(
        &mut self,
        plan: &'static FieldPlan,
        idx: usize,
        byte_idx: usize,
        byte: u8,
    ) -> Result<usize, Stop> {
        let rest = self.cursor.rest();
        let stored = LengthPrefix::read(plan, rest);
        let correct = LengthPrefix::read_with(plan, rest, byte_idx, byte).ok_or(Stop::Invalid)?;
        if let Some(stored) = stored.filter(|stored| stored.width == correct.width) {
            self.score_miscount(stored.length);
        }
        let span = self.here(correct.width);
        self.take(correct.width)?;
        self.record_use(idx, span, || wording::length_byte(plan, stored, correct, byte));
        self.correct(span, || correction::length(plan, correct.length));
        Ok(usize::try_from(correct.length).unwrap_or(0))
    }
}
