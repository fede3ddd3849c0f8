//! Exports exchanges as the rows of a Parquet file.

use super::target::Target;
use crate::output::render::{ParquetColumns, ParquetFile, ParquetRows};
use crate::parallel::write_in_order;
use crate::source::session::Session;

/// Rows built per parallel job.
const CHUNK_ROWS: usize = 2_000;

/// Rows per job if the columns require decoding messages, which can be megabytes each.
const DECODED_CHUNK_ROWS: usize = 8;

/// Writes the given exchanges in order.
pub(super) fn write(
    columns: &ParquetColumns,
    session: &Session,
    numbers: &[usize],
    mut target: Target<'_>,
) -> anyhow::Result<()> {
    let index = session.index();
    let index = &*index;
    let chunks: Vec<&[usize]> = if columns.decodes() {
        numbers.chunks(DECODED_CHUNK_ROWS).collect()
    } else {
        numbers.chunks(CHUNK_ROWS).collect()
    };
    let fill = |(): &mut (), chunk: usize, rows: &mut ParquetRows| {
        let numbers = chunks.get(chunk).copied().unwrap_or_default();
        for exchange in numbers.iter().filter_map(|&n| index.exchange(n)) {
            rows.push(session, index, &exchange);
        }
    };
    let mut file = ParquetFile::new(&mut target, columns)?;
    write_in_order(chunks.len(), || (), || columns.rows(), fill, |rows| file.append(rows))?;
    file.finish()?;
    target.finish()
}
