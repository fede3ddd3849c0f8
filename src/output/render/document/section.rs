//! The format-independent content of exported documents: titles, metadata and message sections.
//!
//! Control characters are already escaped here; each format still applies its own quoting.

use std::fmt;

use crate::analysis::model::{
    DecodedAs, ExchangeField as F, Truncation, Wording, escape_str, problem_position, timestamp,
};
use crate::message::tree::{NodeProblem, Tree};
use crate::output::render::{list::ExchangeRow, text::latency_text};
use crate::protocol::decode::Decoded;
use crate::protocol::event::n_bytes;
use crate::protocol::schema::{ApiKey, Direction};
use crate::source::session::{Exchange, Index, Kind, Message};
use crate::text::hextext::LineColumn;

/// A labelled value, such as `Latency` and `0.221 ms`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Fact {
    pub name: &'static str,
    pub value: String,
}

impl Fact {
    /// Creates a fact, escaping the value.
    pub fn new(name: &'static str, value: impl fmt::Display) -> Fact {
        Fact { name, value: escape_str(&value.to_string()) }
    }
}

/// The section of a document that shows one message.
pub struct MessageSection<'a> {
    pub tree: &'a Tree,
    /// For example `CreateTopics 4 response`.
    pub title: String,
    pub facts: Vec<Fact>,
    /// The prefix of this message's element ids; empty if it is the document's only message.
    pub anchor: String,
    pub wording: Wording,
    pub cut: Truncation,
    /// The line and column of each byte in pasted text.
    pub places: Option<&'a [LineColumn]>,
}

impl<'a> MessageSection<'a> {
    /// A section for a lone message, with a title and facts taken from its header.
    pub fn new(tree: &'a Tree, head: &DecodedAs<'_>, cut: Truncation) -> MessageSection<'a> {
        MessageSection {
            tree: tree.shown(),
            title: title(head),
            facts: facts(tree, head),
            anchor: String::new(),
            wording: Wording::Counted,
            cut,
            places: None,
        }
    }

    /// The same section for another tree of its message.
    pub(super) fn with_tree<'t>(&self, tree: &'t Tree) -> MessageSection<'t>
    where
        'a: 't,
    {
        let (title, facts, anchor) = (self.title.clone(), self.facts.clone(), self.anchor.clone());
        MessageSection { tree, title, facts, anchor, ..*self }
    }

    /// The line and column of a problem's first byte, if known.
    pub(super) fn source(&self, found: &NodeProblem) -> Option<String> {
        let place = problem_position(found, self.places)?;
        Some(format!("line {}, column {}", place.line, place.column))
    }
}

/// The title of a message.
fn title(head: &DecodedAs<'_>) -> String {
    match head {
        DecodedAs::Message(decoded) if decoded.api == ApiKey::UNKNOWN => {
            decoded.direction.name().to_owned()
        }
        DecodedAs::Message(Decoded { api, version, direction, .. }) => {
            format!("{api} {version} {}", direction.name())
        }
        DecodedAs::SaslToken => "SASL token".to_owned(),
        DecodedAs::Structure(plan) => format!("{} {}", plan.name, plan.version),
        DecodedAs::Records => "Record batches".to_owned(),
        DecodedAs::Content(name) => (*name).to_owned(),
    }
}

fn facts(tree: &Tree, head: &DecodedAs<'_>) -> Vec<Fact> {
    let mut facts = Vec::new();
    if let DecodedAs::Message(decoded) = head {
        let is_known = decoded.direction == Direction::Request || decoded.api != ApiKey::UNKNOWN;
        if is_known {
            facts.push(Fact::new("API key", decoded.api.0));
            facts.push(Fact::new("Version", decoded.version));
        }
        facts.push(Fact::new("Header version", decoded.header_version));
        facts.extend(decoded.correlation_id.map(|id| Fact::new("Correlation id", id)));
        if decoded.direction == Direction::Request {
            facts.push(Fact::new("Client id", tree.client_id(decoded).unwrap_or("null")));
        }
    }
    let size = tree.frame_len();
    facts.push(Fact::new("Size", n_bytes(size as u64)));
    facts
}

/// The time and packet number of a message, and how much of it was captured.
pub fn message_facts(message: &Message) -> Vec<Fact> {
    let mut facts = vec![
        Fact::new("Time", format!("{:.6}", timestamp(message.time))),
        Fact::new("Packet", message.packet),
    ];
    if message.lacks_bytes() {
        facts
            .push(Fact::new("Captured", format!("{} of {} bytes", message.captured, message.size)));
    }
    facts
}

/// The title of an exchange: its API and version.
pub fn exchange_title(index: &Index, exchange: &Exchange) -> String {
    let row = ExchangeRow::new(index, exchange);
    let (api, version) = (row.text(F::Api), row.text(F::Version));
    match exchange.kind {
        Kind::Api if !version.is_empty() => format!("{api} v{version}"),
        _ => api.to_owned(),
    }
}

/// The facts about an exchange that need no decoding.
pub fn exchange_facts(index: &Index, exchange: &Exchange) -> Vec<Fact> {
    let row = ExchangeRow::new(index, exchange);
    // The cells of a row are already escaped.
    let escaped = |name, value: &str| Fact { name, value: value.to_owned() };
    let mut facts = vec![
        Fact::new("Time", format!("{:.6}", timestamp(exchange.time()))),
        escaped("Client", row.text(F::Client)),
        escaped("Server", &format!("{}{}", row.text(F::Server), row.tls)),
        escaped("Connection", row.text(F::Connection)),
        escaped("Client id", row.text(F::ClientId)),
        escaped("Topics", row.text(F::Topics)),
        escaped("Request / response", &format!("{} bytes", row.text(F::Bytes))),
        escaped("Latency", row.text(F::LatencyMs)),
    ];
    if let Some(ms) = index.throttle_ms(exchange).filter(|&ms| ms > 0) {
        facts.push(Fact::new("Throttle", format!("{ms} ms")));
        let net = index.latency_net(exchange);
        let mark = exchange.latency_precision().mark();
        facts.extend(net.map(|it| Fact::new("Net latency", format!("{mark}{}", latency_text(it)))));
    }
    facts.push(escaped("Status", exchange.status.name()));
    facts.push(escaped("Error", row.text(F::Errors)));
    facts.retain(|fact| !fact.value.is_empty());
    facts
}
