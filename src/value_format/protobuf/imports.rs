//! Finds the files that a `.proto` file imports.

use std::{collections::HashMap, path::PathBuf};

use base64::{Engine, engine::general_purpose::STANDARD};
use protox::{
    Error,
    file::{File, FileResolver, GoogleFileResolver},
};

/// Where files are looked for, after the well-known types and before [`REGISTRY_BUILT_INS`].
pub(in crate::value_format) enum Imports {
    Directories(Vec<PathBuf>),
    /// Schemas from a registry, by import path: source text or a descriptor in Base64.
    Texts(HashMap<String, String>),
}

/// Files that a registry's schemas import without a reference: path, package and definitions.
#[rustfmt::skip]
const REGISTRY_BUILT_INS: &[(&str, &str, &str)] = &[
    ("confluent/meta.proto", "confluent",
     "import 'google/protobuf/descriptor.proto';
      message Meta { string doc = 1; map<string, string> params = 2; repeated string tags = 3; }
      extend google.protobuf.FileOptions { Meta file_meta = 1088; }
      extend google.protobuf.MessageOptions { Meta message_meta = 1088; }
      extend google.protobuf.FieldOptions { Meta field_meta = 1088; }
      extend google.protobuf.EnumOptions { Meta enum_meta = 1088; }
      extend google.protobuf.EnumValueOptions { Meta enum_value_meta = 1088; }"),
    ("confluent/type/decimal.proto", "confluent.type",
     "message Decimal { bytes value = 1; uint32 precision = 2; int32 scale = 3; }"),
    ("google/type/date.proto", "google.type",
     "message Date { int32 year = 1; int32 month = 2; int32 day = 3; }"),
    ("google/type/decimal.proto", "google.type", "message Decimal { string value = 1; }"),
    ("google/type/latlng.proto", "google.type",
     "message LatLng { double latitude = 1; double longitude = 2; }"),
    ("google/type/money.proto", "google.type",
     "message Money { string currency_code = 1; int64 units = 2; int32 nanos = 3; }"),
    ("google/type/timeofday.proto", "google.type",
     "message TimeOfDay { int32 hours = 1; int32 minutes = 2; int32 seconds = 3; int32 nanos = 4; }"),
];

impl FileResolver for Imports {
    fn open_file(&self, name: &str) -> Result<File, Error> {
        if let Ok(file) = GoogleFileResolver::new().open_file(name) {
            return Ok(file);
        }
        let found = match self {
            Imports::Directories(roots) => {
                let mut paths = roots.iter().map(|root| root.join(name));
                let path = paths.find(|path| path.is_file());
                path.map(|path| File::open(name, &path))
            }
            Imports::Texts(texts) => texts.get(name).map(|text| from_text(name, text)),
        };
        found.unwrap_or_else(|| built_in(name))
    }
}

fn from_text(name: &str, text: &str) -> Result<File, Error> {
    let Ok(encoded) = STANDARD.decode(text.trim()) else {
        return File::from_source(name, text);
    };
    let file = File::decode_file_descriptor_proto(encoded.as_slice()).map_err(Error::new)?;
    let mut descriptor = file.file_descriptor_proto().clone();
    descriptor.name = Some(name.to_owned());
    Ok(File::from_file_descriptor_proto(descriptor))
}

fn built_in(name: &str) -> Result<File, Error> {
    let found = REGISTRY_BUILT_INS.iter().find(|(path, ..)| *path == name);
    let (_, package, body) = found.ok_or_else(|| Error::file_not_found(name))?;
    File::from_source(
        name,
        &format!("syntax = 'proto3'; package {package}; {body}"),
    )
}
