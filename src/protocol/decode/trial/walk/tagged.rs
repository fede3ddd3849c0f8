//! Reads the tagged fields at the end of a struct in a trial decode.

use super::{Stop, TrialWalker};
use crate::protocol::decode::trial::{
    correction, implausibility,
    mistake::{Mistake, Site},
    wording,
};
use crate::protocol::schema::{FieldPlan, StructPlan};
use crate::protocol::wire::{Edit, Span};

impl TrialWalker<'_> {
    /// Reads the end of a struct, applying any tolerated mistake.
    pub(super) fn tagged_fields(&mut self, plan: &'static StructPlan) -> Result<(), Stop> {
        match self.decide(Site::End(plan)) {
            Some((idx, Mistake::TagsMissing)) => {
                let span = self.here(0);
                self.record_use(idx, span, || wording::tags_missing(plan));
                self.correct(span, || Some(vec![0]));
                return Ok(());
            }
            Some((idx, Mistake::TagCount)) => {
                let span = self.here(1);
                let count = self.cursor.u8().map_err(|_| Stop::Truncated)?;
                if count != 0 {
                    self.record_use(idx, span, || wording::tag_count(plan, count));
                    self.correct(span, || Some(vec![0]));
                }
                return Ok(());
            }
            Some((idx, _)) if self.cursor.rest().first() == Some(&0) => {
                let span = self.here(1);
                self.record_use(idx, span, || wording::tags_extra(plan));
                self.correct(span, || Some(Vec::new()));
                self.take(1)?;
            }
            Some(_) => return Err(Stop::Invalid),
            None => {}
        }
        if !plan.flexible {
            return Ok(());
        }
        let mut lowest = 0;
        for _ in 0..self.uvarint()? {
            let tag = self.uvarint()?;
            if tag < lowest {
                return Err(Stop::Invalid);
            }
            lowest = tag.saturating_add(1);
            let from = self.cursor.at();
            let size = self.uvarint()? as usize;
            let span = self.cursor.since(from);
            match plan.tagged.iter().find(|&&(known, _)| known == tag) {
                Some((_, field)) => self.tagged_field(field, plan.name, size, span)?,
                None => {
                    self.take(size)?;
                    // Unknown tags come from future releases and are rare in malformed messages.
                    self.unusual += implausibility::IMPLAUSIBLE;
                }
            }
        }
        Ok(())
    }

    fn tagged_field(
        &mut self,
        field: &'static FieldPlan,
        owner: &str,
        size: usize,
        span: Span,
    ) -> Result<(), Stop> {
        let wrong = self.decide(Site::Field(field));
        let from = self.cursor.at();
        let n_edits = self.edits.as_ref().map_or(0, Vec::len);
        let wrong_length = wrong.filter(|(_, mistake)| matches!(mistake, Mistake::Byte { .. }));
        self.content(field, owner, wrong_length)?;
        let taken = self.cursor.at() - from;
        // Corrections inside the field change its size too.
        let inside = self.edits.as_ref().and_then(|edits| edits.get(n_edits..));
        let correct = Edit::len_after(inside.unwrap_or_default(), taken);
        if correct != size {
            self.correct(span, || Some(correction::uvarint(correct as u64)));
        }
        match wrong {
            Some((idx, Mistake::TagSize)) if taken != size => {
                self.record_use(idx, span, || wording::tag_size(field, size, taken));
                Ok(())
            }
            None | Some((_, Mistake::Byte { .. })) if taken == size => Ok(()),
            _ => Err(Stop::Invalid),
        }
    }
}
