//! What one consumer connection asked of one partition, and what it received.

use super::{
    batches::{ABORT, RecordRange, aborted_ranges, batches, marker_type},
    fetch_run::FetchRuns,
    log::Position,
};
use crate::analysis::history::periods::Period;
use crate::protocol::records::ControlType;
use crate::protocol::schema::{ApiKey, error_codes::OFFSET_OUT_OF_RANGE};
use crate::source::session::{Exchange, PartitionRow};

/// The limit on the open transactions that are tracked per connection and partition. Each fetched
/// batch searches them linearly.
const MAX_OPEN_TRANSACTIONS: usize = 256;

/// The fetches of a partition on one connection. Each list is in time order.
#[derive(Default)]
pub(crate) struct FetchHistory {
    pub(crate) fetch_runs: FetchRuns,
    /// The latest request that stated a fetch offset.
    pub(super) requested: Option<Position>,
    pub(crate) deliveries: Vec<Delivery>,
    /// The records that the consumer asked for and received, each range with its response.
    pub(crate) records: Vec<(Position, RecordRange)>,
    /// The responses that had an error or never reached the client, with their times.
    pub(crate) failures: Vec<(i64, u32)>,
    /// The responses with an abort marker, and how many records of its transaction were received.
    pub(crate) aborts: Vec<(u32, i64)>,
    /// Those of `records` that a response lists as aborted, or whose abort marker was received. A range
    /// may be here twice.
    pub(crate) aborted: Vec<RecordRange>,
    listings: Vec<Listing>,
    /// The producer id of each open transaction, and the records of it that were received.
    open: Vec<(i64, Vec<RecordRange>)>,
}

/// The batches of a partition in one response.
#[derive(Clone, Copy)]
pub(crate) struct Delivery {
    /// The offset after the last batch.
    pub(crate) end: Position,
    /// The first offset in the response that the consumer asked for. A batch can begin before the
    /// fetch offset.
    pub(crate) start: i64,
    /// The offset of the last record that is not a transaction marker.
    pub(crate) last_record: Option<i64>,
    pub(crate) bytes: u64,
    /// A bit for the codec number of each batch.
    codecs: u8,
}

/// Consecutive fetches that include the partition.
struct Listing {
    /// The period from the first to the last Fetch request that names the partition.
    named: Period,
    /// Whether the last request removes the partition from the fetch session
    /// (`ForgottenTopicsData`).
    is_forgotten: bool,
}

impl FetchHistory {
    /// When the connection was first seen to fetch the partition.
    pub(crate) fn start(&self) -> Option<i64> {
        self.listings.first().map(|listing| listing.named.start)
    }

    /// The number of offsets that the connection received from the partition.
    pub(crate) fn n_delivered(&self) -> i64 {
        let sizes = self.deliveries.iter().map(Delivery::n_offsets);
        sizes.fold(0, i64::saturating_add)
    }

    /// The codec numbers of the batches before offset `end` after which the connection went on to
    /// later records.
    pub(crate) fn codecs_read(&self, end: i64) -> impl Iterator<Item = i16> + use<> {
        let pairs = self.deliveries.iter().zip(self.deliveries.iter().skip(1));
        let passed = pairs.filter(|(delivery, next)| delivery.end.offset <= next.start.min(end));
        let codecs = passed.fold(0, |codecs, (delivery, _)| codecs | delivery.codecs);
        (0..u8::BITS as i16).filter(move |number| codecs & (1 << number) != 0)
    }

    /// Whether a fetch at `time` would include the partition. It stays in a fetch session until it
    /// is forgotten (KIP-227), or until one of the `full_fetches` omits it.
    pub(super) fn is_listed(&self, time: i64, full_fetches: &[i64]) -> bool {
        let n_begun = self.listings.partition_point(|listing| listing.named.start <= time);
        let listing = n_begun.checked_sub(1).and_then(|at| self.listings.get(at));
        listing.is_some_and(|listing| {
            let last = listing.named.end;
            let next_full = full_fetches.get(full_fetches.partition_point(|&full| full <= last));
            time <= last || (!listing.is_forgotten && next_full.is_none_or(|&full| time < full))
        })
    }

    /// Records that the fetch sent at `time` includes the partition. `last_full` is the time of the
    /// last full fetch before it.
    pub(super) fn list(&mut self, time: i64, last_full: Option<i64>) {
        match self.listings.last_mut() {
            Some(last) if !last.is_forgotten && last_full <= Some(last.named.end) => {
                last.named.end = time;
            }
            _ => self.listings.push(Listing { named: Period::at(time), is_forgotten: false }),
        }
    }

    /// Removes the partition from the fetch session, after the request has listed it.
    pub(super) fn forget(&mut self) {
        if let Some(last) = self.listings.last_mut() {
            last.is_forgotten = true;
        }
    }

    /// Records the partition's part of a response that reached the client.
    pub(super) fn receive(
        &mut self,
        connection: u32,
        n: u32,
        time: i64,
        row: &PartitionRow,
        records: &[u8],
    ) {
        if self.fetch_runs.0.is_empty() && row.error == Some(OFFSET_OUT_OF_RANGE) {
            let offset = -1;
            self.fetch_runs.request(connection, Position { n, time, offset }, time);
        }
        if row.has_error() {
            self.failures.push((time, n));
        }
        let wanted = self.fetch_runs.0.last().map(|fetch_run| fetch_run.position.offset);
        let aborted = aborted_ranges(row, records).into_iter();
        self.aborted
            .extend(aborted.filter_map(|range| range.within(wanted.unwrap_or(0), i64::MAX)));
        let delivery = self.delivery(n, time, wanted, records);
        let end = delivery.map(|delivery| delivery.end.offset);
        self.fetch_runs.response(n, time, row, end);
        self.deliveries.extend(delivery);
    }

    fn delivery(
        &mut self,
        n: u32,
        time: i64,
        wanted: Option<i64>,
        records: &[u8],
    ) -> Option<Delivery> {
        let mut first = None;
        let mut last = None;
        let mut last_record = None;
        let mut codecs = 0;
        for (batch, bytes) in batches(records) {
            first = first.or(batch.base_offset);
            last = Some(batch.last_offset);
            codecs |= 1 << batch.attributes.codec_number();
            if !batch.attributes.is_control() {
                last_record = last;
            }
            let range = RecordRange::of(&batch, bytes).within(wanted.unwrap_or(0), i64::MAX);
            match (self.records.last_mut(), range) {
                (Some((at, last)), Some(range)) if (at.n, last.end) == (n, range.start) => {
                    last.end = range.end;
                    last.n_records += range.n_records;
                }
                _ => self
                    .records
                    .extend(range.map(|range| (Position { n, time, offset: range.start }, range))),
            }
            let Some(header) = batch.batch.filter(|_| batch.attributes.is_transactional()) else {
                continue;
            };
            if batch.attributes.is_control() {
                self.end_transaction(header.producer_id, marker_type(bytes), n);
            } else {
                self.add_to_transaction(header.producer_id, range);
            }
        }
        let offset = last?.saturating_add(1);
        let start = wanted.max(first).unwrap_or(offset - 1);
        (start < offset).then_some(Delivery {
            end: Position { n, time, offset },
            start,
            last_record,
            bytes: records.len() as u64,
            codecs,
        })
    }

    fn add_to_transaction(&mut self, producer_id: i64, range: Option<RecordRange>) {
        let has_room = self.open.len() < MAX_OPEN_TRANSACTIONS;
        match self.open.iter_mut().find(|(id, _)| *id == producer_id) {
            Some((_, received)) => received.extend(range),
            None if has_room => self.open.push((producer_id, Vec::from_iter(range))),
            None => {}
        }
    }

    fn end_transaction(&mut self, producer_id: i64, marker: Option<ControlType>, n: u32) {
        if let Some(at) = self.open.iter().position(|(id, _)| *id == producer_id) {
            let (_, received) = self.open.swap_remove(at);
            if marker == Some(ABORT) {
                let n_received: u64 = received.iter().map(|range| range.n_records).sum();
                self.aborts.push((n, n_received.cast_signed()));
                self.aborted.extend(received);
            }
        }
    }

    /// Forgets the open transactions, whose markers may be in a response that was not captured.
    pub(super) fn forget_open_transactions(&mut self) {
        self.open.clear();
    }
}

/// The number of `records` in a `row` of the response to `exchange` that a share consumer skips. A broker
/// sends whole batches, even if it lets the consumer acquire only some of their records.
pub(crate) fn n_unacquired(exchange: &Exchange, row: &PartitionRow, records: &[u8]) -> u64 {
    // The acquired ranges follow the records, so a damaged response may lack only them.
    if exchange.api_key() != ApiKey::SHARE_FETCH || !exchange.has_only_error_codes() {
        return 0;
    }
    let in_batch = |(batch, bytes)| {
        let range = RecordRange::of(&batch, bytes);
        range.n_records.saturating_sub(range.acquired(row).map(|part| part.n_records).sum())
    };
    batches(records).map(in_batch).sum()
}

impl Delivery {
    /// The number of offsets that the response delivered, including transaction markers.
    pub(crate) fn n_offsets(&self) -> i64 {
        self.end.offset.saturating_sub(self.start)
    }
}
