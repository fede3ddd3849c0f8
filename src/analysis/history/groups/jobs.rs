//! Recognises members that leave because their work is done, as a scheduled job does.

use std::collections::HashMap;

use crate::analysis::history::fields::{Fields, fields};
use crate::protocol::explain::Cluster;
use crate::protocol::schema::Direction;
use crate::source::session::{Exchange, Session};

/// A topic and a partition.
type Partition = (String, i64);

/// The high watermarks that the last member to leave each group had seen, by group index.
#[derive(Default)]
pub(super) struct Jobs(HashMap<usize, HashMap<Partition, i64>>);

impl Jobs {
    /// Whether a member that leaves has read to the end and committed. `fetches` are its first ones
    /// with records; `None` if none of its fetches was captured.
    ///
    /// A job may fix its end before it fetches, so the end is the one that its predecessor saw.
    pub(super) fn has_finished(
        &mut self,
        session: &Session,
        group: usize,
        commit: Option<Exchange>,
        fetches: Option<Vec<Exchange>>,
    ) -> bool {
        let cluster = session.cluster();
        let had_nothing_to_read = fetches.as_ref().is_some_and(Vec::is_empty);
        let responses = fetches
            .iter()
            .flatten()
            .filter_map(|fetch| fields(session, fetch, Direction::Response));
        let ends = responses.flat_map(|it| offsets(&cluster, &it, "Responses", "HighWatermark"));
        let earlier_ends = self.0.insert(group, ends.collect()).unwrap_or_default();
        let Some(commit) = commit.and_then(|it| fields(session, &it, Direction::Request)) else {
            return had_nothing_to_read;
        };
        // The last offset can be a transaction marker, which no application commits.
        let committed = offsets(&cluster, &commit, "Topics", "CommittedOffset");
        committed.iter().all(|(partition, offset)| {
            earlier_ends.get(partition).is_none_or(|end| *offset >= end.saturating_sub(1))
        })
    }
}

/// The field `name` of each partition in the array `topics`.
fn offsets(cluster: &Cluster, message: &Fields, topics: &str, name: &str) -> Vec<(Partition, i64)> {
    let mut offsets = Vec::new();
    for row in message.rows(topics) {
        let topic = match row.text("Topic").or(row.text("Name")) {
            Some(topic) => topic.to_owned(),
            None => cluster.topic_or_id(row.id("TopicId").unwrap_or_default()),
        };
        offsets.extend(
            row.rows("Partitions").filter_map(|row| {
                Some(((topic.clone(), row.int("PartitionIndex")?), row.int(name)?))
            }),
        );
    }
    offsets
}
