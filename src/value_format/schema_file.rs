//! Loads the schemas that `--key-schema` and `--value-schema` name.

use std::{
    fs,
    path::{Path, PathBuf},
};

use super::{
    avro::AvroSchema,
    protobuf::{Imports, ProtoSchema},
    schema::{Format, Schema, retain},
};

/// One `[TOPIC=]FILE[:MESSAGE]` argument.
#[derive(Debug)]
pub(super) struct SchemaFile {
    /// `None` for every topic without a schema of its own.
    pub topic: Option<String>,
    pub path: PathBuf,
    /// The file name, for messages.
    pub name: String,
    /// `None` to leave the data as bytes.
    pub schema: Option<Schema>,
}

impl SchemaFile {
    /// Loads `argument`. An Avro schema may use types from the files in `all_arguments`.
    pub(super) fn load(argument: &str, all_arguments: &[&str]) -> Result<SchemaFile, String> {
        let (topic, file, message) = split(argument);
        let schema = match (file, message) {
            ("bytes", None) => None,
            ("json", None) => Some(Schema::Json),
            ("protobuf", None) => Some(Schema::ProtobufWire),
            _ => {
                let schema = compile(Path::new(file), message, all_arguments);
                Some(schema.map_err(|why| format!("cannot load schema {file}: {why}"))?)
            }
        };
        let name = Path::new(file).file_name().unwrap_or_default();
        Ok(SchemaFile {
            topic: topic.map(str::to_owned),
            path: file.into(),
            name: name.to_string_lossy().into_owned(),
            schema,
        })
    }
}

/// Splits off the topic and the message name, unless they are part of an existing file's path.
fn split(argument: &str) -> (Option<&str>, &str, Option<&str>) {
    let is_name = |name: &str| {
        let is_legal = |c: char| c.is_ascii_alphanumeric() || matches!(c, '.' | '_' | '-');
        !name.is_empty() && name.chars().all(is_legal)
    };
    let (topic, rest) = match argument.split_once('=') {
        Some((topic, rest)) if is_name(topic) && !Path::new(argument).exists() => {
            (Some(topic), rest)
        }
        _ => (None, argument),
    };
    match rest.rsplit_once(':') {
        Some((file, name)) if is_name(name) && !Path::new(rest).exists() => {
            (topic, file, Some(name))
        }
        _ => (topic, rest, None),
    }
}

fn compile(path: &Path, name: Option<&str>, all_arguments: &[&str]) -> Result<Schema, String> {
    let text = fs::read_to_string(path).map_err(|error| error.to_string())?;
    let format = match path.extension().and_then(|extension| extension.to_str()) {
        Some("avsc") => Format::Avro,
        Some("proto") => Format::Protobuf,
        _ => Format::of_schema(&text),
    };
    match format {
        Format::Avro => {
            let mut schema = AvroSchema::compile(&text, &[]).or_else(|error| {
                let others = other_avro_schemas(&text, all_arguments);
                let others: Vec<&str> = others.iter().map(String::as_str).collect();
                AvroSchema::compile(&text, &others).map_err(|_| error)
            })?;
            if let Some(name) = name {
                schema.select(name)?;
            }
            Ok(Schema::Avro(retain(schema)))
        }
        Format::Protobuf => {
            let schema = retain(compile_proto(path)?);
            if name.is_none() && schema.by_indexes(&[0]).is_none() {
                return Err("it defines no message".to_owned());
            }
            let message = name.map(|name| schema.by_name(name)).transpose()?;
            Ok(Schema::Protobuf(schema, message))
        }
        Format::Json => Ok(Schema::Json),
    }
}

/// The distinct Avro schemas of named types among the arguments, apart from `own`.
fn other_avro_schemas(own: &str, all_arguments: &[&str]) -> Vec<String> {
    let files = all_arguments.iter().map(|argument| split(argument).1);
    let texts = files.filter_map(|file| fs::read_to_string(file).ok());
    let mut texts: Vec<String> = texts
        .filter(|text| text != own && text.trim_start().starts_with('{'))
        .filter(|text| Format::of_schema(text) == Format::Avro)
        .collect();
    texts.sort_unstable();
    texts.dedup();
    texts
}

/// Import paths are relative to the root of a source tree, so every directory above the file is
/// tried, and then the working directory.
fn compile_proto(path: &Path) -> Result<ProtoSchema, String> {
    let path = fs::canonicalize(path).map_err(|error| error.to_string())?;
    let roots = path.ancestors().skip(1).chain([Path::new(".")]);
    let imports = Imports::Directories(roots.map(Path::to_owned).collect());
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    ProtoSchema::compile(&name, imports)
}
