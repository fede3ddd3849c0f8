//! Clients that keep looking up a topic, and never get beyond start-up requests.
//!
//! A monitor does the same, but at a steady pace. A producer or consumer backs off between its
//! retries, or also asks for a coordinator or a producer id.

use std::collections::{BTreeMap, BTreeSet};

use super::{MIN_DURATION, Progress, Stage};
use crate::analysis::check::{
    evidence::{Evidence, FieldRef},
    incidents::{
        incident::Incident,
        kind::{Impact, IncidentKind},
        network::connections::canonical,
        phrases::list,
        traffic::{ClientKey, Traffic},
    },
};
use crate::analysis::history::{Absence, defaults::RETRY_BACKOFF, periods::Period, topology::Node};
use crate::protocol::event::{MILLISECOND, SECOND, duration, times};
use crate::protocol::schema::ApiKey;
use crate::source::session::Exchange;

/// How many lookups show that a client is retrying. A healthy one makes up to three at its start.
const MIN_LOOKUPS: usize = 10;

/// The longest mean interval between retries: librdkafka's `reconnect.backoff.max.ms`.
const MAX_INTERVAL: i64 = 10 * SECOND;

pub(super) fn detect<'a>(traffic: &Traffic<'a>, progress: &Progress<'a>) -> Vec<Incident> {
    let client_of = |exchange: &Exchange| {
        let client = traffic.client(exchange);
        ClientKey { address: client.address.map(canonical), ..client }
    };
    let mut by_client: BTreeMap<_, Vec<Exchange>> = BTreeMap::new();
    for lookup in traffic.of_api(ApiKey::METADATA) {
        let client = client_of(&lookup);
        if progress.stage(client) == Stage::Starting && lookup.is_accepted() {
            by_client.entry(client).or_default().push(lookup);
        }
    }
    by_client.retain(|_, lookups| lookups.len() >= MIN_LOOKUPS);
    if by_client.is_empty() {
        return Vec::new();
    }
    let preparations = [ApiKey::FIND_COORDINATOR, ApiKey::INIT_PRODUCER_ID];
    let preparations = preparations.into_iter().flat_map(|api| traffic.of_api(api));
    let preparing: BTreeSet<_> = preparations.map(|exchange| client_of(&exchange)).collect();
    let incidents = by_client.into_iter().filter_map(|(client, mut lookups)| {
        lookups.retain(|lookup| {
            traffic.request(lookup).is_some_and(|request| request.rows("Topics").next().is_some())
        });
        let is_monitor = !preparing.contains(&client) && is_steady(&lookups);
        incident(traffic, client, &lookups).filter(|_| !is_monitor)
    });
    incidents.collect()
}

/// Whether 80% of the intervals between bursts of lookups are within half of their median.
fn is_steady(lookups: &[Exchange]) -> bool {
    let bursts = lookups.chunk_by(|one, next| next.time() - one.time() < RETRY_BACKOFF);
    let starts = Vec::from_iter(bursts.filter_map(|burst| Some(burst.first()?.time())));
    let mut gaps = Vec::from_iter(starts.iter().zip(starts.iter().skip(1)).map(|(a, b)| b - a));
    gaps.sort_unstable();
    let median = gaps.get(gaps.len() / 2).copied().unwrap_or(0);
    let n_near = gaps.iter().filter(|&&gap| 2 * (gap - median).abs() <= median).count();
    // Requests that mostly follow each other without a backoff come from a loop.
    5 * n_near >= 4 * gaps.len() || 5 * starts.len() <= lookups.len()
}

fn incident(
    traffic: &Traffic<'_>,
    client: ClientKey<'_>,
    lookups: &[Exchange],
) -> Option<Incident> {
    let last = lookups.last()?;
    let period = Period::new(lookups.first()?.time(), last.time());
    let durations = MIN_DURATION..=MAX_INTERVAL * lookups.len() as i64;
    if lookups.len() < MIN_LOOKUPS || !durations.contains(&period.length()) {
        return None;
    }
    let history = &traffic.history;
    let numbers: BTreeSet<_> = lookups.iter().map(|lookup| lookup.n).collect();
    let snapshot =
        history.topology.snapshots.iter().rfind(|it| numbers.contains(&it.exchange.n))?;
    let rows = snapshot.topics().iter().flat_map(|topic| &topic.partitions);
    let leaders: BTreeSet<_> =
        rows.map(|row| Node { cluster: snapshot.cluster(), id: row.leader }).collect();
    let addresses = list(leaders.iter().filter_map(|&leader| snapshot.listener(leader)));
    let scope = traffic.scope(lookups);
    let host = traffic.endings.connection(last.connection)?.host();
    let served = &history.reach().served;
    let is_visible = served.n_listed == 1
        || history.capture_gaps().is_taken_on(host)
        || leaders.iter().all(|&leader| served.is_captured(leader));
    let evidence = lookups.iter().map(|lookup| {
        let detail = "no request to a leader follows".to_owned();
        Evidence::field(lookup, FieldRef::response(&["Host"]), detail)
    });
    let incident = Incident {
        summary: format!(
            "looked up {} {} in {}, and {}; Metadata sent it to {addresses}",
            list(&scope.topics),
            times(lookups.len()),
            duration(period.length()),
            match is_visible {
                true => "never produced or fetched",
                false => "neither produced nor fetched at a captured broker",
            },
        ),
        advice: "read the client's log for its last error, and check that its host can resolve \
                 and reach that address"
            .to_owned(),
        scope,
        figures: vec![
            ("lookups", lookups.len() as i64),
            ("duration_ms", period.length() / MILLISECOND),
        ],
        impact: if is_visible { Impact::Failure } else { Impact::Waste },
        absences: vec![Absence { period, client: Some(host), server: None }],
        ..Incident::new(IncidentKind::NoProgress, client.to_string(), evidence.collect())
    };
    (!addresses.is_empty()).then_some(incident)
}
