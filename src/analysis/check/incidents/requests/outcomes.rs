//! Reads the result for each topic, partition or other resource from an exchange.

use crate::analysis::check::incidents::traffic::Traffic;
use crate::analysis::history::fields::Fields;
use crate::protocol::explain::Cluster;
use crate::protocol::schema::{ApiKey, error_codes::NONE};
use crate::source::session::Exchange;

/// The topic, partition, group or transactional id that a request addresses.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Target {
    /// The name of a topic, or for other APIs of a group or transactional id; may be empty.
    pub(super) name: String,
    pub(super) partition: Option<i64>,
}

/// The error code and message that a response gives for one topic, partition or other resource.
pub(super) struct Outcome {
    pub(super) target: Target,
    pub(super) code: i16,
    pub(super) message: Option<String>,
}

/// The names of the fields that list topics and partitions in a message.
#[derive(Clone, Copy)]
pub(super) struct Layout {
    topics: &'static str,
    name: &'static str,
    /// The names of the array of partitions and of its index field; `None` if the API has one
    /// result per topic.
    partitions: Option<(&'static str, &'static str)>,
}

impl Layout {
    const fn new(
        topics: &'static str,
        name: &'static str,
        partitions: Option<(&'static str, &'static str)>,
    ) -> Layout {
        Layout { topics, name, partitions }
    }

    /// The layout of a Produce or Fetch request.
    pub(super) fn of_request(exchange: &Exchange) -> Option<Layout> {
        Some(match exchange.api_key() {
            ApiKey::PRODUCE => Layout::new("TopicData", "Name", Some(("PartitionData", "Index"))),
            ApiKey::FETCH => Layout::new("Topics", "Topic", Some(("Partitions", "Partition"))),
            _ => return None,
        })
    }

    /// The layout of a response with a result per topic or partition.
    pub(super) fn of_response(exchange: &Exchange) -> Option<Layout> {
        let partitions = Some(("Partitions", "PartitionIndex"));
        Some(match exchange.api_key() {
            ApiKey::PRODUCE => {
                Layout::new("Responses", "Name", Some(("PartitionResponses", "Index")))
            }
            ApiKey::FETCH | ApiKey::SHARE_FETCH => Layout::new("Responses", "Topic", partitions),
            ApiKey::LIST_OFFSETS => Layout::new("Topics", "Name", partitions),
            ApiKey::METADATA | ApiKey::CREATE_TOPICS | ApiKey::DESCRIBE_TOPIC_PARTITIONS => {
                Layout::new("Topics", "Name", None)
            }
            ApiKey::DELETE_TOPICS => Layout::new("Responses", "Name", None),
            _ => return None,
        })
    }

    /// Lists the topics or partitions in a message, each with its fields.
    pub(super) fn rows<'f>(
        self,
        cluster: &Cluster,
        message: &'f Fields,
    ) -> Vec<(Target, &'f Fields)> {
        let mut rows = Vec::new();
        for topic in message.rows(self.topics) {
            let name = topic.text(self.name).filter(|name| !name.is_empty());
            let name = match (name, topic.id("TopicId")) {
                (Some(name), _) => name.to_owned(),
                (None, Some(id)) => cluster.topic_or_id(id),
                (None, None) => continue,
            };
            let target = |partition| Target { name: name.clone(), partition };
            match self.partitions {
                Some((array, index)) => {
                    rows.extend(topic.rows(array).map(|row| (target(row.int(index)), row)));
                }
                None => rows.push((target(None), topic)),
            }
        }
        rows
    }
}

/// Reads the error code of each topic or partition in a response. Other APIs yield a single result,
/// with the first error code.
pub(super) fn outcomes(
    traffic: &Traffic<'_>,
    cluster: &Cluster,
    exchange: &Exchange,
) -> Vec<Outcome> {
    let response = traffic.response(exchange);
    let message = |fields: &Fields| {
        // The message of a rejected record is more specific than that of its batch.
        let record_message =
            fields.rows("RecordErrors").find_map(|row| row.text("BatchIndexErrorMessage"));
        let message = record_message.or(fields.text("ErrorMessage"));
        message.filter(|text| !text.is_empty()).map(str::to_owned)
    };
    let Some(layout) = Layout::of_response(exchange) else {
        let code = traffic.index.sent_errors(exchange).first().copied().unwrap_or(NONE);
        return vec![Outcome {
            target: Target {
                name: traffic
                    .request(exchange)
                    .and_then(group_or_transactional_id)
                    .unwrap_or_default(),
                partition: None,
            },
            code,
            message: response.as_ref().and_then(message),
        }];
    };
    let Some(response) = response else {
        return Vec::new();
    };
    layout
        .rows(cluster, &response)
        .into_iter()
        .filter_map(|(target, row)| {
            Some(Outcome {
                target,
                code: row.int("ErrorCode")?.try_into().ok()?,
                message: message(row),
            })
        })
        .collect()
}

/// The group or transactional id that a request names.
fn group_or_transactional_id(request: Fields) -> Option<String> {
    let names = ["GroupId", "TransactionalId", "V3AndBelowTransactionalId", "Key"];
    let arrays = ["CoordinatorKeys", "GroupIds", "Groups", "GroupsNames"];
    let name = names
        .iter()
        .find_map(|name| request.text(name))
        .or_else(|| arrays.iter().find_map(|name| request.texts(name).next()))
        .or_else(|| request.rows("Groups").find_map(|row| row.text("GroupId")));
    name.map(str::to_owned)
}
