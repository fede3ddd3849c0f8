//! Reads the tagged fields at the end of a struct in a trial decode.

use super::{Stop, TrialWalker};
use crate::protocol::decode::edit::Edit;
use crate::protocol::decode::trial::{
    correction, implausibility, mistake::Mistake, scope::Site, wording,
};
use crate::protocol::schema::{FieldPlan, OtherField, StructPlan};

impl TrialWalker<'_> {
    /// Reads the end of a struct, applying any tolerated mistake.
    pub(super) fn tagged_fields(
        &mut self,
        plan: &'static StructPlan,
        precedes_element: bool,
    ) -> Result<(), Stop> {
        match self.decide(Site::End(plan), 0) {
            Some((_, Mistake::TagsMissing)) if !plan.flexible => {}
            Some((_, Mistake::TagsAfterLoop)) if !precedes_element => {}
            Some((idx, mistake @ (Mistake::TagsMissing | Mistake::TagsAfterLoop))) => {
                let span = self.here(0);
                self.record_use(idx, span, || match mistake {
                    Mistake::TagsAfterLoop => wording::tags_after_loop(plan),
                    _ => wording::tags_missing(plan),
                });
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
            Some((idx, Mistake::TagCountWidth(width))) => {
                let span = self.here(width);
                self.record_use(idx, span, || wording::tag_count_width(plan, width));
                self.correct(span, || Some(vec![0]));
                return if self.int(width)? == 0 { Ok(()) } else { Err(Stop::Invalid) };
            }
            Some((idx, Mistake::Extra(len))) => {
                self.extra(idx, len, || wording::extra_at_end(plan, len))?;
            }
            Some((idx, Mistake::TagsExtra)) if self.cursor.rest().first() == Some(&0) => {
                self.extra(idx, 1, || wording::tags_extra(plan))?;
            }
            Some(_) => return Err(Stop::Invalid),
            None => {}
        }
        if plan.flexible { self.tags(plan) } else { Ok(()) }
    }

    fn tags(&mut self, plan: &'static StructPlan) -> Result<(), Stop> {
        let from = self.cursor.at();
        let count = self.uvarint()?;
        let count_span = self.cursor.since(from);
        let (mut lowest, mut n_removed) = (0, 0);
        for _ in 0..count {
            let from = self.cursor.at();
            let tag = self.uvarint()?;
            if tag < lowest {
                return Err(Stop::Invalid);
            }
            lowest = tag.saturating_add(1);
            if let Some(field) = plan.tagged_field(tag) {
                self.tagged_field(field, plan.name)?;
            } else if let Some(other) = self.message.tag_of_other_version(plan, tag) {
                self.tag_of_other_version(other, from)?;
                n_removed += 1;
            } else {
                let size = self.uvarint()?;
                self.take(size as usize)?;
                // Unknown tags come from future releases and are rare in malformed messages.
                self.score(0, implausibility::IMPLAUSIBLE);
            }
        }
        if n_removed > 0 {
            let count = correction::uvarint((count - n_removed).into());
            self.add_edit(|| Some(Edit::new(from..count_span.end(), count).consequence_if(true)));
        }
        Ok(())
    }

    /// Reads the size and content of a tagged field.
    fn tagged_field(&mut self, field: &'static FieldPlan, owner: &str) -> Result<(), Stop> {
        let before = self.cursor;
        let size = self.uvarint().map(|size| size as usize);
        let wrong = self.decide(Site::Field(field), 0);
        let size = match wrong {
            Some((_, Mistake::TagSizeMissing)) => {
                self.cursor = before;
                None
            }
            _ => Some(size?),
        };
        let span = self.cursor.since(before.at());
        let in_size = wrong
            .filter(|(_, mistake)| matches!(mistake, Mistake::TagSize | Mistake::TagSizeMissing));
        let n_edits = self.n_edits();
        self.content(field, owner, wrong.filter(|_| in_size.is_none()))?;
        let taken = self.cursor.at() - span.end();
        // Corrections inside the field change its size too.
        let inside = self.edits_mut().and_then(|edits| edits.get(n_edits..));
        let correct = Edit::len_after(inside.unwrap_or_default(), taken);
        if size != Some(correct) {
            let edit = Edit::new(span.at..span.end(), correction::uvarint(correct as u64));
            self.add_edit(|| Some(edit.consequence_if(size == Some(taken))));
        }
        match in_size {
            _ if size == Some(taken) => Ok(()),
            Some((idx, _)) => {
                self.site = Some(Site::Field(field));
                self.record_use(idx, span, || wording::tag_size(field, size, taken));
                Ok(())
            }
            None => Err(Stop::Invalid),
        }
    }

    /// Reads the size and content of a tagged field that starts at `from`, if it is tolerated.
    fn tag_of_other_version(
        &mut self,
        other: &'static OtherField,
        from: usize,
    ) -> Result<(), Stop> {
        let mut mistakes = self.tolerances.iter().map(|tolerance| tolerance.mistake);
        let idx = mistakes.position(|mistake| mistake == Mistake::Added(other));
        let size = self.uvarint()? as usize;
        let end = self.cursor.at() + size;
        self.added_field(idx.ok_or(Stop::Invalid)?, other, from)?;
        if self.cursor.at() == end { Ok(()) } else { Err(Stop::Invalid) }
    }
}
