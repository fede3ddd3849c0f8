//! TCP segments and their endpoints.

use std::fmt;
use std::net::{IpAddr, Ipv4Addr, SocketAddr};

use etherparse::{
    EtherType, Ipv4Header, Ipv4HeaderSlice, Ipv6Header, Ipv6HeaderSlice, TcpHeader, TcpHeaderSlice,
};

use super::{FileOffset, Piece};
use crate::traffic::capture::Capture;

/// Offset of the flag byte in a TCP header.
const FLAGS_AT: usize = 13;

/// The length of a Linux cooked header of version 2, which starts with the EtherType.
const SLL2_LEN: usize = 20;

/// The bytes before the IP header that hold Ethernet's addresses, or the packet type and interface
/// of a Linux cooked header.
const LINK_TAIL_LEN: usize = 16;

/// The most routers between two capture points. The initial TTLs of systems differ by more.
const MAX_HOPS: u8 = 31;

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

/// How a packet got from one capture point to the next.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Passage {
    /// Its TTL differs by a few hops.
    Routed,
    /// Only its link-layer header shows a passage.
    Bridged,
}

/// The fields below TCP that show a packet's way.
struct LowerLayers<'c> {
    /// The end of the link-layer header, if that tells capture points apart.
    link: Option<&'c [u8]>,
    /// The IPv4 identification, or the IPv6 flow label.
    id: u32,
    ttl: u8,
}

/// The header fields besides its numbers that a packet keeps on its way, and that may differ in a
/// retransmission.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct PacketMarks<'c> {
    /// The IPv4 identification; 0 for IPv6.
    identification: u32,
    window: u16,
    options: &'c [u8],
}

impl PacketMarks<'_> {
    /// Whether the sender numbers its packets. Some always send 0, and Scapy sends 1.
    pub(crate) fn has_identification(self) -> bool {
        self.identification > 1
    }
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

    /// `None` if its TCP header cannot be read.
    pub(crate) fn marks<'c>(&self, capture: &'c Capture) -> Option<PacketMarks<'c>> {
        let header = self.header(capture)?.slice();
        let layers = if self.source.addr.is_ipv4() { self.lower_layers(capture) } else { None };
        Some(PacketMarks {
            identification: layers.map_or(0, |layers| layers.id),
            window: TcpHeaderSlice::from_slice(header).ok()?.window_size(),
            options: header.get(TcpHeader::MIN_LEN..)?,
        })
    }

    /// How a host made this packet out of `earlier`, if the lower layers show that it did.
    pub(crate) fn passage(&self, earlier: &Segment, capture: &Capture) -> Option<Passage> {
        let (before, now) = (earlier.lower_layers(capture)?, self.lower_layers(capture)?);
        if before.id != now.id {
            None
        } else if (1..=MAX_HOPS).contains(&now.ttl.abs_diff(before.ttl)) {
            Some(Passage::Routed)
        } else {
            (now.link != before.link).then_some(Passage::Bridged)
        }
    }

    /// Whether it has TCP options or an IP identification. Generated packets mostly have neither:
    /// their identification is 0, or Scapy's 1.
    pub(crate) fn has_marks_of_real_host(&self, capture: &Capture) -> bool {
        self.header(capture).is_some_and(|header| !header.options().is_empty())
            || self.lower_layers(capture).is_some_and(|layers| layers.id > 1)
    }

    /// `None` if there are IP options or extension headers.
    fn lower_layers<'c>(&self, capture: &'c Capture) -> Option<LowerLayers<'c>> {
        let is_v4 = self.source.addr.is_ipv4();
        let (ip_len, ether_type) = if is_v4 {
            (Ipv4Header::MIN_LEN, EtherType::IPV4.0.to_be_bytes())
        } else {
            (Ipv6Header::LEN, EtherType::IPV6.0.to_be_bytes())
        };
        let len = SLL2_LEN + ip_len;
        let tcp_len = 4 * usize::from(self.header(capture)?.data_offset());
        let bytes = capture.bytes(self.payload.place.minus((tcp_len + len) as u64), len);
        let (before, ip) = bytes.split_at_checked(SLL2_LEN)?;
        // In raw IP and BSD loopback captures, these bytes are the packet's timestamp instead.
        let has_link = before.ends_with(&ether_type) || before.starts_with(&ether_type);
        let link = before.get(SLL2_LEN - LINK_TAIL_LEN..).filter(|_| has_link);
        Some(if is_v4 {
            let header = Ipv4HeaderSlice::from_slice(ip).ok()?;
            LowerLayers { link, id: header.identification().into(), ttl: header.ttl() }
        } else {
            let header = Ipv6HeaderSlice::from_slice(ip).ok()?;
            LowerLayers { link, id: header.flow_label().value(), ttl: header.hop_limit() }
        })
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
