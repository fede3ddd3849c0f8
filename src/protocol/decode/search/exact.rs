//! Finds the *exact* readings: those in which one mistake, made in every element, explains all bytes
//! and leaves no absurd value. Each mistake is tried by decoding with it.
//!
//! Invariant: a reading whose deviations are those of other versions is never dropped for its cost.

use std::{cmp::Reverse, collections::BinaryHeap};

use super::{
    Budget, Start,
    deviation::{Class, Deviation, Family, Offer},
    history::History,
    layout::{DONE, Layout},
    parse::{Parse, dilution},
    step::Step,
    successors::{Policy, Successors},
    values::Input,
};
use crate::protocol::decode::{costs, limits};

/// `valid_end` is the offset at which strict decoding fails.
pub(in crate::protocol::decode) fn exact_readings<'a>(
    input: &'a Input<'a>,
    layout: &'a Layout,
    starts: &[Start],
    valid_end: usize,
    budget: &mut Budget,
) -> Vec<Parse<'a>> {
    let mut successors = Successors::new(input, layout, starts);
    let mut steps = successors.first_steps();
    // By offset, and then by cost in thousandths of a bit.
    let entry = |id, step: &Step| Reverse((step.made.end, (step.cost * 1000.0) as i64, id));
    let mut queue = BinaryHeap::from_iter(steps.iter().enumerate().map(|(id, it)| entry(id, it)));
    let (mut finished, mut seen) = (Vec::new(), Vec::new());
    let mut cheapest: Option<Step> = None;
    while let Some(Reverse((at, _, id))) = queue.pop()
        && let Some(&step) = steps.get(id)
    {
        if cheapest.take_if(|it| it.made.end < at).is_some() {
            seen.clear();
        }
        let best = cheapest.get_or_insert(step);
        let is_outrun =
            lag(&step, best) > costs::SPREAD || seen.len() > limits::MAX_EXACT_STEPS_PER_OFFSET;
        let key = (step.place(), if step.made.is_new { Some(id) } else { step.habit });
        if is_outrun && !step.is_of_versions || seen.contains(&key) {
            continue;
        }
        seen.push(key);
        if step.made.next == DONE {
            finished.push(id);
            continue;
        }
        budget.spend(1);
        if budget.is_spent() {
            return Vec::new();
        }
        let is_near_failure = at + limits::MAX_MISREAD_BYTES >= valid_end;
        for &made in successors.after(&steps, &step, &OneMistake { step: &step, is_near_failure }) {
            if let Some(next) = Step::after(&steps, id, made, layout).filter(|_| !made.is_absurd) {
                queue.push(entry(steps.len(), &next));
                steps.push(next);
            }
        }
    }
    finished.into_iter().map(|last| Parse::new(input, layout, &steps, last)).collect()
}

/// The bits by which `step` is worse than `best` at the same offset, which may still have to deviate.
fn lag(step: &Step, best: &Step) -> f64 {
    let due = if best.has_deviated() { 0.0 } else { costs::VERSIONED_FIELD };
    (step.cost - best.cost - due) / dilution(step.n_repeats.max(best.n_repeats))
}

/// Allows a first deviation after this step, and then only deviations with the same cause.
struct OneMistake<'a> {
    step: &'a Step,
    /// Whether a mistake may start in a later element than the first.
    is_near_failure: bool,
}

impl Policy for OneMistake<'_> {
    fn may_deviate(&self, history: &History<'_>) -> bool {
        self.is_near_failure && !self.step.has_deviated()
            || history.has_habit
            || history.is_first_visit()
    }

    fn tries(&self, history: &History<'_>, offer: &Offer) -> bool {
        let deviation = offer.deviation;
        match deviation {
            _ if history.is_habit(deviation) => true,
            // These fit any zero, and are too rare to rival a plausible reading.
            _ if offer.family == Family::LittleEndian
                || offer.price > costs::MAX_EXACT_PRICE
                    && !matches!(offer.family, Family::Version | Family::Inline) =>
            {
                false
            }
            Deviation::Truncated => !self.step.has_deviated(),
            // Any run of bytes can be dropped, which explains nothing unless it ends the message.
            Deviation::Unexpected(0) => !self.step.has_deviated() && history.is_at_last_slot(),
            _ if self.step.has_deviated() => {
                history.is_first_visit() && history.may_share_cause(offer)
            }
            _ => history.is_consistent(deviation),
        }
    }

    fn affords(&self, offer: Option<(&Offer, Class)>, price: f64) -> bool {
        let Some((offer, class)) = offer else {
            return price == 0.0;
        };
        !self.step.has_deviated()
            || class != Class::Cause
            || offer.family == Family::Version && self.step.is_of_versions
    }
}
