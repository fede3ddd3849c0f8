//! `show --raw` and `show --hex` write messages as they were sent, or say why they cannot.

use std::process::Command;

use kafscope::internals::schema::Direction;
use serde_json::{Value as Json, json};

use crate::support::{
    capture_builder::{Traffic, lines},
    payload::hex,
    program::kafscope,
    vectors::unhex,
};

const SAMPLE: &str = "samples/cluster.pcap.zst";

fn heartbeat(traffic: &mut Traffic) {
    traffic.exchange(1, "app", ("Heartbeat", 0), &json!({}), &json!({}));
}

#[test]
fn decode_reads_the_same_messages_from_the_hex() {
    let printed = kafscope(&["show", SAMPLE, "--filter", "true", "--hex"], "");
    assert_eq!(printed.status, 0, "{}", printed.stderr);
    let shown = lines(&kafscope(&["show", SAMPLE, "--filter", "true", "--json"], ""));
    let decoded = lines(&kafscope(&["decode", "--json"], &printed.stdout));
    assert_eq!(printed.stdout.lines().count(), shown.len());
    let values = |messages: &[Json]| {
        let members = ["kind", "api", "version", "correlation_id", "size", "value"];
        Vec::from_iter(messages.iter().map(|it| members.map(|name| it[name].clone())))
    };
    assert!(shown.len() > 100 && shown.iter().all(|it| it["value"].is_object()));
    assert_eq!(values(&decoded), values(&shown));
}

#[test]
fn raw_bytes_are_those_of_the_hex() {
    let arguments = ["show", SAMPLE, "--filter", "Produce", "--request"];
    let printed = kafscope(&[&arguments[..], &["--hex"]].concat(), "").stdout;
    let mut program = Command::new(env!("CARGO_BIN_EXE_kafscope"));
    let raw = program.args(arguments).arg("--raw").output().unwrap();
    assert!(raw.status.success() && !raw.stdout.is_empty());
    assert_eq!(raw.stdout, Vec::from_iter(printed.lines().flat_map(unhex)));
}

#[test]
fn a_message_with_a_secret_is_left_out() {
    let mut traffic = Traffic::new();
    let login = hex(b"\0alice\0correct horse");
    traffic.exchange(1, "app", ("SaslAuthenticate", 1), &json!({"AuthBytes": login}), &json!({}));
    heartbeat(&mut traffic);
    let arguments = ["show", "-", "1-2", "--request", "--hex"];
    let run = kafscope(&arguments, traffic.file());
    assert_eq!((run.status, run.stdout.lines().count()), (2, 1));
    let cause = "--hex omitted the request of exchange 1, because of a masked secret";
    assert!(run.stderr.contains(cause), "{}", run.stderr);
    let run = kafscope(&[&arguments[..], &["--show-secrets"]].concat(), traffic.file());
    assert_eq!(run.status, 0);
    assert!(run.stdout.contains(&login));
}

#[test]
fn a_message_that_lacks_bytes_is_left_out() {
    let mut traffic = Traffic::new();
    heartbeat(&mut traffic);
    traffic.send(1, Direction::Request, b"\0\0\0\x1d\0\x0c\0\0\0\0\0\x09\0\x03app\0\x07bil");
    let run = kafscope(&["show", "-", "1-2", "--hex"], traffic.file());
    assert_eq!((run.status, run.stdout.lines().count()), (2, 2));
    let cause = "the request of exchange 2, because of bytes that were not captured";
    assert!(run.stderr.contains(cause), "{}", run.stderr);
}

#[test]
#[ignore = "slow"]
fn only_a_message_that_the_capture_lost_is_a_failure() {
    let mut traffic = Traffic::new();
    heartbeat(&mut traffic);
    let pending = traffic.ask(1, "app", ("Heartbeat", 0), &json!({}));
    traffic.uncaptured(|traffic| traffic.answer(&pending, &json!({})));
    let mut lost = None;
    traffic.uncaptured(|traffic| lost = Some(traffic.ask(1, "app", ("Heartbeat", 0), &json!({}))));
    traffic.answer(&lost.unwrap(), &json!({}));
    heartbeat(&mut traffic);
    traffic.ask(1, "app", ("Produce", 7), &json!({"Acks": 0}));
    traffic.ask(1, "app", ("Heartbeat", 0), &json!({}));
    let rows = traffic.json(&["list"]);
    for (status, expected) in [
        ("response-not-captured", [0, 2]),
        ("request-not-captured", [2, 0]),
        ("no-response-expected", [0, 0]),
        ("unanswered", [0, 0]),
    ] {
        let n = rows.iter().find(|row| row["status"] == status).expect(status)["n"].to_string();
        let run = |side| kafscope(&["show", "-", &n, side, "--hex"], traffic.file()).status;
        assert_eq!(["--request", "--response"].map(run), expected, "{status}");
    }
}

#[cfg(unix)]
#[test]
fn raw_bytes_are_not_written_to_a_terminal() {
    let terminal = crate::support::pty::Terminal::start(&["show", SAMPLE, "1", "--raw"], 120, 10);
    terminal.wait_for("refusing to write raw bytes to a terminal");
    assert_eq!(terminal.end().exit_code(), 2);
}
