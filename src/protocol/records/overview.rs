//! Parses only the header of a batch or message set entry, for listings.

use super::{Attributes, TimestampType, header::MAGIC_AT, plausible::min_size};
use crate::protocol::wire::{BufferId, Cursor};

/// The unvalidated header fields of a batch or message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Overview {
    /// 0 or 1 for a message set entry, 2 for a batch.
    pub magic: i8,
    pub attributes: Attributes,
    /// The first offset; `None` for a compressed message, which stores only its last offset.
    pub base_offset: Option<i64>,
    pub last_offset: i64,
    /// Milliseconds since the Unix epoch; `None` for magic 0 and for a batch with a delete horizon.
    pub base_timestamp: Option<i64>,
    pub max_timestamp: Option<i64>,
    /// The fields that only batches have.
    pub batch: Option<BatchOverview>,
}

/// The header fields that a batch has and a message does not.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct BatchOverview {
    pub partition_leader_epoch: i32,
    pub producer_id: i64,
    pub producer_epoch: i16,
    pub base_sequence: i32,
    pub records_count: i32,
}

impl Overview {
    /// The number of records; `None` for a compressed message set, which would have to be
    /// decompressed.
    pub fn count(&self) -> Option<i32> {
        match (self.batch, self.attributes.codec_number()) {
            (Some(batch), _) => Some(batch.records_count),
            (None, 0) => Some(1),
            (None, _) => None,
        }
    }

    /// Parses the header at the start of `bytes`; `None` if it is truncated, or has an unknown
    /// magic or an impossible size.
    pub fn of(bytes: &[u8]) -> Option<Overview> {
        let mut cursor = Cursor::new(bytes, BufferId::FRAME);
        let offset = cursor.i64().ok()?;
        let size = usize::try_from(cursor.i32().ok()?).ok()?;
        let magic = bytes.get(MAGIC_AT)?.cast_signed();
        if size < min_size(magic)? {
            return None;
        }
        let leader_epoch_or_crc = cursor.i32().ok()?;
        cursor.i8().ok()?;
        let mut overview = Overview {
            magic,
            attributes: Attributes(0),
            base_offset: Some(offset),
            last_offset: offset,
            base_timestamp: None,
            max_timestamp: None,
            batch: None,
        };
        if magic < 2 {
            overview.attributes = Attributes(cursor.i8().ok()?.cast_unsigned().into());
            if magic == 1 {
                overview.max_timestamp = Some(cursor.i64().ok()?);
                overview.base_timestamp = overview.max_timestamp;
            }
            if overview.attributes.codec_number() != 0 {
                overview.base_offset = None;
                overview.base_timestamp = None;
            }
            return Some(overview);
        }
        cursor.i32().ok()?;
        overview.attributes = Attributes(cursor.i16().ok()?);
        overview.last_offset = offset.wrapping_add(cursor.i32().ok()?.into());
        let base_timestamp = cursor.i64().ok()?;
        let max_timestamp = cursor.i64().ok()?;
        overview.max_timestamp = Some(max_timestamp);
        overview.base_timestamp = match overview.attributes {
            attributes if attributes.timestamp_type() == TimestampType::LogAppendTime => {
                Some(max_timestamp)
            }
            attributes if attributes.has_delete_horizon() => None,
            _ => Some(base_timestamp),
        };
        overview.batch = Some(BatchOverview {
            partition_leader_epoch: leader_epoch_or_crc,
            producer_id: cursor.i64().ok()?,
            producer_epoch: cursor.i16().ok()?,
            base_sequence: cursor.i32().ok()?,
            records_count: cursor.i32().ok()?,
        });
        Some(overview)
    }
}
