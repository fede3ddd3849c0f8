//! `consumer-lag`: the distance from a consumer's position to the end of the log keeps growing.
//!
//! Both fetch offsets and committed offsets are positions: a client that prefetches into a local
//! queue keeps fetching at the end of the log while its commits fall behind. Lag is measured only
//! when a position is stated, so the interval between commits does not count as lag. A position that
//! stands still is not lag either, but `unread-records`.

use std::collections::{BTreeMap, BTreeSet};

use crate::analysis::check::{
    evidence::{Evidence, FieldRef},
    incidents::{
        incident::Incident,
        kind::IncidentKind,
        phrases::{duration, list},
        traffic::Traffic,
    },
};
use crate::analysis::history::{
    Absence, FetchAttribution,
    defaults::{AUTO_COMMIT_INTERVAL, FETCH_MAX_WAIT},
    offsets::{Consumer, Ends, Offsets, Sample, Starts, latest},
    periods::Period,
};
use crate::protocol::event::{MILLISECOND, SECOND};
use crate::source::session::Partition;

/// Lag is reported only if the consumer's next record has waited for `auto.commit.interval.ms`.
const MIN_DELAY: i64 = AUTO_COMMIT_INTERVAL;
/// The lag must grow over three automatic commits, allowing for the jitter of their timer.
const MIN_DURATION: i64 = 2 * AUTO_COMMIT_INTERVAL - SECOND;
/// A consumer has caught up if its next record has waited at most twice `fetch.max.wait.ms`.
const CAUGHT_UP: i64 = 2 * FETCH_MAX_WAIT;
/// The lag must grow by more than is produced in this time, which batching alone cannot explain.
const MIN_GROWTH: i64 = 2 * CAUGHT_UP;
/// The lag must grow by this many offsets. Fewer can be transaction markers, which an application
/// never sees.
const MIN_RECORDS: i64 = 10;

/// How one consumer's lag developed in one partition, or in all its partitions together.
struct LagTrend {
    is_committed: bool,
    /// The change in lag from the first sample to the last.
    change: i64,
    /// The samples from the start of the growth to its peak, if the lag keeps growing.
    growth: Option<Vec<Sample>>,
}

/// A consumer that falls behind.
pub(super) struct Lag {
    pub(super) incident: Incident,
    pub(super) partitions: Vec<Partition>,
    /// The number of records by which the lag grew.
    pub(super) gained: i64,
}

pub(super) fn detect(traffic: &Traffic<'_>, offsets: &Offsets<'_>) -> Vec<Lag> {
    let mut ends = Ends::new(offsets);
    let mut consumers: BTreeMap<(Consumer<'_>, usize), BTreeMap<Partition, LagTrend>> =
        BTreeMap::new();
    let attribution = traffic.history.fetch_attribution();
    for (group, partitions) in &offsets.committed {
        for (&partition, commits) in partitions {
            let samples = commits.iter().filter_map(|&at| {
                let fetcher = attribution.fetcher(offsets, group, partition, at.time)?;
                ends.sample(fetcher, partition, at)
            });
            let trend = LagTrend::of(samples.collect(), true);
            let key = (Consumer::Group(group.clone()), offsets.cluster(partition));
            consumers.entry(key).or_default().insert(partition, trend);
        }
    }
    let mut fetched: Vec<_> = offsets.fetched.iter().collect();
    fetched.sort_by_key(|(key, _)| **key);
    for (&(connection, partition), positions) in fetched {
        // Fetches that may belong to several groups are skipped; the lag of those groups is
        // measured from their commits.
        let consumer = attribution.consumers.get(&(connection, partition)).cloned();
        let Some((consumer, fetcher)) = consumer.zip(offsets.fetchers.get(&connection)) else {
            continue;
        };
        let samples = positions.iter().filter_map(|&at| ends.sample(fetcher, partition, at));
        let trend = LagTrend::of(samples.collect(), false);
        let partitions = consumers.entry((consumer, offsets.cluster(partition))).or_default();
        if partitions.get(&partition).is_none_or(|known| {
            known.growth.is_none() && (trend.growth.is_some() || known.change == 0)
        }) {
            partitions.insert(partition, trend);
        }
    }
    let incidents = consumers.into_iter().filter_map(|((consumer, cluster), partitions)| {
        let total =
            consumer.group().and_then(|id| total(&mut ends, offsets, attribution, cluster, id));
        let lagging = match total.filter(|(all, trend)| all.len() > 1 && trend.growth.is_some()) {
            Some(total) => vec![total],
            // Lag is not reported if its sum does not grow: a consumer may work through a backlog
            // one partition at a time, while the lag of the others rises.
            None if sum(partitions.values().map(|trend| trend.change)) <= 0 => return None,
            None => {
                partitions.into_iter().map(|(partition, trend)| (vec![partition], trend)).collect()
            }
        };
        lag(traffic, &mut ends, &consumer, &lagging)
    });
    incidents.collect()
}

/// The trend of a group's total lag, and the partitions that the total covers: those of committed
/// topics that are fetched by members which commit.
fn total(
    ends: &mut Ends<'_, '_>,
    offsets: &Offsets<'_>,
    attribution: &FetchAttribution<'_>,
    cluster: usize,
    group: &str,
) -> Option<(Vec<Partition>, LagTrend)> {
    let coordination = offsets.groups.get(group);
    let clients = &coordination.filter(|group| !group.has_truncated_commits)?.clients;
    let commits = &offsets.commits_in_cluster(group, cluster);
    let topics: BTreeSet<usize> = commits.keys().map(|partition| partition.topic).collect();
    let mut partitions = attribution.fetches.get(group)?.clone();
    partitions.retain(|&partition, starts| {
        starts.retain(|&(_, connection)| {
            let key = (connection, partition);
            let fetcher = offsets.fetchers.get(&connection);
            let group_client = fetcher.and_then(|fetcher| clients.get(&fetcher.client));
            group_client.is_some_and(|group_client| group_client.has_commits)
                && attribution.consumers.contains_key(&key)
                && offsets.fetched.contains_key(&key)
        });
        topics.contains(&partition.topic) && !starts.is_empty()
    });
    let trend = LagTrend::of(ends.totals(commits, &partitions), true);
    Some((partitions.into_keys().collect(), trend))
}

impl LagTrend {
    fn of(mut samples: Vec<Sample>, is_committed: bool) -> LagTrend {
        // Samples before the last backward seek are dropped, because a seek raises the lag without
        // the consumer being slow.
        let mut pairs = samples.iter().zip(samples.iter().skip(1));
        let seek = pairs.rposition(|(before, after)| after.at.offset < before.at.offset);
        samples.drain(..seek.map_or(0, |at| at + 1));
        let still = samples.chunk_by(|a, b| a.at.offset == b.at.offset).next_back();
        samples.truncate(samples.len() - still.map_or(0, |still| still.len() - 1));
        let ends = samples.first().zip(samples.last());
        LagTrend {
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
    let (top, peak) = behind.iter().enumerate().max_by_key(|(_, sample)| sample.lag)?;
    let rising = behind.get(..=top)?;
    let first = behind.first()?;
    let last = behind.last()?;
    let (early, rest) = rising.split_at_checked(rising.len() / 3)?;
    let (middle, late) = rest.split_at_checked(rest.len() / 2)?;
    let is_steady = lowest(early)? < lowest(middle)? && lowest(middle)? < lowest(late)?;
    // The log may have been idle long after the first sample, so the growth is timed from shortly
    // before the second sample's record was written.
    let second = rising.get(1)?;
    let start =
        first.at.time.max(second.at.time.saturating_sub(second.delay).saturating_sub(MIN_DELAY));
    let period = peak.at.time.saturating_sub(start);
    let gained = peak.lag - first.lag;
    let produced = gained as f64 + peak.at.offset.saturating_sub(first.at.offset) as f64;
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

fn lag(
    traffic: &Traffic<'_>,
    ends: &mut Ends<'_, '_>,
    consumer: &Consumer<'_>,
    series: &[(Vec<Partition>, LagTrend)],
) -> Option<Lag> {
    let mut evidence = Vec::new();
    let mut exchanges = Vec::new();
    let mut lagging = Vec::new();
    let offsets = traffic.history.offsets();
    let mut affected = Vec::<Partition>::new();
    let mut worst: Option<(i64, Evidence)> = None;
    for (partitions, trend) in series {
        let Some(samples) = &trend.growth else {
            continue;
        };
        for sample in samples {
            let (shown_lag, piece) = cite(traffic, ends, consumer, partitions, trend, sample)?;
            if worst.as_ref().is_none_or(|&(lag, _)| lag <= shown_lag) {
                worst = Some((shown_lag, piece.clone()));
            }
            evidence.push(piece);
        }
        let first = *samples.first()?;
        let peak = *samples.last()?;

        exchanges.extend(traffic.index.exchange(peak.at.n as usize));
        lagging.push((first, peak));
        affected.extend(partitions);
    }
    // One exchange can state the positions of many partitions.
    evidence.sort_by_key(|piece| piece.n);
    evidence.dedup_by_key(|piece| piece.n);
    let start = lagging.iter().map(|(first, _)| first.at.time).min()?;
    let end = lagging.iter().map(|(_, peak)| peak.at.time).max()?;
    let delay = lagging.iter().map(|(_, peak)| peak.delay).max()?;
    let from = sum(lagging.iter().map(|(first, _)| first.lag));
    let to = sum(lagging.iter().map(|(_, peak)| peak.lag));
    let mut consumed = 0.0;
    let mut produced = 0.0;
    for (first, peak) in &lagging {
        let seconds = peak.at.time.saturating_sub(first.at.time) as f64 / SECOND as f64;
        let read = peak.at.offset.saturating_sub(first.at.offset) as f64;
        consumed += read / seconds;
        produced += (read + (peak.lag - first.lag) as f64) / seconds;
    }
    // A single commit that the capture missed could explain a growth of up to one commit interval's
    // records.
    let is_marginal = to.saturating_sub(from) as f64 <= produced * (MIN_DELAY / SECOND) as f64;
    // A total over several partitions is wrong if the capture missed a rebalance that moved one of
    // them to another member.
    let is_total = affected.len() > lagging.len();
    let other_commits = (is_marginal || is_total).then_some(Absence {
        period: Period::new(start, end),
        client: None,
        server: None,
    });
    let consumed = consumed.round() as i64;
    let produced = produced.round() as i64;
    let mut scope = traffic.scope_without_topics(&exchanges);
    let topics = affected.iter().map(|&partition| offsets.reader.topic(partition));
    scope.topics = topics.map(str::to_owned).collect();
    scope.groups.extend(consumer.group().map(str::to_owned));
    let period = end.saturating_sub(start);
    let incident = Incident {
        summary: format!(
            "fell at least {} behind on {}: it reads {consumed} of the {produced} records written \
             per second, so its lag grew from {from} to {to} in {}",
            duration(delay),
            list(affected.iter().map(|&partition| offsets.reader.label(partition))),
            duration(period),
        ),
        advice: advice(traffic, consumer, &affected).to_owned(),
        scope,
        figures: vec![
            ("partitions", affected.len() as i64),
            ("initial_lag", from),
            ("peak_lag", to),
            ("duration_ms", period / MILLISECOND),
            ("delay_ms", delay / MILLISECOND),
            ("produced_per_second", produced),
            ("consumed_per_second", consumed),
        ],
        absences: other_commits.into_iter().collect(),
        ..Incident::new(IncidentKind::ConsumerLag, consumer.to_string(), evidence).naming(worst?.1)
    };
    Some(Lag { incident, partitions: affected, gained: to.saturating_sub(from) })
}

/// The lag of a sample's partition, and evidence that points at the fetched or committed offset.
/// For a total over several partitions, the evidence shows the committed partition with the most
/// lag.
fn cite(
    traffic: &Traffic<'_>,
    ends: &mut Ends<'_, '_>,
    consumer: &Consumer<'_>,
    partitions: &[Partition],
    trend: &LagTrend,
    sample: &Sample,
) -> Option<(i64, Evidence)> {
    let offsets = traffic.history.offsets();
    let attribution = traffic.history.fetch_attribution();
    let (field, verb) = if trend.is_committed {
        (FieldRef::request(&["CommittedOffset"]), "committed")
    } else {
        (FieldRef::request(&["FetchOffset"]), "fetches from")
    };
    let part = |&partition: &Partition| {
        let group = consumer.group()?;
        let commit = latest(offsets.commits(group, partition), sample.at.time)
            .filter(|commit| commit.n == sample.at.n)?;
        let fetcher = attribution.fetcher(offsets, group, partition, commit.time)?;
        Some((partition, ends.sample(fetcher, partition, commit)?))
    };
    let (shown, lag) = match partitions {
        &[only] => (Some((only, *sample)), format!("lag {}", sample.lag)),
        _ => (
            partitions
                .iter()
                .filter_map(part)
                .max_by_key(|(_, partition_sample)| partition_sample.lag),
            format!("lag {} on {} partitions", sample.lag, partitions.len()),
        ),
    };
    let Some((partition, partition_sample)) = shown else {
        return Some((0, traffic.cite(sample.at.n, field, lag)?));
    };
    let label = offsets.reader.label(partition);
    let offset = partition_sample.at.offset;
    let detail = format!(
        "{label}: {verb} {offset}, log end {}; {lag}",
        offset.saturating_add(partition_sample.lag)
    );
    let field = field.in_partition(offsets.reader.topic(partition), partition.index);
    Some((partition_sample.lag, traffic.cite(sample.at.n, field, detail)?))
}

/// More consumers help only if a client that is behind reads several partitions.
fn advice(
    traffic: &Traffic<'_>,
    consumer: &Consumer<'_>,
    partitions: &[Partition],
) -> &'static str {
    let offsets = traffic.history.offsets();
    let attribution = traffic.history.fetch_attribution();
    let Some(group) = consumer.group() else {
        return "process records faster, or divide the partitions among more consumers";
    };
    let client_of = |at| Some(attribution.fetcher(offsets, group, at, i64::MAX)?.client);
    let behind: BTreeSet<_> = partitions.iter().filter_map(|&at| client_of(at)).collect();
    let all = attribution.fetches.get(group).into_iter().flat_map(Starts::keys);
    let theirs = all.filter(|&&at| client_of(at).is_some_and(|client| behind.contains(&client)));
    if theirs.count() > behind.len() {
        "add consumers to the group, up to one per partition, or process records faster"
    } else {
        "process records faster; more consumers help only if these read further partitions on \
         brokers that were not captured, or after adding partitions, which remaps keys"
    }
}
