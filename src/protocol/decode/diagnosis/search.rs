//! Searches for the cheapest sets of mistakes that explain every byte of a message.
//!
//! Each mistake is first tried alone. Then fields of other versions are combined breadth first, and
//! a beam search extends the attempts that decoded furthest with one more mistake. An attempt is
//! skipped if its mistakes alone cost too much more than the best explanation so far.

use std::cmp::Reverse;

use foldhash::HashSet;

use super::{
    attempt::Attempt,
    cost,
    hypotheses::{Hypotheses, Hypothesis},
};
use crate::protocol::decode::{
    limits,
    trial::{
        Ending, Interpretation, Outcome, mistake::Specificity, scope::Tolerance, walk::Precedent,
    },
};

/// The number of bytes that trial decodes may still read.
#[derive(Debug)]
pub(super) struct Budget(usize);

#[derive(Debug, Default)]
pub(super) struct SearchResult {
    /// Attempts that explain every byte.
    pub exact: Vec<Attempt>,
    /// Single mistakes that explain only part of the message.
    pub partial: Vec<Attempt>,
}

/// Searches for mistakes with which `interpretation` consumes `bytes` exactly. `baseline` is the
/// traced outcome without any, and `is_whole` says that no bytes of the message are cut off.
pub(super) fn search(
    interpretation: Interpretation,
    bytes: &[u8],
    baseline: &Outcome,
    is_whole: bool,
    budget: &mut Budget,
) -> SearchResult {
    let hypotheses = Hypotheses::new(interpretation.body, bytes, is_whole);
    let mut search = Search {
        interpretation,
        bytes,
        is_whole,
        budget,
        tried: HashSet::default(),
        exact: Vec::new(),
        lowest_cost: u32::MAX,
    };
    let root = Attempt::new(Vec::new(), baseline.clone());
    let partial = search.extend(&root, hypotheses.alone(baseline), |_| true);
    let of_versions = search.combine_version_fields(&hypotheses, &partial);
    if !search.has_specific_explanation() {
        let n_body_bytes =
            bytes.len().saturating_sub(baseline.body.unwrap_or(interpretation.start));
        search.combine(&hypotheses, partial.iter().chain(&of_versions).collect(), n_body_bytes);
    }
    search.force_fit(&hypotheses, &root);
    SearchResult { exact: search.exact, partial }
}

struct Search<'a> {
    interpretation: Interpretation,
    bytes: &'a [u8],
    is_whole: bool,
    budget: &'a mut Budget,
    /// The combinations that have been tried, in any order.
    tried: HashSet<Vec<Tolerance>>,
    exact: Vec<Attempt>,
    /// The cost of the best of `exact`.
    lowest_cost: u32,
}

impl Search<'_> {
    /// Adds fields of other versions to those of `singles`, and returns the partial results.
    fn combine_version_fields(
        &mut self,
        hypotheses: &Hypotheses<'_>,
        singles: &[Attempt],
    ) -> Vec<Attempt> {
        let mut found = Vec::new();
        let parents = singles.iter().filter(|single| single.n_version_fields() > 0);
        let mut level = furthest(parents, limits::VERSION_BEAM_WIDTH);
        for _ in 1..limits::MAX_VERSION_FIELDS {
            let mut next = Vec::new();
            for parent in &level {
                if let Some(parent) = self.trace(parent, cost::FURTHER_VERSION_FIELD) {
                    let fields = hypotheses.version_fields(&parent.outcome);
                    next.extend(self.extend(&parent, fields, Attempt::is_plausible));
                }
            }
            level = furthest(next.iter(), limits::VERSION_BEAM_WIDTH);
            found.append(&mut next);
        }
        found
    }

    /// Whether the best explanation is good enough to make combinations unnecessary.
    fn has_specific_explanation(&self) -> bool {
        self.exact.iter().min_by_key(|attempt| attempt.cost()).is_some_and(|best| {
            best.specificity() == Specificity::Specific
                && best.cost_of_mistakes() <= cost::MAX_CONFIDENT
                && best.outcome.implausible_at.is_none_or(|at| at <= best.span().at)
        })
    }

    /// Extends the most promising of `parents` with further mistakes, at most one of them unspecific.
    fn combine(
        &mut self,
        hypotheses: &Hypotheses<'_>,
        parents: Vec<&Attempt>,
        n_body_bytes: usize,
    ) {
        // A wrong header hides the body, so how far it decodes says little.
        let (in_header, in_body): (Vec<&Attempt>, _) =
            parents.into_iter().partition(|parent| parent.is_in_header());
        let mut level = self.beam(in_body.into_iter());
        level.extend(self.beam(in_header.into_iter()));
        for _ in 1..limits::MAX_MISTAKES {
            let mut next = Vec::new();
            for parent in &level {
                let Some(parent) = self.trace(parent, cost::FURTHER_VERSION_FIELD) else {
                    continue;
                };
                let allowed = match parent.specificity() {
                    Specificity::Specific if self.is_whole => Specificity::Unspecific,
                    _ => Specificity::Specific,
                };
                let further = hypotheses.further(&parent.outcome, allowed);
                next.extend(self.extend(&parent, further, |attempt| {
                    n_body_bytes >= limits::MIN_BYTES_PER_MISTAKE * (attempt.tolerances.len() - 1)
                        && (attempt.specificity() == Specificity::Specific
                            || attempt.is_plausible())
                }));
            }
            level = self.beam(next.iter());
        }
    }

    /// The furthest attempts with only specific mistakes, and the furthest with an unspecific one.
    fn beam<'p>(&self, attempts: impl Iterator<Item = &'p Attempt> + Clone) -> Vec<Attempt> {
        let of = |specificity| {
            let attempts = attempts.clone().filter(move |found| found.specificity() == specificity);
            furthest(attempts, limits::BEAM_WIDTH)
        };
        let mut kept = of(Specificity::Specific);
        if self.is_whole {
            kept.extend(of(Specificity::Unspecific));
        }
        kept
    }

    /// Tries the adjustments of which some fit by chance, so that each needs further evidence.
    fn force_fit(&mut self, hypotheses: &Hypotheses<'_>, root: &Attempt) {
        let (baseline, len) = (&root.outcome, self.bytes.len());
        // Bytes after a complete message are diagnosed separately.
        if baseline.ending != Ending::Trailing || baseline.implausibility > 0 {
            self.extend(root, hypotheses.insertions(baseline), |attempt| {
                let skipped = attempt.span();
                attempt.outcome.penalty() == 0
                    && len - skipped.end() >= skipped.len.max(limits::MIN_PROGRESS)
            });
        }
        self.extend(root, hypotheses.unbounded_fields(baseline), Attempt::is_plausible);
        self.extend(root, hypotheses.damaged_lengths(baseline), Attempt::is_plausible);
    }

    /// `parent` with its decisions, unless a further mistake of cost `min_cost` could not compete.
    fn trace(&mut self, parent: &Attempt, min_cost: u32) -> Option<Attempt> {
        if !self.can_compete(parent.cost_of_mistakes() + min_cost, cost::TIE_MARGIN) {
            return None;
        }
        let outcome = self.interpretation.trace(self.bytes, &parent.tolerances);
        self.budget.spend(outcome.n_read);
        Some(Attempt::new(parent.tolerances.clone(), outcome)).filter(Attempt::needs_all_mistakes)
    }

    fn can_compete(&self, cost: u32, margin: u32) -> bool {
        self.budget.has_remaining() && cost <= self.lowest_cost.saturating_add(margin)
    }

    /// Adds each hypothesis to the traced `parent`. Keeps the attempts that explain every byte if
    /// they are `acceptable`, and returns those that explain a part.
    fn extend(
        &mut self,
        parent: &Attempt,
        hypotheses: Vec<Hypothesis>,
        is_acceptable: impl Fn(&Attempt) -> bool,
    ) -> Vec<Attempt> {
        let is_combination = !parent.tolerances.is_empty();
        let margin = if is_combination { cost::TIE_MARGIN } else { cost::MAX_SPREAD };
        let parent_cost = parent.cost_of_mistakes();
        let mut partial = Vec::new();
        for Hypothesis { tolerance, decision } in hypotheses {
            let min_cost = match tolerance.version_field() {
                Some(_) if parent.n_version_fields() > 0 => cost::FURTHER_VERSION_FIELD,
                _ if is_combination => {
                    cost::FURTHER_MISTAKE + cost::of_mistake(tolerance, decision.site, true)
                }
                _ => cost::of_mistake(tolerance, decision.site, true),
            };
            if !self.can_compete(parent_cost + min_cost, margin)
                || parent.tolerances.contains(&tolerance)
            {
                continue;
            }
            let mut tolerances = [&parent.tolerances[..], &[tolerance]].concat();
            tolerances.sort_by_key(Tolerance::order);
            if is_combination && !self.tried.insert(tolerances.clone()) {
                continue;
            }
            let max_penalty =
                Some(self.lowest_cost.saturating_add(margin) - parent_cost - min_cost);
            let precedent = Precedent {
                checkpoints: &parent.outcome.checkpoints,
                step: decision.step,
                max_penalty,
            };
            let outcome = self.interpretation.run(self.bytes, &tolerances, precedent, None);
            self.budget.spend(outcome.n_read);
            let mut attempt = Attempt::new(tolerances, outcome);
            if !attempt.needs(tolerance) {
                continue;
            }
            if attempt.outcome.ending != Ending::Exact {
                partial.push(attempt);
                continue;
            }
            if is_combination {
                // The parent's mistakes were not counted in the bytes that were skipped.
                attempt.outcome = self.interpretation.walk(self.bytes, &attempt.tolerances);
                self.budget.spend(attempt.outcome.n_read);
            }
            if attempt.needs_all_mistakes() && is_acceptable(&attempt) {
                self.lowest_cost = self.lowest_cost.min(attempt.cost());
                self.exact.push(attempt);
            }
        }
        partial
    }
}

/// The `n` attempts that decoded furthest, of those that can take a further mistake.
fn furthest<'p>(attempts: impl Iterator<Item = &'p Attempt>, n: usize) -> Vec<Attempt> {
    let mut kept = Vec::from_iter(attempts.filter(|attempt| attempt.can_combine()));
    kept.sort_by_cached_key(|attempt| {
        let outcome = &attempt.outcome;
        (Reverse((outcome.plausible_end(), outcome.valid_end())), attempt.cost())
    });
    kept.into_iter().take(n).cloned().collect()
}

impl Budget {
    pub(super) fn of(n_bytes: usize) -> Budget {
        Budget(n_bytes)
    }

    /// Keeps the time for a message that nothing explains in proportion to that for decoding it.
    pub(super) fn for_message(bytes: &[u8]) -> Budget {
        let n_bytes = bytes.len().saturating_mul(limits::MAX_TRIAL_PASSES);
        Budget::of(n_bytes.clamp(limits::MIN_TRIAL_BYTES, limits::MAX_TRIAL_BYTES))
    }

    pub(super) fn has_remaining(&self) -> bool {
        self.0 > 0
    }

    /// Charges for a trial decode of `len` bytes, plus a fixed setup cost.
    pub(super) fn spend(&mut self, len: usize) {
        self.0 = self.0.saturating_sub(len + 64);
    }
}
