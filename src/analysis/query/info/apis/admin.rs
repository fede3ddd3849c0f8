//! The APIs that administer topics, replicas, configurations and quotas.

use super::{Entry, answers, asks, names_subjects};
use crate::analysis::history::fields::Fields;
use crate::analysis::query::info::phrases::{Sides, joined, listed, or, when};
use crate::protocol::event::counted;
use crate::protocol::schema::ApiKey;

// No line has the value of a configuration, which may be a password.
const RESOURCE_TYPE: &str = "Resources.ResourceType";
const RESOURCE_NAME: &str = "Resources.ResourceName";
const CONFIG_NAME: &str = "Resources.Configs.Name";
const CONFIG_OPERATION: &str = "Resources.Configs.ConfigOperation";

const QUOTAS: &[&str] = &[
    "Entries.Entity.EntityType",
    "Entries.Entity.EntityName",
    "Entries.Ops.Key",
    "Entries.Ops.Value",
    "Entries.Ops.Remove",
    "ValidateOnly",
];

pub(super) fn entry(api: ApiKey) -> Option<Entry> {
    Some(match api {
        ApiKey::CREATE_TOPICS => {
            asks(&["Topics.Name", "Topics.NumPartitions", "validateOnly"], |it| {
                topic_sizes(it, "NumPartitions")
            })
        }
        ApiKey::CREATE_PARTITIONS => {
            asks(&["Topics.Name", "Topics.Count", "ValidateOnly"], |it| topic_sizes(it, "Count"))
        }
        ApiKey::DELETE_TOPICS => names_subjects(&["Topics.Name", "TopicNames"]),
        ApiKey::ELECT_LEADERS => asks(&["ElectionType", "TopicPartitions.Partitions"], |it| {
            let kind = or(it.request.text("ElectionType"), "preferred");
            joined(": ", [kind, subjects_or_all(it, "TopicPartitions")])
        }),
        ApiKey::ALTER_PARTITION_REASSIGNMENTS => asks(&["Topics.Partitions.Replicas"], |it| {
            // A null list of replicas cancels a reassignment.
            let cancels = it.request.len("Topics.Partitions.Replicas").is_none();
            joined(" ", [when(cancels && !it.request.partitions.is_empty(), "cancel"), it.asked()])
        }),
        ApiKey::LIST_PARTITION_REASSIGNMENTS => {
            asks(&["Topics.PartitionIndexes"], |it| subjects_or_all(it, "Topics"))
                .answers(&["Topics.Partitions"], |it| it.count("Topics.Partitions", "reassignment"))
        }
        ApiKey::ALTER_REPLICA_LOG_DIRS => asks(&["Dirs.Path", "Dirs.Topics.Partitions"], |it| {
            joined(" to ", [it.asked(), listed(it.request.texts("Dirs.Path"))])
        }),
        ApiKey::DESCRIBE_LOG_DIRS => {
            asks(&["Topics.Partitions"], |it| subjects_or_all(it, "Topics"))
                .answers(&["Results"], |it| it.count("Results", "log dir"))
        }
        ApiKey::DESCRIBE_CONFIGS => asks(&[RESOURCE_TYPE, RESOURCE_NAME], resources)
            .answers(&["Results.Configs"], |it| it.count("Results.Configs", "config")),
        ApiKey::ALTER_CONFIGS => {
            asks(&[RESOURCE_TYPE, RESOURCE_NAME, CONFIG_NAME, "ValidateOnly"], alter_configs)
        }
        ApiKey::INCREMENTAL_ALTER_CONFIGS => asks(
            &[RESOURCE_TYPE, RESOURCE_NAME, CONFIG_NAME, CONFIG_OPERATION, "ValidateOnly"],
            alter_configs,
        ),
        ApiKey::LIST_CONFIG_RESOURCES => {
            answers(&["ConfigResources"], |it| it.count("ConfigResources", "resource"))
        }
        ApiKey::ALTER_CLIENT_QUOTAS => asks(QUOTAS, alter_quotas),
        ApiKey::DESCRIBE_CLIENT_QUOTAS => asks(
            &["Components.EntityType", "Components.MatchType", "Components.Match"],
            describe_quotas,
        )
        .answers(&["Entries.Values"], |it| it.count("Entries.Values", "quota")),
        ApiKey::UPDATE_FEATURES => asks(
            &["FeatureUpdates.Feature", "FeatureUpdates.MaxVersionLevel", "ValidateOnly"],
            update_features,
        ),
        _ => return None,
    })
}

/// The string field `name`; empty if it is null or absent.
pub(super) fn text(row: &Fields, name: &str) -> String {
    row.text(name).unwrap_or_default().to_owned()
}

/// `change`, marked if the request only validates it.
fn validated(it: Sides<'_>, change: String) -> String {
    let is_dry_run = it.request.is_set("ValidateOnly") || it.request.is_set("validateOnly");
    joined(" ", [when(is_dry_run, "validate"), change])
}

/// The partitions in the array at `path`, which is null for all.
fn subjects_or_all(it: Sides<'_>, path: &str) -> String {
    it.request.len(path).map_or_else(|| "all partitions".to_owned(), |_| it.asked())
}

/// Each topic, with the number of partitions in `field` unless that is left to the broker.
fn topic_sizes(it: Sides<'_>, field: &str) -> String {
    let topics = it.request.rows("Topics").into_iter().map(|row| {
        let size = row.int(field).filter(|&size| size >= 0);
        let size = size.map(|size| format!("({})", counted(size, "partition")));
        joined(" ", [text(row, "Name"), size.unwrap_or_default()])
    });
    validated(it, listed(topics))
}

fn resources(it: Sides<'_>) -> String {
    let rows = it.request.rows("Resources").into_iter();
    listed(rows.map(|row| joined(" ", [text(row, "ResourceType"), text(row, "ResourceName")])))
}

/// The configurations are named only if they belong to one resource.
fn alter_configs(it: Sides<'_>) -> String {
    let rows = it.request.rows("Resources.Configs").into_iter();
    let rows = rows.filter(|_| it.request.len("Resources") == Some(1));
    let changes = rows.map(|row| joined(" ", [text(row, "ConfigOperation"), text(row, "Name")]));
    validated(it, joined(": ", [resources(it), listed(changes)]))
}

fn alter_quotas(it: Sides<'_>) -> String {
    let entries = it.request.rows("Entries").into_iter().map(|entry| {
        let entity = entry.rows("Entity").map(|row| match row.text("EntityName") {
            Some(name) => format!("{} {name}", text(row, "EntityType")),
            None => format!("default {}", text(row, "EntityType")),
        });
        let changes = entry.rows("Ops").map(|row| match row.flag("Remove") {
            Some(true) => format!("remove {}", text(row, "Key")),
            _ => format!("set {} to {}", text(row, "Key"), text(row, "Value")),
        });
        joined(": ", [listed(entity), listed(changes)])
    });
    validated(it, listed(entries))
}

fn describe_quotas(it: Sides<'_>) -> String {
    listed(it.request.rows("Components").into_iter().map(|row| match row.text("Match") {
        Some(name) => format!("{} {name}", text(row, "EntityType")),
        None => format!("{} {}", text(row, "MatchType"), text(row, "EntityType")),
    }))
}

fn update_features(it: Sides<'_>) -> String {
    let updates = it.request.rows("FeatureUpdates").into_iter().map(|row| {
        format!("{} to level {}", text(row, "Feature"), row.int("MaxVersionLevel").unwrap_or(0))
    });
    validated(it, listed(updates))
}
