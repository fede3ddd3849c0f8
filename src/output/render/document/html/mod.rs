//! Self-contained HTML5 pages that can be read and printed without JavaScript.
//!
//! Between [`page::open`] and [`page::close`], the parts ([`message()`], the list of exchanges,
//! [`facts()`]) may be written in any order. Reference pages use [`page::head`] and [`page::foot`]
//! instead.
//!
//! Invariant: all text is escaped by [`Markup`](crate::output::render::Markup) or percent-encoded; ids
//! and classes consist only of constants and numbers.

mod budget;
mod code;
mod copy_data;
mod evidence;
mod exchanges;
mod facts;
mod grid;
mod message;
mod overview;
pub mod page;
mod problem_summary;
mod problems;
mod timeline;
mod tree;
mod wire;

pub(crate) use budget::{Budget, Demand, Limit};
pub use code::code;
pub(crate) use evidence::{
    CitedFields, EvidenceLinks, cited_fields, listed_evidence, listed_exchanges, message_anchor,
};
pub(crate) use exchanges::{Fold, ListRow, exchange_table, row_anchor};
pub use facts::{facts, note};
pub use message::message;
pub(crate) use message::{limited_message, reference_message};
pub(crate) use overview::{CHECK_OPTIONS, Overview};
pub(crate) use problem_summary::ProblemSummary;
pub use wire::wire;

use std::fmt;

use crate::message::tree::NodeId;
use crate::protocol::event::{Section, Severity};

/// Generates the element ids of one message. Each message on a page has its own prefix.
struct Ids<'a> {
    prefix: &'a str,
}

/// An element id, formatted on demand.
struct Id<'a> {
    prefix: &'a str,
    kind: char,
    n: usize,
}

impl Ids<'_> {
    /// The id of a node's row in the tree.
    fn node(&self, id: NodeId) -> Id<'_> {
        self.id('n', id.idx())
    }

    /// The id of a node's first byte run in the grid.
    fn bytes(&self, id: NodeId) -> Id<'_> {
        self.id('b', id.idx())
    }

    fn id(&self, kind: char, n: usize) -> Id<'_> {
        Id { prefix: self.prefix, kind, n }
    }
}

impl fmt::Display for Id<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.prefix {
            "" => write!(f, "{}{}", self.kind, self.n),
            prefix => write!(f, "{prefix}-{}{}", self.kind, self.n),
        }
    }
}

/// The id of a node's tree row, within the message that has this `anchor`.
pub fn node_anchor(anchor: &str, id: NodeId) -> String {
    Ids { prefix: anchor }.node(id).to_string()
}

/// The class that colours a section.
pub fn section_class(section: Section) -> &'static str {
    match section {
        Section::Frame => "frame",
        Section::Header => "header",
        Section::Request => "request",
        Section::Response => "response",
        Section::RecordBatch => "batch",
        Section::Record => "record",
        Section::TaggedFields => "tags",
    }
}

/// The class that highlights a problem of this severity.
fn severity_class(severity: Severity) -> &'static str {
    match severity {
        Severity::Note => "has-note",
        Severity::Warning => "has-warning",
        Severity::Error => "has-error",
    }
}
