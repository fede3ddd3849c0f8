//! How far a consumer has come in a partition by the end of the capture.

use foldhash::{HashMap, HashSet};

use super::{
    collect::Offsets, consumer_progress::ConsumerProgress, fetch_run::FetchRun, log::Position,
};
use crate::analysis::history::{defaults::AUTO_COMMIT_INTERVAL, topology::Topology};
use crate::protocol::schema::{ApiKey, error_codes::NOT_COORDINATOR};
use crate::source::session::{Index, Partition};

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
    /// Whether it lost the coordinator of its last commit, and may have read on and committed unseen.
    has_new_coordinator: bool,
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
        let lost = commits.last().and_then(|last| offsets.lost_coordinators.get(&last.n));
        Progress {
            has_new_coordinator: lost.zip(commits.last()).is_some_and(|(&lost, commit)| {
                fetched.is_none_or(|(_, last)| {
                    last.position.time > lost && last.position.offset > commit.offset
                })
            }),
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
        if self.is_finished || self.has_new_coordinator {
            return None;
        }
        let (_, last) = self.committed.or(self.fetched)?;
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

/// For the exchange of each last commit, when its broker then disowned the group or hung up. It is empty if
/// the capture has clients of every broker, and so would show the commits at the new coordinator.
pub(super) fn lost_coordinators(
    index: &Index,
    topology: &Topology,
    offsets: &Offsets<'_>,
) -> HashMap<u32, i64> {
    let mut losses = HashMap::default();
    // A server whose id is not shown stands for one broker.
    let mut captured = HashSet::default();
    for exchange in index.exchanges_by_time() {
        if matches!(exchange.api_key(), ApiKey::PRODUCE | ApiKey::OFFSET_COMMIT) {
            let server = exchange.server();
            let broker = topology.broker_of(exchange.connection, server, exchange.time());
            captured.insert(broker.ok_or(server));
        }
        let is_cut_off =
            index.connection(exchange.connection).is_some_and(|it| it.is_closed_by_server());
        if index.sent_errors(&exchange).contains(&NOT_COORDINATOR) {
            losses.insert(exchange.connection, exchange.time());
        } else if is_cut_off {
            losses
                .insert(exchange.connection, exchange.time().saturating_add(AUTO_COMMIT_INTERVAL));
        }
    }
    if (1..=captured.len()).contains(&topology.brokers.addresses.len()) {
        return HashMap::default();
    }
    let last_commits =
        offsets.committed.values().flat_map(HashMap::values).filter_map(|all| all.last());
    let lost = last_commits.filter_map(|commit| {
        let time = *losses.get(&index.exchange(commit.n as usize)?.connection)?;
        (commit.time < time && time < index.times()?.1).then_some((commit.n, time))
    });
    lost.collect()
}
