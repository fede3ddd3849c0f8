//! Decompresses Kafka's four codecs, including the variants that real clients and brokers write.
//!
//! The result is as much output as could be recovered within a limit, plus any problems. Output is
//! produced incrementally; memory is never reserved for a size that the input merely declares.

mod container;
mod gzip;
mod lz4;
mod snappy;
mod zstd;

use std::{
    fmt,
    io::{self, Read},
    ops::Range,
};

pub(crate) use container::Container;
pub(super) use lz4::linked_flag as linked_lz4_flag;

use super::limits::{CUT_PER_BYTE, MAX_CUT_BYTES};
use crate::protocol::event::{Code, Severity, n_bytes};

/// The compression codec of a batch or message set.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Codec {
    Gzip,
    Snappy,
    Lz4,
    /// Since magic 2 (KIP-110).
    Zstd,
}

impl Codec {
    /// The name as in the `compression.type` setting.
    pub fn name(self) -> &'static str {
        match self {
            Codec::Gzip => "gzip",
            Codec::Snappy => "snappy",
            Codec::Lz4 => "lz4",
            Codec::Zstd => "zstd",
        }
    }
}

impl fmt::Display for Codec {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

/// A problem found in compressed data.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct CodecProblem {
    pub severity: Severity,
    pub code: Code,
    /// The affected range of the compressed input.
    pub range: Range<usize>,
    pub message: String,
}

/// The output of a decompression and the problems found.
#[derive(Debug, Default)]
pub(super) struct Decompressed {
    pub bytes: Vec<u8>,
    pub problems: Vec<CodecProblem>,
    /// The number of empty members, frames or blocks so far.
    empty: u32,
    /// Whether the input is known to be cut, so that the start of a block is wanted too.
    is_cut: bool,
    /// The input of the first LZ4 frame that has content and follows another frame.
    pub later_lz4_frame: Option<Range<usize>>,
}

/// Decompresses `input` to at most `limit` bytes. `magic` is the enclosing record format, which
/// determines the severity of legacy quirks.
pub(super) fn decompress(codec: Codec, magic: i8, input: &[u8], limit: usize) -> Decompressed {
    decompress_into(codec, magic, input, limit, Decompressed::default())
}

/// As much as the start of some compressed data yields. An incomplete block is padded with zeros.
pub(super) fn decompress_cut(codec: Codec, magic: i8, input: &[u8]) -> Vec<u8> {
    let limit = MAX_CUT_BYTES.min(CUT_PER_BYTE * input.len());
    let out = Decompressed { is_cut: true, ..Decompressed::default() };
    decompress_into(codec, magic, input, limit, out).bytes
}

fn decompress_into(
    codec: Codec,
    magic: i8,
    input: &[u8],
    limit: usize,
    mut out: Decompressed,
) -> Decompressed {
    match codec {
        Codec::Gzip => gzip::decompress_into(input, limit, &mut out),
        Codec::Snappy => snappy::decompress_into(input, limit, &mut out),
        Codec::Lz4 => lz4::decompress_into(magic, input, limit, &mut out),
        Codec::Zstd => zstd::decompress_into(input, limit, &mut out),
    }
    out
}

/// Decompression has stopped, and the reason has been recorded.
#[derive(Debug)]
struct Stopped;

impl Decompressed {
    /// Whether the output may be incomplete.
    pub(super) fn is_partial(&self) -> bool {
        let mut codes = self.problems.iter().map(|problem| problem.code);
        codes.any(|code| matches!(code, Code::Decompression | Code::Bound))
    }

    /// Whether a limit of ours has cut the output.
    pub(super) fn is_bounded(&self) -> bool {
        self.problems.iter().any(|problem| problem.code == Code::Bound)
    }

    fn report(&mut self, severity: Severity, code: Code, range: Range<usize>, message: String) {
        self.problems.push(CodecProblem { severity, code, range, message });
    }

    /// Records that the bytes in `range` are invalid.
    fn invalid(&mut self, range: Range<usize>, message: String) -> Stopped {
        self.report(Severity::Error, Code::Decompression, range, message);
        Stopped
    }

    /// Records that the output limit was reached.
    fn limit_reached(&mut self, range: Range<usize>, limit: usize) -> Stopped {
        let message = format!(
            "decompression stopped after {}: the limit on decompressed data was reached",
            n_bytes(limit as u64)
        );
        self.report(Severity::Warning, Code::Bound, range, message);
        Stopped
    }

    /// Counts an empty part, and stops if there are too many.
    fn count_empty_part(&mut self, range: Range<usize>) -> Result<(), Stopped> {
        self.empty += 1;
        if self.empty <= super::limits::MAX_EMPTY_PARTS {
            return Ok(());
        }
        let message = format!("decompression stopped after {} empty parts", self.empty - 1);
        self.report(Severity::Warning, Code::Bound, range, message);
        Err(Stopped)
    }

    /// Appends the output of `reader`, and returns whether `limit` was reached. Output read before
    /// an error is kept.
    fn read(&mut self, reader: impl Read, limit: usize) -> io::Result<bool> {
        let capacity = limit.saturating_sub(self.bytes.len());
        reader
            .take(capacity as u64 + 1)
            .read_to_end(&mut self.bytes)
            .inspect_err(|_| self.bytes.truncate(limit))?;
        let is_over_limit = self.bytes.len() > limit;
        self.bytes.truncate(limit);
        Ok(is_over_limit)
    }
}
