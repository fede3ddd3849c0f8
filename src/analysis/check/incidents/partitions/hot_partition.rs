//! `hot-partition`: consumers fall behind because one partition gets most of a topic's records.
//!
//! Skew that the consumers keep up with does no harm, and is not reported.

use std::collections::{BTreeMap, BTreeSet};

use super::{consumer_lag::Lag, evidence::quoted_key};
use crate::analysis::check::{
    evidence::{Evidence, FieldRef},
    incidents::{
        figure::Figure,
        incident::Incident,
        kind::{Impact, IncidentKind},
        traffic::Traffic,
    },
};
use crate::analysis::history::offsets::{Offsets, Position, partition_of, visit_records};
use crate::protocol::event::{Text, counted};
use crate::source::session::Partition;

/// A partition in which most records have one key is hot if it grows this many times as fast as the
/// mean of the topic's other partitions.
const MIN_RATIO_WITH_KEY: f64 = 3.0;
/// Without a dominant key, a hot partition must grow this many times as fast as the mean of the
/// others. The sticky partitioner causes smaller skews, since it fills one partition at a time.
const MIN_RATIO: f64 = 10.0;
/// The most Fetch responses that are decoded to find a partition's dominant key.
const MAX_SAMPLES: usize = 32;

/// A partition that grows much faster than the others of its topic.
struct Skew {
    partition: Partition,
    /// The number of records appended to the hot partition.
    n_records: i64,
    /// The estimated number of records appended to the topic's other partitions.
    n_other_records: i64,
    n_others: usize,
    key: Option<DominantKey>,
}

/// The key of most records in a sample of a partition.
struct DominantKey {
    quoted: String,
    percent: usize,
    /// The last sampled record with the dominant key.
    example: Evidence,
}

pub(super) fn detect(traffic: &Traffic<'_>, offsets: &Offsets<'_>, lags: &[Lag]) -> Vec<Incident> {
    let lagging: BTreeSet<_> =
        lags.iter().flat_map(|lag| &lag.partitions).map(|partition| partition.topic).collect();
    if lagging.is_empty() {
        return Vec::new();
    }
    let partitions =
        traffic.history.fetch_attribution().progress.iter().filter_map(
            |((_, partition), progress)| Some((*partition, progress.fetch_runs.last()?)),
        );
    let waiting: BTreeSet<_> = partitions
        .filter(|(_, fetch_run)| fetch_run.position.offset == fetch_run.end)
        .map(|(partition, _)| partition)
        .collect();
    let growth: Vec<_> = offsets.growth().into_iter().collect();
    let topics = growth
        .chunk_by(|a, b| a.0.topic == b.0.topic)
        .filter(|logs| logs.iter().any(|(at, _)| lagging.contains(&at.topic)));
    let skews: BTreeMap<_, _> = topics
        .filter_map(|logs| skew(traffic, offsets, logs, &waiting))
        .map(|skew| (skew.partition, skew))
        .collect();
    let incidents = lags.iter().filter_map(|lag| {
        let mut skews = lag.partitions.iter().filter_map(|at| skews.get(at));
        // Lag on several partitions is blamed on the hot one only if the lag grew by more records
        // than all other partitions received.
        let skew =
            skews.find(|skew| lag.partitions.len() == 1 || lag.gained > skew.n_other_records)?;
        Some(incident(offsets, skew, &lag.incident))
    });
    incidents.collect()
}

/// Finds the hot partition among the `logs` of one topic. `waiting` are the partitions whose
/// consumer has caught up, so that its fetches show all their growth.
fn skew(
    traffic: &Traffic<'_>,
    offsets: &Offsets<'_>,
    logs: &[(Partition, (Position, Position))],
    waiting: &BTreeSet<Partition>,
) -> Option<Skew> {
    let added = |at: Partition, (low, high): (Position, Position)| {
        offsets.log_at(at, low.time, false).count(low.offset..high.offset).most
    };
    let span = |(low, high): (Position, Position)| high.time.saturating_sub(low.time) as f64;
    let &(partition, hot) = logs.iter().max_by_key(|(at, ends)| added(*at, *ends))?;
    let n_records = added(partition, hot);
    let others = logs.iter().filter(|(at, _)| *at != partition);
    let others: Vec<_> = others
        .filter_map(|&(at, ends)| {
            if waiting.contains(&at) {
                return Some(added(at, ends) as f64);
            }
            // A lagging consumer fetches rarely and shows only part of a partition's growth, which
            // is extrapolated to the period of the hot partition.
            (span(ends) > 0.0).then(|| added(at, ends) as f64 * (span(hot) / span(ends)).max(1.0))
        })
        .collect();
    let sum: f64 = others.iter().sum();
    let is_above = |ratio| n_records as f64 * others.len() as f64 > ratio * sum;
    if !is_above(MIN_RATIO_WITH_KEY) {
        return None;
    }
    let key = dominant_key(traffic, offsets, partition);
    (key.is_some() || is_above(MIN_RATIO)).then_some(Skew {
        partition,
        n_records,
        n_other_records: sum as i64,
        n_others: others.len(),
        key,
    })
}

fn dominant_key(
    traffic: &Traffic<'_>,
    offsets: &Offsets<'_>,
    partition: Partition,
) -> Option<DominantKey> {
    let brokers: BTreeSet<_> = offsets.fetchers.values().map(|fetcher| fetcher.broker).collect();
    let logs = brokers.into_iter().filter_map(|at| offsets.logs.get(&(at, partition)));
    let all: Vec<_> = logs.flat_map(|log| &log.watermarks).collect();
    let mut keys: BTreeMap<Option<Vec<u8>>, (usize, u32, u32)> = BTreeMap::new();
    let mut total = 0;
    for response in all.iter().step_by(all.len().div_ceil(MAX_SAMPLES).max(1)) {
        visit_records(traffic.session, traffic.index, response.n, |record| {
            if partition_of(&offsets.reader, record) == Some(partition) {
                let of_key = keys.entry(record.key.map(<[u8]>::to_vec)).or_default();
                *of_key = (of_key.0 + 1, response.n, record.ordinal);
                total += 1;
            }
        });
    }
    let (key, (count, n, ordinal)) = keys.into_iter().find(|(_, (count, ..))| count * 2 > total)?;
    let quoted = quoted_key(key.as_deref())?;
    let percent = count * 100 / total;
    let detail =
        offsets.label(partition) + format!(": key {quoted}, like {percent}% of the sample");
    let example = traffic.cite(n, FieldRef::response(&["key"]).in_record(ordinal), detail)?;
    Some(DominantKey { quoted, percent, example })
}

fn incident(offsets: &Offsets<'_>, skew: &Skew, lag: &Incident) -> Incident {
    let share = (skew.n_records as f64 * 100.0
        / (skew.n_records as f64 + skew.n_other_records as f64))
        .round() as i64;
    let mut summary = format!(
        "{} {} behind on partition {}, which got {share}% of the records in {}",
        lag.subject,
        if lag.impact == Impact::Waste { "fell" } else { "falls" },
        skew.partition.index,
        counted(skew.n_others + 1, "partition"),
    );
    let mut figures = vec![
        (Figure::Partition, skew.partition.index.into()),
        (Figure::Partitions, skew.n_others as i64 + 1),
        (Figure::Records, skew.n_records),
        (Figure::SharePercent, share),
    ];
    if let Some(DominantKey { quoted, percent, .. }) = &skew.key {
        summary += &format!("; {percent}% of those sampled have the key {quoted}");
        figures.push((Figure::KeyPercent, *percent as i64));
    }
    let subject = Text::named("topic", offsets.reader.topic(skew.partition));
    let incident = Incident {
        summary,
        primary: lag.primary,
        advice: "spread the records with a more varied key, or none, which gives up their order; \
                 more consumers or partitions do not help, since one consumer reads each partition"
            .to_owned(),
        scope: lag.scope.clone(),
        figures,
        end: lag.end,
        impact: lag.impact,
        share: lag.share,
        ..Incident::new(IncidentKind::HotPartition, subject, lag.evidence.clone())
    };
    match &skew.key {
        Some(key) => incident.naming(key.example.clone()),
        None => incident,
    }
}
