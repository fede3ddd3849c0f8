//! `consumer-lag`: the distance from a consumer's position to the end of the log keeps growing.
//!
//! Both fetch offsets and committed offsets are positions: a client that prefetches into a local
//! queue keeps fetching at the end of the log while its commits fall behind. Lag is measured only
//! when a position is stated, so the interval between commits does not count as lag. A position that
//! stands still is not lag either, but `unread-records`. Lag that no longer grows is a note.

use std::collections::{BTreeMap, BTreeSet};

use super::{
    backoffs::Backoffs,
    lag_rates::Flow,
    lag_trend::{CAUGHT_UP, LagTrend, MIN_DELAY, Phase, sum},
};
use crate::analysis::check::{
    evidence::{Evidence, FieldRef},
    incidents::{
        figure::Figure, groups::idle_consumers, incident::Incident, kind::IncidentKind,
        phrases::list_partitions, traffic::Traffic,
    },
};
use crate::analysis::history::{
    Absence,
    defaults::CONSUMER_MAX_HEARTBEAT_INTERVAL,
    groups::{Group, GroupAnalysis},
    offsets::{Consumer, Ends, Offsets, Position, Sample, Starts, latest},
    periods::{Period, Periods},
};
use crate::protocol::event::{MILLISECOND, SECOND, counted, duration};
use crate::source::session::{Partition, StallCause};

/// A consumer that falls behind.
pub(super) struct Lag {
    pub(super) incident: Incident,
    pub(super) partitions: Vec<Partition>,
    /// The number of records by which the lag grew.
    pub(super) gained: i64,
}

pub(super) fn detect(traffic: &Traffic<'_>, offsets: &Offsets<'_>) -> Vec<Lag> {
    let mut ends = Ends::new(offsets);
    let mut lags = find(traffic, offsets, &mut ends, Phase::Past);
    lags.extend(find(traffic, offsets, &mut ends, Phase::Current));
    lags.into_values().collect()
}

/// The lag of each consumer in each cluster.
fn find<'t>(
    traffic: &Traffic<'t>,
    offsets: &Offsets<'_>,
    ends: &mut Ends<'_, '_>,
    phase: Phase,
) -> BTreeMap<(Consumer<'t>, usize), Lag> {
    let mut consumers: BTreeMap<(Consumer<'_>, usize), BTreeMap<Partition, LagTrend>> =
        BTreeMap::new();
    let attribution = traffic.history.fetch_attribution();
    for (group, partitions) in &offsets.committed {
        for (&partition, commits) in partitions {
            let samples = commits.iter().filter_map(|&at| {
                let fetcher = attribution.fetcher(offsets, group, partition, at.time)?;
                ends.sample(fetcher, partition, at)
            });
            let trend = LagTrend::of(samples.collect(), true, phase);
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
        let trend = LagTrend::of(samples.collect(), false, phase);
        let partitions = consumers.entry((consumer, offsets.cluster(partition))).or_default();
        if partitions.get(&partition).is_none_or(|known| {
            known.growth.is_none() && (trend.growth.is_some() || known.change_until(i64::MAX) == 0)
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
            .and_then(|id| member_totals(traffic, ends, cluster, id, phase))
            .unwrap_or_default();
        lagging.retain(|(_, trend)| trend.growth.is_some());
        for partition in lagging.iter().flat_map(|(covered, _)| covered) {
            partitions.remove(partition);
        }
        // Lag is not reported if its sum does not grow: a consumer may work through a backlog one
        // partition at a time, while the lag of the others rises.
        let peaks = partitions.values().filter_map(LagTrend::peak).filter(|_| phase == Phase::Past);
        let until = peaks.map(|peak| peak.at.time).max().unwrap_or(i64::MAX);
        if sum(partitions.values().map(|trend| trend.change_until(until))) > 0 {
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
        // Lag may grow by markers and aborted records alone.
        lagging.retain(|series @ (_, trend)| {
            let Some(&[first, .., peak]) = trend.growth.as_deref() else { return false };
            let flow = Flow::between(&traffic.history, ends, &consumer, series, [first, peak]);
            flow.written.most > flow.read.most
        });
        let mut lag = lag(traffic, ends, &consumer, group, &lagging)?;
        if phase == Phase::Past {
            lag.incident = with_end(lag.incident, &lagging);
        }
        Some(((consumer, cluster), lag))
    });
    incidents.collect()
}

/// Makes lag that no longer grows a note, and says how it ended.
fn with_end(mut incident: Incident, series: &[(Vec<Partition>, LagTrend)]) -> Incident {
    let trends = series.iter().map(|(_, trend)| trend);
    let recoveries: Option<Vec<i64>> = trends.clone().map(LagTrend::recovery).collect();
    let peak = incident.period().map_or(0, |period| period.end);
    incident.end = recoveries.and_then(|times| times.into_iter().max());
    incident.summary += &match incident.end {
        Some(end) => {
            format!("; it had caught up {} later", duration(end.saturating_sub(peak).max(0)))
        }
        None => format!("; its last captured lag is {}", sum(trends.map(LagTrend::last_lag))),
    };
    Incident { share: 1.0, ..incident.note_if(true) }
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
    phase: Phase,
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
        let mut trend = LagTrend::of(ends.totals(commits, &owned, times), true, phase);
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
                trend.behind = Some(behind.keys().copied().collect());
                trend.summed = Some(behind);
            } else {
                trend.summed = Some(owned);
            }
        }
        (covered, trend)
    });
    Some(totals.collect())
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
    let mut is_exact = true;
    let mut has_other_offsets = false;
    for one @ (partitions, trend) in series {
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
        let flow = Flow::between(&traffic.history, ends, consumer, one, [*busy, peak]);
        consumed += flow.read.most as f64 / seconds;
        produced += flow.written.most as f64 / seconds;
        is_exact &= flow.written.is_exact();
        has_other_offsets |= flow.has_other_offsets;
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
    let (unit, seconds) = if produced < 1.0 { ("minute", 60.0) } else { ("second", 1.0) };
    let [n_read, n_written] = [consumed, produced].map(|rate: f64| (rate * seconds).round() as i64);
    let consumed = consumed.round() as i64;
    let produced = produced.round() as i64;
    let mut scope = traffic.scope_without_topics(&exchanges);
    let topics = affected.iter().map(|&partition| offsets.reader.topic(partition));
    scope.topics = topics.map(str::to_owned).collect();
    scope.groups.extend(consumer.group().map(str::to_owned));
    let period = end.saturating_sub(start);
    let article = if is_exact { "the" } else { "up to" };
    let growth = if has_other_offsets {
        format!(". Its lag grew from {from} to {to} offsets, which include markers or gaps,")
    } else {
        format!(", so its lag grew from {from} to {to}")
    };
    let incident = Incident {
        summary: format!(
            "fell at least {} behind on {}: it reads {n_read} of {article} {} written there per \
             {unit}{growth} in {}",
            duration(delay),
            list_partitions(affected.iter().map(|&it| (offsets.reader.topic(it), it.index))),
            counted(n_written, "record"),
            duration(period),
        ),
        advice: advice_for_slow_transfers(traffic, consumer, &affected, Period::new(start, end))
            .or_else(|| group.and_then(advice_for_idle_members))
            .unwrap_or_else(|| advice(traffic, consumer, &affected).to_owned()),
        scope,
        figures: vec![
            (Figure::Partitions, affected.len() as i64),
            (Figure::InitialLag, from),
            (Figure::PeakLag, to),
            (Figure::DurationMs, period / MILLISECOND),
            (Figure::DelayMs, delay / MILLISECOND),
            (Figure::ProducedPerSecond, produced),
            (Figure::ConsumedPerSecond, consumed),
        ],
        absences: other_commits.collect(),
        ..Incident::new(IncidentKind::ConsumerLag, consumer.text(), evidence).naming(worst?.1)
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
    let label = offsets.label(partition);
    let offset = partition_sample.at.offset;
    let detail =
        label + format!(": {verb} {offset}, log end {}; {lag}", partition_sample.log_end());
    let field = field.in_partition(offsets.reader.topic(partition), partition.index);
    Some((partition_sample.lag, traffic.cite(sample.at.n, field, detail)?))
}

/// The advice for a consumer that spent most of `period` receiving responses, and kept reading them.
/// Faster processing would not help it.
fn advice_for_slow_transfers(
    traffic: &Traffic<'_>,
    consumer: &Consumer<'_>,
    partitions: &[Partition],
    period: Period,
) -> Option<String> {
    let attribution = traffic.history.fetch_attribution();
    let fetches = attribution.consumers.iter();
    let own = fetches
        .filter(|&((_, at), other)| other == consumer && partitions.binary_search(at).is_ok());
    let connections = BTreeSet::from_iter(own.map(|(&(connection, _), _)| connection));
    connections.into_iter().find_map(|n| {
        let connection = traffic.endings.connection(n)?;
        let responses = connection.exchanges().filter_map(|exchange| exchange.response);
        let transfers = responses.map(|it| Period::new(it.time, it.last_time).intersection(period));
        let percent = sum(transfers.map(|it| it.length().max(0))) / (period.length() / 100).max(1);
        let has_paused = connection.tcp.stalls.iter().any(|it| it.cause == StallCause::ZeroWindow);
        (percent > 50 && !has_paused).then(|| {
            let n = traffic.session.cited_connection(n);
            format!(
                "find what limits the transfer, such as the receive window or the path: connection \
                 {n} was receiving responses for {percent}% of that time"
            )
        })
    })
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
