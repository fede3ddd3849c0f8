//! Follows one consumer through one partition, across its connections, members and restarts.

use std::ops::Range;

use super::{
    fetch_run::FetchRun,
    log::{Position, latest},
};
use crate::analysis::history::{
    defaults::AUTO_COMMIT_INTERVAL,
    retries::{Resolution, outlasts_retries},
};

/// The default `auto.commit.interval.ms`.
pub(crate) const COMMIT_INTERVAL: i64 = AUTO_COMMIT_INTERVAL;

/// A consumer's way through a partition.
#[derive(Default)]
pub(crate) struct ConsumerProgress {
    /// In time order.
    pub(crate) fetch_runs: Vec<FetchRun>,
    /// Where it did not continue at the offset that it had reached.
    pub(crate) jumps: Vec<Jump>,
    /// The number of offsets that it received again.
    pub(crate) refetched: i64,
    /// The last fetch_runs, if they all start at one offset and soon give up.
    stall: Range<usize>,
}

/// A discontinuity in a consumer's position.
#[derive(Clone, Copy)]
pub(crate) struct Jump {
    pub(crate) from: Position,
    pub(crate) to: Position,
    pub(crate) cause: JumpCause,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum JumpCause {
    /// A fetch got OFFSET_OUT_OF_RANGE.
    Rejected,
    /// The committed offset is not in the log, which the client found out without fetching it.
    OutOfRange,
    /// It resumed at the committed offset, which is behind what had been fetched.
    Uncommitted,
    /// The group has no committed offset, so its reset policy applied.
    NoOffset,
    /// The partition was added to a topic that the group reads, and its reset policy applied.
    NewPartition,
    /// The topic was recreated, and the consumer kept its position in the old one.
    Recreated,
    /// The client chose another offset.
    Seek,
    /// A client outside the group committed another offset.
    Reset,
}

/// What a coordinator knows about a group and a partition, in time order.
#[derive(Default)]
pub(crate) struct Stored {
    /// The OffsetFetch responses, with -1 for no offset.
    pub(crate) resumes: Vec<Position>,
    /// The highest offset that a commit asked for, even if it failed.
    pub(crate) attempted: Option<i64>,
    /// The exchanges with accepted commits that no member sent.
    pub(super) outside: Vec<u32>,
}

impl JumpCause {
    /// The name used in text and JSON output.
    pub(crate) fn name(self) -> &'static str {
        match self {
            JumpCause::Rejected => "rejected",
            JumpCause::OutOfRange => "out-of-range",
            JumpCause::Uncommitted => "uncommitted",
            JumpCause::NoOffset => "no-offset",
            JumpCause::NewPartition => "new-partition",
            JumpCause::Recreated => "recreated",
            JumpCause::Seek => "seek",
            JumpCause::Reset => "reset",
        }
    }
}

impl Jump {
    /// Positive if offsets were skipped, negative if it went back.
    pub(crate) fn distance(&self) -> i64 {
        self.to.offset.saturating_sub(self.from.offset)
    }
}

impl ConsumerProgress {
    pub(crate) fn new(
        mut fetch_runs: Vec<FetchRun>,
        stored: &Stored,
        commits: &[Position],
    ) -> ConsumerProgress {
        fetch_runs.sort_by_key(|pass| (pass.start.time, pass.start.n));
        let mut flow = ConsumerProgress::default();
        let (mut previous, mut reached): (Option<&FetchRun>, Option<Position>) = (None, None);
        let mut lowest = i64::MAX;
        for pass in &fetch_runs {
            // A later fetch or commit supersedes the offset that OffsetFetch gave.
            let resume = latest(&stored.resumes, pass.start.time).filter(|resume| {
                previous.is_none_or(|previous| previous.position.time < resume.time)
                    && latest(commits, pass.start.time).is_none_or(|at| at.time < resume.time)
            });
            flow.jumps.extend(jump(pass, previous, reached, resume));
            if pass.delivery.is_some() || pass.end > pass.start.offset {
                let end = reached.map_or(0, |reached| reached.offset.min(pass.end));
                let again = end.saturating_sub(lowest.max(pass.start.offset)).max(0);
                flow.refetched = flow.refetched.saturating_add(again);
                lowest = lowest.min(pass.start.offset);
            }
            if pass.bounds.is_some() && reached.is_none_or(|reached| reached.offset <= pass.end) {
                let offset = pass.end;
                reached = Some(Position { offset, ..pass.position });
            }
            previous = Some(pass);
        }
        // Consumers that assign partitions themselves commit without a generation, but repeatedly.
        let is_outside = |at: &Position| stored.outside.binary_search(&at.n).is_ok();
        let runs = commits.chunk_by(|a, b| is_outside(a) == is_outside(b));
        for (before, run) in runs.clone().zip(runs.skip(1)) {
            if let (&[.., from], &[to]) = (before, run)
                && is_outside(&to)
                && from.offset != to.offset
            {
                let cause = JumpCause::Reset;
                flow.jumps.push(Jump { from, to, cause });
            }
        }
        flow.stall = stall(&fetch_runs, stored.attempted).unwrap_or_default();
        ConsumerProgress { fetch_runs, ..flow }
    }

    /// Records the offsets that a group skipped at the start of a partition that was added while
    /// it read the topic. `first_sign` is the exchange and time that first show the partition.
    pub(crate) fn start_on_new_partition(&mut self, (n, time): (u32, i64), stored: &Stored) {
        let Some(pass) = self.fetch_runs.first() else {
            return;
        };
        let resume = latest(&stored.resumes, pass.start.time);
        if let Some((offset, _)) = pass.bounds
            && offset < pass.start.offset
            && resume.is_some_and(|resume| resume.offset < 0 && resume.time > pass.last_gap)
        {
            let (from, to) = (Position { n, time, offset }, pass.start);
            let cause = JumpCause::NewPartition;
            self.jumps.insert(0, Jump { from, to, cause });
        }
    }

    /// The jump over the start of a recreated topic, if it went on where its flow through the `old`
    /// topic ended.
    pub(crate) fn jump_after_recreation(&self, old: &ConsumerProgress) -> Option<Jump> {
        let (last, first) = (old.fetch_runs.last()?, self.fetch_runs.first()?);
        let ((offset, _), to) = (first.bounds?, first.start);
        let from = Position { offset, ..last.position };
        let cause = JumpCause::Recreated;
        let is_kept = (last.position.offset..=last.end).contains(&to.offset);
        (is_kept && offset < to.offset).then_some(Jump { from, to, cause })
    }

    /// The number of offsets that it jumped over.
    pub(crate) fn skipped(&self) -> i64 {
        let distances = self.jumps.iter().map(|jump| jump.distance().max(0));
        distances.fold(0, i64::saturating_add)
    }

    /// The attempts to read on from an offset that it does not get past; empty if there is none.
    pub(crate) fn stall(&self) -> &[FetchRun] {
        self.fetch_runs.get(self.stall.clone()).unwrap_or_default()
    }
}

/// Compares the start of `pass` with the furthest offset `reached` and with the committed one.
fn jump(
    pass: &FetchRun,
    previous: Option<&FetchRun>,
    reached: Option<Position>,
    resume: Option<Position>,
) -> Option<Jump> {
    let to = pass.start;
    let rejected = previous.filter(|previous| previous.answered.is_none());
    let rejected = rejected.and_then(|previous| previous.rejections.last());
    let (from, cause) = match (rejected, resume.filter(|at| at.time > pass.last_gap)) {
        (Some(&rejected), _) => (rejected, JumpCause::Rejected),
        (None, Some(stored)) if stored.offset < 0 => (reached?, JumpCause::NoOffset),
        // Beyond `reached`, a member that was not captured has read on.
        (None, Some(stored)) if stored.offset == to.offset => {
            let reached = reached.filter(|reached| reached.offset > to.offset)?;
            (reached, JumpCause::Uncommitted)
        }
        (None, Some(stored)) => {
            let from = reached.filter(|it| it.offset > stored.offset).unwrap_or(stored);
            match pass.bounds {
                Some((start, high)) if from.offset < start || stored.offset > high => {
                    (from, JumpCause::OutOfRange)
                }
                // It may have begun at a broker that was not captured.
                _ if to.time.saturating_sub(stored.time) > AUTO_COMMIT_INTERVAL => return None,
                _ => (from, JumpCause::Seek),
            }
        }
        (None, None) => (reached.filter(|_| pass.is_seek)?, JumpCause::Seek),
    };
    let is_known = from.offset >= 0 && to.offset >= 0;
    (is_known && from.offset != to.offset).then_some(Jump { from, to, cause })
}

/// The last run of fetch_runs that start at one offset, receive it and mostly stop before a commit is
/// due. A consumer that reads on for longer has passed the offset, whether or not it commits.
fn stall(fetch_runs: &[FetchRun], attempted: Option<i64>) -> Option<Range<usize>> {
    let mut end = fetch_runs.len();
    for run in fetch_runs.chunk_by(|a, b| a.start.offset == b.start.offset).rev() {
        let range = end - run.len()..end;
        end = range.start;
        let (first, last) = run.first().zip(run.last())?;
        let is_brief = |pass: &FetchRun| pass.duration() < AUTO_COMMIT_INTERVAL;
        let attempt_times = run
            .iter()
            .filter(|pass| pass.delivery.is_some() && is_brief(pass))
            .map(|pass| pass.start.time);
        let is_resolved =
            range.end < fetch_runs.len() || !is_brief(last) || attempted > Some(first.start.offset);
        let resolution = if is_resolved { Resolution::Resolved } else { Resolution::Unresolved };
        let duration = last.start.time.saturating_sub(first.start.time);
        if attempt_times.clone().count() * 2 > run.len()
            && outlasts_retries(attempt_times, duration, resolution)
        {
            return Some(range);
        }
    }
    None
}
