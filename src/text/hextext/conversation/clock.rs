//! The timestamps that dump tools and loggers print.

use jiff::{civil, tz::Offset};

use super::syntax::{Pattern, group, lines, parse};
use crate::text::hextext::lex::bytes::slice;

const SECOND: i64 = 1_000_000_000;
const DAY: i64 = 86_400 * SECOND;

/// Timestamps are looked for in this many bytes at the start of a line.
const MAX_PREFIX_LEN: usize = 200;

/// An optional date, a time and an optional zone; or Unix time.
static TIMESTAMP: Pattern = Pattern::new(
    r"(?x) (?:^|[^\w:.])
    (?: (?:(\d{4})[-/](\d\d)[-/](\d\d)[T\ ])? ([0-2]\d):([0-5]\d):([0-6]\d) (?:[.,](\d{1,9}))?
        (Z|\ UTC|\ GMT|\ ?[+-]\d\d:?\d\d)? (?:$|[^\w:])
      | (\d{10})\.(\d{1,9}) )",
);

/// How complete the timestamps of a dump are, from least to most.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Clock {
    Absent,
    /// Times without a date.
    TimeOfDay,
    /// Dates and times without a zone.
    Local,
    Utc,
}

/// A time as printed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Timestamp {
    /// Nanoseconds since midnight, or since 1970 if there is a date.
    nanos: i64,
    clock: Clock,
}

impl Timestamp {
    pub(super) fn plus(self, nanos: i64) -> Timestamp {
        Timestamp { nanos: self.nanos.saturating_add(nanos), ..self }
    }

    /// The first timestamp near the start of `line`.
    pub(super) fn find(line: &[u8]) -> Option<Timestamp> {
        let found = TIMESTAMP.find(line.get(..MAX_PREFIX_LEN).unwrap_or(line))?;
        let number = |idx: usize| parse::<i64>(group(&found, idx));
        if let Some(seconds) = number(9) {
            let nanos = seconds.checked_mul(SECOND)?;
            return Some(Timestamp {
                nanos: nanos.checked_add(fraction(group(&found, 10)))?,
                clock: Clock::Utc,
            });
        }
        let seconds = (number(4)? * 60 + number(5)?) * 60 + number(6)?;
        let nanos = seconds * SECOND + fraction(group(&found, 7));
        let Some(year) = parse(group(&found, 1)) else {
            let clock = Clock::TimeOfDay;
            return Some(Timestamp { nanos, clock });
        };
        let date = civil::Date::new(year, parse(group(&found, 2))?, parse(group(&found, 3))?);
        let midnight = Offset::UTC.to_timestamp(date.ok()?.at(0, 0, 0, 0)).ok()?;
        let zone = group(&found, 8).trim_ascii();
        let seconds = midnight.as_second() - zone_seconds(zone).unwrap_or(0);
        Some(Timestamp {
            nanos: seconds.checked_mul(SECOND)?.checked_add(nanos)?,
            clock: match zone {
                [] => Clock::Local,
                _ => Clock::Utc,
            },
        })
    }
}

/// The nanoseconds in up to nine digits after a decimal point.
pub(super) fn fraction(digits: &[u8]) -> i64 {
    let padded = digits.iter().chain(std::iter::repeat(&b'0')).take(9);
    padded.fold(0, |nanos, digit| nanos * 10 + i64::from(digit - b'0'))
}

/// Parses `+01:00` or `-0500`.
fn zone_seconds(zone: &[u8]) -> Option<i64> {
    let hours: i64 = parse(zone.get(1..3)?)?;
    let minutes: i64 = parse(zone.last_chunk::<2>()?)?;
    let sign = if zone.starts_with(b"-") { -1 } else { 1 };
    Some(sign * (hours * 60 + minutes) * 60)
}

impl Clock {
    /// Converts timestamps to nanoseconds since 1970. A missing one repeats its predecessor, and
    /// times without a date start on 1970-01-01.
    pub(crate) fn resolve(stamps: &[Option<Timestamp>]) -> (Clock, Vec<i64>) {
        let known = || stamps.iter().flatten();
        let clock = known().map(|stamp| stamp.clock).min();
        let first = known().next().map_or(0, |stamp| stamp.nanos);
        // `tcpdump -ttt` prints the time since the previous packet.
        let are_deltas = first == 0 && !known().is_sorted_by_key(|stamp| stamp.nanos);
        let (mut last, mut midnight) = (first, 0i64);
        let mut resolve = |stamp: &Option<Timestamp>| {
            last = match stamp {
                None => last,
                Some(stamp) if stamp.clock != Clock::TimeOfDay => stamp.nanos,
                Some(stamp) if are_deltas => last.saturating_add(stamp.nanos),
                Some(stamp) => {
                    if midnight.saturating_add(stamp.nanos) < last.saturating_sub(DAY / 2) {
                        midnight = midnight.saturating_add(DAY);
                    }
                    midnight.saturating_add(stamp.nanos)
                }
            };
            last
        };
        let times = stamps.iter().map(&mut resolve).collect();
        (clock.unwrap_or(Clock::Absent), times)
    }
}

/// For each ascending line number, the timestamp of the heading above it. tcpdump's heading has two
/// lines with `-v`.
pub(crate) fn times_before(code: &[u8], starts: &[u32]) -> Vec<Option<Timestamp>> {
    /// A row's offset, which rules out that a time in its ASCII column is a heading.
    static ROW: Pattern = Pattern::new(r"0x[0-9a-f]{4}: |^\s*[0-9a-f]{4,8}:? +[0-9a-f]{2}");
    let all: Vec<_> = lines(code).collect();
    let time = |start: &u32| {
        let above = all.get(..(*start as usize).saturating_sub(1))?.iter().rev();
        let above = above.map(|line| slice(code, line.clone())).take(4);
        let mut heading = above.take_while(|line| ROW.find(line).is_none());
        heading.find_map(Timestamp::find)
    };
    starts.iter().map(time).collect()
}
