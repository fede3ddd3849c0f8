//! `producer-fenced`: a transactional producer is rejected because its epoch has been superseded.
//!
//! A new epoch alone is normal: restarts and, with KIP-890, every transaction bump it. So does a
//! transaction timeout, from which a producer can recover (KIP-588).

use std::collections::{BTreeMap, BTreeSet, HashMap};

use super::wording::{clients, epoch_advice};
use crate::analysis::check::{
    evidence::{Evidence, FieldRef},
    incidents::{incident::Incident, kind::IncidentKind, traffic::Traffic},
};
use crate::analysis::history::fields::Fields;
use crate::protocol::event::counted;
use crate::protocol::explain::ErrorCode;
use crate::protocol::schema::{
    ApiKey,
    error_codes::{CONCURRENT_TRANSACTIONS, INVALID_PRODUCER_EPOCH, PRODUCER_FENCED},
};
use crate::source::session::Exchange;

/// The APIs in which a producer states its epoch.
pub(crate) const TRANSACTIONAL_APIS: [ApiKey; 6] = [
    ApiKey::PRODUCE,
    ApiKey::INIT_PRODUCER_ID,
    ApiKey::ADD_PARTITIONS_TO_TXN,
    ApiKey::ADD_OFFSETS_TO_TXN,
    ApiKey::TXN_OFFSET_COMMIT,
    ApiKey::END_TXN,
];

/// A producer id and epoch.
type Producer = (i64, i64);

/// A request that was rejected for its epoch.
struct Rejection {
    exchange: Exchange,
    code: i16,
    producer: Option<Producer>,
}

/// A new producer instance, which InitProducerId gave an epoch.
struct Start {
    exchange: Exchange,
    /// The time of its first attempt, which already fences a producer with an open transaction.
    since: i64,
    producer: Producer,
}

/// What happened to one transactional id.
#[derive(Default)]
struct History {
    rejections: Vec<Rejection>,
    /// In time order.
    starts: Vec<Start>,
    /// The epochs from which a producer continued, by an abort or a bump, with the time.
    recoveries: HashMap<Producer, i64>,
    /// Rejected requests in which a broker verifies a transaction for a producer (KIP-890).
    verifications: Vec<u32>,
}

/// Reports one incident per transactional id.
pub(super) fn detect(traffic: &Traffic<'_>) -> Vec<Incident> {
    let mut histories = rejections(traffic);
    if histories.is_empty() {
        return Vec::new();
    }
    add_starts_and_recoveries(traffic, &mut histories);
    let ids = histories.into_iter();
    ids.filter_map(|(id, history)| report(traffic, id, history)).collect()
}

fn rejections(traffic: &Traffic<'_>) -> BTreeMap<String, History> {
    let mut histories: BTreeMap<String, History> = BTreeMap::new();
    for exchange in TRANSACTIONAL_APIS.into_iter().flat_map(|api| traffic.of_api(api)) {
        let mut codes = traffic.index.errors(&exchange).iter().copied();
        let code = codes.find(|&code| matches!(code, INVALID_PRODUCER_EPOCH | PRODUCER_FENCED));
        let Some((code, request)) = code.and_then(|code| Some((code, traffic.request(&exchange)?)))
        else {
            continue;
        };
        for id in request.rows("Transactions").filter_map(|row| row.text("TransactionalId")) {
            histories.entry(id.to_owned()).or_default().verifications.push(exchange.n);
        }
        let id = request.text("TransactionalId").or(request.text("V3AndBelowTransactionalId"));
        if let Some(id) = id.filter(|id| !id.is_empty()) {
            histories.entry(id.to_owned()).or_default().rejections.push(Rejection {
                exchange,
                code,
                producer: producer(&request),
            });
        }
    }
    histories
}

/// The producer that a message names, in its fields or its first batch.
fn producer(message: &Fields) -> Option<Producer> {
    let read = |fields: &Fields, id: &str, epoch: &str| fields.int(id).zip(fields.int(epoch));
    let of_batch = || {
        let partition = message.rows("TopicData").next()?.rows("PartitionData").next()?;
        let batch = partition.inner("Records")?.inner("RecordBatch")?;
        read(batch, "producer_id", "producer_epoch")
    };
    read(message, "ProducerId", "ProducerEpoch")
        .or_else(|| read(message, "V3AndBelowProducerId", "V3AndBelowProducerEpoch"))
        .or_else(of_batch)
        .filter(|&(id, _)| id >= 0)
}

fn add_starts_and_recoveries(traffic: &Traffic<'_>, histories: &mut BTreeMap<String, History>) {
    let mut first_attempts: HashMap<u32, i64> = HashMap::new();
    for exchange in traffic.of_api(ApiKey::INIT_PRODUCER_ID).chain(traffic.of_api(ApiKey::END_TXN))
    {
        let Some(request) = exchange.response.and_then(|_| traffic.request(&exchange)) else {
            continue;
        };
        let Some(history) = request.text("TransactionalId").and_then(|id| histories.get_mut(id))
        else {
            continue;
        };
        match (producer(&request), traffic.index.errors(&exchange)) {
            (Some(producer), []) => _ = history.recoveries.insert(producer, exchange.time()),
            (None, [CONCURRENT_TRANSACTIONS]) => {
                first_attempts.entry(exchange.connection).or_insert(exchange.time());
            }
            (None, []) => {
                let since = first_attempts.remove(&exchange.connection);
                let granted = traffic.response(&exchange).as_ref().and_then(producer);
                history.starts.extend(granted.map(|producer| Start {
                    exchange,
                    since: since.unwrap_or(exchange.time()),
                    producer,
                }));
            }
            _ => {}
        }
    }
    for history in histories.values_mut() {
        history.starts.sort_by_key(|start| start.since);
    }
}

impl History {
    /// The newer instance that had started when a request was rejected.
    fn rival(&self, rejection: &Rejection) -> Option<&Start> {
        let (answered, (id, epoch)) = (rejection.exchange.response?.time, rejection.producer?);
        let n_earlier = self.starts.partition_point(|start| start.since <= answered);
        let latest = self.starts.get(n_earlier.checked_sub(1)?)?;
        (latest.producer.0 == id && latest.producer.1 > epoch).then_some(latest)
    }

    /// Whether the rejection ends the producer. One in a Produce response only ends the transaction.
    fn is_fatal(&self, rejection: &Rejection) -> bool {
        let recovered = rejection.producer.and_then(|producer| self.recoveries.get(&producer));
        (rejection.code == PRODUCER_FENCED || rejection.exchange.api_key() != ApiKey::PRODUCE)
            && recovered.is_none_or(|&time| time < rejection.exchange.time())
    }
}

fn report(traffic: &Traffic<'_>, id: String, history: History) -> Option<Incident> {
    let rivals = history.rejections.iter().filter_map(|rejection| history.rival(rejection));
    let rivals: BTreeMap<u32, &Start> = rivals.map(|start| (start.exchange.n, start)).collect();
    if rivals.is_empty() && !history.rejections.iter().any(|rejection| history.is_fatal(rejection))
    {
        return None;
    }
    let rejected = history.rejections.iter().map(|rejection| {
        let epoch = rejection.producer.map(|(_, epoch)| format!(" at epoch {epoch}"));
        let detail = format!("{}{}", ErrorCode(rejection.code), epoch.unwrap_or_default());
        (&rejection.exchange, FieldRef::error(rejection.code), detail)
    });
    let started = rivals.values().map(|start| {
        (
            &start.exchange,
            FieldRef::response(&["ProducerEpoch"]),
            format!("another producer gets epoch {}", start.producer.1),
        )
    });
    let (exchanges, evidence): (Vec<&Exchange>, Vec<Evidence>) = rejected
        .chain(started)
        .map(|(exchange, field, detail)| (exchange, Evidence::field(exchange, field, detail)))
        .unzip();
    let victims = history.rejections.iter().map(|rejection| traffic.client(&rejection.exchange));
    let victims: BTreeSet<_> = victims.collect();
    let takers: BTreeSet<_> =
        rivals.values().map(|start| traffic.client(&start.exchange)).collect();
    let (victims, takers) = (clients(victims), clients(takers));
    let failed = format!("{} failed", counted(history.rejections.len(), "request"));
    let (summary, advice) = match rivals.len() {
        0 => (
            format!(
                "{victims} was fenced and {failed}; either its transaction timed out or a producer \
                 outside the capture took over the id"
            ),
            epoch_advice(traffic.library(exchanges.iter().map(|seen| seen.connection))),
        ),
        n => (
            match n {
                1 if victims == takers => format!(
                    "two producers of {victims} share the id; the newer fenced the older, and {failed}"
                ),
                1 => format!("two producers share the id; {takers} fenced {victims}, and {failed}"),
                _ => format!(
                    "producers that share the id fenced each other {n} times; {failed} for {victims}"
                ),
            },
            "give each running producer its own transactional id, and stop the old instance \
             before its replacement starts"
                .to_owned(),
        ),
    };
    let mut scope = traffic.scope(exchanges);
    let subject = format!("transactional id {id}");
    scope.transactional_ids.insert(id);
    Some(Incident {
        summary,
        advice,
        scope,
        figures: vec![
            ("failed_requests", history.rejections.len() as i64),
            ("takeovers", rivals.len() as i64),
        ],
        primary: history.rejections.iter().position(|rejection| {
            history.rival(rejection).is_some() || history.is_fatal(rejection)
        }),
        explained_exchanges: history.verifications.clone(),
        ..Incident::new(IncidentKind::ProducerFenced, subject, evidence)
    })
}
