//! Reads and scores leaf values in a trial decode.

use uuid::Uuid;

use super::{Stop, TrialWalker, Wrong};
use crate::protocol::decode::{
    limits,
    trial::{
        correction, implausibility,
        mistake::{ContentEnd, Mistake},
        trace::EmbeddedContent,
        wording,
    },
};
use crate::protocol::event::Section;
use crate::protocol::records::{
    Extent, MAGIC_AT, has_valid_checksum, looks_like_records, may_start_a_batch,
};
use crate::protocol::schema::{FieldPlan, TypePlan};

impl TrialWalker<'_> {
    pub(super) fn number(
        &mut self,
        plan: &'static FieldPlan,
        size: usize,
        wrong: Wrong,
    ) -> Result<(), Stop> {
        let from = self.cursor.at();
        let value = match wrong {
            Some((idx, Mistake::Width(width))) => {
                self.of_width(idx, width, size, || wording::width(plan, width, size))?
            }
            Some((idx, Mistake::Reversed)) => {
                let value = self.int(size)?;
                let reversed = reversed(value, size);
                let span = self.cursor.since(from);
                if reversed != value {
                    self.record_use(idx, span, || wording::reversed(plan, reversed));
                    self.correct(span, || correction::integer(reversed, size));
                }
                reversed
            }
            _ => self.int(size)?,
        };
        self.score(
            implausibility::number(&plan.node, size, value),
            implausibility::unusual(&plan.node, size, value),
        );
        Ok(())
    }

    /// Reads a length-prefixed string, or one without a length if that is tolerated.
    pub(super) fn text(&mut self, plan: &'static FieldPlan, wrong: Wrong) -> Result<(), Stop> {
        match wrong {
            Some((idx, Mistake::NulTerminated)) => {
                let len = memchr::memchr(0, self.cursor.rest()).filter(|&len| len > 0);
                let len = len.ok_or(Stop::Invalid)?;
                let span = self.here(len + 1);
                self.correct(self.here(0), || correction::length(plan, len as i64));
                self.string(plan, len)?;
                self.correct(self.here(1), || Some(Vec::new()));
                self.take(1)?;
                self.record_use(idx, span, || wording::nul_terminated(plan, len));
            }
            Some((idx, Mistake::LengthMissing(_))) => {
                let rest = self.cursor.rest();
                let len = rest.iter().take_while(|byte| matches!(byte, b' '..=b'~')).count();
                if len == 0 {
                    return Err(Stop::Invalid);
                }
                self.missing_length(idx, plan, self.cursor.at(), len);
                self.string(plan, len)?;
            }
            Some((idx, Mistake::ExtraNul)) => {
                let length = self.length(plan, None)?;
                self.string(plan, length)?;
                // Only non-empty strings are assumed to have a terminator.
                if length > 0 {
                    let span = self.here(1);
                    self.correct(span, || Some(Vec::new()));
                    match self.take(1)? {
                        [0] => self.record_use(idx, span, || wording::extra_nul(plan)),
                        _ => return Err(Stop::Invalid),
                    }
                }
            }
            _ => {
                let length = self.length(plan, wrong)?;
                self.string(plan, length)?;
            }
        }
        Ok(())
    }

    pub(super) fn string(&mut self, plan: &FieldPlan, length: usize) -> Result<(), Stop> {
        let bytes = self.take(length)?;
        match std::str::from_utf8(bytes) {
            Ok(text) => {
                let score = implausibility::text(&plan.node, text);
                let unusual = implausibility::unusual_text(&plan.node, text);
                self.score(score, unusual);
                self.scores.text += length;
                Ok(())
            }
            Err(_) => Err(Stop::Invalid),
        }
    }

    pub(super) fn float(&mut self) -> Result<(), Stop> {
        let value = self.cursor.f64().map_err(|_| Stop::Truncated)?;
        self.score(0, implausibility::float(value));
        Ok(())
    }

    /// Reads an integer of `size` bytes that was written with the wrong width.
    fn of_width(
        &mut self,
        idx: usize,
        width: usize,
        size: usize,
        text: impl FnOnce() -> String,
    ) -> Result<i64, Stop> {
        let from = self.cursor.at();
        let value = self.int(width)?;
        let span = self.cursor.since(from);
        self.record_use(idx, span, text);
        self.correct(span, || correction::integer(value, size));
        if width > size && !(-1 << (8 * size - 1)..1 << (8 * size)).contains(&value) {
            return Err(Stop::Invalid);
        }
        Ok(value)
    }

    pub(super) fn bool(&mut self, plan: &FieldPlan, wrong: Wrong) -> Result<(), Stop> {
        let value = match wrong {
            Some((idx, Mistake::Width(width))) => {
                self.of_width(idx, width, 1, || wording::wide_bool(plan, width))?
            }
            _ => self.int(1)?,
        };
        // Any other value suggests that the interpretation fits only by chance.
        match value {
            0 | 1 => Ok(()),
            _ => Err(Stop::Invalid),
        }
    }

    pub(super) fn id(&mut self, plan: &FieldPlan, wrong: Wrong) -> Result<(), Stop> {
        if let Some((idx, Mistake::UuidAsText)) = wrong {
            let (id, len) = uuid_as_text(self.cursor.rest()).ok_or(Stop::Invalid)?;
            let span = self.here(len);
            self.take(len)?;
            self.record_use(idx, span, || wording::uuid_as_text(plan));
            self.correct(span, || Some(id.as_bytes().to_vec()));
            return Ok(());
        }
        let id = self.cursor.array().map_err(|_| Stop::Truncated)?;
        self.score(0, implausibility::id(Uuid::from_bytes(id)));
        Ok(())
    }

    /// Reads the length of a records field, and skips to the intact batch that has this length.
    fn displaced_batch(&mut self, plan: &'static FieldPlan, idx: usize) -> Result<usize, Stop> {
        let len = self.length(plan, None)?;
        let rest = self.cursor.rest();
        let starts_batch = |&at: &usize| {
            let bytes = rest.get(at..at + len).unwrap_or_default();
            batch(bytes) == Some(len) && has_valid_checksum(bytes)
        };
        let n_extra = (1..=limits::MAX_EXTRA_BYTES).find(starts_batch).ok_or(Stop::Invalid)?;
        let span = self.here(n_extra);
        self.take(n_extra)?;
        self.record_use(idx, span, || wording::extra_before_batch(plan, n_extra));
        self.correct(span, || Some(Vec::new()));
        Ok(len)
    }

    pub(super) fn bytes(&mut self, plan: &'static FieldPlan, wrong: Wrong) -> Result<(), Stop> {
        let length = match wrong {
            Some((idx, Mistake::LengthMissing(end))) => {
                let length = match end {
                    ContentEnd::Before(n_left) => self.cursor.left().saturating_sub(n_left),
                    _ => implausibility::whole_entries_len(self.cursor.rest()),
                };
                if length == 0 {
                    return Err(Stop::Invalid);
                }
                self.missing_length(idx, plan, self.cursor.at(), length);
                length
            }
            Some((idx, Mistake::ExtraBeforeBatch)) => self.displaced_batch(plan, idx)?,
            _ => self.length(plan, wrong)?,
        };
        let from = self.cursor.at();
        let bytes = self.take(length)?;
        if matches!(plan.ty, TypePlan::Records) && length > 0 {
            match looks_like_records(bytes) {
                true => self.score(0, implausibility::records_end(&plan.node, bytes)),
                // A fetch can end inside the first offset, although zeros do so more often.
                false if may_start_a_batch(bytes) && plan.node.section == Section::Response => {
                    self.scores.implausibility += implausibility::IMPLAUSIBLE;
                }
                false => self.score(implausibility::IMPLAUSIBLE, 0),
            }
        }
        if let Some(inside) = plan.inside {
            self.score(0, implausibility::content(inside, bytes));
        }
        let span = self.cursor.since(from);
        if let Some(trace) = &mut self.trace {
            trace.note_content(EmbeddedContent { span, plan });
        }
        Ok(())
    }
}

/// Reverses the byte order of a `size`-byte integer.
pub(super) fn reversed(value: i64, size: usize) -> i64 {
    // The arithmetic shift preserves the sign.
    value.swap_bytes() >> (64 - 8 * size as u32)
}

/// The textual UUID at the start of `bytes`, and its length with a prefix of zero, one or two bytes.
fn uuid_as_text(bytes: &[u8]) -> Option<(Uuid, usize)> {
    const LEN: usize = 36;
    let lengths: [&[u8]; 4] = [&[LEN as u8 + 1], &[LEN as u8], &[0, LEN as u8], &[]];
    lengths.into_iter().find_map(|length| {
        let text = bytes.strip_prefix(length)?.get(..LEN)?;
        Some((Uuid::try_parse_ascii(text).ok()?, length.len() + LEN))
    })
}

/// The length of the record batch (magic 2) at the start of `bytes`, if it is complete.
fn batch(bytes: &[u8]) -> Option<usize> {
    match (bytes.get(MAGIC_AT), Extent::of(bytes)) {
        (Some(2), Extent::Whole(len)) if looks_like_records(bytes) => Some(len),
        _ => None,
    }
}
