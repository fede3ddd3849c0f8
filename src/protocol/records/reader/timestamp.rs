//! Reports timestamps that cannot be milliseconds since the Unix epoch.

use std::ops::Range;

use crate::protocol::event::{Code, FieldRef, Severity, Sink, Walker};
use crate::protocol::wire::Span;

/// The value of an absent timestamp. Kafka rejects all other negative values.
const NO_TIMESTAMP: i64 = -1;

/// The years 2000 to 2199, in milliseconds since the Unix epoch.
const RECENT: Range<i64> = 946_684_800_000..7_258_118_400_000;

/// Warns if the field `name` holds an impossible timestamp, and returns whether it is possible.
#[inline]
pub(super) fn check_timestamp<S: Sink>(
    walker: &mut Walker<'_, S>,
    name: &'static str,
    millis: i64,
    span: Span,
) -> bool {
    let is_possible = (NO_TIMESTAMP..RECENT.end).contains(&millis);
    if !is_possible {
        let (place, message) = (FieldRef::Field(name), describe(millis));
        walker.problem(Severity::Warning, Code::Inconsistent, place, span, message);
    }
    is_possible
}

#[cold]
fn describe(stored: i64) -> String {
    let why = match stored {
        ..0 => "negative, and only -1 means none",
        _ => "after the year 2199",
    };
    let causes = [
        (stored / 1_000, "; it may be in microseconds"),
        (stored / 1_000_000, "; it may be in nanoseconds"),
        (stored.swap_bytes(), "; it may be little-endian"),
    ];
    let cause = causes
        .into_iter()
        .find_map(|(millis, cause)| RECENT.contains(&millis).then_some(cause))
        .unwrap_or_default();
    format!("timestamp {stored} is out of range for milliseconds since 1970 ({why}){cause}")
}
