//! `export --finding`, on the recordings of staged incidents.

use std::fs;

use crate::support::{
    planted_secrets::export,
    program::kafscope,
    raised::{raised, raised_in},
    recording::{DIRECTORY, recordings_of_every_kind},
};

const FIRST: [&str; 2] = ["--finding", "1"];
const FIRST_REDACTED: [&str; 3] = ["--finding", "1", "--redact"];
const POISON: &str = "kafkajs-4.4.0-stuck-consumer-poison.pcap.zst";

fn recording(name: &str) -> Vec<u8> {
    fs::read(format!("{DIRECTORY}/{name}")).unwrap()
}

/// Asserts that the excerpt reports the first finding, and that it has no warning of its own.
fn assert_kept(name: &str, flags: &[&str]) {
    let original = recording(name);
    let (excerpt, stderr) = export(&original, "pcap", flags);
    assert!(!stderr.contains("warning: the export"), "{name}: {stderr}");
    let shown = raised(&excerpt);
    assert!(shown.contains(&raised_in(name)[0]), "{name}: {shown:?}");
}

#[test]
#[ignore = "slow"]
fn the_redacted_excerpt_of_every_recording_keeps_its_finding() {
    for name in recordings_of_every_kind(1) {
        let others = ["healthy", "partitioner-mismatch"];
        if !others.iter().any(|word| name.contains(word)) {
            assert_kept(&name, &FIRST_REDACTED);
        }
    }
}

#[test]
#[ignore = "slow"]
fn original_packets_keep_findings_about_messages_segments_and_connections() {
    for name in [
        "java-4.4.0-partitioner-mismatch.pcap.zst",
        "librdkafka-3.9.2-consumer-lag.pcap.zst",
        "librdkafka-3.9.2-network-stall-zero-window.pcap.zst",
        "java-4.4.0-security-mismatch-plain-to-tls-three-nodes.pcap.zst",
    ] {
        assert_kept(name, &FIRST);
    }
}

#[test]
fn an_excerpt_omits_what_its_finding_does_not_need() {
    let original = recording("java-4.4.0-producer-fenced-three-nodes.pcap.zst");
    let (whole, _) = export(&original, "pcap", &["--redact"]);
    let (excerpt, _) = export(&original, "pcap", &FIRST_REDACTED);
    assert!(excerpt.len() * 2 < whole.len());
}

#[test]
fn a_redacted_excerpt_is_small_although_the_original_packets_need_more() {
    let original = recording("librdkafka-3.9.2-throttled-fetch.pcap.zst");
    let (whole, _) = export(&original, "pcap", &["--redact"]);
    let (excerpt, _) = export(&original, "pcap", &FIRST_REDACTED);
    assert!(excerpt.len() * 10 < whole.len(), "{} of {}", excerpt.len(), whole.len());
}

#[test]
fn a_finding_that_compares_keys_is_lost_and_says_so() {
    let original = recording("java-4.4.0-partitioner-mismatch.pcap.zst");
    let (excerpt, stderr) = export(&original, "pcap", &FIRST_REDACTED);
    assert!(stderr.contains("does not show this finding: [partitioner-mismatch]"));
    assert!(stderr.contains("it compares record keys"), "{stderr}");
    assert_eq!(raised(&excerpt), Vec::<[String; 3]>::new());
}

#[test]
#[ignore = "slow"]
fn a_document_names_the_finding_but_quotes_no_redacted_key() {
    let original = recording(POISON);
    for format in ["html", "markdown"] {
        let text = |flags| String::from_utf8(export(&original, format, flags).0).unwrap();
        let (plain, redacted) = (text(&FIRST[..]), text(&FIRST_REDACTED[..]));
        assert!(plain.contains("stuck-consumer") && plain.contains("has the key"));
        assert!(redacted.contains("stuck-consumer") && !redacted.contains("has the key"));
    }
}

#[test]
fn a_finding_that_cannot_be_selected_is_an_error() {
    let capture = format!("{DIRECTORY}/{POISON}");
    for (args, expected) in [
        (&["--finding", "99"][..], "there is no finding 99"),
        (&["--finding", "0"], "from 1"),
        (&["--finding", "1", "7"], "with exchange numbers"),
        (&["--finding", "1", "--filter", "true"], "--filter"),
    ] {
        let command = ["export", "--format", "csv", &capture];
        let run = kafscope(&[&command, args].concat(), "");
        assert_eq!((run.status, run.stdout.as_str()), (2, ""), "{args:?}");
        assert!(run.stderr.contains(expected), "{}", run.stderr);
    }
}
