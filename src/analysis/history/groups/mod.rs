//! Builds a timeline for each group, by replaying its coordinator: joins, leaves, rebalances,
//! assignments and errors.
//!
//! [`Epoch`] represents both the generations of classic groups and the epochs of consumer
//! (KIP-848), share (KIP-932) and streams (KIP-1071) groups. A timeline covers only the connections
//! that were captured.

mod analysis;
mod assignment;
mod assignment_periods;
mod builder;
mod change;
mod classic;
mod exchange;
mod expiry;
mod fetch_pauses;
mod heartbeats;
mod jobs;
mod log_ends;
mod loops;
mod patterns;
mod poll_timeouts;
mod rebalance;
mod replay;
mod triggers;
mod waits;
mod workload;

use std::{collections::BTreeMap, iter::successors, net::IpAddr};

use super::{
    ExchangeFilter, History,
    defaults::SESSION_TIMEOUT,
    failure::Failure,
    offsets::{Detail, Offsets},
    periods::Period,
    topology::Topology,
    usable::usable_exchange,
};
use crate::protocol::event::MILLISECOND;
use crate::source::session::{Endpoint, Index, Session};

pub(crate) use analysis::GroupAnalysis;
pub(crate) use assignment::{Assigned, AssignmentTarget, Task};
pub(crate) use assignment_periods::{AssignmentPeriod, assignment_periods, generation_assignments};
pub(crate) use jobs::JobOutcome;
pub(crate) use log_ends::LogEnds;
pub(crate) use poll_timeouts::{PollTimeout, PollTimeoutSign};
pub(crate) use rebalance::{Rebalance, Trigger};
pub(crate) use waits::{Holdup, MemberWait};
pub(crate) use workload::Workload;

/// The highest epoch in which a consumer, share or Streams group can have its first member.
const MAX_INITIAL_EPOCH: i64 = 2;

/// The group protocol, as determined from the members' requests.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum GroupKind {
    /// JoinGroup, SyncGroup, Heartbeat.
    Classic,
    /// ConsumerGroupHeartbeat (KIP-848).
    Consumer,
    /// ShareGroupHeartbeat (KIP-932).
    Share,
    /// StreamsGroupHeartbeat (KIP-1071).
    Streams,
}

impl GroupKind {
    /// The name used in text and JSON output.
    pub fn name(self) -> &'static str {
        match self {
            GroupKind::Classic => "classic",
            GroupKind::Consumer => "consumer",
            GroupKind::Share => "share",
            GroupKind::Streams => "streams",
        }
    }
}

/// The timeline of one group.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Group {
    pub id: Box<str>,
    /// The latest group protocol in use; `None` if no member was seen, since offset commits do not
    /// require membership.
    pub kind: Option<GroupKind>,
    /// The protocol type of a classic group, such as `consumer`.
    pub protocol_type: Option<Box<str>>,
    /// The brokers that received requests for the group, in order of first appearance.
    pub coordinators: Vec<Coordinator>,
    pub members: Vec<Member>,
    pub epochs: Vec<Epoch>,
    /// The group's joins, leaves, assignments and errors, sorted by time.
    pub events: Vec<Event>,
    pub heartbeats: u64,
    pub commits: u64,
    pub offset_fetches: u64,
}

/// A broker that coordinates a group.
#[derive(Clone, Debug, PartialEq)]
pub struct Coordinator {
    pub endpoint: Endpoint,
    /// The node id, if a FindCoordinator response gave it.
    pub node: Option<i32>,
}

/// A group member, identified by its member id.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Member {
    pub id: Box<str>,
    pub client_id: Option<Box<str>>,
    /// The group instance id of a static member (KIP-345).
    pub instance_id: Option<Box<str>>,
    /// The client address of the member's last request, which a PROXY header may give; `None` if none
    /// of its requests was captured.
    pub host: Option<IpAddr>,
    pub session_timeout_ms: Option<i64>,
    /// The topic names in the member's latest subscription.
    pub topics: Vec<Box<str>>,
    /// The regular expressions in the member's latest subscription.
    pub(crate) topic_patterns: Vec<Box<str>>,
    /// When the member was first seen, in nanoseconds since 1970.
    pub first: i64,
    /// When the member was last seen.
    pub last: i64,
    /// When the member left the group; `None` if it never left, or joined again.
    pub left: Option<i64>,
    /// When a new member id took over its instance id, and the index of that member.
    replaced: Option<(i64, usize)>,
    /// Whether the member's last connection has uncaptured bytes, so that missing heartbeats prove
    /// nothing.
    pub(super) has_gaps: bool,
    /// The generation or member epoch that the coordinator last gave the member.
    pub(super) epoch: Option<i64>,
    /// Index of the member's last event, into which a repeated error is merged.
    pub(super) last_event: Option<usize>,
    /// The rebalance timeout that the member announced, which is a consumer's
    /// `max.poll.interval.ms`.
    pub(crate) rebalance_timeout_ms: Option<i64>,
    /// The connection number and the exchange number of the member's last request.
    pub(crate) last_request: Option<(u32, u32)>,
    /// The first exchange in which the coordinator rejected the member as evicted, and the period
    /// from the member's previous response to that request.
    pub(crate) silence_before_eviction: Option<(u32, Period)>,
    /// The response to its last heartbeat in a consumer, share or Streams group, if that was accepted.
    last_heartbeat: Option<Moment>,
    /// The nanoseconds between heartbeats that such a response last asked for.
    heartbeat_interval: i64,
    /// The first exchange of an epoch that may have evicted it, and its silence until then.
    suspected_eviction: Option<(u32, Period)>,
    /// The last exchange in which it tried to leave, but had been evicted already.
    refused_leave: Option<u32>,
    /// The member's requests to join or to change its subscription, in time order.
    joins: Vec<JoinRequest>,
    /// The times at which the member committed offsets that differ from its previous commit.
    progress: Vec<i64>,
    /// The wrapping sum of the offsets in the member's last commit, to detect a change cheaply.
    committed: Option<i64>,
    /// The periods from the member's last Fetch to a leave after which its consumer stayed open, in
    /// time order.
    fetch_pauses: Vec<Period>,
    /// Whether the member's client sent Fetch requests, but received no records before the leave.
    had_only_empty_fetches: bool,
    pub(crate) job_outcome: JobOutcome,
    /// The heartbeats in which the member listed the partitions or tasks that it owns.
    ownership_reports: Vec<Moment>,
    /// The periods in which a Streams coordinator assigned the member no tasks, because the topics
    /// do not fit the topology.
    withheld: Vec<MemberWait>,
    /// The last SyncGroup exchange that gave the member standby tasks of Kafka Streams.
    pub(crate) last_standby_assignment: Option<u32>,
    /// The connectors and tasks that the member was assigned, by SyncGroup exchange.
    workloads: BTreeMap<u32, Workload>,
}

impl Member {
    /// The member's client id, or its member id if no request shows a client id.
    pub(crate) fn client(&self) -> &str {
        let client_id = self.client_id.as_deref().filter(|id| !id.is_empty());
        client_id.unwrap_or(&self.id)
    }

    /// Whether a new member id had taken over its instance id by `time`.
    pub(crate) fn is_replaced_by(&self, time: i64) -> bool {
        self.replaced.is_some_and(|(replaced, _)| replaced <= time)
    }

    /// How long its session lasts. No message of a consumer, share or Streams group has that timeout, so
    /// the default is assumed.
    fn session_timeout(&self) -> i64 {
        self.session_timeout_ms.map_or(SESSION_TIMEOUT, |ms| ms.saturating_mul(MILLISECOND))
    }

    /// Whether a new member id took over its instance id before its session could expire.
    fn has_successor(&self) -> bool {
        self.is_replaced_by(self.last.saturating_add(self.session_timeout()))
    }

    pub(crate) fn has_committed(&self) -> bool {
        self.committed.is_some()
    }

    /// When the coordinator last accepted a request of the member; `None` if none was captured.
    fn last_accepted(&self) -> Option<i64> {
        self.last_request?;
        match &self.silence_before_eviction {
            Some((_, silence)) => (silence.start > self.first).then_some(silence.start),
            None => Some(self.last),
        }
    }

    /// The sorted topics and patterns that the member subscribed to at `time`.
    pub(crate) fn subscription_at(&self, time: i64) -> Option<&[Box<str>]> {
        let join = self.join_at(time).filter(|_| !self.has_gaps)?;
        join.subscription.as_deref()
    }

    /// The member's last join request at or before `time`.
    fn join_at(&self, time: i64) -> Option<&JoinRequest> {
        let n_earlier = self.joins.partition_point(|join| join.time <= time);
        self.joins.get(n_earlier.checked_sub(1)?)
    }
}

/// When something happened in a group, and the number of the exchange that shows it.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct Moment {
    pub(crate) time: i64,
    pub(crate) n: u32,
}

impl Moment {
    fn new(time: i64, n: u32) -> Moment {
        Moment { time, n }
    }
}

/// A JoinGroup request, or a heartbeat that joins a group or changes a subscription.
#[derive(Clone, Debug, PartialEq)]
struct JoinRequest {
    time: i64,
    n: u32,
    connection: u32,
    /// Whether the sender is not a member yet: it has no member id, or member epoch 0.
    is_new: bool,
    reason: Option<Box<str>>,
    /// The subscribed topics and patterns, sorted; `None` if the request does not show them.
    subscription: Option<Vec<Box<str>>>,
    /// How far a Connect worker has read the config topic.
    config_offset: Option<i64>,
    /// Whether a Connect worker has read further in the config topic since it last joined.
    has_new_config: bool,
}

impl JoinRequest {
    /// Whether both requests show a subscription, and they differ.
    fn changes_subscription(&self, before: &JoinRequest) -> bool {
        let both = self.subscription.as_ref().zip(before.subscription.as_ref());
        both.is_some_and(|(now, before)| now != before)
    }
}

/// A generation of a classic group, or an epoch of any other group.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Epoch {
    pub number: i64,
    /// When the first member learnt of the epoch, in nanoseconds since 1970.
    pub start: i64,
    /// The exchange in which the first member learnt of the epoch.
    pub n: u32,
    /// Index into [`Group::members`] of the leader named in a JoinGroup response.
    pub leader: Option<usize>,
    /// The selected protocol; for consumers, the assignor.
    pub protocol: Option<Box<str>>,
    /// The members of the epoch, as indexes into [`Group::members`].
    pub members: Vec<usize>,
    /// Whether `members` is complete, which requires the leader's JoinGroup response.
    pub is_complete: bool,
    /// Time of the earliest JoinGroup request of this generation.
    pub asked: Option<i64>,
    /// When the last member received its assignment or this epoch.
    pub settled: Option<i64>,
    /// When each member of the previous epoch, or its replacement, was last seen before this one began.
    last_seen_before: BTreeMap<usize, i64>,
    /// The captured changes that it carries out.
    changes: Vec<change::Change>,
    /// The further rebalance that the assignments of a Connect group call for.
    follow_up: Option<Trigger>,
}

impl Epoch {
    /// The rebalance time in nanoseconds, from the first JoinGroup request to the last assignment;
    /// `None` unless both were captured.
    pub fn took(&self) -> Option<i64> {
        Some(self.settled? - self.asked?)
    }
}

/// An event on a group's timeline.
#[derive(Clone, Debug, PartialEq)]
pub struct Event {
    /// The time of the event, in nanoseconds since 1970.
    pub time: i64,
    /// The exchange number.
    pub n: u32,
    /// The member that the event concerns, as an index into [`Group::members`].
    pub member: Option<usize>,
    pub what: GroupEventKind,
}

impl Event {
    /// The assignment that the member received in this event.
    pub(crate) fn assignment(&self) -> Option<&[Assigned]> {
        match &self.what {
            GroupEventKind::Joined { assignment, .. }
            | GroupEventKind::Assigned { assignment, .. }
            | GroupEventKind::Moved { assignment, .. } => assignment.as_deref(),
            GroupEventKind::AssignedNothing { .. } => Some(&[]),
            _ => None,
        }
    }
}

/// The kind of a group event, with its details.
#[derive(Clone, Debug, PartialEq)]
pub enum GroupEventKind {
    /// The coordinator assigned a member id, with which the member must rejoin (KIP-394).
    Named,
    /// A join request whose response is not in the capture.
    Asked { reason: Option<Box<str>> },
    /// A join was accepted without an epoch. The member retries until other members have revoked
    /// the partitions it is to receive.
    Waits,
    /// The member joined the group.
    Joined {
        epoch: i64,
        is_leader: bool,
        /// Latency of the response in nanoseconds.
        waited: i64,
        reason: Option<Box<str>>,
        /// The assignment in the join response. Only consumer, share and Streams groups have one
        /// there.
        assignment: Option<Vec<Assigned>>,
    },
    /// The first member received a new epoch; `epoch` is an index into [`Group::epochs`].
    Began { epoch: usize },
    /// A member of a classic group received its assignment.
    Assigned {
        epoch: i64,
        /// `None` if the assignment does not use the consumer protocol.
        assignment: Option<Vec<Assigned>>,
    },
    /// A member of a classic group received a zero-length assignment.
    AssignedNothing { epoch: i64 },
    /// A heartbeat response changed the member's epoch or assignment.
    Moved {
        from: Option<i64>,
        to: i64,
        /// The member's new assignment; `None` if the assignment is unchanged.
        assignment: Option<Vec<Assigned>>,
    },
    /// The member left, or an administrator removed it.
    Left {
        reason: Option<Box<str>>,
        /// Whether this is a temporary leave by a static member.
        comes_back: bool,
    },
    /// The group continued without the member, which never sent a leave request.
    Gone {
        /// When the member was last seen.
        since: i64,
        /// The session timeout, if known.
        timeout_ms: Option<i64>,
    },
    /// Consecutive responses to the member with the same API and error code.
    Failed(Failure),
}

impl Group {
    /// The connectors and tasks in an assignment of Kafka Connect or Kafka Streams.
    pub(crate) fn workload(&self, event: &Event) -> Option<&Workload> {
        self.members.get(event.member?)?.workloads.get(&event.n)
    }

    /// The total rebalance time of a classic group in nanoseconds; see [`Epoch::took`].
    pub fn rebalancing(&self) -> i64 {
        self.epochs.iter().filter_map(Epoch::took).sum()
    }

    /// The index of the cluster to which the group's coordinator belongs.
    pub(crate) fn cluster(&self, topology: &Topology) -> usize {
        let first_seen = self.members.first().map(|member| member.first);
        let time = first_seen.or(self.events.first().map(|event| event.time)).unwrap_or(i64::MAX);
        match self.coordinators.first() {
            Some(coordinator) if topology.cluster_ids.len() > 1 => {
                topology.instances.cluster_of(coordinator.endpoint, time)
            }
            _ => 0,
        }
    }

    /// The member that has another's place at `time`: that member itself, or its latest replacement.
    fn holder(&self, member_idx: usize, time: i64) -> usize {
        let replacement = |&idx: &usize| {
            let (replaced, by) = self.members.get(idx)?.replaced?;
            (replaced <= time && by > idx).then_some(by)
        };
        successors(Some(member_idx), replacement).last().unwrap_or(member_idx)
    }

    fn n_members_left(&self) -> usize {
        self.members.iter().filter(|member| member.left.is_some()).count()
    }

    /// The index of each epoch, its events, and when the next one begins.
    pub(crate) fn epoch_events(&self) -> impl Iterator<Item = (usize, &[Event], i64)> {
        let is_start = |event: &Event| matches!(event.what, GroupEventKind::Began { .. });
        let periods = self.events.chunk_by(move |_, next| !is_start(next));
        let starts = periods.clone().skip(1).filter_map(<[Event]>::first);
        let ends = starts.map(|event| event.time).chain([i64::MAX]);
        periods.zip(ends).filter_map(|(events, end)| match events.first()?.what {
            GroupEventKind::Began { epoch } => Some((epoch, events, end)),
            _ => None,
        })
    }
}

/// Builds the timelines of all groups, by cluster and then in order of first appearance. Two
/// clusters can each have a group with the same id.
pub(crate) fn groups(session: &Session, index: &Index, keep: ExchangeFilter<'_>) -> Vec<Group> {
    let mut groups = timelines(session, index, &Topology::of_brokers(session, index), keep);
    // Collecting offsets decodes most of the capture. Timelines need them only to tell a scheduled
    // job from a rebalance loop, so skip that work if no group has enough epochs for a loop.
    let may_loop =
        |group: &Group| group.epochs.len() >= loops::MIN_RESTARTS && group.n_members_left() > 0;
    if groups.iter().any(may_loop) {
        let topology = Topology::of(session, index);
        let offsets = Offsets::collect(session, index, &topology, keep, Detail::Findings);
        jobs::add_job_outcomes(&mut groups, &topology, &offsets);
    }
    groups
}

/// Builds the timelines of all groups, with the [`JobOutcome`] of every member that left.
pub(super) fn groups_in(history: &History<'_>) -> Vec<Group> {
    let mut groups = timelines(history.session, history.index, &history.topology, &|_| true);
    if groups.iter().any(|group| group.n_members_left() > 0) {
        jobs::add_job_outcomes(&mut groups, &history.topology, history.offsets());
    }
    groups
}

fn timelines(
    session: &Session,
    index: &Index,
    topology: &Topology,
    keep: ExchangeFilter<'_>,
) -> Vec<Group> {
    let mut replays = BTreeMap::new();
    let copies = session.relays(index).copies(index, keep);
    let kept = index.exchanges_by_time().filter(|it| keep(it) && !copies.contains(&it.connection));
    for exchange in kept.filter_map(|exchange| usable_exchange(session, &exchange)) {
        let replay = replays.entry(topology.cluster_of(&exchange));
        replay.or_insert_with(|| replay::Replay::new(session, index)).add(exchange);
    }
    replays.into_values().flat_map(replay::Replay::finish).collect()
}
