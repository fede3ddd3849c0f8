//! Checks the assignments of classic consumer groups, which the leader computes and the coordinator
//! passes on unread: `broken-guarantee` for a partition with two owners, and
//! `inconsistent-assignors` for one that goes to a member which did not subscribe to its topic.

use std::collections::HashMap;

use super::evidence::{MIN_SETTLED, library, scope};
use crate::analysis::check::{
    evidence::{Evidence, FieldRef},
    incidents::{incident::Incident, kind::IncidentKind, settings::Setting, traffic::Traffic},
};
use crate::analysis::history::groups::{AssignmentTarget, Event, Group, GroupEventKind, Member};
use crate::protocol::event::counted;

/// A partition that a member received.
#[derive(Clone, Copy)]
struct Grant<'g> {
    topic: &'g str,
    partition: i32,
    generation: i64,
    member: &'g Member,
    event: &'g Event,
}

pub(super) fn detect(traffic: &Traffic<'_>) -> Vec<Incident> {
    let groups = traffic.groups().iter();
    let groups = groups.filter(|group| group.protocol_type.as_deref() == Some("consumer"));
    let mut incidents = Vec::new();
    for group in groups {
        let (mut shared, mut unwanted) = (Vec::new(), Vec::new());
        for (_, events, end) in group.epoch_events() {
            let mut owners = HashMap::new();
            for grant in events.iter().flat_map(|event| grants(group, event)) {
                let key = (grant.generation, grant.topic, grant.partition);
                let earlier = owners.insert(key, grant).filter(|it| it.is_rival(&grant));
                shared.extend(earlier.map(|earlier| (earlier, grant)));
                let held = end.min(grant.member.last) - grant.event.time;
                unwanted.extend((held >= MIN_SETTLED && grant.is_unwanted()).then_some(grant));
            }
        }
        incidents.extend(two_owners(traffic, group, &shared));
        incidents.extend(not_subscribed(traffic, group, &unwanted));
    }
    incidents
}

fn grants<'g>(group: &'g Group, event: &'g Event) -> Vec<Grant<'g>> {
    let member = event.member.and_then(|at| group.members.get(at));
    let (&GroupEventKind::Assigned { epoch, .. }, Some(member)) = (&event.what, member) else {
        return Vec::new();
    };
    let mut grants = Vec::new();
    for assigned in event.assignment().unwrap_or_default() {
        if let AssignmentTarget::Topic(topic) = &assigned.of {
            grants.extend(assigned.partitions.iter().map(|&partition| Grant {
                topic,
                partition,
                generation: epoch,
                member,
                event,
            }));
        }
    }
    grants
}

impl Grant<'_> {
    /// Whether `later` went to another member while this one was in the group. A static member's
    /// successor inherits its assignment.
    fn is_rival(&self, later: &Grant<'_>) -> bool {
        let instance_id = &self.member.instance_id;
        self.event.member != later.event.member
            && self.member.last > later.event.time
            && (instance_id.is_none() || *instance_id != later.member.instance_id)
    }

    /// The partition in the member's assignment.
    fn cite(&self, traffic: &Traffic<'_>) -> Option<Evidence> {
        let Grant { topic, partition, .. } = *self;
        let detail = format!("{} is assigned {topic}-{partition}", self.member.client());
        traffic.cite(self.event.n, FieldRef::response(&[]).in_partition(topic, partition), detail)
    }

    fn is_unwanted(&self) -> bool {
        let topics = self.member.subscription_at(self.event.time);
        topics.is_some_and(|topics| topics.binary_search_by(|it| (**it).cmp(self.topic)).is_err())
    }
}

fn two_owners(
    traffic: &Traffic<'_>,
    group: &Group,
    shared: &[(Grant<'_>, Grant<'_>)],
) -> Option<Incident> {
    let (first, second) = shared.first()?;
    let grants: Vec<_> = shared.iter().flat_map(|&(first, second)| [first, second]).collect();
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
        figures: vec![("partitions", shared.len() as i64)],
        ..incident(traffic, IncidentKind::BrokenGuarantee, group, &grants)
            .naming(second.cite(traffic)?)
    })
}

fn not_subscribed(traffic: &Traffic<'_>, group: &Group, grants: &[Grant<'_>]) -> Option<Incident> {
    let first = grants.first()?;
    let is_like_first = |it: &&Grant<'_>| (it.event.n, it.topic) == (first.event.n, first.topic);
    let n_partitions = grants.iter().filter(is_like_first).count();
    let library = library(traffic, grants.iter().map(|grant| grant.member));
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
        figures: vec![("partitions", n_partitions as i64)],
        ..incident(traffic, IncidentKind::InconsistentAssignors, group, grants)
            .naming(first.cite(traffic)?)
    })
}

fn incident(
    traffic: &Traffic<'_>,
    kind: IncidentKind,
    group: &Group,
    grants: &[Grant<'_>],
) -> Incident {
    let by_exchange: HashMap<u32, &Grant<'_>> =
        grants.iter().rev().map(|it| (it.event.n, it)).collect();
    let evidence = by_exchange.values().filter_map(|grant| grant.cite(traffic));
    let mut scope = scope(group, by_exchange.values().map(|grant| grant.member));
    scope.topics.extend(by_exchange.values().map(|grant| grant.topic.to_owned()));
    Incident { scope, ..Incident::new(kind, format!("group {}", group.id), evidence.collect()) }
}
