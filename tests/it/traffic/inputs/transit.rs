//! Captures that came through `2>&1`, a terminal or PowerShell.

use std::io::Write;
use std::process::{Command, Stdio};
use std::{fs, thread};

use kafscope::internals::capture::{Capture, FileOffset};
use proptest::prelude::*;
use proptest::test_runner::{Config, RngAlgorithm, TestRng, TestRunner};

use super::{kafscope, records, text, topics};

const BANNER: &[u8] = b"tcpdump: listening on eth0, link-type EN10MB (Ethernet)\n";
const SUMMARY: &[u8] =
    b"9 packets captured\n9 packets received by filter\n0 packets dropped by kernel\n";

fn through_terminal(bytes: &[u8]) -> Vec<u8> {
    Vec::from_iter(bytes.split(|&byte| byte == b'\n')).join(&b"\r\n"[..])
}

fn pcapng() -> Vec<u8> {
    fs::read(concat!(env!("CARGO_MANIFEST_DIR"), "/samples/tls.pcapng")).unwrap()
}

fn pcap(packets: &[Vec<u8>]) -> Vec<u8> {
    let mut file = topics()[..24].to_vec();
    for (micros, packet) in (0..).zip(packets) {
        let len = packet.len() as u32;
        file.extend([1_700_000_000, micros, len, len].map(u32::to_le_bytes).concat());
        file.extend_from_slice(packet);
    }
    file
}

fn restored(bytes: Vec<u8>) -> Vec<u8> {
    let capture = Capture::from_bytes(vec![bytes]).unwrap();
    while !capture.size().1 {
        thread::sleep(std::time::Duration::from_millis(1));
    }
    capture.bytes(FileOffset::default(), usize::MAX).to_vec()
}

/// Standard output and standard error of `list`, on a file and on a pipe that is written bytewise.
fn list(bytes: &[u8]) -> [(String, String); 2] {
    let file = tempfile::NamedTempFile::new().unwrap();
    fs::write(&file, bytes).unwrap();
    let from_file = kafscope(&["list", "--json", text(file.path())], "");
    let mut child = Command::new(env!("CARGO_BIN_EXE_kafscope"))
        .args(["list", "--json", "-"])
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .unwrap();
    let (mut stdin, bytes) = (child.stdin.take().unwrap(), bytes.to_vec());
    thread::spawn(move || bytes.chunks(1).try_for_each(|byte| stdin.write_all(byte)));
    let piped = child.wait_with_output().unwrap();
    let piped = [piped.stdout, piped.stderr].map(|bytes| String::from_utf8(bytes).unwrap());
    [(from_file.stdout, from_file.stderr), piped.into()]
}

#[test]
fn any_capture_is_restored_exactly_and_an_intact_one_is_left_alone() {
    let pieces = prop::sample::select(vec![&b"\r\n"[..], b"\r\n", b"\r", b"\n", b"a", b"\0"]);
    let packet = prop::collection::vec(pieces, 1..12).prop_map(|pieces| pieces.concat());
    let cases = (prop::collection::vec(packet, 1..14), 0..20_usize, 0..3);
    let rng = TestRng::deterministic_rng(RngAlgorithm::ChaCha);
    let config = Config { failure_persistence: None, ..Config::default() };
    let result = TestRunner::new_with_rng(config, rng).run(&cases, |(packets, n_lines, n_ttys)| {
        let file = pcap(&packets);
        let sent = [BANNER.repeat(n_lines), file.clone()].concat();
        prop_assert_eq!(restored((0..n_ttys).fold(sent, |it, _| through_terminal(&it))), file);
        Ok(())
    });
    result.unwrap();
}

#[test]
fn line_endings_are_restored_across_buffers() {
    let packets = [vec![vec![0; 60_000]; 6], vec![b"\r\nabcdefgh".repeat(6000); 80]].concat();
    for file in [pcap(&packets), pcapng().repeat(40)] {
        assert!(restored(through_terminal(&file)) == file);
    }
}

#[test]
#[ignore = "slow"]
fn files_and_pipes_list_the_same_exchanges_with_a_note() {
    let (pcap, pcapng) = (topics(), pcapng());
    for (file, banner_at) in [(&pcap, 0), (&pcap, 24), (&pcapng, 0)] {
        let [(expected, _), _] = list(file);
        assert!(!expected.is_empty());
        let mixed = [&file[..banner_at], BANNER, &file[banner_at..], SUMMARY].concat();
        for (bytes, note) in [(through_terminal(&mixed), "CRLF"), (mixed, "bytes of text")] {
            for (stdout, stderr) in list(&bytes) {
                assert_eq!(stdout.lines().count(), expected.lines().count(), "{stderr}");
                assert!(stderr.contains(note) && !stderr.contains("at offset"), "{stderr}");
            }
        }
    }
}

#[test]
#[ignore = "slow"]
fn progress_text_between_records_is_skipped_whatever_it_says() {
    let (pcap, pcapng) = (topics(), pcapng());
    let block_len = |at: usize| u32::from_le_bytes(pcapng[at + 4..at + 8].try_into().unwrap());
    let next_block =
        |&at: &usize| Some(at + block_len(at) as usize).filter(|&at| at < pcapng.len());
    let blocks = std::iter::successors(Some(0), next_block).skip(1).collect();
    let long = "Got 7\r".repeat(5_000);
    let texts = [long.as_str(), "Got 0\r", "\rPackets: 45 ", "\r1 ", "\r123 ", "3 paquets\n"];
    for (file, starts) in [(&pcap, records(&pcap)), (&pcapng, blocks)] {
        let starts = Vec::from_iter(starts.into_iter().take(18).chain([file.len()]));
        let mut mixed = file[..starts[0]].to_vec();
        for (nth, span) in starts.windows(2).enumerate() {
            mixed.extend(texts[if nth == 2 { 0 } else { 1 + nth % 5 }].as_bytes());
            mixed.extend(&file[span[0]..span[1]]);
        }
        mixed.extend(b"\r99 ");
        let [(expected, _), _] = list(file);
        for (stdout, stderr) in list(&mixed).into_iter().chain(list(&through_terminal(&mixed))) {
            assert_eq!(stdout.lines().count(), expected.lines().count(), "{stderr}");
            assert!(stderr.contains("bytes of text") && !stderr.contains("at offset"), "{stderr}");
        }
    }
}

#[test]
fn lost_bytes_are_explained() {
    let file = topics();
    let (before, after) = file.split_at(records(&file)[20] + 30);
    let mut cases = vec![([before, SUMMARY, after].concat(), "2>/dev/null")];
    for file in [file, pcapng()] {
        let lines = String::from_utf8_lossy(&file).replace("\r\n", "\n").replace('\r', "\n");
        let windows = format!("\u{feff}{}", lines.replace('\n', "\r\n"));
        cases.push((windows.encode_utf16().flat_map(u16::to_le_bytes).collect(), "PowerShell"));
        cases.push((lines.into_bytes(), "PowerShell"));
    }
    for (bytes, advice) in cases {
        for (_, stderr) in list(&bytes) {
            assert!(stderr.contains(advice), "{stderr}");
        }
    }
}
