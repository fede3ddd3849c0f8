//! Tables of the fields that contain a nested payload, and of the fields that determine how it is
//! decoded. Kafka's definitions specify neither. The payloads are decoded elsewhere.

use crate::protocol::schema::{Field, Type};

/// The payload nested in a `bytes` or `records` field.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum FieldContent {
    /// A group member's subscription.
    Subscription,
    /// A group member's assignment.
    Assignment,
    /// Assignor-specific user data in a subscription.
    SubscriptionUserData,
    /// Assignor-specific user data in an assignment.
    AssignmentUserData,
    /// A Connect worker's previous assignment, prefixed with its version.
    Allocation,
    /// A request header and body, without the size prefix.
    Request,
    /// A response header and body, without the size prefix.
    Response,
    /// A serialised principal, prefixed with its version.
    Principal,
    /// A SASL token.
    Sasl,
    /// OpenTelemetry metrics, compressed with the codec given by an earlier field.
    Telemetry,
    /// Metadata log records, regardless of the topic name.
    MetadataLog,
}

/// The context that a field's value provides for decoding later fields.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum ContextField {
    /// The topic name.
    Topic,
    /// The topic ID.
    TopicId,
    /// The protocol type of a group.
    GroupType,
    /// The protocol name of a group; for consumers, the assignor.
    Assignor,
    /// The compression codec.
    Codec,
}

const CONTENT_FIELDS: &[(&str, &str, FieldContent)] = &[
    ("JoinGroupRequest", "Metadata", FieldContent::Subscription),
    ("JoinGroupResponse", "Metadata", FieldContent::Subscription),
    ("DescribeGroupsResponse", "MemberMetadata", FieldContent::Subscription),
    ("GroupMetadataValue", "subscription", FieldContent::Subscription),
    ("ConsumerGroupMemberMetadataValue", "Metadata", FieldContent::Subscription),
    ("SyncGroupRequest", "Assignment", FieldContent::Assignment),
    ("SyncGroupResponse", "Assignment", FieldContent::Assignment),
    ("DescribeGroupsResponse", "MemberAssignment", FieldContent::Assignment),
    ("GroupMetadataValue", "assignment", FieldContent::Assignment),
    ("ConsumerProtocolSubscription", "UserData", FieldContent::SubscriptionUserData),
    ("ConsumerProtocolAssignment", "UserData", FieldContent::AssignmentUserData),
    ("ConnectProtocolMetadata", "Allocation", FieldContent::Allocation),
    ("EnvelopeRequest", "RequestData", FieldContent::Request),
    ("EnvelopeRequest", "RequestPrincipal", FieldContent::Principal),
    ("EnvelopeResponse", "ResponseData", FieldContent::Response),
    ("SaslAuthenticateRequest", "AuthBytes", FieldContent::Sasl),
    ("SaslAuthenticateResponse", "AuthBytes", FieldContent::Sasl),
    ("PushTelemetryRequest", "Metrics", FieldContent::Telemetry),
    ("FetchSnapshotResponse", "UnalignedRecords", FieldContent::MetadataLog),
];

const CONTEXT_FIELDS: &[(&str, &str, ContextField)] = &[
    ("JoinGroupRequest", "ProtocolType", ContextField::GroupType),
    ("JoinGroupRequest", "Name", ContextField::Assignor),
    ("JoinGroupResponse", "ProtocolType", ContextField::GroupType),
    ("JoinGroupResponse", "ProtocolName", ContextField::Assignor),
    ("SyncGroupRequest", "ProtocolType", ContextField::GroupType),
    ("SyncGroupRequest", "ProtocolName", ContextField::Assignor),
    ("SyncGroupResponse", "ProtocolType", ContextField::GroupType),
    ("SyncGroupResponse", "ProtocolName", ContextField::Assignor),
    ("DescribeGroupsResponse", "ProtocolType", ContextField::GroupType),
    ("DescribeGroupsResponse", "ProtocolData", ContextField::Assignor),
    ("GroupMetadataValue", "protocolType", ContextField::GroupType),
    ("GroupMetadataValue", "protocol", ContextField::Assignor),
    ("ConsumerGroupMemberMetadataValue", "Name", ContextField::Assignor),
    ("PushTelemetryRequest", "CompressionType", ContextField::Codec),
];

fn find<T: Copy>(table: &[(&str, &str, T)], message: &str, field: &Field) -> Option<T> {
    table
        .iter()
        .find(|&&(owner, name, _)| owner == message && name == field.name)
        .map(|&(_, _, found)| found)
}

/// The payload nested in `field` of `message`, if any.
pub(super) fn field_content(message: &str, field: &Field) -> Option<FieldContent> {
    find(CONTENT_FIELDS, message, field)
}

/// The context that `field` of `message` provides for later fields, if any.
pub(super) fn context_field(message: &str, field: &Field) -> Option<ContextField> {
    let is_topic_id = field.name.to_ascii_lowercase().ends_with("topicid");
    match (&field.ty, field.entity.as_deref()) {
        (Type::String, Some("topicName")) => Some(ContextField::Topic),
        (Type::Uuid, _) if is_topic_id => Some(ContextField::TopicId),
        _ => find(CONTEXT_FIELDS, message, field),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocol::schema::{Catalogue, Definition};

    fn has_field(definition: &Definition, name: &str, ty: &[Type]) -> bool {
        fn any(fields: &[Field], name: &str, ty: &[Type]) -> bool {
            fields.iter().any(|field| {
                field.name == name && ty.contains(&field.ty) || any(&field.fields, name, ty)
            })
        }
        any(&definition.fields, name, ty)
            || definition.structs.iter().any(|common| any(&common.fields, name, ty))
    }

    #[test]
    fn every_table_row_matches_a_field() {
        let definition = |name| Catalogue::current().definition(name).unwrap().unwrap();
        for &(message, field, _) in CONTENT_FIELDS {
            let exists = has_field(definition(message), field, &[Type::Bytes, Type::Records]);
            assert!(exists, "{message} {field}");
        }
        for &(message, field, _) in CONTEXT_FIELDS {
            let exists = has_field(definition(message), field, &[Type::String, Type::Int8]);
            assert!(exists, "{message} {field}");
        }
    }
}
