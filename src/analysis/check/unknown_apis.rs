//! Reports the requests whose API key or version has no definition. They are only notes if the broker
//! knows them, as a newer release or another implementation may.

use foldhash::HashMap;

use super::{
    Severity,
    collector::Findings,
    evidence::{Evidence, FieldRef},
    findings::Kind,
    messages::Diagnoser,
};
use crate::analysis::history::{
    endings::offers,
    fields::{Fields, fields},
    usable::usable_exchange,
};
use crate::protocol::schema::{ApiKey, Catalogue, Direction, error_codes::UNSUPPORTED_VERSION};
use crate::source::session::{Connection, Endpoint, Exchange, Index, Session};

pub(super) struct UnknownApis<'s> {
    session: &'s Session,
    index: &'s Index,
    diagnoser: Diagnoser<'s>,
    /// The last successful ApiVersions response of each server, read at the first unknown version.
    offers: Option<HashMap<Endpoint, Fields>>,
}

impl<'s> UnknownApis<'s> {
    pub(super) fn new(session: &'s Session, index: &'s Index) -> Self {
        UnknownApis { session, index, diagnoser: Diagnoser::new(session), offers: None }
    }

    pub(super) fn check(&mut self, exchange: &Exchange, findings: &mut Findings) {
        let Some((key, version)) = exchange.api else { return };
        let definition = Catalogue::current().api(ApiKey(key), Direction::Request);
        let (kind, subject, field, fault, excuse) = match definition {
            Some(definition) if definition.ever.contains(version) => return,
            Some(definition) => (
                Kind::UnknownVersion,
                format!("{} {version}", ApiKey(key)),
                FieldRef::request(&["request_api_version"]),
                format!("known versions are {}", definition.ever),
                self.is_served(exchange, key, version).then_some("offers this one"),
            ),
            None => (
                Kind::UnknownApi,
                ApiKey(key).to_string(),
                FieldRef::identity(exchange),
                "no known Kafka release has this API key".to_owned(),
                exchange.has_private_api().then_some("answered it"),
            ),
        };
        let evidence = Evidence::field(exchange, field, String::new());
        let severity = if excuse.is_some() { Severity::Note } else { Severity::Warning };
        findings.add(severity, kind, subject, evidence, || match excuse {
            Some(excuse) => format!("{fault}, but the broker {excuse}"),
            None => self.diagnoser.explain(fault.clone(), exchange, Direction::Request),
        });
    }

    /// Whether the server lists a version, and did not refuse this request in it. The capture may
    /// end before the response.
    fn is_served(&mut self, exchange: &Exchange, key: i16, version: i16) -> bool {
        let UnknownApis { session, index, .. } = *self;
        let connection = index.connection(exchange.connection);
        let is_closed = connection.is_some_and(Connection::is_closed_by_server);
        let by_server = self.offers.get_or_insert_with(|| last_offers(session, index));
        by_server.get(&exchange.server()).and_then(|it| offers(it, key, version)) == Some(true)
            && (exchange.response.is_some() || !is_closed)
            && !is_refused(session, exchange, key)
    }
}

/// Whether a response has UNSUPPORTED_VERSION when it is read in the newest known version.
fn is_refused(session: &Session, exchange: &Exchange, key: i16) -> bool {
    let definition = Catalogue::current().api(ApiKey(key), Direction::Response);
    let as_newest = Exchange { api: definition.map(|it| (key, it.newest())), ..*exchange };
    let response = fields(session, &as_newest, Direction::Response);
    response.is_some_and(|it| it.int("ErrorCode") == Some(UNSUPPORTED_VERSION.into()))
}

fn last_offers(session: &Session, index: &Index) -> HashMap<Endpoint, Fields> {
    let accepted =
        index.exchanges().filter(|it| it.api_key() == ApiKey::API_VERSIONS && it.is_accepted());
    let last = HashMap::from_iter(accepted.map(|exchange| (exchange.server(), exchange)));
    let decoded = last.into_iter().filter_map(|(server, exchange)| {
        Some((server, fields(session, &usable_exchange(session, &exchange)?, Direction::Response)?))
    });
    decoded.collect()
}
