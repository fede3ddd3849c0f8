//! The table of what changed in the clusters and their groups.

use std::collections::BTreeMap;

use serde_json::json;

use super::{
    account::{AccountRow, AccountTable},
    cells::{number, number_column, text, text_column},
    rfc3339,
};
use crate::analysis::history::{
    Change, ChangeKind, ExchangeFilter, History, Subject,
    brokers::{Broker, BrokerEvent, BrokerState},
    endings::MAX_HANDOVER,
};
use crate::analysis::model::escape_unquoted;
use crate::output::render::{report::cluster::event_text, text::time_of_day};
use crate::protocol::event::counted;

/// A restart or outage with more changes than this stands for them in one row.
const MAX_LISTED_CHANGES: usize = 5;

/// The filter selects changes by the exchange that shows them; it hides no earlier state.
pub(crate) fn changes_table(
    history: &History<'_>,
    keep: ExchangeFilter<'_>,
    lists_all: bool,
) -> AccountTable {
    let index = history.index;
    let is_kept = |change: &&Change| index.exchange(change.n as usize).is_some_and(|it| keep(&it));
    let changes = history.changes().all.iter().filter(is_kept);
    let events = if lists_all { &[][..] } else { &history.brokers().events };
    let mut by_event: BTreeMap<Option<usize>, Vec<&Change>> = BTreeMap::new();
    for change in changes {
        let n_begun = events.partition_point(|event| event.absence().start <= change.time);
        let event_idx =
            events.iter().take(n_begun).rposition(|event| is_part_of(history, change, event));
        by_event.entry(event_idx).or_default().push(change);
    }
    let mut rows = Vec::new();
    for (event_idx, changes) in by_event {
        match event_idx.and_then(|idx| events.get(idx)) {
            Some(event) if changes.len() > MAX_LISTED_CHANGES => {
                rows.push((time_of(event), event_row(event, &changes)));
            }
            _ => rows.extend(changes.into_iter().map(|change| (change.time, row(change)))),
        }
    }
    rows.sort_by_key(|&(time, _)| time);
    AccountTable {
        noun: "change",
        columns: vec![
            text_column("time", 15, 0),
            number_column("exchange", "n", 1),
            text_column("change", 30, 0),
        ],
        rows: rows.into_iter().map(|(_, row)| row).collect(),
        note: Some("The time is when the capture first shows a change.".to_owned()),
        ..AccountTable::default()
    }
}

/// Whether a change follows from an `event` that has begun. Metadata may show it much later. A partition
/// that is left without a leader keeps its own row.
fn is_part_of(history: &History<'_>, change: &Change, event: &BrokerEvent) -> bool {
    let Broker::Node(node) = event.broker else { return false };
    let Subject::Partition(partition) = &change.subject else {
        return change.subject == Subject::Broker(node)
            && matches!(change.kind, ChangeKind::BrokerLeft | ChangeKind::BrokerJoined);
    };
    let Some(before) = history.topology.state_at(partition, change.time - 1) else { return false };
    let end = event.time_of(BrokerState::LeadingAgain).unwrap_or(event.absence().end);
    if partition.topic.instance.cluster != node.cluster
        || before.last_time > end.saturating_add(MAX_HANDOVER)
    {
        return false;
    }
    match &change.kind {
        &ChangeKind::LeaderMoved { from, to } => to >= 0 && [from, to].contains(&node.id),
        ChangeKind::IsrChanged(isr) => {
            before.row.isr.iter().all(|id| isr.contains(id) || *id == node.id)
        }
        _ => false,
    }
}

fn time_of(event: &BrokerEvent) -> i64 {
    event.time_of(BrokerState::Stopped).unwrap_or(event.absence().start)
}

fn event_row(event: &BrokerEvent, changes: &[&Change]) -> AccountRow {
    let description =
        format!("{} ({}, listed by --all)", event_text(event), counted(changes.len(), "change"));
    AccountRow {
        cells: vec![text(time_of_day(time_of(event))), text(""), text(description)],
        ..AccountRow::default()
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
