//! A record whose key and value are decoded into fields on first use.

use std::sync::OnceLock;

use serde_json::Value as Json;

use crate::analysis::model::json::{DecodedAs, json_message};
use crate::message::tree::{Builder, Secrecy};
use crate::protocol::decode::{control_value_format, structure};
use crate::protocol::event::{Text, Topic};
use crate::protocol::payload::{self, ContentFormat};
use crate::protocol::records::{Part, Payload};
use crate::protocol::value_format::{
    self, ExactJson, ExactPart, Field, Literal, Projection, Shortfall, WHOLE, interpret,
};
use crate::source::record_scan::{Mark, Record};

/// Characters of an exception's message that precede the value in a table.
const MAX_EXCEPTION_CHARS: usize = 300;

/// A record and its decoded key and value.
#[derive(Debug)]
pub(crate) struct RecordRow<'a> {
    pub(crate) record: &'a Record<'a>,
    key: OnceLock<Option<Box<Decoded>>>,
    value: OnceLock<Option<Box<Decoded>>>,
    /// The parts of the key and the value that will be read.
    projections: [&'a Projection; 2],
    /// A cache of the partly decoded key and value. Each has the address of the projection that
    /// selected its fields, so that it is reused only for the same projection.
    parts: [OnceLock<(usize, Option<Box<Decoded>>)>; 2],
    /// The key and value as tables show them.
    interpreted: [OnceLock<Option<Box<Json>>>; 2],
    shortfalls: [OnceLock<Shortfall>; 2],
}

/// A decoded key or value.
#[derive(Debug)]
pub(super) struct Value {
    pub ty: &'static str,
    pub fields: ExactJson,
    /// Whether the format or the framing is a guess.
    pub is_guess: bool,
}

/// A key or value, or why it does not match its format.
pub(super) type Decoded = Result<Value, String>;

impl<'a> RecordRow<'a> {
    pub(crate) fn new(record: &'a Record<'a>) -> RecordRow<'a> {
        RecordRow::projected(record, [WHOLE; 2])
    }

    /// A row whose key and value may lack the fields that their `projections` do not keep.
    pub(crate) fn projected(record: &'a Record<'a>, projections: [&'a Projection; 2]) -> Self {
        RecordRow {
            record,
            projections,
            parts: Default::default(),
            interpreted: Default::default(),
            shortfalls: Default::default(),
            key: OnceLock::new(),
            value: OnceLock::new(),
        }
    }

    /// Whether the user has supplied schemas, and so expects decoded keys and values.
    pub(crate) fn has_schemas() -> bool {
        value_format::Sources::current().has_schemas()
    }

    /// Whether the record belongs to one of Kafka's internal topics, whose formats are built in.
    pub(crate) fn is_internal(&self) -> bool {
        self.topic() != Topic::Ordinary
    }

    /// The type of a record of the cluster or remote log metadata, such as `TopicRecord`.
    pub(crate) fn metadata_type(&self) -> Option<&'static str> {
        let is_metadata = matches!(self.topic(), Topic::ClusterMetadata | Topic::RemoteLogMetadata);
        let found = is_metadata.then(|| self.decoded(Payload::Value))??.as_ref().ok()?;
        Some(found.ty)
    }

    /// The key or value; `None` if it is null.
    pub(crate) fn bytes(&self, payload: Payload) -> Option<&'a [u8]> {
        match payload {
            Payload::Key => self.record.key,
            Payload::Value => self.record.value,
        }
    }

    /// The fields of the key or value, if it has a known format and matches it.
    pub(crate) fn fields(&self, payload: Payload) -> Option<ExactPart<'_>> {
        Some(self.decoded(payload)?.as_ref().ok()?.fields.root())
    }

    /// The decoded fields of a record's key or value. Fields outside the projection `kept` may be
    /// absent.
    pub(crate) fn parts(&self, payload: Payload, kept: &Projection) -> Option<ExactPart<'_>> {
        let (all, parts) = match (payload, &self.parts) {
            (Payload::Key, [parts, _]) => (&self.key, parts),
            (Payload::Value, [_, parts]) => (&self.value, parts),
        };
        let address = std::ptr::from_ref(kept).addr();
        let decode = || (address, self.decode(payload, kept).map(Box::new));
        match all.get().is_none().then(|| parts.get_or_init(decode)) {
            Some((own, parts)) if *own == address => {
                Some(parts.as_deref()?.as_ref().ok()?.fields.root())
            }
            _ => self.fields(payload),
        }
    }

    /// Decodes an application's key or value anew, without converting it to JSON.
    pub(crate) fn walk(&self, payload: Payload, kept: &Projection) -> Option<Field> {
        let record = self.record;
        let bytes = self.bytes(payload)?;
        if record.marks.has(Mark::Control) || self.is_internal() {
            return None;
        }
        self.decode_data(payload, bytes, kept)?.data.ok()
    }

    /// Why a key or value that has been asked for lacks its fields, unless its data is at fault.
    pub(crate) fn shortfall(&self) -> Option<Shortfall> {
        self.shortfall_of(Payload::Key).or(self.shortfall_of(Payload::Value))
    }

    /// Like [`RecordRow::shortfall`], for only the key or the value.
    pub(crate) fn shortfall_of(&self, payload: Payload) -> Option<Shortfall> {
        self.shortfall_cell(payload).get().copied()
    }

    fn shortfall_cell(&self, payload: Payload) -> &OnceLock<Shortfall> {
        let [key, value] = &self.shortfalls;
        match payload {
            Payload::Key => key,
            Payload::Value => value,
        }
    }

    fn decode_data(
        &self,
        payload: Payload,
        bytes: &[u8],
        kept: &Projection,
    ) -> Option<value_format::Decoded> {
        let (topic, headers) =
            (self.record.provenance.topic.as_deref(), self.record.headers.iter());
        let decoded = value_format::decode(topic, payload, bytes, headers, kept)?;
        if let Some(shortfall) = decoded.shortfall() {
            self.shortfall_cell(payload).get_or_init(|| shortfall);
        }
        Some(decoded)
    }

    /// Whether the bytes or the fields of the key or value can contain `literal`. Nothing is decoded.
    pub(crate) fn may_show(&self, payload: Payload, literal: &Literal) -> bool {
        let Record { provenance, headers, marks, .. } = self.record;
        self.bytes(payload).is_some_and(|bytes| {
            let topic = provenance.topic.as_deref();
            marks.has(Mark::Control)
                || self.is_internal()
                || value_format::may_show(topic, payload, bytes, headers.iter(), literal)
        })
    }

    /// What a table shows in place of the key or value: a Connect payload, or a marked guess.
    pub(crate) fn interpreted(&self, payload: Payload) -> Option<&Json> {
        let Record { provenance, headers, marks, .. } = self.record;
        let bytes = self.bytes(payload)?;
        if marks.has(Mark::Control) || !interpret::may_apply(payload, bytes) {
            return None;
        }
        let [key, value] = &self.interpreted;
        let cache = match payload {
            Payload::Key => key,
            Payload::Value => value,
        };
        let topic = provenance.topic.as_deref();
        let cell = || interpret::cell(topic, payload, bytes, headers.iter()).map(Box::new);
        cache.get_or_init(cell).as_deref()
    }

    /// The topic as tables show it, with an inferred name marked as such.
    pub(crate) fn topic_text(&self) -> Option<Text> {
        let provenance = self.record.provenance;
        Some(Text::topic(provenance.topic_name()?, "", provenance.inferred_topic.is_some()))
    }

    /// The unescaped note that precedes the value of a retry or dead letter in a table.
    pub(crate) fn failure_note(&self) -> Option<String> {
        let Record { provenance, headers, .. } = self.record;
        let message = interpret::exception(provenance.topic.as_deref(), headers.iter())?;
        let start: String = message.chars().take(MAX_EXCEPTION_CHARS).collect();
        let ellipsis = if start.len() < message.len() { "..." } else { "" };
        Some(format!("(failed: {start}{ellipsis})"))
    }

    /// The number or time in a known binary header.
    pub(crate) fn header_text(&self, key: &[u8], value: &[u8]) -> Option<String> {
        interpret::header_text(self.record.provenance.topic.as_deref(), key, value)
    }

    /// Whether the fields of the key or value rest on a guess of its format or framing.
    pub(crate) fn is_guess(&self, payload: Payload) -> bool {
        matches!(self.decoded(payload), Some(Ok(found)) if found.is_guess)
    }

    /// The record's decoded key or value; `None` if it is null or has no known format.
    pub(super) fn decoded(&self, payload: Payload) -> Option<&Decoded> {
        let (decoded, kept) = match (payload, self.projections) {
            (Payload::Key, [kept, _]) => (&self.key, kept),
            (Payload::Value, [_, kept]) => (&self.value, kept),
        };
        let decode = || self.decode(payload, kept).map(Box::new);
        decoded.get_or_init(decode).as_deref()
    }

    fn topic(&self) -> Topic {
        let name = self.record.provenance.topic.as_deref();
        payload::topic(name.unwrap_or_default().as_bytes())
    }

    fn decode(&self, payload: Payload, kept: &Projection) -> Option<Decoded> {
        let record = self.record;
        let bytes = self.bytes(payload)?;
        let is_control = record.marks.has(Mark::Control);
        let format = match (self.topic(), payload) {
            // A control record's key holds only the control type, which is shown as a separate
            // field.
            (_, Payload::Key) if is_control => return None,
            _ if is_control => {
                control_value_format(&Part { payload, is_control, key: record.key, bytes })
            }
            (Topic::Ordinary, _) => {
                let decoded = self.decode_data(payload, bytes, kept)?;
                return Some(decoded.data.map(|field| Value {
                    ty: field.ty,
                    fields: ExactJson::of(field.content),
                    is_guess: decoded.is_guess,
                }));
            }
            (topic, Payload::Key) => payload::key(topic, bytes),
            (topic, Payload::Value) => payload::value(topic, record.key, bytes),
        };
        let found = match format {
            ContentFormat::Structure(found) => found,
            ContentFormat::Doubtful(why) => return Some(Err(why)),
            _ => return None,
        };
        let (mut tree, ()) = Builder::build(bytes.to_vec(), |bytes, sink| {
            structure(found.plan, found.lead, bytes, sink);
        });
        // The record scan has already masked any secrets, unless the user chose to show them.
        if !record.marks.has(Mark::Masked) {
            tree.set_secrecy(Secrecy::Show);
        }
        let fields = json_message(&tree, &DecodedAs::Structure(found.plan)).remove("value")?;
        Some(Ok(Value { ty: found.plan.name, fields: fields.into(), is_guess: false }))
    }
}
