//! Less common link layers and tunnels.

use super::*;

/// An NFLOG message with these attributes, each padded.
fn nflog(attributes: &[(u16, &[u8])], big_endian: bool) -> Vec<u8> {
    let number = |number: u16| if big_endian { number.to_be_bytes() } else { number.to_le_bytes() };
    let mut bytes = vec![2, 0, 0, 5];
    for (kind, value) in attributes {
        bytes.extend(number(value.len() as u16 + 4));
        bytes.extend(number(*kind));
        bytes.extend(*value);
        bytes.resize(bytes.len().next_multiple_of(4), 0);
    }
    bytes
}

#[test]
fn detects_the_nflog_byte_order() {
    for big_endian in [false, true] {
        for len in [5, 212, 213, 469, 470, 471, 725] {
            // With the IP, TCP and attribute headers, these include lengths of 256, 257, 513 and
            // 514.
            let payload = vec![0x4b; len];
            let ip = build(tcp_v4(), &payload);
            let alone = nflog(&[(9, &ip)], big_endian);
            assert_payload(239, &alone, &payload);
            // Without final padding, and with a flag bit in the type.
            assert_payload(239, &alone[..8 + ip.len()], &payload);
            assert_payload(239, &nflog(&[(9 | 0x8000, &ip)], big_endian), &payload);
            let more: [(u16, &[u8]); 4] =
                [(1, &[8, 0, 3, 0]), (10, b"kafka\0"), (4, &[0, 0, 0, 2]), (9, &ip)];
            assert_payload(239, &nflog(&more, big_endian), &payload);
            // An attribute whose length is plausible in both byte orders.
            let even = nflog(&[(10, &[0; 0x0100 - 4]), (9, &ip)], big_endian);
            assert_payload(239, &even, &payload);
        }
        let ip = build(tcp_v4(), &[0x4b; 212]);
        let whole = nflog(&[(9, &ip)], big_endian);
        let truncated = Packet { original_len: whole.len() as u32, ..packet(239, &whole[..100]) };
        let segment = SegmentParser::new().read(&truncated).unwrap();
        assert_eq!((segment.payload.len, segment.missing), (52, 160));
        for len in 0..whole.len() {
            read(239, &whole[..len]);
        }
        // No payload attribute.
        assert_eq!(read(239, &nflog(&[(10, b"kafka\0")], big_endian)), None);
    }
}

#[test]
fn skips_port_extender_tags() {
    let ip = build(tcp_v4(), b"kafka");
    for tag in [&b"\x89\x26\x80\x07\0\x03"[..], b"\x89\x3f\0\0\0\x07\0\0"] {
        let frame = [&[2; 12], tag, b"\x81\0\0\x05\x08\0", &ip].concat();
        assert_payload(1, &frame, b"kafka");
    }
}

fn pktap(len: u32, link: u32, inner: &[u8]) -> Vec<u8> {
    let mut bytes = [len, 1, link].map(u32::to_le_bytes).concat();
    bytes.resize(len as usize, 0);
    [&bytes, inner].concat()
}

#[test]
fn pktap_wraps_any_link_type() {
    let ip = build(tcp_v4(), b"kafka");
    for link in [149, 258] {
        assert_payload(link, &pktap(108, 1, &ethernet(&[8, 0], &ip)), b"kafka");
        assert_payload(link, &pktap(156, 0, &[&[2, 0, 0, 0], &ip[..]].concat()), b"kafka");
        assert_payload(link, &pktap(156, 12, &ip), b"kafka");
    }
    for (bytes, unknown) in [(pktap(108, 105, &ip), 105), (ip, 149)] {
        let mut parser = SegmentParser::new();
        assert_eq!(parser.read(&packet(149, &bytes)), None);
        assert_eq!(parser.take_unsupported_links()[0].link, LinkType(unknown));
    }
}

#[test]
fn tzsp_tags_are_skipped() {
    let frame = ethernet(&[8, 0], &build(tcp_v4(), b"kafka"));
    let mirrored = |header: &[u8]| {
        let mut bytes = Vec::new();
        let udp = PacketBuilder::ipv4([1; 4], [2; 4], 64).udp(50_000, 37_008);
        udp.write(&mut bytes, &[header, &frame].concat()).unwrap();
        bytes
    };
    assert_payload(101, &mirrored(&[1, 0, 0, 1, 1]), b"kafka");
    assert_payload(101, &mirrored(&[1, 1, 0, 1, 0, 41, 2, 1, 1, 1]), b"kafka");
    // A keepalive, and a tag that overruns the datagram.
    assert_eq!(read(101, &mirrored(&[1, 4, 0, 1, 1])), None);
    assert_eq!(read(101, &mirrored(&[1, 0, 0, 1, 41, 255])), None);
}

#[test]
fn erspan_3_carries_bare_ip() {
    let gre = [0x10, 0, 0x22, 0xeb, 0, 0, 0, 1];
    let erspan = [0x20, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0x08, 0];
    let inner = [&gre[..], &erspan, &build(tcp_v4(), b"kafka")].concat();
    let mut bytes = Vec::new();
    let outer = PacketBuilder::ipv4([1; 4], [2; 4], 64);
    outer.write(&mut bytes, 47.into(), &inner).unwrap();
    assert_payload(101, &bytes, b"kafka");
}
