//! Finds the secrets of SASL and delegation tokens by their form, in bytes that were read as
//! something else. Each form is narrow enough that Kafka's own strings and numbers do not have it.

use std::{borrow::Cow, iter, ops::Range};

use super::secrets::HIDDEN;

/// The shortest SCRAM proof or signature in base64, without its padding: that of SHA-1.
const MIN_DIGEST_LEN: usize = 27;

/// A shorter PLAIN password, or user name without further evidence, could be part of a number.
const MIN_PASSWORD_LEN: usize = 4;
const MIN_USER_LEN: usize = 3;

/// Brokers name a delegation token with a UUID in base64, and sign it with HMAC-SHA-512.
const TOKEN_ID_LEN: usize = 22;
const HMAC_LEN: usize = 64;

/// The secrets in `bytes`. They may overlap.
pub(crate) fn secret_ranges(bytes: &[u8]) -> impl Iterator<Item = Range<usize>> {
    // No form has a zero as its second byte, and a snap length can leave megabytes of zeros.
    let next_start = |at: usize| Some(at + bytes.get(at + 1..)?.iter().position(|&it| it != 0)?);
    iter::successors(next_start(0), move |at| next_start(at + 1)).filter_map(|at| {
        let (before, rest) = bytes.split_at_checked(at)?;
        let found = match rest {
            [0, ..] => plain_password(before, rest).or_else(|| hmac(rest)),
            [0x16 | 0x17, ..] => token_id_and_hmac(rest),
            [b',', b'p', b'=', ..] | [b'v', b'=', ..] => scram_digest(rest),
            [b'n', b',', b',', b'n', b'=', ..] => scram_token_id(rest),
            [b'a', b'u', b't', b'h', b'=', ..] => bearer_token(rest),
            [b'.', b'e', b'y', b'J', ..] => return json_web_token(before, rest),
            _ => None,
        }?;
        Some(at + found.start..at + found.end)
    })
}

pub(crate) fn has_secret(bytes: &[u8]) -> bool {
    secret_ranges(bytes).next().is_some()
}

/// A string field as text, masked as in a tree if it holds a secret.
pub(crate) fn masked_text(bytes: &[u8]) -> Cow<'_, str> {
    if has_secret(bytes) { HIDDEN.into() } else { String::from_utf8_lossy(bytes) }
}

/// `NUL authcid NUL passwd` (RFC 4616). Two Kafka strings of 32 bytes or more look the same, so it
/// must follow its own length, or end the message without a length before either part.
fn plain_password(before: &[u8], rest: &[u8]) -> Option<Range<usize>> {
    let user = leading_text(rest.get(1..)?);
    let tail = rest.get(1 + user.len()..)?.strip_prefix(&[0])?;
    let password = leading_text(tail);
    if user.is_empty() || password.len() < MIN_PASSWORD_LEN {
        return None;
    }
    let end = 2 + user.len() + password.len();
    // The last byte of an int16 or int32, or a compact length.
    let is_length = |byte: &u8, len: usize| (len..=len + 1).contains(&usize::from(*byte));
    let is_string = |text: &[u8]| text.first().is_some_and(|byte| is_length(byte, text.len() - 1));
    let has_length = before.last().is_some_and(|byte| is_length(byte, end));
    let is_last = matches!(rest.get(end..), Some([] | [0]));
    (has_length
        || is_last && user.len() >= MIN_USER_LEN && !is_string(user) && !is_string(password))
    .then_some(end - password.len()..end)
}

/// An HMAC between its length and the high bytes of the period or count that follows it.
fn hmac(rest: &[u8]) -> Option<Range<usize>> {
    let [0, 0x40 | 0x41, rest @ ..] = rest else {
        return None;
    };
    let (hmac, after) = rest.split_first_chunk()?;
    (matches!(after, [0, 0, ..] | [0xff, 0xff, ..]) && is_random(hmac)).then_some(2..2 + HMAC_LEN)
}

/// A token id with its length, and the HMAC after it, whose length may be wrong or missing.
fn token_id_and_hmac(rest: &[u8]) -> Option<Range<usize>> {
    let (id, after) = rest.get(1..)?.split_first_chunk::<TOKEN_ID_LEN>()?;
    let hmac_at = match after {
        [0, 0, 0, ..] => size_of::<i32>(),
        [0, ..] => size_of::<i16>(),
        _ => 1,
    };
    (id.iter().all(is_base64) && is_random(after.get(hmac_at..)?.first_chunk()?))
        .then_some(1..1 + TOKEN_ID_LEN + hmac_at + HMAC_LEN)
}

/// Random bytes have 57 distinct values on average, and half of them are not ASCII.
fn is_random(bytes: &[u8; HMAC_LEN]) -> bool {
    let mut sorted = *bytes;
    sorted.sort_unstable();
    sorted.chunk_by(|a, b| a == b).count() >= 42
        && bytes.iter().filter(|byte| !byte.is_ascii()).count() >= 12
}

/// The proof `,p=` or the signature `v=` (RFC 5802). Other names end in `v`, so it needs padding.
fn scram_digest(rest: &[u8]) -> Option<Range<usize>> {
    let is_proof = rest.starts_with(b",");
    let start = if is_proof { ",p=".len() } else { "v=".len() };
    let len = rest.iter().skip(start).take_while(|byte| is_base64(byte)).count();
    let n_padding = rest.iter().skip(start + len).take_while(|&&byte| byte == b'=').count();
    (len >= MIN_DIGEST_LEN && (is_proof || n_padding > 0)).then_some(start..start + len + n_padding)
}

/// The user name of a first SCRAM message, if an extension makes it a token id (KIP-48).
fn scram_token_id(rest: &[u8]) -> Option<Range<usize>> {
    let start = "n,,n=".len();
    let mut attributes = rest.get(start..)?.split(|&byte| byte == b',');
    let id = attributes.next()?;
    attributes.nth(1)?.starts_with(b"tokenauth=true").then_some(start..start + id.len())
}

/// The token after `auth=Bearer ` (RFC 7628).
fn bearer_token(rest: &[u8]) -> Option<Range<usize>> {
    const PREFIX: &[u8] = b"auth=Bearer ";
    let (prefix, token) = rest.split_at_checked(PREFIX.len())?;
    let len = token.iter().take_while(|byte| byte.is_ascii_graphic());
    prefix.eq_ignore_ascii_case(PREFIX).then(|| PREFIX.len()..PREFIX.len() + len.count())
}

/// A header, claims and a signature (RFC 7519), split before the first dot. `eyJ` is `{"` in base64.
/// The range counts from the start of `before`.
fn json_web_token(before: &[u8], rest: &[u8]) -> Option<Range<usize>> {
    let run_at = before.iter().rposition(|byte| !is_base64(byte)).map_or(0, |at| at + 1);
    let start = run_at + memchr::memmem::find(before.get(run_at..)?, b"eyJ")?;
    let part_end = |dot: usize| match rest.get(dot..) {
        Some([b'.', part @ ..]) => dot + 1 + part.iter().take_while(|byte| is_base64(byte)).count(),
        _ => dot,
    };
    Some(start..before.len() + part_end(part_end(0)))
}

/// The UTF-8 text before the first control character.
fn leading_text(bytes: &[u8]) -> &[u8] {
    let run = bytes.split(u8::is_ascii_control).next().unwrap_or_default();
    run.utf8_chunks().next().map_or(&[], |chunk| chunk.valid().as_bytes())
}

/// Whether `byte` is in either alphabet of RFC 4648.
fn is_base64(byte: &u8) -> bool {
    byte.is_ascii_alphanumeric() || b"+/-_".contains(byte)
}
