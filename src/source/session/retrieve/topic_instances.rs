//! Tells apart the topics that share a name: those of different clusters, and those before and after
//! a deletion.

use std::{net::IpAddr, sync::Arc};

use foldhash::HashMap;
use uuid::Uuid;

use crate::source::session::{Endpoint, Exchange, NameId};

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
    /// Stands for the cluster of a server that none of several clusters lists.
    pub(crate) const UNKNOWN_CLUSTER: usize = usize::MAX;

    /// Whether every name stands for one topic.
    pub(crate) fn is_trivial(&self) -> bool {
        self.other_cluster == 0 && self.generations.is_empty()
    }

    /// Records that a Metadata response of a cluster came from `server`, or listed it, at `time`.
    pub(crate) fn add_server(&mut self, server: Endpoint, time: i64, cluster: usize) {
        let periods = self.servers.entry(server).or_default();
        if periods.last().is_none_or(|&(since, previous)| previous != cluster && since <= time) {
            periods.push((time, cluster));
        }
        if cluster > 0 {
            self.other_cluster = TopicInstances::UNKNOWN_CLUSTER;
        }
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

/// The cluster from which each client gets its Metadata, by client address and client id.
///
/// Metadata does not give the address of a broker that advertises a host name. A producer's requests
/// to such a broker must still be matched with its requests to the rest of the cluster.
#[derive(Debug, Default)]
pub(crate) struct ClientClusters(HashMap<(IpAddr, Option<NameId>), usize>);

impl ClientClusters {
    pub(crate) fn len(&self) -> usize {
        self.0.len()
    }

    /// Records that a cluster answered a Metadata request. A client of several clusters has none.
    pub(crate) fn add(&mut self, metadata: &Exchange, cluster: usize) {
        if let Some(request) = metadata.request {
            let known = self.0.entry((request.source.addr, metadata.client_id)).or_insert(cluster);
            if *known != cluster {
                *known = TopicInstances::UNKNOWN_CLUSTER;
            }
        }
    }

    /// The cluster of an exchange's server or, if that is unknown, of its client.
    pub(crate) fn cluster_of(&self, instances: &TopicInstances, exchange: &Exchange) -> usize {
        if instances.is_trivial() {
            return 0;
        }
        match instances.cluster_of(exchange.server(), exchange.time()) {
            TopicInstances::UNKNOWN_CLUSTER => exchange
                .request
                .and_then(|request| self.0.get(&(request.source.addr, exchange.client_id)).copied())
                .unwrap_or(TopicInstances::UNKNOWN_CLUSTER),
            cluster => cluster,
        }
    }
}
