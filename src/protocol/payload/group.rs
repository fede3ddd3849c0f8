//! Identifies the data that group members exchange through the coordinator: the consumer protocol
//! (KIP-429), the Connect protocol (KIP-415) and assignor user data.
//!
//! Clients encode this data themselves, so trailing fields may be missing and versions may be newer
//! than any known one; readers must tolerate both. Data that does not parse is still decoded as the
//! structure of its protocol type, so that the decoder reports where it fails.

use super::{
    ContentFormat, catalogue,
    prefixed::{Structure, StructurePrefix, exactly, int16, mismatch_reason},
};
use crate::protocol::event::{Assignor, Context, GroupType, n_trailing_bytes};
use crate::protocol::schema::{FieldContent, Plan};
use crate::protocol::wire::{BufferId, Cursor};

/// The structures of a member's metadata in the consumer protocol and in the Connect protocol.
const SUBSCRIPTIONS: [&str; 2] = ["ConsumerProtocolSubscription", "ConnectProtocolMetadata"];

/// The same for a member's assignment.
const ASSIGNMENTS: [&str; 2] = ["ConsumerProtocolAssignment", "ConnectProtocolAssignment"];

/// The structures that a field holds in the consumer protocol and in the Connect protocol.
pub(crate) fn group_structures(inside: FieldContent) -> Option<[&'static str; 2]> {
    match inside {
        FieldContent::Subscription => Some(SUBSCRIPTIONS),
        FieldContent::Assignment => Some(ASSIGNMENTS),
        _ => None,
    }
}

/// The protocol type whose members exchange the structure `name`.
pub(crate) fn group_type_of(name: &str) -> Option<GroupType> {
    let pairs = [SUBSCRIPTIONS, ASSIGNMENTS].into_iter();
    let mut typed =
        pairs.flat_map(|names| [GroupType::Consumer, GroupType::Connect].into_iter().zip(names));
    typed.find_map(|(group, structure)| (structure == name).then_some(group))
}

/// Identifies a member's subscription metadata.
pub(super) fn subscription(context: Context, bytes: &[u8]) -> ContentFormat {
    by_type(context.group, SUBSCRIPTIONS, bytes)
}

/// Identifies a member's assignment.
pub(super) fn assignment(context: Context, bytes: &[u8]) -> ContentFormat {
    by_type(context.group, ASSIGNMENTS, bytes)
}

/// Identifies a Connect worker's current assignment.
pub(super) fn allocation(bytes: &[u8]) -> ContentFormat {
    structure("ConnectProtocolAssignment", bytes)
}

fn by_type(group: GroupType, [consumer, connect]: [&str; 2], bytes: &[u8]) -> ContentFormat {
    let found = match group {
        GroupType::Consumer => group_data(consumer, bytes).or_else(|| malformed(consumer, bytes)),
        GroupType::Connect => group_data(connect, bytes).or_else(|| malformed(connect, bytes)),
        GroupType::Other => None,
        GroupType::Unknown => group_data(consumer, bytes)
            .or_else(|| group_data(connect, bytes))
            .or_else(|| malformed(consumer, bytes).filter(|_| starts_with_topics(bytes))),
    };
    found.map_or(ContentFormat::Opaque, ContentFormat::Structure)
}

/// The structure `name`, if `bytes` are one that readers accept.
pub(crate) fn group_data(name: &str, bytes: &[u8]) -> Option<Structure> {
    match structure(name, bytes) {
        ContentFormat::Structure(found) => Some(found),
        _ => None,
    }
}

/// The structure `name` in the version that `bytes` state, or else in the newest.
fn malformed(name: &str, bytes: &[u8]) -> Option<Structure> {
    let newest = catalogue().definition(name)?.ok()?.newest();
    let (version, body) = int16(bytes).unwrap_or((newest, &[]));
    let plan = catalogue().plan(name, version).or_else(|| catalogue().plan(name, newest))?;
    let mut cursor = Cursor::new(body, BufferId::FRAME);
    // The decoder reports neither an unknown version nor the bytes after a complete structure.
    let remark = match plan.measure(&mut cursor) {
        _ if plan.version != version => Some(format!("{name} has no version {version}")),
        Some(()) => Some(format!("{} after the last field", n_trailing_bytes(cursor.left()))),
        None => None,
    };
    Some(Structure { remark, ..Structure::complete(plan, StructurePrefix::VERSION) })
}

/// Whether `bytes` start as both structures of the consumer protocol do: with a small version, a
/// count and a topic name.
fn starts_with_topics(bytes: &[u8]) -> bool {
    let [0, 0..=9, 0, 0, _, 1..=255, 0, len @ 1..=249, rest @ ..] = bytes else {
        return false;
    };
    let is_legal = |byte: &u8| byte.is_ascii_alphanumeric() || b"._-".contains(byte);
    rest.get(..usize::from(*len)).is_some_and(|name| name.iter().all(is_legal))
}

/// Identifies the version-prefixed structure `name`, tolerating known client deviations.
pub(super) fn structure(name: &str, bytes: &[u8]) -> ContentFormat {
    let Some((version, body)) = int16(bytes) else {
        return ContentFormat::Opaque;
    };
    let newest = catalogue()
        .definition(name)
        .and_then(Result::ok)
        .map_or(0, |definition| definition.newest());
    let Some(plan) = catalogue().plan(name, version.min(newest)) else {
        return ContentFormat::Opaque;
    };
    if version > newest {
        return newer(plan, version, body);
    }
    if plan.fits(body) {
        return ContentFormat::Structure(Structure::complete(plan, StructurePrefix::VERSION));
    }
    match plan.body.count_leading_fields(body) {
        Some(n_fields) => ContentFormat::Structure(Structure {
            plan,
            lead: StructurePrefix::VERSION,
            n_fields,
            remark: Some(missing(plan, n_fields)),
        }),
        None => ContentFormat::Doubtful(mismatch_reason(plan, body)),
    }
}

/// Reads a future version as the newest known one, since new fields are only ever appended. Faust
/// declares version 4 and writes only the fields of version 0.
fn newer(plan: &'static Plan, version: i16, body: &[u8]) -> ContentFormat {
    let mut cursor = Cursor::new(body, BufferId::FRAME);
    let newest = plan.version;
    if plan.measure(&mut cursor).is_none() {
        let earlier = (0..newest)
            .rev()
            .filter_map(|version| catalogue().plan(plan.name, version))
            .find(|earlier| earlier.fits(body));
        return earlier.map_or(ContentFormat::Opaque, |earlier| {
            ContentFormat::Structure(Structure {
                remark: Some(format!(
                    "unknown version {version} with the layout of version {}",
                    earlier.version
                )),
                ..Structure::complete(earlier, StructurePrefix::VERSION)
            })
        });
    }
    ContentFormat::Structure(Structure {
        remark: Some(format!(
            "unknown version {version}, decoded as the newest known version, {newest}"
        )),
        ..Structure::complete(plan, StructurePrefix::VERSION)
    })
}

fn missing(plan: &Plan, n_fields: usize) -> String {
    let names: Vec<&str> =
        plan.body.fields.iter().skip(n_fields).map(|field| field.node.name).collect();
    format!("version {} without {}, as some clients write it", plan.version, names.join(" and "))
}

/// Identifies the assignor's user data in a subscription.
pub(super) fn user_data(context: Context, bytes: &[u8]) -> ContentFormat {
    let plan = |name, version| catalogue().plan(name, version);
    let sticky = || {
        // The data has no version field; version 0 is version 1 without its last field.
        [1, 0]
            .into_iter()
            .filter_map(|version| plan("StickyAssignorUserData", version))
            .find(|plan| plan.fits(bytes))
            .map(|plan| ContentFormat::Structure(Structure::complete(plan, StructurePrefix::None)))
    };
    let read = match context.assignor {
        Assignor::Sticky => sticky(),
        // Without an assignor name, accept only data too long to match by chance.
        Assignor::Unknown if bytes.len() > 12 => sticky(),
        // Java writes only the generation; librdkafka writes the layout of the sticky assignor.
        Assignor::CooperativeSticky if bytes.len() > size_of::<i32>() => sticky(),
        Assignor::CooperativeSticky => plan("CooperativeStickyAssignorUserData", 0)
            .map(|plan| exactly(plan, StructurePrefix::None, bytes)),
        Assignor::Streams => streams("SubscriptionInfoData", bytes),
        Assignor::Unknown | Assignor::Other => return ContentFormat::Opaque,
    };
    match (read, context.assignor) {
        (Some(read), _) => read,
        (None, Assignor::Unknown) => ContentFormat::Opaque,
        (None, _) => ContentFormat::Doubtful(format!(
            "not decoded: the {} bytes do not match this assignor's format",
            bytes.len()
        )),
    }
}

/// Identifies the assignor's user data in an assignment. Only Kafka Streams is known to use it.
pub(super) fn assignment_user_data(context: Context, bytes: &[u8]) -> ContentFormat {
    match context.assignor {
        Assignor::Streams => streams("StreamsAssignmentInfo", bytes).unwrap_or_else(|| {
            ContentFormat::Doubtful(
                "not decoded: unknown version of StreamsAssignmentInfo".to_owned(),
            )
        }),
        _ => ContentFormat::Opaque,
    }
}

/// Identifies a Kafka Streams structure, whose first field is its version as an int32.
fn streams(name: &str, bytes: &[u8]) -> Option<ContentFormat> {
    let version = i32::from_be_bytes(*bytes.first_chunk()?);
    let plan = catalogue().plan(name, i16::try_from(version).ok()?)?;
    Some(exactly(plan, StructurePrefix::None, bytes))
}
