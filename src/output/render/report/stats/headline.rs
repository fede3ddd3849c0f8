//! The totals above the statistics tables: traffic, latency, and what that latency leaves out.

use std::fmt::{self, Write};

use super::{bytes, date_time, duration, latency, text_table::LineWidth};
use crate::analysis::stats::{Latencies, MAX_EXACT_LATENCIES, Stalls, Stats};
use crate::output::render::text::{latency_text, wrap};
use crate::protocol::event::counted;
use crate::protocol::schema::ApiKey;

/// Writes the totals over all exchanges.
pub(crate) fn total_text(
    out: &mut impl Write,
    stats: &Stats,
    line_width: LineWidth,
) -> fmt::Result {
    total_lines(stats).iter().try_for_each(|line| match line_width {
        LineWidth::Bound(columns) => {
            let wrapped = wrap(line, columns.saturating_sub(2));
            writeln!(out, "{}", wrapped.join("\n  "))
        }
        LineWidth::Free(_) => writeln!(out, "{line}"),
    })
}

/// The totals: traffic, latency, then any qualifications of the latency.
fn total_lines(stats: &Stats) -> Vec<String> {
    let latencies = &stats.total.latency;
    let mut lines = vec![summary(stats)];
    if let Some(quantiles) = latencies.without_waits() {
        let approx = if quantiles.exact { "" } else { "~" };
        let [p50, p90, p99] = [quantiles.p50, quantiles.p90, quantiles.p99].map(latency);
        let max = latency(quantiles.max);
        lines.push(format!(
            "latency p50 {approx}{p50}, p90 {approx}{p90}, p99 {approx}{p99}, max {max}"
        ));
    }
    if latencies.quantiles().is_some_and(|all| !all.exact) {
        lines.push(format!(
            "(~: estimated to within 0.1%, as there are more than {MAX_EXACT_LATENCIES} latencies)"
        ));
    }
    lines.extend(excluded_waits(latencies));
    lines.extend(stalls_text(latencies.stalls()));
    if latencies.n_backwards() > 0 {
        let n = counted(latencies.n_backwards(), "response");
        lines.push(format!(
            "{n} captured before the request and excluded from latencies; capture timestamps may \
             be unreliable"
        ));
    }
    lines
}

/// Describes the stalled responses, if there are any.
pub(crate) fn stalls_text(stalls: Stalls) -> Option<String> {
    let longest = stalls.longest?;
    Some(format!(
        "{} stalled after the first byte: exchange {} has latency {} but took {} (latency_last_ms)",
        counted(stalls.count, "response"),
        longest.n,
        latency_text(longest.to_first),
        latency_text(longest.to_last),
    ))
}

/// Counts the intended waits by API, if there are any.
pub(crate) fn excluded_waits(latencies: &Latencies) -> Option<String> {
    let by_api: Vec<String> =
        latencies.waits().map(|(key, n)| format!("{n} {}", ApiKey(key))).collect();
    (!by_api.is_empty()).then(|| {
        format!("latency excludes intended waits, except in per-API rows: {}", by_api.join(", "))
    })
}

fn summary(stats: &Stats) -> String {
    let total = &stats.total;
    let mut text = format!(
        "{} on {}",
        counted(total.exchanges, "exchange"),
        counted(stats.n_connections, "connection")
    );
    if let Some((first, last)) = stats.span {
        let _ =
            write!(text, " in {} from {}", duration(last.saturating_sub(first)), date_time(first));
    }
    let _ = write!(
        text,
        ": {} of requests and {} of responses",
        with_unit(total.request_bytes),
        with_unit(total.response_bytes)
    );
    for (n, what) in [
        (total.errors, "with errors"),
        (total.unanswered, "unanswered"),
        (total.malformed, "malformed"),
    ] {
        if n > 0 {
            let _ = write!(text, ", {n} {what}");
        }
    }
    text
}

/// Formats a byte count with its unit.
pub(crate) fn with_unit(n: u64) -> String {
    match bytes(n) {
        text if text.ends_with('B') => text,
        text => format!("{text} B"),
    }
}
