//! One pass over Fetch, offset commits and Produce: where each log ends and each consumer stands.
//!
//! Only values stated in a message are recorded. A fetch session omits the partitions that did not
//! change, so it yields fewer observations but no wrong ones, and so does packet loss.

use std::{
    collections::{BTreeMap, BTreeSet},
    net::IpAddr,
};

use foldhash::HashMap;

use super::{RULES, bursts::Request};
use crate::analysis::check::incidents::traffic::{ClientKey, Traffic};
use crate::protocol::schema::{ApiKey, Direction};
use crate::source::session::{Exchange, Partition, PartitionReader};

/// A partition on the broker with this address. Two clusters can have a topic of the same name.
pub(super) type Replica = ((IpAddr, u16), Partition);

/// What the capture shows of consumers and the logs that they read.
pub(super) struct Reads<'a> {
    pub(super) reader: PartitionReader<'a>,
    pub(super) logs: HashMap<Replica, Log>,
    /// The settings of each connection that fetches.
    pub(super) fetchers: HashMap<u32, Fetcher<'a>>,
    /// The changes of the fetch offset, by consumer connection and partition.
    pub(super) fetched: HashMap<(u32, Partition), Vec<Position>>,
    /// The accepted commits, by group and partition.
    pub(super) committed: BTreeMap<String, HashMap<Partition, Vec<Position>>>,
}

/// The observations of one replica, each list in time order.
#[derive(Default)]
pub(super) struct Log {
    pub(super) watermarks: Vec<Watermarks>,
    /// The base offsets of produced batches.
    pub(super) appends: Vec<Position>,
}

/// The offsets that a Fetch response reports.
#[derive(Clone, Copy)]
pub(super) struct Watermarks {
    pub(super) n: u32,
    pub(super) time: i64,
    pub(super) high: i64,
    /// The last stable offset; the high watermark in versions without one.
    pub(super) stable: i64,
}

/// An offset stated in exchange `n`.
#[derive(Clone, Copy)]
pub(super) struct Position {
    pub(super) n: u32,
    pub(super) time: i64,
    pub(super) offset: i64,
}

/// A connection that sends Fetch requests.
pub(super) struct Fetcher<'a> {
    pub(super) client: ClientKey<'a>,
    pub(super) broker: (IpAddr, u16),
    pub(super) is_replica: bool,
    pub(super) is_read_committed: bool,
    pub(super) max_wait_ms: i64,
    pub(super) min_bytes: i64,
    /// The fetches that succeeded without returning records.
    pub(super) empty: Vec<Request>,
}

impl<'a> Reads<'a> {
    pub(super) fn collect(traffic: &Traffic<'a>) -> Reads<'a> {
        let mut reads = Reads {
            reader: PartitionReader::new(traffic.session, RULES),
            logs: HashMap::default(),
            fetchers: HashMap::default(),
            fetched: HashMap::default(),
            committed: BTreeMap::new(),
        };
        for exchange in traffic.of_api(ApiKey::FETCH) {
            // An idle fetch session names no topics, which saves decoding it.
            let has_topics = traffic.index.topics(&exchange).next().is_some();
            if has_topics || !reads.fetchers.contains_key(&exchange.connection) {
                reads.fetch_request(traffic, &exchange);
            }
            let has_records = has_topics && reads.fetch_response(&exchange);
            if !has_records
                && is_accepted(traffic, &exchange)
                && traffic.index.throttle_ms(&exchange).unwrap_or(0) == 0
                && let Some(fetcher) = reads.fetchers.get_mut(&exchange.connection)
                && !fetcher.is_replica
            {
                fetcher.empty.push(Request::of(&exchange));
            }
        }
        if reads.logs.is_empty() {
            return reads;
        }
        let commits = traffic.of_api(ApiKey::OFFSET_COMMIT);
        for exchange in commits.chain(traffic.of_api(ApiKey::TXN_OFFSET_COMMIT)) {
            if is_accepted(traffic, &exchange) {
                reads.commit_request(&exchange);
            }
        }
        reads.link_topic_ids(traffic);
        for exchange in traffic.of_api(ApiKey::PRODUCE) {
            reads.produce_response(&exchange);
        }
        // Exchanges are ordered by their requests, but a long poll is answered much later.
        for log in reads.logs.values_mut() {
            log.watermarks.sort_by_key(|seen| seen.time);
            log.appends.sort_by_key(|seen| seen.time);
        }
        for commits in reads.committed.values_mut().flat_map(HashMap::values_mut) {
            commits.sort_by_key(|seen| seen.time);
        }
        reads
    }

    fn fetch_request(&mut self, traffic: &Traffic<'a>, exchange: &Exchange) {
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
            client: traffic.client(exchange),
            broker: (request.destination.addr, request.destination.port),
            is_replica: body.replica_id.is_some(),
            is_read_committed: body.is_read_committed,
            max_wait_ms,
            min_bytes,
            empty: Vec::new(),
        });
        for row in body.rows.iter().filter(|_| body.replica_id.is_none()) {
            let Some(offset) = row.fetch_offset else {
                continue;
            };
            let positions = self.fetched.entry((exchange.connection, row.partition));
            let positions = positions.or_default();
            if positions.last().is_none_or(|last| last.offset != offset) {
                let (n, time) = (exchange.n, request.time);
                positions.push(Position { n, time, offset });
            }
        }
    }

    /// Returns whether the response holds records.
    fn fetch_response(&mut self, exchange: &Exchange) -> bool {
        let Some(response) = exchange.response else {
            return false;
        };
        let broker = (response.source.addr, response.source.port);
        let body = self.reader.read(exchange, Direction::Response);
        for row in body.rows.iter().filter(|row| !row.has_error()) {
            let Some(high) = row.high_watermark else {
                continue;
            };
            let stable = row.last_stable_offset.unwrap_or(high).min(high);
            let log = self.logs.entry((broker, row.partition)).or_default();
            let is_idle = |last: &Watermarks| [last.high, last.stable, stable] == [high; 3];
            if !log.watermarks.last().is_some_and(is_idle) {
                log.watermarks.push(Watermarks {
                    n: exchange.n,
                    time: response.time,
                    high,
                    stable,
                });
            }
        }
        body.has_records
    }

    fn produce_response(&mut self, exchange: &Exchange) {
        let Some(response) = exchange.response else {
            return;
        };
        let broker = (response.source.addr, response.source.port);
        let body = self.reader.read(exchange, Direction::Response);
        for row in body.rows.iter().filter(|row| !row.has_error()) {
            if let Some(offset) = row.base_offset
                && let Some(log) = self.logs.get_mut(&(broker, row.partition))
            {
                let (n, time) = (exchange.n, response.time);
                log.appends.push(Position { n, time, offset });
            }
        }
    }

    /// Without Metadata, a consumer fetches a topic by id and commits it by name. The two are the
    /// same topic if they are the client's only unmatched ones and its commits advance.
    fn link_topic_ids(&mut self, traffic: &Traffic<'a>) {
        let mut fetched: BTreeMap<ClientKey<'a>, BTreeSet<usize>> = BTreeMap::new();
        for (connection, partition) in self.fetched.keys() {
            if let Some(fetcher) = self.fetchers.get(connection) {
                fetched
                    .entry(fetcher.client)
                    .or_default()
                    .insert(partition.topic);
            }
        }
        let mut committed: BTreeMap<ClientKey<'a>, BTreeSet<usize>> = BTreeMap::new();
        for (partition, commits) in self.committed.values().flatten() {
            if let (Some(first), Some(last)) = (commits.first(), commits.last())
                && first.offset < last.offset
                && let Some(exchange) = traffic.index.exchange(last.n as usize)
            {
                committed
                    .entry(traffic.client(&exchange))
                    .or_default()
                    .insert(partition.topic);
            }
        }
        let all_fetched: BTreeSet<usize> = fetched.values().flatten().copied().collect();
        let mut links: BTreeMap<usize, usize> = BTreeMap::new();
        for (client, names) in &committed {
            let Some(ids) = fetched.get(client) else {
                continue;
            };
            let ids: Vec<usize> = ids.difference(names).copied().collect();
            let names: Vec<usize> = names.difference(&all_fetched).copied().collect();
            if let (&[id], &[name]) = (ids.as_slice(), names.as_slice())
                && !links.contains_key(&name)
                && self.reader.is_unnamed(id)
            {
                self.reader.merge_topics(id, name);
                links.insert(name, id);
            }
        }
        for partitions in self.committed.values_mut().filter(|_| !links.is_empty()) {
            let linked = partitions.drain().map(|(partition, commits)| {
                let topic = *links.get(&partition.topic).unwrap_or(&partition.topic);
                (Partition { topic, ..partition }, commits)
            });
            *partitions = linked.collect();
        }
    }

    fn commit_request(&mut self, exchange: &Exchange) {
        let body = self.reader.read(exchange, Direction::Request);
        let partitions = self.committed.entry(body.group.clone()).or_default();
        for row in &body.rows {
            if let Some(offset) = row.committed_offset {
                let (n, time) = (exchange.n, exchange.time());
                let positions = partitions.entry(row.partition).or_default();
                positions.push(Position { n, time, offset });
            }
        }
    }
}

/// Whether the whole response was captured and has no error.
fn is_accepted(traffic: &Traffic<'_>, exchange: &Exchange) -> bool {
    exchange.response.is_some_and(|got| got.is_fully_captured())
        && traffic.index.errors(exchange).is_empty()
}
