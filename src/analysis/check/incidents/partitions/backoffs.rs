//! Finds for how long the records of a retry topic are meant to wait before they are processed.

use std::cell::OnceCell;

use foldhash::{HashMap, HashSet};

use crate::analysis::history::{
    History,
    offsets::{Offsets, partition_of, visit_records},
};
use crate::protocol::event::MILLISECOND;
use crate::source::record_scan::Record;

/// The header in which Spring Kafka's non-blocking retries state when a record is due: milliseconds
/// since 1970, as a big-endian integer of minimal length. The last such header counts.
const DUE_HEADER: &[u8] = b"retry_topic-backoff-timestamp";

/// The backoff of each topic. One exchange is decoded for a topic, when it is first asked for.
pub(super) struct Backoffs<'h, 'a> {
    history: &'h History<'a>,
    examples: OnceCell<HashMap<usize, u32>>,
    decoded: HashSet<u32>,
    by_topic: HashMap<usize, i64>,
}

impl<'h, 'a> Backoffs<'h, 'a> {
    pub(super) fn new(history: &'h History<'a>) -> Self {
        Backoffs {
            history,
            examples: OnceCell::new(),
            decoded: HashSet::default(),
            by_topic: HashMap::default(),
        }
    }

    /// The backoff in nanoseconds; 0 if the topic's records state none.
    pub(super) fn of(&mut self, topic: usize) -> i64 {
        let history = self.history;
        let offsets = history.offsets();
        if let Some(&n) = self.examples.get_or_init(|| examples(offsets)).get(&topic)
            && self.decoded.insert(n)
        {
            visit_records(history.session, history.index, n, |record| {
                if let Some(backoff) = backoff(record)
                    && let Some(partition) = partition_of(&offsets.reader, record)
                {
                    let longest = self.by_topic.entry(partition.topic).or_default();
                    *longest = backoff.max(*longest);
                }
            });
        }
        self.by_topic.get(&topic).copied().unwrap_or(0)
    }
}

/// The number of the last exchange that carries records of each topic.
fn examples(offsets: &Offsets<'_>) -> HashMap<usize, u32> {
    let produced = offsets
        .logs
        .iter()
        .filter_map(|((_, partition), log)| Some((partition.topic, log.appends.last()?.n)));
    let fetched = offsets.readings.iter().filter_map(|((_, partition), reading)| {
        let delivery =
            reading.deliveries.iter().rfind(|delivery| delivery.last_record.is_some())?;
        Some((partition.topic, delivery.end.n))
    });
    let mut examples = HashMap::default();
    for (topic, n) in produced.chain(fetched) {
        let last = examples.entry(topic).or_insert(n);
        *last = n.max(*last);
    }
    examples
}

/// The time from a record's timestamp until it is due. The capture's clock plays no part.
fn backoff(record: &Record<'_>) -> Option<i64> {
    let (_, value) = record.headers.iter().rfind(|&(key, _)| key == DUE_HEADER)?;
    let due = value?
        .iter()
        .try_fold(0_i64, |due, &byte| due.checked_mul(256)?.checked_add(byte.into()))?;
    Some(due.saturating_sub(record.timestamp?).saturating_mul(MILLISECOND))
}
