//! Converts values to CEL values by serialising them, so that a filter sees what JSON output has.

use std::{
    collections::HashMap,
    fmt::Display,
    sync::{Arc, OnceLock},
};

use cel::ExecutionError;
use cel::common::{
    traits::Indexer,
    types::{
        CelBool, CelDouble, CelInt, CelList, CelMap, CelMapKey, CelNull, CelString, CelUInt,
        MAP_TYPE, Type,
    },
    value::{CowVal, Val},
};
use serde::ser::{Error as _, Impossible, Serialize, SerializeMap, SerializeSeq, Serializer};
use serde_json::Error;

use super::long_number::LongNumber;
use crate::analysis::model::{DEFERRED_BATCH, Entry, body_value};
use crate::message::tree::{NodeId, Tree};
use crate::protocol::value_format::LONG_NUMBER;
use crate::protocol::wire::{BufferId, Span};
use crate::source::session::Projection;

type Converted = Result<Box<dyn Val>, Error>;

/// Converts a value recursively. Whole numbers become CEL integers.
pub(super) fn to_cel(value: impl Serialize) -> Box<dyn Val> {
    Converter { projection: Projection::whole(), is_element: false, outline: None }.convert(value)
}

/// Converts the members of a message's body that `projection` keeps.
pub(super) fn body_to_cel(tree: Option<&Arc<Tree>>, projection: &Projection) -> Box<dyn Val> {
    let outline = tree.filter(|tree| tree.is_outline());
    let converter = Converter { projection, is_element: false, outline };
    converter.convert(tree.map(|tree| body_value(tree)))
}

/// A deferred batch, which is decoded when a member is first read. A comprehension reads from a copy
/// of each element, so only one batch is kept at a time.
#[derive(Debug)]
struct BatchVal {
    outline: Arc<Tree>,
    id: NodeId,
    projection: Arc<Projection>,
    members: OnceLock<Box<dyn Val>>,
}

impl Indexer for BatchVal {
    fn get<'b, 'v>(&'b self, idx: &dyn Val) -> Result<CowVal<'b, 'v>, ExecutionError>
    where
        Self: 'v,
    {
        let members = self.members.get_or_init(|| {
            let converter =
                Converter { projection: &self.projection, is_element: true, outline: None };
            converter.convert(Entry(&self.outline, self.id))
        });
        members.as_indexer().ok_or_else(|| ExecutionError::no_such_key(DEFERRED_BATCH))?.get(idx)
    }

    fn steal<'v>(self: Box<Self>, idx: &dyn Val) -> Result<Box<dyn Val + 'v>, ExecutionError>
    where
        Self: 'v,
    {
        self.get(idx).map(CowVal::into_owned)
    }
}

impl Val for BatchVal {
    fn get_type(&self) -> &Type {
        &MAP_TYPE
    }

    fn cel_type() -> &'static Type {
        &MAP_TYPE
    }

    fn as_indexer<'b, 'v>(&'b self) -> Option<&'b (dyn Indexer + 'v)>
    where
        Self: 'v,
    {
        Some(self)
    }

    fn clone_as_boxed<'v>(&self) -> Box<dyn Val + 'v>
    where
        Self: 'v,
    {
        let (outline, projection) = (Arc::clone(&self.outline), Arc::clone(&self.projection));
        Box::new(BatchVal { outline, id: self.id, projection, members: OnceLock::new() })
    }
}

#[derive(Clone, Copy)]
struct Converter<'p> {
    projection: &'p Projection,
    is_element: bool,
    /// The tree of the value, if it has deferred batches.
    outline: Option<&'p Arc<Tree>>,
}

impl Converter<'_> {
    /// A value that is not made of maps, sequences and scalars becomes null.
    fn convert(self, value: impl Serialize) -> Box<dyn Val> {
        value.serialize(self).unwrap_or_else(|_| Box::new(CelNull))
    }

    fn deferred_batch(self, offset: &(impl Serialize + ?Sized)) -> Option<BatchVal> {
        let at = usize::try_from(serde_json::to_value(offset).ok()?.as_u64()?).ok()?;
        let outline = Arc::clone(self.outline?);
        let id = outline.batch_at(Span::new(BufferId::FRAME, at, at))?.node;
        Some(BatchVal {
            outline,
            id,
            projection: Arc::new(self.projection.clone()),
            members: OnceLock::new(),
        })
    }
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

    /// Asks for [`DEFERRED_BATCH`] if only named members of a batch are read.
    fn is_human_readable(&self) -> bool {
        self.outline.is_none() || !self.is_element || self.projection.is_whole()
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
        if name == DEFERRED_BATCH {
            return Ok(Box::new(self.deferred_batch(value).ok_or_else(|| Error::custom(name))?));
        }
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
        Ok(ListConverter { element: Converter { is_element: true, ..self }, elements: Vec::new() })
    }

    fn serialize_map(self, _: Option<usize>) -> Result<MapConverter<'p>, Error> {
        Ok(MapConverter {
            projection: if self.is_element { self.projection } else { self.projection.of_struct() },
            outline: self.outline,
            key: String::new(),
            members: HashMap::new(),
        })
    }
}

struct ListConverter<'p> {
    element: Converter<'p>,
    elements: Vec<Box<dyn Val>>,
}

impl SerializeSeq for ListConverter<'_> {
    type Ok = Box<dyn Val>;
    type Error = Error;

    fn serialize_element<T: Serialize + ?Sized>(&mut self, value: &T) -> Result<(), Error> {
        self.elements.push(value.serialize(self.element)?);
        Ok(())
    }

    fn end(self) -> Converted {
        Ok(Box::new(CelList::from(self.elements)))
    }
}

struct MapConverter<'p> {
    projection: &'p Projection,
    outline: Option<&'p Arc<Tree>>,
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
            let value = value.serialize(Converter {
                projection,
                is_element: false,
                outline: self.outline,
            })?;
            self.members.insert(key, value);
        }
        Ok(())
    }

    fn end(self) -> Converted {
        Ok(Box::new(CelMap::from(self.members)))
    }
}
