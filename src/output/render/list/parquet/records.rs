//! Shreds records into Parquet leaf columns. Keys and values are always binary, so that the schema
//! does not depend on the data.

use std::{
    io::{self, Write},
    sync::Arc,
};

use super::{
    file::ParquetFile,
    leaf::{LeafColumn, Levels},
    rows::Leaves,
    shape::{Shape, list, message_schema},
};
use crate::analysis::model::{RecordField as F, RecordRow, RecordType, RecordValue};
use crate::analysis::query::{ListColumn, RecordColumn};
use crate::source::record_scan::Provenance;

/// Columns whose values increase in small steps.
const DELTA_ENCODED: [F; 7] =
    [F::Exchange, F::Time, F::Batch, F::Offset, F::Timestamp, F::RecordTime, F::Sequence];

/// A columnar buffer of records. Each thread has its own.
#[derive(Clone, Debug)]
pub(crate) struct RecordParquet {
    columns: Arc<[(RecordColumn, Shape)]>,
    leaves: Leaves,
    /// The provenance of the last row.
    provenance: Option<Arc<Provenance>>,
}

impl RecordParquet {
    pub(crate) fn new(columns: Vec<RecordColumn>) -> RecordParquet {
        let with_shape = |column: RecordColumn| {
            let shape = shape(column.ty());
            (column, shape)
        };
        let columns: Arc<[_]> = columns.into_iter().map(with_shape).collect();
        RecordParquet {
            leaves: Leaves::new(columns.iter().map(|(_, shape)| shape)),
            columns,
            provenance: None,
        }
    }

    /// Starts a file with these columns.
    ///
    /// # Errors
    /// Any I/O error from `out`.
    pub(crate) fn file<W: Write + Send>(&self, out: W) -> io::Result<ParquetFile<W>> {
        let columns = self.columns.iter();
        let schema = message_schema("records", columns.map(|(c, shape)| (c.member(), shape)));
        let delta_encoded = DELTA_ENCODED.map(|field| vec![field.name().to_owned()]);
        let leaves = Leaves::new(self.columns.iter().map(|(_, shape)| shape));
        ParquetFile::with_schema(out, schema, delta_encoded.to_vec(), leaves)
    }

    /// Appends one record.
    pub(crate) fn push(&mut self, row: &RecordRow<'_>) {
        let provenance = row.record.provenance;
        let is_same_provenance = self.leaves.n_rows > 0
            && self.provenance.as_ref().is_some_and(|last| Arc::ptr_eq(last, provenance));
        if !is_same_provenance {
            self.provenance = Some(Arc::clone(provenance));
        }
        let mut rest = self.leaves.columns.as_mut_slice();
        for (column, shape) in self.columns.iter() {
            // The leaves were created from the same shapes, so this cannot fail.
            let Some((leaves, others)) = rest.split_at_mut_checked(shape.n_leaves()) else {
                break;
            };
            match (shape, leaves) {
                // Formatting the addresses takes longer than the rest of the row.
                (Shape::Text, [leaf])
                    if is_same_provenance && column.field().is_some_and(F::is_shared) =>
                {
                    leaf.repeat_text()
                }
                (_, leaves) => shred(leaves, column.value(row)),
            }
            rest = others;
        }
        self.leaves.n_rows += 1;
    }

    /// The buffered size in bytes.
    pub(crate) fn size(&self) -> usize {
        self.leaves.size()
    }

    /// Moves the rows into `file`.
    ///
    /// # Errors
    /// Any I/O error from the output.
    pub(crate) fn move_to<W: Write + Send>(&mut self, file: &mut ParquetFile<W>) -> io::Result<()> {
        file.append_leaves(&mut self.leaves)
    }
}

fn shape(ty: RecordType) -> Shape {
    match ty {
        RecordType::Bool => Shape::Bool,
        RecordType::Int => Shape::Int,
        RecordType::Time => Shape::Time,
        RecordType::Text => Shape::Text,
        RecordType::Bytes => Shape::Bytes,
        RecordType::Json => Shape::Json,
        RecordType::Marks => list(Shape::Text),
        RecordType::Headers => {
            let members = vec![("key", Shape::Text), ("value", Shape::Bytes)];
            list(Shape::Struct(members))
        }
    }
}

fn shred(leaves: &mut [LeafColumn], value: RecordValue<'_>) {
    const CELL: Levels = Levels::CELL;
    match (value, leaves) {
        (RecordValue::Bool(value), [leaf]) => leaf.bool(CELL, value),
        (RecordValue::Int(number), [leaf]) => leaf.int(CELL, Some(number)),
        (RecordValue::Time(nanos), [leaf]) => leaf.int(CELL, Some(nanos.div_euclid(1_000))),
        (RecordValue::Text(text), [leaf]) => leaf.text(CELL, Some(&text)),
        (RecordValue::Bytes(bytes), [leaf]) => leaf.bytes(CELL, Some(bytes)),
        (RecordValue::Json(json), [leaf]) => leaf.json(CELL, json),
        (RecordValue::Exact(part), [leaf]) => leaf.text(CELL, Some(&part.to_string())),
        (RecordValue::Marks(marks), [leaf]) if marks.is_empty() => leaf.null(CELL.inside()),
        (RecordValue::Marks(marks), [leaf]) => {
            for (idx, name) in marks.names().enumerate() {
                leaf.text(CELL.element(idx), Some(name));
            }
        }
        (RecordValue::Headers(headers), [keys, values]) if headers.is_empty() => {
            keys.null(CELL.inside());
            values.null(CELL.inside());
        }
        (RecordValue::Headers(headers), [keys, values]) => {
            for (idx, (key, value)) in headers.iter().enumerate() {
                let levels = CELL.element(idx).inside();
                keys.text(levels, Some(&String::from_utf8_lossy(key)));
                values.bytes(levels, value);
            }
        }
        (_, leaves) => leaves.iter_mut().for_each(|leaf| leaf.null(CELL)),
    }
}
