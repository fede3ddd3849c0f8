//! The lines that list the readings of a guess.

use crate::analysis::model::{Truncation, escape_str};
use crate::message::tree::Tree;
use crate::protocol::event::{Code, Role, Severity};

/// The most words in the summary of a reading, which leaves room for its number on a line of 30.
const MAX_SUMMARY_WORDS: usize = 27;

/// One escaped line of the list.
pub(crate) struct ReadingLine {
    pub text: String,
    /// Whether it is the entry for the tree that is shown.
    pub is_selected: bool,
}

/// The faults that all readings share, and then an entry for each reading and for the strict tree.
/// `advice` ends the heading. A single reading gives only the faults that its tree lacks.
pub(crate) fn reading_lines(tree: &Tree, advice: &str) -> Vec<ReadingLine> {
    fitted_reading_lines(tree, advice, Truncation::Short)
}

/// Like [`reading_lines`]. With [`Truncation::Wide`], no summary is cut.
pub(super) fn fitted_reading_lines(
    tree: &Tree,
    advice: &str,
    truncation: Truncation,
) -> Vec<ReadingLine> {
    let plain = |text: String| ReadingLine { text, is_selected: false };
    let shared = |lead: &'static str| {
        tree.shared_faults().iter().map(move |fault| plain(format!("{lead}{}", escape_str(fault))))
    };
    let (readings, shown) = (tree.readings(), tree.shown_reading());
    let first = match readings {
        [_] if shown.is_none() => return shared("possibly ").collect(),
        [] | [_] => return Vec::new(),
        [first, ..] => first,
    };
    let entry = |idx: Option<usize>, text: &str| {
        let is_selected = shown == idx;
        let mark = if is_selected { '>' } else { ' ' };
        let number = idx.map_or("-".to_owned(), |idx| (idx + 1).to_string());
        ReadingLine { text: format!("{mark} {number}  {text}"), is_selected }
    };
    let mut lines = Vec::from_iter(shared("in every reading, possibly "));
    lines.push(plain(format!("possibly one of these{advice}")));
    for (idx, reading) in readings.iter().enumerate() {
        let remark = if reading.lacks_repair() { "[no repair] " } else { "" };
        let words = Vec::from_iter(reading.summary.split(' '));
        let summary = match words.split_at_checked(MAX_SUMMARY_WORDS) {
            Some((kept, [_, ..])) if truncation != Truncation::Wide => kept.join(" ") + "...",
            _ => reading.summary.clone(),
        };
        lines.push(entry(Some(idx), &format!("{remark}{}", escape_str(&summary))));
    }
    if first.tree.has_recovery() {
        let problems = first.tree.problems().iter().map(|found| &found.problem);
        let mut errors = problems.filter(|problem| problem.severity == Severity::Error).peekable();
        // A size prefix says whether a message is cut.
        let is_size = |id| first.tree.node(id).is_some_and(|node| node.role == Role::FrameSize);
        let is_cut = !first.tree.nodes().any(is_size)
            && errors.peek().is_some()
            && errors.all(|error| error.code == Code::Short);
        let what =
            if is_cut { "which may be valid, but truncated" } else { "as a receiver reads it" };
        lines.push(entry(None, &format!("the strict tree, {what}")));
    }
    lines
}
