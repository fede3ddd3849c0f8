//! Converts Wireshark's exported PDUs (link type 252) into TCP segments while they are read.
//!
//! A PDU has addresses and ports but no sequence numbers, which rereading a message depends on.

use std::collections::{HashMap, VecDeque};
use std::io::{self, Read};
use std::{net::IpAddr, sync::Arc, time::Duration};

use super::input::{Source, SpoolScheduler};
use super::{
    Capture, CaptureWarning, CaptureWriter, Error, Format, InitialSeqs, LinkType, MadeUpSegment,
    Packet, PacketReader, SegmentKind, Step, WriterProfile,
};

const UPPER_PDU: LinkType = LinkType(252);

/// Converts `source` if its first interface has exported PDUs, and otherwise returns it.
pub(super) fn convert(source: Source, scheduler: &Arc<SpoolScheduler>) -> Result<Source, Error> {
    if first_link(&source) != Some(UPPER_PDU) {
        return Ok(source);
    }
    let name = format!("{} (PDUs as TCP)", source.name());
    let profile = WriterProfile::default().prefer(Format::Pcapng);
    let writer = match CaptureWriter::new(VecDeque::new(), profile, &[]) {
        Ok(writer) => writer,
        Err(source) => return Err(Error::Spool { name, source }),
    };
    source.convert(name, scheduler, |pdus| {
        Ok(Converter {
            pdus: Capture::from_sources(vec![pdus], Arc::clone(scheduler))?,
            reader: PacketReader::new(),
            streams: HashMap::new(),
            writer,
            damage: None,
        })
    })
}

/// The link type in a pcap header, or in the block that follows a pcapng section header.
fn first_link(source: &Source) -> Option<LinkType> {
    let is_pcapng = source.format() == Format::Pcapng;
    let magic = source.bytes_from(0).get(if is_pcapng { 8 } else { 0 });
    let is_big_endian = matches!(magic, Some(0x1a | 0xa1));
    // The 16 bits at one of two offsets, for big and little endian.
    let number = |big: usize, little: usize| {
        let at = if is_big_endian { big } else { little };
        let number = u16::from_le_bytes(*source.head(at + 2).get(at..)?.first_chunk()?);
        Some(if is_big_endian { number.swap_bytes() } else { number })
    };
    if !is_pcapng {
        return number(22, 20).map(LinkType);
    }
    let at = usize::from(number(6, 4)?);
    let is_interface = number(at + 2, at)? == 1;
    is_interface.then(|| number(at + 8, at + 8))?.map(LinkType)
}

/// The bytes of the converted capture.
struct Converter {
    pdus: Capture,
    reader: PacketReader,
    /// By source and destination.
    streams: HashMap<(Endpoint, Endpoint), Stream>,
    writer: Writer,
    /// The first defect of the input, which is reported after its last packet.
    damage: Option<String>,
}

type Endpoint = (IpAddr, u16);
type Writer = CaptureWriter<VecDeque<u8>>;

impl Read for Converter {
    fn read(&mut self, buf: &mut [u8]) -> io::Result<usize> {
        while self.writer.output().len() < buf.len() {
            let step = self.reader.next(&self.pdus);
            let mut notes = self.reader.take_notes();
            notes.retain(|note| {
                !matches!(
                    note.trouble,
                    CaptureWarning::Comments { .. } | CaptureWarning::Transit { .. }
                )
            });
            self.damage = self.damage.take().or(notes.first().map(ToString::to_string));
            match step {
                Step::Packet(packet) => {
                    if let Some(pdu) = Pdu::parse(&packet) {
                        pdu.write(&packet, &mut self.streams, &mut self.writer)?;
                    } else {
                        self.writer.any_packet(&packet)?;
                    }
                }
                _ if !self.writer.output().is_empty() => break,
                Step::Pending => {
                    self.discard_before(Some(self.reader.bytes_read()));
                    self.reader.wait(&self.pdus, Duration::from_millis(100));
                }
                Step::End => {
                    self.discard_before(None);
                    return self.damage.take().map_or(Ok(0), |it| Err(io::Error::other(it)));
                }
            }
        }
        self.writer.output().read(buf)
    }
}

impl Converter {
    /// Frees the PDUs before `offset`, or all of them.
    fn discard_before(&self, offset: Option<u64>) {
        for source in self.pdus.sources() {
            source.discard_before(offset);
        }
    }
}

/// A PDU that TCP carried.
struct Pdu<'a> {
    from: Endpoint,
    to: Endpoint,
    is_heuristic: bool,
    bytes: &'a [u8],
}

impl<'a> Pdu<'a> {
    /// Reads the tags before the content. Wireshark's `exported_pdu_tlvs.h` defines their numbers.
    fn parse(packet: &Packet<'a>) -> Option<Pdu<'a>> {
        let (mut tags, mut bytes) = ([None; 27], packet.bytes);
        while packet.link == UPPER_PDU && tags[0].is_none() {
            let (&[a, b, c, d], rest) = bytes.split_first_chunk()?;
            let (value, rest) = rest.split_at_checked(u16::from_be_bytes([c, d]).into())?;
            if let Some(slot) = tags.get_mut(usize::from(u16::from_be_bytes([a, b]))) {
                *slot = Some(value);
            }
            bytes = rest;
        }
        let [.., src4, dst4, src6, dst6, Some([0, 0, 0, 2]), src_port, dst_port] = tags else {
            return None;
        };
        let endpoint = |v4: Option<&[u8]>, v6: Option<&[u8]>, port: Option<&[u8]>| {
            let address = match v4 {
                Some(v4) => IpAddr::from(*v4.first_chunk::<4>()?),
                None => IpAddr::from(*v6?.first_chunk::<16>()?),
            };
            Some((address, u16::from_be_bytes(*port?.last_chunk()?)))
        };
        let (from, to) = (endpoint(src4, src6, src_port)?, endpoint(dst4, dst6, dst_port)?);
        let is_heuristic = tags[13].is_some();
        (from.0.is_ipv4() == to.0.is_ipv4()).then_some(Pdu { from, to, is_heuristic, bytes })
    }

    fn write(
        &self,
        packet: &Packet<'_>,
        streams: &mut HashMap<(Endpoint, Endpoint), Stream>,
        writer: &mut Writer,
    ) -> io::Result<()> {
        let (from, to) = (self.from, self.to);
        let mut send = |(from, to): (Endpoint, Endpoint), seq, ack, kind, payload: &[u8]| {
            let (from, to) = (from.into(), to.into());
            let bytes = MadeUpSegment { from, to, seq, ack, kind }.packet(payload);
            let bytes = bytes.ok_or(io::ErrorKind::InvalidData)?;
            writer.any_packet(&Packet::made_up(packet.time, MadeUpSegment::LINK, &bytes))
        };
        if !streams.contains_key(&(from, to)) {
            let (initial, reply) = InitialSeqs::new((packet.time, from, to)).of(0);
            // A first PDU from the lower port is probably a response, in mid-connection.
            let n_syn = u32::from(from.1 > to.1);
            if n_syn > 0 {
                send((from, to), initial, None, SegmentKind::Syn, &[])?;
                send((to, from), reply, Some(initial.wrapping_add(1)), SegmentKind::SynAck, &[])?;
            }
            streams.entry((from, to)).or_default().seq = initial.wrapping_add(n_syn);
            streams.entry((to, from)).or_default().seq = reply.wrapping_add(n_syn);
        }
        let ack = streams.get(&(to, from)).map(|peer| peer.seq);
        let stream = streams.entry((from, to)).or_default();
        for payload in stream.new_bytes(self).chunks(MadeUpSegment::MAX_PAYLOAD) {
            send((from, to), stream.seq, ack, SegmentKind::Data, payload)?;
            stream.seq = stream.seq.wrapping_add(payload.len() as u32);
        }
        let n_truncated = packet.original_len.saturating_sub(packet.bytes.len() as u32);
        if n_truncated > 0 {
            let seq = stream.seq.wrapping_add(n_truncated);
            *stream = Stream { seq, ..Stream::default() };
        }
        Ok(())
    }
}

/// One direction of a connection.
#[derive(Default)]
struct Stream {
    seq: u32,
    /// The size prefix of the incomplete message, or its start, and the bytes of it so far.
    prefix: Vec<u8>,
    n_sent: usize,
    /// The length of the previous PDU, unless a heuristic dissector exported it.
    previous_len: Option<usize>,
}

impl Stream {
    /// The part of `pdu` that earlier ones did not have. Wireshark 4.0 exports the start of a
    /// message again when it is complete, and 4.6 exports twice what a heuristic dissector accepts.
    fn new_bytes<'a>(&mut self, pdu: &Pdu<'a>) -> &'a [u8] {
        let len = pdu.bytes.len();
        if pdu.is_heuristic && self.previous_len.take() == Some(len) {
            return &[];
        }
        self.previous_len = (!pdu.is_heuristic).then_some(len);
        let is_repeat =
            pdu.bytes.starts_with(&self.prefix) && (self.n_sent < 4 || len >= self.message_len());
        let new = pdu.bytes.get(if is_repeat { self.n_sent } else { 0 }..).unwrap_or_default();
        let mut rest = new;
        while !rest.is_empty() {
            let (part, after) = rest.split_at(rest.len().min(self.message_len() - self.n_sent));
            self.prefix.extend(part.iter().take(4 - self.prefix.len()));
            (self.n_sent, rest) = (self.n_sent + part.len(), after);
            if self.n_sent == self.message_len() {
                (self.prefix, self.n_sent) = (Vec::new(), 0);
            }
        }
        new
    }

    fn message_len(&self) -> usize {
        4 + self.prefix.first_chunk().map_or(0, |size| u32::from_be_bytes(*size) as usize)
    }
}
