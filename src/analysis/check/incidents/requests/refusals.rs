//! Says why a broker refused a batch, from the batch and from what was declared about its topic.

use super::{
    recent_requests::Request,
    streaks::Streak,
    wording::{RENUMBERING_ADVICE, timestamp_unit},
};
use crate::analysis::check::{
    evidence::{Evidence, FieldRef},
    incidents::{libraries::Library, phrases::list, settings::Setting, traffic::Traffic},
};
use crate::analysis::history::{TopicLimit, offsets::visit_records, topology::TopicPartition};
use crate::protocol::event::{MILLISECOND, SECOND, Text, counted, duration};
use crate::protocol::records::LOG_OVERHEAD;
use crate::protocol::schema::error_codes::*;
use crate::source::session::Exchange;
use crate::source::session::results::Target;

/// How many earlier requests of a connection are searched for a partition's previous batch.
const MAX_LOOKBACK: usize = 100;

/// Why the broker refused a batch, as a clause for the summary, and how to fix it.
#[derive(Default)]
pub(super) struct Diagnosis {
    pub(super) cause: String,
    pub(super) remedy: Option<String>,
    /// The field at fault, where the error code alone does not identify it.
    pub(super) refused: Option<Evidence>,
}

/// One of the consecutive batches that a broker refused for one partition.
struct Refusal<'t, 'a> {
    traffic: &'t Traffic<'a>,
    exchange: Exchange,
    request: Request,
    target: &'t Target,
}

pub(super) fn diagnose(
    traffic: &Traffic<'_>,
    streak: &Streak<'_>,
    library: Library,
) -> Option<Diagnosis> {
    let first = streak.failures.first()?;
    let failure = match first.code {
        // Metadata shows the shrunken in-sync replicas only after the producer has refreshed it.
        NOT_ENOUGH_REPLICAS | NOT_ENOUGH_REPLICAS_AFTER_APPEND => streak.failures.last()?,
        _ => first,
    };
    let exchange = failure.exchange(traffic)?;
    let refusal = Refusal {
        traffic,
        request: Request::of(traffic, &exchange)?,
        exchange,
        target: &streak.target,
    };
    match failure.code {
        MESSAGE_TOO_LARGE => refusal.size(),
        NOT_ENOUGH_REPLICAS | NOT_ENOUGH_REPLICAS_AFTER_APPEND => refusal.replicas(),
        REQUEST_TIMED_OUT => refusal.timeout(),
        OUT_OF_ORDER_SEQUENCE_NUMBER => refusal.sequence(),
        INVALID_TIMESTAMP => refusal.timestamp(),
        INVALID_RECORD => refusal.missing_key(streak.message.as_deref()?),
        INVALID_REQUIRED_ACKS => Some(Diagnosis {
            cause: format!("the request had acks={}", refusal.request.fields.int("Acks")?),
            remedy: Some(format!(
                "require acknowledgement by all in-sync replicas{}; fewer can lose records when a \
                 leader fails",
                library.mention(" with ", Setting::AcksAll),
            )),
            refused: None,
        }),
        _ => None,
    }
}

impl Refusal<'_, '_> {
    fn size(&self) -> Option<Diagnosis> {
        let bytes = self.batch_field("batch_length")? + LOG_OVERHEAD as i64;
        let mut cause = format!("a refused batch had {bytes} bytes");
        if let Some(limit) = self.limit(TopicLimit::MaxMessageBytes) {
            cause += &format!(", and max.message.bytes is {limit}");
        }
        Some(Diagnosis { cause, remedy: None, refused: None })
    }

    fn replicas(&self) -> Option<Diagnosis> {
        // In a transaction, NOT_ENOUGH_REPLICAS can also stand for an error of the transaction
        // coordinator (KIP-890).
        if self.request.fields.text("TransactionalId").is_some() {
            return None;
        }
        let topology = &self.traffic.history.topology;
        let time = self.exchange.time();
        let partition = TopicPartition {
            topic: topology.topic(
                topology.cluster_of(&self.exchange),
                self.target.topic.as_deref()?,
                time,
            ),
            index: self.target.partition?,
        };
        let row = &topology.state_at(&partition, time)?.row;
        let n_replicas = row.replicas.len();
        let minimum = self.limit(TopicLimit::MinInsyncReplicas);
        let missing: Vec<_> = row.replicas.iter().filter(|id| !row.isr.contains(id)).collect();
        let remedy = match minimum {
            Some(minimum) if minimum > n_replicas as i64 => {
                format!("add replicas, or lower min.insync.replicas to {n_replicas}")
            }
            // The in-sync replicas in Metadata may be out of date, but a partition with one replica
            // can only fail because min.insync.replicas is above 1.
            _ if n_replicas == 1 => "add replicas, or lower min.insync.replicas to 1".to_owned(),
            _ if missing.is_empty() => return None,
            _ => format!("bring the replicas on broker {} back in sync", list(missing)),
        };
        let needed = minimum.map_or_default(|n| format!(", and min.insync.replicas is {n}"));
        Some(Diagnosis {
            cause: format!(
                "{} had {} of {} in sync{needed}",
                partition.text(),
                row.isr.len(),
                counted(n_replicas, "replica"),
            ),
            remedy: Some(remedy),
            refused: None,
        })
    }

    fn timeout(&self) -> Option<Diagnosis> {
        let timeout = self.request.fields.int("TimeoutMs")?.saturating_mul(MILLISECOND);
        let has_waited =
            self.request.fields.int("Acks") == Some(-1) && self.exchange.latency()? >= timeout;
        let remedy = match timeout {
            ..SECOND => "raise the timeout of the producer's requests, which is 30 s in Java",
            _ => "find the follower of that partition that is slow to replicate",
        };
        has_waited.then(|| Diagnosis {
            cause: format!(
                "the followers did not confirm within the request's TimeoutMs of {}",
                duration(timeout)
            ),
            remedy: Some(remedy.to_owned()),
            refused: None,
        })
    }

    /// Blames the producer if the batch does not continue the previous one, which the same
    /// connection acknowledged. Otherwise the broker may have lost the batches in between.
    fn sequence(&self) -> Option<Diagnosis> {
        let traffic = self.traffic;
        let connection = traffic.endings.connection(self.exchange.connection)?;
        let earlier = connection.exchanges().rev().skip_while(|other| other.n >= self.exchange.n);
        let previous = earlier.take(MAX_LOOKBACK).find_map(|exchange| {
            let batch = Refusal { request: Request::of(traffic, &exchange)?, exchange, ..*self };
            batch.batch_field("base_sequence").map(|_| batch)
        })?;
        let is_acknowledged = traffic.outcomes(&previous.exchange).iter().any(|outcome| {
            outcome.code == NONE && outcome.subject.target().as_ref() == Some(self.target)
        });
        let is_same = |name| previous.batch_field(name) == self.batch_field(name);
        let next =
            previous.batch_field("base_sequence")? + previous.batch_field("records_count")?;
        let expected = next & i64::from(i32::MAX);
        let found = self.batch_field("base_sequence")?;
        let is_misnumbered = found != expected
            && is_acknowledged
            && is_same("producer_id")
            && is_same("producer_epoch")
            && connection.info.counts.a.lost == 0;
        is_misnumbered.then(|| Diagnosis {
            cause: format!(
                "a refused batch had sequence number {found}, although {expected} follows the \
                 last acknowledged one"
            ),
            remedy: Some(format!(
                "{RENUMBERING_ADVICE}; restart the producer and send the failed records again"
            )),
            refused: None,
        })
    }

    fn timestamp(&self) -> Option<Diagnosis> {
        let unit = timestamp_unit(self.batch_field("max_timestamp")?, self.exchange.time())?;
        Some(Diagnosis {
            cause: format!("its timestamps are in {unit}"),
            remedy: Some(
                "give timestamps in milliseconds since 1970, or let the library set them"
                    .to_owned(),
            ),
            refused: None,
        })
    }

    /// Blames records without a key only if the broker's message does: INVALID_RECORD has many
    /// causes, and most topics accept such records.
    fn missing_key(&self, message: &str) -> Option<Diagnosis> {
        if !message.contains("without key") {
            return None;
        }
        let traffic = self.traffic;
        let mut n_records = 0;
        let topic = self.target.topic.as_deref()?;
        let partition = self.target.partition?;
        let mut keyless = Vec::new();
        visit_records(traffic.session, traffic.index, self.exchange.n, |record| {
            let from = record.provenance;
            if from.partition == Some(partition) && from.topic.as_deref() == Some(topic) {
                n_records += 1;
                keyless.extend(record.key.is_none().then_some(record.ordinal));
            }
        });
        let key =
            FieldRef::request(&["key"]).in_record(*keyless.first()?).in_partition(topic, partition);
        let detail = Text::partition(topic, partition) + ": a record without a key";
        let remedy = "give every record for a compacted topic a key, since one without fails its \
                      whole batch";
        Some(Diagnosis {
            cause: format!(
                "a refused batch had {} of {n_records} records without a key",
                keyless.len()
            ),
            remedy: Some(remedy.to_owned()),
            refused: Some(Evidence::field(&self.exchange, key, detail)),
        })
    }

    fn limit(&self, limit: TopicLimit) -> Option<i64> {
        let history = &self.traffic.history;
        let cluster = history.topology.cluster_of(&self.exchange);
        history.declarations().topic_limit(
            cluster,
            self.target.topic.as_deref()?,
            limit,
            self.exchange.time(),
        )
    }

    fn batch_field(&self, name: &str) -> Option<i64> {
        self.request.batch_field(self.target, name)
    }
}
