//! Finds the delays: exchanges, answered or not, in which one part of the wait was long for no
//! intended reason.

use std::net::IpAddr;

use foldhash::HashMap;

use super::connections::{Connections, TcpConnection};
use crate::analysis::check::incidents::traffic::Traffic;
use crate::analysis::history::{
    brokers::unanswered,
    defaults::RETRY_BACKOFF_MAX,
    periods::Period,
    waits::{RequestClass, UnintendedWait, WaitPart},
};
use crate::protocol::event::MILLISECOND;
use crate::protocol::schema::{ApiKey, ApiProperty};
use crate::source::session::{Endpoint, Exchange, Status};

/// The shortest wait that counts as a delay by itself. Clients absorb shorter waits, since they
/// pause for this long between retries anyway (`retry.backoff.max.ms`).
pub(super) const MIN_DELAY: i64 = RETRY_BACKOFF_MAX;

/// The broker time, too long for a delayed ACK, from which successive requests count as a slowdown.
/// Requests of the same kind must have taken a tenth of this time earlier, or on another broker.
const MIN_SLOWDOWN: i64 = 250 * MILLISECOND;

/// How many successive requests of one API on a connection show that a broker is slow, or fast.
const MIN_RUN: usize = 10;

/// An exchange that waited long, with the largest unintended part of its wait.
pub(super) struct Delay {
    pub(super) exchange: Exchange,
    /// The client's host.
    pub(super) host: IpAddr,
    pub(super) server: Endpoint,
    pub(super) class: RequestClass,
    pub(super) wait: UnintendedWait,
    pub(super) part: WaitPart,
    /// A period as long as the largest unintended part, placed at the end of the wait.
    pub(super) period: Period,
}

impl Delay {
    /// The middle half of the delay, when its cause was certainly at work.
    pub(super) fn middle(&self) -> Period {
        let quarter = self.period.length() / 4;
        Period::new(self.period.start + quarter, self.period.end - quarter)
    }
}

pub(super) fn find(traffic: &Traffic<'_>, connections: &Connections<'_>) -> Vec<Delay> {
    let mut delays = Vec::new();
    let mut slowdowns = Vec::new();
    let mut answered = answered_late(traffic, connections);
    for connection in connections.all() {
        slowdowns.extend(long_runs(connection, &mut answered));
        let own = connection.exchange_numbers.iter().filter_map(|n| answered.remove(n));
        delays.extend(own.filter(|delay| delay.period.length() >= MIN_DELAY));
        for exchange in unanswered(connection) {
            let end = traffic.history.capture_gaps().waited_until(connection);
            delays.extend(
                delay(traffic, connection, exchange, end)
                    .filter(|delay| delay.period.length() >= MIN_DELAY),
            );
        }
    }
    let mut fast_runs = HashMap::default();
    slowdowns.retain(|delay| {
        let api = delay.exchange.api_key();
        fast_runs
            .entry((api, delay.class))
            .or_insert_with(|| first_fast_run(traffic, api, delay.class))
            .is_some_and(|time| time <= delay.period.end)
    });
    delays.extend(slowdowns);
    delays.retain(|delay| !delay.wait.is_doubtful);
    // A request that waits alike on both legs of a relay counts on its client's.
    let relays = traffic.session.relays(traffic.index);
    let parts = HashMap::from_iter(delays.iter().map(|delay| (delay.exchange.n, delay.part)));
    delays.retain(|delay| {
        let original = relays.equivalent(traffic.index, &delay.exchange);
        original.and_then(|original| parts.get(&original.n)) != Some(&delay.part)
    });
    delays
}

/// The delays of answered exchanges, by number. This decodes the long polls in the order of the file:
/// going by connection would map the same pages again for each of them.
fn answered_late(traffic: &Traffic<'_>, connections: &Connections<'_>) -> HashMap<u32, Delay> {
    let by_number = HashMap::from_iter(connections.all().map(|it| (it.n, it)));
    let answered = traffic.index.exchanges().filter(|exchange| exchange.status == Status::Answered);
    let delays = answered.filter_map(|exchange| {
        let (connection, end) =
            (by_number.get(&exchange.connection)?, exchange.response?.last_time);
        Some((exchange.n, delay(traffic, connection, exchange, end)?))
    });
    delays.collect()
}

/// Takes the short delays of a connection's broker out of `answered`, and returns those in runs of at
/// least [`MIN_RUN`] requests of one API. A long delay does not end a run.
fn long_runs(connection: &TcpConnection<'_>, answered: &mut HashMap<u32, Delay>) -> Vec<Delay> {
    let is_long = |delay: &Delay| delay.period.length() >= MIN_DELAY;
    let own = connection.exchange_numbers.iter().filter_map(|n| answered.get(n));
    if own.filter(|delay| !is_long(delay)).count() < MIN_RUN {
        return Vec::new();
    }
    let (mut slowdowns, mut runs) = (Vec::new(), HashMap::<ApiKey, Vec<Delay>>::default());
    for exchange in connection.exchanges().filter(|exchange| exchange.status == Status::Answered) {
        if answered.get(&exchange.n).is_some_and(is_long) {
            continue;
        }
        let run = runs.entry(exchange.api_key()).or_default();
        match answered.remove(&exchange.n) {
            Some(delay) if delay.part == WaitPart::Broker => run.push(delay),
            _ if run.len() >= MIN_RUN => slowdowns.append(run),
            _ => run.clear(),
        }
    }
    slowdowns.extend(runs.into_values().filter(|run| run.len() >= MIN_RUN).flatten());
    slowdowns
}

/// When any broker had first answered [`MIN_RUN`] successive requests of this kind quickly.
fn first_fast_run(traffic: &Traffic<'_>, api: ApiKey, class: RequestClass) -> Option<i64> {
    let mut runs: HashMap<u32, usize> = HashMap::default();
    let found = traffic.of_api(api).find(|exchange| {
        let is_fast = exchange.latency().is_some_and(|latency| latency <= MIN_SLOWDOWN / 10);
        let run = runs.entry(exchange.connection).or_default();
        *run = if is_fast { *run + 1 } else { 0 };
        *run == MIN_RUN && RequestClass::of(traffic.session, exchange) == class
    });
    found.map(|exchange| exchange.time())
}

fn delay(
    traffic: &Traffic<'_>,
    connection: &TcpConnection<'_>,
    exchange: Exchange,
    end: i64,
) -> Option<Delay> {
    // Fetches differ too much in size to show a slowdown. Their higher threshold also avoids
    // decoding every ordinary long poll.
    let is_fetch = exchange.api_key().is(ApiProperty::LongPoll);
    let threshold = if is_fetch { MIN_DELAY } else { MIN_SLOWDOWN };
    if end.saturating_sub(exchange.time()) < threshold {
        return None;
    }
    let wait = UnintendedWait::of(traffic.session, connection, &exchange, end)?;
    let (nanos, mut part) = wait.largest_part().filter(|&(nanos, _)| nanos >= threshold)?;
    // Time in the queue behind an uncaptured request counts as broker time, because the uncaptured
    // request cannot be reported itself.
    let previous = traffic.index.served_before(&exchange);
    if part == WaitPart::Queue && previous.is_some_and(|previous| previous.request.is_none()) {
        part = WaitPart::Broker;
    }
    Some(Delay {
        exchange,
        host: connection.host(),
        server: exchange.request?.destination,
        class: RequestClass::of(traffic.session, &exchange),
        wait,
        part,
        period: Period::new(end - nanos, end),
    })
}
