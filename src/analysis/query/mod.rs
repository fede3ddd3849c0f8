//! Selects exchanges or records and the values to show for them: CEL filters, column lists and sort orders.
//! Names are those of the JSON output, with message fields under `body`; see docs/FILTER.md.
//!
//! Invariant: input that can never work is a [`QueryError`] before any capture is read. Evaluation
//! never fails: a missing value makes a filter false and leaves a cell empty. Messages are decoded
//! only when the result depends on their content.

mod body;
mod column;
mod computed;
mod error;
mod filter;
mod group_fetches;
mod info;
mod observed;
mod path;
mod record_column;
mod selection;
pub(crate) mod shorthand;
mod sort;
mod subnet;
mod types;

pub use column::{Column, column_names, columns};
pub(crate) use column::{
    ColumnSource, ListColumn, columns_from, dated_columns, default_columns, live_columns,
};
pub use error::QueryError;
pub use filter::{Filter, conjunction, text_literal, time_literal};
pub(crate) use filter::{RecordFilter, Undecided, UndecidedCounts, time_operand};
pub(crate) use info::{INFO, Info};
pub use observed::{ObservedValues, ValueCounter};
pub use path::complete_path;
pub(crate) use path::{Bodies, BodyPath};
pub(crate) use record_column::{RecordColumn, RecordDefaults};
pub(crate) use selection::Matches;
pub use selection::Selection;
pub(crate) use sort::{Key as SortKey, RecordSort};
pub use sort::{Sort, SortKeys};
pub(crate) use types::INTEREST;
pub(crate) use types::Ty;
pub use types::filter_names;
