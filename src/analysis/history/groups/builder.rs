//! The timeline of one group, and the state that the coordinators of all kinds of group keep.
//!
//! A capture may start late or see only some members. So the state starts unknown, and a response
//! always overrules it.

use std::collections::{HashMap, HashSet};

use super::{
    Coordinator, Epoch, Event, Group, GroupEventKind, GroupKind, Member, Moment,
    change::Change,
    exchange::{GroupExchange, non_empty},
};
use crate::analysis::history::{failure::Failure, periods::Period};
use crate::protocol::schema::error_codes::{
    FENCED_MEMBER_EPOCH, ILLEGAL_GENERATION, REBALANCE_IN_PROGRESS, UNKNOWN_MEMBER_ID,
};

/// Number of most recent epochs that a delayed response can still refer to.
const MAX_RECENT_EPOCHS: usize = 2;

/// Takes the index of a member that leaves. Returns whether its client has received records since
/// it last left; `None` if it has never fetched.
pub(super) type NoteLeave<'f> = &'f mut dyn FnMut(usize) -> Option<bool>;

#[derive(Default)]
pub(super) struct GroupBuilder {
    pub(super) group: Group,
    /// The current generation or epoch, which may have begun before the capture.
    pub(super) number: Option<i64>,
    /// The changes that no generation or epoch has carried out yet.
    pub(super) pending: Vec<Change>,
    /// A change of a subscribed topic, which the coordinator notices at the next heartbeat.
    pub(super) topic_change: Option<Change>,
    /// The members that have asked to join, and wait for a generation or epoch.
    pub(super) joining: HashSet<usize>,
    /// The members that joined the current generation again after it had been assigned.
    pub(super) rejoined: HashSet<usize>,
    /// The error that has told each member to rejoin since its last join was answered.
    pub(super) rejections: HashMap<usize, Failure>,
    /// The ids of the clients whose every join was refused. They are no members.
    refused: HashSet<Box<str>>,
    /// The members that have not left, and use heartbeats instead of the classic protocol.
    pub(super) heartbeating: HashSet<usize>,
    by_id: HashMap<Box<str>, usize>,
    /// The member that has each instance id.
    static_members: HashMap<Box<str>, usize>,
    /// The indexes of an epoch and one of its members, which keep [`Epoch::members`] free of duplicates.
    enrolled: HashSet<(usize, usize)>,
    /// The number of epochs before the group last started again.
    n_former_epochs: usize,
}

impl GroupBuilder {
    pub(super) fn new(id: &str) -> GroupBuilder {
        GroupBuilder { group: Group { id: id.into(), ..Group::default() }, ..Self::default() }
    }

    /// Records the server of an exchange as a coordinator of the group.
    pub(super) fn add_coordinator(&mut self, exchange: &GroupExchange<'_>) {
        if let Some(connection) = exchange.index.connection(exchange.exchange.connection)
            && !self.group.coordinators.iter().any(|known| known.endpoint == connection.server)
        {
            self.group.coordinators.push(Coordinator { endpoint: connection.server, node: None });
        }
    }

    /// Returns the index of a member, creating the member if needed; `None` for an empty or refused id.
    pub(super) fn member(&mut self, id: &str, time: i64) -> Option<usize> {
        if id.is_empty() || self.refused.contains(id) {
            return None;
        }
        if let Some(&member_idx) = self.by_id.get(id) {
            return Some(member_idx);
        }
        let members = &mut self.group.members;
        members.push(Member { id: id.into(), first: time, last: time, ..Member::default() });
        self.by_id.insert(id.into(), members.len() - 1);
        Some(members.len() - 1)
    }

    pub(super) fn known_member(&self, id: &str) -> Option<usize> {
        self.by_id.get(id).copied()
    }

    /// Notes whether a heartbeat was accepted. A refused join makes no member, but an earlier one stays.
    pub(super) fn admit(&mut self, heartbeat: &GroupExchange<'_>, is_join: bool) {
        let id = heartbeat.member_id();
        if heartbeat.errors.is_empty() {
            self.refused.remove(id);
        } else if is_join && !self.by_id.contains_key(id) {
            self.refused.insert(id.into());
        }
    }

    /// Sets the kind of the group from a member's request. A consumer group also serves classic members,
    /// and becomes a classic group when it has no others. Only a classic coordinator names a leader.
    pub(super) fn set_kind(&mut self, kind: GroupKind, exchange: &GroupExchange<'_>) {
        if exchange.is_accepted() && exchange.text("Leader").is_some() {
            self.heartbeating.clear();
        }
        let is_mixed = kind == GroupKind::Classic && !self.heartbeating.is_empty();
        if self.group.kind.is_none() || exchange.errors.is_empty() && !is_mixed {
            if self.group.kind == Some(GroupKind::Classic) && kind == GroupKind::Consumer {
                self.pending.iter_mut().for_each(|change| change.is_inherited = true);
            }
            self.group.kind = Some(kind);
        }
    }

    pub(super) fn member_mut(&mut self, member_idx: Option<usize>) -> Option<&mut Member> {
        self.group.members.get_mut(member_idx?)
    }

    /// Like [`Self::member`], and records that the member sent a request.
    pub(super) fn sender(&mut self, id: &str, sent: &GroupExchange<'_>) -> Option<usize> {
        let GroupExchange { index, exchange, .. } = sent;
        let member_idx = self.member(id, exchange.time())?;
        let member = self.group.members.get_mut(member_idx)?;
        let connection = index.connection(exchange.connection);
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
        member.last = member.last.max(exchange.time());
        if member.instance_id.is_none() {
            let request = &sent.request;
            member.instance_id =
                non_empty(request.text("GroupInstanceId").or(request.text("InstanceId")));
            if let Some(instance_id) = &member.instance_id {
                self.static_members.entry(instance_id.clone()).or_insert(member_idx);
            }
        }
        Some(member_idx)
    }

    /// The member that has an instance id.
    pub(super) fn static_member(&self, instance_id: &str) -> Option<usize> {
        self.static_members.get(instance_id).copied()
    }

    /// Gives a static member the place of the one that had its instance id until `time`.
    pub(super) fn replace_static(&mut self, member_idx: usize, time: i64) {
        let member = self.group.members.get(member_idx);
        let Some(instance_id) = member.and_then(|member| member.instance_id.clone()) else {
            return;
        };
        let former = self.static_members.insert(instance_id, member_idx);
        let Some(former_idx) = former.filter(|&former| former != member_idx) else { return };
        self.heartbeating.remove(&former_idx);
        if let Some(former) = self.group.members.get_mut(former_idx) {
            former.replaced = Some((time, member_idx));
        }
    }

    pub(super) fn event(&mut self, moment: Moment, member: Option<usize>, what: GroupEventKind) {
        let event_idx = self.group.events.len();
        self.group.events.push(Event { time: moment.time, n: moment.n, member, what });
        if let Some(member) = self.member_mut(member) {
            member.last_event = Some(event_idx);
        }
    }

    /// The member's most recent event.
    pub(super) fn last_event(&self, member: Option<usize>) -> Option<&GroupEventKind> {
        let event_idx = self.group.members.get(member?)?.last_event?;
        self.group.events.get(event_idx).map(|event| &event.what)
    }

    /// Adds an event for each error code, merging a repeat into the member's previous event.
    pub(super) fn errors(
        &mut self,
        exchange: &GroupExchange<'_>,
        member: Option<usize>,
        codes: &[i16],
    ) {
        for failure in codes.iter().filter_map(|&code| Failure::of(&exchange.exchange, code)) {
            let last = match member {
                Some(member) => self.group.members.get(member).and_then(|entry| entry.last_event),
                None => self.group.events.len().checked_sub(1),
            };
            if let Some(last) = last.and_then(|idx| self.group.events.get_mut(idx))
                && let GroupEventKind::Failed(before) = &mut last.what
                && last.member == member
                && before.merge(&failure)
            {
                continue;
            }
            if matches!(failure.code, ILLEGAL_GENERATION | REBALANCE_IN_PROGRESS) {
                self.rejections.extend(member.zip(Some(failure)));
            }
            let moment = Moment::new(failure.last_time, failure.last);
            self.event(moment, member, GroupEventKind::Failed(failure));
        }
    }

    /// Counts an OffsetCommit, which is on the timeline only if it fails. Records its time if the
    /// offsets differ from the member's previous commit.
    pub(super) fn commit(&mut self, exchange: &GroupExchange<'_>) {
        self.group.commits += 1;
        let member_idx = self.sender(exchange.member_id(), exchange);
        let partitions = exchange.request.rows("Topics").flat_map(|row| row.rows("Partitions"));
        let offsets = partitions.filter_map(|row| row.int("CommittedOffset"));
        if let sum @ Some(_) = offsets.reduce(i64::wrapping_add)
            && let Some(member) = self.member_mut(member_idx)
            && sum != member.committed
        {
            member.committed = sum;
            member.progress.push(exchange.exchange.time());
        }
        self.errors(exchange, member_idx, &exchange.errors);
    }

    /// Records that a member left at `moment`; `what` says how.
    pub(super) fn leave(
        &mut self,
        moment: Moment,
        member_idx: Option<usize>,
        what: GroupEventKind,
        note_leave: NoteLeave<'_>,
    ) {
        let has_received_records = member_idx.and_then(note_leave);
        if let Some(member) = self.member_mut(member_idx) {
            member.left = Some(moment.time);
            member.epoch = None;
            member.had_only_empty_fetches = has_received_records == Some(false);
        }
        self.joining.retain(|&joining| Some(joining) != member_idx);
        self.event(moment, member_idx, what);
    }

    /// The index of the epoch with this number, if it is recent.
    pub(super) fn recent_epoch(&self, number: i64) -> Option<usize> {
        let epochs = self.group.epochs.iter().enumerate().skip(self.n_former_epochs);
        let mut recent = epochs.rev().take(MAX_RECENT_EPOCHS);
        recent.find(|(_, epoch)| epoch.number == number).map(|(idx, _)| idx)
    }

    /// Forgets the numbers so far, because the group or its cluster was replaced.
    pub(super) fn start_again(&mut self) {
        self.number = None;
        self.n_former_epochs = self.group.epochs.len();
        self.pending.retain(Change::is_arrival);
    }

    /// Begins an epoch that carries out `changes`.
    pub(super) fn begin_epoch(&mut self, number: i64, moment: Moment, changes: Vec<Change>) {
        let group = &mut self.group;
        let before = group.epochs.last().map_or(&[][..], |last| &last.members);
        let holders = before.iter().map(|&member| group.holder(member, moment.time));
        let last_seen_before =
            holders.filter_map(|member| Some((member, group.members.get(member)?.last))).collect();
        let epoch = group.epochs.len();
        group.epochs.push(Epoch {
            number,
            start: moment.time,
            n: moment.n,
            last_seen_before,
            changes,
            ..Epoch::default()
        });
        self.number = self.number.max(Some(number));
        self.event(moment, None, GroupEventKind::Began { epoch });
    }

    /// Adds a member to an epoch.
    pub(super) fn enrol(&mut self, epoch_idx: usize, member_idx: usize) {
        if let Some(epoch) = self.group.epochs.get_mut(epoch_idx)
            && let Some(member) = self.group.members.get_mut(member_idx)
        {
            member.epoch = Some(epoch.number);
            if self.enrolled.insert((epoch_idx, member_idx)) {
                epoch.members.push(member_idx);
            }
        }
    }
}
