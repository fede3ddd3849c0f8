//! Counts the records that a consumer read, and that were written, between two samples of its lag.

use std::collections::BTreeMap;

use super::lag_trend::LagTrend;
use crate::analysis::history::{
    History,
    offsets::{Consumer, Ends, RecordCount, Sample},
};
use crate::source::session::Partition;

#[derive(Default)]
pub(super) struct Flow {
    pub(super) read: RecordCount,
    pub(super) written: RecordCount,
    /// Whether some of the offsets hold no record, so that the lag is no number of records.
    pub(super) has_other_offsets: bool,
}

impl Flow {
    /// `samples` are of the growth of `trend`, which is that of `partitions`.
    pub(super) fn between(
        history: &History<'_>,
        ends: &mut Ends<'_, '_>,
        consumer: &Consumer<'_>,
        (partitions, trend): &(Vec<Partition>, LagTrend),
        samples: [Sample; 2],
    ) -> Flow {
        let offsets = history.offsets();
        let [before, after] = samples.map(|sample| {
            let mut parts = BTreeMap::new();
            if let Some((starts, group)) = trend.summed.as_ref().zip(consumer.group()) {
                let commits = starts.keys().map(|&at| (at, offsets.commits(group, at))).collect();
                ends.total(&commits, starts, sample.at, |at, part| _ = parts.insert(at, part));
            } else {
                parts.extend(partitions.first().map(|&only| (only, sample)));
            }
            parts
        });
        let mut flow = Flow::default();
        for (partition, last) in after {
            // A partition that was added meanwhile counts from its first fetch offset.
            let first = before.get(&partition).copied().or_else(|| {
                let &(_, connection) = trend.summed.as_ref()?.get(&partition)?.first()?;
                let at = *offsets.fetched.get(&(connection, partition))?.first()?;
                Some(Sample { at, lag: 0, delay: 0 })
            });
            let Some(first) = first else { continue };
            let time = first.at.time;
            let log = match consumer.group() {
                Some(group) => history.fetch_attribution().log_for(offsets, group, partition, time),
                None => {
                    let fetch = history.index.exchange(first.at.n as usize);
                    offsets.log_for(fetch.map_or(0, |it| it.connection), partition, time)
                }
            };
            let ranges = [first.at.offset..last.at.offset, first.log_end()..last.log_end()];
            let [read, written] = ranges.map(|offsets| {
                let count = log.count(offsets.clone());
                flow.has_other_offsets |= count.most < offsets.end.saturating_sub(offsets.start);
                count
            });
            flow.read = flow.read + read;
            flow.written = flow.written + written;
        }
        flow
    }
}
