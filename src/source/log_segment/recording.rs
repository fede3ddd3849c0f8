//! Recognises the files that cannot be made again, captures and a broker's files, so that no
//! output in another format replaces one.

use std::{fmt, io, path::Path};

use super::{Segment, index::IndexName, is_snapshot_name, segment_base_offset};
use crate::files;
use crate::traffic::capture::{Format, MappedFile, may_be_capture};

/// The bytes read to recognise a file. A first batch is rarely larger: `message.max.bytes` is 1 MiB
/// by default.
const PREFIX_LEN: u64 = 16 << 20;

/// A kind of file that holds recorded data.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Recording {
    Capture,
    /// Captures are read from tar and zip archives.
    Archive,
    LogSegment,
    Index,
}

impl Recording {
    /// The kind of file that starts with `prefix`, which is not compressed.
    pub(crate) fn detect(prefix: &[u8]) -> Option<Recording> {
        if Format::detect(prefix).is_some() || Format::describe_unsupported(prefix).is_some() {
            Some(Recording::Capture)
        } else if may_be_capture(prefix) {
            Some(Recording::Archive)
        } else {
            Segment::is_segment(prefix, false).then_some(Recording::LogSegment)
        }
    }

    /// Returns the recording that writing to `path` would replace.
    ///
    /// # Errors
    /// That is of another kind than `new`, the content to be written.
    pub(crate) fn replaced_at(
        path: &Path,
        new: Option<Recording>,
    ) -> io::Result<Option<Recording>> {
        match files::is_replaced(path).then(|| Recording::at(path)).flatten() {
            Some(old) if Some(old) != new => Err(io::Error::other(format!(
                "refusing to overwrite {}: it is {old}, and the output has another format",
                path.display()
            ))),
            old => Ok(old),
        }
    }

    fn at(path: &Path) -> Option<Recording> {
        let prefix = MappedFile::read_prefix(path, PREFIX_LEN).ok()?;
        // A broker's files may be empty, preallocated or corrupt.
        let is_segment = segment_base_offset(path).is_some()
            || (is_snapshot_name(path) && prefix.starts_with(&[0]));
        let is_index = IndexName::of(path).is_some_and(|name| name.base_offset.is_some());
        Recording::detect(&prefix)
            .or(is_segment.then_some(Recording::LogSegment))
            .or(is_index.then_some(Recording::Index))
    }
}

impl fmt::Display for Recording {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Recording::Capture => "a packet capture",
            Recording::Archive => "an archive",
            Recording::LogSegment => "a log segment",
            Recording::Index => "a broker's index or snapshot",
        })
    }
}
