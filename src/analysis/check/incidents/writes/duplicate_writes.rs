//! `duplicate-writes`: a producer without idempotence retries a batch that was already stored.
//!
//! One case is reported, since it repeats data. The retry has the keys and values of a batch that
//! got no response, a timeout, NOT_LEADER_OR_FOLLOWER, or an acknowledgement that its producer
//! missed or discarded. The retry is acknowledged, and the first attempt was acknowledged, appears in a Fetch
//! response, or fills a hole between acknowledged offsets.

use std::collections::BTreeMap;

use crate::analysis::check::{
    evidence::FieldRef,
    incidents::{
        figure::Figure,
        incident::Incident,
        kind::IncidentKind,
        libraries::Library,
        partitions::evidence::{Citations, Shown},
        requests::wording::clients,
        settings::Setting,
        traffic::Traffic,
    },
};
use crate::analysis::history::{
    Absence,
    offsets::{Duplicate, Offsets},
    periods::Period,
};
use crate::protocol::event::{Text, counted, times};
use crate::protocol::explain::ErrorCode;
use crate::protocol::schema::error_codes::NOT_LEADER_OR_FOLLOWER;

/// Reports one incident per topic.
pub(super) fn detect(traffic: &Traffic<'_>) -> Vec<Incident> {
    let offsets = traffic.history.offsets();
    let mut topics: BTreeMap<usize, Vec<&Duplicate>> = BTreeMap::new();
    for duplicate in &offsets.duplicates {
        topics.entry(duplicate.partition.topic).or_default().push(duplicate);
    }
    let incidents = topics.into_values().filter_map(|duplicates| {
        let is_routine = duplicates.iter().all(|duplicate| follows_handover(traffic, duplicate));
        Some(incident(traffic, offsets, &duplicates)?.note_if(is_routine))
    });
    incidents.collect()
}

/// Whether the first attempt met a leader change that no outage caused. Every controlled restart can
/// do that.
fn follows_handover(traffic: &Traffic<'_>, duplicate: &Duplicate) -> bool {
    let first = &duplicate.first;
    let period = Period::new(first.time(), duplicate.retry.map_or(first.time(), |it| it.time));
    duplicate.error == Some(NOT_LEADER_OR_FOLLOWER)
        && !traffic.history.brokers().has_failed(first.server(), period)
}

fn incident(
    traffic: &Traffic<'_>,
    offsets: &Offsets<'_>,
    duplicates: &[&Duplicate],
) -> Option<Incident> {
    let mut evidence = Citations::default();
    for duplicate in duplicates {
        let (offset, retry) = duplicate.offset.zip(duplicate.retry)?;
        let detail = format!("stored at offset {offset}, and again at {}", retry.offset);
        let field = match (duplicate.error, duplicate.first.response) {
            (Some(code), _) => FieldRef::error(code),
            (None, Some(_)) => FieldRef::response(&["BaseOffset"]),
            (None, None) => FieldRef::request(&["Records"]),
        };
        evidence.add(duplicate.first.n, duplicate.partition, Shown::Own(field), detail);
    }
    let example = duplicates.first()?;
    let (offset, retry) = example.offset.zip(example.retry)?;
    let detail =
        format!("the retry stores the records of offset {offset} again at {}", retry.offset);
    evidence.name(
        retry.n,
        example.retry_partition,
        Shown::Own(FieldRef::response(&["BaseOffset"])),
        detail,
    );
    let subject = Text::named("topic", offsets.reader.topic(example.partition));
    let mut incident =
        evidence.incident(traffic, offsets, IncidentKind::DuplicateWrites, subject, None);
    let records: i64 = duplicates.iter().map(|duplicate| duplicate.repeated).sum();
    let outcome = match (example.error, example.first.response) {
        (Some(code), _) => format!("got {}", ErrorCode(code)),
        (None, None) => "got no response".to_owned(),
        (None, Some(_)) => "was acknowledged".to_owned(),
    };
    let places = match (example.partition.index, example.retry_partition.index) {
        (own, other) if own == other => {
            format!("offsets {offset} and {} of partition {own}", retry.offset)
        }
        (own, other) => format!(
            "offset {offset} of partition {own} and offset {} of partition {other}",
            retry.offset
        ),
    };
    incident.bound = if offsets.may_lack_duplicates { "at least " } else { "" };
    incident.summary = format!(
        "stored {}{} twice: {} sent a stored batch again {}, without a producer id; the first \
         {outcome} and is at {places}",
        incident.bound,
        counted(records as usize, "record"),
        clients(duplicates.iter().map(|duplicate| traffic.client(&duplicate.first))),
        times(duplicates.len()),
    );
    let library = traffic.library_of(&incident);
    incident.advice = match library {
        Library::KafkaGo => {
            "kafka-go has no idempotent producer, so let consumers discard repeats".to_owned()
        }
        _ => format!(
            "make the producer idempotent{}{}, so that brokers discard its retries",
            library.mention(" with ", Setting::IdempotenceOn),
            library.mention(", which needs ", Setting::AcksAll),
        ),
    };
    // If only a hole between acknowledged offsets shows that the first attempt was stored, a
    // Produce request that the capture missed could fill the hole instead.
    let other_writes = duplicates.iter().map(|duplicate| {
        Some(Absence {
            period: Period::new(duplicate.hole_since?, duplicate.retry?.time),
            client: None,
            server: Some(duplicate.first.server()),
        })
    });
    incident.absences = other_writes.collect::<Option<_>>().unwrap_or_default();
    incident.figures = vec![(Figure::Batches, duplicates.len() as i64), (Figure::Records, records)];
    Some(incident)
}
