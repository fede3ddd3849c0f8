//! Statistics as text and JSON: tables, the rate chart, and group and transaction timelines.

mod account;
pub(crate) mod cells;
mod changes;
mod chart;
pub(crate) mod clients;
mod codecs;
mod columns;
mod encrypted;
mod endings;
mod failure;
mod group_loops;
mod group_table;
mod groups;
mod groups_json;
mod headline;
mod json;
mod offsets;
mod segment;
mod settings;
mod tables;
mod text_table;
pub(crate) mod timeline;
mod topic_clients;
mod transactions;
mod transactions_json;
pub(crate) mod values;
mod versions;
mod waits;
pub(crate) mod wording;

pub(crate) use account::{AccountBuilder, AccountTable, account_text};
pub(crate) use changes::changes_table;
pub use chart::Glyphs;
pub(crate) use codecs::codecs_table;
pub use encrypted::{encrypted_json, encrypted_text};
pub(crate) use endings::{ending_cells, ending_text, endings_table};
pub(crate) use group_table::groups_text;
pub(crate) use groups::TimelineStyle;
pub use groups_json::group_json;
pub(crate) use headline::{stalls_text, total_text};
pub(crate) use json::{row_json, total_json};
pub(crate) use offsets::offsets_table;
pub(crate) use segment::partitions_text;
pub use segment::segment_json;
pub(crate) use settings::{
    own_settings_table, role_settings_table, settings_by_client, settings_table,
};
pub(super) use settings::{setting_json, setting_name, setting_text};
pub use tables::RowLimit;
pub(crate) use tables::table_text;
pub(crate) use text_table::Fit;
pub use text_table::LineWidth;
pub(crate) use topic_clients::topic_clients_table;
pub(crate) use transactions::transactions_text;
pub(crate) use transactions_json::transactions_json;
pub(crate) use versions::versions_table;
pub(crate) use waits::waits_table;

use crate::analysis::model::{date, timestamp};
use crate::output::render::text::{latency_text, time_of_day};
use crate::protocol::event::{MIN_ROUNDED_SIZE, rounded_size};

/// Formats a byte count for a table, where an exact one has no unit.
pub(crate) fn bytes(n: u64) -> String {
    if n < MIN_ROUNDED_SIZE { n.to_string() } else { rounded_size(n) }
}

/// Formats a latency given in nanoseconds.
pub(crate) fn latency(nanos: u64) -> String {
    latency_text(i64::try_from(nanos).unwrap_or(i64::MAX))
}

/// Formats a duration given in nanoseconds.
pub(crate) fn duration(nanos: i64) -> String {
    let seconds = nanos / 1_000_000_000;
    match seconds {
        0..120 => latency_text(nanos),
        120..7_200 => format!("{} min {} s", seconds / 60, seconds % 60),
        7_200..172_800 => format!("{} h {} min", seconds / 3_600, seconds / 60 % 60),
        _ => format!("{} d {} h", seconds / 86_400, seconds / 3_600 % 24),
    }
}

/// `2026-11-01 10:00:00.000250`, in UTC.
pub(crate) fn date_time(nanos: i64) -> String {
    format!("{} {}", date(nanos), time_of_day(nanos))
}

/// `2026-11-01T10:00:00.000250Z`, the timestamp format of all JSON output.
fn rfc3339(nanos: i64) -> String {
    format!("{:.6}", timestamp(nanos))
}

/// Nanoseconds as milliseconds.
pub(crate) fn ms(nanos: i64) -> f64 {
    nanos as f64 / 1e6
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn formats_sizes_durations_and_plurals() {
        assert_eq!(bytes(99_999), "99999");
        assert_eq!(bytes(123_456), "123 kB");
        assert_eq!(bytes(1_234_567), "1.23 MB");
        assert_eq!(bytes(45_600_000_000), "45.6 GB");
        assert_eq!(duration(1_500_000), "1.500 ms");
        assert_eq!(duration(121_000_000_000), "2 min 1 s");
        assert_eq!(duration(90_061_000_000_000), "25 h 1 min");
    }
}
