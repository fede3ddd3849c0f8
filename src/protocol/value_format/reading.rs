//! Decodes a key or value under one framing, with a schema or by the look of the data.

use std::{io::Read, sync::Arc};

use flate2::bufread::ZlibDecoder;

use super::{
    Header,
    error::Undecoded,
    field::{Content, Field},
    framing::{Framing, FramingKind, Rest, SchemaId, indexed_protobuf},
    json, limits,
    projection::{Projection, WHOLE},
    protobuf::{self, Selector},
    schema::{Format, Schema},
};
use crate::protocol::event::n_trailing_bytes;
use crate::protocol::records::Payload;
use crate::protocol::wire::{BufferId, Cursor};

/// The outcome of decoding a key or value.
#[derive(Debug)]
pub(crate) struct Decoded {
    /// `None` if the schema is missing.
    pub format: Option<Format>,
    pub framing: FramingKind,
    pub schema_id: Option<SchemaId>,
    /// The length of the prefix that ends with the schema id; 0 if there is none.
    pub id_len: usize,
    /// The decompressed bytes after the id. If present, `data_at` and the fields refer to them.
    pub inflated: Option<Arc<Vec<u8>>>,
    /// The offset of the data. The type of a Protobuf message lies between the id and this.
    pub data_at: usize,
    /// The name of the schema's file, if it came from one.
    pub file: Option<&'static str>,
    /// Whether the user or a registry supplied the schema or format.
    pub has_schema: bool,
    /// Whether the user or a header states the framing.
    pub is_stated: bool,
    /// Whether only the look of the bytes suggests the format or the framing.
    pub is_guess: bool,
    /// Whether a limit, and not the data, is why there are no fields.
    pub exceeds_limit: bool,
    /// Whether the registry did not give the schema that would have named the fields.
    pub(super) lacks_schema: bool,
    /// The fields, or the reason why there are none.
    pub data: Result<Field, String>,
}

/// Why fields are missing although the data may be valid.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Shortfall {
    BeyondLimit,
    MissingSchema,
}

impl Decoded {
    /// A key or value that stays bytes.
    pub(crate) fn refused(why: String) -> Decoded {
        Decoded {
            format: None,
            framing: FramingKind::None,
            schema_id: None,
            id_len: 0,
            inflated: None,
            data_at: 0,
            file: None,
            has_schema: false,
            is_stated: false,
            is_guess: false,
            exceeds_limit: false,
            lacks_schema: false,
            data: Err(why),
        }
    }

    pub(crate) fn shortfall(&self) -> Option<Shortfall> {
        if self.exceeds_limit {
            Some(Shortfall::BeyondLimit)
        } else {
            self.lacks_schema.then_some(Shortfall::MissingSchema)
        }
    }

    /// Says where the format and schema came from, as in `Order, schema 17 from the header`.
    pub(crate) fn describe(&self) -> String {
        let root = self.data.as_ref().ok();
        let ty = root.and_then(|field| match field.content {
            Content::Message(..) => Some(field.ty),
            _ if self.format == Some(Format::Avro) => Some(field.ty),
            _ => None,
        });
        let doubt = match (self.has_schema, self.file) {
            (false, _) => "the format is a guess",
            (true, None) if self.schema_id.is_some() => "the schema is a guess",
            (true, _) => "the framing is a guess",
        };
        let mut parts = Vec::new();
        parts.extend(self.is_guess.then(|| doubt.to_owned()));
        parts.extend(ty.map(str::to_owned));
        parts.extend(self.file.map(str::to_owned));
        parts.extend(self.schema_id.map(|id| match self.id_len {
            0 => format!("schema {id} from the header"),
            _ => format!("schema {id}"),
        }));
        parts.join(", ")
    }
}

/// A key or value with its context.
#[derive(Clone, Copy)]
pub(super) struct Subject<'a> {
    pub topic: Option<&'a str>,
    pub payload: Payload,
    pub bytes: &'a [u8],
    pub in_header: Option<Framing<'a>>,
    /// The framing, unless the user states one.
    pub framing: Option<FramingKind>,
    pub projection: &'a Projection,
}

impl<'a> Subject<'a> {
    /// The whole key or value of a record.
    pub(super) fn of_record<'h: 'a>(
        topic: Option<&'a str>,
        payload: Payload,
        bytes: &'a [u8],
        headers: impl IntoIterator<Item = Header<'h>>,
    ) -> Subject<'a> {
        let in_header = Framing::of_headers(payload, headers);
        Subject { topic, payload, bytes, in_header, framing: None, projection: WHOLE }
    }
}

/// A key or value, and the framing with which it is read.
pub(super) struct FramedValue<'a> {
    subject: Subject<'a>,
    pub framing: Option<Framing<'a>>,
    pub is_stated: bool,
    inflated: Result<Option<Arc<Vec<u8>>>, Undecoded>,
}

impl<'a> FramedValue<'a> {
    pub(super) fn new(subject: Subject<'a>, framing: Option<Framing<'a>>, is_stated: bool) -> Self {
        let compressed = framing.filter(|framing| framing.is_compressed);
        let inflated = compressed.and_then(|framing| Some(inflate(framing.data()?.rest())));
        FramedValue { subject, framing, is_stated, inflated: inflated.transpose() }
    }

    /// Whether the prefix could well be a coincidence, as it is in many 64-bit integers.
    pub(super) fn may_be_unframed(&self) -> bool {
        let is_plausible = self.framing.is_some_and(|framing| match framing.id {
            SchemaId::Long(_) => false,
            id => id.is_plausible(),
        });
        !self.is_stated && (!is_plausible || self.subject.bytes.len() == size_of::<i64>())
    }

    /// Decodes the data with `schema`, which comes from `file` or else from the registry.
    pub(super) fn decode(&self, schema: Schema, file: Option<&'static str>) -> Decoded {
        let format = schema.format();
        let mut decoded = Decoded {
            format: Some(format),
            file: file.filter(|_| matches!(schema, Schema::Avro(_) | Schema::Protobuf(..))),
            has_schema: true,
            ..self.failure(String::new())
        };
        if self.inflated.is_err() {
            return decoded;
        }
        let mut data = self.content();
        let selector = match self.framing.filter(|_| format == Format::Protobuf) {
            Some(framing) => framing.selector(&mut data),
            None => Ok(Selector::first()),
        };
        if selector.is_ok() {
            decoded.data_at = data.at();
        }
        let selector = selector.map_err(Undecoded::from);
        let walk = |selector| schema.walk(self.framing, &selector, self.subject.projection, data);
        let walked = selector.and_then(walk);
        if let Err(Undecoded { why, exceeds_limit: true }) = walked {
            let data = Err(format!("{} {why}", format.name()));
            return Decoded { exceeds_limit: true, data, ..decoded };
        }
        decoded.data = walked.map_err(|Undecoded { why, .. }| match (schema, file, self.framing) {
            (Schema::Json | Schema::ProtobufWire, ..) | (_, None, None) => {
                format!("invalid {}: {why}", format.name())
            }
            (_, Some(file), _) => format!("does not match {file}: {why}"),
            (_, None, Some(framing)) => format!("does not match schema {}: {why}", framing.id),
        });
        decoded
    }

    /// A failure to decompress takes precedence over `why`.
    pub(super) fn failure(&self, why: String) -> Decoded {
        let Undecoded { why, exceeds_limit } = self.inflated.clone().err().unwrap_or(why.into());
        Decoded {
            exceeds_limit,
            framing: self.framing.map_or(FramingKind::None, |found| found.kind),
            schema_id: self.framing.map(|framing| framing.id),
            id_len: self.after_prefix().map_or(0, |data| data.at()),
            inflated: self.inflated.clone().unwrap_or_default(),
            data_at: self.content().at(),
            is_stated: self.is_stated,
            ..Decoded::refused(why)
        }
    }

    /// The failure for want of a schema.
    pub(super) fn missing_schema(&self, payload: Payload) -> Decoded {
        let flag = match payload {
            Payload::Key => "--key-schema",
            Payload::Value => "--value-schema",
        };
        self.failure(match self.framing.map(|framing| framing.id) {
            None => format!("data without a schema id needs {flag}"),
            Some(id @ (SchemaId::Version(_) | SchemaId::Fingerprint(_))) => {
                format!("schema {id} needs {flag}")
            }
            Some(id) => format!("schema {id} needs --schema-registry or {flag}"),
        })
    }

    /// Decodes what needs no schema: JSON objects and arrays, and framed Protobuf.
    pub(super) fn guess(&self, payload: Payload) -> Option<Decoded> {
        let without_schema = |schema| Decoded { has_schema: false, ..self.decode(schema, None) };
        let data = self.content().rest();
        if json::starts_container(data) {
            let decoded = without_schema(Schema::Json);
            // Text such as `[INFO] started` is not damaged JSON.
            let is_guess = decoded.data.is_err();
            if !is_guess || decoded.exceeds_limit || data.starts_with(b"{\"") {
                return Some(Decoded { is_guess, ..decoded });
            }
        }
        let framing = self.framing?;
        if self.looks_like_protobuf(framing) {
            return Some(Decoded {
                is_guess: framing.data().is_some(),
                ..without_schema(Schema::ProtobufWire)
            });
        }
        (!self.may_be_unframed())
            .then(|| Decoded { is_guess: !self.is_stated, ..self.missing_schema(payload) })
    }

    fn looks_like_protobuf(&self, framing: Framing<'_>) -> bool {
        // In a header, only Protobuf has anything beside the id.
        let after_prefix = match framing.rest {
            Rest::MessageIndexes(indexes) => return indexes.left() > 0,
            Rest::TypeName(name) => return !name.is_empty(),
            Rest::Data(data) => data,
        };
        let mut data = self.content();
        match (framing.id, framing.selector(&mut data)) {
            (SchemaId::Fingerprint(_), _) => false,
            (_, Ok(Selector::Name(_))) => true,
            (SchemaId::Guid(_), _) => indexed_protobuf(after_prefix).is_some(),
            _ if self.may_be_unframed() => false,
            // Too much Avro starts like any other index.
            (SchemaId::Version(_), selector) => {
                matches!(selector, Ok(Selector::Sorted(0))) && protobuf::is_plausible(data.rest())
            }
            _ => indexed_protobuf(after_prefix).is_some(),
        }
    }

    fn after_prefix(&self) -> Option<Cursor<'a>> {
        self.framing?.data()
    }

    /// The bytes after any schema id, decompressed.
    fn content(&self) -> Cursor<'_> {
        match (&self.inflated, self.after_prefix()) {
            (Ok(Some(inflated)), _) => Cursor::new(inflated, BufferId::FRAME),
            (_, Some(data)) => data,
            (_, None) => Cursor::new(self.subject.bytes, BufferId::FRAME),
        }
    }
}

fn inflate(compressed: &[u8]) -> Result<Arc<Vec<u8>>, Undecoded> {
    let limit = limits::MAX_INFLATED_BYTES;
    let mut decoder = ZlibDecoder::new(compressed).take(limit as u64 + 1);
    let mut bytes = Vec::new();
    let outcome = decoder.read_to_end(&mut bytes);
    let why = match (outcome, decoder.into_inner().into_inner().len()) {
        (Err(error), _) => error.to_string(),
        (Ok(len), _) if len > limit => format!("it exceeds the limit of {limit} bytes"),
        (Ok(_), 0) => return Ok(Arc::new(bytes)),
        (Ok(_), left) => n_trailing_bytes(left),
    };
    let why = format!("cannot decompress the zlib stream: {why}");
    Err(Undecoded { why, exceeds_limit: bytes.len() > limit })
}
