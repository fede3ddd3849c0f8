//! Capture statistics: tables by API, client, topic and so on, and timelines of groups and
//! transactions.
//!
//! Most figures come from the index; messages are decoded only for values that the index does not
//! store. Strings from the wire are not escaped.
//!
//! Invariant: every exchange that the filter selects is in the total and counts at most once per
//! row.

mod activity;
mod attribution;
mod batching;
pub(crate) mod clients;
mod dimension;
mod encrypted;
mod entity_table;
mod group_offsets;
mod host_table;
mod latency;
mod losses;
mod partition_states;
mod partitions;
mod replication;
mod row;
mod segment;
pub(crate) mod settings;
mod stalls;
mod table;
mod tally;
mod time_buckets;
pub(crate) mod timeline;
mod topic_clients;
mod topic_errors;
mod versions;

pub(crate) use activity::{Count, Interval, activity};
pub(crate) use attribution::Attribution;
pub(crate) use batching::{BatchTotals, Decompress};
pub(crate) use dimension::{By, Sort};
pub(crate) use encrypted::encrypted_kafka;
pub(crate) use encrypted::{Encrypted, encrypted};
pub(crate) use entity_table::entity_rows;
pub(crate) use group_offsets::{GroupOffsets, Owner, PartitionOffsets, group_offsets};
pub(crate) use latency::{Latencies, MAX_EXACT_LATENCIES, Quantiles};
pub(crate) use losses::{Losses, Precisions, is_unanswered, undecoded_connections};
pub(crate) use partitions::{InferredTopics, partition_exchanges, partitions_of};
pub(crate) use replication::{PartitionTrouble, Replication};
pub(crate) use row::{Key, Row};
pub(crate) use segment::SegmentStats;
pub(crate) use segment::partition_stats;
pub(crate) use stalls::Stalls;
pub(crate) use table::{Stats, Table, stats};
pub(crate) use tally::{Tally, failures};
pub(crate) use topic_clients::{ClientRole, topic_clients};
pub(crate) use versions::{Removal, version_uses};
