//! Counts the rows that cannot be written as they were asked for.

use std::ops::AddAssign;

use super::select::Rows;
use crate::analysis::model::RecordRow;
use crate::analysis::query::RecordColumn;
use crate::cli::support::output::Output;
use crate::protocol::{event::counted, value_format::Shortfall};

#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Omissions {
    /// Records that `--raw` left out, because its output would pass asterisks for their bytes.
    n_masked: usize,
    /// Records with an empty cell, by cause.
    n_without_schema: usize,
    n_beyond_limit: usize,
}

impl Omissions {
    /// Makes the command fail if there are any.
    pub(super) fn report(self, output: &Output) {
        let reasons = [
            (
                self.n_masked,
                "--raw omitted",
                "with a masked secret; --show-secrets prints them as captured",
            ),
            (
                self.n_without_schema,
                "--columns could not decode",
                "whose schema the registry did not give",
            ),
            (
                self.n_beyond_limit,
                "--columns could not decode",
                "beyond a limit; the columns key_error and value_error name it",
            ),
        ];
        let occurred = reasons.into_iter().filter(|&(n, ..)| n > 0);
        let texts = occurred.map(|(n, what, why)| format!("{what} {} {why}", counted(n, "record")));
        let texts = Vec::from_iter(texts);
        if !texts.is_empty() {
            output.left_out.record(&texts.join(". Also, "));
        }
    }
}

impl AddAssign for Omissions {
    fn add_assign(&mut self, more: Omissions) {
        self.n_masked += more.n_masked;
        self.n_without_schema += more.n_without_schema;
        self.n_beyond_limit += more.n_beyond_limit;
    }
}

/// A buffer of rows, and what they lack.
#[derive(Clone)]
pub(super) struct CheckedRows<'c, R> {
    pub(super) rows: R,
    columns: &'c [RecordColumn],
    is_raw: bool,
    omissions: Omissions,
}

impl<'c, R> CheckedRows<'c, R> {
    pub(super) fn new(rows: R, columns: &'c [RecordColumn], is_raw: bool) -> Self {
        CheckedRows { rows, columns, is_raw, omissions: Omissions::default() }
    }

    /// What the rows since the last call lack.
    pub(super) fn take_omissions(&mut self) -> Omissions {
        std::mem::take(&mut self.omissions)
    }
}

impl<R: Rows> Rows for CheckedRows<'_, R> {
    fn push(&mut self, row: &RecordRow<'_>) {
        if self.is_raw && self.columns.iter().any(|column| column.is_masked(row)) {
            self.omissions.n_masked += 1;
            return;
        }
        self.rows.push(row);
        if row.shortfall().is_none() {
            return;
        }
        match self.columns.iter().find_map(|column| column.shortfall(row)) {
            Some(Shortfall::MissingSchema) => self.omissions.n_without_schema += 1,
            Some(Shortfall::BeyondLimit) => self.omissions.n_beyond_limit += 1,
            None => {}
        }
    }

    fn size(&self) -> usize {
        self.rows.size()
    }
}
