//! Fuzzes TCP reassembly. Each four input bytes give a segment's sender, stream offset, length and
//! flags.

use super::{
    pcap::{self, Segment},
    session,
};

pub(super) fn run(data: &[u8]) {
    let mut file = pcap::file(pcap::RAW);
    // Each stream repeats an ApiVersions 0 request or response.
    let requests = *b"\0\0\0\x0c\0\x12\0\0\0\0\0\x07\0\x02me";
    let responses = *b"\0\0\0\x10\0\0\0\x07\0\0\0\0\0\x01\0\x12\0\0\0\x03";
    for (n, &[control, at, len, flags]) in (0..4096).zip(data.as_chunks().0) {
        let from_server = control & 1 == 1;
        let stream: &[u8] = if from_server { &responses } else { &requests };
        // Sequence numbers are near the wraparound, or sometimes far from it.
        let far = u32::from(control >> 4) << 27;
        let from = usize::from(at) * 3;
        let content: Vec<u8> =
            stream.iter().cycle().skip(from % stream.len()).take(len.into()).copied().collect();
        let segment = Segment {
            from_server,
            port: control >> 1 & 3,
            seq: (u32::MAX - 300).wrapping_add(far).wrapping_add(from as u32),
            ack: (u32::MAX - 300).wrapping_add(u32::from(at ^ len) * 3),
            flags: flags & 0x17,
        };
        pcap::packet(&mut file, n, &pcap::segment(segment, &content));
    }
    session::index_and_render(file);
}
