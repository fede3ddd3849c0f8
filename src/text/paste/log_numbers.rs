//! Explains the numbers that brokers and clients log after misparsing bytes, such as an invalid
//! receive size. Every statement follows from the number's bytes alone.

use crate::protocol::encode::Writer;
use crate::protocol::schema::{ApiKey, Catalogue, Direction};
use crate::text::hextext::{LineColumn, LogNumber, NumberRole, Vocabulary};
use crate::traffic::kafka::Protocol;

/// Opening bytes of other protocols, which Kafka misreads as a size. Longer prefixes come first.
const PROTOCOL_PREFIXES: [(&[u8], &str); 24] = [
    // IAC IP, IAC DO: sent for Ctrl-C.
    (b"\xff\xf4\xff\xfd", "telnet's interrupt (Ctrl-C)"),
    (b"\x16\x03", "a TLS handshake"),
    (b"\x15\x03", "a TLS alert"),
    (b"\x17\x03", "TLS application data"),
    (b"GET ", "an HTTP request"),
    (b"POST", "an HTTP request"),
    (b"HEAD", "an HTTP request"),
    (b"PUT ", "an HTTP request"),
    (b"OPTI", "an HTTP request"),
    (b"DELE", "an HTTP request"),
    (b"CONN", "an HTTP request"),
    (b"PATC", "an HTTP request"),
    (b"HTTP", "an HTTP response"),
    (b"PRI ", "an HTTP/2 connection"),
    (b"PROX", "a PROXY header"),
    (b"\r\n\r\n", "a PROXY header"),
    (b"SSH-", "an SSH connection"),
    (b"JRMI", "a Java RMI connection"),
    (b"\xac\xed\x00\x05", "a serialized Java object"),
    (b"AMQP", "an AMQP connection"),
    (b"\x03\x00\x00", "a remote desktop (RDP) connection"),
    (b"NTLM", "an NTLM token"),
    (b"NT", "an NTLM token"),
    (b"\x60\x82", "a GSSAPI token"),
];

/// Default values of the size limits that appear in log lines.
const DEFAULT_LIMITS: [(i64, &str); 4] = [
    (104_857_600, "socket.request.max.bytes of brokers"),
    (524_288, "sasl.server.max.receive.size of brokers"),
    (1_048_588, "message.max.bytes of brokers"),
    (100_000_000, "receive.message.max.bytes of librdkafka"),
];

/// A number from a log line, with its explanation.
#[derive(Clone, Debug)]
pub(crate) struct ExplainedNumber {
    pub position: LineColumn,
    pub value: i64,
    /// What the log line calls the number, such as `size`.
    pub role: &'static str,
    /// The number as it appeared on the wire.
    pub bytes: Vec<u8>,
    /// For a string length or element count, its compact encoding in flexible versions.
    pub compact: Option<Vec<u8>>,
    /// Each way in which it may have been sent, if the log line leaves that open.
    pub encodings: Vec<(&'static str, Vec<u8>)>,
    /// Another protocol that starts with these bytes.
    pub protocol: Option<&'static str>,
    pub facts: Vec<String>,
}

/// What the parser needs to know of Kafka and other protocols to find the numbers.
pub(super) const VOCABULARY: Vocabulary =
    Vocabulary { api_key: |name| ApiKey::parse(name).map(|api| api.0), starts_protocol };

/// Whether `bytes` start another protocol, by more evidence than an ordinary size has by chance.
fn starts_protocol(bytes: [u8; 4]) -> bool {
    // A content type, a version up to TLS 1.3, and the high byte of at most 18,432 bytes.
    let is_tls_record = matches!(bytes, [0x15..=0x17, 3, 0..=4, 0..=0x48]);
    is_tls_record || PROTOCOL_PREFIXES.iter().any(|(prefix, _)| *prefix == bytes)
}

/// Explains each number that was read from the wire. Limits only serve as context.
pub(super) fn explain(
    catalogue: &'static Catalogue,
    numbers: &[LogNumber],
) -> Vec<ExplainedNumber> {
    let mut explained = Vec::new();
    for (idx, number) in numbers.iter().enumerate() {
        if number.role == NumberRole::Limit {
            continue;
        }
        let limit = numbers
            .get(idx + 1)
            .filter(|next| next.role == NumberRole::Limit && next.place.line == number.place.line);
        let facts = [
            value_fact(catalogue, number, api_of(numbers, idx)),
            limit.and_then(|limit| excess_fact(number, limit.value)),
            limit.and_then(|limit| limit_fact(limit.value)),
        ];
        explained.push(ExplainedNumber {
            position: number.place,
            value: number.value,
            role: role_name(number.role),
            bytes: number.bytes.clone(),
            compact: compact_length(number),
            encodings: possible_encodings(number),
            protocol: guess_protocol(&number.bytes),
            facts: facts.into_iter().flatten().collect(),
        });
    }
    explained
}

/// The API key for the number at `idx`: one in its line, or else an earlier one that has no version yet.
fn api_of(numbers: &[LogNumber], idx: usize) -> Option<ApiKey> {
    let (before, [number, after @ ..]) = numbers.split_at(idx) else { return None };
    let is_key = |it: &&LogNumber| it.role == NumberRole::ApiKey;
    let nearby = [number].into_iter().chain(before.iter().rev()).chain(after);
    let in_line = nearby.filter(|it| it.place.line == number.place.line).find(is_key);
    let mut unpaired = before.iter().rev().take_while(|it| it.role != NumberRole::ApiVersion);
    i16::try_from(in_line.or_else(|| unpaired.find(is_key))?.value).ok().map(ApiKey)
}

/// Comments on the value itself. `api` is the API key that the number belongs to.
fn value_fact(
    catalogue: &'static Catalogue,
    number: &LogNumber,
    api: Option<ApiKey>,
) -> Option<String> {
    match number.role {
        NumberRole::ApiKey => Some(match api?.name() {
            Some(name) => format!("this is {name}"),
            // The token is a zero, the user name, a zero and the password (RFC 4616).
            None if matches!(number.bytes[..], [0, letter] if letter.is_ascii_alphabetic()) => {
                "no API has this key; it may be the start of a raw SASL PLAIN token, sent where the \
                 broker expected a request"
                    .to_owned()
            }
            None => "no API has this key".to_owned(),
        }),
        NumberRole::ApiVersion => version_fact(catalogue, api?, number.value),
        NumberRole::Size | NumberRole::StringLength | NumberRole::FieldLength | NumberRole::Count => match number.value {
            0.. => None,
            -1 => Some("a length of -1 means null".to_owned()),
            _ => Some("the only valid negative length is -1, which means null".to_owned()),
        },
        NumberRole::CorrelationId | NumberRole::Limit => None,
    }
}

/// Names `version` of `api`, or lists the versions if it is not among them.
fn version_fact(catalogue: &'static Catalogue, api: ApiKey, version: i64) -> Option<String> {
    let definition = catalogue.api(api, Direction::Request)?;
    let is_known = i16::try_from(version).is_ok_and(|version| definition.ever.contains(version));
    let name = api.name()?;
    Some(if is_known {
        format!("this is {name} v{version}")
    } else {
        format!("{name} has versions {}", definition.ever)
    })
}

/// Misread bytes give a size of any magnitude, so one within twice the limit is real.
fn excess_fact(number: &LogNumber, limit: i64) -> Option<String> {
    let excess = number.value.checked_sub(limit).filter(|excess| (1..=limit).contains(excess))?;
    let is_size = number.role == NumberRole::Size && guess_protocol(&number.bytes).is_none();
    is_size.then(|| format!("it is only {excess} above the limit, so it is probably a real size"))
}

fn limit_fact(limit: i64) -> Option<String> {
    let (_, setting) = DEFAULT_LIMITS.iter().find(|(default, _)| *default == limit)?;
    Some(format!("{limit} is the default of {setting}"))
}

/// Encodes a length as flexible versions do: plus one, as an unsigned varint.
fn compact_length(number: &LogNumber) -> Option<Vec<u8>> {
    if !matches!(number.role, NumberRole::StringLength | NumberRole::Count) {
        return None;
    }
    uvarint(number.value.checked_add(1)?)
}

fn possible_encodings(number: &LogNumber) -> Vec<(&'static str, Vec<u8>)> {
    if number.role != NumberRole::FieldLength {
        return Vec::new();
    }
    let encodings = [
        ("an int16", i16::try_from(number.value).ok().map(|it| it.to_be_bytes().to_vec())),
        ("an int32", Some(number.bytes.clone())),
        ("a compact length", uvarint(number.value + 1)),
        ("the varint size of a tagged field", uvarint(number.value)),
    ];
    encodings.into_iter().filter_map(|(name, bytes)| Some((name, bytes?))).collect()
}

fn uvarint(number: i64) -> Option<Vec<u8>> {
    let mut writer = Writer::default();
    writer.uvarint(u32::try_from(number).ok()?.into());
    Some(writer.into_bytes())
}

/// An implausible size is often the first four bytes of another protocol.
fn guess_protocol(bytes: &[u8]) -> Option<&'static str> {
    let known = PROTOCOL_PREFIXES.iter().find(|(prefix, _)| bytes.starts_with(prefix));
    let known = known.map(|(_, name)| *name);
    known.or_else(|| Protocol::detect(bytes).map(Protocol::name))
}

fn role_name(role: NumberRole) -> &'static str {
    match role {
        NumberRole::Size => "size",
        NumberRole::StringLength => "string length",
        NumberRole::FieldLength => "field length",
        NumberRole::Count => "number of elements",
        NumberRole::ApiKey => "API key",
        NumberRole::ApiVersion => "API version",
        NumberRole::CorrelationId => "correlation id",
        NumberRole::Limit => "limit",
    }
}
