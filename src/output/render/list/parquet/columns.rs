//! The columns and schema of a Parquet file.

use std::sync::Arc;

use parquet::{errors::Result, schema::types::TypePtr};

use super::{
    rows::{Leaves, ParquetRows},
    shape::{Shape, message_schema},
};
use crate::analysis::model::{ExchangeField as F, FieldType, Presence};
use crate::analysis::query::{Column, ColumnSource, QueryError, columns_from};

/// The selected columns with their Parquet types.
#[derive(Clone, Debug)]
pub struct ParquetColumns {
    pub(super) columns: Arc<[ParquetColumn]>,
}

#[derive(Clone, Debug)]
pub(super) struct ParquetColumn {
    pub(super) name: String,
    pub(super) shape: Shape,
    pub(super) source: ColumnSource,
}

/// The default columns: every member of a JSON line except the constant `type`, plus `time` and
/// `bytes`.
fn default_parquet_columns() -> Vec<Column> {
    let is_default = |field: &F| match field.presence() {
        Presence::Line | Presence::Sometimes => *field != F::Type,
        Presence::Inside | Presence::Asked => matches!(field, F::Time | F::Bytes),
    };
    let fields = F::ALL.iter().copied().filter(is_default);
    fields.map(Column::of).collect()
}

impl ParquetColumns {
    /// Parses a `--columns` list, or uses the default columns.
    ///
    /// # Errors
    /// The list is invalid.
    pub fn new(list: Option<&str>) -> std::result::Result<ParquetColumns, QueryError> {
        let chosen = match list {
            Some(list) => columns_from(list, default_parquet_columns)?,
            None => default_parquet_columns(),
        };
        let columns = chosen.into_iter().map(|column| ParquetColumn {
            shape: match &column.source {
                ColumnSource::Field(field) => Shape::of(field.ty()),
                ColumnSource::Computed(field) => Shape::of(field.ty),
                ColumnSource::BodyPath(path) => Shape::of_path(path),
            },
            name: column.member,
            source: column.source,
        });
        Ok(ParquetColumns { columns: columns.collect() })
    }

    /// Whether any column requires decoding messages, in which case rows can be arbitrarily large.
    pub fn decodes(&self) -> bool {
        let mut columns = self.columns.iter();
        columns.any(|column| !matches!(column.source, ColumnSource::Field(_)))
    }

    /// Creates an empty row buffer for these columns.
    pub fn rows(&self) -> ParquetRows {
        ParquetRows::new(self.clone(), self.leaves())
    }

    pub(super) fn leaves(&self) -> Leaves {
        Leaves::new(self.columns.iter().map(|column| &column.shape))
    }

    /// The paths of columns whose values increase in small steps. Delta encoding shrinks these,
    /// whereas a dictionary would be as large as the data.
    pub(super) fn delta_encoded(&self) -> Vec<Vec<String>> {
        let mut delta_encoded = Vec::new();
        for ParquetColumn { name, source, .. } in self.columns.iter() {
            let ColumnSource::Field(field) = source else {
                continue;
            };
            if is_increasing(*field) {
                delta_encoded.push(vec![name.clone()]);
            }
            let members = field.ty().members().iter();
            let members = members.filter(|member| is_increasing(**member));
            delta_encoded
                .extend(members.map(|member| vec![name.clone(), member.part().to_owned()]));
        }
        delta_encoded
    }

    pub(super) fn schema(&self) -> Result<TypePtr> {
        let columns = self.columns.iter();
        let columns = columns.map(|column| (column.name.as_str(), &column.shape));
        message_schema("exchanges", columns)
    }
}

/// Whether a field's values increase in small steps from row to row.
fn is_increasing(field: F) -> bool {
    let counts = [F::N, F::CorrelationId, F::Packet, F::RequestPacket, F::ResponsePacket];
    field.ty() == FieldType::Time || counts.contains(&field)
}
