//! Orders the explanations of a message, and finds those that rival the best one.
//!
//! The cost decides which explanation comes first. Its repair is made only if the values are then
//! plausible, and no rival gives other bytes. A rival either costs about the same, or is a mistake
//! that encoders make and leaves values that are as plausible.

use std::cmp::Ordering;

use super::{Case, Fix, Repair, cost, fix::Doubt};
use crate::protocol::decode::edit::EditEffect;
use crate::protocol::decode::{limits, trial::UNUSUAL};

/// How good the result of a fix is.
#[derive(Clone, Copy)]
struct Grade {
    /// Whether a field's content, such as a record batch, is malformed afterwards.
    has_problems: bool,
    is_implausible: bool,
    /// Whether the fix only overwrites bytes, which any damage may have changed.
    keeps_length: bool,
    /// The score of implausible and unusual values afterwards.
    penalty: u32,
}

impl Grade {
    /// Whether this result of an explanation that costs `cost` rivals `best`.
    fn rivals(self, cost: u32, best: Grade, is_close: bool) -> bool {
        let is_common = cost <= cost::MAX_RIVAL + self.penalty || self.keeps_length;
        let is_as_likely = match self.penalty.cmp(&best.penalty) {
            Ordering::Less => true,
            Ordering::Equal => is_close || is_common,
            Ordering::Greater => is_close && self.penalty < best.penalty + UNUSUAL,
        };
        is_as_likely && (best.has_problems || !self.has_problems)
    }
}

impl Case<'_> {
    /// Sorts `repairs` and drops the unlikely ones. Afterwards the best one shares the lowest cost
    /// with its rivals, and these have only their fixes that compete.
    pub(super) fn rank(&self, mut repairs: Vec<Repair>) -> Vec<Repair> {
        keep_likely(&mut repairs);
        let with_grade = |repair: Repair| {
            let grade = repair.fixes.first().and_then(|fix| self.grade(fix));
            (repair, grade)
        };
        let mut graded: Vec<(Repair, Option<Grade>)> =
            repairs.into_iter().map(with_grade).collect();
        if graded.iter().any(|(_, grade)| grade.is_some_and(|grade| !grade.has_problems)) {
            for (repair, grade) in &mut graded {
                let has_problems = grade.is_some_and(|grade| grade.has_problems);
                repair.cost += if has_problems { cost::MALFORMED_CONTENT } else { 0 };
            }
            graded.sort_by_key(|(repair, _)| repair.cost);
        }
        let best = graded.first().and_then(|&(_, grade)| grade);
        let mut repairs = Vec::from_iter(graded.into_iter().map(|(repair, _)| repair));
        self.join_equivalents(&mut repairs);
        if let Some(best) = best {
            self.mark_rivals(&mut repairs, best);
        }
        repairs.truncate(limits::MAX_REPAIRS);
        repairs
    }

    /// Makes one explanation of the best ones that give the same bytes, which cannot tell them apart.
    fn join_equivalents(&self, repairs: &mut Vec<Repair>) {
        let result = |repair: &Repair| repair.fixes.first()?.apply(self.bytes);
        let Some((lowest_cost, bytes)) =
            repairs.first().and_then(|best| Some((best.cost, result(best)?)))
        else {
            return;
        };
        let max_cost = cost::MAX_SINGLE.min(lowest_cost + cost::EQUIVALENCE_MARGIN);
        let is_equivalent = |idx: &usize| {
            let other = repairs.get(*idx).filter(|other| other.cost <= max_cost);
            other.and_then(result).as_ref() == Some(&bytes)
        };
        // Of many, the first and the last differ most.
        let mut equivalents = (1..repairs.len()).filter(is_equivalent);
        let chosen = [equivalents.next_back(), equivalents.next()];
        let mut others =
            Vec::from_iter(chosen.into_iter().flatten().map(|idx| repairs.remove(idx)));
        let Some(best) = repairs.first_mut().filter(|_| !others.is_empty()) else {
            return;
        };
        best.faults.clear();
        best.message.insert_str(0, "either ");
        while let Some(mut other) = others.pop() {
            best.message += &format!("; or {}", other.message);
            best.fixes.append(&mut other.fixes);
        }
        // If one reading adds or removes a value, the report says so.
        best.fixes
            .sort_by_key(|fix| fix.edits.iter().all(|edit| edit.effect == EditEffect::Encoding));
    }

    fn mark_rivals(&self, repairs: &mut [Repair], best: Grade) {
        let lowest_cost = repairs.first().map_or(0, |repair| repair.cost);
        for repair in repairs.iter_mut() {
            let cost = repair.cost;
            let is_close = cost <= lowest_cost + cost::TIE_MARGIN;
            let competes = |fix: &Fix| {
                self.grade(fix).map_or(is_close, |grade| grade.rivals(cost, best, is_close))
            };
            let had_fixes = !repair.fixes.is_empty();
            repair.fixes.retain(competes);
            let is_rival = if had_fixes { !repair.fixes.is_empty() } else { is_close };
            repair.cost = if is_rival { lowest_cost } else { repair.cost.max(lowest_cost + 1) };
        }
        repairs.sort_by_key(|repair| repair.cost);
        if let Some(fix) = repairs.first_mut().and_then(|best| best.fixes.first_mut())
            && best.is_implausible
            && fix.own_edits().iter().any(|edit| edit.range.start >= self.start)
        {
            fix.doubt = Some(Doubt::Implausible);
        }
    }

    /// Returns `None` if the result of `fix` is not one message.
    fn grade(&self, fix: &Fix) -> Option<Grade> {
        let bytes = fix.apply(self.bytes)?;
        let result = self.restored(&bytes)?;
        let outcome = result.baseline.as_ref()?;
        Some(Grade {
            has_problems: !outcome.contents.is_empty() && !result.problem_spans().is_empty(),
            is_implausible: outcome.implausible_at.is_some(),
            keeps_length: bytes.len() == self.bytes.len(),
            penalty: outcome.penalty(),
        })
    }
}

/// Sorts by cost, merges equal descriptions, and drops what probably fits by chance.
fn keep_likely(repairs: &mut Vec<Repair>) {
    repairs.sort_by_key(|repair| repair.cost);
    let max_cost = repairs.first().map_or(0, |repair| repair.cost) + cost::MAX_SPREAD;
    let mut kept: Vec<Repair> = Vec::new();
    for mut repair in repairs.drain(..).filter(|repair| repair.cost <= max_cost) {
        match kept.iter_mut().find(|known| known.message == repair.message) {
            Some(known) => known.fixes.append(&mut repair.fixes),
            None => kept.push(repair),
        }
    }
    *repairs = kept;
}
