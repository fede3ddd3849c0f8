//! Handles the heartbeat-based protocols: consumer groups (KIP-848), share groups (KIP-932) and
//! streams groups (KIP-1071).
//!
//! A member sends its subscription and current assignment. The coordinator responds with the member
//! epoch and, when it changes, a new assignment.

use super::{
    GroupEventKind, GroupKind, Holdup, JoinRequest, Member, MemberWait, Moment,
    assignment::{tasks, topic_partitions},
    builder::GroupsBuilder,
};
use crate::analysis::history::{
    fields::{Fields, fields},
    periods::Period,
};
use crate::protocol::schema::Direction;
use crate::source::session::Exchange;

/// Special member epochs in requests: join, leave, and temporary leave by a static member. A
/// response with epoch 0 means that the member has not been given an epoch yet.
const JOIN_EPOCH: i64 = 0;
const LEAVE_EPOCH: i64 = -1;
const STATIC_LEAVE_EPOCH: i64 = -2;

/// The statuses with which a Streams coordinator assigns no tasks: missing source topics,
/// incorrectly partitioned topics and missing internal topics.
const TOPIC_STATUSES: std::ops::RangeInclusive<i64> = 1..=3;

pub(super) fn heartbeat(builder: &mut GroupsBuilder<'_>, exchange: &Exchange, kind: GroupKind) {
    let Some(request) = fields(builder.session, exchange, Direction::Request) else {
        return;
    };
    let response = fields(builder.session, exchange, Direction::Response);
    let group = builder.coordinated_group(request.text("GroupId").unwrap_or_default(), exchange);
    builder.set_kind(group, kind);
    let given = response
        .as_ref()
        .and_then(|response| response.text("MemberId"))
        .filter(|id| !id.is_empty());
    let member_id = given.or_else(|| request.text("MemberId"));
    let member = builder.sender(group, member_id.unwrap_or_default(), exchange);
    let request_epoch = request.int("MemberEpoch").unwrap_or(JOIN_EPOCH);
    let errors = response.as_ref().map(Fields::errors).unwrap_or_default();
    let leaves = matches!(request_epoch, LEAVE_EPOCH | STATIC_LEAVE_EPOCH) && errors.is_empty();
    let mut previous_epoch = None;
    if let Some(group) = builder.group_mut(group) {
        group.heartbeats += 1;
        if let Some(member) = member.and_then(|member| group.members.get_mut(member)) {
            previous_epoch = member.epoch.or((request_epoch > JOIN_EPOCH).then_some(request_epoch));
            update_member(member, &request);
            // A member that leaves may send an empty subscription.
            if request_epoch >= JOIN_EPOCH {
                update_subscription(member, &request);
                record_join(member, exchange, request_epoch == JOIN_EPOCH);
            }
            if request.array("TopicPartitions").or(request.array("ActiveTasks")).is_some() {
                member.ownership_reports.push(Moment::new(exchange.time(), exchange.n));
            }
            if leaves {
                member.epoch = None;
            }
        }
    }
    let sent = HeartbeatRequest { group, kind, member, epoch: request_epoch, previous_epoch };
    if leaves {
        builder.leave(group, member, exchange);
        let what =
            GroupEventKind::Left { reason: None, comes_back: request_epoch == STATIC_LEAVE_EPOCH };
        builder.event(group, Moment::new(exchange.time(), exchange.n), member, what);
    }
    let (Some(response), Some(message)) = (response, exchange.response) else {
        if request_epoch == JOIN_EPOCH {
            let moment = Moment::new(exchange.time(), exchange.n);
            builder.event(group, moment, member, GroupEventKind::Asked { reason: None });
        }
        return;
    };
    if !errors.is_empty() {
        builder.errors(group, exchange, member, &errors);
        return;
    }
    if let Some(entry) = builder.member_mut(group, member) {
        record_status(entry, member, &response, Moment::new(message.time, exchange.n));
    }
    let waited = exchange.latency().unwrap_or(0);
    handle_response(builder, &sent, &response, Moment::new(message.time, exchange.n), waited);
}

/// The parts of a heartbeat request needed to interpret its response.
struct HeartbeatRequest {
    group: usize,
    kind: GroupKind,
    member: Option<usize>,
    /// The member epoch in the request.
    epoch: i64,
    /// The member's epoch before this heartbeat.
    previous_epoch: Option<i64>,
}

/// Adds an event if the response leaves the member waiting or changes its epoch or assignment.
fn handle_response(
    builder: &mut GroupsBuilder<'_>,
    sent: &HeartbeatRequest,
    response: &Fields,
    moment: Moment,
    waited: i64,
) {
    let &HeartbeatRequest { group, member, previous_epoch, .. } = sent;
    let epoch = response.int("MemberEpoch").unwrap_or(0);
    if sent.epoch < JOIN_EPOCH || epoch < 0 {
        return;
    }
    if epoch == JOIN_EPOCH {
        let waits = builder.last_event(group, member) == Some(&GroupEventKind::Waits);
        if !waits {
            builder.event(group, moment, member, GroupEventKind::Waits);
        }
        return;
    }
    let assignment = match sent.kind {
        GroupKind::Streams => tasks(response),
        _ => topic_partitions(response, &builder.cluster),
    };
    if previous_epoch != Some(epoch) {
        enter_epoch(builder, group, epoch, moment, member);
    }
    let what = match (sent.epoch, previous_epoch) {
        (JOIN_EPOCH, _) => {
            GroupEventKind::Joined { epoch, is_leader: false, waited, reason: None, assignment }
        }
        (_, from) if from != Some(epoch) || assignment.is_some() => {
            GroupEventKind::Moved { from, to: epoch, assignment }
        }
        _ => return,
    };
    builder.event(group, moment, member, what);
}

/// Updates a member from its heartbeat request. Null fields mean "unchanged".
fn update_member(member: &mut Member, request: &Fields) {
    if let Some(instance_id) = request.text("InstanceId") {
        member.instance_id = Some(instance_id.into());
    }
    if let Some(timeout) = request.int("RebalanceTimeoutMs").filter(|&ms| ms >= 0) {
        member.rebalance_timeout_ms = Some(timeout);
    }
    member.left = None;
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

/// Records that a member moved to a new epoch.
fn enter_epoch(
    builder: &mut GroupsBuilder<'_>,
    group: usize,
    epoch: i64,
    moment: Moment,
    member: Option<usize>,
) {
    if let Some(entry) = builder.epoch(group, epoch, moment, member) {
        entry.settled = entry.settled.max(Some(moment.time));
    }
    if let Some(entry) = builder.member_mut(group, member) {
        entry.epoch = Some(epoch);
    }
}
