//! The columns of a list of records: fields, and paths into decoded keys and values.

use std::sync::Arc;

use serde_json::Value as Json;

use super::{
    column::{ListColumn, columns_from},
    error::{QueryError, suggestion},
    types::HEADER_MAP,
};
use crate::analysis::model::{Presence, RecordField as F, RecordRow, RecordType, RecordValue};
use crate::protocol::records::Payload;
use crate::protocol::value_format::{Projection, Shortfall};
use crate::source::record_scan::{Mark, Outcome};

/// A column of a list of records.
#[derive(Clone, Debug)]
pub(crate) struct RecordColumn {
    name: String,
    source: Source,
    /// Whether a JSON line omits the column when its value is null or false.
    pub(crate) is_optional: bool,
    /// Whether the column decodes only the records of internal topics.
    decodes_only_internal: bool,
    /// Whether it is a default column that the user has not named.
    is_default: bool,
}

#[derive(Clone, Debug)]
enum Source {
    Field(F),
    /// A path into a record's decoded key or value, with the fields to decode for all path columns.
    Path(Payload, Vec<String>, Arc<Projection>),
    /// The last header with this key.
    Header(String),
    /// A record's key or value: the second field (decoded) if available, or else the first (bytes).
    /// A control record shows only its type.
    Readable(F, F),
    /// The record's outcome, with the error name in place of `failed`.
    OutcomeOrError,
}

/// What determines the default columns.
#[derive(Clone, Copy, Debug)]
pub(crate) struct RecordDefaults {
    /// Whether the columns are for a table, which has room for only a few.
    pub(crate) is_table: bool,
    /// Whether the columns are for CSV or Parquet, whose readers rely on a fixed set of columns.
    pub(crate) has_fixed_columns: bool,
    /// Whether the records come from log segments.
    pub(crate) is_stored: bool,
    /// Whether the user has supplied schemas, and so expects decoded keys and values.
    pub(crate) has_schemas: bool,
}

impl RecordDefaults {
    /// The default columns, modified or replaced by a `--columns` list.
    ///
    /// # Errors
    /// The list is invalid.
    pub(crate) fn columns(self, list: Option<&str>) -> Result<Vec<RecordColumn>, QueryError> {
        let Some(list) = list else {
            return Ok(self.defaults());
        };
        let mut columns = columns_from(list, || self.defaults()).map(share_projection)?;
        // A default column that the user also names is written even when its value is null or
        // false.
        let added = list.split(',').filter_map(|part| part.trim().strip_prefix('+'));
        for name in added {
            if let Some(column) = columns.iter_mut().find(|column| column.name == name) {
                (column.is_optional, column.decodes_only_internal) = (false, false);
                column.is_default = false;
            }
        }
        Ok(columns)
    }

    fn defaults(self) -> Vec<RecordColumn> {
        let fields: Vec<F> = match (self.is_table, self.is_stored) {
            (false, _) => {
                let all = F::ALL.iter().copied();
                let is_omitted = |field: &F| {
                    field.presence() == Presence::Asked
                        || self.has_fixed_columns && matches!(field, F::KeyGuess | F::ValueGuess)
                };
                all.filter(|field| !is_omitted(field)).collect()
            }
            (true, true) => STORED_COLUMNS.to_vec(),
            (true, false) => CAPTURED_COLUMNS.to_vec(),
        };
        let column = |field: F| RecordColumn {
            source: match field {
                F::Key if self.is_table => Source::Readable(field, F::KeyFields),
                F::Value if self.is_table => Source::Readable(field, F::ValueFields),
                F::Outcome if self.is_table => Source::OutcomeOrError,
                _ => Source::Field(field),
            },
            is_optional: field.presence() == Presence::Sometimes,
            decodes_only_internal: !self.has_schemas
                && (field.is_decoded() || matches!(field, F::Key | F::Value) && self.is_table),
            is_default: true,
            ..RecordColumn::of(field)
        };
        fields.into_iter().map(column).collect()
    }
}

const CAPTURED_COLUMNS: [F; 11] = [
    F::Exchange,
    F::Time,
    F::Direction,
    F::ClientId,
    F::Topic,
    F::Partition,
    F::Offset,
    F::Outcome,
    F::Marks,
    F::Key,
    F::Value,
];

const STORED_COLUMNS: [F; 8] =
    [F::Batch, F::Topic, F::Partition, F::Offset, F::RecordTime, F::Marks, F::Key, F::Value];

impl RecordColumn {
    /// The column of a field.
    pub(crate) fn of(field: F) -> RecordColumn {
        RecordColumn::new(field.name(), Source::Field(field))
    }

    /// A `--columns` list whose default is a single field.
    ///
    /// # Errors
    /// The list is invalid.
    pub(crate) fn list(list: Option<&str>, default: F) -> Result<Vec<RecordColumn>, QueryError> {
        let defaults = || vec![RecordColumn::of(default)];
        let columns = list.map_or_else(|| Ok(defaults()), |list| columns_from(list, defaults));
        columns.map(share_projection)
    }

    fn new(name: &str, source: Source) -> RecordColumn {
        RecordColumn {
            name: name.to_owned(),
            source,
            is_optional: false,
            decodes_only_internal: false,
            is_default: false,
        }
    }

    /// The field that the column shows, if the column shows exactly one.
    pub(crate) fn field(&self) -> Option<F> {
        match self.source {
            Source::Field(field) => Some(field),
            _ => None,
        }
    }

    /// The type of the column's values, which does not depend on the records.
    pub(crate) fn ty(&self) -> RecordType {
        match self.source {
            Source::Field(field) => field.ty(),
            Source::Path(..) | Source::Readable(..) => RecordType::Json,
            Source::Header(_) => RecordType::Bytes,
            Source::OutcomeOrError => RecordType::Text,
        }
    }

    /// Whether the column is null for every record of a user topic.
    pub(crate) fn is_only_for_internal(&self) -> bool {
        self.decodes_only_internal && self.field().is_some()
    }

    /// Whether this is the value column of the default table.
    pub(crate) fn is_readable_value(&self) -> bool {
        matches!(self.source, Source::Readable(F::Value, _))
    }

    /// The key of the header that the column shows.
    pub(crate) fn header_key(&self) -> Option<&str> {
        match &self.source {
            Source::Header(key) => Some(key),
            _ => None,
        }
    }

    /// Why the cell of `row`, which has been written, is empty although the record may be valid. The
    /// default columns lack nothing, because they also have the bytes.
    pub(crate) fn shortfall(&self, row: &RecordRow<'_>) -> Option<Shortfall> {
        if self.is_default {
            return None;
        }
        match self.source {
            Source::Path(payload, ..) => row.shortfall_of(payload),
            Source::Field(F::KeyFields) => row.shortfall_of(Payload::Key),
            Source::Field(F::ValueFields) => row.shortfall_of(Payload::Value),
            _ => None,
        }
    }

    /// Whether the cell of `row` has asterisks in place of a secret.
    pub(crate) fn is_masked(&self, row: &RecordRow<'_>) -> bool {
        if !row.record.marks.has(Mark::Masked) {
            return false;
        }
        let has_asterisk = |bytes: Option<&[u8]>| bytes.is_some_and(|it| it.contains(&b'*'));
        match (self.field(), self.value(row)) {
            (Some(F::KeyHex), _) => has_asterisk(row.record.key),
            (Some(F::ValueHex), _) => has_asterisk(row.record.value),
            (_, RecordValue::Bytes(bytes)) => has_asterisk(Some(bytes)),
            (_, RecordValue::Json(json)) => has_asterisk_in(json),
            (_, RecordValue::Exact(part)) => has_asterisk_in(part.json),
            _ => false,
        }
    }

    #[inline]
    pub(crate) fn value<'a>(&self, row: &'a RecordRow<'a>) -> RecordValue<'a> {
        if let Source::Readable(field, _) = self.source {
            let payload = if field == F::Key { Payload::Key } else { Payload::Value };
            if let Some(json) = row.interpreted(payload) {
                return RecordValue::Json(json);
            }
        }
        let is_opaque = self.decodes_only_internal && !row.is_internal();
        let is_control = || row.record.marks.has(Mark::Control);
        match &self.source {
            Source::Field(_) if is_opaque => RecordValue::Null,
            Source::Field(field) => field.value(row),
            Source::Readable(F::Key, _) if is_control() => RecordValue::Null,
            Source::Readable(..) if is_control() => F::ControlType.value(row),
            Source::Readable(bytes, _) if is_opaque => bytes.value(row),
            Source::Readable(bytes, fields) => match fields.value(row) {
                RecordValue::Null => bytes.value(row),
                RecordValue::Json(json) if is_guess(*bytes, row) => {
                    RecordValue::Text(format!("(guess) {json}").into())
                }
                RecordValue::Exact(part) if is_guess(*bytes, row) => {
                    RecordValue::Text(format!("(guess) {part}").into())
                }
                // Nothing else in the row tells one type of metadata record from another.
                RecordValue::Json(json) if *fields == F::ValueFields => match row.metadata_type() {
                    Some(name) => RecordValue::Text(format!("{name} {json}").into()),
                    None => RecordValue::Json(json),
                },
                fields => fields,
            },
            Source::Path(payload, steps, kept) => match row.parts(*payload, kept) {
                Some(root) => {
                    let found = steps.iter().try_fold(root, |part, step| match part.json {
                        Json::Array(_) => part.get(step.parse::<usize>().ok()?),
                        _ => part.get(step),
                    });
                    found.map_or(RecordValue::Null, RecordValue::of_part)
                }
                None => RecordValue::Null,
            },
            Source::Header(name) => {
                let mut headers = row.record.headers.iter();
                let header = headers.rfind(|(key, _)| *key == name.as_bytes());
                let value = header.and_then(|(_, value)| value);
                value.map_or(RecordValue::Null, RecordValue::Bytes)
            }
            Source::OutcomeOrError => match row.record.outcome {
                Some(Outcome::Failed(_)) => F::Error.value(row),
                _ => F::Outcome.value(row),
            },
        }
    }
}

impl ListColumn for RecordColumn {
    fn parse(text: &str, at: usize, name: &str) -> Result<RecordColumn, QueryError> {
        if let Some(field) = F::named(name) {
            return Ok(RecordColumn::of(field));
        }
        let fail = |message| QueryError::new(text, at..at + name.chars().count(), message);
        let (root, path) = name.split_at(name.find(['.', '[']).unwrap_or(name.len()));
        let payload = match (root, path.strip_prefix('.')) {
            (HEADER_MAP, Some(key)) => {
                return Ok(RecordColumn::new(name, Source::Header(key.to_owned())));
            }
            ("key" | "key_fields", _) => Payload::Key,
            ("value" | "value_fields", _) => Payload::Value,
            _ if name.is_empty() => {
                let message = "missing column name; expected a list such as offset,key,value";
                return Err(fail(message.to_owned()));
            }
            _ => return Err(fail(format!("unknown column {name}{}", alternatives(name)))),
        };
        let steps = steps(path).ok_or_else(|| {
            fail("expected a path such as value.customer.name or value.items[0]".to_owned())
        })?;
        let source = Source::Path(payload, steps, Arc::default());
        let [column] = share_projection([RecordColumn::new(name, source)]);
        Ok(column)
    }

    fn member(&self) -> &str {
        &self.name
    }

    fn heading(&self) -> &str {
        match self.field() {
            Some(F::ClientId) => "client id",
            Some(F::Partition) => "part",
            _ => &self.name,
        }
    }

    fn is_number(&self) -> bool {
        self.ty() == RecordType::Int
    }

    fn is_time(&self) -> bool {
        self.ty() == RecordType::Time
    }
}

/// Merges the fields that all path columns need, so that each record is decoded only once.
fn share_projection<C: AsMut<[RecordColumn]>>(mut columns: C) -> C {
    let mut root = Projection::default();
    let mut users = Vec::new();
    for column in columns.as_mut() {
        if let Source::Path(_, steps, kept) = &mut column.source {
            // Limit the path's length, because dropping a projection recurses. No value is nested
            // so deeply.
            let steps = steps.iter().take(200);
            steps.fold(&mut root, |all, step| all.keep(step)).is_whole = true;
            users.push(kept);
        }
    }
    let root = Arc::new(root);
    users.into_iter().for_each(|kept| kept.clone_from(&root));
    columns
}

fn has_asterisk_in(json: &Json) -> bool {
    match json {
        Json::String(text) => text.contains('*'),
        Json::Array(elements) => elements.iter().any(has_asterisk_in),
        Json::Object(members) => members.values().any(has_asterisk_in),
        Json::Null | Json::Bool(_) | Json::Number(_) => false,
    }
}

/// Whether the format or framing of the key or value `bytes` is a guess.
fn is_guess(bytes: F, row: &RecordRow<'_>) -> bool {
    let guess = if bytes == F::Key { F::KeyGuess } else { F::ValueGuess };
    matches!(guess.value(row), RecordValue::Bool(true))
}

/// Splits `.a[0].b` into `a`, `0` and `b`.
fn steps(mut path: &str) -> Option<Vec<String>> {
    let mut steps = Vec::new();
    while !path.is_empty() {
        let (step, rest) = match path.strip_prefix('[') {
            Some(index) => {
                let split = index.split_once(']');
                split.filter(|(index, _)| index.parse::<usize>().is_ok())?
            }
            None => {
                let name = path.strip_prefix('.')?;
                name.split_at(name.find(['.', '[']).unwrap_or(name.len()))
            }
        };
        if step.is_empty() {
            return None;
        }
        steps.push(step.to_owned());
        path = rest;
    }
    Some(steps)
}

/// Suggests a similar column name, or lists all of them.
fn alternatives(name: &str) -> String {
    let names = || F::ALL.iter().map(|field| field.name());
    match suggestion(name, names()) {
        hint if hint.is_empty() => format!(
            "; available: {}, and paths such as value.customer.name or header.trace-id",
            names().collect::<Vec<_>>().join(", ")
        ),
        hint => hint.to_string(),
    }
}
