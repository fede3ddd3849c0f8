//! Decodes `records` fields and logs, and interprets the keys and values of control records and
//! internal topics.

use super::{
    embedded::{IdentifiedContent, identify},
    field::int32_or_compact,
};
use crate::protocol::event::{
    Code, Context, FieldRef, Meaning, Node, Role, Section, Severity, Shape, Sink, Stop, Topic,
    Value, Walker, n_bytes,
};
use crate::protocol::payload::{self, ContentFormat, Structure, StructurePrefix};
use crate::protocol::records::{
    ControlType, Interpreter, LOG_OVERHEAD, MAGIC_AT, Part, Payload, PayloadKind, RecordSetReader,
    Source, count_valid_batches, count_valid_batches_in_pieces, declared_len, looks_like_records,
    why_not_records,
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
    if looks_like_records(bytes) {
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
    // Brokers reject more than one batch per partition in a request.
    (n_batches <= 1 || required_format(plan).is_none()).then_some(n_records)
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
        RecordSetReader::new(source, &InternalRecords { topic }).read(walker, cursor);
        Ok(())
    });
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
        if !bytes.is_empty() && self.next_gap(&content).is_none() && !looks_like_records(bytes) {
            let span = cursor.since(from);
            self.value(node, Value::Bytes(bytes, prefix), span);
            if node.section == Section::Response && may_start_a_batch(bytes) {
                let message = format!(
                    "not decoded: {} is shorter than a batch's offset and length; brokers \
                     truncate the last batch at the fetch size limit",
                    n_bytes(bytes.len() as u64)
                );
                self.problem(Severity::Note, Code::PartialBatch, node, span, message);
            } else if self.context().records_format.is_some() {
                // Only where brokers validate the format: elsewhere the field is opaque to them.
                let message = format!("not decoded: {}", why_not_records(bytes));
                self.problem(Severity::Note, Code::Embedded, node, span, message);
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
            walker.check_format(&walker.captured(content));
            RecordSetReader::new(source, &InternalRecords { topic }).read(walker, content);
            Ok(())
        })
    }

    /// Reports records that a broker would reject: an older format, or more than one batch.
    fn check_format(&mut self, content: &Cursor<'_>) {
        let Some(required) = self.context().records_format else {
            return;
        };
        let (from, len, message) = if let Some(magic) = older_format(required, content.rest()) {
            let message = format!(
                "the records have magic {magic}, but brokers require magic {required} in this \
                 version (KIP-98)"
            );
            (MAGIC_AT, 1, message)
        } else if let Some(second) = second_batch(content.rest()) {
            let message = "found a second record batch, but brokers require exactly one per \
                 partition in this version (KIP-98)";
            (second, LOG_OVERHEAD, message.to_owned())
        } else {
            return;
        };
        let at = content.at() + from;
        let span = Span::new(content.buffer(), at, at + len);
        self.problem(Severity::Error, Code::Inconsistent, FieldRef::Here, span, message);
    }
}

/// The magic of `bytes`, if they are records in a format older than `required`.
pub(super) fn older_format(required: i8, bytes: &[u8]) -> Option<i8> {
    let magic = bytes.get(MAGIC_AT)?.cast_signed();
    ((0..required).contains(&magic) && looks_like_records(bytes)).then_some(magic)
}

/// The offset of a second batch after a complete batch of magic 2.
fn second_batch(bytes: &[u8]) -> Option<usize> {
    if bytes.get(MAGIC_AT) != Some(&2) {
        return None;
    }
    let end = declared_len(bytes)?;
    let rest = bytes.get(end..)?;
    (rest.len() > MAGIC_AT && looks_like_records(rest)).then_some(end)
}

/// The record format that a request of `plan` must use. Brokers enforce it from the version that
/// introduced record batches.
pub(super) fn required_format(plan: &Plan) -> Option<i8> {
    let is_request = plan.kind == Kind::Request;
    Some(record_format(plan)).filter(|&format| is_request && format >= 2)
}

/// Whether brokers reject the records `bytes` in a request of `plan`, because of their format or
/// because there is more than one batch.
pub fn broker_rejects_records(plan: &Plan, bytes: &[u8]) -> bool {
    required_format(plan).is_some_and(|required| {
        older_format(required, bytes).is_some() || second_batch(bytes).is_some()
    })
}

/// Whether `bytes` could be a batch truncated before the end of its length field, judging by the
/// leading zeros of its offset.
fn may_start_a_batch(bytes: &[u8]) -> bool {
    bytes.len() < LOG_OVERHEAD && bytes.iter().take(2).all(|&byte| byte == 0)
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
    let (name, lead) = match ty {
        ControlType(0 | 1) => ("EndTxnMarker", StructurePrefix::VERSION),
        // These have the version as their first field.
        ControlType(2) => ("LeaderChangeMessage", StructurePrefix::None),
        ControlType(3) => ("SnapshotHeaderRecord", StructurePrefix::None),
        ControlType(4) => ("SnapshotFooterRecord", StructurePrefix::None),
        ControlType(5) => ("KRaftVersionRecord", StructurePrefix::None),
        ControlType(6) => ("VotersRecord", StructurePrefix::None),
        ControlType(ty) => return undecodable(format!("unknown control record type {ty}")),
    };
    let Some(version) = part.bytes.first_chunk().copied().map(i16::from_be_bytes) else {
        return undecodable(format!("too short to hold the version of {name}"));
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
