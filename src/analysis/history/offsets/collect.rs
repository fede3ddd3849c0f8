//! Builds the account in one pass over Fetch, Produce and the requests to group coordinators.

use std::{collections::BTreeMap, mem::take};

use foldhash::HashMap;

use super::{
    commits::Coordination,
    duplicates::{Duplicate, Retries},
    fetches::Fetcher,
    guarantees::Audit,
    log::{Log, Position, Replica, Writes},
    names::InferredName,
    reading::Reading,
    truncations::Truncation,
};
use crate::analysis::history::{
    ExchangeFilter,
    topology::{Topic, TopicPartition, Topology},
};
use crate::protocol::schema::ApiKey;
use crate::source::session::{Index, Message, Partition, PartitionReader, PartitionRules, Session};

/// No conclusion rests on what follows a gap or an error in a message.
const RULES: PartitionRules =
    PartitionRules { stops_at_damage: true, has_bare_indexes: true, counts_records: false };

/// What the capture shows of logs, and of the clients that write and read them.
pub(crate) struct Offsets<'a> {
    pub(crate) reader: PartitionReader<'a>,
    pub(crate) logs: HashMap<Replica, Log>,
    /// The settings of each connection that fetches.
    pub(crate) fetchers: HashMap<u32, Fetcher<'a>>,
    /// The changes of the fetch offset, by consumer connection and partition.
    pub(crate) fetched: HashMap<(u32, Partition), Vec<Position>>,
    /// By consumer connection and partition.
    pub(crate) readings: HashMap<(u32, Partition), Reading>,
    /// The accepted commits, by group and partition.
    pub(crate) committed: BTreeMap<String, HashMap<Partition, Vec<Position>>>,
    pub(crate) groups: BTreeMap<String, Coordination<'a>>,
    /// Complete only with [`Detail::Writes`].
    pub(crate) writes: HashMap<Partition, Writes>,
    pub(crate) duplicates: Vec<Duplicate>,
    pub(crate) truncations: Vec<Truncation>,
    pub(crate) audit: Audit,
    pub(crate) inferred: Vec<InferredName>,
}

/// How much of the account is needed.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Detail {
    /// Produce requests are decoded only around retries.
    Findings,
    /// All are decoded.
    Writes,
}

impl<'a> Offsets<'a> {
    pub(crate) fn collect(
        session: &'a Session,
        index: &'a Index,
        topology: &Topology,
        keep: ExchangeFilter<'_>,
        detail: Detail,
    ) -> Offsets<'a> {
        let mut offsets = Offsets {
            reader: PartitionReader::new(session, RULES).distinguishing(&topology.instances),
            logs: HashMap::default(),
            fetchers: HashMap::default(),
            fetched: HashMap::default(),
            committed: BTreeMap::new(),
            groups: BTreeMap::new(),
            writes: HashMap::default(),
            duplicates: Vec::new(),
            truncations: Vec::new(),
            audit: Audit::default(),
            inferred: Vec::new(),
            readings: HashMap::default(),
        };
        let (mut produces, mut fetches, mut others) = (Vec::new(), Vec::new(), Vec::new());
        // The last request of each connection, and the last time at which a fetch may be missing.
        let mut streams: HashMap<u32, (Option<Message>, i64)> = HashMap::default();
        for exchange in index.exchanges_by_time() {
            let (last, gap) = streams.entry(exchange.connection).or_insert((None, i64::MIN));
            let is_contiguous = match (*last, exchange.request) {
                (_, None) => false,
                (Some(last), Some(next)) => next.follows(&last),
                (None, _) => index.connection(exchange.connection).is_some_and(|it| it.from_start),
            };
            *last = exchange.request;
            if !is_contiguous {
                *gap = exchange.time().saturating_sub(1);
            }
            let (api, is_kept) = (exchange.api_key(), keep(&exchange));
            match api {
                _ if !is_kept => {}
                ApiKey::FETCH => fetches.push((exchange.n, *gap)),
                ApiKey::PRODUCE => produces.push(exchange.n),
                _ => others.push(exchange.n),
            }
            let is_whole = |it: Option<Message>| it.is_some_and(|it| it.is_fully_captured());
            if api == ApiKey::FETCH
                && !(is_kept
                    && is_whole(*last)
                    && is_whole(exchange.response)
                    && exchange.problems == 0)
            {
                *gap = exchange.time();
            }
        }
        let exchange = |n: u32| index.exchange(n as usize);
        let mut retries = Retries::find((session, index), &mut offsets.reader, &produces);
        for (fetch, gap) in fetches.into_iter().filter_map(|(n, gap)| Some((exchange(n)?, gap))) {
            offsets.fetch(index, &fetch, gap, &mut retries);
        }
        let others = || others.iter().copied().filter_map(exchange);
        offsets.coordinate(session, index, topology, others());
        let connections = offsets.link_topic_ids();
        let linked = |at: Partition| {
            let topic = connections.get(&at.topic);
            topic.map_or(at, |&topic| Partition { topic, ..at })
        };
        if !connections.is_empty() {
            offsets.renumber(linked);
        }
        let mut stored = offsets.groups.values().flat_map(|group| group.stored.keys());
        // Another group has committed one of the topics by its id.
        if stored.any(|&at| linked(at) != at) {
            offsets.coordinate(session, index, topology, others());
        }
        let has_counts = detail == Detail::Writes || !retries.is_empty();
        for produce in produces.into_iter().filter_map(exchange) {
            offsets.produce(&produce, has_counts);
        }

        offsets.sort();
        offsets.find_truncations((session, index), topology, others());
        offsets.settle_breaches(index);
        offsets.duplicates = retries.stored(&offsets.writes, linked);
        offsets
    }

    /// The topic that has this number in the account.
    pub(crate) fn topic(&self, topic: usize) -> Topic {
        Topic {
            name: self.reader.topic(Partition { topic, index: 0 }).into(),
            instance: self.reader.instance(topic),
        }
    }

    /// The number of the cluster that a partition belongs to.
    pub(crate) fn cluster(&self, partition: Partition) -> usize {
        self.reader.instance(partition.topic).cluster
    }

    /// The accepted commits of the group that has the id `group` in one cluster, by partition.
    pub(crate) fn commits_in_cluster(
        &self,
        group: &str,
        cluster: usize,
    ) -> HashMap<Partition, &[Position]> {
        self.committed
            .get(group)
            .into_iter()
            .flatten()
            .filter(|(partition, _)| self.cluster(**partition) == cluster)
            .map(|(&partition, commits)| (partition, commits.as_slice()))
            .collect()
    }

    /// A partition of the account, as the topology identifies it.
    pub(crate) fn identity(&self, Partition { topic, index }: Partition) -> TopicPartition {
        let topic = self.topic(topic);
        TopicPartition { topic, index }
    }

    /// The lowest and the highest end of each log.
    pub(crate) fn growth(&self) -> BTreeMap<Partition, (Position, Position)> {
        let mut growth = BTreeMap::new();
        for ((_, partition), log) in &self.logs {
            for at in log.ends() {
                let (low, high) = growth.entry(*partition).or_insert((at, at));
                *low = std::cmp::min_by_key(*low, at, |it| (it.offset, it.time));
                *high = std::cmp::max_by_key(*high, at, |it| (it.offset, it.time));
            }
        }
        growth
    }

    /// Moves what Fetch showed of each topic to the number that `linked` gives it.
    fn renumber(&mut self, linked: impl Fn(Partition) -> Partition) {
        for ((broker, partition), log) in take(&mut self.logs) {
            let merged = self.logs.entry((broker, linked(partition))).or_default();
            merged.watermarks.extend(log.watermarks);
        }
        self.audit.renumber(&linked);
        self.fetched = take(&mut self.fetched)
            .into_iter()
            .map(|((connection, at), positions)| ((connection, linked(at)), positions))
            .collect();
        self.readings = take(&mut self.readings)
            .into_iter()
            .map(|((connection, at), reading)| ((connection, linked(at)), reading))
            .collect();
    }

    /// Exchanges are ordered by their requests, but a long poll is answered much later.
    fn sort(&mut self) {
        for log in self.logs.values_mut() {
            log.watermarks.sort_by_key(|seen| seen.time);
            log.appends.sort_by_key(|seen| seen.time);
        }
        for writes in self.writes.values_mut() {
            // The retry of an idempotent producer is acknowledged with the same offset.
            writes.acknowledged.sort_by_key(|(at, _)| at.offset);
            writes.acknowledged.dedup_by_key(|(at, _)| at.offset);
        }
    }
}
