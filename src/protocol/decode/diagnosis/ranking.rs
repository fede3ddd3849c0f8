//! Compares the likely repairs of a message by their results.
//!
//! How common a mistake is decides which repairs are considered, but not which one is made. That
//! is the one with the fewest edits, and only if no other gives as good a result with as few.

use super::{Case, Fix, Repair};
use crate::protocol::decode::trial::IMPLAUSIBLE;

/// How good the result of a fix is. Less is better in each member.
#[derive(Clone, Copy)]
struct Grade {
    /// Whether a field's content, such as a record batch, is malformed afterwards.
    has_problems: bool,
    n_edits: usize,
    /// The score of implausible and unusual values afterwards.
    penalty: u32,
}

impl Grade {
    /// Whether the bytes give no reason to prefer `best`. A merely unusual value is not one.
    fn ties_with(self, best: Grade) -> bool {
        (best.has_problems || !self.has_problems)
            && self.n_edits <= best.n_edits
            && self.penalty < best.penalty + IMPLAUSIBLE
    }
}

impl Case<'_> {
    /// Moves the best of `repairs`, which are sorted by cost, to the front. Afterwards it shares
    /// the lowest cost with the equally good ones, and these have only their equally good fixes.
    pub(super) fn rank(&self, repairs: &mut [Repair]) {
        let lowest_cost = repairs.first().map_or(0, |repair| repair.cost);
        if repairs.iter().flat_map(|repair| &repair.fixes).count() < 2 {
            return;
        }
        let Some((best_idx, best)) = self.best(repairs) else {
            return;
        };
        if let Some(through_best) = repairs.get_mut(..=best_idx) {
            through_best.rotate_right(1);
        }
        // A repair without a fix cannot be graded, and keeps its cost.
        for repair in repairs.iter_mut().filter(|repair| !repair.fixes.is_empty()) {
            let is_cheapest = repair.cost == lowest_cost;
            let ties =
                |fix: &Fix| self.grade(fix).map_or(is_cheapest, |grade| grade.ties_with(best));
            repair.fixes.retain(ties);
            repair.cost = match repair.fixes.is_empty() {
                true => repair.cost.max(lowest_cost + 1),
                false => lowest_cost,
            };
        }
        repairs.sort_by_key(|repair| repair.cost);
    }

    /// The repair with the fewest edits, of those whose values are as plausible as the first one's.
    /// One that has to invent a value does not displace a more likely one.
    fn best(&self, repairs: &[Repair]) -> Option<(usize, Grade)> {
        let grade = |repair: &Repair| self.grade(repair.fixes.first()?);
        let max_penalty = grade(repairs.first()?)?.penalty;
        repairs
            .iter()
            .enumerate()
            .filter(|(idx, repair)| *idx == 0 || !repair.fixes.iter().any(Fix::has_placeholder))
            .filter_map(|(idx, repair)| Some((idx, grade(repair)?)))
            .filter(|(_, grade)| grade.penalty <= max_penalty)
            .min_by_key(|(_, grade)| (grade.has_problems, grade.n_edits))
    }

    /// Returns `None` if the result of `fix` is not one message.
    fn grade(&self, fix: &Fix) -> Option<Grade> {
        let bytes = fix.apply(self.bytes)?;
        let result = self.restored(&bytes)?;
        // A size prefix that is wrong as it stands is a mistake of its own.
        let edits = if self.has_correct_size() { fix.own_edits() } else { fix.edits.as_slice() };
        let changes = edits
            .iter()
            .filter(|edit| self.bytes.get(edit.range.clone()) != Some(edit.replacement.as_slice()));
        Some(Grade {
            has_problems: !result.problem_spans().is_empty(),
            n_edits: changes.count(),
            penalty: result.baseline?.penalty(),
        })
    }
}
