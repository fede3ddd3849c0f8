//! The one definition of trouble, by which exchanges are counted, coloured, visited and hidden.
//!
//! An exchange is first judged by itself. The [`Verdicts`] of `check` then correct that.

mod counts;
mod idle;
mod routine;

use std::sync::{Arc, LazyLock};

use foldhash::HashSet;

pub(crate) use counts::{Correction, Counts};
pub(crate) use routine::{Interest, OVERDUE, ignored_trailing_bytes, is_follower_fetch};

use crate::analysis::history::ErrorClass;
use crate::protocol::schema::ApiProperty;
use crate::source::session::{Connection, Exchange, Index, Session, Status};

/// What is wrong with an exchange, from least to most.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Standing {
    #[default]
    Sound,
    /// It has only faults that healthy traffic has too: an error code that is a step of the protocol,
    /// a side that the capture's start or end cut off, or a long poll or lookup that its client ended.
    Harmless,
    /// It has any other error code, or is malformed or incomplete.
    Failed,
    /// A warning or an error cites it.
    Evidence,
}

/// What only the whole capture shows, as exchange numbers.
#[derive(Debug, Default)]
pub(crate) struct Verdicts {
    pub(crate) evidence: HashSet<u32>,
    /// The exchanges that look harmless, but whose error lasted or whose response is overdue.
    pub(crate) failed: HashSet<u32>,
    /// The exchanges whose failure `check` calls routine, or that are a relay's copy of another's. None is
    /// in the other sets.
    pub(crate) harmless: HashSet<u32>,
}

impl Verdicts {
    /// The latest verdicts on `session`; empty until it has been checked.
    pub(crate) fn of(session: &Session) -> Arc<Verdicts> {
        static NONE: LazyLock<Arc<Verdicts>> = LazyLock::new(Arc::default);
        session.last_derived().unwrap_or_else(|| Arc::clone(&NONE))
    }

    pub(crate) fn standing(
        &self,
        session: &Session,
        index: &Index,
        exchange: &Exchange,
    ) -> Standing {
        match exchange.n {
            n if self.evidence.contains(&n) => Standing::Evidence,
            n if self.failed.contains(&n) => Standing::Failed,
            n if self.harmless.contains(&n) => Standing::Harmless,
            _ => Standing::of(session, index, exchange),
        }
    }
}

impl Standing {
    /// As far as the exchange and its connection show it.
    pub(crate) fn of(session: &Session, index: &Index, exchange: &Exchange) -> Standing {
        let codes = index.errors(exchange);
        if exchange.has_only_error_codes() && codes.is_empty() {
            return Standing::Sound;
        }
        let lacks_side = || {
            index
                .connection(exchange.connection)
                .is_some_and(|connection| lacks_side_harmlessly(exchange, connection))
        };
        let is_harmless =
            codes.iter().all(|&code| ErrorClass::of(exchange.api_key(), code).is_protocol_step())
                && (exchange.has_only_error_codes()
                    || exchange.has_private_api()
                    || lacks_side()
                    || index.is_cancelled_poll(exchange)
                    || ignored_trailing_bytes(session, index, exchange).is_some());
        if is_harmless { Standing::Harmless } else { Standing::Failed }
    }

    /// Whether the exchange is trouble.
    pub(crate) fn is_flagged(self) -> bool {
        self >= Standing::Failed
    }

    /// The interest of an exchange with this standing. `is_follower` is that of [`Interest::of`].
    pub(crate) fn interest(
        self,
        session: &Session,
        index: &Index,
        exchange: &Exchange,
        is_follower: impl FnOnce() -> bool,
    ) -> Interest {
        let interest = match self {
            Standing::Sound => Interest::of(session, index, exchange, is_follower),
            Standing::Harmless => Interest::Uneventful,
            Standing::Failed | Standing::Evidence => Interest::Eventful,
        };
        let is_idle = interest == Interest::Uneventful
            && session.capture().is_live()
            && idle::is_idle(session, index, exchange);
        if is_idle { Interest::Idle } else { interest }
    }
}

fn lacks_side_harmlessly(exchange: &Exchange, connection: &Connection) -> bool {
    let mut messages = exchange.request.iter().chain(&exchange.response);
    let is_whole = exchange.problems == 0 && messages.all(|message| message.is_fully_captured());
    let is_poll = exchange.api_key().is(ApiProperty::LongPoll);
    is_whole
        && match exchange.status {
            Status::Unanswered if connection.is_closed_by_client() => {
                is_poll || exchange.api_key().is(ApiProperty::Lookup)
            }
            Status::Unanswered | Status::RequestNotCaptured => is_at_edge(exchange, connection),
            _ => false,
        }
}

/// Whether the request was sent before the capture started, or the capture ended before the response.
pub(crate) fn is_at_edge(exchange: &Exchange, connection: &Connection) -> bool {
    let (from_client, from_server) = (connection.counts.a, connection.counts.b);
    let is_cut = match (exchange.request, exchange.response) {
        (None, _) => !connection.from_start && from_client.lost == 0,
        (_, None) => from_server.close.or(from_client.close).is_none() && from_server.lost == 0,
        _ => false,
    };
    is_cut && from_client.packets > 0 && from_server.packets > 0
}
