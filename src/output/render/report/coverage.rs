//! Words what `check` examined and what it could not judge.

use serde_json::{Value as Json, json};

use crate::analysis::check::Coverage;
use crate::analysis::history::periods::Period;
use crate::analysis::model::timestamp;
use crate::output::render::text::time_of_day;
use crate::protocol::event::{MINUTE, counted, duration, rounded_size};

/// The longest time that a detector needs: the default `transaction.timeout.ms`.
const LONGEST_RULE: i64 = MINUTE;

/// The lines `examined: …` and, unless there is nothing to say, `not judged: …`.
pub(crate) fn coverage_lines(coverage: &Coverage) -> Vec<String> {
    let period = coverage.period.map(|Period { start, end }| {
        let length = duration(end.saturating_sub(start));
        format!("{} to {} ({length})", time_of_day(start), time_of_day(end))
    });
    let brokers = match (coverage.n_seen_brokers, coverage.n_listed_brokers) {
        (seen, 0) => format!("{} and no Metadata", counted(seen, "server")),
        (seen, listed) => format!("traffic to {seen} of {}", counted(listed, "advertised broker")),
    };
    let share = |n| share(n, coverage.n_bytes);
    let mut bytes = format!(
        "{} of the bytes encrypted, {} missing",
        share(coverage.n_encrypted_bytes),
        share(coverage.n_missing_bytes)
    );
    if has_skipped_much(coverage) {
        bytes += &format!(", {} skipped", share(coverage.n_skipped_bytes));
    }
    let examined = Vec::from_iter(period.into_iter().chain([brokers, bytes])).join("; ");
    let mut lines = vec![format!("examined: {examined}")];
    let limits = limits(coverage);
    lines.extend((!limits.is_empty()).then(|| format!("not judged: {}", limits.join("; "))));
    lines
}

/// How much of the Kafka traffic could not be decrypted, if any.
pub(crate) fn encrypted_share(coverage: &Coverage) -> Option<String> {
    let n_encrypted = coverage.n_encrypted_kafka_bytes;
    let n_bytes = coverage.n_bytes - coverage.n_encrypted_bytes + n_encrypted;
    (n_encrypted > 0).then(|| format!("{} encrypted", share(n_encrypted, n_bytes)))
}

fn share(n: u64, total: u64) -> String {
    if n == 0 {
        return "none".to_owned();
    }
    match 100.0 * n as f64 / total.max(1) as f64 {
        ..1.0 => "under 1%".to_owned(),
        99.0..100.0 => "over 99%".to_owned(),
        share => format!("{share:.0}%"),
    }
}

/// Nearly every capture that starts in mid-stream skips a few bytes.
fn has_skipped_much(coverage: &Coverage) -> bool {
    100 * coverage.n_skipped_bytes > coverage.n_bytes
}

fn limits(coverage: &Coverage) -> Vec<String> {
    let mut limits = Vec::new();
    let n_unseen = coverage.n_listed_brokers.saturating_sub(coverage.n_seen_brokers);
    if n_unseen > 0 {
        let ids = Vec::from_iter(coverage.unseen_brokers.iter().take(5).map(i32::to_string));
        let ids = (ids.len() == n_unseen).then(|| format!(" ({})", ids.join(", ")));
        let brokers = counted(n_unseen, "broker") + &ids.unwrap_or_default();
        limits.push(format!("the partitions and groups of {brokers} without client traffic"));
    } else if coverage.n_listed_brokers == 0 {
        limits.push("leader changes, and whether other brokers exist".to_owned());
    }
    if coverage.has_controllers {
        limits.push("whether the controller quorum had a leader".to_owned());
    }
    if coverage.n_encrypted_connections > 0 {
        let connections = counted(coverage.n_encrypted_connections, "encrypted connection");
        limits.push(format!("the requests of {connections} (see --keylog)"));
    }
    if coverage.n_one_sided_connections > 0 {
        let connections = counted(coverage.n_one_sided_connections, "connection");
        limits.push(format!("waits and errors on {connections} captured in one direction"));
    }
    if coverage.n_missing_bytes > 0 {
        limits.push("the messages in the missing bytes".to_owned());
    }
    if has_skipped_much(coverage) {
        let size = rounded_size(coverage.n_skipped_bytes);
        limits.push(format!("{size} in which no start of a message was found"));
    }
    if coverage.period.is_some_and(|period| period.length() < LONGEST_RULE) {
        limits.push("timeouts that are longer than the capture".to_owned());
    }
    limits
}

pub(crate) fn coverage_json(coverage: &Coverage) -> Json {
    let time = |time| format!("{:.6}", timestamp(time));
    json!({
        "type": "coverage",
        "time": coverage.period.map(|Period { start, .. }| time(start)),
        "end_time": coverage.period.map(|Period { end, .. }| time(end)),
        "brokers_seen": coverage.n_seen_brokers,
        "brokers_listed": coverage.n_listed_brokers,
        "bytes": coverage.n_bytes,
        "encrypted_bytes": coverage.n_encrypted_bytes,
        "missing_bytes": coverage.n_missing_bytes,
        "skipped_bytes": coverage.n_skipped_bytes,
        "not_judged": limits(coverage),
    })
}
