//! The kinds of incidents, their severity, and which can cause which.

use crate::protocol::event::Severity;

/// The kind of an incident, by descending impact. The names are part of the JSON contract.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum IncidentKind {
    Tls,
    SecurityMismatch,
    AdvertisedListener,
    AuthFailures,
    SaslSessionExpiry,
    BrokerUnavailable,
    OfflinePartition,
    SlowBroker,
    SlowReplication,
    LostRecords,
    BrokenGuarantee,
    TransactionTimeout,
    ProducerFenced,
    UnknownTopic,
    StaleLeader,
    RequestTooLarge,
    IdleTimeout,
    ProduceFailures,
    DuplicateWrites,
    HangingTransaction,
    OffsetOutOfRange,
    InconsistentAssignors,
    StuckConsumer,
    PollTimeout,
    SessionTimeout,
    RebalanceWait,
    NonMemberCommits,
    NoCommits,
    RebalanceLoop,
    Throttled,
    NetworkStall,
    UnreadRecords,
    HotPartition,
    ConsumerLag,
    SkippedRecords,
    PersistentError,
    LongWait,
    ConnectionChurn,
    PartitionerMismatch,
    NewGroupSkip,
    CommitOffByOne,
    AbortedReads,
    MinBytesWait,
    LingerWait,
    ProducerLeak,
    IdleConsumers,
    MetadataStorm,
    CommitPerRecord,
    BusyPolling,
    TinyBatches,
}

impl IncidentKind {
    /// The name used in text and JSON output.
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Tls => "tls",
            Self::SecurityMismatch => "security-mismatch",
            Self::AdvertisedListener => "advertised-listener",
            Self::AuthFailures => "auth-failures",
            Self::SaslSessionExpiry => "sasl-session-expiry",
            Self::BrokerUnavailable => "broker-unavailable",
            Self::OfflinePartition => "offline-partition",
            Self::SlowBroker => "slow-broker",
            Self::SlowReplication => "slow-replication",
            Self::LostRecords => "lost-records",
            Self::BrokenGuarantee => "broken-guarantee",
            Self::TransactionTimeout => "transaction-timeout",
            Self::ProducerFenced => "producer-fenced",
            Self::UnknownTopic => "unknown-topic",
            Self::StaleLeader => "stale-leader",
            Self::RequestTooLarge => "request-too-large",
            Self::IdleTimeout => "idle-timeout",
            Self::ProduceFailures => "produce-failures",
            Self::DuplicateWrites => "duplicate-writes",
            Self::HangingTransaction => "hanging-transaction",
            Self::OffsetOutOfRange => "offset-out-of-range",
            Self::InconsistentAssignors => "inconsistent-assignors",
            Self::StuckConsumer => "stuck-consumer",
            Self::PollTimeout => "poll-timeout",
            Self::SessionTimeout => "session-timeout",
            Self::RebalanceWait => "rebalance-wait",
            Self::NonMemberCommits => "non-member-commits",
            Self::NoCommits => "no-commits",
            Self::RebalanceLoop => "rebalance-loop",
            Self::Throttled => "throttled",
            Self::NetworkStall => "network-stall",
            Self::UnreadRecords => "unread-records",
            Self::HotPartition => "hot-partition",
            Self::ConsumerLag => "consumer-lag",
            Self::SkippedRecords => "skipped-records",
            Self::PersistentError => "persistent-error",
            Self::LongWait => "long-wait",
            Self::ConnectionChurn => "connection-churn",
            Self::PartitionerMismatch => "partitioner-mismatch",
            Self::NewGroupSkip => "new-group-skip",
            Self::CommitOffByOne => "commit-off-by-one",
            Self::AbortedReads => "aborted-reads",
            Self::MinBytesWait => "min-bytes-wait",
            Self::LingerWait => "linger-wait",
            Self::ProducerLeak => "producer-leak",
            Self::IdleConsumers => "idle-consumers",
            Self::MetadataStorm => "metadata-storm",
            Self::CommitPerRecord => "commit-per-record",
            Self::BusyPolling => "busy-polling",
            Self::TinyBatches => "tiny-batches",
        }
    }

    /// Failures are warnings; wasteful patterns are notes.
    pub(crate) fn severity(self) -> Severity {
        match self >= Self::ConnectionChurn {
            true => Severity::Note,
            false => Severity::Warning,
        }
    }

    /// Whether an incident of this kind can be the cause of one of kind `effect`.
    pub(super) fn can_cause(self, effect: Self) -> bool {
        use IncidentKind::*;
        let effects: &[Self] = match self {
            SecurityMismatch if effect == AuthFailures => return true,
            // These name harm, not its cause, so any failure can account for them.
            _ if matches!(effect, PersistentError | LongWait) => return self < PersistentError,
            Tls | SecurityMismatch | AdvertisedListener | AuthFailures => &[
                BrokerUnavailable,
                StaleLeader,
                UnreadRecords,
                ProduceFailures,
                ConnectionChurn,
                MetadataStorm,
                BusyPolling,
            ],
            BrokerUnavailable | SlowBroker | SlowReplication => &[
                OfflinePartition,
                UnreadRecords,
                SlowBroker,
                SlowReplication,
                StaleLeader,
                IdleTimeout,
                ProduceFailures,
                DuplicateWrites,
                SessionTimeout,
                RebalanceLoop,
                NetworkStall,
                ConsumerLag,
                ConnectionChurn,
                MetadataStorm,
                BusyPolling,
            ],
            OfflinePartition => &[ProduceFailures, UnreadRecords, ConsumerLag, MetadataStorm],
            RebalanceWait => &[UnreadRecords, ConsumerLag],
            NoCommits => &[SkippedRecords],
            UnknownTopic | StaleLeader => &[ProduceFailures, MetadataStorm, BusyPolling],
            ProducerFenced => &[ProduceFailures, ConnectionChurn],
            RequestTooLarge | IdleTimeout => &[
                ProduceFailures,
                DuplicateWrites,
                NetworkStall,
                ConnectionChurn,
                MetadataStorm,
            ],
            ProduceFailures => &[DuplicateWrites, MetadataStorm, TinyBatches],
            HangingTransaction | OffsetOutOfRange => &[ConsumerLag, SkippedRecords, BusyPolling],
            StuckConsumer => &[
                PollTimeout,
                SessionTimeout,
                NoCommits,
                RebalanceLoop,
                ConsumerLag,
                ConnectionChurn,
                MetadataStorm,
            ],
            PollTimeout | SessionTimeout => {
                &[SessionTimeout, NoCommits, RebalanceLoop, ConsumerLag]
            }
            InconsistentAssignors | RebalanceLoop => &[ConsumerLag, ConnectionChurn, MetadataStorm],
            Throttled => &[NetworkStall, ConsumerLag],
            NetworkStall | HotPartition => &[ConsumerLag],
            ConnectionChurn => &[ProducerLeak, MetadataStorm, TinyBatches, CommitPerRecord],
            _ => &[],
        };
        self != effect && effects.contains(&effect)
    }
}
