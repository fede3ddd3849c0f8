//! Reads Fetch requests and responses: who fetches what, and where each log ends.

use std::net::IpAddr;

use super::{
    client::ClientKey,
    collect::Offsets,
    commits::is_accepted,
    duplicates::RetriedBatches,
    fetch_run::MAX_PAUSE,
    log::{Position, Watermarks},
};
use crate::analysis::history::periods::Period;
use crate::protocol::schema::Direction;
use crate::source::session::{Exchange, Index, Partition, Termination};

/// A connection that sends Fetch requests.
pub(crate) struct Fetcher<'a> {
    pub(crate) client: ClientKey<'a>,
    pub(crate) broker: (IpAddr, u16),
    pub(crate) is_replica: bool,
    pub(crate) is_read_committed: bool,
    /// Whether the consumer states its rack, so that the leader may redirect it to a follower
    /// (KIP-392).
    pub(crate) has_rack: bool,
    pub(crate) max_wait_ms: i64,
    pub(crate) min_bytes: i64,
    /// The numbers of the fetches that succeeded without returning records.
    pub(crate) empty: Vec<u32>,
    /// The periods in which the connection fetched without a pause, in time order.
    active: Vec<Period>,
    /// The times of the requests that list all partitions, as opposed to those that changed.
    full_fetches: Vec<i64>,
    /// The time from which the client was unreachable: the broker retransmitted data that the
    /// client never acknowledged.
    unreachable_since: Option<i64>,
}

impl<'a> Offsets<'a> {
    /// Whether a connection was fetching a partition at `time`.
    pub(crate) fn is_fetching(&self, connection: u32, partition: Partition, time: i64) -> bool {
        let reading = self.readings.get(&(connection, partition));
        self.fetchers.get(&connection).zip(reading).is_some_and(|(fetcher, reading)| {
            let n_over = fetcher.active.partition_point(|period| period.end < time);
            fetcher.active.get(n_over).is_some_and(|period| period.start <= time)
                && reading.is_listed(time, &fetcher.full_fetches)
        })
    }

    /// Reads a Fetch exchange. `gap` is the last time at which its connection may have had a fetch
    /// that was not captured.
    pub(super) fn fetch(
        &mut self,
        index: &'a Index,
        exchange: &Exchange,
        gap: i64,
        retries: &mut RetriedBatches,
    ) {
        // The requests of an idle fetch session name no topics, and need not be decoded.
        let has_topics = index.topics(exchange).next().is_some();
        if has_topics || !self.fetchers.contains_key(&exchange.connection) {
            self.fetch_request(index, exchange, gap);
        }
        let has_records = has_topics && self.fetch_response(exchange, gap, retries);
        let fetcher = self.fetchers.get_mut(&exchange.connection);
        let Some(fetcher) = fetcher.filter(|fetcher| !fetcher.is_replica) else {
            return;
        };
        let throttle_ms = index.throttle_ms(exchange).unwrap_or(0);
        if !has_records && is_accepted(index, exchange) && throttle_ms == 0 {
            fetcher.empty.push(exchange.n);
        }
        let end = match exchange.response {
            Some(response) if fetcher.has_received(response.last_time) => response.last_time,
            // A client that receives no response keeps waiting until the connection closes.
            _ => index.timeline(exchange.connection).map_or(i64::MIN, |tcp| match tcp.close {
                Some((closed, ..)) => closed,
                None => i64::MAX,
            }),
        };
        let period =
            Period::new(exchange.time(), end.max(exchange.time()).saturating_add(MAX_PAUSE));
        match fetcher.active.last_mut() {
            Some(last) if period.start <= last.end => last.end = period.end,
            _ => fetcher.active.push(period),
        }
    }

    fn fetch_request(&mut self, index: &'a Index, exchange: &Exchange, gap: i64) {
        let known = self.fetchers.get(&exchange.connection);
        // A partly captured Fetch request may be a follower's, because from version 15 the replica
        // id is at the end.
        let request = exchange.request.filter(|sent| sent.is_fully_captured());
        let Some(request) = request.filter(|_| !known.is_some_and(|known| known.is_replica)) else {
            return;
        };
        let body = self.reader.read(exchange, Direction::Request);
        let (Some(max_wait_ms), Some(min_bytes)) = (body.max_wait_ms, body.min_bytes) else {
            return;
        };
        let fetcher = self.fetchers.entry(exchange.connection).or_insert_with(|| Fetcher {
            client: ClientKey::of(index, exchange),
            broker: (request.destination.addr, request.destination.port),
            is_replica: body.replica_id.is_some(),
            is_read_committed: body.is_read_committed(),
            has_rack: body.has_rack(),
            max_wait_ms,
            min_bytes,
            empty: Vec::new(),
            active: Vec::new(),
            full_fetches: Vec::new(),
            unreachable_since: unreachable_since(index, exchange.connection),
        });
        if body.replica_id.is_some() {
            return;
        }
        let n = exchange.n;
        let time = request.time;
        for row in &body.rows {
            let key = (exchange.connection, row.partition);
            let reading = self.readings.entry(key).or_default();
            reading.list(time, fetcher.full_fetches.last().copied());
            let Some(offset) = row.fetch_offset else {
                reading.forget();
                continue;
            };
            let at = Position { n, time, offset };
            // Records that precede the first fetch offset answer one from before the capture.
            let unasked = reading.deliveries.last().filter(|_| reading.fetch_runs.0.is_empty());
            let gap = unasked.map_or(gap, |delivery| gap.max(delivery.end.time));
            reading.fetch_runs.request(key.0, at, gap);
            reading.requested = Some(at);
            let positions = self.fetched.entry(key).or_default();
            if positions.last().is_none_or(|last| last.offset != offset) {
                positions.push(at);
            }
        }
        if body.session_epoch.is_none_or(|epoch| epoch <= 0) {
            fetcher.full_fetches.push(time);
        }
    }

    /// Reads the watermarks and batches of a Fetch response, and returns whether it has records.
    fn fetch_response(
        &mut self,
        exchange: &Exchange,
        gap: i64,
        retries: &mut RetriedBatches,
    ) -> bool {
        let Some(response) = exchange.response else {
            return false;
        };
        let n = exchange.n;
        let time = response.time;
        let broker = (response.source.addr, response.source.port);
        let has_whole_request = exchange.request.is_some_and(|it| it.is_fully_captured());
        let fetcher = self.fetchers.get(&exchange.connection);
        let consumer = fetcher.filter(|fetcher| !fetcher.is_replica);
        self.reader.read(exchange, Direction::Response);
        for row in &self.reader.body.rows {
            let records = self.reader.records(row);
            if !retries.is_empty() {
                retries.fetched(row.partition, records);
            }
            let mut fetch_offset = None;
            if let Some(consumer) = consumer {
                let reading =
                    self.readings.entry((exchange.connection, row.partition)).or_default();
                let is_current = |at: &Position| at.n == n || has_whole_request && gap < at.time;
                fetch_offset = reading.requested.filter(is_current).map(|at| at.offset);
                // A fetch session may have been given the partition before the capture began.
                if reading.start().is_none() {
                    reading.list(exchange.time(), None);
                }
                if reading.deliveries.last().is_some_and(|last| last.end.time <= gap) {
                    reading.forget_open_transactions();
                }
                if consumer.has_received(response.last_time) {
                    reading.receive(exchange.connection, n, time, row, records);
                } else {
                    reading.failures.push((time, n));
                }
                if response.ended == Some(Termination::Refused) {
                    reading.fetch_runs.refuse(row, response.size);
                }
            }
            let Some(high) = row.high_watermark.filter(|_| !row.has_error()) else {
                continue;
            };
            let log = self.logs.entry((broker, row.partition)).or_default();
            log.sightings.add_start(time, row.log_start_offset);
            // A follower also fetches batches that a new leader may discard.
            if let Some(&Fetcher { is_read_committed, .. }) = consumer {
                self.audit.add(exchange, is_read_committed, row, records);
                log.sightings.add_fetched(time, row, records, fetch_offset, is_read_committed);
            }
            let stable = row.last_stable_offset.unwrap_or(high).min(high);
            let is_idle = |last: &Watermarks| [last.high, last.stable, stable] == [high; 3];
            if !log.watermarks.last().is_some_and(is_idle) {
                log.watermarks.push(Watermarks { n, time, high, stable });
            }
        }
        self.reader.body.has_records
    }
}

impl Fetcher<'_> {
    /// Whether the connection's last period of fetching ended before `time`.
    pub(crate) fn has_ended_by(&self, time: i64) -> bool {
        self.active.last().is_none_or(|period| period.end < time)
    }

    /// Whether the response that the broker finished sending at `time` reached the client.
    fn has_received(&self, time: i64) -> bool {
        self.unreachable_since.is_none_or(|since| time < since)
    }
}

fn unreachable_since(index: &Index, connection: u32) -> Option<i64> {
    let broker = index.connection(connection)?.client_end().other();
    let late = index.timeline(connection)?.acks.of(broker).late.last()?;
    (late.end == i64::MAX && late.is_proven).then_some(late.start)
}
