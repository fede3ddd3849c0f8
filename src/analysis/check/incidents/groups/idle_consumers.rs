//! `idle-consumers`: members of a group have no partitions for at least two heartbeat intervals,
//! and get none before the group shuts down or the capture ends.

use std::collections::{BTreeMap, BTreeSet};

use super::evidence::{MIN_SETTLED, REBALANCE_NOTICE, scope};
use crate::analysis::check::{
    evidence::FieldRef,
    incidents::{
        incident::Incident,
        kind::IncidentKind,
        phrases::{duration, list},
        traffic::Traffic,
    },
};
use crate::analysis::history::groups::{Event, Group, GroupEventKind, GroupKind};
use crate::protocol::event::{MILLISECOND, counted};

pub(super) fn detect(traffic: &Traffic<'_>) -> Vec<Incident> {
    let groups = traffic.groups().iter();
    // Share groups assign partitions to several members, and other protocols have no partitions.
    let groups = groups.filter(|group| match group.kind {
        Some(GroupKind::Classic) => group.protocol_type.as_deref() == Some("consumer"),
        kind => kind == Some(GroupKind::Consumer),
    });
    groups.filter_map(|group| incident(traffic, group)).collect()
}

fn incident(traffic: &Traffic<'_>, group: &Group) -> Option<Incident> {
    // Each member's number of partitions, and the event that last changed it.
    let mut owned: BTreeMap<usize, (usize, &Event)> = BTreeMap::new();
    // Ignore the group's last heartbeat interval, because partitions move about during a shutdown.
    let end =
        group.members.iter().map(|member| member.last).max()?.saturating_sub(REBALANCE_NOTICE);
    let events = group.events.iter().take_while(|event| event.time <= end);
    for (member_idx, event) in events.filter_map(|event| Some((event.member?, event))) {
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
    let n_partitions: usize = owned.values().map(|(n, _)| n).sum();
    let idle: Vec<_> = owned
        .iter()
        .filter_map(|(&member_idx, &(n, event))| {
            let member = group.members.get(member_idx)?;
            let time = member.last.saturating_sub(event.time);
            (n == 0 && time >= MIN_SETTLED).then_some((member, event.n, time))
        })
        .collect();
    let longest = idle.iter().map(|&(.., time)| time).max().filter(|_| n_partitions > 0)?;
    let members = || idle.iter().map(|&(member, ..)| member);
    let evidence = idle.iter().filter_map(|&(member, n, _)| {
        traffic.cite(
            n,
            FieldRef::response(&["Assignment"]),
            format!("{} is assigned no partitions", member.client()),
        )
    });
    Some(Incident {
        summary: format!(
            "{} of {} had no partitions for up to {} ({}); the others own {}",
            idle.len(),
            counted(owned.len(), "member"),
            duration(longest),
            list(members().map(|member| member.client()).collect::<BTreeSet<_>>()),
            counted(n_partitions, "partition"),
        ),
        advice: if n_partitions < owned.len() {
            "add partitions or run fewer members, unless the idle ones are standbys"
        } else {
            "use an assignor that balances all topics together, such as a sticky one"
        }
        .to_owned(),
        scope: scope(group, members()),
        primary: idle.iter().position(|&(.., time)| time == longest),
        figures: vec![
            ("idle_members", idle.len() as i64),
            ("members", owned.len() as i64),
            ("partitions", n_partitions as i64),
            ("duration_ms", longest / MILLISECOND),
        ],
        ..Incident::new(
            IncidentKind::IdleConsumers,
            format!("group {}", group.id),
            evidence.collect(),
        )
    })
}
