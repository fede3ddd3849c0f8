//! Recognises the connections that a broker closed at a limit that it had declared: the lifetime of
//! a SASL session (KIP-368) or the versions of an API (KIP-35).

use std::{cell::LazyCell, collections::BTreeSet};

use super::{MAX_REACTION, Reason, TcpConnection};
use crate::analysis::history::{
    fields::{Fields, fields},
    usable::usable_exchange,
};
use crate::protocol::event::{MILLISECOND, SECOND};
use crate::protocol::schema::{ApiKey, ApiProperty, Direction};
use crate::source::session::{Exchange, Kind, Session};

/// If no response declares the lifetime of SASL sessions, this many closes at different times must
/// agree on a lifetime.
const MIN_UNDECLARED: usize = 3;

/// The last SASL session of a connection. Ages are measured from its login.
struct SaslSession {
    login: Exchange,
    /// The greatest age of the SASL session at which the broker certainly accepted a request.
    served: i64,
    /// If the broker closed the connection on a request: the SASL session's age, and the time.
    refused: Option<(i64, i64)>,
    /// The age of the SASL session when the client sent its last request, if that then waited for an
    /// overdue response.
    queued: Option<i64>,
}

/// Marks the connections to one server that ended on an expired SASL session or unsupported
/// version.
pub(super) fn explain(session: &Session, connections: &mut [TcpConnection<'_>]) {
    if connections.iter().all(|connection| refusal_time(connection).is_none()) {
        return;
    }
    let expiries = expiries(session, connections);
    let unoffered = unoffered_versions(session, connections);
    for ((connection, expiry), unoffered) in connections.iter_mut().zip(expiries).zip(unoffered) {
        connection.ending.reason = connection.ending.reason.or(expiry).or(unoffered);
    }
}

/// Whether an ApiVersions response lists a version of an API; `None` if the response lists no APIs.
pub(crate) fn offers(response: &Fields, key: i16, version: i16) -> Option<bool> {
    let mut apis = response.rows("ApiKeys").peekable();
    apis.peek()?;
    Some(apis.any(|api| {
        let versions = api.int("MinVersion").zip(api.int("MaxVersion"));
        api.int("ApiKey") == Some(key.into())
            && versions.is_some_and(|(min, max)| (min..=max).contains(&i64::from(version)))
    }))
}

/// If the server closed the connection in reaction to a request, when it began to read that
/// request.
fn refusal_time(connection: &TcpConnection<'_>) -> Option<i64> {
    let (closed, _) = connection.server_close()?;
    let sent = connection
        .ending
        .sent
        .filter(|&sent| sent <= closed)
        .or_else(|| Some(connection.last_unacknowledged()?.time()))?;
    let due = sent.max(connection.last_heard().unwrap_or(sent));
    // A broker reads a request after it has answered the previous one. The close need not be the
    // last packet: that response may be reordered, and writes with `acks=0` may cross it.
    connection.is_closed_upon(due.min(closed)).then_some(due)
}

fn response(session: &Session, exchange: &Exchange) -> Option<Fields> {
    let usable = usable_exchange(session, exchange)?;
    fields(session, &usable, Direction::Response)
}

fn expiries(session: &Session, connections: &[TcpConnection<'_>]) -> Vec<Option<Reason>> {
    let sessions: Vec<_> = connections.iter().map(SaslSession::of).collect();
    // SaslAuthenticate v0 has no field for the session's lifetime, but the broker still enforces
    // it.
    let declared = |sasl: &SaslSession| {
        let ms = response(session, &sasl.login)?.int("SessionLifetimeMs")?;
        Some(ms.saturating_mul(MILLISECOND))
    };
    let lifetimes: Vec<_> = sessions.iter().map(|sasl| declared(sasl.as_ref()?)).collect();
    let of_listener = lifetimes.iter().flatten().copied().filter(|&lifetime| lifetime > 0).max();
    let undeclared = || {
        let all = sessions.iter().zip(&lifetimes);
        all.filter_map(|(sasl, lifetime)| sasl.as_ref().filter(|_| lifetime.is_none()))
    };
    let served = undeclared().map(|sasl| sasl.served).max().unwrap_or(0);
    let refusals = undeclared().filter_map(|sasl| sasl.refused);
    let refusals: Vec<_> = refusals.filter(|&(age, _)| age > served.max(SECOND)).collect();
    let occasions: BTreeSet<_> =
        refusals.iter().map(|(_, time)| time / (2 * MAX_REACTION)).collect();
    let inferred = refusals.iter().map(|&(age, _)| age).min();
    // A lifetime is inferred only if some request was served in its second half. A client whose
    // requests always fail has another problem.
    let inferred = inferred.filter(|&age| occasions.len() >= MIN_UNDECLARED && served > age / 2);
    let reason = |(sasl, of_connection): (&Option<SaslSession>, &Option<i64>)| {
        let sasl = sasl.as_ref()?;
        let declared = of_connection.or(of_listener);
        let lifetime = declared.or(inferred).filter(|&lifetime| lifetime > 0)?;
        (sasl.served <= lifetime && sasl.refused?.0 >= lifetime).then_some(Reason::SessionExpired {
            lifetime,
            is_declared: declared.is_some(),
            was_queued: sasl.queued.is_some_and(|age| age < lifetime),
        })
    };
    sessions.iter().zip(&lifetimes).map(reason).collect()
}

impl SaslSession {
    fn of(connection: &TcpConnection<'_>) -> Option<SaslSession> {
        let login = connection.exchanges().rfind(|exchange| {
            let api = exchange.api_key();
            exchange.kind == Kind::SaslToken
                || matches!(api, ApiKey::SASL_AUTHENTICATE | ApiKey::SASL_HANDSHAKE)
        })?;
        // The SASL session began at some time between the login request and its response.
        let accepted = login.response.filter(|_| connection.index.errors(&login).is_empty())?;
        let answered = connection
            .exchanges()
            .rfind(|exchange| exchange.request.is_some() && exchange.response.is_some());
        let is_unanswered = |exchange: &Exchange| {
            Some(exchange.n) > answered.map(|last| last.n) && exchange.answered
        };
        let is_overdue = |previous: &Exchange| {
            let api = previous.api_key();
            let may_wait = api.is(ApiProperty::LongPoll) || api.is(ApiProperty::Rebalance);
            !may_wait && previous.latency() > Some(MAX_REACTION)
        };
        let queued =
            answered.filter(is_overdue).and_then(|_| connection.exchanges().find(is_unanswered));
        Some(SaslSession {
            login,
            queued: queued.map(|exchange| exchange.time().saturating_sub(login.time())),
            served: answered.map_or(0, |exchange| exchange.time().saturating_sub(accepted.time)),
            refused: refusal_time(connection).map(|time| (time.saturating_sub(login.time()), time)),
        })
    }
}

fn unoffered_versions(session: &Session, connections: &[TcpConnection<'_>]) -> Vec<Option<Reason>> {
    let handshake = |connection: &TcpConnection<'_>| {
        let opening = connection.exchanges().take(2);
        opening.filter(|exchange| exchange.api_key() == ApiKey::API_VERSIONS).find(|exchange| {
            exchange.response.is_some() && connection.index.errors(exchange).is_empty()
        })
    };
    // Some clients never send ApiVersions, but any other connection to the listener shows its
    // versions.
    let of_listener =
        LazyCell::new(|| response(session, &connections.iter().rev().find_map(handshake)?));
    let reason = |connection: &TcpConnection<'_>| {
        refusal_time(connection)?;
        let (key, version) = connection.ending.pending.and(connection.last_exchange())?.api?;
        let of_connection = handshake(connection).and_then(|exchange| response(session, &exchange));
        let is_offered =
            offers(of_connection.as_ref().or_else(|| of_listener.as_ref())?, key, version)?;
        (!is_offered).then_some(if super::is_removed((key, version)) {
            Reason::RemovedVersion
        } else {
            Reason::UnofferedVersion
        })
    };
    connections.iter().map(reason).collect()
}
