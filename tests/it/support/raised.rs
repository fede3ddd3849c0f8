//! Reads the findings that `check` raises for a capture.

use std::assert_matches;

use serde_json::Value;

use crate::support::{capture_builder::lines, program::kafscope, recording::findings_of};

/// The severity, kind and subject of the warnings, errors and incident notes, in the order printed.
pub(crate) fn raised(capture: &[u8]) -> Vec<[String; 3]> {
    let run = kafscope(&["check", "-", "--json"], capture);
    assert_matches!(run.status, 0 | 1, "{}", run.stderr);
    raised_among(&lines(&run))
}

/// What [`raised`] returns for a recording of `tests/data/incidents`.
pub(crate) fn raised_in(name: &str) -> Vec<[String; 3]> {
    raised_among(findings_of(name))
}

fn raised_among(lines: &[Value]) -> Vec<[String; 3]> {
    let is_raised = |line: &&Value| {
        line.get("severity").is_some_and(|severity| severity != "note")
            || line["figures"].is_object()
    };
    let texts = |line: &Value| {
        ["severity", "kind", "subject"].map(|name| line[name].as_str().unwrap().to_owned())
    };
    lines.iter().filter(is_raised).map(texts).collect()
}
