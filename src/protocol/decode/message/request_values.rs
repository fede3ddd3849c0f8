//! The enumerations and topic ids that a broker checks in a request.

use crate::protocol::event::{Meaning, Names, Node, Role, Section, Severity, Sink, Walker, listed};
use crate::protocol::explain::names;
use crate::protocol::wire::Span;

/// An enumeration of which brokers accept only the named values.
struct Enumeration {
    list: Names,
    /// A value that has a name but is rejected too, such as `UNKNOWN`.
    reserved: Option<i64>,
    severity: Severity,
}

/// It is only a warning, because a later release may define the value.
const fn checked(list: Names, reserved: Option<i64>) -> Enumeration {
    Enumeration { list, reserved, severity: Severity::Warning }
}

/// Each with the code of Kafka that rejects other values.
#[rustfmt::skip]
const ENUMERATIONS: &[Enumeration] = &[
    // ReplicaManager.isValidRequiredAcks
    Enumeration { list: Names::Acks, reserved: None, severity: Severity::Error },
    checked(Names::IsolationLevel, None),     // IsolationLevel.forId
    checked(Names::ShareAcknowledge, None),   // KafkaApis.validateAcknowledgementBatches
    checked(Names::AcquireMode, None),        // ShareAcquireMode.forId
    checked(Names::AclOperation, Some(0)),    // AclControlManager
    checked(Names::AclPermission, Some(0)),   // AclControlManager
    checked(Names::AclResource, Some(0)),     // AclControlManager
    checked(Names::PatternType, Some(0)),     // AclControlManager
    checked(Names::Codec, None),              // ClientMetricsManager
    checked(Names::ConfigOperation, None),    // ConfigAdminManager
    checked(Names::ConfigResource, Some(0)),  // ConfigAdminManager, ConfigHelper
    checked(Names::CoordinatorType, None),    // CoordinatorType.forId
    checked(Names::Election, None),           // ElectionType.valueOf
    checked(Names::Endpoint, Some(0)),        // AuthHelper
    checked(Names::LeaderRecovery, Some(-1)), // LeaderRecoveryState.of
    checked(Names::QuotaMatch, None),         // ClientQuotasImage
    checked(Names::ScramMechanism, Some(0)),  // ScramControlManager
    checked(Names::SecurityProtocol, None),   // ListenerInfo
    checked(Names::Upgrade, Some(0)),         // FeatureControlManager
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
            && let Some((severity, accepted)) = violation(list, value)
        {
            // The element of an array is named after its type.
            let name = node.index.map_or(node.name, |_| "the element");
            let message = format!("{name} is {value}, but brokers accept only {accepted}");
            self.reject_value_as(severity, node, span, message);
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

/// The severity and the accepted values, if brokers reject `value`.
fn violation(list: Names, value: i64) -> Option<(Severity, String)> {
    let rule = ENUMERATIONS.iter().find(|rule| rule.list == list)?;
    let accepted = names(list).iter().filter(|&&(named, _)| Some(named) != rule.reserved);
    if accepted.clone().any(|&(named, _)| named == value) {
        return None;
    }
    let accepted = Vec::from_iter(accepted.map(|(named, name)| format!("{named} ({name})")));
    Some((rule.severity, listed(&accepted)))
}
