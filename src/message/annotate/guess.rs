//! Lists the readings of a diagnosis that is a guess, and decides whether to show the first.

use super::repair::{self, Examine};
use crate::message::tree::{MAX_READINGS, Reading, Tree};
use crate::protocol::decode::{Confidence, Repair, differences, is_plausible_value};
use crate::protocol::event::{Code, Role, Severity};

/// A guess with so many unrelated faults is rarely right.
const MIN_UNLIKELY_FAULTS: usize = 3;

/// Adds the diagnosis `repairs` to `tree`, and a reading for each if it is a guess. `examiner`
/// starts the examination of one.
pub(super) fn apply<'a>(
    tree: &mut Tree,
    repairs: Vec<Repair>,
    examiner: impl Fn() -> Box<Examine<'a>>,
) {
    let is_guess = repairs.first().is_some_and(|best| !best.is_confident());
    let undiagnosed = (is_guess && repairs.len() > 1).then(|| tree.clone());
    let mut repairs = Vec::from_iter(repairs.into_iter().take(MAX_READINGS));
    let (shared, summaries) = differences(&repairs);
    let rivals = repairs.split_off(repairs.len().min(1));
    let has_many_faults =
        repairs.iter().any(|best| best.n_unrelated_faults() >= MIN_UNLIKELY_FAULTS);
    let is_strict_plausible = is_guess && is_plausible(tree);
    repair::apply(tree, repairs, &*examiner());
    if !is_guess || tree.confidence() != Some(Confidence::Low) {
        return;
    }
    let diagnosed = |rival| {
        let mut other = undiagnosed.clone()?;
        repair::apply(&mut other, vec![rival], &*examiner());
        Some(other)
    };
    let others = Vec::from_iter(rivals.into_iter().filter_map(diagnosed));
    others.iter().for_each(|other| tree.keep_secrets_of(other));
    let trees = [tree.clone()].into_iter().chain(others).zip(summaries);
    tree.set_readings(
        trees.map(|(tree, summary)| Reading::new(summary, tree, None)).collect(),
        shared,
    );
    if has_many_faults || is_strict_plausible {
        tree.show_strict();
    }
}

/// Whether a strict tree reaches its last byte, with values that real messages have or with nulls.
fn is_plausible(tree: &Tree) -> bool {
    let is_stopped = |code| matches!(code, Code::Short | Code::ImpossibleCount | Code::FrameSize);
    let has_plausible_value = |id| {
        tree.node(id).zip(tree.raw_value(id)).is_none_or(|(node, value)| {
            node.role != Role::Undecoded && is_plausible_value(node, value)
        })
    };
    let problems = tree.problems().iter().map(|found| &found.problem);
    let mut errors = problems.clone().filter(|it| it.severity == Severity::Error).peekable();
    // A forbidden null leaves every byte in its place.
    let has_only_nulls =
        errors.peek().is_some() && errors.all(|it| it.code == Code::UnexpectedNull);
    has_only_nulls
        || !problems.clone().any(|it| is_stopped(it.code)) && tree.nodes().all(has_plausible_value)
}
