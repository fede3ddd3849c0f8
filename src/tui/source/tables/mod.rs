//! Builds the tables: findings, statistics, groups, transactions, connections and the reference.
#![allow(dead_code)]

pub(crate) mod model;

use crate::{
    session::{Index, Session},
    stats::ExchangeFilter,
};
use model::{TableData, TableId};

/// What a table of a capture is built from.
#[derive(Clone, Copy)]
pub(crate) struct TableInput<'a> {
    pub session: &'a Session,
    pub index: &'a Index,
    /// Selects the exchanges to count. It rejects all of them once `stop` returns true.
    pub keep: ExchangeFilter<'a>,
    /// Whether the table is no longer wanted.
    pub stop: &'a dyn Fn() -> bool,
}

/// Builds a table that needs no capture; `None` for any other.
pub(crate) fn reference_table(_id: &TableId) -> Option<TableData> {
    None
}

/// Builds a table of a capture.
pub(crate) fn capture_table(_input: TableInput<'_>, _id: &TableId) -> TableData {
    TableData::default()
}
