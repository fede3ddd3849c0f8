//! Measures how long each exchange of a connection waited for no intended reason.

use super::lane::Sample;
use crate::analysis::history::{
    History,
    endings::TcpConnection,
    periods::Period,
    waits::{RequestClass, allowed_wait},
};
use crate::protocol::event::MILLISECOND;
use crate::source::session::{Exchange, Status};

/// A shorter wait hardly shows, so its request is not decoded to find what it depends on.
const MIN_CLASSIFIED_WAIT: i64 = 50 * MILLISECOND;

/// The time until which the unanswered requests of a connection are known to have waited.
pub(super) fn given_up(history: &History<'_>, connection: &TcpConnection<'_>) -> i64 {
    let closed = connection.tcp.close.map(|(time, ..)| time);
    closed.unwrap_or_else(|| history.capture_gaps().watched_until(connection))
}

/// When an exchange ended. One without a response lasts until its connection was `given_up`.
pub(super) fn end_of(exchange: &Exchange, given_up: i64) -> i64 {
    let end = match (exchange.response, exchange.status) {
        (Some(response), _) => response.last_time,
        (None, Status::Unanswered) => given_up,
        (None, _) => i64::MIN,
    };
    end.max(exchange.time())
}

/// Passes each exchange of `link` to `add` with its wait, which begins when the broker no longer
/// holds it, or a request ahead of it, on purpose. A wait that the capture does not prove is 0.
pub(super) fn measure(
    history: &History<'_>,
    connection: &TcpConnection<'_>,
    mut add: impl FnMut(&Exchange, Sample),
) {
    let given_up = given_up(history, connection);
    let mut latest_first = connection.exchanges().rev();
    let last_answered = latest_first.find(|exchange| exchange.response.is_some());
    // A broker serves a connection one request at a time.
    let (mut busy_until, mut held_until) = (i64::MIN, i64::MIN);
    for exchange in connection.exchanges() {
        let sent = exchange.time();
        let is_answered = exchange.response.is_some();
        // A broker responds in order, so a later response shows that this one is merely missing.
        let is_skipped = !is_answered && last_answered.is_some_and(|last| last.n > exchange.n);
        let end = if is_skipped { sent } else { end_of(&exchange, given_up) };
        let allowed = match exchange.request {
            Some(_) => allowed_wait(history.session, history.index, &exchange),
            // It may have been a long poll.
            None => i64::MAX,
        };
        if allowed > 0 {
            let turn = sent.max(busy_until);
            held_until = held_until.max(end.min(turn.saturating_add(allowed)));
        }
        busy_until = busy_until.max(end);
        // It may have queued behind a request that was dropped, or been answered unseen.
        let is_doubtful =
            connection.has_dropped(Period::new(sent, if is_answered { sent } else { end }));
        let wait = match is_doubtful {
            true => 0,
            false => end.saturating_sub(sent.max(held_until)).max(0),
        };
        let is_own_fault = wait >= MIN_CLASSIFIED_WAIT
            && RequestClass::of(history.session, &exchange) == RequestClass::Local;
        let sample = |start, end, wait: i64| Sample {
            start,
            end,
            value: wait,
            height: if is_own_fault { wait } else { wait / 2 },
            n: exchange.n,
            request: Some((exchange.api_key(), is_answered)),
        };
        if end - wait > sent && !is_doubtful {
            // A broker that holds a long poll is in use.
            add(&exchange, sample(sent, end - wait, 0));
        }
        add(&exchange, sample(end - wait, end, wait));
    }
}
