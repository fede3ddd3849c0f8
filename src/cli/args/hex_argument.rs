//! Recognises bytes that are given on the command line in place of a file name.

use std::{
    ffi::{OsStr, OsString},
    path::Path,
};

use crate::text::{hextext::ParseOutcome, paste::parses_as};

/// Fewer digits than this are taken as a file name, unless they are written as bytes.
const MIN_PLAIN_DIGITS: usize = 16;

/// The length of a size prefix.
const MIN_DIGITS: usize = 8;

/// The argument as text, if it is bytes and no file has that name. A short number, date or word such
/// as `20241225` or `facade` is a missing file.
pub(in crate::cli) fn text(argument: &Path) -> Option<&str> {
    let text = argument.to_str()?;
    let words: Vec<&str> = text
        .split(|c: char| c.is_whitespace() || matches!(c, ',' | ':'))
        .flat_map(|word| word.split("\\x"))
        .map(|word| word.trim_prefix("0x"))
        .filter(|word| !word.is_empty())
        .collect();
    let n_digits: usize = words.iter().map(|word| word.len()).sum();
    let is_written_as_bytes = ["00", "0x", "\\x"].iter().any(|s| text.starts_with(s))
        || words.iter().all(|word| word.len() == 2);
    let is_hex = words.iter().all(|word| word.bytes().all(|byte| byte.is_ascii_hexdigit()))
        && (n_digits >= MIN_PLAIN_DIGITS || is_written_as_bytes && n_digits >= MIN_DIGITS);
    // No file name ends like a list or a string. Base64 of a size starts with `AAA`.
    let is_notation = (text.ends_with([']', '}', ')', '>', '\'', '"', '='])
        || text.starts_with("\\0")
        || text.starts_with("\\x")
        || text.starts_with("AAA")
            && text.bytes().all(|it| it.is_ascii_alphanumeric() || b"+/".contains(&it))
        || text.starts_with("0,"))
        && parses_as(text.as_bytes(), has_size_prefix);
    ((is_hex || is_notation) && argument.symlink_metadata().is_err()).then_some(text)
}

/// Whether there are bytes enough for a size prefix, unlike in `capture[1]`.
fn has_size_prefix(outcome: ParseOutcome) -> bool {
    let ParseOutcome::Bytes(candidates) = outcome else {
        return false;
    };
    let mut parts = candidates.iter().flat_map(|candidate| &candidate.parts);
    parts.any(|part| 2 * part.bytes.len() >= MIN_DIGITS)
}

/// Joins `arguments` into one if together they are hex and the first is not a file.
pub(in crate::cli) fn join<T: AsRef<OsStr> + From<OsString>>(arguments: &mut Vec<T>) {
    let words: Vec<&OsStr> = arguments.iter().map(AsRef::as_ref).collect();
    let joined = words.join(OsStr::new(" "));
    let is_file = |first: &&OsStr| Path::new(first).symlink_metadata().is_ok();
    if !words.first().is_some_and(is_file) && text(Path::new(&joined)).is_some() {
        *arguments = vec![joined.into()];
    }
}
