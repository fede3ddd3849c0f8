//! `idle-consumers`: members of a group have no partitions, and get none before it or the capture ends.

use std::collections::{BTreeMap, BTreeSet};

use super::evidence::{AFTERMATH, MIN_SETTLED, scope};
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
    // Partitions move about while a group shuts down.
    let end = group.members.iter().map(|it| it.last).max()?.saturating_sub(AFTERMATH);
    let events = group.events.iter().take_while(|it| it.time <= end);
    for (at, event) in events.filter_map(|it| Some((it.member?, it))) {
        if let GroupEventKind::Left { .. } | GroupEventKind::Gone { .. } = event.what {
            owned.remove(&at);
        }
        let Some(topics) = event.assignment() else {
            continue;
        };
        let n_partitions = topics.iter().map(|topic| topic.partitions.len()).sum();
        if owned.get(&at).is_none_or(|&(before, _)| before != n_partitions) {
            owned.insert(at, (n_partitions, event));
        }
    }
    let n_partitions: usize = owned.values().map(|(n, _)| n).sum();
    let idle = owned.iter().filter_map(|(&at, &(n, event))| {
        let member = group.members.get(at)?;
        let time = member.last.saturating_sub(event.time);
        (n == 0 && time >= MIN_SETTLED).then_some((member, event.n, time))
    });
    let idle = Vec::from_iter(idle);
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
            list(BTreeSet::from_iter(members().map(|member| member.client()))),
            counted(n_partitions, "partition"),
        ),
        advice: match n_partitions < owned.len() {
            true => "add partitions or run fewer members, unless the idle ones are standbys",
            false => "use an assignor that balances all topics together, such as a sticky one",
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
