//! The released flags are still accepted, and the released output is still produced.

use std::collections::BTreeSet;
use std::process::{Command, Output};

use serde_json::Value;

/// JSON members that hold prose, which may be reworded.
const PROSE: &[&str] = &[
    "about", "advice", "confirm", "detail", "evidence", "facts", "guess", "info", "meaning",
    "message", "reason", "summary", "text",
];

/// The paths of the partitions in `diff --json` that 0.10.0 corrected. One with another index was a
/// changed `Index`, and is now removed and added.
const CORRECTED_PATHS: [&str; 2] =
    ["TopicData[0].PartitionData[0]", "Responses[0].PartitionResponses[0]"];

const LEFT_MEMBER_TOPICS: &str = "stats samples/cluster.pcap.zst --json --groups: .members.topics";

/// The lines that stand for the released `line` today. Corrected ones are those of 0.10.0.
fn corrected(line: &str) -> Vec<&str> {
    let has_path = |line: &str, path: &str| {
        serde_json::from_str::<Value>(line)
            .is_ok_and(|line| line["type"] == "difference" && line["path"] == path)
    };
    match CORRECTED_PATHS.iter().find(|path| has_path(line, &format!("{path}.Index"))) {
        Some(path) => {
            let pinned = include_str!("fixtures/e04f99c9/output.txt").lines();
            pinned.filter(|line| has_path(line, path)).collect()
        }
        None => vec![line],
    }
}

fn kafscope<'a>(args: impl IntoIterator<Item = &'a str>) -> Output {
    let mut command = Command::new(env!("CARGO_BIN_EXE_kafscope"));
    command.args(args).output().unwrap()
}

/// Whether `command` has this flag, and the flag takes this enumerated value.
fn accepts(command: &str, flag: &str, value: Option<&str>) -> bool {
    let args = command.split_whitespace().chain([flag]).chain(value);
    let output = kafscope(args.chain(["--help"]));
    // Without a value the command line may be incomplete, but the flag must not be unknown.
    let is_unknown = String::from_utf8_lossy(&output.stderr).contains("unexpected argument");
    output.status.success() || value.is_none() && !is_unknown
}

#[test]
fn released_commands_and_flags_are_accepted() {
    assert!(!accepts("list", "--no-such-flag", None));
    assert!(!accepts("show", "--only", Some("no-such-value")));
    let flags = concat!(
        include_str!("fixtures/flags.txt"),
        include_str!("fixtures/cb30822/flags.txt"),
        include_str!("fixtures/fd521c98/flags.txt"),
        include_str!("fixtures/d0e166e7/flags.txt"),
        include_str!("fixtures/ed731b91/flags.txt"),
        include_str!("fixtures/d92e9c1a/flags.txt"),
        include_str!("fixtures/e04f99c9/flags.txt")
    );
    // Each release repeats most flags of the one before.
    let mut distinct = BTreeSet::new();
    for line in flags.lines() {
        let (command, flags) = line.split_once(':').unwrap();
        distinct.insert((command, "--color", Some("never")));
        for flag in flags.split_whitespace() {
            let (flag, values) = flag.split_once('=').unwrap_or((flag, ""));
            for value in values.split(',') {
                let value = Some(value).filter(|value| !value.is_empty());
                distinct.insert((command, flag, value));
            }
        }
    }
    for (command, flag, value) in distinct {
        assert!(accepts(command, flag, value), "{command} {flag} {value:?}");
    }
}

/// Every released member must have its released value. New members are allowed.
fn assert_covers(released: &Value, current: &Value, path: &str) {
    let is_prose = PROSE.iter().any(|name| path.ends_with(&format!(".{name}")));
    match (released, current) {
        (Value::Object(released), Value::Object(current)) => {
            for (name, value) in released {
                let path = format!("{path}.{name}");
                let member = current.get(name);
                let member = member.unwrap_or_else(|| panic!("no {path}"));
                // Unlike that of a finding, the subject of a change is prose.
                if !(name == "subject" && released["type"] == "change") {
                    assert_covers(value, member, &path);
                }
            }
        }
        (Value::Array(released), Value::Array(current)) if released.len() == current.len() => {
            for (released, current) in released.iter().zip(current) {
                assert_covers(released, current, path);
            }
        }
        (Value::String(_), Value::String(_)) if is_prose => {}
        // Corrected in 0.13.0: the member that leaves the sample's group keeps its subscription.
        (Value::Array(released), _) if released.is_empty() && path == LEFT_MEMBER_TOPICS => {
            assert_eq!(*current, serde_json::json!(["payments"]));
        }
        _ => assert_eq!(released, current, "{path}"),
    }
}

#[test]
fn released_output_is_unchanged_apart_from_prose() {
    let transcript = concat!(
        "\n",
        include_str!("fixtures/output.txt"),
        include_str!("fixtures/cb30822/output.txt"),
        include_str!("fixtures/fd521c98/output.txt"),
        include_str!("fixtures/d0e166e7/output.txt"),
        include_str!("fixtures/c4412642/output.txt"),
        include_str!("fixtures/0dcb9ccc/output.txt"),
        include_str!("fixtures/ed731b91/output.txt"),
        include_str!("fixtures/d92e9c1a/output.txt"),
        include_str!("fixtures/fcd2ec30/output.txt"),
        include_str!("fixtures/a4ff0680/output.txt"),
        include_str!("fixtures/e04f99c9/output.txt"),
        include_str!("fixtures/c66f60f3/output.txt"),
        include_str!("fixtures/d74afac1/output.txt"),
        include_str!("fixtures/315fb368/output.txt")
    );
    for case in transcript.split("\n$ ").skip(1) {
        let [command, status, released @ ..] = &case.lines().collect::<Vec<_>>()[..] else {
            panic!("incomplete case: {case}");
        };
        let output = kafscope(command.split(' '));
        let code = output.status.code().unwrap();
        assert_eq!(*status, format!("? {code}"), "{command}");
        let stdout = String::from_utf8(output.stdout).unwrap();
        let released = Vec::from_iter(released.iter().flat_map(|line| corrected(line)));
        let current = Vec::from_iter(stdout.lines());
        assert_eq!(released.len(), current.len(), "{command}");
        for (released, current) in released.into_iter().zip(current) {
            if released.starts_with('{') {
                let parse = |line| serde_json::from_str(line).unwrap();
                assert_covers(&parse(released), &parse(current), &format!("{command}: "));
            } else {
                assert_eq!(released, current, "{command}");
            }
        }
    }
}
