//! The APIs of groups: membership, assignments and committed offsets.

use std::collections::BTreeMap;

use super::{Entry, answers, asks};
use crate::analysis::history::groups::Workload;
use crate::analysis::query::info::{
    digest::Digest,
    phrases::{Detail, MAX_LISTED, Sides, after, labelled, listed, numbered, or},
};
use crate::protocol::event::{Text, counted};
use crate::protocol::schema::ApiKey;

/// The assignments of a consumer, of Kafka Streams and of Kafka Connect.
const ASSIGNMENT: &[&str] = &[
    "Assignment.AssignedPartitions.Partitions",
    "Assignment.UserData.ActiveTasks.Subtopology",
    "Assignment.UserData.ActiveTasks.Partition",
    "Assignment.UserData.StandbyTasks.Task.Subtopology",
    "Assignment.UserData.StandbyTasks.Task.Partition",
    "Assignment.Error",
    "Assignment.ConfigOffset",
    "Assignment.Assignment.Connector",
    "Assignment.Assignment.Tasks",
    "Assignment.Revoked.Connector",
    "Assignment.Revoked.Tasks",
];

const STREAMS_TASKS: &[&str] = &[
    "MemberEpoch",
    "ActiveTasks.SubtopologyId",
    "ActiveTasks.Partitions",
    "StandbyTasks.SubtopologyId",
    "StandbyTasks.Partitions",
    "Status.StatusCode",
];

const STATES: &[&str] = &["Groups.GroupState", "Groups.Members"];

pub(super) fn entry(api: ApiKey) -> Option<Entry> {
    let about_group = |paths| asks(paths, |it| it.about_group(it.asked()));
    Some(match api {
        ApiKey::FIND_COORDINATOR => asks(&["KeyType", "Key", "CoordinatorKeys"], find_coordinator)
            .answers(&["NodeId", "Coordinators.NodeId"], |Sides { response, .. }| {
                labelled(
                    "broker",
                    response.ints("NodeId").chain(response.ints("Coordinators.NodeId")),
                )
            }),
        ApiKey::JOIN_GROUP => about_group(&["GroupId"])
            .answers(&["GenerationId", "ProtocolName", "Members"], generation),
        ApiKey::SYNC_GROUP => {
            asks(&["GroupId", "GenerationId"], group_and_generation).answers(ASSIGNMENT, assignment)
        }
        ApiKey::HEARTBEAT => asks(&["GroupId", "GenerationId"], group_and_generation),
        ApiKey::LEAVE_GROUP => asks(&["GroupId", "Members.Reason"], |it| {
            Text::joined(
                ": ",
                [
                    Text::name(it.request.text("GroupId")),
                    listed(it.request.texts("Members.Reason")),
                ],
            )
        }),
        ApiKey::CONSUMER_GROUP_HEARTBEAT => {
            asks(&["GroupId", "MemberEpoch", "TopicPartitions.Partitions"], heartbeat)
                .answers(&["MemberEpoch", "Assignment.TopicPartitions.Partitions"], member_epoch)
        }
        ApiKey::SHARE_GROUP_HEARTBEAT => asks(&["GroupId", "MemberEpoch"], heartbeat)
            .answers(&["MemberEpoch", "Assignment.TopicPartitions.Partitions"], member_epoch),
        ApiKey::STREAMS_GROUP_HEARTBEAT => {
            asks(&["GroupId", "MemberEpoch"], heartbeat).answers(STREAMS_TASKS, streams_epoch)
        }
        ApiKey::OFFSET_COMMIT | ApiKey::TXN_OFFSET_COMMIT => {
            asks(&["GroupId", "Topics.Partitions.CommittedOffset"], commit)
        }
        ApiKey::OFFSET_FETCH => {
            let paths = &[
                "GroupId",
                "Topics.PartitionIndexes",
                "Groups.GroupId",
                "Groups.Topics.PartitionIndexes",
            ];
            asks(paths, offset_fetch).answers(
                &["Topics.Partitions.CommittedOffset", "Groups.Topics.Partitions.CommittedOffset"],
                committed,
            )
        }
        ApiKey::DESCRIBE_SHARE_GROUP_OFFSETS => {
            asks(&["Groups.GroupId", "Groups.Topics.Partitions"], offset_fetch)
                .answers(&["Groups.Topics.Partitions.StartOffset"], committed)
        }
        ApiKey::ALTER_SHARE_GROUP_OFFSETS => {
            asks(&["GroupId", "Topics.Partitions.StartOffset"], commit)
        }
        ApiKey::OFFSET_DELETE => about_group(&["GroupId", "Topics.Partitions.PartitionIndex"]),
        ApiKey::DELETE_SHARE_GROUP_OFFSETS => about_group(&["GroupId", "Topics.TopicName"]),
        ApiKey::INITIALIZE_SHARE_GROUP_STATE
        | ApiKey::READ_SHARE_GROUP_STATE
        | ApiKey::READ_SHARE_GROUP_STATE_SUMMARY
        | ApiKey::WRITE_SHARE_GROUP_STATE
        | ApiKey::DELETE_SHARE_GROUP_STATE => {
            about_group(&["GroupId", "Topics.Partitions.Partition"])
        }
        ApiKey::STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE => about_group(&["GroupId"]),
        ApiKey::DESCRIBE_GROUPS => {
            asks(&["Groups"], |it| it.names("group", it.request.texts("Groups")))
                .answers(STATES, group_states)
        }
        ApiKey::CONSUMER_GROUP_DESCRIBE
        | ApiKey::SHARE_GROUP_DESCRIBE
        | ApiKey::STREAMS_GROUP_DESCRIBE => {
            asks(&["GroupIds"], |it| it.names("group", it.request.texts("GroupIds")))
                .answers(STATES, group_states)
        }
        ApiKey::LIST_GROUPS => answers(&["Groups"], |it| it.count("Groups", "group")),
        ApiKey::DELETE_GROUPS => {
            asks(&["GroupsNames"], |it| it.names("group", it.request.texts("GroupsNames")))
        }
        _ => return None,
    })
}

fn find_coordinator(it: Sides<'_>) -> Text {
    let keys = it.request.texts("Key").chain(it.request.texts("CoordinatorKeys"));
    let key_type = match it.request.text("KeyType") {
        "" | "group" => it.down_to(Detail::Brief, "group"),
        "transaction" if it.abbreviates || it.detail == Detail::Gist => "txn".into(),
        other => other.into(),
    };
    Text::joined(" ", [key_type, it.names("key", keys)])
}

fn generation(it: Sides<'_>) -> Text {
    let n_members = it.response.len("Members").filter(|&n| n > 0);
    let leader = n_members.map(|n| format!("leader of {}", counted(n, "member")));
    let details =
        Text::joined(", ", [it.response.text("ProtocolName"), &leader.unwrap_or_default()]);
    let label = if it.abbreviates { "gen" } else { "generation" };
    Text::joined(", ", [numbered(label, it.response.int("GenerationId")), it.optional(details)])
}

fn group_and_generation(it: Sides<'_>) -> Text {
    let generation = numbered("generation", it.request.int("GenerationId"));
    Text::joined(", ", [it.group(), it.optional(generation)])
}

/// An assignment of an unknown protocol has nothing to name.
fn assignment(it: Sides<'_>) -> Text {
    let partitions = assigned(it, it.response, "Assignment.AssignedPartitions");
    let Some(workload) = it.response.fields.inner("Assignment").and_then(Workload::of) else {
        return partitions;
    };
    let tasks = [
        labelled("connector", workload.connectors),
        labelled("task", workload.tasks),
        labelled("standby task", workload.standby_tasks),
        labelled("revoked connector", workload.revoked_connectors),
        labelled("revoked task", workload.revoked_tasks),
    ];
    let tasks = or(Text::joined(", ", tasks), "no tasks");
    if partitions.is_empty() { tasks } else { Text::joined(", ", [partitions, it.result(tasks)]) }
}

/// The partitions in the array at `path`; empty if that is null or absent.
fn assigned(it: Sides<'_>, message: &Digest, path: &str) -> Text {
    match message.len(path) {
        None => Text::default(),
        Some(_) => or(it.exact_partitions(&message.partitions), "no partitions"),
    }
}

fn heartbeat(it: Sides<'_>) -> Text {
    match it.request.int("MemberEpoch") {
        Some(0) => Text::joined(" ", ["joins".into(), it.group()]),
        Some(..0) => Text::joined(" ", ["leaves".into(), it.group()]),
        _ => it.about_group(after("owns", assigned(it, it.request, "TopicPartitions"))),
    }
}

fn member_epoch(it: Sides<'_>) -> Text {
    with_epoch(it, assigned(it, it.response, "Assignment.TopicPartitions"))
}

/// The member epoch and the `news` of a heartbeat. A short line has the epoch only without news.
fn with_epoch(it: Sides<'_>, news: Text) -> Text {
    let epoch = numbered("epoch", it.response.int("MemberEpoch"));
    if news.is_empty() && !it.abbreviates {
        epoch
    } else {
        Text::joined(", ", [it.down_to(Detail::Brief, epoch), news])
    }
}

fn streams_epoch(it: Sides<'_>) -> Text {
    let response = it.response;
    let tasks = |noun, array| {
        let rows = response.rows(array).into_iter();
        let ids = rows.flat_map(|row| {
            let subtopology = row.text("SubtopologyId").unwrap_or_default();
            row.ints("Partitions").map(move |partition| format!("{subtopology}_{partition}"))
        });
        labelled(noun, ids)
    };
    let tasks = match response.len("ActiveTasks") {
        None => Text::default(),
        Some(_) => {
            let active = or(tasks("task", "ActiveTasks"), "no active tasks");
            Text::joined(", ", [active, tasks("standby task", "StandbyTasks")])
        }
    };
    with_epoch(it, Text::joined(", ", [tasks, listed(response.texts("Status.StatusCode"))]))
}

/// A short line has either the offsets or the group, which the client id often repeats.
fn commit(it: Sides<'_>) -> Text {
    let partitions = &it.request.partitions;
    match (it.detail, partitions.len()) {
        (Detail::Full | Detail::Results, _) | (_, 0) => {
            it.about_group(it.offsets(partitions, "at"))
        }
        (_, ..=MAX_LISTED) if it.abbreviates => it.partitions(partitions),
        (_, ..=MAX_LISTED) => it.offsets(partitions, "at"),
        (_, n) if it.abbreviates => it.name(it.request.text("GroupId")) + format!(" ({n})"),
        (_, n) => Text::joined(
            ": ",
            [it.name(it.request.text("GroupId")), counted(n, "partition").into()],
        ),
    }
}

/// The groups, and what they ask about unless the answer names it.
fn offset_fetch(it: Sides<'_>) -> Text {
    let groups = it.request.texts("GroupId").chain(it.request.texts("Groups.GroupId"));
    let is_answered = it.response.is_whole && !it.has_failed && !has_no_offsets(it.response);
    let asked = if is_answered { Text::default() } else { it.asked() };
    Text::joined(": ", [it.owners("group", groups), asked])
}

fn has_no_offsets(response: &Digest) -> bool {
    response.partitions.iter().all(|it| matches!(it.number, Some(..0)))
}

fn committed(it: Sides<'_>) -> Text {
    let partitions = &it.response.partitions;
    let n_without = partitions.iter().filter(|it| matches!(it.number, Some(..0))).count();
    match it.response.len("Groups") {
        _ if has_no_offsets(it.response) => "no offsets".into(),
        // The offsets of several groups would be mixed up.
        Some(2..) => it.partitions(partitions),
        _ if n_without > 0 && partitions.len() > MAX_LISTED => Text::joined(
            ", ",
            [it.partitions(partitions), it.result(format!("{n_without} without offset"))],
        ),
        _ => it.offsets(partitions, "at"),
    }
}

fn group_states(it: Sides<'_>) -> Text {
    Text::joined(
        ", ",
        [states(it.response, "Groups.GroupState"), it.count("Groups.Members", "member")],
    )
}

/// The state at `path`, or how many there are of each: `1 Empty, 2 Stable`.
pub(super) fn states(response: &Digest, path: &'static str) -> Text {
    let mut counts: BTreeMap<&str, usize> = BTreeMap::new();
    response.texts(path).for_each(|state| *counts.entry(state).or_default() += 1);
    match counts.values().sum() {
        1_usize => listed(counts.into_keys()),
        _ => Text::joined(", ", counts.iter().map(|(state, n)| format!("{n} {state}"))),
    }
}
