//! The division of work between `pcap-parser` and the recovery code.

use super::*;
use crate::traffic::capture::format::{pcapng::Section, recovery};

#[test]
fn pcap_parser_accepts_well_formed_blocks_and_recovery_agrees() {
    let mut file = pcapng();
    let name = [&[0, 1, 0, 11][..], &padded(b"\x0a\0\0\x01broker\0"), &[0; 4]].concat();
    file.extend(block(4, &name, true));
    let mut rest = &file[..];
    let mut section = Section::new(rest, 0).unwrap();
    while !rest.is_empty() {
        section = Section::new(rest, 0).unwrap_or(section);
        let block = section.block_bytes(rest).unwrap();
        let is_obsolete = section.header(block).unwrap().block_type == 2;
        let parsed = section.parse(block);
        assert_eq!(parsed.is_none(), is_obsolete, "{block:02x?}");
        if let Some(parsed) = parsed {
            let salvaged = recovery::salvage_block(&section, block);
            assert_eq!(format!("{parsed:?}"), format!("{salvaged:?}"));
        }
        rest = &rest[block.len()..];
    }
}

#[test]
fn reads_a_packet_in_a_block_too_large_for_pcap_parser() {
    let data = vec![7; 2 << 20];
    let len = data.len() as u32;
    let body = [words(&[0, 0, 0, len, len], true), data.clone()].concat();
    let (found, _) = packets(&open(&[pcapng(), block(6, &body, true)].concat()));
    assert!(found.last().unwrap().3 == data);
}
