//! Turns parts of a group's timeline into the evidence and scope of an incident.

use std::ops::RangeInclusive;

use crate::analysis::check::{
    findings::{Occurrence, occurrence_at},
    incidents::{incident::Scope, libraries::Library, traffic::Traffic},
};
use crate::analysis::stats::{Group, GroupEventKind, Member};
use crate::protocol::event::SECOND;
use crate::protocol::schema::error_codes::*;

/// Members learn of a rebalance with their next heartbeat, by default within 5 s.
pub(super) const AFTERMATH: i64 = 5 * SECOND;

/// The errors that rebalances cause.
const MEMBERSHIP_ERRORS: [i16; 7] = [
    ILLEGAL_GENERATION,
    UNKNOWN_MEMBER_ID,
    REBALANCE_IN_PROGRESS,
    MEMBER_ID_REQUIRED,
    FENCED_INSTANCE_ID,
    FENCED_MEMBER_EPOCH,
    STALE_MEMBER_EPOCH,
];

pub(super) fn occurrence(traffic: &Traffic<'_>, n: u32, detail: String) -> Option<Occurrence> {
    let exchange = traffic.index.exchange(n as usize)?;
    Some(Occurrence {
        detail,
        ..occurrence_at(&exchange)
    })
}

/// The group, its coordinators, and the client ids and topics of `members`.
pub(super) fn scope<'m>(group: &Group, members: impl IntoIterator<Item = &'m Member>) -> Scope {
    let mut scope = Scope::default();
    scope.groups.insert(group.id.to_string());
    let coordinators = group.coordinators.iter();
    scope
        .brokers
        .extend(coordinators.map(|broker| broker.endpoint.to_string()));
    for member in members {
        let client_id = member.client_id.as_deref().filter(|id| !id.is_empty());
        scope.client_ids.extend(client_id.map(str::to_owned));
        scope
            .topics
            .extend(member.topics.iter().map(ToString::to_string));
    }
    scope
}

/// The library of those of `members` whose requests were captured.
pub(super) fn library<'m>(
    traffic: &Traffic<'_>,
    members: impl IntoIterator<Item = &'m Member>,
) -> Library {
    let requests = members.into_iter().filter_map(|member| member.last_request);
    traffic.library(requests.map(|(connection, _)| connection))
}

/// The group's exchanges in `period` that a rebalance made fail or left unanswered.
pub(super) fn disrupted(
    traffic: &Traffic<'_>,
    group: &Group,
    period: RangeInclusive<i64>,
) -> Vec<u32> {
    let start = group
        .events
        .partition_point(|event| event.time < *period.start());
    let events = group.events.iter().skip(start);
    let mut numbers = Vec::new();
    for event in events.take_while(|event| event.time <= *period.end()) {
        match event.what {
            GroupEventKind::Asked { .. } => numbers.push(event.n),
            GroupEventKind::Failed(failure) if MEMBERSHIP_ERRORS.contains(&failure.code) => {
                // An event stands for a run of errors, of which it names the first and the last.
                let exchange = |n: u32| traffic.index.exchange(n as usize);
                let failed =
                    exchange(event.n).map_or(&[][..], |first| traffic.failures(first.connection));
                let later = failed.iter().skip(failed.partition_point(|&n| n < event.n));
                let run = (later.take_while(|&&n| n < failure.last))
                    .filter_map(|&n| exchange(n))
                    .filter(|seen| traffic.index.errors(seen).contains(&failure.code));
                numbers.extend(run.map(|seen| seen.n).chain([failure.last]));
            }
            _ => {}
        }
    }
    numbers
}
