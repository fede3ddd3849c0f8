//! Updates the decoding [`Context`] from fields that name a topic, group protocol or codec.

use uuid::Uuid;

use crate::protocol::event::{Assignor, Context, GroupType, Topic};
use crate::protocol::schema::ContextField;

/// Updates `context` from a string field; `None` means null.
pub fn update_context_from_string(tells: ContextField, text: Option<&[u8]>, context: &mut Context) {
    match tells {
        ContextField::Topic => context.topic = text.map_or(Topic::Ordinary, topic),
        // A response may leave the protocol type to its request.
        ContextField::GroupType => context.group = text.map_or(context.group, group),
        ContextField::Assignor => {
            context.assignor = text.map_or(Assignor::Unknown, assignor);
            if context.group == GroupType::Unknown && text.is_some_and(is_consumer_assignor) {
                context.group = GroupType::Consumer;
            }
        }
        ContextField::TopicId | ContextField::Codec => {}
    }
}

/// Updates `context` from a UUID field. `name` is the topic that the id resolves to, if known.
pub fn update_context_from_uuid(
    tells: ContextField,
    uuid: Uuid,
    name: Option<Topic>,
    context: &mut Context,
) {
    // Only the metadata log has the same id in every cluster.
    const METADATA: Uuid = Uuid::from_u128(1);
    if tells == ContextField::TopicId {
        context.topic = match uuid {
            METADATA => Topic::ClusterMetadata,
            // Old versions identify the topic by name and have a zero id or none.
            nil if nil.is_nil() => context.topic,
            _ => name.unwrap_or_default(),
        };
    }
}

/// Updates `context` from an int8 field.
pub fn update_context_from_int8(tells: ContextField, number: i8, context: &mut Context) {
    if tells == ContextField::Codec {
        context.codec = number;
    }
}

/// Maps a topic name to an internal topic, or to [`Topic::Ordinary`].
pub fn topic(name: &[u8]) -> Topic {
    Topic::named(name)
}

fn group(name: &[u8]) -> GroupType {
    match name {
        b"" => GroupType::Unknown,
        b"consumer" => GroupType::Consumer,
        b"connect" => GroupType::Connect,
        _ => GroupType::Other,
    }
}

/// Whether `name` is one of Kafka's own assignors, which imply a consumer group.
fn is_consumer_assignor(name: &[u8]) -> bool {
    matches!(name, b"range" | b"roundrobin")
        || !matches!(assignor(name), Assignor::Unknown | Assignor::Other)
}

fn assignor(name: &[u8]) -> Assignor {
    match name {
        b"" => Assignor::Unknown,
        b"sticky" => Assignor::Sticky,
        b"cooperative-sticky" => Assignor::CooperativeSticky,
        b"stream" => Assignor::Streams,
        _ => Assignor::Other,
    }
}
