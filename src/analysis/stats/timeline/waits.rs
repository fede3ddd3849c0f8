//! Turns the unintended wait of each exchange into samples for its broker's lane.

use foldhash::HashMap;

use super::lane::Sample;
use crate::analysis::history::{
    ExchangeFilter, History, endings::TcpConnection, waits::UnintendedWait,
};
use crate::protocol::schema::ApiKey;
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

/// The samples of the selected exchanges, by connection. They are measured in the order of the file:
/// going by connection would map the same pages again for each of them.
pub(super) struct Waits {
    by_connection: HashMap<u32, Vec<Measured>>,
}

/// What the samples of one exchange are made of.
struct Measured {
    n: u32,
    request: (ApiKey, bool),
    sent: i64,
    end: i64,
    /// The unintended wait; `None` if dropped packets could explain it.
    wait: Option<i64>,
}

impl Waits {
    pub(super) fn measure<'c>(
        history: &History<'_>,
        connections: impl Iterator<Item = &'c TcpConnection<'c>>,
        keep: ExchangeFilter<'_>,
    ) -> Waits {
        let mut open = HashMap::from_iter(connections.map(|connection| {
            let given_up = history.capture_gaps().waited_until(connection);
            (connection.n, (connection, given_up, Vec::new()))
        }));
        for exchange in history.index.exchanges().filter(|exchange| keep(exchange)) {
            if let Some((connection, given_up, measured)) = open.get_mut(&exchange.connection) {
                measured.push(Measured::of(history, connection, &exchange, *given_up));
            }
        }
        Waits { by_connection: open.into_iter().map(|(n, (.., measured))| (n, measured)).collect() }
    }

    pub(super) fn samples(&self, connection: u32) -> impl Iterator<Item = Sample> {
        self.by_connection.get(&connection).into_iter().flatten().flat_map(Measured::samples)
    }
}

impl Measured {
    fn of(
        history: &History<'_>,
        connection: &TcpConnection<'_>,
        exchange: &Exchange,
        given_up: i64,
    ) -> Measured {
        let sent = exchange.time();
        let is_answered = exchange.response.is_some();
        // A broker responds in order, so a request is not waiting once a later request is answered.
        let is_skipped = !is_answered && !connection.is_pending(exchange);
        let end = if is_skipped { sent } else { end_of(exchange, given_up) };
        let wait = match UnintendedWait::of(history.session, connection, exchange, end) {
            Some(wait) if wait.is_doubtful => None,
            Some(wait) => Some(wait.total()),
            None => Some(0),
        };
        Measured { n: exchange.n, request: (exchange.api_key(), is_answered), sent, end, wait }
    }

    fn samples(&self) -> impl Iterator<Item = Sample> {
        let sample = |start, end, wait: i64| Sample {
            start,
            end,
            value: wait,
            height: wait,
            n: self.n,
            request: Some(self.request),
        };
        let wait = self.wait.unwrap_or(0);
        let start = self.end - wait;
        // An intended wait, such as a long poll, is drawn at height 0 to show that the broker is in use.
        let has_intended = start > self.sent && self.wait.is_some();
        let intended = has_intended.then(|| sample(self.sent, start, 0));
        intended.into_iter().chain([sample(start, self.end, wait)])
    }
}
