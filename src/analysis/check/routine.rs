//! Recognises the missing messages and error codes that captures of healthy traffic have too.

use foldhash::HashMap;

use crate::analysis::history::{
    ErrorClass, ErrorFate, History, endings::Reason, error_fates::Excuse, is_retried,
};
use crate::analysis::trouble::{OVERDUE, is_at_edge};
use crate::protocol::schema::{ApiProperty, error_codes::OUT_OF_ORDER_SEQUENCE_NUMBER};
use crate::source::session::{Exchange, Message, Status};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Routine {
    /// The request was sent before the capture started, or the response after it ended.
    CaptureEdge,
    /// An error that a client gets when it connects, first finds its coordinator, probes for an API or
    /// asks for a topic that is then created, unless it lasts.
    StartUp,
    /// A lookup that was not yet overdue when its client closed the connection, unless that lasts.
    CancelledLookup,
    /// A long poll whose response came after its client had closed the connection.
    CancelledPoll,
    /// A request that a broker's controlled restart made fail.
    Restart,
    /// A request that failed briefly while leaders moved on purpose, as in an election.
    Handover,
    /// Any other error whose retry succeeded in time.
    Healed,
    /// The capture dropped some or all of a message.
    CaptureLoss,
}

impl Routine {
    pub(crate) const ALL: [Routine; 8] = [
        Routine::CaptureEdge,
        Routine::StartUp,
        Routine::CancelledLookup,
        Routine::CancelledPoll,
        Routine::Restart,
        Routine::Handover,
        Routine::Healed,
        Routine::CaptureLoss,
    ];
}

/// By exchange number, the harmless reason for each error or missing message that has one.
pub(super) fn by_exchange(history: &History<'_>) -> HashMap<u32, Routine> {
    let index = history.index;
    let reason = |exchange: &Exchange| {
        let codes = index.sent_errors(exchange);
        let connection = index.connection(exchange.connection)?;
        let from_client = connection.counts.a;
        let from_server = connection.counts.b;
        let is_brief_start = |&code: &i16| {
            history.error_fates().excuse(exchange.n) == Some(Excuse::StartUp)
                || ErrorClass::of(exchange.api_key(), code).is_start_up()
                    && history.error_fates().is_harmless(exchange, code)
        };
        if is_part_of_handover(history, exchange) {
            let cluster = history.topology.cluster_of(exchange);
            let is_restart = exchange
                .response
                .is_none_or(|it| history.brokers().is_restarting(cluster, it.time));
            return Some(if is_restart { Routine::Restart } else { Routine::Handover });
        }
        // A client that had to rejoin or reset its position has not simply retried.
        let is_healed = |&code: &i16| {
            (is_retried(code) || code == OUT_OF_ORDER_SEQUENCE_NUMBER)
                && history.error_fates().get(exchange.n, code) == ErrorFate::Healed
        };
        match codes {
            [] if index.is_cancelled_poll(exchange) => Some(Routine::CancelledPoll),
            [] if is_at_edge(exchange, connection) => Some(Routine::CaptureEdge),
            [] if from_client.lost + from_server.lost > 0 => Some(Routine::CaptureLoss),
            [] if is_cancelled_lookup(history, exchange) => Some(Routine::CancelledLookup),
            [_, ..] if codes.iter().all(is_brief_start) => Some(Routine::StartUp),
            [_, ..] if codes.iter().all(is_healed) => Some(Routine::Healed),
            _ => None,
        }
    };
    let is_unusual = |exchange: &Exchange| {
        let is_partial = |message: Message| !message.is_fully_captured();
        exchange.request.is_none_or(is_partial)
            || exchange.response.map_or(exchange.answered, is_partial)
            || !index.sent_errors(exchange).is_empty()
    };
    let unusual = index.exchanges().filter(is_unusual);
    unusual.filter_map(|exchange| Some((exchange.n, reason(&exchange)?))).collect()
}

/// Whether a handover accounts for the errors of an exchange, or a shutdown for its missing response.
fn is_part_of_handover(history: &History<'_>, exchange: &Exchange) -> bool {
    if exchange.response.is_some() {
        return history.error_fates().excuse(exchange.n) == Some(Excuse::Handover);
    }
    history.endings.connection(exchange.connection).is_some_and(|connection| {
        connection.ending.reason == Some(Reason::Shutdown) && connection.is_pending(exchange)
    })
}

fn is_cancelled_lookup(history: &History<'_>, exchange: &Exchange) -> bool {
    let closed = history.endings.connection(exchange.connection).and_then(|it| it.client_close());
    let (Some(request), Some(closed)) = (exchange.request, closed) else {
        return false;
    };
    exchange.api_key().is(ApiProperty::Lookup)
        && exchange.status == Status::Unanswered
        && closed.saturating_sub(request.last_time) < OVERDUE
        && !history.error_fates().is_lasting_lookup(exchange.n)
}
