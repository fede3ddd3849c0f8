//! Builds the tables: findings, statistics, groups, transactions, connections and the reference.
//!
//! While the index grows, builders work on a copy of it, because a reader blocks the indexer and
//! the indexer blocks the screen.

mod analysis;
mod brokers;
pub(crate) mod build;
mod cells;
pub(crate) mod changes;
mod connections;
pub(crate) mod differences;
pub(crate) mod evidence;
pub(crate) mod findings;
mod group_offsets;
mod groups;
pub(crate) mod model;
mod packets;
mod reference;
mod segment_statistics;
mod statistics;
mod topics;
mod transaction_values;
mod transactions;
mod values;

use crate::analysis::history::ExchangeFilter;
use crate::analysis::query::Filter;
use crate::analysis::stats::By;
use crate::output::render::{role_settings_table, versions_table};
use crate::source::session::{Index, Session};
use model::{Detail, Sizing, TableColumn, TableData, TableId, TableRow};

/// What a table of a capture is built from.
#[derive(Clone, Copy)]
pub(crate) struct TableInput<'a> {
    pub session: &'a Session,
    pub index: &'a Index,
    /// Selects the exchanges to count. It rejects all of them once the build is cancelled.
    pub keep: ExchangeFilter<'a>,
    /// What `keep` stands for, if that is known.
    pub filter: Option<&'a Filter>,
    /// Whether `keep` rejects any exchange.
    pub is_filtered: bool,
    /// Whether the build has been cancelled.
    pub stop: &'a dyn Fn() -> bool,
}

/// Builds a table that needs no capture; `None` for any other.
pub(crate) fn reference_table(id: &TableId) -> Option<TableData> {
    match id {
        TableId::Apis => Some(reference::apis()),
        TableId::Errors => Some(reference::errors()),
        _ => None,
    }
}

/// Builds a table of a capture.
pub(crate) fn capture_table(input: TableInput<'_>, id: &TableId) -> TableData {
    let data = match id {
        TableId::Findings
        | TableId::Changes
        | TableId::Differences
        | TableId::Evidence
        | TableId::Segments(_) => TableData::default(),
        TableId::Stats(By::Topic) => topics::topics(input),
        TableId::Stats(By::Server) => brokers::brokers(input),
        TableId::Stats(by) => statistics::by_dimension(input, *by),
        TableId::Versions => {
            topics::account(versions_table(input.session, input.index, input.keep))
        }
        TableId::Settings(role) => {
            topics::account(role_settings_table(input.session, input.index, input.keep, *role))
        }
        TableId::Topic(name, table) => topics::of_topic(input, name, *table),
        TableId::Groups => groups::groups(input),
        TableId::Group(id) => groups::rebalances(input, id),
        TableId::GroupEvents(id) => groups::events(input, id),
        TableId::Transactions => transactions::transactions(input),
        TableId::Transaction { cluster, id, nth } => {
            transactions::events(input, *cluster, id, *nth)
        }
        TableId::ProducerFaults { id, n } => transactions::faults(input, *id, *n),
        TableId::Connections => connections::connections(input),
        TableId::Apis => reference::apis(),
        TableId::Errors => reference::errors(),
    };
    with_whole_names(data)
}

fn with_whole_names(mut data: TableData) -> TableData {
    for row in &mut data.rows {
        lead_with_whole_names(row, &data.columns);
    }
    data
}

/// Starts the details of a row with the names that identify it, if its cells may shorten them.
fn lead_with_whole_names(row: &mut TableRow, columns: &[TableColumn]) {
    for (column, cell) in columns.iter().zip(&row.cells).rev() {
        if column.hide_rank == 0
            && matches!(column.sizing, Sizing::Text { min } if cell.text.len() > min)
        {
            let has_name =
                |detail: &Detail| detail.row.is_none() && detail.text.starts_with(&*cell.text);
            let is_shown = row
                .details
                .first()
                .is_some_and(|it| it.text.contains(&*cell.text) && it.row.is_none());
            let detail = match row.details.iter().position(has_name) {
                _ if is_shown => continue,
                Some(idx) => row.details.remove(idx),
                None => Detail::new(column.title, &*cell.text),
            };
            row.details.insert(0, detail);
        }
    }
}
