//! The coordinator of a classic group (JoinGroup, SyncGroup, Heartbeat, LeaveGroup).
//!
//! A generation carries out the changes that were read before it began. Its members are fixed when their joins
//! are answered, and it is over when it has been assigned. A later answer with its number, as to a
//! follower or to a static member that returns, neither changes it nor causes the next.

use std::mem;

use super::{
    Event, GroupEventKind, JoinRequest, Member, Moment, Trigger, Workload,
    assignment::{connect_follow_up, consumer_protocol},
    builder::{GroupBuilder, NoteLeave},
    change::{Change, rejoin_cause},
    exchange::{GroupExchange, non_empty},
};
use crate::analysis::history::{fields::Fields, offsets::ClientKey};
use crate::protocol::event::SECOND;
use crate::protocol::schema::error_codes::MEMBER_ID_REQUIRED;
use crate::source::session::{Exchange, Index, Status};

/// How long a client takes to ask again after it has lost a JoinGroup, with its backoff.
const MAX_REJOIN_PAUSE: i64 = 5 * SECOND;

/// How long a coordinator takes to give a static member its place back. A rebalance usually takes
/// longer, because it waits for the other members' heartbeats.
const MAX_RETURN_TIME: i64 = SECOND;

/// Reads a JoinGroup, and returns the index of its sender.
pub(super) fn read_join(group: &mut GroupBuilder, join: &GroupExchange<'_>) -> Option<usize> {
    let member_idx = group.sender(join.member_id(), join);
    let protocol_type = non_empty(join.text("ProtocolType"));
    group.group.protocol_type = protocol_type.or(group.group.protocol_type.take());
    if let Some(member) = group.member_mut(member_idx) {
        update_member(member, &join.request, &join.exchange);
    }
    if let Some(member_idx) = member_idx
        && group.joining.insert(member_idx)
    {
        // In a consumer group, a member also joins to follow an epoch that it did not cause.
        let is_cause = |change: &Change| {
            group.heartbeating.is_empty()
                || change.is_arrival()
                || change.trigger == Trigger::SubscriptionChanged
        };
        let change = join_change(group, member_idx, join).filter(is_cause);
        group.pending.extend(change);
    }
    if join.answer().is_none() {
        let reason = non_empty(join.request.text("Reason"));
        let sent = Moment::new(join.exchange.time(), join.exchange.n);
        group.event(sent, member_idx, GroupEventKind::Asked { reason });
    }
    member_idx
}

/// Updates a member from its JoinGroup request.
fn update_member(member: &mut Member, request: &Fields, exchange: &Exchange) {
    member.rebalance_timeout_ms = request.int("RebalanceTimeoutMs");
    member.session_timeout_ms = request.int("SessionTimeoutMs");
    let mut protocols = request.rows("Protocols");
    let subscription = protocols.find_map(|row| row.inner("Metadata"));
    let topics = subscription.map(|entry| entry.texts("Topics").map(Into::into).collect());
    member.topics = topics.unwrap_or_default();
    let mut sorted = member.topics.clone();
    sorted.sort_unstable();
    let config_offset = subscription.and_then(|metadata| metadata.int("ConfigOffset"));
    let previous_config_offset = match member.joins.last() {
        Some(join) => join.config_offset,
        None => subscription.and_then(|metadata| metadata.inner("Allocation")?.int("ConfigOffset")),
    };
    member.joins.push(JoinRequest {
        time: exchange.time(),
        n: exchange.n,
        connection: exchange.connection,
        is_new: request.text("MemberId") == Some(""),
        reason: non_empty(request.text("Reason")),
        subscription: (!sorted.is_empty()).then_some(sorted),
        config_offset,
        has_new_config: previous_config_offset.is_some() && previous_config_offset < config_offset,
    });
    member.left = None;
}

/// The change that a member's first JoinGroup of a rebalance asks for.
fn join_change(
    group: &GroupBuilder,
    member_idx: usize,
    join: &GroupExchange<'_>,
) -> Option<Change> {
    let member = group.group.members.get(member_idx)?;
    let is_stranger = member.epoch.is_none() || member.epoch != group.number;
    let number = join.response.as_ref().and_then(|response| response.int("GenerationId"));
    let knows_all = knows_all_members(group, group.group.epochs.len(), number);
    if is_stranger && (member.joins.last()?.is_new || knows_all) {
        return Some(Change::arrival(member_idx, join.read));
    }
    let (trigger, moment) = rejoin_cause(member, group.rejections.get(&member_idx))?;
    Some(Change::other(trigger, Some(member_idx), moment))
}

/// Whether the capture shows who was a member before the generation with this index and number.
fn knows_all_members(group: &GroupBuilder, epoch_idx: usize, number: Option<i64>) -> bool {
    match epoch_idx.checked_sub(1).and_then(|idx| group.group.epochs.get(idx)) {
        Some(previous) => previous.is_complete,
        None => matches!(number, Some(0 | 1)),
    }
}

pub(super) fn answer_join(
    group: &mut GroupBuilder,
    member: Option<usize>,
    join: &GroupExchange<'_>,
) -> Option<()> {
    let (response, moment) = join.answer()?;
    if join.errors == [MEMBER_ID_REQUIRED] {
        group.event(moment, member, GroupEventKind::Named);
        return None;
    }
    if !join.errors.is_empty() {
        group.errors(join, member, &join.errors);
        return None;
    }
    let number = response.int("GenerationId")?;
    let is_leader = response.text("Leader").is_some_and(|id| Some(id) == join.text("MemberId"));
    // A static member that returns is never asked to assign the partitions (KIP-814).
    let must_assign = is_leader && response.flag("SkipAssignment") != Some(true);
    let may_return = join.text("GroupInstanceId").is_some() && !must_assign;
    let waited = join.exchange.latency().unwrap_or(0);
    if may_return && group.number.is_none() && number > 1 && waited < MAX_RETURN_TIME {
        group.number = Some(number);
    }
    if !may_return && is_replaced(group, member, number, response) {
        group.start_again();
    }
    // A consumer group names no leader, and leaves a member its old epoch until it has revoked partitions.
    let is_lagging = Some(number) < group.number && join.text("Leader").is_none();
    if !is_lagging {
        begin_unless_known(group, number, moment);
    }
    let is_open = |&idx: &usize| {
        let epoch = group.group.epochs.get(idx);
        epoch.is_some_and(|epoch| epoch.settled.is_none() || join.read.time <= epoch.start)
    };
    match group.recent_epoch(number).filter(is_open) {
        Some(epoch_idx) => add_join(group, epoch_idx, member, join)?,
        None => group.rejoined.extend(member),
    }
    if let Some(member_idx) = member {
        group.replace_static(member_idx, join.read.time);
        group.joining.remove(&member_idx);
        group.rejections.remove(&member_idx);
        // Whatever it asked for, this generation was the answer.
        group.pending.retain(|change| change.member != member || change.is_departure());
        group.member_mut(member)?.epoch = Some(number);
    }
    let reason = non_empty(join.request.text("Reason"));
    let what =
        GroupEventKind::Joined { epoch: number, is_leader, waited, reason, assignment: None };
    group.event(moment, member, what);
    Some(())
}

/// Whether the group or its cluster must have been replaced: a member that came after generation
/// `number` had begun has joined it. Only a classic coordinator names a leader.
fn is_replaced(
    group: &GroupBuilder,
    member: Option<usize>,
    number: i64,
    response: &Fields,
) -> bool {
    let epoch = group.recent_epoch(number).and_then(|idx| group.group.epochs.get(idx));
    let is_newcomer = |member: &Member| {
        let is_unlisted = epoch.is_some_and(|epoch| epoch.is_complete);
        member.epoch.is_none()
            && (is_unlisted || member.joins.iter().any(|join| join.is_new))
            && epoch.is_none_or(|epoch| epoch.start < member.first)
    };
    Some(number) <= group.number
        && response.text("Leader").is_some_and(|leader| !leader.is_empty())
        && member.and_then(|idx| group.group.members.get(idx)).is_some_and(is_newcomer)
}

fn begin_unless_known(group: &mut GroupBuilder, number: i64, moment: Moment) {
    if group.number == Some(number) || group.recent_epoch(number).is_some() {
        return;
    }
    if Some(number) < group.number {
        group.start_again();
    }
    let changes = end_rebalance(group);
    group.begin_epoch(number, moment, changes);
}

/// Returns the changes that a new generation has carried out.
fn end_rebalance(group: &mut GroupBuilder) -> Vec<Change> {
    group.joining.clear();
    group.rejoined.clear();
    mem::take(&mut group.pending)
}

/// Adds what a JoinGroup response says about its generation.
fn add_join(
    group: &mut GroupBuilder,
    epoch_idx: usize,
    member: Option<usize>,
    join: &GroupExchange<'_>,
) -> Option<()> {
    let (response, moment) = join.answer()?;
    let leader = group.member(response.text("Leader").unwrap_or_default(), moment.time);
    for row in response.rows("Members") {
        add_listed(group, epoch_idx, row, moment.time);
    }
    member.into_iter().for_each(|member| group.enrol(epoch_idx, member));
    let (earlier, [epoch, ..]) = group.group.epochs.split_at_mut_checked(epoch_idx)? else {
        return None;
    };
    // A join that was sent just before the previous generation began may have come too late for it.
    if let Some(previous) = earlier.last_mut()
        && let Some(late) =
            previous.changes.iter().position(|it| it.is_arrival() && it.member == member)
        && !previous.members.iter().any(|&it| Some(it) == member)
    {
        epoch.changes.retain(|change| change.member != member || change.is_departure());
        epoch.changes.push(previous.changes.remove(late));
    }
    let previous = earlier.last().filter(|previous| previous.number == epoch.number - 1);
    let since = previous.map(|previous| previous.start);
    let asked = first_join(join.index, &group.group.events, &join.exchange, since);
    epoch.asked = Some(epoch.asked.map_or(asked, |earlier| earlier.min(asked)));
    epoch.leader = leader.or(epoch.leader);
    epoch.protocol = non_empty(response.text("ProtocolName")).or(epoch.protocol.take());
    epoch.is_complete |=
        response.rows("Members").next().is_some() && join.exchange.response?.is_fully_captured();
    Some(())
}

/// Adds a member that the leader's response lists.
fn add_listed(group: &mut GroupBuilder, epoch_idx: usize, row: &Fields, time: i64) -> Option<()> {
    let member_idx = group.member(row.text("MemberId")?, time)?;
    let instance_id = non_empty(row.text("GroupInstanceId"));
    let is_known_instance = instance_id.as_ref().and_then(|id| group.static_member(id)).is_some();
    let number = group.group.epochs.get(epoch_idx)?.number;
    let knows_all = knows_all_members(group, epoch_idx, Some(number));
    let member = group.group.members.get_mut(member_idx)?;
    let epoch = group.group.epochs.get_mut(epoch_idx)?;
    if knows_all && member.epoch.is_none() && member.joins.is_empty() && !is_known_instance {
        epoch.changes.push(Change::arrival(member_idx, Moment::new(epoch.start, epoch.n)));
    }
    // The coordinator had not read its LeaveGroup, which waited behind a JoinGroup that was not captured.
    if member.left.is_some() {
        let is_own =
            |change: &mut Change| change.member == Some(member_idx) && change.is_departure();
        group.pending.extend(epoch.changes.extract_if(.., is_own));
    }
    member.instance_id = instance_id.or(member.instance_id.take());
    let start = epoch.start;
    group.replace_static(member_idx, start);
    group.enrol(epoch_idx, member_idx);
    Some(())
}

/// When the sender of `join` began to wait for the same rebalance, which followed a generation that
/// started at `since`. Its earlier connections may have been cut, and it may have a new member id.
pub(super) fn first_join(
    index: &Index,
    events: &[Event],
    join: &Exchange,
    since: Option<i64>,
) -> i64 {
    let (client, mut first) = (ClientKey::of(index, join), join.time());
    let recent = events.iter().rev().take_while(|event| Some(event.time) > since);
    let asked = recent.filter(|event| matches!(event.what, GroupEventKind::Asked { .. }));
    for earlier in asked.filter_map(|event| index.exchange(event.n as usize)) {
        let is_cut = earlier.status == Status::Unanswered
            && earlier.time() < first
            && earlier.server() == join.server()
            && ClientKey::of(index, &earlier) == client;
        let Some(timeline) = index.timeline(earlier.connection).filter(|_| is_cut) else {
            continue;
        };
        let closed = timeline.close.map_or(timeline.end, |(time, ..)| time);
        // Without the previous generation, a rebalance may have ended unseen during a long pause.
        if since.is_none() && first - closed > MAX_REJOIN_PAUSE {
            break;
        }
        first = earlier.time();
    }
    first
}

pub(super) fn answer_sync(
    group: &mut GroupBuilder,
    member: Option<usize>,
    sync: &GroupExchange<'_>,
) -> Option<()> {
    let (response, moment) = sync.answer()?;
    if !sync.errors.is_empty() {
        group.errors(sync, member, &sync.errors);
        return None;
    }
    let number = sync.request.int("GenerationId").unwrap_or(-1);
    let has_joined = group.member_mut(member).is_some_and(|member| member.epoch == Some(number));
    if Some(number) > group.number || !has_joined && group.heartbeating.is_empty() {
        begin_unless_known(group, number, moment);
    }
    if !member.is_some_and(|member| group.rejoined.contains(&member))
        && let Some(epoch) =
            group.recent_epoch(number).and_then(|idx| group.group.epochs.get_mut(idx))
    {
        epoch.settled = Some(moment.time);
        // The leader's request also has the assignments of members that were not captured.
        let mut assignments = sync.request.rows("Assignments").chain([response]);
        let follow_up = assignments.find_map(|row| connect_follow_up(row.inner("Assignment")?));
        epoch.follow_up = epoch.follow_up.take().or(follow_up);
    }
    if let Some(workload) = response.inner("Assignment").and_then(Workload::of)
        && let Some(member) = group.member_mut(member)
    {
        if !workload.standby_tasks.is_empty() {
            member.last_standby_assignment = Some(moment.n);
        }
        member.workloads.insert(moment.n, workload);
    }
    let assignment = response.inner("Assignment").and_then(consumer_protocol);
    let what = if response.is_empty("Assignment") {
        GroupEventKind::AssignedNothing { epoch: number }
    } else {
        GroupEventKind::Assigned { epoch: number, assignment }
    };
    group.event(moment, member, what);
    Some(())
}

/// Counts a Heartbeat, which is on the timeline only if it fails.
pub(super) fn heartbeat(group: &mut GroupBuilder, heartbeat: &GroupExchange<'_>) {
    group.group.heartbeats += 1;
    // librdkafka forgets its member id when it finds that its own session has expired.
    let forgotten = heartbeat.member_id().is_empty().then(|| {
        let connection = heartbeat.exchange.connection;
        let mut members = group.group.members.iter();
        members
            .rfind(|it| it.left.is_none() && it.last_request.is_some_and(|(n, _)| n == connection))
    });
    let forgotten = forgotten.flatten().map(|member| member.id.clone());
    let member = group.sender(forgotten.as_deref().unwrap_or(heartbeat.member_id()), heartbeat);
    group.errors(heartbeat, member, &heartbeat.errors);
    let number = heartbeat.request.int("GenerationId");
    // This generation began before the capture, or in a gap of it.
    if heartbeat.is_accepted() && number > group.number {
        if group.number.is_some() {
            end_rebalance(group);
        }
        group.number = number;
    }
}

pub(super) fn leave(
    group: &mut GroupBuilder,
    leave: &GroupExchange<'_>,
    note_leave: NoteLeave<'_>,
) {
    let single = leave.request.has("MemberId").then_some(&leave.request);
    for row in single.into_iter().chain(leave.request.rows("Members")) {
        // An administrator removes static members by their instance ids.
        let member = match (row.text("MemberId").unwrap_or_default(), row.text("GroupInstanceId")) {
            ("", Some(instance_id)) => group.static_member(instance_id),
            (member_id, _) => group.member(member_id, leave.exchange.time()),
        };
        let errors = leave.response.as_ref().map(|response| leave_errors(response, row));
        if let Some(errors) = errors.filter(|errors| !errors.is_empty()) {
            group.errors(leave, member, &errors);
            continue;
        }
        let reason = non_empty(row.text("Reason"));
        // A member that has only been given its id leaves without a rebalance.
        if let Some(member_idx) = member
            && group.last_event(member) != Some(&GroupEventKind::Named)
        {
            let trigger = Trigger::Left { reason: reason.clone() };
            group.pending.push(Change::departure(trigger, member_idx, leave.read));
        }
        let what = GroupEventKind::Left { reason, comes_back: false };
        group.leave(leave.read, member, what, note_leave);
    }
}

/// The error codes in a LeaveGroup response that apply to one member of the request.
fn leave_errors(response: &Fields, row: &Fields) -> Vec<i16> {
    // An absent instance id may be null in one message and empty in the other.
    let text = |fields: &Fields, name| fields.text(name).unwrap_or_default().to_owned();
    let is_same_member = |result: &&Fields| {
        ["MemberId", "GroupInstanceId"]
            .into_iter()
            .all(|name| text(result, name) == text(row, name))
    };
    let result = response.rows("Members").find(is_same_member);
    let mut errors = result.map_or_default(Fields::errors);
    let top_level = response.int("ErrorCode").unwrap_or(0) as i16;
    if top_level != 0 && !errors.contains(&top_level) {
        errors.push(top_level);
    }
    errors
}
