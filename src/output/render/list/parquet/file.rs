//! Writes buffered rows to a Parquet file, a few row groups at a time.

use std::{
    io::{self, Write},
    num::NonZero,
    sync::Arc,
    thread,
};

use bytes::Bytes;
use parking_lot::Mutex;
use parquet::{
    basic::{Compression, Encoding},
    column::writer::get_column_writer,
    errors::{ParquetError, Result},
    file::{
        properties::WriterProperties,
        writer::{SerializedFileWriter, SerializedPageWriter, TrackedWrite},
    },
    schema::types::{ColumnPath, TypePtr},
};

use super::{
    columns::ParquetColumns,
    rows::{Leaves, ParquetRows},
};
use crate::parallel::map_in_order;

/// Large enough to amortise a reader's per-group overhead, small enough to hold in memory.
const MAX_ROW_GROUP_ROWS: usize = 65_536;

/// A row group is flushed early when its rows reach this size.
const MAX_ROW_GROUP_BYTES: usize = 16 << 20;

/// Row groups that are buffered and then encoded in parallel, if there are as many cores.
const MAX_BUFFERED_GROUPS: usize = 8;

/// A Parquet writer. The file is not valid until [`ParquetFile::finish`] is called.
pub struct ParquetFile<W: Write + Send> {
    writer: SerializedFileWriter<W>,
    /// The rows of the next row groups, of which the first `n_full` are complete.
    groups: Vec<Leaves>,
    n_full: usize,
}

impl<W: Write + Send> ParquetFile<W> {
    /// Starts a file with these columns.
    ///
    /// # Errors
    /// Any I/O error from `out`.
    pub fn new(out: W, columns: &ParquetColumns) -> io::Result<ParquetFile<W>> {
        let (schema, delta_encoded) = (columns.schema(), columns.delta_encoded());
        ParquetFile::with_schema(out, schema, delta_encoded, columns.leaves())
    }

    /// Starts a file whose rows have the leaf columns of the empty buffer `rows`.
    pub(super) fn with_schema(
        out: W,
        schema: Result<TypePtr>,
        delta_encoded: Vec<Vec<String>>,
        rows: Leaves,
    ) -> io::Result<ParquetFile<W>> {
        let mut properties = WriterProperties::builder()
            .set_compression(Compression::SNAPPY)
            .set_created_by(concat!("kafscope version ", env!("CARGO_PKG_VERSION")).to_owned());
        for path in delta_encoded {
            let path = ColumnPath::new(path);
            properties = properties
                .set_column_dictionary_enabled(path.clone(), false)
                .set_column_encoding(path, Encoding::DELTA_BINARY_PACKED);
        }
        let schema = schema.map_err(to_io_error)?;
        let writer = SerializedFileWriter::new(out, schema, properties.build().into());
        let n_cores = thread::available_parallelism().map_or(1, NonZero::get);
        Ok(ParquetFile {
            writer: writer.map_err(to_io_error)?,
            groups: vec![rows; n_cores.min(MAX_BUFFERED_GROUPS)],
            n_full: 0,
        })
    }

    /// Moves `rows` into the file, leaving it empty.
    ///
    /// # Errors
    /// Any I/O error from the output.
    pub fn append(&mut self, rows: &mut ParquetRows) -> io::Result<()> {
        self.append_leaves(&mut rows.leaves)
    }

    pub(super) fn append_leaves(&mut self, rows: &mut Leaves) -> io::Result<()> {
        if let Some(group) = self.groups.get_mut(self.n_full) {
            group.append(rows);
            let is_full = group.n_rows >= MAX_ROW_GROUP_ROWS || group.size() >= MAX_ROW_GROUP_BYTES;
            self.n_full += usize::from(is_full);
        }
        if self.n_full == self.groups.len() { self.flush() } else { Ok(()) }
    }

    /// Writes the remaining rows and the footer.
    ///
    /// # Errors
    /// Any I/O error from the output.
    pub fn finish(mut self) -> io::Result<()> {
        self.flush()?;
        self.writer.close().map_err(to_io_error)?;
        Ok(())
    }

    /// Encodes each buffered row group on a thread of its own, and writes them.
    fn flush(&mut self) -> io::Result<()> {
        self.n_full = 0;
        let columns = self.writer.schema_descr().columns().to_vec();
        let properties = Arc::clone(self.writer.properties());
        let encode = |rows: &Mutex<&mut Leaves>| -> Result<Vec<_>> {
            let mut rows = rows.lock();
            rows.n_rows = 0;
            let chunks = rows.columns.iter_mut().zip(&columns).map(|(leaf, column)| {
                let mut pages = TrackedWrite::new(Vec::with_capacity(leaf.size()));
                let sink = Box::new(SerializedPageWriter::new(&mut pages));
                let writer = get_column_writer(Arc::clone(column), Arc::clone(&properties), sink);
                let chunk = leaf.write(writer)?;
                Ok((Bytes::from(pages.into_inner()?), chunk))
            });
            chunks.collect()
        };
        let mut write = |chunks: Result<Vec<(Bytes, _)>>| {
            let mut group = self.writer.next_row_group()?;
            for (pages, chunk) in chunks? {
                group.append_column(&pages, chunk)?;
            }
            group.close().map(drop)
        };
        let groups = self.groups.iter_mut().filter(|rows| rows.n_rows > 0);
        let write = |_: &_, chunks| write(chunks).map_err(to_io_error);
        map_in_order(groups.map(Mutex::new), |_| MAX_ROW_GROUP_BYTES, encode, write)
    }
}

/// Converts a Parquet error, unwrapping the underlying I/O error if there is one.
fn to_io_error(error: ParquetError) -> io::Error {
    match error {
        ParquetError::External(error) => match error.downcast::<io::Error>() {
            Ok(error) => *error,
            Err(error) => io::Error::other(error),
        },
        error => io::Error::other(error),
    }
}
