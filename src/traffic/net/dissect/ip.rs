//! Dispatches on the payload of an IP packet: TCP, a fragment, or a tunnel.

use etherparse::{TcpHeaderSlice, ip_number};

use super::{Frame, tunnel};
use crate::traffic::net::{
    Segment, SegmentParser,
    fragment::{Fragment, FragmentKey},
    ip_header::{self, FragmentHeader, IpPacket},
};

/// Reads the IP packet at the start of `frame`.
pub(super) fn read(parser: &mut SegmentParser, frame: Frame<'_>) -> Option<Segment> {
    let (ip, payload) = parse(frame)?;
    match (ip.fragment, ip.protocol) {
        (Some(header), _) => fragment(parser, header, &ip, payload),
        (None, ip_number::TCP) => tcp(&ip, payload),
        (None, protocol) => tunnel::read(parser, protocol, payload, ip.payload),
    }
}

/// Like [`read`], but only for unfragmented TCP, which needs no parser state.
#[inline(always)]
pub(in crate::traffic::net) fn read_tcp(frame: Frame<'_>) -> Option<Segment> {
    let (ip, payload) = parse(frame)?;
    match (ip.fragment, ip.protocol) {
        (None, ip_number::TCP) => tcp(&ip, payload),
        _ => None,
    }
}

/// Parses the IP headers and advances the frame to the payload.
#[inline(always)]
fn parse(frame: Frame<'_>) -> Option<(IpPacket<'_>, Frame<'_>)> {
    let truncated = (frame.packet.original_len as usize).saturating_sub(frame.packet.bytes.len());
    let ip = IpPacket::parse(frame.rest(), truncated)?;
    Some((ip, frame.skip(ip.header_len)))
}

#[inline(always)]
fn tcp(ip: &IpPacket<'_>, frame: Frame<'_>) -> Option<Segment> {
    let header = TcpHeaderSlice::from_slice(ip.payload).ok()?;
    let header_len = header.slice().len();
    let payload = frame.skip(header_len).piece(ip.payload.len() - header_len);
    Some(Segment::new(ip.source, ip.destination, &header, payload, ip.missing))
}

/// Handles a fragment of a TCP segment, or of a tunnel that may contain one.
fn fragment(
    parser: &mut SegmentParser,
    header: FragmentHeader,
    ip: &IpPacket<'_>,
    frame: Frame<'_>,
) -> Option<Segment> {
    if parser.is_first_release && header.next == ip_number::AUTH && ip.source.is_ipv4() {
        return None;
    }
    // A tunnel can follow extension headers, as with AH in tunnel mode.
    let (tunnel_at, protocol) = (header.offset == 0 && !parser.is_first_release)
        .then(|| ip_header::skip_extensions(header.next, ip.payload))
        .flatten()
        .filter(|&(_, protocol)| tunnel::may_be_tunnel(protocol))
        .unwrap_or((0, header.next));
    let is_tcp = protocol == ip_number::TCP || ip_header::is_extension(protocol);
    if !is_tcp && !tunnel::may_be_tunnel(protocol) {
        return None;
    }
    let key = FragmentKey { source: ip.source, destination: ip.destination, id: header.id };
    let fragment = Fragment {
        at: u32::from(header.offset),
        payload: frame.piece(ip.payload.len()),
        missing: ip.missing,
        is_last: !header.has_more,
    };
    if is_tcp || header.offset > 0 {
        let bytes = is_tcp.then_some((protocol, ip.payload));
        return parser.fragments.add(key, fragment, bytes, &mut parser.released);
    }
    // The inner packet looks truncated, but its remaining bytes are in the other fragments.
    let segment = Segment {
        missing: ip.missing,
        ..tunnel::read(parser, protocol, frame.skip(tunnel_at), ip.payload.get(tunnel_at..)?)?
    };
    let start = fragment.payload.place.offset();
    let header_len = u32::try_from(segment.payload.place.offset().checked_sub(start)?).ok()?;
    let released = &mut parser.released;
    Some(parser.fragments.add_first(key, segment, header_len, fragment, released))
}
