//! Descends from the link layer through IP and tunnels to TCP. The three dissectors are mutually
//! recursive, because tunnels carry link-layer frames and IP packets.

pub(super) mod ip;
pub(super) mod link;
mod tunnel;

use crate::traffic::capture::{Packet, Piece};

/// Nesting depth of tunnels at which dissection stops.
const MAX_TUNNELS: u8 = 4;

/// The part of a packet that follows the headers read so far.
#[derive(Clone, Copy, Debug)]
pub(super) struct Frame<'a> {
    packet: &'a Packet<'a>,
    /// Offset of the next header within the packet.
    at: usize,
    tunnels: u8,
}

impl<'a> Frame<'a> {
    /// Starts at offset `at` of a packet, outside any tunnel.
    #[inline]
    pub(super) fn new(packet: &'a Packet<'a>, at: usize) -> Frame<'a> {
        Frame { packet, at, tunnels: 0 }
    }

    #[inline]
    fn rest(self) -> &'a [u8] {
        self.packet.bytes.get(self.at..).unwrap_or_default()
    }

    #[inline]
    fn skip(self, n: usize) -> Frame<'a> {
        Frame { at: self.at + n, ..self }
    }

    /// Enters a tunnel whose headers are `n` bytes long; `None` if it is nested too deeply.
    fn tunnel(self, n: usize) -> Option<Frame<'a>> {
        (self.tunnels < MAX_TUNNELS).then(|| Frame {
            at: self.at + n,
            tunnels: self.tunnels + 1,
            ..self
        })
    }

    /// A reference to the next `len` bytes.
    #[inline]
    fn piece(self, len: usize) -> Piece {
        Piece {
            place: self.packet.place.plus(self.at as u64),
            record: self.packet.record,
            len: u32::try_from(len).unwrap_or(u32::MAX),
            packet: self.packet.number,
            time: self.packet.time,
        }
    }
}
