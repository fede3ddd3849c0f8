//! What the time column shows: the time of day, or the seconds since some other time.

use std::time::Duration;

use crate::protocol::event::SECOND;

/// Timestamps have microseconds.
const MAX_DECIMALS: usize = 6;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum TimeFormat {
    #[default]
    TimeOfDay,
    SinceStart,
    /// Since the exchange with this number and time.
    SinceReference(usize, i64),
    SincePrevious,
}

/// When a capture starts, and for how many nanoseconds it lasts.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct TimeScale {
    pub start: i64,
    pub duration: i64,
}

impl TimeFormat {
    /// The next format. Without a `selected` exchange, there is none to refer to.
    pub(crate) fn next(self, selected: Option<(usize, i64)>) -> TimeFormat {
        match (self, selected) {
            (TimeFormat::TimeOfDay, _) => TimeFormat::SinceStart,
            (TimeFormat::SinceStart, Some((n, time))) => TimeFormat::SinceReference(n, time),
            (TimeFormat::SinceStart | TimeFormat::SinceReference(..), _) => {
                TimeFormat::SincePrevious
            }
            (TimeFormat::SincePrevious, _) => TimeFormat::TimeOfDay,
        }
    }

    pub(crate) fn description(self) -> String {
        match self {
            TimeFormat::TimeOfDay => "time of day".to_owned(),
            TimeFormat::SinceStart => "seconds since the first packet".to_owned(),
            TimeFormat::SinceReference(n, _) => format!("seconds since exchange {n}"),
            TimeFormat::SincePrevious => "seconds since the previous listed exchange".to_owned(),
        }
    }

    pub(super) fn is_relative(self) -> bool {
        self != TimeFormat::TimeOfDay
    }

    /// The title of the column.
    pub(super) fn title(self) -> String {
        match self {
            TimeFormat::TimeOfDay => "time UTC".to_owned(),
            TimeFormat::SinceStart => "elapsed".to_owned(),
            TimeFormat::SinceReference(n, _) => format!("from {n}"),
            TimeFormat::SincePrevious => "delta".to_owned(),
        }
    }

    /// The cell of a row at `time`, right-aligned in `width`; `None` for the time of day. All rows have
    /// the same number of decimals.
    pub(super) fn cell(
        self,
        time: i64,
        previous: Option<i64>,
        scale: TimeScale,
        width: usize,
    ) -> Option<String> {
        let origin = match self {
            TimeFormat::TimeOfDay => return None,
            TimeFormat::SinceStart => scale.start,
            TimeFormat::SinceReference(_, reference) => reference,
            TimeFormat::SincePrevious => previous.unwrap_or(time),
        };
        let elapsed = Duration::from_nanos(time.abs_diff(origin));
        let sign = if time < origin { "-" } else { "" };
        let n_digits = (scale.duration / SECOND).to_string().len();
        let whole = format!("{sign}{}", elapsed.as_secs());
        let whole_width = (n_digits + usize::from(self != TimeFormat::SinceStart)).max(whole.len());
        let mut text = format!("{whole:>whole_width$}.{:06}", elapsed.subsec_micros());
        text.truncate(width.clamp(whole_width, whole_width + 1 + MAX_DECIMALS));
        Some(format!("{:>width$}", text.trim_end_matches('.')))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn seconds_line_up_and_lose_only_decimals() {
        let scale = TimeScale { start: 0, duration: 130 * SECOND };
        let cell = |format: TimeFormat, time, width| {
            format.cell(time, Some(SECOND), scale, width).unwrap()
        };
        assert_eq!(cell(TimeFormat::SinceStart, 1_234_567_890, 12), "    1.234567");
        assert_eq!(cell(TimeFormat::SinceStart, 129_999_999_999, 8), "129.9999");
        assert_eq!(cell(TimeFormat::SinceStart, 1_234_567_890, 8), "  1.2345");
        assert_eq!(cell(TimeFormat::SinceReference(7, 125 * SECOND), SECOND / 2, 8), "-124.500");
        assert_eq!(cell(TimeFormat::SincePrevious, SECOND / 2, 8), "  -0.500");
        assert_eq!(cell(TimeFormat::SincePrevious, 121 * SECOND, 4), " 120");
    }
}
