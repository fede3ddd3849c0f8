//! `commit-per-record`: a consumer commits its offsets after every record.

use std::{
    cell::LazyCell,
    collections::{BTreeMap, HashMap},
};

use uuid::Uuid;

use crate::analysis::check::{
    evidence::{Evidence, FieldRef},
    incidents::{
        incident::Incident,
        kind::IncidentKind,
        libraries::Library,
        phrases::duration,
        traffic::{ClientKey, Traffic},
    },
};
use crate::analysis::history::fields::Fields;
use crate::protocol::event::{MILLISECOND, counted};
use crate::protocol::schema::ApiKey;
use crate::source::session::Exchange;

/// Fewer commits are cheap, however they are spaced.
const MIN_COMMITS: usize = 50;

/// The longest median interval: a twentieth of the default `auto.commit.interval.ms`. On a quiet
/// topic, periodic commits also cover one record each.
const MAX_INTERVAL: i64 = 250 * MILLISECOND;

/// The average number of records per commit rounds to one.
const RECORDS_PER_COMMIT: std::ops::Range<f64> = 0.5..1.5;

/// A topic name or id, and a partition index.
type Partition = (Option<Box<str>>, Option<Uuid>, i64);

/// The successful commits of one client to one group.
#[derive(Default)]
struct Commits {
    exchanges: Vec<Exchange>,
    evidence: Vec<Evidence>,
    /// The first commit that advances by one record.
    example: Option<u32>,
    /// The last offset, by connection: consumers can share a client id.
    offsets: HashMap<(u32, Partition), i64>,
    /// The time since the previous commit on the same connection.
    intervals: Vec<i64>,
    last_times: HashMap<u32, i64>,
    n_records: i64,
}

pub(super) fn detect(traffic: &Traffic<'_>) -> Vec<Incident> {
    let mut by_client: BTreeMap<ClientKey<'_>, Vec<Exchange>> = BTreeMap::new();
    for exchange in traffic.of_api(ApiKey::OFFSET_COMMIT) {
        if traffic.index.errors(&exchange).is_empty() {
            by_client.entry(traffic.client(&exchange)).or_default().push(exchange);
        }
    }
    let fetches = LazyCell::new(|| fetches_with_records(traffic));
    let mut by_group: BTreeMap<String, Vec<Commits>> = BTreeMap::new();
    for exchanges in by_client.into_values().filter(|all| is_frequent(all)) {
        let mut own: HashMap<String, Commits> = HashMap::new();
        for exchange in exchanges {
            if let Some(request) = traffic.request(&exchange)
                && let Some(group) = request.text("GroupId")
            {
                own.entry(group.to_owned()).or_default().add(exchange, &request);
            }
        }
        for (group, commits) in own
            .into_iter()
            .filter(|(_, of)| of.is_per_record() && !of.may_be_per_batch(traffic, &fetches))
        {
            by_group.entry(group).or_default().push(commits);
        }
    }
    let groups = by_group.into_iter();
    groups.filter_map(|(group, clients)| incident(traffic, group, &clients)).collect()
}

type Fetches<'a> = HashMap<ClientKey<'a>, Vec<Exchange>>;

fn fetches_with_records<'a>(traffic: &Traffic<'a>) -> Fetches<'a> {
    let mut fetches = Fetches::new();
    for fetch in traffic.of_api(ApiKey::FETCH).filter(|it| it.records > 0) {
        fetches.entry(traffic.client(&fetch)).or_default().push(fetch);
    }
    fetches
}

/// Whether enough commits are close together to be worth decoding.
fn is_frequent(commits: &[Exchange]) -> bool {
    let pairs = commits.iter().zip(commits.iter().skip(1));
    let close = pairs.filter(|(a, b)| b.time() - a.time() <= MAX_INTERVAL);
    close.count() >= MIN_COMMITS / 2
}

impl Commits {
    fn add(&mut self, exchange: Exchange, request: &Fields) {
        let mut furthest: Option<(i64, &Fields, i64, i64)> = None;
        for topic in request.rows("Topics") {
            for row in topic.rows("Partitions") {
                let (Some(index), Some(offset)) =
                    (row.int("PartitionIndex"), row.int("CommittedOffset"))
                else {
                    continue;
                };
                let partition = (topic.text("Name").map(Into::into), topic.id("TopicId"), index);
                let before = self.offsets.insert((exchange.connection, partition), offset);
                let advance = offset.saturating_sub(before.unwrap_or(offset)).max(0);
                self.n_records = self.n_records.saturating_add(advance);
                if furthest.is_none_or(|(most, ..)| most < advance) {
                    furthest = Some((advance, topic, index, offset));
                }
            }
        }
        self.evidence.extend(furthest.map(|(advance, topic, index, offset)| {
            let id = || topic.id("TopicId").unwrap_or_default().to_string();
            let topic = topic.text("Name").map_or_else(id, str::to_owned);
            self.example = self.example.or((advance == 1).then_some(exchange.n));
            let field = FieldRef::request(&["CommittedOffset"]).in_partition(topic, index as i32);
            let detail = match advance {
                0 => format!("commits offset {offset}"),
                _ => format!("commits offset {offset}, {advance} more than before"),
            };
            Evidence::field(&exchange, field, detail)
        }));
        let before = self.last_times.insert(exchange.connection, exchange.time());
        self.intervals.extend(before.map(|time| exchange.time() - time));
        self.exchanges.push(exchange);
    }

    /// KafkaJS by default commits after what it fetched from each partition, which on a quiet topic
    /// is one record. It does not name itself, so any unrecognised client may be KafkaJS. It is told
    /// from the others by not committing within a batch.
    fn may_be_per_batch<'a>(&self, traffic: &Traffic<'a>, fetches: &Fetches<'a>) -> bool {
        let library = traffic.library(self.last_times.keys().copied());
        let Some(first) = self
            .exchanges
            .first()
            .filter(|_| matches!(library, Library::KafkaJs | Library::Unknown))
        else {
            return false;
        };
        let (mut n_records, mut n_batches) = (0, 0);
        let sample = fetches.get(&traffic.client(first)).into_iter().flatten();
        for fetch in sample.take(MIN_COMMITS) {
            let response = traffic.response(fetch);
            let topics = response.iter().flat_map(|it| it.rows("Responses"));
            let partitions = topics.flat_map(|topic| topic.rows("Partitions"));
            n_batches += partitions.filter(|it| !it.is_empty("Records")).count();
            n_records += fetch.records as usize;
        }
        n_records <= 2 * n_batches
    }

    fn is_per_record(&self) -> bool {
        let n_commits = self.exchanges.len();
        let n_close = self.intervals.iter().filter(|&&gap| gap <= MAX_INTERVAL).count();
        n_commits >= MIN_COMMITS
            && n_close * 2 >= n_commits
            && RECORDS_PER_COMMIT.contains(&(self.n_records as f64 / n_commits as f64))
    }
}

fn incident(traffic: &Traffic<'_>, group: String, clients: &[Commits]) -> Option<Incident> {
    let exchanges = || clients.iter().flat_map(|commits| &commits.exchanges);
    let n_commits = exchanges().count();
    let n_records: i64 = clients.iter().map(|commits| commits.n_records).sum();
    let times = || exchanges().map(Exchange::time);
    let span = times().max()? - times().min()?;
    let who = match clients.len() {
        1 => traffic.client(exchanges().next()?).to_string(),
        n => counted(n, "client"),
    };
    let subject = format!("group {group}");
    let mut scope = traffic.scope(exchanges());
    scope.groups.insert(group);
    let evidence: Vec<_> =
        clients.iter().flat_map(|commits| commits.evidence.iter().cloned()).collect();
    let example = clients.iter().find_map(|commits| commits.example);
    Some(Incident {
        primary: evidence.iter().position(|piece| piece.n == example),
        summary: format!(
            "{who} sent {} in {} to advance by {}",
            counted(n_commits, "offset commit"),
            duration(span),
            counted(n_records as usize, "record"),
        ),
        advice: format!(
            "commit once per batch of processed records, as each commit is a replicated write; {}",
            traffic.library(exchanges().map(|seen| seen.connection)).periodic_commits(),
        ),
        scope,
        figures: vec![
            ("commits", n_commits as i64),
            ("records", n_records),
            ("duration_ms", span / MILLISECOND),
        ],
        ..Incident::new(IncidentKind::CommitPerRecord, subject, evidence)
    })
}
