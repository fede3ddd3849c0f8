//! Recognises hex digits that are given on the command line in place of a file name.

use std::{
    ffi::{OsStr, OsString},
    path::Path,
};

/// Fewer digits than this are taken as a file name, unless they are written as bytes.
const MIN_PLAIN_DIGITS: usize = 16;

/// The length of a size prefix.
const MIN_DIGITS: usize = 8;

/// The argument as text, if it is hex and no file has that name. A short number, date or word such
/// as `20241225` or `facade` is a missing file.
pub(in crate::cli) fn text(argument: &Path) -> Option<&str> {
    let text = argument.to_str()?;
    let words: Vec<&str> = text
        .split(|c: char| c.is_whitespace() || matches!(c, ',' | ':'))
        .flat_map(|word| word.split("\\x"))
        .map(|word| word.strip_prefix("0x").unwrap_or(word))
        .filter(|word| !word.is_empty())
        .collect();
    let n_digits: usize = words.iter().map(|word| word.len()).sum();
    let is_written_as_bytes = ["00", "0x", "\\x"].iter().any(|s| text.starts_with(s))
        || words.iter().all(|word| word.len() == 2);
    let is_hex = words.iter().all(|word| word.bytes().all(|byte| byte.is_ascii_hexdigit()))
        && (n_digits >= MIN_PLAIN_DIGITS || is_written_as_bytes && n_digits >= MIN_DIGITS);
    (is_hex && argument.symlink_metadata().is_err()).then_some(text)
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
