//! What responses show of the log of a partition.

mod build;
mod contents;
mod fences;
mod markers;
mod sightings;

use std::net::IpAddr;

use crate::source::session::Partition;
pub(super) use build::{PartitionLogs, Sources};
pub(crate) use contents::{LogView, RecordCount};
use sightings::Sightings;

/// A partition on the broker with this address. Two clusters can have a topic of the same name.
pub(crate) type Replica = ((IpAddr, u16), Partition);

/// The log end offsets that one replica reported in Fetch and Produce responses, in time order.
#[derive(Default)]
pub(crate) struct Log {
    pub(crate) watermarks: Vec<Watermarks>,
    /// The base offsets of produced batches.
    pub(crate) appends: Vec<Position>,
    pub(super) sightings: Sightings,
}

/// The offsets that a Fetch response reports.
#[derive(Clone, Copy)]
pub(crate) struct Watermarks {
    pub(crate) n: u32,
    pub(crate) time: i64,
    pub(crate) high: i64,
    /// The last stable offset; the high watermark in versions without one.
    pub(crate) stable: i64,
}

/// An offset stated in exchange `n`.
#[derive(Clone, Copy)]
pub(crate) struct Position {
    pub(crate) n: u32,
    pub(crate) time: i64,
    pub(crate) offset: i64,
}

/// The Produce requests to one partition.
#[derive(Default)]
pub(crate) struct Writes {
    /// The records sent, including retries.
    pub(crate) produced: i64,
    /// The base offset and record count of each acknowledged batch, by offset.
    pub(crate) acknowledged: Vec<(Position, i64)>,
}

impl Log {
    /// All high watermarks and acknowledged base offsets, unsorted. Each is a lower bound of the
    /// log end offset at its time.
    pub(super) fn ends(&self) -> impl Iterator<Item = Position> {
        let watermarks = self.watermarks.iter().map(|reported| Position {
            n: reported.n,
            time: reported.time,
            offset: reported.high,
        });
        watermarks.chain(self.appends.iter().copied())
    }
}

/// The last of `positions`, which are in time order, at or before `time`.
pub(crate) fn latest(positions: &[Position], time: i64) -> Option<Position> {
    let later = positions.partition_point(|at| at.time <= time);
    positions.get(later.checked_sub(1)?).copied()
}
