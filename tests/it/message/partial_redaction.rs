//! Partly captured messages: a gap excuses only what fits in it, and a redacted copy invents nothing.

use std::ops::Range;

use kafscope::internals::{records::Codec, schema::Direction};
use serde_json::{Value as Json, json};

use crate::support::{
    batch_builder::{Batch, CODECS, compress, message},
    capture_builder::lines,
    payload::{encoded, hex},
    planted_secrets::{connected, export, framed},
    program::kafscope,
    raised::raised,
    random::Random,
    sweep::{self, property},
    tui_shop::orders,
};

/// A batch in every codec, and legacy messages.
fn entries() -> Vec<Vec<u8>> {
    let legacy = message(0, 0, Some(1), Some(b"order-1"), Some(b"a widget in blue"));
    let wrapped = message(0, 1, Some(1), None, Some(&compress(Codec::Gzip, &legacy)));
    let compressed = CODECS.map(|codec| orders(0, 0..4).compressed(codec).bytes());
    [orders(0, 0..4).bytes(), legacy, wrapped].into_iter().chain(compressed).collect()
}

fn fetched(partitions: &Json, version: i16) -> Vec<u8> {
    encoded(
        "FetchResponse",
        version,
        &json!({"Responses": [{"Topic": "t", "Partitions": partitions}]}),
    )
}

/// A capture with one Fetch response for each list of gaps, which are ranges of `body`.
fn with_gaps(version: i16, body: &[u8], cases: impl Iterator<Item = Vec<Range<usize>>>) -> Vec<u8> {
    let mut traffic = connected();
    for (id, gaps) in (2_i32..).zip(cases) {
        traffic.ask(1, "app", ("Fetch", version), &json!({}));
        let frame = framed(&[&id.to_be_bytes(), if version >= 12 { b"\0" } else { b"" }, body]);
        let (header_len, mut sent) = (frame.len() - body.len(), 0);
        for gap in gaps {
            traffic.send(1, Direction::Response, &frame[sent..header_len + gap.start]);
            traffic.lose(1, Direction::Response, gap.len() as u32);
            sent = header_len + gap.end;
        }
        traffic.send(1, Direction::Response, &frame[sent..]);
    }
    traffic.exchange(1, "app", ("ListGroups", 0), &json!({}), &json!({}));
    traffic.file()
}

fn rows(capture: &[u8]) -> Vec<Json> {
    lines(&kafscope(&["list", "-", "--json", "--columns=n,api,records,errors,status"], capture))
}

fn assert_valid_before_and_after(original: &[u8]) {
    let (redacted, stderr) = export(original, "pcap", &["--redact"]);
    for capture in [original, &redacted] {
        let findings = raised(capture);
        assert!(findings.iter().all(|it| it[0] != "error" && it[1] != "malformed"), "{findings:?}");
    }
    assert!(!stderr.contains("warning"), "{stderr}");
    assert_eq!(rows(&redacted), rows(original));
}

fn a_valid_response_with_any_gaps_is_not_malformed_before_or_after_redaction(n_rounds: usize) {
    let mut random = Random(11);
    for entry in entries() {
        let full = [&entry[..], &entry[..entry.len() - 9]].concat();
        let partitions = json!([{"AbortedTransactions": [{}, {}], "Records": hex(&entry)}, {"Records": hex(&full)}]);
        for version in [4, 12] {
            let body = fetched(&partitions, version);
            let starts = sweep::sample(Vec::from_iter(0..body.len()), n_rounds, &mut random);
            let cases = starts.into_iter().map(|mut at| {
                let mut gaps = Vec::new();
                while at < body.len() {
                    let longest = [2, 40, body.len()][random.below(3)];
                    let end = body.len().min(at + 1 + random.below(longest));
                    gaps.push(at..end);
                    at = end + 1 + random.below(200);
                }
                gaps
            });
            assert_valid_before_and_after(&with_gaps(version, &body, cases));
        }
    }
}

property!(a_valid_response_with_any_gaps_is_not_malformed_before_or_after_redaction, quick: 2, slow: 150);

#[test]
#[ignore = "slow"]
fn a_valid_request_cut_anywhere_is_not_malformed_before_or_after_redaction() {
    for entry in entries() {
        let version = if entry[16] == 2 { 9 } else { 2 };
        let topics = json!([{"Name": "orders", "PartitionData": [{"Records": hex(&entry)}]}]);
        let mut request = json!({"Acks": 1, "TopicData": topics});
        if version == 9 {
            request["TransactionalId"] = "t".repeat(60).into();
        }
        let (mut traffic, client) = (connected(), "checkout-7f9c");
        for n_cut in 1..encoded("ProduceRequest", version, &request).len() + client.len() {
            traffic.n_cut = n_cut;
            traffic.exchange(1, client, ("Produce", version), &request, &json!({}));
        }
        assert_valid_before_and_after(&traffic.file());
    }
}

#[test]
#[ignore = "slow"]
fn records_that_are_misread_as_an_array_are_removed_wherever_the_gap_starts() {
    for entry in entries() {
        for (n_later, is_malformed) in [(0, true), (20_000, false)] {
            let partitions = json!([{"Records": hex(&entry)}, {"Records": "01".repeat(n_later)}]);
            let body = fetched(&partitions, 4);
            // AbortedTransactions is omitted, so the size of the records is read as its count.
            let body = [&body[..37], &body[41..]].concat();
            let array_end = 41 + 16 * entry.len();
            let starts =
                (41..41 + entry.len()).step_by(sweep::step(5)).chain(array_end..array_end + 4);
            let gaps =
                starts.filter(|&at| at < body.len()).map(|at| Vec::from_iter(Some(at..body.len())));
            let original = with_gaps(4, &body, gaps);
            let listed = kafscope(&["list", "-"], &original).stdout;
            assert_eq!(listed.contains("malformed, bytes missing"), is_malformed, "{listed}");
            let (redacted, stderr) = export(&original, "pcap", &["--redact"]);
            assert!(is_malformed || stderr.contains("could not verify"), "{stderr}");
            for piece in entry[16..]
                .as_chunks::<8>()
                .0
                .iter()
                .filter(|it| !it.contains(&0) && !it.contains(&0xff))
            {
                assert!(!redacted.windows(8).any(|bytes| bytes == piece), "{piece:x?}");
            }
        }
    }
}

#[test]
#[ignore = "slow"]
fn a_message_that_the_end_of_the_capture_cuts_gains_no_gap() {
    let body = fetched(&json!([{"AbortedTransactions": [{}, {}, {}]}]), 4);
    let frame = framed(&[b"\0\0\0\x02", &body]);
    for len in [18, 35, 90] {
        let mut traffic = connected();
        traffic.ask(1, "app", ("Fetch", 4), &json!({}));
        traffic.send(1, Direction::Response, &frame[..len]);
        assert_valid_before_and_after(&traffic.file());
    }
}

#[test]
#[ignore = "slow"]
fn a_warning_that_becomes_a_note_is_named() {
    let capture = include_bytes!("../../data/checks/dropped-records.pcap.zst");
    let (_, stderr) = export(capture, "pcap", &["--redact"]);
    assert!(stderr.contains("only as a note: [produce-failures] topic orders"), "{stderr}");
}

#[test]
fn the_gap_in_a_large_redacted_message_is_not_shown_as_zeros() {
    let batch = Batch::new(0, 0).record(0, None, Some(&vec![b'a'; 5_000_000]), &[]);
    let (entry, mut body) = (batch.bytes(), fetched(&json!([{"Records": ""}]), 4));
    body.truncate(body.len() - 4);
    body.extend(framed(&[&entry]));
    let capture = with_gaps(4, &body, [Vec::from_iter(Some(200..body.len()))].into_iter());
    let page = String::from_utf8(export(&capture, "markdown", &["--redact"]).0).unwrap();
    assert!(page.len() < 100_000 && page.contains("-- -- --"), "{}", page.len());
}

#[test]
fn a_count_of_tagged_fields_must_fit_despite_a_gap() {
    for (count, is_malformed) in [(10, false), (11, true)] {
        let mut body = fetched(&json!([]), 12);
        body.pop();
        body.push(count);
        let gap = body.len()..body.len() + 20;
        body.resize(gap.end, 0);
        let capture = with_gaps(12, &body, [Vec::from_iter(Some(gap))].into_iter());
        assert_eq!(raised(&capture).iter().any(|it| it[1] == "malformed"), is_malformed);
    }
}
