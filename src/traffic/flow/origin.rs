//! Tells a connection that the proxy made up from a real one, whose peers could put anything in the
//! payload of a RST.
//!
//! The proxy answers a SYN in no time, and chooses the initial sequence numbers of both ends. If the
//! SYN is missing, as after a file was rotated, its mark is that it never sets PSH.

use crate::traffic::capture::MadeUpSegment;
use crate::traffic::net::{Flags, Segment};

/// What the segments so far show about who wrote a connection.
#[derive(Clone, Copy, Debug, Default)]
pub(super) enum Origin {
    #[default]
    Unknown,
    /// There is only a SYN, which may be made up.
    Opening {
        seq: u32,
        time: i64,
    },
    MadeUp,
    Real,
}

impl Origin {
    /// Records a SYN or SYN-ACK.
    pub(super) fn record_syn(&mut self, segment: &Segment) {
        let now = segment.payload.time;
        *self = match (*self, segment.flags.has(Flags::ACK)) {
            (Origin::Unknown, false) if MadeUpSegment::is_initial_seq(segment.seq) => {
                Origin::Opening { seq: segment.seq, time: now }
            }
            (Origin::Opening { seq, time }, true) if segment.seq == !seq && time == now => {
                Origin::MadeUp
            }
            (Origin::Unknown, false) | (Origin::Opening { .. }, true) => Origin::Real,
            (unchanged, _) => unchanged,
        };
    }

    #[inline(always)]
    pub(super) fn record_data(&mut self, segment: &Segment) {
        if matches!(self, Origin::Unknown) && segment.flags.has(Flags::PSH) {
            *self = Origin::Real;
        }
    }

    /// Whether the proxy wrote `reset`. `has_peer_data` is whether its receiver has sent data, whose
    /// flags the sender of the RST could not choose.
    pub(super) fn is_made_up(self, reset: &Segment, has_peer_data: bool) -> bool {
        match self {
            Origin::Unknown => has_peer_data,
            Origin::Opening { time, .. } => time == reset.payload.time,
            Origin::MadeUp => true,
            Origin::Real => false,
        }
    }
}
