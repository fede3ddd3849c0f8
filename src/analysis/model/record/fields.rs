//! The table of record fields: name, type and accessor of each.
//!
//! JSON, columns, filters, sorting, CSV and Parquet are all derived from it, so a new field needs
//! one entry here and a description in docs/RECORDS.md.

use std::borrow::Cow;

use serde_json::Value as Json;

use super::row::RecordRow;
use crate::analysis::model::{exchange::Presence, hex::hex};
use crate::protocol::explain::{ErrorCode, control_type_name};
use crate::protocol::records::{
    ControlType,
    Payload::{self, Key, Value},
};
use crate::protocol::schema::ApiKey;
use crate::protocol::value_format::ExactPart;
use crate::source::record_scan::{Headers, Mark, Marks, Outcome};

use RecordField as F;
use RecordType as T;
use RecordValue as V;

/// The type of a field. Every field is nullable.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum RecordType {
    Bool,
    Int,
    /// A time in UTC.
    Time,
    Text,
    /// A key or value, which may or may not be text.
    Bytes,
    /// A list of mark names.
    Marks,
    /// A list of keys and values.
    Headers,
    /// Any JSON value.
    Json,
}

/// The value of a field.
#[derive(Clone, Debug)]
pub(crate) enum RecordValue<'a> {
    Null,
    Bool(bool),
    Int(i64),
    /// Nanoseconds since the Unix epoch.
    Time(i64),
    Text(Cow<'a, str>),
    Bytes(&'a [u8]),
    Marks(Marks),
    Headers(Headers<'a>),
    Json(&'a Json),
    /// JSON with a number that [`Json`] cannot hold.
    Exact(ExactPart<'a>),
}

impl<'a> RecordValue<'a> {
    pub(crate) fn of_part(part: ExactPart<'a>) -> RecordValue<'a> {
        if part.has_long_number() { RecordValue::Exact(part) } else { RecordValue::Json(part.json) }
    }
}

/// What determines a field's value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Scope {
    Provenance,
    Record,
    /// The field's value comes from decoding the record's key or value.
    Decoded,
}

struct FieldSpec {
    name: &'static str,
    ty: RecordType,
    presence: Presence,
    scope: Scope,
}

macro_rules! fields {
    (|$row:ident, $record:ident, $from:ident|
     $($field:ident $name:literal $ty:ident, $presence:ident, $scope:ident: $value:expr;)*) => {
        /// A field of a record.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub(crate) enum RecordField {
            $($field,)*
        }

        impl RecordField {
            /// All fields, in output order.
            pub(crate) const ALL: &[RecordField] = &[$(F::$field),*];

            fn spec(self) -> &'static FieldSpec {
                match self {
                    $(F::$field => &FieldSpec {
                        name: $name,
                        ty: T::$ty,
                        presence: Presence::$presence,
                        scope: Scope::$scope,
                    },)*
                }
            }

            /// Looks a field up by name.
            pub(crate) fn named(name: &str) -> Option<RecordField> {
                match name {
                    $($name => Some(F::$field),)*
                    _ => None,
                }
            }

            /// Reads the field.
            #[inline]
            pub(crate) fn value<'a>(self, $row: &'a RecordRow<'a>) -> RecordValue<'a> {
                let ($record, $from) = ($row.record, &**$row.record.provenance);
                match self {
                    $(F::$field => $value,)*
                }
            }
        }
    };
}

// Each row gives a field's variant, name, type, presence in a JSON line, scope and accessor.
fields! {
    |row, record, from|
    Type "type" Text, Line, Provenance: text(Some("record"));
    Direction "direction" Text, Line, Provenance: text(Some(from.direction.name()));
    Exchange "exchange" Int, Line, Provenance: int(from.exchange);
    Time "time" Time, Sometimes, Provenance: from.time.map_or(V::Null, V::Time);
    Api "api" Text, Sometimes, Provenance: text(from.api.and_then(ApiKey::name));
    Connection "connection" Int, Sometimes, Provenance: int(from.connection);
    Client "client" Text, Sometimes, Provenance: text(from.client.map(|end| end.to_string()));
    Server "server" Text, Sometimes, Provenance: text(from.server.map(|end| end.to_string()));
    ProxiedClient "proxied_client" Text, Asked, Provenance: text(from.proxied_client.map(|end| end.to_string()));
    ClientId "client_id" Text, Line, Provenance: text(from.client_id.as_deref());
    Group "group" Text, Asked, Provenance: text(from.group.as_deref());
    TransactionalId "transactional_id" Text, Asked, Provenance: text(from.transactional_id.as_deref());
    ReplicaId "replica_id" Int, Sometimes, Provenance: int(from.replica_id);
    File "file" Text, Sometimes, Provenance: text(from.file.as_deref());
    Topic "topic" Text, Line, Provenance: text(from.topic.as_deref());
    Partition "partition" Int, Line, Provenance: int(from.partition);
    Batch "batch" Int, Sometimes, Record: int(record.batch.and_then(|n| i64::try_from(n).ok()));
    Offset "offset" Int, Line, Record: int(record.offset);
    Timestamp "timestamp" Int, Line, Record: int(record.timestamp);
    RecordTime "record_time" Time, Asked, Record: {
        let nanos = record.timestamp.and_then(|millis| millis.checked_mul(1_000_000));
        nanos.map_or(V::Null, V::Time)
    };
    AgeMs "age_ms" Int, Asked, Record: int(record.age_ms());
    LogAppendTime "log_append_time" Bool, Sometimes, Record: V::Bool(record.is_append_time);
    Key "key" Bytes, Line, Record: record.key.map_or(V::Null, V::Bytes);
    Value "value" Bytes, Line, Record: record.value.map_or(V::Null, V::Bytes);
    Headers "headers" Headers, Line, Record: V::Headers(record.headers);
    ProducerId "producer_id" Int, Sometimes, Record: int(record.producer.map(|by| by.id));
    ProducerEpoch "producer_epoch" Int, Sometimes, Record: int(record.producer.map(|by| by.epoch));
    Sequence "sequence" Int, Sometimes, Record: int(record.producer.and_then(|by| by.sequence));
    Transactional "transactional" Bool, Sometimes, Record:
        V::Bool(record.producer.is_some_and(|by| by.is_transactional));
    Outcome "outcome" Text, Sometimes, Record: text(record.outcome.map(Outcome::name));
    Error "error" Text, Sometimes, Record: match record.outcome {
        Some(Outcome::Failed(code)) => text(Some(ErrorCode(code).to_string())),
        _ => V::Null,
    };
    DeliveryCount "delivery_count" Int, Sometimes, Record: int(record.delivery_count);
    Marks "marks" Marks, Line, Record: V::Marks(record.marks);
    ControlType "control_type" Text, Sometimes, Record: {
        let key = record.key.filter(|_| record.marks.has(Mark::Control));
        text(key.and_then(ControlType::of_key).map(control_name))
    };
    KeyType "key_type" Text, Sometimes, Decoded: type_name(row, Key);
    KeyFields "key_fields" Json, Sometimes, Decoded: row.fields(Key).map_or(V::Null, V::of_part);
    KeyError "key_error" Text, Sometimes, Decoded: decode_error(row, Key);
    ValueType "value_type" Text, Sometimes, Decoded: type_name(row, Value);
    ValueFields "value_fields" Json, Sometimes, Decoded: row.fields(Value).map_or(V::Null, V::of_part);
    ValueError "value_error" Text, Sometimes, Decoded: decode_error(row, Value);
    KeyGuess "key_guess" Bool, Sometimes, Decoded: V::Bool(row.is_guess(Key));
    ValueGuess "value_guess" Bool, Sometimes, Decoded: V::Bool(row.is_guess(Value));
    KeySize "key_size" Int, Asked, Record: size(record.key);
    ValueSize "value_size" Int, Asked, Record: size(record.value);
    KeyHex "key_hex" Text, Asked, Record: text(record.key.map(|key| hex(key).to_string()));
    ValueHex "value_hex" Text, Asked, Record: text(record.value.map(|value| hex(value).to_string()));
    Retry "retry" Bool, Asked, Record: V::Bool(record.marks.has(Mark::Retry));
    Replica "replica" Bool, Asked, Record: V::Bool(record.marks.has(Mark::Replica));
    Aborted "aborted" Bool, Asked, Record: V::Bool(record.marks.has(Mark::Aborted));
    Control "control" Bool, Asked, Record: V::Bool(record.marks.has(Mark::Control));
    Skipped "skipped" Bool, Asked, Record: V::Bool(record.marks.has(Mark::Skipped));
    Corrupt "corrupt" Bool, Asked, Record: V::Bool(record.marks.has(Mark::Corrupt));
    Masked "masked" Bool, Asked, Record: V::Bool(record.marks.has(Mark::Masked));
    Relayed "relayed" Bool, Asked, Record: V::Bool(record.marks.has(Mark::Relayed));
}

impl RecordField {
    pub(crate) fn name(self) -> &'static str {
        self.spec().name
    }

    pub(crate) fn ty(self) -> RecordType {
        self.spec().ty
    }

    /// When the field appears in a JSON line.
    pub(crate) fn presence(self) -> Presence {
        self.spec().presence
    }

    /// Whether records with the same provenance have the same value.
    pub(crate) fn is_shared(self) -> bool {
        self.spec().scope == Scope::Provenance
    }

    /// Whether reading the field decodes the key or value.
    pub(crate) fn is_decoded(self) -> bool {
        self.spec().scope == Scope::Decoded
    }
}

fn int<'a>(number: Option<impl Into<i64>>) -> RecordValue<'a> {
    number.map_or(V::Null, |number| V::Int(number.into()))
}

fn text<'a>(text: Option<impl Into<Cow<'a, str>>>) -> RecordValue<'a> {
    text.map_or(V::Null, |text| V::Text(text.into()))
}

fn size<'a>(bytes: Option<&[u8]>) -> RecordValue<'a> {
    int(bytes.and_then(|bytes| i64::try_from(bytes.len()).ok()))
}

fn type_name<'a>(row: &'a RecordRow<'a>, payload: Payload) -> RecordValue<'a> {
    let decoded = row.decoded(payload).and_then(|found| found.as_ref().ok());
    text(decoded.map(|found| found.ty))
}

fn decode_error<'a>(row: &'a RecordRow<'a>, payload: Payload) -> RecordValue<'a> {
    let error = row.decoded(payload).and_then(|found| found.as_ref().err());
    text(error.map(String::as_str))
}

/// The name of a control record's type, or its number if the type is unknown.
fn control_name(ControlType(ty): ControlType) -> Cow<'static, str> {
    control_type_name(ty).map_or_else(|| ty.to_string().into(), Cow::Borrowed)
}
