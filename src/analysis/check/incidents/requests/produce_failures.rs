//! `produce-failures`: batches that are rejected for good, or whose retries keep failing.
//!
//! An error is final if Kafka does not class it as retriable. Oversized batches that the producer
//! splits and retries do not count.

use std::collections::{BTreeMap, HashSet};

use super::{
    recent_requests::RecentRequests,
    refusals::{Diagnosis, diagnose},
    streaks::{Streak, absence, incident, longest, streaks},
    wording::{clients, epoch_advice, general_advice, named, quoted},
};
use crate::analysis::check::incidents::{
    figure::Figure,
    incident::{Incident, retain_worst},
    kind::{Impact, IncidentKind},
    libraries::Library,
    mechanism::lacks_replicas,
    settings::Setting,
    traffic::Traffic,
};
use crate::analysis::history::{
    ErrorClass,
    defaults::{BROKER_SESSION_TIMEOUT, DELIVERY_TIMEOUT, MAX_IN_FLIGHT, REQUEST_TIMEOUT},
    error_fates::{Failure, RunEnd},
    is_redirect,
    periods::{Period, Periods},
    retries::Resolution,
};
use crate::protocol::event::{MILLISECOND, duration};
use crate::protocol::explain::ErrorCode;
use crate::protocol::schema::{ApiKey, error_codes::*};
use crate::source::session::results::Target;

/// How many consecutive OUT_OF_ORDER_SEQUENCE_NUMBER errors of a partition are examined: two rounds
/// of the batches that can be in flight. Longer runs of errors are judged by their duration.
const MAX_SEQUENCE_ERRORS: usize = 2 * MAX_IN_FLIGHT;

/// For how long the recoverable errors of a healthy producer can go on.
const MAX_ROUTINE_STREAK: i64 = Resolution::AwaitingFailover.min_duration();

/// Why consecutive Produce failures are reported: an error is not retriable, or the retries keep
/// failing.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Verdict {
    Final,
    /// The producer went on without the refused records.
    Dropped,
    Persistent,
    /// Each streak is short, but together they take most of several minutes.
    Recurring,
    /// Writes were accepted again within `request.timeout.ms`, which is only a note.
    Brief,
}

/// Reports one incident per cluster and error code, since one cause often affects many topics and
/// clients.
pub(super) fn detect(traffic: &Traffic<'_>) -> Vec<Incident> {
    let mut producers = Producers { traffic, requests: RecentRequests::default() };
    let mut by_code: BTreeMap<_, Vec<(Verdict, Streak<'_>)>> = BTreeMap::new();
    let streaks = streaks(traffic, ApiKey::PRODUCE, |_| true);
    let recurring = recurring(&streaks);
    for (idx, streak) in streaks.into_iter().enumerate() {
        if let Some((code, verdict)) = judge(&mut producers, &streak, recurring.contains(&idx)) {
            let cluster = streak.failures.first().and_then(|first| traffic.cluster_at(first.n));
            by_code.entry((code, cluster)).or_default().push((verdict, streak));
        }
    }
    let incidents = by_code.into_iter().filter_map(|((code, _), mut judged)| {
        let is_brief = retain_worst(&mut judged, |(verdict, _)| *verdict == Verdict::Brief);
        let (verdicts, streaks): (Vec<_>, _) = judged.into_iter().unzip();
        Some(report(traffic, code, verdicts.into_iter().min()?, streaks).note_if(is_brief))
    });
    incidents.collect()
}

/// The indexes of the streaks that together keep a producer from writing to a partition for most of
/// `delivery.timeout.ms` or longer. Waiting for the previous transaction is no such failure.
fn recurring(streaks: &[Streak<'_>]) -> HashSet<usize> {
    let mut by_partition: BTreeMap<_, Vec<(usize, Period)>> = BTreeMap::new();
    for (idx, streak) in streaks.iter().enumerate() {
        if streak.failures.iter().any(|failure| failure.class.is_about_cluster()) {
            let periods = by_partition.entry((streak.client, &streak.target)).or_default();
            periods.extend(streak.period().map(|period| (idx, period)));
        }
    }
    let series = by_partition.values().flat_map(|periods| {
        periods.chunk_by(|(_, a), (_, b)| b.start.saturating_sub(a.end) <= REQUEST_TIMEOUT)
    });
    let lasting = series.filter(|series| {
        let periods = series.iter().map(|&(_, period)| period);
        let whole = periods.clone().reduce(Period::union).map_or(0, Period::length);
        whole >= DELIVERY_TIMEOUT
            && periods.map(Period::length).fold(0, i64::saturating_add) > whole / 2
    });
    lasting.flatten().map(|&(idx, _)| idx).collect()
}

/// The error code under which a partition's consecutive failures are reported; `None` if the
/// producer recovered in time.
fn judge(
    producers: &mut Producers<'_, '_>,
    streak: &Streak<'_>,
    is_recurring: bool,
) -> Option<(i16, Verdict)> {
    let is_final = |failure: &&Failure| match failure.code {
        MESSAGE_TOO_LARGE => !producers.will_split(&streak.target, failure),
        code => failure.class == ErrorClass::Fatal && ErrorCode(code).name().is_some(),
    };
    if let Some(failure) = streak.failures.iter().find(is_final) {
        return Some((failure.code, Verdict::Final));
    }
    if producers.has_final_sequence_error(streak) {
        return Some((OUT_OF_ORDER_SEQUENCE_NUMBER, Verdict::Final));
    }
    // Under load, a healthy producer waits several seconds for the markers of its last transaction.
    let awaits_markers = streak.failures.iter().any(|it| it.code == CONCURRENT_TRANSACTIONS)
        && streak.duration() < MAX_ROUTINE_STREAK;
    let verdict = if streak.end == RunEnd::Abandoned {
        Verdict::Dropped
    } else if !is_recurring && (awaits_markers || !streak.persists_if(false)) {
        return None;
    } else if streak
        .persists_if(producers.is_retry_accepted(streak) || streak.end == RunEnd::Undecided)
    {
        Verdict::Persistent
    } else if is_recurring {
        Verdict::Recurring
    } else {
        Verdict::Brief
    };
    let mut counts: BTreeMap<i16, usize> = BTreeMap::new();
    for failure in &streak.failures {
        *counts.entry(failure.code).or_default() += 1;
    }
    // OUT_OF_ORDER_SEQUENCE_NUMBER ranks last, because every batch in flight behind a rejected
    // batch gets that error too.
    let rank = |&(code, count): &(i16, usize)| (code != OUT_OF_ORDER_SEQUENCE_NUMBER, count);
    let (code, _) = counts.into_iter().max_by_key(rank)?;
    Some((code, verdict))
}

/// Whether the capture ends before the producer has closed its connection or had time to retry.
fn may_retry_later(traffic: &Traffic<'_>, streak: &Streak<'_>) -> bool {
    let (_, capture_end) = traffic.index.times().unwrap_or_default();
    streak.failures.last().is_some_and(|last| {
        let connection =
            last.exchange(traffic).and_then(|it| traffic.index.connection(it.connection));
        capture_end.saturating_sub(last.answered) < Resolution::Unresolved.min_duration()
            && connection.is_some_and(|connection| !connection.is_closed_by_client())
    })
}

/// Looks up what producers sent.
struct Producers<'t, 'a> {
    traffic: &'t Traffic<'a>,
    requests: RecentRequests,
}

impl Producers<'_, '_> {
    /// Whether the producer sends the records of an oversized batch again in smaller ones. The Java
    /// producer does; librdkafka fails them.
    fn will_split(&mut self, target: &Target, failure: &Failure) -> bool {
        failure.exchange(self.traffic).is_some_and(|exchange| {
            matches!(self.traffic.library([exchange.connection]), Library::Java | Library::Unknown)
                && self
                    .batch_field(exchange.n, target, "records_count")
                    .map_or(exchange.records != 1, |n_records| n_records > 1)
        })
    }

    /// Whether the producer gave up a batch after OUT_OF_ORDER_SEQUENCE_NUMBER. The error is final
    /// for the oldest unacknowledged batch, and later batches succeed or fail with that batch. Only
    /// Java and franz-go, outside transactions, retry it with a new epoch. An unrecognised library
    /// must be seen to resume with the same producer id.
    fn has_final_sequence_error(&mut self, streak: &Streak<'_>) -> bool {
        let traffic = self.traffic;
        let target = &streak.target;
        let errors =
            streak.failures.iter().filter(|failure| failure.code == OUT_OF_ORDER_SEQUENCE_NUMBER);
        let oldest = errors.take(MAX_SEQUENCE_ERRORS).find(|failure| {
            let mut sequence = |n| self.batch_field(n, target, "base_sequence");
            let first = streak.failures.first().and_then(|first| sequence(first.n));
            first.is_some() && sequence(failure.n) == first
        });
        let Some(rejected) = oldest.and_then(|failure| failure.exchange(traffic)) else {
            return false;
        };
        if streak.recovery.is_none()
            && streak.duration() < MAX_ROUTINE_STREAK
            && may_retry_later(traffic, streak)
        {
            return false;
        }
        let request = self.requests.get(traffic, rejected.n);
        let is_transactional = request.is_some_and(|request| {
            request.fields.text("TransactionalId").is_some_and(|id| !id.is_empty())
        });
        let mut resumes_with_same = |name| {
            streak.recovery.is_some_and(|recovery| {
                let mut field = |n| self.batch_field(n, target, name);
                field(rejected.n)
                    .zip(field(recovery.n))
                    .is_none_or(|(before, after)| before == after)
            })
        };
        match (traffic.library([rejected.connection]), is_transactional) {
            (Library::Java | Library::FranzGo, false) => false,
            (Library::Other | Library::Unknown, false) => !resumes_with_same("producer_id"),
            // If the producer resumes at the same epoch, the rejected batch merely followed another
            // batch whose failure was not captured.
            _ => !(resumes_with_same("producer_id") && resumes_with_same("producer_epoch")),
        }
    }

    /// Whether the first accepted batch after the failures has the same producer id, so that it is
    /// a retry and does not come from a restarted producer.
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
        self.requests.get(self.traffic, n)?.batch_field(target, name)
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
    let is_counted = streaks.iter().all(|streak| streak.end == RunEnd::Abandoned);
    let bound = if is_counted { "" } else { "at least " };
    let n_dropped = count_dropped(traffic, &streaks);
    for streak in &mut streaks {
        // The message belongs to the first failure.
        if streak.failures.first().is_some_and(|first| first.code != code) {
            streak.message = None;
        }
        let others = streak.failures.extract_if(.., |failure| failure.code != code);
        other_errors.extend(others.map(|failure| failure.n));
    }
    let topics = || streaks.iter().map(Streak::name);
    let subject = named("topic", topics());
    let mut incident = incident(traffic, IncidentKind::ProduceFailures, subject, &streaks);
    incident.scope.topics = topics().map(str::to_owned).collect();
    incident.explained_exchanges = other_errors;
    let mut failures = streaks.iter().flat_map(|streak| &streak.failures);
    let awaits_coordinator =
        failures.all(|failure| failure.class == ErrorClass::CoordinatorLoading);
    if lacks_replicas(code) && !awaits_coordinator {
        incident.explained_exchanges.extend(refused_lookups(traffic, &streaks));
        incident.explained_exchanges.extend(coordinator_errors(traffic, &streaks));
    }
    // No producer that needs all replicas can write to these partitions.
    if code == NOT_ENOUGH_REPLICAS && !awaits_coordinator && lasted >= REQUEST_TIMEOUT {
        incident.impact = Impact::Outage;
    }
    let n_failed = incident.evidence.len();
    let n_requests = count_requests(traffic, &streaks);
    let consequence = match verdict {
        Verdict::Final if code == UNKNOWN_SERVER_ERROR => {
            "those records may not have been written".to_owned()
        }
        Verdict::Final => "those records were not written".to_owned(),
        Verdict::Dropped => format!(
            "writes failed for {}, and unacknowledged records were not sent again, \
             {bound}{n_dropped} in all",
            duration(lasted)
        ),
        Verdict::Recurring => {
            format!("writes failed most of the time, for up to {} in a row", duration(lasted))
        }
        Verdict::Brief if streaks.iter().all(|streak| streak.end == RunEnd::Succeeded) => {
            format!("retries failed for {} before one succeeded", duration(lasted))
        }
        Verdict::Persistent | Verdict::Brief => format!("retries failed for {}", duration(lasted)),
    };
    let library = traffic.library_of(&incident);
    let diagnosis = streaks.first().and_then(|streak| diagnose(traffic, streak, library));
    let cause = diagnosis.as_ref().map_or_default(|diagnosis| format!("; {}", diagnosis.cause));
    let Diagnosis { remedy, refused, .. } = diagnosis.unwrap_or_default();
    let message = streaks.iter().find_map(|streak| streak.message.as_deref());
    incident.summary = format!(
        "{n_failed} of {n_requests} Produce requests failed with {} for {}; {consequence}{cause}{}",
        ErrorCode(code),
        clients(streaks.iter().map(|streak| streak.client)),
        quoted(message),
    );
    incident.figures = vec![
        (Figure::ErrorCode, code.into()),
        (Figure::FailedRequests, n_failed as i64),
        (Figure::Requests, n_requests as i64),
        (Figure::DurationMs, lasted / MILLISECOND),
    ];
    if verdict == Verdict::Dropped {
        incident.figures.push((Figure::Records, n_dropped as i64));
    }
    if verdict == Verdict::Persistent {
        incident.absences.extend(absence(traffic, &streaks));
    }
    incident.advice = remedy.unwrap_or_else(|| match code {
        MESSAGE_TOO_LARGE => format!(
            "raise max.message.bytes on the topic, or keep records and batches below it{}",
            library.mention(" with ", Setting::BatchSize),
        ),
        OUT_OF_ORDER_SEQUENCE_NUMBER => {
            "look in the broker's log for a truncation or an unclean leader election, which loses \
             acknowledged records; restart the producer and send the failed records again"
                .to_owned()
        }
        UNKNOWN_TOPIC_OR_PARTITION | UNKNOWN_TOPIC_ID => {
            "check that the topic and partition exist; if Metadata lists them, check the leader's log"
                .to_owned()
        }
        NOT_ENOUGH_REPLICAS if awaits_coordinator => {
            "check the transaction's coordinator, for whose error this code stands".to_owned()
        }
        INVALID_PRODUCER_EPOCH | PRODUCER_FENCED => epoch_advice(library),
        code if verdict == Verdict::Dropped && is_redirect(code) => {
            "send those records again, even if the producer reported them as delivered, and check \
             that its retries and its delivery timeout outlast a change of leader"
                .to_owned()
        }
        _ => general_advice(ApiKey::PRODUCE, code, message),
    });
    match refused {
        Some(refused) => incident.with_refused(refused),
        None => incident.with_refused_field(traffic),
    }
}

/// The refused records without which their producers went on.
fn count_dropped(traffic: &Traffic<'_>, streaks: &[Streak<'_>]) -> u64 {
    let abandoned = streaks.iter().filter(|streak| streak.end == RunEnd::Abandoned);
    let refusals = abandoned.flat_map(|streak| {
        let ledger = traffic.history.writes().of_client(streak.client);
        streak.failures.iter().filter_map(move |it| ledger?.refusal(it.n, &streak.target))
    });
    refusals.filter(|refusal| refusal.is_last).map(|refusal| refusal.n_records).sum()
}

/// The ListOffsets requests that were refused for a partition while it lacked replicas. A new leader
/// gives no offsets until its high watermark has caught up, which takes those replicas.
fn refused_lookups(traffic: &Traffic<'_>, writes: &[Streak<'_>]) -> Vec<u32> {
    let mut shortages: BTreeMap<&Target, Vec<Period>> = BTreeMap::new();
    for streak in writes {
        shortages.entry(&streak.target).or_default().extend(streak.period());
    }
    let is_refusal = |code| matches!(code, OFFSET_NOT_AVAILABLE | LEADER_NOT_AVAILABLE);
    let lookups = streaks(traffic, ApiKey::LIST_OFFSETS, is_refusal).into_iter().filter(|lookup| {
        let mut periods = shortages.get(&lookup.target).into_iter().flatten();
        lookup.period().is_some_and(|own| periods.any(|period| period.overlaps(own)))
    });
    lookups.flat_map(|lookup| lookup.failures).map(|failure| failure.n).collect()
}

/// The requests that coordinators refused while `writes` lacked replicas, if both began together. A
/// coordinator answers COORDINATOR_NOT_AVAILABLE when its own topic lacks replicas.
fn coordinator_errors(traffic: &Traffic<'_>, writes: &[Streak<'_>]) -> Vec<u32> {
    let Some(shortage) = writes.iter().filter_map(Streak::period).reduce(Period::union) else {
        return Vec::new();
    };
    let cluster = writes.first().and_then(|it| traffic.cluster_at(it.failures.first()?.n));
    let recent = Period::new(shortage.start - REQUEST_TIMEOUT, shortage.end);
    let failures = traffic.history.error_fates().runs().iter().flat_map(|run| &run.failures);
    let refused = failures.filter(|it| {
        it.code == COORDINATOR_NOT_AVAILABLE
            && it.api != ApiKey::FIND_COORDINATOR
            && recent.contains(it.sent)
            && traffic.cluster_at(it.n) == cluster
    });
    let onset = refused.clone().map(|it| it.sent).min();
    if onset.is_none_or(|time| (time - shortage.start).abs() > BROKER_SESSION_TIMEOUT) {
        return Vec::new();
    }
    let periods = Periods::from_iter(writes.iter().filter_map(Streak::period));
    refused.filter(|it| periods.contains(it.sent.max(shortage.start))).map(|it| it.n).collect()
}

/// The number of Produce requests that the clients of some streaks sent to their topics.
fn count_requests(traffic: &Traffic<'_>, streaks: &[Streak<'_>]) -> usize {
    let clients: HashSet<_> = streaks.iter().map(|streak| streak.client).collect();
    let topics: HashSet<_> = streaks.iter().map(Streak::name).collect();
    let failures = streaks.iter().flat_map(|streak| &streak.failures);
    let failed: HashSet<u32> = failures.map(|failure| failure.n).collect();
    let cluster = failed.iter().min().and_then(|&n| traffic.cluster_at(n));
    let requests = traffic.of_api(ApiKey::PRODUCE).filter(|exchange| {
        // The index lists only the first topics of a request that has many.
        failed.contains(&exchange.n)
            || clients.contains(&traffic.client(exchange))
                && Some(traffic.cluster(exchange)) == cluster
                && traffic.index.topics(exchange).any(|topic| topics.contains(topic))
    });
    requests.count()
}
