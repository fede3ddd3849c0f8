//! Infers which members timed out. The coordinator never announces this; it shows only when the
//! group continues without the member.

use std::collections::{HashMap, HashSet};

use super::{Epoch, Event, Group, GroupEventKind, GroupKind, Member};

/// The broker default for `group.consumer.session.timeout.ms` and its share and streams
/// equivalents. The configured value does not appear in any message.
pub(super) const DEFAULT_SESSION_TIMEOUT_MS: i64 = 45_000;

/// Adds a `Gone` event for each member that appears to have timed out.
pub(super) fn add_expired_members(group: &mut Group) {
    let expired = match group.kind {
        Some(GroupKind::Classic) => expired_classic(group),
        Some(_) => expired_heartbeat_based(group),
        None => Vec::new(),
    };
    let is_conclusive = |event: &Event| {
        let member = event.member.and_then(|at| group.members.get(at));
        member.is_some_and(|member| !member.has_gaps)
    };
    group.events.extend(expired.into_iter().filter(is_conclusive));
}

/// Finds members that are missing from the next generation's complete member list and did not
/// leave.
fn expired_classic(group: &Group) -> Vec<Event> {
    let mut left: HashMap<usize, Vec<i64>> = HashMap::new();
    for event in &group.events {
        if let (GroupEventKind::Left { .. }, Some(member)) = (&event.what, event.member) {
            left.entry(member).or_default().push(event.time);
        }
    }
    let mut expired = Vec::new();
    let pairs = group.epochs.iter().zip(group.epochs.iter().skip(1));
    for (epoch, next) in pairs.filter(|(_, next)| next.is_complete) {
        let stays: HashSet<usize> = next.members.iter().copied().collect();
        let instances: HashSet<&str> = next
            .members
            .iter()
            .filter_map(|&at| group.members.get(at)?.instance_id.as_deref())
            .collect();
        let missing = epoch.members.iter().filter(|member| !stays.contains(member));
        for &at in missing {
            let Some(member) = group.members.get(at) else {
                continue;
            };
            let between = epoch.asked.unwrap_or(epoch.start)..=next.start;
            let mut left = left.get(&at).into_iter().flatten();
            // A static member rejoins under a new member id.
            let is_replaced =
                member.instance_id.as_deref().is_some_and(|id| instances.contains(id));
            if left.any(|time| between.contains(time)) || is_replaced {
                continue;
            }
            expired.push(Event {
                time: next.start,
                n: next.n,
                member: Some(at),
                what: GroupEventKind::Gone {
                    since: last_seen(next, at, member).min(next.start),
                    timeout_ms: member.session_timeout_ms,
                },
            });
        }
    }
    expired
}

/// When the member was last seen before `next` began; it may reappear later.
fn last_seen(next: &Epoch, at: usize, member: &Member) -> i64 {
    let last = next.last_seen_before.get(&at).copied().unwrap_or(member.last);
    // A request that is rejected does not renew the session.
    let evicted = member.silence_before_eviction.as_ref();
    evicted.map_or(last, |(_, silence)| last.min(silence.start))
}

/// Finds members that were silent for longer than the session timeout while others were active.
fn expired_heartbeat_based(group: &Group) -> Vec<Event> {
    let timeout = DEFAULT_SESSION_TIMEOUT_MS * 1_000_000;
    let end = group.members.iter().map(|member| member.last).max();
    let end = end.unwrap_or_default();
    let members = group.members.iter().enumerate();
    members
        .filter(|(_, member)| member.left.is_none() && end - member.last > timeout)
        .map(|(at, member)| Event {
            time: member.last + timeout,
            n: member.last_event.and_then(|idx| group.events.get(idx)).map_or(0, |event| event.n),
            member: Some(at),
            what: GroupEventKind::Gone {
                since: member.last,
                timeout_ms: Some(DEFAULT_SESSION_TIMEOUT_MS),
            },
        })
        .collect()
}
