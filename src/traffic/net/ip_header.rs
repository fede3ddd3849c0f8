//! Parses IPv4 and IPv6 headers and their extension headers with `etherparse`.
//!
//! Parsing is lenient: the payload may be truncated, and the length field may be unset.

use std::net::IpAddr;

use etherparse::{
    IpAuthHeaderSlice, IpNumber, Ipv4HeaderSlice, Ipv6FragmentHeaderSlice, Ipv6HeaderSlice,
    Ipv6RawExtHeaderSlice, ip_number,
};

const MOBILITY: IpNumber = IpNumber(135);
const HIP: IpNumber = IpNumber(139);
const SHIM6: IpNumber = IpNumber(140);
/// Reserved for experiments (RFC 4727), and treated as extension headers (RFC 7045).
const EXPERIMENT_1: IpNumber = IpNumber(253);
const EXPERIMENT_2: IpNumber = IpNumber(254);

/// An IP packet, split into its headers and its payload.
#[derive(Clone, Copy)]
pub(super) struct IpPacket<'a> {
    pub(super) source: IpAddr,
    pub(super) destination: IpAddr,
    /// The protocol of the payload.
    pub(super) protocol: IpNumber,
    /// Length of all headers before the payload.
    pub(super) header_len: usize,
    /// The captured payload, without link-layer padding.
    pub(super) payload: &'a [u8],
    /// Payload bytes that were not captured.
    pub(super) missing: u32,
    /// Set if the packet is a fragment.
    pub(super) fragment: Option<FragmentHeader>,
}

/// The fragmentation fields of IPv4, or the fragment header of IPv6 (RFC 8200 section 4.5).
#[derive(Clone, Copy, Debug)]
pub(super) struct FragmentHeader {
    /// The protocol of the unfragmented payload.
    pub(super) next: IpNumber,
    /// Offset in bytes within the unfragmented payload.
    pub(super) offset: u16,
    pub(super) has_more: bool,
    pub(super) id: u32,
}

impl<'a> IpPacket<'a> {
    /// Parses the IP packet at the start of `bytes`, the rest of a frame from which the snap length
    /// removed `truncated` bytes.
    #[inline(always)]
    pub(super) fn parse(bytes: &'a [u8], truncated: usize) -> Option<IpPacket<'a>> {
        let mut packet = match bytes.first()? >> 4 {
            4 => IpPacket::parse_v4(bytes, truncated)?,
            6 => IpPacket::parse_v6(bytes, truncated)?,
            _ => return None,
        };
        if packet.protocol == ip_number::IPV6_FRAG && packet.fragment.is_none() {
            let header = Ipv6FragmentHeaderSlice::from_slice(packet.payload).ok()?;
            packet.skip_header(header.slice().len(), header.next_header())?;
            packet.fragment = Some(FragmentHeader {
                next: header.next_header(),
                offset: header.fragment_offset().byte_offset(),
                has_more: header.more_fragments(),
                id: header.identification(),
            });
        }
        Some(packet)
    }

    #[inline(always)]
    fn parse_v4(bytes: &'a [u8], truncated: usize) -> Option<IpPacket<'a>> {
        let header = Ipv4HeaderSlice::from_slice(bytes).ok()?;
        let header_len = header.slice().len();
        let declared_len = usize::from(header.total_len()).checked_sub(header_len);
        let (payload, missing) = trim_payload(bytes.get(header_len..)?, declared_len, truncated);
        let mut packet = IpPacket {
            source: header.source_addr().into(),
            destination: header.destination_addr().into(),
            protocol: header.protocol(),
            header_len,
            payload,
            missing,
            fragment: header.is_fragmenting_payload().then(|| FragmentHeader {
                next: header.protocol(),
                offset: header.fragments_offset().byte_offset(),
                has_more: header.more_fragments(),
                id: header.identification().into(),
            }),
        };
        // Fragmentation comes after authentication, so the header is part of the fragmented payload
        // (RFC 4302 section 3.3.4).
        if packet.protocol == ip_number::AUTH && packet.fragment.is_none() {
            let auth = IpAuthHeaderSlice::from_slice(payload).ok()?;
            packet.skip_header(auth.slice().len(), auth.next_header())?;
        }
        Some(packet)
    }

    #[inline(always)]
    fn parse_v6(bytes: &'a [u8], truncated: usize) -> Option<IpPacket<'a>> {
        let header = Ipv6HeaderSlice::from_slice(bytes).ok()?;
        let header_len = header.slice().len();
        let declared_len = Some(usize::from(header.payload_length())).filter(|&len| len > 0);
        let (payload, missing) = trim_payload(bytes.get(header_len..)?, declared_len, truncated);
        let (extensions_len, protocol) = skip_extensions(header.next_header(), payload)?;
        Some(IpPacket {
            source: header.source_addr().into(),
            destination: header.destination_addr().into(),
            protocol,
            header_len: header_len + extensions_len,
            payload: payload.get(extensions_len..)?,
            missing,
            fragment: None,
        })
    }

    /// Moves the first `len` bytes of the payload to the headers.
    #[inline]
    fn skip_header(&mut self, len: usize, next: IpNumber) -> Option<()> {
        self.payload = self.payload.get(len..)?;
        self.header_len += len;
        self.protocol = next;
        Some(())
    }
}

/// Limits a payload to its declared length, and counts the bytes that were not captured.
///
/// Segmentation offload leaves the length field zero or shorter than the header. The payload then
/// extends to the end of the frame, and misses as many bytes as the frame does.
#[inline(always)]
fn trim_payload(captured: &[u8], declared_len: Option<usize>, truncated: usize) -> (&[u8], u32) {
    let (payload, missing) = match declared_len {
        Some(len) => (captured.get(..len).unwrap_or(captured), len.saturating_sub(captured.len())),
        None => (captured, truncated),
    };
    (payload, u32::try_from(missing).unwrap_or(0))
}

/// Skips IPv6 extension headers; returns their length and the protocol that follows. Stops at a
/// fragment header, unless the fragment is the entire packet.
#[inline]
pub(super) fn skip_extensions(mut protocol: IpNumber, bytes: &[u8]) -> Option<(usize, IpNumber)> {
    let mut at = 0;
    loop {
        let rest = bytes.get(at..)?;
        let (header, next) = match protocol {
            // `etherparse` rejects a length of zero, which the next arm reads as eight bytes.
            ip_number::AUTH if rest.get(1) != Some(&0) => {
                let header = IpAuthHeaderSlice::from_slice(rest).ok()?;
                (header.slice(), header.next_header())
            }
            _ if is_extension(protocol) => {
                let header = Ipv6RawExtHeaderSlice::from_slice(rest).ok()?;
                (header.slice(), header.next_header())
            }
            ip_number::IPV6_FRAG => {
                let header = Ipv6FragmentHeaderSlice::from_slice(rest).ok()?;
                if header.is_fragmenting_payload() {
                    return Some((at, protocol));
                }
                (header.slice(), header.next_header())
            }
            _ => return Some((at, protocol)),
        };
        at += header.len();
        protocol = next;
    }
}

/// Whether `protocol` is an IPv6 extension header other than the fragment header.
#[inline]
pub(super) fn is_extension(protocol: IpNumber) -> bool {
    matches!(
        protocol,
        ip_number::IPV6_HOP_BY_HOP
            | ip_number::IPV6_ROUTE
            | ip_number::IPV6_DEST_OPTIONS
            | MOBILITY
            | ip_number::AUTH
            | HIP
            | SHIM6
            | EXPERIMENT_1
            | EXPERIMENT_2
    )
}
