//! The Markdown of a finding, and the notice in redacted documents.

use std::{collections::BTreeSet, fs};

use kafscope::internals::schema::Direction;
use serde_json::json;

use crate::support::{
    capture_builder::Traffic,
    export::request,
    planted_secrets::export,
    program::kafscope,
    random::Random,
    recording::{DIRECTORY, Recording, recordings_of_every_kind},
    sweep::{self, property},
};

const MAX_ISSUE_CHARS: usize = 65_536;
const MALFORMED: &str = "samples/malformed.pcap";
const POISON: &str = "kafkajs-4.4.0-stuck-consumer-poison.pcap.zst";
/// The last byte of a request's correlation id.
const CORRELATION_ID_END: usize = 11;
const NOTICE: &str = "This document is redacted.";

fn recording(name: &str) -> Vec<u8> {
    fs::read(format!("{DIRECTORY}/{name}")).unwrap()
}

fn markdown(capture: &[u8], flags: &[&str]) -> String {
    let flags = [&["--finding", "1"], flags].concat();
    String::from_utf8(export(capture, "markdown", &flags).0).unwrap()
}

/// The first line of the first finding of `check`, and its labelled lines.
fn first_finding(capture: &[u8]) -> (String, Vec<(String, String)>) {
    let report = kafscope(&["check", "-"], capture).stdout;
    let mut lines = report.lines().skip_while(|line| !line.ends_with("(#1)"));
    let headline = lines.next().expect(&report).to_owned();
    let details = lines.map_while(|line| line.strip_prefix("  ")?.split_once(':'));
    (headline, details.map(|(label, text)| (label.to_owned(), text.trim().to_owned())).collect())
}

/// Whether Markdown has `text`, apart from escapes and the delimiters of code spans.
fn says(markdown: &str, text: &str) -> bool {
    let bare = |text: &str| text.replace(['\\', '`'], "");
    bare(markdown).contains(&bare(text))
}

fn assert_words_of_check(name: &str) {
    let capture = recording(name);
    let (text, (headline, details)) = (markdown(&capture, &[]), first_finding(&capture));
    assert!(text.chars().count() <= MAX_ISSUE_CHARS, "{name}");
    assert!(text.lines().next().unwrap().contains(&headline), "{name}: {text}");
    for (label, detail) in details {
        let is_same = |line: &str| line.starts_with(&format!("- {label}: ")) && says(line, &detail);
        assert!(text.lines().any(is_same), "{name}: {label}: {detail}\n{text}");
        if let ("see", [exchange, "request" | "response", path]) =
            (label.as_str(), &detail.split(", ").collect::<Vec<_>>()[..])
        {
            let number = exchange.strip_prefix("exchange ").unwrap();
            let (_, section) = text.split_once(&format!("## Exchange {number}: ")).expect(&text);
            assert!(section.contains(&format!("Field: `{path}`")), "{name}: {text}");
            assert!(section.contains("0  1  2  3  4"), "{name}: {text}");
        }
    }
}

#[test]
fn it_starts_with_the_words_of_check_and_shows_the_proving_field() {
    assert_words_of_check(POISON);
}

#[test]
#[ignore = "slow"]
fn every_kind_of_finding_has_the_words_of_check() {
    for name in recordings_of_every_kind(1).iter().filter(|name| !name.contains("healthy")) {
        assert_words_of_check(name);
    }
}

#[test]
fn a_redacted_finding_cites_the_numbers_of_its_document() {
    // After a gap, redaction omits requests that may be record data, so its copy has other numbers.
    let mut traffic = Traffic::new();
    traffic.exchange(1, "app", ("ListGroups", 0), &json!({}), &json!({}));
    traffic.lose(1, Direction::Request, 200);
    let mut requests = vec![request(b"inner"); 11];
    requests.iter_mut().zip(1..).for_each(|(frame, id)| frame[CORRELATION_ID_END] = id);
    let rest = [b"the end of a key".as_slice(), &requests.concat(), &[0]].concat();
    traffic.send(1, Direction::Request, &rest);
    traffic.exchange(1, "app", ("ListGroups", 0), &json!({}), &json!({}));
    let capture = Recording::of_pcap(&traffic.file()).merged(Recording::read(POISON)).to_pcap();
    assert!(export(&capture, "pcap", &["--redact"]).1.contains("may lie inside a record"));

    let (text, (_, details)) = (markdown(&capture, &["--redact"]), first_finding(&capture));
    let detail = |wanted| &details.iter().find(|(label, _)| label == wanted).unwrap().1;
    let (_, rest) = detail("what").split_once("(exchange ").unwrap();
    let (n, rest) = rest.split_once(')').unwrap();
    let key = rest.split('\'').nth(1).unwrap();
    assert!(text.contains(&format!("(exchange {n})")) && text.contains(&format!("Exchange {n}: ")));
    assert!(
        ["evidence", "see", "fix"].into_iter().all(|label| says(&text, detail(label))),
        "{text}"
    );
    assert!(!text.contains("as sent on the wire"));
    assert!(!says(&text, key) && says(&markdown(&capture, &[]), key), "{key}");
}

#[test]
fn a_finding_that_redaction_loses_keeps_all_but_its_summary() {
    let capture = recording("java-4.4.0-partitioner-mismatch.pcap.zst");
    let (text, (_, details)) = (markdown(&capture, &["--redact"]), first_finding(&capture));
    let mut others = details.iter().filter(|(label, _)| label != "what");
    assert!(others.all(|(_, detail)| says(&text, detail)), "{text}");
    assert!(text.contains("[partitioner-mismatch]") && text.contains("details redacted"), "{text}");
    assert!(!text.contains("in a sample") && markdown(&capture, &[]).contains("in a sample"));
}

#[test]
#[ignore = "slow"]
fn redaction_changes_no_number_of_a_finding() {
    let numbers = |text: &str| {
        let finding = text.split("\nFrom: ").next().unwrap();
        let runs = finding.split(|c: char| !c.is_ascii_digit()).map(str::to_owned);
        runs.collect::<BTreeSet<_>>()
    };
    let names = recordings_of_every_kind(2).into_iter().filter(|name| !name.contains("healthy"));
    let malformed = ("malformed".to_owned(), fs::read(MALFORMED).unwrap());
    for (name, capture) in names.map(|name| (name.clone(), recording(&name))).chain([malformed]) {
        let (plain, redacted) = (markdown(&capture, &[]), markdown(&capture, &["--redact"]));
        assert!(numbers(&redacted).is_subset(&numbers(&plain)), "{name}: {redacted}");
    }
}

#[test]
fn a_malformed_message_shows_the_field_at_which_its_receiver_fails() {
    let capture = fs::read(MALFORMED).unwrap();
    let text = markdown(&capture, &[]);
    assert!(text.contains("Field: `Topics.length`"), "{text}");
    assert!(text.contains("\nerror [impossible-count]"), "{text}");
    // Redaction discards the body, and the count may be record data.
    let text = markdown(&capture, &["--redact"]);
    assert!(
        text.contains("[malformed] CreateTopics 2 response at Topics: details redacted"),
        "{text}"
    );
    assert!(!text.contains("Field: "), "{text}");
}

#[test]
fn a_finding_quotes_no_packet_comment() {
    let block = |ty: u32, body: &[u8]| {
        let len = (body.len() as u32 + 12).to_le_bytes();
        [&ty.to_le_bytes(), &len, body, &len].concat()
    };
    let section = block(0x0a0d_0d0a, b"\x4d\x3c\x2b\x1a\x01\0\0\0\xff\xff\xff\xff\xff\xff\xff\xff");
    let ethernet = block(1, b"\x01\0\0\0\0\0\x04\0");
    let lengths = [16_u32, 16].map(u32::to_le_bytes).concat();
    let comment = b"\x01\0\x08\0hunter22\0\0\0\0";
    let packet = block(6, &[&[0; 12], &lengths[..], &[0; 16], comment].concat());
    let capture = [section, ethernet, packet].concat();
    let text = markdown(&capture, &[]);
    assert!(text.contains("1 comment") && !text.contains("hunter22"), "{text}");
    assert!(!markdown(&capture, &["--redact"]).contains("hunter22"));
}

#[test]
fn a_redacted_symptom_keeps_its_verdict_or_has_none() {
    let text =
        markdown(&fs::read("tests/data/faults/split-broker.pcap.zst").unwrap(), &["--redact"]);
    assert!(says(&text, "[produce-failures]") && !text.contains("retries failed"), "{text}");
}

#[test]
fn sentences_are_prose_in_which_text_from_the_wire_is_inert() {
    let text = markdown(&recording(POISON), &[]);
    assert!(text.contains("\n- what: is stuck ") && text.contains("\n- fix: look in "), "{text}");

    for (sent, expected) in [
        ("a *b* _c_ ~d~ E_F", r"a \*b\* \_c_ \~d\~ E_F"),
        ("a ![b](c) <i> &lt; `", r"a !\[b\](c) \<i> \&lt; \`"),
        ("a @me #1 GH-2 $x$ :x: b", "a `@me` `#1` `GH-2` `$x$` `:x:` b"),
        ("a www.b.c http://d `@e f", "a `www.b.c` `http://d` `` `@e `` f"),
    ] {
        let records = json!([{"records": [{"value": "61"}]}]);
        let request = json!({"Acks": -1, "TopicData": [
            {"Name": "orders", "PartitionData": [{"Index": 0, "Records": records}]}]});
        let response = json!({"Responses": [
            {"Name": "orders", "PartitionResponses": [{"Index": 0, "ErrorCode": 10}]}]});
        let mut traffic = Traffic::new();
        for _ in 0..10 {
            traffic.exchange(1, sent, ("Produce", 9), &request, &response);
            traffic.wait(1_000_000);
        }
        let text = markdown(&traffic.file(), &[]);
        assert!(text.contains(expected), "{expected}: {text}");
    }
}

#[test]
fn only_a_flag_adds_whole_messages() {
    let capture = recording(POISON);
    let n_requests = |flags| markdown(&capture, flags).matches("### Request").count();
    assert_eq!((n_requests(&[]), n_requests(&["--messages", "2"])), (0, 2));
}

fn it_fits_an_issue_however_long_the_names_and_lists_are(n_rounds: usize) {
    let mut random = Random(15);
    for _ in 0..n_rounds {
        let mut name = |max: usize| {
            ["`", "é", "\u{fdd0}", "a|"][random.below(4)].repeat(1 + random.below(max))
        };
        let (client, message) = (name(8_000), name(8_000));
        let topics = Vec::from_iter((0..60).map(|idx| format!("{idx}{}", name(400))));
        let asked = Vec::from_iter(topics.iter().map(|name| json!({"Name": name})));
        let refused = Vec::from_iter(
            topics
                .iter()
                .take(5)
                .map(|it| json!({"Name": it, "ErrorCode": 29, "ErrorMessage": message})),
        );
        let mut traffic = Traffic::new();
        for _ in 0..1 + random.below(40) {
            let (request, response) = (json!({"Topics": asked}), json!({"Topics": refused}));
            traffic.exchange(1, &client, ("CreateTopics", 4), &request, &response);
        }
        let text = markdown(&traffic.file(), &[]);
        assert!(text.chars().count() <= MAX_ISSUE_CHARS, "{}", text.chars().count());
        assert!(
            text.contains("Field: `Topics[0].Name`") && text.contains("0  1  2  3  4"),
            "{text}"
        );
    }
}

property!(it_fits_an_issue_however_long_the_names_and_lists_are, quick: 1, slow: sweep::size(3, 30));

#[test]
#[ignore = "slow"]
fn every_redacted_document_says_so() {
    for input in ["samples/topics.pcap", "samples/delete-topics-request.hex"] {
        for format in ["html", "markdown", "svg"] {
            let has_notice = |flags: &[&str]| {
                let args = [&["export", input, "--format", format], flags].concat();
                kafscope(&args, "").stdout.contains(NOTICE)
            };
            assert!(has_notice(&["--redact"]) && !has_notice(&[]), "{input} {format}");
        }
    }
}
