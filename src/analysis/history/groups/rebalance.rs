//! A rebalance and its trigger.

use super::{Assigned, Group, GroupKind};
use crate::protocol::event::Text;
use crate::protocol::explain::ErrorCode;
use crate::protocol::schema::ApiKey;

/// The rebalance that started one of a group's epochs.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Rebalance {
    /// Index into the group's epochs.
    pub(crate) epoch: usize,
    pub(crate) trigger: Trigger,
    /// The member that triggered the rebalance, as an index into the group's members.
    pub(crate) member: Option<usize>,
    /// The exchange that shows the trigger or, if none does, the new epoch.
    pub(crate) n: u32,
    /// When the rebalance was triggered, in nanoseconds since 1970.
    pub(crate) time: i64,
    /// Partitions that had an owner earlier and have none in this epoch; `None` if the capture
    /// does not show every member's assignment.
    pub(crate) unowned: Option<Vec<Assigned>>,
    /// How many short-lived members in succession preceded the joining member. If C joins in place
    /// of B, which had just replaced A, the count is 2.
    pub(super) n_restarts: usize,
}

impl Rebalance {
    /// Whether this is the first captured rebalance, and members joined a group that had none.
    pub(super) fn is_start_up(&self, group: &Group) -> bool {
        let Some(first) = group.epochs.first().filter(|_| self.epoch == 0) else {
            return false;
        };
        let mut present = group.members.iter().filter(|member| member.first <= first.start);
        let are_new = present.all(|member| member.joins.first().is_some_and(|join| join.is_new));
        // A classic group begins with generation 1, and the others with epoch 1 or 2.
        let shows_all =
            first.is_complete || first.number == 2 && group.kind != Some(GroupKind::Classic);
        matches!(self.trigger, Trigger::Joined | Trigger::Simultaneous)
            && (first.number <= 1 || are_new && shows_all)
    }
}

/// What started a rebalance.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Trigger {
    Joined,
    /// A member joined soon after one with the same client id had gone.
    Restarted {
        /// Whether both have the same instance id or member id. Replicas may share a client id.
        is_same_member: bool,
    },
    Left {
        reason: Option<Box<str>>,
    },
    PollTimeout,
    SessionExpired,
    /// The leader's member list lacks a member, and the capture does not show why.
    Dropped,
    /// The coordinator rejected a request with an error that forces the member to rejoin.
    Rejected {
        api: i16,
        code: i16,
    },
    SubscriptionChanged,
    MetadataChanged,
    /// A request of this API created or deleted a subscribed topic, or added partitions to one.
    TopicChanged {
        api: ApiKey,
    },
    /// A Connect worker read new records in the config topic, as when a connector is created.
    ConfigChanged,
    /// A Connect leader had put off reassigning the tasks of a departed worker (KIP-415).
    Scheduled,
    /// Assigns the partitions that a cooperative rebalance revoked (KIP-429).
    SecondRound,
    /// A member rejoined of its own accord.
    Requested {
        reason: Option<Box<str>>,
    },
    /// One of several heartbeats that the coordinator may have handled in any order.
    Simultaneous,
    Unknown,
}

impl Trigger {
    /// The name used in JSON output.
    pub(crate) fn name(&self) -> &'static str {
        match self {
            Self::Joined => "joined",
            Self::Restarted { .. } => "restarted",
            Self::Left { .. } => "left",
            Self::PollTimeout => "poll-timeout",
            Self::SessionExpired => "session-expired",
            Self::Dropped => "dropped",
            Self::Rejected { .. } => "rejected",
            Self::SubscriptionChanged => "subscription-changed",
            Self::MetadataChanged | Self::TopicChanged { .. } => "metadata-changed",
            Self::ConfigChanged => "config-changed",
            Self::Scheduled => "scheduled",
            Self::SecondRound => "second-round",
            Self::Requested { .. } => "requested",
            Self::Simultaneous | Self::Unknown => "unknown",
        }
    }

    /// A one-line description of the trigger, with `member` as its subject. Nothing is escaped.
    pub(super) fn describe(&self, member: Text) -> Text {
        match self {
            Self::Joined => member + " joined",
            Self::Restarted { is_same_member: true } => member + " joined again",
            Self::Restarted { is_same_member: false } => {
                member + " joined after a member with the same client id had left"
            }
            Self::Left { reason: None } => member + " left",
            Self::Left { reason: Some(reason) } => member + format!(" left ({reason})"),
            Self::PollTimeout => member + " exceeded its poll interval",
            Self::SessionExpired => "the session of " + member + " expired",
            Self::Dropped => member + " dropped out",
            Self::Rejected { api, code } => {
                member + format!(" received {} from {}", ErrorCode(*code), ApiKey(*api))
            }
            Self::SubscriptionChanged => member + " changed its subscription",
            Self::MetadataChanged => member + " saw the topic metadata change",
            Self::TopicChanged { api } => format!("{api} changed a subscribed topic").into(),
            Self::ConfigChanged => member + " saw the Connect configuration change",
            Self::Scheduled => "the leader had scheduled a delayed rebalance".into(),
            Self::SecondRound => "second round of a cooperative rebalance".into(),
            Self::Requested { reason: None } => member + " rejoined without a reason",
            Self::Requested { reason: Some(reason) } => member + format!(" rejoined ({reason})"),
            Self::Simultaneous => "several members joined or left at once".into(),
            Self::Unknown => "no trigger in the captured requests".into(),
        }
    }
}
