//! What peers declared about their own limits: the timeouts of transactions and the settings of
//! topics. The limits of a connection are in `endings`.

use std::sync::Arc;

use foldhash::HashMap;

use super::{
    History,
    fields::{Fields, fields},
    topology::AdminOperation,
    usable::usable_exchange,
};
use crate::protocol::schema::{ApiKey, Direction};
use crate::source::session::Exchange;

/// The `ResourceType` of a topic.
const TOPIC_RESOURCE: i64 = 2;

/// The settings that limit what a topic accepts.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(crate) enum TopicLimit {
    MaxMessageBytes,
    MinInsyncReplicas,
}

/// The value of a transaction timeout or topic setting, as stated in exchange `n`.
#[derive(Clone, Copy)]
pub(crate) struct Declared {
    pub(crate) n: u32,
    pub(crate) time: i64,
    /// `None` if the setting was changed to a value that the capture does not show.
    pub(crate) value: Option<i64>,
}

/// The transaction timeouts and topic settings that a capture shows, each list in time order.
#[derive(Default)]
pub(crate) struct Declarations {
    /// `TransactionTimeoutMs` in InitProducerId, by cluster and transactional id.
    pub(crate) transaction_timeouts: HashMap<(usize, Box<str>), Vec<Declared>>,
    /// The values of `max.message.bytes` and `min.insync.replicas`, by cluster and topic name.
    topic_limits: HashMap<(usize, Arc<str>, TopicLimit), Vec<Declared>>,
}

impl TopicLimit {
    const ALL: [TopicLimit; 2] = [Self::MaxMessageBytes, Self::MinInsyncReplicas];

    pub(crate) fn name(self) -> &'static str {
        match self {
            TopicLimit::MaxMessageBytes => "max.message.bytes",
            TopicLimit::MinInsyncReplicas => "min.insync.replicas",
        }
    }
}

impl Declarations {
    pub(super) fn of(history: &History<'_>) -> Declarations {
        let mut declarations = Declarations::default();
        for exchange in history.index.exchanges() {
            let (direction, array, name) = match exchange.api_key() {
                ApiKey::INIT_PRODUCER_ID => (Direction::Request, "", "TransactionalId"),
                ApiKey::DESCRIBE_CONFIGS => (Direction::Response, "Results", "ResourceName"),
                ApiKey::CREATE_TOPICS => (Direction::Response, "Topics", "Name"),
                _ => continue,
            };
            let usable = usable_exchange(history.session, &exchange);
            let Some(body) = usable.and_then(|usable| fields(history.session, &usable, direction))
            else {
                continue;
            };
            let cluster = history.topology.cluster_of(&exchange);
            if let Some((id, ms)) = body.text(name).zip(body.int("TransactionTimeoutMs")) {
                declarations
                    .transaction_timeouts
                    .entry((cluster, id.into()))
                    .or_default()
                    .push(Declared::new(&exchange, ms));
            }
            for row in body.rows(array) {
                if let Some(topic) = row.text(name) {
                    declarations.add_topic(&exchange, cluster, topic, row);
                }
            }
        }
        for action in &history.topology.actions {
            let is_changed = |limit: &TopicLimit| match &action.operation {
                AdminOperation::AlterTopic(names) => names.iter().any(|name| name == limit.name()),
                operation => *operation == AdminOperation::DeleteTopic,
            };
            for limit in TopicLimit::ALL.into_iter().filter(is_changed) {
                let key = (action.cluster, Arc::clone(&action.name), limit);
                let values = declarations.topic_limits.entry(key).or_default();
                values.push(Declared { n: action.n, time: action.time, value: None });
            }
        }
        let lists = declarations.topic_limits.values_mut();
        for values in lists.chain(declarations.transaction_timeouts.values_mut()) {
            values.sort_by_key(|declared| declared.time);
        }
        declarations
    }

    /// The timeout of a transactional id at `time`, in milliseconds.
    pub(crate) fn transaction_timeout(&self, cluster: usize, id: &str, time: i64) -> Option<i64> {
        value_at(self.transaction_timeouts.get(&(cluster, id.into()))?, time).filter(|&ms| ms > 0)
    }

    /// A topic's `max.message.bytes` or `min.insync.replicas` at `time`.
    pub(crate) fn topic_limit(
        &self,
        cluster: usize,
        topic: &str,
        limit: TopicLimit,
        time: i64,
    ) -> Option<i64> {
        value_at(self.topic_limits.get(&(cluster, topic.into(), limit))?, time)
    }

    fn add_topic(&mut self, exchange: &Exchange, cluster: usize, topic: &str, row: &Fields) {
        if row.int("ResourceType").unwrap_or(TOPIC_RESOURCE) != TOPIC_RESOURCE {
            return;
        }
        for config in row.rows("Configs") {
            let is_named = |limit: &TopicLimit| config.text("Name") == Some(limit.name());
            if let Some(limit) = TopicLimit::ALL.into_iter().find(is_named)
                && let Some(value) = config.text("Value").and_then(|text| text.parse().ok())
            {
                self.topic_limits
                    .entry((cluster, topic.into(), limit))
                    .or_default()
                    .push(Declared::new(exchange, value));
            }
        }
    }
}

impl Declared {
    fn new(exchange: &Exchange, value: i64) -> Declared {
        Declared { n: exchange.n, time: exchange.time(), value: Some(value) }
    }
}

/// The value of a setting at `time`. Settings seldom change, so the first value also holds for
/// earlier times: with values stated at 10 s and 20 s, the first applies at both 5 s and 15 s.
fn value_at(values: &[Declared], time: i64) -> Option<i64> {
    let n_earlier = values.partition_point(|declared| declared.time <= time);
    values.get(n_earlier.saturating_sub(1))?.value
}
