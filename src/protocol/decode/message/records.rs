//! Decodes `records` fields and logs, and interprets the keys and values of control records and
//! internal topics.

use std::ops::Range;

use super::{
    embedded::{IdentifiedContent, identify},
    field::int32_or_compact,
};
use crate::protocol::event::{
    Code, Context, FieldRef, Meaning, Node, Problem, RecordSet, RejectedAt, Role, Section,
    Severity, Shape, Sink, Stop, Topic, Value, Walker, n_bytes,
};
use crate::protocol::payload::{self, ContentFormat, Structure, StructurePrefix};
use crate::protocol::records::{
    BATCH_HEADER_LEN, Interpreter, Part, Payload, PayloadKind, ProduceRules, RecordSetReader,
    Rejection, Source, count_valid_batches, count_valid_batches_in_pieces, holds_records,
    looks_like_records, may_start_a_batch, why_not_records,
};
use crate::protocol::schema::{
    Catalogue, Direction, FieldContent, FieldPlan, Kind, Plan, record_format,
};
use crate::protocol::wire::{BufferId, Cursor, Pieces, Span};

/// Decodes `bytes` as the record batches and message set entries of a log segment, without first
/// checking that they look like records.
pub fn log<S: Sink>(bytes: &[u8], sink: &mut S) {
    topic_log(None, bytes, sink);
}

/// Like [`log`], with the key and value formats of the named topic.
pub(crate) fn topic_log<S: Sink>(name: Option<&str>, bytes: &[u8], sink: &mut S) {
    let topic = name.map_or(Topic::Ordinary, |name| payload::topic(name.as_bytes()));
    read(Source::Log, topic, bytes, sink);
}

/// Decodes `bytes` as part of the `__cluster_metadata` log. Emits nothing unless they look like
/// records.
pub fn metadata_log<S: Sink>(bytes: &[u8], sink: &mut S) {
    if looks_like_records(bytes) {
        read(Source::Fetch, Topic::ClusterMetadata, bytes, sink);
    }
}

/// Decodes the content of a `records` field of a Produce request or Fetch response. Emits nothing
/// unless it looks like records.
pub fn record_set<S: Sink>(direction: Direction, bytes: &[u8], sink: &mut S) {
    if holds_records(bytes) {
        read(source(direction), Topic::Ordinary, bytes, sink);
    }
}

/// Like [`record_set`], for a sink that needs only counts and problems. Valid leading batches emit
/// no events; their record count is returned.
pub fn count_records<S: Sink>(direction: Direction, bytes: &[u8], sink: &mut S) -> u32 {
    let (n_records, taken) = count_valid_batches(bytes);
    match bytes.get(taken..) {
        Some(rest) if taken > 0 && !rest.is_empty() => {
            read(source(direction), Topic::Ordinary, rest, sink);
        }
        Some(_) if taken > 0 => {}
        _ => record_set(direction, bytes, sink),
    }
    n_records
}

/// Counts the records of a `records` field that spans several pieces of a message. Returns `None`
/// if there is a problem to report.
pub fn count_records_in_pieces(plan: &Plan, pieces: Pieces<'_>) -> Option<u32> {
    let (n_records, n_batches) = count_valid_batches_in_pieces(pieces)?;
    let Some(rules) = produce_rules(plan).filter(|rules| rules.format.is_some()) else {
        return Some(n_records);
    };
    let header = { pieces }.array::<BATCH_HEADER_LEN>()?;
    (n_batches == 1 && rules.check_start(&header).is_none()).then_some(n_records)
}

fn source(direction: Direction) -> Source {
    match direction {
        Direction::Request => Source::Produce,
        Direction::Response => Source::Fetch,
    }
}

fn read<S: Sink>(source: Source, topic: Topic, bytes: &[u8], sink: &mut S) {
    let mut cursor = Cursor::new(bytes, BufferId::FRAME);
    let mut walker = Walker::new(sink);
    let node = Node {
        name: "records",
        index: None,
        shape: Shape::Content { ty: "records", len: bytes.len() },
        role: Role::Records,
        section: Section::RecordBatch,
        meaning: Meaning::Plain,
        about: "",
    };
    let _ = walker.compound(&node, &mut cursor, |walker, cursor| {
        walker.start_record_set(source, topic, cursor);
        RecordSetReader::new(source, &InternalRecords { topic }).read(walker, cursor);
        Ok(())
    });
}

/// A batch or message set entry that a sink has skipped.
pub(crate) struct StoredEntry {
    /// Its bytes in the message.
    pub range: Range<usize>,
    /// The offset in the message from which the spans are to count.
    pub origin: usize,
    pub index: u32,
    pub previous_magic: i8,
    /// The bytes that the earlier entries of the message decompress to.
    pub n_decompressed: usize,
}

/// Decodes one entry of `set`, as the decode of all of `message` would.
pub(crate) fn resume_entry<S: Sink>(
    set: &RecordSet,
    entry: StoredEntry,
    message: &[u8],
    sink: &mut S,
) {
    let StoredEntry { range, origin, index, previous_magic, n_decompressed } = entry;
    let mut cursor =
        Cursor::new(message.get(origin..range.end).unwrap_or_default(), BufferId::FRAME);
    if cursor.take(range.start - origin).is_ok() {
        let mut walker = Walker::resume(sink, set, range, origin, n_decompressed);
        let interpreter = InternalRecords { topic: set.topic };
        let reader = RecordSetReader::new(set.source, &interpreter);
        reader.read_entry(&mut walker, set.end, index, previous_magic, &mut cursor);
    }
}

impl<S: Sink> Walker<'_, S> {
    /// Decodes a `records` field. Content that does not look like records is emitted as bytes.
    pub(super) fn records(
        &mut self,
        plan: &FieldPlan,
        node: &Node,
        cursor: &mut Cursor<'_>,
    ) -> Result<(), Stop> {
        let from = cursor.at();
        let prefix = int32_or_compact(plan);
        let Some(length) = self.length(plan, node, prefix, cursor)? else {
            self.value(node, Value::Null(prefix), cursor.since(from));
            if self.request_version().is_some() {
                self.reject_null_records(node, cursor.since(from));
            }
            return Ok(());
        };
        let length_span = cursor.since(from);
        let available = *cursor;
        let mut content = match self.content(node, from, length, cursor) {
            Ok(content) => content,
            Err(stop) => {
                // The data ends inside the field: show the batches that are present.
                let is_shown = self.wants_content() && !self.is_truncated();
                if is_shown && looks_like_records(available.rest()) {
                    *cursor = available;
                    self.record_set(plan, node, Source::Log, (length, length_span), cursor)?;
                }
                return Err(stop);
            }
        };
        let bytes = content.rest();
        if self.is_skipping() {
            return Ok(());
        }
        if !bytes.is_empty() && self.next_gap(&content).is_none() && !holds_records(bytes) {
            let span = cursor.since(from);
            self.value(node, Value::Bytes(bytes, prefix), span);
            if node.section == Section::Response && may_start_a_batch(bytes) {
                let message = format!(
                    "not decoded: {} is shorter than a batch's offset and length; brokers \
                     truncate the last batch at the fetch size limit",
                    n_bytes(bytes.len() as u64)
                );
                self.problem(Severity::Note, Code::PartialBatch, node, span, message);
            } else if let Some(rejection) =
                self.produce_rules().and_then(|rules| rules.check(bytes))
            {
                let problem = Problem::error(rejection.code, node, span, rejection.message);
                self.rejection(RejectedAt::Validation, problem);
            } else if plan.inside.is_none() {
                // A chunk of a snapshot may start anywhere. Mock brokers send arbitrary bytes.
                let problem = Problem::error(Code::Embedded, node, span, why_not_records(bytes));
                self.rejection(
                    RejectedAt::Content,
                    Problem { severity: Severity::Note, ..problem },
                );
            }
            return Ok(());
        }
        let source = match node.section {
            Section::Request => Source::Produce,
            _ => Source::Fetch,
        };
        self.record_set(plan, node, source, (length, length_span), &mut content)
    }

    /// Emits a `records` field with the given declared length, and the entries in `content`.
    fn record_set(
        &mut self,
        plan: &FieldPlan,
        node: &Node,
        source: Source,
        (length, length_span): (usize, Span),
        content: &mut Cursor<'_>,
    ) -> Result<(), Stop> {
        let prefix = int32_or_compact(plan);
        let topic = match plan.inside {
            Some(FieldContent::MetadataLog) => Topic::ClusterMetadata,
            _ => self.context().topic,
        };
        let compound = Node {
            shape: Shape::Content { ty: "records", len: length },
            role: Role::Records,
            ..*node
        };
        self.compound_from(&compound, length_span.at, content, |walker, content| {
            walker.content_length(node.section, prefix, length, length_span);
            walker.check_produced(length, &walker.captured(content));
            walker.start_record_set(source, topic, content);
            RecordSetReader::new(source, &InternalRecords { topic }).read(walker, content);
            Ok(())
        })
    }

    /// Sets the rules for the records in the body of `plan`.
    pub(super) fn set_produce_rules(&mut self, plan: &Plan) {
        let rules = produce_rules(plan);
        self.context_mut().records_format = rules.and_then(|rules| rules.format);
        self.set_request_version(rules.map(|rules| rules.version));
    }

    fn produce_rules(&self) -> Option<ProduceRules> {
        let version = self.request_version()?;
        Some(ProduceRules { version, format: self.context().records_format })
    }

    /// Reports records that a broker would reject. `content` is the captured start of `length` bytes.
    fn check_produced(&mut self, length: usize, content: &Cursor<'_>) {
        let rejection = self.produce_rules().and_then(|rules| match length {
            0 => rules.check(&[]),
            _ => rules.check_start(content.rest()),
        });
        if let Some(Rejection { code, range, message }) = rejection {
            let at = content.at();
            let span = Span::new(content.buffer(), at + range.start, at + range.end);
            let problem = Problem::error(code, FieldRef::Here, span, message);
            self.rejection(RejectedAt::Validation, problem);
        }
    }
}

/// Whether brokers reject the records `bytes` in a request of `plan`, because of their format or
/// codec, or because they are not exactly one batch.
pub fn broker_rejects_records(plan: &Plan, bytes: &[u8]) -> bool {
    produce_rules(plan).is_some_and(|rules| rules.check(bytes).is_some())
}

/// The rules for the records in a message of `plan`; `None` unless it is a request.
fn produce_rules(plan: &Plan) -> Option<ProduceRules> {
    (plan.kind == Kind::Request).then(|| ProduceRules::new(plan.version, record_format(plan)))
}

/// Interprets the keys and values of control records and of Kafka's internal topics.
struct InternalRecords {
    topic: Topic,
}

impl InternalRecords {
    fn identify(&self, part: &Part<'_>) -> Result<IdentifiedContent, Option<String>> {
        let content_format = match (part.is_control, part.payload) {
            (true, Payload::Key) => ContentFormat::Opaque,
            (true, Payload::Value) => control_value_format(part),
            (false, Payload::Key) => payload::key(self.topic, part.bytes),
            (false, Payload::Value) => payload::value(self.topic, part.key, part.bytes),
        };
        identify(content_format, Context::default(), part.bytes)
    }
}

/// The format of a control record's value. The key gives the type and the first two bytes the
/// version, so the value is decoded even if it does not fit.
pub(crate) fn control_value_format(part: &Part<'_>) -> ContentFormat {
    let undecodable = |why: String| ContentFormat::Doubtful(format!("not decoded: {why}"));
    let Some(ty) = part.control_type() else {
        return undecodable("a control record needs a 4-byte key that gives its type".to_owned());
    };
    let Some(name) = ty.value_name() else {
        return undecodable(format!("unknown control record type {}", ty.0));
    };
    // The other structures have the version as their first field.
    let lead = if ty.is_marker() { StructurePrefix::VERSION } else { StructurePrefix::None };
    // The reader of records warns of a value without a valid version.
    let Some(version @ 0..) = part.bytes.first_chunk().copied().map(i16::from_be_bytes) else {
        return ContentFormat::Opaque;
    };
    match Catalogue::current().plan(name, version) {
        Some(plan) => ContentFormat::Structure(Structure::complete(plan, lead)),
        None => undecodable(format!("{name} has no version {version}")),
    }
}

impl<S: Sink> Interpreter<S> for InternalRecords {
    fn claims(&self, part: &Part<'_>) -> PayloadKind {
        // Fast path: this runs for every record, and user topics have no known format.
        if self.topic == Topic::Ordinary && !part.is_control {
            return PayloadKind::Bytes;
        }
        match self.identify(part) {
            Ok(found) => PayloadKind::Structure(found.ty()),
            Err(Some(why)) => PayloadKind::Doubtful(why),
            Err(None) => PayloadKind::Bytes,
        }
    }

    fn read(&self, part: &Part<'_>, walker: &mut Walker<'_, S>, cursor: &mut Cursor<'_>) {
        if let Ok(found) = self.identify(part) {
            let read = walker.nested(|walker| found.read(walker, Section::Record, cursor));
            if part.is_control && read.is_ok() {
                walker.trailing(cursor);
            }
        }
    }
}
