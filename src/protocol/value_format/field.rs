//! The fields that a walker finds in a key or value, and their JSON form.

use std::{borrow::Cow, ops::Range};

use jiff::{SignedDuration, civil};
use serde_json::{Map, Value as Json};

use super::number::{Number, is_rounded, significant_digits};
use crate::protocol::event::DAY;

/// A decoded field. Its children lie within its range, in order and without overlap; any bytes
/// between them are encoding overhead.
#[derive(Clone, Debug)]
pub(crate) struct Field {
    /// Borrowed from a schema, or owned if it comes from the data.
    pub name: Cow<'static, str>,
    pub slot: Slot,
    /// The type; for an array, that of its elements.
    pub ty: &'static str,
    pub about: &'static str,
    /// Offsets in the key or value, including any tag, length, union branch or member name.
    pub range: Range<usize>,
    pub content: Content,
}

/// How a field contributes to the JSON value of its parent.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Slot {
    /// As the member of its name.
    Member,
    /// As that member, replacing the other members of its `oneof`.
    OneOf(&'static [String]),
    /// As an element of an array or a repeated field, with its index.
    Element(usize),
    /// As several elements of a repeated field.
    Packed,
    /// As an entry of a Protobuf map, with its index.
    Entry(usize),
}

/// The value of a field.
#[derive(Clone, Debug)]
pub(crate) enum Content {
    Null,
    Bool(bool),
    Int(i64),
    Uint(u64),
    Float(f64),
    /// A JSON number with a fraction or an exponent: the nearest double, and the number as written.
    JsonFloat(f64, String),
    /// The digits of a number that may not fit any of the above.
    Decimal(String),
    Time(i64, TimeUnit),
    Text(String),
    /// The last bytes of the field's range.
    Bytes(Vec<u8>),
    Array(Vec<Field>),
    Object(Vec<Field>),
    /// A Protobuf message: the values of absent fields, and the fields present. A second occurrence
    /// is merged into the first.
    Message(Cow<'static, [(String, Json)]>, Vec<Field>),
}

/// What the integer of a date or time counts. The numbers are nanoseconds per unit.
#[derive(Clone, Copy, Debug)]
pub(crate) enum TimeUnit {
    Days,
    SinceMidnight(i64),
    SinceEpoch(i64),
    /// Since the epoch in an unspecified time zone.
    Local(i64),
}

impl TimeUnit {
    /// Formats `count` units as in ISO 8601; `None` if it is out of range.
    pub(crate) fn format(self, count: i64) -> Option<String> {
        let unit = match self {
            TimeUnit::Days => DAY,
            TimeUnit::SinceMidnight(unit) | TimeUnit::SinceEpoch(unit) | TimeUnit::Local(unit) => {
                unit
            }
        };
        let nanos = i128::from(count) * i128::from(unit);
        let seconds = i64::try_from(nanos.div_euclid(1_000_000_000)).ok()?;
        let elapsed = SignedDuration::new(seconds, nanos.rem_euclid(1_000_000_000) as i32);
        // Unlike a `jiff::Timestamp`, a civil time reaches the end of the year 9999.
        let civil = civil::datetime(1970, 1, 1, 0, 0, 0, 0).checked_add(elapsed).ok()?;
        match self {
            TimeUnit::Days => Some(civil.date().to_string()),
            TimeUnit::SinceMidnight(_) => {
                (0..i128::from(DAY)).contains(&nanos).then(|| civil.time().to_string())
            }
            TimeUnit::SinceEpoch(_) => Some(format!("{civil}Z")),
            TimeUnit::Local(_) => Some(civil.to_string()),
        }
    }
}

impl Content {
    /// A single-precision number, widened to the double with the same shortest digits.
    pub(super) fn float(value: f32) -> Content {
        Content::Float(value.to_string().parse().unwrap_or(value.into()))
    }

    /// The digits of a number that a double may round.
    pub(crate) fn digits_if_rounded(&self) -> Option<&str> {
        match self {
            Content::JsonFloat(value, digits) if is_rounded(*value, digits) => Some(digits),
            Content::Decimal(digits) if short_decimal(digits).is_none() => Some(digits),
            _ => None,
        }
    }

    /// The value, if it is a finite number.
    #[inline]
    pub(crate) fn number(&self) -> Option<Number<'_>> {
        match self {
            Content::Int(int) | Content::Time(int, _) => Some(Number::Int((*int).into())),
            Content::Uint(uint) => Some(Number::Int((*uint).into())),
            Content::Float(float) if float.is_finite() => Some(Number::Float(*float)),
            Content::JsonFloat(nearest, digits) => Some(Number::Digits(*nearest, digits)),
            Content::Decimal(digits) => Number::parse(digits),
            _ => None,
        }
    }

    /// The member `name`; `None` unless it is one field that no other replaces or extends.
    pub(crate) fn member(&self, name: &str) -> Option<&Content> {
        let mut named = self.fields_named(name);
        let only = named.next().filter(|_| named.next().is_none())?;
        (only.slot == Slot::Member).then_some(&only.content)
    }

    /// The default of the Protobuf field `name`, if that is absent and is not a map.
    pub(crate) fn default_of(&self, name: &str) -> Option<Content> {
        let Content::Message(defaults, _) = self else {
            return None;
        };
        if self.fields_named(name).next().is_some() {
            return None;
        }
        Content::of_default(&defaults.iter().find(|(own, _)| own == name)?.1)
    }

    /// The default value of a Protobuf field; `None` for a map.
    pub(super) fn of_default(default: &Json) -> Option<Content> {
        match default {
            Json::Bool(value) => Some(Content::Bool(*value)),
            Json::Number(number) if number.is_f64() => number.as_f64().map(Content::Float),
            Json::Number(number) => number.as_i64().map(Content::Int),
            Json::String(text) => Some(Content::Text(text.clone())),
            Json::Array(_) => Some(Content::Array(Vec::new())),
            Json::Null | Json::Object(_) => None,
        }
    }

    /// The elements of an array.
    pub(crate) fn elements(&self) -> Option<Vec<&Content>> {
        match self {
            Content::Array(fields) => Some(fields.iter().map(|it| &it.content).collect()),
            _ => None,
        }
    }

    /// The elements of the member `name`, if it is an array or a repeated field that is not packed.
    pub(crate) fn elements_of(&self, name: &str) -> Option<Vec<&Content>> {
        if let Some(member) = self.member(name) {
            return member.elements();
        }
        let named = self.fields_named(name);
        let elements = named.map(|it| matches!(it.slot, Slot::Element(_)).then_some(&it.content));
        let elements: Vec<_> = elements.collect::<Option<_>>()?;
        let is_repeated =
            !elements.is_empty() || matches!(self.default_of(name), Some(Content::Array(_)));
        is_repeated.then_some(elements)
    }

    fn fields_named(&self, name: &str) -> impl Iterator<Item = &Field> {
        let fields = match self {
            Content::Object(fields) | Content::Message(_, fields) => fields.as_slice(),
            _ => &[],
        };
        fields.iter().filter(move |field| field.name == name)
    }

    pub(crate) fn into_json(self) -> Json {
        match self {
            Content::Null => Json::Null,
            Content::Bool(value) => value.into(),
            Content::Int(value) | Content::Time(value, _) => value.into(),
            Content::Uint(value) => value.into(),
            Content::JsonFloat(value, _) => value.into(),
            Content::Float(value) if value.is_finite() => value.into(),
            // JSON cannot represent infinities or NaN.
            Content::Float(value) => value.to_string().into(),
            Content::Decimal(digits) => short_decimal(&digits).unwrap_or_else(|| digits.into()),
            Content::Text(text) => text.into(),
            Content::Bytes(bytes) => hex::encode(&bytes).into(),
            Content::Array(fields) => array(Vec::new(), slots(fields)),
            Content::Object(fields) => object(Map::new(), &[], fields),
            Content::Message(defaults, fields) => object(Map::new(), &defaults, fields),
        }
    }
}

impl Field {
    /// A field that its parent has yet to name.
    pub(super) fn new(ty: &'static str, range: Range<usize>, content: Content) -> Field {
        Field { name: Cow::Borrowed(ty), slot: Slot::Member, ty, about: "", range, content }
    }

    pub(super) fn named(self, name: impl Into<Cow<'static, str>>) -> Field {
        let name = name.into();
        Field { name, ..self }
    }

    pub(super) fn at_index(self, idx: usize) -> Field {
        let slot = Slot::Element(idx);
        Field { slot, ..self }
    }

    /// The number of fields in this subtree.
    pub(crate) fn n_fields(&self) -> usize {
        match &self.content {
            Content::Array(fields) | Content::Object(fields) | Content::Message(_, fields) => {
                1 + fields.iter().map(Field::n_fields).sum::<usize>()
            }
            _ => 1,
        }
    }
}

fn slots(fields: Vec<Field>) -> impl Iterator<Item = (Slot, Content)> {
    fields.into_iter().map(|field| (field.slot, field.content))
}

/// Appends `fields` to `elements`, with a null for each one that a projection has omitted.
fn array(mut elements: Vec<Json>, fields: impl IntoIterator<Item = (Slot, Content)>) -> Json {
    for (slot, content) in fields {
        if let Slot::Element(idx) = slot {
            elements.reserve((idx + 1).saturating_sub(elements.len()));
            elements.resize_with(idx.max(elements.len()), || Json::Null);
        }
        elements.push(content.into_json());
    }
    elements.into()
}

/// Adds `fields` to `members`, after any `defaults` that are missing.
fn object(mut members: Map<String, Json>, defaults: &[(String, Json)], fields: Vec<Field>) -> Json {
    for (name, value) in defaults {
        members.entry(name).or_insert_with(|| value.clone());
    }
    for field in fields {
        if let Slot::OneOf(names) = field.slot {
            members
                .retain(|name, _| *name == field.name || !names.iter().any(|other| other == name));
        }
        let member = members.entry(field.name).or_insert(Json::Null);
        *member = match (field.slot, member.take(), field.content) {
            (slot @ Slot::Element(_), Json::Array(all), content) => array(all, [(slot, content)]),
            (slot @ Slot::Element(_), _, content) => array(Vec::new(), [(slot, content)]),
            (Slot::Packed, Json::Array(all), Content::Array(more)) => array(all, slots(more)),
            (Slot::Entry(_), Json::Object(mut entries), content) => {
                let mut entry = content.into_json();
                let mut take = |name: &str| entry.get_mut(name).map_or_default(Json::take);
                let key = match take("key") {
                    Json::String(key) => key,
                    key => key.to_string(),
                };
                entries.insert(key, take("value"));
                entries.into()
            }
            (_, Json::Object(earlier), Content::Message(defaults, fields)) => {
                object(earlier, &defaults, fields)
            }
            (_, _, content) => content.into_json(),
        };
    }
    members.into()
}

/// A decimal as a JSON number, unless that may lose digits.
fn short_decimal(digits: &str) -> Option<Json> {
    if let Ok(integer) = digits.parse::<i64>() {
        return Some(integer.into());
    }
    let n_digits = significant_digits(digits).count();
    let number = digits.parse::<f64>().ok()?;
    let is_short = n_digits == 0 || number.is_normal() && n_digits <= f64::DIGITS as usize;
    is_short.then(|| number.into())
}
