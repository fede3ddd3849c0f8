//! Recognises the missing messages and error codes that captures of healthy traffic have too.

use foldhash::HashMap;

use crate::analysis::history::{ErrorFate, History};
use crate::analysis::trouble::is_at_edge;
use crate::protocol::schema::error_codes::is_start_up;
use crate::source::session::{Exchange, Message};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Routine {
    /// The request was sent before the capture started, or the response after it ended.
    CaptureEdge,
    /// An error that a client gets when it connects or first finds its coordinator, unless it lasts.
    StartUp,
    /// A request that a broker's controlled restart made fail.
    Restart,
    /// The capture dropped some or all of a message.
    CaptureLoss,
}

impl Routine {
    pub(crate) const ALL: [Routine; 4] =
        [Routine::CaptureEdge, Routine::StartUp, Routine::Restart, Routine::CaptureLoss];
}

/// By exchange number, the harmless reason for each error or missing message that has one.
pub(super) fn by_exchange(history: &History<'_>) -> HashMap<u32, Routine> {
    let History { index, endings, .. } = *history;
    let reason = |exchange: &Exchange| {
        let codes = index.sent_errors(exchange);
        let connection = index.connection(exchange.connection)?;
        let from_client = connection.counts.a;
        let from_server = connection.counts.b;
        let is_brief_start = |&code: &i16| {
            is_start_up(exchange.api_key(), code)
                && history.error_fates().get(exchange.n, code) != ErrorFate::Lasting
        };
        match codes {
            _ if endings.is_restart(exchange) => Some(Routine::Restart),
            [] if is_at_edge(exchange, connection) => Some(Routine::CaptureEdge),
            [] if from_client.lost + from_server.lost > 0 => Some(Routine::CaptureLoss),
            [_, ..] if codes.iter().all(is_brief_start) => Some(Routine::StartUp),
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
