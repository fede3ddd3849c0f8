//! Encodes message set entries of magic 0 and 1 from JSON.
//!
//! In JSON an entry has the shape of a batch, so a message's offset and timestamp appear twice and
//! must agree. Nested compressed sets are flattened, which makes no difference to readers.

use serde_json::{Map, Value as Json};

use super::{Origin, SizeAndCrc, compress_content};
use crate::protocol::encode::{EncodeError, Writer, json_path::JsonPath};
use crate::protocol::records::{Attributes, Codec, Polynomial};

const ENTRY_MEMBERS: &[&str] = &[
    "base_offset",
    "offset",
    "message_size",
    "crc",
    "computed_crc",
    "magic",
    "attributes",
    "timestamp",
    "records",
];
const MESSAGE_MEMBERS: &[&str] = &["offset", "timestamp", "key", "value", "headers"];

/// Encodes one entry.
pub(super) fn entry(
    path: &mut JsonPath,
    json: &Json,
    magic: i8,
    writer: &mut Writer,
) -> Result<(), EncodeError> {
    let object = path.object(json, "a message set entry", ENTRY_MEMBERS)?;
    let bits: Option<i8> = path.member(object, "attributes", i8::MIN.into(), i8::MAX.into())?;
    let bits = bits.unwrap_or(0);
    let attributes = Attributes(bits.cast_unsigned().into());
    if attributes.codec_number() != 0 && attributes.codec().is_none() {
        let found = attributes.codec_number().into();
        return Err(path.wrong_member("attributes", "a codec from 0 to 4", &found));
    }
    let base_offset = path.member(object, "base_offset", i64::MIN, i64::MAX)?;
    let entry = Entry {
        magic,
        offset: path.member(object, "offset", i64::MIN, i64::MAX)?,
        timestamp: time(path, object, magic)?,
    };
    let (message, origin) = match (attributes.codec(), object.get("records")) {
        // Data that could not be decompressed is written back unchanged.
        (Some(_), Some(Json::String(_))) => {
            let offset = entry.offset.or(base_offset).unwrap_or(0);
            let value = path.bytes(object, "records")?;
            (entry.wrapper(offset, entry.timestamp, value), Origin::Verbatim)
        }
        (codec, _) => {
            let expected = "an array of messages";
            let items = path.items(object, "records", expected)?;
            let messages = read_messages(path, items, magic, base_offset.or(entry.offset))?;
            check_base_offset(path, base_offset, &messages)?;
            match codec {
                Some(codec) => {
                    let (offset, value) = entry.set(path, codec, &messages)?;
                    let times = messages.iter().filter_map(|message| message.timestamp);
                    let timestamp = entry.timestamp.or(times.max());
                    let set = entry.wrapper(offset, timestamp, Some(value));
                    (set, Origin::Compressed)
                }
                None => (entry.single_message(path, object, messages)?, Origin::Verbatim),
            }
        }
    };
    let covered = message.content(bits);
    let size_and_crc = SizeAndCrc::of(path, object, "message_size", origin, computed(&covered))?;
    write(writer, message.offset, &size_and_crc, &covered);
    Ok(())
}

/// The entry-level members of the JSON.
struct Entry {
    magic: i8,
    offset: Option<i64>,
    timestamp: Option<i64>,
}

/// A message as given in JSON.
struct Message {
    magic: i8,
    offset: i64,
    timestamp: Option<i64>,
    key: Option<Vec<u8>>,
    value: Option<Vec<u8>>,
}

impl Message {
    /// Encodes the bytes that the checksum covers.
    fn content(&self, attributes: i8) -> Vec<u8> {
        let mut writer = Writer::default();
        writer.i8(self.magic);
        writer.i8(attributes);
        if self.magic == 1 {
            writer.i64(self.timestamp.unwrap_or(-1));
        }
        writer.int32_bytes(self.key.as_deref());
        writer.int32_bytes(self.value.as_deref());
        writer.into_bytes()
    }
}

fn read_messages(
    path: &mut JsonPath,
    items: &[Json],
    magic: i8,
    base_offset: Option<i64>,
) -> Result<Vec<Message>, EncodeError> {
    let mut next = base_offset.unwrap_or(0);
    let mut messages = Vec::new();
    path.enter("records");
    for (idx, item) in items.iter().enumerate() {
        path.enter_item(idx);
        let message = read_message(path, item, magic, next)?;
        next = message.offset.wrapping_add(1);
        messages.push(message);
        path.leave();
    }
    path.leave();
    Ok(messages)
}

fn read_message(
    path: &mut JsonPath,
    json: &Json,
    magic: i8,
    next: i64,
) -> Result<Message, EncodeError> {
    let object = path.object(json, "a message", MESSAGE_MEMBERS)?;
    if let Some(headers) = object.get("headers").filter(|headers| **headers != Json::Array(vec![]))
    {
        let expected = "an empty array (messages of magic 0 and 1 have no headers)";
        return Err(path.wrong_member("headers", expected, headers));
    }
    let offset = path.member(object, "offset", i64::MIN, i64::MAX)?;
    // A set may contain messages of magic 0, which have no timestamp.
    let magic = match object.get("timestamp") {
        Some(Json::Null) => 0,
        _ => magic,
    };
    Ok(Message {
        magic,
        offset: offset.unwrap_or(next),
        timestamp: time(path, object, magic)?,
        key: path.bytes(object, "key")?,
        value: path.bytes(object, "value")?,
    })
}

/// Reads the timestamp of an entry or message.
fn time(
    path: &mut JsonPath,
    object: &Map<String, Json>,
    magic: i8,
) -> Result<Option<i64>, EncodeError> {
    let timestamp: Option<i64> = path.member(object, "timestamp", i64::MIN, i64::MAX)?;
    match (magic, timestamp) {
        (0, Some(timestamp)) => {
            let expected = "null (messages of magic 0 have no timestamp)";
            Err(path.wrong_member("timestamp", expected, &timestamp.into()))
        }
        _ => Ok(timestamp),
    }
}

fn check_base_offset(
    path: &JsonPath,
    base_offset: Option<i64>,
    messages: &[Message],
) -> Result<(), EncodeError> {
    match (base_offset, messages.first()) {
        (Some(base), Some(first)) if base != first.offset => {
            let expected = format!("{} (the offset of the first message)", first.offset);
            Err(path.wrong_member("base_offset", &expected, &base.into()))
        }
        _ => Ok(()),
    }
}

impl Entry {
    /// The wrapper message for a compressed set, which has no key.
    fn wrapper(&self, offset: i64, timestamp: Option<i64>, value: Option<Vec<u8>>) -> Message {
        Message { magic: self.magic, offset, timestamp, key: None, value }
    }

    /// The single message of an uncompressed entry.
    fn single_message(
        &self,
        path: &JsonPath,
        object: &Map<String, Json>,
        messages: Vec<Message>,
    ) -> Result<Message, EncodeError> {
        let Ok([message]) = <[Message; 1]>::try_from(messages) else {
            let expected = "exactly one message (the entry is not compressed)";
            let found = object.get("records").unwrap_or(&Json::Null);
            return Err(path.wrong_member("records", expected, found));
        };
        self.check_matches(path, &message)?;
        Ok(Message {
            magic: self.magic,
            offset: self.offset.unwrap_or(message.offset),
            timestamp: self.timestamp.or(message.timestamp),
            ..message
        })
    }

    /// Rejects a message whose offset or timestamp differs from its entry's.
    fn check_matches(&self, path: &JsonPath, message: &Message) -> Result<(), EncodeError> {
        let pairs = [
            ("offset", self.offset, Some(message.offset)),
            ("timestamp", self.timestamp, message.timestamp),
        ];
        for (name, own, inner) in pairs {
            if let (Some(own), Some(inner)) = (own, inner)
                && own != inner
            {
                let expected = format!("{inner} (the value of the message in records)");
                return Err(path.wrong_member(name, &expected, &own.into()));
            }
        }
        Ok(())
    }

    /// Compresses `messages` into a set, and returns it with the entry's offset.
    fn set(
        &self,
        path: &JsonPath,
        codec: Codec,
        messages: &[Message],
    ) -> Result<(i64, Vec<u8>), EncodeError> {
        let first = messages.first().map_or(0, |message| message.offset);
        let last = messages.last().map_or(0, |message| message.offset);
        let offset = self.offset.unwrap_or(last);
        if self.magic == 1 && offset > last && !messages.is_empty() {
            let expected = format!("at most {last} (the offset of the last message)");
            return Err(path.wrong_member("offset", &expected, &offset.into()));
        }
        // With any other wrapper offset, readers treat the inner offsets as absolute (KIP-31).
        let is_relative = self.magic == 1 && offset == last && offset != 0;
        let base = if is_relative { first } else { 0 };
        let mut set = Writer::default();
        for message in messages {
            let covered = message.content(0);
            let offset = message.offset.wrapping_sub(base);
            write(&mut set, offset, &computed(&covered), &covered);
        }
        let (value, _) = compress_content(path, Some(codec), set.into_bytes())?;
        Ok((offset, value))
    }
}

fn computed(covered: &[u8]) -> SizeAndCrc {
    let size = size_of::<u32>() + covered.len();
    SizeAndCrc { size: i32::try_from(size).unwrap_or(i32::MAX), crc: Polynomial::Crc32.of(covered) }
}

fn write(writer: &mut Writer, offset: i64, size_and_crc: &SizeAndCrc, covered: &[u8]) {
    writer.i64(offset);
    writer.i32(size_and_crc.size);
    writer.i32(size_and_crc.crc.cast_signed());
    writer.raw(covered);
}
