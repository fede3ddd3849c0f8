//! Runs `check` on recordings of staged incidents and healthy controls, most of them made by
//! `tests/interop/incidents.py`. A file is named `CLIENT-KAFKAVERSION-KIND[-VARIANT].pcap.zst`.

use std::fs;

use serde_json::Value;

use crate::program::kafscope;

const DIRECTORY: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/data/incidents");
/// Takes the place of the kind in the name of a control.
const HEALTHY: &str = "healthy";

macro_rules! kinds {
    ($($test:ident: $kind:literal,)*) => {
        const KINDS: &[&str] = &[$($kind),*];
        $(
            #[test]
            fn $test() {
                assert_first_finding($kind, Some($kind));
            }
        )*
    };
}

kinds! {
    advertised_listener: "advertised-listener",
    auth_failures: "auth-failures",
    broker_unavailable: "broker-unavailable",
    busy_polling: "busy-polling",
    commit_per_record: "commit-per-record",
    connection_churn: "connection-churn",
    consumer_lag: "consumer-lag",
    hanging_transaction: "hanging-transaction",
    metadata_storm: "metadata-storm",
    network_stall: "network-stall",
    offset_out_of_range: "offset-out-of-range",
    poll_timeout: "poll-timeout",
    produce_failures: "produce-failures",
    producer_fenced: "producer-fenced",
    rebalance_loop: "rebalance-loop",
    security_mismatch: "security-mismatch",
    stale_leader: "stale-leader",
    throttled: "throttled",
    tiny_batches: "tiny-batches",
    unknown_topic: "unknown-topic",
}

#[test]
fn healthy_controls_raise_nothing() {
    assert_first_finding(HEALTHY, None);
}

#[test]
fn every_recording_names_a_kind() {
    for name in recordings() {
        let is_known = KINDS
            .iter()
            .chain([&HEALTHY])
            .any(|kind| stages(&name, kind));
        assert!(is_known, "{name} names no kind, so no test reads it");
    }
}

fn assert_first_finding(staged: &str, expected: Option<&str>) {
    let mut names = recordings();
    names.retain(|name| stages(name, staged));
    assert!(!names.is_empty(), "no recording of {staged}");
    let wrong: Vec<_> = names
        .iter()
        .map(|name| (name, raised_kinds(name)))
        .filter(|(_, kinds)| kinds.first().map(String::as_str) != expected)
        .collect();
    assert!(wrong.is_empty(), "expected {expected:?} first: {wrong:#?}");
}

fn recordings() -> Vec<String> {
    fs::read_dir(DIRECTORY)
        .unwrap()
        .map(|entry| entry.unwrap().file_name().into_string().unwrap())
        .filter(|name| name != "README.md")
        .collect()
}

fn stages(name: &str, kind: &str) -> bool {
    name.splitn(3, '-')
        .nth(2)
        .and_then(|scenario| scenario.strip_prefix(kind))
        .is_some_and(|rest| rest.starts_with(['-', '.']))
}

/// The kinds of the warnings, errors and incident notes, in the order printed.
fn raised_kinds(name: &str) -> Vec<String> {
    let run = kafscope(&["check", &format!("{DIRECTORY}/{name}"), "--json"], "");
    assert!(matches!(run.status, 0 | 1), "{name}: {}", run.stderr);
    run.stdout
        .lines()
        .filter_map(|line| {
            let line: Value = serde_json::from_str(line).unwrap();
            let severity = line.get("severity")?;
            let kind = line["kind"].as_str().unwrap();
            (severity != "note" || KINDS.contains(&kind)).then(|| kind.to_owned())
        })
        .collect()
}
