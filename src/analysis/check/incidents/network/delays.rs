//! Finds the exchanges that waited long for no intended reason.

use std::iter;

use foldhash::{HashMap, HashSet};

use super::{connections::Connections, outages::unanswered};
use crate::analysis::check::incidents::traffic::Traffic;
use crate::analysis::history::{
    periods::Period,
    waits::{RequestClass, Wait, WaitPart, allowed_wait},
};
use crate::protocol::event::{MILLISECOND, SECOND};
use crate::protocol::schema::ApiKey;
use crate::source::session::{Endpoint, Exchange, Status};

/// The longest that clients pause between retries (`retry.backoff.max.ms`). They absorb less.
pub(super) const MIN_DELAY: i64 = SECOND;

/// A broker time this long, which no delayed ACK explains, counts if [`MIN_RUN`] requests in a row
/// take it, and as many like them took a tenth of it earlier or on another broker.
const MIN_SLOWDOWN: i64 = 250 * MILLISECOND;
const MIN_RUN: usize = 10;

/// How many exchanges ahead in a queue are searched for one that the broker held on purpose.
const MAX_QUEUE_DEPTH: usize = 64;

/// A long wait, with its largest unintended part.
pub(super) struct Delay {
    pub(super) exchange: Exchange,
    pub(super) server: Endpoint,
    pub(super) class: RequestClass,
    pub(super) wait: Wait,
    pub(super) part: WaitPart,
    pub(super) nanos: i64,
    /// The period of that length at the end of the wait.
    pub(super) start: i64,
    pub(super) end: i64,
}

pub(super) fn find(traffic: &Traffic<'_>, connections: &Connections<'_>) -> Vec<Delay> {
    let (mut delays, mut runs) = (Vec::new(), Vec::new());
    for connection in connections.all() {
        let mut slow: HashMap<ApiKey, Vec<Delay>> = HashMap::default();
        for exchange in connection.exchanges().filter(|it| it.status == Status::Answered) {
            let end = exchange.response.map(|response| response.time);
            let run = slow.entry(exchange.api_key()).or_default();
            match end.and_then(|end| delay(traffic, exchange, end)) {
                Some(delay) if delay.nanos >= MIN_DELAY => delays.push(delay),
                Some(delay) if delay.part == WaitPart::Broker => run.push(delay),
                _ if run.len() >= MIN_RUN => runs.append(run),
                _ => run.clear(),
            }
        }
        runs.extend(slow.into_values().filter(|it| it.len() >= MIN_RUN).flatten());
        let closed = connection.tcp.close.map(|(time, ..)| time);
        let end =
            || closed.unwrap_or_else(|| traffic.history.capture_gaps().watched_until(connection));
        let open = unanswered(connection).filter_map(|exchange| delay(traffic, exchange, end()));
        delays.extend(open.filter(|delay| delay.nanos >= MIN_DELAY));
    }
    let key = |delay: &Delay| (delay.exchange.api_key(), delay.class);
    let keys = HashSet::from_iter(runs.iter().map(key)).into_iter();
    let fast = HashMap::from_iter(keys.filter_map(|it| Some((it, first_fast_run(traffic, it)?))));
    runs.retain(|delay| fast.get(&key(delay)).is_some_and(|&time| time <= delay.end));
    delays.extend(runs);
    delays.retain(|delay| !follows_drop(traffic, delay));
    delays
}

/// Whether a request may have queued behind one that the capture dropped, or been answered unseen.
fn follows_drop(traffic: &Traffic<'_>, delay: &Delay) -> bool {
    let connection = traffic.endings.connection(delay.exchange.connection);
    let sent = delay.exchange.time();
    let end = delay.exchange.response.map_or(delay.end, |_| sent);
    connection.is_some_and(|connection| connection.has_dropped(Period::new(sent, end)))
}

fn first_fast_run(traffic: &Traffic<'_>, (api, class): (ApiKey, RequestClass)) -> Option<i64> {
    let mut runs: HashMap<u32, usize> = HashMap::default();
    let found = traffic.of_api(api).find(|exchange| {
        let is_fast = exchange.latency().is_some_and(|it| it <= MIN_SLOWDOWN / 10);
        let run = runs.entry(exchange.connection).or_default();
        *run = if is_fast { *run + 1 } else { 0 };
        *run == MIN_RUN && RequestClass::of(traffic.session, exchange) == class
    });
    found.map(|exchange| exchange.time())
}

fn delay(traffic: &Traffic<'_>, exchange: Exchange, end: i64) -> Option<Delay> {
    let (session, index, api) = (traffic.session, traffic.index, exchange.api_key());
    // This spares decoding ordinary long polls, and fetches differ too much in size to compare.
    let is_fetch = matches!(api, ApiKey::FETCH | ApiKey::SHARE_FETCH);
    let least = if is_fetch { MIN_DELAY } else { MIN_SLOWDOWN };
    let last = exchange.response.map_or(end, |response| response.last_time);
    let is_long = last.saturating_sub(exchange.time()) >= least;
    let wait = is_long.then(|| Wait::until(session, index, &exchange, end))??;
    let ahead = iter::successors(Some(exchange), |it| index.served_before(it));
    let is_open = |it: &Exchange| it.response.is_none_or(|it| it.last_time > exchange.time());
    let ahead = ahead.take(MAX_QUEUE_DEPTH).take_while(is_open);
    let is_held = |it: Exchange| match it.request {
        // A producer's connection has no long polls.
        None => api != ApiKey::PRODUCE,
        _ if index.throttle_ms(&it) > Some(0) => true,
        _ => it.n != exchange.n && allowed_wait(session, index, &it) > 0,
    };
    let nanos_of = |part| wait.part(part).unwrap_or(0);
    // If the capture missed an acknowledgment, even a long poll is of unknown cause.
    let unspent = || allowed_wait(session, index, &exchange) - nanos_of(WaitPart::Intended);
    let mut parts = WaitPart::ALL.map(|(part, ..)| match (nanos_of(part), part) {
        (nanos, WaitPart::Unknown) if nanos >= least => (nanos - unspent(), part),
        other => other,
    });
    parts.sort_unstable();
    let (nanos, mut part) = parts.into_iter().rfind(|&(nanos, part)| match part {
        WaitPart::Intended | WaitPart::Throttle => false,
        WaitPart::Queue | WaitPart::Unknown => nanos >= least && !ahead.clone().any(is_held),
        _ => nanos >= least,
    })?;
    // An uncaptured request at the head of the queue waits for the broker in the place of this one.
    let previous = index.served_before(&exchange);
    if part == WaitPart::Queue && previous.is_some_and(|it| it.request.is_none()) {
        part = WaitPart::Broker;
    }
    Some(Delay {
        exchange,
        server: exchange.request?.destination,
        class: RequestClass::of(session, &exchange),
        wait,
        part,
        nanos,
        start: last - nanos,
        end: last,
    })
}
