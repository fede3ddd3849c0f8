//! Opens a text dump of traffic, such as `tcpdump -X` or strace output, as a capture.

use std::path::Path;

use super::{indexing, input, output::Output, paste_input};
use crate::cli::args::{InputArgs, hex_argument};
use crate::source::hextext;
use crate::source::log_segment::Logs;
use crate::source::paste::{DumpCapture, PastedRecords};
use crate::source::session::Session;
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
    let dump = DumpCapture::convert(&text);
    capture(path, name, text, dump, output)
}

/// The records of a text input.
pub(in crate::cli) enum TextRecords {
    Capture(Box<Session>),
    Logs(Logs),
}

/// Like [`open`], but also accepts pasted messages or batches that have records.
pub(in crate::cli) fn open_records(
    path: &Path,
    args: &InputArgs,
    output: &mut Output,
) -> anyhow::Result<Option<TextRecords>> {
    if hex_argument::text(path).is_none() && !is_text(path) {
        return Ok(None);
    }
    let (name, text) = (paste_input::name(path), paste_input::content(path)?);
    let dump = match DumpCapture::convert(&text) {
        None => match paste_input::records(&text, &name, args.topic.name.as_deref())? {
            Some(PastedRecords::Batches(logs)) => return Ok(Some(TextRecords::Logs(logs))),
            Some(PastedRecords::Messages(dump)) => Some(dump),
            None => None,
        },
        dump => dump,
    };
    let Some(capture) = capture(path, name, text, dump, output)? else {
        return Ok(None);
    };
    let session = indexing::new_session(args, output, || Ok(capture))?;
    Ok(Some(TextRecords::Capture(Box::new(session))))
}

/// Indexes a file that is a dump with exchanges, and returns it with the notes on its conversion.
pub(in crate::cli) fn index(
    path: &Path,
    args: &InputArgs,
    output: &mut Output,
) -> anyhow::Result<Option<(Session, Vec<String>)>> {
    if !path.is_file() || !is_text(path) {
        return Ok(None);
    }
    let Some(DumpCapture { bytes, notes }) = DumpCapture::convert(&input::read(path)?) else {
        return Ok(None);
    };
    let session = indexing::new_session(args, output, || Ok(Capture::from_bytes(vec![bytes])?))?;
    indexing::run_to_end(&session);
    let has_exchanges = session.index().exchange(1).is_some();
    Ok(has_exchanges.then_some((session, notes)))
}

fn capture(
    path: &Path,
    name: String,
    text: Vec<u8>,
    dump: Option<DumpCapture>,
    output: &mut Output,
) -> anyhow::Result<Option<Capture>> {
    let bytes = match dump {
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
