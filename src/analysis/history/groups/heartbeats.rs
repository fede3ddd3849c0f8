//! The coordinator of consumer groups (KIP-848), share groups (KIP-932) and streams groups (KIP-1071).
//!
//! A change that the coordinator accepts raises the group's epoch by one, and members reach an epoch one by one. The coordinator
//! may put off the assignment: if A, B and C join a group at epoch 1, all three can be answered with
//! epoch 2, which A's join caused. The next epoch is then 4, and carries out the joins of B and C.

use super::{
    Assigned, Group, GroupEventKind, Holdup, JoinRequest, MAX_INITIAL_EPOCH, Member, MemberWait,
    Moment, Trigger,
    assignment::{tasks, topic_partitions},
    builder::{GroupBuilder, NoteLeave},
    change::Change,
    exchange::GroupExchange,
    patterns::Patterns,
};
use crate::analysis::history::{defaults::MIN_SESSION_TIMEOUT, fields::Fields, periods::Period};
use crate::protocol::event::{MILLISECOND, SECOND};
use crate::protocol::explain::Cluster;
use crate::protocol::schema::{ApiKey, error_codes::UNKNOWN_MEMBER_ID};
use crate::source::session::Exchange;

/// Special member epochs in requests: join, leave, and temporary leave by a static member. A
/// response with epoch 0 means that the member has not been given an epoch yet.
const JOIN_EPOCH: i64 = 0;
const LEAVE_EPOCH: i64 = -1;
const STATIC_LEAVE_EPOCH: i64 = -2;

/// The statuses with which a Streams coordinator assigns no tasks: missing source topics,
/// incorrectly partitioned topics and missing internal topics.
const TOPIC_STATUSES: std::ops::RangeInclusive<i64> = 1..=3;

/// How long a coordinator may put off an assignment: twice the default of
/// `group.consumer.assignment.interval.ms`.
const MAX_ASSIGNMENT_DELAY: i64 = 2 * SECOND;

/// Reads a heartbeat, and returns the index of its sender.
pub(super) fn read(
    group: &mut GroupBuilder,
    heartbeat: &GroupExchange<'_>,
    cluster: &Cluster,
    note_leave: NoteLeave<'_>,
) -> Option<usize> {
    let GroupExchange { request, exchange, read, .. } = heartbeat;
    group.group.heartbeats += 1;
    let epoch = request.int("MemberEpoch").unwrap_or(JOIN_EPOCH);
    let holder = request.text("InstanceId").and_then(|id| group.static_member(id));
    // A static member keeps its place until its session expires. A classic one leaves without a word.
    let former = holder.and_then(|idx| group.group.members.get(idx)).filter(|former| {
        let is_away =
            matches!(group.last_event(holder), Some(GroupEventKind::Left { comes_back: true, .. }));
        let is_classic = former.session_timeout_ms.is_some() && former.left.is_none();
        (is_away || is_classic) && read.time.saturating_sub(former.last) < former.session_timeout()
    });
    let former_join = former.map(|former| former.joins.last().cloned());
    if epoch >= JOIN_EPOCH {
        group.admit(heartbeat, epoch == JOIN_EPOCH);
    }
    note_unannounced_eviction(group, heartbeat, epoch == JOIN_EPOCH);
    let member_idx = group.sender(heartbeat.member_id(), heartbeat);
    let (mut change, mut was_member) = (None, false);
    if let Some((member, idx)) = group.member_mut(member_idx).zip(member_idx) {
        was_member = member.epoch.is_some() || former_join.is_some();
        let earlier = former_join.unwrap_or_else(|| member.joins.last().cloned());
        let has_left = member.left.is_some();
        if epoch < JOIN_EPOCH && heartbeat.errors.contains(&UNKNOWN_MEMBER_ID) {
            member.refused_leave = Some(exchange.n);
        }
        update_member(member, request, exchange, epoch);
        let subscriptions = member.joins.last().zip(earlier);
        if subscriptions.is_some_and(|(now, before)| now.changes_subscription(&before)) {
            change = Some(Change::other(Trigger::SubscriptionChanged, member_idx, *read));
        }
        if epoch == LEAVE_EPOCH && !has_left {
            change = Some(Change::departure(Trigger::Left { reason: None }, idx, *read));
        } else if epoch == JOIN_EPOCH
            && !was_member
            && heartbeat.errors.is_empty()
            && group.joining.insert(idx)
        {
            change = Some(Change::arrival(idx, *read));
        }
    }
    if !heartbeat.errors.is_empty() {
        return member_idx;
    }
    if let Some(idx) = member_idx {
        if epoch == LEAVE_EPOCH {
            group.heartbeating.remove(&idx);
        } else {
            group.heartbeating.insert(idx);
        }
    }
    if !was_member && heartbeat.is_accepted() && Some(epoch) > group.number.max(Some(JOIN_EPOCH)) {
        // The member reached this epoch before the capture showed it.
        if group.number.is_some() {
            carry_out(group, epoch);
        }
        group.number = Some(epoch);
    }
    // One heartbeat raises the epoch once, even if it both notices a change and makes one.
    let noticed = group.topic_change.take();
    group.pending.extend(change.or(noticed).map(|change| Change {
        is_served_join: change.is_arrival()
            && assignment(heartbeat, cluster).is_some_and(|it| has_partitions(&it)),
        answered: exchange.response.map_or(read.time, |response| response.time),
        ..change
    }));
    if matches!(epoch, LEAVE_EPOCH | STATIC_LEAVE_EPOCH) {
        let what = GroupEventKind::Left { reason: None, comes_back: epoch == STATIC_LEAVE_EPOCH };
        group.leave(*read, member_idx, what, note_leave);
    } else if epoch == JOIN_EPOCH && heartbeat.answer().is_none() {
        group.event(*read, member_idx, GroupEventKind::Asked { reason: None });
    }
    member_idx
}

/// Dates the eviction of a member that joins again without having left. If its coordinator has failed
/// since, no error may tell of the eviction, but an epoch without a cause does: one that this
/// coordinator began after the member had missed its heartbeats.
fn note_unannounced_eviction(
    group: &mut GroupBuilder,
    heartbeat: &GroupExchange<'_>,
    is_join: bool,
) -> Option<()> {
    let member_idx = group.known_member(heartbeat.member_id())?;
    let Group { members, epochs, .. } = &mut group.group;
    let member = members.get_mut(member_idx).filter(|it| it.left.is_none() && !it.has_gaps)?;
    if let Some(heard) = member.last_heartbeat.take() {
        let least_silence = MIN_SESSION_TIMEOUT.max(member.heartbeat_interval.saturating_mul(2));
        let server = |n: u32| heartbeat.index.exchange(n as usize).map(|it| it.server());
        let n_earlier = epochs.partition_point(|it| it.start - heard.time < least_silence);
        let mut later = epochs.iter().skip(n_earlier);
        let eviction = later.find(|it| it.changes.is_empty() && server(it.n) == server(heard.n));
        member.suspected_eviction = eviction.map(|it| (it.n, Period::new(heard.time, it.start)));
    }
    let (n, silence) = member.suspected_eviction.take_if(|_| is_join)?;
    if member.silence_before_eviction.is_none_or(|(_, known)| known.start > silence.end) {
        member.silence_before_eviction = Some((n, silence));
    }
    Some(())
}

/// Notes an accepted request that creates or deletes topics, or adds partitions to them.
pub(super) fn change_topics(
    group: &mut GroupBuilder,
    request: &GroupExchange<'_>,
    patterns: &mut Patterns,
) {
    let mut members = group.group.members.iter().filter(|member| member.left.is_none());
    let is_subscribed = |member: &Member| {
        let mut topics = request.index.topics(&request.exchange);
        topics.any(|topic| {
            member.topics.iter().any(|subscribed| **subscribed == *topic)
                || member.topic_patterns.iter().any(|pattern| patterns.matches(pattern, topic))
        })
    };
    if members.any(is_subscribed) {
        let trigger = Trigger::TopicChanged { api: request.api() };
        group.topic_change = Some(Change::other(trigger, None, request.read));
    }
}

/// Adds an event if the response fails, leaves the member waiting, or changes its epoch or assignment.
pub(super) fn answer(
    group: &mut GroupBuilder,
    member: Option<usize>,
    heartbeat: &GroupExchange<'_>,
    cluster: &Cluster,
) -> Option<()> {
    let (response, moment) = heartbeat.answer()?;
    if !heartbeat.errors.is_empty() {
        group.errors(heartbeat, member, &heartbeat.errors);
        if heartbeat.errors.contains(&UNKNOWN_MEMBER_ID) {
            group.member_mut(member)?.epoch = None;
        }
        return None;
    }
    let sent = heartbeat.request.int("MemberEpoch").unwrap_or(JOIN_EPOCH);
    let mut from = (sent > JOIN_EPOCH).then_some(sent);
    if let Some(entry) = group.member_mut(member) {
        record_status(entry, member, response, moment);
        let interval_ms = response.int("HeartbeatIntervalMs").unwrap_or(0);
        entry.heartbeat_interval = interval_ms.saturating_mul(MILLISECOND);
        entry.last_heartbeat = Some(moment);
        from = entry.epoch.or(from);
    }
    let to = response.int("MemberEpoch").unwrap_or(JOIN_EPOCH);
    if sent < JOIN_EPOCH || to < JOIN_EPOCH {
        return None;
    }
    if to == JOIN_EPOCH {
        if group.last_event(member) != Some(&GroupEventKind::Waits) {
            group.event(moment, member, GroupEventKind::Waits);
        }
        return None;
    }
    let assignment = assignment(heartbeat, cluster);
    if from != Some(to) {
        reach_epoch(group, member, heartbeat, to, moment);
    } else if assignment.is_none() && Some(to) == group.number {
        // The group is at rest, so earlier requests have raised no epoch.
        let since = heartbeat.read.time.saturating_sub(MAX_ASSIGNMENT_DELAY);
        group.pending.retain(|change| change.at.time > since);
    }
    if let Some(member_idx) = member {
        group.replace_static(member_idx, heartbeat.read.time);
        group.joining.remove(&member_idx);
        group.member_mut(member)?.epoch = Some(to);
    }
    if sent == JOIN_EPOCH {
        let waited = heartbeat.exchange.latency().unwrap_or(0);
        let what = GroupEventKind::Joined {
            epoch: to,
            is_leader: false,
            waited,
            reason: None,
            assignment,
        };
        group.event(moment, member, what);
    } else if from != Some(to) || assignment.is_some() {
        group.event(moment, member, GroupEventKind::Moved { from, to, assignment });
    }
    Some(())
}

/// Moves a member to epoch `number`, and begins that epoch if the member is the first.
fn reach_epoch(
    group: &mut GroupBuilder,
    member: Option<usize>,
    heartbeat: &GroupExchange<'_>,
    number: i64,
    moment: Moment,
) -> Option<()> {
    let is_served_join = |it: &Change| it.is_served_join && it.member == member;
    let is_static = heartbeat.request.text("InstanceId").is_some();
    if is_static && group.number.is_none() && number > MAX_INITIAL_EPOCH {
        // It may have returned to an epoch that began before the capture.
        group.number = Some(number);
    }
    // An epoch never falls, and has no partitions for a member that came after it began.
    let is_later = group.group.epochs.last().is_none_or(|last| last.start < heartbeat.read.time);
    let is_newcomer = !is_static && group.pending.iter().any(is_served_join);
    if is_later && (Some(number) < group.number || Some(number) == group.number && is_newcomer) {
        group.start_again();
    }
    let is_known = group.number == Some(number) || group.recent_epoch(number).is_some();
    if !is_known {
        let changes = carry_out(group, number);
        group.begin_epoch(number, moment, changes);
    }
    group.pending.retain(|change| !is_served_join(change));
    let epoch_idx = group.recent_epoch(number)?;
    let holder = heartbeat.request.text("InstanceId").and_then(|id| group.static_member(id));
    // A static member that takes its place back finds the epoch settled.
    if !is_known || holder.is_none_or(|holder| Some(holder) == member) {
        group.group.epochs.get_mut(epoch_idx)?.settled = Some(moment.time);
    }
    group.enrol(epoch_idx, member?);
    Some(())
}

/// Removes the pending changes that have raised the epoch to `number`: the earliest ones, and any join
/// that got partitions. The order of heartbeats that overlap in time is unknown.
fn carry_out(group: &mut GroupBuilder, number: i64) -> Vec<Change> {
    let mut inherited = Vec::from_iter(group.pending.extract_if(.., |change| change.is_inherited));
    group.pending.sort_by_key(|change| !change.is_served_join);
    let n_changes = match group.number {
        Some(current) => usize::try_from(number - current).unwrap_or(0),
        None if number <= MAX_INITIAL_EPOCH => 1,
        None => usize::MAX,
    };
    let mut changes = Vec::from_iter(group.pending.drain(..n_changes.min(group.pending.len())));
    for earlier in changes.iter_mut().filter(|change| !change.is_served_join) {
        for later in group.pending.iter_mut().take_while(|it| it.at.time < earlier.answered) {
            (earlier.is_epoch_uncertain, later.is_epoch_uncertain) = (true, true);
        }
    }
    changes.append(&mut inherited);
    changes
}

fn assignment(heartbeat: &GroupExchange<'_>, cluster: &Cluster) -> Option<Vec<Assigned>> {
    let response = heartbeat.response.as_ref()?;
    match heartbeat.api() {
        ApiKey::STREAMS_GROUP_HEARTBEAT => tasks(response),
        _ => topic_partitions(response, cluster),
    }
}

fn has_partitions(assignment: &[Assigned]) -> bool {
    assignment.iter().any(|assigned| !assigned.partitions.is_empty())
}

/// Updates a member from its heartbeat request. Null fields mean "unchanged".
fn update_member(member: &mut Member, request: &Fields, exchange: &Exchange, epoch: i64) {
    if let Some(timeout) = request.int("RebalanceTimeoutMs").filter(|&ms| ms >= 0) {
        member.rebalance_timeout_ms = Some(timeout);
    }
    member.left = None;
    // A member that leaves may send an empty subscription.
    if epoch >= JOIN_EPOCH {
        update_subscription(member, request);
        record_join(member, exchange, epoch == JOIN_EPOCH);
    }
    if request.array("TopicPartitions").or(request.array("ActiveTasks")).is_some() {
        member.ownership_reports.push(Moment::new(exchange.time(), exchange.n));
    }
}

fn update_subscription(member: &mut Member, request: &Fields) {
    if request.array("SubscribedTopicNames").is_some() {
        let topics = request.texts("SubscribedTopicNames");
        member.topics = topics.map(Into::into).collect();
    }
    if let Some(regex) = request.text("SubscribedTopicRegex") {
        // An empty regular expression ends the subscription by pattern.
        member.topic_patterns = if regex.is_empty() { Vec::new() } else { vec![regex.into()] };
    }
    if let Some(topology) = request.inner("Topology") {
        let sources = |name| {
            let rows = topology.rows("Subtopologies");
            rows.flat_map(|row| row.texts(name)).map(Into::into).collect()
        };
        member.topics = sources("SourceTopics");
        member.topic_patterns = sources("SourceTopicRegex");
    }
}

/// Records a heartbeat that joins the group or changes the member's subscription.
fn record_join(member: &mut Member, exchange: &Exchange, is_new: bool) {
    let mut names: Vec<&str> =
        member.topics.iter().chain(&member.topic_patterns).map(AsRef::as_ref).collect();
    names.sort_unstable();
    let known = member
        .joins
        .last()
        .and_then(|join| join.subscription.as_ref())
        .into_iter()
        .flatten()
        .map(|name| &**name);
    if is_new || !known.eq(names.iter().copied()) {
        let subscription = (!names.is_empty()).then(|| names.into_iter().map(Into::into).collect());
        member.joins.push(JoinRequest {
            time: exchange.time(),
            n: exchange.n,
            connection: exchange.connection,
            is_new,
            reason: None,
            subscription,
            config_offset: None,
            has_new_config: false,
        });
    }
}

/// Starts, extends or ends the period in which a Streams coordinator withholds tasks.
fn record_status(
    member: &mut Member,
    member_idx: Option<usize>,
    response: &Fields,
    moment: Moment,
) {
    let is_about_topics = |row: &&Fields| {
        let code = row.int("StatusCode");
        code.is_some_and(|code| TOPIC_STATUSES.contains(&code))
    };
    let status = response.rows("Status").find(is_about_topics);
    let open = member.withheld.last_mut().filter(|wait| !wait.is_over);
    match (status, open) {
        (Some(_), Some(wait)) => wait.period.end = moment.time,
        (None, Some(wait)) => wait.is_over = true,
        (Some(status), None) => member.withheld.push(MemberWait {
            period: Period::at(moment.time),
            is_over: false,
            n: moment.n,
            member: member_idx,
            holdup: Holdup::Topics(status.text("StatusDetail").unwrap_or_default().into()),
        }),
        (None, None) => {}
    }
}
