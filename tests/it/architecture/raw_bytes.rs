//! Outputs read a message through the accessors that mask it.

use std::collections::BTreeSet;

use regex::Regex;

use super::{assert_none, imports::Crate};

const OUTPUTS: [&str; 5] =
    ["src/analysis/model/", "src/output/", "src/api/", "src/tui/", "src/cli/"];

/// The ways to the bytes of a message that ignore its `Secrecy`.
const RAW_ACCESS: &str = r"\.raw_(bytes|content|data|frame|value)\b|\b(gathered|repaired)\.bytes\b|\bsession\.(bytes|frame)\(";

/// The files that need the bytes as they were sent.
const EXCEPTIONS: &[&str] = &[
    // They refuse to write a secret.
    "src/cli/commands/decode.rs",
    "src/tui/export/save.rs",
    // They edit the bytes, or decode them again.
    "src/tui/message/open/choosing.rs",
    "src/tui/message/open/decode_as.rs",
    "src/tui/message/edit_mode.rs",
    "src/tui/message/open/editing.rs",
    "src/tui/message/grid/hex_editor.rs",
    "src/tui/pastes/mod.rs",
    "src/tui/source/paste.rs",
    // It drops the matches in secrets.
    "src/tui/source/pattern.rs",
];

/// The decoders of a session whose events are not masked.
const RAW_DECODER: &str = r"\.raw_(decode_into|decode_dyn|visit_fields)\(";

/// The files that may see those events, because they keep no string or bytes that can be a secret.
const DECODER_CALLERS: &[&str] = &[
    // They read numbers, paths and problems.
    "src/analysis/check/messages.rs",
    "src/analysis/check/outline.rs",
    "src/analysis/history/error_fates/cut_rows.rs",
    "src/analysis/history/offsets/log/fences.rs",
    "src/analysis/history/waits/requests.rs",
    "src/analysis/trouble/routine.rs",
    "src/source/session/libraries.rs",
    "src/source/session/retrieve/diagnosis.rs",
    "src/source/session/retrieve/validation.rs",
    // They read the names of software, clusters and groups.
    "src/analysis/stats/clients/build.rs",
    "src/source/record_scan/clusters.rs",
    "src/source/record_scan/coordinator.rs",
    // They implement the decoders, or find what an export must mask.
    "src/source/session/excerpt/message_mask.rs",
    "src/source/session/retrieve/decode_sink.rs",
    "src/source/session/retrieve/secret_free.rs",
];

#[test]
fn outputs_do_not_read_raw_bytes() {
    assert_only(&OUTPUTS, RAW_ACCESS, EXCEPTIONS, "Tree::value or Tree::masked");
}

#[test]
fn only_listed_files_see_unmasked_events() {
    assert_only(&["src/"], RAW_DECODER, DECODER_CALLERS, "Session::decode_masked");
}

/// Asserts that in `directories`, exactly the `listed` files match `pattern`.
#[track_caller]
fn assert_only(directories: &[&str], pattern: &str, listed: &[&str], alternative: &str) {
    let (krate, pattern) = (Crate::read(), Regex::new(pattern).unwrap());
    let sources = krate.modules.values();
    let sources = sources.filter(|it| directories.iter().any(|dir| it.file.starts_with(dir)));
    let readers = sources.filter(|it| pattern.is_match(&it.text)).map(|it| it.file.as_str());
    let (readers, listed) =
        (BTreeSet::from_iter(readers), BTreeSet::from_iter(listed.iter().copied()));
    let unlisted = readers.difference(&listed);
    assert_none(unlisted.map(|file| format!("{file} reads raw bytes; use {alternative}")));
    assert_none(listed.difference(&readers).map(|file| format!("{file} needs no exception")));
}
