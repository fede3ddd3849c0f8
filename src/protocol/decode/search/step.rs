//! One decision of a reading, and the state after it.

use std::hash::{BuildHasher, Hash};

use foldhash::fast::FixedState;

use super::{
    Start,
    deviation::{Class, Deviation, Family},
    layout::{DONE, Layout, Part, SlotId, SlotKind, VersionSet},
};
use crate::protocol::decode::form::Form;
use crate::protocol::event::Role;

/// An index into the steps of a search.
pub(super) type StepId = usize;

/// A value that a reading finds. An empty string and a nil UUID are the number 0.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(in crate::protocol::decode) enum Datum {
    Null,
    Number(i64),
    /// The bytes between these offsets.
    Bytes(usize, usize),
}

/// One way to read on from a slot.
#[derive(Clone, Copy, Debug)]
pub(in crate::protocol::decode) struct Move {
    pub slot: SlotId,
    pub next: SlotId,
    pub start: usize,
    /// The offset after any length or count.
    pub prefix_end: usize,
    pub end: usize,
    pub deviation: Option<Deviation>,
    pub family: Family,
    pub class: Class,
    /// For the end of an array, its number of elements.
    pub datum: Option<Datum>,
    pub nesting: Nesting,
    /// The cost of the value, and that of the deviation.
    pub bits: f64,
    pub price: f64,
    /// A discount for matching another version's layout. It is charged after all if a later field
    /// does not match that version.
    pub rebate: f64,
    /// Whether the reading has not had this deviation at this slot before.
    pub is_new: bool,
    /// Whether the value is one that real messages do not have.
    pub is_absurd: bool,
    /// Whether the value looks like that of the previous element, read one byte late.
    pub is_shifted: bool,
}

/// What a move does to the innermost array, list of tagged fields or tagged field.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::protocol::decode) enum Nesting {
    Same,
    /// Enters a new level, with its count or size if that is known.
    Open(Option<usize>),
    /// Starts its next item, and sets [`Level::mark`].
    Advance(usize),
    Close,
}

#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Level {
    pub declared: Option<usize>,
    pub n_items: usize,
    /// The offset of the current element or of the content. Among tagged fields, the last tag.
    pub mark: usize,
    /// The step before this level was entered, and a hash of its levels.
    outer: (StepId, u64),
}

/// A field that is out of order: one of its two places has been passed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Displacement {
    pub slot: SlotId,
    pub is_read: bool,
}

#[derive(Clone, Copy, Debug)]
pub(super) struct Step {
    pub made: Move,
    pub parent: Option<StepId>,
    /// The index of the start that the reading began with.
    pub origin: usize,
    pub cost: f64,
    pub level: Level,
    pub displaced: Option<Displacement>,
    /// The latest earlier step with a new deviation.
    pub habit: Option<StepId>,
    /// The other versions whose layout the reading has had so far.
    pub versions: VersionSet,
    /// The ids, modulo 64, of the brokers whose hosts the message has given.
    pub brokers: u64,
    /// Whether the last expected slot was missing.
    pub follows_missing: bool,
    /// Steps since the last new deviation or surprising value.
    pub n_regular: usize,
    /// The moves that have repeated an earlier deviation.
    pub n_repeats: usize,
    /// Whether a correct encoder of some version may have written each field.
    pub is_of_versions: bool,
    /// A hash of the values that a repair would have.
    pub signature: u64,
}

impl Move {
    /// Whether it reads null, or a length of 0.
    pub(super) fn is_void(&self) -> bool {
        matches!(self.datum, Some(Datum::Null | Datum::Number(0)))
            || self.nesting == Nesting::Open(Some(0))
    }

    /// A move from `slot` to `next` that reads nothing.
    pub(super) fn empty(slot: SlotId, next: SlotId, at: usize) -> Move {
        Move {
            slot,
            next,
            start: at,
            prefix_end: at,
            end: at,
            deviation: None,
            family: Family::Alone,
            class: Class::Consequence,
            datum: None,
            nesting: Nesting::Same,
            bits: 0.0,
            price: 0.0,
            rebate: 0.0,
            is_new: false,
            is_absurd: false,
            is_shifted: false,
        }
    }

    /// Whether the value suggests a mistake shortly before it.
    pub(super) fn is_surprising(&self) -> bool {
        self.is_absurd || self.is_shifted
    }

    /// Whether a correct encoder of some version may write this.
    pub(super) fn is_of_a_version(&self) -> bool {
        self.deviation.is_none() || matches!(self.family, Family::Version | Family::Flexibility)
    }

    /// Equal for moves that read the same bytes in the same way.
    pub(super) fn key(&self) -> (SlotId, usize, Option<Deviation>) {
        (self.slot, self.end, self.deviation)
    }

    /// The slot that the value belongs to.
    pub(in crate::protocol::decode) fn value_slot(&self) -> SlotId {
        match self.deviation {
            Some(Deviation::Displaced(id)) => id,
            _ => self.slot,
        }
    }

    /// The value that a repair keeps or inserts, and its slot.
    pub(super) fn kept_value(&self, layout: &Layout) -> Option<(SlotId, Datum)> {
        let (id, datum) = (self.value_slot(), self.datum?);
        let slot = layout.slot(id);
        let id = match slot.plan() {
            // An array that has elements gets its value where they end.
            Some(plan)
                if plan.has_length()
                    && !slot.is_leaf()
                    && matches!(slot.kind, SlotKind::Field(_)) =>
            {
                slot.inner
            }
            _ => id,
        };
        let is_unexpected = matches!(self.deviation, Some(Deviation::Unexpected(_)));
        (slot.is_expected && slot.part != Part::OtherField && !is_unexpected).then_some((id, datum))
    }
}

impl Level {
    fn hash(&self) -> u64 {
        hash((self.outer.1, self.declared.map(|declared| declared.wrapping_sub(self.n_items))))
    }
}

impl Step {
    /// The step before the first slot, for the start with the index `origin`.
    pub(super) fn first(layout: &Layout, origin: usize, start: &Start) -> Step {
        let slot = if start.follows_id { layout.slot(layout.first).next } else { layout.first };
        let made = Move::empty(DONE, slot, start.at);
        Step {
            made: Move { family: Family::LittleEndian, is_new: start.is_little_endian, ..made },
            parent: None,
            origin,
            cost: start.cost,
            level: Level::default(),
            displaced: None,
            habit: None,
            versions: layout.other_versions,
            brokers: 0,
            follows_missing: false,
            n_regular: 0,
            n_repeats: 0,
            is_of_versions: true,
            signature: 0,
        }
    }

    /// The step that follows `steps[parent]` with `made`.
    pub(super) fn after(
        steps: &[Step],
        parent: StepId,
        made: Move,
        layout: &Layout,
    ) -> Option<Step> {
        let before = steps.get(parent)?;
        let mut step = Step {
            made,
            parent: Some(parent),
            cost: before.cost + made.price + made.bits,
            ..*before
        };
        step.level = match made.nesting {
            Nesting::Same => before.level,
            Nesting::Open(declared) => {
                Level { declared, n_items: 0, mark: made.end, outer: (parent, before.level.hash()) }
            }
            Nesting::Advance(mark) => Level {
                declared: before
                    .level
                    .declared
                    .filter(|_| made.deviation != Some(Deviation::Miscount)),
                n_items: before.level.n_items + 1,
                mark,
                ..before.level
            },
            Nesting::Close => steps.get(before.level.outer.0)?.level,
        };
        if let Some(half @ (Deviation::Elsewhere | Deviation::Displaced(_))) = made.deviation {
            let first_half =
                Displacement { slot: made.value_slot(), is_read: half != Deviation::Elsewhere };
            step.displaced = before.displaced.is_none().then_some(first_half);
        }
        if before.made.is_new {
            step.habit = Some(parent);
        }
        if let Some(Datum::Number(id)) = before.made.datum
            && layout.slot(made.slot).plan().is_some_and(|plan| plan.node.role == Role::Host)
        {
            step.brokers |= broker_bit(id);
        }
        step.versions &= versions_with(layout, made.slot, made.deviation);
        step.follows_missing = made.start == made.end
            && (before.follows_missing
                || made.deviation == Some(Deviation::Missing) && made.datum.is_some());
        step.n_regular = if made.is_new || made.is_surprising() { 0 } else { before.n_regular + 1 };
        step.n_repeats += usize::from(made.deviation.is_some() && !made.is_new);
        step.is_of_versions &= made.is_of_a_version();
        if let Some(value) = made.kept_value(layout) {
            step.signature = step.signature.wrapping_add(hash((value, step.level.n_items)));
        }
        Some(step)
    }

    pub(super) fn has_deviated(&self) -> bool {
        self.made.is_new || self.habit.is_some()
    }

    /// Equal for readings that have the same slots left to read.
    pub(super) fn place(&self) -> u64 {
        hash((self.made.next, self.level.hash(), self.displaced))
    }
}

/// The versions in which slot `id` is written with `deviation`, as far as versions differ in it.
pub(super) fn versions_with(
    layout: &Layout,
    id: SlotId,
    deviation: Option<Deviation>,
) -> VersionSet {
    let slot = layout.slot(id);
    let is_sent = match deviation {
        Some(deviation) if deviation.precedes_slot() => return VersionSet::MAX,
        Some(deviation) => deviation != Deviation::Missing,
        None => slot.is_expected,
    };
    match slot.kind {
        _ if !is_sent => !slot.versions,
        SlotKind::Field(plan) if plan.has_length() && slot.part == Part::Body => {
            let is_compact =
                plan.compact != (deviation == Some(Deviation::Encoded(Form::opposite(plan))));
            slot.versions
                & if is_compact { layout.flexible_versions } else { !layout.flexible_versions }
        }
        _ => slot.versions,
    }
}

pub(super) fn broker_bit(id: i64) -> u64 {
    1 << (id & 63)
}

fn hash(value: impl Hash) -> u64 {
    FixedState::default().hash_one(value)
}
