//! `duplicate-writes`: a producer without idempotence retries a batch that was already stored.

use std::collections::BTreeMap;

use crate::analysis::check::{
    evidence::FieldRef,
    incidents::{
        incident::Incident,
        kind::IncidentKind,
        libraries::Library,
        partitions::evidence::{Citations, Shown},
        requests::wording::{clients, times},
        settings::Setting,
        traffic::Traffic,
    },
};
use crate::analysis::history::{
    Absence,
    offsets::{Duplicate, Offsets},
    periods::Period,
};
use crate::protocol::event::counted;
use crate::protocol::explain::ErrorCode;
use crate::protocol::schema::error_codes::NOT_LEADER_OR_FOLLOWER;

/// Reports one incident per topic. The retries after a leader change are left to `stats`, since
/// every controlled restart causes them.
pub(super) fn detect(traffic: &Traffic<'_>) -> Vec<Incident> {
    let offsets = traffic.history.offsets();
    let mut topics: BTreeMap<usize, Vec<&Duplicate>> = BTreeMap::new();
    for duplicate in &offsets.duplicates {
        if duplicate.error != Some(NOT_LEADER_OR_FOLLOWER) {
            topics.entry(duplicate.partition.topic).or_default().push(duplicate);
        }
    }
    let topics = topics.into_values();
    topics.filter_map(|duplicates| incident(traffic, offsets, &duplicates)).collect()
}

fn incident(traffic: &Traffic<'_>, offsets: &Offsets<'_>, all: &[&Duplicate]) -> Option<Incident> {
    let mut evidence = Citations::default();
    for it in all {
        let (offset, retry) = it.offset.zip(it.retry)?;
        let detail = format!("stored at offset {offset}, and again at {}", retry.offset);
        let field = match (it.error, it.first.response) {
            (Some(code), _) => FieldRef::error(code),
            (None, Some(_)) => FieldRef::response(&["BaseOffset"]),
            (None, None) => FieldRef::request(&["Records"]),
        };
        evidence.add(it.first.n, it.partition, Shown::Own(field), detail);
    }
    let example = all.first()?;
    let (offset, retry) = example.offset.zip(example.retry)?;
    let detail =
        format!("the retry stores the records of offset {offset} again at {}", retry.offset);
    evidence.name(
        retry.n,
        example.partition,
        Shown::Own(FieldRef::response(&["BaseOffset"])),
        detail,
    );
    let subject = format!("topic {}", offsets.reader.topic(example.partition));
    let mut incident =
        evidence.incident((traffic, offsets), IncidentKind::DuplicateWrites, subject, None);
    let records: i64 = all.iter().map(|it| it.repeated).sum();
    let outcome = match (example.error, example.first.response) {
        (Some(code), _) => format!("got {}", ErrorCode(code)),
        (None, None) => "got no response".to_owned(),
        (None, Some(_)) => "was acknowledged too late or in vain".to_owned(),
    };
    incident.summary = format!(
        "stored {} twice: {} sent a stored batch again {}, without a producer id; the first \
         {outcome} and is at offsets {} and {} of partition {}",
        counted(records as usize, "record"),
        clients(all.iter().map(|it| traffic.client(&it.first))),
        times(all.len()),
        offset,
        retry.offset,
        example.partition.index,
    );
    let library = traffic.library_of(&incident);
    let remedy = match library {
        Library::KafkaGo => {
            "kafka-go has no idempotent producer, so let consumers discard repeats".to_owned()
        }
        _ => format!(
            "make the producer idempotent{}{}, so that brokers discard its retries",
            library.mention(" with ", Setting::Idempotence),
            library.mention(", which needs ", Setting::AcksAll),
        ),
    };
    incident.advice = remedy;
    // A write that the capture dropped may be what fills a hole.
    let other_writes = all.iter().map(|it| {
        Some(Absence {
            period: Period::new(it.hole_since?, it.retry?.time),
            client: None,
            server: Some(it.first.server()),
        })
    });
    incident.absences = other_writes.collect::<Option<_>>().unwrap_or_default();
    incident.figures = vec![("batches", all.len() as i64), ("records", records)];
    Some(incident)
}
