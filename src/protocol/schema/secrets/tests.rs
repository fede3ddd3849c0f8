//! Holds the table of secret fields against the embedded definitions.

use std::collections::BTreeSet;

use super::SECRET_FIELDS;
use crate::protocol::schema::is_credential_field;
use crate::protocol::schema::{Catalogue, Field};

/// The bytes fields, and the strings named like a credential, that are known to hold no secret.
#[rustfmt::skip]
const HARMLESS_FIELDS: &[(&str, &[&str])] = &[
    // The subscriptions and assignments of groups.
    ("ConnectProtocolMetadata", &["Allocation"]),
    ("ConsumerGroupMemberMetadataValue", &["Metadata"]),
    ("ConsumerProtocolAssignment", &["UserData"]),
    ("ConsumerProtocolSubscription", &["UserData"]),
    ("DescribeGroupsResponse", &["MemberMetadata", "MemberAssignment"]),
    ("GroupMetadataValue", &["subscription", "assignment"]),
    ("JoinGroupRequest", &["Metadata"]),
    ("JoinGroupResponse", &["Metadata"]),
    ("SubscriptionInfoData", &["userEndPoint", "key", "value"]),
    ("SyncGroupRequest", &["Assignment"]),
    ("SyncGroupResponse", &["Assignment"]),
    // Principals and addresses.
    ("CreateDelegationTokenResponse", &["TokenRequesterPrincipalType", "TokenRequesterPrincipalName"]),
    ("DescribeDelegationTokenResponse", &["TokenRequesterPrincipalType", "TokenRequesterPrincipalName"]),
    ("EnvelopeRequest", &["RequestPrincipal", "ClientHostAddress"]),
    // Client metrics, and where tiered storage keeps a segment.
    ("PushTelemetryRequest", &["Metrics"]),
    ("RemoteLogSegmentMetadataRecord", &["CustomMetadata"]),
    ("RemoteLogSegmentMetadataSnapshotRecord", &["CustomMetadata"]),
    ("RemoteLogSegmentMetadataUpdateRecord", &["CustomMetadata"]),
];

type Place = (&'static str, &'static str);

/// The fields at any depth for which `is_wanted` holds.
fn embedded_fields(is_wanted: fn(&Field) -> bool) -> BTreeSet<Place> {
    let (catalogue, mut found) = (Catalogue::current(), BTreeSet::new());
    for message in catalogue.names() {
        let definition = catalogue.definition(message).unwrap().unwrap();
        let common = definition.structs.iter().flat_map(|it| &it.fields);
        let mut pending = Vec::from_iter(definition.fields.iter().chain(common));
        while let Some(field) = pending.pop() {
            found.extend(is_wanted(field).then_some((message, field.name.as_str())));
            pending.extend(&field.fields);
        }
    }
    found
}

fn listed_fields() -> BTreeSet<Place> {
    let rows =
        SECRET_FIELDS.iter().map(|row| (row.0, row.1)).chain(HARMLESS_FIELDS.iter().copied());
    rows.flat_map(|(message, fields)| fields.iter().map(move |&field| (message, field))).collect()
}

#[test]
fn every_listed_field_exists() {
    let missing = &listed_fields() - &embedded_fields(|_| true);
    assert!(missing.is_empty(), "{missing:?}");
}

#[test]
fn every_field_that_could_be_a_credential_is_listed() {
    let suspects = embedded_fields(|field| match field.ty_name.trim_start_matches("[]") {
        "bytes" => true,
        "string" => is_credential_field(&field.name),
        _ => false,
    });
    let unlisted = &suspects - &listed_fields();
    assert!(unlisted.is_empty(), "add these to SECRET_FIELDS or HARMLESS_FIELDS: {unlisted:?}");
}
