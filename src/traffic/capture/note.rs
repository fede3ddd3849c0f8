//! Non-fatal problems and remarks found while reading a capture.

use std::fmt;

use super::FileOffset;

/// A warning or remark about a position in an input.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Note {
    /// Where it occurred.
    pub place: FileOffset,
    /// Number of the next packet at that position, or 0 for a remark on the file as a whole.
    pub packet: u64,
    /// What occurred.
    pub trouble: CaptureWarning,
}

/// The kinds of notes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum CaptureWarning {
    /// The file ends inside a record.
    Cut { needed: u64, found: u64 },
    /// A record claims an impossible length and no valid record follows. The rest of the file is
    /// not read.
    AbsurdLength { claimed: u64, limit: u64 },
    /// A malformed pcapng block was skipped. If its length is invalid, so was the rest of the file.
    BadBlock { block_type: u32, length: u32 },
    /// The trailing length of a pcapng block differs from the leading one, which is used.
    TwoLengths { block_type: u32, length: u32 },
    /// Invalid bytes were skipped up to the next record.
    Skipped { len: u64 },
    /// The file ends with invalid bytes.
    Garbage { len: u64 },
    /// The packets of the file have this many comments. Their text can have a secret, because some
    /// recorders write each process's command line there.
    Comments { n: u64 },
    /// What happened to the file in transit, and was undone or skipped.
    Transit { text: String },
    /// A packet on an undeclared interface was skipped.
    UnknownInterface { interface: u32 },
    /// The first simple packet block of a file; `is_first` if no packet with a timestamp precedes
    /// it.
    NoTime { is_first: bool },
    /// The compressed data is truncated or corrupt after this offset.
    Decompression { message: String },
    /// Reading failed after this offset.
    Read { message: String },
}

impl fmt::Display for Note {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.packet > 0 {
            write!(f, "packet {} at offset {}: ", self.packet, self.place.offset())?;
        }
        match &self.trouble {
            CaptureWarning::Cut { needed, found } => {
                write!(f, "the file is truncated ({needed} bytes needed, {found} available)")
            }
            CaptureWarning::AbsurdLength { claimed, limit } => write!(
                f,
                "record length {claimed} exceeds the limit of {limit} bytes; \
                 the rest of the file is not read"
            ),
            CaptureWarning::BadBlock { block_type, length } => write!(
                f,
                "skipped a block of type 0x{block_type:08x} whose length of {length} bytes \
                 does not match its content"
            ),
            CaptureWarning::TwoLengths { block_type, length } => write!(
                f,
                "block of type 0x{block_type:08x} and {length} bytes has a different \
                 trailing length"
            ),
            CaptureWarning::Skipped { len } => {
                write!(f, "skipped {len} invalid bytes; resuming at the next packet record")
            }
            CaptureWarning::Garbage { len } => {
                write!(f, "the last {len} bytes of the file are not a packet record")
            }
            CaptureWarning::Comments { n } => {
                let noun = if *n == 1 { "comment" } else { "comments" };
                write!(f, "the packets have {n} {noun}; see show --provenance, or v in the TUI")
            }
            CaptureWarning::Transit { text } => f.write_str(text),
            CaptureWarning::UnknownInterface { interface } => {
                write!(f, "captured on interface {interface}, which the file does not describe")
            }
            CaptureWarning::NoTime { is_first } => {
                let shown = match is_first {
                    true => "1970-01-01",
                    false => "the previous packet's time",
                };
                write!(
                    f,
                    "simple packet blocks have no timestamp, so {shown} is shown; \
                     their times and latencies are meaningless"
                )
            }
            CaptureWarning::Decompression { message } => {
                write!(f, "decompression stopped: {message}")
            }
            CaptureWarning::Read { message } => write!(f, "reading stopped: {message}"),
        }
    }
}
