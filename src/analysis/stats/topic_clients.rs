//! Lists the producers, consumers and follower replicas of each topic.

use std::collections::{BTreeMap, BTreeSet};

use super::software::{Software, software};
use crate::analysis::history::{
    ExchangeFilter, FetchAttribution,
    offsets::{ClientKey, Detail, Offsets, batches, count_records},
    topology::Topology,
};
use crate::protocol::schema::{ApiKey, Direction};
use crate::source::session::{Index, Session};

/// What a client does with a topic.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum ClientRole {
    Producer,
    Consumer,
    Follower,
}

/// A topic name, a role, a client and its group.
pub(crate) type TopicClient<'a> = (String, ClientRole, ClientKey<'a>, Option<String>);

/// One client's use of one topic.
#[derive(Default)]
pub(crate) struct Usage {
    pub(crate) software: BTreeSet<Software>,
    pub(crate) acks: BTreeSet<i64>,
    pub(crate) codecs: BTreeSet<&'static str>,
    pub(crate) records: i64,
    /// The size of the batches on the wire.
    pub(crate) bytes: u64,
    pub(crate) exchanges: Vec<u32>,
    /// Whether the topic's name was inferred for its id.
    pub(crate) is_inferred: bool,
}

/// The clients of all topics in the selected exchanges.
pub(crate) fn topic_clients<'a>(
    session: &'a Session,
    index: &'a Index,
    keep: ExchangeFilter<'_>,
) -> BTreeMap<TopicClient<'a>, Usage> {
    // The filter may hide the requests that name a client's group and software.
    let topology = Topology::of(session, index);
    let mut offsets = Offsets::collect(session, index, &topology, &|_| true, Detail::Findings);
    let software = software(session, index, &|_| true);
    let mut groups = BTreeMap::new();
    let attribution = FetchAttribution::new(&topology, &offsets);
    for ((consumer, partition), progress) in &attribution.progress {
        let connections = progress.fetch_runs.iter().map(|run| run.connection);
        groups.extend(
            connections.map(|connection| ((connection, partition.topic), consumer.group())),
        );
    }
    let inferred = BTreeSet::from_iter(offsets.inferred.iter().map(|name| name.topic));
    let mut clients: BTreeMap<TopicClient<'a>, Usage> = BTreeMap::new();
    for exchange in index.exchanges().filter(|exchange| keep(exchange)) {
        let fetcher = offsets.fetchers.get(&exchange.connection);
        let role = match exchange.api_key() {
            ApiKey::PRODUCE => ClientRole::Producer,
            ApiKey::FETCH if fetcher.is_some_and(|fetcher| fetcher.is_replica) => {
                ClientRole::Follower
            }
            ApiKey::FETCH | ApiKey::SHARE_FETCH => ClientRole::Consumer,
            _ => continue,
        };
        let client = ClientKey::of(index, &exchange);
        let reader = &mut offsets.reader;
        let mut share_group = None;
        for direction in [Direction::Request, Direction::Response] {
            let body = reader.read(&exchange, direction);
            share_group = share_group.or(Some(body.group.clone()).filter(|id| !id.is_empty()));
            for row in &reader.body.rows {
                let group = groups
                    .get(&(exchange.connection, row.partition.topic))
                    .copied()
                    .flatten()
                    .filter(|_| role == ClientRole::Consumer);
                let group = share_group.clone().or(group.map(str::to_owned));
                let topic = reader.topic(row.partition).to_owned();
                let usage = clients.entry((topic, role, client, group)).or_default();
                let records = reader.records(row);
                let data = batches(records).filter(|(batch, _)| !batch.attributes.is_control());
                let codecs = data.map(|(batch, _)| batch.attributes.codec());
                usage.codecs.extend(codecs.map(|codec| codec.map_or("none", |codec| codec.name())));
                usage.is_inferred |= inferred.contains(&row.partition.topic);
                usage.acks.extend(reader.body.acks);
                usage.records += count_records(records);
                usage.bytes += row.record_bytes;
                if usage.exchanges.last() != Some(&exchange.n) {
                    usage.exchanges.push(exchange.n);
                    usage.software.extend(software.get(&exchange.connection).cloned());
                }
            }
        }
    }
    clients
}
