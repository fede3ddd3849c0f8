//! Captures that are compressed with xz, bzip2 or lz4, or packed in zip and tar archives.

use std::{fs, io::Read, process::Command};

use kafscope::internals::capture::Capture;

use crate::support::{
    program::{Run, kafscope},
    random::Random,
};

const DIR: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/data/archives");
const PLAIN: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/samples/topics.pcap");

const COMPRESSED: [&str; 3] = ["topics.pcap.xz", "topics.pcap.bz2", "topics.pcap.lz4"];
const ARCHIVES: [&str; 6] = [
    "parts.tar.gz",
    "parts.tar.xz",
    "parts.zip",
    "parts-bzip2.zip",
    "parts-streamed.zip",
    "nested.zip",
];

fn path(name: &str) -> String {
    format!("{DIR}/{name}")
}

fn fixture(name: &str) -> Vec<u8> {
    fs::read(path(name)).unwrap()
}

fn plain_tar() -> Vec<u8> {
    let mut tar = Vec::new();
    flate2::read::GzDecoder::new(&fixture("parts.tar.gz")[..]).read_to_end(&mut tar).unwrap();
    tar
}

/// Lists `bytes` as a file called `input`.
fn list(bytes: &[u8]) -> Run {
    let dir = tempfile::tempdir().unwrap();
    let file = dir.path().join("input");
    fs::write(&file, bytes).unwrap();
    kafscope(&["list", file.to_str().unwrap()], "")
}

#[track_caller]
fn assert_reports(run: &Run, status: i32, text: &str) {
    assert!(run.stderr.contains(text), "expected {text}: {}", run.stderr);
    assert_eq!(run.status, status, "{}", run.stderr);
}

#[test]
#[ignore = "slow"]
fn every_format_lists_like_the_plain_capture() {
    let expected = kafscope(&["list", PLAIN], "").stdout;
    assert_eq!(expected.lines().count(), 25);
    for name in COMPRESSED.into_iter().chain(ARCHIVES) {
        let from_pipe = kafscope(&["list", "-", "--sort", "n"], fixture(name));
        for run in [kafscope(&[&path(name)], ""), from_pipe] {
            assert_eq!((run.status, &run.stdout), (0, &expected), "{name}: {}", run.stderr);
            if ARCHIVES.contains(&name) {
                assert_reports(&run, 0, "skipped 2 files that are not packet captures")
            } else {
                assert_eq!(run.stderr, "")
            }
        }
    }
    assert_eq!(list(&plain_tar()).stdout, expected);
    assert_eq!(list(&zstd::encode_all(&plain_tar()[..], 0).unwrap()).stdout, expected);
}

#[test]
fn zeros_after_the_last_member_are_padding() {
    let (expected, mut random) = (kafscope(&["list", PLAIN], "").stdout, Random(1));
    let zstd = zstd::encode_all(&plain_tar()[..], 1).unwrap();
    for file in COMPRESSED.into_iter().chain(["parts.tar.gz"]).map(fixture).chain([zstd]) {
        for n_zeros in [1, 2 + random.below(10_240)] {
            let run = list(&[file.clone(), vec![0; n_zeros]].concat());
            assert_eq!((run.status, &run.stdout), (0, &expected), "{n_zeros}: {}", run.stderr);
        }
        let run = list(&[&file, &[0; 512][..], b"the remains of another file"].concat());
        let is_reported = ["is corrupt", "cannot be read"].iter().any(|it| run.stderr.contains(it));
        assert!(is_reported, "{}", run.stderr);
    }
}

#[test]
fn every_command_reads_an_archive() {
    let zip = path("parts.zip");
    for args in [&["show", "20"][..], &["stats"], &["check"], &["export", "--format", "csv"]] {
        let run = |input: &str| kafscope(&[&[args[0], input], &args[1..]].concat(), "");
        let (plain, packed) = (run(PLAIN), run(&zip));
        assert!(!plain.stdout.is_empty());
        assert_eq!((packed.status, packed.stdout), (plain.status, plain.stdout), "{args:?}");
    }
    let shown = kafscope(&["show", &zip, "1", "--provenance"], "").stdout;
    assert!(shown.contains("parts.zip:b.pcap"), "{shown}");
    assert_reports(&kafscope(&["list", "--follow", &zip], ""), 2, "cannot be followed");
}

#[test]
fn explains_inputs_without_a_readable_capture() {
    let none = "input: no packet captures found (2 files of other types)";
    assert_reports(&list(&fixture("no-capture.zip")), 2, none);
    assert_reports(&list(&fixture("encrypted.zip")), 2, "input:b.pcap is encrypted");
    let png = "input is not a packet capture (it looks like a PNG image)";
    assert_reports(&list(b"\x89PNG\r\n\x1a\n\0\0\0\rIHDR"), 2, png);
}

#[test]
fn an_unreadable_archive_in_a_directory_is_skipped_with_status_2() {
    let dir = tempfile::tempdir().unwrap();
    for name in ["no-capture.zip", "encrypted.zip", "parts.tar.xz"] {
        fs::write(dir.path().join(name), fixture(name)).unwrap();
    }
    let run = kafscope(&["list", dir.path().to_str().unwrap()], "");
    assert_eq!(run.status, 2);
    assert!(run.stderr.contains("encrypted.zip:b.pcap is encrypted"), "{}", run.stderr);
    assert_eq!(run.stdout.lines().count(), 25);
}

#[test]
fn truncation_is_reported_and_earlier_exchanges_are_kept() {
    let cut = |name: &str, n_missing: usize| {
        let bytes = fixture(name);
        list(&bytes[..bytes.len() - n_missing])
    };
    for (run, cause) in [
        (cut("topics.pcap.xz", 300), "the xz stream is truncated"),
        (cut("topics.pcap.xz", 1), "the xz stream is truncated"),
        (cut("topics.pcap.bz2", 300), "the bzip2 stream is truncated"),
        (cut("topics.pcap.lz4", 300), "the lz4 stream is truncated"),
        // Only the end mark and checksum are missing.
        (cut("topics.pcap.lz4", 8), "the lz4 stream is truncated"),
        (cut("parts.tar.gz", 400), "the gzip stream is truncated; "),
        (cut("parts.zip", 700), "input:b.pcap"),
        (cut("parts-streamed.zip", 700), "the zip archive is truncated"),
        (list(&plain_tar()[..9000]), "the tar archive is truncated; "),
    ] {
        assert_reports(&run, 0, cause);
        assert!(run.stdout.lines().count() > 5, "{cause}: {}", run.stdout);
    }
}

#[test]
fn corruption_is_reported() {
    let mut zip = fixture("parts.zip");
    let last_entry = zip.windows(4).rposition(|bytes| bytes == b"PK\x01\x02").unwrap();
    zip[last_entry + 16] ^= 1;
    let run = list(&zip);
    assert_reports(&run, 0, "the zip member is corrupt (CRC-32 is");
    assert_reports(&run, 0, "input:b.pcap");
    let mut tar = plain_tar();
    tar[1024] ^= 1;
    assert_reports(&list(&tar), 2, "input at offset 1024: invalid tar header");
    for name in COMPRESSED {
        let mut bytes = fixture(name);
        let at = bytes.len() - 300;
        bytes[at] ^= 0x55;
        assert_reports(&list(&bytes), 0, "stream is corrupt");
    }
}

#[test]
#[ignore = "slow"]
fn damaged_inputs_open_or_fail_without_a_panic() {
    let mut n_opened = 0;
    for bytes in ["parts.zip", "parts-streamed.zip", "parts.tar.gz"].map(fixture) {
        for at in (0..bytes.len()).step_by(61) {
            let mut flipped = bytes.clone();
            flipped[at] ^= 0xff;
            for input in [flipped, bytes[..at].to_vec()] {
                n_opened += usize::from(Capture::from_bytes(vec![input]).is_ok());
            }
        }
    }
    assert!(n_opened > 100, "{n_opened}");
}

#[test]
fn the_spool_limit_applies() {
    for name in ["topics.pcap.xz", "parts.tar.gz", "parts.zip"] {
        let output = Command::new(env!("CARGO_BIN_EXE_kafscope"))
            .args(["list", &path(name)])
            .env("KAFSCOPE_MAX_SPOOL_BYTES", "8K")
            .output()
            .unwrap();
        let stderr = String::from_utf8(output.stderr).unwrap();
        assert_eq!(output.status.code(), Some(2), "{name}: {stderr}");
        assert!(stderr.contains("more than 8 KiB of temporary files"), "{name}: {stderr}");
    }
}
