//! Chooses the schema of a key or value: from the registry, from a file, or by the look of the data.

use std::{path::PathBuf, sync::OnceLock};

use super::{
    field::{Content, Field},
    framing::{Framing, SchemaId, message_indexes},
    json,
    registry::Registry,
    schema::{Format, Schema},
    schema_file::SchemaFile,
};
use crate::{
    records::Payload,
    wire::{BufferId, Cursor},
};

/// The schemas that the user has supplied.
#[derive(Default)]
pub(crate) struct Sources {
    keys: Vec<SchemaFile>,
    values: Vec<SchemaFile>,
    registry: Option<Registry>,
}

/// The outcome of decoding a key or value.
#[derive(Debug)]
pub(crate) struct Decoded {
    /// `None` if the schema is missing.
    pub format: Option<Format>,
    pub schema_id: Option<SchemaId>,
    /// The length of the magic byte and schema id; 0 if the id is in a header or there is none.
    pub id_len: usize,
    /// The offset of the data. Any Protobuf message indexes lie between the id and this.
    pub data_at: usize,
    /// The name of the schema's file, if it came from one.
    pub file: Option<&'static str>,
    /// Whether only the look of the bytes suggests the format or, on failure, the framing.
    pub is_guess: bool,
    /// The fields, or the reason why there are none.
    pub data: Result<Field, String>,
}

impl Decoded {
    /// Says where the format and schema came from, as in `Order, schema 17 from the header`.
    pub(crate) fn describe(&self) -> String {
        let ty = self
            .data
            .as_ref()
            .ok()
            .and_then(|field| match field.content {
                Content::Message(..) => Some(field.ty),
                _ if self.format == Some(Format::Avro) => Some(field.ty),
                _ => None,
            });
        let mut parts = Vec::new();
        parts.extend(self.is_guess.then(|| "the format is a guess".to_owned()));
        parts.extend(ty.map(str::to_owned));
        parts.extend(self.file.map(str::to_owned));
        parts.extend(self.schema_id.map(|id| match self.id_len {
            0 => format!("schema {id} from the header"),
            _ => format!("schema {id}"),
        }));
        parts.join(", ")
    }
}

static INSTALLED: OnceLock<Sources> = OnceLock::new();

impl Sources {
    /// Loads schema files, each given as `[TOPIC=]FILE[:MESSAGE]`.
    pub(crate) fn load(
        keys: &[String],
        values: &[String],
        registry: Option<Registry>,
    ) -> Result<Sources, String> {
        let all: Vec<&str> = keys.iter().chain(values).map(String::as_str).collect();
        let load = |arguments: &[String]| -> Result<Vec<_>, String> {
            let files = arguments
                .iter()
                .map(|argument| SchemaFile::load(argument, &all));
            files.collect()
        };
        Ok(Sources {
            keys: load(keys)?,
            values: load(values)?,
            registry,
        })
    }

    /// Makes these the sources of the process. Has no effect once anything has been decoded.
    pub(crate) fn install(self) {
        let _ = INSTALLED.set(self);
    }

    /// The schema files, which are inputs that no output may overwrite.
    pub(crate) fn paths(&self) -> impl Iterator<Item = PathBuf> {
        let files = self.keys.iter().chain(&self.values);
        files
            .map(|file| file.path.clone())
            .filter(|path| path.is_file())
    }

    pub(crate) fn current() -> &'static Sources {
        INSTALLED.get_or_init(Sources::default)
    }

    /// `header` is the value of the record's schema id header.
    pub(super) fn decode(
        &'static self,
        topic: Option<&str>,
        payload: Payload,
        bytes: &[u8],
        header: Option<&[u8]>,
    ) -> Option<Decoded> {
        let all = match payload {
            Payload::Key => &self.keys,
            Payload::Value => &self.values,
        };
        let scope = topic.filter(|_| all.iter().any(|file| file.topic.as_deref() == topic));
        let files = all.iter().filter(|file| file.topic.as_deref() == scope);
        let is_internal = scope.is_none() && topic.is_some_and(|topic| topic.starts_with("__"));
        if is_internal || files.clone().any(|file| file.schema.is_none()) {
            return None;
        }
        let bare = Input {
            bytes: Cursor::new(bytes, BufferId::FRAME),
            framing: None,
            is_in_header: false,
        };
        let in_header = header.and_then(Framing::parse);
        let input = Input {
            framing: in_header.or_else(|| Framing::parse(bytes)),
            is_in_header: in_header.is_some(),
            ..bare
        };
        // The first failure is reported, because it is that of the most authoritative schema.
        let mut failure = None;
        let mut is_success = |decoded: Decoded| match decoded.data {
            Ok(_) => Some(decoded),
            Err(_) => {
                failure.get_or_insert(decoded);
                None
            }
        };
        let mut has_writer_schema = false;
        if let (Some(registry), Some(framing)) = (&self.registry, input.framing) {
            let decoded = match registry.schema(framing.id) {
                Ok(schema) => input.decode(schema, None),
                Err(why) => input.failure(why),
            };
            has_writer_schema = decoded.format.is_some();
            let is_guess = decoded.data.is_err() && input.may_be_unframed();
            if let Some(decoded) = is_success(Decoded {
                is_guess,
                ..decoded
            }) {
                return Some(decoded);
            }
        }
        // Data without a prefix can start like one. The likelier reading is tried first.
        let readings = match input.framing {
            Some(_) if input.is_in_header => [Some(input), None],
            Some(framing) if framing.id.is_plausible() => [Some(input), Some(bare)],
            Some(_) => [Some(bare), Some(input)],
            None => [Some(bare), None],
        };
        for reading in readings.into_iter().flatten() {
            if has_writer_schema && reading.framing.is_some() {
                continue;
            }
            for file in files.clone() {
                if let Some(decoded) = is_success(reading.decode(file.schema?, Some(&file.name))) {
                    return Some(decoded);
                }
            }
        }
        // A schema for all topics meets other formats; one for this topic should have matched.
        if has_writer_schema || scope.is_some() {
            return failure;
        }
        match (input.guess(payload), failure) {
            (Some(guess), None) => Some(guess),
            (Some(guess), Some(_)) if guess.data.is_ok() && guess.format == Some(Format::Json) => {
                Some(guess)
            }
            // Field numbers are still of use if the registry could not supply the names.
            (Some(guess), Some(failure)) if guess.data.is_ok() && failure.format.is_none() => {
                Some(guess)
            }
            (_, failure) => failure,
        }
    }
}

/// A key or value, and the framing with which it is read.
#[derive(Clone, Copy)]
struct Input<'a> {
    bytes: Cursor<'a>,
    framing: Option<Framing<'a>>,
    is_in_header: bool,
}

impl<'a> Input<'a> {
    /// The bytes after any schema id.
    fn after_id(&self) -> Cursor<'a> {
        let prefix = self.framing.filter(|_| !self.is_in_header);
        prefix.map_or(self.bytes, |prefix| prefix.rest)
    }

    /// Whether the prefix could well be a coincidence, as it is in many 64-bit integers.
    fn may_be_unframed(&self) -> bool {
        let is_plausible = self
            .framing
            .is_some_and(|framing| framing.id.is_plausible());
        !self.is_in_header && (!is_plausible || self.bytes.left() == size_of::<i64>())
    }

    fn decode(&self, schema: Schema, file: Option<&'static str>) -> Decoded {
        let (format, mut data) = (schema.format(), self.after_id());
        let indexes = match self.framing.filter(|_| format == Format::Protobuf) {
            Some(_) if !self.is_in_header => message_indexes(&mut data),
            Some(mut header) if header.rest.left() > 0 => message_indexes(&mut header.rest),
            _ => Ok(vec![0]),
        };
        let data_at = indexes.as_ref().map_or(self.after_id().at(), |_| data.at());
        let indexes = indexes.map_err(|error| error.to_string());
        let walked = indexes.and_then(|indexes| schema.walk(&indexes, data));
        let explain = |why: String| match (schema, file, self.framing) {
            (Schema::Json | Schema::ProtobufWire, ..) | (_, None, None) => {
                format!("invalid {}: {why}", format.name())
            }
            (_, Some(file), _) => format!("does not match {file}: {why}"),
            (_, None, Some(framing)) => format!("does not match schema {}: {why}", framing.id),
        };
        Decoded {
            format: Some(format),
            data_at,
            file: file.filter(|_| matches!(schema, Schema::Avro(_) | Schema::Protobuf(..))),
            data: walked.map_err(explain),
            ..self.failure(String::new())
        }
    }

    fn failure(&self, why: String) -> Decoded {
        Decoded {
            format: None,
            schema_id: self.framing.map(|framing| framing.id),
            id_len: self.after_id().at(),
            data_at: self.after_id().at(),
            file: None,
            is_guess: false,
            data: Err(why),
        }
    }

    /// Decodes what needs no schema: JSON objects and arrays, and framed Protobuf.
    fn guess(&self, payload: Payload) -> Option<Decoded> {
        let data = self.after_id().rest();
        if json::starts_container(data) {
            let decoded = self.decode(Schema::Json, None);
            // Text such as `[INFO] started` is not damaged JSON.
            let is_guess = decoded.data.is_err();
            if !is_guess || data.starts_with(b"{\"") {
                return Some(Decoded {
                    is_guess,
                    ..decoded
                });
            }
        }
        let framing = self.framing?;
        if self.may_be_unframed() && matches!(framing.id, SchemaId::Number(_)) {
            return None;
        }
        let is_protobuf = match self.is_in_header {
            // Only Protobuf has anything after the id.
            true => framing.rest.left() > 0,
            false => framing.as_protobuf().is_some(),
        };
        let is_guess = !self.is_in_header;
        if is_protobuf {
            return Some(Decoded {
                is_guess,
                ..self.decode(Schema::ProtobufWire, None)
            });
        }
        let why = missing_schema(framing.id, payload);
        (!self.may_be_unframed()).then(|| Decoded {
            is_guess,
            ..self.failure(why)
        })
    }
}

/// The outcome for `bytes` that are declared to be framed; `None` if they are not.
pub(crate) fn decode_framed(bytes: &[u8]) -> Option<Decoded> {
    let framing = Framing::parse(bytes)?;
    let sources = Sources::current();
    let payload = match sources.values.is_empty() && !sources.keys.is_empty() {
        true => Payload::Key,
        false => Payload::Value,
    };
    let decoded = sources.decode(None, payload, bytes, None);
    let input = Input {
        bytes: Cursor::new(bytes, BufferId::FRAME),
        framing: Some(framing),
        is_in_header: false,
    };
    let framed = decoded.filter(|decoded| decoded.id_len > 0);
    Some(framed.unwrap_or_else(|| input.failure(missing_schema(framing.id, payload))))
}

fn missing_schema(id: SchemaId, payload: Payload) -> String {
    let flag = match payload {
        Payload::Key => "--key-schema",
        Payload::Value => "--value-schema",
    };
    format!("schema {id} needs --schema-registry or {flag}")
}
