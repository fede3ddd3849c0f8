//! Status 0 means that nothing was left out.

use std::{fs, io::Write, path::Path};

use crate::support::{
    capture_builder::lines,
    program::{Run, kafscope},
    random::Random,
};

const SLOW_CONSUMER: &str = "samples/slow-consumer.pcap.zst";

/// A Fetch response whose batch of 150 records decompresses to more than the limit.
const LARGE_BATCH: &str = "tests/data/large-batch.pcap.gz";

fn gzip(content: &[u8]) -> Vec<u8> {
    let mut encoder = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
    encoder.write_all(content).unwrap();
    encoder.finish().unwrap()
}

fn tar(directory: &Path) -> Vec<u8> {
    let mut archive = tar::Builder::new(Vec::new());
    archive.append_dir_all(".", directory).unwrap();
    archive.into_inner().unwrap()
}

fn run(line: &str) -> Run {
    kafscope(&Vec::from_iter(line.split(' ')), "")
}

#[test]
#[ignore = "slow"]
fn only_a_skipped_capture_changes_the_status() {
    let snoop = b"snoop\0\0\0\0\0\0\x02\0\0\0\x04".to_vec();
    let broken = b"\x1f\x8b\x08\0\0\0\0\0\0\x03\xff\xff\xff\xff".to_vec();
    // Each file, and whether it may be a capture.
    let files = [
        ("notes.txt", b"taken on broker 1".to_vec(), false),
        ("empty.pcap", Vec::new(), false),
        ("server.log.gz", gzip(&b"INFO started\n".repeat(100)), false),
        ("server.log.2.gz", broken.clone(), false),
        ("solaris.log", snoop.clone(), true),
        ("solaris.gz", gzip(&snoop), true),
        ("broker2.pcap.gz", broken, true),
    ];
    let mut random = Random(7);
    for first in &files {
        let directory = tempfile::tempdir().unwrap();
        fs::copy("samples/topics.pcap", directory.path().join("broker1.pcap")).unwrap();
        let chosen = [first, &files[random.below(4)]];
        for (name, content, _) in chosen {
            fs::write(directory.path().join(name), content).unwrap();
        }
        let status = if first.2 { 2 } else { 0 };
        let path = directory.path().to_str().unwrap();
        for listed in
            [kafscope(&["list", path], ""), kafscope(&["list", "-"], tar(directory.path()))]
        {
            assert_eq!((listed.status, listed.stdout.lines().count()), (status, 25), "{}", first.0);
        }
        let output = directory.path().join("out.csv");
        assert_eq!(kafscope(&["export", path, "-o", output.to_str().unwrap()], "").status, status);
        assert_eq!(output.exists(), !first.2);
    }
}

#[test]
fn check_fails_if_its_period_or_topic_has_no_traffic() {
    for (selection, status) in [
        ("--since 14:05", 1),
        ("--until 03:00", 1),
        ("--topic order", 1),
        ("--topic orders11 --since 14:05", 1),
        ("--filter latency_ms>99999", 0),
        ("--filter latency_ms>99999 --since 12:05", 0),
        ("--filter latency_ms>99999 --topic orders11", 0),
    ] {
        let checked = run(&format!("check {SLOW_CONSUMER} --fail-on error {selection}"));
        assert_eq!(checked.status, status, "{selection}: {}", checked.stderr);
    }
}

#[test]
#[ignore = "slow"]
fn records_beyond_the_limit_on_decompression_give_status_2_and_no_file() {
    let keys = run(&format!("records {LARGE_BATCH} --columns key --json"));
    assert!(keys.status == 2 && keys.stdout.lines().count() > 100, "{}", keys.stderr);
    assert_eq!(
        lines(&run(&format!("records {LARGE_BATCH} --columns key --json --limit 3"))).len(),
        3
    );
    let directory = tempfile::tempdir().unwrap();
    let path = directory.path().join("out.parquet");
    let written = run(&format!("records {LARGE_BATCH} --columns key --parquet {}", path.display()));
    assert!(written.status == 2 && !path.exists(), "{}", written.stderr);
    assert_eq!(run(&format!("list {LARGE_BATCH}")).status, 0);
}
