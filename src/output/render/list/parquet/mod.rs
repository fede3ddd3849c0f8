//! Writes exchanges or records as a Parquet file, with one row for each.
//!
//! Worker threads fill [`ParquetRows`] for the same [`ParquetColumns`]. One [`ParquetFile`]
//! collects them and flushes a few row groups at a time, so memory use is bounded.
//!
//! Invariant: a cell has the same value as in `list --json`, except that times are timestamps
//! instead of strings.

mod columns;
mod file;
mod leaf;
mod records;
mod rows;
mod shape;

pub use columns::ParquetColumns;
pub use file::ParquetFile;
pub(crate) use records::RecordParquet;
pub use rows::ParquetRows;
