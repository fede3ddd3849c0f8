//! Decides what kind of input a command was given, in two stages.
//!
//! [`Input`] tells a broker's files from traffic. It inspects only regular files and directories, so
//! a command can reject its options without waiting for a pipe. [`Traffic`] then tells captures from
//! dumps and pastes, and may consume standard input. [`Sniffed`] is what the first bytes reveal.

use std::{
    fs::File,
    path::{Path, PathBuf},
};

use anyhow::anyhow;

use super::{index_input, input, output::Output, paste_input, segment_input};
use crate::cli::args::{ExchangeOptions, InputArgs, TopicArg, hex_argument};
use crate::source::log_segment::{Logs, index::IndexFile};
use crate::text::hextext;
use crate::text::paste::DumpCapture;
use crate::traffic::capture::{Peeked, SNIFF_LEN, StandardInput, may_be_capture};

/// Fewer bytes from a pipe may be the beginning of a capture's magic number.
const MIN_TEXT_BYTES: usize = 4;

/// The inputs of a command.
pub(in crate::cli) enum Input<'p> {
    /// One index file or producer snapshot.
    Index(&'p Path, IndexFile),
    Logs(Logs),
    /// Anything else, not yet read: see [`Traffic`].
    Traffic,
}

impl<'p> Input<'p> {
    /// Opens a broker's files. Fails if kinds are mixed, or if one of `options` is given for an
    /// index file.
    pub(in crate::cli) fn detect(
        paths: &'p [PathBuf],
        args: &InputArgs,
        options: &ExchangeOptions,
        output: &mut Output,
    ) -> anyhow::Result<Input<'p>> {
        if let Some((path, file)) = index_input::detect(paths, options)? {
            return Ok(Input::Index(path, file));
        }
        let logs = segment_input::open_logs(paths, &args.topic, output)?;
        Ok(logs.map_or(Input::Traffic, Input::Logs))
    }

    /// Like [`Input::detect`], and prints the notes about logs. Also fails if `--topic` is given for
    /// traffic, or if one of `options` that is not in `allowed_for_logs` is given for logs.
    pub(in crate::cli) fn resolve(
        paths: &'p [PathBuf],
        args: &InputArgs,
        options: &ExchangeOptions,
        allowed_for_logs: &[&str],
        output: &mut Output,
    ) -> anyhow::Result<Input<'p>> {
        let input = Input::detect(paths, args, options, output)?;
        match &input {
            Input::Index(..) => {}
            Input::Logs(logs) => {
                segment_input::accept(logs, &options.without(allowed_for_logs), output)?
            }
            Input::Traffic => segment_input::reject_topic(&args.topic)?,
        }
        Ok(input)
    }
}

/// Inputs that are not a broker's files. Text has been read, since standard input cannot be read
/// again.
pub(in crate::cli) enum Traffic<'p> {
    /// Files, directories, patterns and pipes, not yet opened. Opening rejects other binary data.
    Capture(&'p [PathBuf]),
    /// A text dump, such as `tcpdump -X` or strace output, converted to a capture.
    Dump(&'p PathBuf, DumpCapture),
    /// Any other text.
    Paste(&'p PathBuf, Vec<u8>),
}

impl<'p> Traffic<'p> {
    /// Reads the input if it is text. Fails if a dump is to be followed or is one of several inputs.
    pub(in crate::cli) fn read(paths: &'p [PathBuf], follows: bool) -> anyhow::Result<Self> {
        if let ([path], false) = (paths, follows) {
            return match Sniffed::of(path) {
                Sniffed::Text => Traffic::read_text(path),
                _ => Ok(Traffic::Capture(paths)),
            };
        }
        match paths.iter().find(|path| path.is_file() && may_be_dump(path)) {
            Some(path) => Err(anyhow!(
                "{} is not a packet capture but a text dump, which must be the only input and \
                 cannot be followed",
                path.display()
            )),
            None => reject_followed_text(paths, follows).map(|()| Traffic::Capture(paths)),
        }
    }

    /// Like [`Traffic::read`], but also accepts hex digits in place of a file name.
    pub(in crate::cli) fn read_with_hex(
        paths: &'p [PathBuf],
        follows: bool,
    ) -> anyhow::Result<Self> {
        match (paths, follows) {
            ([path], false) if hex_argument::text(path).is_some() => Traffic::read_text(path),
            _ => Traffic::read(paths, follows),
        }
    }

    fn read_text(path: &'p PathBuf) -> anyhow::Result<Self> {
        let text = paste_input::content(path)?;
        Ok(match DumpCapture::convert(&text) {
            Some(dump) => Traffic::Dump(path, dump),
            None => Traffic::Paste(path, text),
        })
    }
}

/// Following a short text would wait for ever for enough bytes to identify a capture.
fn reject_followed_text(paths: &[PathBuf], follows: bool) -> anyhow::Result<()> {
    let is_text = |path: &&PathBuf| follows && path.is_file() && Sniffed::of(path) == Sniffed::Text;
    match paths.iter().find(is_text) {
        Some(path) => Err(anyhow!(
            "{} is not a packet capture but text, which cannot be followed",
            path.display()
        )),
        None => Ok(()),
    }
}

/// Whether `path` is a broker's file or directory, or a paste that is not known to be a dump.
pub(in crate::cli) fn may_have_batches(path: &Path, topic: &TopicArg) -> bool {
    let is_dump = || path.is_file() && may_be_dump(path);
    segment_input::is_log(path, topic) || (Sniffed::of(path).is_paste() && !is_dump())
}

/// Whether `path` is a dump or, for standard input, which is not consumed, may be one.
pub(in crate::cli) fn may_be_dump(path: &Path) -> bool {
    let converts = || input::read(path).is_ok_and(|text| DumpCapture::convert(&text).is_some());
    Sniffed::of(path) == Sniffed::Text && (!path.is_file() || converts())
}

/// What the first bytes of an input reveal.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::cli) enum Sniffed {
    /// Includes what cannot be inspected: an empty or missing file, a directory and a named pipe.
    Capture,
    /// A dump or a paste.
    Text,
    /// Bytes that no capture starts with.
    Binary,
    /// Hex digits in place of a file name.
    HexArgument,
}

impl Sniffed {
    /// Waits for the first bytes of standard input, but does not consume them.
    pub(in crate::cli) fn of(path: &Path) -> Sniffed {
        if hex_argument::text(path).is_some() {
            return Sniffed::HexArgument;
        }
        paste_input::prompt(path);
        let start = peek(path).unwrap_or_default();
        let first = start.get(..SNIFF_LEN as usize).unwrap_or(&start);
        if start.is_empty() || may_be_capture(&start) {
            Sniffed::Capture
        } else if start.len() >= MIN_TEXT_BYTES && hextext::is_text(first) {
            Sniffed::Text
        } else {
            Sniffed::Binary
        }
    }

    /// Whether `decode` reads the input. It reads a dump like any paste.
    pub(in crate::cli) fn is_paste(self) -> bool {
        self != Sniffed::Capture
    }
}

/// The leading bytes of a regular file or of standard input.
fn peek(path: &Path) -> Option<Vec<u8>> {
    if path == Path::new("-") {
        StandardInput::peek().ok()
    } else if path.is_file() {
        Peeked::default().fill(File::open(path).ok()?).ok()
    } else {
        None
    }
}
