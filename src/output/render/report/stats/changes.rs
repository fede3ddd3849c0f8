//! The table of what changed in the clusters and their groups.

use serde_json::json;

use super::{
    account::{AccountRow, AccountTable},
    cells::{number, number_column, text, text_column},
    rfc3339,
};
use crate::analysis::history::{Change, ExchangeFilter, History};
use crate::analysis::model::escape_unquoted;
use crate::output::render::text::time_of_day;

/// The filter selects changes by the exchange that shows them; it hides no earlier state.
pub(crate) fn changes_table(history: &History<'_>, keep: ExchangeFilter<'_>) -> AccountTable {
    let index = history.index;
    let is_kept = |change: &&Change| index.exchange(change.n as usize).is_some_and(|it| keep(&it));
    let changes = history.changes().all.iter().filter(is_kept);
    AccountTable {
        noun: "change",
        columns: vec![
            text_column("time", 15, 0),
            number_column("exchange", "n", 1),
            text_column("change", 30, 0),
        ],
        rows: changes.map(row).collect(),
        note: Some("The time is when the capture first shows a change.".to_owned()),
    }
}

fn row(change: &Change) -> AccountRow {
    let description = change.text().escaped(escape_unquoted);
    AccountRow {
        id: format!("{} {description}", change.n),
        cells: vec![text(time_of_day(change.time)), number(change.n), text(description)],
        exchanges: vec![change.n],
        json: json!({
            "type": "change",
            "kind": change.kind.name(),
            "time": rfc3339(change.time),
            "exchange": change.n,
            "field": change.field,
            "subject": change.subject.text().as_str(),
            "message": change.kind.text().as_str(),
        }),
        ..AccountRow::default()
    }
}
