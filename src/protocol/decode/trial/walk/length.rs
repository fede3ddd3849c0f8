//! Reads lengths and counts in a trial decode, applying any tolerated mistake.

use super::{Stop, TrialWalker, Wrong, value::reversed};
use crate::protocol::decode::{
    limits,
    trial::{
        correction, implausibility,
        length_prefix::LengthPrefix,
        mistake::{Mistake, TextUnit},
        trace::SuspectLength,
        wording,
    },
};
use crate::protocol::schema::{FieldPlan, TypePlan};
use crate::protocol::wire::Span;

impl TrialWalker<'_> {
    /// Reads a length or count.
    pub(super) fn length(&mut self, plan: &'static FieldPlan, wrong: Wrong) -> Result<usize, Stop> {
        let fixed_width = plan.fixed_length().ok_or(Stop::Invalid)?;
        let wrong = match wrong {
            Some((idx, Mistake::Byte { idx: byte_idx, correct })) => {
                return self.length_byte(plan, idx, byte_idx, correct);
            }
            Some((idx, Mistake::NullMarker)) if self.wrong_null(plan, idx) => return Ok(0),
            Some((_, Mistake::NullMarker)) => None,
            Some((_, Mistake::PlusOne | Mistake::Zigzag)) if self.is_legal_zero(plan) => None,
            wrong => wrong,
        };
        let from = self.cursor.at();
        let mistake = wrong.map(|(_, mistake)| mistake);
        let width = match mistake {
            Some(Mistake::Fixed(0)) => Some(fixed_width),
            Some(Mistake::Fixed(width)) => Some(width),
            Some(Mistake::Compact) => None,
            _ if plan.compact => None,
            _ => Some(fixed_width),
        };
        let (stored, is_compact) = match width {
            None if mistake == Some(Mistake::Zigzag) => {
                (i64::from(self.cursor.varint().map_err(|_| Stop::Invalid)?), true)
            }
            None => (i64::from(self.uvarint()?), true),
            Some(width) if mistake == Some(Mistake::Reversed) => {
                (reversed(self.int(width)?, width), false)
            }
            Some(width) => (self.int(width)?, false),
        };
        let plus_one = is_compact != (mistake == Some(Mistake::PlusOne));
        let declared = stored.saturating_sub(plus_one.into());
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
            Some(Mistake::Characters(unit)) if declared > 0 => {
                utf8_len(self.cursor.rest(), declared as usize, unit).ok_or(Stop::Invalid)? as i64
            }
            _ => declared,
        };
        let wrong = wrong.filter(|&(_, mistake)| match mistake {
            Mistake::Null => length == -1,
            Mistake::Characters(_) => length != declared,
            // A length that reads the same in both byte orders is not a mistake.
            Mistake::Reversed => reversed(stored, fixed_width) != stored,
            _ => true,
        });
        let correct = length;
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
            Err(_) if length == -1 && mistake == Some(Mistake::Null) => 0,
            Err(_) => return Err(Stop::Invalid),
        };
        self.declared = None;
        match wrong {
            Some((idx, Mistake::Null)) => {
                self.record_use(idx, span, || wording::null(plan, is_compact, fixed_width));
                self.correct(span, || correction::length(plan, 0));
            }
            Some((idx, mistake)) => {
                self.record_use(idx, span, || {
                    wording::length(plan, mistake, stored, declared, correct)
                });
                self.correct(span, || correction::length(plan, correct));
            }
            None => {}
        }
        Ok(length)
    }

    /// Records that `length` is missing at offset `at`.
    pub(super) fn missing_length(
        &mut self,
        idx: usize,
        plan: &FieldPlan,
        at: usize,
        length: usize,
    ) {
        let span = Span { at, ..self.here(0) };
        // An empty span would say that the whole field is missing.
        let has_own_length = matches!(plan.ty, TypePlan::String | TypePlan::Bytes);
        let blamed = if has_own_length { Span { len: length, ..span } } else { span };
        self.record_use(idx, blamed, || wording::length_missing(plan, length));
        self.correct(span, || correction::length(plan, length as i64));
    }

    /// Reads a compact null that was written as -1 (a varint, an integer of the field's non-compact
    /// width, or one byte), or that fills the placeholder of a count. Returns whether there was one.
    fn wrong_null(&mut self, plan: &FieldPlan, idx: usize) -> bool {
        const VARINT: &[u8] = &[0xff, 0xff, 0xff, 0xff, 0x0f];
        const PLACEHOLDER: &[u8] = &[0; 4];
        let widths = [VARINT.len(), plan.fixed_length().unwrap_or(1), 1];
        let negative = widths.into_iter().filter_map(|width| VARINT.get(..width));
        let mut forms =
            negative.chain(matches!(plan.ty, TypePlan::Array(_)).then_some(PLACEHOLDER));
        let Some(form) = forms.find(|form| self.cursor.rest().starts_with(form)) else {
            return false;
        };
        let span = self.here(form.len());
        self.record_use(idx, span, || match form {
            PLACEHOLDER => wording::zero_count(plan),
            _ => wording::negative_null(plan),
        });
        self.correct(span, || Some(vec![0]));
        self.take(form.len()).is_ok()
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
            self.scores.unusual += implausibility::IMPLAUSIBLE;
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

/// The length in bytes of the first `n` units of the UTF-8 text at the start of `bytes`.
fn utf8_len(bytes: &[u8], n: usize, unit: TextUnit) -> Option<usize> {
    let window = bytes.get(..n.saturating_mul(4)).unwrap_or(bytes);
    let mut n_units = 0;
    for (at, c) in window.utf8_chunks().next()?.valid().char_indices() {
        n_units += match unit {
            TextUnit::CodePoints => 1,
            TextUnit::Utf16 => c.len_utf16(),
        };
        if n_units == n {
            return Some(at + c.len_utf8());
        }
    }
    None
}
