//! Accumulates group timelines and looks up groups, members and epochs by id.

use std::collections::{HashMap, HashSet};

use super::{
    Coordinator, Epoch, Event, Group, GroupEventKind, GroupKind, Member, Moment, expiry,
    fetch_pauses::FetchPauses,
};
use crate::analysis::history::{failure::Failure, periods::Period};
use crate::protocol::explain::Cluster;
use crate::protocol::schema::error_codes::{FENCED_MEMBER_EPOCH, UNKNOWN_MEMBER_ID};
use crate::source::session::{Exchange, Index, Session};

/// A broker that a FindCoordinator response named as a group's coordinator.
#[derive(PartialEq)]
struct Node {
    id: i32,
    host: Box<str>,
    port: u16,
}

/// Number of most recent epochs that a delayed response can still refer to.
const MAX_RECENT_EPOCHS: usize = 2;

/// The group timelines under construction.
pub(super) struct GroupsBuilder<'s> {
    pub(super) session: &'s Session,
    pub(super) index: &'s Index,
    pub(super) cluster: std::sync::Arc<Cluster>,
    pub(super) fetch_pauses: FetchPauses,
    groups: Vec<Group>,
    by_id: HashMap<Box<str>, usize>,
    members: HashMap<(usize, Box<str>), usize>,
    /// Keeps [`Epoch::members`] free of duplicates. Each entry holds a group's index, the first
    /// exchange of one of its epochs, and a member's index.
    enrolled: HashSet<(usize, u32, usize)>,
    nodes: HashMap<Box<str>, Vec<Node>>,
}

impl<'s> GroupsBuilder<'s> {
    pub(super) fn new(session: &'s Session, index: &'s Index) -> GroupsBuilder<'s> {
        GroupsBuilder {
            session,
            index,
            cluster: session.cluster(),
            fetch_pauses: FetchPauses::default(),
            groups: Vec::new(),
            by_id: HashMap::new(),
            members: HashMap::new(),
            enrolled: HashSet::new(),
            nodes: HashMap::new(),
        }
    }

    /// Completes the timelines: adds expired members, sorts events and resolves coordinator node
    /// ids.
    pub(super) fn finish(mut self) -> Vec<Group> {
        self.fetch_pauses.finish(self.index, &mut self.groups);
        for group in &mut self.groups {
            expiry::add_expired_members(group);
            group.events.sort_by_key(|event| event.time);
            let nodes = self.nodes.get(&group.id).map_or(&[][..], Vec::as_slice);
            let named = sole_coordinator(&group.coordinators, nodes);
            for coordinator in &mut group.coordinators {
                coordinator.node = named
                    .or_else(|| self.session.broker_at(self.index, coordinator.endpoint, None));
            }
        }
        self.groups
    }

    /// Returns the index of a group, creating the group if needed.
    pub(super) fn group(&mut self, id: &str) -> usize {
        if let Some(&group) = self.by_id.get(id) {
            return group;
        }
        self.groups.push(Group { id: id.into(), ..Group::default() });
        self.by_id.insert(id.into(), self.groups.len() - 1);
        self.groups.len() - 1
    }

    /// Returns the index of a group, creating the group if needed, and records the exchange's
    /// server as a coordinator of the group.
    pub(super) fn coordinated_group(&mut self, id: &str, exchange: &Exchange) -> usize {
        let group = self.group(id);
        let server = self.index.connection(exchange.connection).map(|connection| connection.server);
        if let Some(entry) = self.groups.get_mut(group)
            && let Some(endpoint) = server
            && !entry.coordinators.iter().any(|known| known.endpoint == endpoint)
        {
            entry.coordinators.push(Coordinator { endpoint, node: None });
        }
        group
    }

    pub(super) fn group_mut(&mut self, group: usize) -> Option<&mut Group> {
        self.groups.get_mut(group)
    }

    pub(super) fn member_mut(
        &mut self,
        group: usize,
        member_idx: Option<usize>,
    ) -> Option<&mut Member> {
        self.groups.get_mut(group)?.members.get_mut(member_idx?)
    }

    pub(super) fn set_kind(&mut self, group: usize, kind: GroupKind) {
        if let Some(group) = self.groups.get_mut(group) {
            group.kind = Some(kind);
        }
    }

    /// Returns the index of a member, creating the member if needed, and records that the member
    /// sent the exchange's request.
    pub(super) fn sender(&mut self, group: usize, id: &str, exchange: &Exchange) -> Option<usize> {
        let member_idx = self.member(group, id, exchange.time())?;
        let connection = self.index.connection(exchange.connection);
        let index = self.index;
        let group = self.groups.get_mut(group)?;
        let member = group.members.get_mut(member_idx)?;
        if let Some(client_id) = exchange.client_id {
            member.client_id = Some(index.name(client_id).into());
        }
        member.host = index.client_address(exchange.connection);
        let is_eviction = |code: &i16| matches!(*code, UNKNOWN_MEMBER_ID | FENCED_MEMBER_EPOCH);
        if member.silence_before_eviction.is_none()
            && !member.has_gaps
            && index.sent_errors(exchange).iter().any(is_eviction)
        {
            let previous = member.last_request.and_then(|(_, n)| index.exchange(n as usize));
            let since = match previous {
                // A member that waits for a response is not silent.
                Some(previous) => previous.response.map(|response| response.time),
                None => index
                    .times()
                    .filter(|_| connection.is_some_and(|connection| !connection.from_start))
                    .map(|(start, _)| start),
            };
            let since = since.unwrap_or(exchange.time());
            member.silence_before_eviction =
                Some((exchange.n, Period::new(since, exchange.time())));
        }
        member.last_request = Some((exchange.connection, exchange.n));
        member.has_gaps = connection
            .is_some_and(|connection| connection.counts.a.lost + connection.counts.b.lost > 0);
        let time = exchange.request.map_or(exchange.time(), |request| request.time);
        member.last = member.last.max(time);
        // Exchanges arrive in request order but an epoch starts at a response, so this request may
        // predate an epoch that is already recorded.
        for epoch in group.epochs.iter_mut().rev().take(MAX_RECENT_EPOCHS) {
            if let Some(last) = epoch.last_seen_before.get_mut(&member_idx)
                && time < epoch.start
            {
                *last = time.max(*last);
            }
        }
        Some(member_idx)
    }

    /// Returns the index of a member, creating the member if needed; `None` for an empty id.
    pub(super) fn member(&mut self, group: usize, id: &str, time: i64) -> Option<usize> {
        if id.is_empty() {
            return None;
        }
        if let Some(&member_idx) = self.members.get(&(group, id.into())) {
            return Some(member_idx);
        }
        let members = &mut self.groups.get_mut(group)?.members;
        members.push(Member { id: id.into(), first: time, last: time, ..Member::default() });
        self.members.insert((group, id.into()), members.len() - 1);
        Some(members.len() - 1)
    }

    pub(super) fn event(
        &mut self,
        group: usize,
        moment: Moment,
        member: Option<usize>,
        what: GroupEventKind,
    ) {
        let Some(group) = self.groups.get_mut(group) else {
            return;
        };
        group.events.push(Event { time: moment.time, n: moment.n, member, what });
        let event_idx = group.events.len() - 1;
        if let Some(member) = member.and_then(|member| group.members.get_mut(member)) {
            member.last_event = Some(event_idx);
        }
    }

    /// The member's most recent event.
    pub(super) fn last_event(
        &self,
        group: usize,
        member: Option<usize>,
    ) -> Option<&GroupEventKind> {
        let group = self.groups.get(group)?;
        let event_idx = group.members.get(member?)?.last_event?;
        group.events.get(event_idx).map(|event| &event.what)
    }

    /// Adds an event for each error code, merging a repeat into the member's previous event.
    pub(super) fn errors(
        &mut self,
        group: usize,
        exchange: &Exchange,
        member: Option<usize>,
        codes: &[i16],
    ) {
        for failure in codes.iter().filter_map(|&code| Failure::of(exchange, code)) {
            let Some(entry) = self.groups.get_mut(group) else {
                return;
            };
            let last = match member {
                Some(member) => entry.members.get(member).and_then(|entry| entry.last_event),
                None => entry.events.len().checked_sub(1),
            };
            let last = last.and_then(|idx| entry.events.get_mut(idx));
            if let Some(Event {
                what: GroupEventKind::Failed(before), member: event_member, ..
            }) = last
                && *event_member == member
                && before.merge(&failure)
            {
                continue;
            }
            let moment = Moment::new(failure.last_time, failure.last);
            self.event(group, moment, member, GroupEventKind::Failed(failure));
        }
    }

    /// Records that a member left its group by sending the request of `exchange`.
    pub(super) fn leave(&mut self, group: usize, member: Option<usize>, exchange: &Exchange) {
        let Some(member_idx) = member else {
            return;
        };
        let has_received_records = self.fetch_pauses.leave(self.index, exchange, group, member_idx);
        if let Some(member) = self.member_mut(group, member) {
            member.left = Some(exchange.time());
            member.had_only_empty_fetches = has_received_records == Some(false);
        }
    }

    /// Returns the epoch with this number after adding `members` to it, starting it at this exchange
    /// if it is new. Only recent epochs match, because numbering restarts when a group is emptied
    /// and recreated.
    pub(super) fn epoch(
        &mut self,
        group: usize,
        number: i64,
        moment: Moment,
        members: impl IntoIterator<Item = usize>,
    ) -> Option<&mut Epoch> {
        let epoch_idx = match self.recent_epoch(group, number) {
            Some(idx) => idx,
            None => self.begin_epoch(group, number, moment)?,
        };
        let epoch = self.groups.get_mut(group)?.epochs.get_mut(epoch_idx)?;
        let is_new = |member: &usize| self.enrolled.insert((group, epoch.n, *member));
        epoch.members.extend(members.into_iter().filter(is_new));
        Some(epoch)
    }

    /// Starts generation `number` again if `joiner` has joined it after all its members left, as happens
    /// when the cluster is replaced by an empty one. A static member may return to its generation.
    pub(super) fn restart_if_empty(
        &mut self,
        group: usize,
        number: i64,
        moment: Moment,
        joiner: usize,
    ) -> Option<usize> {
        let entry = self.groups.get(group)?;
        let epoch = entry.epochs.get(self.recent_epoch(group, number)?)?;
        let instance_id = &entry.members.get(joiner)?.instance_id;
        let is_gone = |member: &Member| {
            member.left.is_some() && (instance_id.is_none() || member.instance_id != *instance_id)
        };
        let mut members = epoch.members.iter().filter_map(|&member| entry.members.get(member));
        if epoch.members.is_empty() || !members.all(is_gone) {
            return None;
        }
        self.begin_epoch(group, number, moment)
    }

    fn recent_epoch(&self, group: usize, number: i64) -> Option<usize> {
        let mut recent =
            self.groups.get(group)?.epochs.iter().enumerate().rev().take(MAX_RECENT_EPOCHS);
        recent.find(|(_, epoch)| epoch.number == number).map(|(idx, _)| idx)
    }

    fn begin_epoch(&mut self, group: usize, number: i64, moment: Moment) -> Option<usize> {
        let entry = self.groups.get_mut(group)?;
        let before = entry.epochs.last().map_or(&[][..], |last| &last.members);
        let last_seen_before = before
            .iter()
            .filter_map(|&member| Some((member, entry.members.get(member)?.last)))
            .collect();
        entry.epochs.push(Epoch {
            number,
            start: moment.time,
            n: moment.n,
            last_seen_before,
            ..Epoch::default()
        });
        let epoch = entry.epochs.len() - 1;
        self.event(group, moment, None, GroupEventKind::Began { epoch });
        Some(epoch)
    }

    /// The most recent member with this group instance id.
    pub(super) fn instance(&self, group: usize, instance_id: &str) -> Option<usize> {
        let members = &self.groups.get(group)?.members;
        let has_instance_id = |member: &Member| member.instance_id.as_deref() == Some(instance_id);
        members.iter().rposition(has_instance_id)
    }

    /// Records a group's coordinator from a FindCoordinator response.
    pub(super) fn add_coordinator(&mut self, group: &str, node: i32, host: &str, port: u16) {
        let known = self.nodes.entry(group.into()).or_default();
        let location = Node { id: node, host: host.into(), port };
        if !known.contains(&location) {
            known.push(location);
        }
    }
}

/// The node id of a coordinator that never moved: FindCoordinator named one broker, and the group
/// used one server. This identifies the broker even if it advertises a host name.
fn sole_coordinator(coordinators: &[Coordinator], nodes: &[Node]) -> Option<i32> {
    let ([Coordinator { endpoint, .. }], [node]) = (coordinators, nodes) else {
        return None;
    };
    let is_other_host = node.host.parse().is_ok_and(|addr: std::net::IpAddr| addr != endpoint.addr);
    (node.port == endpoint.port && !is_other_host).then_some(node.id)
}
