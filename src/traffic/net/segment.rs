//! TCP segments and their endpoints.

use std::fmt;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};

use etherparse::{Ipv4Header, Ipv4HeaderSlice, Ipv6Header, Ipv6HeaderSlice, TcpHeaderSlice};

use super::{FileOffset, Piece};
use crate::traffic::capture::Capture;

/// Offset of the flag byte in a TCP header.
const FLAGS_AT: usize = 13;

/// A source and a destination endpoint.
pub type Ends = (Endpoint, Endpoint);

/// An IP address and a TCP port.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct Endpoint {
    pub addr: IpAddr,
    pub port: u16,
}

impl Default for Endpoint {
    fn default() -> Self {
        Endpoint { addr: IpAddr::V4(Ipv4Addr::UNSPECIFIED), port: 0 }
    }
}

impl From<Endpoint> for SocketAddr {
    fn from(end: Endpoint) -> SocketAddr {
        SocketAddr::new(end.addr, end.port)
    }
}

impl fmt::Display for Endpoint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.addr {
            IpAddr::V4(addr) => write!(f, "{addr}:{}", self.port),
            IpAddr::V6(addr) => write!(f, "[{addr}]:{}", self.port),
        }
    }
}

/// The flag byte of a TCP header (RFC 9293 section 3.1).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Flags(pub u8);

impl Flags {
    pub const FIN: Flags = Flags(0x01);
    pub const SYN: Flags = Flags(0x02);
    pub const RST: Flags = Flags(0x04);
    pub const PSH: Flags = Flags(0x08);
    pub const ACK: Flags = Flags(0x10);

    /// Whether all of `other` are set.
    pub fn has(self, other: Flags) -> bool {
        self.0 & other.0 == other.0
    }

    /// Whether any of `other` is set.
    pub fn has_any(self, other: Flags) -> bool {
        self.0 & other.0 != 0
    }

    /// The union of both sets.
    #[must_use]
    pub fn with(self, other: Flags) -> Flags {
        Flags(self.0 | other.0)
    }
}

/// One TCP segment.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Segment {
    pub source: Endpoint,
    pub destination: Endpoint,
    /// Sequence number of the first payload byte, or of the SYN.
    pub seq: u32,
    /// Acknowledgment number; valid only with [`Flags::ACK`].
    pub ack: u32,
    pub flags: Flags,
    /// The captured part of the payload.
    pub payload: Piece,
    /// Payload bytes after `payload` that were lost to the snap length.
    pub missing: u32,
}

impl Segment {
    #[inline(always)]
    pub(super) fn new(
        source: IpAddr,
        destination: IpAddr,
        header: &TcpHeaderSlice<'_>,
        payload: Piece,
        missing: u32,
    ) -> Segment {
        Segment {
            source: Endpoint { addr: source, port: header.source_port() },
            destination: Endpoint { addr: destination, port: header.destination_port() },
            seq: header.sequence_number(),
            ack: header.acknowledgment_number(),
            flags: Flags(header.slice().get(FLAGS_AT).copied().unwrap_or_default()),
            payload,
            missing,
        }
    }

    /// Its TCP header; `None` for an IP fragment other than the first.
    pub(crate) fn header<'c>(&self, capture: &'c Capture) -> Option<TcpHeaderSlice<'c>> {
        headers_ending_at(capture, self.payload.place).find(|header| {
            (header.sequence_number(), header.acknowledgment_number()) == (self.seq, self.ack)
        })
    }

    /// Whether the IP headers show that a router made this packet out of `earlier`.
    pub(crate) fn is_forwarded(&self, earlier: &Segment, capture: &Capture) -> bool {
        let both = earlier.id_and_ttl(capture).zip(self.id_and_ttl(capture));
        both.is_some_and(|((id, ttl), now)| now == (id, ttl.wrapping_sub(1)))
    }

    /// The IPv4 identification and TTL, or the IPv6 flow label and hop limit. `None` if there are
    /// IP options or extension headers.
    fn id_and_ttl(&self, capture: &Capture) -> Option<(u32, u8)> {
        let tcp_len = 4 * self.header(capture)?.data_offset();
        let ip =
            |len: usize| capture.bytes(self.payload.place.minus((tcp_len + len as u8).into()), len);
        if self.source.addr.is_ipv4() {
            let header = Ipv4HeaderSlice::from_slice(ip(Ipv4Header::MIN_LEN)).ok()?;
            return Some((header.identification().into(), header.ttl()));
        }
        let header = Ipv6HeaderSlice::from_slice(ip(Ipv6Header::LEN)).ok()?;
        Some((header.flow_label().value(), header.hop_limit()))
    }

    /// The source and destination.
    pub fn ends(&self) -> Ends {
        (self.source, self.destination)
    }

    /// Whether either endpoint uses one of `ports`. An empty list matches every segment.
    #[inline(always)]
    pub fn matches_ports(&self, ports: &[u16]) -> bool {
        let own_ports = [self.source.port, self.destination.port];
        ports.is_empty() || own_ports.iter().any(|port| ports.contains(port))
    }
}

/// The possible TCP headers that end at `end`: those of 5 to 15 words that state their own length.
pub(crate) fn headers_ending_at(
    capture: &Capture,
    end: FileOffset,
) -> impl Iterator<Item = TcpHeaderSlice<'_>> {
    (5..=15_u8).filter_map(move |n_words| {
        let len = 4 * n_words;
        let header = TcpHeaderSlice::from_slice(capture.bytes(end.minus(len.into()), len.into()));
        header.ok().filter(|header| header.data_offset() == n_words)
    })
}
