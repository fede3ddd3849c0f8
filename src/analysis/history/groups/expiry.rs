//! Infers which members timed out. The coordinator never announces this; it shows only when the
//! group continues without the member.

use std::collections::{HashMap, HashSet};

use super::{Epoch, Event, Group, GroupEventKind, GroupKind, Member};
use crate::analysis::history::defaults::SESSION_TIMEOUT;
use crate::protocol::event::MILLISECOND;

/// Adds a `Gone` event for each member that appears to have timed out.
pub(super) fn add_expired_members(group: &mut Group) {
    let expired = match group.kind {
        Some(GroupKind::Classic) => expired_classic(group),
        Some(_) => expired_heartbeat_based(group),
        None => Vec::new(),
    };
    let is_conclusive = |event: &Event| {
        let member = event.member.and_then(|member_idx| group.members.get(member_idx));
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
            .filter_map(|&member_idx| group.members.get(member_idx)?.instance_id.as_deref())
            .collect();
        let missing = epoch.members.iter().filter(|member| !stays.contains(member));
        for &member_idx in missing {
            let Some(member) = group.members.get(member_idx) else {
                continue;
            };
            let between = epoch.asked.unwrap_or(epoch.start)..=next.start;
            let mut left = left.get(&member_idx).into_iter().flatten();
            // A static member rejoins under a new member id.
            let is_replaced =
                member.instance_id.as_deref().is_some_and(|id| instances.contains(id));
            if left.any(|time| between.contains(time)) || is_replaced {
                continue;
            }
            expired.push(Event {
                time: next.start,
                n: next.n,
                member: Some(member_idx),
                what: GroupEventKind::Gone {
                    since: last_seen(next, member_idx, member).min(next.start),
                    timeout_ms: member.session_timeout_ms,
                },
            });
        }
    }
    expired
}

/// When a member last renewed its session before the generation `next` began.
fn last_seen(next: &Epoch, member_idx: usize, member: &Member) -> i64 {
    let last = next.last_seen_before.get(&member_idx).copied().unwrap_or(member.last);
    // A request that is rejected does not renew the session.
    let evicted = member.silence_before_eviction.as_ref();
    evicted.map_or(last, |(_, silence)| last.min(silence.start))
}

/// Finds members that were silent for longer than the session timeout while others were active. No
/// message of a consumer, share or Streams group has that timeout, so the default is assumed.
fn expired_heartbeat_based(group: &Group) -> Vec<Event> {
    let end = group.members.iter().map(|member| member.last).max().unwrap_or_default();
    let members = group.members.iter().enumerate();
    members
        .filter(|(_, member)| member.left.is_none() && end - member.last > SESSION_TIMEOUT)
        .map(|(member_idx, member)| Event {
            time: member.last + SESSION_TIMEOUT,
            n: member.last_event.and_then(|idx| group.events.get(idx)).map_or(0, |event| event.n),
            member: Some(member_idx),
            what: GroupEventKind::Gone {
                since: member.last,
                timeout_ms: Some(SESSION_TIMEOUT / MILLISECOND),
            },
        })
        .collect()
}
