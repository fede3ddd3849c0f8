//! Finds the moves that can follow a step, with their costs.

use super::{
    Start,
    deviation::{Class, Deviation, Offer},
    history::History,
    layout::Layout,
    moves::Reader,
    step::{Move, Step},
    values::Input,
};
use crate::protocol::decode::costs;

/// Decides which moves a search tries after one step.
pub(super) trait Policy {
    /// Whether to consider any deviation, which takes longer than to read the slot.
    fn may_deviate(&self, history: &History<'_>) -> bool;

    fn tries(&self, history: &History<'_>, offer: &Offer) -> bool;

    /// Whether to read the slot at this `price`, with the deviation of `offer` or else as defined.
    fn affords(&self, offer: Option<(&Offer, Class)>, price: f64) -> bool;
}

pub(super) struct Successors<'a> {
    pub input: &'a Input<'a>,
    pub layout: &'a Layout,
    pub starts: &'a [Start],
    /// Buffers to reuse.
    habits: Vec<Move>,
    moves: Vec<Move>,
}

impl<'a> Successors<'a> {
    pub(super) fn new(input: &'a Input<'a>, layout: &'a Layout, starts: &'a [Start]) -> Self {
        Successors { input, layout, starts, habits: Vec::new(), moves: Vec::new() }
    }

    /// The step before the first slot, for each start.
    pub(super) fn first_steps(&self) -> Vec<Step> {
        let starts = self.starts.iter().enumerate();
        starts.map(|(origin, start)| Step::first(self.layout, origin, start)).collect()
    }

    /// The moves after `step`, whose earlier steps are among `steps`.
    pub(super) fn after(&mut self, steps: &[Step], step: &Step, policy: &impl Policy) -> &[Move] {
        self.moves.clear();
        let (input, layout, slot_id) = (self.input, self.layout, step.made.next);
        let history = History::new(layout, steps, step, &mut self.habits, input);
        let start = self.starts.get(step.origin);
        let Some(start) = start.filter(|_| history.total_price() <= costs::MAX_TOTAL_PRICE) else {
            return &[];
        };
        let slot = layout.slot(slot_id);
        let plain = Move::empty(slot_id, slot.next, step.made.end);
        let (level, found) = (step.level, &mut self.moves);
        let mut reader = Reader { input, layout, start, level, slot, base: plain, found };
        if let Some(price) = history.plain_price()
            && policy.affords(None, price)
        {
            reader.base.price = price;
            reader.read();
        }
        for offer in if policy.may_deviate(&history) { slot.offers.as_slice() } else { &[] } {
            let deviation = offer.deviation;
            if policy.tries(&history, offer)
                && let Some((price, class)) = history.price(offer)
                && let rebate = history.rebate(offer, price)
                && policy.affords(Some((offer, class)), price - rebate)
            {
                reader.base = Move {
                    next: if deviation.precedes_slot() { slot_id } else { slot.next },
                    deviation: Some(deviation),
                    family: offer.family,
                    class,
                    price: price - rebate,
                    rebate,
                    is_new: deviation != Deviation::Truncated && !history.is_habit(deviation),
                    ..plain
                };
                reader.slot = layout.slot(reader.base.value_slot());
                reader.read();
            }
        }
        for made in &mut self.moves {
            made.bits = history.bits(made);
            made.is_shifted = history.is_shifted_partition(made);
        }
        &self.moves
    }
}
