//! The numbers that incidents state.

/// Declares the enum together with its names, so that no figure can lack one.
macro_rules! figures {
    ($($figure:ident => $name:literal,)*) => {
        /// What a number of an incident counts or measures. docs/JSON.md lists those of each kind.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
        pub(crate) enum Figure {
            $($figure,)*
        }

        impl Figure {
            #[cfg(test)]
            const ALL: &[Figure] = &[$(Figure::$figure,)*];

            /// The member of `figures` in JSON. That of a duration ends in `_ms`.
            pub(crate) fn name(self) -> &'static str {
                match self {
                    $(Figure::$figure => $name,)*
                }
            }
        }
    };
}

figures! {
    AcceptedBytes => "accepted_bytes",
    Addresses => "addresses",
    Alert => "alert",
    AllowedMs => "allowed_ms",
    Attempts => "attempts",
    Batches => "batches",
    BeforeService => "before_service",
    Cases => "cases",
    Commits => "commits",
    Connections => "connections",
    ConsumedPerSecond => "consumed_per_second",
    ContradictedOffset => "contradicted_offset",
    DelayMs => "delay_ms",
    DowntimeMs => "downtime_ms",
    DurationMs => "duration_ms",
    ErrorCode => "error_code",
    FailedAttempts => "failed_attempts",
    FailedIdleMs => "failed_idle_ms",
    FailedRequests => "failed_requests",
    FailoverMs => "failover_ms",
    FromOffset => "from_offset",
    HighWatermark => "high_watermark",
    IdleMembers => "idle_members",
    InitialLag => "initial_lag",
    KeyPercent => "key_percent",
    Keys => "keys",
    LastStableOffset => "last_stable_offset",
    LeaderMoves => "leader_moves",
    LongestMs => "longest_ms",
    LongestWaitMs => "longest_wait_ms",
    Lookups => "lookups",
    LossMs => "loss_ms",
    LostConnections => "lost_connections",
    LostMs => "lost_ms",
    LostSegmentBytes => "lost_segment_bytes",
    MaxAbsenceMs => "max_absence_ms",
    MaxPollIntervalMs => "max_poll_interval_ms",
    MaxRewoundOffsets => "max_rewound_offsets",
    MaxSilenceMs => "max_silence_ms",
    MaxThrottleMs => "max_throttle_ms",
    MaxWaitMs => "max_wait_ms",
    MedianLifetimeMs => "median_lifetime_ms",
    Members => "members",
    MessageBytes => "message_bytes",
    MetadataBytes => "metadata_bytes",
    MinBytes => "min_bytes",
    MinDowntimeMs => "min_downtime_ms",
    Offset => "offset",
    Partition => "partition",
    Partitions => "partitions",
    PassedSegmentBytes => "passed_segment_bytes",
    PeakLag => "peak_lag",
    ProducedPerSecond => "produced_per_second",
    ProducerId => "producer_id",
    ProducerIds => "producer_ids",
    Ranges => "ranges",
    Rebalances => "rebalances",
    RecordOffset => "record_offset",
    Records => "records",
    RejectedBytes => "rejected_bytes",
    Replaced => "replaced",
    RequestBytes => "request_bytes",
    Requests => "requests",
    RequestsPerSecond => "requests_per_second",
    ResponseBytes => "response_bytes",
    Rewinds => "rewinds",
    RewoundOffsets => "rewound_offsets",
    SenderIdleMs => "sender_idle_ms",
    SessionLifetimeMs => "session_lifetime_ms",
    SessionTimeoutMs => "session_timeout_ms",
    SharePercent => "share_percent",
    SharedKeys => "shared_keys",
    SkippedOffsets => "skipped_offsets",
    Stalls => "stalls",
    SurvivedIdleMs => "survived_idle_ms",
    Takeovers => "takeovers",
    ThrottledMs => "throttled_ms",
    ThrottledResponses => "throttled_responses",
    TimeoutMs => "timeout_ms",
    Timeouts => "timeouts",
    ToOffset => "to_offset",
    TransactionTimeoutMs => "transaction_timeout_ms",
    Transactions => "transactions",
    Unanswered => "unanswered",
    UnownedPartitions => "unowned_partitions",
    WaitMs => "wait_ms",
    Waits => "waits",
    WindowFullMs => "window_full_ms",
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn the_manual_lists_exactly_these_figures() {
        let manual = include_str!("../../../../docs/JSON.md").split("### Figures").nth(1).unwrap();
        let rows = manual.lines().skip_while(|line| !line.starts_with("|---")).skip(1);
        let cells = rows.map_while(|row| Some(row.split_once(" | ")?.1));
        let quoted = cells.flat_map(|cell| cell.split('`').skip(1).step_by(2));
        let listed = BTreeSet::from_iter(quoted.filter(|word| !word.contains('=')));
        assert_eq!(listed, Figure::ALL.iter().map(|figure| figure.name()).collect());
    }
}
