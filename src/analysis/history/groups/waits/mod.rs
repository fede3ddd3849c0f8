//! Finds the periods in which a group, or some of its partitions, waited for one member.

mod classic;
mod heartbeats;

use super::{Group, GroupKind};
use crate::analysis::history::periods::Period;
use crate::protocol::event::SECOND;
use crate::source::session::Index;

/// A healthy rebalance takes one heartbeat to announce and one to hand over. The longest default
/// interval is the 5 s of `group.consumer.heartbeat.interval.ms`.
const HEARTBEAT_INTERVAL: i64 = 5 * SECOND;
const MIN_WAIT: i64 = 2 * HEARTBEAT_INTERVAL;

/// A lasting wait for an assignment.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct MemberWait {
    /// In nanoseconds since 1970.
    pub(crate) period: Period,
    /// Whether the capture shows its end.
    pub(crate) is_over: bool,
    /// The exchange that shows it.
    pub(crate) n: u32,
    /// The member that it concerns, as an index into the group's members.
    pub(crate) member: Option<usize>,
    pub(crate) holdup: Holdup,
}

/// What was waited for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Holdup {
    /// A rebalance waited for the session of a member that fell silent without leaving.
    Session,
    /// Only the partitions of such a member waited for its session.
    Takeover,
    /// A rebalance waited for a running member's JoinGroup.
    Rejoin,
    /// A rebalance waited for the leader's SyncGroup.
    Sync,
    /// A member was slow to acknowledge the loss of partitions.
    Revocation,
    /// A rebalance waited for none of the captured members.
    Unseen,
    /// The coordinator of a Streams group gave this reason for assigning no tasks.
    Topics(Box<str>),
}

impl MemberWait {
    pub(crate) fn duration(&self) -> i64 {
        self.period.length()
    }
}

/// Returns the group's waits in order of their start.
pub(super) fn waits(group: &Group, index: &Index) -> Vec<MemberWait> {
    let mut waits = match group.kind {
        Some(GroupKind::Classic) => classic::waits(group, index),
        Some(_) => heartbeats::waits(group, index),
        None => Vec::new(),
    };
    waits.sort_by_key(|wait| (wait.period.start, wait.n));
    waits
}
