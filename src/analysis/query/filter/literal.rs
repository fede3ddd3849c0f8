//! Builds CEL source text from values.

use std::net::IpAddr;

use chrono::{DateTime, SecondsFormat};
use jiff::{Timestamp, civil};
use serde_json::Value as Json;

use super::clock::TimeOfDay;

/// A string literal, using the escapes that CEL shares with JSON.
pub fn text_literal(value: &str) -> String {
    Json::from(value).to_string()
}

/// A `timestamp(...)` call for a time in nanoseconds since the Unix epoch.
pub fn time_literal(nanos: i64) -> String {
    let time = DateTime::from_timestamp_nanos(nanos);
    let text = time.to_rfc3339_opts(SecondsFormat::AutoSi, true);
    format!("timestamp(\"{text}\")")
}

/// What to compare a timestamp with, given a time of day, a date, or both. The default zone is UTC.
pub(crate) fn time_operand(text: &str) -> Option<String> {
    match (text.parse::<Timestamp>(), text.parse::<civil::DateTime>()) {
        (Ok(instant), _) => Some(format!("timestamp(\"{instant}\")")),
        (_, Ok(civil)) => Some(format!("timestamp(\"{civil}Z\")")),
        _ => TimeOfDay::parse(text).map(|_| text_literal(text)),
    }
}

/// The method call that is true for an endpoint at `address`. The colon before the port keeps
/// `10.0.0.1` from matching `10.0.0.12`.
pub(crate) fn address_test(address: IpAddr) -> String {
    match address {
        IpAddr::V4(_) => format!("startsWith(\"{address}:\")"),
        IpAddr::V6(_) => format!("startsWith(\"[{address}]:\")"),
    }
}

/// The method call that is true for an endpoint in `subnet`.
pub(crate) fn subnet_test(subnet: &str) -> String {
    format!("inSubnet({})", text_literal(subnet))
}

/// Joins two filters with `&&`. The first may be arbitrary user input, so it is parenthesised.
pub fn conjunction(filter: &str, condition: &str) -> String {
    if filter.is_empty() || filter == condition {
        condition.to_owned()
    } else {
        format!("({filter}) && {condition}")
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::analysis::query::Filter;

    #[test]
    fn literals_are_valid_cel() {
        assert_eq!(text_literal("a\"\u{1}"), r#""a\"\u0001""#);
        assert_eq!(
            time_literal(1_700_000_000_250_000_000),
            r#"timestamp("2023-11-14T22:13:20.250Z")"#
        );
        for filter in [
            format!("client_id == {}", text_literal("\u{7f}\\ '\u{1}\"")),
            format!("time >= {}", time_literal(1)),
            conjunction("a || b", "c").replace(['a', 'b', 'c'], "true"),
        ] {
            assert!(Filter::parse(&filter).is_ok(), "{filter}");
        }
        assert_eq!(conjunction("", "n == 1"), "n == 1");
        assert_eq!(conjunction("n > 0", "n == 1"), "(n > 0) && n == 1");
    }
}
