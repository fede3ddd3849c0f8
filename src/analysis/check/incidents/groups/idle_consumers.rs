//! `idle-consumers`: members of a group have no partitions for at least two heartbeat intervals,
//! and get none before the group shuts down or the capture ends. A member with standby tasks of
//! Kafka Streams is not idle.

use std::collections::{BTreeMap, BTreeSet};

use super::evidence::{MIN_SETTLED, REBALANCE_NOTICE, scope};
use crate::analysis::check::{
    evidence::FieldRef,
    incidents::{
        figure::Figure, incident::Incident, kind::IncidentKind, phrases::list, traffic::Traffic,
    },
};
use crate::analysis::history::groups::{Event, Group, GroupEventKind, GroupKind, Member};
use crate::protocol::event::{MILLISECOND, Text, counted, duration};

/// The members of a group that have no partitions.
struct IdleMembers<'g> {
    /// Each idle member, the exchange with its empty assignment, and for how long it was idle.
    idle: Vec<(&'g Member, u32, i64)>,
    n_members: usize,
    n_partitions: usize,
    remedy: &'static str,
}

pub(super) fn detect(traffic: &Traffic<'_>) -> Vec<Incident> {
    traffic.groups().iter().filter_map(|group| incident(traffic, group)).collect()
}

/// How to give work to the idle members of a group; `None` if it is not known to have any.
pub(in crate::analysis::check::incidents) fn remedy(group: &Group) -> Option<&'static str> {
    Some(idle_members(group)?.remedy)
}

fn idle_members(group: &Group) -> Option<IdleMembers<'_>> {
    // Share groups assign partitions to several members, and other protocols have no partitions.
    let divides_partitions = match group.kind {
        Some(GroupKind::Classic) => group.protocol_type.as_deref() == Some("consumer"),
        kind => kind == Some(GroupKind::Consumer),
    };
    if !divides_partitions {
        return None;
    }
    // Each member's number of partitions, and the event that last changed it.
    let mut owned: BTreeMap<usize, (usize, &Event)> = BTreeMap::new();
    // Partitions move about during a shutdown, which is what a leave in the group's last heartbeat
    // interval may begin.
    let last = group.members.iter().map(|member| member.last).max()?;
    let is_final_leave = |event: &&Event| {
        matches!(event.what, GroupEventKind::Left { .. })
            && event.time > last.saturating_sub(REBALANCE_NOTICE)
    };
    let end = group.events.iter().find(is_final_leave).map_or(i64::MAX, |event| event.time);
    let (events, shutdown) =
        group.events.split_at(group.events.partition_point(|event| event.time < end));
    for (member_idx, event) in events.iter().filter_map(|event| Some((event.member?, event))) {
        if let GroupEventKind::Left { .. } | GroupEventKind::Gone { .. } = event.what {
            owned.remove(&member_idx);
        }
        let Some(topics) = event.assignment() else {
            continue;
        };
        let n_partitions = topics.iter().map(|topic| topic.partitions.len()).sum();
        if owned.get(&member_idx).is_none_or(|&(before, _)| before != n_partitions) {
            owned.insert(member_idx, (n_partitions, event));
        }
    }
    owned.retain(|&idx, _| group.members.get(idx).is_some_and(|it| !it.is_replaced_by(end)));
    let n_partitions: usize = owned.values().map(|(n, _)| n).sum();
    let idle: Vec<_> = owned
        .iter()
        .filter_map(|(&member_idx, &(n, event))| {
            let member = group.members.get(member_idx)?;
            let is_gain = |later: &&Event| {
                let mut topics = later.assignment().into_iter().flatten();
                later.member == event.member && topics.any(|topic| !topic.partitions.is_empty())
            };
            let until = shutdown.iter().find(is_gain).map_or(member.last, |gain| gain.time);
            let time = until.saturating_sub(event.time);
            let is_standby = member.last_standby_assignment >= Some(event.n);
            (n == 0 && !is_standby && time >= MIN_SETTLED).then_some((member, event.n, time))
        })
        .collect();
    let assignor = group.epochs.iter().rev().find_map(|epoch| epoch.protocol.as_deref());
    let remedy = if owned.values().all(|&(n, _)| n <= 1) {
        "add partitions"
    } else if assignor == Some("range") && idle.iter().any(|(member, ..)| member.topics.len() > 1) {
        "replace the range assignor, which divides each topic separately, with one that balances \
         all topics together, such as a sticky or round-robin one"
    } else {
        "check that the members subscribe to the same topics, and whether their assignor can \
         separate the partitions that one member owns"
    };
    (!idle.is_empty() && n_partitions > 0).then_some(IdleMembers {
        idle,
        n_members: owned.len(),
        n_partitions,
        remedy,
    })
}

fn incident(traffic: &Traffic<'_>, group: &Group) -> Option<Incident> {
    let IdleMembers { idle, n_members, n_partitions, remedy } = idle_members(group)?;
    let longest = idle.iter().map(|&(.., time)| time).max()?;
    let members = || idle.iter().map(|&(member, ..)| member);
    let evidence = idle.iter().filter_map(|&(member, n, _)| {
        traffic.cite(
            n,
            FieldRef::response(&["Assignment"]),
            Text::name(member.client()) + " is assigned no partitions",
        )
    });
    Some(Incident {
        summary: format!(
            "{} of {} had no partitions for up to {} ({}); the others own {}",
            idle.len(),
            counted(n_members, "member"),
            duration(longest),
            list(members().map(|member| member.client()).collect::<BTreeSet<_>>()),
            counted(n_partitions, "partition"),
        ),
        advice: if n_partitions < n_members {
            format!("{remedy} or run fewer members, unless the idle ones are standbys")
        } else {
            remedy.to_owned()
        },
        scope: scope(group, members()),
        primary: idle.iter().position(|&(.., time)| time == longest),
        figures: vec![
            (Figure::IdleMembers, idle.len() as i64),
            (Figure::Members, n_members as i64),
            (Figure::Partitions, n_partitions as i64),
            (Figure::DurationMs, longest / MILLISECOND),
        ],
        ..Incident::new(
            IncidentKind::IdleConsumers,
            Text::named("group", &group.id),
            evidence.collect(),
        )
    })
}
