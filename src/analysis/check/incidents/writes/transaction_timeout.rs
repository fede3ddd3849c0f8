//! `transaction-timeout`: transactions outlast the timeout that their producer declared, or the
//! coordinator refuses that timeout.
//!
//! A transaction has timed out if it is rejected when it is older than its `TransactionTimeoutMs`,
//! or than the default `transaction.timeout.ms` if InitProducerId was not captured.

use std::collections::BTreeMap;

use crate::analysis::check::{
    evidence::{Evidence, FieldRef},
    incidents::{
        figure::Figure,
        incident::Incident,
        kind::IncidentKind,
        requests::{TRANSACTIONAL_APIS, wording::clients},
        settings::Setting,
        traffic::Traffic,
    },
};
use crate::analysis::history::{
    defaults::TRANSACTION_TIMEOUT,
    failure::Failure,
    transactions::{Transaction, TransactionEventKind, Transactional},
};
use crate::protocol::event::{MILLISECOND, Text, counted, duration, times};
use crate::protocol::explain::ErrorCode;
use crate::protocol::schema::{ApiKey, error_codes::*};
use crate::source::session::Exchange;

/// The errors that a producer gets once the coordinator has aborted its transaction.
const AFTER_ABORT: [i16; 4] =
    [INVALID_PRODUCER_EPOCH, INVALID_TXN_STATE, PRODUCER_FENCED, TRANSACTION_ABORTABLE];

/// A transaction that was rejected when it was older than its timeout.
struct Expiry<'t> {
    transaction: &'t Transaction,
    failure: Failure,
    rejected: Exchange,
    age: i64,
    /// The producer's transaction timeout; `None` if its InitProducerId request was not captured.
    timeout_ms: Option<i64>,
}

/// Reports one incident per transactional id.
pub(super) fn detect(traffic: &Traffic<'_>) -> Vec<Incident> {
    let mut incidents = Vec::new();
    if traffic.has_error(&[ApiKey::INIT_PRODUCER_ID], |code| code == INVALID_TRANSACTION_TIMEOUT) {
        incidents.extend(refused_timeouts(traffic));
    }
    // Building the transactions decodes every Produce request, so it is skipped unless an error
    // suggests that the coordinator aborted a transaction.
    if traffic.has_error(&TRANSACTIONAL_APIS, |code| AFTER_ABORT.contains(&code)) {
        let ids = traffic.history.transactions().ids.iter();
        incidents.extend(ids.filter_map(|timeline| expired(traffic, timeline)));
    }
    incidents
}

fn refused_timeouts(traffic: &Traffic<'_>) -> Vec<Incident> {
    // Refusals are grouped by the requested timeout, because applications such as Flink use a new
    // transactional id for each transaction.
    let mut by_timeout: BTreeMap<_, (Vec<Exchange>, Vec<String>)> = BTreeMap::new();
    for ((cluster, id), declarations) in &traffic.history.declarations().transaction_timeouts {
        for declared in declarations {
            if let Some((ms, exchange)) =
                declared.value.zip(traffic.index.exchange(declared.n as usize))
                && traffic.index.sent_errors(&exchange) == [INVALID_TRANSACTION_TIMEOUT]
            {
                let (exchanges, ids) = by_timeout.entry((ms, *cluster)).or_default();
                exchanges.push(exchange);
                ids.push(id.to_string());
            }
        }
    }
    let incidents = by_timeout.into_iter().map(|((ms, _), (mut exchanges, ids))| {
        exchanges.sort_by_key(|exchange| exchange.n);
        let subject = clients(exchanges.iter().map(|exchange| traffic.client(exchange)));
        let code = ErrorCode(INVALID_TRANSACTION_TIMEOUT);
        let cite = |exchange| Evidence::field(exchange, FieldRef::error(code.0), code.to_string());
        let evidence = exchanges.iter().map(cite).collect();
        let mut incident = Incident::new(IncidentKind::TransactionTimeout, subject, evidence);
        incident.summary = format!(
            "cannot start transactions: the coordinator refused its transaction timeout of {} {} \
             with INVALID_TRANSACTION_TIMEOUT",
            duration(ms.saturating_mul(MILLISECOND)),
            times(exchanges.len()),
        );
        incident.advice = format!(
            "choose a positive timeout within the brokers' transaction.max.timeout.ms (15 min by \
             default){}, or raise that limit",
            traffic.library_of(&incident).mention(" in ", Setting::TransactionTimeout),
        );
        incident.scope = traffic.scope(&exchanges);
        incident.scope.transactional_ids.extend(ids);
        incident.figures = vec![
            (Figure::FailedRequests, exchanges.len() as i64),
            (Figure::TransactionTimeoutMs, ms),
        ];
        incident.with_refused_field(traffic)
    });
    incidents.collect()
}

fn expired(traffic: &Traffic<'_>, timeline: &Transactional) -> Option<Incident> {
    let mut expiries: Vec<Expiry<'_>> = Vec::new();
    let mut explained = Vec::new();
    let mut is_aborted = false;
    for event in &timeline.events {
        match event.what {
            TransactionEventKind::Failed(failure) if is_aborted => {
                explained.extend([event.n, failure.last]);
            }
            TransactionEventKind::Failed(failure) => {
                let transaction = event.transaction.and_then(|idx| timeline.transactions.get(idx));
                let expiry =
                    transaction.and_then(|open| expiry(traffic, timeline, open, event.n, failure));
                is_aborted = expiry.is_some();
                explained.extend(is_aborted.then_some(failure.last));
                // A request that TCP held up may be rejected after the next producer has started.
                let counted = expiries.last().map(|last| last.transaction);
                if counted.zip(transaction).is_some_and(|(a, b)| std::ptr::eq(a, b)) {
                    explained.push(event.n);
                } else {
                    expiries.extend(expiry);
                }
            }
            TransactionEventKind::Initialised { .. } | TransactionEventKind::Ended { .. } => {
                is_aborted = false;
            }
            _ => {}
        }
    }
    let longest = expiries.iter().max_by_key(|expiry| expiry.age)?;
    let timeout_ms = longest.timeout_ms.unwrap_or(TRANSACTION_TIMEOUT / MILLISECOND);
    let evidence = expiries.iter().map(|expiry| {
        let code = expiry.failure.code;
        let detail = format!("{} after {}", ErrorCode(code), duration(expiry.age));
        Evidence::field(&expiry.rejected, FieldRef::error(code), detail)
    });
    let subject = Text::named("transactional id", &timeline.id);
    let mut incident = Incident::new(IncidentKind::TransactionTimeout, subject, evidence.collect());
    let n_records: u64 = expiries.iter().map(|expiry| expiry.transaction.records).sum();
    incident.summary = format!(
        "the coordinator aborted {} with {} for taking too long: {} stayed open for up to {}, \
         {} {}, and {} failed with {}",
        counted(expiries.len(), "transaction"),
        counted(n_records, "record"),
        if expiries.len() == 1 { "it" } else { "they" },
        duration(longest.age),
        match longest.timeout_ms {
            Some(_) => "with a timeout of",
            None => "while the default timeout is",
        },
        duration(timeout_ms.saturating_mul(MILLISECOND)),
        longest.rejected.api_key(),
        ErrorCode(longest.failure.code),
    );
    incident.advice = format!(
        "commit sooner, or raise the timeout above {}{}, within the brokers' \
         transaction.max.timeout.ms",
        duration(longest.age),
        traffic.library_of(&incident).mention(" with ", Setting::TransactionTimeout),
    );
    incident.scope = traffic.scope(expiries.iter().map(|expiry| &expiry.rejected));
    let partitions = expiries.iter().flat_map(|expiry| &expiry.transaction.partitions);
    incident.scope.topics.extend(partitions.map(|(topic, _)| topic.to_string()));
    incident.scope.transactional_ids.insert(timeline.id.to_string());
    incident.explained_exchanges = explained;
    incident.figures = vec![
        (Figure::Transactions, expiries.len() as i64),
        (Figure::Records, n_records as i64),
        (Figure::DurationMs, longest.age / MILLISECOND),
    ];
    incident.figures.extend(longest.timeout_ms.map(|ms| (Figure::TransactionTimeoutMs, ms)));
    Some(incident.naming_exchange(longest.rejected.n))
}

fn expiry<'t>(
    traffic: &Traffic<'_>,
    timeline: &Transactional,
    transaction: &'t Transaction,
    n: u32,
    failure: Failure,
) -> Option<Expiry<'t>> {
    if !AFTER_ABORT.contains(&failure.code) || !timeline.shows_ends() {
        return None;
    }
    let (begun, rejected) = transaction.begun.zip(traffic.index.exchange(n as usize))?;
    let age = rejected.response?.time.saturating_sub(begun);
    let cluster = traffic.cluster(&rejected);
    let timeout_ms =
        traffic.history.declarations().transaction_timeout(cluster, &timeline.id, begun);
    (age / MILLISECOND >= timeout_ms.unwrap_or(TRANSACTION_TIMEOUT / MILLISECOND))
        .then_some(Expiry { transaction, failure, rejected, age, timeout_ms })
}
