//! `produce-failures`: batches that are rejected for good, or whose retries keep failing.

use std::collections::BTreeMap;

use super::{
    codes::*,
    libraries::{Libraries, Library},
    outcomes::Target,
    recent_requests::RecentRequests,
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
    let mut producers = Producers {
        traffic,
        libraries: Libraries::default(),
        requests: RecentRequests::default(),
    };
    let mut by_code: BTreeMap<i16, (Verdict, Vec<Streak<'_>>)> = BTreeMap::new();
    for streak in streaks(traffic, traffic.of_api("Produce"), is_failure) {
        if let Some((code, verdict)) = judge(&mut producers, &streak) {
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
fn judge(producers: &mut Producers<'_, '_>, streak: &Streak<'_>) -> Option<(i16, Verdict)> {
    let is_final = |failure: &&Failure| match failure.code {
        MESSAGE_TOO_LARGE => !producers.will_split(&streak.target, failure),
        code => ErrorCode(code).is_retriable() == Some(false) && !RECOVERABLE.contains(&code),
    };
    if let Some(failure) = streak.failures.iter().find(is_final) {
        return Some((failure.code, Verdict::Final));
    }
    if !streak.persists_if(false) || !streak.persists_if(producers.is_retry_accepted(streak)) {
        return None;
    }
    let mut counts: BTreeMap<i16, usize> = BTreeMap::new();
    for failure in &streak.failures {
        *counts.entry(failure.code).or_default() += 1;
    }
    // The batches in flight after a rejected one are out of sequence.
    let rank = |&(code, count): &(i16, usize)| (code != OUT_OF_ORDER_SEQUENCE_NUMBER, count);
    let (code, _) = counts.into_iter().max_by_key(rank)?;
    Some((code, Verdict::Persistent))
}

/// Looks up what producers sent.
struct Producers<'t, 'a> {
    traffic: &'t Traffic<'a>,
    libraries: Libraries,
    requests: RecentRequests,
}

impl Producers<'_, '_> {
    /// Whether the producer sends the records of an oversized batch again in smaller ones. The Java
    /// producer does; librdkafka fails them.
    fn will_split(&mut self, target: &Target, failure: &Failure) -> bool {
        failure.exchange(self.traffic).is_some_and(|exchange| {
            let library = self.libraries.of(self.traffic, &exchange);
            library.is_none_or(|library| library == Library::Java)
                && (self.batch_field(exchange.n, target, "records_count"))
                    .map_or(exchange.records != 1, |n_records| n_records > 1)
        })
    }

    /// Whether the streak ended with a batch of the same producer, not one of a successor.
    fn is_retry_accepted(&mut self, streak: &Streak<'_>) -> bool {
        let mut producer = |n| self.batch_field(n, &streak.target, "producer_id");
        let ends = streak.failures.last().zip(streak.recovery);
        ends.is_some_and(|(last, recovery)| {
            let ids = producer(last.n).zip(producer(recovery.n));
            ids.is_none_or(|(rejected, accepted)| rejected == accepted)
        })
    }

    /// A header field of the batch that exchange `n` sends to `target`.
    fn batch_field(&mut self, n: u32, target: &Target, name: &str) -> Option<i64> {
        let request = self.requests.get(self.traffic, n)?;
        let records = request.partitions.get(target)?.inner("Records")?;
        records.inner("RecordBatch")?.int(name)
    }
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
        Verdict::Final => "the error is final".to_owned(),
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
