//! Finds the periods in which a group, or some of its partitions, waited for one member.

mod classic;
mod heartbeats;
mod moves;
mod vanished;

use super::{Group, GroupKind};
use crate::analysis::history::{
    defaults::{
        CONSUMER_HEARTBEAT_INTERVAL, CONSUMER_MAX_HEARTBEAT_INTERVAL, CONSUMER_MAX_SESSION_TIMEOUT,
    },
    periods::Period,
};
use crate::source::session::Index;

/// The shortest wait for a member that is reported. A healthy rebalance takes one heartbeat
/// interval to announce and another to hand over. KIP-848 groups have the longest default interval.
const MIN_WAIT: i64 = 2 * CONSUMER_HEARTBEAT_INTERVAL;

/// The longest time from a member's last heartbeat until another member has its partitions: the
/// longest session timeout, plus the wait for the heartbeat that delivers the assignment.
const MAX_TAKEOVER: i64 = CONSUMER_MAX_SESSION_TIMEOUT + CONSUMER_MAX_HEARTBEAT_INTERVAL;

/// A period in which members waited unusually long for their assignments.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct MemberWait {
    pub(crate) period: Period,
    /// Whether the capture shows the end of the wait.
    pub(crate) is_over: bool,
    /// The number of the exchange that shows the wait.
    pub(crate) n: u32,
    /// The member that was waited for, or whose tasks were withheld, as an index into the group's
    /// members.
    pub(crate) member: Option<usize>,
    pub(crate) holdup: Holdup,
}

/// What delayed a rebalance or an assignment.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Holdup {
    /// A rebalance waited for the session of a member that fell silent without leaving.
    Session,
    /// The partitions of a member that fell silent without leaving went unread until its session
    /// expired. The rest of the group kept working.
    Takeover,
    /// These partitions of a member that fell silent without leaving had no reader for a whole session
    /// timeout. No member waited long for them, so that did harm only if they had records.
    Vanished(Vec<(Box<str>, i32)>),
    /// A rebalance waited for a running member's JoinGroup.
    Rejoin,
    /// A rebalance waited for the leader's SyncGroup.
    Sync,
    /// A member was slow to acknowledge the loss of partitions.
    Revocation,
    /// A rebalance waited for a member whose requests are not in the capture.
    Unseen,
    /// The coordinator of a Streams group gave this reason for assigning no tasks.
    Topics(Box<str>),
}

impl MemberWait {
    pub(crate) fn duration(&self) -> i64 {
        self.period.length()
    }
}

/// Returns the periods in which a group waited unusually long for one member, sorted by start.
pub(super) fn waits(group: &Group, index: &Index) -> Vec<MemberWait> {
    let mut waits = match group.kind {
        Some(GroupKind::Classic) => classic::waits(group, index),
        Some(_) => heartbeats::waits(group, index),
        None => Vec::new(),
    };
    waits.extend(vanished::waits(group, &waits));
    waits.sort_by_key(|wait| (wait.period.start, wait.n));
    waits
}
