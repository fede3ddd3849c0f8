//! Encodes a message body from JSON; the inverse of `decode --json`.
//!
//! Missing fields take their defaults. A field that the version does not have, or a value out of
//! range for its type, is an error. Tagged fields are written if present, and unknown tags go under
//! `_unknown`. Records are a hex string or an array of batches.

use std::borrow::Cow;

use serde_json::{Map, Value as Json};
use uuid::Uuid;

use super::{EncodeError, Writer, batches, json_path::JsonPath};
use crate::protocol::schema::{FieldPlan, Plan, Rename, StructPlan, TypePlan, nearest};

/// Encodes the body of `plan` from `json`, an object keyed by field name.
pub fn body(plan: &'static Plan, json: &Json) -> Result<Vec<u8>, EncodeError> {
    let mut encoder = Encoder { plan, writer: Writer::default(), path: JsonPath::new(plan.name) };
    if json.is_null() {
        let expected = "an object with the fields of the message";
        return Err(encoder.path.wrong(expected, json));
    }
    encoder.structure(&plan.body, &resolve_aliases(plan, json))?;
    Ok(encoder.writer.into_bytes())
}

/// Encodes the default value of `field`, which belongs to the message of `plan`.
pub(crate) fn default_bytes(plan: &'static Plan, field: &'static FieldPlan) -> Option<Vec<u8>> {
    let mut encoder = Encoder { plan, writer: Writer::default(), path: JsonPath::new(plan.name) };
    encoder.field(field, &default(field)).ok()?;
    Some(encoder.writer.into_bytes())
}

/// `json` with each renamed field under the definition's name only.
///
/// Decoded JSON has both names. The former one takes precedence, so that a script that knows only
/// that name can still edit the value.
pub(super) fn resolve_aliases<'j>(plan: &Plan, json: &'j Json) -> Cow<'j, Json> {
    let mut json = Cow::Borrowed(json);
    for rename in Rename::in_version(plan.name, plan.version) {
        if let Some(name) = plan.field_name(rename.current)
            && let Json::Object(object) = json.to_mut()
        {
            let current = object.remove(rename.current);
            if let Some(value) = object.remove(rename.former).or(current) {
                object.insert(name.to_owned(), value);
            }
        }
    }
    json
}

struct Encoder {
    plan: &'static Plan,
    writer: Writer,
    path: JsonPath,
}

impl Encoder {
    fn structure(&mut self, plan: &'static StructPlan, json: &Json) -> Result<(), EncodeError> {
        let empty = Map::new();
        let object = match json {
            Json::Object(object) => object,
            // A null struct takes the defaults of all its fields.
            Json::Null => &empty,
            _ => {
                let expected = format!("an object with the fields of {}", plan.name);
                return Err(self.path.wrong(&expected, json));
            }
        };
        self.check_names(plan, object)?;
        for field in &plan.fields {
            self.named(field, object.get(field.node.name))?;
        }
        if plan.flexible {
            self.tagged_fields(plan, object)?;
        }
        Ok(())
    }

    fn check_names(
        &self,
        plan: &'static StructPlan,
        object: &Map<String, Json>,
    ) -> Result<(), EncodeError> {
        let names = || {
            let tagged = plan.tagged.iter().map(|(_, field)| field.node.name);
            plan.fields.iter().map(|field| field.node.name).chain(tagged)
        };
        for name in object.keys() {
            if name == "_undecoded" {
                return Err(self.path.undecoded());
            }
            let is_known =
                names().any(|known| known == name) || (plan.flexible && name == "_unknown");
            if !is_known {
                return Err(EncodeError::UnknownField {
                    path: self.path.path_to(name),
                    message: self.plan.name,
                    version: self.plan.version,
                    nearest: nearest(name, names()),
                });
            }
        }
        Ok(())
    }

    fn named(&mut self, plan: &'static FieldPlan, json: Option<&Json>) -> Result<(), EncodeError> {
        self.path.enter(plan.node.name);
        match json {
            Some(json) => self.field(plan, json)?,
            None => self.field(plan, &default(plan))?,
        }
        self.path.leave();
        Ok(())
    }

    fn tagged_fields(
        &mut self,
        plan: &'static StructPlan,
        object: &Map<String, Json>,
    ) -> Result<(), EncodeError> {
        let mut tagged: Vec<(u32, Vec<u8>)> = Vec::new();
        for (tag, field) in &plan.tagged {
            if let Some(json) = object.get(field.node.name) {
                let outer = std::mem::take(&mut self.writer);
                let result = self.named(field, Some(json));
                let content = std::mem::replace(&mut self.writer, outer).into_bytes();
                result?;
                tagged.push((*tag, content));
            }
        }
        self.path.enter("_unknown");
        if let Some(unknown) = object.get("_unknown") {
            let Json::Object(unknown) = unknown else {
                return Err(self.path.wrong("an object that maps tags to hex strings", unknown));
            };
            for (tag, content) in unknown {
                let wrong = |expected| Err(self.path.wrong(expected, &tag.as_str().into()));
                let Ok(number) = tag.parse() else {
                    return wrong("a tag number from 0 to 4294967295");
                };
                // A known tag is allowed here, for content that its field cannot represent.
                let mut fields = plan.tagged.iter();
                let is_duplicate = fields
                    .any(|(known, field)| *known == number && object.contains_key(field.node.name));
                if is_duplicate {
                    return wrong("a tag that is not also given as a named field");
                }
                tagged.push((number, self.path.hex(content)?));
            }
        }
        self.path.leave();
        tagged.sort_by_key(|&(tag, _)| tag);
        self.writer.uvarint(tagged.len() as u64);
        for (tag, content) in tagged {
            self.writer.uvarint(u64::from(tag));
            self.writer.uvarint(content.len() as u64);
            self.writer.raw(&content);
        }
        Ok(())
    }

    fn field(&mut self, plan: &'static FieldPlan, json: &Json) -> Result<(), EncodeError> {
        if json.is_null() && !matches!(plan.ty, TypePlan::Struct(_)) {
            return self.null(plan);
        }
        match &plan.ty {
            TypePlan::Bool => self.bool(json)?,
            TypePlan::Int8 => {
                let value = self.path.integer(json, i8::MIN.into(), i8::MAX.into())?;
                self.writer.i8(value as i8);
            }
            TypePlan::Int16 => {
                let value = self.path.integer(json, i16::MIN.into(), i16::MAX.into())?;
                self.writer.i16(value as i16);
            }
            TypePlan::Uint16 => {
                let value = self.path.integer(json, 0, u16::MAX.into())?;
                self.writer.i16((value as u16).cast_signed());
            }
            TypePlan::Int32 => {
                let value = self.path.integer(json, i32::MIN.into(), i32::MAX.into())?;
                self.writer.i32(value as i32);
            }
            TypePlan::Uint32 => {
                let value = self.path.integer(json, 0, u32::MAX.into())?;
                self.writer.i32((value as u32).cast_signed());
            }
            TypePlan::Int64 => {
                let value = self.path.integer(json, i64::MIN, i64::MAX)?;
                self.writer.i64(value);
            }
            TypePlan::Float64 => self.float(json)?,
            TypePlan::Uuid => self.uuid(json)?,
            TypePlan::String => self.string(plan, json)?,
            TypePlan::Bytes => {
                let bytes = self.path.hex(json)?;
                self.bytes(plan, &bytes);
            }
            TypePlan::Records => {
                let bytes = match json {
                    Json::Array(items) => batches(&mut self.path, items)?,
                    _ => self.path.hex(json)?,
                };
                self.bytes(plan, &bytes);
            }
            TypePlan::Struct(_) if plan.nullable && json.is_null() => {
                self.writer.i8(plan.null_marker());
            }
            TypePlan::Struct(structure) => {
                if plan.nullable {
                    self.writer.i8(1);
                }
                self.structure(structure, json)?;
            }
            TypePlan::Array(element) => self.array(plan, element, json)?,
        }
        Ok(())
    }

    fn bool(&mut self, json: &Json) -> Result<(), EncodeError> {
        let value = json.as_bool().ok_or_else(|| self.path.wrong("true or false", json))?;
        self.writer.i8(i8::from(value));
        Ok(())
    }

    fn float(&mut self, json: &Json) -> Result<(), EncodeError> {
        // JSON represents infinities and NaN as strings.
        let text = json.as_str().and_then(|text| text.parse::<f64>().ok());
        let value = json.as_f64().or(text).ok_or_else(|| self.path.wrong("a number", json))?;
        self.writer.raw(&value.to_be_bytes());
        Ok(())
    }

    fn uuid(&mut self, json: &Json) -> Result<(), EncodeError> {
        let text = json.as_str().and_then(|text| Uuid::parse_str(text).ok());
        let value = text.ok_or_else(|| self.path.wrong("a uuid", json))?;
        self.writer.raw(value.as_bytes());
        Ok(())
    }

    fn string(&mut self, plan: &FieldPlan, json: &Json) -> Result<(), EncodeError> {
        let text = json.as_str().ok_or_else(|| self.path.wrong("a string", json))?;
        if !plan.compact && text.len() > i16::MAX as usize {
            return Err(self.path.wrong("a string of at most 32767 bytes", json));
        }
        self.bytes(plan, text.as_bytes());
        Ok(())
    }

    /// Writes length-prefixed bytes.
    fn bytes(&mut self, plan: &FieldPlan, bytes: &[u8]) {
        self.length(plan, bytes.len());
        self.writer.raw(bytes);
    }

    fn array(
        &mut self,
        plan: &FieldPlan,
        element: &'static FieldPlan,
        json: &Json,
    ) -> Result<(), EncodeError> {
        let items = json.as_array().ok_or_else(|| self.path.wrong("an array", json))?;
        self.length(plan, items.len());
        for (idx, item) in items.iter().enumerate() {
            self.path.enter_item(idx);
            self.field(element, item)?;
            self.path.leave();
        }
        Ok(())
    }

    fn null(&mut self, plan: &FieldPlan) -> Result<(), EncodeError> {
        if !plan.nullable {
            return Err(self.path.wrong("a value other than null", &Json::Null));
        }
        match plan.ty {
            _ if plan.compact => self.writer.uvarint(0),
            TypePlan::String => self.writer.i16(-1),
            _ => self.writer.i32(-1),
        }
        Ok(())
    }

    fn length(&mut self, plan: &FieldPlan, length: usize) {
        match plan.ty {
            _ if plan.compact => self.writer.uvarint(length as u64 + 1),
            TypePlan::String => self.writer.i16(i16::try_from(length).unwrap_or(i16::MAX)),
            _ => self.writer.i32(i32::try_from(length).unwrap_or(i32::MAX)),
        }
    }
}

/// The default value of a field.
pub(super) fn default(plan: &FieldPlan) -> Json {
    let default = plan.field.default.as_ref();
    let text = match default {
        Some(Json::String(text)) => text.as_str(),
        Some(Json::Null) => "null",
        Some(other) => return other.clone(),
        None => "",
    };
    match plan.ty {
        _ if text == "null" => Json::Null,
        TypePlan::Bool => (text == "true").into(),
        TypePlan::Float64 => text.parse::<f64>().unwrap_or_default().into(),
        TypePlan::Uuid => Uuid::nil().to_string().into(),
        TypePlan::String | TypePlan::Bytes | TypePlan::Records => text.into(),
        TypePlan::Array(_) => Json::Array(Vec::new()),
        TypePlan::Struct(_) => Json::Object(Map::new()),
        _ => match text.strip_prefix("0x") {
            Some(digits) => i64::from_str_radix(digits, 16).unwrap_or_default().into(),
            None => text.parse::<i64>().unwrap_or_default().into(),
        },
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::protocol::schema::{ApiKey, Catalogue, Direction};

    fn error_text(api: &str, version: i16, json: &Json) -> String {
        let api = ApiKey::parse(api).unwrap();
        let plan = Catalogue::current().api_plan(api, Direction::Request, version).unwrap();
        body(plan, json).unwrap_err().to_string()
    }

    #[test]
    fn errors_give_the_path_and_the_expected_value() {
        assert_eq!(
            error_text("DeleteTopics", 6, &json!({"Topics": [{"Nam": "a"}]})),
            "Topics[0].Nam: DeleteTopicsRequest has no such field in version 6; did you mean Name?"
        );
        assert_eq!(
            error_text("DeleteTopics", 5, &json!({"Topics": []})),
            "Topics: DeleteTopicsRequest has no such field in version 5"
        );
        assert_eq!(
            error_text("DeleteTopics", 6, &json!({"TimeoutMs": 5_000_000_000_i64})),
            "TimeoutMs: expected an integer from -2147483648 to 2147483647, found 5000000000"
        );
        assert_eq!(
            error_text("DeleteGroups", 2, &json!({"GroupsNames": [null]})),
            "GroupsNames[0]: expected a value other than null, found null"
        );
        assert_eq!(
            error_text("DeleteGroups", 2, &json!([])),
            "DeleteGroupsRequest: expected an object with the fields of DeleteGroupsRequest, \
             found []"
        );
    }

    #[test]
    fn missing_fields_take_their_defaults() {
        let plan = Catalogue::current().api_plan(ApiKey::FETCH, Direction::Request, 4).unwrap();
        let bytes = body(plan, &json!({"MaxWaitMs": 500})).unwrap();
        // ReplicaId -1, MaxWaitMs 500, MinBytes 0, MaxBytes 0x7fffffff, IsolationLevel 0, no
        // topics.
        let expected =
            [&[0xff; 4][..], &[0, 0, 1, 0xf4], &[0; 4], &[0x7f, 0xff, 0xff, 0xff], &[0], &[0; 4]];
        assert_eq!(bytes, expected.concat());
    }
}
