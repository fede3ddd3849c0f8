//! Judges each error response by what follows it, not by its code.
//!
//! The failures of one client with one operation form a run, whatever their codes. The run ends when
//! the operation succeeds for the same partition or, if the error is not that of a partition, for
//! the same topics and group.

use foldhash::HashMap;

use super::{
    History,
    offsets::ClientKey,
    retries::{Resolution, outlasts_retries},
};
use crate::protocol::schema::{ApiKey, Direction, error_codes::*};
use crate::source::session::{Entity, Exchange, Partition, PartitionReader, PartitionRules};

/// A request that comes this long after a failure is not its retry.
const MAX_RETRY_DELAY: i64 = Resolution::Resolved.min_duration();

/// What became of an error, from the best outcome to the worst.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum ErrorFate {
    /// The same operation succeeded within the usual retries.
    Healed,
    /// The capture ends, or the client stops trying, before either of the others is certain.
    Undecided,
    /// The operation failed beyond the usual retries, whether or not it succeeded afterwards.
    Lasting,
}

/// The fate of every error, by exchange number and code.
#[derive(Default)]
pub(crate) struct ErrorFates(HashMap<(u32, i16), ErrorFate>);

#[derive(PartialEq, Eq, Hash)]
enum Target {
    Partition(Partition),
    Topic(String),
    /// The request as a whole, with its group.
    Request(Option<String>),
}

/// The exchange number, error code and request time of each failure, in time order.
type Run = Vec<(u32, i16, i64)>;

impl ErrorFates {
    pub(super) fn of(history: &History<'_>) -> ErrorFates {
        let index = history.index;
        let mut reader = PartitionReader::new(history.session, PartitionRules::default())
            .distinguishing(&history.topology.instances);
        let mut fates = ErrorFates::default();
        let mut open: HashMap<(usize, ClientKey<'_>, ApiKey), HashMap<Target, Run>> =
            HashMap::default();
        for exchange in index.exchanges_by_time() {
            let codes = index.sent_errors(&exchange);
            if exchange.api.is_none() || codes.is_empty() && open.is_empty() {
                continue;
            }
            let time = exchange.time();
            let cluster = history.topology.cluster_of(&exchange);
            let client = ClientKey::of(index, &exchange);
            // A member that leaves has no need to finish its rebalance.
            let attempted = match exchange.api_key() {
                ApiKey::LEAVE_GROUP => ApiKey::SYNC_GROUP,
                api => api,
            };
            if let Some(runs) = open.get_mut(&(cluster, client, attempted)) {
                let is_stale = |_: &Target, run: &mut Run| {
                    run.last()
                        .is_some_and(|&(.., last)| time.saturating_sub(last) >= MAX_RETRY_DELAY)
                };
                for (_, run) in runs.extract_if(is_stale) {
                    fates.settle(&run, ErrorFate::Undecided);
                }
                for target in targets(history, &mut reader, &exchange, NONE) {
                    fates.settle(&runs.remove(&target).unwrap_or_default(), ErrorFate::Healed);
                }
                if runs.is_empty() {
                    open.remove(&(cluster, client, attempted));
                }
            }
            for &code in codes {
                let operation = match (exchange.api_key(), code) {
                    (ApiKey::HEARTBEAT, REBALANCE_IN_PROGRESS) => ApiKey::SYNC_GROUP,
                    (api, _) => api,
                };
                let runs = open.entry((cluster, client, operation)).or_default();
                for target in targets(history, &mut reader, &exchange, code) {
                    runs.entry(target).or_default().push((exchange.n, code, time));
                }
            }
        }
        for run in open.values().flat_map(HashMap::values) {
            fates.settle(run, ErrorFate::Undecided);
        }
        fates
    }

    /// What became of the error `code` in exchange `n`.
    pub(crate) fn get(&self, n: u32, code: i16) -> ErrorFate {
        self.0.get(&(n, code)).copied().unwrap_or(ErrorFate::Undecided)
    }

    /// Whether the error is a step of the protocol that did not last. On a commit,
    /// COORDINATOR_NOT_AVAILABLE also stands for a failed write, so its retry must succeed.
    pub(crate) fn is_harmless(&self, exchange: &Exchange, code: i16) -> bool {
        let api = exchange.api_key();
        let is_commit = matches!(api, ApiKey::OFFSET_COMMIT | ApiKey::TXN_OFFSET_COMMIT);
        is_protocol_step(api, code)
            && match self.get(exchange.n, code) {
                ErrorFate::Healed => true,
                ErrorFate::Undecided => !(is_commit && code == COORDINATOR_NOT_AVAILABLE),
                ErrorFate::Lasting => false,
            }
    }

    /// Gives the errors of a finished run their fate, which is `if_brief` unless the run lasted. An
    /// error that hit several partitions has the worst of their fates.
    fn settle(&mut self, run: &Run, if_brief: ErrorFate) {
        let times = run.iter().map(|&(.., time)| time);
        let ends = times.clone().next().zip(times.clone().next_back());
        let duration = ends.map_or(0, |(first, last)| last.saturating_sub(first));
        let is_lasting = outlasts_retries(times, duration, Resolution::AwaitingFailover);
        let fate = if is_lasting { ErrorFate::Lasting } else { if_brief };
        for &(n, code, _) in run {
            let worst = self.0.entry((n, code)).or_insert(fate);
            *worst = fate.max(*worst);
        }
    }
}

/// What a response has `code` for. With [`NONE`], that is what it served.
fn targets(
    history: &History<'_>,
    reader: &mut PartitionReader<'_>,
    exchange: &Exchange,
    code: i16,
) -> Vec<Target> {
    let rows = reader.read(exchange, Direction::Response).rows.iter();
    let rows = rows.filter(|row| row.error == Some(code));
    let mut targets: Vec<_> = rows.map(|row| Target::Partition(row.partition)).collect();
    let is_whole = if code == NONE { exchange.is_accepted() } else { targets.is_empty() };
    if is_whole {
        let group = history.session.entity_ids(exchange, Entity::Group).into_iter().next();
        targets.push(Target::Request(group));
        // The topics of an assignment need not be those of the next.
        if code != REBALANCE_IN_PROGRESS {
            let topics = history.index.topics(exchange);
            targets.extend(topics.map(|topic| Target::Topic(topic.to_owned())));
        }
    }
    targets
}
