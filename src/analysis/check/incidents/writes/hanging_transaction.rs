//! `hanging-transaction`: the last stable offset is stuck while the high watermark advances.
//!
//! The offset must be stuck for the default `transaction.timeout.ms` of 60 s, unless the producer
//! is still active within its own timeout. If the producer has abandoned its transaction, 10 s are
//! enough: it sent nothing and awaited nothing for that long, and did not end the transaction itself.
//! After 10 s it is a note if that blocked no captured consumer and has ended since, or if a
//! transaction that began before the capture blocks one.

use std::{
    cell::OnceCell,
    collections::{BTreeMap, BTreeSet},
};

use foldhash::HashMap;

use crate::analysis::check::{
    Who,
    evidence::{Evidence, FieldRef},
    incidents::{
        figure::Figure,
        incident::{Incident, retain_worst},
        kind::IncidentKind,
        phrases::list,
        settings::Setting,
        traffic::Traffic,
    },
};
use crate::analysis::history::{
    ClientActivity,
    defaults::{TRANSACTION_CLEANUP_INTERVAL, TRANSACTION_TIMEOUT},
    fields::Fields,
    offsets::{ClientKey, Log, Offsets, Replica, Watermarks},
    periods::Period,
    transactions::{Outcome, Transaction, Transactional},
};
use crate::protocol::event::{MILLISECOND, Severity, Text, duration};
use crate::source::session::Exchange;

/// How long a transaction that its producer has abandoned must block a partition: the interval at
/// which the coordinator looks for expired transactions.
const ABANDONED_TIMEOUT: i64 = TRANSACTION_CLEANUP_INTERVAL;
/// A connected producer has abandoned its transaction when it is silent for 5 times as long as its
/// longest committed transaction took.
const UNUSUAL_FACTOR: i64 = 5;

/// `kafka-transactions.sh abort` writes a marker to one partition and bypasses the coordinator
/// (KIP-664), so the advice warns of it.
const ABORT_CAUTION: &str = "abort a single partition only if find-hanging lists it, since a live \
    transaction would lose those records and commit the rest";

/// A period in which the last stable offset of a partition did not move.
struct Stall<'r> {
    replica: Replica,
    watermarks: &'r [Watermarks],
    first: Watermarks,
    last: Watermarks,
    is_resolved: bool,
    /// Whether the transaction was already open at the log's first Fetch response.
    is_from_before: bool,
    /// Whether it is too short or too little known for a warning.
    is_minor: bool,
    producer: BlockingProducer,
}

/// What the capture shows of the producer whose batch is at the last stable offset.
#[derive(Clone, Default)]
struct BlockingProducer {
    producer_id: Option<i64>,
    transactional_id: Option<String>,
    produce: Option<Exchange>,
    timeout_ms: Option<i64>,
    has_disconnected: bool,
}

pub(super) fn detect(traffic: &Traffic<'_>) -> Vec<Incident> {
    let offsets = traffic.history.offsets();
    let timelines = OnceCell::new();
    let mut producers = ProducerCache::default();
    let mut activities = HashMap::default();
    let mut by_subject: BTreeMap<_, Vec<Stall<'_>>> = BTreeMap::new();
    for (&replica, log) in &offsets.logs {
        for mut stall in stalls(traffic, &mut producers, replica, log) {
            let timeline = stall.producer.transactional_id.as_deref().and_then(|id| {
                let connection = stall.producer.produce?.connection;
                timelines
                    .get_or_init(|| timelines_by_connection(traffic))
                    .get(&(connection, id))
                    .copied()
            });
            let Some(severity) = judge(traffic, &mut stall, timeline, &mut activities) else {
                continue;
            };
            stall.is_minor = severity == Severity::Note;
            let subject = match (&stall.producer.transactional_id, stall.producer.producer_id) {
                (Some(id), _) => Text::named("transactional id", id),
                (None, Some(id)) => format!("producer {id}").into(),
                (None, None) => Text::named("topic", offsets.reader.topic(replica.1)),
            };
            let cluster = offsets.reader.instance(replica.1.topic).cluster;
            by_subject.entry((subject, cluster)).or_default().push(stall);
        }
    }
    let subjects = by_subject.into_iter();
    let incidents = subjects.filter_map(|((subject, _), mut stalls)| {
        let is_minor = retain_worst(&mut stalls, |stall| stall.is_minor);
        Some(incident(traffic, offsets, subject, stalls)?.note_if(is_minor))
    });
    incidents.collect()
}

/// The timeline that a transactional id stands for on each connection that names the id.
fn timelines_by_connection<'t>(
    traffic: &'t Traffic<'_>,
) -> HashMap<(u32, &'t str), &'t Transactional> {
    let mut timelines = HashMap::default();
    for timeline in &traffic.history.transactions().ids {
        for &connection in &timeline.connections {
            timelines.insert((connection, &*timeline.id), timeline);
        }
    }
    timelines
}

/// The periods in which a log's last stable offset stood still long enough to suspect a hanging
/// transaction.
fn stalls<'r>(
    traffic: &Traffic<'_>,
    producers: &mut ProducerCache,
    replica: Replica,
    log: &'r Log,
) -> Vec<Stall<'r>> {
    let is_same = |a: &Watermarks, b: &Watermarks| a.stable == b.stable && a.stable < a.high;
    let newest = log.watermarks.last().map(|watermarks| watermarks.stable);
    let stalls = log.watermarks.chunk_by(is_same).filter_map(|watermarks| {
        let first = *watermarks.first()?;
        let last = *watermarks.last()?;
        let is_resolved = newest > Some(last.stable);
        (last.high > first.high && last.time.saturating_sub(first.time) >= ABANDONED_TIMEOUT).then(
            || Stall {
                replica,
                watermarks,
                first,
                last,
                is_resolved,
                is_from_before: log.watermarks.first().is_some_and(|oldest| oldest.n == first.n),
                is_minor: false,
                producer: producers.find(traffic, replica, log, first).unwrap_or_default(),
            },
        )
    });
    stalls.collect()
}

/// Caches the producers of batches by exchange number, since one exchange can cover thousands of
/// blocked partitions.
#[derive(Default)]
struct ProducerCache {
    produced: HashMap<u32, Option<BlockingProducer>>,
    fetched: HashMap<u32, HashMap<(i64, i64), i64>>,
}

impl ProducerCache {
    /// Finds the batch at the last stable offset in the request that produced it, or else in the
    /// response that first reported it.
    fn find(
        &mut self,
        traffic: &Traffic<'_>,
        replica: Replica,
        log: &Log,
        first: Watermarks,
    ) -> Option<BlockingProducer> {
        if let Some(append) = log.appends.iter().find(|append| append.offset == first.stable) {
            let producer = self.produced.entry(append.n);
            return producer.or_insert_with(|| sender(traffic, append.n)).clone();
        }
        let ids =
            self.fetched.entry(first.n).or_insert_with(|| unstable_producers(traffic, first.n));
        let id = ids.get(&(replica.1.index.into(), first.stable));
        Some(BlockingProducer {
            producer_id: id.copied().filter(|&id| id >= 0),
            ..BlockingProducer::default()
        })
    }
}

/// The producer ids of the batches at the last stable offsets in the Fetch response of exchange `n`,
/// by partition index and offset.
fn unstable_producers(traffic: &Traffic<'_>, n: u32) -> HashMap<(i64, i64), i64> {
    let exchange = traffic.index.exchange(n as usize);
    let response = exchange.and_then(|exchange| traffic.response(&exchange));
    let topics = response.iter().flat_map(|response| response.rows("Responses"));
    let partitions = topics.flat_map(|topic| topic.rows("Partitions"));
    let ids = partitions.filter_map(|row| {
        let (index, stable) = row.int("PartitionIndex").zip(row.int("LastStableOffset"))?;
        let batch = batches(row).find(|batch| batch.int("base_offset") == Some(stable))?;
        Some(((index, stable), batch.int("producer_id")?))
    });
    ids.collect()
}

/// The sender of the Produce request of exchange `n`.
fn sender(traffic: &Traffic<'_>, n: u32) -> Option<BlockingProducer> {
    let produce = traffic.index.exchange(n as usize)?;
    let request = traffic.request(&produce)?;
    let partitions = request.rows("TopicData").flat_map(|topic| topic.rows("PartitionData"));
    let producer_id = partitions.flat_map(batches).find_map(|batch| batch.int("producer_id"));
    Some(BlockingProducer {
        producer_id: producer_id.filter(|&id| id >= 0),
        transactional_id: request.text("TransactionalId").map(str::to_owned),
        produce: Some(produce),
        ..BlockingProducer::default()
    })
}

fn batches(partition: &Fields) -> impl Iterator<Item = &Fields> {
    partition.inner("Records").into_iter().flat_map(|records| records.siblings("RecordBatch"))
}

/// How severe a stall is; `None` if its transaction is merely long. Also records its producer's timeout and
/// whether the producer disconnected. `activities` caches those of the producers by connection.
fn judge(
    traffic: &Traffic<'_>,
    stall: &mut Stall<'_>,
    timeline: Option<&Transactional>,
    activities: &mut HashMap<u32, ClientActivity>,
) -> Option<Severity> {
    let stuck = stall.duration();
    let is_blocking = stall.watermarks.iter().any(|it| blocked_fetch(traffic, it).is_some());
    let found = timeline.zip(stall.producer.produce).and_then(|(timeline, produce)| {
        let holds = |transaction: &&Transaction| {
            (transaction.first..=transaction.last).contains(&produce.n)
        };
        Some((timeline, timeline.transactions.iter().find(holds)?, produce))
    });
    let Some((timeline, transaction, produce)) = found else {
        if stuck >= TRANSACTION_TIMEOUT {
            return Some(Severity::Warning);
        }
        let is_unknown = stall.is_from_before && stall.producer.produce.is_none();
        return (is_unknown && is_blocking).then_some(Severity::Note);
    };
    stall.producer.timeout_ms = timeline.timeout_ms;
    let latest = traffic.index.exchange(transaction.last as usize).unwrap_or(produce);
    let silent = stall.last.time.saturating_sub(latest.time());
    let is_closed = |exchange: &Exchange| {
        let connection = traffic.index.connection(exchange.connection);
        connection.is_some_and(|connection| connection.is_closed_by_client())
    };
    stall.producer.has_disconnected =
        transaction.outcome == Outcome::Open && is_closed(&produce) && is_closed(&latest);
    let is_overdue = timeline.timeout_ms.is_some_and(|ms| stuck / MILLISECOND > ms);
    let others = timeline.transactions.iter().filter(|other| other.first != transaction.first);
    let committed = others.filter(|other| other.outcome == Outcome::Committed);
    let longest_committed = committed.filter_map(Transaction::duration).max();
    let is_unusual =
        |nanos| longest_committed.is_some_and(|longest| nanos / UNUSUAL_FACTOR >= longest);
    let has_given_up = stall.producer.has_disconnected || is_unusual(silent);
    let is_left_open =
        transaction.outcome == Outcome::Open && has_given_up && silent >= ABANDONED_TIMEOUT;
    let is_taken_over = matches!(transaction.outcome, Outcome::Fenced | Outcome::Replaced);
    // A long transaction is legitimate while its producer stays active and within the timeout that it
    // declared.
    let is_expired = is_taken_over || is_overdue || silent >= TRANSACTION_TIMEOUT;
    if stuck >= TRANSACTION_TIMEOUT && (is_expired || is_left_open) {
        return Some(Severity::Warning);
    }
    let history = &traffic.history;
    let mut is_idle = || {
        let host = traffic.endings.connection(produce.connection)?.host();
        let activity = activities.entry(produce.connection).or_insert_with(|| {
            ClientActivity::of(history, host, |it| timeline.connections.contains(&it.n))
        });
        let period = Period::new(produce.time(), stall.last.time);
        Some(activity.longest_idle(history, period) >= ABANDONED_TIMEOUT)
    };
    let is_unfinished = is_left_open || is_taken_over;
    if is_unfinished && (is_blocking || !stall.is_resolved) && is_idle() == Some(true) {
        return Some(Severity::Warning);
    }
    (is_left_open || stall.is_resolved && (is_taken_over || is_unusual(stuck)))
        .then_some(Severity::Note)
}

/// The Fetch exchange that reported `watermarks` and its client, if that uses `read_committed`.
fn blocked_fetch<'t>(
    traffic: &Traffic<'t>,
    watermarks: &Watermarks,
) -> Option<(Exchange, ClientKey<'t>)> {
    let exchange = traffic.index.exchange(watermarks.n as usize)?;
    let fetcher = traffic.history.offsets().fetchers.get(&exchange.connection)?;
    (fetcher.is_read_committed && !fetcher.is_replica).then_some((exchange, fetcher.client))
}

impl Stall<'_> {
    fn duration(&self) -> i64 {
        self.last.time.saturating_sub(self.first.time)
    }

    fn field(&self, offsets: &Offsets<'_>, field: FieldRef) -> FieldRef {
        let (_, partition) = self.replica;
        field.in_partition(offsets.reader.topic(partition), partition.index)
    }

    fn cite(&self, traffic: &Traffic<'_>, watermarks: &Watermarks) -> Option<Evidence> {
        let offsets = traffic.history.offsets();
        let label = offsets.label(self.replica.1);
        let Watermarks { stable, high, .. } = watermarks;
        let field = self.field(offsets, FieldRef::response(&["LastStableOffset"]));
        traffic.cite(
            watermarks.n,
            field,
            label + format!(": last stable offset {stable}, high watermark {high}"),
        )
    }
}

fn incident(
    traffic: &Traffic<'_>,
    offsets: &Offsets<'_>,
    subject: Text,
    mut stalls: Vec<Stall<'_>>,
) -> Option<Incident> {
    stalls.sort_by_key(|stall| (std::cmp::Reverse(stall.duration()), stall.replica));
    let mut evidence = Vec::new();
    let mut exchanges = Vec::new();
    let mut blocked = BTreeSet::new();
    let mut groups = BTreeSet::new();
    let consumers = &traffic.history.fetch_attribution().consumers;
    for stall in &stalls {
        let label = offsets.label(stall.replica.1);
        let stable = stall.first.stable;
        if let Some(produce) = stall.producer.produce {
            let field = stall.field(offsets, FieldRef::request(&["producer_id"]).in_batch());
            let detail =
                Text::from(format!("writes offset {stable} of ")) + &label + " in a transaction";
            evidence.push(Evidence::field(&produce, field, detail));
            exchanges.push(produce);
        }
        let mut cited_high_watermark = None;
        for watermarks in stall.watermarks {
            if let Some((exchange, client)) = blocked_fetch(traffic, watermarks) {
                exchanges.extend(blocked.insert(client).then_some(exchange));
                let consumer = consumers.get(&(exchange.connection, stall.replica.1));
                groups.extend(consumer.and_then(|consumer| consumer.group()));
            }
            if cited_high_watermark.replace(watermarks.high) != Some(watermarks.high)
                || watermarks.n == stall.last.n
            {
                evidence.extend(stall.cite(traffic, watermarks));
            }
        }
    }
    evidence.sort_by_key(|piece| piece.n);
    evidence.dedup_by_key(|piece| piece.n);
    let partitions: BTreeSet<_> = stalls.iter().map(|stall| stall.replica.1).collect();
    let longest = stalls.first()?;
    let producer = &longest.producer;
    let stable = longest.last.stable;
    let high = longest.last.high;
    let mut summary = format!(
        "an open transaction held back {} for {}: the last stable offset of {} stayed at {stable} \
         while the high watermark reached {high}",
        if blocked.is_empty() { "read_committed consumers".to_owned() } else { list(&blocked) },
        duration(longest.duration()),
        offsets.label(longest.replica.1),
    );
    if partitions.len() > 1 {
        summary += &format!(" ({} partitions are affected)", partitions.len());
    }
    let mut figures = vec![
        (Figure::Partitions, partitions.len() as i64),
        (Figure::LastStableOffset, stable),
        (Figure::HighWatermark, high),
        (Figure::DurationMs, longest.duration() / MILLISECOND),
    ];
    if let Some(id) = producer.producer_id {
        summary += &if producer.has_disconnected {
            format!("; producer {id} disconnected with its transaction open")
        } else {
            format!("; the transaction belongs to producer {id}")
        };
        figures.push((Figure::ProducerId, id));
    }
    if let Some(ms) = producer.timeout_ms {
        summary += &format!(" (timeout {})", duration(ms.saturating_mul(MILLISECOND)));
        figures.push((Figure::TransactionTimeoutMs, ms));
    }
    let advice = match (longest.is_resolved, &producer.transactional_id) {
        (true, _) => format!(
            "the transaction has ended since; the coordinator aborts the next one sooner with a \
             lower timeout{}, which must still exceed the longest normal transaction",
            traffic
                .library(producer.produce.map(|produce| produce.connection))
                .mention(" in ", Setting::TransactionTimeout),
        ),
        (false, Some(_)) => format!(
            "wait for the transaction to time out, or discard its records sooner: restart the \
             producer with the same transactional id, or use kafka-transactions.sh \
             forceTerminateTransaction (Kafka 4.1); {ABORT_CAUTION}"
        ),
        (false, None) => format!(
            "find the producer with kafka-transactions.sh describe-producers, then wait for its \
             timeout or restart it, which discards the transaction's records; {ABORT_CAUTION}"
        ),
    };
    let mut scope = traffic.scope_without_topics(&exchanges);
    let topics = partitions.iter().map(|&partition| offsets.reader.topic(partition));
    scope.topics = topics.map(str::to_owned).collect();
    let brokers = stalls.iter().map(|stall| stall.replica.0);
    scope.brokers = brokers.map(|at| std::net::SocketAddr::from(at).to_string()).collect();
    scope.groups = groups.into_iter().map(str::to_owned).collect();
    scope.transactional_ids.extend(producer.transactional_id.clone());
    let writes = stalls.iter().filter_map(|stall| stall.producer.produce);
    Some(Incident {
        who: Some(Who::of(writes.map(|produce| traffic.client(&produce)))),
        summary,
        advice,
        scope,
        figures,
        ..Incident::new(IncidentKind::HangingTransaction, subject, evidence)
            .naming(longest.cite(traffic, &longest.last)?)
    })
}
