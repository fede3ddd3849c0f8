//! Converts capture times, which are nanoseconds since the Unix epoch.

use jiff::Timestamp;

/// The UTC date of a capture time, e.g. `2026-11-01`.
pub fn date(nanos: i64) -> String {
    timestamp(nanos).strftime("%F").to_string()
}

/// A capture time as a `jiff` timestamp.
pub(crate) fn timestamp(nanos: i64) -> Timestamp {
    Timestamp::from_nanosecond(nanos.into()).unwrap_or_default()
}
