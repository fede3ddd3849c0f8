//! Decodes the keys and values that applications write: Avro, Protobuf and JSON.
//!
//! `select` chooses a framing and a format from the configured [`Sources`] and the bytes. That
//! format's walker returns [`Field`]s with byte ranges, from which both the object tree and the JSON
//! value are derived. Schemas are compiled once and live as long as the process.

mod avro;
mod cost;
mod error;
mod exact;
mod field;
mod framing;
pub(crate) mod interpret;
mod json;
mod lazy;
mod limits;
mod literal;
mod number;
mod projection;
mod protobuf;
mod reading;
#[cfg(feature = "application")]
mod registry;
mod schema;
mod schema_file;
mod select;

pub(crate) use exact::{ExactJson, ExactPart, LONG_NUMBER};
pub(crate) use field::{Content, Field, Slot};
pub(crate) use framing::{Framing, FramingKind, SchemaId};
pub(crate) use lazy::LazyValue;
pub(crate) use limits::{MAX_FIELDS_PER_MESSAGE, MAX_INFLATED_PER_MESSAGE};
pub(crate) use literal::Literal;
pub(crate) use number::{Number, is_rounded};
pub(crate) use projection::{Projection, WHOLE};
pub(crate) use protobuf::{WireValue, is_plausible as is_plausible_protobuf, next_field};
pub(crate) use reading::{Decoded, Shortfall};
#[cfg(feature = "application")]
pub(crate) use registry::{Registry, RegistryOptions};
pub(crate) use schema::Format;
pub(crate) use select::{Arguments, Sources};

use self::reading::Subject;
use crate::protocol::records::Payload;

/// The key and value of a record header.
pub(crate) type Header<'a> = (&'a [u8], Option<&'a [u8]>);

/// Decodes a key or value with the installed [`Sources`]. Returns `None` if it has no known format.
pub(crate) fn decode<'h>(
    topic: Option<&str>,
    payload: Payload,
    bytes: &[u8],
    headers: impl IntoIterator<Item = Header<'h>>,
    projection: &Projection,
) -> Option<Decoded> {
    Sources::current()
        .decode(Subject { projection, ..Subject::of_record(topic, payload, bytes, headers) })
}

/// Whether a string or member name of what [`decode`] returns can contain `literal`.
pub(crate) fn may_show<'h>(
    topic: Option<&str>,
    payload: Payload,
    bytes: &[u8],
    headers: impl IntoIterator<Item = Header<'h>>,
    literal: &Literal,
) -> bool {
    let subject = Subject::of_record(topic, payload, bytes, headers);
    literal.may_be_stored_in(bytes) || Sources::current().may_supply(subject, literal)
}
