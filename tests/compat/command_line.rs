//! The documented flags are still accepted, and the released output is still produced.

use std::process::{Command, Output};

use serde_json::Value;

/// JSON members that hold prose, which may be reworded.
const PROSE: &[&str] = &[
    "about", "advice", "confirm", "detail", "evidence", "facts", "guess", "info", "meaning",
    "message", "reason", "summary", "text",
];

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
fn documented_commands_and_flags_are_accepted() {
    assert!(!accepts("list", "--no-such-flag", None));
    assert!(!accepts("show", "--only", Some("no-such-value")));
    for line in include_str!("fixtures/flags.txt").lines() {
        let (command, flags) = line.split_once(':').unwrap();
        for flag in flags.split_whitespace() {
            let (flag, values) = flag.split_once('=').unwrap_or((flag, ""));
            for value in values.split(',') {
                let value = Some(value).filter(|value| !value.is_empty());
                assert!(accepts(command, flag, value), "{command} {flag} {value:?}");
            }
        }
    }
}

#[test]
fn documented_layout_pages_exist() {
    for page in ["types", "RecordBatch"] {
        assert!(kafscope(["layout", page]).status.success(), "{page}");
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
        _ => assert_eq!(released, current, "{path}"),
    }
}

#[test]
fn released_output_is_unchanged_apart_from_prose() {
    let transcript = concat!("\n", include_str!("fixtures/output.txt"));
    for case in transcript.split("\n$ ").skip(1) {
        let [command, status, released @ ..] = &case.lines().collect::<Vec<_>>()[..] else {
            panic!("incomplete case: {case}");
        };
        let output = kafscope(command.split(' '));
        let code = output.status.code().unwrap();
        assert_eq!(*status, format!("? {code}"), "{command}");
        let stdout = String::from_utf8(output.stdout).unwrap();
        let current = Vec::from_iter(stdout.lines());
        assert_eq!(released.len(), current.len(), "{command}");
        for (released, current) in released.iter().copied().zip(current) {
            if released.starts_with('{') {
                let parse = |line| serde_json::from_str(line).unwrap();
                assert_covers(&parse(released), &parse(current), &format!("{command}: "));
            } else {
                assert_eq!(released, current, "{command}");
            }
        }
    }
}
