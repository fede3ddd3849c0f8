//! `consumer-lag`: the distance from a consumer's position to the end of the log keeps growing.
//!
//! Both fetch offsets and committed offsets are positions: a client that prefetches into a local
//! queue keeps fetching at the end of the log while its commits fall behind. Lag is measured only
//! when a position is stated, so the interval between commits does not count as lag.

use std::collections::{BTreeMap, BTreeSet};

use foldhash::HashMap;

use super::{
    reader::Partition,
    reads::{Fetcher, Log, Position, Reads, Replica},
};
use crate::check::{
    findings::{Occurrence, occurrence_at},
    incidents::{
        incident::Incident,
        kind::IncidentKind,
        phrases::{MILLISECOND, SECOND, duration, list},
        traffic::{ClientKey, Traffic},
    },
};

/// The default `auto.commit.interval.ms`: the next record must have waited at least this long.
const MIN_DELAY: i64 = 5 * SECOND;
/// The lag must grow over three automatic commits, allowing for the jitter of their timer.
const MIN_DURATION: i64 = 2 * MIN_DELAY - SECOND;
/// A consumer is up to date within two long polls (`fetch.max.wait.ms`).
const CAUGHT_UP: i64 = SECOND;
/// The lag must grow by more than is produced in this time, which batching alone cannot explain.
const MIN_GROWTH: i64 = 2 * CAUGHT_UP;
/// A few offsets can be transaction markers, which an application never sees.
const MIN_RECORDS: i64 = 10;

/// A position compared with the end of the log at that time.
#[derive(Clone, Copy)]
struct Sample {
    at: Position,
    lag: i64,
    /// For how long the record at the position is known to have been available.
    delay: i64,
}

/// One consumer's progress in one partition.
struct Progress {
    is_committed: bool,
    /// The change in lag from the first sample to the last.
    change: i64,
    /// The samples from the start of the growth to its peak, if the lag keeps growing.
    growth: Option<Vec<Sample>>,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Consumer<'a> {
    Group(&'a str),
    Client(ClientKey<'a>),
}

pub(super) fn detect(traffic: &Traffic<'_>, reads: &Reads<'_>) -> Vec<Incident> {
    let mut ends = Ends::new(reads);
    let mut consumers: BTreeMap<Consumer<'_>, BTreeMap<Partition, Progress>> = BTreeMap::new();
    let mut groups: HashMap<(ClientKey<'_>, Partition), BTreeSet<&str>> = HashMap::default();
    for (group, partitions) in &reads.committed {
        for (&partition, commits) in partitions {
            let samples = commits.iter().filter_map(|&at| {
                let client = traffic.client(&traffic.index.exchange(at.n as usize)?);
                groups.entry((client, partition)).or_default().insert(group);
                let fetcher = ends.fetcher(client, partition, at.time)?;
                ends.sample(fetcher, partition, at)
            });
            let progress = Progress::of(samples.collect(), true);
            let consumer = consumers.entry(Consumer::Group(group)).or_default();
            consumer.insert(partition, progress);
        }
    }
    let mut fetched: Vec<_> = reads.fetched.iter().collect();
    fetched.sort_by_key(|(key, _)| **key);
    for (&(connection, partition), positions) in fetched {
        let Some(fetcher) = reads.fetchers.get(&connection) else {
            continue;
        };
        let groups = groups.get(&(fetcher.client, partition));
        let consumer = match groups.map(|groups| (groups.first(), groups.len())) {
            Some((Some(group), 1)) => Consumer::Group(group),
            // Several groups share the client id; their commits tell them apart.
            Some(_) => continue,
            None => Consumer::Client(fetcher.client),
        };
        let samples = positions.iter();
        let samples = samples.filter_map(|&at| ends.sample(fetcher, partition, at));
        let progress = Progress::of(samples.collect(), false);
        let partitions = consumers.entry(consumer).or_default();
        if partitions.get(&partition).is_none_or(|known| {
            known.growth.is_none() && (progress.growth.is_some() || known.change == 0)
        }) {
            partitions.insert(partition, progress);
        }
    }
    // A consumer works through a backlog one partition at a time, while the others grow.
    consumers.retain(|_, partitions| sum(partitions.values().map(|seen| seen.change)) > 0);
    let consumers = consumers.iter();
    let incidents = consumers.filter_map(|(&who, seen)| incident(traffic, reads, who, seen));
    incidents.collect()
}

/// Looks up where a log ended at a given time.
struct Ends<'r, 'a> {
    reads: &'r Reads<'a>,
    /// The times at which each end advanced and its new offsets, by replica and `read_committed`.
    timelines: HashMap<(Replica, bool), Vec<(i64, i64)>>,
    /// When each connection first fetched a partition, by its client and again by its host alone.
    fetchers: HashMap<(ClientKey<'a>, Partition), Vec<(i64, u32)>>,
}

impl<'r, 'a> Ends<'r, 'a> {
    fn new(reads: &'r Reads<'a>) -> Self {
        let mut fetchers: HashMap<_, Vec<(i64, u32)>> = HashMap::default();
        for (&(connection, partition), positions) in &reads.fetched {
            if let Some((fetcher, first)) = reads.fetchers.get(&connection).zip(positions.first()) {
                for client in [fetcher.client, host(fetcher.client)] {
                    let starts = fetchers.entry((client, partition)).or_default();
                    starts.push((first.time, connection));
                }
            }
        }
        for starts in fetchers.values_mut() {
            starts.sort_unstable();
        }
        Ends {
            reads,
            timelines: HashMap::default(),
            fetchers,
        }
    }

    /// The connection that fetched what `client` commits at `time`. A transactional producer
    /// commits for a consumer with another client id on the same host.
    fn fetcher(
        &self,
        client: ClientKey<'a>,
        partition: Partition,
        time: i64,
    ) -> Option<&'r Fetcher<'a>> {
        let starts = |client| self.fetchers.get(&(client, partition));
        let starts = starts(client).or_else(|| starts(host(client)))?;
        let (_, connection) = latest(starts, time)?;
        self.reads.fetchers.get(&connection)
    }

    fn sample(&mut self, by: &Fetcher<'_>, partition: Partition, at: Position) -> Option<Sample> {
        let replica = (by.broker, partition);
        let log = self.reads.logs.get(&replica)?;
        let ends = self.timelines.entry((replica, by.is_read_committed));
        let ends = ends.or_insert_with(|| timeline(log, by.is_read_committed));
        let (_, end) = latest(ends, at.time)?;
        let available = ends.get(ends.partition_point(|&(_, end)| end <= at.offset));
        Some(Sample {
            at,
            lag: (end - at.offset).max(0),
            delay: available.map_or(0, |&(since, _)| at.time.saturating_sub(since).max(0)),
        })
    }
}

fn host(client: ClientKey<'_>) -> ClientKey<'_> {
    ClientKey { id: "", ..client }
}

/// The last entry at or before `time`.
fn latest<T: Copy>(entries: &[(i64, T)], time: i64) -> Option<(i64, T)> {
    let later = entries.partition_point(|&(at, _)| at <= time);
    entries.get(later.checked_sub(1)?).copied()
}

/// A lower bound of the readable end of a log over time; both members increase.
fn timeline(log: &Log, is_read_committed: bool) -> Vec<(i64, i64)> {
    let watermarks = log.watermarks.iter();
    let mut ends: Vec<(i64, i64)> = match is_read_committed {
        true => watermarks.map(|seen| (seen.time, seen.stable)).collect(),
        false => watermarks.map(|seen| (seen.time, seen.high)).collect(),
    };
    // A slow consumer fetches rarely, and producers show how far the log has grown since.
    if !is_read_committed || log.watermarks.iter().all(|seen| seen.stable == seen.high) {
        ends.extend(log.appends.iter().map(|seen| (seen.time, seen.offset)));
        ends.sort();
    }
    ends.dedup_by(|later, earlier| later.1 <= earlier.1);
    ends
}

impl Progress {
    fn of(mut samples: Vec<Sample>, is_committed: bool) -> Progress {
        // A seek backwards is not lag.
        let mut pairs = samples.iter().zip(samples.iter().skip(1));
        let seek = pairs.rposition(|(before, after)| after.at.offset < before.at.offset);
        samples.drain(..seek.map_or(0, |at| at + 1));
        let ends = samples.first().zip(samples.last());
        Progress {
            is_committed,
            change: ends.map_or(0, |(first, last)| last.lag - first.lag),
            growth: growth(&samples).map(<[Sample]>::to_vec),
        }
    }
}

/// The samples from the last low point to the peak, if the lag rose steadily and is not recovering.
fn growth(samples: &[Sample]) -> Option<&[Sample]> {
    let lowest = |samples: &[Sample]| samples.iter().map(|sample| sample.lag).min();
    let low = lowest(samples)?;
    let is_low = |sample: &Sample| sample.lag == low || sample.delay <= CAUGHT_UP;
    let behind = samples.get(samples.iter().rposition(is_low)?..)?;
    let (top, peak) = (behind.iter().enumerate()).max_by_key(|(_, sample)| sample.lag)?;
    let (rising, first, last) = (behind.get(..=top)?, behind.first()?, behind.last()?);
    let (early, rest) = rising.split_at_checked(rising.len() / 3)?;
    let (middle, late) = rest.split_at_checked(rest.len() / 2)?;
    let is_steady = lowest(early)? < lowest(middle)? && lowest(middle)? < lowest(late)?;
    // The log may have been idle for a long time after the first sample.
    let second = rising.get(1)?;
    let start = first.at.time.max(
        second
            .at
            .time
            .saturating_sub(second.delay)
            .saturating_sub(MIN_DELAY),
    );
    let period = peak.at.time.saturating_sub(start);
    let gained = peak.lag - first.lag;
    let produced = gained as f64 + (peak.at.offset - first.at.offset) as f64;
    let is_significant = period >= MIN_DURATION
        && peak.delay >= MIN_DELAY
        && gained >= MIN_RECORDS
        && gained as f64 * period as f64 >= produced * MIN_GROWTH as f64;
    let is_recovering =
        peak.lag - last.lag > gained / 2 || last.at.time.saturating_sub(peak.at.time) > period;
    (is_steady && is_significant && !is_recovering).then_some(rising)
}

fn sum(values: impl Iterator<Item = i64>) -> i64 {
    values.fold(0, i64::saturating_add)
}

fn incident(
    traffic: &Traffic<'_>,
    reads: &Reads<'_>,
    consumer: Consumer<'_>,
    partitions: &BTreeMap<Partition, Progress>,
) -> Option<Incident> {
    let (mut evidence, mut exchanges, mut lagging) = (Vec::new(), Vec::new(), Vec::new());
    for (&partition, progress) in partitions {
        let Some(samples) = &progress.growth else {
            continue;
        };
        let label = reads.reader.label(partition);
        let verb = if progress.is_committed {
            "commits"
        } else {
            "fetches"
        };
        for sample in samples {
            let exchange = traffic.index.exchange(sample.at.n as usize)?;
            let (offset, lag) = (sample.at.offset, sample.lag);
            evidence.push(Occurrence {
                detail: format!("{verb} {label} at offset {offset}, {lag} behind"),
                ..occurrence_at(&exchange)
            });
        }
        let (first, peak) = (*samples.first()?, *samples.last()?);
        exchanges.extend(traffic.index.exchange(peak.at.n as usize));
        lagging.push((partition, first, peak));
    }
    // One exchange can state the positions of many partitions.
    evidence.sort_by_key(|seen| seen.n);
    evidence.dedup_by_key(|seen| seen.n);
    let start = lagging.iter().map(|(_, first, _)| first.at.time).min()?;
    let end = lagging.iter().map(|(.., peak)| peak.at.time).max()?;
    let delay = lagging.iter().map(|(.., peak)| peak.delay).max()?;
    let from = sum(lagging.iter().map(|(_, first, _)| first.lag));
    let to = sum(lagging.iter().map(|(.., peak)| peak.lag));
    let (mut consumed, mut produced) = (0.0, 0.0);
    for (_, first, peak) in &lagging {
        let seconds = peak.at.time.saturating_sub(first.at.time) as f64 / SECOND as f64;
        let read = (peak.at.offset - first.at.offset) as f64;
        consumed += read / seconds;
        produced += (read + (peak.lag - first.lag) as f64) / seconds;
    }
    let (consumed, produced) = (consumed.round() as i64, produced.round() as i64);
    let mut scope = traffic.scope(&exchanges);
    let topics = lagging.iter().map(|seen| reads.reader.topic(seen.0));
    scope.topics = topics.map(str::to_owned).collect();
    let subject = match consumer {
        Consumer::Group(group) => {
            scope.groups.insert(group.to_owned());
            format!("group {group}")
        }
        Consumer::Client(client) => client.to_string(),
    };
    let period = end.saturating_sub(start);
    Some(Incident {
        summary: format!(
            "lag on {} grew from {from} to {to} records in {}: {produced} per second were produced \
             and {consumed} consumed, leaving it at least {} behind",
            list(lagging.iter().map(|seen| reads.reader.label(seen.0))),
            duration(period),
            duration(delay),
        ),
        advice: "process records faster or add consumers, up to one per partition; beyond that, \
                 add partitions"
            .to_owned(),
        scope,
        figures: vec![
            ("partitions", lagging.len() as i64),
            ("initial_lag", from),
            ("peak_lag", to),
            ("duration_ms", period / MILLISECOND),
            ("delay_ms", delay / MILLISECOND),
            ("produced_per_second", produced),
            ("consumed_per_second", consumed),
        ],
        ..Incident::new(IncidentKind::ConsumerLag, subject, evidence)
    })
}
