//! Reassembles TCP segments into ordered byte streams.
//!
//! Segments may be retransmitted, overlapping, reordered or missing. For each direction of each
//! connection, a [`Receiver`] gets [`Run`]s of payload, which refer into the capture, and gaps. A
//! *hole* is a missing range that may still be filled; it becomes a *gap* once the reassembler
//! stops waiting for it. Payload is read only to compare a retransmission with the original.
//!
//! Invariants:
//! - Each byte is delivered at most once and in order, and the first captured copy wins.
//! - The two directions are delivered in causal order: data follows the peer's data that it
//!   acknowledges, so a response never precedes its request.
//! - Pending data is held by reference, and its amount is bounded (see `limits.rs`).

mod acks;
mod analysis;
mod connection;
mod delivery;
mod finished;
mod half_stream;
mod history;
mod joiner;
mod limits;
mod nat;
mod origin;
mod pairs;
mod pending;
mod reassembler;
mod round_trips;
mod sizes;
mod sparse_vec;
mod stream_start;
mod taps;
mod timeline;

#[cfg(test)]
mod tests;

pub use crate::traffic::net::Endpoint;
pub(crate) use crate::traffic::net::{FileOffset, Piece};
pub(crate) use acks::{Acks, LateAck};
pub(crate) use analysis::{AnalysisFlag, SegmentAnalysis, TcpAnalyser, Window};
pub(crate) use half_stream::StreamStats;
pub(crate) use joiner::{Joiner, Redirect};
pub(crate) use nat::{Nat, Translation};
pub(crate) use pairs::{EndpointPairs, Sender};
pub(crate) use reassembler::OpenFlow;
pub(crate) use reassembler::Reassembler;
pub(crate) use sparse_vec::SparseVec;
pub(crate) use taps::{MAX_TAP_DISTANCE, is_tap_copy};
pub(crate) use timeline::{Handshake, MAX_STALLS, Stall, StallCause, Timeline};

use crate::traffic::capture::Capture;
use crate::traffic::net::Segment;

/// When the next batch of segments will arrive.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum NextBatch {
    /// Immediately, so the end of this batch may be deferred.
    AtOnce,
    /// Later or never.
    Unknown,
}

/// Identifies a connection. Ids count from 0 in order of first appearance.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct FlowId(pub u32);

impl FlowId {
    /// The number as an index.
    pub(crate) fn idx(self) -> usize {
        self.0 as usize
    }
}

/// One end of a connection. This layer does not know which is the client.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum End {
    A,
    B,
}

impl End {
    /// The opposite end.
    #[must_use]
    pub fn other(self) -> End {
        match self {
            End::A => End::B,
            End::B => End::A,
        }
    }
}

/// One value for each end of a connection.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Both<T> {
    pub a: T,
    pub b: T,
}

impl<T> Both<T> {
    /// The value for `end`.
    pub fn of(&self, end: End) -> &T {
        match end {
            End::A => &self.a,
            End::B => &self.b,
        }
    }

    /// The value for `end`, mutably.
    pub fn of_mut(&mut self, end: End) -> &mut T {
        match end {
            End::A => &mut self.a,
            End::B => &mut self.b,
        }
    }
}

/// How a direction ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Close {
    /// The sender closed it with a FIN.
    Fin,
    /// The sender aborted the connection with a RST.
    Reset,
}

/// Why bytes are missing.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum GapCause {
    /// The segment was not captured.
    Segment,
    /// The snap length truncated the segment.
    SnapLength,
}

/// Consecutive bytes of one direction.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Run {
    /// Their location in the capture.
    pub piece: Piece,
    /// Sequence number of the first byte.
    pub seq: u32,
}

/// Consumes the output of a [`Reassembler`].
pub(crate) trait Receiver {
    /// A new connection. `initiator` sent the SYN, if the handshake was captured.
    fn opened(&mut self, flow: FlowId, ends: Both<Endpoint>, initiator: Option<End>);
    /// Precedes the first data or gap of a direction. `whole` is set if that is the start of the
    /// stream.
    fn started(&mut self, flow: FlowId, from: End, whole: bool);
    /// The next bytes that `from` sent; never empty.
    fn data(&mut self, flow: FlowId, from: End, run: Run);
    /// The next `len` bytes that `from` sent are not in the capture.
    fn gap(&mut self, flow: FlowId, from: End, len: u64, lost: GapCause);
    /// A retransmission differs from the first copy, which is kept.
    fn conflict(&mut self, flow: FlowId, from: End, piece: Piece);
    /// `from` has closed its direction.
    fn closed(&mut self, flow: FlowId, from: End, close: Close);
    /// The last event of a connection.
    fn finished(&mut self, flow: FlowId, counts: Both<StreamStats>);
    /// A segment belongs to `flow`, which may have finished. `is_duplicate` if it has payload, all
    /// of which was captured before.
    fn assigned(&mut self, _flow: FlowId, _from: End, _segment: &Segment, _is_duplicate: bool) {}
    /// Precedes a gap of [`GapCause::Segment`], with its first sequence number.
    fn skipped(&mut self, _flow: FlowId, _from: End, _seq: u32, _len: u64) {}
    /// A gap whose bytes never reached their receiver either, so that the capture is not at fault.
    fn undelivered(&mut self, flow: FlowId, from: End, len: u64) {
        self.gap(flow, from, len, GapCause::Segment);
    }
    /// A hint that `piece` will probably be delivered soon, so that it can be prefetched.
    fn expect_data(&self, _piece: &Piece) {}
    /// A hint that `flow` will probably receive data soon, so that its state can be prefetched.
    fn expect_flow(&mut self, _flow: FlowId) {}
    /// Returns the unscaled window of the TCP header that ends at `end` and acknowledges `ack`.
    fn window(&self, _end: FileOffset, _ack: u32) -> Option<u16> {
        None
    }
    /// The capture, whose headers tell a second tap's copy of a packet from a retransmission.
    fn capture(&self) -> Option<&Capture> {
        None
    }
    /// Returns the `len` bytes at `place` in the capture.
    fn bytes(&self, place: FileOffset, len: u32) -> &[u8];
}
