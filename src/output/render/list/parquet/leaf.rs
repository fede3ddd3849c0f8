//! Buffers one Parquet leaf column: its values, with their definition and repetition levels.

use bytes::Bytes;
use parquet::{
    column::writer::{ColumnCloseResult, ColumnWriter, get_typed_column_writer_mut as typed},
    data_type::{BoolType, ByteArray, ByteArrayType, DoubleType, Int64Type},
    errors::Result,
};
use serde_json::Value as Json;

use super::shape::{InList, LIST_DEFINITION_LEVELS, Shape};

/// The buffered values and levels of a leaf column.
#[derive(Clone, Debug)]
pub(super) struct LeafColumn {
    values: Values,
    definitions: Vec<i16>,
    /// Empty unless the column is inside a list.
    repetitions: Vec<i16>,
    in_list: InList,
}

#[derive(Clone, Debug)]
enum Values {
    Bool(Vec<bool>),
    Int(Vec<i64>),
    Double(Vec<f64>),
    /// The concatenated strings, and the end offset of each.
    Text(Vec<u8>, Vec<usize>),
}

/// The nesting levels at which a value is written.
#[derive(Clone, Copy, Debug)]
pub(super) struct Levels {
    /// The depth of the list that the value continues; 0 for a new row.
    repetition: i16,
    /// The number of enclosing optional or repeated levels that are present.
    definition: i16,
    /// The number of enclosing lists.
    n_lists: i16,
}

impl Levels {
    /// The levels of a top-level cell.
    pub(super) const CELL: Levels = Levels { repetition: 0, definition: 0, n_lists: 0 };

    /// The levels inside a non-null struct or list.
    pub(super) fn inside(self) -> Levels {
        Levels { definition: self.definition + 1, ..self }
    }

    /// The levels of element `idx` of a list.
    pub(super) fn element(self, idx: usize) -> Levels {
        let n_lists = self.n_lists + 1;
        Levels {
            repetition: if idx == 0 { self.repetition } else { n_lists },
            definition: self.definition + LIST_DEFINITION_LEVELS,
            n_lists,
        }
    }
}

impl LeafColumn {
    /// An empty column for values of `shape`.
    pub(super) fn new(shape: &Shape, in_list: InList) -> LeafColumn {
        LeafColumn {
            values: match shape {
                Shape::Bool => Values::Bool(Vec::new()),
                Shape::Int | Shape::Time => Values::Int(Vec::new()),
                Shape::Double => Values::Double(Vec::new()),
                Shape::Text | Shape::Bytes | Shape::Json | Shape::List(_) | Shape::Struct(_) => {
                    Values::Text(Vec::new(), Vec::new())
                }
            },
            definitions: Vec::new(),
            repetitions: Vec::new(),
            in_list,
        }
    }

    /// The buffered size in bytes.
    pub(super) fn size(&self) -> usize {
        let values = match &self.values {
            Values::Bool(values) => values.len(),
            Values::Int(values) => values.len() * 8,
            Values::Double(values) => values.len() * 8,
            Values::Text(text, ends) => text.len() + ends.len() * 8,
        };
        values + 2 * (self.definitions.len() + self.repetitions.len())
    }

    pub(super) fn null(&mut self, levels: Levels) {
        self.push_levels(levels, levels.definition);
    }

    pub(super) fn bool(&mut self, levels: Levels, value: bool) {
        if let Values::Bool(values) = &mut self.values {
            values.push(value);
            self.push_levels(levels, levels.definition + 1);
        }
    }

    pub(super) fn int(&mut self, levels: Levels, value: Option<i64>) {
        match (&mut self.values, value) {
            (Values::Int(values), Some(value)) => {
                values.push(value);
                self.push_levels(levels, levels.definition + 1);
            }
            _ => self.null(levels),
        }
    }

    pub(super) fn double(&mut self, levels: Levels, value: Option<f64>) {
        match (&mut self.values, value) {
            (Values::Double(values), Some(value)) => {
                values.push(value);
                self.push_levels(levels, levels.definition + 1);
            }
            _ => self.null(levels),
        }
    }

    pub(super) fn text(&mut self, levels: Levels, value: Option<&str>) {
        self.bytes(levels, value.map(str::as_bytes));
    }

    pub(super) fn bytes(&mut self, levels: Levels, value: Option<&[u8]>) {
        match (&mut self.values, value) {
            (Values::Text(text, ends), Some(value)) => {
                text.extend_from_slice(value);
                ends.push(text.len());
                self.push_levels(levels, levels.definition + 1);
            }
            _ => self.null(levels),
        }
    }

    /// Appends a JSON value, or null if it does not match the column's type.
    pub(super) fn json(&mut self, levels: Levels, json: &Json) {
        match (&self.values, json) {
            (_, Json::Null) => self.null(levels),
            (Values::Text(..), Json::String(text)) => self.text(levels, Some(text)),
            (Values::Text(..), json) => self.text(levels, Some(&json.to_string())),
            (Values::Int(_), json) => self.int(levels, json.as_i64()),
            (Values::Double(_), json) => self.double(levels, json.as_f64()),
            (Values::Bool(_), Json::Bool(value)) => self.bool(levels, *value),
            (Values::Bool(_), _) => self.null(levels),
        }
    }

    /// Appends the last text again. The column must be outside any list.
    pub(super) fn repeat_text(&mut self) {
        match (&mut self.values, self.definitions.last()) {
            (Values::Text(text, ends), Some(1)) => {
                text.extend_from_within(ends.iter().nth_back(1).copied().unwrap_or(0)..);
                ends.push(text.len());
                self.definitions.push(1);
            }
            _ => self.null(Levels::CELL),
        }
    }

    fn push_levels(&mut self, levels: Levels, definition: i16) {
        self.definitions.push(definition);
        if self.in_list == InList::Yes {
            self.repetitions.push(levels.repetition);
        }
    }

    /// Moves the contents of `other` to this column. `other` keeps its capacity.
    pub(super) fn append(&mut self, other: &mut LeafColumn) {
        self.definitions.append(&mut other.definitions);
        self.repetitions.append(&mut other.repetitions);
        match (&mut self.values, &mut other.values) {
            (Values::Bool(all), Values::Bool(more)) => all.append(more),
            (Values::Int(all), Values::Int(more)) => all.append(more),
            (Values::Double(all), Values::Double(more)) => all.append(more),
            (Values::Text(all, ends), Values::Text(more, more_ends)) => {
                let before = all.len();
                all.append(more);
                ends.extend(more_ends.drain(..).map(|end| before + end));
            }
            // Buffers of the same column always have the same type.
            _ => {}
        }
    }

    /// Writes the buffer as a column chunk and clears it.
    pub(super) fn write(&mut self, mut writer: ColumnWriter<'_>) -> Result<ColumnCloseResult> {
        let (column, mut shared) = (&mut writer, None);
        let definitions = Some(self.definitions.as_slice());
        let repetitions = match self.in_list {
            InList::No => None,
            InList::Yes => Some(self.repetitions.as_slice()),
        };
        match &mut self.values {
            Values::Bool(values) => {
                let column = typed::<BoolType>(column);
                column.write_batch(values, definitions, repetitions)?;
                values.clear();
            }
            Values::Int(values) => {
                let column = typed::<Int64Type>(column);
                column.write_batch(values, definitions, repetitions)?;
                values.clear();
            }
            Values::Double(values) => {
                let column = typed::<DoubleType>(column);
                column.write_batch(values, definitions, repetitions)?;
                values.clear();
            }
            Values::Text(buffer, ends) => {
                let text = Bytes::from(std::mem::take(buffer));
                let mut from = 0;
                let texts: Vec<ByteArray> = ends
                    .drain(..)
                    .map(|end| ByteArray::from(text.slice(std::mem::replace(&mut from, end)..end)))
                    .collect();
                typed::<ByteArrayType>(column).write_batch(&texts, definitions, repetitions)?;
                shared = Some((buffer, text));
            }
        }
        self.definitions.clear();
        self.repetitions.clear();
        let chunk = writer.close()?;
        // Fresh memory for each row group would cost a page fault per 4 KiB.
        if let Some((buffer, text)) = shared {
            *buffer = text.try_into_mut().map_or_default(Vec::from);
            buffer.clear();
        }
        Ok(chunk)
    }
}
