//! Detects the file format and compression from an input's first bytes.

use std::fmt;
use std::io::{self, Read};

/// Capture file formats.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Format {
    /// Classic libpcap with micro- or nanosecond timestamps in either byte order, including the
    /// modified format of old Linux distributions.
    Pcap,
    /// The block-based format that Wireshark writes.
    Pcapng,
}

/// Supported compression formats.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Compression {
    Gzip,
    Zstd,
}

impl Compression {
    /// The name of the command-line tool for this format.
    pub fn name(self) -> &'static str {
        match self {
            Compression::Gzip => "gzip",
            Compression::Zstd => "zstd",
        }
    }

    /// The compression of an input that starts with `prefix`.
    pub fn detect(prefix: &[u8]) -> Option<Compression> {
        match prefix {
            [0x1f, 0x8b, ..] => Some(Compression::Gzip),
            [0x28, 0xb5, 0x2f, 0xfd, ..] => Some(Compression::Zstd),
            // A skippable frame, which pzstd and others put first.
            [0x50..=0x5f, 0x2a, 0x4d, 0x18, ..] => Some(Compression::Zstd),
            _ => None,
        }
    }
}

impl Format {
    /// The common name of the format.
    pub fn name(self) -> &'static str {
        match self {
            Format::Pcap => "pcap",
            Format::Pcapng => "pcapng",
        }
    }

    /// The format of an uncompressed input that starts with `prefix`.
    pub fn detect(prefix: &[u8]) -> Option<Format> {
        match prefix.first_chunk::<4>()? {
            [0xa1, 0xb2, 0xc3, 0xd4]
            | [0xd4, 0xc3, 0xb2, 0xa1]
            | [0xa1, 0xb2, 0x3c, 0x4d]
            | [0x4d, 0x3c, 0xb2, 0xa1]
            | [0xa1, 0xb2, 0xcd, 0x34]
            | [0x34, 0xcd, 0xb2, 0xa1] => Some(Format::Pcap),
            [0x0a, 0x0d, 0x0d, 0x0a] => {
                // The byte-order magic distinguishes it from text that starts with blank lines.
                matches!(
                    prefix.get(8..12)?,
                    [0x1a, 0x2b, 0x3c, 0x4d] | [0x4d, 0x3c, 0x2b, 0x1a]
                )
                .then_some(Format::Pcapng)
            }
            _ => None,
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
            _ => return None,
        })
    }
}

/// Creates a decoder that accepts the windows of `zstd --long=31`, which suits captures because
/// they repeat over long distances.
pub(crate) fn zstd_decoder(from: impl Read) -> io::Result<impl Read> {
    let mut decoder = zstd::Decoder::new(from)?;
    decoder.window_log_max(if usize::BITS > 32 { 31 } else { 30 })?;
    Ok(decoder)
}

/// Whether an input that starts with `prefix` is a capture, or is compressed and may contain one.
pub fn may_be_capture(prefix: &[u8]) -> bool {
    Compression::detect(prefix).is_some() || Format::detect(prefix).is_some()
}

/// The first bytes of an unrecognised input, safe to print.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LeadingBytes(Vec<u8>);

impl LeadingBytes {
    /// Keeps the first four of `bytes`.
    pub fn new(bytes: &[u8]) -> LeadingBytes {
        LeadingBytes(bytes.iter().take(4).copied().collect())
    }
}

impl fmt::Display for LeadingBytes {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("0x")?;
        for byte in &self.0 {
            write!(f, "{byte:02x}")?;
        }
        if self.0.iter().all(|byte| matches!(byte, b' '..=b'~')) {
            write!(f, " '{}'", String::from_utf8_lossy(&self.0))?;
        }
        Ok(())
    }
}
