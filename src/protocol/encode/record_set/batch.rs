//! Encodes record batches of magic 2 from JSON.
//!
//! Offsets and timestamps are converted back to deltas. Omitted members get the values that a
//! producer would write; given ones are kept even if they are wrong.

use serde_json::{Map, Value as Json};

use super::{Origin, SizeAndCrc, compress_content};
use crate::protocol::encode::{EncodeError, Writer, json_path::JsonPath};
use crate::protocol::records::{Attributes, Polynomial, TimestampType};

const BATCH_MEMBERS: &[&str] = &[
    "base_offset",
    "batch_length",
    "partition_leader_epoch",
    "magic",
    "crc",
    "computed_crc",
    "attributes",
    "last_offset_delta",
    "base_timestamp",
    "max_timestamp",
    "producer_id",
    "producer_epoch",
    "base_sequence",
    "records_count",
    "records",
];
const RECORD_MEMBERS: &[&str] = &[
    "offset",
    "timestamp",
    "timestamp_delta",
    "attributes",
    "key",
    "control",
    "value",
    "headers",
    "headers_count",
];
const HEADER_MEMBERS: &[&str] = &["key", "value"];

/// The attributes bit of a control batch.
const CONTROL: i16 = 1 << 5;

/// Bytes between the length field and the checksum: the leader epoch and the magic.
const BEFORE_CRC: usize = 4 + 1;

/// Encodes one batch.
pub(super) fn batch(
    path: &mut JsonPath,
    json: &Json,
    writer: &mut Writer,
) -> Result<(), EncodeError> {
    let object = path.object(json, "a batch", BATCH_MEMBERS)?;
    reject_truncated(path, object)?;
    let items = match object.get("records") {
        Some(Json::String(_)) => None,
        _ => Some(path.items(object, "records", "an array of records or a hex string")?),
    };
    let records = read_records(path, items.unwrap_or_default())?;
    let explicit = path.member(object, "attributes", i16::MIN.into(), i16::MAX.into())?;
    let has_control_records = records.iter().any(|record| record.is_control_record);
    let bits = explicit.unwrap_or(if has_control_records { CONTROL } else { 0 });
    let attributes = Attributes(bits);
    let base = BatchBase::of(path, object, attributes, &records)?;
    let (content, last_delta) = base.records(path, &records)?;
    let (content, origin) = match items {
        // Data that could not be decompressed is written back unchanged.
        None => (path.bytes(object, "records")?.unwrap_or_default(), Origin::Verbatim),
        Some(_) if attributes.codec_number() != 0 && attributes.codec().is_none() => {
            let found = attributes.codec_number().into();
            return Err(path.wrong_member("attributes", "a codec from 0 to 4", &found));
        }
        Some(_) => compress_content(path, attributes.codec(), content)?,
    };
    let count = i32::try_from(records.len()).unwrap_or(i32::MAX);
    let fields = HeaderFields::of(path, object, last_delta, count)?;
    let mut covered = Writer::default();
    covered.i16(bits);
    covered.i32(fields.last_delta);
    covered.i64(base.base_timestamp);
    covered.i64(base.max_timestamp);
    covered.i64(fields.producer);
    covered.i16(fields.producer_epoch);
    covered.i32(fields.sequence);
    covered.i32(fields.count);
    covered.raw(&content);
    let covered = covered.into_bytes();
    let size = BEFORE_CRC + size_of::<u32>() + covered.len();
    let computed = SizeAndCrc {
        size: i32::try_from(size).unwrap_or(i32::MAX),
        crc: Polynomial::Crc32c.of(&covered),
    };
    let size_and_crc = SizeAndCrc::of(path, object, "batch_length", origin, computed)?;
    writer.i64(base.base_offset);
    writer.i32(size_and_crc.size);
    writer.i32(fields.leader_epoch);
    writer.i8(2);
    writer.i32(size_and_crc.crc.cast_signed());
    writer.raw(&covered);
    Ok(())
}

/// Header fields that do not affect how the records are encoded.
struct HeaderFields {
    leader_epoch: i32,
    last_delta: i32,
    producer: i64,
    producer_epoch: i16,
    sequence: i32,
    count: i32,
}

impl HeaderFields {
    /// Reads the fields from `object`; the last delta and the count default to those of the
    /// records.
    fn of(
        path: &mut JsonPath,
        object: &Map<String, Json>,
        last_delta: i32,
        count: i32,
    ) -> Result<HeaderFields, EncodeError> {
        let mut int32 = |name, default| -> Result<i32, EncodeError> {
            let given = path.member(object, name, i32::MIN.into(), i32::MAX.into())?;
            Ok(given.unwrap_or(default))
        };
        let leader_epoch = int32("partition_leader_epoch", -1)?;
        let last_delta = int32("last_offset_delta", last_delta)?;
        let sequence = int32("base_sequence", -1)?;
        let count = int32("records_count", count)?;
        let producer = path.member(object, "producer_id", i64::MIN, i64::MAX)?;
        let producer_epoch =
            path.member(object, "producer_epoch", i16::MIN.into(), i16::MAX.into())?;
        Ok(HeaderFields {
            leader_epoch,
            last_delta,
            producer: producer.unwrap_or(-1),
            producer_epoch: producer_epoch.unwrap_or(-1),
            sequence,
            count,
        })
    }
}

/// Rejects the JSON of a batch that was truncated inside its header, since its length is unknown.
fn reject_truncated(path: &JsonPath, object: &Map<String, Json>) -> Result<(), EncodeError> {
    let has_only_offset = object.len() == 1 && object.contains_key("base_offset");
    let is_truncated = (has_only_offset || object.contains_key("batch_length"))
        && !object.contains_key("records_count")
        && !object.contains_key("records");
    if is_truncated {
        Err(path.wrong_member("records", "an array of records", &"a truncated batch".into()))
    } else {
        Ok(())
    }
}

/// Key and value of a header.
type Header = (Option<Vec<u8>>, Option<Vec<u8>>);

/// A record as given in JSON.
struct Record {
    offset: Option<i64>,
    timestamp: Option<i64>,
    timestamp_delta: Option<i64>,
    attributes: i8,
    key: Option<Vec<u8>>,
    value: Option<Vec<u8>>,
    headers: Vec<Header>,
    headers_count: i32,
    is_control_record: bool,
}

fn read_records(path: &mut JsonPath, items: &[Json]) -> Result<Vec<Record>, EncodeError> {
    path.enter("records");
    let mut records = Vec::new();
    for (idx, item) in items.iter().enumerate() {
        path.enter_item(idx);
        records.push(record(path, item)?);
        path.leave();
    }
    path.leave();
    Ok(records)
}

fn record(path: &mut JsonPath, json: &Json) -> Result<Record, EncodeError> {
    let object = path.object(json, "a record", RECORD_MEMBERS)?;
    let attributes = path.member(object, "attributes", i8::MIN.into(), i8::MAX.into())?;
    let mut headers = Vec::new();
    let items = path.items(object, "headers", "an array of headers")?;
    path.enter("headers");
    for (idx, item) in items.iter().enumerate() {
        path.enter_item(idx);
        headers.push(header(path, item)?);
        path.leave();
    }
    path.leave();
    let count = path.member(object, "headers_count", i32::MIN.into(), i32::MAX.into())?;
    let is_control_record = object.contains_key("control");
    // The key determines the control type; the `control` member is only informative.
    if let (true, None | Some(Json::Null)) = (is_control_record, object.get("key")) {
        let expected = "the key of a control record (such as 00000001 for a commit)";
        return Err(path.wrong_member("key", expected, &Json::Null));
    }
    Ok(Record {
        offset: path.member(object, "offset", i64::MIN, i64::MAX)?,
        timestamp: path.member(object, "timestamp", i64::MIN, i64::MAX)?,
        timestamp_delta: path.member(object, "timestamp_delta", i64::MIN, i64::MAX)?,
        attributes: attributes.unwrap_or(0),
        key: path.bytes(object, "key")?,
        value: path.bytes(object, "value")?,
        headers_count: count.unwrap_or(i32::try_from(headers.len()).unwrap_or(i32::MAX)),
        headers,
        is_control_record,
    })
}

fn header(path: &mut JsonPath, json: &Json) -> Result<Header, EncodeError> {
    let object = path.object(json, "a header", HEADER_MEMBERS)?;
    let key = match object.get("key") {
        Some(Json::String(text)) => Some(text.clone().into_bytes()),
        // Kafka rejects a null key, but it can be encoded.
        Some(Json::Null) => None,
        other => {
            let found = other.unwrap_or(&Json::Null);
            return Err(path.wrong_member("key", "a string", found));
        }
    };
    Ok((key, path.bytes(object, "value")?))
}

/// The batch fields to which the records' deltas are relative.
struct BatchBase {
    attributes: Attributes,
    base_offset: i64,
    base_timestamp: i64,
    max_timestamp: i64,
}

impl BatchBase {
    fn of(
        path: &mut JsonPath,
        object: &Map<String, Json>,
        attributes: Attributes,
        records: &[Record],
    ) -> Result<BatchBase, EncodeError> {
        let mut int64 = |name| path.member(object, name, i64::MIN, i64::MAX);
        let first = records.first();
        let timestamps = || records.iter().filter_map(|record| record.timestamp);
        let base_offset = int64("base_offset")?.or(first.and_then(|record| record.offset));
        let base_timestamp = int64("base_timestamp")?.or(timestamps().next());
        let base_timestamp = base_timestamp.unwrap_or(-1);
        let latest = timestamps().max().unwrap_or(base_timestamp);
        Ok(BatchBase {
            attributes,
            base_offset: base_offset.unwrap_or(0),
            base_timestamp,
            max_timestamp: int64("max_timestamp")?.unwrap_or(latest),
        })
    }

    /// Encodes the uncompressed records, and returns them with the last offset delta.
    fn records(
        &self,
        path: &mut JsonPath,
        records: &[Record],
    ) -> Result<(Vec<u8>, i32), EncodeError> {
        let mut writer = Writer::default();
        let mut next = self.base_offset;
        let mut last_delta = 0;
        path.enter("records");
        for (idx, record) in records.iter().enumerate() {
            path.enter_item(idx);
            let offset = record.offset.unwrap_or(next);
            next = offset.wrapping_add(1);
            last_delta = i32::try_from(offset.wrapping_sub(self.base_offset)).map_err(|_| {
                let expected = format!("an offset within 2^31 of base_offset {}", self.base_offset);
                path.wrong_member("offset", &expected, &offset.into())
            })?;
            if record.is_control_record && !self.attributes.is_control() {
                let expected = "no such member (attributes do not have the control bit 0x20)";
                return Err(path.wrong_member("control", expected, &"one".into()));
            }
            let content = self.record(path, record, last_delta)?;
            writer.varint_bytes(Some(&content));
            path.leave();
        }
        path.leave();
        Ok((writer.into_bytes(), last_delta))
    }

    fn record(
        &self,
        path: &JsonPath,
        record: &Record,
        offset_delta: i32,
    ) -> Result<Vec<u8>, EncodeError> {
        let timestamp = record.timestamp.unwrap_or(self.base_timestamp);
        let delta = timestamp.wrapping_sub(self.base_timestamp);
        let delta = match record.timestamp_delta {
            // With log-append time, readers ignore the delta.
            Some(given)
                if given != delta
                    && record.timestamp.is_some()
                    && self.attributes.timestamp_type() == TimestampType::CreateTime =>
            {
                let expected = format!("{delta} (timestamp minus base_timestamp)");
                return Err(path.wrong_member("timestamp_delta", &expected, &given.into()));
            }
            Some(given) => given,
            None => delta,
        };
        let mut writer = Writer::default();
        writer.i8(record.attributes);
        writer.varint(delta);
        writer.varint(offset_delta.into());
        writer.varint_bytes(record.key.as_deref());
        writer.varint_bytes(record.value.as_deref());
        writer.varint(record.headers_count.into());
        for (key, value) in &record.headers {
            writer.varint_bytes(key.as_deref());
            writer.varint_bytes(value.as_deref());
        }
        Ok(writer.into_bytes())
    }
}
