//! Skips link-layer headers up to the IP header.
//!
//! Supports Ethernet with any number of VLAN tags, LLC/SNAP, MPLS (over IP or Ethernet payloads)
//! and PPPoE; Linux cooked captures v1 and v2; NFLOG; BSD null and loopback in both byte orders;
//! PPP; Cisco HDLC; raw IP; and macOS PKTAP around any of these.

use etherparse::EtherType;

use super::{Frame, ip};
use crate::traffic::capture::LinkType;
use crate::traffic::net::{Segment, SegmentParser};

const NULL: LinkType = LinkType(0);
const ETHERNET: LinkType = LinkType(1);
const PPP: LinkType = LinkType(9);
const PPP_HDLC: LinkType = LinkType(50);
const PPP_ETHER: LinkType = LinkType(51);
const CISCO_HDLC: LinkType = LinkType(104);
/// The values that BSD systems write for raw IP.
const RAW_BSD: LinkType = LinkType(12);
const RAW_OPENBSD: LinkType = LinkType(14);
const RAW: LinkType = LinkType(101);
const LOOP: LinkType = LinkType(108);
pub(in crate::traffic::net) const LINUX_SLL: LinkType = LinkType(113);
const IPV4: LinkType = LinkType(228);
const NFLOG: LinkType = LinkType(239);
const IPV6: LinkType = LinkType(229);
pub(in crate::traffic::net) const LINUX_SLL2: LinkType = LinkType(276);
const PKTAP: LinkType = LinkType(258);
/// macOS writes PKTAP as DLT_USER2.
const PKTAP_DARWIN: LinkType = LinkType(149);

/// Length of the oldest PKTAP header; newer ones append fields.
const PKTAP_MIN_HEADER: usize = 108;

const MPLS: EtherType = EtherType(0x8847);
const MPLS_MULTICAST: EtherType = EtherType(0x8848);
const PPPOE_SESSION: EtherType = EtherType(0x8864);
/// An Ethernet frame inside another protocol (GRE, Geneve).
const BRIDGED: EtherType = EtherType(0x6558);
const QINQ_OLD: EtherType = EtherType(0x9200);
/// Port extender tags: Cisco's VN-Tag and the IEEE 802.1BR E-Tag.
const VN_TAG: EtherType = EtherType(0x8926);
const E_TAG: EtherType = EtherType(0x893f);

/// Smaller values are the length of an IEEE 802.3 frame.
const FIRST_ETHER_TYPE: u16 = 0x0600;

/// The attribute of an NFLOG message that holds the packet (NFULA_PAYLOAD).
const NFLOG_PAYLOAD: u16 = 9;

/// Masks out the two flag bits of an attribute type.
const NFLOG_TYPE_MASK: u16 = 0x3fff;

/// Reads a frame of the given link type.
pub(in crate::traffic::net) fn read(
    parser: &mut SegmentParser,
    link: LinkType,
    frame: Frame<'_>,
) -> Option<Segment> {
    match link {
        ETHERNET => ethernet(parser, frame),
        LINUX_SLL => {
            let ether_type = ether_type_at(frame, 14)?;
            payload(parser, ether_type, frame.skip(16))
        }
        LINUX_SLL2 => {
            let ether_type = ether_type_at(frame, 0)?;
            payload(parser, ether_type, frame.skip(20))
        }
        NULL | LOOP => {
            // The address family is in the capturing host's byte order, and its IPv6 value differs
            // between systems. The IP header has the version anyway.
            let family = frame.rest().first_chunk::<4>()?;
            let family = u32::from_be_bytes(*family).min(u32::from_le_bytes(*family));
            matches!(family, 2 | 10 | 23 | 24 | 26 | 28 | 30)
                .then(|| ip::read(parser, frame.skip(4)))?
        }
        PPP | PPP_HDLC => ppp(parser, frame),
        PPP_ETHER => ppp(parser, frame.skip(6)),
        CISCO_HDLC => payload(parser, ether_type_at(frame, 2)?, frame.skip(4)),
        NFLOG => ip::read(parser, nflog(frame)?),
        RAW | RAW_BSD | RAW_OPENBSD | IPV4 | IPV6 => ip::read(parser, frame),
        PKTAP | PKTAP_DARWIN if !parser.is_first_release => pktap(parser, link, frame),
        _ => {
            parser.note_unsupported(link, frame.packet);
            None
        }
    }
}

/// Reads a PKTAP header, which starts with its length, the record type and the inner link type,
/// all little-endian.
fn pktap(parser: &mut SegmentParser, link: LinkType, frame: Frame<'_>) -> Option<Segment> {
    let &[a, b, c, d, ref rest @ ..] = frame.rest().first_chunk::<12>()?;
    let len = u32::from_le_bytes([a, b, c, d]) as usize;
    let fits = (PKTAP_MIN_HEADER..=frame.packet.original_len as usize).contains(&len);
    match *rest {
        [1, 0, 0, 0, low, high, 0, 0] if fits => {
            let inner = LinkType(u16::from_le_bytes([low, high]));
            read(parser, inner, frame.tunnel(len)?)
        }
        // A record without a packet.
        [0, 0, 0, 0, ..] if fits => None,
        // Other systems use link type 149 for private formats.
        _ => {
            parser.note_unsupported(link, frame.packet);
            None
        }
    }
}

/// The offset of the IP header if it directly follows an Ethernet or Linux cooked header.
#[inline]
pub(in crate::traffic::net) fn plain_ip_offset(link: LinkType, bytes: &[u8]) -> Option<usize> {
    let (type_at, ip_at) = match link {
        ETHERNET => (12, 14),
        LINUX_SLL => (14, 16),
        LINUX_SLL2 => (0, 20),
        _ => return None,
    };
    let ether_type = bytes.get(type_at..)?.first_chunk::<2>()?;
    matches!(EtherType(u16::from_be_bytes(*ether_type)), EtherType::IPV4 | EtherType::IPV6)
        .then_some(ip_at)
}

/// Reads an Ethernet frame.
pub(super) fn ethernet(parser: &mut SegmentParser, frame: Frame<'_>) -> Option<Segment> {
    let ether_type = ether_type_at(frame, 12)?;
    payload(parser, ether_type, frame.skip(14))
}

/// Reads a payload of the given EtherType.
pub(super) fn payload(
    parser: &mut SegmentParser,
    mut ether_type: EtherType,
    mut frame: Frame<'_>,
) -> Option<Segment> {
    loop {
        match ether_type {
            EtherType::IPV4 | EtherType::IPV6 => return ip::read(parser, frame),
            EtherType::VLAN_TAGGED_FRAME
            | EtherType::PROVIDER_BRIDGING
            | EtherType::VLAN_DOUBLE_TAGGED_FRAME
            | QINQ_OLD => {
                ether_type = ether_type_at(frame, 2)?;
                frame = frame.skip(4);
            }
            VN_TAG | E_TAG => {
                let len = if ether_type == VN_TAG { 4 } else { 6 };
                ether_type = ether_type_at(frame, len)?;
                frame = frame.skip(len + 2);
            }
            MPLS | MPLS_MULTICAST => return mpls(parser, frame),
            EtherType(len) if len < FIRST_ETHER_TYPE => {
                // An LLC header followed by a SNAP header with the EtherType.
                frame.rest().strip_prefix(&[0xaa, 0xaa, 0x03])?;
                ether_type = ether_type_at(frame, 6)?;
                frame = frame.skip(8);
            }
            PPPOE_SESSION => return ppp(parser, frame.skip(6)),
            BRIDGED => return ethernet(parser, frame.tunnel(0)?),
            _ => return None,
        }
    }
}

pub(super) fn mpls(parser: &mut SegmentParser, mut frame: Frame<'_>) -> Option<Segment> {
    loop {
        let label = frame.rest().first_chunk::<4>()?;
        frame = frame.skip(4);
        if label[2] & 1 == 1 {
            break;
        }
    }
    // MPLS does not declare its payload type. The first nibble is an IP version, or zero for the
    // control word (RFC 4385) before an Ethernet frame. It may also be the start of a MAC address,
    // if there is no control word.
    match frame.rest().first()? >> 4 {
        4 | 6 => match ip::read(parser, frame) {
            None => ethernet(parser, frame.tunnel(0)?),
            segment => segment,
        },
        0 => match ethernet(parser, frame.tunnel(4)?) {
            None => ethernet(parser, frame.tunnel(0)?),
            segment => segment,
        },
        _ => ethernet(parser, frame.tunnel(0)?),
    }
}

/// Finds the packet in an NFLOG message. Its attributes are padded to four bytes, and their length
/// and type are in the capturing host's byte order, so both orders are tried.
fn nflog(frame: Frame<'_>) -> Option<Frame<'_>> {
    let orders: [fn([u8; 2]) -> u16; 2] = [u16::from_le_bytes, u16::from_be_bytes];
    let mut found = orders.into_iter().filter_map(|to_u16| nflog_payload(frame, to_u16));
    let first = found.next()?;
    // Prefer the order in which the payload ends with the message; a truncated one may do so in
    // neither.
    let exact = [Some(first), found.next()].into_iter().flatten();
    let mut exact = exact.filter(|(_, is_exact)| *is_exact);
    Some(exact.next().unwrap_or(first).0)
}

/// Like [`nflog`] for one byte order. Also returns whether the payload ends with the message.
fn nflog_payload(frame: Frame<'_>, to_u16: fn([u8; 2]) -> u16) -> Option<(Frame<'_>, bool)> {
    let mut frame = frame.skip(4);
    loop {
        let [a, b, c, d] = *frame.rest().first_chunk::<4>()?;
        let len = usize::from(to_u16([a, b]));
        let kind = to_u16([c, d]) & NFLOG_TYPE_MASK;
        // There are only a few dozen types, so any of them is too large in the wrong byte order.
        if len < 4 || kind > u16::from(u8::MAX) {
            return None;
        }
        if kind == NFLOG_PAYLOAD {
            let end = frame.packet.original_len as usize;
            let ends = [len, len.next_multiple_of(4)].map(|len| frame.at + len);
            return Some((frame.skip(4), ends.contains(&end)));
        }
        frame = frame.skip(len.next_multiple_of(4));
    }
}

pub(super) fn ppp(parser: &mut SegmentParser, frame: Frame<'_>) -> Option<Segment> {
    let frame = match frame.rest() {
        [0xff, 0x03, ..] => frame.skip(2),
        _ => frame,
    };
    match frame.rest() {
        [0x02, 0x81, ..] => mpls(parser, frame.skip(2)),
        [0x00, 0x21 | 0x57, ..] => ip::read(parser, frame.skip(2)),
        // The protocol field compressed to one byte.
        [0x21 | 0x57, ..] => ip::read(parser, frame.skip(1)),
        _ => None,
    }
}

fn ether_type_at(frame: Frame<'_>, at: usize) -> Option<EtherType> {
    let bytes = frame.rest().get(at..)?.first_chunk::<2>()?;
    Some(EtherType(u16::from_be_bytes(*bytes)))
}
