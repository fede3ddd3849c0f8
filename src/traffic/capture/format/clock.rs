//! Converts pcapng timestamps to nanoseconds.
//!
//! `pcap-parser` is not used for this because it reads `if_tsoffset` as little-endian in every
//! section.

use pcap_parser::OptionCode;

/// The default `if_tsresol`: microseconds.
const DEFAULT_RESOLUTION: u8 = 6;

/// The timestamp resolution and offset of an interface.
#[derive(Clone, Copy, Debug)]
pub(super) struct Clock {
    resolution: Resolution,
    /// Nanoseconds added to every timestamp.
    offset: i64,
}

#[derive(Clone, Copy, Debug)]
enum Resolution {
    /// Nanoseconds per tick.
    Coarse(i64),
    /// Ticks per nanosecond.
    Fine(u64),
    /// Ticks per second, as a power of two.
    Binary(u32),
}

impl Default for Clock {
    fn default() -> Clock {
        Clock::new(DEFAULT_RESOLUTION, 0)
    }
}

impl Clock {
    /// Reads `if_tsresol` and `if_tsoffset` from the options of an interface description block.
    pub(super) fn from_options<'a>(
        options: impl Iterator<Item = (OptionCode, &'a [u8])>,
        big_endian: bool,
    ) -> Clock {
        let (mut resolution, mut offset) = (DEFAULT_RESOLUTION, 0);
        for (code, value) in options {
            match (code, value.first_chunk::<8>()) {
                (OptionCode::IfTsresol, _) => {
                    resolution = *value.first().unwrap_or(&DEFAULT_RESOLUTION);
                }
                (OptionCode::IfTsoffset, Some(bytes)) => {
                    offset = if big_endian {
                        i64::from_be_bytes(*bytes)
                    } else {
                        i64::from_le_bytes(*bytes)
                    };
                }
                _ => {}
            }
        }
        Clock::new(resolution, offset)
    }

    fn new(resolution: u8, offset_seconds: i64) -> Clock {
        let power = u32::from(resolution & 0x7f);
        let resolution = if resolution & 0x80 != 0 {
            Resolution::Binary(power.min(63))
        } else if power <= 9 {
            Resolution::Coarse(10i64.pow(9 - power))
        } else {
            Resolution::Fine(10u64.pow((power - 9).min(19)))
        };
        Clock { resolution, offset: offset_seconds.saturating_mul(1_000_000_000) }
    }

    #[inline]
    pub(super) fn nanoseconds(self, ticks: u64) -> i64 {
        let since = match self.resolution {
            Resolution::Coarse(each) => {
                i64::try_from(ticks).unwrap_or(i64::MAX).saturating_mul(each)
            }
            Resolution::Fine(each) => i64::try_from(ticks / each).unwrap_or(i64::MAX),
            Resolution::Binary(power) => {
                i64::try_from((u128::from(ticks) * 1_000_000_000) >> power).unwrap_or(i64::MAX)
            }
        };
        since.saturating_add(self.offset)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn converts_decimal_and_binary_resolutions() {
        for (resolution, offset, ticks, nanoseconds) in [
            (6, 0, 1_500_000, 1_500_000_000),
            (9, 0, 7, 7),
            (0, 10, 3, 13_000_000_000),
            (12, 0, 5_999, 5),
            (0x80 | 10, 0, 1536, 1_500_000_000),
            (3, -1, 500, -500_000_000),
            (0, 0, u64::MAX, i64::MAX),
            (0xff, 0, u64::MAX, 1_999_999_999),
        ] {
            let clock = Clock::new(resolution, offset);
            assert_eq!(clock.nanoseconds(ticks), nanoseconds, "{resolution} {ticks}");
        }
    }
}
