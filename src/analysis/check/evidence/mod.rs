//! Evidence: the field or TCP segment that proves a finding, and what it shows.
//!
//! A pointer only describes its place. Nothing is decoded until somebody asks where it is.

mod field;
mod places;
mod segment;

pub(crate) use field::FieldRef;
pub(crate) use places::{Places, places};
pub(crate) use segment::SegmentRef;
pub(super) use segment::Sign;

use crate::message::tree::{NodeId, Tree};
use crate::protocol::schema::Direction;
use crate::source::session::Exchange;
use field::StructIndex;

/// One piece of evidence. Strings from the wire are not escaped.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Evidence {
    /// The exchange number, from 1. A field is in this exchange, or else in `batch`.
    pub(crate) n: Option<u32>,
    /// The connection number, from 1.
    pub(crate) connection: Option<u32>,
    /// The batch number in a log segment, from 1.
    pub(crate) batch: Option<u64>,
    /// Nanoseconds since 1970.
    pub(crate) time: Option<i64>,
    /// A few words on what it shows, such as `committed 120, log end 640`.
    pub(crate) detail: String,
    pub(crate) pointer: Pointer,
}

/// Describes where a piece of evidence is.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Pointer {
    Field(FieldRef),
    Segment(SegmentRef),
}

/// Where a pointer leads.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Place {
    /// `path` is written like that of a problem: `Topics[0].Partitions[2].ErrorCode`.
    Field { side: Direction, path: String },
    /// `packet` counts from 1, over all inputs.
    Segment { packet: u64 },
}

impl Evidence {
    /// A field of an exchange. If its message was not captured, the other one stands for it.
    pub(super) fn field(exchange: &Exchange, field: FieldRef, detail: String) -> Evidence {
        let field = match exchange.message(field.side()) {
            Some(_) => field,
            None => FieldRef::identity(exchange),
        };
        Evidence {
            n: Some(exchange.n),
            connection: Some(exchange.connection),
            batch: None,
            time: Some(exchange.time()),
            detail,
            pointer: Pointer::Field(field),
        }
    }

    /// A segment of a connection, at `time` if that is known.
    pub(super) fn segment(segment: SegmentRef, time: Option<i64>, detail: String) -> Evidence {
        Evidence {
            n: None,
            connection: segment.connection(),
            batch: None,
            time,
            detail,
            pointer: Pointer::Segment(segment),
        }
    }

    /// The segment with which a late response arrived, or else the request that got none.
    pub(super) fn wait(exchange: &Exchange, detail: String) -> Evidence {
        let field = Evidence::field(exchange, FieldRef::identity(exchange), detail);
        let sides = [Direction::Response, Direction::Request];
        match sides.into_iter().find_map(|side| SegmentRef::of_message(exchange, side)) {
            Some(segment) => field.shown_by(segment),
            None => field,
        }
    }

    /// The same evidence about an exchange, but with a segment as its place.
    pub(super) fn shown_by(self, segment: SegmentRef) -> Evidence {
        let pointer = Pointer::Segment(segment);
        Evidence { pointer, ..self }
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
