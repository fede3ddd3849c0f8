//! How far a consumer has come in a partition by the end of the capture.

use super::{
    collect::Offsets, consumer_progress::ConsumerProgress, fetch_run::FetchRun, log::Position,
};
use crate::analysis::history::defaults::AUTO_COMMIT_INTERVAL;
use crate::source::session::Partition;

/// The first and last offsets that the capture shows to be appended to a partition, and fetched and
/// committed by one consumer. `None` means unknown.
#[derive(Clone, Copy, Default)]
pub(crate) struct Progress {
    pub(crate) appended: Option<(Position, Position)>,
    pub(crate) fetched: Option<(Position, Position)>,
    pub(crate) committed: Option<(Position, Position)>,
    pub(crate) log_end: Option<i64>,
    /// Whether a consumer without a group read to the end of the log and then stopped.
    is_finished: bool,
}

impl Progress {
    /// Summarises a consumer's progress. `highest_end` is the partition's highest log end offset in
    /// [`Offsets::growth`].
    pub(crate) fn of(
        offsets: &Offsets<'_>,
        partition: Partition,
        highest_end: Option<i64>,
        group: Option<&str>,
        progress: &ConsumerProgress,
    ) -> Progress {
        let commits = group.map_or(&[][..], |id| offsets.commits(id, partition));
        let writes = offsets.writes.get(&partition);
        let acks = writes.map_or(&[][..], |writes| &writes.acknowledged);
        let after = |at: &Position, offset| Position { offset, ..*at };
        let appended = acks
            .first()
            .zip(acks.last())
            .map(|(first, (at, n))| (first.0, after(at, at.offset.saturating_add(*n))));
        let accepted = || progress.fetch_runs.iter().filter(|fetch_run| fetch_run.bounds.is_some());
        let fetched = accepted().next().zip(accepted().next_back());
        Progress {
            appended,
            fetched: fetched.map(|(first, last)| (first.start, after(&last.position, last.end))),
            committed: commits.first().copied().zip(commits.last().copied()),
            log_end: highest_end.max(appended.map(|(_, last)| last.offset)),
            is_finished: group.is_none()
                && accepted()
                    .next_back()
                    .and_then(|last| stopped_at_log_end(offsets, partition, last))
                    .unwrap_or(false),
        }
    }

    /// The number of offsets between the end of the log and the consumer's last commit, or its last
    /// fetched record if it has no commits. A consumer that has finished has no lag.
    pub(crate) fn lag(&self) -> Option<i64> {
        let (_, last) = self.committed.or(self.fetched).filter(|_| !self.is_finished)?;
        Some(self.log_end?.saturating_sub(last.offset).max(0))
    }
}

/// Whether a fetch run reached the end of the log, and was long over when the log last grew.
fn stopped_at_log_end(
    offsets: &Offsets<'_>,
    partition: Partition,
    fetch_run: &FetchRun,
) -> Option<bool> {
    let log =
        offsets.logs.get(&(offsets.fetchers.get(&fetch_run.connection)?.broker, partition))?;
    let answered = fetch_run.answered?;
    let n_earlier = log.watermarks.partition_point(|reported| reported.time <= answered);
    let end = log.watermarks.get(n_earlier.checked_sub(1)?)?.stable;
    let last_append = log.appends.last().map_or(i64::MIN, |append| append.time);
    let last_growth = log.watermarks.last()?.time.max(last_append);
    Some(
        fetch_run.end >= end
            && last_growth.saturating_sub(answered) >= AUTO_COMMIT_INTERVAL
            && !offsets.is_fetching(fetch_run.connection, partition, last_growth),
    )
}
