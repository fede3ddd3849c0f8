//! `metadata-storm`: a client keeps asking for metadata that it has already received.

use foldhash::{HashMap, HashSet};

use super::bursts;
use crate::analysis::check::{
    evidence::FieldRef,
    incidents::{
        figure::Figure, incident::Incident, kind::IncidentKind, settings::Setting, traffic::Traffic,
    },
};
use crate::protocol::event::{duration, times};
use crate::protocol::schema::{ApiKey, error_codes::*};

/// Repeated Metadata requests above this rate are a storm. Clients refresh every 5 minutes
/// (`metadata.max.age.ms`), and their retries slow down to one per second (`retry.backoff.max.ms`)
/// or, in Sarama, stay at four.
const REQUESTS_PER_SECOND: usize = 5;
/// The most Metadata requests that one ListOffsets accounts for: to list the topics, to describe
/// them, and to find their leaders.
const REQUESTS_PER_LOOKUP: usize = 3;
/// The errors after which a client is expected to ask again.
const RETRIABLE: [i16; 3] = [UNKNOWN_TOPIC_OR_PARTITION, LEADER_NOT_AVAILABLE, UNKNOWN_TOPIC_ID];

pub(super) fn detect(traffic: &Traffic<'_>) -> Vec<Incident> {
    let mut asked = HashSet::default();
    let repeated = traffic.of_api(ApiKey::METADATA).filter(|exchange| {
        let errors = traffic.index.sent_errors(exchange);
        exchange.response.is_some_and(|response| response.is_fully_captured())
            && !errors.iter().any(|code| RETRIABLE.contains(code))
            && !asked.insert((exchange.connection, exchange.topics.idx()))
    });
    let clients = bursts::by_client(traffic, repeated, REQUESTS_PER_SECOND).into_iter();
    let mut offset_lookups: HashMap<_, usize> = HashMap::default();
    for exchange in traffic.of_api(ApiKey::LIST_OFFSETS) {
        *offset_lookups
            .entry((traffic.cluster(&exchange), traffic.client(&exchange)))
            .or_default() += 1;
    }
    let incidents = clients.filter_map(|(client, bursts)| {
        let requests = bursts.iter().flatten();
        let responses = requests.filter_map(|sent| sent.exchange(traffic)?.response);
        let bytes: i64 = responses.map(|response| i64::from(response.size)).sum();
        let first = bursts.first()?.first()?.exchange(traffic)?;
        let is_for_all_topics = traffic.request(&first).is_some_and(|request| {
            // A null array asks for all topics. Metadata version 0 uses an empty array instead.
            let is_version_0 = matches!(first.api, Some((_, 0)));
            request.array("Topics").is_none_or(|topics| is_version_0 && topics.is_empty())
        });
        let n_lookups = offset_lookups.get(&(traffic.cluster(&first), traffic.client(&first)));
        let polls_offsets =
            n_lookups.is_some_and(|n| n * REQUESTS_PER_LOOKUP >= bursts.iter().flatten().count());
        let kind = IncidentKind::MetadataStorm;
        let field = FieldRef::request(&["Topics"]);
        let (mut incident, load) =
            bursts::incident(traffic, kind, client, bursts, &field, |exchange| {
                let size = exchange.response.map_or(0, |response| response.size);
                format!("asks again, and gets {size} bytes")
            })?;
        incident.summary = format!(
            "repeated a Metadata request{} {} in {} ({} per second, {bytes} bytes of \
             responses)",
            if is_for_all_topics { " for all topics" } else { "" },
            times(load.requests),
            duration(load.duration),
            load.per_second,
        );
        incident.advice = if polls_offsets {
            "poll for new offsets less often, as with a longer trigger or scrape interval, since \
             the client also repeats ListOffsets and looks up the leaders for it"
                .to_owned()
        } else {
            format!(
                "cache the result instead of listing or describing topics in a loop{}",
                traffic
                    .library_of(&incident)
                    .mention(", and check for a low ", Setting::MetadataMaxAge),
            )
        };
        if is_for_all_topics {
            // The topics of the cluster say nothing about whom the storm affects.
            incident.scope.topics.clear();
        }
        incident.figures.push((Figure::ResponseBytes, bytes));
        Some(incident)
    });
    incidents.collect()
}
