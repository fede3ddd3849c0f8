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

/// By group, a condition that selects its Fetch exchanges, and in a record filter their records.
pub(super) fn conditions(
    session: &Session,
    index: &Index,
    keep: ExchangeFilter<'_>,
) -> BTreeMap<String, String> {
    let topology = Topology::of(session, index);
    let offsets = Offsets::collect(session, index, &topology, keep, Detail::Findings);
    let all = by_client_id(&offsets, offsets.fetchers.keys().copied());
    let groups = FetchAttribution::new(&topology, &offsets).fetches.into_iter();
    groups
        .map(|(group, starts)| {
            let connections = starts.values().flatten().map(|&(_, connection)| connection);
            (group, condition(&by_client_id(&offsets, connections), &all))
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

/// Builds the condition for a group's fetches. It selects by client id where no other consumer
/// shares it, because that is readable and also covers the later connections of live input. Other
/// clients are selected by connection.
fn condition(group_clients: &Clients<'_>, all: &Clients<'_>) -> String {
    let mut ids = Vec::new();
    let mut numbers = Vec::new();
    for (&id, connections) in group_clients {
        if !id.is_empty() && all.get(id) == Some(connections) {
            ids.push(text_literal(id));
        } else {
            numbers.extend(connections.iter().map(u32::to_string));
        }
    }
    let lists = [("client_id", ids), ("connection", numbers)];
    let tests = lists
        .iter()
        .filter(|(_, values)| !values.is_empty())
        .map(|(name, values)| format!("api == \"Fetch\" && {name} in [{}]", values.join(", ")));
    tests.collect::<Vec<_>>().join(" || ")
}
