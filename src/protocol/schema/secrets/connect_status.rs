//! Finds the `trace` in the records of Kafka Connect's status topic. It is the stack trace of a failed
//! task or connector, and exceptions quote configs in any wording, so all of it is secret.

use std::{ops::Range, sync::LazyLock};

use memchr::memmem;
use regex::bytes::Regex;

/// How `KafkaStatusBackingStore` starts the keys of the records that have a trace.
const KEY_PREFIXES: [&[u8]; 2] = [b"status-task-", b"status-connector-"];

/// A string member named `trace`, which may be cut, and the member that Connect writes before it.
static TRACE: LazyLock<Regex> = LazyLock::new(|| {
    let pattern = r#"(?x)
        (?<state> "state" \s*:\s*
            "(?:UNASSIGNED|RUNNING|PAUSED|FAILED|DESTROYED|RESTARTING|STOPPED)" \s*,\s* )?
        "trace" \s*:\s* " (?<trace> (?:[^"\\]|\\.)+ )"#;
    super::regex(pattern)
});

#[inline]
pub(super) fn is_status_key(key: &[u8]) -> bool {
    KEY_PREFIXES.iter().any(|prefix| key.starts_with(prefix))
}

/// The traces in the value of a status record that is not valid JSON.
pub(super) fn in_malformed_value(value: &[u8]) -> Vec<Range<usize>> {
    traces(value).map(|trace| trace.range).collect()
}

/// The traces in bytes that are not split into records, such as a cut record.
pub(crate) fn stray_traces(bytes: &[u8]) -> Vec<Range<usize>> {
    traces(bytes).filter(|trace| trace.follows_state).map(|trace| trace.range).collect()
}

/// Whether the start of a compressed batch may have a trace. A codec can replace a part of the member's
/// name with a reference to earlier bytes, so the key is enough.
pub(crate) fn may_contain_trace(bytes: &[u8]) -> bool {
    KEY_PREFIXES.iter().any(|prefix| memmem::find(bytes, prefix).is_some())
}

struct Trace {
    range: Range<usize>,
    follows_state: bool,
}

fn traces(bytes: &[u8]) -> impl Iterator<Item = Trace> {
    // Most inputs never need the expression compiled.
    let pattern = memmem::find(bytes, br#""trace""#).map(|_| &*TRACE);
    let matches = pattern.into_iter().flat_map(move |pattern| pattern.captures_iter(bytes));
    matches.filter_map(|found| {
        let follows_state = found.name("state").is_some();
        Some(Trace { range: found.name("trace")?.range(), follows_state })
    })
}
