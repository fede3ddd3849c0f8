//! Detects whether the input is a Kafka log segment rather than a capture.

use std::path::{Path, PathBuf};

use anyhow::anyhow;

use super::input;
use crate::{
    capture::{Codec, SNIFF_LEN, may_be_capture},
    cli::args::{ExchangeOptions, applies_phrase},
    log_segment::Segment,
    session::MappedFile,
};

/// Offset of the magic byte, which is the same in every batch format.
const MAGIC_OFFSET: usize = 16;

/// Opens the input if it is a single log segment. Fails if a segment is one of several inputs.
pub(in crate::cli) fn detect(paths: &[PathBuf]) -> anyhow::Result<Option<(&Path, MappedFile)>> {
    if let [path] = paths {
        return Ok(open(path)?.map(|file| (path.as_path(), file)));
    }
    for path in paths {
        // The offsets of different segments are unrelated.
        if open(path)?.is_some() {
            return Err(anyhow!(
                "{} is a log segment and cannot be combined with other inputs",
                path.display()
            ));
        }
    }
    Ok(None)
}

/// Fails if any option other than those in `allowed` applies only to exchanges.
pub(in crate::cli) fn reject_exchange_options(
    path: &Path,
    options: &ExchangeOptions,
    allowed: &[&str],
) -> anyhow::Result<()> {
    match applies_phrase(&options.given(allowed)) {
        None => Ok(()),
        Some(phrase) => Err(anyhow!(
            "{} is a log segment; {phrase} only to captures",
            path.display()
        )),
    }
}

/// Opens `path` if it is a log segment. Pipes never are, since checking would consume them.
///
/// # Errors
/// Fails if a compressed segment cannot be decompressed.
fn open(path: &Path) -> anyhow::Result<Option<MappedFile>> {
    if !path.is_file() {
        return Ok(None);
    }
    let Ok(start) = MappedFile::read_prefix(path, SNIFF_LEN) else {
        return Ok(None);
    };
    if start.is_empty() || may_be_capture(&start) {
        return Ok(None);
    }
    let is_compressed = input::is_compressed(path);
    let may_be_batch = start.get(MAGIC_OFFSET).is_some_and(|&magic| magic <= 2);
    // Avoid decompressing an entire file that cannot be a segment.
    if is_compressed && !may_be_batch && !has_segment_name(path) {
        return Ok(None);
    }
    let file = match MappedFile::open(path) {
        Ok(file) => file,
        Err(error) if is_compressed => return Err(error.into()),
        Err(_) => return Ok(None),
    };
    Ok(Segment::is_segment(file.bytes(), has_segment_name(path)).then_some(file))
}

/// Whether the file name is a 20-digit base offset plus `.log`, and optionally a codec's extension.
fn has_segment_name(path: &Path) -> bool {
    let is_offset = |stem: &str| stem.len() == 20 && stem.bytes().all(|byte| byte.is_ascii_digit());
    let name = path.file_name().and_then(|name| name.to_str());
    let name = name.unwrap_or_default();
    let name = Codec::EXTENSIONS
        .iter()
        .find_map(|extension| name.strip_suffix(extension)?.strip_suffix('.'))
        .unwrap_or(name);
    name.strip_suffix(".log").is_some_and(is_offset)
}
