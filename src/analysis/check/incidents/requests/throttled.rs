//! `throttled`: clients that brokers slow down to enforce a quota.

use std::collections::BTreeMap;

use super::wording::api_name;
use crate::analysis::check::{
    Who,
    evidence::{Evidence, FieldRef},
    incidents::{
        figure::Figure,
        incident::Incident,
        kind::IncidentKind,
        phrases::list,
        settings::Setting,
        traffic::{ClientKey, Traffic},
    },
};
use crate::analysis::history::{
    defaults::QUOTA_WINDOW,
    periods::{Period, Periods},
    waits::throttled_period,
};
use crate::protocol::event::{MILLISECOND, counted, duration};
use crate::protocol::schema::{ApiKey, ApiProperty};
use crate::source::session::Exchange;

/// A client id is reported when its throttle times add up to one quota sample
/// (`quota.window.size.seconds`). A shorter total is a burst that the quota smoothed out.
const MIN_DELAY: i64 = QUOTA_WINDOW;

/// A response with a throttle time.
struct Throttle {
    exchange: Exchange,
    /// When the quota held the client back.
    period: Period,
}

/// Reports one incident per cluster and client id, to which quotas apply whatever the host.
pub(super) fn detect(traffic: &Traffic<'_>) -> Vec<Incident> {
    let mut by_client: BTreeMap<_, Vec<Throttle>> = BTreeMap::new();
    for exchange in traffic.index.throttled_exchanges() {
        let Some(period) = throttled_period(traffic.index, &exchange) else { continue };
        let mut client = traffic.client(&exchange);
        client.address = client.address.filter(|_| client.id.is_empty());
        by_client
            .entry((client, traffic.cluster(&exchange)))
            .or_default()
            .push(Throttle { exchange, period });
    }
    by_client
        .into_iter()
        .filter_map(|((client, _), throttles)| report(traffic, client, throttles))
        .collect()
}

fn report(
    traffic: &Traffic<'_>,
    client: ClientKey<'_>,
    mut throttles: Vec<Throttle>,
) -> Option<Incident> {
    throttles.sort_by_key(|throttle| throttle.period.start);
    // Delays on parallel connections and pipelined requests overlap, and count once.
    let throttled: Periods = throttles.iter().map(|throttle| throttle.period).collect();
    let delay = throttled.length();
    let mut by_api: BTreeMap<(&str, ApiKey), i64> = BTreeMap::new();
    for Throttle { exchange, period } in &throttles {
        let total = by_api.entry((api_name(exchange), exchange.api_key())).or_default();
        *total = total.saturating_add(period.length());
    }
    if delay < MIN_DELAY {
        return None;
    }
    let period = throttled.within(Period::ALWAYS).reduce(Period::union)?.length();
    let longest = throttles.iter().map(|throttle| throttle.period.length()).max()?;
    let (&(_, main_api), _) = by_api.iter().max_by_key(|(_, total)| **total)?;
    let library = traffic.library(throttles.iter().map(|throttle| throttle.exchange.connection));
    // The quota on request time applies to every API. The quotas on bytes and on partition
    // mutations apply only to producing, fetching and changing topics.
    let advice = match main_api {
        ApiKey::PRODUCE => &format!(
            "raise the producer_byte_rate quota (or request_percentage) of this user or client id with kafka-configs.sh, or send less{}",
            library.mention(", for example with ", Setting::Compression),
        ),
        api if api.is(ApiProperty::LongPoll) => {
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
        let detail = format!("throttled for {}", duration(throttle.period.length()));
        Evidence::field(&throttle.exchange, FieldRef::response(&["ThrottleTimeMs"]), detail)
    });
    let (who, n_victims) = senders(traffic, &throttles);
    let victims = match n_victims {
        0 => String::new(),
        n => format!(
            "; one host used most of the quota, which also held back {}",
            counted(n, "other host")
        ),
    };
    Some(Incident {
        summary: format!(
            "a quota held it back for {} of {}, in {} to {}; the longest delay was {}{victims}",
            duration(delay),
            duration(period),
            counted(throttles.len(), "response"),
            list(by_api.keys().map(|(name, _)| name)),
            duration(longest),
        ),
        advice: advice.to_owned(),
        primary: throttles.iter().position(|throttle| throttle.period.length() == longest),
        scope: traffic.scope(throttles.iter().map(|throttle| &throttle.exchange)),
        who: Some(who),
        figures: vec![
            (Figure::ThrottledResponses, throttles.len() as i64),
            (Figure::ThrottledMs, delay / MILLISECOND),
            (Figure::DurationMs, period / MILLISECOND),
            (Figure::MaxThrottleMs, longest / MILLISECOND),
        ],
        ..Incident::new(IncidentKind::Throttled, client.text(), evidence.collect())
    })
}

/// The senders by their bytes. If all are producers, and one has four fifths of the bytes and no fewer
/// requests than any other, the others are only counted. A throttled Fetch response is empty, so it shows
/// no usage.
fn senders(traffic: &Traffic<'_>, throttles: &[Throttle]) -> (Who, usize) {
    let mut bytes: BTreeMap<ClientKey<'_>, u64> = BTreeMap::new();
    let mut requests: BTreeMap<ClientKey<'_>, usize> = BTreeMap::new();
    for Throttle { exchange, .. } in throttles {
        let sizes = exchange.request.iter().chain(&exchange.response).map(|it| u64::from(it.size));
        let (client, size) = (traffic.client(exchange), sizes.sum::<u64>());
        *bytes.entry(client).or_default() += size;
        *requests.entry(client).or_default() += 1;
    }
    let total: u64 = bytes.values().sum();
    let are_writes = throttles.iter().all(|it| it.exchange.api_key() == ApiKey::PRODUCE);
    let most_requests = requests.values().max();
    let dominant = bytes.iter().find(|&(client, &own)| {
        are_writes && 5 * own >= 4 * total && requests.get(client) == most_requests
    });
    match dominant {
        Some((&dominant, _)) => (Who::of([dominant]), bytes.len() - 1),
        None => (Who::ranked(bytes), 0),
    }
}
