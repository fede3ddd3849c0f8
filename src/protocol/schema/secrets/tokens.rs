//! Finds the secrets of SASL and delegation tokens by their form, in bytes that were read as
//! something else. Each form is narrow enough that Kafka's own strings and numbers do not have it.

use std::{borrow::Cow, iter, ops::Range};

use memchr::{memchr, memmem};

use super::HIDDEN;

/// A SCRAM proof or signature in base64: the output of SHA-1, SHA-256 or SHA-512.
const DIGEST_LENS: [usize; 3] = [28, 44, 88];

/// How far before a SCRAM proof its nonce is looked for. Kafka's nonces have about 50 bytes.
const MAX_NONCE_DISTANCE: usize = 1024;

/// A shorter PLAIN password, or user name without further evidence, could be part of a number.
const MIN_PASSWORD_LEN: usize = 4;
const MIN_USER_LEN: usize = 3;

/// The end of the size and the correlation id that start a response.
const RESPONSE_HEADER_END: usize = 8;

/// Brokers name a delegation token with a UUID in base64, and sign it with HMAC-SHA-512.
const TOKEN_ID_LEN: usize = 22;
const HMAC_LEN: usize = 64;

/// One HMAC in 200,000 has a run of this many characters that a topic name may have.
const MIN_NAME_LEN: usize = 12;

/// The secrets in `bytes`. They may overlap.
pub(crate) fn secret_ranges(bytes: &[u8]) -> impl Iterator<Item = Range<usize>> {
    // No form has a zero as its second byte.
    let next_start = |at: usize| Some(at + bytes.get(at + 1..)?.iter().position(|&it| it != 0)?);
    iter::successors(next_start(0), move |at| next_start(at + 1)).filter_map(|at| {
        let (before, rest) = bytes.split_at_checked(at)?;
        let found = match rest {
            [0, ..] => plain_password(before, rest).or_else(|| hmac(rest)),
            [0x16 | 0x17, ..] => token_id_and_hmac(rest),
            [b',', b'p', b'=', ..] => scram_proof(before, rest),
            [b'v', b'=', ..] => scram_signature(before, rest),
            [b'n', b',', b',', b'n', b'=', ..] => scram_token_id(rest),
            [b'a', b'u', b't', b'h', b'=', ..] => bearer_token(rest),
            [b'.', b'e', b'y', b'J', ..] => return json_web_token(before, rest),
            _ => None,
        }?;
        Some(at + found.start..at + found.end)
    })
}

/// Whether the content of a field or frame has a secret.
pub(crate) fn has_secret(bytes: &[u8]) -> bool {
    has_sign(bytes) && (secret_ranges(bytes).next().is_some() || is_plain_token(bytes))
}

/// Whether `bytes` have one of the bytes that every form has, and few names. Without an early exit, the
/// loop is vectorised.
fn has_sign(bytes: &[u8]) -> bool {
    bytes
        .iter()
        .fold(false, |found, &byte| found | (byte <= 0x17) | (byte == b'=') | (byte == b'J'))
}

/// Whether all of a field is a PLAIN token. The field's length is then the token's exact length.
fn is_plain_token(bytes: &[u8]) -> bool {
    let (Some(at), Ok(len)) = (memchr(0, bytes), u16::try_from(bytes.len())) else {
        return false;
    };
    let (authzid, rest) = bytes.split_at(at);
    plain_password(&[&len.to_be_bytes(), authzid].concat(), rest).is_some()
}

/// A string field as text, masked as in a tree if it holds a secret.
pub(crate) fn masked_text(bytes: &[u8]) -> Cow<'_, str> {
    if has_secret(bytes) {
        return HIDDEN.into();
    }
    // This validates ASCII several times as fast as the lossy conversion does.
    str::from_utf8(bytes).map_or_else(|_| String::from_utf8_lossy(bytes), Cow::Borrowed)
}

/// `[authzid] NUL authcid NUL passwd` (RFC 4616), split before the first NUL. Two Kafka strings of
/// 32 bytes or more look the same, so something must show where the token starts or ends. Its exact
/// length outweighs that look, unless it is a correlation id or the end of another string.
fn plain_password(before: &[u8], rest: &[u8]) -> Option<Range<usize>> {
    let user = leading_text(rest.get(1..)?);
    let password = leading_text(rest.get(1 + user.len()..)?.strip_prefix(&[0])?);
    if user.is_empty() || password.len() < MIN_PASSWORD_LEN {
        return None;
    }
    if is_string(user) && (ends_with_string(before) || is_request_header(before)) {
        return None;
    }
    let (start, end) = (2 + user.len(), 2 + user.len() + password.len());
    let n_text = trailing_text(before).len();
    // Each place at which the token may start: the bytes before it, and the length of its authzid.
    // The text before the token may start with its length, if that byte is printable.
    let starts = [0, n_text.saturating_sub(1), n_text].map(|authzid_len| {
        (before.get(..before.len() - authzid_len).unwrap_or_default(), authzid_len)
    });
    // The length may count a line break after the password.
    let after = rest.get(end..)?;
    let break_len = after.iter().take(2).take_while(|byte| b"\r\n".contains(byte)).count();
    let has_exact_length = starts.iter().any(|&(prefix, authzid_len)| {
        [end, end + break_len].iter().any(|end| ends_with_length(prefix, authzid_len + end))
    });
    let is_last = matches!(after.trim_ascii(), [] | [0]);
    // A shorter one may be the low byte of an error code or a count.
    let is_name = user.len() >= MIN_USER_LEN;
    if starts_with_string(password) && (starts_with_string(user) || !is_name) {
        // An error code and a string follow numbers of any value: a partition or a correlation id.
        let may_be_error = !is_name && (!is_last || before.len() == RESPONSE_HEADER_END);
        return (has_exact_length && !may_be_error).then_some(start..end);
    }
    let has_length = starts.iter().any(|&(prefix, authzid_len)| {
        may_end_with_length(prefix, authzid_len + start + MIN_PASSWORD_LEN..authzid_len + end)
    });
    // Kafka accepts no other authorization id than the user name.
    let repeats_user = before.ends_with(user);
    let is_first = n_text == before.len();
    let is_delimited = (is_first || is_last) && !is_string(user) && !is_string(password);
    let is_token = has_exact_length || has_length || is_name && (repeats_user || is_delimited);
    is_token.then_some(start..end)
}

/// Whether `bytes` end with the length `len` in two or more bytes, in any of Kafka's forms. A compact
/// length of one byte counts with the zero that ends a flexible header.
fn ends_with_length(bytes: &[u8], len: usize) -> bool {
    let is_len = |number: usize| (len..=len + 1).contains(&number);
    let Some(&[first, second]) = bytes.last_chunk() else {
        return false;
    };
    let varint = usize::from(second) << 7 | usize::from(first & 0x7f);
    is_len(u16::from_be_bytes([first, second]).into()) || first >= 0x80 && is_len(varint)
}

/// Weaker evidence than [`ends_with_length`]: one byte for `lens.end`, or an int32 for any of `lens`,
/// as when text follows a token.
fn may_end_with_length(bytes: &[u8], lens: Range<usize>) -> bool {
    match *bytes {
        [.., 0, 0, high, low] if lens.contains(&u16::from_be_bytes([high, low]).into()) => true,
        [.., low] => (lens.end..=lens.end + 1).contains(&low.into()),
        [] => false,
    }
}

/// Whether `bytes` end with text after its own int16 length. One character could be part of a number.
fn ends_with_string(bytes: &[u8]) -> bool {
    let n_text = trailing_text(bytes).len();
    [n_text, n_text.saturating_sub(1)].into_iter().filter(|&len| len > 1).any(|len| {
        let prefix = bytes.get(..bytes.len() - len).and_then(<[u8]>::last_chunk);
        prefix.is_some_and(|&prefix| usize::from(u16::from_be_bytes(prefix)) == len)
    })
}

/// Whether `bytes` are an API key, a version and a correlation id, with or without a size before them.
fn is_request_header(bytes: &[u8]) -> bool {
    matches!(bytes.len(), 8 | 12) && matches!(bytes, [.., 0, _, 0, ..32, _, _, _, _])
}

/// Whether the first byte is the length of the others, as an int16's last byte or in compact form.
fn is_string(text: &[u8]) -> bool {
    text.first().is_some_and(|&len| (text.len() - 1..=text.len()).contains(&len.into()))
}

/// Like [`is_string`], but the next field may be text too.
fn starts_with_string(text: &[u8]) -> bool {
    text.first().is_some_and(|&len| usize::from(len) <= text.len())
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

/// Random bytes have 57 distinct values on average, and half of them are not ASCII. So do topic ids,
/// but those have the zeros of partitions or a name between them.
fn is_random(bytes: &[u8; HMAC_LEN]) -> bool {
    let mut sorted = *bytes;
    sorted.sort_unstable();
    sorted.chunk_by(|a, b| a == b).count() >= 42
        && bytes.iter().filter(|byte| !byte.is_ascii()).count() >= 12
        && bytes.iter().filter(|&&byte| byte == 0).count() < 5
        && memmem::find(bytes, &[0; 3]).is_none()
        && bytes.split(|byte| !is_base64(byte) && *byte != b'.').all(|run| run.len() < MIN_NAME_LEN)
}

/// The proof `,p=`, which follows the nonce `,r=` (RFC 5802). A whole digest needs no nonce.
fn scram_proof(before: &[u8], rest: &[u8]) -> Option<Range<usize>> {
    let proof = base64_at(rest, ",p=".len());
    if proof.len() + 1 < DIGEST_LENS[0] {
        return None;
    }
    let near = before.get(before.len().saturating_sub(MAX_NONCE_DISTANCE)..)?;
    let follows_nonce = memmem::find(trailing_text(near), b",r=").is_some();
    (follows_nonce || is_digest(rest.get(proof.clone())?)).then_some(proof)
}

/// The signature `v=`, which starts its message (RFC 5802). Only a length or a space may precede it.
fn scram_signature(before: &[u8], rest: &[u8]) -> Option<Range<usize>> {
    let signature = base64_at(rest, "v=".len());
    let is_first = match before {
        [] | [.., ..=b' ' | b'"' | b'\'' | 0x7f..] | [.., ..b' ', _] => true,
        [.., len] => (signature.end..=signature.end + 1).contains(&usize::from(*len)),
    };
    (is_first && is_digest(rest.get(signature.clone())?)).then_some(signature)
}

fn is_digest(base64: &[u8]) -> bool {
    DIGEST_LENS.contains(&base64.len()) && base64.ends_with(b"=")
}

/// The base64 text that starts at `start`, with its padding.
fn base64_at(bytes: &[u8], start: usize) -> Range<usize> {
    let len = bytes.iter().skip(start).take_while(|byte| is_base64(byte)).count();
    let n_padding = bytes.iter().skip(start + len).take_while(|&&byte| byte == b'=').count();
    start..start + len + n_padding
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
    let start = run_at + memmem::find(before.get(run_at..)?, b"eyJ")?;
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

/// The bytes after the last control character.
fn trailing_text(bytes: &[u8]) -> &[u8] {
    bytes.rsplit(u8::is_ascii_control).next().unwrap_or_default()
}

/// Whether `byte` is in either alphabet of RFC 4648.
fn is_base64(byte: &u8) -> bool {
    byte.is_ascii_alphanumeric() || b"+/-_".contains(byte)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_form_has_a_sign() {
        let (digest, hmac) = ("A".repeat(43) + "=", Vec::from_iter((0x80..).take(HMAC_LEN)));
        let tokens = [
            b"\0alice\0alice-secret".to_vec(),
            format!("c=biws,r=nonce,p={digest}").into_bytes(),
            format!("v={digest}").into_bytes(),
            b"n,,\x01auth=Bearer abcdefghijklmnop\x01\x01".to_vec(),
            b"eyJhbGciOiJub25lIn0.eyJzdWIiOiJhbGljZSJ9.c2lnbmF0dXJl".to_vec(),
            [b"\x17Xq3vLm9TRkOaB7cD2eFg4w\x41".as_slice(), &hmac].concat(),
        ];
        for token in tokens {
            assert!(has_secret(&token), "{}", token.escape_ascii());
        }
    }
}
