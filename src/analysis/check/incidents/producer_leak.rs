//! `producer-leak`: a host keeps asking for new producer ids. Brokers remember each for a day
//! (`producer.id.expiration.ms`).

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};

use super::{figure::Figure, incident::Incident, kind::IncidentKind, traffic::Traffic};
use crate::analysis::check::evidence::{Evidence, FieldRef};
use crate::protocol::event::{MILLISECOND, MINUTE, SECOND, counted, duration};
use crate::protocol::schema::ApiKey;
use crate::source::session::Exchange;

/// A host leaks producers if it obtains 20 new producer ids within a minute. At that rate, a broker
/// holds about 30,000 ids during the day of `producer.id.expiration.ms`.
const MIN_IDS: usize = 20;

/// The new producer ids must be spread over at least 5 different seconds, because a healthy
/// application creates all its producers at once when it starts.
const MIN_SECONDS: usize = 5;

pub(super) fn detect(traffic: &Traffic<'_>) -> Vec<Incident> {
    // Java numbers its client ids, so only the address identifies the application.
    let mut by_host: BTreeMap<_, Vec<Exchange>> = BTreeMap::new();
    let mut ids = HashSet::new();
    let mut granted = HashMap::new();
    for exchange in traffic.of_api(ApiKey::INIT_PRODUCER_ID) {
        let cluster = traffic.cluster(&exchange);
        let id = traffic.response(&exchange).and_then(|response| response.int("ProducerId"));
        if let Some(host) = traffic.client(&exchange).address
            && let Some(id) = id.filter(|&id| id >= 0 && ids.insert((cluster, id)))
        {
            granted.insert(exchange.n, id);
            by_host.entry((host, cluster)).or_default().push(exchange);
        }
    }
    let is_leak = |window: &[Exchange]| {
        let seconds: BTreeSet<_> = window.iter().map(|exchange| exchange.time() / SECOND).collect();
        seconds.len() >= MIN_SECONDS && span(window) <= MINUTE
    };
    by_host.retain(|_, exchanges| exchanges.windows(MIN_IDS).any(is_leak));
    let incidents = by_host.into_iter().map(|((host, _), exchanges)| {
        let n_ids = exchanges.len();
        let span = span(&exchanges);
        let evidence: Vec<_> = exchanges
            .iter()
            .filter_map(|exchange| {
                let detail = format!("new producer id {}", granted.get(&exchange.n)?);
                Some(Evidence::field(exchange, FieldRef::response(&["ProducerId"]), detail))
            })
            .collect();
        Incident {
            summary: format!(
                "obtained {} in {}",
                counted(n_ids, "new producer id"),
                duration(span)
            ),
            advice: advice(traffic, &exchanges).to_owned(),
            scope: traffic.scope(&exchanges),
            figures: vec![
                (Figure::ProducerIds, n_ids as i64),
                (Figure::DurationMs, span / MILLISECOND),
            ],
            ..Incident::new(IncidentKind::ProducerLeak, format!("host {host}"), evidence)
        }
    });
    incidents.collect()
}

/// A producer has one open transaction at a time, so a two-phase commit cannot share one producer.
fn advice(traffic: &Traffic<'_>, exchanges: &[Exchange]) -> &'static str {
    let n_transactional = exchanges
        .iter()
        .rev()
        .take(MIN_IDS)
        .filter_map(|exchange| traffic.request(exchange))
        .filter(|request| request.text("TransactionalId").is_some())
        .count();
    if n_transactional > MIN_IDS / 2 {
        "reuse transactional ids or, if a framework takes new ones at each checkpoint, checkpoint \
         less often, since brokers keep every id in memory for transactional.id.expiration.ms"
    } else {
        "create one producer and share it, since brokers keep the state of every producer id in \
         memory for producer.id.expiration.ms"
    }
}

fn span(exchanges: &[Exchange]) -> i64 {
    let ends = exchanges.first().zip(exchanges.last());
    ends.map_or(0, |(first, last)| last.time().saturating_sub(first.time()))
}
