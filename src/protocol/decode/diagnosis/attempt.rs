//! A set of mistakes that has been tried: its cost, its description and its edits.

use std::{
    cmp::Reverse,
    mem::{Discriminant, discriminant},
};

use super::{Case, Fault, Repair, cost, versions};
use crate::protocol::decode::limits;
use crate::protocol::decode::trial::{
    Outcome,
    mistake::{ContentEnd, Mistake, Specificity},
    scope::{Class, Scope, Site, Tolerance},
    walk::AppliedMistake,
    wording,
};
use crate::protocol::event::counted;
use crate::protocol::schema::Plan;
use crate::protocol::wire::{BufferId, Span};

/// A trial decode with a set of tolerated mistakes, and its outcome.
#[derive(Clone, Debug)]
pub(super) struct Attempt {
    pub tolerances: Vec<Tolerance>,
    pub outcome: Outcome,
}

impl Attempt {
    pub(super) fn new(tolerances: Vec<Tolerance>, outcome: Outcome) -> Attempt {
        Attempt { tolerances, outcome }
    }

    /// The mistakes that occurred.
    pub(super) fn applied(&self) -> impl Iterator<Item = (Tolerance, AppliedMistake)> {
        let pairs = self.tolerances.iter().zip(&self.outcome.applied);
        pairs.filter_map(|(&tolerance, &applied)| Some((tolerance, applied?)))
    }

    /// Whether the mistake of `tolerance` occurred, and more than once if it is for a whole class.
    pub(super) fn needs(&self, tolerance: Tolerance) -> bool {
        let min_occurrences = if matches!(tolerance.scope, Scope::All(_)) { 2 } else { 1 };
        // Without a length, these are only wrong tagged fields.
        let needs_length = matches!(tolerance.mistake, Mistake::Flexible | Mistake::NonFlexible);
        self.applied().any(|(used, applied)| {
            used == tolerance
                && applied.n_occurrences >= min_occurrences
                && !(needs_length && matches!(applied.site, Site::End(_)))
        })
    }

    pub(super) fn needs_all_mistakes(&self) -> bool {
        self.tolerances.iter().all(|&tolerance| self.needs(tolerance))
    }

    pub(super) fn is_plausible(&self) -> bool {
        self.outcome.implausible_at.is_none()
    }

    /// That of the least specific mistake.
    pub(super) fn specificity(&self) -> Specificity {
        let each = self.tolerances.iter().map(|tolerance| tolerance.mistake.specificity());
        each.max().unwrap_or(Specificity::Specific)
    }

    /// Whether each mistake is made at every occurrence, so that another one cannot displace it.
    pub(super) fn can_combine(&self) -> bool {
        !self.tolerances.iter().any(|tolerance| matches!(tolerance.scope, Scope::Step(_)))
    }

    pub(super) fn is_in_header(&self) -> bool {
        self.applied().any(|(_, applied)| applied.site.is_in_header())
    }

    pub(super) fn n_version_fields(&self) -> usize {
        self.tolerances.iter().filter_map(|tolerance| tolerance.version_field()).count()
    }

    /// Whether the attempt adjusts a length or an order, or skips bytes, just to make the message
    /// fit. Such an attempt is meaningless as a partial explanation.
    pub(super) fn is_forced_fit(&self) -> bool {
        self.specificity() == Specificity::Arbitrary
            || self.tolerances.iter().any(|Tolerance { mistake, .. }| {
                matches!(
                    mistake,
                    Mistake::Off(_)
                        | Mistake::LengthMissing(ContentEnd::After(_))
                        | Mistake::Extra(_)
                        | Mistake::Late(_)
                        | Mistake::Early(_)
                )
            })
    }

    /// Whether the only mistakes are bytes in the body that the version has no field for.
    pub(super) fn only_adds_to_body(&self) -> bool {
        let mut mistakes = self.tolerances.iter().map(|tolerance| tolerance.mistake);
        !self.is_in_header()
            && mistakes.all(|mistake| matches!(mistake, Mistake::Extra(_) | Mistake::Added(_)))
    }

    /// The cost of the mistakes alone.
    pub(super) fn cost_of_mistakes(&self) -> u32 {
        cost::of_mistakes(self.applied())
    }

    /// The total cost, including the penalty for implausible values.
    pub(super) fn cost(&self) -> u32 {
        self.cost_of_mistakes() + self.outcome.penalty()
    }

    /// The span of the first mistake.
    pub(super) fn span(&self) -> Span {
        let spans = self.applied().map(|(_, applied)| applied.span);
        spans.min_by_key(|span| span.at).unwrap_or(Span::new(BufferId::FRAME, 0, 0))
    }

    /// Whether both have the same mistakes at the same sites, and so differ at most in position.
    pub(super) fn has_kind_of(&self, other: &Attempt) -> bool {
        let kind = |(tolerance, applied): (Tolerance, AppliedMistake)| {
            (tolerance.mistake, applied.site, applied.n_occurrences)
        };
        self.applied().count() == other.applied().count()
            && self.applied().map(kind).all(|own| other.applied().map(kind).any(|its| its == own))
    }

    /// The mistakes without their parameters.
    fn variants(&self) -> impl Iterator<Item = Discriminant<Mistake>> {
        self.tolerances.iter().map(|tolerance| discriminant(&tolerance.mistake))
    }

    /// Describes the mistakes in one sentence, given the `texts` of their first occurrences.
    fn describe(&self, plan: &Plan, texts: &[String]) -> String {
        let described = self.tolerances.iter().zip(&self.outcome.applied).zip(texts);
        let mut described: Vec<(Tolerance, AppliedMistake, &str)> = described
            .filter_map(|((&tolerance, &applied), text)| Some((tolerance, applied?, text.as_str())))
            .collect();
        described.sort_by_key(|(tolerance, applied, _)| {
            // Missing fields at one offset are in definition order.
            let definition = tolerance.version_field().map(|field| std::ptr::from_ref(field.field));
            (applied.span.at, !applied.site.is_in_header(), definition)
        });
        let fields = described.iter().map(|&(tolerance, _, name)| (tolerance, name));
        let mut version_fields = versions::describe_fields(plan, fields);
        let mut clauses = Vec::new();
        for (tolerance, applied, text) in described {
            let throughout = wording::throughout(tolerance.mistake, &plan.body)
                .filter(|_| tolerance.scope == Scope::All(Class::Anything));
            clauses.extend(match (throughout, applied.n_occurrences) {
                _ if tolerance.version_field().is_some() => version_fields.take(),
                (Some(text), _) => Some(text.to_owned()),
                _ if matches!(tolerance.mistake, Mistake::RestMissing | Mistake::TagsAfterLoop) => {
                    Some(text.to_owned())
                }
                (None, 1) => Some(text.to_owned()),
                (None, n) => {
                    Some(format!("{text}, and likewise in {}", counted(n - 1, "more place")))
                }
            });
        }
        clauses.join("; and ")
    }
}

impl Case<'_> {
    /// The repair for `attempt`, which has a fix only if the attempt explains every byte.
    pub(super) fn explanation(&self, attempt: &Attempt) -> Option<Repair> {
        let expected = self.expected?;
        let explanation = expected.explain(self.bytes, &attempt.tolerances);
        let edits = explanation.edits.filter(|_| attempt.outcome.explains());
        let message = attempt.describe(expected.body, &explanation.texts);
        let fixes = edits.map(|edits| self.fix(edits));
        let repair = Repair::new(attempt.span(), message, attempt.cost()).with_fixes(fixes);
        let fault = |idx: usize| {
            let mut single = attempt.clone();
            let others = single.outcome.applied.iter_mut().enumerate();
            others.filter(|(other, _)| *other != idx).for_each(|(_, applied)| *applied = None);
            Fault {
                span: single.span(),
                message: single.describe(expected.body, &explanation.texts),
            }
        };
        let mut faults = Vec::from_iter((0..attempt.tolerances.len()).map(fault));
        faults.sort_by_key(|fault| fault.span.at);
        let is_split = faults.len() > 1 && attempt.outcome.explains();
        Some(if is_split { Repair { faults, ..repair } } else { repair })
    }

    /// Converts the most likely attempts to repairs, merging those that differ only in position.
    pub(super) fn explanations(&self, exact: &[Attempt]) -> Vec<Repair> {
        let mut sorted = Vec::from_iter(exact);
        sorted.sort_by_cached_key(|attempt| {
            let n_occurrences: usize = attempt.applied().map(|(_, used)| used.n_occurrences).sum();
            let evidence = Reverse((attempt.outcome.text, n_occurrences));
            (attempt.cost(), evidence, attempt.span().at)
        });
        let max_cost = sorted.first().map_or(0, |best| best.cost()) + cost::MAX_SPREAD;
        sorted.retain(|attempt| attempt.cost() <= max_cost);
        sorted.truncate(limits::MAX_COMPARED_ATTEMPTS);
        let mut repairs: Vec<(&Attempt, Repair)> = Vec::new();
        for attempt in sorted {
            let Some(mut repair) = self.explanation(attempt) else {
                continue;
            };
            // Skip an adjustment or a variation if a more likely mistake has the same result.
            let result = |repair: &Repair| repair.fixes.first()?.apply(self.bytes);
            let is_redundant = |known: &Attempt, reported: &Repair| {
                (attempt.is_forced_fit() || attempt.variants().eq(known.variants()))
                    && reported.span.at == repair.span.at
                    && (repair.fixes.is_empty() || result(reported) == result(&repair))
            };
            let mut reported = repairs.iter_mut();
            match reported.find(|(known, reported)| {
                known.has_kind_of(attempt) || is_redundant(known, reported)
            }) {
                Some((_, reported)) => reported.fixes.append(&mut repair.fixes),
                None => repairs.push((attempt, repair)),
            }
        }
        repairs.into_iter().map(|(_, repair)| repair).collect()
    }
}
