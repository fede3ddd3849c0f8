//! Prices a move by what its reading has seen before: an encoder repeats its mistakes, and the
//! elements of an array resemble each other.

use super::{
    anchors::is_identity,
    deviation::{Class, Deviation, Family, Offer},
    elements::is_shifted,
    layout::{DONE, Layout, Part, Slot, SlotKind},
    step::{Datum, Displacement, Move, Nesting, Step, broker_bit, versions_with},
    values::Input,
};
use crate::protocol::decode::costs::{self, COMMON, UNUSUAL, magnitude};
use crate::protocol::event::Role;
use crate::protocol::schema::{FieldPlan, Quantity, TypePlan};

/// The earlier steps that are searched for the previous element.
const MAX_LOOK_BACK: usize = 96;

/// What a reading has read and assumed before it reaches `slot`.
pub(super) struct History<'a> {
    input: &'a Input<'a>,
    layout: &'a Layout,
    steps: &'a [Step],
    step: &'a Step,
    slot: &'a Slot,
    /// The step that last read this slot.
    previous: Option<&'a Step>,
    /// The first move of each deviation at each slot.
    habits: &'a [Move],
    /// Whether the reading has had any deviation at this slot.
    pub has_habit: bool,
    /// Whether the reading deviates so far just as another version does.
    is_other_version: bool,
    is_at_end: bool,
}

impl<'a> History<'a> {
    /// `habits` is a buffer to reuse.
    pub(super) fn new(
        layout: &'a Layout,
        steps: &'a [Step],
        step: &'a Step,
        habits: &'a mut Vec<Move>,
        input: &'a Input<'a>,
    ) -> History<'a> {
        habits.clear();
        let mut habit = Some(step);
        while let Some(found) = habit {
            if found.made.is_new {
                habits.push(found.made);
            }
            habit = found.habit.and_then(|id| steps.get(id));
        }
        let id = step.made.next;
        let is_at_end = step.made.end == input.bytes.len();
        let has_habit = habits.iter().any(|habit| habit.slot == id);
        let is_of_version =
            |habit: &Move| matches!(habit.family, Family::Version | Family::Flexibility);
        let is_other_version = step.versions != 0 && habits.iter().any(is_of_version);
        let mut history = History {
            input,
            layout,
            steps,
            step,
            slot: layout.slot(id),
            previous: None,
            habits,
            has_habit,
            is_other_version,
            is_at_end,
        };
        if step.level.n_items > 0 {
            history.previous = history.recent(|made| made.slot == id && made.next != id);
        }
        history
    }

    /// The latest of the recent steps whose move matches.
    fn recent(&self, matches: impl Fn(&Move) -> bool) -> Option<&'a Step> {
        let mut step = self.step;
        for _ in 0..MAX_LOOK_BACK {
            if matches(&step.made) {
                return Some(step);
            }
            step = self.steps.get(step.parent?)?;
        }
        None
    }

    /// Whether the reading has had `deviation` at this slot.
    pub(super) fn is_habit(&self, deviation: Deviation) -> bool {
        self.has_habit
            && self.habits.iter().any(|habit| {
                habit.slot == self.step.made.next && habit.deviation == Some(deviation)
            })
    }

    /// Whether `deviation` agrees with the way that the previous element was written.
    pub(super) fn is_consistent(&self, deviation: Deviation) -> bool {
        self.inconsistency(Some(deviation)) == 0.0
    }

    /// Whether `offer` can have the cause of an earlier deviation. It is quicker to tell than a price.
    pub(super) fn may_share_cause(&self, offer: &Offer) -> bool {
        match (offer.deviation, offer.family) {
            (Deviation::Missing, _) if self.step.follows_missing => true,
            // Each open end multiplies the readings.
            (Deviation::NoPrefix | Deviation::WrongPrefix(_), _) => false,
            (_, Family::Alone) => self.step.displaced.is_some(),
            (_, Family::Version | Family::Flexibility) if self.is_other_version => true,
            (_, family) => self.habits.iter().any(|habit| habit.family == family),
        }
    }

    /// Whether no recent element has read this slot.
    pub(super) fn is_first_visit(&self) -> bool {
        self.previous.is_none()
    }

    /// Whether the slot is the one after the last field.
    pub(super) fn is_at_last_slot(&self) -> bool {
        self.slot.next == DONE
    }

    /// The sum of the prices of its distinct deviations.
    pub(super) fn total_price(&self) -> f64 {
        self.habits.iter().map(|habit| habit.price).sum()
    }

    /// The price of reading the slot as defined; `None` while a displaced field is due.
    pub(super) fn plain_price(&self) -> Option<f64> {
        self.due().is_none().then(|| self.inconsistency(None))
    }

    /// The price and class of `offer`; `None` if it cannot follow.
    pub(super) fn price(&self, offer: &Offer) -> Option<(f64, Class)> {
        let (deviation, last) = (offer.deviation, &self.step.made);
        if let Some(due) = self.due() {
            return (deviation == due).then_some((0.0, Class::Consequence));
        }
        match (deviation, self.step.displaced) {
            (Deviation::Displaced(id), Some(Displacement { slot, is_read: false })) => {
                let price = if self.is_habit(deviation) { 0.0 } else { costs::OTHER_PLACE };
                return (id == slot).then_some((price, Class::Consequence));
            }
            // Slots are numbered from the end, so this field has been read already.
            (Deviation::Displaced(id), None) if id > last.next => return None,
            (Deviation::Displaced(_) | Deviation::Elsewhere, Some(_)) => return None,
            (Deviation::Unexpected(_), _)
                if matches!(last.deviation, Some(Deviation::Unexpected(_))) =>
            {
                return None;
            }
            _ => {}
        }
        if self.is_habit(deviation) {
            let is_vague = matches!(deviation, Deviation::Miscount | Deviation::Unexpected(0));
            let price = if self.is_other_version && offer.family == Family::Version {
                0.0
            } else if is_vague {
                costs::SAME_FAMILY
            } else {
                costs::SAME_SLOT
            };
            return Some((price, Class::Consequence));
        }
        let (related, class) = self.related_price(offer);
        let inconsistency = self.inconsistency(Some(deviation));
        let class = match deviation {
            _ if self.is_of_other_version(offer) => Class::Consequence,
            _ if inconsistency > 0.0 => Class::Cause,
            // The size prefix may explain an early or late end. `moves` compares them, and makes
            // trailing bytes a cause if it does not.
            Deviation::Truncated => Class::Consequence,
            _ if matches!(self.slot.kind, SlotKind::End) => Class::Consequence,
            _ => class,
        };
        Some((offer.price.min(related) + inconsistency, class))
    }

    /// What is deducted from the `price` of `offer` while the deviations make up another version.
    pub(super) fn rebate(&self, offer: &Offer, price: f64) -> f64 {
        if self.is_of_other_version(offer) { (price - costs::SAME_VERSION).max(0.0) } else { 0.0 }
    }

    fn is_of_other_version(&self, offer: &Offer) -> bool {
        matches!(offer.family, Family::Version | Family::Flexibility)
            && self.is_other_version
            && self.keeps_version(Some(offer.deviation))
    }

    fn keeps_version(&self, deviation: Option<Deviation>) -> bool {
        self.step.versions & versions_with(self.layout, self.step.made.next, deviation) != 0
    }

    /// The deviation that this slot must have to complete a field's move to another place.
    fn due(&self) -> Option<Deviation> {
        let Displacement { slot, is_read } = self.step.displaced?;
        let ends_struct = matches!(self.slot.kind, SlotKind::Tags)
            && std::ptr::eq(self.slot.owner, self.layout.slot(slot).owner);
        if is_read {
            (slot == self.step.made.next).then_some(Deviation::Elsewhere)
        } else {
            ends_struct.then_some(Deviation::Displaced(slot))
        }
    }

    /// The price and class of `offer` as a result of the cause of an earlier deviation.
    fn related_price(&self, offer: &Offer) -> (f64, Class) {
        let (deviation, family) = (Some(offer.deviation), offer.family);
        let is_run = offer.deviation == Deviation::Missing && self.step.follows_missing;
        let is_related = |habit: &Move| {
            let earlier = self.layout.slot(habit.slot);
            let ty = |slot: &Slot| slot.plan().map(|plan| std::mem::discriminant(&plan.ty));
            match family {
                _ if habit.family != family => false,
                Family::Flexibility => earlier.part != Part::Header,
                Family::Version | Family::LittleEndian | Family::Inline => true,
                Family::Prefixes => habit.deviation == deviation,
                Family::Alike => {
                    habit.deviation == deviation
                        && earlier.quantity == self.slot.quantity
                        && ty(earlier) == ty(self.slot)
                }
                Family::Alone => false,
            }
        };
        match family {
            _ if is_run && self.is_at_end => (costs::SAME_SLOT, Class::Consequence),
            _ if is_run => (costs::NEXT_MISSING, Class::Mistake),
            _ if !self.habits.iter().any(is_related) => (f64::INFINITY, Class::Cause),
            Family::Version => (offer.price - costs::MIXED_VERSIONS, Class::Cause),
            Family::LittleEndian => (costs::SAME_VERSION, Class::Consequence),
            _ => (costs::SAME_FAMILY, Class::Consequence),
        }
    }

    /// The price of writing the slot otherwise than in the previous element.
    fn inconsistency(&self, deviation: Option<Deviation>) -> f64 {
        let Some(previous) =
            self.previous.filter(|_| matches!(self.slot.kind, SlotKind::Field(_) | SlotKind::Tags))
        else {
            return 0.0;
        };
        let is_regular =
            |deviation: Deviation| !deviation.is_occasional() && deviation != Deviation::Truncated;
        let had_extra = previous
            .parent
            .and_then(|id| self.steps.get(id))
            .is_some_and(|it| it.made.slot == previous.made.slot);
        let lacks_extra = had_extra && self.step.made.slot != previous.made.slot;
        let is_run = self.step.follows_missing && deviation == Some(Deviation::Missing);
        let differs = deviation.or(previous.made.deviation).is_some_and(is_regular);
        if (differs || lacks_extra) && !is_run { costs::INCONSISTENT } else { 0.0 }
    }

    /// The cost of `made` apart from its price.
    pub(super) fn bits(&self, made: &Move) -> f64 {
        let adjustment = match self.is_other_version {
            true if !self.keeps_version(made.deviation) => {
                self.habits.iter().map(|it| it.rebate).sum()
            }
            true if made.next == DONE
                && self.habits.iter().chain([made]).all(Move::is_of_a_version) =>
            {
                -costs::WHOLE_VERSION
            }
            _ => 0.0,
        };
        self.value_bits(made) + adjustment
    }

    /// The cost of the value of `made`, given the values before it.
    fn value_bits(&self, made: &Move) -> f64 {
        if matches!(made.deviation, Some(Deviation::Unexpected(_))) && !made.is_new {
            let is_same = |it: &Move| (it.slot, it.datum) == (made.slot, made.datum);
            return if made.datum.is_some() && self.recent(is_same).is_some() {
                made.bits.min(costs::SAME_UNEXPECTED)
            } else {
                made.bits + costs::DISCARDED_AGAIN
            };
        }
        if let (Nesting::Open(Some(_)), Some(previous)) = (made.nesting, self.previous) {
            return if previous.made.nesting == made.nesting {
                made.bits.min(costs::SAME_COUNT)
            } else {
                made.bits + costs::CHOICE
            };
        }
        if self.repeats_string(made) {
            // Repeated empty strings cost as much as nulls, or a long array would elect the nulls.
            return made.bits.min(if made.is_void() {
                costs::CHOICE
            } else {
                costs::SAME_LARGE_NUMBER
            });
        }
        if self.recalls_id(made) {
            return made.bits.min(costs::RECENT_NUMBER);
        }
        let is_integer =
            self.slot.is_leaf() && self.slot.plan().is_some_and(|plan| !plan.has_length());
        let (Some(Datum::Number(number)), true) =
            (made.datum, is_integer && made.end > made.start && made.next != made.slot)
        else {
            return made.bits;
        };
        let quantity = self.slot.quantity;
        let before = match self.previous.and_then(|previous| previous.made.datum) {
            Some(Datum::Number(before)) => Some(before),
            _ => None,
        };
        let is_key =
            matches!(quantity, Quantity::Partition | Quantity::ApiKey) || !self.slot.is_member();
        let follows = |datum: Datum| {
            self.layout.slot(self.step.made.slot).quantity == Quantity::MinVersion
                && matches!(datum, Datum::Number(min) if min > number)
        };
        match before {
            _ if quantity == Quantity::MaxVersion && self.step.made.datum.is_some_and(follows) => {
                made.bits + UNUSUAL
            }
            Some(before) if before == number && is_key && self.step.level.n_items > 1 => {
                made.bits + COMMON
            }
            Some(before) if before == number && made.is_absurd => COMMON,
            _ if made.is_absurd => made.bits,
            _ if self.is_unlisted_broker(number) => made.bits + costs::UNLISTED_BROKER,
            Some(before) if before == number && made.bits > COMMON => costs::SAME_LARGE_NUMBER,
            Some(before) if before == number => made.bits.min(costs::SAME_SMALL_NUMBER),
            Some(before) if before.checked_add(1) == Some(number) && is_key => {
                made.bits.min(costs::NEXT_KEY)
            }
            // Ids and offsets recur, also in other fields.
            _ if made.bits > COMMON
                && self
                    .recent(|it| {
                        it.datum == made.datum && self.layout.slot(it.slot).quantity == quantity
                    })
                    .is_some() =>
            {
                costs::RECENT_NUMBER
            }
            Some(before) if before > 0 && number > 0 => {
                made.bits.min(costs::RECENT_NUMBER + magnitude(number - before))
            }
            _ => made.bits,
        }
    }

    /// Whether `made` reads a partition that looks like the next one, read one byte late.
    pub(super) fn is_shifted_partition(&self, made: &Move) -> bool {
        let before = self.previous.filter(|_| self.slot.quantity == Quantity::Partition);
        match (before.and_then(|previous| previous.made.datum), made.datum) {
            (Some(Datum::Number(before)), Some(Datum::Number(now))) => is_shifted(before, now),
            _ => false,
        }
    }

    /// Whether `made` reads the string of the previous element, in a field that is not its key.
    fn repeats_string(&self, made: &Move) -> bool {
        let previous = self.previous.and_then(|previous| previous.made.datum);
        let is_same = match made.datum.zip(previous) {
            Some((Datum::Bytes(start, end), Datum::Bytes(from, to))) => {
                self.input.slice(start, end) == self.input.slice(from, to)
            }
            Some((Datum::Number(0), Datum::Number(0))) => made.bits <= costs::SIMPLE_VALUE,
            _ => false,
        };
        let is_attribute =
            |plan: &FieldPlan| matches!(plan.ty, TypePlan::String) && !is_identity(plan.node.role);
        is_same
            && self.slot.is_member()
            && self.slot.plan().is_some_and(is_attribute)
            && !made.is_absurd
    }

    /// Whether `made` reads a member id that another field has given. A leader lists its own.
    fn recalls_id(&self, made: &Move) -> bool {
        let text = |made: &Move| match made.datum {
            Some(Datum::Bytes(start, end)) => Some(self.input.slice(start, end)),
            _ => None,
        };
        // Members often have equal metadata, which must not pass as an id.
        let is_id = |made: &Move| {
            let plan = self.layout.slot(made.slot).plan();
            plan.is_some_and(|plan| matches!(plan.node.name, "MemberId" | "Leader"))
        };
        self.slot.plan().is_some_and(|plan| plan.node.name == "MemberId")
            && text(made).is_some()
            && self
                .recent(|it| it.slot != made.slot && is_id(it) && text(it) == text(made))
                .is_some()
    }

    /// Whether the slot refers to a broker, and the message has listed brokers without this `id`.
    fn is_unlisted_broker(&self, id: i64) -> bool {
        let precedes_host = || {
            self.layout.slot(self.slot.next).plan().is_some_and(|next| next.node.role == Role::Host)
        };
        let brokers = self.step.brokers;
        self.slot.quantity == Quantity::BrokerId
            && id >= 0
            && brokers != 0
            && brokers & broker_bit(id) == 0
            && !precedes_host()
    }
}
