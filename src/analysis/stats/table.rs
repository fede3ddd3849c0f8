//! Aggregates exchanges into tables by API, client, topic and other dimensions.

use std::{
    collections::{BTreeSet, HashMap},
    net::IpAddr,
};

use super::{
    By, Software, Sort, Tally,
    attribution::{Attribution, Part},
    partitions::{InferredTopics, Partition, PartitionCounter, names_partitions},
    software,
    tally::{Records, has_error},
    time_buckets::Buckets,
};
use crate::analysis::history::{ExchangeFilter, infer_broker, waits::is_intended_wait};
use crate::protocol::schema::ApiKey;
use crate::source::session::{Endpoint, Exchange, Index, Kind, NameId, Session};

/// The value by which a row's exchanges are grouped.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Key {
    /// API key and version.
    Api {
        key: i16,
        version: i16,
    },
    /// Raw SASL tokens, which have no header.
    SaslToken,
    /// Responses whose request was not captured.
    Orphan,
    Client {
        /// The client id; `None` if null or unknown.
        client_id: Option<Box<str>>,
        /// The client's software name and version, if the connection reported them in ApiVersions.
        software: Option<Software>,
    },
    Topic(Box<str>),
    Partition(Box<str>, i32),
    Connection(u32),
    Server(Endpoint),
    /// An error code, and the API that returned it.
    Error {
        code: i16,
        api: Option<i16>,
    },
    /// The start of a time bucket, in nanoseconds since 1970.
    Time(i64),
}

impl Key {
    pub(crate) fn topic(&self) -> Option<&str> {
        match self {
            Key::Topic(topic) | Key::Partition(topic, _) => Some(topic),
            _ => None,
        }
    }
}

/// A row of a table.
#[derive(Clone, Debug)]
pub struct Row {
    pub key: Key,
    pub tally: Tally,
    /// For a topic or partition row, the size of its batches on the wire, without decompression.
    pub record_bytes: u64,
    /// For a client row, its source addresses.
    pub hosts: BTreeSet<IpAddr>,
    /// For a connection row, the client and server endpoints.
    pub ends: Option<(Endpoint, Endpoint)>,
    /// For a server row, the broker's node id, if the capture contains it.
    pub node: Option<i32>,
}

/// The sorted rows for one dimension.
#[derive(Clone, Debug)]
pub struct Table {
    pub by: By,
    pub rows: Vec<Row>,
    /// For the time table, the bucket width in nanoseconds; otherwise 0.
    pub width: i64,
}

/// The statistics of a capture.
#[derive(Clone, Debug)]
pub struct Stats {
    pub total: Tally,
    /// Times of the first and the last exchange, nanoseconds since 1970.
    pub span: Option<(i64, i64)>,
    /// Number of connections with at least one selected exchange.
    pub n_connections: usize,
    pub tables: Vec<Table>,
}

/// The statistics of a capture, plus the shared traffic and the accepted and failed records of each
/// topic and partition.
#[derive(Clone, Debug)]
pub(crate) struct Report {
    pub(crate) stats: Stats,
    pub(crate) attributions: Attributions,
}

pub(crate) type Attributions = HashMap<Key, Attribution>;

/// Aggregates the exchanges that `keep` selects into one table for each dimension in `by`. The time
/// table has at most `max_buckets` rows.
pub fn stats(
    session: &Session,
    index: &Index,
    keep: ExchangeFilter<'_>,
    by: &[By],
    sort: Sort,
    max_buckets: usize,
) -> Stats {
    report(session, index, keep, by, sort, max_buckets, InferredTopics::ById).stats
}

/// Builds the tables of [`stats`], and counts the shared traffic and the accepted and failed
/// records of each topic and partition.
pub(crate) fn report(
    session: &Session,
    index: &Index,
    keep: ExchangeFilter<'_>,
    by: &[By],
    sort: Sort,
    max_buckets: usize,
    inferred: InferredTopics,
) -> Report {
    let waits = vec![false; index.len() + 1];
    let mut builder = TableBuilder { session, index, keep, inferred, waits };
    let mut total = Tally::default();
    let mut span: Option<(i64, i64)> = None;
    let mut connections = vec![false; index.connections().len()];
    for exchange in index.exchanges().filter(|exchange| keep(exchange)) {
        if let Some(is_wait) = builder.waits.get_mut(exchange.n as usize) {
            *is_wait = is_intended_wait(session, &exchange);
        }
        builder.count(&mut total, &exchange);
        let time = exchange.time();
        span = Some(span.map_or((time, time), |(first, last)| (first.min(time), last.max(time))));
        let position = index.connection_position(exchange.connection);
        if let Some(is_used) = position.and_then(|idx| connections.get_mut(idx)) {
            *is_used = true;
        }
    }
    let mut attributions = Attributions::new();
    let tables = by.iter().map(|&by| {
        let buckets = span.map(|(first, last)| Buckets::covering(first, last, max_buckets));
        let mut table = builder.table(by, buckets, &mut attributions);
        if by != By::Time {
            sort_rows(&mut table.rows, by, sort);
        }
        table
    });
    let stats = Stats {
        tables: tables.collect(),
        total,
        span,
        n_connections: connections.into_iter().filter(|is_used| *is_used).count(),
    };
    Report { stats, attributions }
}

/// Sorts rows in descending order, breaking ties by key so that the output is deterministic.
fn sort_rows(rows: &mut [Row], by: By, sort: Sort) {
    rows.sort_by_cached_key(|row| {
        let rank = match sort {
            Sort::Bytes if by.has_own_bytes() => (row.record_bytes, row.tally.exchanges),
            _ => sort.rank(&row.tally, by.latency(&row.tally)),
        };
        (std::cmp::Reverse(rank), row.key.clone())
    });
}

/// Builds tables from the selected exchanges.
struct TableBuilder<'s> {
    session: &'s Session,
    index: &'s Index,
    keep: ExchangeFilter<'s>,
    inferred: InferredTopics,
    /// By exchange number, whether the latency is an intended wait, such as a long poll.
    waits: Vec<bool>,
}

impl TableBuilder<'_> {
    fn table(&self, by: By, buckets: Option<Buckets>, attributions: &mut Attributions) -> Table {
        let rows = match by {
            By::Api => self.api(),
            By::Client => self.client(),
            By::Topic => self.topic(attributions),
            By::Partition => self.partition(attributions),
            By::Connection => self.connection(),
            By::Server => self.server(),
            By::Error => self.error(),
            By::Time => self.time(buckets),
        };
        Table {
            by,
            rows,
            width: match (by, buckets) {
                (By::Time, Some(buckets)) => buckets.width,
                _ => 0,
            },
        }
    }

    fn exchanges(&self) -> impl Iterator<Item = Exchange> {
        self.index.exchanges().filter(|exchange| (self.keep)(exchange))
    }

    /// Adds an exchange with all of its records.
    fn count(&self, tally: &mut Tally, exchange: &Exchange) {
        let has_error = has_error(self.index, exchange);
        tally.add_part(exchange, Records::of(exchange), has_error, self.is_wait(exchange));
    }

    fn is_wait(&self, exchange: &Exchange) -> bool {
        self.waits.get(exchange.n as usize) == Some(&true)
    }

    fn api(&self) -> Vec<Row> {
        let mut by_key: HashMap<Key, Tally> = HashMap::new();
        for exchange in self.exchanges() {
            let key = match (exchange.kind, exchange.api) {
                (Kind::SaslToken, _) => Key::SaslToken,
                (_, Some((key, version))) => Key::Api { key, version },
                (_, None) => Key::Orphan,
            };
            self.count(by_key.entry(key).or_default(), &exchange);
        }
        rows(by_key)
    }

    fn client(&self) -> Vec<Row> {
        // The software applies to the connection even if the filter drops its ApiVersions exchange.
        let software = software(self.session, self.index, &|_| true);
        type Client<'s> = (Option<NameId>, Option<&'s Software>);
        let mut by_key: HashMap<Client<'_>, (Tally, BTreeSet<IpAddr>)> = HashMap::new();
        for exchange in self.exchanges() {
            // Only requests carry a client id.
            if exchange.request.is_none() {
                continue;
            }
            let key = (exchange.client_id, software.get(&exchange.connection));
            let (tally, hosts) = by_key.entry(key).or_default();
            self.count(tally, &exchange);
            hosts.extend(self.index.client_address(exchange.connection));
        }
        by_key
            .into_iter()
            .map(|((id, software), (tally, hosts))| Row {
                hosts,
                ..row(
                    Key::Client {
                        client_id: id.map(|id| self.index.name(id).into()),
                        software: software.cloned(),
                    },
                    tally,
                )
            })
            .collect()
    }

    /// An exchange counts towards each of its topics. Both of its messages are decoded only if the
    /// index cannot determine which topic has the records and errors, or which records failed.
    fn topic(&self, attributions: &mut Attributions) -> Vec<Row> {
        let mut counter = PartitionCounter::new(self.session, self.index, self.inferred);
        let mut by_key: HashMap<&str, AttributedRow> = HashMap::new();
        for exchange in self.exchanges() {
            let topics = self.index.topics(&exchange);
            let topics = Vec::from_iter(topics.map(|topic| self.inferred.key(self.index, topic)));
            let whole = Part {
                n_records: exchange.records.into(),
                n_failed: 0,
                has_error: has_error(self.index, &exchange),
                is_inferred: false,
            };
            let is_split = exchange.api.is_some_and(|(key, _)| names_partitions(ApiKey(key)));
            let needs_decoding = match topics.len() {
                ..2 => whole.has_error && Records::of(&exchange).produced > 0,
                _ => is_split && (whole.has_error || whole.n_records > 0),
            };
            let mut parts: HashMap<Box<str>, Part> = HashMap::new();
            if needs_decoding {
                for ((topic, _), counts) in counter.count(&exchange) {
                    counts.add_to(parts.entry(topic).or_default());
                }
            }
            for &(topic, is_inferred) in &topics {
                let decoded = parts.get(topic).copied().unwrap_or_default();
                let part = if needs_decoding && topics.len() > 1 {
                    decoded
                } else {
                    Part { n_failed: decoded.n_failed, ..whole }
                };
                let row = by_key.entry(topic).or_default();
                row.add(
                    &exchange,
                    Part { is_inferred, ..part },
                    topics.len(),
                    self.is_wait(&exchange),
                );
            }
            counter.record_bytes(&exchange, |topic, n| {
                by_key.get_mut(topic).into_iter().for_each(|row| row.record_bytes += n);
            });
        }
        by_key
            .into_iter()
            .map(|(topic, row)| row.finish(Key::Topic(topic.into()), attributions))
            .collect()
    }

    fn partition(&self, attributions: &mut Attributions) -> Vec<Row> {
        let mut counter = PartitionCounter::new(self.session, self.index, self.inferred);
        let mut by_key: HashMap<Partition, AttributedRow> = HashMap::new();
        for exchange in self.exchanges() {
            let Some((key, _)) = exchange.api else {
                continue;
            };
            if !names_partitions(ApiKey(key)) {
                continue;
            }
            let partitions = counter.count(&exchange);
            let n_rows = partitions.len();
            for (partition, counts) in partitions {
                let mut part = Part::default();
                counts.add_to(&mut part);
                let row = by_key.entry(partition).or_default();
                row.add(&exchange, part, n_rows, self.is_wait(&exchange));
                row.record_bytes += counts.record_bytes;
            }
        }
        by_key
            .into_iter()
            .map(|((topic, idx), row)| row.finish(Key::Partition(topic, idx), attributions))
            .collect()
    }

    fn connection(&self) -> Vec<Row> {
        let mut by_key: HashMap<u32, Tally> = HashMap::new();
        for exchange in self.exchanges() {
            let tally = by_key.entry(exchange.connection).or_default();
            self.count(tally, &exchange);
        }
        by_key
            .into_iter()
            .map(|(n, tally)| Row {
                ends: self
                    .index
                    .connection(n)
                    .map(|connection| (connection.client, connection.server)),
                ..row(Key::Connection(n), tally)
            })
            .collect()
    }

    fn server(&self) -> Vec<Row> {
        let mut by_key: HashMap<Endpoint, Tally> = HashMap::new();
        for exchange in self.exchanges() {
            if let Some(connection) = self.index.connection(exchange.connection) {
                let tally = by_key.entry(connection.server).or_default();
                self.count(tally, &exchange);
            }
        }
        by_key
            .into_iter()
            .map(|(server, tally)| Row {
                node: self
                    .session
                    .broker_at(self.index, server, None)
                    .or_else(|| infer_broker(self.session, self.index, server)),
                ..row(Key::Server(server), tally)
            })
            .collect()
    }

    fn error(&self) -> Vec<Row> {
        let mut by_key: HashMap<Key, Tally> = HashMap::new();
        for exchange in self.exchanges() {
            for &code in self.index.errors(&exchange) {
                let api = exchange.api.map(|(key, _)| key);
                let tally = by_key.entry(Key::Error { code, api }).or_default();
                self.count(tally, &exchange);
            }
        }
        rows(by_key)
    }

    fn time(&self, buckets: Option<Buckets>) -> Vec<Row> {
        let Some(buckets) = buckets else {
            return Vec::new();
        };
        let mut tallies = vec![Tally::default(); buckets.count];
        for exchange in self.exchanges() {
            if let Some(tally) = tallies.get_mut(buckets.of(exchange.time())) {
                self.count(tally, &exchange);
            }
        }
        let starts = (0..).map(|n| buckets.start.saturating_add(buckets.width.saturating_mul(n)));
        starts.zip(tallies).map(|(start, tally)| row(Key::Time(start), tally)).collect()
    }
}

/// A topic or partition row under construction.
#[derive(Default)]
struct AttributedRow {
    tally: Tally,
    attribution: Attribution,
    record_bytes: u64,
}

impl AttributedRow {
    /// Adds one topic's or partition's share of an exchange that names `n_rows` of them.
    fn add(&mut self, exchange: &Exchange, part: Part, n_rows: usize, is_wait: bool) {
        let records = Records::counted(exchange, part.n_records);
        self.tally.add_part(exchange, records, part.has_error, is_wait);
        self.attribution.add(exchange, part, n_rows);
    }

    fn finish(self, key: Key, attributions: &mut Attributions) -> Row {
        attributions.insert(key.clone(), self.attribution);
        Row { record_bytes: self.record_bytes, ..row(key, self.tally) }
    }
}

fn rows(by_key: HashMap<Key, Tally>) -> Vec<Row> {
    by_key.into_iter().map(|(key, tally)| row(key, tally)).collect()
}

fn row(key: Key, tally: Tally) -> Row {
    Row { key, tally, record_bytes: 0, hosts: BTreeSet::new(), ends: None, node: None }
}
