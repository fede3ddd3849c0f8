//! Reads the fields of a struct in a trial decode, which may be missing, added or moved.

use super::{Stop, TrialWalker, Wrong};
use crate::protocol::decode::edit::{Edit, EditEffect, EditSite};
use crate::protocol::decode::trial::{
    mistake::Mistake,
    scope::{Scope, Site},
    trace::Scores,
    wording,
};
use crate::protocol::encode::default_bytes;
use crate::protocol::schema::{FieldPlan, OtherField, OtherFieldKind, StructPlan, TypePlan};

impl TrialWalker<'_> {
    pub(super) fn structure(&mut self, plan: &'static StructPlan) -> Result<(), Stop> {
        let precedes_element = std::mem::take(&mut self.precedes_element);
        let mut rest = &*plan.fields;
        while let Some((field, later)) = rest.split_first() {
            self.added_fields(Site::Field(field))?;
            let n_read = match self.decide(Site::Field(field), later.len()) {
                Some((idx, Mistake::Late(n))) => self.rotated(idx, plan, rest.get(..=n), 1)?,
                Some((idx, Mistake::Early(n))) => self.rotated(idx, plan, rest.get(..=n), n)?,
                wrong => {
                    self.content(field, plan.name, wrong)?;
                    1
                }
            };
            rest = rest.get(n_read..).unwrap_or_default();
        }
        self.added_fields(Site::End(plan))?;
        self.tagged_fields(plan, precedes_element)
    }

    pub(super) fn field(&mut self, plan: &'static FieldPlan, owner: &str) -> Result<(), Stop> {
        let wrong = self.decide(Site::Field(plan), 0);
        self.content(plan, owner, wrong)
    }

    /// Reads the tolerated fields that the plan does not have before `site`.
    fn added_fields(&mut self, site: Site) -> Result<(), Stop> {
        for (idx, tolerance) in self.tolerances.iter().enumerate() {
            if let Mistake::Added(other) = tolerance.mistake
                && tolerance.scope == Scope::Site(site)
                && !matches!(other.kind, OtherFieldKind::Tagged(_))
            {
                self.added_field(idx, other, self.cursor.at())?;
            }
        }
        Ok(())
    }

    /// Reads the value of `other`, and removes everything from offset `from` to its end.
    pub(super) fn added_field(
        &mut self,
        idx: usize,
        other: &'static OtherField,
        from: usize,
    ) -> Result<(), Stop> {
        let (mut value, n_edits, message) = (self.cursor, self.n_edits(), self.message);
        self.field(&other.plan, other.owner.name)?;
        let is_padding = !other.owner.flexible && value.rest().iter().all(|&byte| byte == 0);
        let value = value.take(self.cursor.at() - value.at()).unwrap_or_default();
        let span = self.cursor.since(from);
        self.site = Some(Site::Field(&other.plan));
        self.record_use(idx, span, || wording::added(message, other));
        if let Some(Some(applied)) = self.applied.get_mut(idx) {
            applied.is_padding = is_padding && applied.n_occurrences == 1;
        }
        if let Some(edits) = self.edits_mut() {
            edits.truncate(n_edits);
        }
        self.add_edit(|| {
            let effect = match other.kind {
                // Kafka omits a tagged field that has its default value.
                OtherFieldKind::TaggedHere(_) if default_bytes(message, &other.plan)? != value => {
                    EditEffect::RemovesData
                }
                _ => EditEffect::RemovesField(other, wording::assignment(&other.plan, value)),
            };
            let next = other.owner.fields.get(other.n_before);
            let next = next.filter(|_| !matches!(other.kind, OtherFieldKind::Tagged(_)));
            let site = next.map_or(EditSite::End(other.owner.name), EditSite::from);
            Some(Edit { effect, site, ..Edit::new(from..span.end(), []) })
        });
        Ok(())
    }

    /// Reads `fields`, of which the first `n_delayed` were written last, and returns their number.
    fn rotated(
        &mut self,
        idx: usize,
        owner: &StructPlan,
        fields: Option<&'static [FieldPlan]>,
        n_delayed: usize,
    ) -> Result<usize, Stop> {
        let fields = fields.ok_or(Stop::Invalid)?;
        let (delayed, advanced) = fields.split_at_checked(n_delayed).ok_or(Stop::Invalid)?;
        let (site, from, rest) = (self.site, self.cursor.at(), self.cursor.rest());
        for field in advanced {
            self.field(field, owner.name)?;
        }
        let front = self.cursor.since(from);
        for (field_idx, field) in delayed.iter().enumerate() {
            match field_idx {
                // Its decision was made before the move.
                0 => self.content(field, owner.name, None)?,
                _ => self.field(field, owner.name)?,
            }
        }
        // Of two swapped fields, a number is the one that moved.
        let is_delayed =
            advanced.len() > 1 || matches!(delayed, [only] if only.int_size().is_some());
        let span = if is_delayed { self.cursor.since(front.end()) } else { front };
        self.site = site;
        self.record_use(idx, span, || match is_delayed {
            true => wording::late(owner, delayed, advanced),
            false => wording::early(delayed, advanced),
        });
        let moved = rest.get(span.at - from..span.end() - from).unwrap_or_default();
        let to = if is_delayed { from } else { self.cursor.at() };
        for edit in Edit::moving(moved, span.at, to) {
            self.add_edit(|| Some(edit));
        }
        Ok(fields.len())
    }

    pub(super) fn content(
        &mut self,
        plan: &'static FieldPlan,
        owner: &str,
        wrong: Wrong,
    ) -> Result<(), Stop> {
        let Scores { implausibility, unusual, .. } = self.scores;
        if self.precedent.max_penalty.is_some_and(|max| implausibility + unusual > max) {
            return Err(Stop::Invalid);
        }
        let message = self.message;
        match wrong {
            Some((idx, Mistake::FieldMissing)) => {
                self.missing(idx, plan, || wording::field_missing(plan, owner));
            }
            Some((idx, Mistake::VersionFieldMissing)) => {
                self.missing(idx, plan, || wording::unique_name(message, plan, owner));
            }
            Some((idx, Mistake::RestMissing)) => {
                self.ended_by = Some(idx);
                self.missing(idx, plan, || wording::rest_missing(plan));
            }
            Some((idx, Mistake::Extra(len))) => {
                self.extra(idx, len, || wording::extra(plan, len))?;
                self.value(plan, None)?;
            }
            _ => self.value(plan, wrong)?,
        }
        Ok(())
    }

    fn missing(&mut self, idx: usize, plan: &'static FieldPlan, text: impl FnOnce() -> String) {
        let (span, message) = (self.here(0), self.message);
        self.record_use(idx, span, text);
        self.add_edit(|| {
            Some(Edit::placeholder(span.at, default_bytes(message, plan)?).at_site(plan))
        });
    }

    /// Skips `len` unexpected bytes.
    pub(super) fn extra(
        &mut self,
        idx: usize,
        len: usize,
        text: impl FnOnce() -> String,
    ) -> Result<(), Stop> {
        let span = self.here(len);
        let bytes = self.take(len)?;
        self.record_use(idx, span, text);
        self.add_edit(|| Some(Edit::surplus(span.at, bytes)));
        Ok(())
    }

    fn value(&mut self, plan: &'static FieldPlan, wrong: Wrong) -> Result<(), Stop> {
        if let Some(size) = plan.int_size() {
            return self.number(plan, size, wrong);
        }
        match &plan.ty {
            TypePlan::Bool => self.bool(plan, wrong),
            TypePlan::Float64 => self.float(),
            TypePlan::Uuid => self.id(plan, wrong),
            TypePlan::String => self.text(plan, wrong),
            TypePlan::Struct(structure) => match !plan.nullable || self.is_present(plan, wrong)? {
                true => self.structure(structure),
                false => Ok(()),
            },
            TypePlan::Array(element) => self.array(plan, element, wrong),
            _ => self.bytes(plan, wrong),
        }
    }

    /// Reads the presence byte of a nullable struct.
    fn is_present(&mut self, plan: &FieldPlan, wrong: Wrong) -> Result<bool, Stop> {
        if let Some((idx, Mistake::PresenceMissing)) = wrong {
            let span = self.here(0);
            self.record_use(idx, span, || wording::presence_missing(plan));
            self.correct(span, || Some(vec![1]));
            return Ok(true);
        }
        let span = self.here(1);
        match (self.int(1)?, wrong) {
            (1, _) => Ok(true),
            (marker, _) if marker == i64::from(plan.null_marker()) => Ok(false),
            (0, Some((idx, Mistake::NullMarker))) => {
                self.record_use(idx, span, || wording::null_struct(plan));
                self.correct(span, || Some(vec![0xff]));
                Ok(false)
            }
            _ => Err(Stop::Invalid),
        }
    }
}
