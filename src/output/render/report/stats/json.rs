//! Statistics tables as JSON, as specified in docs/JSON.md.

use serde_json::{Map, Value as Json, json};

use super::{ms, rfc3339};
use crate::analysis::stats::{
    Key, PartitionTrouble, Precisions, Quantiles, Replication, Row, Stats, Table, Tally,
};
use crate::output::render::text::partial_member;
use crate::protocol::explain::ErrorCode;
use crate::protocol::schema::ApiKey;
use crate::source::session::{Precision, Software};

/// `line` with a boolean after each of its totals that comes from partial data.
fn marked_totals(line: Json, precisions: Precisions) -> Json {
    let Precisions { exchanges, response_bytes, produced, fetched, errors, unanswered, latency } =
        precisions;
    let members = [
        ("exchanges", exchanges),
        ("request_bytes", exchanges),
        ("response_bytes", response_bytes),
        ("record_bytes", precisions.records()),
        ("records_produced", produced),
        ("records_fetched", fetched),
        ("records_accepted", precisions.outcomes()),
        ("records_failed", precisions.outcomes()),
        ("shared_exchanges", exchanges),
        ("shared_bytes", exchanges.and(response_bytes)),
        ("unanswered", unanswered),
        ("errors", errors),
        ("latency_ms", latency),
        ("latency_without_waits_ms", latency),
    ];
    marked(line, members)
}

/// `line` with a boolean after each of these members that it has, and that is not exact.
pub(crate) fn marked<'n>(
    mut line: Json,
    members: impl IntoIterator<Item = (&'n str, Precision)>,
) -> Json {
    for (name, _) in members.into_iter().filter(|(_, precision)| precision.is_partial()) {
        if let Json::Object(line) = &mut line
            && let Some(position) = line.keys().position(|key| key == name)
        {
            line.shift_insert(position + 1, partial_member(name), true.into());
        }
    }
    line
}

/// The JSON line with the totals over all exchanges.
pub(crate) fn total_json(stats: &Stats) -> Json {
    let mut line = start("total");
    let at = |end: fn((i64, i64)) -> i64| stats.span.map(|span| rfc3339(end(span)));
    line.insert("from".into(), at(|span| span.0).into());
    line.insert("to".into(), at(|span| span.1).into());
    line.insert("connections".into(), stats.n_connections.into());
    totals(&mut line, &stats.total);
    marked_totals(Json::Object(line), stats.total.precisions)
}

/// The JSON line of one row of `table`.
pub(crate) fn row_json(table: &Table, row: &Row) -> Json {
    let mut line = start(table.by.name());
    let mut put = |name: &str, value: Json| line.insert(name.into(), value);
    match &row.key {
        Key::Api { key, version } => {
            put("kind", "api".into());
            put("api_key", (*key).into());
            put("api", ApiKey(*key).name().into());
            put("version", (*version).into());
        }
        Key::SaslToken | Key::Orphan => {
            let kind = match row.key {
                Key::Orphan => "orphan",
                _ => "sasl-token",
            };
            put("kind", kind.into());
            for name in ["api_key", "api", "version"] {
                put(name, Json::Null);
            }
        }
        Key::Client { client_id, software } => {
            put("client_id", client_id.as_deref().into());
            put("software", software_json(software.as_ref()));
            let hosts: Vec<String> = row.hosts.iter().map(ToString::to_string).collect();
            put("addresses", hosts.into());
        }
        Key::Topic(topic) => {
            put("topic", topic.as_ref().into());
            put("record_bytes", row.record_bytes().into());
        }
        Key::Partition(topic, partition) => {
            put("topic", topic.as_ref().into());
            put("partition", (*partition).into());
            put("record_bytes", row.record_bytes().into());
            put("replication", row.replication.as_ref().map(replication_json).into());
        }
        Key::Connection(n) => {
            put("connection", (*n).into());
            put("client", row.ends.map(|(client, _)| client.to_string()).into());
            put("server", row.ends.map(|(_, server)| server.to_string()).into());
        }
        Key::Server(server) => {
            put("server", server.to_string().into());
            put("node", row.node.into());
        }
        Key::Host(host) => {
            put("host", host.to_string().into());
            put("client_ids", json!(row.client_ids));
        }
        Key::Error { code, api } => {
            put("error_code", (*code).into());
            put("error", ErrorCode(*code).to_string().into());
            put("api_key", (*api).into());
            put("api", api.and_then(|api| ApiKey(api).name()).into());
        }
        Key::Time(start) => {
            put("from", rfc3339(*start).into());
            put("width_ms", ms(table.width).into());
        }
        Key::Id(id) => {
            put(table.by.name(), id.as_str().into());
        }
    }
    totals(&mut line, &row.tally);
    if matches!(row.key, Key::Topic(_) | Key::Partition(..) | Key::Id(_)) {
        line.insert("shared_exchanges".into(), row.tally.shared_exchanges.into());
    }
    if let Some(of) = row.attribution {
        line.insert("shared_bytes".into(), of.shared_bytes.into());
        line.insert("records_accepted".into(), of.accepted.into());
        line.insert("records_failed".into(), of.failed.into());
    }
    marked_totals(Json::Object(line), row.tally.precisions)
}

fn start(by: &str) -> Map<String, Json> {
    let mut line = Map::new();
    line.insert("type".into(), "stats".into());
    line.insert("by".into(), by.into());
    line
}

fn replication_json(of: &Replication) -> Json {
    json!({
        "leader": of.leader,
        "leader_epoch": of.leader_epoch,
        "replicas": *of.replicas,
        "isr": *of.in_sync,
        "state": of.trouble().map(PartitionTrouble::name),
        "time": rfc3339(of.time),
    })
}

/// Name and version, or null.
fn software_json(software: Option<&Software>) -> Json {
    software
        .map_or(Json::Null, |software| json!({"name": software.name, "version": software.version}))
}

fn totals(line: &mut Map<String, Json>, tally: &Tally) {
    let totals = json!({
        "exchanges": tally.exchanges,
        "request_bytes": tally.request_bytes,
        "response_bytes": tally.response_bytes,
        "records_produced": tally.produced,
        "records_fetched": tally.fetched,
        "unanswered": tally.unanswered,
        "errors": tally.errors,
        "malformed": tally.malformed,
        "first": (tally.exchanges > 0).then_some(tally.first),
        "last": (tally.exchanges > 0).then_some(tally.last),
        "latency_ms": latency_json(tally.latency.quantiles()),
        "intended_waits": tally.latency.waits().map(|(_, n)| n).sum::<u64>(),
        "latency_without_waits_ms": latency_json(tally.latency.without_waits()),
        "stalled_responses": tally.latency.stalls().count,
    });
    if let Json::Object(totals) = totals {
        line.extend(totals);
    }
}

/// Latency quantiles in milliseconds, or null if no exchange has a latency.
pub(super) fn latency_json(quantiles: Option<Quantiles>) -> Json {
    let Some(quantiles) = quantiles else {
        return Json::Null;
    };
    let ms = |nanos: u64| nanos as f64 / 1e6;
    json!({
        "count": quantiles.count,
        "p50": ms(quantiles.p50),
        "p90": ms(quantiles.p90),
        "p99": ms(quantiles.p99),
        "max": ms(quantiles.max),
        "exact": quantiles.exact,
    })
}
