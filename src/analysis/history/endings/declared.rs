//! Recognises the connections that a broker closed at a limit that it had declared: the lifetime of
//! a SASL session (KIP-368) or the versions of an API (KIP-35).

use std::{cell::LazyCell, collections::BTreeSet};

use super::{Link, MAX_REACTION, Reason};
use crate::analysis::history::{
    fields::{Fields, fields},
    usable::usable_exchange,
};
use crate::protocol::event::{MILLISECOND, SECOND};
use crate::protocol::schema::{ApiKey, Direction};
use crate::source::session::{Exchange, Kind, Session};

/// Without a declared lifetime, this many closes at different times must agree on one.
const MIN_UNDECLARED: usize = 3;

/// The last SASL session of a connection. Ages are measured from its login.
struct SaslSession {
    login: Exchange,
    /// The greatest age at which the broker certainly accepted a request.
    served: i64,
    /// The age at which the broker closed the connection on a request, and the time.
    refused: Option<(i64, i64)>,
}

/// Marks such endings among the connections to one server.
pub(super) fn explain(session: &Session, links: &mut [Link<'_>]) {
    if links.iter().all(|link| refusal_time(link).is_none()) {
        return;
    }
    let expiries = expiries(session, links);
    let unoffered = unoffered_versions(session, links);
    for ((link, expiry), unoffered) in links.iter_mut().zip(expiries).zip(unoffered) {
        link.ending.reason = link.ending.reason.or(expiry).or(unoffered);
    }
}

/// Whether an ApiVersions response lists a version of an API; `None` if it lists nothing.
pub(super) fn offers(response: &Fields, (key, version): (i16, i16)) -> Option<bool> {
    let mut apis = response.rows("ApiKeys").peekable();
    apis.peek()?;
    Some(apis.any(|api| {
        let versions = api.int("MinVersion").zip(api.int("MaxVersion"));
        api.int("ApiKey") == Some(key.into())
            && versions.is_some_and(|(min, max)| (min..=max).contains(&i64::from(version)))
    }))
}

/// When the server turned to a request on which it closed the connection.
fn refusal_time(link: &Link<'_>) -> Option<i64> {
    let (closed, _) = link.server_close()?;
    let sent = link.ending.sent.filter(|&sent| sent <= closed);
    let sent = sent.or_else(|| Some(link.last_unacknowledged()?.time()))?;
    let due = sent.max(link.last_heard().unwrap_or(sent));
    (closed.saturating_sub(due) <= MAX_REACTION).then_some(due)
}

fn response(session: &Session, exchange: &Exchange) -> Option<Fields> {
    let usable = usable_exchange(session, exchange)?;
    fields(session, &usable, Direction::Response)
}

fn expiries(session: &Session, links: &[Link<'_>]) -> Vec<Option<Reason>> {
    let sessions = Vec::from_iter(links.iter().map(SaslSession::of));
    // SaslAuthenticate 0 has no field for the lifetime, which applies nevertheless.
    let declared = |sasl: &SaslSession| {
        let ms = response(session, &sasl.login)?.int("SessionLifetimeMs")?;
        Some(ms.saturating_mul(MILLISECOND))
    };
    let lifetimes = sessions.iter().map(|sasl| declared(sasl.as_ref()?));
    let lifetimes = Vec::from_iter(lifetimes);
    let of_listener = lifetimes.iter().flatten().copied().filter(|&it| it > 0).max();
    let undeclared = || {
        let all = sessions.iter().zip(&lifetimes);
        all.filter_map(|(sasl, lifetime)| sasl.as_ref().filter(|_| lifetime.is_none()))
    };
    let served = undeclared().map(|sasl| sasl.served).max().unwrap_or(0);
    let refusals = undeclared().filter_map(|sasl| sasl.refused);
    let refusals = Vec::from_iter(refusals.filter(|&(age, _)| age > served.max(SECOND)));
    let occasions = BTreeSet::from_iter(refusals.iter().map(|(_, time)| time / (2 * MAX_REACTION)));
    let inferred = refusals.iter().map(|&(age, _)| age).min();
    // A client that was never served has another problem.
    let inferred = inferred.filter(|&age| occasions.len() >= MIN_UNDECLARED && served > age / 2);
    let reason = |(sasl, own): (&Option<SaslSession>, &Option<i64>)| {
        let (sasl, declared) = (sasl.as_ref()?, own.or(of_listener));
        let lifetime = declared.or(inferred).filter(|&lifetime| lifetime > 0)?;
        (sasl.served <= lifetime && sasl.refused?.0 >= lifetime)
            .then_some(Reason::SessionExpired { lifetime, is_declared: declared.is_some() })
    };
    sessions.iter().zip(&lifetimes).map(reason).collect()
}

impl SaslSession {
    fn of(link: &Link<'_>) -> Option<SaslSession> {
        let login = link.exchanges().rfind(|exchange| {
            let api = exchange.api_key();
            exchange.kind == Kind::SaslToken
                || matches!(api, ApiKey::SASL_AUTHENTICATE | ApiKey::SASL_HANDSHAKE)
        })?;
        // The session began between the request and its response.
        let accepted = login.response.filter(|_| link.index.errors(&login).is_empty())?;
        let answered = link.exchanges().rfind(|it| it.request.is_some() && it.response.is_some());
        Some(SaslSession {
            login,
            served: answered.map_or(0, |it| it.time().saturating_sub(accepted.time)),
            refused: refusal_time(link).map(|time| (time.saturating_sub(login.time()), time)),
        })
    }
}

fn unoffered_versions(session: &Session, links: &[Link<'_>]) -> Vec<Option<Reason>> {
    let handshake = |link: &Link<'_>| {
        let opening = link.exchanges().take(2);
        opening
            .filter(|it| it.api_key() == ApiKey::API_VERSIONS)
            .find(|it| it.response.is_some() && link.index.errors(it).is_empty())
    };
    // Some clients never ask, but every connection to a listener gets the same answer.
    let of_listener = LazyCell::new(|| response(session, &links.iter().rev().find_map(handshake)?));
    let reason = |link: &Link<'_>| {
        refusal_time(link)?;
        let api = link.ending.pending.and(link.last_exchange())?.api?;
        let own = handshake(link).and_then(|it| response(session, &it));
        let is_offered = offers(own.as_ref().or_else(|| of_listener.as_ref())?, api)?;
        (!is_offered).then_some(match super::is_removed(api) {
            true => Reason::RemovedVersion,
            false => Reason::UnofferedVersion,
        })
    };
    links.iter().map(reason).collect()
}
