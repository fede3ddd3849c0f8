//! Converts values to CEL values by serialising them, so that a filter sees what JSON output has.

use std::{collections::HashMap, fmt::Display};

use cel::common::{
    types::{CelBool, CelDouble, CelInt, CelList, CelMap, CelMapKey, CelNull, CelString, CelUInt},
    value::Val,
};
use serde::ser::{Error as _, Impossible, Serialize, SerializeMap, SerializeSeq, Serializer};
use serde_json::Error;

use super::long_number::LongNumber;
use crate::protocol::value_format::LONG_NUMBER;
use crate::source::session::Projection;

type Converted = Result<Box<dyn Val>, Error>;

/// Converts a value recursively. Whole numbers become CEL integers.
pub(super) fn to_cel(value: impl Serialize) -> Box<dyn Val> {
    project_to_cel(value, Projection::whole())
}

/// Converts the members of `value` that `projection` keeps. A value that is not made of maps,
/// sequences and scalars becomes null.
pub(super) fn project_to_cel(value: impl Serialize, projection: &Projection) -> Box<dyn Val> {
    let converted = value.serialize(Converter { projection, is_element: false });
    converted.unwrap_or_else(|_| Box::new(CelNull))
}

#[derive(Clone, Copy)]
struct Converter<'p> {
    projection: &'p Projection,
    is_element: bool,
}

macro_rules! scalars {
    ($($method:ident($ty:ty) -> $cel:ident($inner:ty);)*) => {$(
        fn $method(self, value: $ty) -> Converted {
            Ok(Box::new($cel::from(<$inner>::from(value))))
        }
    )*};
}

macro_rules! unsupported {
    ($($method:ident($($arg:ty),*) -> $ok:ty;)*) => {$(
        fn $method(self, $(_: $arg),*) -> Result<$ok, Error> {
            Err(Error::custom(stringify!($method)))
        }
    )*};
}

type Name = &'static str;
type Never = Impossible<Box<dyn Val>, Error>;

impl<'p> Serializer for Converter<'p> {
    type Ok = Box<dyn Val>;
    type Error = Error;
    type SerializeSeq = ListConverter<'p>;
    type SerializeMap = MapConverter<'p>;
    type SerializeTuple = Never;
    type SerializeTupleStruct = Never;
    type SerializeTupleVariant = Never;
    type SerializeStruct = Never;
    type SerializeStructVariant = Never;

    scalars! {
        serialize_bool(bool) -> CelBool(bool);
        serialize_i8(i8) -> CelInt(i64);
        serialize_i16(i16) -> CelInt(i64);
        serialize_i32(i32) -> CelInt(i64);
        serialize_i64(i64) -> CelInt(i64);
        serialize_u8(u8) -> CelInt(i64);
        serialize_u16(u16) -> CelInt(i64);
        serialize_u32(u32) -> CelInt(i64);
        serialize_f32(f32) -> CelDouble(f64);
        serialize_f64(f64) -> CelDouble(f64);
        serialize_char(char) -> CelString(String);
        serialize_str(&str) -> CelString(String);
    }

    unsupported! {
        serialize_bytes(&[u8]) -> Box<dyn Val>;
        serialize_unit_struct(Name) -> Box<dyn Val>;
        serialize_unit_variant(Name, u32, Name) -> Box<dyn Val>;
        serialize_tuple(usize) -> Never;
        serialize_tuple_struct(Name, usize) -> Never;
        serialize_tuple_variant(Name, u32, Name, usize) -> Never;
        serialize_struct(Name, usize) -> Never;
        serialize_struct_variant(Name, u32, Name, usize) -> Never;
    }

    fn serialize_u64(self, value: u64) -> Converted {
        match i64::try_from(value) {
            Ok(value) => self.serialize_i64(value),
            Err(_) => Ok(Box::new(CelUInt::from(value))),
        }
    }

    fn collect_str<T: Display + ?Sized>(self, value: &T) -> Converted {
        Ok(Box::new(CelString::from(value.to_string())))
    }

    fn serialize_unit(self) -> Converted {
        Ok(Box::new(CelNull))
    }

    fn serialize_none(self) -> Converted {
        self.serialize_unit()
    }

    fn serialize_some<T: Serialize + ?Sized>(self, value: &T) -> Converted {
        value.serialize(self)
    }

    fn serialize_newtype_struct<T: Serialize + ?Sized>(self, name: Name, value: &T) -> Converted {
        if name == LONG_NUMBER
            && let Some(number) = LongNumber::parse(&serde_json::to_string(value)?)
        {
            return Ok(Box::new(number));
        }
        value.serialize(self)
    }

    fn serialize_newtype_variant<T: Serialize + ?Sized>(
        self,
        name: Name,
        _: u32,
        _: Name,
        _: &T,
    ) -> Converted {
        Err(Error::custom(name))
    }

    fn serialize_seq(self, _: Option<usize>) -> Result<ListConverter<'p>, Error> {
        Ok(ListConverter { projection: self.projection, elements: Vec::new() })
    }

    fn serialize_map(self, _: Option<usize>) -> Result<MapConverter<'p>, Error> {
        Ok(MapConverter {
            projection: if self.is_element { self.projection } else { self.projection.of_struct() },
            key: String::new(),
            members: HashMap::new(),
        })
    }
}

struct ListConverter<'p> {
    projection: &'p Projection,
    elements: Vec<Box<dyn Val>>,
}

impl SerializeSeq for ListConverter<'_> {
    type Ok = Box<dyn Val>;
    type Error = Error;

    fn serialize_element<T: Serialize + ?Sized>(&mut self, value: &T) -> Result<(), Error> {
        self.elements
            .push(value.serialize(Converter { projection: self.projection, is_element: true })?);
        Ok(())
    }

    fn end(self) -> Converted {
        Ok(Box::new(CelList::from(self.elements)))
    }
}

struct MapConverter<'p> {
    projection: &'p Projection,
    /// The map key whose value will be serialised next.
    key: String,
    members: HashMap<CelMapKey<'static>, Box<dyn Val>>,
}

impl SerializeMap for MapConverter<'_> {
    type Ok = Box<dyn Val>;
    type Error = Error;

    fn serialize_key<T: Serialize + ?Sized>(&mut self, key: &T) -> Result<(), Error> {
        match serde_json::to_value(key)? {
            serde_json::Value::String(key) => self.key = key,
            _ => return Err(Error::custom("keys must be strings")),
        }
        Ok(())
    }

    fn serialize_value<T: Serialize + ?Sized>(&mut self, value: &T) -> Result<(), Error> {
        if let Some(projection) = self.projection.member(&self.key) {
            let key = CelMapKey::String(CelString::from(std::mem::take(&mut self.key)));
            let value = value.serialize(Converter { projection, is_element: false })?;
            self.members.insert(key, value);
        }
        Ok(())
    }

    fn end(self) -> Converted {
        Ok(Box::new(CelMap::from(self.members)))
    }
}
