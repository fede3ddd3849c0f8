//! Fuzzes framing and correlation. The input is a sequence of length-prefixed chunks; the top bit
//! of each length selects the sender.

use super::{
    pcap::{self, Segment},
    session,
};

pub(super) fn run(mut data: &[u8]) {
    let mut file = pcap::file(pcap::RAW);
    let mut sent = [1000u32, 2000];
    let mut n = 0;
    while let Some((&[high, low], rest)) = data.split_first_chunk() {
        let from_server = high & 0x80 != 0;
        let len = usize::from(u16::from_be_bytes([high & 0x3f, low])).min(rest.len());
        let (content, rest) = rest.split_at(len);
        // The next bit drops the chunk, simulating packet loss.
        if high & 0x40 == 0 {
            let segment = Segment {
                from_server,
                port: 0,
                seq: sent[usize::from(from_server)],
                ack: sent[usize::from(!from_server)],
                flags: 0x18,
            };
            pcap::packet(&mut file, n, &pcap::segment(segment, content));
            n += 1;
        }
        let next = &mut sent[usize::from(from_server)];
        *next = next.wrapping_add(len as u32);
        data = rest;
    }
    session::index_and_render(file);
}
