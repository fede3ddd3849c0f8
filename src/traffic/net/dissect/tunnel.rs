//! Skips tunnel headers up to the encapsulated packet.
//!
//! Supports IP in IP, GRE with ERSPAN and NVGRE, EtherIP and MPLS in IP; and over UDP, VXLAN,
//! VXLAN-GPE, Geneve, GTP-U, MPLS and TZSP. UDP tunnels are recognised by port and must have a
//! valid header.

use etherparse::{EtherType, IpNumber, UdpSlice, ip_number};

use super::{Frame, ip, link};
use crate::traffic::net::{Segment, SegmentParser};

const ETHERIP: IpNumber = IpNumber(97);
const MPLS_IN_IP: IpNumber = IpNumber(137);

const VXLAN: u16 = 4789;
/// The port that Linux used for VXLAN before one was assigned.
const VXLAN_OLD: u16 = 8472;
const VXLAN_GPE: u16 = 4790;
const GENEVE: u16 = 6081;
const GTP_U: u16 = 2152;
const MPLS_OVER_UDP: u16 = 6635;
const TZSP: u16 = 37008;

const ERSPAN_1_2: EtherType = EtherType(0x88be);
const ERSPAN_3: EtherType = EtherType(0x22eb);
const PPP: EtherType = EtherType(0x880b);

/// The ERSPAN III frame type of a packet mirrored without its Ethernet header.
const ERSPAN_FRAME_IP: u8 = 2;

const UDP_HEADER_LEN: usize = 8;

/// Whether an IP protocol is a tunnel or may carry one.
pub(super) fn may_be_tunnel(protocol: IpNumber) -> bool {
    matches!(
        protocol,
        ip_number::IPV4 | ip_number::IPV6 | ip_number::GRE | ip_number::UDP | ETHERIP | MPLS_IN_IP
    )
}

/// Reads the packet encapsulated in `bytes`, the IP payload at the start of `frame`.
pub(super) fn read(
    parser: &mut SegmentParser,
    protocol: IpNumber,
    frame: Frame<'_>,
    bytes: &[u8],
) -> Option<Segment> {
    match protocol {
        ip_number::IPV4 | ip_number::IPV6 => ip::read(parser, frame.tunnel(0)?),
        ip_number::GRE => gre(parser, frame, bytes),
        ip_number::UDP => udp(parser, frame, bytes),
        // Version 3 and twelve reserved bits (RFC 3378).
        ETHERIP => match bytes {
            [0x30, 0x00, ..] => link::ethernet(parser, frame.tunnel(2)?),
            _ => None,
        },
        MPLS_IN_IP => link::mpls(parser, frame.tunnel(0)?),
        _ => None,
    }
}

/// Reads GRE (RFC 2784, RFC 2890) and the enhanced GRE of PPTP (RFC 2637).
fn gre(parser: &mut SegmentParser, frame: Frame<'_>, bytes: &[u8]) -> Option<Segment> {
    let &[flags, version, high, low] = bytes.first_chunk::<4>()?;
    let ether_type = EtherType(u16::from_be_bytes([high, low]));
    let count = |byte: u8, bits: &[u8]| bits.iter().filter(|&&bit| byte & bit != 0).count();
    // The checksum, key and sequence number take four bytes each. Source routing (RFC 1701) is not
    // supported, as it makes the header length variable.
    let (header_len, sequenced) = match version & 0x07 {
        0 if flags & 0x40 == 0 => (4 + 4 * count(flags, &[0x80, 0x20, 0x10]), flags & 0x10 != 0),
        1 if ether_type == PPP => {
            (4 + 4 * (count(flags, &[0x20, 0x10]) + count(version, &[0x80])), true)
        }
        _ => return None,
    };
    match ether_type {
        PPP => link::ppp(parser, frame.tunnel(header_len)?),
        // Type II has a sequence number and an ERSPAN header; type I has neither.
        ERSPAN_1_2 => {
            let erspan_len = if sequenced { 8 } else { 0 };
            link::ethernet(parser, frame.tunnel(header_len + erspan_len)?)
        }
        ERSPAN_3 => {
            // The last bit signals an eight-byte subheader.
            let has_subheader = bytes.get(header_len + 11)? & 1 == 1;
            let erspan_len = if has_subheader { 20 } else { 12 };
            let inner = frame.tunnel(header_len + erspan_len)?;
            let frame_type = (bytes.get(header_len + 10)? >> 2) & 0x1f;
            match frame_type {
                ERSPAN_FRAME_IP if !parser.is_first_release => ip::read(parser, inner),
                _ => link::ethernet(parser, inner),
            }
        }
        _ => link::payload(parser, ether_type, frame.tunnel(header_len)?),
    }
}

fn udp(parser: &mut SegmentParser, frame: Frame<'_>, bytes: &[u8]) -> Option<Segment> {
    let udp = UdpSlice::from_slice_lax(bytes).ok()?;
    match (udp.destination_port(), udp.payload()) {
        (VXLAN | VXLAN_OLD, [flags, ..]) if flags & 0x08 != 0 => {
            link::ethernet(parser, frame.tunnel(UDP_HEADER_LEN + 8)?)
        }
        (VXLAN_GPE, [flags, _, _, next, ..]) if flags & 0x08 != 0 => {
            let inner = frame.tunnel(UDP_HEADER_LEN + 8)?;
            match (flags & 0x04 != 0, next) {
                (true, 1 | 2) => ip::read(parser, inner),
                (true, 3) | (false, _) => link::ethernet(parser, inner),
                _ => None,
            }
        }
        (GENEVE, &[version_len, _, high, low, ..]) if version_len >> 6 == 0 => {
            let header_len = 8 + usize::from(version_len & 0x3f) * 4;
            let ether_type = EtherType(u16::from_be_bytes([high, low]));
            link::payload(parser, ether_type, frame.tunnel(UDP_HEADER_LEN + header_len)?)
        }
        (GTP_U, payload) => {
            let header_len = gtp_u(payload)?;
            ip::read(parser, frame.tunnel(UDP_HEADER_LEN + header_len)?)
        }
        (TZSP, payload) if !parser.is_first_release => {
            link::ethernet(parser, frame.tunnel(UDP_HEADER_LEN + tzsp(payload)?)?)
        }
        (MPLS_OVER_UDP, _) => link::mpls(parser, frame.tunnel(UDP_HEADER_LEN)?),
        _ => None,
    }
}

/// Length of a TZSP header, tags included, that precedes an Ethernet frame.
fn tzsp(bytes: &[u8]) -> Option<usize> {
    const PADDING: u8 = 0;
    const END: u8 = 1;
    // Version 1, a received or transmitted packet, Ethernet encapsulation.
    let [1, 0 | 1, 0, 1, ..] = bytes else {
        return None;
    };
    let mut len = 4;
    loop {
        len += match *bytes.get(len)? {
            PADDING => 1,
            END => return Some(len + 1),
            _ => 2 + usize::from(*bytes.get(len + 1)?),
        };
    }
}

/// Length of a GTP-U header (3GPP TS 29.281 section 5) that precedes user data.
fn gtp_u(bytes: &[u8]) -> Option<usize> {
    let &[flags, 0xff, ..] = bytes else {
        return None;
    };
    // Version 1, with the protocol type GTP rather than GTP'.
    if flags & 0xf0 != 0x30 {
        return None;
    }
    // If any of the three flags is set, all three optional fields are present.
    if flags & 0x07 == 0 {
        return Some(8);
    }
    let mut len = 12;
    let mut next = *bytes.get(11)?;
    if flags & 0x04 == 0 {
        next = 0;
    }
    while next != 0 {
        let words = usize::from(*bytes.get(len)?);
        if words == 0 {
            return None;
        }
        len += words * 4;
        next = *bytes.get(len - 1)?;
    }
    Some(len)
}
