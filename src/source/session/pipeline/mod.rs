//! The jobs that run alongside the indexing thread, and their scheduler: reading packets into
//! batches of segments, and summarising batches of messages.
//!
//! Per-packet and per-row functions are `#[inline(always)]`, because the `release` profile does not
//! inline across codegen units.

mod order;
mod scheduler;
mod segment_reader;
mod summary_queue;

pub(super) use order::{OrderedPackets, PacketOrder, may_be_sorted, prescan};
pub(super) use scheduler::{ReadAhead, Scheduler};
pub(super) use segment_reader::{MorePackets, SegmentBatch, SegmentReader};
pub(super) use summary_queue::SummaryQueue;
