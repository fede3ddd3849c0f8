//! Checks the assignments of classic consumer groups, which the leader computes and the coordinator
//! passes on unread: `broken-guarantee` for a partition with two owners, and
//! `inconsistent-assignors` for one that goes to a member which did not subscribe to its topic.

use std::collections::HashMap;

use super::evidence::{MIN_SETTLED, library, scope};
use crate::analysis::check::{
    evidence::{Evidence, FieldRef},
    incidents::{
        figure::Figure, incident::Incident, kind::IncidentKind, settings::Setting, traffic::Traffic,
    },
};
use crate::analysis::history::groups::{AssignmentTarget, Event, Group, GroupEventKind, Member};
use crate::protocol::event::{Text, counted};

/// A partition that a member received.
#[derive(Clone, Copy)]
struct AssignedPartition<'g> {
    topic: &'g str,
    partition: i32,
    generation: i64,
    member: &'g Member,
    event: &'g Event,
}

pub(super) fn detect(traffic: &Traffic<'_>) -> Vec<Incident> {
    let groups =
        traffic.groups().iter().filter(|group| group.protocol_type.as_deref() == Some("consumer"));
    let mut incidents = Vec::new();
    for group in groups {
        let mut shared = Vec::new();
        let mut unsubscribed = Vec::new();
        for (_, events, end) in group.epoch_events() {
            let mut owners = HashMap::new();
            for assigned in events.iter().flat_map(|event| partitions(group, event)) {
                let key = (assigned.generation, assigned.topic, assigned.partition);
                let earlier = owners
                    .insert(key, assigned)
                    .filter(|earlier| earlier.conflicts_with(&assigned));
                shared.extend(earlier.map(|earlier| (earlier, assigned)));
                let held = end.min(assigned.member.last) - assigned.event.time;
                unsubscribed.extend(
                    (held >= MIN_SETTLED && assigned.is_unsubscribed()).then_some(assigned),
                );
            }
        }
        incidents.extend(two_owners(traffic, group, &shared));
        incidents.extend(not_subscribed(traffic, group, &unsubscribed));
    }
    incidents
}

fn partitions<'g>(group: &'g Group, event: &'g Event) -> Vec<AssignedPartition<'g>> {
    let member = event.member.and_then(|member_idx| group.members.get(member_idx));
    let (&GroupEventKind::Assigned { epoch, .. }, Some(member)) = (&event.what, member) else {
        return Vec::new();
    };
    let mut partitions = Vec::new();
    for assigned in event.assignment().unwrap_or_default() {
        if let AssignmentTarget::Topic(topic) = &assigned.of {
            partitions.extend(assigned.partitions.iter().map(|&partition| AssignedPartition {
                topic,
                partition,
                generation: epoch,
                member,
                event,
            }));
        }
    }
    partitions
}

impl AssignedPartition<'_> {
    /// Whether `later` gives the same partition to a second member while the first is still in the
    /// group. A static member's successor does not count, because it inherits the assignment.
    fn conflicts_with(&self, later: &AssignedPartition<'_>) -> bool {
        let instance_id = &self.member.instance_id;
        self.event.member != later.event.member
            && self.member.last > later.event.time
            && (instance_id.is_none() || *instance_id != later.member.instance_id)
    }

    /// Evidence that points at the partition in the member's SyncGroup response.
    fn cite(&self, traffic: &Traffic<'_>) -> Option<Evidence> {
        let AssignedPartition { topic, partition, .. } = *self;
        let detail = format!("{} is assigned {topic}-{partition}", self.member.client());
        traffic.cite(self.event.n, FieldRef::response(&[]).in_partition(topic, partition), detail)
    }

    fn is_unsubscribed(&self) -> bool {
        let topics = self.member.subscription_at(self.event.time);
        topics.is_some_and(|topics| {
            topics.binary_search_by(|topic| (**topic).cmp(self.topic)).is_err()
        })
    }
}

fn two_owners(
    traffic: &Traffic<'_>,
    group: &Group,
    shared: &[(AssignedPartition<'_>, AssignedPartition<'_>)],
) -> Option<Incident> {
    let (first, second) = shared.first()?;
    let partitions: Vec<_> = shared.iter().flat_map(|&(first, second)| [first, second]).collect();
    Some(Incident {
        summary: format!(
            "partition {}-{} was assigned to both {} and {} in generation {}, so each reads its \
             records and overwrites the other's commits",
            first.topic,
            first.partition,
            first.member.client(),
            second.member.client(),
            first.generation,
        ),
        advice: "replace or upgrade the assignor of the group's leader, which computed this"
            .to_owned(),
        figures: vec![(Figure::Partitions, shared.len() as i64)],
        ..incident(traffic, IncidentKind::BrokenGuarantee, group, &partitions)
            .naming(second.cite(traffic)?)
    })
}

fn not_subscribed(
    traffic: &Traffic<'_>,
    group: &Group,
    partitions: &[AssignedPartition<'_>],
) -> Option<Incident> {
    let first = partitions.first()?;
    let is_like_first = |assigned: &&AssignedPartition<'_>| {
        (assigned.event.n, assigned.topic) == (first.event.n, first.topic)
    };
    let n_partitions = partitions.iter().filter(is_like_first).count();
    let library = library(traffic, partitions.iter().map(|assigned| assigned.member));
    Some(Incident {
        summary: format!(
            "{} was assigned {} of {}, to which it does not subscribe. The leader's assignor \
             expects all members to subscribe to the same topics",
            first.member.client(),
            counted(n_partitions, "partition"),
            first.topic,
        ),
        advice: format!(
            "subscribe all members to the same topics, or give each application its own group{}",
            library.mention(" with ", Setting::GroupId),
        ),
        figures: vec![(Figure::Partitions, n_partitions as i64)],
        ..incident(traffic, IncidentKind::InconsistentAssignors, group, partitions)
            .naming(first.cite(traffic)?)
    })
}

fn incident(
    traffic: &Traffic<'_>,
    kind: IncidentKind,
    group: &Group,
    partitions: &[AssignedPartition<'_>],
) -> Incident {
    let by_exchange: HashMap<u32, &AssignedPartition<'_>> =
        partitions.iter().rev().map(|assigned| (assigned.event.n, assigned)).collect();
    let evidence = by_exchange.values().filter_map(|assigned| assigned.cite(traffic));
    let mut scope = scope(group, by_exchange.values().map(|assigned| assigned.member));
    scope.topics.extend(by_exchange.values().map(|assigned| assigned.topic.to_owned()));
    Incident { scope, ..Incident::new(kind, Text::named("group", &group.id), evidence.collect()) }
}
