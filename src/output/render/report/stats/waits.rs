//! The table of where the time of the exchanges went.

use std::collections::BTreeMap;

use serde_json::{Value as Json, json};

use super::account::{AccountRow, AccountTable, note};
use super::cells::{TableCell, address_column, number, number_column, text, text_column};
use super::{
    duration,
    json::{latency_json, marked},
    latency,
};
use crate::analysis::history::{
    ExchangeFilter,
    waits::{RequestClass, Wait, WaitPart},
};
use crate::analysis::stats::{Latencies, Losses};
use crate::protocol::event::counted;
use crate::source::session::{Endpoint, Index, Precision, Session};

const NOTE: &str = "Answered exchanges only. The parts are shares of the wait; p50, p99 and max \
    are broker time. Replicated: Produce with acks=all, offset commits and transaction requests.";

/// The waits of one server's replicated requests, or of its others.
#[derive(Default)]
struct Totals {
    exchanges: Vec<u32>,
    parts: [i64; WaitPart::ALL.len()],
    broker: Latencies,
    /// The longest broker time of a request that depends on no other node.
    max_local: Option<i64>,
    /// That of the number of exchanges, and that of their times.
    count_precision: Precision,
    precision: Precision,
}

/// The waits of one server in brief.
#[derive(Default)]
pub(crate) struct ServerWaits {
    /// The longest broker time of a request that depends on no other node.
    pub(crate) max_local: Option<i64>,
    /// The figures of its rows in [`waits_table`], each with its class of requests.
    pub(crate) details: Vec<(&'static str, String)>,
}

pub(crate) fn waits_table(
    session: &Session,
    index: &Index,
    keep: ExchangeFilter<'_>,
) -> AccountTable {
    let figure = |(title, hide_rank)| number_column(title, title, hide_rank);
    let mut columns = vec![address_column("server", 0), text_column("requests", 10, 0)];
    columns.extend([("exchanges", 10), ("wait", 1)].map(figure));
    columns.extend(WaitPart::ALL.map(|(_, name, _)| figure((name, 2))));
    columns.extend([("p50", 3), ("p99", 9), ("max", 3)].map(figure));
    let totals = totals(session, index, keep);
    let has_marks = totals.values().any(|totals| totals.precision.is_partial());
    AccountTable {
        noun: "row",
        columns,
        rows: totals.into_iter().map(row).collect(),
        note: note(NOTE, has_marks),
    }
}

pub(crate) fn waits_by_server(
    session: &Session,
    index: &Index,
    keep: ExchangeFilter<'_>,
) -> BTreeMap<Endpoint, ServerWaits> {
    let mut servers: BTreeMap<Endpoint, ServerWaits> = BTreeMap::new();
    for ((server, is_write), totals) in totals(session, index, keep) {
        let waits = servers.entry(server).or_default();
        waits.max_local = waits.max_local.max(totals.max_local);
        waits.details.push((class_name(is_write), summary(&totals)));
    }
    servers
}

/// By server, and whether the requests are replicated.
fn totals(
    session: &Session,
    index: &Index,
    keep: ExchangeFilter<'_>,
) -> BTreeMap<(Endpoint, bool), Totals> {
    let counted = session.counting_once(index, keep);
    let mut rows: BTreeMap<(Endpoint, bool), Totals> = BTreeMap::new();
    let kept = index.exchanges().filter(|&exchange| counted(exchange).is_some());
    let waits = kept.filter_map(|it| Some((it, it.request?, Wait::of(session, index, &it)?)));
    for (exchange, request, wait) in waits {
        let class = RequestClass::of(session, &exchange);
        let key = (request.destination, class == RequestClass::Replicated);
        let totals = rows.entry(key).or_default();
        totals.exchanges.push(exchange.n);
        for (total, (part, ..)) in totals.parts.iter_mut().zip(WaitPart::ALL) {
            *total = total.saturating_add(wait.part(part).unwrap_or(0));
        }
        if let Some(nanos) = wait.part(WaitPart::Broker) {
            totals.broker.add(nanos);
            let local = (class == RequestClass::Local).then_some(nanos);
            totals.max_local = totals.max_local.max(local);
        }
    }
    let losses = Losses::of(index);
    for exchange in losses.affected_exchanges().filter(|exchange| keep(exchange)) {
        let precisions = losses.of_exchange(&exchange);
        let is_uncounted = precisions.unanswered.is_partial();
        let is_mistimed = exchange.latency_to_last_precision().is_partial();
        // The class of a request is among the fields that a gap can hide.
        for is_write in [false, true] {
            if let Some(totals) = rows.get_mut(&(exchange.server(), is_write)) {
                totals.count_precision =
                    totals.count_precision.and(Precision::AtLeast.when(is_uncounted));
                totals.precision =
                    totals.precision.and(Precision::Approximate.when(is_uncounted || is_mistimed));
            }
        }
    }
    rows
}

fn class_name(is_write: bool) -> &'static str {
    if is_write { "replicated" } else { "other" }
}

/// The share of `total` in percent, and its text unless it is negligible.
fn share(nanos: i64, total: i64) -> (f64, Option<String>) {
    let share = 100.0 * nanos as f64 / total.max(1) as f64;
    (share, (share >= 0.05).then(|| format!("{share:.1}%")))
}

fn summary(totals: &Totals) -> String {
    let total = totals.parts.into_iter().fold(0, i64::saturating_add);
    let parts = totals.parts.into_iter().zip(WaitPart::ALL);
    let mark = totals.precision.mark();
    let shares = parts.filter_map(|(nanos, (_, name, _))| {
        Some(format!(", {mark}{} {name}", share(nanos, total).1?))
    });
    let exchanges = counted(totals.exchanges.len(), "exchange");
    let mut text =
        format!("{}{exchanges} waited {mark}{}", totals.count_precision.mark(), duration(total));
    text.extend(shares);
    if let Some(broker) = totals.broker.quantiles() {
        let [p50, p99, max] = [broker.p50, broker.p99, broker.max].map(latency);
        text += &format!("; broker time p50 {mark}{p50}, p99 {mark}{p99}, max {mark}{max}");
    }
    text
}

fn row(((server, is_write), totals): ((Endpoint, bool), Totals)) -> AccountRow {
    let Totals { exchanges, parts, broker, count_precision, precision, .. } = totals;
    let (n, requests) = (exchanges.len(), class_name(is_write));
    let total = parts.into_iter().fold(0, i64::saturating_add);
    let mut cells =
        vec![text(server.to_string()), text(requests), number(n).marked(count_precision)];
    cells.push(TableCell::number(duration(total), total).marked(precision));
    let mut json = json!({"type": "waits", "server": server.to_string(), "requests": requests,
        "exchanges": n, "broker_ms": latency_json(broker.quantiles()), "wait_ms": total as f64 / 1e6});
    for (nanos, (.., member)) in parts.into_iter().zip(WaitPart::ALL) {
        // A column that has only negligible shares stays empty, and so is omitted.
        let (share, shown) = share(nanos, total);
        let precision = precision.when(shown.is_some());
        cells.push(
            TableCell::number(shown.unwrap_or_default(), (share * 1e6) as i64).marked(precision),
        );
        if let Json::Object(members) = &mut json {
            members.insert(member.to_owned(), (nanos as f64 / 1e6).into());
        }
    }
    let picked = broker.quantiles().map_or([None; 3], |it| [it.p50, it.p99, it.max].map(Some));
    let cell = |nanos| TableCell::number(latency(nanos), nanos).marked(precision);
    cells.extend(picked.map(|nanos| nanos.map_or_else(TableCell::missing, cell)));
    AccountRow {
        id: format!("{server} {requests}"),
        cells,
        exchanges,
        json: marked(
            json,
            [("exchanges", count_precision), ("broker_ms", precision), ("wait_ms", precision)],
        ),
        ..AccountRow::default()
    }
}
