//! The layout of a record batch header (KIP-98), and direct access to its fields.

use super::{Attributes, checksum::Polynomial};

/// Offset of the size field, the same in all formats.
pub(crate) const LENGTH_AT: usize = 8;
/// Length of the offset and size fields, which the size does not include.
pub const LOG_OVERHEAD: usize = 12;
/// Offset of the magic byte, the same in all formats.
pub const MAGIC_AT: usize = 16;
pub(super) const CRC_AT: usize = 17;
/// Offset of the attributes, which is also where the bytes that the CRC covers begin.
pub(crate) const ATTRIBUTES_AT: usize = 21;
const LAST_OFFSET_DELTA_AT: usize = 23;
const BASE_TIMESTAMP_AT: usize = 27;
const MAX_TIMESTAMP_AT: usize = 35;
const PRODUCER_ID_AT: usize = 43;
const PRODUCER_EPOCH_AT: usize = 51;
pub(super) const BASE_SEQUENCE_AT: usize = 53;
pub(super) const RECORDS_COUNT_AT: usize = 57;
/// Length of a batch header, which no message header exceeds.
pub(crate) const BATCH_HEADER_LEN: usize = 61;

/// An integer of the batch header.
pub(crate) struct HeaderField {
    pub name: &'static str,
    pub at: usize,
    pub len: usize,
    /// A value that can stand in for a missing field; `None` if the records would contradict any.
    pub default: Option<i64>,
}

const fn field(name: &'static str, at: usize, len: usize, default: Option<i64>) -> HeaderField {
    HeaderField { name, at, len, default }
}

pub(crate) const HEADER_FIELDS: [HeaderField; 13] = [
    field("base_offset", 0, 8, Some(0)),
    field("batch_length", LENGTH_AT, 4, Some(0)),
    field("partition_leader_epoch", LOG_OVERHEAD, 4, Some(-1)),
    field("magic", MAGIC_AT, 1, Some(2)),
    field("crc", CRC_AT, 4, Some(0)),
    field("attributes", ATTRIBUTES_AT, 2, Some(0)),
    field("last_offset_delta", LAST_OFFSET_DELTA_AT, 4, Some(0)),
    field("base_timestamp", BASE_TIMESTAMP_AT, 8, None),
    field("max_timestamp", MAX_TIMESTAMP_AT, 8, None),
    field("producer_id", PRODUCER_ID_AT, 8, Some(-1)),
    field("producer_epoch", PRODUCER_EPOCH_AT, 2, Some(-1)),
    field("base_sequence", BASE_SEQUENCE_AT, 4, Some(-1)),
    field("records_count", RECORDS_COUNT_AT, 4, Some(1)),
];

/// The size field of the batch or message at the start of `bytes`.
pub(super) fn size_field(bytes: &[u8]) -> Option<i32> {
    Some(i32::from_be_bytes(*bytes.get(LENGTH_AT..)?.first_chunk()?))
}

/// The length of the batch or message at the start of `bytes`, according to its size field.
pub(crate) fn declared_len(bytes: &[u8]) -> Option<usize> {
    Some(LOG_OVERHEAD + usize::try_from(size_field(bytes)?).ok()?)
}

/// Bytes read as a batch header. Nothing is validated, not even the magic.
#[derive(Clone, Copy)]
pub(crate) struct BatchHeader<'a>(pub(super) &'a [u8; BATCH_HEADER_LEN]);

impl BatchHeader<'_> {
    /// The header at the start of `bytes`; `None` if it is truncated.
    pub(crate) fn of(bytes: &[u8]) -> Option<BatchHeader<'_>> {
        bytes.first_chunk().map(BatchHeader)
    }

    pub(crate) fn base_offset(self) -> i64 {
        i64::from_be_bytes(self.field(0))
    }

    pub(crate) fn batch_length(self) -> i32 {
        i32::from_be_bytes(self.field(LENGTH_AT))
    }

    pub(crate) fn magic(self) -> u8 {
        self.0[MAGIC_AT]
    }

    pub(super) fn crc(self) -> u32 {
        u32::from_be_bytes(self.field(CRC_AT))
    }

    pub(crate) fn attributes(self) -> Attributes {
        Attributes(i16::from_be_bytes(self.field(ATTRIBUTES_AT)))
    }

    pub(crate) fn last_offset_delta(self) -> i32 {
        i32::from_be_bytes(self.field(LAST_OFFSET_DELTA_AT))
    }

    pub(crate) fn base_timestamp(self) -> i64 {
        i64::from_be_bytes(self.field(BASE_TIMESTAMP_AT))
    }

    pub(crate) fn max_timestamp(self) -> i64 {
        i64::from_be_bytes(self.field(MAX_TIMESTAMP_AT))
    }

    pub(crate) fn producer_id(self) -> i64 {
        i64::from_be_bytes(self.field(PRODUCER_ID_AT))
    }

    pub(crate) fn base_sequence(self) -> i32 {
        i32::from_be_bytes(self.field(BASE_SEQUENCE_AT))
    }

    pub(crate) fn records_count(self) -> i32 {
        i32::from_be_bytes(self.field(RECORDS_COUNT_AT))
    }

    /// Whether the stored CRC is that of `batch`, which starts with this header.
    pub(crate) fn crc_matches(self, batch: &[u8]) -> bool {
        let covered = batch.get(ATTRIBUTES_AT..);
        covered.is_some_and(|covered| Polynomial::Crc32c.of(covered) == self.crc())
    }

    fn field<const N: usize>(self, at: usize) -> [u8; N] {
        let bytes = self.0.get(at..).and_then(<[u8]>::first_chunk);
        bytes.copied().unwrap_or([0; N])
    }
}
