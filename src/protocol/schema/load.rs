//! Parses Kafka's JSON definition format into a [`Definition`]. Errors name the file, the field and
//! the rule that was violated.

use serde::Deserialize;
use serde_json::{Deserializer, Map, Value};
use thiserror::Error;

use super::{Definition, Field, Kind, StructDefinition, Type, Versions};
use crate::files::without_comments;

/// Why a definition could not be read.
#[derive(Clone, Debug, Error, PartialEq, Eq)]
pub enum LoadError {
    /// The text is not valid JSON, ignoring comments.
    #[error("{file}: line {line}, column {column}: {message}")]
    Syntax { file: String, line: usize, column: usize, message: String },
    /// The text is valid JSON but not a valid definition.
    #[error("{file}: {place}: {rule}")]
    Rule {
        file: String,
        /// The path of the field, or `definition` for the top level.
        place: String,
        rule: String,
    },
}

/// Parses the definition in `text`. `file` names the source in errors.
///
/// # Errors
/// Fails if `text` is not valid JSON or violates a rule of the format.
pub fn load(file: &str, text: &str) -> Result<Definition, LoadError> {
    let json = parse(file, text)?;
    let loader = Loader { file };
    let Value::Object(object) = &json else {
        return Err(loader.rule_error("definition", "must be a JSON object".into()));
    };
    loader.definition(object)
}

/// The JSON of a definition. Comments are skipped, and so is any text after the top-level value:
/// Kafka 2.8 shipped a file with a surplus brace.
pub(super) fn parse(file: &str, text: &str) -> Result<Value, LoadError> {
    let text = without_comments(text);
    Value::deserialize(&mut Deserializer::from_str(&text)).map_err(|error| LoadError::Syntax {
        file: file.to_owned(),
        line: error.line(),
        column: error.column(),
        message: error.to_string(),
    })
}

/// A scalar as text. Kafka's reader coerces between strings, numbers and booleans.
pub(super) fn scalar(value: &Value) -> String {
    value.as_str().map_or_else(|| value.to_string(), |text| text.trim().to_owned())
}

/// The elements of a list. Kafka's reader takes a single value as a list of one.
fn list(value: Option<&Value>) -> &[Value] {
    match value {
        None | Some(Value::Null) => &[],
        Some(Value::Array(list)) => list,
        Some(single) => std::slice::from_ref(single),
    }
}

/// Maximum number of versions of a message, since each gets a plan slot and a reference page. Kafka
/// reached 18 in fifteen years. An open range exceeds the limit.
const MAX_VERSIONS: i16 = 1000;

struct Loader<'a> {
    file: &'a str,
}

impl Loader<'_> {
    fn rule_error(&self, path: &str, rule: String) -> LoadError {
        LoadError::Rule { file: self.file.to_owned(), place: path.to_owned(), rule }
    }

    fn definition(&self, object: &Map<String, Value>) -> Result<Definition, LoadError> {
        let path = "definition";
        let name = self.string(object, "name", path)?;
        let ty = self.string(object, "type", path)?;
        let kind = Kind::from_name(ty).ok_or_else(|| {
            self.rule_error(path, format!("type \"{ty}\" is not a known message type"))
        })?;
        // Kafka declares tiered storage records as "metadata" too, but they belong to another topic
        // and their type numbers overlap those of the metadata log.
        let kind = match kind {
            Kind::Metadata if name.starts_with("Remote") => Kind::Data,
            kind => kind,
        };
        let valid = self.versions(object, "validVersions", path)?;
        let valid =
            valid.ok_or_else(|| self.rule_error(path, "missing \"validVersions\"".to_owned()))?;
        let ever = self.versions(object, "allVersions", path)?.unwrap_or(valid);
        for (key, versions) in [("validVersions", valid), ("allVersions", ever)] {
            if !versions.is_empty() && versions.max - versions.min >= MAX_VERSIONS {
                let rule = format!("\"{key}\" has more than {MAX_VERSIONS} versions: {versions}");
                return Err(self.rule_error(path, rule));
            }
        }
        let flexible = self.versions(object, "flexibleVersions", path)?;
        let api_key = match object.get("apiKey") {
            None => None,
            Some(key) => Some(
                scalar(key)
                    .parse()
                    .map_err(|_| self.rule_error(path, "\"apiKey\" must be an int16".into()))?,
            ),
        };
        let mut structs = Vec::new();
        for common in self.objects(object, "commonStructs", path)? {
            let name = self.string(common, "name", "commonStructs")?;
            self.versions(common, "versions", name)?;
            structs.push(StructDefinition {
                name: name.to_owned(),
                fields: self.fields(common, name)?,
            });
        }
        let definition = Definition {
            name: name.to_owned(),
            kind,
            api_key,
            listeners: list(object.get("listeners")).iter().map(scalar).collect(),
            valid,
            ever,
            flexible: flexible.unwrap_or(Versions::NONE),
            header_versions: self.header_versions(object)?,
            fields: self.fields(object, "")?,
            structs,
        };
        self.check_structs(&definition, &definition.fields, "", &mut Vec::new())?;
        for common in &definition.structs {
            self.check_structs(&definition, &common.fields, &common.name, &mut Vec::new())?;
        }
        Ok(definition)
    }

    fn header_versions(
        &self,
        object: &Map<String, Value>,
    ) -> Result<Vec<(Versions, i16)>, LoadError> {
        let Some(map) = object.get("headerVersions") else {
            return Ok(Vec::new());
        };
        let entry = |(range, header): (&String, &Value)| {
            Some((Versions::parse(range)?, scalar(header).parse().ok()?))
        };
        map.as_object().and_then(|map| map.iter().map(entry).collect()).ok_or_else(|| {
            let rule = format!("\"headerVersions\" must map version ranges to versions, not {map}");
            self.rule_error("definition", rule)
        })
    }

    fn fields(&self, object: &Map<String, Value>, parent: &str) -> Result<Vec<Field>, LoadError> {
        self.objects(object, "fields", parent)?
            .into_iter()
            .map(|field| self.field(field, parent))
            .collect()
    }

    fn field(&self, object: &Map<String, Value>, parent: &str) -> Result<Field, LoadError> {
        let name = self.string(object, "name", &format!("a field of {parent}"))?;
        let path = &join(parent, name);
        let ty_name = self.string(object, "type", path)?;
        let ty = Type::parse(ty_name)
            .ok_or_else(|| self.rule_error(path, format!("type \"{ty_name}\" is unknown")))?;
        let tagged = self.tagged(object, path)?;
        let versions = match self.versions(object, "versions", path)? {
            Some(versions) => versions,
            // A field that is always tagged may omit `versions`, which defaults to
            // `taggedVersions`.
            None => match tagged {
                Some((versions, _)) => versions,
                None => return Err(self.rule_error(path, "missing \"versions\"".to_owned())),
            },
        };
        let nullable = self.versions(object, "nullableVersions", path)?.unwrap_or(Versions::NONE);
        if !nullable.is_empty() && !ty.can_be_null() {
            return Err(self.rule_error(path, format!("type \"{ty_name}\" cannot be null")));
        }
        Ok(Field {
            name: name.to_owned(),
            ty,
            ty_name: ty_name.to_owned(),
            versions,
            nullable,
            tagged,
            flexible: self.versions(object, "flexibleVersions", path)?,
            default: object.get("default").cloned(),
            entity: object.get("entityType").and_then(Value::as_str).map(str::to_owned),
            about: object.get("about").and_then(Value::as_str).unwrap_or_default().to_owned(),
            fields: self.fields(object, path)?,
        })
    }

    fn tagged(
        &self,
        object: &Map<String, Value>,
        path: &str,
    ) -> Result<Option<(Versions, u32)>, LoadError> {
        let Some(versions) = self.versions(object, "taggedVersions", path)? else {
            return Ok(None);
        };
        let tag = object.get("tag").and_then(|tag| scalar(tag).parse().ok()).ok_or_else(|| {
            self.rule_error(path, "\"taggedVersions\" requires a \"tag\"".to_owned())
        })?;
        Ok(Some((versions, tag)))
    }

    /// Checks that every struct is defined and, since plans expand structs, is not recursive.
    fn check_structs<'d>(
        &self,
        definition: &'d Definition,
        fields: &'d [Field],
        parent: &str,
        enclosing: &mut Vec<&'d str>,
    ) -> Result<(), LoadError> {
        for field in fields {
            let Some(name) = field.ty.struct_name() else {
                continue;
            };
            let path = join(parent, &field.name);
            let error = |rule| self.rule_error(&path, format!("struct \"{name}\" {rule}"));
            if enclosing.contains(&name) {
                return Err(error("contains itself"));
            }
            let members = definition.struct_fields(name);
            let members = members.ok_or_else(|| error("is not defined"))?;
            enclosing.push(name);
            self.check_structs(definition, members, &path, enclosing)?;
            enclosing.pop();
        }
        Ok(())
    }

    fn string<'v>(
        &self,
        object: &'v Map<String, Value>,
        key: &str,
        path: &str,
    ) -> Result<&'v str, LoadError> {
        object
            .get(key)
            .and_then(Value::as_str)
            .ok_or_else(|| self.rule_error(path, format!("\"{key}\" is missing or not a string")))
    }

    fn versions(
        &self,
        object: &Map<String, Value>,
        key: &str,
        path: &str,
    ) -> Result<Option<Versions>, LoadError> {
        let Some(value) = object.get(key) else {
            return Ok(None);
        };
        Versions::parse(&scalar(value)).map(Some).ok_or_else(|| {
            let rule =
                format!("\"{key}\" must be a version range like \"0-3\" or \"2+\", not {value}");
            self.rule_error(path, rule)
        })
    }

    fn objects<'v>(
        &self,
        object: &'v Map<String, Value>,
        key: &str,
        path: &str,
    ) -> Result<Vec<&'v Map<String, Value>>, LoadError> {
        list(object.get(key))
            .iter()
            .map(Value::as_object)
            .collect::<Option<_>>()
            .ok_or_else(|| self.rule_error(path, format!("\"{key}\" must be a list of objects")))
    }
}

fn join(parent: &str, name: &str) -> String {
    if parent.is_empty() { name.to_owned() } else { format!("{parent}.{name}") }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn error_text(text: &str) -> String {
        load("X.json", text).unwrap_err().to_string()
    }

    #[test]
    fn rejects_recursive_structs_and_unbounded_versions() {
        let definition = |extra: &str| {
            error_text(&format!(
                r#"{{ "name": "X", "type": "data", "validVersions": "0", {extra} }}"#
            ))
        };
        let recursive = r#""fields": [ { "name": "Root", "type": "Node", "versions": "0+",
            "fields": [ { "name": "Children", "type": "[]Node", "versions": "0+" } ] } ]"#;
        assert_eq!(definition(recursive), "X.json: Root.Children: struct \"Node\" contains itself");
        assert!(definition(r#""allVersions": "0+""#).contains("more than 1000 versions"));
    }

    #[test]
    fn skips_comments() {
        let text = r#"{ // a "comment" with quotes
          "name": "X", "type": "data", "validVersions": "0", // trailing
          "flexibleVersions": "none",
          "fields": [ { "name": "Url", "type": "string", "versions": "0+", "about": "http://x" } ] }"#;
        let definition = load("X.json", text).unwrap();
        assert_eq!(definition.fields[0].about, "http://x");
    }

    #[test]
    fn accepts_the_same_lenient_syntax_as_kafka() {
        let text = r#"/*/ a "licence
          // header **/ { "name": "X", "type": "request", "apiKey": "7", "listeners": "broker",
          "validVersions": 0, "flexibleVersions": "0+", "latestVersionUnstable": "true", /**/
          "fields": [ { "name": "A", "type": "int8", "taggedVersions": "0+", "tag": "3",
            "about": "/* kept */" } ] } }"#;
        let definition = load("X.json", text).unwrap();
        assert_eq!(definition.api_key, Some(7));
        assert_eq!(definition.listeners, ["broker"]);
        assert_eq!(definition.fields[0].tagged.unwrap().1, 3);
        assert_eq!(definition.fields[0].about, "/* kept */");
        assert!(error_text("/*\n*/ { /* open").starts_with("X.json: line 2, column 6: "));
    }

    #[test]
    fn errors_name_the_file_field_and_rule() {
        assert_eq!(
            error_text(
                r#"{"name":"X","type":"data","validVersions":"0","fields":[
                {"name":"A","type":"[]B","versions":"0","fields":[
                    {"name":"C","type":"int33","versions":"0"}]}]}"#
            ),
            "X.json: A.C: type \"int33\" is unknown"
        );
        assert_eq!(
            error_text(
                r#"{"name":"X","type":"data","validVersions":"0","fields":[
                {"name":"A","type":"B","versions":"0"}]}"#
            ),
            "X.json: A: struct \"B\" is not defined"
        );
        assert_eq!(
            error_text(
                r#"{"name":"X","type":"data","validVersions":"0","fields":[
                {"name":"A","type":"int8","versions":"x"}]}"#
            ),
            "X.json: A: \"versions\" must be a version range like \"0-3\" or \"2+\", not \"x\""
        );
        assert_eq!(
            error_text(r#"{"name":"X","type":"data","validVersions":"3+","fields":[]}"#),
            "X.json: definition: \"validVersions\" has more than 1000 versions: 3+"
        );
        assert!(error_text("{\n  // hm\n  nope }").starts_with("X.json: line 3, column 3: "));
    }
}
