//! Finds the secrets of the metadata log's config, SCRAM and delegation token records in bytes that are
//! not split into records, such as a damaged batch or a few rows of a segment's dump.
//!
//! A value is recognised by its start, or else by its later fields, so that no single wrong or
//! missing byte hides it.

use std::ops::{Range, RangeInclusive};

use super::{config_values::has_credential, configs, is_in_name, is_public_config, is_text};
use crate::protocol::wire::{BufferId, Cursor};

/// How far after the start of a damaged config its name and value are looked for. The name of its
/// topic has at most 249 bytes.
const MAX_CONFIG_DISTANCE: usize = 320;

/// The output of SHA-256 and SHA-512.
const KEY_LENS: [usize; 2] = [32, 64];

/// The longest salt whose length takes one byte.
const MAX_SALT_LEN: usize = 126;

/// A token id is a UUID in Base64 or in its usual form. It may be cut.
const TOKEN_ID_LENS: RangeInclusive<usize> = 16..=36;

/// The secrets of the values that start in `searched`. If the end of one cannot be found, its range
/// extends to the end of `bytes`. The ranges may overlap.
pub(crate) fn secret_ranges(bytes: &[u8], searched: Range<usize>) -> Vec<Range<usize>> {
    let mut ranges = after_intact_headers(bytes, searched.clone());
    for (at, start) in starts(bytes, searched) {
        // After a damaged header, only an intact config is evidence enough.
        let intact_value = |at| Config::read(bytes, at)?.secret_value(bytes);
        if is_config_header_with_wrong_byte(start) {
            ranges.extend(intact_value(at + 4));
        }
        if is_config_header_with_missing_byte(start) {
            ranges.extend(intact_value(at + 3));
        }
    }
    ranges.retain(|range| !range.is_empty());
    ranges
}

/// Like [`secret_ranges`], but assumes no damage to a config's header. An array of three, an error code
/// and three strings look like a config with a wrong first byte.
pub(crate) fn after_intact_headers(bytes: &[u8], searched: Range<usize>) -> Vec<Range<usize>> {
    let mut ranges = Vec::new();
    for (at, start) in starts(bytes, searched) {
        match start {
            [1, 4, 0, kind] if is_resource_type(kind) => ranges.extend(config(bytes, at + 4)),
            [1, 11, 0, _] => ranges.extend(salt(bytes, at + 3)),
            [1, 10, 0, _] => ranges.extend(created_token_id(bytes, at + 3)),
            [1, 26, 0, _] => ranges.extend(token_id(bytes, at + 3)),
            // The compact length of a key.
            [0x21 | 0x41, ..] => ranges.extend(salt_and_keys(bytes, at).into_iter().flatten()),
            _ => {}
        }
    }
    ranges.retain(|range| !range.is_empty());
    ranges
}

/// Each offset in `searched` that has four bytes, with those bytes.
fn starts(bytes: &[u8], searched: Range<usize>) -> impl Iterator<Item = (usize, [u8; 4])> {
    searched.map_while(|at| Some((at, *bytes.get(at..)?.first_chunk()?)))
}

/// Whether a record's whole `value` starts like a metadata record with a secret, valid or not.
#[inline]
pub(crate) fn starts_secret_record(value: &[u8]) -> bool {
    !secret_ranges(value, 0..1).is_empty()
}

/// A config's header is frame version 1, record type 4, record version 0 and the resource type. Any
/// one of the four may be wrong.
fn is_config_header_with_wrong_byte(start: [u8; 4]) -> bool {
    match start {
        [1, 4, 0, kind] => !is_resource_type(kind),
        [_, 4, 0, kind] | [1, _, 0, kind] | [1, 4, _, kind] => is_resource_type(kind),
        _ => false,
    }
}

/// Whether the first three bytes are a config's header without one of its four.
fn is_config_header_with_missing_byte(start: [u8; 4]) -> bool {
    match start {
        [1, 4, 0, _] => true,
        [4, 0, kind, _] | [1, 0, kind, _] | [1, 4, kind, _] => is_resource_type(kind),
        _ => false,
    }
}

/// A topic, a broker, client metrics or a group.
fn is_resource_type(byte: u8) -> bool {
    matches!(byte, 2 | 4 | 16 | 32)
}

/// The secret of the config whose resource name is at `at`.
fn config(bytes: &[u8], at: usize) -> Option<Range<usize>> {
    let config = Config::read(bytes, at);
    if let Some(intact @ Config { value: Some(_), .. }) = &config {
        return intact.secret_value(bytes);
    }
    let near = bytes.get(at..bytes.len().min(at + MAX_CONFIG_DISTANCE))?;
    let may_be_secret = config.is_some_and(|it| !is_public_config(it.name))
        || has_garbled_name(bytes, at) == Some(true)
        || configs::first_sensitive(near).is_some()
        || configs::in_values(near).next().is_some();
    may_be_secret.then_some(at..bytes.len())
}

/// Whether the config whose resource name is at `at` has a dotted name with one foreign byte. If a byte
/// of the name is missing, that is the length of the value.
fn has_garbled_name(bytes: &[u8], at: usize) -> Option<bool> {
    let mut cursor = cursor_at(bytes, at)?;
    let (resource, name) = (compact(&mut cursor)?, compact(&mut cursor)?);
    let n_foreign = name.iter().filter(|byte| !is_in_name(byte)).count();
    Some(is_text(resource) && name.contains(&b'.') && n_foreign == 1)
}

struct Config<'a> {
    name: &'a [u8],
    /// `None` if the record does not end where the value's length says.
    value: Option<Range<usize>>,
}

impl<'a> Config<'a> {
    /// Reads from the resource name on; `None` unless both names are plausible.
    fn read(bytes: &'a [u8], at: usize) -> Option<Config<'a>> {
        let mut cursor = cursor_at(bytes, at)?;
        let (resource, name) = (compact(&mut cursor)?, compact(&mut cursor)?);
        if !is_text(resource)
            || !name.first()?.is_ascii_alphabetic()
            || !name.iter().all(is_in_name)
        {
            return None;
        }
        let value = compact(&mut cursor).map(|value| cursor.at() - value.len()..cursor.at());
        let has_no_tagged_fields = matches!(cursor.u8(), Ok(0));
        Some(Config { name, value: if has_no_tagged_fields { value } else { None } })
    }

    fn secret_value(&self, bytes: &[u8]) -> Option<Range<usize>> {
        let value = self.value.clone()?;
        (!is_public_config(self.name) || has_credential(bytes.get(value.clone())?)).then_some(value)
    }
}

/// The salt of the credential whose user name is at `at`, and all that follows unless its keys are
/// intact.
fn salt(bytes: &[u8], at: usize) -> Option<Range<usize>> {
    let mut cursor = cursor_at(bytes, at)?;
    let user = compact(&mut cursor)?;
    if user.is_empty() || !is_text(user) || !matches!(cursor.u8(), Ok(1 | 2)) {
        return None;
    }
    let start = cursor.at() + 1;
    let is_intact = compact(&mut cursor).is_some() && salt_and_keys(bytes, cursor.at()).is_some();
    Some(start..if is_intact { cursor.at() } else { bytes.len() })
}

/// The salt and both keys of a credential, if its stored key is at `at`.
fn salt_and_keys(bytes: &[u8], at: usize) -> Option<[Range<usize>; 3]> {
    let mut cursor = cursor_at(bytes, at)?;
    let (stored, server) = (compact(&mut cursor)?, compact(&mut cursor)?);
    // The iterations, and no tagged fields.
    let has_end = matches!(cursor.rest(), [0, 0, _, _, 0, ..]);
    let is_key = |key: &[u8]| key.len() == stored.len() && !key.is_ascii();
    if !has_end || !KEY_LENS.contains(&stored.len()) || !is_key(stored) || !is_key(server) {
        return None;
    }
    let max_len = at.min(MAX_SALT_LEN);
    let follows_mechanism = |&len: &usize| match bytes.get(..at - len) {
        Some(&[.., 1 | 2, prefix]) => usize::from(prefix) == len + 1,
        _ => false,
    };
    let salt_len = (0..=max_len).rfind(follows_mechanism).unwrap_or(max_len);
    let (end, len) = (cursor.at(), stored.len());
    Some([at - salt_len..at, at + 1..at + 1 + len, end - len..end])
}

/// The id of the delegation token whose owner is at `at`.
fn created_token_id(bytes: &[u8], at: usize) -> Option<Range<usize>> {
    let mut cursor = cursor_at(bytes, at)?;
    let (owner, _requester) = (compact(&mut cursor)?, compact(&mut cursor)?);
    // A principal, such as `User:alice`.
    if !is_text(owner) || !owner.contains(&b':') {
        return None;
    }
    for _renewer in 1..cursor.u8().ok()? {
        compact(&mut cursor)?;
    }
    let _timestamps = cursor.take(3 * size_of::<i64>()).ok()?;
    token_id(bytes, cursor.at())
}

/// The token id whose length, which may be wrong, is at `at`.
fn token_id(bytes: &[u8], at: usize) -> Option<Range<usize>> {
    let len = bytes.iter().skip(at + 1).take_while(|byte| is_in_name(byte)).count();
    TOKEN_ID_LENS.contains(&len).then_some(at + 1..at + 1 + len)
}

fn cursor_at(bytes: &[u8], at: usize) -> Option<Cursor<'_>> {
    let mut cursor = Cursor::new(bytes, BufferId::FRAME);
    cursor.take(at).ok()?;
    Some(cursor)
}

/// The content of a compact string or bytes field, which is empty for null.
fn compact<'a>(cursor: &mut Cursor<'a>) -> Option<&'a [u8]> {
    let len = cursor.uvarint().ok()?.saturating_sub(1);
    cursor.take(len as usize).ok()
}
