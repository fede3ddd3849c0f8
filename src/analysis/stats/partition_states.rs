//! Gives the rows of partitions their leaders and replicas, as Metadata last had them.

use std::{collections::BTreeMap, sync::Arc};

use foldhash::HashSet;

use super::{By, Key, Replication, Row, Stats, Tally, attribution::Attribution};
use crate::analysis::history::{ExchangeFilter, topology::Topology};
use crate::source::session::{Index, Session};

impl Stats {
    /// Gives the rows of partitions their brokers at the time `until`, or at the end. A partition in
    /// trouble gets a row even without traffic, if its topic `is_wanted`.
    pub(crate) fn add_replication(
        &mut self,
        session: &Session,
        index: &Index,
        keep: ExchangeFilter<'_>,
        until: Option<i64>,
        is_wanted: impl Fn(&str) -> bool,
    ) {
        let Some(table) = self.tables.iter_mut().find(|table| table.by == By::Partition) else {
            return;
        };
        let topology = Topology::of(session, index);
        let selected = index.exchanges().filter(|exchange| keep(exchange));
        let clusters = HashSet::from_iter(selected.map(|exchange| topology.cluster_of(&exchange)));
        let mut known = BTreeMap::new();
        for cluster in clusters {
            for (key, own) in replications(&topology, cluster, until.unwrap_or(i64::MAX)) {
                // The row of a partition that several clusters have counts the traffic of all.
                known.entry(key).and_modify(|shared| *shared = None).or_insert(Some(own));
            }
        }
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

/// The partitions of the topics that a cluster has at `until`. The responses are read from the last to
/// the first, and a topic only as far back as one that denies it.
fn replications(topology: &Topology, cluster: usize, until: i64) -> BTreeMap<Key, Replication> {
    let mut known: BTreeMap<Key, Replication> = BTreeMap::new();
    let (mut bodies, mut denied) = (HashSet::default(), HashSet::default());
    let snapshots = topology.snapshots.iter().rev();
    let snapshots = snapshots.filter(|it| it.time <= until && it.cluster() == cluster);
    for snapshot in snapshots.filter(|snapshot| bodies.insert(snapshot.body_id())) {
        for topic in snapshot.topics() {
            if topic.is_unknown {
                denied.insert(&topic.name);
            }
            let current = topology.topic(cluster, &topic.name, until);
            if denied.contains(&topic.name) || snapshot.topic(topic, &topology.instances) != current
            {
                continue;
            }
            for row in &topic.partitions {
                let key = Key::Partition((*topic.name).into(), row.index);
                // A broker that lags behind answers with an earlier epoch.
                let outdates = |later: &Replication| {
                    later.leader_epoch.is_some() && row.epoch > later.leader_epoch
                };
                if known.get(&key).is_none_or(outdates) {
                    let replication = Replication {
                        leader: (row.leader >= 0).then_some(row.leader),
                        leader_epoch: row.epoch,
                        replicas: Arc::clone(&row.replicas),
                        in_sync: Arc::clone(&row.isr),
                        time: snapshot.time,
                    };
                    known.insert(key, replication);
                }
            }
        }
    }
    known
}
