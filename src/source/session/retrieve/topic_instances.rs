//! Tells apart the topics that share a name: those of different clusters, and those before and after
//! a deletion.

use std::sync::Arc;

use foldhash::HashMap;
use uuid::Uuid;

use crate::source::session::Endpoint;

/// One of the topics with a certain name.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct TopicInstance {
    /// The number of its cluster within the capture.
    pub(crate) cluster: usize,
    /// How many topics with this name the capture shows before it.
    pub(crate) generation: usize,
}

/// What is needed to find the topic that a message means. The default knows one cluster.
#[derive(Debug, Default)]
pub(crate) struct TopicInstances {
    /// From when each server belonged to which cluster, in time order.
    pub(crate) servers: HashMap<Endpoint, Vec<(i64, usize)>>,
    /// The cluster of all other servers.
    pub(crate) other_cluster: usize,
    /// By cluster and name, when each generation after the first began.
    pub(crate) generations: HashMap<(usize, Arc<str>), Vec<i64>>,
    /// By cluster and id. A cluster that was cloned from another has the same topic ids.
    pub(crate) by_id: HashMap<(usize, Uuid), TopicInstance>,
}

impl TopicInstances {
    /// Whether every name stands for one topic.
    pub(crate) fn is_trivial(&self) -> bool {
        self.other_cluster == 0 && self.generations.is_empty()
    }

    pub(crate) fn cluster_of(&self, server: Endpoint, time: i64) -> usize {
        let periods = self.servers.get(&server).map_or(&[][..], Vec::as_slice);
        let n_begun = periods.partition_point(|&(since, _)| since <= time);
        let period = periods.get(n_begun.saturating_sub(1));
        period.map_or(self.other_cluster, |&(_, cluster)| cluster)
    }

    /// The topic that had `name` in a cluster at `time`.
    pub(crate) fn named(&self, cluster: usize, name: &str, time: i64) -> TopicInstance {
        let starts = self.generations.get(&(cluster, name.into()));
        let generation = starts.map_or(0, |starts| starts.partition_point(|&at| at <= time));
        TopicInstance { cluster, generation }
    }
}
