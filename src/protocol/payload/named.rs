//! Identifies standalone content whose type the user has named.

use super::{ContentFormat, content_format, group, internal, prefixed};
use crate::protocol::event::{Context, Topic};
use crate::protocol::schema::FieldContent;

/// The format of `bytes` when they are declared to be `name`; `None` if the name needs no handling
/// beyond its schema.
pub fn named_content(name: &str, bytes: &[u8]) -> Option<ContentFormat> {
    Some(match name {
        "ConsumerProtocolSubscription"
        | "ConsumerProtocolAssignment"
        | "ConnectProtocolMetadata"
        | "ConnectProtocolAssignment" => group::structure(name, bytes),
        "DefaultPrincipalData" => prefixed::versioned(name, bytes),
        "MetadataRecord" => internal::value(Topic::ClusterMetadata, None, bytes),
        "RemoteLogMetadataRecord" => internal::value(Topic::RemoteLogMetadata, None, bytes),
        "SaslToken" => content_format(FieldContent::Sasl, Context::default(), bytes),
        "MetricsData" => ContentFormat::Telemetry,
        _ => return None,
    })
}
