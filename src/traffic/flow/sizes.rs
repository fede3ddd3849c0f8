//! Records which sizes of one end's segments reach the peer, which reveals a path MTU black hole
//! (RFC 2923 section 2.1).

use super::half_stream::seq_precedes;

/// The payload sizes of one end's segments.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Sizes {
    /// The largest that is known to have been acknowledged.
    pub(crate) largest_acked: u32,
    /// A larger one in flight. One is followed at a time.
    larger: Option<Flight>,
    /// The segment that the peer is known to lack.
    stuck: Option<Flight>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Flight {
    len: u32,
    /// The sequence number after it.
    end: u32,
}

impl Sizes {
    /// The size of a segment that timed out and was never acknowledged.
    pub(crate) fn never_acked(&self) -> Option<u32> {
        self.stuck.map(|flight| flight.len)
    }

    /// Records new data.
    #[inline(always)]
    pub(super) fn sent(&mut self, len: u32, end: u32) {
        if len > self.largest_acked && self.larger.is_none() {
            self.larger = Some(Flight { len, end });
        }
    }

    /// Records that a segment did not arrive within the retransmission timeout.
    pub(super) fn timed_out(&mut self, len: u32, end: u32) {
        self.stuck = Some(Flight { len, end });
    }

    #[inline(always)]
    pub(super) fn acked(&mut self, ack: u32) {
        let is_acked = |flight: &mut Flight| !seq_precedes(ack, flight.end);
        if let Some(flight) = self.larger.take_if(is_acked) {
            self.largest_acked = flight.len;
        }
        self.stuck.take_if(is_acked);
    }
}
