//! The enumerations, topic ids and arrays that a broker checks in a request.

use crate::protocol::event::{Meaning, Names, Node, Role, Section, Severity, Sink, Walker, listed};
use crate::protocol::explain::names;
use crate::protocol::wire::Span;

/// An enumeration of which brokers accept only the named values.
struct Enumeration {
    list: Names,
    /// The values that have a name but are rejected too, such as `UNKNOWN`.
    reserved: &'static [i64],
    severity: Severity,
}

/// It is only a warning, because a later release may define the value.
const fn checked(list: Names, reserved: &'static [i64]) -> Enumeration {
    Enumeration { list, reserved, severity: Severity::Warning }
}

/// Each with the code of Kafka that rejects other values.
#[rustfmt::skip]
const ENUMERATIONS: &[Enumeration] = &[
    // ReplicaManager.isValidRequiredAcks
    Enumeration { list: Names::Acks, reserved: &[], severity: Severity::Error },
    checked(Names::IsolationLevel, &[]),    // IsolationLevel.forId
    checked(Names::ShareAcknowledge, &[]),  // KafkaApis.validateAcknowledgementBatches
    checked(Names::AcquireMode, &[]),       // ShareAcquireMode.forId
    checked(Names::AclOperation, &[0]),     // AclControlManager
    checked(Names::AclPermission, &[0]),    // AclControlManager
    checked(Names::AclResource, &[0]),      // AclControlManager
    checked(Names::PatternType, &[0]),      // AclControlManager
    checked(Names::Codec, &[]),             // ClientMetricsManager
    checked(Names::ConfigOperation, &[]),   // ConfigAdminManager
    checked(Names::ConfigResource, &[0]),   // ConfigAdminManager, ConfigHelper
    checked(Names::CoordinatorType, &[]),   // CoordinatorType.forId
    checked(Names::Election, &[]),          // ElectionType.valueOf
    checked(Names::Endpoint, &[0]),         // AuthHelper
    checked(Names::LeaderRecovery, &[-1]),  // LeaderRecoveryState.of
    checked(Names::QuotaMatch, &[]),        // ClientQuotasImage
    checked(Names::ScramMechanism, &[0]),   // ScramControlManager
    checked(Names::SecurityProtocol, &[]),  // ListenerInfo
    checked(Names::Upgrade, &[0]),          // FeatureControlManager
];

/// A new ACL cannot have `ANY` or `MATCH`, which are for filters (`AclControlManager.validateNewAcl`).
const NEW_ACL_ENUMERATIONS: &[Enumeration] = &[
    checked(Names::AclOperation, &[0, 1]),
    checked(Names::AclPermission, &[0, 1]),
    checked(Names::AclResource, &[0, 1]),
    checked(Names::PatternType, &[0, 1, 2]),
];

/// The requests that have no topic name beside a topic id, and for which `KafkaApis` or
/// `ReplicationControlManager` answers the zero id with UNKNOWN_TOPIC_ID.
const TOPIC_ID_REQUESTS: &[&str] = &[
    "AlterPartitionRequest",
    "AssignReplicasToDirsRequest",
    "FetchRequest",
    "OffsetCommitRequest",
    "OffsetFetchRequest",
    "ProduceRequest",
    "ShareAcknowledgeRequest",
    "ShareFetchRequest",
    "TxnOffsetCommitRequest",
];

impl<S: Sink> Walker<'_, S> {
    /// Checks `value`, if `node` is an enumeration in a request.
    #[inline]
    pub(super) fn check_enumeration(&mut self, node: &Node, value: i64, span: Span) {
        if let (Meaning::Choice(list), Section::Request) = (node.meaning, node.section)
            && let Some((severity, accepted)) = violation(*self.message_mut(), list, value)
        {
            // The element of an array is named after its type.
            let name = node.index.map_or(node.name, |_| "the element");
            let message = format!("{name} is {value}, but brokers accept only {accepted}");
            self.reject_value_as(severity, node, span, message);
        }
    }

    /// Checks an empty array that could have been null. CreatePartitions needs one assignment for each
    /// new partition, and at least one new partition (`ReplicationControlManager.createPartitions`).
    pub(super) fn check_empty_array(&mut self, node: &Node, span: Span) {
        if node.name == "Assignments"
            && matches!(self.message_mut(), Some(("CreatePartitionsRequest", _)))
        {
            let message = "Assignments is empty, but brokers require one for each new partition; null \
                           was probably meant, which lets the broker choose the replicas";
            self.reject_value_as(Severity::Warning, node, span, message.to_owned());
        }
    }

    /// Checks a UUID that is all zeros.
    #[cold]
    pub(super) fn check_zero_id(&mut self, node: &Node, span: Span) {
        let message = self.message_mut().map(|(name, _)| name);
        // A record of an internal topic has topic ids too.
        let is_own = (node.role, node.section) == (Role::TopicId, Section::Request);
        if is_own && message.is_some_and(|it| TOPIC_ID_REQUESTS.contains(&it)) {
            let message = "the topic id is all zeros, but this version identifies a topic only by \
                           its id, which Metadata returns (KIP-516)";
            self.reject_value_as(Severity::Warning, node, span, message.to_owned());
        }
    }
}

/// The severity and the accepted values, if brokers reject `value` in this message.
fn violation(message: Option<(&str, i16)>, list: Names, value: i64) -> Option<(Severity, String)> {
    let rules = match message {
        Some(("CreateAclsRequest", _)) => NEW_ACL_ENUMERATIONS,
        _ => ENUMERATIONS,
    };
    let rule = rules.iter().find(|rule| rule.list == list)?;
    let accepted = names(list).iter().filter(|(named, _)| !rule.reserved.contains(named));
    if accepted.clone().any(|&(named, _)| named == value) {
        return None;
    }
    let accepted = Vec::from_iter(accepted.map(|(named, name)| format!("{named} ({name})")));
    Some((rule.severity, listed(&accepted)))
}
