//! The lines that list the readings of a guess.

use crate::analysis::model::escape_str;
use crate::message::tree::Tree;

/// Introduces the readings where flags choose among them.
pub(crate) const READINGS_HEADING: &str =
    "possibly one of these; --reading N shows it, --strict shows what a receiver sees";

/// One escaped line for each reading, with a mark on the one that is shown. There is none if the only
/// reading is shown.
pub(crate) fn reading_lines(tree: &Tree) -> Vec<String> {
    let (readings, shown) = (tree.readings(), tree.shown_reading());
    if readings.len() == 1 && shown.is_some() {
        return Vec::new();
    }
    let lines = readings.iter().enumerate().map(|(idx, reading)| {
        let mark = if shown == Some(idx) { '>' } else { ' ' };
        format!("{mark} {}  {}", idx + 1, escape_str(&reading.summary))
    });
    lines.collect()
}
