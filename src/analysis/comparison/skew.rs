//! Counts the produced batches, and finds the topics whose busiest partition has another share.

use std::collections::{BTreeMap, BTreeSet};

use foldhash::HashMap;

use super::{
    change::{Change, Stage, What, When},
    generated_ids::ClientNames,
    profile::Profile,
    variation::{
        Counts, MIN_EVENTS, MIN_SHARE, N_SLICES, changed_rate, changed_ratio, slice_of, sums,
    },
};
use crate::analysis::history::offsets::batches_of;
use crate::protocol::schema::{ApiKey, Direction};
use crate::source::session::{PartitionReader, PartitionRules};

/// A partition whose share moves by less makes no consumer fall behind.
const MIN_SHARE_CHANGE: f64 = 0.2;

/// What was produced to one topic.
#[derive(Default)]
pub(super) struct Topic<'a> {
    records: BTreeMap<i32, Counts>,
    exchanges: [Vec<u32>; 2],
    writers: BTreeSet<(&'a str, Option<std::net::IpAddr>)>,
    /// Whether the capture may lack many of its records.
    is_hidden: bool,
}

/// Reads the Produce requests of both sides, and adds their batches to the usages.
pub(super) fn read_writes<'a>(profiles: &mut [Profile<'a>; 2]) -> HashMap<String, Topic<'a>> {
    let mut topics: HashMap<String, Topic<'a>> = HashMap::default();
    for when in When::BOTH {
        let Profile { side, usages, .. } = when.of_mut(profiles);
        let rules = PartitionRules { counts_records: true, ..PartitionRules::default() };
        let mut reader = PartitionReader::new(side.session, rules);
        for usage in usages.iter_mut().filter(|usage| usage.api == ApiKey::PRODUCE) {
            for exchange in usage.exchanges.iter().filter_map(|&n| side.index.exchange(n as usize))
            {
                let idx = slice_of(side.end_of(&exchange), side.period);
                let Some(slice) = usage.slices.get_mut(idx) else { continue };
                reader.read(&exchange, Direction::Request);
                for row in &reader.body.rows {
                    slice.batches += batches_of(&reader, row, false).count() as u64;
                    let Some(name) = reader.topic_name(row.partition) else { continue };
                    let name = side.index.inferred_name(name).unwrap_or(name);
                    let topic = topics.entry(name.to_owned()).or_default();
                    let counts = when.of_mut(topic.records.entry(row.partition.index).or_default());
                    counts.get_mut(idx).into_iter().for_each(|count| *count += row.n_records);
                    let numbers = when.of_mut(&mut topic.exchanges);
                    if numbers.last() != Some(&exchange.n) {
                        numbers.push(exchange.n);
                    }
                    topic.writers.insert((usage.client_id, usage.host));
                    topic.is_hidden |= usage.hidden.produced.is_partial();
                }
            }
        }
    }
    topics
}

/// The topic with the most records first.
pub(super) fn changes(
    topics: HashMap<String, Topic<'_>>,
    names: &ClientNames<'_>,
    seconds: [f64; 2],
) -> Vec<Change> {
    let n_records = |topic: &Topic<'_>| topic.records.values().flat_map(sums).sum::<u64>();
    let mut topics = Vec::from_iter(topics.into_iter().map(|it| (n_records(&it.1), it)));
    let n_all: u64 = topics.iter().map(|(n_own, _)| n_own).sum();
    topics.retain(|&(n_own, _)| n_own as f64 >= MIN_SHARE * n_all as f64);
    topics.sort_by(|(n, (name, _)), (m, (other, _))| (m, name).cmp(&(n, other)));
    let changes = topics.into_iter().filter_map(|(_, (name, topic))| {
        let (partition, shares) = topic.skew(seconds)?;
        let clients = BTreeSet::from_iter(topic.writers.iter().map(|&(id, _)| names.of(id)));
        let hosts = BTreeSet::from_iter(topic.writers.iter().filter_map(|&(_, host)| host));
        Some(Change {
            clients: clients.into_iter().map(str::to_owned).collect(),
            hosts: hosts.into_iter().collect(),
            exchanges: topic.exchanges,
            ..Change::new(Stage::Rates, What::Skew { topic: name, partition, shares })
        })
    });
    changes.collect()
}

impl Topic<'_> {
    /// The busiest partition of one side and its shares, if no partition has nearly such a share on the
    /// other. Its own rate must have changed too, or else the capture only sees other partitions now.
    fn skew(&self, seconds: [f64; 2]) -> Option<(i32, [f64; 2])> {
        if self.is_hidden || self.exchanges.iter().any(|it| (it.len() as u64) < MIN_EVENTS) {
            return None;
        }
        let all: Counts = When::BOTH.map(|side| {
            std::array::from_fn::<_, N_SLICES, _>(|idx| {
                self.records.values().filter_map(|counts| side.of(counts).get(idx)).sum()
            })
        });
        let [before, after] = When::BOTH.map(|side| {
            let n_own = |counts: &Counts| side.pick(sums(counts));
            let (&index, counts) = self.records.iter().max_by_key(|(_, counts)| n_own(counts))?;
            Some((index, counts, n_own(counts) as f64 / side.pick(sums(&all)) as f64))
        });
        let busiest = [before?, after?];
        let [was, is] = busiest.map(|(.., share)| share);
        let higher = When::higher([was, is]);
        let (index, counts, _) = higher.pick(busiest);
        let has_own_rate_changed = When::higher(changed_rate(counts, seconds)?) == higher;
        let shares = changed_ratio(counts, &all)?;
        (has_own_rate_changed && (is - was).abs() >= MIN_SHARE_CHANGE).then_some((index, shares))
    }
}
