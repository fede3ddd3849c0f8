//! The headers that Spring Kafka, Connect and Streams add to retries and dead letters.

use super::{as_text, integer, is_enabled, scalar_text, timestamp};
use crate::protocol::records::Payload;
use crate::protocol::value_format::{Content, Field, Header};

/// How the value of a binary header is encoded. All are big-endian.
#[derive(Clone, Copy)]
enum Encoding {
    Int32,
    Int64,
    /// An int32, or a single byte from older versions of Spring Kafka.
    Attempts,
    /// Milliseconds since the epoch, as an int64 or as the shorter bytes of a Java `BigInteger`.
    Millis,
}

/// The key, the name of the field and its encoding. Connect and Streams write numbers as text.
const BINARY_HEADERS: [(&str, &str, Encoding); 11] = [
    ("kafka_original-partition", "partition", Encoding::Int32),
    ("kafka_original-offset", "offset", Encoding::Int64),
    ("kafka_original-timestamp", "timestamp", Encoding::Millis),
    ("kafka_dlt-original-partition", "partition", Encoding::Int32),
    ("kafka_dlt-original-offset", "offset", Encoding::Int64),
    ("kafka_dlt-original-timestamp", "timestamp", Encoding::Millis),
    ("kafka_deliveryAttempt", "attempt", Encoding::Int32),
    ("kafka_replyPartition", "partition", Encoding::Int32),
    ("retry_topic-attempts", "attempts", Encoding::Attempts),
    ("retry_topic-original-timestamp", "timestamp", Encoding::Millis),
    ("retry_topic-backoff-timestamp", "timestamp", Encoding::Millis),
];

/// The headers that say why a record failed, best first: messages, then the classes of exceptions.
const EXCEPTION_HEADERS: [&str; 14] = [
    "kafka_dlt-exception-message",
    "kafka_dlt-key-exception-message",
    "kafka_exception-message",
    "kafka_key-exception-message",
    "__connect.errors.exception.message",
    "__streams.errors.message",
    "kafka_dlt-exception-cause-fqcn",
    "kafka_dlt-exception-fqcn",
    "kafka_dlt-key-exception-fqcn",
    "kafka_exception-cause-fqcn",
    "kafka_exception-fqcn",
    "kafka_key-exception-fqcn",
    "__connect.errors.exception.class.name",
    "__streams.errors.exception",
];

/// The number or time in a known header; `None` if the value is text or has another size.
pub(crate) fn header_field(topic: Option<&str>, key: &[u8], value: &[u8]) -> Option<Field> {
    let &(_, name, encoding) = BINARY_HEADERS.iter().find(|(known, ..)| known.as_bytes() == key)?;
    let number = integer(value)?;
    let is_text = as_text(value).is_some_and(|text| !text.contains(char::is_control));
    if is_text || !is_enabled(topic, Payload::Value) {
        return None;
    }
    let (ty, content) = match (encoding, value.len()) {
        (Encoding::Attempts, 1) => ("uint8", Content::Int(number & 0xff)),
        (Encoding::Int32 | Encoding::Attempts, 4) => ("int32", Content::Int(number)),
        (Encoding::Int64, 8) => ("int64", Content::Int(number)),
        // -1 stands for no timestamp.
        (Encoding::Millis, _) if number < 0 => ("integer", Content::Int(number)),
        (Encoding::Millis, _) => ("integer", timestamp(number)),
        _ => return None,
    };
    Some(Field::new(ty, 0..value.len(), content).named(name))
}

/// The text of [`header_field`], which needs no escaping.
pub(crate) fn header_text(topic: Option<&str>, key: &[u8], value: &[u8]) -> Option<String> {
    header_field(topic, key, value).map(|field| scalar_text(&field.content))
}

/// Why a record was retried or became a dead letter. Each attempt may append a header, so the last
/// one with a key counts.
pub(crate) fn exception<'h>(
    topic: Option<&str>,
    headers: impl DoubleEndedIterator<Item = Header<'h>>,
) -> Option<&'h str> {
    let ranked = headers.rev().filter_map(|(key, value)| {
        let rank = EXCEPTION_HEADERS.iter().position(|known| known.as_bytes() == key)?;
        let text = str::from_utf8(value?).ok()?.trim();
        (!text.is_empty()).then_some((rank, text))
    });
    let (_, text) = ranked.min_by_key(|&(rank, _)| rank)?;
    is_enabled(topic, Payload::Value).then_some(text)
}
