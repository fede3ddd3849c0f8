//! Searches for the smallest set of mistakes that explains every byte of a message.
//!
//! Single mistakes and systematic patterns are tried first. If none fits, a beam search combines
//! mistakes, extending the attempts that decoded furthest.
//!
//! A mistake usually shows soon after it is made, so the latest positions are tried first, each
//! from a checkpoint.

use std::cmp::Reverse;

use crate::protocol::decode::{
    limits,
    trial::{
        Ending, IMPLAUSIBLE, Interpretation, Outcome,
        length_prefix::damaged_bytes,
        mistake::{Mistake, PATTERNS, Pattern, Scope, Site, Tolerance},
        trace::{Decision, SuspectLength},
        walk::AppliedMistake,
    },
};
use crate::protocol::event::{Section, counted};
use crate::protocol::schema::{FieldPlan, TypePlan};
use crate::protocol::wire::{BufferId, Edit, Span};

/// A trial decode with a set of tolerated mistakes, and its outcome.
#[derive(Clone, Debug)]
pub(super) struct Attempt {
    tolerances: Vec<Tolerance>,
    pattern: Option<&'static Pattern>,
    /// The cost of the mistakes alone, without the penalty for implausible values.
    cost: u32,
    pub outcome: Outcome,
}

/// The number of bytes that trial decodes may still read.
#[derive(Debug)]
pub(super) struct Budget(usize);

#[derive(Debug, Default)]
pub(super) struct SearchResult {
    /// Attempts that explain every byte.
    pub exact: Vec<Attempt>,
    /// Single mistakes and patterns that explain only part of the message.
    pub partial: Vec<Attempt>,
}

/// Searches for mistakes with which `interpretation` consumes `bytes` exactly. `baseline` is the
/// outcome without any.
pub(super) fn search(
    interpretation: Interpretation,
    bytes: &[u8],
    baseline: &Outcome,
    budget: &mut Budget,
) -> SearchResult {
    let trials = Trials { interpretation, bytes, baseline };
    let mut mistakes = single_mistakes(baseline, bytes.len());
    // Decoding usually fails soon after the mistake, so try the latest decisions first in case the
    // budget runs out.
    mistakes.sort_by_key(|tolerance| match tolerance.scope {
        Scope::Step(step) => Reverse(Some(step)),
        Scope::Site(_) | Scope::All(_) | Scope::Everywhere => Reverse(None),
    });
    let mut singles: Vec<Attempt> = mistakes
        .into_iter()
        .map_while(|tolerance| trials.attempt(vec![tolerance], None, tolerance.cost(), budget))
        .filter(|single| single.outcome.all_applied())
        .collect();
    let headers: Vec<(Tolerance, u32)> = singles
        .iter()
        .flat_map(|single| single.tolerances.first().map(|&tolerance| (tolerance, single.cost)))
        .filter(|(tolerance, _)| tolerance.is_in_header())
        .collect();
    for pattern in &PATTERNS {
        let with_header_mistakes =
            headers.iter().map(|&(tolerance, cost)| (vec![tolerance], cost + pattern.cost));
        for (mut tolerances, cost) in
            std::iter::once((Vec::new(), pattern.cost)).chain(with_header_mistakes)
        {
            tolerances.extend_from_slice(pattern.tolerances);
            let attempt = trials.attempt(tolerances, Some(pattern), cost, budget);
            // A pattern must apply more than once.
            singles.extend(
                attempt.filter(|pattern| pattern.outcome.all_applied() && pattern.is_systematic()),
            );
        }
    }
    let (exact, partial) = split(singles);
    let mut found = SearchResult { exact, partial };
    let mut kept = furthest(found.partial.iter().cloned());
    for _ in 1..limits::MAX_MISTAKES {
        if !found.exact.is_empty() {
            break;
        }
        let next = kept.iter().flat_map(|parent| trials.children(parent, budget)).collect();
        let (exact, partial) = split(next);
        found.exact = exact;
        kept = furthest(partial.into_iter());
    }
    let best = found.exact.iter().map(Attempt::cost).min();
    let can_improve = best.is_none_or(|best| best > Mistake::Extra(1).cost());
    // Bytes after a complete message are diagnosed separately.
    let is_complete = baseline.ending == Ending::Trailing && baseline.implausibility == 0;
    if can_improve && !is_complete {
        found.exact.extend(trials.insertions(budget));
    }
    found.exact.extend(trials.damaged_lengths(budget));
    found
}

/// Separates the attempts that explain every byte from the rest.
fn split(attempts: Vec<Attempt>) -> (Vec<Attempt>, Vec<Attempt>) {
    attempts.into_iter().partition(|attempt| attempt.outcome.explains())
}

/// Selects the most promising attempts to extend with another mistake.
fn furthest(attempts: impl Iterator<Item = Attempt>) -> Vec<Attempt> {
    let mut kept: Vec<Attempt> = attempts
        .filter(|attempt| attempt.tolerances.iter().all(|tolerance| tolerance.combines()))
        .collect();
    kept.sort_by_key(|attempt| {
        let outcome = &attempt.outcome;
        (Reverse(outcome.valid_end()), outcome.penalty(), attempt.cost)
    });
    kept.truncate(limits::BEAM_WIDTH);
    kept
}

/// Lists every mistake possible at the decisions reached, both once and at every occurrence of the
/// site.
fn single_mistakes(baseline: &Outcome, len: usize) -> Vec<Tolerance> {
    let mut tolerances = Vec::new();
    let last_step = baseline.decisions.iter().map(|decision| decision.step).max().unwrap_or(0);
    for (idx, decision) in baseline.decisions.iter().enumerate() {
        let is_late = decision.step + limits::MAX_UNSPECIFIC_STEPS > last_step;
        let is_first =
            !baseline.decisions.iter().take(idx).any(|other| other.site == decision.site);
        for mistake in Mistake::at(decision.site) {
            if is_first && !matches!(mistake, Mistake::Off(_)) {
                tolerances.push(Tolerance { mistake, scope: Scope::Site(decision.site) });
            }
            if is_late || mistake.combines() {
                tolerances.push(Tolerance { mistake, scope: Scope::Step(decision.step) });
            }
        }
        // All trailing bytes may belong to a single string or bytes field.
        let surplus = len - baseline.at;
        if baseline.ending == Ending::Trailing && surplus > 4 && decision.site.is_string_or_bytes()
        {
            tolerances.push(Tolerance {
                mistake: Mistake::Off(surplus as i64),
                scope: Scope::Step(decision.step),
            });
        }
    }
    tolerances.extend(baseline.suspect_lengths.iter().flat_map(|length| length.mistakes(len)));
    tolerances
}

impl SuspectLength {
    /// Lists the corrections to other values.
    fn mistakes(&self, len: usize) -> impl Iterator<Item = Tolerance> + use<> {
        let SuspectLength { step, declared, at } = *self;
        let left = (len - at).min(limits::MAX_LENGTHS_TRIED);
        (0..=left as i64)
            .map(move |correct| correct - declared)
            .filter(|by| by.abs() > 4)
            .map(move |by| Tolerance { mistake: Mistake::Off(by), scope: Scope::Step(step) })
    }
}

struct Trials<'a> {
    interpretation: Interpretation,
    bytes: &'a [u8],
    baseline: &'a Outcome,
}

impl Trials<'_> {
    /// Decodes with all of `tolerances`; returns `None` if the budget is exhausted.
    fn attempt(
        &self,
        tolerances: Vec<Tolerance>,
        pattern: Option<&'static Pattern>,
        cost: u32,
        budget: &mut Budget,
    ) -> Option<Attempt> {
        if !budget.has_remaining() {
            return None;
        }
        let checkpoints = &self.baseline.checkpoints;
        let outcome = self.interpretation.run(self.bytes, &tolerances, checkpoints, None);
        budget.spend(outcome.n_read);
        Some(Attempt { tolerances, pattern, cost, outcome })
    }

    /// Finds a run of unexpected bytes of any length before one of the last fields reached. Skipping
    /// bytes fits easily by chance, so more valid bytes must follow than were skipped.
    fn insertions(&self, budget: &mut Budget) -> Vec<Attempt> {
        let mut decisions = self.baseline.decisions.clone();
        decisions.retain(|decision| Mistake::Extra(1).can_occur_at(decision.site));
        decisions.sort_by_key(|decision| Reverse(decision.step));
        decisions.truncate(limits::MAX_FOLLOW_UP_STEPS);
        let tolerances = decisions.iter().flat_map(|decision| {
            (1..=limits::MAX_EXTRA_BYTES).map(|len| Tolerance {
                mistake: Mistake::Extra(len),
                scope: Scope::Step(decision.step),
            })
        });
        tolerances
            .map_while(|tolerance| self.attempt(vec![tolerance], None, tolerance.cost(), budget))
            .filter(|attempt| {
                let skipped = attempt.span();
                attempt.outcome.explains()
                    && attempt.outcome.penalty() == 0
                    && self.bytes.len() - skipped.end() >= skipped.len.max(limits::MIN_PROGRESS)
            })
            .collect()
    }

    /// Finds a length or count with one damaged byte, among the last ones reached and the first at
    /// each site. Some value fits easily by chance, so the result must be plausible.
    fn damaged_lengths(&self, budget: &mut Budget) -> Vec<Attempt> {
        let mut lengths = Vec::new();
        for decision in &self.baseline.decisions {
            if let Site::Field(field) = decision.site
                && field.fixed_length().is_some()
            {
                lengths.push((decision, field));
            }
        }
        lengths.sort_by_key(|(decision, _)| Reverse(decision.step));
        let mut attempts = Vec::new();
        for (idx, &(decision, field)) in lengths.iter().enumerate() {
            let mut earlier = lengths.iter().skip(idx + 1);
            if idx >= limits::MAX_UNSPECIFIC_STEPS
                && earlier.any(|(earlier, _)| earlier.site == decision.site)
            {
                continue;
            }
            for mistake in damaged_bytes(field, self.bytes.get(decision.at..).unwrap_or_default()) {
                let tolerance = Tolerance { mistake, scope: Scope::Step(decision.step) };
                let Some(attempt) = self.attempt(vec![tolerance], None, tolerance.cost(), budget)
                else {
                    return attempts;
                };
                if attempt.outcome.explains() && attempt.outcome.implausibility < IMPLAUSIBLE {
                    attempts.push(attempt);
                }
            }
        }
        attempts
    }

    /// Extends `parent` with each possible further mistake.
    fn children(&self, parent: &Attempt, budget: &mut Budget) -> Vec<Attempt> {
        let mut traced = self.interpretation.trace(self.bytes, &parent.tolerances);
        let last = traced.decisions.iter().map(|decision| decision.step).max().unwrap_or(0);
        let first = |decision: &Decision| {
            !parent.outcome.applied.iter().flatten().any(|applied| applied.site == decision.site)
        };
        traced.decisions.retain(|decision| {
            first(decision) && decision.step + limits::MAX_FOLLOW_UP_STEPS > last
        });
        single_mistakes(&traced, self.bytes.len())
            .into_iter()
            .filter(|tolerance| tolerance.combines() && !parent.tolerances.contains(tolerance))
            .map_while(|tolerance| {
                let mut tolerances = parent.tolerances.clone();
                tolerances.push(tolerance);
                self.attempt(tolerances, parent.pattern, parent.cost + tolerance.cost(), budget)
            })
            .filter(|attempt| attempt.outcome.all_applied())
            .collect()
    }
}

impl Attempt {
    /// Whether the pattern applied more than once.
    fn is_systematic(&self) -> bool {
        let applied = self.outcome.applied.iter().flatten();
        let pattern = self.pattern.map_or(0, |pattern| pattern.tolerances.len());
        let n_before = self.tolerances.len() - pattern;
        applied.skip(n_before).map(|applied| applied.n_occurrences).sum::<usize>() > 1
    }

    /// Whether the attempt adjusts a length or an order, or skips bytes, just to make the message
    /// fit. Such an attempt is meaningless as a partial explanation.
    pub(super) fn is_forced_fit(&self) -> bool {
        let mut mistakes = self.tolerances.iter().map(|tolerance| tolerance.mistake);
        mistakes.any(|mistake| {
            matches!(
                mistake,
                Mistake::Off(_)
                    | Mistake::Byte { .. }
                    | Mistake::Extra(_)
                    | Mistake::Reversed
                    | Mistake::Swapped
            )
        })
    }

    /// The total cost, including site adjustments and the penalty for implausible values.
    pub(super) fn cost(&self) -> u32 {
        let cost_adjustment: i32 = self
            .tolerances
            .iter()
            .zip(&self.outcome.applied)
            .filter_map(|(tolerance, applied)| Some(tolerance.cost_adjustment(applied.as_ref()?)))
            .sum();
        (self.cost + self.outcome.penalty()).saturating_add_signed(cost_adjustment)
    }

    /// Whether the only mistake is two swapped fields.
    pub(super) fn is_swap(&self) -> bool {
        matches!(&*self.tolerances, [only] if only.mistake == Mistake::Swapped)
    }

    /// The field that unexpected bytes precede and their number, if they are the only mistake.
    pub(super) fn insertion(&self) -> Option<(&'static FieldPlan, usize)> {
        match self.kind().as_slice() {
            &[(Mistake::Extra(len), Some((Site::Field(field), _)))] => Some((field, len)),
            _ => None,
        }
    }

    /// The edits that undo the mistakes.
    pub(super) fn edits(&self, interpretation: Interpretation, bytes: &[u8]) -> Option<Vec<Edit>> {
        interpretation.corrections(bytes, &self.tolerances)
    }

    /// The span of the first mistake.
    pub(super) fn span(&self) -> Span {
        let mut applied = self.outcome.applied.iter().flatten();
        applied.next().map_or(Span::new(BufferId::FRAME, 0, 0), |applied| applied.span)
    }

    /// Describes all the mistakes in one sentence.
    pub(super) fn text(&self) -> String {
        let pattern = self.pattern.filter(|pattern| !pattern.text.is_empty());
        let mut texts = Vec::new();
        for (tolerance, applied) in self.tolerances.iter().zip(&self.outcome.applied) {
            let Some(applied) = applied else {
                continue;
            };
            match pattern.filter(|pattern| pattern.tolerances.contains(tolerance)) {
                Some(pattern) if texts.iter().any(|text| text == pattern.text) => {}
                Some(pattern) => texts.push(pattern.text.to_owned()),
                None if applied.n_occurrences > 1 => {
                    let places = counted(applied.n_occurrences - 1, "more place");
                    texts.push(format!("{}, and likewise in {places}", applied.text));
                }
                None => texts.push(applied.text.clone()),
            }
        }
        texts.join("; and ")
    }

    /// A key that is equal for attempts that differ only in position: each mistake, with its site
    /// and number of occurrences.
    pub(super) fn kind(&self) -> Vec<(Mistake, Option<(Site, usize)>)> {
        let applied = self.outcome.applied.iter();
        self.tolerances
            .iter()
            .zip(applied)
            .map(|(tolerance, applied)| {
                (
                    tolerance.mistake,
                    applied.as_ref().map(|applied| (applied.site, applied.n_occurrences)),
                )
            })
            .collect()
    }
}

impl Tolerance {
    fn cost(&self) -> u32 {
        self.mistake.cost()
    }

    /// The adjustment to the cost for the mistake's site and scope.
    fn cost_adjustment(&self, applied: &AppliedMistake) -> i32 {
        let scope = match (self.scope, applied.n_occurrences) {
            // An encoder that omits a field omits it in every element.
            (Scope::Step(_), _) if !self.combines() => 3,
            (_, 2..) => 1,
            _ => 0,
        };
        scope + self.mistake.cost_adjustment(applied.site)
    }

    fn combines(&self) -> bool {
        self.mistake.combines()
    }

    fn is_in_header(&self) -> bool {
        match self.scope {
            Scope::Site(Site::Field(field)) => {
                field.node.section == Section::Header && self.combines()
            }
            Scope::Site(Site::End(plan)) => {
                matches!(plan.name, "RequestHeader" | "ResponseHeader")
            }
            _ => false,
        }
    }
}

impl Site {
    fn is_string_or_bytes(self) -> bool {
        match self {
            Site::Field(field) => {
                matches!(field.ty, TypePlan::String | TypePlan::Bytes | TypePlan::Records)
            }
            Site::End(_) => false,
        }
    }
}

impl Budget {
    pub(super) fn of(n_bytes: usize) -> Budget {
        Budget(n_bytes)
    }

    pub(super) fn has_remaining(&self) -> bool {
        self.0 > 0
    }

    /// Charges for a trial decode of `len` bytes, plus a fixed setup cost.
    pub(super) fn spend(&mut self, len: usize) {
        self.0 = self.0.saturating_sub(len + 64);
    }
}
