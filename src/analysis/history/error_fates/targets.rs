//! Reads what a response refused and what it served.

use std::{collections::BTreeSet, sync::Arc};

use crate::analysis::history::{ErrorClass, History, fields::fields};
use crate::protocol::schema::{ApiKey, ApiProperty, Direction, error_codes::*};
use crate::source::session::{Entity, Exchange, PartitionReader, Session};

/// How a broker's message starts if its NOT_ENOUGH_REPLICAS stands for an error of the transaction's
/// coordinator (KIP-890).
const UNVERIFIED: &str = "Unable to verify the partition";

/// A partition, a topic or, without either, a request as a whole.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Target {
    pub(crate) topic: Option<Arc<str>>,
    pub(crate) partition: Option<i32>,
}

/// On whose behalf a request is sent. One client can act for several groups or transactional ids.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Owner {
    pub(crate) group: Option<String>,
    pub(crate) transactional_id: Option<String>,
}

impl Owner {
    /// There is at least one. A batched request has several.
    pub(crate) fn all_of(session: &Session, exchange: &Exchange) -> Vec<Owner> {
        let [groups, ids] =
            [Entity::Group, Entity::TransactionalId].map(|it| session.entity_ids(exchange, it));
        let owners = (0..groups.len().max(ids.len()).max(1)).map(|idx| Owner {
            group: groups.get(idx).cloned(),
            transactional_id: ids.get(idx).cloned(),
        });
        owners.collect()
    }
}

/// The code of each target of a response, which is [`NONE`] if it was served.
pub(super) fn results(
    history: &History<'_>,
    reader: &mut PartitionReader<'_>,
    exchange: &Exchange,
) -> Vec<(Target, i16)> {
    reader.read(exchange, Direction::Response);
    let mut results = Vec::from_iter(reader.body.rows.iter().filter_map(|row| {
        let topic = reader.topic_name(row.partition).cloned();
        Some((Target { topic, partition: Some(row.partition.index) }, row.error?))
    }));
    results.extend(topic_results(history.session, exchange).unwrap_or_default());
    // A coordinator repeats its verdict on a member for each partition, which may then be reassigned.
    let api = exchange.api_key();
    if api.is(ApiProperty::Commit) {
        results.retain(|&(_, code)| {
            let class = ErrorClass::of(api, code);
            !class.is_about_cluster()
                && !matches!(class, ErrorClass::Step | ErrorClass::Recoverable)
        });
    }
    let placed = BTreeSet::from_iter(results.iter().map(|&(_, code)| code));
    let codes = history.index.sent_errors(exchange).iter().copied();
    let unplaced = codes.filter(|code| !placed.contains(code));
    // The topics of an assignment or a fetch session need not be those of the next.
    let is_about_topics = results.is_empty()
        && exchange.api_key() != ApiKey::FETCH
        && !Entity::Group.may_be_in(exchange);
    for code in unplaced.chain(exchange.is_accepted().then_some(NONE)) {
        results.push((Target::default(), code));
        if is_about_topics || code == NONE {
            let topics = history.index.used_topics(exchange);
            results.extend(
                topics.map(|it| (Target { topic: Some(it.into()), partition: None }, code)),
            );
        }
    }
    // The broker has already written that batch.
    for (_, code) in results.iter_mut().filter(|(_, code)| *code == DUPLICATE_SEQUENCE_NUMBER) {
        *code = NONE;
    }
    results
}

/// The codes of an API that has one for each topic, unless the index already says that all are served.
fn topic_results(session: &Session, exchange: &Exchange) -> Option<Vec<(Target, i16)>> {
    let array = match exchange.api_key() {
        ApiKey::METADATA | ApiKey::CREATE_TOPICS | ApiKey::DESCRIBE_TOPIC_PARTITIONS => "Topics",
        ApiKey::DELETE_TOPICS => "Responses",
        _ => return None,
    };
    if exchange.is_accepted() && !exchange.topics_cut
        || session.is_misread(exchange, Direction::Response)
    {
        return None;
    }
    let (response, cluster) = (fields(session, exchange, Direction::Response)?, session.cluster());
    let results = response.rows(array).filter_map(|row| {
        let name = row.text("Name").filter(|name| !name.is_empty()).map(Arc::from);
        let name = name.or_else(|| Some(cluster.topic_or_id(row.id("TopicId")?).into()))?;
        Some((
            Target { topic: Some(name), partition: None },
            row.int("ErrorCode")?.try_into().ok()?,
        ))
    });
    Some(results.collect())
}

/// Whether a transactional write got NOT_ENOUGH_REPLICAS only because its coordinator was not ready. If
/// the fields that would say so were cut off, it may have.
pub(super) fn awaits_coordinator(session: &Session, produce: &Exchange) -> bool {
    let is_cut = |direction| produce.message(direction).is_some_and(|it| !it.is_fully_captured());
    let is_id_cut = || {
        is_cut(Direction::Request)
            && fields(session, produce, Direction::Request).is_none_or(|it| !it.has("Acks"))
    };
    if session.entity_ids(produce, Entity::TransactionalId).is_empty() && !is_id_cut() {
        return false;
    }
    let is_cut = is_cut(Direction::Response);
    fields(session, produce, Direction::Response).is_some_and(|response| {
        let rows = response.rows("Responses").flat_map(|topic| topic.rows("PartitionResponses"));
        rows.filter(|row| row.int("ErrorCode") == Some(NOT_ENOUGH_REPLICAS.into()))
            .all(|row| row.text("ErrorMessage").map_or(is_cut, |text| text.starts_with(UNVERIFIED)))
    })
}
