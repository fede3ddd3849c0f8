//! Recognises a consumer that received nothing because it started at the end of every log.

use crate::analysis::history::{
    History,
    offsets::{FetchRun, latest},
};
use crate::protocol::schema::ApiKey;
use crate::source::session::Partition;

/// Where a consumer began to read a partition. Of several partitions, the greatest counts.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Start {
    /// There were no records to pass over.
    #[default]
    EmptyLog,
    /// At the log end, where its group had committed or the application chose to start.
    LogEnd,
    /// At the log end, and its group had no committed offset.
    ResetToLogEnd,
    /// Before the log end, or the capture does not show where.
    Elsewhere,
}

impl Start {
    /// The start of a connection's first `run` of fetches.
    pub(super) fn of(history: &History<'_>, partition: Partition, run: &FetchRun) -> Start {
        let is_new = history.index.connection(run.connection).is_some_and(|it| it.from_start);
        let bounds = run.bounds.filter(|&(_, end)| is_new && run.start.offset == end);
        let Some((log_start, log_end)) = bounds else {
            return Start::Elsewhere;
        };
        if log_start >= log_end {
            return Start::EmptyLog;
        }
        let consumer = history.fetch_attribution().consumers.get(&(run.connection, partition));
        let group = consumer.and_then(|it| history.offsets().groups.get(it.group()?));
        let stored = group.and_then(|group| group.stored.get(&partition));
        match stored.and_then(|stored| latest(&stored.resumes, run.start.time)) {
            Some(committed) if committed.offset < 0 => Start::ResetToLogEnd,
            _ => Start::LogEnd,
        }
    }
}

/// Whether a client looked up its offsets before its first Fetch, and so did not merely reconnect.
pub(super) fn looks_up_offsets(requests: impl Iterator<Item = ApiKey>) -> bool {
    let mut earlier = requests.take_while(|&api| api != ApiKey::FETCH);
    earlier.any(|api| matches!(api, ApiKey::LIST_OFFSETS | ApiKey::OFFSET_FETCH))
}
