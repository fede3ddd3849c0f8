//! Handles the classic group protocol (JoinGroup, SyncGroup, Heartbeat, LeaveGroup) and the APIs
//! common to all groups (OffsetCommit, OffsetFetch, FindCoordinator).

use super::{
    Event, Group, GroupEventKind, GroupKind, JoinRequest, Member, Moment, Workload,
    assignment::{connect_follow_up, consumer_protocol},
    builder::GroupsBuilder,
};
use crate::analysis::history::{
    fields::{Fields, fields},
    offsets::ClientKey,
};
use crate::protocol::event::SECOND;
use crate::protocol::schema::{Direction, error_codes::MEMBER_ID_REQUIRED};
use crate::source::session::{Exchange, Index, Status};

/// The FindCoordinator `KeyType` for a group coordinator.
const GROUP_COORDINATOR: i64 = 0;

/// How long a client takes to ask again after it has lost a JoinGroup, with its backoff.
const MAX_REJOIN_PAUSE: i64 = 5 * SECOND;

/// Decodes the request and, if it was captured, the response.
fn decode_exchange(
    builder: &GroupsBuilder<'_>,
    exchange: &Exchange,
) -> Option<(Fields, Option<Fields>)> {
    let request = fields(builder.session, exchange, Direction::Request)?;
    Some((request, fields(builder.session, exchange, Direction::Response)))
}

fn non_empty(text: Option<&str>) -> Option<Box<str>> {
    text.filter(|text| !text.is_empty()).map(Into::into)
}

pub(super) fn join(builder: &mut GroupsBuilder<'_>, exchange: &Exchange) {
    let Some((request, response)) = decode_exchange(builder, exchange) else {
        return;
    };
    let group = builder.coordinated_group(request.text("GroupId").unwrap_or_default(), exchange);
    builder.set_kind(group, GroupKind::Classic);
    let text = |name| {
        let given = response
            .as_ref()
            .and_then(|response| response.text(name))
            .filter(|text| !text.is_empty());
        non_empty(given.or_else(|| request.text(name)))
    };
    let member_id = text("MemberId");
    let protocol_type = text("ProtocolType");
    let member = builder.sender(group, member_id.as_deref().unwrap_or_default(), exchange);
    if let Some(entry) = builder.group_mut(group) {
        entry.protocol_type = protocol_type.or(entry.protocol_type.take());
        if let Some(member) = member.and_then(|member| entry.members.get_mut(member)) {
            update_member(member, &request, exchange);
        }
    }
    let reason = non_empty(request.text("Reason"));
    let (Some(response), Some(message)) = (response, exchange.response) else {
        let moment = Moment::new(exchange.time(), exchange.n);
        builder.event(group, moment, member, GroupEventKind::Asked { reason });
        return;
    };
    let moment = Moment::new(message.time, exchange.n);
    match response.int("ErrorCode") {
        Some(0) => {}
        Some(code) if code == i64::from(MEMBER_ID_REQUIRED) => {
            builder.event(group, moment, member, GroupEventKind::Named);
            return;
        }
        _ => {
            builder.errors(group, exchange, member, &response.errors());
            return;
        }
    }
    let Some(number) = response.int("GenerationId") else {
        return;
    };
    let leader = response.text("Leader").unwrap_or_default();
    let is_leader = member_id.as_deref() == Some(leader);
    let leader = builder.member(group, leader, message.time);
    let listed: Vec<usize> = response
        .rows("Members")
        .filter_map(|row| builder.member(group, row.text("MemberId")?, message.time))
        .collect();
    let requested_at = first_request(builder, group, exchange, number);
    let is_complete = !listed.is_empty() && message.is_fully_captured();
    if let Some(member) = member {
        builder.restart_if_empty(group, number, moment, member);
    }
    if let Some(epoch) = builder.epoch(group, number, moment, listed.into_iter().chain(member)) {
        epoch.leader = leader.or(epoch.leader);
        epoch.protocol = non_empty(response.text("ProtocolName")).or(epoch.protocol.take());
        epoch.asked = epoch.asked.into_iter().chain(requested_at).min();
        epoch.is_complete |= is_complete;
    }
    let what = GroupEventKind::Joined {
        epoch: number,
        is_leader,
        waited: exchange.latency().unwrap_or(0),
        reason,
        assignment: None,
    };
    builder.event(group, moment, member, what);
}

/// When the sender of `answered` first asked to join generation `number`.
fn first_request(
    builder: &mut GroupsBuilder<'_>,
    group: usize,
    answered: &Exchange,
    number: i64,
) -> Option<i64> {
    let index = builder.index;
    let group = builder.group_mut(group).filter(|_| answered.request.is_some())?;
    let previous = group.epochs.iter().rfind(|epoch| epoch.number == number - 1);
    Some(first_join(index, &group.events, answered, previous.map(|epoch| epoch.start)))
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

/// Updates a member from its JoinGroup request.
fn update_member(member: &mut Member, request: &Fields, exchange: &Exchange) {
    member.rebalance_timeout_ms = request.int("RebalanceTimeoutMs");
    member.session_timeout_ms = request.int("SessionTimeoutMs");
    member.instance_id = non_empty(request.text("GroupInstanceId"));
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

pub(super) fn sync(builder: &mut GroupsBuilder<'_>, exchange: &Exchange) {
    let Some((request, response)) = decode_exchange(builder, exchange) else {
        return;
    };
    let group = builder.coordinated_group(request.text("GroupId").unwrap_or_default(), exchange);
    builder.set_kind(group, GroupKind::Classic);
    let member_id = request.text("MemberId").unwrap_or_default();
    let member = builder.sender(group, member_id, exchange);
    let (Some(response), Some(message)) = (response, exchange.response) else {
        return;
    };
    let errors = response.errors();
    if !errors.is_empty() {
        builder.errors(group, exchange, member, &errors);
        return;
    }
    let number = request.int("GenerationId").unwrap_or(-1);
    let moment = Moment::new(message.time, exchange.n);
    if let Some(epoch) = builder.epoch(group, number, moment, None) {
        epoch.settled = epoch.settled.max(Some(message.time));
        // The leader's request also has the assignments of members that were not captured.
        let follow_up = request
            .rows("Assignments")
            .chain([&response])
            .find_map(|row| connect_follow_up(row.inner("Assignment")?));
        epoch.follow_up = epoch.follow_up.take().or(follow_up);
    }
    if let Some(workload) = response.inner("Assignment").and_then(Workload::of)
        && let Some(member) = builder.member_mut(group, member)
    {
        if !workload.standby_tasks.is_empty() {
            member.last_standby_assignment = Some(exchange.n);
        }
        member.workloads.insert(exchange.n, workload);
    }
    let assignment = response.inner("Assignment").and_then(consumer_protocol);
    let what = if response.is_empty("Assignment") {
        GroupEventKind::AssignedNothing { epoch: number }
    } else {
        GroupEventKind::Assigned { epoch: number, assignment }
    };
    builder.event(group, moment, member, what);
}

pub(super) fn heartbeat(builder: &mut GroupsBuilder<'_>, exchange: &Exchange) {
    if let Some(group) = count_request(builder, exchange, |group| group.heartbeats += 1) {
        builder.set_kind(group, GroupKind::Classic);
    }
}

/// Counts a Heartbeat or OffsetCommit request, and returns the index of its group. Such a request
/// appears on the timeline only if it fails.
fn count_request(
    builder: &mut GroupsBuilder<'_>,
    exchange: &Exchange,
    count: impl FnOnce(&mut Group),
) -> Option<usize> {
    let request = fields(builder.session, exchange, Direction::Request)?;
    let group = builder.coordinated_group(request.text("GroupId").unwrap_or_default(), exchange);
    let member_id = request.text("MemberId").unwrap_or_default();
    let member = builder.sender(group, member_id, exchange);
    if let Some(group) = builder.group_mut(group) {
        count(group);
    }
    if let Some(member) = builder.member_mut(group, member) {
        if member.instance_id.is_none() {
            member.instance_id = non_empty(request.text("GroupInstanceId"));
        }
        record_progress(member, &request, exchange);
    }
    // Heartbeats and commits are frequent, so avoid decoding a response whose error codes are
    // already in the index.
    if exchange.is_looked_into {
        let index = builder.index;
        builder.errors(group, exchange, member, index.sent_errors(exchange));
    } else {
        let response = fields(builder.session, exchange, Direction::Response);
        let errors = response.map(|response| response.errors());
        builder.errors(group, exchange, member, &errors.unwrap_or_default());
    }
    Some(group)
}

/// Records the time of an OffsetCommit whose offsets differ from the member's previous commit.
fn record_progress(member: &mut Member, request: &Fields, exchange: &Exchange) {
    let partitions = request.rows("Topics").flat_map(|row| row.rows("Partitions"));
    let offsets = partitions.filter_map(|row| row.int("CommittedOffset"));
    let sum = offsets.reduce(i64::wrapping_add);
    if sum.is_some() && sum != member.committed {
        member.committed = sum;
        member.progress.push(exchange.time());
    }
}

pub(super) fn leave(builder: &mut GroupsBuilder<'_>, exchange: &Exchange) {
    let Some((request, response)) = decode_exchange(builder, exchange) else {
        return;
    };
    let group = builder.coordinated_group(request.text("GroupId").unwrap_or_default(), exchange);
    builder.set_kind(group, GroupKind::Classic);
    let moment = Moment::new(exchange.time(), exchange.n);
    let left = |builder: &mut GroupsBuilder<'_>, row: &Fields| {
        let member_id = row.text("MemberId").unwrap_or_default();
        // An administrator removes static members by their instance ids.
        let member = match (member_id, row.text("GroupInstanceId")) {
            ("", Some(instance_id)) => builder.instance(group, instance_id),
            (member_id, _) => builder.member(group, member_id, exchange.time()),
        };
        let errors =
            response.as_ref().map(|response| leave_errors(response, row)).unwrap_or_default();
        if !errors.is_empty() {
            builder.errors(group, exchange, member, &errors);
            return;
        }
        builder.leave(group, member, exchange);
        let what =
            GroupEventKind::Left { reason: non_empty(row.text("Reason")), comes_back: false };
        builder.event(group, moment, member, what);
    };
    if request.text("MemberId").is_some() {
        left(builder, &request);
    }
    for row in request.rows("Members") {
        left(builder, row);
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
    let mut errors = result.map(Fields::errors).unwrap_or_default();
    let top_level = response.int("ErrorCode").unwrap_or(0) as i16;
    if top_level != 0 && !errors.contains(&top_level) {
        errors.push(top_level);
    }
    errors
}

pub(super) fn offset_commit(builder: &mut GroupsBuilder<'_>, exchange: &Exchange) {
    count_request(builder, exchange, |group| group.commits += 1);
}

/// Counts an OffsetFetch and records its errors. From version 8, one request can cover several
/// groups (KIP-709).
pub(super) fn offset_fetch(builder: &mut GroupsBuilder<'_>, exchange: &Exchange) {
    let Some((request, response)) = decode_exchange(builder, exchange) else {
        return;
    };
    let mut fetched = |row: &Fields, errors: &[i16]| {
        let Some(id) = row.text("GroupId") else {
            return;
        };
        let group = builder.coordinated_group(id, exchange);
        let member_id = row.text("MemberId").unwrap_or_default();
        let member = builder.sender(group, member_id, exchange);
        if let Some(group) = builder.group_mut(group) {
            group.offset_fetches += 1;
        }
        builder.errors(group, exchange, member, errors);
    };
    let errors = response.as_ref().map(Fields::errors).unwrap_or_default();
    fetched(&request, &errors);
    for row in request.rows("Groups") {
        let mut results = response.iter().flat_map(|response| response.rows("Groups"));
        let result = results.find(|result| result.text("GroupId") == row.text("GroupId"));
        let errors = result.map(Fields::errors);
        fetched(row, &errors.unwrap_or_default());
    }
}

/// Records the location of coordinators. A successful lookup alone does not create a group.
pub(super) fn find_coordinator(builder: &mut GroupsBuilder<'_>, exchange: &Exchange) {
    let Some((request, Some(response))) = decode_exchange(builder, exchange) else {
        return;
    };
    if request.int("KeyType").unwrap_or(GROUP_COORDINATOR) != GROUP_COORDINATOR {
        return;
    }
    let mut locate = |id: Option<&str>, row: &Fields| {
        let Some(id) = id else {
            return;
        };
        let errors = row.errors();
        if !errors.is_empty() {
            let group = builder.group(id);
            builder.errors(group, exchange, None, &errors);
            return;
        }
        let int = |name| row.int(name);
        let node = int("NodeId").and_then(|node| i32::try_from(node).ok());
        let port = int("Port").and_then(|port| u16::try_from(port).ok());
        if let (Some(node), Some(host), Some(port)) = (node, row.text("Host"), port) {
            builder.add_coordinator(id, node, host, port);
        }
    };
    for row in response.rows("Coordinators") {
        locate(row.text("Key"), row);
    }
    if response.int("NodeId").is_some() {
        locate(request.text("Key"), &response);
    }
}
