//! Identifies the records of Kafka's internal topics. The key gives the record type and the value
//! gives its version.

use std::sync::OnceLock;

use super::{
    ContentFormat, catalogue,
    prefixed::{StructurePrefix, exactly, int16},
};
use crate::protocol::event::Topic;
use crate::protocol::schema::Kind;
use crate::protocol::wire::{BufferId, Cursor};

/// Identifies the format of a record key in `topic`.
pub fn key(topic: Topic, bytes: &[u8]) -> ContentFormat {
    if !is_coordinator(topic) {
        return ContentFormat::Opaque;
    }
    let Some((ty, body)) = int16(bytes) else {
        return ContentFormat::Doubtful("not decoded: too short to hold a record type".to_owned());
    };
    let plan = record(topic, ty).and_then(|record| catalogue().plan(&record.name, 0));
    match plan {
        Some(plan) => exactly(plan, StructurePrefix::TYPE, body),
        None => {
            ContentFormat::Doubtful(format!("not decoded: unknown record type {ty} for this topic"))
        }
    }
}

/// Identifies the format of a record value in `topic`. In coordinator topics, the key determines
/// it.
pub fn value(topic: Topic, key: Option<&[u8]>, bytes: &[u8]) -> ContentFormat {
    if bytes.is_empty() {
        return ContentFormat::Opaque;
    }
    match topic {
        Topic::Ordinary => ContentFormat::Opaque,
        Topic::ClusterMetadata | Topic::RemoteLogMetadata => framed(topic, bytes),
        _ => coordinator_value(topic, key, bytes),
    }
}

fn is_coordinator(topic: Topic) -> bool {
    matches!(topic, Topic::ConsumerOffsets | Topic::TransactionState | Topic::ShareGroupState)
}

fn coordinator_value(topic: Topic, key: Option<&[u8]>, bytes: &[u8]) -> ContentFormat {
    let found = key
        .and_then(int16)
        .and_then(|(ty, _)| record(topic, ty))
        .and_then(|record| record.name.strip_suffix("Key"));
    let (Some(name), Some((version, body))) = (found, int16(bytes)) else {
        return ContentFormat::Doubtful(
            "not decoded: the key has no known record type, or the value has no version".to_owned(),
        );
    };
    let plan = |name: &str| catalogue().plan(&format!("{name}Value"), version);
    // Legacy key types were used with values of every version.
    let plan = plan(name).or_else(|| name.strip_prefix("Legacy").and_then(plan));
    match plan {
        Some(plan) => exactly(plan, StructurePrefix::VERSION, body),
        None => {
            ContentFormat::Doubtful(format!("not decoded: {name}Value has no version {version}"))
        }
    }
}

/// A value prefixed by three varints: frame version, record type and record version.
fn framed(topic: Topic, bytes: &[u8]) -> ContentFormat {
    let mut cursor = Cursor::new(bytes, BufferId::FRAME);
    match (cursor.uvarint(), topic) {
        // Only KRaft previews used frame version 0.
        (Ok(1), _) | (Ok(0), Topic::ClusterMetadata) => {}
        _ => {
            return ContentFormat::Doubtful("not decoded: expected frame version 1".to_owned());
        }
    }
    let (Ok(ty), Ok(version)) = (cursor.uvarint(), cursor.uvarint()) else {
        return ContentFormat::Doubtful(
            "not decoded: too short to hold a record type and version".to_owned(),
        );
    };
    let found = i16::try_from(ty).ok().and_then(|ty| record(topic, ty));
    let Some(found) = found else {
        return ContentFormat::Doubtful(format!(
            "not decoded: unknown record type {ty} for this topic"
        ));
    };
    let plan =
        i16::try_from(version).ok().and_then(|version| catalogue().plan(&found.name, version));
    match plan {
        Some(plan) => exactly(plan, StructurePrefix::Framed, cursor.rest()),
        None => {
            ContentFormat::Doubtful(format!("not decoded: {} has no version {version}", found.name))
        }
    }
}

/// A record type of an internal topic.
struct RecordType {
    topic: Topic,
    ty: i16,
    /// The schema name: that of the key in coordinator topics, otherwise that of the value.
    name: String,
}

/// The topic in which a definition serves as a record type, if any.
fn topic_of(kind: Kind, name: &str) -> Option<Topic> {
    match kind {
        Kind::Metadata => Some(Topic::ClusterMetadata),
        Kind::Data => Some(Topic::RemoteLogMetadata),
        Kind::CoordinatorKey => Some(match name {
            "TransactionLogKey" => Topic::TransactionState,
            "ShareSnapshotKey" | "ShareUpdateKey" => Topic::ShareGroupState,
            _ => Topic::ConsumerOffsets,
        }),
        _ => None,
    }
}

fn record_types() -> &'static [RecordType] {
    static RECORD_TYPES: OnceLock<Vec<RecordType>> = OnceLock::new();
    RECORD_TYPES.get_or_init(|| {
        let names =
            catalogue().names().filter(|name| name.ends_with("Key") || name.ends_with("Record"));
        names
            .filter_map(|name| {
                let definition = catalogue().definition(name)?.ok()?;
                Some(RecordType {
                    topic: topic_of(definition.kind, name)?,
                    ty: definition.api_key?,
                    name: name.to_owned(),
                })
            })
            .collect()
    })
}

fn record(topic: Topic, ty: i16) -> Option<&'static RecordType> {
    record_types().iter().find(|record| record.topic == topic && record.ty == ty)
}
