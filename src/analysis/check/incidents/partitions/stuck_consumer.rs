//! `stuck-consumer`: a consumer receives the same records again and again, and never gets past them.

use std::collections::{BTreeMap, BTreeSet};

use foldhash::HashMap;

use super::evidence::{Citations, Shown, by_consumer, is_mask, nothing_between, quoted_key};
use crate::analysis::check::{
    evidence::FieldRef,
    incidents::{figure::Figure, incident::Incident, kind::IncidentKind, traffic::Traffic},
};
use crate::analysis::history::{
    groups::{Group, GroupAnalysis, GroupEventKind},
    offsets::{Consumer, FetchRun, Offsets, batches, partition_of, visit_records},
};
use crate::protocol::event::{MILLISECOND, counted, duration, times};
use crate::protocol::payload::guess;
use crate::protocol::records::Codec;
use crate::protocol::schema::{
    Direction,
    error_codes::{FENCED_MEMBER_EPOCH, UNKNOWN_MEMBER_ID},
};
use crate::source::session::{Partition, PartitionReader};

/// A consumer without a group is stuck only after this many reads from one offset. Fewer may be
/// somebody inspecting a record.
const MIN_ATTEMPTS_WITHOUT_GROUP: usize = 5;
/// The most partitions of a stuck consumer whose records are decoded to find the record that blocks
/// it.
const MAX_EXAMINED: usize = 16;

/// Why a record is suspected of blocking a consumer, from the weakest reason to the strongest.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Suspicion {
    /// The record is at the offset where the consumer keeps restarting.
    First,
    /// The record starts the first batch with the newest compression codec that the client is not
    /// seen to read.
    Compressed,
    /// The record's value has a different format from most values in the response.
    Unusual,
}

/// The offset, ordinal and description of a record.
type Example = (i64, u32, String);

struct Suspect {
    suspicion: Suspicion,
    offset: i64,
    /// The number of the Fetch exchange that delivered the suspect record.
    n: u32,
    /// The field to cite: the suspect record, or the attributes of its batch if the codec is
    /// suspected.
    field: FieldRef,
    description: String,
    /// The codec, if that is suspected.
    codec: Option<Codec>,
}

pub(super) fn detect(traffic: &Traffic<'_>, offsets: &Offsets<'_>) -> Vec<Incident> {
    let timelines: HashMap<(usize, &str), &Group> = traffic
        .groups()
        .iter()
        .map(|group| ((group.cluster(&traffic.history.topology), &*group.id), group))
        .collect();
    let incidents =
        by_consumer(traffic).into_iter().filter_map(|((consumer, cluster), partitions)| {
            let mut stalls: Vec<_> = partitions
                .iter()
                .map(|(at, progress)| (*at, progress.stall()))
                .filter(|(_, fetch_runs)| match consumer {
                    Consumer::Group(_) => !fetch_runs.is_empty(),
                    // Without a group, repeated reads from the log start offset are ignored, because
                    // command-line tools begin there on every run.
                    Consumer::Client(_) => {
                        let is_inside = |fetch_run: &FetchRun| {
                            fetch_run.bounds.is_none_or(|(start, _)| start < fetch_run.start.offset)
                        };
                        fetch_runs.len() >= MIN_ATTEMPTS_WITHOUT_GROUP
                            && fetch_runs.iter().all(is_inside)
                    }
                })
                .collect();
            stalls.sort_by_key(|(_, fetch_runs)| std::cmp::Reverse(fetch_runs.len()));
            let since = stalls.first()?.1.first()?.start.time;
            let timeline = consumer.group().and_then(|id| timelines.get(&(cluster, id)));
            if timeline.is_some_and(|group| is_evicted(group, since)) {
                return None;
            }
            incident(traffic, offsets, consumer, &stalls)
        });
    incidents.collect()
}

/// Whether a member of the group was evicted or exceeded its poll interval from `since` on. Such a
/// member reads records again because it is slow, not because a record blocks it.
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
    for (partition, fetch_runs) in stalls {
        for FetchRun { start, .. } in *fetch_runs {
            evidence.add(
                start.n,
                *partition,
                Shown::Position,
                format!("fetches from offset {}", start.offset),
            );
        }
    }
    let read = codecs_read(offsets, stalls);
    let examined = stalls.iter().take(MAX_EXAMINED).rev().map(|&(at, fetch_runs)| {
        (at, fetch_runs, suspect(traffic, offsets, at, fetch_runs, &read))
    });
    let (partition, fetch_runs, suspect) =
        examined.max_by_key(|(_, _, suspect)| suspect.as_ref().map(|suspect| suspect.suspicion))?;
    let first = fetch_runs.first()?.start;
    let last = fetch_runs.last()?.start;
    let period = last.time.saturating_sub(first.time);
    let starts_over = starts_over(offsets, consumer, partition);
    let state = if starts_over { "has no committed offset, so it starts over" } else { "is stuck" };
    let mut summary = format!(
        "{state} at offset {} of {}: it fetched the records there {} in {} and never got \
         past them",
        first.offset,
        offsets.label(partition),
        times(fetch_runs.len()),
        duration(period),
    );
    if stalls.len() > 1 {
        summary += &format!(" (likewise on {})", counted(stalls.len() - 1, "other partition"));
    }
    let refused_sizes = fetch_runs.iter().filter_map(|fetch_run| fetch_run.refused_size);
    // A restart can also happen to interrupt a response, but not most of them.
    let n_refused = refused_sizes.clone().count();
    let refused_size = refused_sizes.min().filter(|_| n_refused * 2 >= fetch_runs.len());
    if let Some(size) = refused_size {
        summary += &format!(
            "; it reset the connection during {n_refused} of the responses, which have at least \
             {size} bytes"
        );
    }
    let mut figures = vec![
        (Figure::Partitions, stalls.len() as i64),
        (Figure::Partition, partition.index.into()),
        (Figure::Offset, first.offset),
        (Figure::Attempts, fetch_runs.len() as i64),
        (Figure::DurationMs, period / MILLISECOND),
    ];
    let codec = suspect.as_ref().and_then(|suspect| suspect.codec);
    // Where a group starts over says nothing about how far it got.
    let named = suspect.filter(|suspect| !starts_over || suspect.suspicion == Suspicion::Unusual);
    if let Some(Suspect { offset, n, field, description, .. }) = &named {
        let detail = format!("the record at offset {offset} {description}");
        evidence.name(*n, partition, Shown::Own(field.clone()), detail);
        let n = traffic.session.cited_exchange(*n);
        summary += &format!("; the record at offset {offset} (exchange {n}) {description}");
        figures.push((Figure::RecordOffset, *offset));
    } else if let Some(codec) = codec {
        summary += &format!("; it received a {codec} batch");
    }
    let first_step = match (refused_size, codec) {
        (Some(_), _) => "check that the consumer accepts responses of this size, and ",
        (None, Some(_)) => "check that the consumer supports this codec, and ",
        (None, None) => "",
    };
    let next_steps = if starts_over && named.is_none() {
        ": any record that it received may be the cause; then fix it, and let it commit offsets if it \
         should resume where it stopped"
    } else {
        "; then fix it, or let it set such records aside; moving the offset past the record \
         (kafka-consumer-groups.sh --reset-offsets) loses that record"
    };
    let targets = stalls.iter().filter_map(|(partition, fetch_runs)| {
        Some(format!(
            "offset {} of {}",
            fetch_runs.first()?.start.offset,
            offsets.label(*partition)
        ))
    });
    let kind = IncidentKind::StuckConsumer;
    let subject = consumer.text();
    let mut incident = Incident {
        summary,
        advice: format!("{first_step}look in the consumer's log for why it fails{next_steps}"),
        targets: targets.collect(),
        figures,
        absences: vec![nothing_between(traffic, first, last)],
        ..evidence.incident(traffic, offsets, kind, subject, consumer.group())
    };
    // A restarting consumer closes its connections, so this incident explains the unanswered last
    // fetch of each attempt.
    let abandoned = stalls.iter().flat_map(|(_, fetch_runs)| fetch_runs.iter());
    incident.explained_exchanges = abandoned.map(|fetch_run| fetch_run.position.n).collect();
    Some(incident)
}

/// Whether OffsetFetch shows that a group has no offset in `partition`, and it commits none.
fn starts_over(offsets: &Offsets<'_>, consumer: &Consumer<'_>, partition: Partition) -> bool {
    let Some(group) = consumer.group() else {
        return false;
    };
    let stored = offsets.groups.get(group).and_then(|it| it.stored.get(&partition));
    let highest = stored.and_then(|stored| stored.resumes.iter().map(|it| it.offset).max());
    highest.is_some_and(|offset| offset < 0)
        && !offsets.committed.get(group).is_some_and(|it| it.contains_key(&partition))
}

/// The codecs of the batches that the stuck clients got past. A client may prefetch beyond the offset
/// at which it is stuck, so later batches of such a partition do not count.
fn codecs_read(offsets: &Offsets<'_>, stalls: &[(Partition, &[FetchRun])]) -> BTreeSet<i16> {
    let client_of = |connection| Some(offsets.fetchers.get(&connection)?.client);
    let attempts = || stalls.iter().filter_map(|&(at, fetch_runs)| Some((at, fetch_runs.last()?)));
    let clients: BTreeSet<_> = attempts().map(|(_, it)| client_of(it.connection)).collect();
    let ends: HashMap<_, _> = attempts().map(|(at, it)| (at, it.start.offset)).collect();
    let own = offsets.readings.iter().filter(|(key, _)| clients.contains(&client_of(key.0)));
    own.flat_map(|((_, at), reading)| reading.codecs_read(*ends.get(at).unwrap_or(&i64::MAX)))
        .collect()
}

/// The most suspicious of the records that the first attempt received.
fn suspect(
    traffic: &Traffic<'_>,
    offsets: &Offsets<'_>,
    partition: Partition,
    fetch_runs: &[FetchRun],
    codecs_read: &BTreeSet<i16>,
) -> Option<Suspect> {
    let mut deliveries = fetch_runs.iter().filter_map(|fetch_run| fetch_run.delivery);
    // The last attempt's response is decoded, because it has the same records as the first
    // attempt's and more to compare them with.
    let first = deliveries.next()?;
    let last = deliveries.next_back()?;
    let range = fetch_runs.first()?.start.offset..first.offset;
    let mut reader = PartitionReader::new(traffic.session, super::RULES);
    reader.read(&traffic.index.exchange(last.n as usize)?, Direction::Response);
    let wanted = (offsets.reader.topic(partition), partition.index);
    let mut rows = reader.body.rows.iter();
    let row = rows.find(|row| (reader.topic(row.partition), row.partition.index) == wanted);
    let headers = batches(row.map_or(&[][..], |row| reader.records(row))).map(|(batch, _)| batch);
    let compressed: Option<(i64, i64, Codec)> = headers
        .filter(|batch| batch.last_offset >= range.start && batch.base_offset < Some(range.end))
        // A consumer that is stuck inside a batch has decompressed it.
        .filter(|batch| batch.base_offset.is_none_or(|base| base >= range.start))
        .filter(|batch| !codecs_read.contains(&batch.attributes.codec_number()))
        .min_by_key(|batch| -batch.attributes.codec_number())
        .and_then(|batch| {
            Some((
                batch.base_offset.unwrap_or(batch.last_offset),
                batch.base_offset.unwrap_or(0).max(range.start),
                batch.attributes.codec()?,
            ))
        });
    // For each value format, the number of records, and the first record that the consumer's first
    // attempt received.
    let mut formats: BTreeMap<Format, (usize, Option<Example>)> = BTreeMap::new();
    visit_records(traffic.session, traffic.index, last.n, |record| {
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
    let examples = formats
        .into_values()
        .filter_map(|(count, example)| Some((count * 2 > total || !has_usual, example?)));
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
    let codec =
        if suspicion == Suspicion::Compressed { compressed.map(|(.., it)| it) } else { None };
    Some(Suspect { suspicion, offset, n: last.n, field, description, codec })
}

/// The formats of values that one deserialiser would not all accept.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Format {
    Null,
    Json,
    /// The value starts with the magic byte and schema id of a Schema Registry.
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
    let key = quoted_key(key).map_or_default(|key| format!("the key {key} and "));
    let Some(value) = value else {
        return format!("has {key}a null value");
    };
    let format = guess(value)
        .filter(|_| !is_mask(value))
        .map_or_default(|name| format!(" that looks like {name}"));
    format!("has {key}a value of {}{format}", counted(value.len(), "byte"))
}
