//! Builds the packets of a redacted capture from header fields. No original header is copied:
//! checksums, padding, options and tunnel headers can all reveal payload.

use std::{io, net::IpAddr};

use etherparse::{
    Ethernet2Header, IpHeaders, PacketBuilder, TcpHeader, TcpHeaderSlice, TcpOptionElement,
};

use crate::traffic::capture::{CaptureWriter, Format, LinkType, Packet, WriterProfile};
use crate::traffic::net::{Ends, Flags, Segment};

const ETHERNET: LinkType = LinkType(1);
const HOP_LIMIT: u8 = 64;

/// The largest payload that fits in an IPv4 packet whatever the TCP options.
const MAX_PAYLOAD: usize = u16::MAX as usize - 20 - TcpHeader::MAX_LEN;

/// The payload of an outgoing segment.
#[derive(Default)]
pub(super) struct Payload {
    pub(super) bytes: Vec<u8>,
    /// Further bytes that the snap length cut off.
    pub(super) missing: usize,
}

pub(super) struct PacketWriter<W>(CaptureWriter<W>);

impl<W: io::Write> PacketWriter<W> {
    /// Starts a file whose timestamp resolution suits the `originals`.
    pub(super) fn new<'a>(
        out: W,
        originals: impl Iterator<Item = Packet<'a>>,
        format: Format,
    ) -> io::Result<Self> {
        let mut survey = WriterProfile::default().prefer(format);
        originals.for_each(|packet| survey.observe(&Packet { link: ETHERNET, ..packet }));
        CaptureWriter::new(out, survey, &[]).map(PacketWriter)
    }

    /// Writes a segment with the timestamp of `original`, in several packets if it is too large.
    pub(super) fn write(
        &mut self,
        original: &Packet<'_>,
        ends: Ends,
        tcp: &TcpHeader,
        payload: Payload,
    ) -> io::Result<()> {
        let Payload { bytes, missing } = payload;
        let len = bytes.len() + missing;
        for start in (0..len.max(1)).step_by(MAX_PAYLOAD) {
            let end = len.min(start + MAX_PAYLOAD);
            let header = TcpHeader {
                sequence_number: tcp.sequence_number.wrapping_add(start as u32),
                fin: tcp.fin && end == len,
                ..tcp.clone()
            };
            let captured = bytes.get(start..end.min(bytes.len())).unwrap_or_default();
            let frame = frame(ends, header, captured, end - start)?;
            let original_len = (frame.len() - captured.len() + end - start) as u32;
            self.0.packet(&Packet { link: ETHERNET, bytes: &frame, original_len, ..*original })?;
        }
        Ok(())
    }

    /// Ends the file at `time`. Returns `n_dropped` if the format cannot state it, and otherwise 0.
    pub(super) fn finish(mut self, time: i64, n_dropped: u64) -> io::Result<u64> {
        let n_unstated = self.0.drops(time, n_dropped)?;
        self.0.finish().map(|()| n_unstated)
    }
}

/// A frame whose headers declare `len` bytes of payload, which start with `captured`.
fn frame(
    (source, destination): Ends,
    tcp: TcpHeader,
    captured: &[u8],
    len: usize,
) -> io::Result<Vec<u8>> {
    let ethernet = PacketBuilder::ethernet2([0; 6], [0; 6]);
    let ip = match (source.addr, destination.addr) {
        (IpAddr::V4(from), IpAddr::V4(to)) => ethernet.ipv4(from.octets(), to.octets(), HOP_LIMIT),
        (IpAddr::V6(from), IpAddr::V6(to)) => ethernet.ipv6(from.octets(), to.octets(), HOP_LIMIT),
        _ => {
            return Err(io::Error::other("a connection mixes IPv4 and IPv6 addresses"));
        }
    };
    let segment_len = tcp.header_len() + len;
    let builder = ip.tcp_header(tcp);
    let mut frame = Vec::with_capacity(builder.size(captured.len()));
    builder.write(&mut frame, captured).map_err(io::Error::other)?;
    if captured.len() < len {
        let mut packet = frame.get_mut(Ethernet2Header::LEN..).unwrap_or_default();
        let (mut ip, _) = IpHeaders::from_slice(packet).map_err(io::Error::other)?;
        ip.set_payload_len(segment_len).map_err(io::Error::other)?;
        ip.write(&mut packet).map_err(io::Error::other)?;
    }
    Ok(frame)
}

/// A header with the ports, flags, window, MSS and window scale of `segment`.
pub(super) fn tcp_header(packet: &Packet<'_>, segment: &Segment) -> io::Result<TcpHeader> {
    let original = original_header(packet, segment);
    let window = original.as_ref().map_or(u16::MAX, TcpHeaderSlice::window_size);
    let mut header = TcpHeader::new(segment.source.port, segment.destination.port, 0, window);
    [header.syn, header.ack, header.psh, header.fin, header.rst] =
        [Flags::SYN, Flags::ACK, Flags::PSH, Flags::FIN, Flags::RST]
            .map(|flag| segment.flags.has(flag));
    let options: Vec<_> = original
        .iter()
        .flat_map(|original| original.options_iterator().flatten())
        .filter(|option| {
            matches!(
                option,
                TcpOptionElement::MaximumSegmentSize(_) | TcpOptionElement::WindowScale(_)
            )
        })
        .collect();
    header.set_options(&options).map_err(io::Error::other)?;
    Ok(header)
}

/// The TCP header that ends where the payload starts. An IP fragment may have none.
fn original_header<'a>(packet: &Packet<'a>, segment: &Segment) -> Option<TcpHeaderSlice<'a>> {
    let end = segment.payload.place.offset().checked_sub(packet.place.offset())? as usize;
    (TcpHeader::MIN_LEN..=TcpHeader::MAX_LEN).step_by(4).find_map(|len| {
        let header =
            TcpHeaderSlice::from_slice(packet.bytes.get(end.checked_sub(len)?..end)?).ok()?;
        (header.slice().len() == len && header.sequence_number() == segment.seq).then_some(header)
    })
}
