//! Sorts exchanges or records by a column.

use std::cmp::Ordering;

use serde_json::Value as Json;

use super::{
    column::{Column, ColumnSource, ListColumn},
    error::QueryError,
    path::Bodies,
    record_column::RecordColumn,
};
use crate::analysis::model::{
    ExchangeField as F, ExchangeFields, FieldValue, RecordRow, RecordValue,
};
use crate::protocol::schema::ApiKey;
use crate::protocol::value_format::Number;
use crate::source::session::{Exchange, Index, Session};

/// A sort order. The sort is stable, and exchanges without a value come last in either direction.
#[derive(Clone, Debug)]
pub struct Sort {
    column: Column,
    descends: bool,
}

/// Exchange numbers with their sort keys, collected before sorting.
#[derive(Debug, Default)]
pub struct SortKeys(Vec<(Key, usize)>);

/// A sort key.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Key {
    Number(i64),
    Real(f64),
    /// A number that fits neither of the above: the nearest double, and its digits.
    Digits(f64, Box<str>),
    Text(String),
    Bytes(Vec<u8>),
    /// A sort key with several parts, which are compared lexicographically.
    Group(Vec<Key>),
    Missing,
}

impl Sort {
    /// Parses a column and direction: `latency`, `-latency` or `latency:desc`.
    ///
    /// # Errors
    /// An unknown column or direction.
    pub fn parse(text: &str) -> Result<Sort, QueryError> {
        let (column, descends) = parse_order(text)?;
        Ok(Sort { column, descends })
    }

    /// Computes the keys of these exchanges and adds them to `keys`.
    pub fn add(&self, session: &Session, index: &Index, numbers: &[usize], keys: &mut SortKeys) {
        let exchanges = numbers.iter().filter_map(|&n| Some((n, index.exchange(n)?)));
        let with_keys = exchanges.map(|(n, exchange)| (self.key(session, index, &exchange), n));
        keys.0.extend(with_keys);
    }

    /// Returns the numbers of all added exchanges in sorted order.
    pub fn order(&self, keys: SortKeys) -> Vec<usize> {
        let SortKeys(mut keys) = keys;
        keys.sort_by(|(a, _), (b, _)| self.compare(a, b));
        keys.into_iter().map(|(_, n)| n).collect()
    }

    /// Whether sorting requires decoding messages.
    pub fn is_decoded(&self) -> bool {
        self.column.is_decoded()
    }

    /// Whether the order is final only at the end of the input.
    pub(crate) fn is_provisional(&self) -> bool {
        self.column.is_provisional()
    }

    /// The member of the column to sort by.
    pub(crate) fn member(&self) -> &str {
        self.column.member()
    }

    /// The sort key of `exchange`.
    fn key(&self, session: &Session, index: &Index, exchange: &Exchange) -> Key {
        let fields = ExchangeFields { session, index, exchange };
        let field = match &self.column.source {
            ColumnSource::Field(field) => *field,
            ColumnSource::Computed(field) => return Key::of_value(fields, field.value(fields)),
            ColumnSource::BodyPath(path) => {
                let mut bodies = Bodies::new(fields);
                return path.values(&mut bodies).first().map_or(Key::Missing, Key::from_json);
            }
        };
        match field {
            // The `type` field is the same for every exchange, so it gives no order.
            F::Type => Key::Missing,
            // Sort by the displayed text, which also exists for unknown API keys.
            F::Api => {
                exchange.api.map_or(Key::Missing, |(key, _)| Key::Text(ApiKey(key).to_string()))
            }
            // Sort by the first error's numeric code.
            F::Errors => {
                let first = index.errors(exchange).first();
                first.map_or(Key::Missing, |&code| Key::Number(code.into()))
            }
            field => Key::of_value(fields, fields.value(field)),
        }
    }

    /// Compares two keys in this order's direction.
    fn compare(&self, a: &Key, b: &Key) -> Ordering {
        compare(a, b, self.descends)
    }
}

/// A sort order of records, with the same rules as [`Sort`].
#[derive(Clone, Debug)]
pub(crate) struct RecordSort {
    column: RecordColumn,
    descends: bool,
}

impl RecordSort {
    /// Parses a column and direction.
    ///
    /// # Errors
    /// An unknown column or direction.
    pub(crate) fn parse(text: &str) -> Result<RecordSort, QueryError> {
        let (column, descends) = parse_order(text)?;
        Ok(RecordSort { column, descends })
    }

    /// The member of the column to sort by.
    pub(crate) fn member(&self) -> &str {
        self.column.member()
    }

    /// Whether the key of `row`, which has been taken, is missing although the record may be valid.
    pub(crate) fn lacks_key(&self, row: &RecordRow<'_>) -> bool {
        self.column.shortfall(row).is_some()
    }

    /// The sort key of a record. Lists sort by their first element.
    pub(crate) fn key(&self, row: &RecordRow<'_>) -> Key {
        let bytes = |bytes: &[u8]| Key::Bytes(bytes.to_vec());
        match self.column.value(row) {
            RecordValue::Null => Key::Missing,
            RecordValue::Bool(value) => Key::Number(value.into()),
            RecordValue::Int(number) | RecordValue::Time(number) => Key::Number(number),
            RecordValue::Text(text) => Key::Text(text.into_owned()),
            RecordValue::Bytes(value) => bytes(value),
            RecordValue::Marks(marks) => {
                let first = marks.names().next();
                first.map_or(Key::Missing, |name| bytes(name.as_bytes()))
            }
            RecordValue::Headers(headers) => {
                let first = headers.iter().next();
                first.map_or(Key::Missing, |(key, _)| bytes(key))
            }
            RecordValue::Json(json) => Key::from_json(json),
            RecordValue::Exact(part) => {
                part.digits().map_or_else(|| Key::Text(part.to_string()), Key::of_digits)
            }
        }
    }

    /// Compares two keys in this order's direction.
    pub(crate) fn compare(&self, a: &Key, b: &Key) -> Ordering {
        compare(a, b, self.descends)
    }
}

/// Parses a column, and whether the order is descending.
fn parse_order<C: ListColumn>(text: &str) -> Result<(C, bool), QueryError> {
    let (bare, at, minus) = match text.strip_prefix('-') {
        Some(bare) => (bare, 1, true),
        None => (text, 0, false),
    };
    let (name, direction) = bare.rsplit_once(':').unwrap_or((bare, "asc"));
    let is_descending = match direction {
        "asc" => false,
        "desc" => true,
        other => {
            let from = at + name.chars().count() + 1;
            let span = from..from + other.chars().count();
            return Err(QueryError::new(
                text,
                span,
                format!("found {other}, expected asc or desc"),
            ));
        }
    };
    Ok((C::parse(text, at, name)?, is_descending != minus))
}

fn compare(a: &Key, b: &Key, descends: bool) -> Ordering {
    match (a, b) {
        (Key::Missing, Key::Missing) => Ordering::Equal,
        (Key::Missing, _) => Ordering::Greater,
        (_, Key::Missing) => Ordering::Less,
        (a, b) if descends => b.compare(a),
        (a, b) => a.compare(b),
    }
}

impl Key {
    fn of_value(fields: ExchangeFields<'_>, value: FieldValue<'_>) -> Key {
        match value {
            FieldValue::Null => Key::Missing,
            FieldValue::Bool(value) => Key::Number(value.into()),
            FieldValue::Int(number)
            | FieldValue::Millis(number)
            | FieldValue::Span(number)
            | FieldValue::Time(number) => Key::Number(number),
            FieldValue::Problems(n) => Key::Number(n.into()),
            FieldValue::Text(text) => Key::Text(text.into_owned()),
            FieldValue::Texts(mut texts) => {
                texts.next().map_or(Key::Missing, |text| Key::Text(text.into_owned()))
            }
            FieldValue::Group(members) => {
                let members = members.iter();
                Key::Group(
                    members.map(|&member| Key::of_value(fields, fields.value(member))).collect(),
                )
            }
        }
    }

    fn from_json(json: &Json) -> Key {
        match json {
            Json::Null => Key::Missing,
            Json::Bool(value) => Key::Number((*value).into()),
            Json::Number(number) => match number.as_i64() {
                Some(number) => Key::Number(number),
                None if number.is_u64() => Key::of_digits(&number.to_string()),
                None => Key::Real(number.as_f64().unwrap_or_default()),
            },
            Json::String(text) => Key::Text(text.clone()),
            json => Key::Text(json.to_string()),
        }
    }

    fn of_digits(digits: &str) -> Key {
        digits.parse().map_or(Key::Missing, |nearest| Key::Digits(nearest, digits.into()))
    }

    fn number(&self) -> Option<Number<'_>> {
        match self {
            Key::Number(int) => Some(Number::Int((*int).into())),
            Key::Real(float) => Some(Number::Float(*float)),
            Key::Digits(nearest, digits) => Some(Number::Digits(*nearest, digits)),
            _ => None,
        }
    }

    /// Numbers sort before strings.
    fn compare(&self, other: &Key) -> Ordering {
        match (self, other) {
            (Key::Number(a), Key::Number(b)) => a.cmp(b),
            (Key::Text(a), Key::Text(b)) => a.cmp(b),
            (Key::Bytes(a), Key::Bytes(b)) => a.cmp(b),
            (Key::Group(a), Key::Group(b)) => {
                let mut members = a.iter().zip(b).map(|(a, b)| a.compare(b));
                members.find(|order| order.is_ne()).unwrap_or(Ordering::Equal)
            }
            (Key::Text(_), _) => Ordering::Greater,
            (_, Key::Text(_)) => Ordering::Less,
            _ => {
                let numbers = self.number().zip(other.number());
                numbers.and_then(|(a, b)| a.compare(b)).unwrap_or(Ordering::Equal)
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_directions_and_sorts_missing_values_last() {
        let low = Key::Number(1);
        let high = Key::Real(1.5);
        for (text, first) in [
            ("latency", &low),
            ("-latency", &high),
            ("latency:desc", &high),
            ("-latency_ms:desc", &low),
        ] {
            let sort = Sort::parse(text).unwrap();
            let mut keys = [Key::Missing, high.clone(), low.clone()];
            keys.sort_by(|a, b| sort.compare(a, b));
            assert_eq!(&keys[0], first, "{text}");
            assert_eq!(keys[2], Key::Missing, "{text}");
        }
        assert!(Sort::parse("latency:down").is_err());
        assert!(Sort::parse("latncy").is_err());
    }
}
