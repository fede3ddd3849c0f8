//! Writes buffered rows to a Parquet file, one row group at a time.

use std::io::{self, Write};

use parquet::{
    basic::{Compression, Encoding},
    errors::ParquetError,
    file::{properties::WriterProperties, writer::SerializedFileWriter},
    schema::types::{ColumnPath, TypePtr},
};

use super::{
    columns::ParquetColumns,
    rows::{Leaves, ParquetRows},
};

/// Large enough to amortise a reader's per-group overhead, small enough to hold in memory.
const MAX_ROW_GROUP_ROWS: usize = 65_536;

/// A row group is flushed early when its rows reach this size.
const MAX_ROW_GROUP_BYTES: usize = 32 << 20;

/// A Parquet writer. The file is not valid until [`ParquetFile::finish`] is called.
pub struct ParquetFile<W: Write + Send> {
    writer: SerializedFileWriter<W>,
    /// The rows of the next row group.
    rows: Leaves,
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
        schema: parquet::errors::Result<TypePtr>,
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
        Ok(ParquetFile {
            writer: writer.map_err(to_io_error)?,
            rows,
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
        self.rows.append(rows);
        match self.rows.n_rows >= MAX_ROW_GROUP_ROWS || self.rows.size() >= MAX_ROW_GROUP_BYTES {
            true => self.flush_row_group().map_err(to_io_error),
            false => Ok(()),
        }
    }

    /// Writes the remaining rows and the footer.
    ///
    /// # Errors
    /// Any I/O error from the output.
    pub fn finish(mut self) -> io::Result<()> {
        if self.rows.n_rows > 0 {
            self.flush_row_group().map_err(to_io_error)?;
        }
        self.writer.close().map_err(to_io_error)?;
        Ok(())
    }

    fn flush_row_group(&mut self) -> parquet::errors::Result<()> {
        let mut group = self.writer.next_row_group()?;
        for leaf in &mut self.rows.columns {
            let Some(mut column) = group.next_column()? else {
                break;
            };
            leaf.write(&mut column)?;
            column.close()?;
        }
        group.close()?;
        self.rows.n_rows = 0;
        Ok(())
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
