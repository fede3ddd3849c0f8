//! Plants a marker in secret fields, and searches exports for it.

use std::fs;

use serde_json::json;

use crate::support::{capture_builder::Traffic, program::kafscope};

/// Repeats, so that a line break in a hex grid cannot hide it.
pub(crate) const MARKER: &str = "ZqXjZqXjZqXjZqXj";

pub(crate) const DOCUMENT_FORMATS: [&str; 6] =
    ["html", "markdown", "svg", "json", "csv", "parquet"];

/// Whether `output` holds a part of the marker as text or hex, ignoring markup and spaces.
pub(crate) fn leaks(output: impl AsRef<[u8]>) -> bool {
    let raw = String::from_utf8_lossy(output.as_ref());
    let text = regex::Regex::new(r"<[^>]*>|\s").unwrap().replace_all(&raw, "");
    [&raw, &text].iter().any(|text| text.contains("ZqXj") || text.contains("5a71586a"))
}

/// The file and the standard error of `export` with `input` on standard input.
pub(crate) fn export(input: &[u8], format: &str, flags: &[&str]) -> (Vec<u8>, String) {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("out");
    let args = ["export", "-", "--format", format, "-o", path.to_str().unwrap()];
    let run = kafscope(&[&args, flags].concat(), input);
    assert_eq!(run.status, 0, "{}", run.stderr);
    (fs::read(path).unwrap(), run.stderr)
}

pub(crate) fn framed(parts: &[&[u8]]) -> Vec<u8> {
    let content = parts.concat();
    [&(content.len() as u32).to_be_bytes(), &content[..]].concat()
}

/// A capture whose connection 1 is recognisably Kafka.
pub(crate) fn connected() -> Traffic {
    let mut traffic = Traffic::new();
    traffic.exchange(1, "app", ("ApiVersions", 0), &json!({}), &json!({}));
    traffic
}
