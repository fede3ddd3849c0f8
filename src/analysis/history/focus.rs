//! What a filter names, apart from the exchanges that it selects.

use super::periods::Period;
use crate::source::session::Index;

/// The time, topics and partitions to which a filter is confined. One exchange can be about thousands
/// of topics, and a failed connection has no exchange at all.
#[derive(Debug, Default)]
pub(crate) struct Focus {
    pub(crate) window: Option<Period>,
    /// Each is a topic, or one of its partitions.
    pub(crate) names: Vec<(String, Option<i32>)>,
    /// Whether the filter has no other condition.
    pub(crate) is_whole_filter: bool,
}

impl Focus {
    /// Whether it names this partition or, without one, any of the topic.
    pub(crate) fn has(&self, index: &Index, topic: &str, partition: Option<i32>) -> bool {
        let topic = index.inferred_name(topic).unwrap_or(topic);
        self.names.iter().any(|(name, named)| {
            index.inferred_name(name).unwrap_or(name) == topic
                && named.zip(partition).is_none_or(|(a, b)| a == b)
        })
    }
}
