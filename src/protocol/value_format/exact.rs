//! The JSON form of a key or value, with the digits of its long numbers. A number is long if a
//! `serde_json::Value` holds it only rounded or as a string.

use std::fmt;

use serde::ser::{Error as _, Serialize, Serializer};
use serde_json::{Value as Json, value::RawValue};

use super::field::{Content, Field};

/// The name of the newtype struct as which a long number is serialised. JSON does not show it.
pub(crate) const LONG_NUMBER: &str = "LongNumber";

/// A decoded key or value.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct ExactJson {
    json: Json,
    /// If there are long numbers, a copy of `json` with `["digits"]` in place of each. No data can
    /// imitate that, since only there does an array stand for a scalar.
    marked: Option<Box<Json>>,
}

/// A part of an [`ExactJson`].
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) struct ExactPart<'a> {
    pub json: &'a Json,
    marked: Option<&'a Json>,
}

impl ExactJson {
    pub(crate) fn of(content: Content) -> ExactJson {
        let marked = has_long_number(&content).then(|| {
            let mut copy = content.clone();
            mark(&mut copy);
            Box::new(copy.into_json())
        });
        ExactJson { json: content.into_json(), marked }
    }

    pub(crate) fn root(&self) -> ExactPart<'_> {
        ExactPart { json: &self.json, marked: self.marked.as_deref() }
    }
}

impl From<Json> for ExactJson {
    fn from(json: Json) -> ExactJson {
        ExactJson { json, marked: None }
    }
}

impl<'a> ExactPart<'a> {
    pub(crate) const NULL: ExactPart<'static> = ExactPart { json: &Json::Null, marked: None };

    /// A member or an element.
    pub(crate) fn get(self, index: impl serde_json::value::Index) -> Option<ExactPart<'a>> {
        let marked = self.marked.and_then(|marked| marked.get(&index));
        Some(ExactPart { json: self.json.get(&index)?, marked })
    }

    /// Whether this is or contains a long number.
    pub(crate) fn has_long_number(self) -> bool {
        self.marked.is_some_and(|marked| marked != self.json)
    }

    /// The digits, if this is a long number.
    pub(crate) fn digits(self) -> Option<&'a str> {
        self.marked.filter(|_| !self.json.is_array())?.get(0)?.as_str()
    }
}

impl Serialize for ExactPart<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match (self.json, self.digits()) {
            (Json::String(_), Some(digits)) => {
                serializer.serialize_newtype_struct(LONG_NUMBER, digits)
            }
            (_, Some(digits)) => {
                let number: &RawValue = serde_json::from_str(digits).map_err(S::Error::custom)?;
                serializer.serialize_newtype_struct(LONG_NUMBER, number)
            }
            (Json::Array(elements), _) if self.marked.is_some() => {
                serializer.collect_seq((0..elements.len()).map(|idx| self.get(idx)))
            }
            (Json::Object(members), _) if self.marked.is_some() => {
                serializer.collect_map(members.keys().map(|name| (name, self.get(name))))
            }
            (json, _) => json.serialize(serializer),
        }
    }
}

/// The text of a cell: JSON, but a lone number is never quoted.
impl fmt::Display for ExactPart<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.digits() {
            Some(digits) => f.write_str(digits),
            None => f.write_str(&serde_json::to_string(self).map_err(|_| fmt::Error)?),
        }
    }
}

fn has_long_number(content: &Content) -> bool {
    match content {
        Content::Array(fields) | Content::Object(fields) | Content::Message(_, fields) => {
            fields.iter().any(|field| has_long_number(&field.content))
        }
        scalar => scalar.digits_if_rounded().is_some(),
    }
}

fn mark(content: &mut Content) {
    match content {
        Content::Array(fields) | Content::Object(fields) | Content::Message(_, fields) => {
            fields.iter_mut().for_each(|field| mark(&mut field.content));
        }
        scalar => {
            if let Some(digits) = scalar.digits_if_rounded() {
                let digits = Field::new("string", 0..0, Content::Text(digits.to_owned()));
                *scalar = Content::Array(vec![digits]);
            }
        }
    }
}
