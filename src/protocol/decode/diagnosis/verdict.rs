//! Turns the best readings into repairs, and decides how far the first can be trusted.
//!
//! Confidence is high if that reading is clearly cheaper than every reading with other values, has
//! few deviations and absurd values, and shows no sign of misalignment.

use super::{
    Case, Confidence, Doubt, Fault, Fix, Repair,
    changes::{Change, changes},
    faults::{clauses, faults, join_equivalents},
    openings::{Opening, SizePrefix},
    ranking::Found,
    wording,
};
use crate::protocol::decode::{
    costs::{
        CEILING, EQUIVALENCE_MARGIN, GUESS_CEILING, LISTING_MARGIN, MARGIN, MARGIN_PER_BIT, RARE,
    },
    edit::{Edit, EditEffect},
    form::Form,
    limits,
    search::{Budget, Deviation, Family, MisalignmentKind, Parse},
};
use crate::protocol::schema::{OtherFieldKind, TypePlan};

/// The most readings with the same values that are named beside the best one.
const MAX_EQUIVALENTS: usize = 2;

impl Case<'_> {
    /// The repairs for the likeliest readings, best first.
    pub(super) fn search(&self, budget: &mut Budget) -> Vec<Repair> {
        self.with_readings(budget, |found, is_budget_spent| self.repairs(found, is_budget_spent))
    }

    fn repairs(&self, mut found: Vec<Found<'_>>, is_budget_spent: bool) -> Vec<Repair> {
        let Some(((best, opening), others)) = found.split_first_mut() else {
            return Vec::new();
        };
        let (n_absurd, fault_bits) = (best.n_absurd(), best.fault_bits());
        let is_under = |(max_absurd, max_bits)| n_absurd <= max_absurd && fault_bits <= max_bits;
        // A whole reading with few deviations is reported even if many of its values are absurd.
        if !best.is_whole() || !is_under(GUESS_CEILING) && fault_bits > CEILING.1 / 2.0 {
            best.keep_established();
            return Vec::from_iter(self.partial_repair(best, opening, is_budget_spent));
        }
        let margin = margin(best);
        // If one plausible mistake of versions explains the bytes, two mistakes rival it only if they
        // are cheaper. More can be cheaper merely by reading opaque bytes as fields.
        let is_exact = best.is_version_mistake() && best.is_plausible();
        let close = others.iter().filter(|(other, _)| match other.n_mistakes() {
            2 if is_exact => best.lead_over(other) < 0.0,
            3.. if is_exact => false,
            _ => best.lead_over(other) < margin,
        });
        let (mut equivalents, rivals): (Vec<_>, Vec<_>) =
            close.partition(|(other, _)| best.agrees_with(other));
        equivalents.retain(|(other, _)| best.lead_over(other) <= EQUIVALENCE_MARGIN);
        let is_firm = is_under(CEILING) && !best.is_loose() && !best.may_split_number();
        equivalents.truncate(if is_firm { MAX_EQUIVALENTS } else { 0 });
        let Some(mut repair) = self.repair(best, opening, &equivalents) else {
            return Vec::new();
        };
        // A wrong size is a fact if the fields end with the bytes.
        let is_plausible = is_firm || fault_bits == 0.0;
        let misalignment = best.misalignment.filter(|_| fault_bits > 0.0);
        let doubtful_null = best.doubtful_null();
        let doubt = match misalignment.map(|it| it.kind) {
            Some(MisalignmentKind::RepeatedPartition) => Doubt::RepeatsPartition,
            Some(MisalignmentKind::Jump) => Doubt::ShiftsElements,
            None if !rivals.is_empty() || doubtful_null.is_some() => Doubt::Ambiguous,
            None if !is_plausible => Doubt::Implausible,
            None if is_budget_spent && fault_bits > 0.0 => Doubt::Unfinished,
            None => return vec![repair],
        };
        let divergences = rivals.iter().map(|(rival, _)| best.divergence(rival));
        let divergence = divergences.chain(misalignment.map(|it| it.at)).chain(doubtful_null).min();
        repair.doubt_at = divergence.filter(|_| is_plausible).unwrap_or(repair.span.at);
        let mut repairs = vec![repair.doubted(doubt)];
        // The user may recognise a reading that the costs do not favour.
        let mut listed = vec![&*best];
        for (other, opening) in others.iter().filter(|(it, _)| best.lead_over(it) < LISTING_MARGIN)
        {
            if repairs.len() <= limits::MAX_ALTERNATIVES
                && !listed.iter().any(|known| known.agrees_with(other))
                && let Some(repair) = self.repair(other, opening, &[])
                && repairs.iter().all(|known| known.message != repair.message)
            {
                listed.push(other);
                repairs.push(repair.doubted(Doubt::Ambiguous));
            }
        }
        repairs
    }

    /// Reports the faults of a reading that stops early, or else that the budget is spent.
    fn partial_repair(
        &self,
        reading: &Parse<'_>,
        opening: &Opening,
        is_budget_spent: bool,
    ) -> Option<Repair> {
        let end = reading.end();
        let conclusion = if is_budget_spent {
            format!("the search reached its limit, so the bytes from 0x{end:04x} on are unread")
        } else {
            format!("no reading explains the bytes from 0x{end:04x} on")
        };
        let repair =
            match reading.has_deviations().then(|| self.repair(reading, opening, &[])).flatten() {
                Some(repair) => repair.concluding(&conclusion),
                None if is_budget_spent => {
                    Repair::new(end..end, format!("a later field is wrong; {conclusion}"))
                }
                None => return None,
            };
        Some(Repair { confidence: Confidence::Low, ..repair })
    }

    /// The repair by `reading`; `None` if it has no fault.
    pub(super) fn repair(
        &self,
        reading: &Parse<'_>,
        opening: &Opening,
        equivalents: &[&Found<'_>],
    ) -> Option<Repair> {
        let (changes, plan) = (changes(reading), reading.layout.body);
        let mut faults = self.faults(reading, opening, &changes);
        let of_other =
            |(other, opening): &&Found<'_>| self.faults(other, opening, &self::changes(other));
        join_equivalents(plan, &mut faults, &Vec::from_iter(equivalents.iter().map(of_other)));
        // A wrong size moves no field, so the answer points at the first fault that does.
        let first = faults.iter().find(|fault| fault.span.at >= opening.interpretation.start);
        let span = first.or(faults.first())?.span;
        let conclusion = match opening.size {
            _ if reading.is_truncated() => {
                Some("otherwise the bytes are valid up to where they are truncated".to_owned())
            }
            SizePrefix::Wrong(size) if changes.is_empty() && size != self.bytes.len() as i64 => {
                Some("the last field ends at the last byte".to_owned())
            }
            _ if !changes.is_empty() && reading.is_other_version => {
                self.valid_versions(opening.interpretation)
            }
            _ => None,
        };
        let mut repair =
            Repair::new(span.at..span.end(), clauses(plan, faults.iter()).join("; and "));
        repair.fix = Some(self.fix_of(reading, opening, changes));
        repair.faults = faults;
        repair.contradiction = reading.unrequested().map(|made| {
            let name = reading.layout.slot(made.value_slot()).plan().map_or("", wording::name);
            Fault::new(made.start..made.end, format!("this {name} is not in the request"))
        });
        repair.cost = reading.cost as u32;
        Some(conclusion.iter().fold(repair, |repair, conclusion| repair.concluding(conclusion)))
    }

    fn faults(&self, reading: &Parse<'_>, opening: &Opening, changes: &[Change]) -> Vec<Fault> {
        let size = self.size_prefix(reading, opening, changes).fault(self.bytes.len());
        let key = opening.key_fault.iter().map(|(fault, _)| fault.clone());
        // The fault of a little-endian API key covers the other integers.
        let is_covered = |change: &Change| {
            opening.start.is_little_endian && change.made.family == Family::LittleEndian
        };
        let rest =
            if changes.iter().all(is_covered) { Vec::new() } else { faults(reading, changes) };
        size.into_iter().chain(key).chain(rest).collect()
    }

    /// The size prefix of `opening`, which is right after all if `reading` is truncated, ends with it or
    /// has that size once its `changes` restore missing bytes.
    fn size_prefix(
        &self,
        reading: &Parse<'_>,
        opening: &Opening,
        changes: &[Change],
    ) -> SizePrefix {
        let edits = Vec::from_iter(changes.iter().map(|change| change.edit.clone()));
        let restored_size = Edit::len_after(&edits, self.bytes.len()) as i64 - 4;
        let ends_with_size =
            reading.moves.last().map(|last| last.start) == opening.start.declared_end;
        match opening.size {
            SizePrefix::Wrong(_)
                if reading.is_truncated() || reading.is_whole() && ends_with_size =>
            {
                SizePrefix::Right
            }
            SizePrefix::Wrong(size)
                if size == restored_size && size > self.bytes.len() as i64 - 4 =>
            {
                SizePrefix::Right
            }
            size => size,
        }
    }

    fn fix_of(&self, reading: &Parse<'_>, opening: &Opening, changes: Vec<Change>) -> Fix {
        let (len, size) = (self.bytes.len(), self.size_prefix(reading, opening, &changes));
        let loss = self.loss(reading, size, &changes);
        let doubt = if reading.lacks_identity() {
            Some(Doubt::InventsValue)
        } else {
            (!changes.is_empty() && reading.contradicts_request())
                .then_some(Doubt::ContradictsRequest)
        };
        let key = opening.key_fault.iter().map(|(_, edit)| edit.clone());
        let mut edits = Vec::from_iter(key.chain(changes.into_iter().map(|change| change.edit)));
        if !reading.is_whole() {
            edits.push(Edit { effect: EditEffect::Unread, ..Edit::new(reading.end()..len, []) });
        }
        let new_size = Edit::len_after(&edits, len - opening.interpretation.start);
        let fix = Fix::of([size.edits(new_size), edits].concat());
        Fix {
            is_partial: !reading.is_whole() || reading.is_truncated(),
            is_sized: size != SizePrefix::NotExpected,
            doubt,
            loss,
            ..fix
        }
    }

    /// What the repair by `reading` would lose, even if the reading is right.
    fn loss(&self, reading: &Parse<'_>, size: SizePrefix, changes: &[Change]) -> Option<Doubt> {
        let slot = |change: &Change| reading.layout.slot(change.made.slot);
        let lacks_content = changes.iter().any(|change| {
            let is_content =
                |plan| matches!(plan, &TypePlan::Array(_) | &TypePlan::Uuid | &TypePlan::String);
            change.edit.effect == EditEffect::Placeholder
                && slot(change).plan().is_some_and(|plan| is_content(&plan.ty))
        });
        // This version has another place for the value: a tag, or a field that is missing.
        let drops_value = changes.iter().any(|change| match change.edit.effect {
            EditEffect::RemovesField(other, _) => {
                (lacks_content || matches!(other.kind, OtherFieldKind::TaggedHere(_)))
                    && self.bytes.get(change.edit.range.clone()) != Some(&slot(change).default.0)
            }
            _ => false,
        });
        // A length and the size prefix agree on bytes that are not there.
        let has_lost_bytes = changes.iter().any(|change| {
            let is_length = matches!(
                change.made.deviation,
                Some(Deviation::WrongPrefix(_) | Deviation::Encoded(_))
            );
            let plan = slot(change).plan().filter(|plan| is_length && plan.has_length());
            plan.and_then(|plan| Form::of(plan).read_at(self.bytes, change.made.start)).is_some_and(
                |(declared, _)| {
                    declared > change.number
                        && size
                            == SizePrefix::Wrong(
                                self.bytes.len() as i64 - 4 + declared - change.number,
                            )
                },
            )
        });
        drops_value.then_some(Doubt::RemovesData).or(has_lost_bytes.then_some(Doubt::LostBytes))
    }
}

/// The lead over readings with other values that `reading` needs for high confidence.
fn margin(reading: &Parse<'_>) -> f64 {
    MARGIN * (1 + reading.n_absurd()) as f64
        + (MARGIN_PER_BIT * (reading.fault_bits() - RARE)).clamp(0.0, MARGIN)
}
