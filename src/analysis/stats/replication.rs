//! The leader and the replicas of each partition, as Metadata last gave them.

use std::{collections::BTreeMap, sync::Arc};

use super::{By, Key, Row, Stats, Tally, attribution::Attribution};
use crate::analysis::history::topology::{PartitionState, Topology};
use crate::source::session::{Index, Session};

/// The brokers of a partition, by node id.
#[derive(Clone, Debug)]
pub(crate) struct Replication {
    pub(crate) leader: Option<i64>,
    pub(crate) leader_epoch: Option<i64>,
    pub(crate) replicas: Arc<[i64]>,
    pub(crate) in_sync: Arc<[i64]>,
    /// The time of a Metadata response that says so.
    pub(crate) time: i64,
}

/// What is wrong with a partition, the worst last.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum PartitionTrouble {
    UnderReplicated,
    Offline,
}

impl PartitionTrouble {
    pub(crate) fn name(self) -> &'static str {
        match self {
            PartitionTrouble::UnderReplicated => "under-replicated",
            PartitionTrouble::Offline => "offline",
        }
    }
}

impl Replication {
    fn of(state: &PartitionState, until: i64) -> Replication {
        Replication {
            leader: state.has_leader().then_some(state.row.leader),
            leader_epoch: state.row.epoch,
            replicas: Arc::clone(&state.row.replicas),
            in_sync: Arc::clone(&state.row.isr),
            time: if state.last_time <= until { state.last_time } else { state.time },
        }
    }

    pub(crate) fn trouble(&self) -> Option<PartitionTrouble> {
        // A leader is in sync with itself, so an empty list beside one says nothing.
        let lacks_replicas = (1..self.replicas.len()).contains(&self.in_sync.len());
        match self.leader {
            None => Some(PartitionTrouble::Offline),
            Some(_) => lacks_replicas.then_some(PartitionTrouble::UnderReplicated),
        }
    }
}

impl Row {
    pub(crate) fn partition_trouble(&self) -> Option<PartitionTrouble> {
        self.replication.as_ref()?.trouble()
    }
}

impl Stats {
    /// Gives the rows of partitions their brokers at the time `until`, or at the end. A partition in
    /// trouble gets a row even without traffic, if its topic `is_wanted`.
    pub(crate) fn add_replication(
        &mut self,
        session: &Session,
        index: &Index,
        until: Option<i64>,
        is_wanted: impl Fn(&str) -> bool,
    ) {
        let Some(table) = self.tables.iter_mut().find(|table| table.by == By::Partition) else {
            return;
        };
        let mut known = replications(&Topology::of(session, index), until.unwrap_or(i64::MAX));
        for row in &mut table.rows {
            row.replication = known.remove(&row.key).flatten();
        }
        let idle = known.into_iter().map(|(key, replication)| Row {
            attribution: Some(Attribution::default()),
            replication,
            ..Row::new(key, Tally::default())
        });
        let is_listed = |row: &Row| {
            row.partition_trouble().is_some() && row.key.topic().is_some_and(&is_wanted)
        };
        table.rows.extend(idle.filter(is_listed));
    }
}

/// The partitions of the topics that exist at `until`. One that several clusters have is `None`,
/// because its row counts the traffic of all of them.
fn replications(topology: &Topology, until: i64) -> BTreeMap<Key, Option<Replication>> {
    let mut known = BTreeMap::new();
    for (partition, states) in &topology.partitions {
        let topic = &partition.topic;
        // The states have no leader epoch that is lower than an earlier one.
        let state = states.iter().rfind(|state| state.time <= until);
        if let Some(state) = state
            && topology.topic(topic.instance.cluster, &topic.name, until) == *topic
        {
            known
                .entry(Key::Partition((*topic.name).into(), partition.index))
                .and_modify(|ambiguous| *ambiguous = None)
                .or_insert_with(|| Some(Replication::of(state, until)));
        }
    }
    known
}
