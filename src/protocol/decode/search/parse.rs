//! A result of the search, and how it compares with others and with the request.

use std::collections::BTreeMap;

use super::{
    anchors::is_identity,
    deviation::{Class, Deviation, Family},
    elements::{Misalignment, misalignment},
    layout::{DONE, Layout, Part, SlotId, SlotKind},
    step::{Datum, Move, Step, StepId},
    values::Input,
};
use crate::protocol::decode::costs::{self, COMMON, UNUSUAL};
use crate::protocol::event::Role;
use crate::protocol::schema::{FieldPlan, Quantity, TypePlan};

/// One way to read the bytes, or their start. The best become the readings of a message.
#[derive(Clone)]
pub(in crate::protocol::decode) struct Parse<'a> {
    pub input: &'a Input<'a>,
    pub layout: &'a Layout,
    /// The index of its start.
    pub origin: usize,
    pub moves: Vec<Move>,
    /// In bits, including those of any bytes that it leaves unread.
    pub cost: f64,
    /// The part of `cost` that does not grow with the number of elements.
    fixed_cost: f64,
    /// How often it has each deviation at each slot.
    repeats: BTreeMap<(SlotId, Deviation), usize>,
    /// Whether its only deviations are those with which another version differs.
    pub is_other_version: bool,
    pub misalignment: Option<Misalignment>,
}

impl<'a> Parse<'a> {
    pub(super) fn new(
        input: &'a Input<'a>,
        layout: &'a Layout,
        steps: &[Step],
        last: StepId,
    ) -> Parse<'a> {
        let path = std::iter::successors(steps.get(last), |step| steps.get(step.parent?));
        let mut moves = Vec::from_iter(path.map(|step| step.made).filter(|made| made.slot != DONE));
        moves.reverse();
        let mut repeats = BTreeMap::new();
        for made in &moves {
            if let Some(deviation) = made.deviation {
                *repeats.entry((made.slot, deviation)).or_default() += 1;
            }
        }
        let (origin, mut cost) = steps.get(last).map_or((0, 0.0), |step| (step.origin, step.cost));
        if has_other_flexibility(layout, &moves) {
            // That is one mistake, as if the body were of another version.
            let repeats = moves.iter_mut().filter(|made| made.class == Class::Consequence);
            for made in repeats.filter(|made| made.family == Family::Flexibility) {
                cost -= (made.price - costs::SAME_VERSION).max(0.0);
                made.price = made.price.min(costs::SAME_VERSION);
            }
        }
        let is_other_version = steps.get(last).is_some_and(|step| step.versions != 0)
            && moves.iter().all(Move::is_of_a_version);
        let fixed_cost = steps.get(origin).map_or(0.0, |first| first.cost);
        let misalignment = misalignment(layout, &moves);
        let mut reading = Parse {
            input,
            layout,
            origin,
            moves,
            cost,
            fixed_cost,
            repeats,
            is_other_version,
            misalignment,
        };
        reading.fixed_cost += reading.fault_bits() + costs::ABSURD * reading.n_absurd() as f64;
        if !reading.is_whole() {
            reading.cost += input.absurd(reading.end(), input.bytes.len()) + costs::UNREAD_REST;
        } else if reading.miscounts_partitions() || misalignment.is_some() {
            reading.cost += COMMON;
            reading.fixed_cost += COMMON;
        }
        reading
    }

    /// Whether it accounts for every byte.
    pub(in crate::protocol::decode) fn is_whole(&self) -> bool {
        self.moves.last().is_some_and(|last| last.next == DONE)
    }

    pub(in crate::protocol::decode) fn is_truncated(&self) -> bool {
        self.moves.last().is_some_and(|last| last.deviation == Some(Deviation::Truncated))
    }

    /// The offset after the last byte that it reads.
    pub(in crate::protocol::decode) fn end(&self) -> usize {
        self.moves.last().map_or(0, |last| last.end)
    }

    /// The bits that it saves over leaving all bytes unexplained.
    pub(in crate::protocol::decode) fn gain(&self) -> f64 {
        self.input.unexplained(0, self.input.bytes.len()) - self.cost
    }

    pub(in crate::protocol::decode) fn has_deviations(&self) -> bool {
        self.moves.iter().any(|made| made.is_new)
    }

    /// The number of mistakes that would cause its deviations.
    pub(in crate::protocol::decode) fn n_mistakes(&self) -> usize {
        let habits = self.moves.iter().filter(|made| made.is_new);
        let is_mistake = |made: &&Move| made.class != Class::Consequence;
        if self.is_other_version {
            usize::from(self.has_deviations())
        } else {
            habits.filter(is_mistake).count()
        }
    }

    /// Whether the bytes are valid as another version, or with one field of other versions more or
    /// less in every element.
    pub(in crate::protocol::decode) fn is_version_mistake(&self) -> bool {
        self.is_other_version && self.has_deviations()
            || self.repeats.len() == 1 && self.moves.iter().all(Move::is_of_a_version)
    }

    /// Whether it reads every byte as a value or a correct length, and the values look real. Each field
    /// counts with its mean, so that the number of elements does not matter.
    pub(in crate::protocol::decode) fn is_plausible(&self) -> bool {
        let mut by_slot: BTreeMap<SlotId, (f64, f64)> = BTreeMap::new();
        for made in &self.moves {
            let (excess, n_values) = by_slot.entry(made.value_slot()).or_default();
            *excess += made.bits - self.input.unexplained(made.start, made.end);
            *n_values += 1.0;
        }
        let means = by_slot.values().map(|(excess, n_values)| (excess / n_values).max(0.0));
        let is_doubtful =
            |made: &Move| made.is_absurd || made.deviation.is_some_and(Deviation::is_vague);
        self.is_whole()
            && means.sum::<f64>() <= costs::MAX_ODDNESS
            && !self.moves.iter().any(is_doubtful)
            && self.misalignment.is_none()
            && !self.contradicts_request()
    }

    /// The bits by which it is cheaper than `other`. If the two read many elements differently, the
    /// values count as if there were only a few.
    pub(in crate::protocol::decode) fn lead_over(&self, other: &Parse<'_>) -> f64 {
        let lead = other.cost - self.cost;
        if !(self.is_whole() && other.is_whole()) {
            return lead;
        }
        let differing = |one: &Parse<'_>, other: &Parse<'_>| {
            let own = one.repeats.iter().filter(|(habit, _)| !other.repeats.contains_key(habit));
            own.map(|(_, &n_repeats)| n_repeats).max().unwrap_or(0)
        };
        let fixed_lead = other.fixed_cost - self.fixed_cost;
        fixed_lead
            + (lead - fixed_lead) / dilution(differing(self, other).max(differing(other, self)))
    }

    /// Whether `other` has the same moves.
    pub(in crate::protocol::decode) fn is_same_as(&self, other: &Parse<'_>) -> bool {
        std::ptr::eq(self.layout, other.layout)
            && self.origin == other.origin
            && self.moves.iter().map(Move::key).eq(other.moves.iter().map(Move::key))
    }

    /// The bits of its distinct deviations, with the unexpected bytes inside the message.
    pub(in crate::protocol::decode) fn fault_bits(&self) -> f64 {
        let bits = |made: &Move| match made.deviation {
            Some(Deviation::Unexpected(_)) if made.price > costs::BEYOND_SIZE => {
                made.price + made.bits
            }
            _ => made.price,
        };
        self.moves.iter().filter(|made| made.is_new).map(bits).sum()
    }

    /// Whether it combines deviations that only redraw the boundaries between numbers. One of those
    /// fits almost anywhere, so it can stand in for several others and still leave plausible values.
    pub(in crate::protocol::decode) fn is_loose(&self) -> bool {
        // No content confirms such a length or terminator.
        let is_unconfirmed = |made: &Move| match made.deviation {
            Some(Deviation::Encoded(_) | Deviation::WrongPrefix(_)) => {
                made.is_void()
                    && self.layout.slot(made.slot).plan().is_some_and(FieldPlan::has_length)
            }
            deviation => deviation == Some(Deviation::Nul { has_length: false }),
        };
        // If neighbouring fields are missing, nothing shows which of them was sent.
        let is_cause = |made: &Move| {
            made.class == Class::Cause
                || made.class == Class::Mistake && made.start < self.end()
                || matches!(made.deviation, Some(Deviation::WrongPrefix(_)))
                || is_unconfirmed(made)
                    && made.family != Family::LittleEndian
                    && !self.is_other_version
        };
        let causes = || self.moves.iter().filter(|made| made.is_new && is_cause(made));
        let looseness = |made: &Move| {
            let ty = self.layout.slot(made.slot).plan().map(|plan| &plan.ty);
            match (made.deviation, made.family, ty) {
                (Some(Deviation::Unexpected(_)), ..) if made.next == DONE => 1,
                _ if is_unconfirmed(made) && !self.is_other_version => 2,
                _ if made.next == DONE || made.start == self.end() || made.is_of_a_version() => 0,
                (Some(Deviation::Unexpected(_) | Deviation::Miscount), ..) => 2,
                (Some(Deviation::Elsewhere | Deviation::Displaced(_)), ..) => 2,
                (
                    Some(Deviation::WrongPrefix(_)),
                    _,
                    Some(TypePlan::Array(_) | TypePlan::Records),
                ) => 2,
                (_, _, None | Some(TypePlan::Int64)) => 2,
                (Some(Deviation::Encoded(_)), Family::Alike, _)
                | (Some(Deviation::Missing), ..) => 1,
                (
                    Some(Deviation::NoPrefix | Deviation::WrongPrefix(_) | Deviation::Nul { .. }),
                    ..,
                ) => 1,
                _ => 0,
            }
        };
        let n_slots = self
            .moves
            .iter()
            .filter(|made| made.is_new && made.family != Family::Version && made.start < self.end())
            .count();
        let has_many = n_slots >= 3 && !self.is_other_version;
        causes().count() > 1 && causes().map(looseness).sum::<usize>() + usize::from(has_many) >= 2
    }

    /// The number of fields that have an absurd value in any element.
    pub(in crate::protocol::decode) fn n_absurd(&self) -> usize {
        let mut slots =
            Vec::from_iter(self.moves.iter().filter(|made| made.is_absurd).map(|made| made.slot));
        slots.sort_unstable();
        slots.dedup();
        slots.len()
    }

    /// Cuts the reading at the first deviation that costs more bits than the values after it save.
    pub(in crate::protocol::decode) fn keep_established(&mut self) {
        let (mut n_kept, mut saved, mut needed) = (0, 0.0, 0.0);
        for (idx, made) in self.moves.iter().enumerate() {
            let is_unread = matches!(made.deviation, Some(Deviation::Unexpected(_)))
                && made.bits > costs::UNREAD_REST;
            if made.is_absurd || is_unread || made.next == DONE || saved < -2.0 * UNUSUAL {
                break;
            }
            needed = if made.is_new { UNUSUAL } else { needed };
            saved += self.input.unexplained(made.start, made.end) - made.bits - made.price;
            if saved >= needed && made.end > made.start {
                (n_kept, saved, needed) = (idx + 1, 0.0, 0.0);
            }
        }
        self.moves.truncate(n_kept);
    }

    /// Whether a repair by this reading keeps every value that `other` finds, and adds no other
    /// values than defaults.
    pub(in crate::protocol::decode) fn agrees_with(&self, other: &Parse<'_>) -> bool {
        let (own, others) = (self.values(), other.values());
        std::ptr::eq(self.layout, other.layout)
            && self.is_truncated() == other.is_truncated()
            && own.len() == others.len()
            && own.into_iter().zip(others).all(
                |((slot, datum, _), (its_slot, its_datum, is_sent))| {
                    let is_default = matches!(datum, Datum::Number(-1 | 0));
                    slot == its_slot && (datum == its_datum || !is_sent && is_default)
                },
            )
    }

    /// Each value of a repair by slot, and whether it was sent.
    fn values(&self) -> Vec<(SlotId, Datum, bool)> {
        let mut values = Vec::from_iter(self.moves.iter().filter_map(|made| {
            let (slot, datum) = made.kept_value(self.layout)?;
            Some((slot, datum, made.deviation != Some(Deviation::Missing)))
        }));
        values.sort_by_key(|&(slot, ..)| slot);
        values
    }

    /// The offset from which `other` reads the bytes otherwise.
    pub(in crate::protocol::decode) fn divergence(&self, other: &Parse<'_>) -> usize {
        let mut pairs = self.moves.iter().zip(&other.moves);
        pairs
            .find(|(own, its)| own.key() != its.key())
            .map_or(0, |(own, its)| own.start.min(its.start))
    }

    /// Whether a repair would name a topic, group or partition that the request does not have.
    pub(in crate::protocol::decode) fn contradicts_request(&self) -> bool {
        self.miscounts_partitions() || self.unknown_identities().next().is_some()
    }

    /// The first topic, group or partition that was sent, and that the request does not have.
    pub(in crate::protocol::decode) fn unrequested(&self) -> Option<&Move> {
        self.unknown_identities().find(|made| made.deviation.is_none())
    }

    fn unknown_identities(&self) -> impl Iterator<Item = &Move> {
        let anchors = self.input.anchors;
        let is_unknown = move |&(role, made): &(Role, &Move)| match made.datum {
            _ if !anchors.lists_all(role) => false,
            Some(Datum::Bytes(start, end)) if made.deviation != Some(Deviation::UuidAsText) => {
                anchors.text_bits(self.input.slice(start, end)).is_none()
            }
            _ if made.deviation == Some(Deviation::Missing) => true,
            Some(Datum::Number(number)) if role == Role::Partition => {
                anchors.partition_bits(number).is_none()
            }
            _ => false,
        };
        self.identities().filter(is_unknown).map(|(_, made)| made)
    }

    /// Whether a default would have to stand in for a value that says which data is meant: the only
    /// name or id of something, a partition, or a name, an array or an offset that every version has.
    pub(in crate::protocol::decode) fn lacks_identity(&self) -> bool {
        let is_topic = |plan: &FieldPlan| matches!(plan.node.role, Role::TopicName | Role::TopicId);
        let missing = self.moves.iter().filter(|made| made.deviation == Some(Deviation::Missing));
        missing.map(|made| self.layout.slot(made.slot)).any(|slot| {
            let Some(plan) = slot.plan() else {
                return false;
            };
            let has_name_and_id = slot.owner.fields.iter().filter(|it| is_topic(it)).count() > 1;
            let is_content = is_identity(plan.node.role)
                || matches!(plan.ty, TypePlan::Array(_))
                || slot.quantity == Quantity::Offset;
            slot.quantity == Quantity::Partition
                || is_identity(plan.node.role) && !has_name_and_id
                || is_content && !slot.is_versioned
        })
    }

    /// Whether it takes a length for wrong that no content confirms, and that may as well be the end
    /// of the number before it: `00 00 00 13 00 01` can be 19 and a length, or `00 00` and 1,245,185.
    pub(in crate::protocol::decode) fn may_split_number(&self) -> bool {
        let ty = |made: &Move| self.layout.slot(made.slot).plan().map(|plan| &plan.ty);
        let mut read = self.moves.iter().filter(|made| made.end > made.start).peekable();
        std::iter::from_fn(|| Some((read.next()?, *read.peek()?))).any(|(number, length)| {
            matches!(ty(number), Some(TypePlan::Int32 | TypePlan::Int64))
                && matches!(length.deviation, Some(Deviation::WrongPrefix(_)))
                && length.is_void()
        })
    }

    /// The offset of a null that may instead be the zero after a lost `01`. Its field was empty in the
    /// previous element, and only zeros lie between it and a field that is missing once.
    pub(in crate::protocol::decode) fn doubtful_null(&self) -> Option<usize> {
        let missing_idx = self.moves.iter().position(|made| {
            made.deviation == Some(Deviation::Missing)
                && self.repeats.get(&(made.slot, Deviation::Missing)) == Some(&1)
        })?;
        let is_zeros =
            |made: &Move| self.input.slice(made.start, made.end).iter().all(|&it| it == 0);
        let mut earlier = self.moves.iter().take(missing_idx).rev();
        while let Some(made) = earlier.next().filter(|made| is_zeros(made)) {
            if made.datum == Some(Datum::Null)
                && let Some(previous) = earlier.clone().find(|it| it.slot == made.slot)
                && self.input.slice(previous.start, previous.end) == [1]
            {
                return Some(made.start);
            }
        }
        None
    }

    /// Whether it has fewer or more partitions than the request. A response with an error has none.
    fn miscounts_partitions(&self) -> bool {
        let empties_array = |made: &Move| {
            made.deviation.is_some()
                && self
                    .layout
                    .slot(made.slot)
                    .plan()
                    .is_some_and(|plan| matches!(plan.ty, TypePlan::Array(_)))
        };
        self.input.anchors.n_partitions().is_some_and(|expected| {
            let n_found = self.identities().filter(|&(role, _)| role == Role::Partition).count();
            (n_found > 0 || self.moves.iter().any(empties_array))
                && n_found != expected
                && !self.is_truncated()
        })
    }

    fn identities(&self) -> impl Iterator<Item = (Role, &Move)> {
        self.moves.iter().filter_map(|made| {
            let role = self.layout.slot(made.kept_value(self.layout)?.0).plan()?.node.role;
            is_identity(role).then_some((role, made))
        })
    }
}

/// Whether every length and struct of the body is flexible although its version is not, or the reverse.
fn has_other_flexibility(layout: &Layout, moves: &[Move]) -> bool {
    moves.iter().all(|made| {
        let slot = layout.slot(made.slot);
        let differs = match slot.kind {
            SlotKind::Field(plan) => plan.has_length() && slot.is_expected,
            kind => matches!(kind, SlotKind::Tags),
        };
        if slot.part == Part::Body && differs {
            made.family == Family::Flexibility
        } else {
            made.deviation.is_none() || slot.part == Part::Header
        }
    })
}

/// By how much the cost of values is divided if a deviation occurs in `n_elements`.
pub(super) fn dilution(n_elements: usize) -> f64 {
    (n_elements as f64 / costs::WEIGHED_ELEMENTS).max(1.0)
}
