//! The sink that turns decode events into records.

use std::{
    ops::{ControlFlow, Range},
    sync::Arc,
};

use super::{
    context::{Input, Partition, current_provenance, internal_topic},
    record::{HeaderRanges, Headers, Mark, Marks, Producer, Record},
    secrets,
    visitor::{BatchStart, Loss, Visitor},
};
use crate::message::tree::Secrecy;
use crate::protocol::event::{
    Code, Descend, Node, Problem, Role, Section, Severity, Shape, Sink, Topic, Value, n_bytes,
};
use crate::protocol::records::{
    BATCH_HEADER_LEN, ControlType, LOG_OVERHEAD, MAGIC_AT, Overview, TimestampType,
};
use crate::protocol::wire::{BufferId, Span};

/// Supplies the marks that depend on other batches.
pub(super) trait BatchMarks {
    fn add_marks(&self, batch: &mut BatchStart<'_>);

    /// Whether one record of a batch that [may have retries](BatchStart::may_have_retries) is one.
    fn is_retry(&self, exchange: u32, ordinal: u32) -> bool;
}

/// A batch, or a message that is not inside a compressed one.
#[derive(Default)]
struct Entry {
    /// The nesting depth; 0 between entries.
    depth: u32,
    overview: Option<Overview>,
    base_offset: Option<i64>,
    fetch_offset: Option<i64>,
    marks: Marks,
    may_have_retries: bool,
    is_wanted: bool,
    /// Whether the broker cut the batch off at the fetch size limit.
    is_partial: bool,
    n_visited: u64,
    fault: Option<String>,
    /// Whether a limit on decompression ended it.
    has_met_limit: bool,
}

/// The record being read. Ranges are in `buffer`.
#[derive(Default)]
struct Pending {
    /// The nesting depth; 0 between records.
    depth: u32,
    buffer: BufferId,
    offset: Option<i64>,
    timestamp: Option<i64>,
    /// The key, the value and the header values read so far.
    n_payloads: u32,
    key: Option<Range<usize>>,
    value: Option<Range<usize>>,
    /// The length of a key that is being decoded as a structure.
    content_len: Option<usize>,
    is_corrupt: bool,
}

pub(super) struct RecordSink<'a, 'v> {
    input: Input<'a>,
    bytes: &'a [u8],
    gaps: &'a [Range<usize>],
    marks: Option<&'a dyn BatchMarks>,
    secrecy: Secrecy,
    visitor: &'v mut dyn Visitor,
    /// The decompressed buffers of the current entry.
    buffers: Vec<(BufferId, Arc<Vec<u8>>)>,
    depth: u32,
    n_records: u32,
    partition: Partition,
    entry: Entry,
    record: Pending,
    headers: Vec<HeaderRanges>,
    /// The first fault outside any entry.
    fault: Option<String>,
    has_reported: bool,
    flow: ControlFlow<()>,
}

impl<'a, 'v> RecordSink<'a, 'v> {
    /// A sink for the events of `bytes`, of which `gaps` were not captured.
    pub(super) fn new(
        input: Input<'a>,
        bytes: &'a [u8],
        gaps: &'a [Range<usize>],
        marks: Option<&'a dyn BatchMarks>,
        secrecy: Secrecy,
        visitor: &'v mut dyn Visitor,
    ) -> RecordSink<'a, 'v> {
        let mut partition = Partition::default();
        if let Input::Stored(provenance, _) = input {
            partition.topic = internal_topic(provenance);
        }
        RecordSink {
            input,
            bytes,
            gaps,
            marks,
            secrecy,
            visitor,
            buffers: Vec::new(),
            depth: 0,
            n_records: 0,
            partition,
            entry: Entry::default(),
            record: Pending::default(),
            headers: Vec::new(),
            fault: None,
            has_reported: false,
            flow: ControlFlow::Continue(()),
        }
    }

    /// Reports faults outside the entries. `damage` is known to the caller, and explains them.
    pub(super) fn finish(mut self, damage: Option<String>) -> ControlFlow<()> {
        self.partition.provenance = None;
        let fault = match self.fault.take() {
            Some(fault) => damage.or(Some(fault)),
            None => damage.filter(|_| !self.has_reported),
        };
        if let Some(fault) = fault {
            self.report(format!("records may be missing: {fault}"));
        }
        self.flow
    }

    /// Ends a response that was never sent in full, and that its client did not read. Nothing is missing.
    pub(super) fn finish_unread(self) -> ControlFlow<()> {
        self.flow
    }

    #[cold]
    fn report(&mut self, message: String) {
        if self.flow.is_break() {
            return;
        }
        let place = match (&self.input, self.partition.provenance.as_deref()) {
            (Input::Stored(provenance, batch), _) => {
                let file = provenance.file.as_deref().unwrap_or_default();
                format!("{file}: batch {} at byte {}", batch.n, batch.at)
            }
            (Input::Message(message), Some(provenance)) => {
                let topic = provenance.topic.as_deref().unwrap_or_default();
                let partition = provenance.partition.unwrap_or_default();
                format!("exchange {}, {topic}-{partition}", message.n)
            }
            (Input::Message(message), None) => format!("exchange {}", message.n),
        };
        self.has_reported = true;
        let is_beyond_limit = std::mem::take(&mut self.entry.has_met_limit);
        self.visitor.loss(Loss { place, message, is_beyond_limit });
    }

    fn open_partition(&mut self) {
        if let Input::Message(message) = &mut self.input {
            self.partition = message.latest_partition();
        }
    }

    /// Starts the entry at `at`, and returns whether its records are wanted.
    fn open_entry(&mut self, at: usize) -> bool {
        self.entry = Entry { depth: self.depth, is_wanted: true, ..Entry::default() };
        let header = at..self.bytes.len().min(at + BATCH_HEADER_LEN);
        let gap = self.gaps.partition_point(|gap| gap.end <= at);
        let captured = self.gaps.get(gap).map_or(header.end, |gap| gap.start);
        let header = self.bytes.get(at..header.end.min(captured)).unwrap_or_default();
        let (Some(overview), Some(provenance)) =
            (Overview::of(header), current_provenance(&self.input, &self.partition))
        else {
            self.partition.next_offset = None;
            return true;
        };
        let crc_at = match overview.batch {
            Some(_) => MAGIC_AT + 1,
            None => LOG_OVERHEAD,
        };
        let crc = header.get(crc_at..).and_then(|rest| rest.first_chunk());
        let mut start = BatchStart {
            provenance,
            at,
            overview,
            crc: crc.copied().map_or(0, u32::from_be_bytes),
            base_offset: match self.partition.outcome {
                Some(_) => self.partition.next_offset,
                None => overview.base_offset,
            },
            outcome: self.partition.outcome,
            fetch_offset: self.partition.peer.fetch_offset,
            marks: Marks::default(),
            may_have_retries: false,
            possible_abort: None,
        };
        let is_control = overview.batch.is_some() && overview.attributes.is_control();
        start.marks.add_if(Mark::Control, is_control);
        let is_replica = provenance.replica_id.is_some();
        start.marks.add_if(Mark::Replica, is_replica);
        if let Some(batch) = overview.batch
            && overview.attributes.is_transactional()
            && !is_control
        {
            let is_listed = |&(id, first): &(i64, i64)| {
                id == batch.producer_id && first <= overview.last_offset
            };
            let is_aborted = self.partition.aborted.iter().any(is_listed);
            start.marks.add_if(Mark::Aborted, is_aborted);
        }
        if let Some(marks) = self.marks {
            marks.add_marks(&mut start);
        }
        self.entry.is_wanted = self.visitor.batch(&start);
        self.entry.overview = Some(overview);
        self.entry.base_offset = start.base_offset;
        self.entry.marks = start.marks;
        self.entry.may_have_retries = start.may_have_retries;
        self.entry.fetch_offset = start.fetch_offset;
        if let Some(n) = start.possible_abort {
            self.report(format!(
                "a batch is not marked as aborted, but may be: the capture may lack an EndTxn \
                 request between it and the abort in exchange {n}"
            ));
        }
        self.entry.is_wanted
    }

    fn close_entry(&mut self) {
        self.entry.depth = 0;
        self.buffers.clear();
        let n_visited = self.entry.n_visited;
        let count = self.entry.overview.and_then(|overview| overview.count());
        let is_read = self.entry.is_wanted && self.entry.fault.is_none();
        let len = count.map(i64::from).or(is_read.then_some(n_visited as i64));
        let next_offset = self.entry.base_offset.zip(len);
        self.partition.next_offset = next_offset.and_then(|(base, len)| base.checked_add(len));
        let Some(fault) = self.entry.fault.take().filter(|_| !self.entry.is_partial) else {
            return;
        };
        let count = count.and_then(|count| u64::try_from(count).ok());
        self.report(match count {
            Some(count) if count > n_visited => {
                let n_lost = count - n_visited;
                format!("cannot read {n_lost} of the {count} records of a batch: {fault}")
            }
            Some(_) => format!("the records of a batch may be wrong: {fault}"),
            None => format!("cannot read all records of a batch: {fault}"),
        });
    }

    /// Passes the record that has just ended to the visitor.
    #[inline]
    fn close_record(&mut self) {
        let pending = &self.record;
        let entry = &self.entry;
        let partition = &self.partition;
        let (Some(overview), Some(provenance), 2.., ControlFlow::Continue(())) = (
            &entry.overview,
            current_provenance(&self.input, partition),
            pending.n_payloads,
            self.flow,
        ) else {
            return;
        };
        let mut buffers = self.buffers.iter().rev();
        let decompressed = buffers.find(|(id, _)| *id == pending.buffer);
        let bytes = decompressed.map_or(self.bytes, |(_, bytes)| bytes.as_slice());
        let is_damaged = entry.fault.is_some() || entry.is_partial;
        let topic = provenance.topic.is_some().then_some(partition.topic);
        let may_be_metadata = topic.is_none_or(|topic| topic == Topic::ClusterMetadata);
        let masked_buffer = if is_damaged && may_be_metadata && self.secrecy == Secrecy::Hide {
            secrets::masked_misread(bytes, [&pending.key, &pending.value])
        } else {
            None
        };
        let bytes = masked_buffer.as_deref().unwrap_or(bytes);
        let key = pending.key.clone().and_then(|range| bytes.get(range));
        let value = pending.value.clone().and_then(|range| bytes.get(range));
        let delta = match (overview.batch, pending.offset.zip(overview.base_offset)) {
            (Some(_), Some((offset, base))) => offset.wrapping_sub(base),
            _ => entry.n_visited as i64,
        };
        let offset = match partition.outcome {
            Some(_) => entry.base_offset.map(|base| base.wrapping_add(delta)),
            None => pending.offset,
        };
        let delivery_count = offset.and_then(|offset| partition.delivery_count(offset));
        let is_skipped = if partition.is_shared {
            delivery_count.is_none()
        } else {
            offset.is_some() && offset < entry.fetch_offset
        };
        let mut marks = entry.marks;
        let masked = value
            .filter(|_| self.secrecy == Secrecy::Hide && !marks.has(Mark::Control))
            .and_then(|value| secrets::masked(topic, key, value));
        let ordinal = self.n_records.saturating_sub(1);
        if entry.may_have_retries
            && let Some((history, n)) = self.marks.zip(provenance.exchange)
        {
            marks.add_if(Mark::Retry, history.is_retry(n, ordinal));
        }
        marks.add_if(Mark::Skipped, is_skipped);
        marks.add_if(Mark::Corrupt, pending.is_corrupt);
        marks.add_if(Mark::Masked, masked.is_some() || masked_buffer.is_some());
        let append_time = partition.peer.append_time;
        let batch = overview.batch.filter(|batch| batch.producer_id >= 0);
        self.flow = self.visitor.record(&Record {
            provenance,
            batch: match self.input {
                Input::Stored(_, batch) => Some(batch.n),
                Input::Message(_) => None,
            },
            ordinal,
            offset,
            timestamp: append_time.or(pending.timestamp.filter(|&millis| millis != -1)),
            wire_timestamp: pending.timestamp,
            is_append_time: append_time.is_some()
                || overview.attributes.timestamp_type() == TimestampType::LogAppendTime,
            key,
            value: masked.as_deref().or(value),
            headers: Headers { bytes, ranges: &self.headers },
            producer: batch.map(|batch| Producer {
                id: batch.producer_id,
                epoch: batch.producer_epoch,
                // Sequence numbers wrap from 2^31 - 1 to 0.
                sequence: (batch.base_sequence >= 0)
                    .then(|| batch.base_sequence.wrapping_add(delta as i32) & i32::MAX),
                is_transactional: overview.attributes.is_transactional(),
            }),
            outcome: partition.outcome,
            delivery_count,
            marks,
        });
        if marks.has(Mark::Control)
            && key.and_then(ControlType::of_key) == Some(ControlType(0))
            && let Some((batch, offset)) = batch.zip(offset)
        {
            let aborted = &mut self.partition.aborted;
            aborted.retain(|&(id, first)| id != batch.producer_id || first > offset);
        }
        self.entry.n_visited += 1;
    }

    /// Stores the key, the value or a header value, whichever is next.
    #[inline]
    fn payload(&mut self, range: Option<Range<usize>>) {
        match (self.record.n_payloads, self.headers.last_mut()) {
            (0, _) => self.record.key = range,
            (1, _) => self.record.value = range,
            (_, Some((_, value))) => *value = range,
            (_, None) => {}
        }
        self.record.n_payloads += 1;
    }

    /// Handles a leaf that is not part of a batch.
    fn value_outside_entry(&mut self, node: &Node, value: Value<'_>, span: Span) {
        match (node.role, value) {
            (Role::NotCaptured, _) => self.add_fault(|| describe_gap(value)),
            (_, Value::Bytes(bytes, _)) if node.name == "Records" => {
                let is_partial = node.section == Section::Response && bytes.len() <= MAGIC_AT;
                if !is_partial {
                    self.open_partition();
                    let len = n_bytes(bytes.len() as u64);
                    self.report(format!("cannot read records: no batch starts the {len}"));
                }
            }
            _ => {
                if let Input::Message(message) = &mut self.input {
                    message.reader.value(node, value, span);
                }
            }
        }
    }

    #[cold]
    fn add_fault(&mut self, describe: impl FnOnce() -> String) {
        match self.entry.depth {
            0 => {
                self.partition.next_offset = None;
                self.fault.get_or_insert_with(describe)
            }
            _ => self.entry.fault.get_or_insert_with(describe),
        };
    }
}

impl Sink for RecordSink<'_, '_> {
    #[inline]
    fn enter(&mut self, node: &Node, buffer: BufferId, at: usize) -> Descend {
        self.depth += 1;
        match (node.role, node.shape) {
            (Role::Record | Role::Message | Role::Batch, _) if self.flow.is_break() => {
                return Descend::Skip;
            }
            (Role::Record | Role::Message | Role::Batch, _) => {
                if self.entry.depth == 0 && !self.open_entry(at) {
                    return Descend::Skip;
                }
                if node.role != Role::Batch {
                    self.n_records += 1;
                    self.headers.clear();
                    self.record = Pending { depth: self.depth, buffer, ..Pending::default() };
                }
            }
            (Role::Payload, Shape::Content { len, .. }) => {
                self.record.content_len = Some(len);
                return Descend::Skip;
            }
            (Role::Records, Shape::Content { len: 1.., .. }) if self.entry.depth == 0 => {
                self.open_partition();
            }
            (_, Shape::Frame | Shape::Header { .. }) => return Descend::Skip,
            _ => {}
        }
        Descend::Into
    }

    #[inline(always)]
    fn value(&mut self, node: &Node, value: Value<'_>, span: Span) {
        if self.entry.depth == 0 {
            return self.value_outside_entry(node, value, span);
        }
        let content = |bytes: &[u8]| span.end().saturating_sub(bytes.len())..span.end();
        match (node.role, value) {
            (Role::Offset { absolute }, _) => self.record.offset = Some(absolute),
            (Role::Timestamp { millis }, _) => self.record.timestamp = Some(millis),
            (Role::Payload, Value::Bytes(bytes, _)) => self.payload(Some(content(bytes))),
            (Role::Payload, _) => self.payload(None),
            (Role::Plain, Value::String(key, _)) => self.headers.push((content(key), None)),
            (Role::Plain, Value::Null(_)) => self.headers.push((0..0, None)),
            (Role::NotCaptured, _) => self.add_fault(|| describe_gap(value)),
            _ => {}
        }
    }

    #[inline]
    fn leave(&mut self, at: usize) {
        if let Some(len) = self.record.content_len.take() {
            self.payload(Some(at.saturating_sub(len)..at));
        }
        if self.depth == self.record.depth {
            self.close_record();
            self.record.depth = 0;
        }
        if self.depth == self.entry.depth {
            self.close_entry();
        }
        self.depth = self.depth.saturating_sub(1);
    }

    fn problem(&mut self, problem: Problem) {
        match (problem.severity, problem.code) {
            (Severity::Note, Code::PartialBatch) => {
                self.entry.is_partial |= self.buffers.is_empty();
            }
            (Severity::Error, Code::Checksum) => {
                self.entry.marks.add_if(Mark::Corrupt, true);
                self.add_fault(|| problem.message);
            }
            (_, Code::Masked) => self.add_fault(|| problem.message),
            // A broker rejects such a `Records` field, but it hides no record that is not reported.
            (Severity::Error, Code::Inconsistent | Code::Embedded) if self.entry.depth == 0 => {}
            (Severity::Error, _)
            | (Severity::Warning, Code::Bound | Code::PartialBatch | Code::Decompression) => {
                self.record.is_corrupt = true;
                self.entry.has_met_limit |= problem.code == Code::Bound;
                self.add_fault(|| problem.message);
            }
            _ => {}
        }
    }

    fn buffer(&mut self, buffer: BufferId, _: Span, bytes: &Arc<Vec<u8>>) {
        self.buffers.push((buffer, Arc::clone(bytes)));
    }

    fn wants_content(&self) -> bool {
        // Outside an entry, this asks for the batches of a message that ends too soon.
        self.entry.depth == 0
    }

    fn keeps_nodes(&self) -> bool {
        false
    }
}

/// Why the bytes of a gap cannot be read.
fn describe_gap(bytes: Value<'_>) -> String {
    let is_masked = matches!(bytes, Value::Bytes([b'*', ..], _));
    if is_masked { "bytes are masked" } else { "bytes were not captured" }.to_owned()
}
