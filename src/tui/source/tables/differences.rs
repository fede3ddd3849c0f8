//! The table of the fields in which two messages differ.

use super::{
    cells::{details, text, text_column},
    model::{TableData, TableRow},
};
use crate::analysis::model::Truncation;
use crate::message::compare::Difference;
use crate::message::tree::Tree;
use crate::output::render::DifferenceText;
use crate::protocol::event::{Text, counted};

/// Maximum number of rows. The trees mark all differences.
pub(crate) const MAX_DIFFERENCES: usize = 10_000;

/// One row for each difference, in the same order.
pub(crate) fn differences_table(
    [first, second]: [&str; 2],
    trees: [&Tree; 2],
    differences: &[Difference],
) -> TableData {
    let rows = differences.iter().take(MAX_DIFFERENCES).map(|difference| {
        let it = DifferenceText::new(trees, difference, Truncation::Short);
        let DifferenceText { was, is, .. } = &it;
        let values = [was, is].map(|value| value.as_deref().unwrap_or("absent"));
        let [first, second] = values.map(Text::value);
        let (parent, name) = it.path.rsplit_once('.').unwrap_or(("", &it.path));
        let key = it.key.as_deref().unwrap_or_default();
        let cells = [name.into(), first, second, key.into(), parent.into(), (&it.range).into()];
        TableRow {
            cells: cells.map(text).into(),
            details: details([("", it.path.as_str()), ("", &values.join(" -> ")), ("for", key)]),
            id: it.path.clone(),
            ..TableRow::default()
        }
    });
    let note = if differences.len() > MAX_DIFFERENCES {
        Some(format!("only the first {MAX_DIFFERENCES} differences are listed"))
    } else {
        let note = "a folded batch counts as one difference; Enter on its row lists its fields";
        differences.iter().any(|it| is_whole_batch(trees, it)).then(|| note.to_owned())
    };
    TableData {
        title: format!("{first} -> {second}: {}", counted(differences.len(), "difference")).into(),
        columns: vec![
            text_column("field", 20, 0),
            text_column("first", 12, 0),
            text_column("second", 12, 0),
            text_column("for", 24, 1),
            text_column("in", 24, 3),
            text_column("location", 12, 2),
        ],
        rows: rows.collect(),
        note,
        placeholder: "all fields are equal".to_owned(),
        ..TableData::default()
    }
}

/// Whether `difference` is a pair of batches that were compared only by their bytes.
pub(crate) fn is_whole_batch([from, to]: [&Tree; 2], difference: &Difference) -> bool {
    let pair = difference.from.zip(difference.to);
    pair.is_some_and(|(first, second)| from.deferred(first).or(to.deferred(second)).is_some())
}
