//! Builds [`Offsets`] from the Fetch and Produce exchanges and the requests to group coordinators.

use std::{
    collections::{BTreeMap, BTreeSet},
    mem::take,
};

use foldhash::HashMap;

use super::{
    batches::{RULES, retries},
    client::ClientKey,
    commits::Coordination,
    duplicates::{Duplicate, RetriedBatches, is_void},
    fetches::Fetcher,
    guarantees::FetchAudit,
    log::{Log, PartitionLogs, Position, Replica, Writes},
    names::InferredName,
    progress::lost_coordinators,
    reading::FetchHistory,
    repeated_acks::RepeatedAck,
    truncations::Truncation,
};
use crate::analysis::history::{
    ExchangeFilter,
    periods::Period,
    topology::{Topic, TopicPartition, Topology},
};
use crate::protocol::schema::ApiKey;
use crate::source::session::{Exchange, Index, Message, Partition, PartitionReader, Session};

/// What the capture shows of logs, and of the clients that write and read them.
pub(crate) struct Offsets<'a> {
    pub(super) session: &'a Session,
    pub(super) index: &'a Index,
    pub(crate) reader: PartitionReader<'a>,
    pub(crate) logs: HashMap<Replica, Log>,
    /// See [`Offsets::log_at`].
    pub(super) partition_logs: PartitionLogs,
    /// The settings of each connection that fetches.
    pub(crate) fetchers: HashMap<u32, Fetcher<'a>>,
    /// The changes of the fetch offset, by consumer connection and partition.
    pub(crate) fetched: HashMap<(u32, Partition), Vec<Position>>,
    /// What each consumer connection requested and received, by connection number and partition.
    pub(crate) readings: HashMap<(u32, Partition), FetchHistory>,
    /// The accepted commits, by group id and partition. Groups with the same id in two clusters
    /// share an entry, but no partitions.
    pub(crate) committed: BTreeMap<String, HashMap<Partition, Vec<Position>>>,
    /// See [`lost_coordinators`]. Only with [`Detail::Writes`].
    pub(super) lost_coordinators: HashMap<u32, i64>,
    pub(crate) groups: BTreeMap<String, Coordination<'a>>,
    /// The clients that list or describe groups, which no consumer does.
    pub(crate) admin_clients: BTreeSet<ClientKey<'a>>,
    /// The records that were produced to each partition. Complete only with [`Detail::Writes`].
    pub(crate) writes: HashMap<Partition, Writes>,
    pub(crate) duplicates: Vec<Duplicate>,
    /// Whether some retries were not followed, because too many records awaited one.
    pub(crate) may_lack_duplicates: bool,
    pub(crate) repeated_acks: Vec<RepeatedAck>,
    pub(crate) truncations: Vec<Truncation>,
    pub(crate) audit: FetchAudit,
    pub(crate) inferred: Vec<InferredName>,
}

/// Which Produce requests are decoded to build [`Offsets`]. Decoding all of them is slow.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Detail {
    /// Produce requests are decoded only around retries.
    Findings,
    /// Every Produce request is decoded, so that the produced records can be counted.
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
            session,
            index,
            partition_logs: PartitionLogs::default(),
            reader: PartitionReader::new(session, RULES).distinguishing(&topology.instances),
            logs: HashMap::default(),
            fetchers: HashMap::default(),
            fetched: HashMap::default(),
            committed: BTreeMap::new(),
            lost_coordinators: HashMap::default(),
            groups: BTreeMap::new(),
            admin_clients: BTreeSet::new(),
            writes: HashMap::default(),
            duplicates: Vec::new(),
            may_lack_duplicates: false,
            repeated_acks: Vec::new(),
            truncations: Vec::new(),
            audit: FetchAudit::default(),
            inferred: Vec::new(),
            readings: HashMap::default(),
        };
        let mut produces = Vec::new();
        let mut fetches = Vec::new();
        let mut others = Vec::new();
        // The last request of each connection, and the last time at which a fetch may be missing.
        let mut streams: HashMap<u32, (Option<Message>, i64)> = HashMap::default();
        let copies = session.relays(index).copies(index, keep);
        for exchange in index.exchanges_by_time().filter(|it| !copies.contains(&it.connection)) {
            let (last, gap) = streams.entry(exchange.connection).or_insert((None, i64::MIN));
            let is_contiguous = match (*last, exchange.request) {
                (_, None) => false,
                (Some(last), Some(next)) => next.follows(&last),
                (None, _) => index
                    .connection(exchange.connection)
                    .is_some_and(|connection| connection.from_start),
            };
            *last = exchange.request;
            if !is_contiguous {
                *gap = exchange.time().saturating_sub(1);
            }
            let api = exchange.api_key();
            let is_kept = keep(&exchange);
            match api {
                _ if !is_kept => {}
                ApiKey::FETCH => fetches.push((exchange.n, *gap)),
                ApiKey::PRODUCE => produces.push(exchange.n),
                _ => others.push(exchange.n),
            }
            let is_whole = |message: Option<Message>| {
                message.is_some_and(|message| message.is_fully_captured())
            };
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
        let links = retries(session, index, topology);
        let mut retries =
            RetriedBatches::find(session, index, &mut offsets.reader, &links, &produces);
        for (fetch, gap) in fetches.into_iter().filter_map(|(n, gap)| Some((exchange(n)?, gap))) {
            offsets.fetch(index, &fetch, gap, &mut retries);
        }
        let others = || others.iter().copied().filter_map(exchange);
        offsets.read_group_requests(session, index, topology, others());
        let new_numbers = offsets.infer_topic_names();
        let renumbered = |at: Partition| {
            let topic = new_numbers.get(&at.topic);
            topic.map_or(at, |&topic| Partition { topic, ..at })
        };
        if !new_numbers.is_empty() {
            offsets.renumber(renumbered);
        }
        let mut stored = offsets.groups.values().flat_map(|group| group.stored.keys());
        // If a group committed a renumbered topic by its id, the commits are read again to file
        // them under the new number.
        if stored.any(|&at| renumbered(at) != at) {
            offsets.read_group_requests(session, index, topology, others());
        }
        let has_counts = detail == Detail::Writes || !retries.is_empty();
        for produce in produces.into_iter().filter_map(exchange) {
            offsets.produce(index, &produce, has_counts);
        }

        offsets.sort();
        offsets.find_truncations(session, index, topology, others());
        offsets.prepare_logs(topology, others());
        offsets.find_repeated_acks(session, index);
        offsets.settle_breaches(index);
        if detail == Detail::Writes {
            offsets.lost_coordinators = lost_coordinators(index, topology, &offsets);
        }
        let has_one_leader = |partition, before: Position, after: Position| {
            let server = |at: Position| index.exchange(at.n as usize).map(|it| it.server());
            let identity = offsets.identity(partition);
            let leader = |at: Position| {
                topology.state_at(&identity, at.time).map(|it| (it.row.leader, it.row.epoch))
            };
            server(before) == server(after) && leader(before) == leader(after)
        };
        offsets.duplicates = retries.stored(index, &offsets.writes, renumbered, has_one_leader);
        offsets.duplicates.retain(|it| !is_void(it, index, &offsets.logs, topology));
        offsets.may_lack_duplicates = links.has_untracked();
        offsets
    }

    /// Whether the server of `exchange` served a partition in `period`. Only the leader accepts a write, but
    /// a follower may serve a fetch, so those count only if `exchange` is no write.
    pub(crate) fn has_served(
        &self,
        exchange: &Exchange,
        partition: &TopicPartition,
        period: Period,
    ) -> bool {
        let server = exchange.server();
        let origin = (server, exchange.time());
        let partition =
            self.reader.partition_at(origin, Some(&partition.topic.name), partition.index);
        let Some(log) = partition.and_then(|it| self.logs.get(&((server.addr, server.port), it)))
        else {
            return false;
        };
        let next_append = log.appends.get(log.appends.partition_point(|it| it.time < period.start));
        let next_fetch =
            log.watermarks.get(log.watermarks.partition_point(|it| it.time < period.start));
        next_append.is_some_and(|it| it.time <= period.end)
            || exchange.api_key() != ApiKey::PRODUCE
                && next_fetch.is_some_and(|it| it.time <= period.end)
    }

    /// The name, cluster and generation of the topic that [`Partition::topic`] refers to by number.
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

    /// Converts a partition to the key under which the topology stores its leaders and replicas.
    pub(crate) fn identity(&self, Partition { topic, index }: Partition) -> TopicPartition {
        let topic = self.topic(topic);
        TopicPartition { topic, index }
    }

    /// The lowest and the highest log end offset that responses show for each partition.
    pub(crate) fn growth(&self) -> BTreeMap<Partition, (Position, Position)> {
        let mut growth = BTreeMap::new();
        for ((_, partition), log) in &self.logs {
            for at in log.ends() {
                let (low, high) = growth.entry(*partition).or_insert((at, at));
                *low = std::cmp::min_by_key(*low, at, |end| (end.offset, end.time));
                *high = std::cmp::max_by_key(*high, at, |end| (end.offset, end.time));
            }
        }
        growth
    }

    /// Moves the data from Fetch exchanges to new topic numbers, after topic ids were matched with
    /// names.
    fn renumber(&mut self, renumbered: impl Fn(Partition) -> Partition) {
        for ((broker, partition), log) in take(&mut self.logs) {
            let merged = self.logs.entry((broker, renumbered(partition))).or_default();
            merged.watermarks.extend(log.watermarks);
            merged.sightings.merge(log.sightings);
        }
        self.audit.renumber(&renumbered);
        self.fetched = take(&mut self.fetched)
            .into_iter()
            .map(|((connection, at), positions)| ((connection, renumbered(at)), positions))
            .collect();
        self.readings = take(&mut self.readings)
            .into_iter()
            .map(|((connection, at), reading)| ((connection, renumbered(at)), reading))
            .collect();
    }

    /// Sorts watermarks and appends by response time, and acknowledged batches by offset. They were
    /// collected in request order, but a long poll is answered much later.
    fn sort(&mut self) {
        for log in self.logs.values_mut() {
            log.watermarks.sort_by_key(|watermarks| watermarks.time);
            log.appends.sort_by_key(|append| append.time);
        }
        for writes in self.writes.values_mut() {
            // The retry of an idempotent producer is acknowledged with the same offset.
            writes.acknowledged.sort_by_key(|(at, _)| at.offset);
            writes.acknowledged.dedup_by_key(|(at, _)| at.offset);
        }
    }
}
