//! What a group reads apart from a partition that seems unread.

use foldhash::{HashMap, HashSet};

use crate::analysis::history::{
    FetchAttribution, PartitionOwners,
    offsets::{ClientKey, Offsets},
};
use crate::source::session::Partition;

/// The fetches and commits of one group in its cluster.
#[derive(Default)]
pub(super) struct Activity<'a> {
    pub(super) fetched_topics: HashSet<usize>,
    pub(super) committed_topics: HashSet<usize>,
    /// By partition index, when the group last received records of a topic known only by its id.
    unnamed_deliveries: HashMap<i32, i64>,
    /// By topic, when the group last received records.
    topic_deliveries: HashMap<usize, i64>,
    /// When each client last received records.
    client_deliveries: HashMap<ClientKey<'a>, i64>,
}

impl<'a> Activity<'a> {
    pub(super) fn of(
        offsets: &Offsets<'a>,
        attribution: &FetchAttribution<'_>,
        owners: &PartitionOwners<'_>,
    ) -> Activity<'a> {
        let group = &*owners.group().id;
        let mut activity = Activity::default();
        for (&partition, _) in offsets.committed.get(group).into_iter().flatten() {
            if owners.is_in_cluster(offsets, partition) {
                activity.committed_topics.insert(partition.topic);
            }
        }
        for (&partition, starts) in attribution.fetches.get(group).into_iter().flatten() {
            if owners.is_in_cluster(offsets, partition) {
                activity.fetched_topics.insert(partition.topic);
                for &(_, connection) in starts {
                    activity.add_last_delivery(offsets, connection, partition);
                }
            }
        }
        activity
    }

    /// Whether the group may have received `partition` after `time`, under a topic id whose name the
    /// capture does not show.
    pub(super) fn may_read_by_id(&self, partition: Partition, time: i64) -> bool {
        !self.fetched_topics.contains(&partition.topic)
            && self.unnamed_deliveries.get(&partition.index) > Some(&time)
    }

    /// Whether `client` went on receiving records after `time`, while no member received `topic`.
    pub(super) fn reads_only_other_topics(
        &self,
        client: ClientKey<'a>,
        topic: usize,
        time: i64,
    ) -> bool {
        self.client_deliveries.get(&client) > Some(&time)
            && self.topic_deliveries.get(&topic) <= Some(&time)
    }

    fn add_last_delivery(&mut self, offsets: &Offsets<'a>, connection: u32, partition: Partition) {
        let Some(reading) = offsets.readings.get(&(connection, partition)) else { return };
        let delivered = reading.deliveries.last().map(|delivery| delivery.end.time);
        if offsets.reader.is_unnamed(partition.topic) {
            // A rising fetch offset shows a delivery whose response was cut short.
            let run = reading.fetch_runs.0.last().filter(|it| it.position.offset > it.start.offset);
            let last = self.unnamed_deliveries.entry(partition.index).or_default();
            *last = delivered.max(run.map(|run| run.position.time)).unwrap_or(0).max(*last);
        }
        let Some((time, fetcher)) = delivered.zip(offsets.fetchers.get(&connection)) else {
            return;
        };
        let raise = |last: &mut i64| *last = time.max(*last);
        raise(self.topic_deliveries.entry(partition.topic).or_default());
        raise(self.client_deliveries.entry(fetcher.client).or_default());
    }
}
