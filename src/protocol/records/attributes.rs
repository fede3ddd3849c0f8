//! The attributes bit field of record batches and messages.

use super::Codec;

/// Attributes of a record batch, or of a message of magic 0 or 1, which has only the low byte.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Attributes(pub i16);

/// The source of the timestamps.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum TimestampType {
    /// The producer sets a timestamp for each record.
    CreateTime,
    /// The broker sets the batch's maximum timestamp, which applies to every record (KIP-32).
    LogAppendTime,
}

impl Attributes {
    /// The number of the codec, 0 for none.
    pub fn codec_number(self) -> i16 {
        self.0 & 7
    }

    /// The codec; `None` if the data is uncompressed or the codec is unknown.
    pub fn codec(self) -> Option<Codec> {
        match self.codec_number() {
            1 => Some(Codec::Gzip),
            2 => Some(Codec::Snappy),
            3 => Some(Codec::Lz4),
            4 => Some(Codec::Zstd),
            _ => None,
        }
    }

    /// The same attributes with another codec.
    pub(crate) fn with_codec(self, codec: Option<Codec>) -> Attributes {
        let mut all = (0..=7).map(|number| Attributes(self.0 & !7 | number));
        all.find(|attributes| attributes.codec() == codec).unwrap_or(self)
    }

    /// The source of the timestamps (bit 3).
    pub fn timestamp_type(self) -> TimestampType {
        if self.has(3) { TimestampType::LogAppendTime } else { TimestampType::CreateTime }
    }

    /// Whether the batch belongs to a transaction (bit 4, KIP-98).
    pub fn is_transactional(self) -> bool {
        self.has(4)
    }

    /// Whether the batch holds control records rather than data (bit 5, KIP-98).
    pub fn is_control(self) -> bool {
        self.has(5)
    }

    /// Whether the base timestamp is the time from which tombstones may be deleted (bit 6,
    /// KIP-534).
    pub fn has_delete_horizon(self) -> bool {
        self.has(6)
    }

    /// The bits that are set but undefined.
    pub fn unknown(self) -> i16 {
        self.0 & !0x7f
    }

    fn has(self, bit: u32) -> bool {
        self.0 >> bit & 1 == 1
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn decodes_each_attribute_bit() {
        let all = Attributes(0x7c);
        assert_eq!(all.codec(), Some(Codec::Zstd));
        assert_eq!(all.timestamp_type(), TimestampType::LogAppendTime);
        assert!(all.is_transactional() && all.is_control() && all.has_delete_horizon());
        assert_eq!(all.unknown(), 0);
        let invalid = Attributes(0x85);
        assert_eq!((invalid.codec(), invalid.codec_number(), invalid.unknown()), (None, 5, 0x80));
        assert_eq!(Attributes(0).timestamp_type(), TimestampType::CreateTime);
    }
}
