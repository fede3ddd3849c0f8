//! `throttled`: clients that brokers slow down to enforce a quota.

use std::collections::BTreeMap;

use super::wording::api_name;
use crate::analysis::check::{
    evidence::{Evidence, FieldRef},
    incidents::{
        incident::Incident,
        kind::IncidentKind,
        phrases::{duration, list},
        settings::Setting,
        traffic::{ClientKey, Traffic},
    },
};
use crate::protocol::event::{MILLISECOND, SECOND, counted};
use crate::protocol::schema::ApiKey;
use crate::source::session::Exchange;

/// The least total delay to report: one quota sample (`quota.window.size.seconds`). Less is a
/// burst that the quota smoothed out.
const MIN_DELAY: i64 = SECOND;

/// A response with a throttle time.
struct Throttle {
    exchange: Exchange,
    start: i64,
    nanos: i64,
}

/// Reports one incident per cluster and client id, to which quotas apply whatever the host.
pub(super) fn detect(traffic: &Traffic<'_>) -> Vec<Incident> {
    let mut by_client: BTreeMap<_, Vec<Throttle>> = BTreeMap::new();
    for exchange in traffic.index.throttled_exchanges() {
        let Some((response, ms @ 1..)) =
            exchange.response.zip(traffic.index.throttle_ms(&exchange))
        else {
            continue;
        };
        let mut client = traffic.client(&exchange);
        client.address = client.address.filter(|_| client.id.is_empty());
        let nanos = i64::from(ms) * MILLISECOND;
        // Before KIP-219 the delay precedes the response; since then it follows.
        let start = match traffic.index.latency_net(&exchange) == exchange.latency() {
            true => response.time,
            false => response.time.saturating_sub(nanos),
        };
        by_client.entry((client, traffic.cluster(&exchange))).or_default().push(Throttle {
            exchange,
            start,
            nanos,
        });
    }
    let clients = by_client.into_iter();
    clients.filter_map(|((client, _), throttles)| report(traffic, client, throttles)).collect()
}

fn report(
    traffic: &Traffic<'_>,
    client: ClientKey<'_>,
    mut throttles: Vec<Throttle>,
) -> Option<Incident> {
    throttles.sort_by_key(|throttle| throttle.start);
    // Delays on parallel connections and pipelined requests overlap, and count once.
    let (mut delay, mut until) = (0_i64, i64::MIN);
    let mut by_api: BTreeMap<(&str, ApiKey), i64> = BTreeMap::new();
    for Throttle { exchange, start, nanos } in &throttles {
        let end = start.saturating_add(*nanos).max(until);
        delay = delay.saturating_add(end - until.max(*start));
        until = end;
        let total = by_api.entry((api_name(exchange), exchange.api_key())).or_default();
        *total = total.saturating_add(*nanos);
    }
    if delay < MIN_DELAY {
        return None;
    }
    let period = until.saturating_sub(throttles.first()?.start);
    let longest = throttles.iter().map(|throttle| throttle.nanos).max()?;
    let (&(_, main_api), _) = by_api.iter().max_by_key(|(_, total)| **total)?;
    let library = traffic.library(throttles.iter().map(|throttle| throttle.exchange.connection));
    // Any response can be throttled for request time, but only these for bytes or mutations.
    let advice = match main_api {
        ApiKey::PRODUCE => &format!(
            "raise the producer_byte_rate quota (or request_percentage) of this user or client id with kafka-configs.sh, or send less{}",
            library.mention(", for example with ", Setting::Compression),
        ),
        ApiKey::FETCH | ApiKey::SHARE_FETCH => {
            "raise the consumer_byte_rate quota (or request_percentage) of this user or client id with kafka-configs.sh, or fetch less"
        }
        ApiKey::CREATE_TOPICS | ApiKey::CREATE_PARTITIONS | ApiKey::DELETE_TOPICS => {
            "raise the controller_mutation_rate quota of this user or client id with kafka-configs.sh, or create and delete partitions more slowly"
        }
        _ => {
            "raise the request_percentage quota of this user or client id with kafka-configs.sh, or send fewer requests"
        }
    };
    let evidence = throttles.iter().map(|throttle| {
        let detail = format!("throttled for {}", duration(throttle.nanos));
        Evidence::field(&throttle.exchange, FieldRef::response(&["ThrottleTimeMs"]), detail)
    });
    Some(Incident {
        summary: format!(
            "a quota held it back for {} of {}, in {} to {}; the longest delay was {}",
            duration(delay),
            duration(period),
            counted(throttles.len(), "response"),
            list(by_api.keys().map(|(name, _)| name)),
            duration(longest),
        ),
        advice: advice.to_owned(),
        primary: throttles.iter().position(|throttle| throttle.nanos == longest),
        scope: traffic.scope(throttles.iter().map(|throttle| &throttle.exchange)),
        figures: vec![
            ("throttled_responses", throttles.len() as i64),
            ("throttled_ms", delay / MILLISECOND),
            ("duration_ms", period / MILLISECOND),
            ("max_throttle_ms", longest / MILLISECOND),
        ],
        ..Incident::new(IncidentKind::Throttled, client.to_string(), evidence.collect())
    })
}
