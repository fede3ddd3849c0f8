//! The kinds of incidents, their impact, and which can cause which.

use crate::protocol::event::Severity;

/// The kind of an incident. A cause is declared before its effects. The names are part of the JSON
/// contract.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum IncidentKind {
    Tls,
    SecurityMismatch,
    AdvertisedListener,
    AuthFailures,
    SaslSessionExpiry,
    BrokerUnavailable,
    NotForwarded,
    SlowBroker,
    SlowReplication,
    RequestTooLarge,
    IdleTimeout,
    Throttled,
    NetworkStall,
    OfflinePartition,
    LostRecords,
    BrokenGuarantee,
    TransactionTimeout,
    ProducerFenced,
    UnknownTopic,
    StaleLeader,
    ProduceFailures,
    DuplicateWrites,
    HangingTransaction,
    OffsetOutOfRange,
    InconsistentAssignors,
    StuckConsumer,
    PollTimeout,
    SessionTimeout,
    NonMemberCommits,
    NoCommits,
    RebalanceLoop,
    RebalanceWait,
    SkippedRecords,
    PersistentError,
    UnreadRecords,
    HotPartition,
    ConsumerLag,
    LongWait,
    ConnectionChurn,
    SkippedBroker,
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

/// What an incident does to its clients, worst first. A cause is at least as bad as its effect.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Impact {
    /// They cannot get through to a broker that serves them.
    Outage,
    /// Their operations fail.
    Failure,
    /// Records stay unread.
    Standstill,
    /// They get their results late.
    Delay,
    /// They get them late, and the capture does not show why.
    UnexplainedDelay,
    /// They work, but not as well as they could.
    Waste,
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
            Self::NotForwarded => "not-forwarded",
            Self::SkippedBroker => "skipped-broker",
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
        match self.impact() {
            Impact::Waste => Severity::Note,
            _ => Severity::Warning,
        }
    }

    /// The impact of an incident, unless its detector finds a worse one.
    pub(super) fn impact(self) -> Impact {
        use IncidentKind::*;
        match self {
            Throttled | NetworkStall | HotPartition | ConsumerLag => Impact::Delay,
            UnreadRecords => Impact::Standstill,
            LongWait => Impact::UnexplainedDelay,
            _ if self <= IdleTimeout => Impact::Outage,
            _ if self < ConnectionChurn => Impact::Failure,
            _ => Impact::Waste,
        }
    }

    /// Whether it is a state that lasts. Any traffic that ended it would have gone on, so a short
    /// blind period cannot hide that.
    pub(super) fn is_lasting(self) -> bool {
        use IncidentKind::*;
        matches!(
            self,
            OfflinePartition | HangingTransaction | StuckConsumer | UnreadRecords | IdleConsumers
        )
    }

    /// Whether it sums up separate events, of which one is enough to report it.
    pub(super) fn is_recurring(self) -> bool {
        use IncidentKind::*;
        matches!(self, IdleTimeout | DuplicateWrites | PollTimeout | SessionTimeout)
    }

    /// Whether its evidence compares a log or a position before and after the event.
    pub(super) fn is_discontinuity(self) -> bool {
        use IncidentKind::*;
        matches!(self, LostRecords | BrokenGuarantee | OffsetOutOfRange | SkippedRecords)
    }

    /// Whether its evidence appears only when it has been doing harm for a while.
    pub(super) fn shows_late(self) -> bool {
        use IncidentKind::*;
        matches!(
            self,
            TransactionTimeout | PollTimeout | SessionTimeout | RebalanceWait | HotPartition
        )
    }

    /// Whether an incident of this kind can be the cause of one of kind `effect`.
    pub(super) fn can_cause(self, effect: Self) -> bool {
        use IncidentKind::*;
        let effects: &[Self] = match self {
            _ if self >= effect => return false,
            SecurityMismatch if effect == AuthFailures => return true,
            BrokerUnavailable if matches!(effect, OfflinePartition | LostRecords) => return true,
            // To a consumer, a response that never arrives looks like one that it cannot handle.
            NetworkStall if matches!(effect, StuckConsumer | PollTimeout) => return true,
            // These name harm, not its cause, so any failure can account for them.
            _ if matches!(effect, PersistentError | LongWait) => return true,
            Tls | SecurityMismatch | AdvertisedListener | AuthFailures | NotForwarded => &[
                BrokerUnavailable,
                StaleLeader,
                ProduceFailures,
                UnreadRecords,
                ConsumerLag,
                ConnectionChurn,
                MetadataStorm,
                BusyPolling,
            ],
            BrokerUnavailable | SlowBroker | SlowReplication | NetworkStall => &[
                SlowBroker,
                SlowReplication,
                IdleTimeout,
                NetworkStall,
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
            ],
            SaslSessionExpiry | RequestTooLarge | IdleTimeout => &[
                IdleTimeout,
                NetworkStall,
                LostRecords,
                ProduceFailures,
                DuplicateWrites,
                ConnectionChurn,
                MetadataStorm,
            ],
            Throttled => &[NetworkStall, UnreadRecords, ConsumerLag],
            OfflinePartition => &[
                LostRecords,
                StaleLeader,
                ProduceFailures,
                UnreadRecords,
                ConsumerLag,
                MetadataStorm,
                BusyPolling,
            ],
            LostRecords | BrokenGuarantee => &[
                BrokenGuarantee,
                OffsetOutOfRange,
                StuckConsumer,
                SkippedRecords,
                UnreadRecords,
                ConnectionChurn,
                MetadataStorm,
            ],
            TransactionTimeout => {
                &[ProducerFenced, ProduceFailures, HangingTransaction, ConsumerLag, ProducerLeak]
            }
            ProducerFenced => &[ProduceFailures, ConnectionChurn],
            UnknownTopic | StaleLeader => {
                &[ProduceFailures, UnreadRecords, MetadataStorm, BusyPolling]
            }
            ProduceFailures => &[DuplicateWrites, MetadataStorm, TinyBatches],
            HangingTransaction | OffsetOutOfRange => {
                &[SkippedRecords, UnreadRecords, ConsumerLag, BusyPolling]
            }
            StuckConsumer | PollTimeout | SessionTimeout => &[
                PollTimeout,
                SessionTimeout,
                NonMemberCommits,
                NoCommits,
                RebalanceLoop,
                RebalanceWait,
                UnreadRecords,
                ConsumerLag,
                ConnectionChurn,
                MetadataStorm,
            ],
            NonMemberCommits | NoCommits => &[NoCommits, SkippedRecords],
            InconsistentAssignors | RebalanceLoop | RebalanceWait | PersistentError => {
                &[RebalanceWait, UnreadRecords, ConsumerLag, ConnectionChurn, MetadataStorm]
            }
            UnreadRecords => &[HotPartition, ConsumerLag, IdleConsumers],
            HotPartition => &[ConsumerLag],
            ConnectionChurn => &[ProducerLeak, MetadataStorm, TinyBatches, CommitPerRecord],
            _ => &[],
        };
        effects.contains(&effect)
    }
}
