//! Detects and parses the pcap and pcapng file formats.
//!
//! `pcap-parser` parses well-formed input. Its slice parsers run directly on the memory map,
//! because its buffered readers copy data and cannot seek. [`recovery`] reads what it rejects.

mod clock;
mod detect;
pub(super) mod options;
pub(super) mod pcap;
pub(super) mod pcapng;
pub(super) mod recovery;

pub use detect::{Compression, Format, may_be_capture};
pub(super) use detect::{LeadingBytes, zstd_decoder};
