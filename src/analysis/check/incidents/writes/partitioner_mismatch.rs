//! `partitioner-mismatch`: one or several producers put the same key in different partitions.

use std::collections::{BTreeMap, BTreeSet};

use foldhash::{HashMap, HashSet};

use crate::analysis::check::{
    evidence::FieldRef,
    incidents::{
        figure::Figure,
        incident::Incident,
        kind::IncidentKind,
        libraries::Library,
        partitions::evidence::quoted_key,
        phrases::list,
        requests::wording::clients,
        settings::Setting,
        traffic::{ClientKey, Traffic},
    },
};
use crate::analysis::history::{offsets::visit_records, periods::Period, topology::Topic};
use crate::protocol::event::Text;
use crate::protocol::schema::ApiKey;
use crate::source::session::Exchange;

/// Keys are compared in the first 100 Produce requests of each producer and topic.
const MAX_REQUESTS: usize = 100;
/// To bound the cost of decoding, keys are compared in at most 2 MiB of Produce requests and 20,000
/// records. Each request counts as at least one packet of 1,500 bytes.
const MAX_SAMPLE_BYTES: u64 = 2 << 20;
const MIN_REQUEST_BYTES: u32 = 1_500;
const MAX_SAMPLE_RECORDS: u64 = 20_000;

/// Producers must disagree on the partition of 3 keys, because an application may write one or two
/// marker keys to every partition on purpose.
const MIN_KEYS: usize = 3;

/// Where one producer sent one key.
#[derive(Clone, Copy)]
struct Placement {
    n: u32,
    /// The position of the record in its request.
    ordinal: u32,
    partition: i32,
}

/// How one producer used one key.
struct KeyUse {
    first: Placement,
    /// The first record that went to another partition.
    elsewhere: Option<Placement>,
    n_records: usize,
}

/// Two records with one key in different partitions, with their producers.
type Split<'a> = [(ClientKey<'a>, Placement); 2];

/// The keys that are in several partitions, and the number of keys that were compared.
type Splits<'k, 'a> = (BTreeMap<&'k Vec<u8>, Split<'a>>, usize);

/// The keys of one topic in the sample.
#[derive(Default)]
struct Keys<'a> {
    /// The uses of each key, sorted by producer. Most keys have only one.
    uses: HashMap<Vec<u8>, Vec<(ClientKey<'a>, KeyUse)>>,
    /// The producers that sent a key to several partitions, and so do not partition by key.
    unkeyed_producers: BTreeSet<ClientKey<'a>>,
}

/// Reports one incident per topic.
pub(super) fn detect(traffic: &Traffic<'_>) -> Vec<Incident> {
    let topology = &traffic.history.topology;
    let mut topics: BTreeMap<Topic, Keys<'_>> = BTreeMap::new();
    for exchange in sample(traffic) {
        let n = exchange.n;
        let client = traffic.client(&exchange);
        let cluster = topology.cluster_of(&exchange);
        visit_records(traffic.session, traffic.index, n, |record| {
            let provenance = record.provenance;
            if let Some((name, partition)) = provenance.topic.as_deref().zip(provenance.partition)
                && let Some(key) = record.key.filter(|_| quoted_key(record.key).is_some())
            {
                let keys = topics.entry(topology.topic(cluster, name, exchange.time()));
                keys.or_default().add(key, client, n, record.ordinal, partition);
            }
        });
    }
    topics.iter().filter_map(|(topic, keys)| incident(traffic, topic, keys)).collect()
}

/// Samples the first Produce requests, taking one request from each producer in turn. Topics with
/// several producers come first.
fn sample(traffic: &Traffic<'_>) -> Vec<Exchange> {
    let index = traffic.index;
    let mut by_connection: HashMap<_, Vec<u32>> = HashMap::default();
    for exchange in traffic.of_api(ApiKey::PRODUCE) {
        let numbers = by_connection.entry((exchange.connection, exchange.topics)).or_default();
        if numbers.len() < MAX_REQUESTS && index.errors(&exchange).is_empty() {
            numbers.push(exchange.n);
        }
    }
    let exchange = |n: &u32| index.exchange(*n as usize);
    let mut topics: HashMap<_, HashMap<ClientKey<'_>, Vec<u32>>> = HashMap::default();
    for numbers in by_connection.values() {
        let Some(first) = numbers.first().and_then(exchange) else {
            continue;
        };
        for topic in index.topics(&first) {
            let producers = topics.entry((topic, traffic.cluster(&first))).or_default();
            producers.entry(traffic.client(&first)).or_default().extend(numbers);
        }
    }
    let mut turns = BTreeSet::new();
    for producers in topics.into_values() {
        let is_alone = producers.len() == 1;
        for mut numbers in producers.into_values() {
            numbers.sort_unstable();
            turns.extend((0..MAX_REQUESTS).map(|turn| (is_alone, turn)).zip(numbers));
        }
    }
    let mut taken = HashSet::default();
    let mut bytes = 0;
    let mut records = 0;
    let numbers = turns.iter().filter(|(_, n)| taken.insert(*n));
    let within_limits = |exchange: &Exchange| {
        let size = exchange.request.map_or(0, |sent| sent.size);
        bytes += u64::from(size.max(MIN_REQUEST_BYTES));
        records += u64::from(exchange.records);
        bytes <= MAX_SAMPLE_BYTES && records <= MAX_SAMPLE_RECORDS
    };
    numbers.filter_map(|(_, n)| exchange(n)).take_while(within_limits).collect()
}

impl<'a> Keys<'a> {
    fn add(&mut self, key: &[u8], client: ClientKey<'a>, n: u32, ordinal: u32, partition: i32) {
        let placement = Placement { n, ordinal, partition };
        let unused = KeyUse { first: placement, elsewhere: None, n_records: 0 };
        let uses = self.uses.entry(key.to_vec()).or_insert_with(|| Vec::with_capacity(1));
        let idx = uses.partition_point(|(producer, _)| *producer < client);
        let (_, usage) = match uses.get_mut(idx) {
            Some(known) if known.0 == client => known,
            _ => uses.insert_mut(idx, (client, unused)),
        };
        usage.n_records += 1;
        if usage.first.partition != partition {
            usage.elsewhere.get_or_insert(placement);
            self.unkeyed_producers.insert(client);
        }
    }

    /// The shared keys that two producers sent to different partitions. The first of them always
    /// sends equal keys to the same partition.
    fn between_producers(&self) -> Option<Splits<'_, 'a>> {
        let shared = self.uses.iter().filter(|(_, producers)| producers.len() > 1);
        let split = shared.clone().filter_map(|(key, producers)| {
            let all = || producers.iter().map(|(client, usage)| (*client, usage.first));
            let keyed = all().find(|(client, _)| !self.unkeyed_producers.contains(client))?;
            let other = all().find(|(_, other)| other.partition != keyed.1.partition)?;
            Some((key, [keyed, other]))
        });
        let split: BTreeMap<_, _> = split.collect();
        (split.len() >= MIN_KEYS).then(|| (split, shared.count()))
    }

    /// The keys that one producer sent to several partitions, if that is true of at least half of
    /// those that it repeats. Round robin over two partitions splits that many.
    fn within_producer(&self, client: ClientKey<'a>) -> Option<Splits<'_, 'a>> {
        let own = self.uses.iter().filter_map(|(key, all)| {
            let idx = all.binary_search_by_key(&client, |(producer, _)| *producer).ok()?;
            all.get(idx).map(|(_, usage)| (key, usage))
        });
        let n_repeated = own.clone().filter(|(_, usage)| usage.n_records > 1).count();
        let split = own.filter_map(|(key, usage)| {
            Some((key, [(client, usage.first), (client, usage.elsewhere?)]))
        });
        let split: BTreeMap<_, _> = split.collect();
        (split.len() >= MIN_KEYS && 2 * split.len() >= n_repeated).then_some((split, n_repeated))
    }
}

fn incident(traffic: &Traffic<'_>, topic: &Topic, keys: &Keys<'_>) -> Option<Incident> {
    let (split, n_compared) = keys.between_producers().or_else(|| {
        keys.unkeyed_producers.iter().find_map(|&client| keys.within_producer(client))
    })?;
    if traffic.history.changes().has_grown(topic) {
        return None;
    }
    let placements = split.values().flatten();
    let affected: Vec<Exchange> = placements
        .filter_map(|(_, placement)| traffic.index.exchange(placement.n as usize))
        .collect();
    let exchanges = || affected.iter();
    let (key, [(first, here), (second, there)]) = split.first_key_value()?;
    let cite = |client: &ClientKey<'_>, placement: &Placement| {
        let detail =
            format!("key {} in partition {}, from ", quoted_key(Some(key))?, placement.partition);
        let detail = Text::from(detail) + client.text();
        traffic.cite(placement.n, FieldRef::request(&["key"]).in_record(placement.ordinal), detail)
    };
    // Only one key is cited, so that its two records are listed side by side.
    let evidence = vec![cite(first, here)?, cite(second, there)?];
    let subject = Text::named("topic", &topic.name);
    let mut incident = Incident::new(IncidentKind::PartitionerMismatch, subject, evidence);
    let period = exchanges().map(|exchange| Period::at(exchange.time())).reduce(Period::union)?;
    incident.periods = vec![period];
    incident.end = Some(period.end);
    let (compared, example, remedy) = if first == second {
        let example = format!("it sent to partitions {} and {}", here.partition, there.partition);
        ("it repeats", example, "if their order matters, use a partitioner that hashes keys")
    } else {
        let example = format!(
            "{first} sent to partition {} and {second} to {}",
            here.partition, there.partition
        );
        ("they share", example, "give all producers one partitioner")
    };
    incident.summary = format!(
        "{} put the same keys in different partitions, so the records of a key are not in order: \
         {} of the {n_compared} keys that {compared} in a sample, such as {}, which {example}",
        clients(exchanges().map(|exchange| traffic.client(exchange))),
        split.len(),
        quoted_key(Some(key))?,
    );
    let settings = exchanges().filter_map(|exchange| {
        let library = Some(traffic.library([exchange.connection]))
            .filter(|&library| library != Library::Java)?;
        let client = traffic.client(exchange);
        Some(format!("{} in {client}", library.name(Setting::JavaPartitioner)?))
    });
    let settings = match list(settings.collect::<BTreeSet<_>>()) {
        names if names.is_empty() => names,
        names => format!(", with {names}"),
    };
    incident.advice = format!(
        "{remedy}, such as Java's murmur2 hash{settings}; this moves their keys, so let consumers catch up first"
    );
    incident.scope = traffic.scope_without_topics(exchanges());
    incident.scope.topics.insert(topic.name.to_string());
    let mut n_records = 0;
    let mut n_affected = 0;
    for (key, producers) in &keys.uses {
        let n_with_key: usize = producers.iter().map(|(_, usage)| usage.n_records).sum();
        n_records += n_with_key;
        n_affected += if split.contains_key(key) { n_with_key } else { 0 };
    }
    incident.share = n_affected as f64 / n_records as f64;
    incident.figures =
        vec![(Figure::Keys, split.len() as i64), (Figure::SharedKeys, n_compared as i64)];
    Some(incident.naming_exchange(there.n))
}
