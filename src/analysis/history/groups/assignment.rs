//! Reads partition assignments from the responses of each group protocol.

use super::Trigger;
use crate::analysis::history::fields::Fields;
use crate::protocol::explain::Cluster;

/// The partitions of one topic or subtopology that are assigned to a member.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Assigned {
    pub of: AssignmentTarget,
    pub partitions: Vec<i32>,
}

/// The topic or subtopology that assigned partitions belong to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum AssignmentTarget {
    /// A topic name, or the topic id if the capture does not contain the name.
    Topic(Box<str>),
    /// A subtopology of a Kafka Streams application.
    Subtopology { id: Box<str>, task: Task },
}

/// The type of a Kafka Streams task.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Task {
    Active,
    Standby,
    Warmup,
}

impl Task {
    /// The name used in text and JSON output.
    pub fn name(self) -> &'static str {
        match self {
            Task::Active => "active",
            Task::Standby => "standby",
            Task::Warmup => "warmup",
        }
    }
}

/// Reads a `ConsumerProtocolAssignment`; `None` for any other structure.
pub(super) fn consumer_protocol(fields: &Fields) -> Option<Vec<Assigned>> {
    fields.array("AssignedPartitions")?;
    let topics = fields.rows("AssignedPartitions").map(|row| {
        let name = row.text("Topic").unwrap_or_default();
        assigned(AssignmentTarget::Topic(name.into()), row)
    });
    Some(topics.collect())
}

/// Why a `ConnectProtocolAssignment` makes its worker rejoin, if it does (KIP-415).
pub(super) fn connect_follow_up(fields: &Fields) -> Option<Trigger> {
    if fields.rows("Revoked").next().is_some() {
        Some(Trigger::SecondRound)
    } else {
        (fields.int("ScheduledDelay")? > 0).then_some(Trigger::Scheduled)
    }
}

/// Reads the assignment in a ConsumerGroupHeartbeat or ShareGroupHeartbeat response.
pub(super) fn topic_partitions(fields: &Fields, cluster: &Cluster) -> Option<Vec<Assigned>> {
    let assignment = fields.inner("Assignment")?;
    let topics = assignment.rows("TopicPartitions").map(|row| {
        let name = cluster.topic_or_id(row.id("TopicId").unwrap_or_default());
        assigned(AssignmentTarget::Topic(name.into()), row)
    });
    Some(topics.collect())
}

/// Reads the tasks in a StreamsGroupHeartbeat response; `None` if they are unchanged.
pub(super) fn tasks(fields: &Fields) -> Option<Vec<Assigned>> {
    const TASKS: [(&str, Task); 3] = [
        ("ActiveTasks", Task::Active),
        ("StandbyTasks", Task::Standby),
        ("WarmupTasks", Task::Warmup),
    ];
    if TASKS.iter().all(|(name, _)| fields.array(name).is_none()) {
        return None;
    }
    let tasks = TASKS.iter().flat_map(|&(name, task)| {
        fields.rows(name).map(move |row| {
            let id = row.text("SubtopologyId").unwrap_or_default().into();
            assigned(AssignmentTarget::Subtopology { id, task }, row)
        })
    });
    Some(tasks.collect())
}

fn assigned(of: AssignmentTarget, row: &Fields) -> Assigned {
    let mut partitions: Vec<i32> =
        row.ints("Partitions").filter_map(|int| int.try_into().ok()).collect();
    partitions.sort_unstable();
    Assigned { of, partitions }
}
