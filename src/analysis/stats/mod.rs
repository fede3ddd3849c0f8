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
mod compat;
mod dimension;
mod encrypted;
pub(crate) mod endings;
mod entity_table;
mod failure;
mod fields;
mod group_offsets;
mod groups;
pub(crate) mod history;
mod latency;
pub(crate) mod offsets;
mod partitions;
pub(crate) mod periods;
mod segment;
mod software;
mod stalls;
mod table;
mod tally;
mod time_buckets;
pub(crate) mod timeline;
mod topic_clients;
pub(crate) mod topology;
mod transactions;
mod usable;
mod waits;

pub(crate) use activity::{Count, Interval, activity};
pub(crate) use attribution::Attribution;
pub use compat::*;
pub use dimension::{By, Sort};
pub use encrypted::{Encrypted, encrypted};
pub(crate) use entity_table::{EntityTable, entity_table};
pub use failure::Failure;
pub(crate) use fields::{Fields, fields};
pub(crate) use group_offsets::{GroupOffsets, Owner, PartitionOffsets, group_offsets};
pub use groups::{
    Assigned, AssignmentTarget, Coordinator, Epoch, Event, Group, GroupEventKind, GroupKind,
    Member, Task, groups,
};
pub(crate) use groups::{
    GroupAnalysis, Holdup, MemberWait, PollTimeout, PollTimeoutSign, Rebalance, Trigger,
};
pub use latency::{Latencies, MAX_EXACT_LATENCIES, Quantiles};
pub(crate) use partitions::partition_exchanges;
pub(crate) use segment::partition_stats;
pub use segment::{CodecShare, SegmentStats};
pub use software::{Software, software};
pub(crate) use stalls::Stalls;
pub(crate) use table::{Attributions, report};
pub use table::{Key, Row, Stats, Table, stats};
pub use tally::{Tally, is_unanswered};
pub(crate) use topic_clients::{ClientRole, topic_clients};
pub use transactions::{
    Event as TransactionEvent, Fault, FaultKind, Outcome, Producer, Sequence, Transaction,
    TransactionEventKind, Transactional, Transactions, transactions,
};
pub use usable::timeline_caveat;
pub(crate) use usable::usable_exchange;
pub(crate) use waits::{RequestClass, Wait, WaitPart, allowed_wait, is_intended_wait};

use crate::source::session::Exchange;

/// A predicate that selects the exchanges to include.
pub type ExchangeFilter<'k> = &'k dyn Fn(&Exchange) -> bool;
