//! How each client is configured, as far as its requests show it.
//!
//! Invariant: a setting that the capture does not show is absent. It is never given a default, and it
//! never makes two hosts differ.

mod read;
mod stated;
mod variants;

use std::{
    cmp::Reverse,
    collections::{BTreeMap, BTreeSet},
    net::IpAddr,
};

pub(crate) use read::{ConnectionSettings, connection_settings};
pub(crate) use stated::{Choice, Stated};

use super::BatchTotals;
use crate::analysis::history::{
    ExchangeFilter,
    libraries::{Library, settings::Setting},
    periods::Period,
};
use crate::source::session::{Index, Session};

/// The settings that requests state, in the order in which they are shown.
pub(crate) const STATED: [Setting; 18] = [
    Setting::Acks,
    Setting::Idempotence,
    Setting::ProduceTimeout,
    Setting::TransactionTimeout,
    Setting::IsolationLevel,
    Setting::FetchMaxWait,
    Setting::FetchMinBytes,
    Setting::FetchMaxBytes,
    Setting::PartitionMaxBytes,
    Setting::Rack,
    Setting::GroupProtocol,
    Setting::SessionTimeout,
    Setting::RebalanceTimeout,
    Setting::Assignors,
    Setting::RemoteAssignor,
    Setting::InstanceId,
    Setting::SaslMechanism,
    Setting::Software,
];

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum Role {
    Producer,
    Consumer,
    Member,
    /// A client with none of the other roles, such as a tool or a broker.
    Other,
}

impl Role {
    pub(crate) fn name(self) -> &'static str {
        match self {
            Role::Producer => "producer",
            Role::Consumer => "consumer",
            Role::Member => "member",
            Role::Other => "other",
        }
    }
}

/// One role of one client id, on the connections that agree in their settings.
pub(crate) struct ClientSettings<'a> {
    pub(crate) client_id: Option<&'a str>,
    pub(crate) role: Role,
    pub(crate) config: Config,
    /// The settings in which it differs from other connections with this id and role.
    pub(crate) differing: Vec<Setting>,
    /// Whether one of its hosts also has another row of this role, as after a restart.
    pub(crate) shares_host: bool,
}

/// What the requests of some connections show.
#[derive(Default)]
pub(crate) struct Config {
    pub(crate) hosts: BTreeSet<IpAddr>,
    /// From the first request to the last.
    pub(crate) period: Option<Period>,
    pub(crate) stated: BTreeMap<Setting, Stated>,
    /// `None` until the software or the client id has told it.
    pub(crate) library: Option<Library>,
    /// The codecs of a producer's batches. A library may leave small batches uncompressed.
    pub(crate) codecs: BTreeSet<&'static str>,
    pub(crate) batches: BatchTotals,
    /// The most Produce requests that awaited their responses on one connection.
    pub(crate) max_in_flight: usize,
    pub(crate) exchanges: Vec<u32>,
}

impl Config {
    /// Whether the value of `setting` is only what was sent, and may not be what was set.
    pub(crate) fn is_as_sent(&self, setting: Setting) -> bool {
        self.library.unwrap_or(Library::Unknown).derives(setting)
    }

    fn state(&mut self, setting: Setting, value: Stated) {
        match self.stated.get_mut(&setting) {
            Some(stated) => stated.add(value),
            None => drop(self.stated.insert(setting, value)),
        }
    }

    fn add(&mut self, other: Config) {
        self.hosts.extend(other.hosts);
        self.period = self.period.into_iter().chain(other.period).reduce(Period::union);
        other.stated.into_iter().for_each(|(setting, value)| self.state(setting, value));
        self.library = match (self.library, other.library) {
            (Some(one), Some(other)) if one != other => Some(Library::Unknown),
            (one, other) => one.or(other),
        };
        self.codecs.extend(other.codecs);
        self.batches.add(&other.batches);
        self.max_in_flight = self.max_in_flight.max(other.max_in_flight);
        self.exchanges.extend(other.exchanges);
    }
}

/// The settings in the selected requests. The rows of a client id are adjacent. Those whose hosts
/// differ come first, and then those with the most hosts and exchanges.
pub(crate) fn client_settings<'a>(
    session: &'a Session,
    index: &'a Index,
    keep: ExchangeFilter<'_>,
) -> Vec<ClientSettings<'a>> {
    let mut by_id: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for connection in connection_settings(session, index, keep) {
        by_id.entry(connection.client_id).or_default().push(connection);
    }
    let mut ids = Vec::from_iter(by_id.into_values().map(variants::rows));
    ids.sort_by_cached_key(|rows| {
        let differs = rows.iter().any(|row| !row.differing.is_empty());
        let has_role = rows.iter().any(|row| row.role != Role::Other);
        let n_hosts = BTreeSet::from_iter(rows.iter().flat_map(|row| &row.config.hosts)).len();
        let n_exchanges: usize = rows.iter().map(|row| row.config.exchanges.len()).sum();
        Reverse((has_role, differs, n_hosts, n_exchanges))
    });
    ids.into_iter().flatten().collect()
}
