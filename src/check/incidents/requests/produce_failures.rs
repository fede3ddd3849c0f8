//! `produce-failures`: batches that are rejected for good, or whose retries keep failing.

use std::collections::BTreeMap;

use super::{
    codes::*,
    libraries::{Libraries, Library},
    outcomes::{Layout, Target},
    streaks::{Failure, Streak, incident, longest, streaks},
    wording::{clients, general_advice, named, quoted},
};
use crate::{
    check::incidents::{
        incident::Incident,
        kind::IncidentKind,
        phrases::{MILLISECOND, duration},
        traffic::Traffic,
    },
    explain::ErrorCode,
    session::Exchange,
};

/// Errors that producers recover from although Kafka does not class them all as retriable.
const RECOVERABLE: [i16; 3] = [
    OUT_OF_ORDER_SEQUENCE_NUMBER,
    UNKNOWN_PRODUCER_ID,
    CONCURRENT_TRANSACTIONS,
];

/// Why a streak is reported.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Verdict {
    Final,
    Persistent,
}

/// Reports one incident per error code, since one cause often affects many topics and clients.
pub(super) fn detect(traffic: &Traffic<'_>) -> Vec<Incident> {
    // A duplicate has been written before.
    let is_failure = |code| !matches!(code, NONE | DUPLICATE_SEQUENCE_NUMBER);
    let libraries = Libraries::default();
    let mut by_code: BTreeMap<i16, (Verdict, Vec<Streak<'_>>)> = BTreeMap::new();
    for streak in streaks(traffic, traffic.of_api("Produce"), is_failure) {
        if let Some((code, verdict)) = judge(traffic, &libraries, &streak) {
            let (worst, streaks) = by_code.entry(code).or_insert((verdict, Vec::new()));
            *worst = verdict.min(*worst);
            streaks.push(streak);
        }
    }
    let causes = by_code.into_iter();
    causes
        .map(|(code, (verdict, streaks))| report(traffic, code, verdict, streaks))
        .collect()
}

/// The error to report a streak under; `None` if the producer got over it.
fn judge(
    traffic: &Traffic<'_>,
    libraries: &Libraries,
    streak: &Streak<'_>,
) -> Option<(i16, Verdict)> {
    let is_final = |failure: &&Failure| match failure.code {
        MESSAGE_TOO_LARGE => !will_split(traffic, libraries, &streak.target, failure),
        code => ErrorCode(code).is_retriable() == Some(false) && !RECOVERABLE.contains(&code),
    };
    if let Some(failure) = streak.failures.iter().find(is_final) {
        return Some((failure.code, Verdict::Final));
    }
    if !streak.persists_if(false) || !streak.persists_if(is_retry_accepted(traffic, streak)) {
        return None;
    }
    let mut counts: BTreeMap<i16, usize> = BTreeMap::new();
    for failure in &streak.failures {
        *counts.entry(failure.code).or_default() += 1;
    }
    // The batches in flight behind a rejected one are out of sequence.
    let rank = |&(code, count): &(i16, usize)| (code != OUT_OF_ORDER_SEQUENCE_NUMBER, count);
    let (code, _) = counts.into_iter().max_by_key(rank)?;
    Some((code, Verdict::Persistent))
}

/// Whether the producer sends the records of an oversized batch again in smaller ones. The Java
/// producer does; librdkafka and others fail them.
fn will_split(
    traffic: &Traffic<'_>,
    libraries: &Libraries,
    target: &Target,
    failure: &Failure,
) -> bool {
    failure.exchange(traffic).is_some_and(|exchange| {
        let library = libraries.of(traffic, exchange.connection);
        library.is_none_or(|library| library == Library::Java)
            && batch_field(traffic, &exchange, target, "records_count")
                .map_or(exchange.records != 1, |n_records| n_records > 1)
    })
}

/// Whether the streak ended with a batch of the same producer, not one of a successor.
fn is_retry_accepted(traffic: &Traffic<'_>, streak: &Streak<'_>) -> bool {
    let producer = |exchange| batch_field(traffic, &exchange, &streak.target, "producer_id");
    let rejected = streak
        .failures
        .last()
        .and_then(|last| last.exchange(traffic));
    streak.recovery.is_some_and(|recovery| {
        let ids = rejected.and_then(producer).zip(producer(recovery));
        ids.is_none_or(|(rejected, accepted)| rejected == accepted)
    })
}

/// A header field of the batch that a request sends to `target`.
fn batch_field(
    traffic: &Traffic<'_>,
    exchange: &Exchange,
    target: &Target,
    name: &str,
) -> Option<i64> {
    let request = traffic.request(exchange)?;
    let row = Layout::PRODUCE_REQUEST.row(&traffic.session.cluster(), &request, target)?;
    row.inner("Records")?.inner("RecordBatch")?.int(name)
}

fn report(
    traffic: &Traffic<'_>,
    code: i16,
    verdict: Verdict,
    mut streaks: Vec<Streak<'_>>,
) -> Incident {
    let mut other_errors = Vec::new();
    let lasted = longest(&streaks);
    for streak in &mut streaks {
        let others = streak
            .failures
            .extract_if(.., |failure| failure.code != code);
        other_errors.extend(others.map(|failure| failure.n));
    }
    let topics = || streaks.iter().map(|streak| streak.target.name.as_str());
    let subject = named("topic", topics());
    let mut incident = incident(traffic, IncidentKind::ProduceFailures, subject, &streaks);
    incident.scope.topics = topics().map(str::to_owned).collect();
    incident.explained_exchanges = other_errors;
    let (n_failed, n_requests) = (incident.evidence.len(), traffic.of_api("Produce").count());
    let consequence = match verdict {
        Verdict::Final => "the error is final, so the records were not written".to_owned(),
        Verdict::Persistent => format!("retries failed for {}", duration(lasted)),
    };
    incident.summary = format!(
        "{n_failed} of {n_requests} Produce requests failed with {} for {}; {consequence}{}",
        ErrorCode(code),
        clients(streaks.iter().map(|streak| streak.client)),
        quoted(streaks.iter().find_map(|streak| streak.message.as_deref())),
    );
    incident.figures = vec![
        ("error_code", code.into()),
        ("failed_requests", n_failed as i64),
        ("requests", n_requests as i64),
        ("duration_ms", lasted / MILLISECOND),
    ];
    incident.advice = match code {
        MESSAGE_TOO_LARGE => "raise max.message.bytes on the topic, or keep records and \
                              batch.size below it"
            .to_owned(),
        UNKNOWN_TOPIC_OR_PARTITION | UNKNOWN_TOPIC_ID => {
            "check that the topic and partition exist; if Metadata lists them, check the leader's log"
                .to_owned()
        }
        INVALID_PRODUCER_EPOCH => "end transactions within transaction.timeout.ms or raise it, \
                                   and give each producer its own transactional.id"
            .to_owned(),
        _ => general_advice(code),
    };
    incident
}
