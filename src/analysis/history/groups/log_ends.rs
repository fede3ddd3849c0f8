//! The offset up to which consumers could read each partition, over time.

use std::cell::OnceCell;

use foldhash::HashMap;

use crate::analysis::history::offsets::{Log, Offsets, Timeline};
use crate::source::session::Partition;

/// The end of each partition's log over time, computed on first use for either isolation level.
pub(crate) struct LogEnds<'o>(HashMap<Partition, PartitionEnds<'o>>);

#[derive(Default)]
struct PartitionEnds<'o> {
    replicas: Vec<&'o Log>,
    read_committed: OnceCell<Timeline>,
    read_uncommitted: OnceCell<Timeline>,
}

impl<'o> LogEnds<'o> {
    pub(crate) fn of(offsets: &'o Offsets<'_>) -> LogEnds<'o> {
        let mut ends = LogEnds(HashMap::default());
        for ((_, partition), log) in &offsets.logs {
            ends.0.entry(*partition).or_default().replicas.push(log);
        }
        ends
    }

    pub(crate) fn timeline(
        &self,
        partition: Partition,
        is_read_committed: bool,
    ) -> Option<&Timeline> {
        let ends = self.0.get(&partition)?;
        let timeline =
            if is_read_committed { &ends.read_committed } else { &ends.read_uncommitted };
        Some(timeline.get_or_init(|| Timeline::of(&ends.replicas, is_read_committed)))
    }
}
