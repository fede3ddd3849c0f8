//! The APIs that administer topics, replicas, configurations and quotas.

use std::collections::BTreeMap;

use super::{Entry, answers, asks, names_subjects};
use crate::analysis::history::fields::Fields;
use crate::analysis::query::info::{
    digest::Partition,
    phrases::{Detail, MAX_LISTED, Sides, after, listed, or, sorted, when},
};
use crate::protocol::event::{Text, counted};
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
            Text::joined(": ", [kind, subjects_or_all(it, "TopicPartitions")])
        }),
        ApiKey::ALTER_PARTITION_REASSIGNMENTS => asks(&["Topics.Partitions.Replicas"], reassign),
        ApiKey::LIST_PARTITION_REASSIGNMENTS => {
            asks(&["Topics.PartitionIndexes"], |it| subjects_or_all(it, "Topics"))
                .answers(&["Topics.Partitions"], |it| it.count("Topics.Partitions", "reassignment"))
        }
        ApiKey::ALTER_REPLICA_LOG_DIRS => asks(&["Dirs.Path", "Dirs.Topics.Partitions"], |it| {
            Text::joined(" to ", [it.asked(), listed(it.request.texts("Dirs.Path"))])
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
pub(super) fn text<'r>(row: &'r Fields, name: &str) -> &'r str {
    row.text(name).unwrap_or_default()
}

/// A null list of replicas cancels a reassignment.
fn reassign(it: Sides<'_>) -> Text {
    let partitions = it.request.partitions.iter().cloned();
    let (moved, cancelled): (Vec<_>, Vec<_>) = partitions.partition(|it| it.brokers.is_some());
    Text::joined(
        ", ",
        [with_brokers(it, &moved, "replicas"), after("cancel", it.partitions(&cancelled))],
    )
}

/// `orders 0-1 to replicas 4,5`. Many different lists of brokers are left out.
pub(super) fn with_brokers(it: Sides<'_>, partitions: &[Partition], noun: &str) -> Text {
    let mut by_brokers: BTreeMap<&[i32], Vec<Partition>> = BTreeMap::new();
    for partition in partitions {
        let brokers = partition.brokers.as_deref().unwrap_or_default();
        by_brokers.entry(brokers).or_default().push(partition.clone());
    }
    if by_brokers.len() > if it.detail < Detail::Terse { MAX_LISTED } else { 1 } {
        return it.partitions(partitions);
    }
    let phrases = by_brokers.into_iter().map(|(brokers, partitions)| {
        let brokers = Text::joined(",", brokers.iter().map(i32::to_string));
        Text::joined(" to ", [it.partitions(&partitions), after(noun, brokers)])
    });
    Text::joined(", ", phrases)
}

/// `change`, marked if the request only validates it.
fn validated(it: Sides<'_>, change: Text) -> Text {
    let is_dry_run = it.request.is_set("ValidateOnly") || it.request.is_set("validateOnly");
    Text::joined(" ", [when(is_dry_run, "validate"), change])
}

/// The partitions in the array at `path`, which is null for all.
fn subjects_or_all(it: Sides<'_>, path: &str) -> Text {
    it.request.len(path).map_or_else(|| "all partitions".into(), |_| it.asked())
}

/// Each topic, with the number of partitions in `field` unless that is left to the broker.
fn topic_sizes(it: Sides<'_>, field: &str) -> Text {
    let topics = it.request.rows("Topics").into_iter().map(|row| {
        let size = row.int(field).filter(|&size| size >= 0);
        let size = size.map(|size| format!("({})", counted(size, "partition")));
        Text::joined(
            " ",
            [Text::name(text(row, "Name")), it.down_to(Detail::Brief, size.unwrap_or_default())],
        )
    });
    validated(it, it.several("topic", sorted(topics)))
}

fn resources(it: Sides<'_>) -> Text {
    let rows = it.request.rows("Resources").into_iter();
    let resources = rows.map(|row| named(text(row, "ResourceType"), text(row, "ResourceName")));
    it.several("resource", sorted(resources))
}

/// `topic orders`
fn named(kind: &str, name: &str) -> Text {
    Text::joined(" ", [kind.into(), Text::name(name)])
}

/// The configurations are named only if they belong to one resource.
fn alter_configs(it: Sides<'_>) -> Text {
    let rows = it.request.rows("Resources.Configs").into_iter();
    let rows = rows.filter(|_| it.request.len("Resources") == Some(1));
    let changes = rows.map(|row| (text(row, "ConfigOperation").into(), text(row, "Name").into()));
    validated(it, Text::joined(": ", [resources(it), it.changes("config", changes.collect())]))
}

/// The quotas of many entities are only counted.
fn alter_quotas(it: Sides<'_>) -> Text {
    let entity = |entry: &Fields| {
        listed(entry.rows("Entity").map(|row| match row.text("EntityName") {
            Some(name) => named(text(row, "EntityType"), name),
            None => after("default", text(row, "EntityType")),
        }))
    };
    let change = |row: &Fields| match row.flag("Remove") {
        Some(true) => ("remove".into(), text(row, "Key").into()),
        _ => ("set".into(), Text::joined(" to ", [text(row, "Key"), text(row, "Value")])),
    };
    let entries = it.request.rows("Entries");
    if entries.len() <= MAX_LISTED && it.detail < Detail::Terse {
        let entries = entries.into_iter().map(|entry| {
            Text::joined(
                ": ",
                [entity(entry), it.changes("quota", entry.rows("Ops").map(change).collect())],
            )
        });
        return validated(it, listed(entries));
    }
    let entities = it.several("entity", sorted(entries.into_iter().map(entity)));
    let changes = it.request.rows("Entries.Ops").into_iter().map(change);
    let counts = Sides { detail: Detail::Gist, ..it }.changes("quota", changes.collect());
    validated(it, Text::joined(": ", [entities, counts]))
}

fn describe_quotas(it: Sides<'_>) -> Text {
    listed(it.request.rows("Components").into_iter().map(|row| match row.text("Match") {
        Some(name) => named(text(row, "EntityType"), name),
        None => Text::joined(" ", [text(row, "MatchType"), text(row, "EntityType")]),
    }))
}

fn update_features(it: Sides<'_>) -> Text {
    let updates = it.request.rows("FeatureUpdates").into_iter().map(|row| {
        format!("{} to level {}", text(row, "Feature"), row.int("MaxVersionLevel").unwrap_or(0))
    });
    validated(it, listed(updates))
}
