//! Transaction timelines and producer sequences as text.

use std::{
    collections::BTreeSet,
    fmt::{self, Write},
};

use super::{Glyphs, RowLimit, duration, failure::failure, time_of_day};
use crate::analysis::history::transactions::{
    Event, Outcome, Producer, SequenceAnomaly, SequenceAnomalyKind, Transaction,
    TransactionEventKind as What, Transactional, Transactions,
};
use crate::analysis::{history::ExchangeFilter, model::escape_str, stats::Losses};
use crate::output::render::text::Palette;
use crate::protocol::event::{Severity, Text, counted};
use crate::protocol::explain::ErrorCode;
use crate::source::session::{Index, Precision};

/// Topic-partition pairs.
pub(super) type Partitions = BTreeSet<(Box<str>, i32)>;

/// What the capture tells beyond the timelines.
#[derive(Clone, Copy, Default)]
pub(crate) struct Known<'a> {
    /// Has the names that were inferred for topic ids.
    pub(crate) index: Option<&'a Index>,
    /// The precision of the counts of batches and records.
    pub(crate) written: Precision,
}

impl<'a> Known<'a> {
    pub(crate) fn of(index: &'a Index, keep: ExchangeFilter<'_>) -> Known<'a> {
        Known { index: Some(index), written: Losses::of(index).written(keep) }
    }

    /// As in `15 records in 3 batches`.
    fn records_in_batches(self, n_records: u64, n_batches: u64) -> String {
        let mark = self.written.mark();
        format!("{mark}{} in {mark}{}", counted(n_records, "record"), counted(n_batches, "batch"))
    }
}

/// Like [`transactions_text`], with inferred topic names and the marks of partial counts.
pub(crate) fn transactions_text(
    out: &mut impl Write,
    found: &Transactions,
    known: Known<'_>,
    palette: Palette,
    glyphs: Glyphs,
    row_limit: RowLimit,
) -> fmt::Result {
    for (nth, id) in found.ids.iter().enumerate() {
        if nth > 0 {
            writeln!(out)?;
        }
        timeline(out, id, known, palette, glyphs, row_limit)?;
    }
    // A transactional producer is listed separately only if its sequences have faults.
    let shown = found
        .producers
        .iter()
        .filter(|producer| producer.transactional_id.is_none() || !producer.faults.is_empty());
    for (nth, producer) in shown.enumerate() {
        if nth > 0 || !found.ids.is_empty() {
            writeln!(out)?;
        }
        sequences(out, producer, known, palette, glyphs, row_limit)?;
    }
    Ok(())
}

fn timeline(
    out: &mut impl Write,
    id: &Transactional,
    known: Known<'_>,
    palette: Palette,
    glyphs: Glyphs,
    row_limit: RowLimit,
) -> fmt::Result {
    let (bold, dim) = (palette.title(), palette.dim());
    let mut parts = Vec::new();
    parts.extend(clients(&id.clients));
    if let Some(timeout) = id.timeout_ms {
        parts.push(format!("timeout {}", duration(timeout.saturating_mul(1_000_000))));
    }
    parts.push(counted(id.transactions.len(), "transaction"));
    writeln!(out, "{bold}transactional id {}{bold:#}: {}", escape_str(&id.id), parts.join(", "))?;
    for (at, transaction) in id.transactions.iter().enumerate() {
        let style = match transaction.outcome {
            Outcome::Fenced => palette.severity(Severity::Error),
            Outcome::Replaced | Outcome::Ending | Outcome::Unknown => {
                palette.severity(Severity::Warning)
            }
            _ => Palette::Plain.dim(),
        };
        writeln!(
            out,
            "  transaction {}  {style}{}{style:#}{}",
            at + 1,
            transaction.outcome.name(),
            transaction_details(id, transaction, known)
        )?;
    }
    let n_width = id.events.iter().map(|event| event.n).max();
    let n_width = n_width.unwrap_or(0).to_string().len();
    let shown = row_limit.of(id.events.len());
    for event in id.events.iter().take(shown) {
        let style = match event.what {
            What::Failed(_) => palette.severity(Severity::Error),
            What::Ended { .. } => bold,
            _ => Palette::Plain.dim(),
        };
        let of = match event.transaction {
            Some(at) => format!("[{}] ", at + 1),
            None => String::new(),
        };
        writeln!(
            out,
            "  {dim}{}  {:>n_width$}{dim:#}  {of}{style}{}{style:#}",
            time_of_day(event.time),
            event.n,
            event_text(event, known)
        )?;
    }
    write_omitted(out, glyphs, id.events.len() - shown)
}

/// Lists the client ids, if there are any.
pub(crate) fn clients(ids: &BTreeSet<Box<str>>) -> Option<String> {
    let ids: Vec<String> = ids.iter().map(|id| escape_str(id)).collect();
    (!ids.is_empty()).then(|| format!("client {}", ids.join(", ")))
}

fn write_omitted(out: &mut impl Write, glyphs: Glyphs, more: usize) -> fmt::Result {
    match more {
        0 => Ok(()),
        more => writeln!(out, "  {}", glyphs.and_more(more)),
    }
}

pub(crate) fn transaction_details(
    id: &Transactional,
    transaction: &Transaction,
    known: Known<'_>,
) -> String {
    let mut text = String::new();
    if transaction.outcome == Outcome::Unknown {
        text.push_str(" (its end may not have been captured)");
    }
    match (transaction.duration(), transaction.begun) {
        (Some(nanos), _) => {
            let _ = write!(text, " after {}", duration(nanos));
        }
        (None, Some(begun)) => {
            if let Some(age) = id.age(transaction) {
                let _ = write!(text, " for {} when the capture ends", duration(age));
            }
            let _ = write!(text, ", begun at {}", time_of_day(begun));
        }
        (None, None) => text.push_str(", empty or with an unknown start"),
    }
    let _ = write!(text, ", producer {} epoch {}", transaction.producer_id, transaction.epoch);
    if transaction.batches > 0 {
        let written = known.records_in_batches(transaction.records, transaction.batches);
        let _ = write!(text, ", {written}");
    }
    if !transaction.partitions.is_empty() {
        let _ = write!(text, ", {}", partitions(&transaction.partitions, known.index));
    }
    for group in &transaction.groups {
        let _ = write!(text, ", offsets of group {}", escape_str(group));
    }
    let _ = write!(text, ", exchanges {}-{}", transaction.first, transaction.last);
    text
}

pub(crate) fn event_text(event: &Event, known: Known<'_>) -> Text {
    let index = known.index;
    let partitions = |found| partitions(found, index);
    let group = |id| Text::named("group", &escape_str(id));
    match &event.what {
        What::Initialised { producer_id, epoch } => {
            format!("initialised: producer {producer_id}, epoch {epoch}").into()
        }
        What::Partitions(found) => "adds " + partitions(found),
        What::Group(id) => "adds the offsets of " + group(id),
        What::Offsets { group: id, partitions: found } => {
            "commits offsets of " + group(id) + " for " + partitions(found)
        }
        What::Produced { partitions: found, records, requests, last_time, .. } => {
            let mut text =
                Text::from("writes ") + known.written.mark() + counted(*records, "record");
            text += " to " + partitions(found);
            if *requests > 1 {
                text += format!(", in {requests} requests until {}", time_of_day(*last_time));
            }
            text
        }
        What::Ended { commits, is_answered: true } => Text::from("ends with ") + marker(*commits),
        What::Ended { commits, .. } => {
            format!("requests {}; no response captured", marker(*commits)).into()
        }
        What::MarkersWritten { commits, partitions: found } => {
            Text::from(marker(*commits)) + " markers for " + partitions(found)
        }
        What::MarkerFetched { commits, topic, partition, offset } => {
            let start = Text::from(marker(*commits)) + " marker fetched from ";
            start + partition_text(topic, *partition, index) + format!(" at offset {offset}")
        }
        What::Failed(failed) => failure(failed).into(),
    }
}

fn marker(commits: bool) -> &'static str {
    if commits { "COMMIT" } else { "ABORT" }
}

fn partition_text(topic: &str, partition: i32, index: Option<&Index>) -> Text {
    partitions(&[(topic.into(), partition)].into(), index)
}

/// Formats partitions, e.g. `orders 0-2; payments-1`. A topic that they have by both its id and its
/// inferred name becomes one.
pub(crate) fn partitions(found: &Partitions, index: Option<&Index>) -> Text {
    if found.is_empty() {
        return "no partitions".into();
    }
    let inferred = found.iter().map(|(topic, _)| index?.inferred_name(topic));
    let named = found.iter().zip(inferred.clone());
    let named = named.map(|((topic, partition), name)| (name.unwrap_or(topic), *partition));
    let inferred = BTreeSet::from_iter(inferred.flatten());
    Text::joined("; ", Text::by_topic(named, |name| inferred.contains(name))).escaped(escape_str)
}

/// The summary line of a producer.
pub(crate) fn heading(producer: &Producer) -> String {
    let mut parts = Vec::new();
    parts.push(match &producer.transactional_id {
        Some(id) => format!("transactional id {}", escape_str(id)),
        None if !producer.sequences.is_empty() || !producer.clients.is_empty() => {
            "idempotent".to_owned()
        }
        None => "no requests captured".to_owned(),
    });
    parts.extend(clients(&producer.clients));
    let n_faults = producer.faults.len() as u64;
    if n_faults > 0 {
        parts.push(format!("{} in its sequences", counted(n_faults, "fault")));
    }
    if producer.markers > 0 {
        let markers = counted(producer.markers, "marker");
        parts.push(format!("{markers} of its transactions fetched"));
    }
    parts.join(", ")
}

fn sequences(
    out: &mut impl Write,
    producer: &Producer,
    known: Known<'_>,
    palette: Palette,
    glyphs: Glyphs,
    row_limit: RowLimit,
) -> fmt::Result {
    let (bold, dim) = (palette.title(), palette.dim());
    writeln!(out, "{bold}producer {}{bold:#}: {}", producer.producer_id, heading(producer))?;
    let index = known.index;
    let shown = row_limit.of(producer.sequences.len());
    for sequence in producer.sequences.iter().take(shown) {
        writeln!(
            out,
            "  {}  epoch {}, sequence {} to {}, {}",
            partition_text(&sequence.topic, sequence.partition, index),
            sequence.epoch,
            sequence.first,
            sequence.last,
            known.records_in_batches(sequence.records, sequence.batches)
        )?;
    }
    write_omitted(out, glyphs, producer.sequences.len() - shown)?;
    let shown = row_limit.of(producer.faults.len());
    for fault in producer.faults.iter().take(shown) {
        let style = palette.severity(match fault.trouble {
            SequenceAnomalyKind::Again { .. } => Severity::Note,
            _ => Severity::Warning,
        });
        writeln!(
            out,
            "  {dim}{}  {}{dim:#}  {style}{}{style:#}",
            time_of_day(fault.time),
            fault.n,
            fault_text(fault, index)
        )?;
    }
    write_omitted(out, glyphs, producer.faults.len() - shown)
}

pub(crate) fn fault_text(fault: &SequenceAnomaly, index: Option<&Index>) -> Text {
    let what = match fault.trouble {
        SequenceAnomalyKind::Gap { expected, found } => format!(
            "sequence continues at {found}, expected {expected}; batches were rejected, not \
             sent or not captured"
        ),
        SequenceAnomalyKind::Again { first, last } => {
            format!("sequence {first} to {last} is used again")
        }
        SequenceAnomalyKind::Refused { code } => ErrorCode(code).to_string(),
    };
    partition_text(&fault.topic, fault.partition, index) + ": " + what
}
