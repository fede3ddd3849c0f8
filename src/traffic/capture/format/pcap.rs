//! Parses the classic pcap format (draft-ietf-opsawg-pcap) with `pcap-parser`.

use pcap_parser::{
    parse_pcap_frame, parse_pcap_frame_be, parse_pcap_frame_modified, parse_pcap_header,
};

use crate::traffic::capture::LinkType;

pub(crate) const FILE_HEADER_LEN: usize = 24;

const RECORD_HEADER_LEN: usize = 16;

/// The modified format of old Linux distributions adds the interface, protocol and packet type.
const MODIFIED_RECORD_HEADER_LEN: usize = 24;

const MAGIC_BE: [u8; 4] = [0xa1, 0xb2, 0xc3, 0xd4];
const MODIFIED_MAGIC_BE: [u8; 4] = [0xa1, 0xb2, 0xcd, 0x34];

/// A record that claims more than this is corrupt. Interfaces send up to 64 KiB, and segmentation
/// offload of jumbo payloads half a MiB.
pub(crate) const MAX_PACKET_LEN: u32 = 1 << 24;

/// The largest snap length in use: segmentation offload sends four times 64 KiB.
pub(super) const MAX_SNAP_LEN: u32 = 1 << 18;

/// Consecutive packets are rarely more than a year apart. In nanoseconds.
pub(super) const MAX_TIME_STEP: i64 = 366 * 86_400 * 1_000_000_000;

/// The settings from a file header that are needed to parse its records.
#[derive(Clone, Copy, Debug)]
pub(crate) struct PcapLayout {
    pub(super) big_endian: bool,
    is_modified: bool,
    /// Nanoseconds per unit of a timestamp's fractional part.
    unit: u32,
    snap_len: u32,
    pub(crate) link: LinkType,
}

/// The header of a packet record.
#[derive(Clone, Copy, Debug)]
pub(crate) struct RecordHeader {
    /// Nanoseconds since the Unix epoch.
    pub(crate) time: i64,
    /// The fractional part of the timestamp, as stored.
    pub(super) fraction: u32,
    pub(crate) captured_len: u32,
    pub(crate) original_len: u32,
}

/// Whether `bytes` start with the magic number of any variant, in either byte order.
pub(super) fn has_magic(bytes: &[u8]) -> bool {
    let is_magic = |magic| matches!(magic, 0xa1b2_c3d4_u32 | 0xa1b2_3c4d | 0xa1b2_cd34);
    let first = bytes.first_chunk().copied().map(u32::from_be_bytes);
    first.is_some_and(|magic| is_magic(magic) || is_magic(magic.swap_bytes()))
}

impl PcapLayout {
    /// Parses the file header at the start of `bytes`.
    pub(crate) fn parse(bytes: &[u8]) -> Option<PcapLayout> {
        let mut bytes = *bytes.first_chunk::<FILE_HEADER_LEN>()?;
        // `pcap-parser` knows the modified format only as little-endian. The file headers of the
        // two formats differ only in the magic.
        let is_modified_be = bytes.starts_with(&MODIFIED_MAGIC_BE);
        if is_modified_be {
            *bytes.first_chunk_mut()? = MAGIC_BE;
        }
        let (_, header) = parse_pcap_header(&bytes).ok()?;
        Some(PcapLayout {
            big_endian: header.is_bigendian(),
            is_modified: is_modified_be || header.is_modified_format(),
            unit: if header.is_nanosecond_precision() { 1 } else { 1000 },
            snap_len: header.snaplen,
            // The upper bits give the FCS length, which is not needed: IP has its own length field.
            link: LinkType(header.network.0 as u16),
        })
    }

    /// Parses the record at the start of `bytes` into its header and data; `None` if it is
    /// incomplete.
    #[inline(always)]
    pub(crate) fn parse_record(self, bytes: &[u8]) -> Option<(RecordHeader, &[u8])> {
        let parsed = match (self.big_endian, self.is_modified) {
            (false, false) => parse_pcap_frame(bytes),
            (false, true) => parse_pcap_frame_modified(bytes),
            (true, _) => parse_pcap_frame_be(bytes),
        };
        let (_, frame) = parsed.ok()?;
        let header = self.header([frame.ts_sec, frame.ts_usec, frame.caplen, frame.origlen]);
        let data = if self.big_endian && self.is_modified {
            // The record was parsed as a standard one, whose data starts eight bytes earlier.
            bytes.get(self.header_len()..self.record_len(&header))?
        } else {
            frame.data
        };
        Some((header, data))
    }

    /// Builds a record header from its four fields, in file order.
    #[inline]
    pub(super) fn header(self, fields: [u32; 4]) -> RecordHeader {
        let [seconds, fraction, captured_len, original_len] = fields;
        RecordHeader {
            time: i64::from(seconds) * 1_000_000_000 + i64::from(fraction) * i64::from(self.unit),
            fraction,
            captured_len,
            original_len,
        }
    }

    /// Length of a record header.
    #[inline]
    pub(crate) fn header_len(self) -> usize {
        if self.is_modified { MODIFIED_RECORD_HEADER_LEN } else { RECORD_HEADER_LEN }
    }

    /// Length of a record, including its header.
    #[inline]
    pub(crate) fn record_len(self, header: &RecordHeader) -> usize {
        self.header_len().saturating_add(header.captured_len as usize)
    }

    /// Whether a record can be accepted without inspecting what follows it.
    #[inline]
    pub(crate) fn is_trusted(self, header: &RecordHeader, last_time: i64) -> bool {
        header.captured_len <= MAX_PACKET_LEN && self.is_plausible(header, last_time)
    }

    /// Whether a header looks like those that capture tools write. `last_time` is the time of the
    /// previous packet, or 0. An implausible record may still be genuine.
    #[inline]
    pub(super) fn is_plausible(self, header: &RecordHeader, last_time: i64) -> bool {
        let max_len = match self.snap_len {
            0 => MAX_SNAP_LEN,
            snap_len => snap_len.max(1 << 16),
        };
        header.captured_len <= max_len
            && header.captured_len <= header.original_len
            && header.original_len > 0
            && i64::from(header.fraction) * i64::from(self.unit) < 1_000_000_000
            && (last_time == 0 || (header.time - last_time).abs() < MAX_TIME_STEP)
    }
}
