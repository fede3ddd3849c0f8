//! When a group moved on in a partition, and the pauses in between.

use crate::analysis::history::{
    offsets::{Offsets, Position},
    periods::Period,
};
use crate::source::session::Partition;

/// A period in which a group neither received nor committed anything new in a partition.
pub(super) struct Pause {
    pub(super) period: Period,
    /// The offset after the last record that it had received; `None` before its first.
    pub(super) position: Option<i64>,
    /// The number of records that it had received and may still have been processing.
    pub(super) n_held: i64,
    /// The offset from which it fetched afterwards; `i64::MAX` if a commit ends the pause.
    pub(super) resumed_at: Option<i64>,
}

enum Step {
    Fetch,
    /// The offsets from this one on were received.
    Delivery(i64),
    Commit,
}

/// The pauses of a group that fetches `partition` on `connections`, in time order. The first has no
/// start and the last no end.
pub(super) fn pauses(
    offsets: &Offsets<'_>,
    (group, partition): (&str, Partition),
    connections: &[(i64, u32)],
) -> Vec<Pause> {
    let commits = offsets.commits(group, partition).iter();
    let mut steps: Vec<(Position, Step)> = commits.map(|&at| (at, Step::Commit)).collect();
    for &(_, connection) in connections {
        let fetches = offsets.fetched.get(&(connection, partition));
        steps.extend(fetches.into_iter().flatten().map(|&at| (at, Step::Fetch)));
        let reading = offsets.readings.get(&(connection, partition));
        let deliveries = reading.into_iter().flat_map(|reading| &reading.deliveries);
        steps.extend(deliveries.map(|delivery| (delivery.end, Step::Delivery(delivery.start))));
    }
    steps.sort_by_key(|(at, _)| (at.time, at.n));
    let mut pauses = Vec::new();
    let mut current = Pause { period: Period::ALWAYS, position: None, n_held: 0, resumed_at: None };
    let mut committed = None;
    for (at, step) in steps {
        let (resumed_at, position, n_received) = match step {
            Step::Fetch if current.position == Some(at.offset) => continue,
            Step::Fetch => (at.offset, at.offset, 0),
            Step::Delivery(start) => (start, at.offset, at.offset.saturating_sub(start)),
            Step::Commit if committed.replace(at.offset) == Some(at.offset) => continue,
            Step::Commit => (i64::MAX, at.offset.max(current.position.unwrap_or(0)), 0),
        };
        let n_uncommitted = committed.map_or(0, |offset| position.saturating_sub(offset));
        pauses.push(Pause {
            period: Period::new(current.period.start, at.time),
            resumed_at: Some(resumed_at),
            ..current
        });
        current = Pause {
            period: Period::new(at.time, i64::MAX),
            position: Some(position),
            n_held: n_received.max(n_uncommitted),
            resumed_at: None,
        };
    }
    pauses.push(current);
    pauses
}

/// The commits that are higher than the one before, each with that one.
pub(super) fn advances(commits: &[Position]) -> Vec<(Position, Position)> {
    let distinct = commits.chunk_by(|a, b| a.offset == b.offset);
    let firsts = distinct.filter_map(|same| same.first().copied());
    let pairs = firsts.clone().zip(firsts.skip(1));
    pairs.filter(|(before, after)| before.offset < after.offset).collect()
}
