//! `consumer-lag`: the distance from a consumer's position to the end of the log keeps growing.
//!
//! Both fetch offsets and committed offsets are positions: a client that prefetches into a local
//! queue keeps fetching at the end of the log while its commits fall behind. Lag is measured only
//! when a position is stated, so the interval between commits does not count as lag. A position that
//! stands still is not lag either, but `unread-records`.

use std::collections::{BTreeMap, BTreeSet};

use super::backoffs::Backoffs;
use crate::analysis::check::{
    evidence::{Evidence, FieldRef},
    incidents::{
        groups::idle_consumers, incident::Incident, kind::IncidentKind, phrases::list_partitions,
        traffic::Traffic,
    },
};
use crate::analysis::history::{
    Absence,
    defaults::{AUTO_COMMIT_INTERVAL, CONSUMER_MAX_HEARTBEAT_INTERVAL, FETCH_MAX_WAIT},
    groups::{Group, GroupAnalysis},
    offsets::{Consumer, Ends, Offsets, Position, Sample, Starts, latest},
    periods::{Period, Periods},
};
use crate::protocol::event::{MILLISECOND, SECOND, counted, duration};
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

/// How one consumer's lag developed in one partition, or in all partitions of one member.
struct LagTrend {
    is_committed: bool,
    /// The change in lag from the first sample to the last.
    change: i64,
    /// The samples from the start of the growth to its peak, if the lag keeps growing.
    growth: Option<Vec<Sample>>,
    /// The partitions that `growth` describes, if the member's others are not behind.
    behind: Option<Vec<Partition>>,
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
    let groups: BTreeMap<_, _> = traffic
        .groups()
        .iter()
        .map(|group| ((group.cluster(&traffic.history.topology), &*group.id), group))
        .collect();
    let mut backoffs = Backoffs::new(&traffic.history);
    let incidents = consumers.into_iter().filter_map(|((consumer, cluster), mut partitions)| {
        let mut lagging = consumer
            .group()
            .and_then(|id| member_totals(traffic, &mut ends, cluster, id))
            .unwrap_or_default();
        lagging.retain(|(_, trend)| trend.growth.is_some());
        for partition in lagging.iter().flat_map(|(covered, _)| covered) {
            partitions.remove(partition);
        }
        // Lag is not reported if its sum does not grow: a consumer may work through a backlog one
        // partition at a time, while the lag of the others rises.
        if sum(partitions.values().map(|trend| trend.change)) > 0 {
            let growing = partitions.into_iter().filter(|(_, trend)| trend.growth.is_some());
            lagging.extend(growing.map(|(partition, trend)| (vec![partition], trend)));
        }
        if lagging.is_empty() {
            return None;
        }
        let group = consumer.group().and_then(|id| groups.get(&(cluster, id)).copied());
        let rebalances = group.and_then(ordinary_rebalances);
        lagging.retain(|(partitions, trend)| {
            let backoff = partitions.iter().map(|partition| backoffs.of(partition.topic)).max();
            !trend.is_intended(backoff.unwrap_or(0), rebalances.as_ref())
        });
        lag(traffic, &mut ends, &consumer, group, &lagging)
    });
    incidents.collect()
}

/// When a group was rebalancing, as in a deployment; `None` if it has a rebalance loop or a poll
/// timeout, of which lag is a symptom.
fn ordinary_rebalances(group: &Group) -> Option<Periods> {
    let analysis = GroupAnalysis::of(group);
    (analysis.loops.is_empty() && analysis.poll_timeouts.is_empty()).then(|| analysis.rebalancing())
}

/// The partitions and the trend of the total lag of each member that reads several partitions of
/// committed topics. Members commit at different moments, so no moment shows the lag of them all.
///
/// A member is known by the connection of its commits, since several can share a client id.
fn member_totals(
    traffic: &Traffic<'_>,
    ends: &mut Ends<'_, '_>,
    cluster: usize,
    group: &str,
) -> Option<Vec<(Vec<Partition>, LagTrend)>> {
    let offsets = traffic.history.offsets();
    let attribution = traffic.history.fetch_attribution();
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
    let exchange_of = |commit: &Position| traffic.index.exchange(commit.n as usize);
    let mut by_client: BTreeMap<_, BTreeSet<u32>> = BTreeMap::new();
    for exchange in commits.values().filter_map(|commits| exchange_of(commits.last()?)) {
        by_client.entry(traffic.client(&exchange)).or_default().insert(exchange.connection);
    }
    let owner = |partition: Partition| match commits.get(&partition) {
        Some(commits) => Some(exchange_of(commits.last()?)?.connection),
        None => {
            let client = attribution.fetcher(offsets, group, partition, i64::MAX)?.client;
            by_client.get(&client).filter(|members| members.len() == 1)?.first().copied()
        }
    };
    let mut members: BTreeMap<u32, Starts> = BTreeMap::new();
    for (partition, starts) in partitions {
        if let Some(connection) = owner(partition) {
            members.entry(connection).or_default().insert(partition, starts);
        }
    }
    members.retain(|_, owned| owned.len() > 1);
    let totals = members.into_iter().map(|(connection, owned)| {
        let times = owned
            .keys()
            .flat_map(|&partition| offsets.commits(group, partition))
            .copied()
            .filter(|commit| {
                exchange_of(commit).is_some_and(|exchange| exchange.connection == connection)
            })
            .collect();
        let mut trend = LagTrend::of(ends.totals(commits, &owned, times), true);
        let covered = owned.keys().copied().collect();
        if let Some(growth) = &mut trend.growth {
            // The total may grow because of one partition, and the finding is then about that alone.
            let times = Vec::from_iter(growth.iter().map(|sample| sample.at));
            let mut behind = owned.clone();
            behind.retain(|&partition, starts| {
                let commits = commits.get(&partition).copied().unwrap_or_default();
                let mut delays = times.iter().map(|&at| ends.delay(partition, commits, starts, at));
                delays.any(|delay| delay >= Some(MIN_DELAY))
            });
            if (1..owned.len()).contains(&behind.len()) {
                *growth = ends.totals(commits, &behind, times);
                trend.behind = Some(behind.into_keys().collect());
            }
        }
        (covered, trend)
    });
    Some(totals.collect())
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
            behind: None,
        }
    }

    /// Whether the records waited only for their `backoff`, or mostly for `rebalances`.
    fn is_intended(&self, backoff: i64, rebalances: Option<&Periods>) -> bool {
        let Some([first, .., peak]) = self.growth.as_deref() else {
            return false;
        };
        let period = Period::new(first.at.time, peak.at.time);
        let pauses = rebalances.into_iter().flat_map(|rebalances| rebalances.within(period));
        peak.delay.saturating_sub(backoff) < MIN_DELAY
            || sum(pauses.map(|pause| pause.intersection(period).length())) > period.length() / 2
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
    group: Option<&Group>,
    series: &[(Vec<Partition>, LagTrend)],
) -> Option<Lag> {
    let mut evidence = Vec::new();
    let mut exchanges = Vec::new();
    let mut lagging = Vec::new();
    let offsets = traffic.history.offsets();
    let mut affected = Vec::<Partition>::new();
    let mut worst: Option<(i64, Evidence)> = None;
    let mut consumed = 0.0;
    let mut produced = 0.0;
    for (partitions, trend) in series {
        let Some(samples) = &trend.growth else {
            continue;
        };
        let partitions = trend.behind.as_ref().unwrap_or(partitions);
        for sample in samples {
            let (shown_lag, piece) = cite(traffic, ends, consumer, partitions, trend, sample)?;
            if worst.as_ref().is_none_or(|&(lag, _)| lag <= shown_lag) {
                worst = Some((shown_lag, piece.clone()));
            }
            evidence.push(piece);
        }
        let first = *samples.first()?;
        let peak = *samples.last()?;
        // A consumer that has caught up may wait for records, which says nothing of its speed.
        let busy = samples
            .iter()
            .find(|sample| sample.delay > CAUGHT_UP && sample.at.time < peak.at.time)
            .unwrap_or(&first);
        let seconds = peak.at.time.saturating_sub(busy.at.time) as f64 / SECOND as f64;
        let read = peak.at.offset.saturating_sub(busy.at.offset) as f64;
        consumed += read / seconds;
        produced += (read + (peak.lag - busy.lag) as f64) / seconds;
        exchanges.extend(traffic.index.exchange(peak.at.n as usize));
        lagging.push((first, peak));
        affected.extend(partitions);
    }
    affected.sort_unstable();
    // One exchange can state the positions of many partitions.
    evidence.sort_by_key(|piece| piece.n);
    evidence.dedup_by_key(|piece| piece.n);
    let start = lagging.iter().map(|(first, _)| first.at.time).min()?;
    let end = lagging.iter().map(|(_, peak)| peak.at.time).max()?;
    let delay = lagging.iter().map(|(_, peak)| peak.delay).max()?;
    let from = sum(lagging.iter().map(|(first, _)| first.lag));
    let to = sum(lagging.iter().map(|(_, peak)| peak.lag));
    // A single commit that the capture missed could explain a growth of up to one commit interval's
    // records.
    let is_marginal = to.saturating_sub(from) as f64 <= produced * (MIN_DELAY / SECOND) as f64;
    // A total over several partitions is wrong if the capture missed a rebalance that moved one of
    // them to another member.
    let is_total = series.iter().any(|(partitions, _)| partitions.len() > 1);
    // Only a gap between the consumer and the brokers in the evidence can hide such a commit or
    // rebalance.
    let connections =
        evidence.iter().filter_map(|piece| traffic.index.connection(piece.connection?));
    let paths: BTreeSet<_> = connections.map(|info| (info.client.addr, info.server)).collect();
    let other_commits =
        paths.into_iter().filter(|_| is_marginal || is_total).map(|(client, server)| Absence {
            period: Period::new(start, end),
            client: Some(client),
            server: Some(server),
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
            "fell at least {} behind on {}: it reads {consumed} of the {} written there per \
             second, so its lag grew from {from} to {to} in {}",
            duration(delay),
            list_partitions(affected.iter().map(|&it| (offsets.reader.topic(it), it.index))),
            counted(produced, "record"),
            duration(period),
        ),
        advice: group
            .and_then(advice_for_idle_members)
            .unwrap_or_else(|| advice(traffic, consumer, &affected).to_owned()),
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
        absences: other_commits.collect(),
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
        &[only] if trend.behind.is_none() => (Some((only, *sample)), format!("lag {}", sample.lag)),
        _ => (
            partitions
                .iter()
                .filter_map(part)
                .max_by_key(|(_, partition_sample)| partition_sample.lag),
            format!("lag {} on {}", sample.lag, counted(partitions.len(), "partition")),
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

/// The advice for a group that has members with nothing to do, which more members would not help.
fn advice_for_idle_members(group: &Group) -> Option<String> {
    if let Some(remedy) = idle_consumers::remedy(group) {
        return Some(format!(
            "{remedy}, or process records faster; the group already has members without partitions"
        ));
    }
    // Without the assignments, an idle member shows only by not committing as the others do.
    let end = group.members.iter().map(|member| member.last).max()?;
    let (busy, idle): (Vec<_>, Vec<_>) = group
        .members
        .iter()
        .filter(|member| member.last_request.is_some() && member.left.is_none())
        .filter(|member| end.saturating_sub(member.last) <= CONSUMER_MAX_HEARTBEAT_INTERVAL)
        .partition(|member| member.has_committed());
    (!busy.is_empty() && !idle.is_empty()).then(|| {
        format!(
            "process records faster, and check how the assignor divides the partitions, since {} \
             committed nothing",
            counted(idle.len(), "member")
        )
    })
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
