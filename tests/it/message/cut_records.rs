//! What follows a gap in records is masked. The start of a cut record is masked only if it has a secret.

use std::ops::Range;

use kafscope::internals::{
    encode::request_frame,
    records::Codec,
    schema::{ApiKey, Catalogue, Direction},
};
use serde_json::json;

use crate::support::{
    batch_builder::Batch,
    capture_builder::Traffic,
    payload::{encoded, hex},
    planted_secrets::{MARKER, connected, leaks},
    program::kafscope,
    random::Random,
    tui_tree::Tui,
};

fn produce(partition: i32, batch: &Batch) -> Vec<u8> {
    let partitions = json!([{"Index": partition, "Records": hex(&batch.bytes())}]);
    let values = json!({"Acks": 0, "TopicData": [{"Name": "any", "PartitionData": partitions}]});
    let body = encoded("ProduceRequest", 7, &values);
    request_frame(Catalogue::current(), ApiKey(0), 7, 100, Some("app"), &body)
}

/// A capture of a request of which the bytes `lost` were not captured.
fn without(frame: &[u8], lost: Range<usize>) -> Traffic {
    let mut traffic = connected();
    traffic.send(1, Direction::Request, &frame[..lost.start]);
    traffic.lose(1, Direction::Request, lost.len() as u32);
    traffic.send(1, Direction::Request, &frame[lost.end..]);
    traffic.exchange(1, "app", ("ApiVersions", 0), &json!({}), &json!({}));
    traffic
}

fn shown_without(frame: &[u8], lost: Range<usize>) -> String {
    without(frame, lost).run(&["show", "--filter", "n == 2", "--json"]).stdout
}

#[test]
fn the_bytes_after_a_gap_are_masked_and_those_before_it_are_not() {
    let mut random = Random(6);
    for partition in [0, 3, 0, 17] {
        let (key, filler) = (random.word(), "f".repeat(100 + random.below(200)));
        let value = format!("first-part{filler}{MARKER}");
        let batch = Batch::new(0, 0)
            .record(0, Some(key.as_bytes()), Some(value.as_bytes()), &[])
            .record(1, None, Some(b"next-record"), &[]);
        let frame = produce(partition, &batch);
        let from = memchr::memmem::find(&frame, b"ffff").unwrap() + random.below(40);
        let shown = shown_without(&frame, from..from + 1 + random.below(50));
        assert!(!leaks(&shown), "{shown}");
        assert!(
            shown.contains(&hex(b"first-part")) && shown.contains(&hex(b"next-record")),
            "{shown}"
        );
    }
}

#[test]
fn a_message_without_records_keeps_the_bytes_after_a_gap() {
    let values = json!({"GroupsNames": ["first-group-name", MARKER]});
    let body = encoded("DeleteGroupsRequest", 1, &values);
    let frame = request_frame(Catalogue::current(), ApiKey(42), 1, 100, Some("app"), &body);
    let from = memchr::memmem::find(&frame, b"first").unwrap() - 4;
    let shown =
        without(&frame, from..from + 10).run(&["show", "--filter", "n == 2", "--wide"]).stdout;
    assert!(leaks(&shown) && !shown.contains("**"), "{shown}");
}

#[test]
fn a_paste_masks_what_follows_a_gap_in_a_message_that_can_hold_records() {
    let value = "f".repeat(100) + MARKER;
    let batch = Batch::new(0, 0).record(0, None, Some(value.as_bytes()), &[]);
    let body = encoded("DeleteGroupsRequest", 1, &json!({"GroupsNames": [value]}));
    let deletion = request_frame(Catalogue::current(), ApiKey(42), 1, 100, Some("app"), &body);
    for (frame, is_masked) in [(produce(3, &batch), true), (deletion, false)] {
        let from = memchr::memmem::find(&frame, b"ffff").unwrap() + 10;
        let pieces = [&frame[..from], &frame[from + 20..from + 40], &frame[from + 60..]];
        let paste = pieces.map(hex).join("\n...\n");
        let shown = |flag| kafscope(&["decode", "-", "--json", flag], &paste).stdout;
        assert_eq!(!leaks(shown("--tree")), is_masked, "{paste}");
        assert!(leaks(shown("--show-secrets")), "{paste}");
    }
}

#[test]
#[ignore = "slow"]
fn a_paste_masks_what_follows_a_gap_that_takes_the_start_of_a_message() {
    let value = "f".repeat(100) + MARKER;
    let frame = produce(3, &Batch::new(0, 0).record(0, None, Some(value.as_bytes()), &[]));
    let whole = request_frame(Catalogue::current(), ApiKey::API_VERSIONS, 0, 99, Some("app"), &[]);
    let rest = hex(&frame[memchr::memmem::find(&frame, b"ffff").unwrap()..]);
    for before in [&[][..], &whole, &frame[..3], &[&whole, &frame[..3]].concat()] {
        let paste = format!("{}\n...\n{rest}\n", hex(before));
        for flag in ["--json", "--wide"] {
            let run = kafscope(&["decode", "-", flag], &paste);
            assert!(!leaks(run.stdout + &run.stderr), "{paste}");
        }
        assert!(
            leaks(kafscope(&["decode", "-", "--json", "--show-secrets"], &paste).stdout),
            "{paste}"
        );
    }
}

#[test]
fn a_cut_status_record_loses_only_its_trace() {
    let status = json!({"state": "FAILED", "trace": format!("\"{MARKER}\""), "worker_id": "w1:8083", "generation": 7});
    let value = status.to_string();
    let batch = Batch::new(0, 0).record(0, Some(b"status-task-cdc-0"), Some(value.as_bytes()), &[]);
    let frame = produce(2, &batch);
    let at = |text: &str| memchr::memmem::find(&frame, text.as_bytes()).unwrap();
    for (from, readable) in [(at(MARKER) + 12, "FAILED"), (at("generation"), "w1:8083")] {
        let mut traffic = connected();
        traffic.n_cut = frame.len() - from;
        traffic.send(1, Direction::Request, &frame);
        let pasted = kafscope(&["decode", "-", "--only", "grid"], hex(&frame[..from])).stdout;
        for grid in [traffic.run(&["show", "--filter", "n == 2", "--only", "grid"]).stdout, pasted]
        {
            let text = String::from_iter(grid.lines().filter_map(|line| line.split('|').nth(1)));
            assert!(text.contains(readable) && !leaks(&text), "{grid}");
        }
    }
}

#[test]
fn a_search_says_that_it_skipped_masked_bytes_and_finds_them_once_shown() {
    let value = "f".repeat(100) + MARKER;
    let frame = produce(3, &Batch::new(0, 0).record(0, None, Some(value.as_bytes()), &[]));
    let from = memchr::memmem::find(&frame, b"ffff").unwrap();
    let mut tui = Tui::open(&without(&frame, from..from + 20), 160, 40);
    let screen = tui.press("/ Z q X j <enter>").text();
    assert!(screen.contains("masked bytes were skipped"), "{screen}");
    let screen = tui.press("s n").text();
    assert!(screen.contains("1 of 4 here"), "{screen}");
    let screen = Tui::open(&connected(), 160, 40).press("/ Z q X j <enter>").text();
    assert!(!screen.contains("skipped"), "{screen}");
}

#[test]
fn a_cut_compressed_batch_is_masked_only_if_its_start_has_a_secret() {
    let mut random = Random(7);
    for (key, is_masked) in [("connector-cdc", true), ("order-17", false)] {
        let configs = json!({"a.password": MARKER, "b": hex(&random.bytes(600))});
        let value = json!({"properties": configs}).to_string();
        let batch = Batch::new(0, 0).record(0, Some(key.as_bytes()), Some(value.as_bytes()), &[]);
        let batch = batch.compressed(Codec::Gzip);
        let frame = produce(0, &batch);
        let shown = shown_without(&frame, frame.len() - 20 - random.below(200)..frame.len());
        assert_eq!(!shown.contains(&hex(&batch.records[12..32])), is_masked, "{key}: {shown}");
    }
}
