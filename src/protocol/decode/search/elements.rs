//! Compares the elements of each array in a reading. Every value of a misaligned reading can be
//! plausible on its own, but not beside its neighbours.

use foldhash::HashSet;

use super::{
    layout::{Layout, SlotId},
    step::{Datum, Move, Nesting},
};
use crate::protocol::event::Role;

/// A number that is read one byte late is 256 times its neighbours. Those may differ by this factor.
const MAX_SPREAD: i64 = 16;

/// A sign that a reading has put values into the wrong fields.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::protocol::decode) struct Misalignment {
    pub kind: MisalignmentKind,
    /// The offset of the element that shows it.
    pub at: usize,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::protocol::decode) enum MisalignmentKind {
    /// One list has a partition twice.
    RepeatedPartition,
    /// The numbers of an element jump together, as from partition 3 to 1024 with 256 times the offset.
    Jump,
}

/// The first sign of misalignment in `moves`.
pub(super) fn misalignment(layout: &Layout, moves: &[Move]) -> Option<Misalignment> {
    let mut open: Vec<Array> = Vec::new();
    for made in moves {
        if let Nesting::Open(_) = made.nesting {
            open.push(Array::default());
            continue;
        }
        let Some(array) = open.last_mut() else {
            continue;
        };
        let found = match made.nesting {
            Nesting::Same => array.add(layout, made),
            _ => array.end_element(made.start),
        };
        if found.is_some() {
            return found;
        }
        if made.nesting == Nesting::Close {
            open.pop();
        }
    }
    None
}

/// Whether `now` looks like a neighbour of `before` that was read one byte late. Its low byte is then
/// the start of the next field: a zero, a -1 or an empty compact value.
pub(super) fn is_shifted(before: i64, now: i64) -> bool {
    now > 0xff && matches!(now & 0xff, 0 | 1 | 0xff) && now / MAX_SPREAD > before
}

/// The state of an array while its elements are read.
#[derive(Default)]
struct Array {
    partitions: HashSet<i64>,
    previous: Vec<Number>,
    current: Vec<Number>,
    /// The offset of the current element.
    at: usize,
    /// Whether the current element has had a string or bytes. That may be its topic, so its partition
    /// number need not be unique in the array.
    has_name: bool,
}

/// An integer that was sent.
struct Number {
    slot: SlotId,
    value: i64,
    is_partition: bool,
}

impl Array {
    fn add(&mut self, layout: &Layout, made: &Move) -> Option<Misalignment> {
        let (slot, datum) = made.kept_value(layout).filter(|_| made.end > made.start)?;
        let plan = layout.slot(slot).plan()?;
        self.has_name |= matches!(datum, Datum::Bytes(..));
        let (Datum::Number(value), false) = (datum, plan.has_length()) else {
            return None;
        };
        let is_partition = plan.node.role == Role::Partition;
        self.current.push(Number { slot, value, is_partition });
        let is_repeated = is_partition && !self.has_name && !self.partitions.insert(value);
        is_repeated
            .then_some(Misalignment { kind: MisalignmentKind::RepeatedPartition, at: self.at })
    }

    /// Compares the current element with the previous one. The next starts at `next_at`.
    fn end_element(&mut self, next_at: usize) -> Option<Misalignment> {
        let (mut n_shifted, mut is_partition_shifted, mut has_steady_number) = (0, false, false);
        for now in &self.current {
            let Some(before) = self.previous.iter().find(|before| before.slot == now.slot) else {
                continue;
            };
            if is_shifted(before.value, now.value) {
                n_shifted += 1;
                is_partition_shifted |= now.is_partition;
            } else {
                // A number that stays near its predecessor shows that the element is aligned. 0 and 1
                // show nothing, because a zero that is read one byte late can be either.
                has_steady_number |= now.value > 1 && now.value / MAX_SPREAD <= before.value;
            }
        }
        let at = std::mem::replace(&mut self.at, next_at);
        std::mem::swap(&mut self.previous, &mut self.current);
        self.current.clear();
        self.has_name = false;
        let has_jumped = (is_partition_shifted || n_shifted > 1) && !has_steady_number;
        has_jumped.then_some(Misalignment { kind: MisalignmentKind::Jump, at })
    }
}
