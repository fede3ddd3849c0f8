//! Gives access to what each partition's log held, which is how the records between two offsets are counted.

use super::{
    collect::Offsets,
    log::{LogView, PartitionLogs, Sources},
};
use crate::analysis::history::topology::Topology;
use crate::protocol::schema::{ApiKey, Direction};
use crate::source::session::{Exchange, Partition};

impl Offsets<'_> {
    /// The log of a partition as it was at `time`. A consumer whose isolation level is not known also
    /// gets aborted records.
    pub(crate) fn log_at(
        &self,
        partition: Partition,
        time: i64,
        is_read_committed: bool,
    ) -> LogView<'_> {
        let Offsets { session, index, reader, logs: replicas, .. } = self;
        let sources = Sources { session, index, reader, replicas };
        self.partition_logs.at(sources, partition, time, is_read_committed)
    }

    /// Like [`Self::log_at`], at the isolation level of a connection.
    pub(crate) fn log_for(&self, connection: u32, partition: Partition, time: i64) -> LogView<'_> {
        let fetcher = self.fetchers.get(&connection);
        self.log_at(partition, time, fetcher.is_some_and(|fetcher| fetcher.is_read_committed))
    }

    /// Adds what the exchanges other than Produce and Fetch show, once the truncations are known.
    pub(super) fn prepare_logs(
        &mut self,
        topology: &Topology,
        others: impl Iterator<Item = Exchange>,
    ) {
        let mut endings = Vec::new();
        for exchange in others {
            match exchange.api_key() {
                ApiKey::END_TXN | ApiKey::WRITE_TXN_MARKERS | ApiKey::INIT_PRODUCER_ID => {
                    endings.push((topology.cluster_of(&exchange), exchange.n));
                }
                ApiKey::LIST_OFFSETS | ApiKey::DELETE_RECORDS => self.read_log_starts(&exchange),
                _ => {}
            }
        }
        let truncations = self.truncations.iter().map(|it| (it.partition, it.resumed.time));
        self.partition_logs = PartitionLogs::new(self.logs.keys().copied(), truncations, endings);
    }

    fn read_log_starts(&mut self, exchange: &Exchange) {
        let is_deletion = exchange.api_key() == ApiKey::DELETE_RECORDS;
        let rows = self.reader.read(exchange, Direction::Request).rows.iter();
        let wanted = rows.filter(|row| is_deletion || row.asks_for_start);
        let mut wanted = Vec::from_iter(wanted.map(|row| row.partition));
        wanted.sort_unstable();
        if wanted.is_empty() {
            return;
        }
        let Some(response) = exchange.response else { return };
        let broker = (response.source.addr, response.source.port);
        for row in &self.reader.read(exchange, Direction::Response).rows {
            if let Some(offset) = row.listed_offset
                && !row.has_error()
                && wanted.binary_search(&row.partition).is_ok()
            {
                let sightings =
                    &mut self.logs.entry((broker, row.partition)).or_default().sightings;
                if is_deletion {
                    sightings.add_deletion(exchange.time(), offset);
                }
                sightings.add_start(response.time, Some(offset));
            }
        }
    }
}

/// For the tests: the fewest and the most records in the first partition of `topic`. Each question has a
/// time, whether the consumer is `read_committed`, and some offsets.
#[cfg(feature = "internals")]
pub fn record_bounds(
    session: &crate::source::session::Session,
    topic: &str,
    questions: &[(i64, bool, std::ops::Range<i64>)],
) -> Vec<(i64, i64)> {
    let index = session.index();
    let topology = Topology::of(session, &index);
    let offsets = Offsets::collect(session, &index, &topology, &|_| true, super::Detail::Findings);
    let partition = offsets.reader.partition(Some(topic), 0).unwrap_or_default();
    let counts = questions.iter().map(|(time, is_read_committed, range)| {
        offsets.log_at(partition, *time, *is_read_committed).count(range.clone())
    });
    counts.map(|count| (count.least, count.most)).collect()
}
