//! Opens a text dump of traffic, such as `tcpdump -X` or strace output, as a capture.

use std::path::Path;

use super::{input, output::Output};
use crate::source::hextext;
use crate::source::paste::DumpCapture;
use crate::traffic::capture::{Capture, Error, may_be_capture};

/// Number of leading bytes that must be text. It covers the header of a tar archive.
const SNIFF_BYTES: usize = 512;

/// Fewer bytes from a pipe may be the beginning of a capture's magic number.
const MIN_SNIFFED_BYTES: usize = 4;

/// Opens the input if it is a dump. Other text on standard input is an error, because it cannot be
/// read again.
pub(in crate::cli) fn open(path: &Path, output: &mut Output) -> anyhow::Result<Option<Capture>> {
    if !is_text(path) {
        return Ok(None);
    }
    let (name, text) = (input::name(path), input::read(path)?);
    let bytes = match DumpCapture::convert(&text) {
        Some(dump) => {
            for note in &dump.notes {
                output.note(&format!("{name}: {note}"));
            }
            dump.bytes
        }
        None if path.is_file() => return Ok(None),
        None => text,
    };
    let capture = Capture::from_bytes(vec![bytes]).map_err(|error| match error {
        Error::NotCapture { found, .. } => Error::NotCapture { name, found },
        Error::Refused { why, .. } => Error::Refused { name, why },
        other => other,
    });
    Ok(Some(capture?))
}

/// Whether `path` is a dump or, for standard input, which can be read only once, may be one.
pub(in crate::cli) fn may_be_dump(path: &Path) -> bool {
    let converts = || input::read(path).is_ok_and(|text| DumpCapture::convert(&text).is_some());
    is_text(path) && (!path.is_file() || converts())
}

/// Whether a file or standard input starts with text. Does not consume the input.
fn is_text(path: &Path) -> bool {
    let mut start = input::peek(path, SNIFF_BYTES as u64).unwrap_or_default();
    start.truncate(SNIFF_BYTES);
    start.len() >= MIN_SNIFFED_BYTES && !may_be_capture(&start) && hextext::is_text(&start)
}
