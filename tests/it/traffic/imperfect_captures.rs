//! Listings stay correct despite IP fragmentation, partial key logs and truncated files.

use std::{fs, path::PathBuf};

use crate::support::program::{Run, kafscope};

const COLUMNS: &str = "n,connection,api,version,correlation_id,request.size,response.size,status";

fn data(name: &str) -> Vec<u8> {
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/data/captures/");
    zstd::decode_all(fs::File::open(format!("{path}{name}.zst")).unwrap()).unwrap()
}

/// The records of a little-endian pcap file, each with its header.
fn records(file: &[u8]) -> Vec<&[u8]> {
    let mut rest = &file[24..];
    let mut records = Vec::new();
    while !rest.is_empty() {
        let len = u32::from_le_bytes(rest[8..12].try_into().unwrap()) as usize;
        let (record, after) = rest.split_at(16 + len);
        records.push(record);
        rest = after;
    }
    records
}

fn topics() -> Vec<u8> {
    fs::read("samples/topics.pcap").unwrap()
}

fn list(capture: &[u8], options: &[&str]) -> Run {
    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join("capture");
    fs::write(&file, capture).unwrap();
    let args = [&["list", file.to_str().unwrap()], options].concat();
    kafscope(&args, "")
}

/// Splits the pcap record of an IPv4 Ethernet frame into two fragments, the first with `len` bytes.
fn fragmented(record: &[u8], len: usize) -> Vec<u8> {
    let (header, frame) = record.split_at(16);
    let (ip, payload) = frame[14..].split_at(20);
    assert_eq!(ip[0], 0x45);
    if payload.len() <= len {
        return record.to_vec();
    }
    let part = |payload: &[u8], at: usize, more: u8| {
        let flags = (at as u16 / 8).to_be_bytes();
        let ip_len = (ip.len() + payload.len()) as u16;
        let mut bytes = [header, &frame[..14], ip, payload].concat();
        let frame_len = (bytes.len() as u32 - 16).to_le_bytes();
        bytes[8..12].copy_from_slice(&frame_len);
        bytes[12..16].copy_from_slice(&frame_len);
        bytes[32..34].copy_from_slice(&ip_len.to_be_bytes());
        bytes[36..38].copy_from_slice(&[flags[0] | more << 5, flags[1]]);
        bytes
    };
    [part(&payload[..len], 0, 1), part(&payload[len..], len, 0)].concat()
}

#[test]
fn fragments_that_split_tcp_headers_are_reassembled() {
    let original = topics();
    let expected = list(&original, &["--columns", COLUMNS]);
    assert_eq!(expected.status, 0);
    for len in [8, 16, 24] {
        let records = records(&original).into_iter();
        let parts = records.flat_map(|record| fragmented(record, len));
        let file: Vec<u8> = original[..24].iter().copied().chain(parts).collect();
        let run = list(&file, &["--columns", COLUMNS]);
        assert_eq!((run.stdout, run.stderr), (expected.stdout.clone(), String::new()), "{len}");
    }
}

/// The first `n` packets of a pcap file, converted to pcapng.
fn pcapng(pcap: &[u8], n: usize) -> Vec<u8> {
    let block = |kind: u32, body: &[u8]| {
        let mut padded = body.to_vec();
        padded.resize(body.len().next_multiple_of(4), 0);
        let len = (12 + padded.len() as u32).to_le_bytes();
        [&kind.to_le_bytes()[..], &len, &padded, &len].concat()
    };
    let mut section = vec![0x4d, 0x3c, 0x2b, 0x1a, 1, 0, 0, 0];
    section.extend([0xff; 8]);
    let mut file = block(0x0a0d_0d0a, &section);
    file.extend(block(1, &[1, 0, 0, 0, 0, 0, 0, 0]));
    for record in records(pcap).into_iter().take(n) {
        let word = |at: usize| u32::from_le_bytes(record[at..at + 4].try_into().unwrap());
        let micros = u64::from(word(0)) * 1_000_000 + u64::from(word(4));
        let time = [(micros >> 32) as u32, micros as u32].map(u32::to_le_bytes);
        file.extend(block(6, &[&[0; 4], &time.concat()[..], &record[8..]].concat()));
    }
    file
}

#[test]
fn pcapng_truncated_in_the_last_trailer_lists_the_packet_and_warns() {
    // The last response is the last packet.
    const N_PACKETS: usize = 82;
    let original = pcapng(&topics(), N_PACKETS);
    let expected = list(&original, &[]);
    assert!(expected.stdout.contains("39/48"), "{}", expected.stdout);
    for n_removed in 1..=4 {
        let run = list(&original[..original.len() - n_removed], &[]);
        assert_eq!((run.status, run.stdout.as_str()), (0, expected.stdout.as_str()));
        let packet = format!("packet {N_PACKETS} ");
        assert!(run.stderr.contains(&packet), "{}", run.stderr);
        assert!(run.stderr.contains("the file is truncated"), "{}", run.stderr);
    }
    // Truncation inside the packet data loses the packet.
    let run = list(&original[..original.len() - 12], &[]);
    assert!(!run.stdout.contains("39/48"), "{}", run.stdout);
    assert!(run.stderr.contains("the file is truncated"), "{}", run.stderr);
}

#[test]
fn one_sided_key_log_reports_the_other_side_as_not_captured() {
    let dir = tempfile::tempdir().unwrap();
    let keylog = String::from_utf8(data("tls13.keylog")).unwrap();
    let statuses = |keep: &str| {
        let lines: Vec<&str> = keylog.lines().filter(|it| it.contains(keep)).collect();
        let path: PathBuf = dir.path().join("keys.log");
        fs::write(&path, lines.join("\n")).unwrap();
        let options = ["--keylog", path.to_str().unwrap(), "--columns", "status"];
        let run = list(&data("tls13_kafka.pcap"), &options);
        let mut found: Vec<String> =
            run.stdout.lines().skip(1).map(|it| it.trim().into()).collect();
        found.sort();
        found.dedup();
        found
    };
    assert_eq!(statuses("CLIENT_"), ["no-response-expected", "response-not-captured"]);
    assert_eq!(statuses("SERVER_"), ["request-not-captured"]);
    assert!(statuses("_").contains(&"answered".to_owned()));
}

#[test]
fn first_fragment_may_be_repeated_before_the_last() {
    let original = topics();
    let mut file = original[..24].to_vec();
    for record in records(&original) {
        let halves = [&original[..24], &fragmented(record, 24)].concat();
        let short = [&original[..24], &fragmented(record, 8)].concat();
        let (halves, short) = (records(&halves), records(&short));
        file.extend([halves[0], short[0], halves[halves.len() - 1]].concat());
    }
    let rows = |file: &[u8]| list(file, &["--columns", COLUMNS]).stdout;
    assert_eq!(rows(&file), rows(&original));
}

#[test]
fn zstd_may_have_a_long_window() {
    let mut encoder = zstd::Encoder::new(Vec::new(), 1).unwrap();
    encoder.window_log(28).unwrap();
    std::io::copy(&mut topics().as_slice(), &mut encoder).unwrap();
    let compressed = encoder.finish().unwrap();
    assert_eq!(list(&compressed, &[]).stdout, list(&topics(), &[]).stdout);
}
