//! Lists of exchanges and records in every format (table, JSON lines, CSV, Parquet), and of record batches.
//!
//! Lists can have millions of rows, so the writers resolve their columns once, append to a buffer
//! that the caller reuses, and cache cells that repeat. Each thread uses its own writer.

mod batches;
mod cache;
mod cells;
mod csv;
mod index_entries;
mod json;
mod objects_csv;
mod parquet;
mod records;
mod reserved;
mod row;
mod table;
mod wait;

pub(super) use batches::codec_name;
pub(crate) use batches::{batch_cells, partition_json, stored_batch_json};
pub use batches::{batch_head, batch_row};
pub use cells::ColumnCells;
pub(crate) use cells::{info_forms, typed_cell};
pub use csv::ColumnCsv;
pub(crate) use index_entries::{index_json, index_table};
pub use json::{ColumnLine, ExchangeJson};
pub(crate) use objects_csv::write_objects_csv;
pub(crate) use parquet::RecordParquet;
pub use parquet::{ParquetColumns, ParquetFile, ParquetRows};
pub(crate) use records::{RecordTable, RecordText};
pub use row::ExchangeRow;
pub use table::{ColumnTable, ExchangeTable};
pub(crate) use wait::ExchangeWait;
