//! Partially captured messages: uncaptured bytes are shown as missing and never decoded.

use std::ops::Range;

use kafscope::internals::{
    decode::{Framing, request, response, sasl_token},
    encode::{body, response_frame},
    event::Role,
    model::Truncation,
    render::{Palette, fitted_grid},
    schema::{ApiKey, Catalogue, Direction},
    session::{Capture, Options, SchemaSummariser, Session},
    tree::{Builder, Tree},
    tui::{Effect, SessionSource},
    wire::BufferId,
};
use serde_json::{Value as Json, json};

use crate::support::{
    audit::Audit,
    capture_builder::Traffic,
    program::kafscope,
    tui_session::{self},
    vectors::unhex,
};

/// A DeleteGroups 2 request with three groups, and two gaps inside their names.
fn message() -> (Vec<u8>, [Range<usize>; 2]) {
    let hex = "0000001d 002a 0002 00000007 0002 6d65 00 04 03 6161 06 6262626262 03 6363 00 0000";
    (unhex(&hex.replace(' ', "")), [21..24, 27..30])
}

fn lost(tree: &Tree) -> Vec<Range<usize>> {
    tree.nodes()
        .filter(|&id| tree.node(id).is_some_and(|node| node.role == Role::NotCaptured))
        .map(|id| tree.span(id).at..tree.span(id).end())
        .collect()
}

#[test]
fn every_gap_is_marked_as_not_captured() {
    let (bytes, holes) = message();
    let framing = Framing::Cut { holes: &holes };
    let catalogue = Catalogue::current();
    let mut audit = Audit::new(bytes.len());
    request(catalogue, framing, &bytes, &mut audit);
    // A gap is a fault of the capture, so the session reports it and the decoder does not.
    assert_eq!(audit.finish(), []);
    let (tree, _) = Builder::build(bytes, |bytes, sink| request(catalogue, framing, bytes, sink));
    assert_eq!(lost(&tree), holes);
    for at in 0..33 {
        let is_lost = holes.iter().any(|gap| gap.contains(&at));
        assert_eq!(tree.gap_at(BufferId::FRAME, at).is_some(), is_lost, "{at}");
    }
    let mut text = String::new();
    fitted_grid(&mut text, &tree, Truncation::Wide, Palette::Plain).unwrap();
    assert_eq!(text.matches("--").count(), 6, "{text}");
}

#[test]
fn gaps_are_marked_in_sasl_tokens_and_unmatched_responses() {
    let holes = [6..8, 9..11];
    let framing = Framing::Cut { holes: &holes };
    let bytes = unhex("0000000800616c6963650070");
    let (tree, ()) = Builder::build(bytes, |bytes, sink| sasl_token(framing, bytes, sink));
    assert_eq!(lost(&tree), holes);
    let bytes = vec![0; 12];
    let (tree, _) = Builder::build(bytes, |bytes, sink| {
        response(Catalogue::current(), framing, bytes, ApiKey::UNKNOWN, -1, sink)
    });
    assert_eq!(lost(&tree), holes);
}

#[test]
fn long_gap_takes_one_line() {
    let mut bytes = message().0;
    bytes.resize(1 << 20, 0);
    let gap = 33..bytes.len();
    let framing = Framing::Cut { holes: std::slice::from_ref(&gap) };
    let (tree, _) =
        Builder::build(bytes, |bytes, sink| request(Catalogue::current(), framing, bytes, sink));
    let mut text = String::new();
    fitted_grid(&mut text, &tree, Truncation::Wide, Palette::Plain).unwrap();
    assert!(text.lines().count() < 8, "{text}");
    assert!(text.contains("00030  1048528 bytes were not captured"), "{text}");
}

/// A sample with the request packet of exchange `n` removed and its response packet truncated to
/// 100 bytes.
fn without_request(n: usize) -> Vec<u8> {
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/samples/topics.pcap");
    let capture = std::fs::read(path).unwrap();
    let run = kafscope(&["list", "--json", "-"], &capture);
    let line: Json = serde_json::from_str(run.stdout.lines().nth(n - 1).unwrap()).unwrap();
    let packet = |side: &str| line[side]["packet"].as_u64().unwrap();
    let (request, response) = (packet("request"), packet("response"));
    let mut out = capture[..24].to_vec();
    let mut at = 24;
    let mut number = 0;
    while at < capture.len() {
        let word = |at: usize| u32::from_le_bytes(capture[at..at + 4].try_into().unwrap());
        let len = word(at + 8) as usize;
        number += 1;
        let kept = if number == response { 100 } else { len };
        if number != request {
            out.extend(&capture[at..at + 8]);
            out.extend((kept as u32).to_le_bytes());
            out.extend(&capture[at + 12..at + 16 + kept]);
        }
        at += 16 + len;
    }
    out
}

#[test]
fn truncated_response_without_a_request_is_not_guessed() {
    let capture = without_request(10);
    let run = kafscope(&["list", "--json", "-"], &capture);
    let orphans: Vec<Json> = run
        .stdout
        .lines()
        .map(|line| serde_json::from_str(line).unwrap())
        .filter(|line: &Json| line["request"].is_null())
        .collect();
    let [orphan] = orphans.as_slice() else {
        panic!("{}", run.stdout);
    };
    let n = orphan["n"].to_string();
    let run = kafscope(&["show", "--json", "-", &n], &capture);
    let shown: Json = serde_json::from_str(run.stdout.lines().next().expect("a line")).unwrap();
    assert_eq!(shown["api"], Json::Null);
    assert_eq!(shown["api_key"], Json::Null);
    let codes: Vec<&Json> =
        shown["problems"].as_array().unwrap().iter().map(|problem| &problem["code"]).collect();
    assert_eq!(codes, [&json!("orphan"), &json!("gap")]);
}

/// A Fetch response with three batches of four records (or three legacy messages), followed by a
/// partition with an error.
fn fetched(version: i16, magic: i8) -> Vec<u8> {
    let batch = |base: i64| {
        let n_records = if magic == 2 { 4 } else { 1 };
        let records = vec![json!({"value": "61".repeat(20)}); n_records];
        json!({"magic": magic, "base_offset": base, "records": records})
    };
    fetch_response(version, &json!([batch(0), batch(4), batch(8)]))
}

fn fetch_response(version: i16, batches: &Json) -> Vec<u8> {
    let values = json!({"Responses": [
        {"Topic": "orders", "Partitions": [{"Records": batches}]},
        {"Topic": "payments", "Partitions": [{"PartitionIndex": 1, "ErrorCode": 6}]}]});
    let catalogue = Catalogue::current();
    let plan = catalogue.api_plan(ApiKey::FETCH, Direction::Response, version);
    let values = body(plan.unwrap(), &values).unwrap();
    response_frame(catalogue, ApiKey::FETCH, version, 1, &values)
}

/// Decodes a Fetch response after overwriting its gaps with garbage.
fn decode_with_gaps(frame: &[u8], version: i16, holes: &[Range<usize>]) -> Tree {
    let mut bytes = frame.to_vec();
    holes.iter().for_each(|gap| bytes[gap.clone()].fill(0xff));
    let (catalogue, framing) = (Catalogue::current(), Framing::Cut { holes });
    let mut audit = Audit::new(bytes.len());
    response(catalogue, framing, &bytes, ApiKey::FETCH, version, &mut audit);
    assert_eq!(audit.finish(), [], "{holes:?}");
    let (tree, _) = Builder::build(bytes, |bytes, sink| {
        response(catalogue, framing, bytes, ApiKey::FETCH, version, sink)
    });
    tree
}

/// Names and byte ranges of the nodes with the wanted roles.
fn node_spans(tree: &Tree, is_wanted: impl Fn(Role) -> bool) -> Vec<(&'static str, Range<usize>)> {
    let nodes = tree.nodes().map(|id| (tree.node(id).unwrap(), tree.span(id)));
    nodes
        .filter(|(node, _)| is_wanted(node.role))
        .map(|(node, span)| (node.name, span.at..span.end()))
        .collect()
}

#[test]
#[ignore = "slow"]
fn gap_in_records_loses_only_the_entries_it_overlaps() {
    let is_entry = |role| matches!(role, Role::Batch | Role::Message | Role::ErrorCode);
    for (version, magic) in [(0, 0), (3, 1), (11, 2), (12, 2)] {
        let frame = fetched(version, magic);
        let intact = decode_with_gaps(&frame, version, &[]);
        let all = node_spans(&intact, |_| true);
        let entries = node_spans(&intact, |role| matches!(role, Role::Batch | Role::Message));
        for (at, len) in (0..frame.len()).flat_map(|at| [(at, 1), (at, 40)]) {
            let gap = at..frame.len().min(at + len);
            let tree = decode_with_gaps(&frame, version, std::slice::from_ref(&gap));
            assert!(lost(&tree).into_iter().flatten().eq(gap.clone()), "{gap:?}");
            let read =
                node_spans(&tree, |role| !matches!(role, Role::NotCaptured | Role::Undecoded));
            for (name, span) in &read {
                let mut all = all.iter();
                let is_real = all.any(|(real, at)| real == name && at.start == span.start);
                assert!(is_real, "{name} at {span:?}, without {gap:?}");
            }
            if entries[0].1.start <= gap.start && gap.end <= entries[2].1.end {
                for span in node_spans(&intact, is_entry) {
                    let is_hit = span.1.start < gap.end && gap.start < span.1.end;
                    assert!(is_hit || read.contains(&span), "{span:?}, without {gap:?}");
                }
            }
        }
    }
}

#[test]
fn batch_inside_a_record_value_is_not_mistaken_for_the_next_batch() {
    let is_batch = |role| role == Role::Batch;
    let inner = fetched(12, 2);
    let (_, span) = &node_spans(&decode_with_gaps(&inner, 12, &[]), is_batch)[2];
    let holder =
        json!({"records": [{"value": crate::support::payload::hex(&inner[span.clone()])}]});
    let plain = json!({"base_offset": 9, "records": [{"value": "61"}]});
    for batches in [json!([holder]), json!([holder, plain])] {
        let frame = fetch_response(12, &batches);
        let real = node_spans(&decode_with_gaps(&frame, 12, &[]), is_batch);
        let at = real[0].1.start;
        let tree = decode_with_gaps(&frame, 12, &[at + 4..at + 14, at + 20..at + 30]);
        assert_eq!(node_spans(&tree, is_batch), real[1..]);
    }
}

#[test]
fn lost_segment_hides_neither_other_records_nor_later_errors() {
    let frame = fetched(12, 2);
    let records = node_spans(&decode_with_gaps(&frame, 12, &[]), |role| role == Role::Record);
    let at = records[5].1.start + 10;
    let mut traffic = Traffic::new();
    traffic.ask(1, "app", ("Fetch", 12), &json!({"MaxWaitMs": 500}));
    traffic.send(1, Direction::Response, &frame[..at]);
    traffic.lose(1, Direction::Response, 9);
    traffic.send(1, Direction::Response, &frame[at + 9..]);
    let row = &traffic.json(&["list"])[0];
    assert_eq!(row["records"], 12);
    assert_eq!(row["topics"], json!(["orders", "payments"]));
    assert_eq!(row["errors"], json!(["NOT_LEADER_OR_FOLLOWER"]));
    let run = kafscope(&["show", "--json", "-", "1"], traffic.file());
    let shown: Json = serde_json::from_str(run.stdout.lines().nth(1).unwrap()).unwrap();
    let batch = &shown["value"]["Responses"][0]["Partitions"][0]["Records"][1];
    assert_eq!(batch["_not_captured"], 9);
    let records = batch["records"].as_array().unwrap().iter();
    let offsets: Vec<&Json> = records.map(|record| &record["offset"]).collect();
    assert_eq!(offsets, [4, 6, 7]);
    let run = kafscope(&["show", "--json", "--tree", "-", "1"], traffic.file());
    assert!(run.stdout.contains(r#""name":"not_captured","type":"bytes","value":null"#));
}

#[test]
fn partially_captured_password_is_masked() {
    let authenticate = b"\0\0\0\x1b\0\x24\0\x01\0\0\0\x02\0\0\0\0\0\x0d\0alice\0ZZZZZZ";
    let token = &authenticate[14..];
    for frame in [authenticate, token] {
        for at in frame.len() - token.len()..frame.len() {
            let gap = at..at + 1;
            let holes = std::slice::from_ref(&gap);
            let (tree, ()) = Builder::build(frame.to_vec(), |bytes, sink| {
                if frame == token {
                    sasl_token(Framing::Cut { holes }, bytes, sink)
                } else {
                    drop(request(Catalogue::current(), Framing::Cut { holes }, bytes, sink))
                }
            });
            let text = crate::support::program::text(&tree);
            assert!(!text.contains('Z') && !text.contains("5a"), "{text}");
        }
    }
}

/// A capture with complete requests and one whose last eight bytes are lost.
fn capture_with_gap() -> Vec<u8> {
    let mut traffic = Traffic::new();
    traffic.exchange(1, "me", ("DeleteGroups", 2), &json!({}), &json!({}));
    traffic.send(1, Direction::Request, &message().0[..25]);
    traffic.lose(1, Direction::Request, 8);
    traffic.exchange(1, "me", ("DeleteGroups", 2), &json!({}), &json!({}));
    traffic.file()
}

#[test]
fn tui_never_shows_copies_or_saves_a_gap_as_zeros() {
    let capture = Capture::from_bytes(vec![capture_with_gap()]).unwrap();
    let session = Session::new(capture, Options::default());
    session.run(&mut SchemaSummariser::new(Catalogue::current()));
    let mut tui =
        tui_session::Session::on(SessionSource::new(&session, Catalogue::current()), 140, 40);
    tui.press("j <enter> G i");
    let screen = tui.screen(140, 40);
    assert!(screen.contains("int32     -"), "{screen}");
    let mut status = screen.lines().rev().take(3);
    assert!(!status.any(|line| line.contains("00 00")), "{screen}");
    assert_eq!(tui.press("y g"), Effect::None);
    assert!(tui.screen(140, 40).contains("only captured fields can be copied"));
    tui.enter("w <ctrl-u>", "cut.bin");
    assert!(tui.screen(140, 40).contains("save as .txt or .html to see which"));
}

#[test]
fn diff_says_that_it_has_not_compared_a_gap() {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("cut.pcap");
    std::fs::write(&path, capture_with_gap()).unwrap();
    for (other, warns) in [("2", true), ("3", false)] {
        let stdout = kafscope(&["diff", path.to_str().unwrap(), "1", other], "").stdout;
        assert_eq!(stdout.contains("not compared: the uncaptured bytes"), warns, "{stdout}");
    }
}
