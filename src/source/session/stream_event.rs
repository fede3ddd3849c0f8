//! The events of a reassembled TCP connection, as values that can be buffered and replayed.

use crate::traffic::flow::{End, GapCause, Run};
use crate::traffic::kafka::Side;

/// One call from the flow layer.
#[derive(Clone, Copy, Debug)]
pub(super) enum StreamEvent {
    /// The first captured bytes follow; `from_start` if they are the first bytes ever sent.
    Started { from: End, from_start: bool },
    /// The next bytes of the stream.
    Data { from: End, run: Run },
    /// The next `len` bytes were not captured.
    Gap { from: End, len: u64, cause: GapCause },
    /// The sender closed its direction with a FIN.
    Closed { from: End },
}

impl StreamEvent {
    /// Turns data from a packet before `packet` into a gap.
    pub(super) fn discard_before(&mut self, packet: u64) {
        if let StreamEvent::Data { from, run } = *self
            && run.piece.packet < packet
        {
            let len = run.piece.len.into();
            *self = StreamEvent::Gap { from, len, cause: GapCause::Segment };
        }
    }
}

impl StreamEvent {
    pub(super) fn sender(&self) -> End {
        match *self {
            StreamEvent::Started { from, .. }
            | StreamEvent::Data { from, .. }
            | StreamEvent::Gap { from, .. }
            | StreamEvent::Closed { from } => from,
        }
    }
}

/// The `kafka` layer's name for an endpoint of the `flow` layer.
pub(super) fn side_of(end: End) -> Side {
    match end {
        End::A => Side::A,
        End::B => Side::B,
    }
}

/// The inverse of [`side_of`].
pub(super) fn end_of(side: Side) -> End {
    match side {
        Side::A => End::A,
        Side::B => End::B,
    }
}
