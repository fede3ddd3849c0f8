//! Extracts TCP payloads from pasted packets, as printed by `tcpdump -x` or tshark.
//!
//! Each direction is ordered by sequence number, and then joined into messages like any conversation.
//!
//! A part counts as a packet only if its length matches the IP header. A truncated packet also
//! needs a valid header checksum or a trailing gap marker. No Kafka message passes these tests.

use std::collections::{HashMap, VecDeque};

use memchr::memmem;

use crate::text::hextext::{self, Gap, Part};
use crate::text::paste::gaps::slice;
use crate::traffic::capture::{FileOffset, LinkType, Packet};
use crate::traffic::flow::Endpoint;
use crate::traffic::net::SegmentParser;

/// Supported link types with the offset of the IP header: raw IP (`-x`), Ethernet (`-xx`) without
/// and with a VLAN tag, Linux cooked v1 and v2, and loopback.
const LINK_TYPES: [(LinkType, usize); 6] = [
    (LinkType(101), 0),
    (LinkType(1), 14),
    (LinkType(1), 18),
    (LinkType(113), 16),
    (LinkType(276), 20),
    (LinkType(0), 4),
];

/// The IP protocol number of TCP.
const TCP: u8 = 6;

/// Combined length of the link, IP and TCP headers with maximal options.
const MAX_HEADER_BYTES: usize = 20 + 60 + 60;

/// Ethernet pads shorter frames to this length, excluding the checksum.
const MIN_ETHERNET_FRAME: usize = 60;

/// The TCP payloads of pasted packets.
#[derive(Debug)]
pub(crate) struct PacketPayloads {
    /// The reassembled payloads.
    pub parts: Vec<Part>,
    /// Total number of packets.
    pub n_packets: usize,
    /// Packets without payload.
    pub n_empty: usize,
    /// Packets whose entire payload duplicates other packets.
    pub n_repeated: usize,
    /// Bytes of headers and padding that were skipped.
    pub n_header_bytes: usize,
}

/// Extracts the payloads. Returns `None` unless all parts are packets, and some are TCP.
///
/// tshark prints a message that spans several packets again after the last one. That copy is used
/// if some of the packets are missing from the paste.
pub(crate) fn extract_payloads(parts: &[Part]) -> Option<PacketPayloads> {
    let mut packets = Vec::with_capacity(parts.len());
    let mut messages: Vec<&Part> = Vec::new();
    for (idx, part) in parts.iter().enumerate() {
        let label = part.label.as_deref().unwrap_or_default();
        if label.starts_with(REASSEMBLED) && idx > 0 {
            messages.push(part);
        } else if let Some(packet) = parse_packet(part) {
            packets.push(PastedSegment { idx, ..packet });
        } else if !is_other_traffic(part)
            && !DECOMPRESSED.iter().any(|start| label.starts_with(start))
            && (idx == 0 || !is_truncated(part) || part.bytes.len() >= MAX_HEADER_BYTES)
        {
            // Only a later packet that is truncated within its headers may be skipped.
            return None;
        }
    }
    let mut payloads = (!packets.is_empty()).then(|| reassemble(parts, packets))?;
    let streams = concat_directions(&payloads.parts);
    for message in messages {
        let contains_message = |stream: &Vec<u8>| memmem::find(stream, &message.bytes).is_some();
        if streams.iter().any(contains_message) {
            continue;
        }
        // The pasted packet holds the tail of the message.
        let is_tail = |part: &Part| message.bytes.ends_with(&part.bytes);
        match payloads.parts.iter().position(is_tail) {
            Some(idx) => {
                if let Some(part) = payloads.parts.get_mut(idx) {
                    *part = message.clone();
                }
            }
            None => payloads.parts.push(message.clone()),
        }
    }
    Some(payloads)
}

/// Concatenates the parts of each direction, which their label identifies.
fn concat_directions(parts: &[Part]) -> Vec<Vec<u8>> {
    let mut labels: Vec<&Option<String>> = Vec::new();
    let mut streams: Vec<Vec<u8>> = Vec::new();
    for part in parts {
        let known = labels.iter().position(|label| **label == part.label);
        match known.and_then(|idx| streams.get_mut(idx)) {
            Some(stream) => stream.extend_from_slice(&part.bytes),
            None => {
                labels.push(&part.label);
                streams.push(part.bytes.clone());
            }
        }
    }
    streams
}

/// tshark's label for a reassembled message.
const REASSEMBLED: &str = "Reassembled TCP";

/// How tshark's labels start for the decompressed content of a packet, which is not traffic.
const DECOMPRESSED: [&str; 2] = ["Decompressed ", "Uncompressed "];

/// Whether the part ends in a gap.
fn is_truncated(part: &Part) -> bool {
    part.holes.iter().any(|gap| gap.at == part.bytes.len())
}

/// The TCP segment in one pasted packet.
struct PastedSegment {
    /// Index of the packet's part.
    idx: usize,
    endpoints: (Endpoint, Endpoint),
    seq: u32,
    /// Offset of the payload in the part.
    at: usize,
    len: usize,
    missing: u32,
}

/// Parses a part as one packet.
fn parse_packet(part: &Part) -> Option<PastedSegment> {
    let bytes = part.bytes.as_slice();
    let (link, _) = link_layer(part)?;
    let packet = Packet {
        number: 1,
        number_in_file: 1,
        time: 0,
        link,
        bytes,
        original_len: u32::try_from(bytes.len()).ok()?,
        record: FileOffset::default(),
        header: FileOffset::default(),
        place: FileOffset::default(),
    };
    let segment = SegmentParser::new().read(&packet)?;
    Some(PastedSegment {
        idx: 0,
        endpoints: (segment.source, segment.destination),
        seq: segment.seq,
        at: usize::try_from(segment.payload.place.offset()).ok()?,
        len: usize::try_from(segment.payload.len).ok()?,
        missing: segment.missing,
    })
}

/// The link type and original length of a part that is a TCP packet.
pub(super) fn link_layer(part: &Part) -> Option<(LinkType, usize)> {
    LINK_TYPES.into_iter().find_map(|(link, at)| {
        let (protocol, len) = ip_packet(link, part, at)?;
        (protocol == TCP && len >= 40).then_some((link, at + len))
    })
}

/// Whether a part is a packet of another protocol, such as UDP or ARP.
pub(super) fn is_other_traffic(part: &Part) -> bool {
    let mut packets = LINK_TYPES.into_iter().filter_map(|(link, at)| ip_packet(link, part, at));
    let label = part.label.as_deref().unwrap_or_default();
    packets.any(|(protocol, _)| protocol != TCP) || label.contains("ARP")
}

/// The protocol and length of an IP packet that starts at `at` and extends to the end of the part.
fn ip_packet(link: LinkType, part: &Part, at: usize) -> Option<(u8, usize)> {
    let bytes = part.bytes.as_slice();
    let ip = bytes.get(at..).unwrap_or_default();
    let is_ip = match (link, bytes.get(..at)) {
        (LinkType(0), Some(family)) => {
            matches!(family, [2, 0, 0, 0] | [0, 0, 0, 2] | [0, 0, 0, 30])
                || matches!(family, [24 | 28 | 30, 0, 0, 0] | [0, 0, 0, 24 | 28])
        }
        (LinkType(276), Some(cooked)) => {
            cooked.starts_with(&[0x08, 0x00]) || cooked.starts_with(&[0x86, 0xdd])
        }
        (_, Some([])) => true,
        (_, Some(header)) => header.ends_with(&[0x08, 0x00]) || header.ends_with(&[0x86, 0xdd]),
        _ => false,
    };
    let (declared_len, protocol, has_valid_checksum) = match ip {
        [0x45..=0x4f, _, high, low, _, _, _, _, _, protocol, ..] => {
            (usize::from(u16::from_be_bytes([*high, *low])), *protocol, is_checksum_valid(ip))
        }
        [0x60..=0x6f, _, _, _, high, low, next, ..] => {
            (40 + usize::from(u16::from_be_bytes([*high, *low])), *next, false)
        }
        _ => return None,
    };
    let is_padded =
        link == LinkType(1) && bytes.len() <= MIN_ETHERNET_FRAME && declared_len < ip.len();
    let is_labelled_ipv6 = part.label.as_ref().is_some_and(|it| it.contains("IP6 "));
    let fits = declared_len == ip.len()
        || is_padded
        || declared_len > ip.len()
            && (has_valid_checksum || is_truncated(part) || is_labelled_ipv6);
    (is_ip && fits).then_some((protocol, declared_len))
}

/// Verifies the IPv4 header checksum.
fn is_checksum_valid(ip: &[u8]) -> bool {
    let words = ip.first().map_or(0, |first| usize::from(first & 0x0f) * 2);
    let (pairs, _) = ip.as_chunks::<2>();
    let Some(header) = pairs.get(..words) else {
        return false;
    };
    let sum: u32 = header.iter().map(|pair| u32::from(u16::from_be_bytes(*pair))).sum();
    (sum & 0xffff) + (sum >> 16) == 0xffff
}

fn reassemble(parts: &[Part], mut packets: Vec<PastedSegment>) -> PacketPayloads {
    let n_packets = packets.len();
    let n_bytes: usize = parts.iter().map(|part| part.bytes.len()).sum();
    let n_payload: usize = packets.iter().map(|packet| packet.len).sum();
    packets.retain(|packet| packet.len > 0);
    let n_with_data = packets.len();
    // For each direction, the next sequence number and the index of its last payload.
    let mut ends = HashMap::new();
    // Each payload, followed by the packets lost after it. Those may complete a request, which then
    // precedes its response.
    let mut payloads: Vec<Vec<Part>> = Vec::new();
    for (direction, packet) in sort_by_sequence(packets) {
        let (next_seq, last) = ends.entry(direction).or_insert((packet.seq, 0));
        let seq_offset = packet.seq.wrapping_sub(*next_seq) as i32;
        let n_duplicate = seq_offset.min(0).unsigned_abs() as usize;
        let Some(payload) = parts.get(packet.idx).and_then(|it| packet.payload(it, n_duplicate))
        else {
            continue;
        };
        if seq_offset > 0
            && let Some(previous) = payloads.get_mut(*last)
        {
            let mut lost = slice(&payload, 0..0);
            push_gap(&mut lost, seq_offset.unsigned_abs(), payload.places.first().copied());
            previous.push(lost);
        }
        let len = u32::try_from(packet.len).unwrap_or(u32::MAX);
        *next_seq = packet.seq.wrapping_add(len).wrapping_add(packet.missing);
        *last = payloads.len();
        payloads.push(vec![payload]);
    }
    PacketPayloads {
        parts: hextext::join_payloads(&payloads.concat()),
        n_packets,
        n_empty: n_packets - n_with_data,
        n_repeated: n_with_data - payloads.len(),
        n_header_bytes: n_bytes - n_payload,
    }
}

impl PastedSegment {
    /// Its payload after the first `n_duplicate` bytes; `None` if it has no more.
    fn payload(&self, part: &Part, n_duplicate: usize) -> Option<Part> {
        if n_duplicate >= self.len {
            return None;
        }
        let (source, destination) = self.endpoints;
        let mut payload = Part {
            label: Some(format!("{source} to {destination}")),
            way: Some((source.into(), destination.into())),
            ..slice(part, self.at + n_duplicate..self.at + self.len)
        };
        if self.missing > 0 {
            push_gap(&mut payload, self.missing, part.places.last().copied());
        }
        Some(payload)
    }
}

fn push_gap(target: &mut Part, len: u32, place: Option<hextext::LineColumn>) {
    target.holes.push(Gap {
        at: target.bytes.len(),
        len: Some(u64::from(len)),
        place: place.unwrap_or_default(),
    });
}

/// Pairs each packet with the index of its direction and sorts each direction by sequence number.
/// The interleaving of the directions is preserved.
fn sort_by_sequence(packets: Vec<PastedSegment>) -> Vec<(usize, PastedSegment)> {
    let mut directions: Vec<VecDeque<PastedSegment>> = Vec::new();
    let mut interleaving = Vec::with_capacity(packets.len());
    for packet in packets {
        let same = |queue: &VecDeque<PastedSegment>| {
            let first = queue.front();
            first.is_some_and(|first| first.endpoints == packet.endpoints)
        };
        let direction = directions.iter().position(same);
        interleaving.push(direction.unwrap_or(directions.len()));
        match direction.and_then(|direction| directions.get_mut(direction)) {
            Some(queue) => queue.push_back(packet),
            None => directions.push(VecDeque::from([packet])),
        }
    }
    for queue in &mut directions {
        let first = queue.front().map_or(0, |packet| packet.seq);
        let distance = |packet: &PastedSegment| packet.seq.wrapping_sub(first) as i32;
        queue.make_contiguous().sort_by_key(distance);
    }
    let next = |direction: usize| {
        let packet = directions.get_mut(direction)?.pop_front()?;
        Some((direction, packet))
    };
    interleaving.into_iter().filter_map(next).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// An IPv4 TCP packet from port 1000 to port 9092, or in reverse.
    fn packet(is_reverse: bool, seq: u32, payload: &[u8]) -> Vec<u8> {
        let len = u16::try_from(40 + payload.len()).unwrap();
        let mut ip = vec![0x45, 0];
        ip.extend(len.to_be_bytes());
        ip.extend([0, 1, 0x40, 0, 64, 6, 0, 0, 127, 0, 0, 1, 127, 0, 0, 1]);
        let sum: u32 =
            ip.as_chunks::<2>().0.iter().map(|pair| u32::from(u16::from_be_bytes(*pair))).sum();
        let checksum = !u16::try_from((sum & 0xffff) + (sum >> 16)).unwrap();
        ip.splice(10..12, checksum.to_be_bytes());
        let ports: [u16; 2] = if is_reverse { [9092, 1000] } else { [1000, 9092] };
        ip.extend(ports.iter().flat_map(|port| port.to_be_bytes()));
        ip.extend(seq.to_be_bytes());
        ip.extend([0, 0, 0, 0, 0x50, 0x18, 2, 0, 0, 0, 0, 0]);
        ip.extend(payload);
        ip
    }

    fn part(label: &str, bytes: Vec<u8>) -> Part {
        let places = (1..).map(|column| hextext::LineColumn { line: 1, column });
        Part {
            label: Some(label.to_owned()),
            places: places.take(bytes.len()).collect(),
            bytes,
            ..Part::default()
        }
    }

    fn parts(packets: &[Vec<u8>]) -> Vec<Part> {
        packets.iter().map(|bytes| part("", bytes.clone())).collect()
    }

    const REQUEST: &[u8] = b"\0\0\0\x04abcd";
    const RESPONSE: &[u8] = b"\0\0\0\x02xy";

    #[test]
    fn orders_segments_and_strips_headers() {
        let packets = [
            packet(false, 100, b""),
            packet(false, 104, b"abcd"),
            packet(false, 100, b"\0\0\0\x04"),
            packet(false, 100, b"\0\0\0\x04ab"),
            packet(true, 7, RESPONSE),
            packet(false, 108, REQUEST),
            packet(false, 108, REQUEST),
        ];
        let payloads = extract_payloads(&parts(&packets)).unwrap();
        let bytes: Vec<&[u8]> = payloads.parts.iter().map(|part| &part.bytes[..]).collect();
        assert_eq!(bytes, [REQUEST, RESPONSE, REQUEST]);
        assert_eq!((payloads.n_packets, payloads.n_empty, payloads.n_repeated), (7, 1, 1));
        assert_eq!(payloads.n_header_bytes, 7 * 40);
        let first = &payloads.parts[0];
        assert_eq!(first.label.as_deref(), Some("127.0.0.1:1000 to 127.0.0.1:9092"));
        // The payload follows 40 bytes of headers.
        assert_eq!(first.places[0].column, 41);
        assert_eq!(first.places.len(), first.bytes.len());
    }

    #[test]
    fn a_response_follows_its_request_although_it_shares_a_packet() {
        let (head, tail) = RESPONSE.split_at(5);
        let packets = [
            packet(false, 100, REQUEST),
            packet(true, 7, &[RESPONSE, head].concat()),
            packet(false, 108, REQUEST),
            packet(true, 18, &[tail, RESPONSE].concat()),
        ];
        let payloads = extract_payloads(&parts(&packets)).unwrap();
        let bytes: Vec<&[u8]> = payloads.parts.iter().map(|part| &part.bytes[..]).collect();
        assert_eq!(bytes, [REQUEST, RESPONSE, REQUEST, &RESPONSE.repeat(2)]);
    }

    #[test]
    fn a_request_precedes_its_response_although_packets_are_lost() {
        // The gap ends with the first request, or within the second.
        for (seq, later) in [(108, REQUEST), (112, b"abcd")] {
            let packets = [
                packet(false, 100, &REQUEST[..6]),
                packet(true, 7, RESPONSE),
                packet(false, seq, later),
            ];
            let payloads = extract_payloads(&parts(&packets)).unwrap();
            assert!(payloads.parts[0].bytes.starts_with(&REQUEST[..6]));
            assert_eq!(payloads.parts[0].holes[0].len, Some(u64::from(seq) - 106));
            assert_eq!(payloads.parts[1].bytes, RESPONSE);
        }
    }

    #[test]
    fn bytes_beyond_a_size_that_is_too_small_stay_with_their_frame() {
        let request = [REQUEST, b"ef"].concat();
        let packets = [packet(false, 100, &request), packet(true, 7, RESPONSE)];
        let payloads = extract_payloads(&parts(&packets)).unwrap();
        let bytes: Vec<&[u8]> = payloads.parts.iter().map(|part| &part.bytes[..]).collect();
        assert_eq!(bytes, [&request, RESPONSE]);
    }

    #[test]
    fn missing_bytes_become_gaps() {
        let lost = [packet(false, 100, b"\0\0\0\x09abc"), packet(false, 110, b"xyz")];
        let payloads = extract_payloads(&parts(&lost)).unwrap();
        assert_eq!(payloads.parts[0].bytes, b"\0\0\0\x09abcxyz");
        assert_eq!((payloads.parts[0].holes[0].at, payloads.parts[0].holes[0].len), (7, Some(3)));
        // A packet truncated by the snap length is accepted if its checksum is valid.
        let mut truncated = packet(false, 100, REQUEST);
        truncated.truncate(45);
        let payloads = extract_payloads(&parts(&[truncated.clone()])).unwrap();
        assert_eq!((payloads.parts[0].holes[0].at, payloads.parts[0].holes[0].len), (5, Some(3)));
        truncated[10] ^= 1;
        assert!(extract_payloads(&parts(&[truncated.clone()])).is_none());
        // With a trailing gap the checksum is not needed. Truncated headers yield no payload.
        for (len, kept) in [(45, &REQUEST[..5]), (39, &[]), (10, &[])] {
            let mut packets = parts(&[packet(true, 7, RESPONSE), truncated[..len].to_vec()]);
            assert!(extract_payloads(&packets).is_none());
            packets[1].holes.push(Gap {
                at: len,
                len: None,
                place: hextext::LineColumn::default(),
            });
            let payloads = extract_payloads(&packets).unwrap();
            let bytes: Vec<u8> =
                payloads.parts[1..].iter().flat_map(|part| part.bytes.clone()).collect();
            assert_eq!(payloads.parts[0].bytes, RESPONSE);
            assert_eq!(bytes, kept);
        }
    }

    #[test]
    fn detects_link_layer_from_ip_length() {
        let ip = packet(false, 100, REQUEST);
        for header in [
            &b""[..],
            b"\x01\x02\x03\x04\x05\x06\x01\x02\x03\x04\x05\x06\x08\0",
            b"\0\0\0\x01\0\x06\x01\x02\x03\x04\x05\x06\0\0\x08\0",
            b"\x02\0\0\0",
        ] {
            let bytes = [header, &ip].concat();
            let payloads = extract_payloads(&parts(&[bytes])).unwrap();
            assert_eq!(payloads.parts[0].bytes, REQUEST, "{header:02x?}");
        }
        assert!(extract_payloads(&parts(&[REQUEST.to_vec()])).is_none());
        assert!(extract_payloads(&parts(&[ip.clone(), REQUEST.to_vec()])).is_none());
        assert!(extract_payloads(&[]).is_none());
        // With a trailing byte it is not a packet.
        assert!(extract_payloads(&parts(&[[ip.as_slice(), b"x"].concat()])).is_none());
    }

    #[test]
    fn uses_tshark_reassembly_when_packets_are_missing() {
        let last = packet(false, 104, b"abcd");
        let reassembled = part("Reassembled TCP (8 bytes):", REQUEST.to_vec());
        let payloads =
            extract_payloads(&[part("Frame (44 bytes):", last.clone()), reassembled.clone()])
                .unwrap();
        assert_eq!(payloads.parts.len(), 1);
        assert_eq!(payloads.parts[0].bytes, REQUEST);
        let first = packet(false, 100, b"\0\0\0\x04");
        let payloads = extract_payloads(&[part("", first), part("", last), reassembled]).unwrap();
        assert_eq!(payloads.parts.len(), 1);
        assert_eq!(payloads.parts[0].label.as_deref(), Some("127.0.0.1:1000 to 127.0.0.1:9092"));
    }
}
