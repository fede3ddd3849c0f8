//! Wraps bytes that were not captured as packets in made-up TCP segments.
//!
//! Send the SYN and SYN-ACK at the same time, and a bare ACK only for a receiver that does not read.
//! A round trip is then never measured, and nothing is concluded about the network.

use std::hash::{BuildHasher, Hash};
use std::net::{IpAddr, SocketAddr};

use etherparse::PacketBuilder;
use foldhash::quality::FixedState;

use super::LinkType;

/// The distance between the initial sequence numbers of successive connections. Saved captures are
/// recognised by it, so it cannot change.
const SEQ_STEP: u32 = 0x9e37_79b9;

/// The multiplicative inverse of `SEQ_STEP` modulo 2^32.
const SEQ_STEP_INVERSE: u32 = 0x144c_bc89;

/// The number of different initial sequence numbers: a week of 100 connections a second.
const N_INITIAL_SEQS: u32 = 1 << 26;

/// Numbers the connections of one recording. Each recording starts at another number, because
/// connections with equal sequence numbers look like copies of each other.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct InitialSeqs {
    first: u32,
}

impl InitialSeqs {
    /// `seed` is whatever tells this recording from others.
    pub(crate) fn new(seed: impl Hash) -> InitialSeqs {
        InitialSeqs { first: FixedState::default().hash_one(seed) as u32 }
    }

    /// The initial sequence numbers of the client and the server of connection `idx`.
    pub(crate) fn of(self, idx: usize) -> (u32, u32) {
        let nth = self.first.wrapping_add(idx as u32) % N_INITIAL_SEQS + 1;
        let client = nth.wrapping_mul(SEQ_STEP);
        (client, !client)
    }
}

/// A segment between two endpoints.
#[derive(Clone, Copy, Debug)]
pub(crate) struct MadeUpSegment {
    pub(crate) from: SocketAddr,
    pub(crate) to: SocketAddr,
    pub(crate) seq: u32,
    /// `None` if nothing is known of the other direction.
    pub(crate) ack: Option<u32>,
    pub(crate) kind: SegmentKind,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum SegmentKind {
    Syn,
    SynAck,
    Data,
    /// A bare ACK that closes the receive window.
    ZeroWindow,
    Fin,
    Reset,
}

impl SegmentKind {
    /// The sequence numbers that its flags take.
    pub(crate) fn n_flags(self) -> usize {
        usize::from(matches!(self, SegmentKind::Syn | SegmentKind::SynAck | SegmentKind::Fin))
    }
}

impl MadeUpSegment {
    /// Raw IP.
    pub(crate) const LINK: LinkType = LinkType(101);

    /// The most payload in one segment, within the 16-bit length of an IP packet.
    pub(crate) const MAX_PAYLOAD: usize = 65_000;

    /// Whether [`InitialSeqs`] gives `seq` to a client.
    pub(crate) fn is_initial_seq(seq: u32) -> bool {
        (1..=N_INITIAL_SEQS).contains(&seq.wrapping_mul(SEQ_STEP_INVERSE))
    }

    /// Whether the numbers of a connection's two ends are at most a segment each beyond a pair of
    /// [`InitialSeqs`], whose sum is -1.
    pub(crate) fn follow_initial_seqs(client: u32, server: u32) -> bool {
        client.wrapping_add(server).wrapping_add(1) as usize <= 2 * Self::MAX_PAYLOAD
    }

    /// The IP packet; `None` if the payload is too long.
    pub(crate) fn packet(&self, payload: &[u8]) -> Option<Vec<u8>> {
        let ip = match (self.from.ip(), self.to.ip()) {
            (IpAddr::V4(from), IpAddr::V4(to)) => {
                PacketBuilder::ipv4(from.octets(), to.octets(), 64)
            }
            (from, to) => PacketBuilder::ipv6(ipv6_octets(from), ipv6_octets(to), 64),
        };
        let window = match self.kind {
            SegmentKind::ZeroWindow => 0,
            _ => u16::MAX,
        };
        let tcp = ip.tcp(self.from.port(), self.to.port(), self.seq, window);
        let tcp = match self.kind {
            SegmentKind::Syn | SegmentKind::SynAck => tcp.syn(),
            SegmentKind::Data | SegmentKind::ZeroWindow => tcp,
            SegmentKind::Fin => tcp.fin(),
            SegmentKind::Reset => tcp.rst(),
        };
        let tcp = match self.ack.filter(|_| self.kind != SegmentKind::Syn) {
            Some(ack) => tcp.ack(ack),
            None => tcp,
        };
        let mut bytes = Vec::with_capacity(tcp.size(payload.len()));
        tcp.write(&mut bytes, payload).ok().map(|()| bytes)
    }
}

fn ipv6_octets(address: IpAddr) -> [u8; 16] {
    match address {
        IpAddr::V4(ip) => ip.to_ipv6_mapped().octets(),
        IpAddr::V6(ip) => ip.octets(),
    }
}
