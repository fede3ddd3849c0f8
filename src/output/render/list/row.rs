//! The default cells of one exchange as owned strings, for the TUI and for titles.

use std::net::IpAddr;

use super::cells::{push_cell, topics_text};
use crate::analysis::model::{DEFAULT_COLUMNS, ExchangeField};
use crate::analysis::stats::Stalls;
use crate::analysis::trouble::Standing;
use crate::output::render::text::latency_text;
use crate::protocol::event::Text;
use crate::protocol::schema::{ApiFamily, ApiKey};
use crate::source::session::{Exchange, Index, Precision, Status};

use ExchangeField as F;

/// The escaped cells of one exchange.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ExchangeRow {
    /// One cell for each default column.
    cells: [String; DEFAULT_COLUMNS.len()],
    /// The cell of the topics, which says what in it is a name.
    pub(crate) topics: Text,
    /// In the row that stands for the widest cells, the width of the longest name of a topic.
    pub(crate) longest_topic: usize,
    /// In that row, the widths of the longest size of a request and of a response.
    pub(crate) longest_sizes: (usize, usize),
    /// The address of the client.
    pub(crate) host: Option<IpAddr>,
    /// The cells of a row that stands for a stored batch instead.
    batch_cells: Vec<String>,
    /// The TLS version and cipher suite in parentheses, or empty for a plaintext connection.
    pub tls: String,
    /// Whether the request was captured.
    pub has_request: bool,
    /// Whether the response was captured.
    pub has_response: bool,
    /// The time of the first byte; `None` for a batch.
    pub(crate) time: Option<i64>,
    /// Nanoseconds to the last byte of the response.
    latency_to_last: Option<(i64, Precision)>,
    /// Whether the response stalled after its first byte.
    pub(crate) is_stalled: bool,
    /// Whether its only fault is that one of its messages is missing.
    pub(crate) lacks_message: bool,
    has_error_code: bool,
    /// Whether the response has records.
    pub(crate) has_fetched_records: bool,
    /// Whether decoding found a problem in either message.
    pub(crate) has_problems: bool,
    /// The node id of the server. Only the TUI's list sets this and the fields below.
    pub(crate) broker: String,
    pub(crate) family: ApiFamily,
    /// The names of what TCP did to the messages.
    pub(crate) tcp_analysis: String,
    /// The latency, if it is long and not an intended wait.
    pub(crate) slow_latency: Option<i64>,
    pub(crate) standing: Standing,
    /// Whether the index can tell the network's time from the broker's yet.
    pub(crate) has_acks: bool,
}

impl ExchangeRow {
    /// Formats the cells of `exchange`.
    pub fn new(index: &Index, exchange: &Exchange) -> ExchangeRow {
        let mut row = ExchangeRow::default();
        row.fill(index, exchange);
        row
    }

    /// The row of a batch of a log segment.
    pub(crate) fn of_batch(batch_cells: Vec<String>) -> ExchangeRow {
        ExchangeRow { batch_cells, has_request: true, ..ExchangeRow::default() }
    }

    /// Whether the response has a non-zero error code.
    pub(crate) fn has_error_code(&self) -> bool {
        self.has_error_code
    }

    /// The time to the last byte of the response.
    pub(crate) fn latency_to_last(&self) -> Option<String> {
        let (nanos, precision) = self.latency_to_last?;
        Some(format!("{}{}", precision.mark(), latency_text(nanos)))
    }

    /// A cell passed to [`Self::of_batch`].
    pub(crate) fn batch_cell(&self, idx: usize) -> &str {
        self.batch_cells.get(idx).map_or("", String::as_str)
    }

    /// Replaces the cells with those of `exchange`, reusing their allocations.
    pub fn fill(&mut self, index: &Index, exchange: &Exchange) {
        let connection = index.connection(exchange.connection);
        set(&mut self.tls, |out| {
            if let Some(tls) = connection.and_then(|connection| connection.tls) {
                out.extend_from_slice(format!(" ({tls})").as_bytes());
            }
        });
        self.has_request = exchange.request.is_some();
        self.has_response = exchange.response.is_some();
        self.topics = topics_text(index, exchange);
        self.host = index.client_address(exchange.connection);
        self.time = Some(exchange.time());
        let mut stalls = Stalls::default();
        stalls.add(exchange);
        self.is_stalled = stalls.longest.is_some();
        self.latency_to_last =
            exchange.latency_to_last().map(|nanos| (nanos, exchange.latency_to_last_precision()));
        self.has_error_code = !index.errors(exchange).is_empty();
        self.has_fetched_records = exchange.records > 0 && exchange.api_key() != ApiKey::PRODUCE;
        self.has_problems = exchange.problems > 0;
        self.lacks_message = !self.has_problems
            && !self.has_error_code
            && matches!(
                exchange.status,
                Status::RequestNotCaptured | Status::ResponseNotCaptured | Status::Unanswered
            );
        for (cell, field) in self.cells.iter_mut().zip(DEFAULT_COLUMNS) {
            set(cell, |out| push_cell(out, field, index, exchange));
        }
    }

    /// The cell of a default column; empty for any other field.
    pub fn text(&self, field: ExchangeField) -> &str {
        let idx = DEFAULT_COLUMNS.iter().position(|column| *column == field);
        idx.and_then(|idx| self.cells.get(idx)).map_or("", String::as_str)
    }

    /// The two halves of the cell of sizes.
    pub(crate) fn sizes(&self) -> Option<(&str, &str)> {
        self.text(F::Bytes).split_once('/')
    }

    /// The widths that the two halves of the cell of sizes need.
    pub(crate) fn size_digits(&self) -> (usize, usize) {
        let (request, response) = self.sizes().unwrap_or_default();
        (request.len().max(self.longest_sizes.0), response.len().max(self.longest_sizes.1))
    }

    /// Replaces the cell of a default column.
    pub fn with(mut self, field: ExchangeField, text: &str) -> ExchangeRow {
        for (cell, column) in self.cells.iter_mut().zip(DEFAULT_COLUMNS) {
            if column == field {
                *cell = text.to_owned();
            }
        }
        if field == F::Topics {
            self.topics = Text::value(text);
        }
        self
    }

    /// A one-line description of the exchange, which ends with its latency.
    pub fn title(&self) -> String {
        match self.text(F::LatencyMs) {
            "" => self.subject(),
            latency => format!("{}, answered after {latency}", self.subject()),
        }
    }

    /// What the exchange is, between whom and when.
    pub(crate) fn subject(&self) -> String {
        let version = self.text(F::Version);
        format!(
            "exchange {}: {}{}{version}, {} -> {}{}, {}",
            self.text(F::N),
            self.text(F::Api),
            if version.is_empty() { "" } else { " " },
            self.text(F::Client),
            self.text(F::Server),
            self.tls,
            self.text(F::Time),
        )
    }
}

/// Overwrites `cell` with the output of `push`, reusing its allocation.
fn set(cell: &mut String, push: impl FnOnce(&mut Vec<u8>)) {
    let mut bytes = std::mem::take(cell).into_bytes();
    bytes.clear();
    push(&mut bytes);
    // Cells are valid UTF-8, because invalid bytes have been escaped.
    *cell = String::from_utf8(bytes).unwrap_or_default();
}
