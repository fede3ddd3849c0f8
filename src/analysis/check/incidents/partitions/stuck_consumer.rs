//! `stuck-consumer`: a consumer receives the same records again and again, and never gets past them.

use std::collections::BTreeMap;

use foldhash::HashMap;

use super::evidence::{Citations, Shown, by_consumer, is_mask, nothing_between, quoted_key};
use crate::analysis::check::{
    evidence::FieldRef,
    incidents::{incident::Incident, kind::IncidentKind, phrases::duration, traffic::Traffic},
};
use crate::analysis::history::{
    groups::{Group, GroupAnalysis, GroupEventKind},
    offsets::{Consumer, FetchRun, Offsets, batches, partition_of, visit_records},
};
use crate::protocol::event::{MILLISECOND, counted};
use crate::protocol::payload::guess;
use crate::protocol::records::Codec;
use crate::protocol::schema::{
    Direction,
    error_codes::{FENCED_MEMBER_EPOCH, UNKNOWN_MEMBER_ID},
};
use crate::source::session::{Partition, PartitionReader};

/// Without a group, a few reads from one offset may be somebody looking at a record.
const MIN_ATTEMPTS_WITHOUT_GROUP: usize = 5;
/// The records of this many partitions are searched for the cause.
const MAX_EXAMINED: usize = 16;

/// A record that may be the obstacle. The variants are in ascending order of suspicion.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Suspicion {
    /// It is at the offset where the consumer starts.
    First,
    /// It starts the first batch with the newest codec.
    Compressed,
    /// Its value has another format than most.
    Unusual,
}

/// The offset, ordinal and description of a record.
type Example = (i64, u32, String);

struct Suspect {
    suspicion: Suspicion,
    offset: i64,
    /// The exchange that delivered it.
    n: u32,
    /// The record, or the attributes of its batch.
    field: FieldRef,
    description: String,
}

pub(super) fn detect(traffic: &Traffic<'_>, offsets: &Offsets<'_>) -> Vec<Incident> {
    let timelines: HashMap<(usize, &str), &Group> = traffic
        .groups()
        .iter()
        .filter_map(|group| {
            let exchange = traffic.index.exchange(group.events.first()?.n as usize)?;
            Some(((traffic.history.topology.cluster_of(&exchange), &*group.id), group))
        })
        .collect();
    let consumers = by_consumer(traffic).into_iter();
    let incidents = consumers.filter_map(|((consumer, cluster), flows)| {
        let stalls = flows.iter().map(|(at, flow)| (*at, flow.stall()));
        let mut stalls = Vec::from_iter(stalls.filter(|(_, passes)| match consumer {
            Consumer::Group(_) => !passes.is_empty(),
            // Tools read from the beginning each time.
            Consumer::Client(_) => {
                let is_inside =
                    |it: &FetchRun| it.bounds.is_none_or(|(start, _)| start < it.start.offset);
                passes.len() >= MIN_ATTEMPTS_WITHOUT_GROUP && passes.iter().all(is_inside)
            }
        }));
        stalls.sort_by_key(|(_, passes)| std::cmp::Reverse(passes.len()));
        let since = stalls.first()?.1.first()?.start.time;
        let timeline = consumer.group().and_then(|id| timelines.get(&(cluster, id)));
        if timeline.is_some_and(|group| is_evicted(group, since)) {
            return None;
        }
        incident(traffic, offsets, consumer, &stalls)
    });
    incidents.collect()
}

/// Whether a member is too slow for its timeouts, and so starts again although it has not failed.
fn is_evicted(group: &Group, since: i64) -> bool {
    let mut events = group.events.iter().filter(|event| event.time >= since);
    GroupAnalysis::of(group).poll_timeouts.iter().any(|timeout| timeout.time >= since)
        || events.any(|event| {
            matches!(event.what, GroupEventKind::Failed(failure)
                if [UNKNOWN_MEMBER_ID, FENCED_MEMBER_EPOCH].contains(&failure.code))
        })
}

fn incident(
    traffic: &Traffic<'_>,
    offsets: &Offsets<'_>,
    consumer: &Consumer<'_>,
    stalls: &[(Partition, &[FetchRun])],
) -> Option<Incident> {
    let mut evidence = Citations::default();
    for (partition, passes) in stalls {
        for FetchRun { start, .. } in *passes {
            evidence.add(
                start.n,
                *partition,
                Shown::Position,
                format!("fetches from offset {}", start.offset),
            );
        }
    }
    let examined = stalls.iter().take(MAX_EXAMINED).rev();
    let examined =
        examined.map(|&(at, passes)| (at, passes, suspect(traffic, offsets, at, passes)));
    let (partition, passes, suspect) =
        examined.max_by_key(|it| it.2.as_ref().map(|it| it.suspicion))?;
    let (first, last) = (passes.first()?.start, passes.last()?.start);
    let period = last.time.saturating_sub(first.time);
    let mut summary = format!(
        "is stuck at offset {} of {}: it received the records there {} times in {} and never got \
         past them",
        first.offset,
        offsets.reader.label(partition),
        passes.len(),
        duration(period),
    );
    if stalls.len() > 1 {
        summary += &format!(" (likewise on {})", counted(stalls.len() - 1, "other partition"));
    }
    let mut figures = vec![
        ("partitions", stalls.len() as i64),
        ("partition", partition.index.into()),
        ("offset", first.offset),
        ("attempts", passes.len() as i64),
        ("duration_ms", period / MILLISECOND),
    ];
    if let Some(Suspect { offset, n, field, description, .. }) = &suspect {
        let detail = format!("the record at offset {offset} {description}");
        evidence.name(*n, partition, Shown::Own(field.clone()), detail);
        summary += &format!("; the record at offset {offset} (exchange {n}) {description}");
        figures.push(("record_offset", *offset));
    }
    let codec = match suspect.map(|it| it.suspicion) {
        Some(Suspicion::Compressed) => "check that the consumer supports this codec, and ",
        _ => "",
    };
    let (kind, subject) = (IncidentKind::StuckConsumer, consumer.to_string());
    let mut incident = Incident {
        summary,
        advice: format!(
            "{codec}look in the consumer's log for why it fails; then fix it, or let it set such \
             records aside; moving the offset past the record (kafka-consumer-groups.sh \
             --reset-offsets) loses that record"
        ),
        figures,
        absences: vec![nothing_between(traffic, first, last)],
        ..evidence.incident((traffic, offsets), kind, subject, consumer.group())
    };
    // Each attempt ends with its connections, and abandons the fetches in flight.
    let abandoned = stalls.iter().flat_map(|(_, passes)| passes.iter());
    incident.explained_exchanges = abandoned.map(|pass| pass.position.n).collect();
    Some(incident)
}

/// The most suspicious of the records that the first attempt received.
fn suspect(
    traffic: &Traffic<'_>,
    offsets: &Offsets<'_>,
    partition: Partition,
    passes: &[FetchRun],
) -> Option<Suspect> {
    let mut deliveries = passes.iter().filter_map(|pass| pass.delivery);
    // The last delivery has the same records, and more to compare them with.
    let (first, last) = (deliveries.next()?, deliveries.next_back()?);
    let range = passes.first()?.start.offset..first.offset;
    let mut reader = PartitionReader::new(traffic.session, super::RULES);
    reader.read(&traffic.index.exchange(last.n as usize)?, Direction::Response);
    let label = offsets.reader.label(partition);
    let row = reader.body.rows.iter().find(|row| reader.label(row.partition) == label);
    let headers = batches(row.map_or(&[][..], |row| reader.records(row))).map(|(batch, _)| batch);
    let compressed =
        headers.filter(|it| it.last_offset >= range.start && it.base_offset < Some(range.end));
    let compressed = compressed.min_by_key(|batch| -batch.attributes.codec_number());
    let compressed: Option<(i64, i64, Codec)> = compressed.and_then(|it| {
        Some((
            it.base_offset.unwrap_or(it.last_offset),
            it.base_offset.unwrap_or(0).max(range.start),
            it.attributes.codec()?,
        ))
    });
    // The number of records with each format, and the first in the range.
    let mut formats: BTreeMap<Format, (usize, Option<Example>)> = BTreeMap::new();
    visit_records((traffic.session, traffic.index), last.n, |record| {
        if partition_of(&offsets.reader, record) == Some(partition) {
            let (count, example) = formats.entry(Format::of(record.value)).or_default();
            *count += 1;
            if let Some(offset) = record.offset.filter(|at| example.is_none() && range.contains(at))
            {
                *example = Some((offset, record.ordinal, describe(record.key, record.value)));
            }
        }
    });
    let total: usize = formats.values().map(|(count, _)| count).sum();
    let has_usual = formats.values().any(|(count, _)| count * 2 > total);
    let examples = formats.into_values();
    let examples = examples.filter_map(|(count, it)| Some((count * 2 > total || !has_usual, it?)));
    let record = |ordinal| FieldRef::response(&[]).in_record(ordinal);
    let (suspicion, offset, field, description) = match (examples.min(), compressed) {
        (Some((false, (offset, ordinal, text))), _) => {
            (Suspicion::Unusual, offset, record(ordinal), format!("differs from most: it {text}"))
        }
        (_, Some((base, offset, codec))) => {
            let attributes = FieldRef::response(&["attributes"]).in_batch();
            let field = attributes.beside_int(&["base_offset", "offset"], base);
            (Suspicion::Compressed, offset, field, format!("is the first in a {codec} batch"))
        }
        (Some((true, (offset, ordinal, text))), None) => {
            (Suspicion::First, offset, record(ordinal), text)
        }
        (None, None) => return None,
    };
    Some(Suspect { suspicion, offset, n: last.n, field, description })
}

/// The formats of values that one deserialiser would not all accept.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Format {
    Null,
    Json,
    /// It starts with the magic byte of a Schema Registry.
    Framed,
    Other,
}

impl Format {
    fn of(value: Option<&[u8]>) -> Format {
        match value {
            None => Format::Null,
            Some([0, _, _, _, _, ..]) => Format::Framed,
            Some(bytes) if serde_json::from_slice::<serde_json::Value>(bytes).is_ok() => {
                Format::Json
            }
            Some(_) => Format::Other,
        }
    }
}

fn describe(key: Option<&[u8]>, value: Option<&[u8]>) -> String {
    let key = quoted_key(key).map_or(String::new(), |key| format!("the key {key} and "));
    let Some(value) = value else {
        return format!("has {key}a null value");
    };
    let format = guess(value).filter(|_| !is_mask(value));
    let format = format.map_or(String::new(), |it| format!(" that looks like {it}"));
    format!("has {key}a value of {}{format}", counted(value.len(), "byte"))
}
