//! Builds the account in one pass over Fetch, Produce and the requests to group coordinators.

use std::{
    collections::{BTreeMap, BTreeSet},
    net::IpAddr,
};

use foldhash::HashMap;

use super::{
    client::{ClientKey, Consumer},
    commits::{Coordination, is_accepted},
    duplicates::{Duplicate, Retries},
    flow::{Flow, Stored},
    log::{Log, Position, Replica, Watermarks, Writes},
    names::InferredName,
    pass::{Pass, Passes},
};
use crate::analysis::stats::{
    ExchangeFilter,
    topology::{Topic, TopicPartition, Topology},
};
use crate::protocol::schema::{ApiKey, Direction, error_codes::OFFSET_OUT_OF_RANGE};
use crate::source::session::{
    Exchange, Index, Message, Partition, PartitionReader, PartitionRules, Session,
};

/// No conclusion rests on what follows a gap or an error in a message.
const RULES: PartitionRules = PartitionRules {
    stops_at_damage: true,
    has_bare_indexes: false,
    counts_records: false,
};

/// What the capture shows of logs, and of the clients that write and read them.
pub(crate) struct Offsets<'a> {
    pub(crate) reader: PartitionReader<'a>,
    pub(crate) logs: HashMap<Replica, Log>,
    /// The settings of each connection that fetches.
    pub(crate) fetchers: HashMap<u32, Fetcher<'a>>,
    /// The changes of the fetch offset, by consumer connection and partition.
    pub(crate) fetched: HashMap<(u32, Partition), Vec<Position>>,
    /// The accepted commits, by group and partition.
    pub(crate) committed: BTreeMap<String, HashMap<Partition, Vec<Position>>>,
    pub(crate) groups: BTreeMap<String, Coordination<'a>>,
    pub(crate) flows: BTreeMap<(Consumer<'a>, Partition), Flow>,
    /// Complete only with [`Detail::Writes`].
    pub(crate) writes: HashMap<Partition, Writes>,
    pub(crate) duplicates: Vec<Duplicate>,
    pub(crate) inferred: Vec<InferredName>,
    passes: HashMap<(u32, Partition), Passes>,
}

/// How much of the account is needed.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Detail {
    /// Produce requests are decoded only around retries.
    Findings,
    /// All are decoded.
    Writes,
}

/// A connection that sends Fetch requests.
pub(crate) struct Fetcher<'a> {
    pub(crate) client: ClientKey<'a>,
    pub(crate) broker: (IpAddr, u16),
    pub(crate) is_replica: bool,
    pub(crate) is_read_committed: bool,
    /// Whether it may be sent to a follower (KIP-392).
    pub(crate) has_rack: bool,
    pub(crate) max_wait_ms: i64,
    pub(crate) min_bytes: i64,
    /// The numbers of the fetches that succeeded without returning records.
    pub(crate) empty: Vec<u32>,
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
            flows: BTreeMap::new(),
            writes: HashMap::default(),
            duplicates: Vec::new(),
            inferred: Vec::new(),
            passes: HashMap::default(),
        };
        let (mut produces, mut fetches, mut others) = (Vec::new(), Vec::new(), Vec::new());
        // The last request of each connection, and the last time at which a fetch may be missing.
        let mut streams: HashMap<u32, (Option<Message>, i64)> = HashMap::default();
        for exchange in index.exchanges_by_time() {
            let (last, gap) = (streams.entry(exchange.connection)).or_insert((None, i64::MIN));
            let is_contiguous = match (*last, exchange.request) {
                (_, None) => false,
                (Some(last), Some(next)) => next.follows(&last),
                (None, _) => {
                    (index.connection(exchange.connection)).is_some_and(|it| it.from_start)
                }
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
        for (fetch, gap) in (fetches.into_iter()).filter_map(|(n, gap)| Some((exchange(n)?, gap))) {
            offsets.fetch(index, &fetch, gap, &mut retries);
        }
        offsets.coordinate((session, index), others.into_iter().filter_map(exchange));
        let links = offsets.link_topic_ids(index);
        let has_counts = detail == Detail::Writes || !retries.is_empty();
        if has_counts || !offsets.logs.is_empty() {
            for produce in produces.into_iter().filter_map(exchange) {
                offsets.produce(&produce, has_counts);
            }
        }

        offsets.sort();
        let linked = |at: Partition| {
            links
                .get(&at.topic)
                .map_or(at, |&topic| Partition { topic, ..at })
        };
        offsets.duplicates = retries.stored(&offsets.writes, linked);
        for partitions in offsets.committed.values_mut() {
            *partitions = partitions
                .drain()
                .map(|(at, it)| (linked(at), it))
                .collect();
        }
        offsets.follow(linked);
        offsets
    }

    /// The topic that has this number in the account.
    pub(crate) fn topic(&self, topic: usize) -> Topic {
        Topic {
            name: self.reader.topic(Partition { topic, index: 0 }).into(),
            instance: self.reader.instance(topic),
        }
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

    fn fetch(&mut self, index: &'a Index, exchange: &Exchange, gap: i64, retries: &mut Retries) {
        // An idle fetch session names no topics, which saves decoding it.
        let has_topics = index.topics(exchange).next().is_some();
        if has_topics || !self.fetchers.contains_key(&exchange.connection) {
            self.fetch_request(index, exchange, gap);
        }
        let has_records = has_topics && self.fetch_response(exchange, retries);
        if !has_records
            && is_accepted(index, exchange)
            && index.throttle_ms(exchange).unwrap_or(0) == 0
            && let Some(fetcher) = self.fetchers.get_mut(&exchange.connection)
            && !fetcher.is_replica
        {
            fetcher.empty.push(exchange.n);
        }
    }

    fn fetch_request(&mut self, index: &'a Index, exchange: &Exchange, gap: i64) {
        let known = self.fetchers.get(&exchange.connection);
        // From version 15, the replica id is at the end of the request.
        let request = exchange.request.filter(|sent| sent.is_fully_captured());
        let Some(request) = request.filter(|_| !known.is_some_and(|known| known.is_replica)) else {
            return;
        };
        let body = self.reader.read(exchange, Direction::Request);
        let (Some(max_wait_ms), Some(min_bytes)) = (body.max_wait_ms, body.min_bytes) else {
            return;
        };
        let fetcher = self.fetchers.entry(exchange.connection);
        fetcher.or_insert_with(|| Fetcher {
            client: ClientKey::of(index, exchange),
            broker: (request.destination.addr, request.destination.port),
            is_replica: body.replica_id.is_some(),
            is_read_committed: body.is_read_committed,
            has_rack: body.has_rack,
            max_wait_ms,
            min_bytes,
            empty: Vec::new(),
        });
        for row in body.rows.iter().filter(|_| body.replica_id.is_none()) {
            let Some(offset) = row.fetch_offset else {
                continue;
            };
            let (key, n, time) = (
                (exchange.connection, row.partition),
                exchange.n,
                request.time,
            );
            let at = Position { n, time, offset };
            let positions = self.fetched.entry(key).or_default();
            if positions.last().is_none_or(|last| last.offset != offset) {
                positions.push(at);
            }
            self.passes.entry(key).or_default().request(key.0, at, gap);
        }
    }

    /// Returns whether the response holds records.
    fn fetch_response(&mut self, exchange: &Exchange, retries: &mut Retries) -> bool {
        let Some(response) = exchange.response else {
            return false;
        };
        let (n, time) = (exchange.n, response.time);
        let broker = (response.source.addr, response.source.port);
        let fetcher = self.fetchers.get(&exchange.connection);
        let is_consumer = fetcher.is_some_and(|fetcher| !fetcher.is_replica);
        self.reader.read(exchange, Direction::Response);
        for row in &self.reader.body.rows {
            let (key, records) = (
                (exchange.connection, row.partition),
                self.reader.records(row),
            );
            if !retries.is_empty() {
                retries.fetched(row.partition, records);
            }
            if is_consumer {
                let passes = self.passes.entry(key).or_default();
                if passes.0.is_empty() && row.error == Some(OFFSET_OUT_OF_RANGE) {
                    let offset = -1;
                    passes.request(key.0, Position { n, time, offset }, time);
                }
                passes.response((n, time), row, records);
            }
            let Some(high) = row.high_watermark.filter(|_| !row.has_error()) else {
                continue;
            };
            let stable = row.last_stable_offset.unwrap_or(high).min(high);
            let log = self.logs.entry((broker, row.partition)).or_default();
            let is_idle = |last: &Watermarks| [last.high, last.stable, stable] == [high; 3];
            if !log.watermarks.last().is_some_and(is_idle) {
                log.watermarks.push(Watermarks {
                    n,
                    time,
                    high,
                    stable,
                });
            }
        }
        self.reader.body.has_records
    }

    /// Exchanges are ordered by their requests, but a long poll is answered much later.
    fn sort(&mut self) {
        for log in self.logs.values_mut() {
            log.watermarks.sort_by_key(|seen| seen.time);
            log.appends.sort_by_key(|seen| seen.time);
        }
        for commits in self.committed.values_mut().flat_map(HashMap::values_mut) {
            commits.sort_by_key(|seen| seen.time);
        }
        for stored in self
            .groups
            .values_mut()
            .flat_map(|it| it.stored.values_mut())
        {
            stored.resumes.sort_by_key(|seen| seen.time);
            stored.outside.sort_unstable();
        }
        for writes in self.writes.values_mut() {
            // The retry of an idempotent producer is acknowledged with the same offset.
            writes.acknowledged.sort_by_key(|(at, _)| at.offset);
            writes.acknowledged.dedup_by_key(|(at, _)| at.offset);
        }
    }

    /// Builds the flows. A Fetch request names no group, so it belongs to the only group for which
    /// its client commits or resumes the partition, or else of which that client is a member.
    fn follow(&mut self, linked: impl Fn(Partition) -> Partition) {
        let mut owners: HashMap<_, BTreeSet<&String>> = HashMap::default();
        let mut stored = HashMap::default();
        for (id, group) in &self.groups {
            let users = group.users.iter().map(|&(by, at)| (by, Some(linked(at))));
            for key in users.chain(group.members.keys().map(|&by| (by, None))) {
                owners.entry(key).or_default().insert(id);
            }
            stored.extend((group.stored.iter()).map(|(&at, it)| ((id.as_str(), linked(at)), it)));
        }
        let mut passes: BTreeMap<(Consumer<'a>, Partition), Vec<Pass>> = BTreeMap::new();
        for (id, partitions) in &self.committed {
            let keys = partitions
                .keys()
                .map(|&at| (Consumer::Group(id.clone()), at));
            passes.extend(keys.map(|key| (key, Vec::new())));
        }
        for ((connection, partition), of_connection) in self.passes.drain() {
            let fetcher = self.fetchers.get(&connection);
            let Some(fetcher) = fetcher.filter(|_| !of_connection.0.is_empty()) else {
                continue;
            };
            let groups = |partition| owners.get(&(fetcher.client, partition));
            let groups = groups(Some(partition)).or(groups(None));
            let consumer = match groups.filter(|it| it.len() == 1).and_then(BTreeSet::first) {
                Some(&group) => Consumer::Group(group.clone()),
                None => Consumer::Client(fetcher.client),
            };
            (passes.entry((consumer, partition)).or_default()).extend(of_connection.0);
        }
        let nothing = Stored::default();
        for ((consumer, partition), passes) in passes {
            let group = consumer.group();
            let stored = group.and_then(|id| stored.get(&(id, partition)).copied());
            let commits = group.and_then(|id| self.committed.get(id)?.get(&partition));
            let commits = commits.map_or(&[][..], Vec::as_slice);
            let flow = Flow::new(passes, stored.unwrap_or(&nothing), commits);
            self.flows.insert((consumer, partition), flow);
        }
    }
}
