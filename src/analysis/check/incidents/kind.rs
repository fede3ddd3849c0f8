//! The kinds of incidents, their severity, and which can cause which.

use crate::protocol::event::Severity;

/// The kind of an incident, by descending impact. The names are part of the JSON contract.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum IncidentKind {
    SecurityMismatch,
    AdvertisedListener,
    AuthFailures,
    BrokerUnavailable,
    ProducerFenced,
    UnknownTopic,
    StaleLeader,
    ProduceFailures,
    HangingTransaction,
    OffsetOutOfRange,
    PollTimeout,
    RebalanceLoop,
    Throttled,
    NetworkStall,
    ConsumerLag,
    ConnectionChurn,
    MetadataStorm,
    CommitPerRecord,
    BusyPolling,
    TinyBatches,
}

impl IncidentKind {
    /// The name used in text and JSON output.
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::SecurityMismatch => "security-mismatch",
            Self::AdvertisedListener => "advertised-listener",
            Self::AuthFailures => "auth-failures",
            Self::BrokerUnavailable => "broker-unavailable",
            Self::ProducerFenced => "producer-fenced",
            Self::UnknownTopic => "unknown-topic",
            Self::StaleLeader => "stale-leader",
            Self::ProduceFailures => "produce-failures",
            Self::HangingTransaction => "hanging-transaction",
            Self::OffsetOutOfRange => "offset-out-of-range",
            Self::PollTimeout => "poll-timeout",
            Self::RebalanceLoop => "rebalance-loop",
            Self::Throttled => "throttled",
            Self::NetworkStall => "network-stall",
            Self::ConsumerLag => "consumer-lag",
            Self::ConnectionChurn => "connection-churn",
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
            SecurityMismatch | AdvertisedListener | AuthFailures => &[
                BrokerUnavailable,
                ProduceFailures,
                ConnectionChurn,
                MetadataStorm,
                BusyPolling,
            ],
            BrokerUnavailable => &[
                StaleLeader,
                ProduceFailures,
                RebalanceLoop,
                NetworkStall,
                ConsumerLag,
                ConnectionChurn,
                MetadataStorm,
                BusyPolling,
            ],
            UnknownTopic | StaleLeader => &[ProduceFailures, MetadataStorm, BusyPolling],
            ProducerFenced => &[ProduceFailures, ConnectionChurn],
            ProduceFailures => &[MetadataStorm, TinyBatches],
            HangingTransaction | OffsetOutOfRange => &[ConsumerLag, BusyPolling],
            PollTimeout => &[RebalanceLoop, ConsumerLag],
            RebalanceLoop => &[ConsumerLag, ConnectionChurn, MetadataStorm],
            Throttled => &[NetworkStall, ConsumerLag],
            NetworkStall => &[ConsumerLag],
            ConnectionChurn => &[MetadataStorm, TinyBatches, CommitPerRecord],
            _ => &[],
        };
        effects.contains(&effect)
    }
}
