//! How far a consumer has come in a partition by the end of the capture.

use super::{collect::Offsets, consumer_progress::ConsumerProgress, log::Position};
use crate::source::session::Partition;

/// Each range is the first position in the capture and the last. `None` is unknown.
#[derive(Clone, Copy, Default)]
pub(crate) struct Progress {
    pub(crate) appended: Option<(Position, Position)>,
    pub(crate) fetched: Option<(Position, Position)>,
    pub(crate) committed: Option<(Position, Position)>,
    pub(crate) log_end: Option<i64>,
}

impl Progress {
    /// `seen_end` is the partition's highest end in [`Offsets::growth`].
    pub(crate) fn of(
        offsets: &Offsets<'_>,
        (partition, seen_end): (Partition, Option<i64>),
        group: Option<&str>,
        flow: &ConsumerProgress,
    ) -> Progress {
        let commits = group.map_or(&[][..], |id| offsets.commits(id, partition));
        let writes = offsets.writes.get(&partition);
        let acks = writes.map_or(&[][..], |writes| &writes.acknowledged);
        let after = |at: &Position, offset| Position { offset, ..*at };
        let appended = acks.first().zip(acks.last());
        let appended =
            appended.map(|(first, (at, n))| (first.0, after(at, at.offset.saturating_add(*n))));
        let accepted = || flow.fetch_runs.iter().filter(|pass| pass.bounds.is_some());
        let fetched = accepted().next().zip(accepted().next_back());
        Progress {
            appended,
            fetched: fetched.map(|(first, last)| (first.start, after(&last.position, last.end))),
            committed: commits.first().copied().zip(commits.last().copied()),
            log_end: seen_end.max(appended.map(|(_, last)| last.offset)),
        }
    }

    /// The records after the last commit, or else after the last one fetched.
    pub(crate) fn lag(&self) -> Option<i64> {
        let (_, last) = self.committed.or(self.fetched)?;
        Some(self.log_end?.saturating_sub(last.offset).max(0))
    }
}
