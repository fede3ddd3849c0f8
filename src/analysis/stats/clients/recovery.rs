//! Sums up the errors that retries healed, with the changes in the cluster that explain them.

use std::collections::{BTreeMap, BTreeSet};

use super::ClientAccount;
use crate::analysis::history::{
    ChangeKind, ErrorClass, History, Subject,
    brokers::{Broker, BrokerState},
    defaults::REQUEST_TIMEOUT,
    offsets::ClientKey,
    topology::AdminOperation,
};
use crate::protocol::schema::{ApiKey, error_codes::*};

/// From this count on, an error that no change explains is a pattern of its client, even if every
/// retry succeeds. Starting a client causes fewer.
const MIN_PATTERN: u64 = 10;

/// How long before or after a change its errors may occur. A client can learn of it that late.
const MAX_DELAY: i64 = REQUEST_TIMEOUT;

/// The routine errors of all clients.
#[derive(Default)]
pub(crate) struct Recovery {
    pub(crate) causes: BTreeSet<Cause>,
    /// The number of responses, by error code.
    pub(crate) errors: BTreeMap<i16, u64>,
    /// Whether the clients had no other errors, and gave up no unanswered write.
    pub(crate) is_complete: bool,
}

/// A change that makes clients retry.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Cause {
    /// A broker went, came, or both.
    Broker {
        id: i64,
        has_left: bool,
        is_listed: bool,
        is_controlled: bool,
    },
    TopicCreated,
    LeadersMoved,
    Reassignment,
    Rebalance,
}

impl Recovery {
    /// Also marks the errors that it stands for.
    pub(super) fn of(history: &History<'_>, accounts: &mut [ClientAccount<'_>]) -> Recovery {
        let mut given_up = history.writes().possibly_lost.iter();
        let is_complete = given_up.all(|batch| {
            let client = ClientKey::of(history.index, &batch.exchange);
            accounts.binary_search_by_key(&client, |account| account.client).is_err()
        });
        let mut recovery = Recovery { is_complete, ..Recovery::default() };
        let mut causes = None;
        let all = accounts.iter_mut().flat_map(|account| &mut account.activity.errors);
        for (&(_, code), errors) in all {
            if errors.is_healed {
                let causes = causes.get_or_insert_with(|| Causes::of(history));
                let found = errors.exchanges.iter().map(|&n| causes.of_error(history, n, code));
                let found: Vec<_> = found.flatten().collect();
                errors.is_routine = errors.count() - (found.len() as u64) < MIN_PATTERN;
                recovery.causes.extend(found.into_iter().filter(|_| errors.is_routine));
            }
            if errors.is_routine {
                *recovery.errors.entry(code).or_default() += errors.count();
            }
            recovery.is_complete &= errors.is_routine;
        }
        recovery
    }
}

/// The times of each cause in ascending order, by cluster.
struct Causes(BTreeMap<(Cause, usize), Vec<i64>>);

impl Causes {
    fn of(history: &History<'_>) -> Causes {
        let mut causes: BTreeMap<_, Vec<i64>> = BTreeMap::new();
        for change in &history.changes().all {
            let key = match (&change.subject, &change.kind) {
                (
                    Subject::Topic(topic),
                    ChangeKind::Admin(AdminOperation::CreateTopic) | ChangeKind::Recreated,
                ) => (Cause::TopicCreated, topic.instance.cluster),
                (Subject::Partition(partition), ChangeKind::LeaderMoved { .. }) => {
                    (Cause::LeadersMoved, partition.topic.instance.cluster)
                }
                (Subject::Partition(partition), ChangeKind::Reassigned(_)) => {
                    (Cause::Reassignment, partition.topic.instance.cluster)
                }
                _ => continue,
            };
            causes.entry(key).or_default().push(change.time);
        }
        for event in &history.brokers().events {
            let Broker::Node(node) = event.broker else { continue };
            let cause = Cause::Broker {
                id: node.id,
                has_left: event.has_left,
                is_listed: event.time_of(BrokerState::Back).is_some(),
                is_controlled: event.is_controlled(),
            };
            causes.entry((cause, node.cluster)).or_default().extend(event.states.values());
        }
        causes.values_mut().for_each(|times| times.sort_unstable());
        Causes(causes)
    }

    /// The cause of the error `code` in exchange `n`.
    fn of_error(&self, history: &History<'_>, n: u32, code: i16) -> Option<Cause> {
        if code == REBALANCE_IN_PROGRESS {
            return Some(Cause::Rebalance);
        }
        let exchange = history.index.exchange(n as usize)?;
        let time = exchange.response?.time;
        let cluster = history.topology.cluster_of(&exchange);
        let candidates = self
            .0
            .iter()
            .filter(|&(&(cause, other), _)| other == cluster && cause.can_explain(code));
        let near = candidates.filter_map(|(&(cause, _), times)| {
            let next = times.partition_point(|&other| other < time);
            let neighbours = times.iter().skip(next.saturating_sub(1)).take(2);
            let delay =
                neighbours.map(|other| other.saturating_sub(time).saturating_abs()).min()?;
            (delay <= MAX_DELAY).then_some((cause, delay))
        });
        let precedence =
            |&(cause, delay): &(Cause, i64)| (!matches!(cause, Cause::Broker { .. }), delay);
        near.min_by_key(precedence).map(|(cause, _)| cause)
    }
}

impl Cause {
    fn can_explain(self, code: i16) -> bool {
        let is_about_leader = matches!(code, NOT_LEADER_OR_FOLLOWER | LEADER_NOT_AVAILABLE);
        match self {
            Cause::Broker { .. } => ErrorClass::of(ApiKey::UNKNOWN, code).follows_move(),
            Cause::TopicCreated => {
                is_about_leader || matches!(code, UNKNOWN_TOPIC_OR_PARTITION | UNKNOWN_TOPIC_ID)
            }
            Cause::LeadersMoved | Cause::Reassignment => {
                is_about_leader || code == FENCED_LEADER_EPOCH
            }
            Cause::Rebalance => code == REBALANCE_IN_PROGRESS,
        }
    }
}
