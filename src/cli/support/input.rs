//! Reads small inputs into memory, and detects the input type from its first bytes.

use std::{
    fs::File,
    io::{self, BufRead, Read},
    path::Path,
};

use anyhow::{Context, anyhow};

use crate::files::read_limited;
use crate::traffic::capture::{
    Codec, InputFiles, LimitReport, MappedFile, SNIFF_LEN, may_be_capture,
};

/// Maximum size of an input read into memory. It exceeds a broker's default maximum request size,
/// and stops an endless device from exhausting memory. Captures are not subject to it.
const MAX_INPUT_BYTES: u64 = 128 << 20;

/// Whether the input starts with bytes that no capture starts with. Does not consume the input. A
/// named pipe cannot be peeked at, so it is assumed to be a capture.
pub(in crate::cli) fn is_not_capture(path: &Path) -> bool {
    peek(path, SNIFF_LEN).is_some_and(|start| !start.is_empty() && !may_be_capture(&start))
}

/// Up to `len` leading bytes of a regular file, or all that are buffered for standard input.
pub(super) fn peek(path: &Path, len: u64) -> Option<Vec<u8>> {
    if path == Path::new("-") {
        // The bytes stay in the buffer shared by all readers of standard input.
        return io::stdin().lock().fill_buf().ok().map(<[u8]>::to_vec);
    }
    if !path.is_file() {
        return None;
    }
    let (file, mut start) = (File::open(path).ok()?, Vec::new());
    file.take(len).read_to_end(&mut start).ok()?;
    Some(start)
}

/// Whether a file is compressed.
pub(in crate::cli) fn is_compressed(path: &Path) -> bool {
    let mut start = Vec::new();
    let file = File::open(path);
    let read = file.and_then(|file| file.take(SNIFF_LEN).read_to_end(&mut start));
    read.is_ok() && Codec::detect(&start).is_some()
}

/// Reads a file, or standard input for `-`.
pub(in crate::cli) fn read(path: &Path) -> anyhow::Result<Vec<u8>> {
    if path == Path::new("-") {
        read_all(path, Ok(io::stdin().lock()))
    } else if path.is_dir() {
        Err(anyhow!("{} is a directory, expected a file", name(path)))
    } else {
        read_all(path, File::open(path))
    }
}

/// Reads a file that may be compressed.
pub(in crate::cli) fn decompress(path: &Path) -> anyhow::Result<Vec<u8>> {
    read_all(path, MappedFile::decoder(path))
}

fn read_all(path: &Path, reader: io::Result<impl Read>) -> anyhow::Result<Vec<u8>> {
    let files = InputFiles {
        captures: vec![path.to_owned()],
        ..InputFiles::default()
    };
    files.check_stdout()?;
    match reader.and_then(|reader| read_limited(reader, MAX_INPUT_BYTES)) {
        Err(error) if error.kind() == io::ErrorKind::FileTooLarge => Err(anyhow!(
            "{} is {error}; list and show read log segments of any size",
            name(path)
        )),
        result => result.with_context(|| format!("cannot read {}", name(path))),
    }
}

/// The limit reports of the inputs that a command has opened.
#[derive(Clone, Debug, Default)]
pub(in crate::cli) struct OpenedInputs(Vec<LimitReport>);

impl OpenedInputs {
    pub(super) fn add(&mut self, report: &LimitReport) {
        self.0.push(report.clone());
    }

    /// Fails if a limit truncated an input. Called after a command has printed what it could read.
    pub(in crate::cli) fn ensure_complete(&self) -> anyhow::Result<()> {
        let message = self.0.iter().find_map(LimitReport::message);
        message.map_or(Ok(()), |message| Err(anyhow!("{message}")))
    }
}

/// The name of an input in messages.
pub(in crate::cli) fn name(path: &Path) -> String {
    if path == Path::new("-") {
        "standard input".to_owned()
    } else {
        path.display().to_string()
    }
}
