//! Evidence: the field or TCP segment that proves a finding, and what it shows.
//!
//! Evidence stores only a description of its field or segment. The message is decoded when an
//! output needs the exact path.

mod field;
mod places;
mod refusal;
mod segment;

pub(crate) use field::FieldRef;
pub(crate) use places::{Places, places};
pub(crate) use segment::SegmentRef;
pub(super) use segment::Sign;

use crate::message::tree::{NodeId, Tree};
use crate::protocol::event::Text;
use crate::protocol::schema::Direction;
use crate::source::session::Exchange;
use field::StructIndex;

/// One piece of evidence. Strings from the wire are not escaped.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Evidence {
    /// The number of the cited exchange, from 1; `None` for a stored batch or a bare TCP segment.
    pub(crate) n: Option<u32>,
    /// The connection number, from 1.
    pub(crate) connection: Option<u32>,
    /// The batch number in a log segment, from 1.
    pub(crate) batch: Option<u64>,
    /// Nanoseconds since 1970.
    pub(crate) time: Option<i64>,
    /// A few words on what the evidence shows, such as `committed 120, log end 640`.
    pub(crate) detail: Text,
    pub(crate) pointer: Pointer,
}

/// Describes where a piece of evidence is.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Pointer {
    Field(FieldRef),
    Segment(SegmentRef),
}

/// The resolved location of a piece of evidence: a field path or a packet number.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Place {
    /// A field of a message, with a path such as `Topics[0].Partitions[2].ErrorCode`.
    Field { side: Direction, path: String },
    /// A TCP segment, by its packet number. Packets are numbered from 1 across all input files.
    Segment { packet: u64 },
}

impl Evidence {
    /// Cites a field of a request or response. If that message was not captured, cites the header
    /// of the exchange's other message.
    pub(super) fn field(exchange: &Exchange, field: FieldRef, detail: impl Into<Text>) -> Evidence {
        let field = match exchange.message(field.side()) {
            Some(_) => field,
            None => FieldRef::identity(exchange),
        };
        Evidence {
            n: Some(exchange.n),
            connection: Some(exchange.connection),
            batch: None,
            time: Some(exchange.time()),
            detail: detail.into(),
            pointer: Pointer::Field(field),
        }
    }

    /// Cites a TCP segment, with its time if that is known.
    pub(super) fn segment(
        segment: SegmentRef,
        time: Option<i64>,
        detail: impl Into<Text>,
    ) -> Evidence {
        Evidence {
            n: None,
            connection: segment.connection(),
            batch: None,
            time,
            detail: detail.into(),
            pointer: Pointer::Segment(segment),
        }
    }

    /// Cites the TCP segment with which a late response arrived. For an unanswered request, cites
    /// the request's first segment.
    pub(super) fn wait(exchange: &Exchange, detail: impl Into<Text>) -> Evidence {
        let field = Evidence::field(exchange, FieldRef::identity(exchange), detail);
        let sides = [Direction::Response, Direction::Request];
        match sides.into_iter().find_map(|side| SegmentRef::of_message(exchange, side)) {
            Some(segment) => field.shown_by(segment),
            None => field,
        }
    }

    /// Points this evidence at a TCP segment, and keeps its exchange, time and description.
    pub(super) fn shown_by(self, segment: SegmentRef) -> Evidence {
        let pointer = Pointer::Segment(segment);
        Evidence { pointer, ..self }
    }

    /// The topic and index of the partition whose field is cited.
    pub(super) fn partition(&self) -> Option<(&str, i32)> {
        match &self.pointer {
            Pointer::Field(field) => field.partition(),
            Pointer::Segment(_) => None,
        }
    }

    /// Finds the fields of many pieces of evidence in one decoded message. The topics and groups of
    /// the message are indexed once for all pieces. Evidence that is a TCP segment gets `None`.
    pub(crate) fn find_fields(pieces: &[&Evidence], tree: &Tree) -> Vec<Option<NodeId>> {
        let structs = StructIndex::of(tree);
        pieces
            .iter()
            .map(|piece| match &piece.pointer {
                Pointer::Field(field) => field.find_with(tree, &structs),
                Pointer::Segment(_) => None,
            })
            .collect()
    }

    /// The deferred batch of `tree` that must be open for its field to be found.
    pub(crate) fn batch(&self, tree: &Tree) -> Option<NodeId> {
        match &self.pointer {
            Pointer::Field(field) => field.batch(tree),
            Pointer::Segment(_) => None,
        }
    }

    pub(super) fn renumber(&mut self, exchange: Renumbering<'_>, connection: Renumbering<'_>) {
        self.n = self.n.and_then(exchange);
        self.connection = self.connection.and_then(connection);
        if let Pointer::Segment(segment) = &mut self.pointer {
            segment.renumber(exchange, connection);
        }
    }
}

/// Gives the number that an exchange or connection has in another copy of the capture.
pub(crate) type Renumbering<'a> = &'a dyn Fn(u32) -> Option<u32>;
