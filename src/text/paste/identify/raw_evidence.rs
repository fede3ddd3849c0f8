//! Evidence that is read directly from the bytes, where no decoder would accept them: request
//! headers, SASL tokens and Avro strings.

use super::evidence::{CONVINCING, Score, string_bits};
use crate::protocol::decode::{Framing, RequestHeader};
use crate::protocol::event::Prefix;
use crate::protocol::payload::Token;
use crate::protocol::schema::{
    ApiKey, Catalogue, Direction, MAX_VERSIONS_AHEAD, secrets::is_credential_config,
};

/// The score of a signature, which outweighs a chance match but not a message with readable text.
pub(crate) const SIGNATURE: f32 = 48.0;

/// The evidence without which a request may as well be anything else that matches.
pub(crate) const KNOWN_VERSION: &str = "a known version";

/// Adds the evidence in a request header, which may be truncated or malformed. Returns whether it
/// names a layout by more than the zeros of Produce.
pub(crate) fn add_request_header(catalogue: &Catalogue, content: &[u8], score: &mut Score) -> bool {
    let (Some(key), Some(version)) = (int16(content, 0), int16(content, 2)) else {
        return false;
    };
    let definition = catalogue.api(ApiKey(key), Direction::Request);
    let is_version = definition
        .is_some_and(|found| (0..=found.newest() + MAX_VERSIONS_AHEAD).contains(&version));
    let key_bits = match (definition, key) {
        (Some(_), 1..) => 12.0,
        (_, 0..256) => 0.0,
        _ => -8.0,
    };
    score.add(key_bits, "a known API key");
    let version_bits = match (is_version, key, version) {
        (true, 0, 0) => 0.0,
        // This is also how a response with a small correlation id starts.
        (true, 0, _) => 2.0,
        (true, ..) => 8.0,
        // A new or vendor-specific API has only its first few versions.
        (false, 1.., 0..=MAX_VERSIONS_AHEAD) if definition.is_none() => 0.0,
        (false, ..) => -4.0,
    };
    score.add(version_bits, KNOWN_VERSION);
    let names_layout = is_version && key != 0;

    let len = int16(content, 8).unwrap_or(0);
    let rest = content.get(10..).unwrap_or_default();
    let whole = usize::try_from(len).ok().and_then(|len| rest.get(..len));
    let bits = whole.map_or(0.0, |text| string_bits(text, Prefix::Int16));
    let starts_readable = rest.len() >= 2 && rest.iter().take(4).all(u8::is_ascii_graphic);
    let bits = match len {
        -1 => 8.0,
        3.. if bits > 0.0 && names_layout => bits + 32.0,
        3..256 if bits == 0.0 && starts_readable => 22.0,
        // The length is compact.
        256..
            if bits == 0.0
                && RequestHeader::read(catalogue, content)
                    .is_some_and(RequestHeader::is_complete) =>
        {
            22.0
        }
        _ => bits,
    };
    score.add(bits, "a client id");
    names_layout
}

/// Scores `bytes` as a SASL token. Doubtful ones are accepted, because only a token is masked.
pub(crate) fn token_score(bytes: &[u8]) -> Option<Score> {
    let is_token = match Token::of(bytes) {
        // Any bytes with two NULs have the syntax of PLAIN.
        Some(Token::Plain) => {
            let mut parts = bytes.rsplit(|&byte| byte == 0);
            let is_text = |part: &[u8]| string_bits(part, Prefix::None) > 0.0;
            let (password, user) = (parts.next()?, parts.next()?);
            if !is_text(password) || user.is_empty() {
                let is_likely = user.len() >= 3 && bytes.first() == Some(&0)
                    || is_text(password) && password.len() >= 6;
                return is_likely.then(|| Score::of(CONVINCING + 2.0, "its syntax"));
            }
            true
        }
        found => found.is_some(),
    };
    if is_token {
        Some(Score::of(SIGNATURE, "its syntax"))
    } else {
        Token::resembles(bytes).then(|| Score::of(CONVINCING + 2.0, "its syntax"))
    }
}

/// The offset of the first name that announces a credential, such as `ssl.key.password` or the
/// `Authorization` header of HTTP.
pub(crate) fn first_credential(bytes: &[u8]) -> Option<usize> {
    let mut at = 0;
    for name in bytes.split(|byte| !byte.is_ascii_alphanumeric() && *byte != b'.') {
        if name.eq_ignore_ascii_case(b"authorization")
            || !name.is_empty() && is_credential_config(name)
        {
            return Some(at);
        }
        at += name.len() + 1;
    }
    None
}

/// The evidence of the first two runs of text that follow their own zigzag-encoded length.
pub(crate) fn avro_string_bits(data: &[u8]) -> f32 {
    // Fixed-width integers are not Avro, and the records that may follow them have such strings too.
    let mut windows = data.windows(3);
    let end = windows.position(|bytes| matches!(bytes, [0, 0, 0] | [0xff, 0xff, _]));
    let data = data.get(..end.unwrap_or(data.len())).unwrap_or_default();
    let strings = data.iter().enumerate().filter_map(|(at, &length)| {
        let len = usize::from(length / 2);
        let text = data.get(at + 1..at + 1 + len)?;
        let is_delimited = !length.is_ascii_alphabetic()
            && !data.get(at + 1 + len).is_some_and(|&next| next > b' ' && next.is_ascii());
        let is_string = length % 2 == 0 && length < 0x80 && len >= 3 && is_delimited;
        (is_string && text.is_ascii()).then(|| string_bits(text, Prefix::Varint))
    });
    strings.filter(|&bits| bits > 0.0).take(2).sum()
}

/// Whether the first four bytes hold the length of the rest.
pub(crate) fn is_size_prefixed(bytes: &[u8]) -> bool {
    bytes
        .split_first_chunk()
        .is_some_and(|(size, rest)| usize::try_from(i32::from_be_bytes(*size)) == Ok(rest.len()))
}

/// A size prefix and a correlation id.
pub(crate) const MIN_MESSAGE_BYTES: usize = 8;

/// Whether `bytes` have at least a correlation id after a size prefix that matches them.
pub(crate) fn is_frame(bytes: &[u8]) -> bool {
    bytes.len() >= MIN_MESSAGE_BYTES && is_size_prefixed(bytes)
}

/// The offset of the header.
pub(crate) fn header_offset(framing: Framing<'_>) -> usize {
    if framing == Framing::Bare { 0 } else { 4 }
}

pub(crate) fn int16(bytes: &[u8], at: usize) -> Option<i16> {
    Some(i16::from_be_bytes(*bytes.get(at..)?.first_chunk()?))
}

pub(crate) fn int32(bytes: &[u8], at: usize) -> Option<i32> {
    Some(i32::from_be_bytes(*bytes.get(at..)?.first_chunk()?))
}
