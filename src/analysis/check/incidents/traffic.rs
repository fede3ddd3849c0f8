//! Gives detectors the history of a capture, from which they derive incidents, and its exchanges,
//! which they cite as evidence.

use std::{
    collections::{BTreeSet, HashMap, HashSet},
    sync::{Arc, OnceLock},
};

use super::{
    incident::{Incident, Scope},
    libraries::{Libraries, Library},
};
use crate::analysis::check::evidence::{Evidence, FieldRef};
pub(super) use crate::analysis::history::offsets::ClientKey;
use crate::analysis::history::{
    History,
    endings::Endings,
    fields::{Fields, fields},
    groups::Group,
    usable::usable_exchange,
};
use crate::protocol::event::Text;
use crate::protocol::schema::{ApiKey, Direction};
use crate::source::session::results::Outcome;
use crate::source::session::{Entity, Exchange, Index, Session};

/// An indexed capture.
pub(super) struct Traffic<'a> {
    pub(super) session: &'a Session,
    pub(super) index: &'a Index,
    pub(super) endings: &'a Endings<'a>,
    pub(super) history: History<'a>,
    /// Exchange numbers in time order, by API key. A relay's copies are left out.
    by_api: HashMap<i16, Vec<u32>>,
    libraries: OnceLock<Arc<Libraries>>,
    /// The numbers of the exchanges with errors, in ascending order, by connection.
    failures: OnceLock<HashMap<u32, Vec<u32>>>,
}

impl<'a> Traffic<'a> {
    pub(super) fn new(
        session: &'a Session,
        index: &'a Index,
        endings: &'a Endings<'a>,
    ) -> Traffic<'a> {
        let mut by_api: HashMap<i16, Vec<u32>> = HashMap::new();
        let relays = session.relays(index);
        for exchange in index.exchanges_by_time().filter(|it| !relays.is_upstream(it.connection)) {
            if let Some((key, _)) = exchange.api {
                by_api.entry(key).or_default().push(exchange.n);
            }
        }
        Traffic {
            session,
            index,
            endings,
            by_api,
            history: History::new(session, index, endings),
            libraries: OnceLock::new(),
            failures: OnceLock::new(),
        }
    }

    /// The exchanges of an API, in time order. Nothing is decoded.
    pub(super) fn of_api(&self, api: ApiKey) -> impl Iterator<Item = Exchange> + use<'_, 'a> {
        let numbers = self.by_api.get(&api.0).into_iter().flatten();
        self.index.numbered(numbers.map(|&n| n as usize))
    }

    /// Decodes the request; `None` if it is absent, or too incomplete or malformed to rely on.
    pub(super) fn request(&self, exchange: &Exchange) -> Option<Fields> {
        let usable = usable_exchange(self.session, exchange)?;
        fields(self.session, &usable, Direction::Request)
    }

    /// Decodes the response; `None` if it is absent, or too incomplete or malformed to rely on.
    pub(super) fn response(&self, exchange: &Exchange) -> Option<Fields> {
        let usable = usable_exchange(self.session, exchange)?;
        fields(self.session, &usable, Direction::Response)
    }

    /// The results in the response, if [`Self::response`] would rely on it.
    pub(super) fn outcomes(&self, exchange: &Exchange) -> Vec<Outcome> {
        let usable = usable_exchange(self.session, exchange);
        usable.map_or_default(|usable| self.session.outcomes(self.index, &usable))
    }

    /// The sender of the request.
    pub(super) fn client(&self, exchange: &Exchange) -> ClientKey<'a> {
        ClientKey::of(self.index, exchange)
    }

    /// The number of the cluster that answers an exchange.
    pub(super) fn cluster(&self, exchange: &Exchange) -> usize {
        self.history.topology.cluster_of(exchange)
    }

    /// The number of the cluster that answers exchange `n`.
    pub(super) fn cluster_at(&self, n: u32) -> Option<usize> {
        Some(self.cluster(&self.index.exchange(n as usize)?))
    }

    /// Whether a response to one of `apis` has an error code that `is_wanted` selects.
    pub(super) fn has_error(&self, apis: &[ApiKey], is_wanted: fn(i16) -> bool) -> bool {
        apis.iter()
            .flat_map(|&api| self.of_api(api))
            .any(|exchange| self.index.sent_errors(&exchange).iter().copied().any(is_wanted))
    }

    /// The client library that all the given connections use; `Unknown` if they differ.
    pub(super) fn library(&self, connections: impl IntoIterator<Item = u32>) -> Library {
        let known = self.libraries.get_or_init(|| Libraries::of(self.session, self.index));
        let library = |connection| known.get(connection);
        let common = |a, b| if a == b { a } else { Library::Unknown };
        connections.into_iter().map(library).reduce(common).unwrap_or(Library::Unknown)
    }

    /// The library that all clients in the evidence of an incident use.
    pub(super) fn library_of(&self, incident: &Incident) -> Library {
        self.library(incident.evidence.iter().filter_map(|evidence| evidence.connection))
    }

    /// The numbers of a connection's exchanges with errors, in ascending order.
    pub(super) fn failures(&self, connection: u32) -> &[u32] {
        let failures = self.failures.get_or_init(|| {
            let mut failures: HashMap<u32, Vec<u32>> = HashMap::new();
            for exchange in self.index.exchanges() {
                if !self.index.sent_errors(&exchange).is_empty() {
                    failures.entry(exchange.connection).or_default().push(exchange.n);
                }
            }
            failures
        });
        failures.get(&connection).map_or(&[], Vec::as_slice)
    }

    /// The clients, topics and brokers of some exchanges.
    pub(super) fn scope<'e>(&self, exchanges: impl IntoIterator<Item = &'e Exchange>) -> Scope {
        let mut topic_lists = HashSet::new();
        let mut topics = BTreeSet::new();
        let scope = self.scope_without_topics(exchanges.into_iter().inspect(|exchange| {
            if topic_lists.insert(exchange.topics) {
                topics.extend(self.index.used_topics(exchange));
            }
        }));
        Scope { topics: topics.into_iter().map(str::to_owned).collect(), ..scope }
    }

    /// The clients and brokers of some exchanges, for an incident that affects only some of
    /// their topics. The cost does not depend on how many topics the exchanges name.
    pub(super) fn scope_without_topics<'e>(
        &self,
        exchanges: impl IntoIterator<Item = &'e Exchange>,
    ) -> Scope {
        let mut scope = Scope::default();
        let mut senders = HashSet::new();
        for exchange in exchanges {
            if senders.insert((exchange.connection, exchange.client_id)) {
                scope.add_client(self.client(exchange));
                let connection = self.index.connection(exchange.connection);
                scope.brokers.extend(connection.map(|connection| connection.server.to_string()));
            }
        }
        scope
    }

    /// The ids of the groups that some exchanges name.
    pub(super) fn groups_in<'e>(
        &self,
        exchanges: impl IntoIterator<Item = &'e Exchange>,
    ) -> BTreeSet<String> {
        exchanges.into_iter().flat_map(|it| self.session.entity_ids(it, Entity::Group)).collect()
    }

    /// Cites a field of exchange `n` as evidence.
    pub(super) fn cite(
        &self,
        n: u32,
        field: FieldRef,
        detail: impl Into<Text>,
    ) -> Option<Evidence> {
        Some(Evidence::field(&self.index.exchange(n as usize)?, field, detail))
    }

    /// Cites a field of exchange `n` as evidence, dated by the exchange's response.
    pub(super) fn cite_response(
        &self,
        n: u32,
        field: FieldRef,
        detail: impl Into<Text>,
    ) -> Option<Evidence> {
        let time = Some(self.index.exchange(n as usize)?.response?.time);
        Some(Evidence { time, ..self.cite(n, field, detail)? })
    }

    /// The timelines of all groups.
    pub(super) fn groups(&self) -> &[Group] {
        self.history.groups()
    }
}
