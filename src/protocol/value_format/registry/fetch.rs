//! Fetches a schema and its references with Confluent's REST API, and compiles them.

use std::collections::{HashMap, VecDeque};

use serde::Deserialize;

use super::http::{Client, Failure, percent_encode};
use crate::protocol::value_format::{
    avro::AvroSchema,
    framing::SchemaId,
    limits,
    protobuf::{Imports, ProtoSchema},
    schema::{Format, Schema, retain},
};

/// The response for a schema id or for a version of a subject.
#[derive(Clone, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Registered {
    schema: String,
    schema_type: Option<String>,
    references: Option<Vec<Reference>>,
}

#[derive(Clone, Deserialize)]
struct Reference {
    /// The import path or type name.
    name: String,
    subject: String,
    version: i64,
}

pub(super) struct Fetcher {
    client: Client,
    /// Referenced schemas by subject and version; many schemas share them.
    referenced: HashMap<(String, i64), Registered>,
}

impl Fetcher {
    pub(super) fn new(client: Client) -> Fetcher {
        let referenced = HashMap::new();
        Fetcher { client, referenced }
    }

    pub(super) fn fetch(&mut self, id: SchemaId) -> Result<Schema, Failure> {
        let root: Registered = self.client.get(&match id {
            SchemaId::Guid(guid) => format!("/schemas/guids/{guid}"),
            id => format!("/schemas/ids/{id}"),
        })?;
        let format = match root.schema_type.as_deref() {
            Some("AVRO") => Format::Avro,
            Some("PROTOBUF") => Format::Protobuf,
            Some("JSON") => Format::Json,
            Some(other) => return Err(Failure::Request(format!("unknown schema type {other:?}"))),
            // Confluent omits the type for Avro, and some other registries always do.
            None => Format::of_schema(&root.schema),
        };
        let compiled = match format {
            Format::Avro => {
                let references = self.references(&root)?;
                let mut texts: Vec<&str> = references.values().map(String::as_str).collect();
                texts.sort_unstable();
                texts.dedup();
                AvroSchema::compile(&root.schema, &texts, None)
                    .map(|schema| Schema::Avro(retain(schema)))
            }
            Format::Protobuf => {
                let imports = Imports::Texts(self.references(&root)?);
                let name = format!("schema-{id}.proto");
                let schema = ProtoSchema::compile(&name, &root.schema, imports);
                schema.map(|schema| Schema::Protobuf(retain(schema), None))
            }
            Format::Json => Ok(Schema::Json),
        };
        compiled.map_err(|why| Failure::Request(format!("invalid {} schema: {why}", format.name())))
    }

    /// The schemas that `root` refers to, directly or indirectly, by name. The nearest wins.
    fn references(&mut self, root: &Registered) -> Result<HashMap<String, String>, Failure> {
        let mut texts = HashMap::new();
        let mut pending = VecDeque::from(root.references.clone().unwrap_or_default());
        while let Some(reference) = pending.pop_front() {
            if texts.contains_key(&reference.name) {
                continue;
            }
            if texts.len() == limits::MAX_REFERENCES {
                let why = format!("more than {} references", limits::MAX_REFERENCES);
                return Err(Failure::Request(why));
            }
            let found = self.version(&reference)?;
            pending.extend(found.references.unwrap_or_default());
            texts.insert(reference.name, found.schema);
        }
        Ok(texts)
    }

    fn version(&mut self, reference: &Reference) -> Result<Registered, Failure> {
        let Reference { subject, version, .. } = reference;
        let key = (subject.clone(), *version);
        if let Some(found) = self.referenced.get(&key) {
            return Ok(found.clone());
        }
        let path = format!("/subjects/{}/versions/{version}", percent_encode(subject));
        let found: Result<Registered, _> = match self.client.get(&path) {
            // Old records can refer to a version that has since been soft-deleted.
            Err(Failure::NotFound) => self.client.get(&format!("{path}?deleted=true")),
            found => found,
        };
        let in_reference = |why: &str| {
            Failure::Request(format!("reference to {subject} version {version}: {why}"))
        };
        let found = found.map_err(|failure| match failure {
            Failure::NotFound => in_reference("not found"),
            Failure::Request(why) => in_reference(&why),
            Failure::Registry(_) => failure,
        })?;
        self.referenced.insert(key, found.clone());
        Ok(found)
    }
}
