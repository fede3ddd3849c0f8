//! The table of incident kinds: the name, impact, properties and possible effects of each.
//!
//! Invariant: the row of a cause precedes the rows of its effects. Incidents are attributed to their
//! causes in that order. Of two possible causes, the earlier kind wins unless only the other lasts
//! through most of the effect.

use crate::protocol::event::Severity;
use Impact::*;
use IncidentKind::*;
use Property::*;

/// Declares the enum of incident kinds together with its table, so that no kind can lack a row.
macro_rules! incident_kinds {
    ($($kind:ident => $row:expr,)*) => {
        /// The kind of an incident. Causes sort before their effects.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
        pub(crate) enum IncidentKind {
            $($kind,)*
        }

        impl IncidentKind {
            pub(in crate::analysis::check) const ALL: &[IncidentKind] = &[$($kind,)*];

            fn row(self) -> Row {
                match self {
                    $($kind => $row,)*
                }
            }
        }
    };
}

incident_kinds! {
    Tls => row("tls", Outage)
        .causes(&[BrokerUnavailable])
        .shares(NO_ACCESS_EFFECTS),
    SecurityMismatch => row("security-mismatch", Outage)
        .causes(&[AuthFailures, BrokerUnavailable])
        .shares(NO_ACCESS_EFFECTS),
    AdvertisedListener => row("advertised-listener", Outage)
        .causes(&[BrokerUnavailable])
        .shares(NO_ACCESS_EFFECTS),
    AuthFailures => row("auth-failures", Outage)
        .causes(&[BrokerUnavailable, SessionTimeout, RebalanceWait])
        .shares(NO_ACCESS_EFFECTS),
    SaslSessionExpiry => row("sasl-session-expiry", Outage)
        .causes(&[IdleTimeout])
        .shares(DISCONNECT_EFFECTS),
    BrokerUnavailable => row("broker-unavailable", Outage)
        .with(&[AffectsPartitions])
        .causes(&[
            SlowBroker,
            SlowReplication,
            IdleTimeout,
            NetworkStall,
            OfflinePartition,
            LostRecords,
        ])
        .shares(LATE_RESPONSE_EFFECTS),
    NotForwarded => row("not-forwarded", Outage)
        .shares(NO_ACCESS_EFFECTS),
    SlowBroker => row("slow-broker", Outage)
        .with(&[OnlyDelays])
        .causes(&[SlowReplication, IdleTimeout, NetworkStall])
        .shares(LATE_RESPONSE_EFFECTS),
    SlowReplication => row("slow-replication", Outage)
        .with(&[OnlyDelays])
        .causes(&[IdleTimeout, NetworkStall])
        .shares(LATE_RESPONSE_EFFECTS),
    RequestTooLarge => row("request-too-large", Outage)
        .causes(&[IdleTimeout])
        .shares(DISCONNECT_EFFECTS),
    IdleTimeout => row("idle-timeout", Outage)
        .with(&[Recurring, OnlyDelays])
        .shares(DISCONNECT_EFFECTS),
    Throttled => row("throttled", Delay)
        .with(&[OnlyDelays])
        .causes(&[NetworkStall, UnreadRecords, ConsumerLag]),
    // A consumer whose Fetch response never arrives looks stuck, or misses its poll interval.
    NetworkStall => row("network-stall", Delay)
        .with(&[OnlyDelays])
        .causes(&[StuckConsumer, PollTimeout])
        .shares(LATE_RESPONSE_EFFECTS),
    OfflinePartition => row("offline-partition", Failure)
        .with(&[Lasting, AffectsPartitions])
        .causes(&[LostRecords, StaleLeader, ConsumerLag])
        .shares(NO_LEADER_EFFECTS),
    LostRecords => row("lost-records", Failure)
        .with(&[Discontinuity, LosesRecords, AffectsPartitions])
        .causes(&[BrokenGuarantee])
        .shares(DAMAGED_LOG_EFFECTS),
    BrokenGuarantee => row("broken-guarantee", Failure)
        .with(&[Discontinuity, AffectsPartitions])
        .shares(DAMAGED_LOG_EFFECTS),
    TransactionTimeout => row("transaction-timeout", Failure)
        .with(&[ShowsLate, AffectsPartitions])
        .causes(&[ProducerFenced, ProduceFailures, HangingTransaction, ConsumerLag, ProducerLeak]),
    ProducerFenced => row("producer-fenced", Failure)
        .causes(&[ProduceFailures, ConnectionChurn]),
    UnknownTopic => row("unknown-topic", Failure)
        .causes(&[PollTimeout])
        .shares(NO_LEADER_EFFECTS),
    StaleLeader => row("stale-leader", Failure)
        .shares(NO_LEADER_EFFECTS),
    ProduceFailures => row("produce-failures", Failure)
        .causes(&[DuplicateWrites, MetadataStorm, TinyBatches]),
    DuplicateWrites => row("duplicate-writes", Failure)
        .with(&[Recurring, DuplicatesRecords]),
    HangingTransaction => row("hanging-transaction", Failure)
        .with(&[Lasting, AffectsPartitions])
        .causes(&[SkippedRecords, UnreadRecords, ConsumerLag, BusyPolling]),
    OffsetOutOfRange => row("offset-out-of-range", Failure)
        .with(&[Discontinuity])
        .causes(&[SkippedRecords, UnreadRecords, ConsumerLag, OffsetRewind, BusyPolling]),
    InconsistentAssignors => row("inconsistent-assignors", Failure)
        .causes(&[RebalanceWait])
        .shares(BLOCKED_CLIENT_EFFECTS),
    StuckConsumer => row("stuck-consumer", Failure)
        .with(&[Lasting])
        .causes(&[PollTimeout, SessionTimeout])
        .shares(FAILED_MEMBER_EFFECTS),
    PollTimeout => row("poll-timeout", Failure)
        .with(&[Recurring])
        .causes(&[SessionTimeout])
        .shares(FAILED_MEMBER_EFFECTS),
    SessionTimeout => row("session-timeout", Failure)
        .with(&[Recurring])
        .shares(FAILED_MEMBER_EFFECTS),
    NonMemberCommits => row("non-member-commits", Failure)
        .causes(&[NoCommits, SkippedRecords, OffsetRewind]),
    NoCommits => row("no-commits", Failure)
        .causes(&[SkippedRecords]),
    RebalanceLoop => row("rebalance-loop", Failure)
        .causes(&[RebalanceWait])
        .shares(BLOCKED_CLIENT_EFFECTS),
    RebalanceWait => row("rebalance-wait", Failure)
        .shares(BLOCKED_CLIENT_EFFECTS),
    SkippedRecords => row("skipped-records", Failure)
        .with(&[Discontinuity, LosesRecords])
        .causes(&[OffsetRewind]),
    PersistentError => row("persistent-error", Failure)
        .with(&[Unspecific])
        .shares(BLOCKED_CLIENT_EFFECTS),
    NoProgress => row("no-progress", Failure)
        .with(&[Unspecific, Lasting])
        .shares(BLOCKED_CLIENT_EFFECTS),
    UnreadRecords => row("unread-records", Standstill)
        .with(&[Lasting])
        .causes(&[HotPartition, ConsumerLag, IdleConsumers]),
    HotPartition => row("hot-partition", Delay)
        .with(&[ShowsLate, ComparesKeys])
        .causes(&[ConsumerLag]),
    ConsumerLag => row("consumer-lag", Delay),
    LongWait => row("long-wait", UnexplainedDelay)
        .with(&[Unspecific, OnlyDelays]),
    ConnectionChurn => row("connection-churn", Waste)
        .causes(&[ProducerLeak, MetadataStorm, TinyBatches, CommitPerRecord]),
    SkippedBroker => row("skipped-broker", Waste),
    PartitionerMismatch => row("partitioner-mismatch", Waste)
        .with(&[ComparesKeys]),
    NewGroupSkip => row("new-group-skip", Waste),
    OffsetRewind => row("offset-rewind", Waste)
        .with(&[Discontinuity]),
    CommitOffByOne => row("commit-off-by-one", Waste),
    AbortedReads => row("aborted-reads", Waste),
    MinBytesWait => row("min-bytes-wait", Waste),
    LingerWait => row("linger-wait", Waste),
    ProducerLeak => row("producer-leak", Waste),
    IdleConsumers => row("idle-consumers", Waste)
        .with(&[Lasting]),
    MetadataStorm => row("metadata-storm", Waste),
    CommitPerRecord => row("commit-per-record", Waste),
    BusyPolling => row("busy-polling", Waste),
    TinyBatches => row("tiny-batches", Waste),
}

/// The incidents that can follow when a client cannot connect or log in to a broker.
const NO_ACCESS_EFFECTS: &[IncidentKind] = &[
    StaleLeader,
    ProduceFailures,
    UnreadRecords,
    ConsumerLag,
    ConnectionChurn,
    MetadataStorm,
    BusyPolling,
];

/// The incidents that can follow when responses arrive late or never.
const LATE_RESPONSE_EFFECTS: &[IncidentKind] = &[
    TransactionTimeout,
    StaleLeader,
    ProduceFailures,
    DuplicateWrites,
    SessionTimeout,
    RebalanceLoop,
    RebalanceWait,
    UnreadRecords,
    ConsumerLag,
    ConnectionChurn,
    MetadataStorm,
    BusyPolling,
];

/// The incidents that can follow when a connection is dropped with a request in flight.
const DISCONNECT_EFFECTS: &[IncidentKind] =
    &[NetworkStall, LostRecords, ProduceFailures, DuplicateWrites, ConnectionChurn, MetadataStorm];

/// The incidents that can follow when a client does not find a partition's leader.
const NO_LEADER_EFFECTS: &[IncidentKind] =
    &[ProduceFailures, UnreadRecords, MetadataStorm, BusyPolling];

/// The incidents that can follow when a partition's log loses or changes records.
const DAMAGED_LOG_EFFECTS: &[IncidentKind] = &[
    OffsetOutOfRange,
    StuckConsumer,
    SkippedRecords,
    UnreadRecords,
    OffsetRewind,
    ConnectionChurn,
    MetadataStorm,
];

/// The incidents that can follow when a member of a consumer group stalls or is evicted.
const FAILED_MEMBER_EFFECTS: &[IncidentKind] = &[
    NonMemberCommits,
    NoCommits,
    RebalanceLoop,
    RebalanceWait,
    UnreadRecords,
    ConsumerLag,
    ConnectionChurn,
    MetadataStorm,
];

/// The incidents that can follow when a rebalance or a failing request blocks a client.
const BLOCKED_CLIENT_EFFECTS: &[IncidentKind] =
    &[UnreadRecords, ConsumerLag, ConnectionChurn, MetadataStorm];

/// What an incident does to its clients, worst first. An incident is never listed under a cause
/// with a milder impact.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Impact {
    /// Clients cannot reach a working broker.
    Outage,
    /// The operations of clients fail.
    Failure,
    /// Consumers leave records unread.
    Standstill,
    /// Clients get their responses or records late.
    Delay,
    /// Clients get their responses late, and the capture does not show why.
    UnexplainedDelay,
    /// Clients work, but inefficiently or in a surprising way.
    Waste,
}

/// A property of a kind of incident that affects how its incidents are verified and ranked.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Property {
    /// The incident is a lasting state, such as a stuck consumer. A recovery would show in all later
    /// traffic, so a short gap in the capture cannot hide a recovery.
    Lasting,
    /// The incident sums up separate events, such as evictions. One proven event is enough.
    Recurring,
    /// The incident is a jump in a log or a consumer's position. Its evidence is the state before
    /// the jump and the state after it, so the evidence may begin long before the cause.
    Discontinuity,
    /// The evidence appears only after a period of harm, as when a timeout expires. The effects of
    /// such an incident may therefore show before the incident does.
    ShowsLate,
    /// The incident describes harm without a cause, so it can be an effect of every kind that
    /// precedes it in the table.
    Unspecific,
    /// The incident harms every client of its partitions, unlike the fault of one consumer.
    AffectsPartitions,
    /// The incident holds up messages. It refuses no request, and leaves no lasting state behind.
    OnlyDelays,
    LosesRecords,
    DuplicatesRecords,
    /// The detector compares record keys, so redaction can hide the incident by masking them.
    ComparesKeys,
}

impl IncidentKind {
    /// The name of the kind in text and JSON output. Names are part of the JSON contract.
    pub(crate) fn name(self) -> &'static str {
        self.row().name
    }

    /// Incidents that do harm are warnings, which make `check` fail. Wasteful patterns are notes.
    pub(crate) fn severity(self) -> Severity {
        match self.impact() {
            Outage | Failure | Standstill | Delay | UnexplainedDelay => Severity::Warning,
            Waste => Severity::Note,
        }
    }

    /// Whether even a note of this kind is a change in the traffic, when it begins or ends.
    pub(crate) fn is_stall_or_churn(self) -> bool {
        matches!(
            self,
            StuckConsumer | HangingTransaction | UnreadRecords | ConsumerLag | ConnectionChurn
        )
    }

    /// Whether it tells of lost or duplicated records, which another incident may have caused.
    pub(crate) fn is_harm_to_records(self) -> bool {
        self.has(LosesRecords) || self.has(DuplicatesRecords)
    }

    /// The default impact of this kind. A detector may give an incident another impact.
    pub(super) fn impact(self) -> Impact {
        self.row().impact
    }

    pub(super) fn has(self, property: Property) -> bool {
        self.row().properties.contains(&property)
    }

    pub(in crate::analysis::check) fn compares_keys(self) -> bool {
        self.has(ComparesKeys)
    }

    /// Whether an incident of this kind can cause an incident of the kind `effect`.
    pub(super) fn can_cause(self, effect: IncidentKind) -> bool {
        let row = self.row();
        row.effects.contains(&effect)
            || row.shared_effects.contains(&effect)
            || (effect.has(Unspecific) && self < effect)
    }
}

/// The description of one kind of incident.
struct Row {
    name: &'static str,
    impact: Impact,
    properties: &'static [Property],
    /// The kinds of incidents that this kind can cause.
    effects: &'static [IncidentKind],
    /// Further effects, which this kind of incident has in common with similar kinds.
    shared_effects: &'static [IncidentKind],
}

fn row(name: &'static str, impact: Impact) -> Row {
    Row { name, impact, properties: &[], effects: &[], shared_effects: &[] }
}

impl Row {
    fn with(self, properties: &'static [Property]) -> Row {
        Row { properties, ..self }
    }

    fn causes(self, effects: &'static [IncidentKind]) -> Row {
        Row { effects, ..self }
    }

    fn shares(self, shared_effects: &'static [IncidentKind]) -> Row {
        Row { shared_effects, ..self }
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn causes_precede_their_effects() {
        for &cause in IncidentKind::ALL {
            for &effect in IncidentKind::ALL.iter().filter(|&&effect| cause.can_cause(effect)) {
                assert!(cause < effect, "the row of {cause:?} must precede that of {effect:?}");
            }
        }
    }

    #[test]
    fn names_are_unique() {
        let names: BTreeSet<_> = IncidentKind::ALL.iter().map(|kind| kind.name()).collect();
        assert_eq!(names.len(), IncidentKind::ALL.len());
    }
}
