//! Attributes each epoch to the earliest captured change that forces a rebalance.

use std::collections::{HashMap, HashSet};

use super::{
    Epoch, Event, Group, GroupEventKind, GroupKind, JobOutcome, JoinRequest, Member, Moment,
    assignment_periods::EVICTIONS,
    poll_timeouts::PollTimeout,
    rebalance::{Rebalance, Trigger},
};
use crate::analysis::history::defaults::{MAX_POLL_INTERVAL, SESSION_TIMEOUT};
use crate::analysis::history::periods::is_reaction;
use crate::protocol::event::MILLISECOND;
use crate::protocol::schema::error_codes::*;

/// A group or a membership that lasts this long is stable: twice the default
/// `max.poll.interval.ms`.
pub(super) const STABLE_PERIOD: i64 = 2 * MAX_POLL_INTERVAL;

/// A member that joins within the default session timeout of another's departure replaces it.
const REPLACEMENT_PERIOD: i64 = SESSION_TIMEOUT;

/// Something a member did that forces a rebalance.
struct Change {
    kind: ChangeKind,
    trigger: Trigger,
    member: usize,
    /// Index of the epoch that follows the change; the number of epochs if none was captured.
    epoch: usize,
    /// When the coordinator learnt of the change.
    time: i64,
    n: u32,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum ChangeKind {
    /// A member left or was evicted. If its session expired, `last_seen` is the start of its
    /// silence.
    Departure {
        last_seen: i64,
    },
    Arrival {
        n_restarts: usize,
    },
    Rejoin,
}

/// Returns one rebalance for each epoch.
pub(super) fn rebalances(group: &Group, poll_timeouts: &[PollTimeout]) -> Vec<Rebalance> {
    let mut changes = departures(group, poll_timeouts);
    match group.kind {
        Some(GroupKind::Classic) => add_classic_joins(group, &mut changes),
        _ => add_heartbeat_joins(group, &mut changes),
    }
    track_membership(group, &mut changes);
    changes.sort_by_key(|change| (change.epoch, change.time));
    let is_classic = group.kind == Some(GroupKind::Classic);
    // Only a classic rebalance covers all earlier changes. Other coordinators can defer one to the
    // next assignment, or raise no epoch for it.
    let mut deferred = None;
    let mut rebalances = Vec::new();
    for (epoch_idx, epoch) in group.epochs.iter().enumerate() {
        let start = changes.partition_point(|change| change.epoch < epoch_idx);
        let mut candidates: Vec<&Change> =
            changes.iter().skip(start).take_while(|change| change.epoch == epoch_idx).collect();
        if !is_classic {
            let earlier = deferred.filter(|_| candidates.is_empty());
            deferred = candidates.iter().skip(1).next_back().copied();
            candidates.extend(earlier);
            candidates.retain(|change| {
                change.trigger == Trigger::PollTimeout
                    || is_reaction(change.time, epoch.start, REPLACEMENT_PERIOD)
            });
        }
        rebalances.push(rebalance(epoch_idx, epoch, &candidates));
    }
    rebalances
}

fn rebalance(epoch_idx: usize, epoch: &Epoch, changes: &[&Change]) -> Rebalance {
    let arrivals: HashMap<usize, usize> = changes
        .iter()
        .filter_map(|change| match change.kind {
            ChangeKind::Arrival { n_restarts } => Some((change.member, n_restarts)),
            _ => None,
        })
        .collect();
    // After its last member has left, a group waits for the next join.
    let was_empty = !arrivals.is_empty()
        && epoch.members.iter().all(|member_idx| arrivals.contains_key(member_idx));
    let is_cause =
        |change: &&&Change| !(was_empty && matches!(change.trigger, Trigger::Left { .. }));
    let cause = changes.iter().find(is_cause);
    Rebalance {
        epoch: epoch_idx,
        trigger: cause.map_or(Trigger::Unknown, |change| change.trigger.clone()),
        member: cause.map(|change| change.member),
        n: cause.map_or(epoch.n, |change| change.n),
        time: cause.map_or(epoch.start, |change| change.time),
        unowned: None,
        n_restarts: arrivals.into_values().max().unwrap_or(0),
    }
}

/// The index of the first epoch that starts at or after `time`.
fn next_epoch(group: &Group, time: i64) -> usize {
    group.epochs.partition_point(|epoch| epoch.start < time)
}

/// The leaves and evictions of a group's members. Poll timeouts are listed first, so that a
/// rebalance is attributed to a poll timeout rather than to the resulting leave.
fn departures(group: &Group, poll_timeouts: &[PollTimeout]) -> Vec<Change> {
    let departure = |trigger, member, time, n| Change {
        kind: ChangeKind::Departure { last_seen: time },
        trigger,
        member,
        epoch: next_epoch(group, time),
        time,
        n,
    };
    let of_event = |event: &Event| {
        let member_idx = event.member?;
        let change = |trigger| departure(trigger, member_idx, event.time, event.n);
        match &event.what {
            GroupEventKind::Left { reason, comes_back: false } => {
                Some(change(Trigger::Left { reason: reason.clone() }))
            }
            GroupEventKind::Failed(failure) if EVICTIONS.contains(&failure.code) => {
                Some(change(Trigger::Rejected { api: failure.api, code: failure.code }))
            }
            GroupEventKind::Gone { since, timeout_ms: Some(ms) } => {
                let expiry = since.saturating_add(ms.saturating_mul(MILLISECOND));
                let has_expired = expiry <= event.time;
                Some(Change {
                    kind: ChangeKind::Departure { last_seen: *since },
                    time: expiry.min(event.time),
                    ..change(if has_expired { Trigger::SessionExpired } else { Trigger::Dropped })
                })
            }
            GroupEventKind::Gone { .. } => Some(change(Trigger::Dropped)),
            _ => None,
        }
    };
    let timeouts = poll_timeouts
        .iter()
        .map(|timeout| departure(Trigger::PollTimeout, timeout.member, timeout.time, timeout.n));
    timeouts.chain(group.events.iter().filter_map(of_event)).collect()
}

fn add_classic_joins(group: &Group, changes: &mut Vec<Change>) {
    let mut responses: HashMap<usize, Vec<&Event>> = HashMap::new();
    for event in &group.events {
        let is_relevant = match &event.what {
            GroupEventKind::Failed(failure) => {
                matches!(failure.code, ILLEGAL_GENERATION | REBALANCE_IN_PROGRESS)
            }
            what => matches!(what, GroupEventKind::Joined { .. }),
        };
        if let Some(member) = event.member.filter(|_| is_relevant) {
            responses.entry(member).or_default().push(event);
        }
    }
    let mut previous: Option<&Epoch> = None;
    for (epoch_idx, epoch) in group.epochs.iter().enumerate() {
        let before: HashSet<&usize> = previous.iter().flat_map(|epoch| &epoch.members).collect();
        let since = previous.map_or(i64::MIN, |epoch| epoch.start);
        for &member_idx in &epoch.members {
            let Some(member) = group.members.get(member_idx) else {
                continue;
            };
            let join_idx = member.joins.partition_point(|join| join.time <= since);
            let join = member.joins.get(join_idx);
            // A static member can take its place in a generation that has already started.
            if join_idx == 0 && join.is_some_and(|join| join.time > epoch.start) {
                continue;
            }
            let join = join.filter(|join| join.time <= epoch.start);
            let is_new = !before.contains(&member_idx)
                && (previous.is_some_and(|epoch| epoch.is_complete)
                    || join.is_some_and(|join| join.is_new)
                    || (previous.is_none() && epoch.number <= 1));
            let cause = match join {
                _ if is_new => {
                    let moment = join.map_or(Moment::new(epoch.start, epoch.n), |join| {
                        Moment::new(join.time, join.n)
                    });
                    Some((ChangeKind::Arrival { n_restarts: 0 }, Trigger::Joined, moment))
                }
                Some(join) => {
                    let earlier = join_idx.checked_sub(1).and_then(|idx| member.joins.get(idx));
                    let responses = responses.get(&member_idx).map_or(&[][..], Vec::as_slice);
                    let cause = rejoin_cause(member, join, earlier, responses);
                    cause.map(|(trigger, moment)| (ChangeKind::Rejoin, trigger, moment))
                }
                None => None,
            };
            changes.extend(cause.map(|(kind, trigger, Moment { time, n })| Change {
                kind,
                trigger,
                member: member_idx,
                epoch: epoch_idx,
                time,
                n,
            }));
        }
        previous = Some(epoch);
    }
}

/// Why a member of a classic group rejoined, with the time and exchange that show it; `None` if it
/// only followed a rebalance that had already begun.
fn rejoin_cause(
    member: &Member,
    join: &JoinRequest,
    earlier: Option<&JoinRequest>,
    responses: &[&Event],
) -> Option<(Trigger, Moment)> {
    let n_responses =
        responses.partition_point(|event| event.time <= join.time && event.n != join.n);
    if let Some(event) = n_responses.checked_sub(1).and_then(|idx| responses.get(idx))
        && let GroupEventKind::Failed(failure) = event.what
        && !(failure.code == REBALANCE_IN_PROGRESS && join.has_new_config)
    {
        let trigger = Trigger::Rejected { api: failure.api, code: failure.code };
        return (failure.code != REBALANCE_IN_PROGRESS)
            .then_some((trigger, Moment::new(event.time, event.n)));
    }
    let reason = join.reason.as_deref().unwrap_or_default();
    let says = |phrases: &[&str]| phrases.iter().any(|phrase| reason.contains(phrase));
    let trigger = if join.has_new_config {
        Trigger::ConfigChanged
    } else if says(&["already rebalancing", "REBALANCE_IN_PROGRESS", "RebalanceInProgress"]) {
        return None;
    } else if says(&["revok", "cooperative", "followup rebalance"]) {
        Trigger::SecondRound
    } else if says(&["metadata"]) {
        Trigger::MetadataChanged
    } else if says(&["subscription has changed"])
        || earlier.is_some_and(|earlier| join.changes_subscription(earlier))
    {
        Trigger::SubscriptionChanged
    } else if join.reason.is_none() && (member.has_gaps || earlier.is_none()) {
        // The capture may lack the response that told the member to rejoin.
        return None;
    } else {
        Trigger::Requested { reason: join.reason.clone() }
    };
    Some((trigger, Moment::new(join.time, join.n)))
}

fn add_heartbeat_joins(group: &Group, changes: &mut Vec<Change>) {
    for (member_idx, member) in group.members.iter().enumerate() {
        let earlier = std::iter::once(None).chain(member.joins.iter().map(Some));
        for (join, earlier) in member.joins.iter().zip(earlier) {
            let (kind, trigger) = match earlier {
                _ if join.is_new => (ChangeKind::Arrival { n_restarts: 0 }, Trigger::Joined),
                Some(_) => (ChangeKind::Rejoin, Trigger::SubscriptionChanged),
                None => continue,
            };
            changes.push(Change {
                kind,
                trigger,
                member: member_idx,
                epoch: next_epoch(group, join.time),
                time: join.time,
                n: join.n,
            });
        }
    }
}

/// The departed members of a group that a joining member may be replacing.
#[derive(Default)]
struct Vacancies<'g> {
    /// One vacancy for each departure; `None` once a joining member has filled the vacancy.
    all: Vec<Option<Vacancy>>,
    /// The indexes of the vacancies, by the departed member's client id. The key `None` lists all.
    by_client: HashMap<Option<&'g str>, Vec<usize>>,
}

struct Vacancy {
    /// A member that joins by this time replaces the departed member.
    until: i64,
    n_restarts: usize,
}

impl<'g> Vacancies<'g> {
    fn open(&mut self, client: &'g str, until: i64, n_restarts: usize) {
        for key in [Some(client), None] {
            self.by_client.entry(key).or_default().push(self.all.len());
        }
        self.all.push(Some(Vacancy { until, n_restarts }));
    }

    /// Fills the latest open vacancy of a client id, or of any client if `client` is `None`, and
    /// returns how many restarts preceded the departed member. `time` must not decrease between
    /// calls.
    fn take(&mut self, client: Option<&'g str>, time: i64) -> Option<usize> {
        let stack = self.by_client.get_mut(&client)?;
        std::iter::from_fn(|| stack.pop()).find_map(|idx| {
            let Vacancy { until, n_restarts } = self.all.get_mut(idx)?.take()?;
            (until >= time).then_some(n_restarts)
        })
    }
}

/// When a member joined, in which epoch, and how many short-lived members preceded it.
struct Arrival {
    time: i64,
    epoch: usize,
    n_restarts: usize,
}

/// Drops duplicate arrivals and departures of a member, and counts for each arrival how many
/// short-lived members in succession preceded it.
///
/// Client ids cannot identify a process: they may be shared, or differ after each restart. So a new
/// member can replace any departed member, although the same client id is preferred.
fn track_membership(group: &Group, changes: &mut Vec<Change>) {
    changes.sort_by_key(|change| match change.kind {
        ChangeKind::Departure { last_seen } => last_seen,
        _ => change.time,
    });
    let is_classic = group.kind == Some(GroupKind::Classic);
    // How each member arrived, by member index; `None` once the member has departed.
    let mut states: HashMap<usize, Option<Arrival>> = HashMap::new();
    let mut vacancies = Vacancies::default();
    changes.retain_mut(|change| {
        let client = group.members.get(change.member).map_or("", Member::client);
        match &mut change.kind {
            ChangeKind::Rejoin => {}
            ChangeKind::Departure { last_seen } => {
                let n_restarts = match states.insert(change.member, None) {
                    Some(None) => return false,
                    Some(Some(Arrival { epoch, .. })) if is_job(group, change.member, epoch) => 0,
                    Some(Some(arrival)) if *last_seen - arrival.time <= STABLE_PERIOD => {
                        arrival.n_restarts
                    }
                    _ => 0,
                };
                let until = change.time.saturating_add(REPLACEMENT_PERIOD);
                vacancies.open(client, until, n_restarts);
            }
            ChangeKind::Arrival { n_restarts } => {
                if !is_classic && matches!(states.get(&change.member), Some(Some(_))) {
                    return false;
                }
                let same_client = vacancies.take(Some(client), change.time);
                let taken = same_client.or_else(|| vacancies.take(None, change.time));
                *n_restarts = taken.map_or(0, |n| n + 1);
                if same_client.is_some() {
                    change.trigger = Trigger::Restarted;
                }
                let arrival =
                    Arrival { time: change.time, epoch: change.epoch, n_restarts: *n_restarts };
                states.insert(change.member, Some(arrival));
            }
        }
        true
    });
}

/// Whether a member was alone in the group when it joined in `epoch`, and left with its work done.
/// A member with uncaptured bytes counts as done, since they may hold its commit or its leave.
fn is_job(group: &Group, member_idx: usize, epoch: usize) -> bool {
    let is_alone = group.epochs.get(epoch).is_some_and(|epoch| {
        epoch.members == [member_idx] && epoch.leader.is_none_or(|leader| leader == member_idx)
    });
    is_alone
        && group
            .members
            .get(member_idx)
            .is_some_and(|member| member.job_outcome == JobOutcome::Finished || member.has_gaps)
}

/// Recognises the second round of a cooperative rebalance (KIP-429) if no member gave a reason for
/// rejoining. Revoked partitions are meant to have no owner between the rounds, so the first round
/// does not report them as unowned. Connect's assignments state whether another round follows.
pub(super) fn mark_second_rounds(group: &Group, rebalances: &mut [Rebalance]) {
    for (epoch_idx, epoch) in group.epochs.iter().enumerate() {
        let Some([first, second]) = rebalances.get_mut(epoch_idx..epoch_idx + 2) else {
            continue;
        };
        let has_revoked = match &first.unowned {
            Some(unowned) => !unowned.is_empty(),
            None => first.trigger != Trigger::SecondRound,
        };
        let is_unexplained =
            matches!(second.trigger, Trigger::Unknown | Trigger::Requested { reason: None });
        if is_unexplained && let Some(follow_up) = &epoch.follow_up {
            second.trigger = follow_up.clone();
        } else if is_unexplained && has_revoked && is_cooperative(epoch) {
            second.trigger = Trigger::SecondRound;
        }
        if second.trigger == Trigger::SecondRound
            && let Some(unowned) = &mut first.unowned
        {
            unowned.clear();
        }
    }
}

/// Whether the protocol is that of a cooperative assignor or of Kafka Streams.
fn is_cooperative(epoch: &Epoch) -> bool {
    let protocol = epoch.protocol.as_deref().unwrap_or_default();
    protocol.to_ascii_lowercase().contains("cooperative") || protocol == "stream"
}
