//! Reads the administrative requests that changed a topic or a broker.

use std::sync::Arc;

use foldhash::HashMap;

use crate::analysis::history::{
    fields::{Fields, fields, fields_except},
    usable::usable_exchange,
};
use crate::protocol::schema::{ApiKey, Direction};
use crate::source::session::{Exchange, Index, Session, TopicInstances};

/// The `ResourceType` of a topic's configuration, and that of a broker's.
const TOPIC_RESOURCE: i64 = 2;
const BROKER_RESOURCE: i64 = 4;

/// An administrative operation that a cluster accepted.
pub(crate) struct AdminAction {
    pub(crate) n: u32,
    /// The time of the request.
    pub(crate) time: i64,
    pub(crate) cluster: usize,
    /// The name of the topic, or the id of the broker.
    pub(crate) name: Arc<str>,
    pub(crate) operation: AdminOperation,
    /// The path of the operation's result in the response, such as `Topics[0]`.
    pub(crate) field: String,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum AdminOperation {
    CreateTopic,
    DeleteTopic,
    DeleteRecords,
    /// A change of a topic's configuration, with the names of the settings. The values are omitted
    /// because they may be secret.
    AlterTopic(Vec<String>),
    AlterBroker(Vec<String>),
}

/// The successful administrative operations of a capture, in time order.
pub(super) fn actions(
    session: &Session,
    index: &Index,
    instances: &TopicInstances,
) -> Vec<AdminAction> {
    let mut actions = Vec::new();
    for exchange in index.exchanges() {
        let array = match exchange.api_key() {
            ApiKey::CREATE_TOPICS | ApiKey::DELETE_RECORDS => "Topics",
            ApiKey::DELETE_TOPICS | ApiKey::ALTER_CONFIGS | ApiKey::INCREMENTAL_ALTER_CONFIGS => {
                "Responses"
            }
            _ => continue,
        };
        let Some((request, response)) = decode(session, &exchange) else {
            continue;
        };
        let time = exchange.time();
        let resources: HashMap<_, _> =
            request.rows("Resources").map(|row| (resource_key(row), row)).collect();
        for (row_idx, result) in response.rows(array).enumerate() {
            let name = result.text("Name").or(result.text("ResourceName"));
            let resource = resources.get(&resource_key(result)).copied();
            if result.errors().is_empty()
                && let Some(name) = name
                && let Some(operation) = operation(exchange.api_key(), resource, result)
            {
                actions.push(AdminAction {
                    n: exchange.n,
                    time,
                    cluster: instances.cluster_of(exchange.server(), time),
                    name: name.into(),
                    operation,
                    field: format!("{array}[{row_idx}]"),
                });
            }
        }
    }
    actions.sort_by_key(|action| action.time);
    actions
}

/// Decodes an administrative request and its response; `None` for a dry run (`ValidateOnly`).
fn decode(session: &Session, exchange: &Exchange) -> Option<(Fields, Fields)> {
    let usable = usable_exchange(session, exchange)?;
    let request = fields(session, &usable, Direction::Request)?;
    // Skip `Configs`, in which a CreateTopics response lists every setting of the topic.
    let response = fields_except(session, &usable, Direction::Response, Some("Configs"))?;
    (!is_dry_run(&request)).then_some((request, response))
}

pub(crate) fn is_dry_run(request: &Fields) -> bool {
    request.flag("ValidateOnly").or(request.flag("validateOnly")) == Some(true)
}

fn resource_key(row: &Fields) -> (Option<i64>, Option<&str>) {
    (row.int("ResourceType"), row.text("ResourceName"))
}

/// The operation that one result of a response confirms. For a change of configuration, `resource`
/// is the matching entry of the request.
fn operation(api: ApiKey, resource: Option<&Fields>, result: &Fields) -> Option<AdminOperation> {
    let settings = || {
        let configs = resource.into_iter().flat_map(|row| row.rows("Configs"));
        configs.filter_map(|row| Some(row.text("Name")?.to_owned())).collect()
    };
    Some(match (api, result.int("ResourceType")) {
        (ApiKey::CREATE_TOPICS, _) => AdminOperation::CreateTopic,
        (ApiKey::DELETE_TOPICS, _) => AdminOperation::DeleteTopic,
        (ApiKey::DELETE_RECORDS, _) => AdminOperation::DeleteRecords,
        (_, Some(TOPIC_RESOURCE)) => AdminOperation::AlterTopic(settings()),
        (_, Some(BROKER_RESOURCE)) => AdminOperation::AlterBroker(settings()),
        _ => return None,
    })
}
