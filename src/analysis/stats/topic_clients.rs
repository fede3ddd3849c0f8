//! Lists the producers, consumers and follower replicas of each topic.

use std::collections::{BTreeMap, BTreeSet};

use foldhash::HashMap;

use super::{BatchTotals, Decompress, Losses, Precisions};
use crate::analysis::history::{
    ExchangeFilter, FetchAttribution,
    offsets::{ClientKey, Detail, Offsets, batches_of, n_unacquired},
    topology::Topology,
};
use crate::protocol::records::BatchMeter;
use crate::protocol::schema::{ApiKey, ApiProperty, Direction};
use crate::source::session::{ClientSoftware, Index, Precision, Session, Software};

/// What a client does with a topic.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum ClientRole {
    Producer,
    Consumer,
    Follower,
}

impl ClientRole {
    pub(crate) fn name(self) -> &'static str {
        match self {
            ClientRole::Producer => "producer",
            ClientRole::Consumer => "consumer",
            ClientRole::Follower => "follower",
        }
    }
}

/// A topic name, a role, a client and its group.
pub(crate) type TopicClient<'a> = (String, ClientRole, ClientKey<'a>, Option<String>);

/// One client's use of one topic.
#[derive(Default)]
pub(crate) struct Usage {
    pub(crate) software: BTreeSet<Software>,
    pub(crate) acks: BTreeSet<i64>,
    /// The batches of each codec, by its name.
    pub(crate) codecs: BTreeMap<&'static str, BatchTotals>,
    /// The size on the wire of all batches, also of markers and of one that ends a fetch early.
    pub(crate) bytes: u64,
    /// The records that a share consumer was sent but did not acquire.
    pub(crate) n_skipped: u64,
    /// That of the counts and sizes.
    pub(crate) precision: Precision,
    pub(crate) exchanges: Vec<u32>,
    /// Whether the topic's name was inferred for its id.
    pub(crate) is_inferred: bool,
}

impl Usage {
    pub(crate) fn records(&self) -> i64 {
        self.codecs.values().map(|totals| totals.n_records).sum()
    }
}

/// The clients of all topics in the selected exchanges.
pub(crate) fn topic_clients<'a>(
    session: &'a Session,
    index: &'a Index,
    keep: ExchangeFilter<'_>,
    decompress: Decompress,
) -> BTreeMap<TopicClient<'a>, Usage> {
    let counted = &session.counting_once(index, keep);
    // The filter may hide the requests that name a client's group and software.
    let topology = Topology::of(session, index);
    let mut offsets = Offsets::collect(session, index, &topology, &|_| true, Detail::Findings);
    let software = ClientSoftware::of(session, index);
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
    for exchange in index.exchanges().filter_map(counted) {
        let fetcher = offsets.fetchers.get(&exchange.connection);
        let role = match exchange.api_key() {
            ApiKey::PRODUCE => ClientRole::Producer,
            ApiKey::FETCH if fetcher.is_some_and(|fetcher| fetcher.is_replica) => {
                ClientRole::Follower
            }
            api if api.is(ApiProperty::LongPoll) => ClientRole::Consumer,
            _ => continue,
        };
        let client = ClientKey::of(index, &exchange);
        let reader = &mut offsets.reader;
        let mut share_group = None;
        for direction in [Direction::Request, Direction::Response] {
            let size = exchange.message(direction).map_or(0, |message| message.size as usize);
            let mut meter = (decompress == Decompress::Yes).then(|| BatchMeter::for_message(size));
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
                let batches = batches_of(reader, row, index.is_cut_off(&exchange, direction));
                for batch in batches.filter(|it| !it.header.attributes.is_control()) {
                    let codec = batch.header.attributes.codec().map_or("none", |it| it.name());
                    usage.codecs.entry(codec).or_default().add_batch(&batch, meter.as_mut());
                    if batch.header.count().is_none() && batch.bytes.is_none() {
                        usage.precision = Precision::AtLeast;
                    }
                }
                usage.n_skipped += n_unacquired(&exchange, row, reader.records(row));
                usage.is_inferred |= inferred.contains(&row.partition.topic);
                usage.acks.extend(reader.body.acks);
                usage.bytes += row.record_bytes;
                if usage.exchanges.last() != Some(&exchange.n) {
                    usage.exchanges.push(exchange.n);
                    usage.software.extend(software.get(exchange.connection).cloned());
                }
            }
        }
    }
    add_losses(index, &mut clients);
    clients
}

/// Marks all topics of a client that lacks batch headers, since the names may be missing with them.
fn add_losses<'a>(index: &'a Index, clients: &mut BTreeMap<TopicClient<'a>, Usage>) {
    let losses = Losses::of(index);
    let mut by_client: HashMap<ClientKey<'a>, Precisions> = HashMap::default();
    for exchange in losses.affected_exchanges() {
        let client = ClientKey::of(index, &exchange);
        by_client.entry(client).or_default().add(losses.of_exchange(&exchange));
    }
    for ((_, role, client, _), usage) in clients {
        let mut precisions = by_client.get(client).copied().unwrap_or_default();
        precisions.add(client.address.map_or_default(|host| losses.of_host(host)));
        usage.precision = usage.precision.and(match role {
            ClientRole::Producer => precisions.produced,
            ClientRole::Consumer | ClientRole::Follower => precisions.fetched,
        });
    }
}
