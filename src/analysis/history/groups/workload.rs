//! Reads the connectors and tasks that Kafka Connect and Kafka Streams assign through SyncGroup.

use std::collections::BTreeSet;

use crate::analysis::history::fields::Fields;

/// The task number that stands for the connector itself.
const CONNECTOR: i64 = -1;

/// What an assignment makes a member start and stop. Tasks are named as in the frameworks' logs:
/// `orders-sink-0` in Connect, and `1_0` in Streams.
#[derive(Clone, Debug, Default, PartialEq)]
pub(crate) struct Workload {
    pub(crate) connectors: Vec<String>,
    pub(crate) tasks: Vec<String>,
    pub(crate) standby_tasks: Vec<String>,
    pub(crate) revoked_connectors: Vec<String>,
    pub(crate) revoked_tasks: Vec<String>,
}

impl Workload {
    /// Reads the assignment of a SyncGroup response; `None` for other clients, or if Connect's leader
    /// reports an error.
    pub(crate) fn of(assignment: &Fields) -> Option<Workload> {
        if assignment.has("ConfigOffset") {
            return (assignment.int("Error")? == 0).then(|| Workload {
                connectors: connectors(assignment, "Assignment"),
                tasks: connect_tasks(assignment, "Assignment"),
                revoked_connectors: connectors(assignment, "Revoked"),
                revoked_tasks: connect_tasks(assignment, "Revoked"),
                ..Workload::default()
            });
        }
        let info = assignment.inner("UserData").filter(|info| info.has("ActiveTasks"))?;
        let standbys = info.rows("StandbyTasks").filter_map(|row| row.inner("Task"));
        Some(Workload {
            tasks: streams_tasks(info.rows("ActiveTasks")),
            standby_tasks: streams_tasks(standbys),
            ..Workload::default()
        })
    }
}

fn connectors(assignment: &Fields, array: &str) -> Vec<String> {
    let rows = assignment.rows(array).filter(|row| row.ints("Tasks").any(|task| task == CONNECTOR));
    rows.filter_map(|row| row.text("Connector")).map(str::to_owned).collect()
}

fn connect_tasks(assignment: &Fields, array: &str) -> Vec<String> {
    let mut names = Vec::new();
    for row in assignment.rows(array) {
        let connector = row.text("Connector").unwrap_or_default();
        let tasks: BTreeSet<i64> = row.ints("Tasks").filter(|&task| task != CONNECTOR).collect();
        names.extend(tasks.iter().map(|task| format!("{connector}-{task}")));
    }
    names
}

/// The distinct tasks. Streams lists an active task once for each of its input partitions.
fn streams_tasks<'f>(ids: impl Iterator<Item = &'f Fields>) -> Vec<String> {
    let ids: BTreeSet<_> =
        ids.filter_map(|id| id.int("Subtopology").zip(id.int("Partition"))).collect();
    ids.iter().map(|(subtopology, partition)| format!("{subtopology}_{partition}")).collect()
}
