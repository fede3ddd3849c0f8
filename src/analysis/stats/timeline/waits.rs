//! Turns the unintended wait of each exchange into samples for its broker's lane.

use super::lane::Sample;
use crate::analysis::history::{History, endings::TcpConnection, waits::UnintendedWait};
use crate::source::session::{Exchange, Status};

/// When an exchange ended. An unanswered request lasts until the client gave up, at `given_up`.
pub(super) fn end_of(exchange: &Exchange, given_up: i64) -> i64 {
    let end = match (exchange.response, exchange.status) {
        (Some(response), _) => response.last_time,
        (None, Status::Unanswered) => given_up,
        (None, _) => i64::MIN,
    };
    end.max(exchange.time())
}

/// Passes each exchange of a connection to `add`, with a sample of its unintended wait. The sample
/// is 0 if dropped packets could explain the wait.
pub(super) fn measure(
    history: &History<'_>,
    connection: &TcpConnection<'_>,
    mut add: impl FnMut(&Exchange, Sample),
) {
    let given_up = history.capture_gaps().waited_until(connection);
    for exchange in connection.exchanges() {
        let sent = exchange.time();
        let is_answered = exchange.response.is_some();
        // A broker responds in order, so a request is not waiting once a later request is answered.
        let is_skipped = !is_answered && !connection.is_pending(&exchange);
        let end = if is_skipped { sent } else { end_of(&exchange, given_up) };
        let unintended = UnintendedWait::of(history.session, connection, &exchange, end);
        let is_doubtful = unintended.as_ref().is_some_and(|wait| wait.is_doubtful);
        let wait = unintended.filter(|_| !is_doubtful).map_or(0, |wait| wait.total());
        let sample = |start, end, wait: i64| Sample {
            start,
            end,
            value: wait,
            height: wait,
            n: exchange.n,
            request: Some((exchange.api_key(), is_answered)),
        };
        if end - wait > sent && !is_doubtful {
            // An intended wait, such as a long poll, is drawn at height 0 to show that the broker
            // is in use.
            add(&exchange, sample(sent, end - wait, 0));
        }
        add(&exchange, sample(end - wait, end, wait));
    }
}
