//! Attributes each epoch to the earliest captured change that forces a rebalance.

use std::collections::{HashMap, HashSet};

use super::{
    Epoch, Event, Group, GroupEventKind, GroupKind, JobOutcome, JoinRequest, Member,
    expiry::DEFAULT_SESSION_TIMEOUT_MS,
    poll_timeouts::PollTimeout,
    rebalance::{Rebalance, Trigger},
};
use crate::protocol::schema::error_codes::*;

/// Errors that end a membership.
const EVICTIONS: [i16; 3] = [UNKNOWN_MEMBER_ID, FENCED_INSTANCE_ID, FENCED_MEMBER_EPOCH];

/// A group or a membership that lasts this long is stable: twice the default
/// `max.poll.interval.ms`.
pub(super) const STABLE_PERIOD: i64 = 600_000_000_000;

/// A member that joins within the default session timeout of another's departure replaces it.
const REPLACEMENT_PERIOD: i64 = DEFAULT_SESSION_TIMEOUT_MS * 1_000_000;

/// Something a member did that forces a rebalance.
struct Change {
    kind: ChangeKind,
    trigger: Trigger,
    member: usize,
    /// Index of the epoch that follows; the number of epochs if none was captured.
    epoch: usize,
    /// When the coordinator learnt of it.
    time: i64,
    n: u32,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum ChangeKind {
    /// `last_seen` precedes the change if the member's session had to expire first.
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
    for (at, epoch) in group.epochs.iter().enumerate() {
        let start = changes.partition_point(|change| change.epoch < at);
        let own = changes.iter().skip(start).take_while(|change| change.epoch == at);
        let mut own: Vec<&Change> = own.collect();
        if !is_classic {
            let earlier = deferred.filter(|_| own.is_empty());
            deferred = own.iter().skip(1).next_back().copied();
            own.extend(earlier);
            own.retain(|change| {
                change.trigger == Trigger::PollTimeout
                    || epoch.start - change.time <= REPLACEMENT_PERIOD
            });
        }
        rebalances.push(rebalance(at, epoch, &own));
    }
    rebalances
}

fn rebalance(at: usize, epoch: &Epoch, changes: &[&Change]) -> Rebalance {
    let arrivals = changes.iter().filter_map(|change| match change.kind {
        ChangeKind::Arrival { n_restarts } => Some((change.member, n_restarts)),
        _ => None,
    });
    let arrivals: HashMap<usize, usize> = arrivals.collect();
    // After its last member has left, a group waits for the next join.
    let was_empty =
        !arrivals.is_empty() && epoch.members.iter().all(|at| arrivals.contains_key(at));
    let is_cause =
        |change: &&&Change| !(was_empty && matches!(change.trigger, Trigger::Left { .. }));
    let cause = changes.iter().find(is_cause);
    Rebalance {
        epoch: at,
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

/// Poll timeouts come first, so that they take precedence over the events that show them.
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
        let at = event.member?;
        let change = |trigger| departure(trigger, at, event.time, event.n);
        match &event.what {
            GroupEventKind::Left { reason, comes_back: false } => {
                Some(change(Trigger::Left { reason: reason.clone() }))
            }
            GroupEventKind::Failed(failure) if EVICTIONS.contains(&failure.code) => {
                Some(change(Trigger::Rejected { api: failure.api, code: failure.code }))
            }
            GroupEventKind::Gone { since, timeout_ms: Some(ms) } => {
                let expiry = since.saturating_add(ms.saturating_mul(1_000_000));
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
    let timeouts = poll_timeouts.iter();
    let timeouts = timeouts.map(|of| departure(Trigger::PollTimeout, of.member, of.time, of.n));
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
        for &at in &epoch.members {
            let Some(member) = group.members.get(at) else {
                continue;
            };
            let join_idx = member.joins.partition_point(|join| join.time <= since);
            let join = member.joins.get(join_idx);
            // A static member can take its place in a generation that has already started.
            if join_idx == 0 && join.is_some_and(|join| join.time > epoch.start) {
                continue;
            }
            let join = join.filter(|join| join.time <= epoch.start);
            let is_new = !before.contains(&at)
                && (previous.is_some_and(|epoch| epoch.is_complete)
                    || join.is_some_and(|join| join.is_new)
                    || (previous.is_none() && epoch.number <= 1));
            let cause = match join {
                _ if is_new => {
                    let place = join.map_or((epoch.start, epoch.n), |join| (join.time, join.n));
                    Some((ChangeKind::Arrival { n_restarts: 0 }, Trigger::Joined, place))
                }
                Some(join) => {
                    let earlier = join_idx.checked_sub(1).and_then(|idx| member.joins.get(idx));
                    let responses = responses.get(&at).map_or(&[][..], Vec::as_slice);
                    let cause = rejoin_cause(member, join, earlier, responses);
                    cause.map(|(trigger, place)| (ChangeKind::Rejoin, trigger, place))
                }
                None => None,
            };
            changes.extend(cause.map(|(kind, trigger, (time, n))| Change {
                kind,
                trigger,
                member: at,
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
) -> Option<(Trigger, (i64, u32))> {
    let n_responses =
        responses.partition_point(|event| event.time <= join.time && event.n != join.n);
    if let Some(event) = n_responses.checked_sub(1).and_then(|at| responses.get(at))
        && let GroupEventKind::Failed(failure) = event.what
    {
        let trigger = Trigger::Rejected { api: failure.api, code: failure.code };
        return (failure.code != REBALANCE_IN_PROGRESS).then_some((trigger, (event.time, event.n)));
    }
    let reason = join.reason.as_deref().unwrap_or_default();
    let says = |phrases: &[&str]| phrases.iter().any(|phrase| reason.contains(phrase));
    let trigger = if says(&["already rebalancing", "REBALANCE_IN_PROGRESS", "RebalanceInProgress"])
    {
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
        // The response that asked it to rejoin may be missing.
        return None;
    } else {
        Trigger::Requested { reason: join.reason.clone() }
    };
    Some((trigger, (join.time, join.n)))
}

fn add_heartbeat_joins(group: &Group, changes: &mut Vec<Change>) {
    for (at, member) in group.members.iter().enumerate() {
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
                member: at,
                epoch: next_epoch(group, join.time),
                time: join.time,
                n: join.n,
            });
        }
    }
}

/// The places of departed members, which joining members can take.
#[derive(Default)]
struct Vacancies<'g> {
    /// Until when each is open, and its restarts so far; `None` once it is taken.
    places: Vec<Option<(i64, usize)>>,
    /// Indexes into `places` by client id, and all of them under `None`.
    stacks: HashMap<Option<&'g str>, Vec<usize>>,
}

impl<'g> Vacancies<'g> {
    fn open(&mut self, client: &'g str, until: i64, n_restarts: usize) {
        for key in [Some(client), None] {
            self.stacks.entry(key).or_default().push(self.places.len());
        }
        self.places.push(Some((until, n_restarts)));
    }

    /// Takes the latest open place of a client id, or of any, and returns its restarts. `time` must
    /// not decrease between calls.
    fn take(&mut self, client: Option<&'g str>, time: i64) -> Option<usize> {
        let stack = self.stacks.get_mut(&client)?;
        std::iter::from_fn(|| stack.pop()).find_map(|at| {
            let (until, n_restarts) = self.places.get_mut(at)?.take()?;
            (until >= time).then_some(n_restarts)
        })
    }
}

/// Drops repeated arrivals and departures, and counts restarts in succession.
///
/// Client ids cannot identify an instance: they may be shared, or differ after each restart. So
/// any arrival can fill a vacancy, although one with the same client id is preferred.
fn track_membership(group: &Group, changes: &mut Vec<Change>) {
    changes.sort_by_key(|change| match change.kind {
        ChangeKind::Departure { last_seen } => last_seen,
        _ => change.time,
    });
    let is_classic = group.kind == Some(GroupKind::Classic);
    // The arrival time, first epoch and restarts of each present member; `None` once it has departed.
    let mut states: HashMap<usize, Option<(i64, usize, usize)>> = HashMap::new();
    let mut vacancies = Vacancies::default();
    changes.retain_mut(|change| {
        let client = group.members.get(change.member).map_or("", Member::client);
        match &mut change.kind {
            ChangeKind::Rejoin => {}
            ChangeKind::Departure { last_seen } => {
                let n_restarts = match states.insert(change.member, None) {
                    Some(None) => return false,
                    Some(Some((_, epoch, _))) if is_job(group, change.member, epoch) => 0,
                    Some(Some((since, _, n))) if *last_seen - since <= STABLE_PERIOD => n,
                    _ => 0,
                };
                let until = change.time.saturating_add(REPLACEMENT_PERIOD);
                vacancies.open(client, until, n_restarts);
            }
            ChangeKind::Arrival { n_restarts } => {
                if !is_classic && matches!(states.get(&change.member), Some(Some(_))) {
                    return false;
                }
                let own = vacancies.take(Some(client), change.time);
                let taken = own.or_else(|| vacancies.take(None, change.time));
                *n_restarts = taken.map_or(0, |n| n + 1);
                if own.is_some() {
                    change.trigger = Trigger::Restarted;
                }
                states.insert(change.member, Some((change.time, change.epoch, *n_restarts)));
            }
        }
        true
    });
}

/// Whether a member had the group to itself from `epoch` on, and left with its work done. The commit
/// or the leave that shows it may lie in a gap.
fn is_job(group: &Group, at: usize, epoch: usize) -> bool {
    let is_alone = group.epochs.get(epoch).is_some_and(|epoch| {
        epoch.members == [at] && epoch.leader.is_none_or(|leader| leader == at)
    });
    is_alone
        && group
            .members
            .get(at)
            .is_some_and(|member| member.job_outcome == JobOutcome::Finished || member.has_gaps)
}

/// Recognises second rounds for which no member gave a reason. Partitions are meant to have no
/// owner between the rounds, so the first round is not flagged for them.
pub(super) fn mark_second_rounds(group: &Group, rebalances: &mut [Rebalance]) {
    for (at, epoch) in group.epochs.iter().enumerate() {
        let Some([first, second]) = rebalances.get_mut(at..at + 2) else {
            continue;
        };
        let has_revoked = match &first.unowned {
            Some(unowned) => !unowned.is_empty(),
            None => first.trigger != Trigger::SecondRound,
        };
        let is_unexplained =
            matches!(second.trigger, Trigger::Unknown | Trigger::Requested { reason: None });
        if is_unexplained && has_revoked && is_cooperative(epoch) {
            second.trigger = Trigger::SecondRound;
        }
        if second.trigger == Trigger::SecondRound
            && let Some(unowned) = &mut first.unowned
        {
            unowned.clear();
        }
    }
}

/// Whether the protocol is that of a cooperative assignor, Kafka Streams or incremental Connect.
fn is_cooperative(epoch: &Epoch) -> bool {
    let protocol = epoch.protocol.as_deref().unwrap_or_default();
    protocol.to_ascii_lowercase().contains("cooperative")
        || matches!(protocol, "stream" | "compatible" | "sessioned")
}
