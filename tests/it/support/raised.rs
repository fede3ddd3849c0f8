//! Reads the findings that `check` raises for a capture.

use serde_json::Value;

use crate::support::program::kafscope;

/// The severity, kind and subject of the warnings, errors and incident notes, in the order printed.
pub(crate) fn raised(capture: &[u8]) -> Vec<[String; 3]> {
    let run = kafscope(&["check", "-", "--json"], capture);
    assert!(matches!(run.status, 0 | 1), "{}", run.stderr);
    run.stdout
        .lines()
        .filter_map(|line| {
            let line: Value = serde_json::from_str(line).unwrap();
            let severity = line.get("severity")?;
            let text = |name| line[name].as_str().unwrap().to_owned();
            (severity != "note" || line["figures"].is_object())
                .then(|| ["severity", "kind", "subject"].map(text))
        })
        .collect()
}
