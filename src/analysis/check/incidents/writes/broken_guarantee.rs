//! `broken-guarantee`: responses contradict what Kafka guarantees, so the broker or a proxy is at
//! fault.
//!
//! One case is reported: an offset has two batches in one leader epoch, an idempotent batch is
//! stored twice, OffsetFetch returns an earlier commit, or offsets descend within a response. A
//! broker reads the limits of a log one after another, so records, the log start offset or the last
//! stable offset must exceed their limit beyond the next response, or 10 times in a row.

use std::collections::BTreeMap;

use crate::analysis::check::{
    evidence::FieldRef,
    incidents::{
        figure::Figure,
        incident::{Incident, RecordHarm},
        kind::IncidentKind,
        partitions::evidence::{Citations, Shown},
        traffic::Traffic,
    },
};
use crate::analysis::history::{
    Absence,
    offsets::{Breach, Guarantee},
    periods::Period,
};
use crate::protocol::event::counted;

/// Reports one incident per cluster and guarantee, since a faulty broker breaks a guarantee for
/// every topic.
pub(super) fn detect(traffic: &Traffic<'_>) -> Vec<Incident> {
    let offsets = traffic.history.offsets();
    let within_epoch = offsets.truncations.iter().filter(|truncation| truncation.is_within_epoch);
    let reuses = within_epoch.map(|truncation| Breach {
        guarantee: Guarantee::UniqueOffsets,
        partition: truncation.partition,
        at: truncation.resumed,
        other: truncation.reached,
        batch: None,
    });
    let mut by_guarantee: BTreeMap<_, Vec<Breach>> = BTreeMap::new();
    for breach in offsets.audit.breaches.iter().copied().chain(reuses) {
        let cluster = offsets.reader.instance(breach.partition.topic).cluster;
        by_guarantee.entry((breach.guarantee, cluster)).or_default().push(breach);
    }
    by_guarantee.values().filter_map(|breaches| incident(traffic, breaches)).collect()
}

/// Describes a broken guarantee: what the broker did, the consequence for clients, and the harm to
/// records.
fn describe(breach: &Breach) -> (String, &'static str, RecordHarm) {
    let offset = breach.at.offset;
    let other = breach.other.offset;
    match breach.guarantee {
        Guarantee::UniqueOffsets => (
            format!("went back from offset {other} to {offset} within one leader epoch"),
            "different records got the same offsets",
            RecordHarm::Lost,
        ),
        Guarantee::StoredOnce => (
            format!("stored one batch of an idempotent producer at offsets {other} and {offset}"),
            "consumers get its records twice",
            RecordHarm::Duplicated,
        ),
        Guarantee::CommitKept => (
            format!("returned the committed offset {offset} after it had accepted {other}"),
            "the group reads records again",
            RecordHarm::Intact,
        ),
        Guarantee::RecordsBelowHigh => (
            format!("delivered records up to offset {offset}, past the high watermark {other}"),
            "consumers get records that may not be replicated",
            RecordHarm::Intact,
        ),
        Guarantee::RecordsBelowStable => (
            format!("delivered records up to offset {offset}, past the last stable offset {other}"),
            "read_committed consumers get records of open transactions",
            RecordHarm::Intact,
        ),
        Guarantee::AscendingOffsets => (
            format!("put offset {offset} after {other} in one response"),
            "consumers skip or repeat records",
            RecordHarm::Intact,
        ),
        Guarantee::StableWithinHigh => (
            format!("gave the last stable offset {offset}, above the high watermark {other}"),
            "consumers cannot tell where the log ends",
            RecordHarm::Intact,
        ),
        Guarantee::StartWithinHigh => (
            format!("gave the log start offset {offset}, above the high watermark {other}"),
            "consumers cannot tell which offsets exist",
            RecordHarm::Intact,
        ),
    }
}

/// The field to cite in the faulty response. An earlier batch may have the same offset.
fn faulty_field(breach: &Breach) -> Shown {
    match breach.batch {
        Some(nth) => Shown::Own(FieldRef::response(&["base_offset", "offset"]).in_nth_batch(nth)),
        None => shown(breach.guarantee, breach.at.offset),
    }
}

/// The response field to cite for a broken guarantee: the contradictory offset, or the watermark
/// that the records exceed.
fn shown(guarantee: Guarantee, offset: i64) -> Shown {
    Shown::Own(match guarantee {
        Guarantee::UniqueOffsets => return Shown::LogEnd(offset),
        Guarantee::CommitKept => return Shown::Position,
        Guarantee::StoredOnce | Guarantee::AscendingOffsets => {
            FieldRef::holding(&["base_offset", "offset", "Records"], offset)
        }
        Guarantee::RecordsBelowHigh => FieldRef::response(&["HighWatermark"]),
        Guarantee::RecordsBelowStable | Guarantee::StableWithinHigh => {
            FieldRef::response(&["LastStableOffset"])
        }
        Guarantee::StartWithinHigh => FieldRef::response(&["LogStartOffset"]),
    })
}

fn incident(traffic: &Traffic<'_>, breaches: &[Breach]) -> Option<Incident> {
    let offsets = traffic.history.offsets();
    let first = breaches.iter().min_by_key(|breach| (breach.at.time, breach.partition))?;
    let mut evidence = Citations::default();
    for breach in breaches {
        evidence.add(breach.at.n, breach.partition, faulty_field(breach), describe(breach).0);
    }
    evidence.name(first.at.n, first.partition, faulty_field(first), describe(first).0);
    let detail = format!("states offset {}", first.other.offset);
    evidence.add(
        first.other.n,
        first.partition,
        shown(first.guarantee, first.other.offset),
        detail,
    );
    let subject = "partition " + offsets.label(first.partition);
    let kind = IncidentKind::BrokenGuarantee;
    let mut incident = evidence.incident(traffic, offsets, kind, subject, None);
    let (violation, consequence, records) = describe(first);
    incident.summary = format!(
        "the broker {violation}, so {consequence} ({})",
        counted(breaches.len(), "such case"),
    );
    incident.advice = "Kafka's protocol rules this out and no client setting causes it; report \
                       these exchanges to the maker of the broker, or of a proxy before it"
        .to_owned();
    incident.records = records;
    incident.figures = vec![
        (Figure::Cases, breaches.len() as i64),
        (Figure::Offset, first.at.offset),
        (Figure::ContradictedOffset, first.other.offset),
    ];
    if first.guarantee == Guarantee::CommitKept {
        // An OffsetCommit that the capture missed may have lowered the committed offset.
        incident.absences.push(Absence {
            period: Period::new(first.other.time, first.at.time),
            client: None,
            server: Some(traffic.index.exchange(first.at.n as usize)?.server()),
        });
    }
    Some(incident)
}
