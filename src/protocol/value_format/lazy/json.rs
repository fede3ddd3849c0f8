//! Finds parts of JSON text without validating it.

use std::iter;

use memchr::{memchr, memchr2, memmem};

use crate::protocol::value_format::{Content, Framing, Sources, json, reading::Subject};

/// Fewer bytes than this are quicker to skip than to search.
const MIN_SEARCHED_BYTES: usize = 64;

/// Text that starts with a JSON value, and may continue after it.
#[derive(Clone, Copy)]
pub(super) struct LazyJson<'a>(&'a [u8]);

impl<'a> LazyJson<'a> {
    /// The object or array in a key or value, provided that no other format can decode it.
    pub(super) fn of(subject: Subject<'a>) -> Option<LazyJson<'a>> {
        let Subject { bytes, in_header, .. } = subject;
        let prefix = Framing::of_prefix(bytes);
        let data = match prefix {
            Some(prefix) if prefix.is_compressed || in_header.is_some() => return None,
            Some(prefix) => prefix.data()?.rest(),
            None => bytes,
        };
        let is_json = if prefix.is_some() || in_header.is_some() {
            // Framed data with any other start may be guessed to be Protobuf.
            data.starts_with(b"{\"")
        } else {
            json::starts_container(data)
        };
        (is_json && !Sources::current().has_binary_schema(subject))
            .then(|| LazyJson(data.trim_ascii_start()))
    }

    /// The last member called `name`; `None` if there is none, or if this is not an object.
    pub(super) fn member(self, name: &str) -> Option<LazyJson<'a>> {
        let mut rest = after_token(self.0, b'{')?;
        let mut found = None;
        loop {
            let after_name = after_string(rest.strip_prefix(b"\"")?)?;
            let value = after_token(after_name, b':')?;
            if spells(rest.get(..rest.len() - after_name.len())?, name) {
                // Searching only once keeps the cost linear.
                if found.is_none() && value.len() >= MIN_SEARCHED_BYTES && !may_spell(value, name) {
                    return Some(LazyJson(value));
                }
                found = Some(LazyJson(value));
            }
            match after_token(after_value(value)?, b',') {
                Some(next) => rest = next,
                None => return found,
            }
        }
    }

    /// `None` if this is not an array.
    pub(super) fn elements(self) -> Option<impl Iterator<Item = LazyJson<'a>>> {
        let first = after_token(self.0, b'[')?;
        let mut next = (!first.starts_with(b"]")).then_some(first);
        Some(iter::from_fn(move || {
            let element = next?;
            let rest = after_value(element)?;
            next = after_token(rest, b',');
            element.get(..element.len() - rest.len()).map(LazyJson)
        }))
    }

    /// `None` if this is an object or an array.
    pub(super) fn scalar(self) -> Option<Content> {
        json::leading_scalar(self.0)
    }
}

/// Whether the JSON string `quoted` decodes to `name`.
fn spells(quoted: &[u8], name: &str) -> bool {
    match quoted {
        [_, text @ .., _] if !text.contains(&b'\\') => text == name.as_bytes(),
        _ => matches!(json::leading_scalar(quoted), Some(Content::Text(text)) if text == name),
    }
}

/// Whether `text` has `name` in quotes, or an escape that may be part of it.
fn may_spell(text: &[u8], name: &str) -> bool {
    let is_quoted = |at: usize| {
        text.split_at(at).0.ends_with(b"\"") && text.get(at + name.len()) == Some(&b'"')
    };
    memchr(b'\\', text).is_some() || memmem::find_iter(text, name).any(is_quoted)
}

/// Skips `token` and the whitespace around it.
fn after_token(text: &[u8], token: u8) -> Option<&[u8]> {
    let (&first, rest) = text.trim_ascii_start().split_first()?;
    (first == token).then(|| rest.trim_ascii_start())
}

/// Skips to the comma or closing bracket that follows a member's value or an element.
fn after_value(mut text: &[u8]) -> Option<&[u8]> {
    let mut depth = 0_usize;
    loop {
        let (byte, mut rest) = text.split_first()?;
        match byte {
            b'"' => rest = after_string(rest)?,
            b',' | b'}' | b']' if depth == 0 => return Some(text),
            b'{' | b'[' => depth += 1,
            b'}' | b']' => depth -= 1,
            _ => {}
        }
        text = rest;
    }
}

/// Skips the rest of a string whose opening quote has been read.
fn after_string(mut text: &[u8]) -> Option<&[u8]> {
    loop {
        match text.get(memchr2(b'"', b'\\', text)?..)? {
            [b'"', rest @ ..] => return Some(rest),
            escape => text = escape.get(2..)?,
        }
    }
}
