//! The table of where the time of the exchanges went.

use std::{cmp::Reverse, collections::BTreeMap};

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
    periods::{Period, Periods},
    waits::{RequestClass, Wait, WaitPart, throttled_period},
};
use crate::analysis::stats::{Latencies, Losses};
use crate::output::render::merged;
use crate::protocol::event::counted;
use crate::source::session::{Endpoint, Exchange, Index, Precision, Session};

const NOTE: &str = "Answered exchanges only. The parts are shares of the wait; p50, p99 and max \
    are broker time. Replicated: Produce with acks=all, offset commits and transaction requests.";

const TAIL_NOTE: &str = "The slowest 1% have no intended wait.";

const QUOTA_NOTE: &str = "Quota: how long a quota held back any client, also between its requests.";

/// A row with fewer exchanges has too few in its slowest 1%.
const MIN_FOR_TAIL: usize = 200;

/// The sums of the parts of some waits.
#[derive(Clone, Copy, Default)]
struct Sums {
    n_exchanges: usize,
    parts: [i64; WaitPart::ALL.len()],
}

/// The waits of one server's replicated requests, or of its others.
#[derive(Default)]
struct Totals {
    /// The number of each exchange, after its wait without the intended part.
    exchanges: Vec<(i64, u32)>,
    all: Sums,
    /// Those of the slowest 1%, without their intended part.
    tail: Option<Sums>,
    /// When a response had told its client to hold back.
    throttled: Vec<Period>,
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
    let totals = totals(session, index, keep);
    let sums = totals.values().flat_map(|totals| [Some(totals.all), totals.tail]).flatten();
    let largest = Vec::from_iter(sums.filter_map(Sums::largest_part));
    let figure = |(title, hide_rank)| number_column(title, title, hide_rank);
    let mut columns = vec![address_column("server", 0), text_column("requests", 10, 0)];
    columns.extend([("exchanges", 10), ("wait", 2)].map(figure));
    // The largest part of a row is its answer.
    let rank = |part| if largest.contains(&part) { 1 } else { 3 };
    columns.extend(WaitPart::ALL.map(|(part, name, _)| figure((name, rank(part)))));
    columns.extend([("quota", 2), ("p50", 4), ("p99", 9), ("max", 4)].map(figure));
    let has_marks = totals.values().any(|totals| totals.precision.is_partial());
    let has_tails = totals.values().any(|totals| totals.tail.is_some());
    let has_quota = totals.values().any(|totals| !totals.throttled.is_empty());
    let notes = [Some(NOTE), has_tails.then_some(TAIL_NOTE), has_quota.then_some(QUOTA_NOTE)];
    let text = Vec::from_iter(notes.into_iter().flatten()).join(" ");
    AccountTable {
        noun: "row",
        columns,
        rows: totals.into_iter().map(row).collect(),
        note: note(&text, has_marks),
        ..AccountTable::default()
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
    let wait_of = |exchange: Exchange| Wait::of(session, index, &exchange);
    let waits = kept.filter_map(|it| Some((it, it.request?, wait_of(it)?)));
    for (exchange, request, wait) in waits {
        let class = RequestClass::of(session, &exchange);
        let key = (request.destination, class == RequestClass::Replicated);
        let totals = rows.entry(key).or_default();
        totals.exchanges.push((wait.without_intended().total(), exchange.n));
        totals.all.add(&wait);
        totals.throttled.extend(throttled_period(index, &exchange));
        if let Some(nanos) = wait.part(WaitPart::Broker) {
            totals.broker.add(nanos);
            let local = (class == RequestClass::Local).then_some(nanos);
            totals.max_local = totals.max_local.max(local);
        }
    }
    for totals in rows.values_mut().filter(|totals| totals.exchanges.len() >= MIN_FOR_TAIL) {
        let n_slowest = totals.exchanges.len() / 100;
        let (slowest, ..) =
            totals.exchanges.select_nth_unstable_by_key(n_slowest, |&it| Reverse(it));
        let slowest = slowest.iter().filter_map(|&(_, n)| counted(index.exchange(n as usize)?));
        let tail = totals.tail.insert(Sums::default());
        slowest.filter_map(wait_of).for_each(|wait| tail.add(&wait.without_intended()));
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

impl Sums {
    fn add(&mut self, wait: &Wait) {
        self.n_exchanges += 1;
        for (sum, (part, ..)) in self.parts.iter_mut().zip(WaitPart::ALL) {
            *sum = sum.saturating_add(wait.part(part).unwrap_or(0));
        }
    }

    fn total(&self) -> i64 {
        self.parts.into_iter().fold(0, i64::saturating_add)
    }

    fn largest_part(self) -> Option<WaitPart> {
        let parts = self.parts.into_iter().zip(WaitPart::ALL);
        parts.max_by_key(|&(nanos, _)| nanos).map(|(_, (part, ..))| part)
    }

    /// Such as `12.5% queue, 87.5% broker`.
    fn shares_text(&self, mark: &str) -> String {
        let parts = self.parts.into_iter().zip(WaitPart::ALL);
        let shares = parts.filter_map(|(nanos, (_, name, _))| {
            Some(format!("{mark}{} {name}", share(nanos, self.total()).1?))
        });
        Vec::from_iter(shares).join(", ")
    }

    /// The number of exchanges, their wait and the share of each part.
    fn cells(&self, count_precision: Precision, precision: Precision) -> Vec<TableCell> {
        let total = self.total();
        let mut cells = vec![
            number(self.n_exchanges).marked(count_precision),
            TableCell::number(duration(total), total).marked(precision),
        ];
        cells.extend(self.parts.map(|nanos| {
            // A column that has only negligible shares stays empty, and so is omitted.
            let (share, shown) = share(nanos, total);
            let precision = precision.when(shown.is_some());
            TableCell::number(shown.unwrap_or_default(), (share * 1e6) as i64).marked(precision)
        }));
        cells
    }

    /// The members of the wait and of its parts.
    fn json(&self) -> Json {
        let parts = WaitPart::ALL.map(|(.., member)| member).into_iter().zip(self.parts);
        let members = [("wait_ms", self.total())].into_iter().chain(parts);
        Json::from_iter(members.map(|(member, nanos)| (member, nanos as f64 / 1e6)))
    }
}

impl Totals {
    /// Throttle times on parallel connections overlap, and count once.
    fn quota(&self) -> i64 {
        Periods::from_iter(self.throttled.iter().copied()).length()
    }
}

fn summary(totals: &Totals) -> String {
    let Totals { all, tail, broker, count_precision, precision, .. } = totals;
    let (mark, exchanges) = (precision.mark(), counted(all.n_exchanges, "exchange"));
    let mut text =
        format!("{}{exchanges} waited {mark}{}", count_precision.mark(), duration(all.total()));
    if all.total() > 0 {
        text += &format!(", {}", all.shares_text(mark));
    }
    if let Some(broker) = broker.quantiles() {
        let [p50, p99, max] = [broker.p50, broker.p99, broker.max].map(latency);
        text += &format!("; broker time p50 {mark}{p50}, p99 {mark}{p99}, max {mark}{max}");
    }
    if let quota @ 1.. = totals.quota() {
        text += &format!("; a quota held back clients for {}", duration(quota));
    }
    text.extend(tail.map(|tail| format!("; slowest 1%: {}", tail.shares_text(mark))));
    text
}

fn row(((server, is_write), totals): ((Endpoint, bool), Totals)) -> AccountRow {
    let quota = totals.quota();
    let Totals { exchanges, all, tail, broker, count_precision, precision, .. } = totals;
    let requests = class_name(is_write);
    let cells_of = |server, requests, sums: Sums| {
        [vec![text(server), text(requests)], sums.cells(count_precision, precision)].concat()
    };
    let mut cells = cells_of(server.to_string(), requests, all);
    cells.push(TableCell::number(if quota > 0 { duration(quota) } else { String::new() }, quota));
    let picked = broker.quantiles().map_or([None; 3], |it| [it.p50, it.p99, it.max].map(Some));
    let cell = |nanos| TableCell::number(latency(nanos), nanos).marked(precision);
    cells.extend(picked.map(|nanos| nanos.map_or_else(TableCell::missing, cell)));
    let json = json!({"type": "waits", "server": server.to_string(), "requests": requests,
        "exchanges": all.n_exchanges, "broker_ms": latency_json(broker.quantiles()),
        "throttled_ms": quota as f64 / 1e6});
    let slowest = tail.map(|tail| merged(json!({"exchanges": tail.n_exchanges}), tail.json()));
    let json = merged(merged(json, all.json()), json!({"slowest": slowest}));
    AccountRow {
        id: format!("{server} {requests}"),
        cells,
        second_line: tail.map(|tail| cells_of(String::new(), "slowest 1%", tail)),
        exchanges: exchanges.into_iter().map(|(_, n)| n).collect(),
        json: marked(
            json,
            [("exchanges", count_precision), ("broker_ms", precision), ("wait_ms", precision)],
        ),
        ..AccountRow::default()
    }
}
