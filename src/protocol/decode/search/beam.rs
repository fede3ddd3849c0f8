//! The beam search.
//!
//! Once the best reading has gone on for long without a new deviation, the search is *settled*: it
//! tries only the deviations that a reading has had already. If no reading survives that, it returns
//! to a checkpoint before the failure and tries all deviations again. It also returns if the best
//! reading meets a partition that looks shifted.

use super::{
    Budget, Effort, Start,
    deviation::{Class, Deviation, Offer},
    frontier::{Candidate, Frontier},
    history::History,
    layout::{DONE, Layout, SlotKind},
    parse::Parse,
    step::{Step, StepId},
    successors::{Policy, Successors},
    values::Input,
};
use crate::protocol::decode::costs::{self, COMMON, SPREAD, WINDOW};

/// The most readings kept at one *place*, that is, with the same bytes and slots left to read,
/// and the most among them with equal values.
const MAX_PER_PLACE: usize = 7;
const MAX_EQUIVALENT: usize = 3;

/// The steps without a new deviation or a surprising value after which the search is settled. It is
/// also the number of offsets between checkpoints.
const SETTLING_STEPS: usize = 96;

/// After so many settled offsets, a reading with one deviation more than the best is dropped.
const LONG_SETTLED: usize = 8 * SETTLING_STEPS;

/// What a step that tries all deviations takes from the budget.
const FULL_STEP: usize = 4;

/// Returns the cheapest readings of all bytes. If there are none, returns the reading of the leading
/// bytes that explains the most.
pub(in crate::protocol::decode) fn search<'a>(
    input: &'a Input<'a>,
    layout: &'a Layout,
    starts: &[Start],
    effort: Effort,
    budget: &mut Budget,
) -> Vec<Parse<'a>> {
    let mut beam = Beam::new(Successors::new(input, layout, starts), effort);
    while !budget.is_spent() {
        match beam.frontier.offset() {
            Some(at) => beam.advance(at, budget),
            None if beam.finished.is_empty() && beam.rewind() => {}
            None => break,
        }
    }
    if beam.finished.is_empty() {
        beam.finished.push(beam.best_prefix.0);
    }
    beam.finished.iter().map(|&last| Parse::new(input, layout, &beam.steps, last)).collect()
}

struct Beam<'a> {
    input: &'a Input<'a>,
    layout: &'a Layout,
    successors: Successors<'a>,
    effort: Effort,
    steps: Vec<Step>,
    frontier: Frontier,
    finished: Vec<StepId>,
    /// The step whose cost is furthest below that of its bytes as unexplained, and the difference.
    best_prefix: (StepId, f64),
    /// While the search is settled: the last two checkpoints, and the offsets since the later one.
    checkpoints: Option<([Frontier; 2], usize)>,
    /// The highest offset that any step has reached.
    furthest: usize,
    /// The place, signature and cost of each step at the current offset.
    seen: Vec<(u64, u64, f64)>,
}

impl<'a> Beam<'a> {
    fn new(successors: Successors<'a>, effort: Effort) -> Beam<'a> {
        let (steps, mut frontier) = (successors.first_steps(), Frontier::default());
        for step in &steps {
            frontier.push(step.origin, step.cost, &step.made);
        }
        Beam {
            input: successors.input,
            layout: successors.layout,
            successors,
            effort,
            steps,
            frontier,
            finished: Vec::new(),
            best_prefix: (0, f64::INFINITY),
            checkpoints: None,
            furthest: 0,
            seen: Vec::new(),
        }
    }

    /// Continues the best readings that have reached offset `at`.
    fn advance(&mut self, at: usize, budget: &mut Budget) {
        let lowest = self.frontier.lowest_cost(self.input, at);
        self.settle(at, lowest);
        let is_at_end = at == self.input.bytes.len();
        let is_full = self.checkpoints.is_none() && self.effort.may_deviate;
        let unexplained = self.input.unexplained(0, at);
        let mut limit = (unexplained + self.best_prefix.1 + costs::HOPELESS)
            .min(lowest + WINDOW * if is_at_end { 2.0 } else { 1.0 });
        match self.checkpoints {
            Some((_, ..LONG_SETTLED)) => limit = limit.min(lowest + WINDOW / 2.0),
            Some(_) => limit = limit.min(lowest + costs::SETTLED_WINDOW),
            None => {}
        }
        // At the end, missing fields are all that a reading can add.
        let mut room = self.effort.beam_width * if is_at_end { 16 } else { 1 };
        self.seen.clear();
        while room > 0
            && let Some(Candidate { made, parent, cost }) = self.frontier.pop()
            && cost <= limit
        {
            let step = Step::after(&self.steps, parent, made, self.layout);
            let Some(step) = step.filter(|step| self.admits(step)) else {
                continue;
            };
            let id = self.steps.len();
            self.steps.push(step);
            budget.spend(if is_full { FULL_STEP } else { 1 });
            if made.next == DONE {
                self.finished.push(id);
                limit = limit.min(cost + SPREAD);
                continue;
            }
            if cost - unexplained < self.best_prefix.1 {
                self.best_prefix = (id, cost - unexplained);
            }
            let slot = self.layout.slot(made.next);
            room -= usize::from(
                slot.is_expected && matches!(slot.kind, SlotKind::Field(_) | SlotKind::Tags),
            );
            self.furthest = self.furthest.max(at);
            let lag = if is_at_end { 0.0 } else { cost - lowest };
            if self.expand(id, &step, lag) && lag <= 0.0 && self.rewind() {
                return;
            }
        }
        self.frontier.advance();
    }

    /// Whether `step` is worth continuing beside the cheaper steps at the same place.
    fn admits(&mut self, step: &Step) -> bool {
        let place = step.place();
        let (mut n_here, mut n_equivalent) = (0, 0);
        for &(other_place, signature, cost) in &self.seen {
            if other_place == place {
                if step.cost > cost + SPREAD {
                    return false;
                }
                n_here += 1;
                n_equivalent += usize::from(signature == step.signature);
            }
        }
        let is_admitted = n_here < MAX_PER_PLACE && n_equivalent < MAX_EQUIVALENT;
        if is_admitted {
            self.seen.push((place, step.signature, step.cost));
        }
        is_admitted
    }

    /// Queues the moves after `step`, which lags behind the best reading by `lag` bits. Returns
    /// whether the slot, read as defined, looks shifted.
    fn expand(&mut self, id: StepId, step: &Step, lag: f64) -> bool {
        let is_settled = self.checkpoints.is_some();
        let policy = Prospects { lag, is_settled, may_deviate: self.effort.may_deviate };
        let moves = self.successors.after(&self.steps, step, &policy);
        for made in moves.iter().filter(|made| !(is_settled && made.is_surprising())) {
            self.frontier.push(id, step.cost, made);
        }
        moves.iter().any(|made| made.is_shifted && made.deviation.is_none())
    }

    /// Settles the search if the best reading is regular, or takes the next checkpoint.
    fn settle(&mut self, at: usize, lowest: f64) {
        if let Some(([earlier, later], n_offsets)) = &mut self.checkpoints {
            *n_offsets += 1;
            if *n_offsets % SETTLING_STEPS == 0 {
                *earlier = std::mem::replace(later, self.frontier.clone());
            }
            return;
        }
        let n_regular = |next: &Candidate| match self.steps.get(next.parent) {
            Some(parent) if !next.made.is_new && !next.made.is_surprising() => parent.n_regular,
            _ => 0,
        };
        let is_regular =
            |best: &Candidate| best.cost <= lowest && n_regular(best) >= SETTLING_STEPS;
        if at > self.furthest
            && self.effort.may_deviate
            && self.frontier.peek().is_some_and(is_regular)
        {
            self.checkpoints = Some(([self.frontier.clone(), self.frontier.clone()], 0));
            self.frontier.retain(|next| n_regular(next) >= SETTLING_STEPS / 4);
        }
    }

    /// Returns to the earlier checkpoint, if the search is settled.
    fn rewind(&mut self) -> bool {
        let Some(([earlier, _], _)) = self.checkpoints.take() else {
            return false;
        };
        self.frontier = earlier;
        self.best_prefix.1 = f64::INFINITY;
        true
    }
}

/// Allows the deviations that a reading can afford, which lags behind the best one by `lag` bits.
struct Prospects {
    lag: f64,
    is_settled: bool,
    may_deviate: bool,
}

impl Policy for Prospects {
    fn may_deviate(&self, history: &History<'_>) -> bool {
        self.may_deviate && (!self.is_settled || history.has_habit)
    }

    fn tries(&self, history: &History<'_>, offer: &Offer) -> bool {
        match offer.deviation {
            deviation if self.is_settled => history.is_habit(deviation),
            // An unexpected run of any length is slow to try, so only good readings do.
            Deviation::Unexpected(0) => self.lag <= SPREAD || history.is_at_last_slot(),
            _ => true,
        }
    }

    fn affords(&self, offer: Option<(&Offer, Class)>, price: f64) -> bool {
        let window = if price < COMMON / 2.0 { WINDOW } else { costs::DEVIATION_WINDOW };
        offer.is_none() || self.lag + price <= window
    }
}
