//! The leader and the replicas of a partition.

use std::sync::Arc;

/// The brokers of a partition, by node id.
#[derive(Clone, Debug)]
pub(crate) struct Replication {
    pub(crate) leader: Option<i64>,
    pub(crate) leader_epoch: Option<i64>,
    pub(crate) replicas: Arc<[i64]>,
    pub(crate) in_sync: Arc<[i64]>,
    /// The time of the last Metadata response that says so.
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
    pub(crate) fn trouble(&self) -> Option<PartitionTrouble> {
        // A leader is in sync with itself, so an empty list beside one says nothing.
        let lacks_replicas = (1..self.replicas.len()).contains(&self.in_sync.len());
        match self.leader {
            None => Some(PartitionTrouble::Offline),
            Some(_) => lacks_replicas.then_some(PartitionTrouble::UnderReplicated),
        }
    }
}
