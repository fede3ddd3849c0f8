//! Filter conditions for the fetches of each group. A Fetch request names no group, so the
//! conditions select the clients that [`FetchAttribution`] attributes to the group.

use std::collections::{BTreeMap, BTreeSet};

use super::filter::text_literal;
use crate::analysis::history::{
    ExchangeFilter, FetchAttribution,
    offsets::{Detail, Offsets},
    topology::Topology,
};
use crate::source::session::{Index, Session};

/// The connections that fetch, by client id.
type Clients<'a> = BTreeMap<&'a str, BTreeSet<u32>>;

/// The clients that fetch for a group. One is known by its client id if no other consumer shares that,
/// because an id is readable and also covers the later connections of live input.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Fetchers {
    client_ids: Vec<String>,
    connections: Vec<u32>,
}

pub(super) fn by_group(
    session: &Session,
    index: &Index,
    keep: ExchangeFilter<'_>,
) -> BTreeMap<String, Fetchers> {
    let topology = Topology::of(session, index);
    let offsets = Offsets::collect(session, index, &topology, keep, Detail::Findings);
    let all = by_client_id(&offsets, offsets.fetchers.keys().copied());
    let groups = FetchAttribution::new(&topology, &offsets).fetches.into_iter();
    groups
        .map(|(group, starts)| {
            let connections = starts.values().flatten().map(|&(_, connection)| connection);
            (group, fetchers(&by_client_id(&offsets, connections), &all))
        })
        .collect()
}

fn by_client_id<'a>(offsets: &Offsets<'a>, connections: impl Iterator<Item = u32>) -> Clients<'a> {
    let mut clients = Clients::new();
    for connection in connections {
        let id = offsets.fetchers.get(&connection).map_or("", |fetcher| fetcher.client.id);
        clients.entry(id).or_default().insert(connection);
    }
    clients
}

fn fetchers(group_clients: &Clients<'_>, all: &Clients<'_>) -> Fetchers {
    let mut fetchers = Fetchers::default();
    for (&id, connections) in group_clients {
        if !id.is_empty() && all.get(id) == Some(connections) {
            fetchers.client_ids.push(id.to_owned());
        } else {
            fetchers.connections.extend(connections);
        }
    }
    fetchers
}

/// The alternatives that select the Fetch exchanges of `groups`, and in a record filter their records.
pub(super) fn conditions<'a>(groups: impl Iterator<Item = &'a Fetchers>) -> Vec<String> {
    let (mut ids, mut numbers) = (Vec::new(), Vec::new());
    for group in groups {
        ids.extend(group.client_ids.iter().map(|id| text_literal(id)));
        numbers.extend(group.connections.iter().map(u32::to_string));
    }
    let lists = [("client_id", ids), ("connection", numbers)];
    let tests = lists
        .iter()
        .filter(|(_, values)| !values.is_empty())
        .map(|(name, values)| format!("api == \"Fetch\" && {name} in [{}]", values.join(", ")));
    tests.collect()
}
