//! Detects the file format and compression from an input's first bytes.

use std::fmt;

use super::transit::{self, Start};
use super::{broker_text_file, codec::Codec, file_type, pcap, pcapng};

/// Leading bytes that identify any input: one tar header.
pub(crate) const SNIFF_LEN: u64 = 512;

/// Capture file formats.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Format {
    /// Classic libpcap with micro- or nanosecond timestamps in either byte order, including the
    /// modified format of old Linux distributions.
    Pcap,
    /// The block-based format that Wireshark writes.
    Pcapng,
}

impl Format {
    /// The format that the extension of a file name stands for.
    pub(crate) fn of_name(name: &std::path::Path) -> Option<Format> {
        match name.extension()?.to_ascii_lowercase().to_str()? {
            "pcap" | "cap" => Some(Format::Pcap),
            "pcapng" => Some(Format::Pcapng),
            _ => None,
        }
    }

    /// The common name of the format.
    pub fn name(self) -> &'static str {
        match self {
            Format::Pcap => "pcap",
            Format::Pcapng => "pcapng",
        }
    }

    /// The format of an uncompressed input that starts with `prefix`.
    pub fn detect(prefix: &[u8]) -> Option<Format> {
        if pcap::has_magic(prefix) {
            Some(Format::Pcap)
        } else {
            pcapng::has_magic(prefix).then_some(Format::Pcapng)
        }
    }

    /// Describes an input in a recognised but unsupported capture format.
    pub fn describe_unsupported(prefix: &[u8]) -> Option<&'static str> {
        Some(match prefix.first_chunk::<4>()? {
            b"snoo" if prefix.starts_with(b"snoop\0\0\0") => {
                "a Solaris snoop capture, expected pcap or pcapng; convert it with editcap"
            }
            [0x1c, 0x00, 0x01, 0xab..=0xac] | [0xab..=0xac, 0x01, 0x00, 0x1c] => {
                "an Ixia capture, expected pcap or pcapng; convert it with editcap"
            }
            [0x52, 0x54, 0x53, 0x53] | [0x47, 0x4d, 0x42, 0x55] => {
                "a Microsoft Network Monitor capture, expected pcap or pcapng; \
                 convert it with editcap"
            }
            _ if transit::is_reencoded(prefix) => {
                "a capture that was re-encoded as text, as PowerShell does with 2>&1, *> and \
                 Out-File (before 7.4 with any > or |), and cannot be restored; capture again with \
                 cmd /c \"COMMAND > FILE\", or with tcpdump -w FILE and then kubectl cp or \
                 scp"
            }
            _ => return None,
        })
    }
}

/// Archive formats whose members are read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ArchiveFormat {
    Tar,
    Zip,
}

impl ArchiveFormat {
    /// The format of an uncompressed input that starts with `prefix`.
    pub(crate) fn detect(prefix: &[u8]) -> Option<ArchiveFormat> {
        if Format::detect(prefix).is_some() {
            return None;
        }
        match (prefix, prefix.get(257..265)) {
            // A local file header, or the end record of an empty archive.
            ([b'P', b'K', 3, 4, ..] | [b'P', b'K', 5, 6, ..], _) => Some(ArchiveFormat::Zip),
            (_, Some(b"ustar\x0000" | b"ustar  \0")) => Some(ArchiveFormat::Tar),
            _ => None,
        }
    }
}

/// Whether an input that starts with `prefix` is a capture, or is compressed or an archive and may
/// contain one. A tar archive is recognised only from 265 bytes.
pub fn may_be_capture(prefix: &[u8]) -> bool {
    Codec::detect(prefix).is_some()
        || Start::detect(prefix, true) != Some(Start::Other)
        || transit::is_reencoded(prefix)
        || ArchiveFormat::detect(prefix).is_some()
}

/// The first bytes of an unrecognised input, safe to print.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LeadingBytes {
    bytes: Vec<u8>,
    file_type: Option<String>,
}

impl LeadingBytes {
    /// Keeps the first four of `bytes`.
    pub fn new(bytes: &[u8]) -> LeadingBytes {
        let is_compressed = Codec::detect(bytes).is_some();
        let nested = is_compressed.then_some("data compressed twice; decompress it once first");
        LeadingBytes {
            bytes: bytes.iter().take(4).copied().collect(),
            file_type: nested
                .or_else(|| broker_text_file(bytes))
                .map(str::to_owned)
                .or_else(|| file_type::describe(bytes)),
        }
    }

    /// The text that follows "is not a packet capture".
    pub(crate) fn explanation(&self) -> String {
        match &self.file_type {
            Some(file_type) => format!(" (it looks like {file_type})"),
            None => format!(
                ": it starts with {self}, expected pcap or pcapng, plain, compressed or in an \
                 archive; use kafscope decode for pasted text, raw bytes and log segments"
            ),
        }
    }
}

impl fmt::Display for LeadingBytes {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "0x{}", hex::encode(&self.bytes))?;
        if self.bytes.iter().all(|byte| matches!(byte, b' '..=b'~')) {
            write!(f, " '{}'", String::from_utf8_lossy(&self.bytes))?;
        }
        Ok(())
    }
}
