//! The human-readable text of each cell in an exchange list, escaped for display.

use std::{io::Write, net::IpAddr};

use serde_json::Value as Json;

use crate::analysis::model::{
    DEFAULT_COLUMNS, ExchangeField as F, ExchangeFields, FieldValue, escape_str, escape_unquoted,
    is_plain, push_error,
};
use crate::analysis::query::{Bodies, Column, ColumnSource, Info, default_columns};
use crate::output::render::text::{
    latency_text, push_integer, push_latency, push_spaces, push_time_of_day,
};
use crate::protocol::event::{Form, Text};
use crate::protocol::schema::ApiKey;
use crate::source::session::{Endpoint, Exchange, Index, Kind, Message, Session};

/// Further topics in a cell are only counted.
const MAX_NAMED_TOPICS: usize = 3;

/// Formats rows as separate strings, for formats that lay out their own tables.
#[derive(Clone, Debug)]
pub struct ColumnCells {
    columns: Vec<Column>,
}

impl ColumnCells {
    /// A formatter for `columns`, or for the default columns.
    pub fn new(columns: Option<Vec<Column>>) -> ColumnCells {
        ColumnCells { columns: columns.unwrap_or_else(default_columns) }
    }

    /// The column headings.
    pub fn headings(&self) -> Vec<String> {
        self.columns.iter().map(|c| c.heading.clone()).collect()
    }

    /// The escaped cells of `exchange`.
    pub fn cells(&self, session: &Session, index: &Index, exchange: &Exchange) -> Vec<String> {
        let mut row = RowCells::new(Some(session), index, exchange);
        self.columns.iter().map(|column| row.string(column)).collect()
    }
}

/// Formats the cells of one exchange.
pub(super) struct RowCells<'a> {
    index: &'a Index,
    exchange: &'a Exchange,
    /// `None` without a session, in which case only the default columns have text.
    bodies: Option<Bodies<'a>>,
    has_marks: bool,
}

impl<'a> RowCells<'a> {
    #[inline]
    pub(super) fn new(
        session: Option<&'a Session>,
        index: &'a Index,
        exchange: &'a Exchange,
    ) -> Self {
        let fields = session.map(|session| ExchangeFields { session, index, exchange });
        RowCells { index, exchange, bodies: fields.map(Bodies::new), has_marks: true }
    }

    /// Sets whether a partial figure has its mark, as in `≥64`.
    #[inline]
    pub(super) fn with_marks(self, has_marks: bool) -> Self {
        RowCells { has_marks, ..self }
    }

    /// The cell for `column` as a fitted table needs it, in forms for ever narrower widths.
    pub(super) fn forms(&mut self, column: &Column) -> Vec<Form> {
        match &self.bodies {
            Some(bodies) if column.is_info() => info_forms(bodies.fields),
            _ if column.field() == Some(F::Topics) => {
                vec![topics_text(self.index, self.exchange).into()]
            }
            _ => vec![typed_cell(column.field(), &self.string(column)).into()],
        }
    }

    fn string(&mut self, column: &Column) -> String {
        let mut text = Vec::new();
        self.push(&mut text, column);
        // Cells are valid UTF-8, because invalid bytes have been escaped.
        String::from_utf8(text).unwrap_or_default()
    }

    /// Appends the unpadded cell for `column`.
    pub(super) fn push(&mut self, out: &mut Vec<u8>, column: &Column) {
        let mark = || column.source.precision(self.exchange).when(self.has_marks).mark();
        match (&column.source, &mut self.bodies) {
            (ColumnSource::Field(F::LatencyMs), _) => {
                push_exchange_latency(out, self.exchange, 0, self.has_marks)
            }
            (ColumnSource::Field(field), _) if DEFAULT_COLUMNS.contains(field) => {
                push_cell(out, *field, self.index, self.exchange);
            }
            (ColumnSource::Field(field), Some(bodies)) => {
                out.extend_from_slice(mark().as_bytes());
                push_field(out, bodies.fields, *field);
            }
            (ColumnSource::Computed(field), Some(bodies)) => {
                let value = field.value(bodies.fields);
                if !matches!(value, FieldValue::Null) {
                    out.extend_from_slice(mark().as_bytes());
                }
                push_value(out, bodies.fields, value);
            }
            (ColumnSource::BodyPath(path), Some(bodies)) => {
                push_joined(out, path.values(bodies), b',', |out, json| match json {
                    Json::String(text) => push_escaped(out, &text),
                    json => out.extend(escape_unquoted(&json.to_string()).bytes()),
                });
            }
            (_, None) => {}
        }
    }
}

/// Says what the escaped `cell` of a column is: that of `field`, or else one with decoded values.
pub(crate) fn typed_cell(field: Option<F>, cell: &str) -> Text {
    match field {
        Some(F::ClientId) => Text::name(cell),
        Some(_) => cell.into(),
        None => Text::value(cell),
    }
}

/// The escaped forms of the `info` column, for ever narrower widths.
pub(crate) fn info_forms(fields: ExchangeFields<'_>) -> Vec<Form> {
    let forms = Info::of(fields).forms();
    Vec::from_iter(forms.iter().map(|form| Form { text: form.text.escaped(escape_str), ..*form }))
}

/// Appends the cell for one of the default columns, or nothing for any other field.
pub(crate) fn push_cell(out: &mut Vec<u8>, field: F, index: &Index, exchange: &Exchange) {
    let endpoints = || {
        let connection = index.connection(exchange.connection);
        connection.map_or_default(|conn| (conn.client, conn.server))
    };
    match field {
        F::N => push_integer(out, exchange.n),
        F::Time => push_time_of_day(out, exchange.time()),
        F::Connection => push_integer(out, exchange.connection),
        F::Client => push_endpoint(out, endpoints().0),
        F::Server => push_endpoint(out, endpoints().1),
        F::Api => push_api(out, exchange),
        F::Version => {
            if let (Kind::Api, Some((_, version))) = (exchange.kind, exchange.api) {
                push_integer(out, version);
            }
        }
        F::ClientId => {
            if let Some(id) = exchange.client_id {
                push_escaped(out, index.name(id));
            }
        }
        F::Topics => out.extend_from_slice(topics_text(index, exchange).as_bytes()),
        F::Bytes => push_sizes(out, exchange, 0),
        F::LatencyMs => push_exchange_latency(out, exchange, 0, true),
        F::Errors => push_error(out, index, exchange),
        _ => {}
    }
}

/// Appends the exchange number, right-aligned to `width`.
#[inline(always)]
pub(super) fn push_exchange_number(out: &mut Vec<u8>, exchange: &Exchange, width: usize) {
    let mut buffer = itoa::Buffer::new();
    let digits = buffer.format(exchange.n);
    push_spaces(out, width.saturating_sub(digits.len()));
    out.extend_from_slice(digits.as_bytes());
}

/// Appends the request and response sizes, e.g. `53/503` or `53/-`, right-aligned to `width`.
#[inline(always)]
pub(super) fn push_sizes(out: &mut Vec<u8>, exchange: &Exchange, width: usize) {
    fn size<'b>(buffer: &'b mut itoa::Buffer, message: Option<&Message>) -> &'b [u8] {
        message.map_or("-", |message| buffer.format(message.size)).as_bytes()
    }
    let mut buffers = (itoa::Buffer::new(), itoa::Buffer::new());
    let request = size(&mut buffers.0, exchange.request.as_ref());
    let response = size(&mut buffers.1, exchange.response.as_ref());
    push_spaces(out, width.saturating_sub(request.len() + 1 + response.len()));
    out.extend_from_slice(request);
    out.push(b'/');
    out.extend_from_slice(response);
}

/// Appends the latency, if there is one, right-aligned to `width`.
#[inline(always)]
pub(super) fn push_exchange_latency(
    out: &mut Vec<u8>,
    exchange: &Exchange,
    width: usize,
    has_mark: bool,
) {
    match exchange.latency() {
        Some(nanos) if has_mark && exchange.latency_precision().is_partial() => {
            push_bounded_latency(out, exchange, nanos, width);
        }
        Some(nanos) => push_latency(out, nanos, width),
        None => push_spaces(out, width),
    }
}

#[cold]
fn push_bounded_latency(out: &mut Vec<u8>, exchange: &Exchange, nanos: i64, width: usize) {
    let text = format!("{}{}", exchange.latency_precision().mark(), latency_text(nanos));
    out.extend_from_slice(format!("{text:>width$}").as_bytes());
}

/// Same output as `Endpoint`'s `Display`, but faster for IPv4: with very many connections, this is
/// called for every row.
fn push_endpoint(out: &mut Vec<u8>, endpoint: Endpoint) {
    match endpoint.addr {
        IpAddr::V4(addr) => {
            push_joined(out, addr.octets(), b'.', push_integer);
            out.push(b':');
            push_integer(out, endpoint.port);
        }
        // Writing to memory cannot fail.
        IpAddr::V6(_) => drop(write!(out, "{endpoint}")),
    }
}

fn push_api(out: &mut Vec<u8>, exchange: &Exchange) {
    match (exchange.kind, exchange.api) {
        (Kind::SaslToken, _) => out.extend_from_slice(b"SASL token"),
        (_, None) => out.extend_from_slice(b"response"),
        (_, Some((key, _))) => match ApiKey(key).name() {
            Some(name) => out.extend_from_slice(name.as_bytes()),
            None => drop(write!(out, "{}", ApiKey(key))),
        },
    }
}

/// The escaped cell of the topics.
pub(super) fn topics_text(index: &Index, exchange: &Exchange) -> Text {
    let mut names = index.topics(exchange);
    let named = names.by_ref().take(MAX_NAMED_TOPICS).map(|name| {
        let inferred = index.inferred_name(name);
        Text::topic(&escape_str(inferred.unwrap_or(name)), "", inferred.is_some())
    });
    let mut text = Text::joined(",", named);
    if let n_more @ 1.. = names.count() {
        text += format!(",+{n_more}");
    }
    text + if exchange.topics_cut { " or more" } else { "" }
}

/// Appends the cell for a field that is not a default column.
fn push_field(out: &mut Vec<u8>, fields: ExchangeFields<'_>, field: F) {
    match (fields.value(field), field) {
        (FieldValue::Group(&[time, packet, size]), F::Request | F::Response) => {
            for (prefix, member) in [("packet ", packet), (", ", size), (" bytes, ", time)] {
                out.extend_from_slice(prefix.as_bytes());
                push_field(out, fields, member);
            }
        }
        (value, _) => push_value(out, fields, value),
    }
}

/// Appends `value`, which is one of `fields`, formatted according to its type.
#[inline(always)]
fn push_value(out: &mut Vec<u8>, fields: ExchangeFields<'_>, value: FieldValue<'_>) {
    match value {
        FieldValue::Null => {}
        FieldValue::Bool(true) => out.extend_from_slice(b"true"),
        FieldValue::Bool(false) => out.extend_from_slice(b"false"),
        FieldValue::Int(number) => push_integer(out, number),
        FieldValue::Problems(n) => push_integer(out, n),
        FieldValue::Millis(ms) => {
            push_integer(out, ms);
            out.extend_from_slice(b" ms");
        }
        FieldValue::Span(nanos) => push_latency(out, nanos, 0),
        FieldValue::Time(nanos) => push_time_of_day(out, nanos),
        FieldValue::Text(text) => push_escaped(out, &text),
        FieldValue::Texts(texts) => {
            push_joined(out, texts, b',', |out, text| push_escaped(out, &text));
        }
        FieldValue::Group(members) => {
            push_joined(out, members, b' ', |out, &member| push_field(out, fields, member));
        }
    }
}

/// Appends `items` with `separator` between them.
pub(super) fn push_joined<T>(
    out: &mut Vec<u8>,
    items: impl IntoIterator<Item = T>,
    separator: u8,
    mut push_item: impl FnMut(&mut Vec<u8>, T),
) {
    for (idx, item) in items.into_iter().enumerate() {
        if idx > 0 {
            out.push(separator);
        }
        push_item(out, item);
    }
}

/// Appends text from the wire, allocating only if it needs escaping.
fn push_escaped(out: &mut Vec<u8>, text: &str) {
    if is_plain(text) {
        out.extend_from_slice(text.as_bytes())
    } else {
        out.extend_from_slice(escape_str(text).as_bytes())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn endpoints_match_their_display_form() {
        for addr in ["10.0.0.255", "255.255.255.255", "0.0.0.0", "::1", "2001:db8::7"] {
            let endpoint = Endpoint { addr: addr.parse().unwrap(), port: 9092 };
            let mut text = Vec::new();
            push_endpoint(&mut text, endpoint);
            assert_eq!(String::from_utf8(text).unwrap(), endpoint.to_string());
        }
    }
}
