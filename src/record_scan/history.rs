//! Finds the batches that were retried or whose transactions were aborted, from batch headers,
//! transaction markers and EndTxn requests.
//!
//! A batch is marked only on evidence: one whose transaction ends outside the input is not.

use std::{collections::VecDeque, ops::ControlFlow, sync::Arc};

use foldhash::{HashMap, HashSet};

use super::{
    outline::Outline,
    record::{Flow, Mark, Outcome, Provenance, Record},
    scan::Scan,
    sink::BatchMarks,
    visitor::{BatchStart, Visitor},
};
use crate::{
    log_segment::Batch,
    records::{ControlType, Overview},
    schema::{ApiKey, Catalogue, Direction},
    session::{Exchange, Index, Session},
    tree::Secrecy,
};

/// The batches remembered for each producer and partition. An idempotent producer has at most five
/// in flight.
const MAX_RECENT_BATCHES: usize = 16;

/// Reads only what the history needs.
const HEADERS_ONLY: Scan<'static> = Scan {
    marks: None,
    secrecy: Secrecy::Show,
};

type Partition = (Option<Arc<str>>, Option<i32>);

/// The retries and aborts among the exchanges or stored batches added so far.
#[derive(Debug, Default)]
pub(crate) struct History {
    /// The exchange number and position of each batch that was sent before.
    retries: HashSet<(u32, usize)>,
    /// The partition, producer id and base offset of each aborted batch.
    aborted: HashSet<(Partition, i64, i64)>,
    recent: HashMap<(Partition, Sender), VecDeque<Attempt>>,
    /// The acknowledged batches of each producer id and epoch since its last EndTxn.
    produced: HashMap<(i64, i16), Vec<(Partition, i64)>>,
    /// Each connection's reading of a partition, while it has open transactions.
    readers: HashMap<(Partition, Option<u32>), Reader>,
    /// When the response of the exchange being added arrived.
    response_time: Option<i64>,
}

#[derive(Debug, PartialEq, Eq, Hash)]
enum Sender {
    ProducerId(i64),
    ClientId(Option<Arc<str>>),
}

/// A batch in a Produce request.
#[derive(Debug)]
struct Attempt {
    overview: Overview,
    crc: u32,
    connection: Option<u32>,
    outcome: Option<Outcome>,
    response_time: Option<i64>,
}

/// Consecutive batches of a partition.
#[derive(Debug, Default)]
struct Reader {
    next_offset: i64,
    /// For each producer id, the base offsets of its batches since its last marker.
    open: HashMap<i64, Vec<i64>>,
}

impl History {
    /// The history of all exchanges.
    pub(crate) fn of(session: &Session, index: &Index) -> History {
        let mut history = History::default();
        for exchange in index.exchanges() {
            history.add_exchange(session, index, &exchange);
        }
        history
    }

    /// Adds the next exchange.
    pub(crate) fn add_exchange(&mut self, session: &Session, index: &Index, exchange: &Exchange) {
        match exchange.api {
            Some((key, _)) if ApiKey(key) == ApiKey::END_TXN => {
                self.end_txn(session, index, exchange)
            }
            Some(_) if exchange.is_complete() && exchange.records == 0 => {}
            _ => {
                self.response_time = exchange.response.map(|response| response.time);
                let _ = HEADERS_ONLY.exchange(session, index, exchange, self);
            }
        }
    }

    /// Adds the next stored batch, which consists of `bytes`.
    pub(crate) fn add_batch(&mut self, provenance: &Arc<Provenance>, batch: &Batch, bytes: &[u8]) {
        let attributes = batch.overview.map(|overview| overview.attributes);
        if !self.readers.is_empty() || attributes.is_some_and(|bits| bits.is_transactional()) {
            let _ = HEADERS_ONLY.batch(provenance, batch, bytes, self);
        }
    }

    fn end_txn(&mut self, session: &Session, index: &Index, exchange: &Exchange) {
        if !index.errors(exchange).is_empty() {
            return;
        }
        let mut request = Outline::new(None);
        let catalogue = Catalogue::current();
        session.decode_into(catalogue, exchange, Direction::Request, &mut request);
        let Some(producer) = request.producer_id.zip(request.producer_epoch) else {
            return;
        };
        let batches = self.produced.remove(&producer).unwrap_or_default();
        if request.is_committed == Some(false) {
            for (partition, offset) in batches {
                self.aborted.insert((partition, producer.0, offset));
            }
        }
    }

    fn add_produced(&mut self, start: &BatchStart<'_>) {
        let (provenance, overview) = (start.provenance, start.overview);
        let producer = overview.batch.filter(|batch| batch.producer_id >= 0);
        let sender = match producer {
            Some(batch) => Sender::ProducerId(batch.producer_id),
            None => Sender::ClientId(provenance.client_id.clone()),
        };
        let recent = self.recent.entry((partition(provenance), sender));
        let recent = recent.or_default();
        let verdict = recent
            .iter()
            .find_map(|attempt| attempt.is_repeated_by(start));
        if verdict == Some(true) {
            let n = provenance.exchange.unwrap_or_default();
            self.retries.insert((n, start.at));
        }
        recent.truncate(MAX_RECENT_BATCHES - 1);
        recent.push_front(Attempt {
            overview,
            crc: start.crc,
            connection: provenance.connection,
            outcome: start.outcome,
            response_time: self.response_time,
        });
        if let Some((batch, offset)) = producer.zip(start.base_offset)
            && overview.attributes.is_transactional()
        {
            let key = (batch.producer_id, batch.producer_epoch);
            let batches = self.produced.entry(key).or_default();
            batches.push((partition(provenance), offset));
        }
    }

    /// Adds a fetched or stored batch, and returns whether it holds a transaction marker.
    fn add_read(&mut self, start: &BatchStart<'_>) -> bool {
        let overview = start.overview;
        let is_transactional = overview.attributes.is_transactional();
        let Some((batch, base_offset)) = overview.batch.zip(start.base_offset) else {
            return false;
        };
        let key = || (partition(start.provenance), start.provenance.connection);
        let reader = match is_transactional {
            true => self.readers.entry(key()).or_default(),
            false if self.readers.is_empty() => return false,
            false => match self.readers.get_mut(&key()) {
                Some(reader) => reader,
                None => return false,
            },
        };
        if base_offset > reader.next_offset {
            // The offsets that were skipped may hold a marker.
            reader.open.clear();
        }
        reader.next_offset = overview.last_offset.saturating_add(1);
        if start.marks.has(Mark::Aborted) {
            let aborted = (partition(start.provenance), batch.producer_id, base_offset);
            self.aborted.insert(aborted);
        } else if is_transactional && !start.marks.has(Mark::Control) {
            let open = reader.open.entry(batch.producer_id).or_default();
            open.push(base_offset);
        }
        is_transactional && start.marks.has(Mark::Control)
    }
}

impl Attempt {
    /// Whether `later`, from the same sender to the same partition, sends these records again;
    /// `None` if it has other records.
    fn is_repeated_by(&self, later: &BatchStart<'_>) -> Option<bool> {
        let (old, new) = (self.overview, later.overview);
        let has_failed = matches!(self.outcome, Some(Outcome::Failed(_)));
        let has_same_times =
            (old.base_timestamp, old.max_timestamp) == (new.base_timestamp, new.max_timestamp);
        match old.batch.zip(new.batch) {
            Some((old_batch, new_batch)) if new_batch.producer_id >= 0 => {
                if old_batch.producer_epoch != new_batch.producer_epoch {
                    // A new epoch renumbers the batches that are in flight.
                    let is_same =
                        has_same_times && old_batch.records_count == new_batch.records_count;
                    return is_same.then_some(self.outcome != Some(Outcome::Acknowledged));
                }
                // A batch that was too large is split. After other failures, newer records may
                // reuse its sequence numbers.
                let distance = new_batch
                    .base_sequence
                    .wrapping_sub(old_batch.base_sequence);
                let overlaps =
                    new_batch.base_sequence >= 0 && distance & i32::MAX < old_batch.records_count;
                overlaps.then_some(!has_failed || new.max_timestamp <= old.max_timestamp)
            }
            // Without sequence numbers, equal batches are distinct unless the first one failed.
            _ if self.crc != later.crc || !has_same_times => None,
            _ if has_failed => Some(self.response_time <= later.provenance.time),
            _ => Some(
                self.outcome == Some(Outcome::Unknown)
                    && self.connection != later.provenance.connection,
            ),
        }
    }
}

fn partition(provenance: &Provenance) -> Partition {
    (provenance.topic.clone(), provenance.partition)
}

impl Visitor for History {
    fn batch(&mut self, start: &BatchStart<'_>) -> bool {
        if start.provenance.direction == Flow::Produced {
            self.add_produced(start);
            return false;
        }
        self.add_read(start)
    }

    /// Ends a transaction at its marker.
    fn record(&mut self, marker: &Record<'_>) -> ControlFlow<()> {
        let key = (partition(marker.provenance), marker.provenance.connection);
        if marker.marks.has(Mark::Control)
            && let Some(reader) = self.readers.get_mut(&key)
            && let Some((producer, end)) = marker.producer.zip(marker.offset)
        {
            let mut batches = reader.open.remove(&producer.id).unwrap_or_default();
            if marker.key.and_then(ControlType::of_key) == Some(ControlType(0)) {
                // A consumer that seeks backwards has also read batches after this marker.
                batches.retain(|&offset| offset < end);
                for offset in batches {
                    self.aborted.insert((key.0.clone(), producer.id, offset));
                }
            }
            if reader.open.is_empty() {
                self.readers.remove(&key);
            }
        }
        ControlFlow::Continue(())
    }
}

impl BatchMarks for History {
    fn add_marks(&self, start: &mut BatchStart<'_>) {
        if let Some(n) = start.provenance.exchange
            && self.retries.contains(&(n, start.at))
        {
            start.marks.add_if(Mark::Retry, true);
        }
        if start.overview.attributes.is_transactional()
            && let Some((batch, offset)) = start.overview.batch.zip(start.base_offset)
        {
            let key = (partition(start.provenance), batch.producer_id, offset);
            let is_aborted = self.aborted.contains(&key);
            start.marks.add_if(Mark::Aborted, is_aborted);
        }
    }
}
