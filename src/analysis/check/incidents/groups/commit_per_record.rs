//! `commit-per-record`: a consumer commits its offsets after every record.

use std::{cell::LazyCell, collections::BTreeMap, ops::Range};

use foldhash::HashMap;

use crate::analysis::check::{
    evidence::{Evidence, FieldRef},
    incidents::{
        figure::Figure,
        incident::Incident,
        kind::IncidentKind,
        libraries::Library,
        traffic::{ClientKey, Traffic},
    },
};
use crate::analysis::history::{
    defaults::AUTO_COMMIT_INTERVAL,
    offsets::{Offsets, Position},
};
use crate::protocol::event::{MILLISECOND, Text, counted, duration};
use crate::protocol::schema::ApiKey;
use crate::source::session::{Exchange, Partition};

/// A client with fewer commits than this is not reported, since they cost little at any rate.
const MIN_COMMITS: usize = 50;

/// At least half of a client's commits must follow the previous one within a twentieth of
/// `auto.commit.interval.ms`. On a quiet topic, periodic commits also cover one record each.
const MAX_INTERVAL: i64 = AUTO_COMMIT_INTERVAL / 20;

/// A client commits per record if its mean number of records per commit rounds to one.
const RECORDS_PER_COMMIT: Range<f64> = 0.5..1.5;

/// An accepted OffsetCommit request.
struct Commit {
    exchange: Exchange,
    /// By how many records the request advances the committed offsets of all its partitions.
    n_records: i64,
    /// The partition that the request advances most, which is cited as evidence.
    furthest: Advance,
}

/// The change of one partition's committed offset. A commit of 42 after 40 advances by 2 records.
#[derive(Clone, Copy)]
struct Advance {
    partition: Partition,
    offset: i64,
    n_records: i64,
}

/// How much a client fetched. A delivery is the records of one partition in one Fetch response.
#[derive(Default)]
struct Fetched {
    n_deliveries: i64,
    n_records: i64,
}

pub(super) fn detect(traffic: &Traffic<'_>) -> Vec<Incident> {
    let offsets = traffic.history.offsets();
    let fetched = LazyCell::new(|| fetched_by_client(offsets));
    let mut by_group: BTreeMap<(&str, usize), Vec<Vec<Commit>>> = BTreeMap::new();
    for (group, partitions) in &offsets.committed {
        let mut by_client: BTreeMap<(usize, ClientKey<'_>), Vec<Commit>> = BTreeMap::new();
        for commit in commit_requests(traffic, partitions) {
            let cluster = offsets.cluster(commit.furthest.partition);
            by_client.entry((cluster, traffic.client(&commit.exchange))).or_default().push(commit);
        }
        for ((cluster, client), commits) in by_client {
            if is_per_record(&commits)
                && !may_be_per_batch(traffic, &commits, fetched.get(&(cluster, client)))
            {
                by_group.entry((group, cluster)).or_default().push(commits);
            }
        }
    }
    by_group
        .into_iter()
        .filter_map(|((group, _), clients)| incident(traffic, group, &clients))
        .collect()
}

/// How much was fetched, by cluster and client. Trailing transaction markers are not counted.
fn fetched_by_client<'a>(offsets: &Offsets<'a>) -> HashMap<(usize, ClientKey<'a>), Fetched> {
    let mut by_client: HashMap<_, Fetched> = HashMap::default();
    for (&(connection, partition), reading) in &offsets.readings {
        let Some(fetcher) = offsets.fetchers.get(&connection) else {
            continue;
        };
        let fetched = by_client.entry((offsets.cluster(partition), fetcher.client)).or_default();
        for delivery in &reading.deliveries {
            if let Some(last_record) = delivery.last_record {
                let n_records = last_record.saturating_sub(delivery.start).saturating_add(1);
                fetched.n_deliveries += 1;
                fetched.n_records = fetched.n_records.saturating_add(n_records.max(0));
            }
        }
    }
    by_client
}

/// Regroups the committed offsets of a group's partitions by OffsetCommit request, in time order.
fn commit_requests(
    traffic: &Traffic<'_>,
    partitions: &HashMap<Partition, Vec<Position>>,
) -> impl Iterator<Item = Commit> {
    let partitions: BTreeMap<_, _> = partitions.iter().collect();
    let mut commits = BTreeMap::new();
    for (&partition, positions) in partitions {
        // Consumers can share a client id, so an offset is compared with the previous commit on the
        // same connection.
        let mut last_offsets = HashMap::default();
        for &Position { n, time, offset } in positions {
            let Some(exchange) = traffic.index.exchange(n as usize) else {
                continue;
            };
            if exchange.api_key() != ApiKey::OFFSET_COMMIT {
                continue;
            }
            let previous = last_offsets.insert(exchange.connection, offset).unwrap_or(offset);
            let n_records = offset.saturating_sub(previous).max(0);
            let advance = Advance { partition, offset, n_records };
            let commit = commits.entry((time, n)).or_insert(Commit {
                exchange,
                n_records: 0,
                furthest: advance,
            });
            commit.n_records = commit.n_records.saturating_add(n_records);
            if n_records > commit.furthest.n_records {
                commit.furthest = advance;
            }
        }
    }
    commits.into_values()
}

/// Whether one client's commits are numerous, close together, and advance by about one record each.
fn is_per_record(commits: &[Commit]) -> bool {
    let mut last_times = HashMap::default();
    let mut n_close = 0;
    for Commit { exchange, .. } in commits {
        let previous = last_times.insert(exchange.connection, exchange.time());
        if previous.is_some_and(|time| exchange.time().saturating_sub(time) <= MAX_INTERVAL) {
            n_close += 1;
        }
    }
    commits.len() >= MIN_COMMITS
        && n_close * 2 >= commits.len()
        && RECORDS_PER_COMMIT.contains(&(total_records(commits) as f64 / commits.len() as f64))
}

fn total_records<'c>(commits: impl IntoIterator<Item = &'c Commit>) -> i64 {
    commits.into_iter().map(|commit| commit.n_records).fold(0, i64::saturating_add)
}

/// Whether a client may be committing once per fetched batch, as KafkaJS does by default. On a quiet
/// topic a batch is a single record.
///
/// KafkaJS sends no software name, so any unrecognised client may be KafkaJS. Such a client is
/// reported only if its fetches return more than two records per partition on average.
fn may_be_per_batch(traffic: &Traffic<'_>, commits: &[Commit], fetched: Option<&Fetched>) -> bool {
    let library = traffic.library(commits.iter().map(|commit| commit.exchange.connection));
    matches!(library, Library::KafkaJs | Library::Unknown)
        && fetched.is_none_or(|fetched| fetched.n_records <= 2 * fetched.n_deliveries)
}

fn incident(traffic: &Traffic<'_>, group: &str, clients: &[Vec<Commit>]) -> Option<Incident> {
    let commits = || clients.iter().flatten();
    let exchanges = || commits().map(|commit| &commit.exchange);
    let n_commits = commits().count();
    let n_records = total_records(commits());
    let times = || exchanges().map(Exchange::time);
    let span = times().max()? - times().min()?;
    let who = match clients.len() {
        1 => traffic.client(exchanges().next()?).to_string(),
        n => counted(n, "client"),
    };
    let subject = Text::named("group", group);
    let mut scope = traffic.scope(exchanges());
    scope.groups.insert(group.to_owned());
    let evidence = commits().map(|commit| cite(traffic.history.offsets(), commit)).collect();
    Some(Incident {
        primary: commits().position(|commit| commit.furthest.n_records == 1),
        summary: format!(
            "{who} sent {} in {} to advance by {}",
            counted(n_commits, "offset commit"),
            duration(span),
            counted(n_records as usize, "record"),
        ),
        advice: format!(
            "commit once per batch of processed records, as each commit is a replicated write; {}",
            traffic.library(exchanges().map(|exchange| exchange.connection)).periodic_commits(),
        ),
        scope,
        figures: vec![
            (Figure::Commits, n_commits as i64),
            (Figure::Records, n_records),
            (Figure::DurationMs, span / MILLISECOND),
        ],
        ..Incident::new(IncidentKind::CommitPerRecord, subject, evidence)
    })
}

fn cite(offsets: &Offsets<'_>, commit: &Commit) -> Evidence {
    let Advance { partition, offset, n_records } = commit.furthest;
    let field = FieldRef::request(&["CommittedOffset"])
        .in_partition(offsets.reader.topic(partition), partition.index);
    let detail = match n_records {
        0 => format!("commits offset {offset}"),
        _ => format!("commits offset {offset}, {n_records} more than before"),
    };
    Evidence::field(&commit.exchange, field, detail)
}
