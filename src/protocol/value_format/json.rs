//! Walks JSON text (RFC 8259). serde_json reports no offsets, so it only converts the scalars
//! and validates the values that are skipped.
//!
//! The range of a member or element extends over its name and the comma that follows it.

use std::borrow::Cow;

use memchr::{memchr_iter, memchr3_iter};
use serde::de::IgnoredAny;

use super::{
    error::{Budget, WalkError, utf8},
    field::{Content, Field},
    limits::{MAX_DEPTH, max_fields},
    projection::Projection,
};
use crate::protocol::wire::{BufferId, Cursor};

/// Whether `bytes` start like an object or array.
pub(super) fn starts_container(bytes: &[u8]) -> bool {
    matches!(bytes.trim_ascii_start(), [b'{' | b'[', ..])
}

/// Walks the entire window as one value.
pub(super) fn walk(kept: &Projection, cursor: Cursor<'_>) -> Result<Field, WalkError> {
    let budget = Budget::new(&cursor);
    // Skipped values are not counted, but each takes two bytes, except in unclosed arrays.
    let n_values = cursor.left() / 2 + MAX_DEPTH as usize;
    let may_skip = !kept.is_whole && n_values < max_fields(cursor.left());
    let text = may_skip.then(|| str::from_utf8(cursor.rest()).ok());
    let text = text.flatten().unwrap_or_default();
    let mut walker = JsonWalker { cursor, budget, text, is_doubtful: is_doubtful(text.as_bytes()) };
    let field = walker.value(0, kept)?;
    match walker.cursor.left() {
        0 => Ok(field),
        _ => Err(walker.expected("the end of the text")),
    }
}

/// The string, number, boolean or null at the start of `bytes`.
pub(super) fn leading_scalar(bytes: &[u8]) -> Option<Content> {
    let cursor = Cursor::new(bytes, BufferId::FRAME);
    let budget = Budget::new(&cursor);
    let mut walker = JsonWalker { cursor, budget, text: "", is_doubtful: false };
    match bytes.first()? {
        b'{' | b'[' => None,
        b'"' => Some(Content::Text(walker.string().ok()?.into_owned())),
        _ => walker.literal().ok().map(|(_, content)| content),
    }
}

struct JsonWalker<'a> {
    cursor: Cursor<'a>,
    budget: Budget,
    /// The window, or nothing if no value may be skipped.
    text: &'a str,
    is_doubtful: bool,
}

impl<'a> JsonWalker<'a> {
    /// Reads a value and the whitespace around it.
    fn value(&mut self, depth: u32, kept: &Projection) -> Result<Field, WalkError> {
        let from = self.cursor.at();
        self.budget.spend(depth, from)?;
        self.skip_whitespace();
        let (ty, content) = match self.cursor.rest().first() {
            Some(b'{') => {
                let members = self.sequence(b'}', |walker, _| walker.member(depth + 1, kept))?;
                ("object", Content::Object(members))
            }
            Some(b'[') => {
                let elements = self.sequence(b']', |walker, idx| {
                    let element = walker.child(depth + 1, kept.element(idx));
                    element.map_err(|error| error.in_element(idx))
                })?;
                ("value", Content::Array(elements))
            }
            Some(b'"') => ("string", Content::Text(self.string()?.into_owned())),
            _ => self.literal()?,
        };
        self.skip_whitespace();
        Ok(Field::new(ty, from..self.cursor.at(), content))
    }

    /// Reads from an opening bracket to `close`.
    fn sequence(
        &mut self,
        close: u8,
        item: impl Fn(&mut Self, usize) -> Result<Option<Field>, WalkError>,
    ) -> Result<Vec<Field>, WalkError> {
        let _ = self.cursor.u8();
        self.skip_whitespace();
        let (mut fields, mut idx) = (Vec::new(), 0);
        let mut has_more = self.cursor.rest().first() != Some(&close);
        while has_more {
            let from = self.cursor.at();
            let field = item(self, idx)?;
            has_more = self.eat(b',');
            self.skip_whitespace();
            if let Some(mut field) = field {
                field.range = from..self.cursor.at();
                fields.push(if close == b']' { field.at_index(idx) } else { field });
            }
            idx += 1;
        }
        if self.eat(close) {
            Ok(fields)
        } else {
            Err(self.expected(&format!("',' or '{}'", char::from(close))))
        }
    }

    fn member(&mut self, depth: u32, kept: &Projection) -> Result<Option<Field>, WalkError> {
        let name = self.string()?;
        self.skip_whitespace();
        if !self.eat(b':') {
            return Err(self.expected("':'"));
        }
        match self.child(depth, kept.member(&name)) {
            Ok(field) => Ok(field.map(|field| field.named(name.into_owned()))),
            Err(error) => Err(error.in_field(&name)),
        }
    }

    /// Skips a value that is not kept, unless only walking it can tell whether it is valid.
    #[inline(always)]
    fn child(&mut self, depth: u32, kept: Option<&Projection>) -> Result<Option<Field>, WalkError> {
        match kept {
            Some(kept) => self.value(depth, kept).map(Some),
            None if self.skip(depth).is_some() => Ok(None),
            None => self.value(depth, &Projection::default()).map(|_| None),
        }
    }

    fn skip(&mut self, depth: u32) -> Option<()> {
        let from = self.text.len().checked_sub(self.cursor.left())?;
        let mut values = serde_json::Deserializer::from_str(self.text.get(from..)?).into_iter();
        let IgnoredAny = values.next()?.ok()?;
        let value = self.cursor.rest().get(..values.byte_offset())?;
        let max_levels = MAX_DEPTH.checked_sub(depth)? as usize;
        let count = |bracket| memchr_iter(bracket, value).count();
        let is_shallow = value.len() / 2 <= max_levels || count(b'{') + count(b'[') <= max_levels;
        if !is_shallow || self.is_doubtful && is_doubtful(value) {
            return None;
        }
        self.cursor.take(value.len()).ok()?;
        self.skip_whitespace();
        Some(())
    }

    fn string(&mut self) -> Result<Cow<'a, str>, WalkError> {
        let (from, quoted) = (self.cursor.at(), self.cursor.rest());
        if !self.eat(b'"') {
            return Err(self.expected("a string"));
        }
        let is_plain = |byte| !matches!(byte, b'"' | b'\\' | ..0x20);
        let text = self.take_while(is_plain);
        if self.eat(b'"') {
            return utf8(text, self.cursor.at() - 1).map(Cow::Borrowed);
        }
        while self.eat(b'\\') {
            let _ = self.cursor.u8();
            self.take_while(is_plain);
        }
        if !self.eat(b'"') {
            return Err(self.expected("the end of the string"));
        }
        serde_json::from_slice(quoted.get(..self.cursor.at() - from).unwrap_or_default())
            .map_err(|_| WalkError::new(from, "string has an invalid escape or is not UTF-8"))
    }

    fn literal(&mut self) -> Result<(&'static str, Content), WalkError> {
        let from = self.cursor.at();
        let word = self.take_while(|byte| byte.is_ascii_alphanumeric() || b"+-.".contains(&byte));
        Ok(match word {
            b"null" => ("null", Content::Null),
            b"true" => ("boolean", Content::Bool(true)),
            b"false" => ("boolean", Content::Bool(false)),
            _ => match number(word) {
                Some(number) => ("number", number),
                None => return Err(WalkError::new(from, "expected a value")),
            },
        })
    }

    fn eat(&mut self, byte: u8) -> bool {
        self.cursor.rest().first() == Some(&byte) && self.cursor.u8().is_ok()
    }

    fn skip_whitespace(&mut self) {
        self.take_while(|byte| matches!(byte, b' ' | b'\t' | b'\n' | b'\r'));
    }

    fn take_while(&mut self, is_taken: impl Fn(u8) -> bool) -> &'a [u8] {
        let rest = self.cursor.rest().iter();
        let len = rest.take_while(|&&byte| is_taken(byte)).count();
        self.cursor.take(len).unwrap_or_default()
    }

    fn expected(&self, what: &str) -> WalkError {
        WalkError::new(self.cursor.at(), format!("expected {what}"))
    }
}

fn number(word: &[u8]) -> Option<Content> {
    let number: serde_json::Number = serde_json::from_slice(word).ok()?;
    let text = str::from_utf8(word).ok()?;
    Some(match (number.as_i64(), number.as_u64()) {
        (Some(value), _) => Content::Int(value),
        (_, Some(value)) => Content::Uint(value),
        // Unlike serde_json, the standard library always rounds correctly.
        _ if text.contains(['.', 'e', 'E']) => {
            Content::JsonFloat(text.parse().ok()?, text.to_owned())
        }
        _ => Content::Decimal(text.to_owned()),
    })
}

/// Whether `text` may have a lone surrogate or a number out of range, which [`IgnoredAny`] accepts.
fn is_doubtful(text: &[u8]) -> bool {
    let are_digits = |bytes: &[u8]| bytes.iter().all(u8::is_ascii_digit);
    let is_doubtful_at = |at| match text.split_at(at) {
        (_, [b'\\', escape @ ..]) => matches!(escape, [b'u', b'd' | b'D', ..]),
        (before, [_, b'+', exponent @ ..] | [_, exponent @ ..]) => {
            // Hexadecimal strings have exponents too.
            let is_outside = |byte: &&u8| !matches!(byte, b'0'..=b'9' | b'.' | b'-');
            let is_in_string = |byte: &u8| *byte == b'"' || byte.is_ascii_alphabetic();
            exponent.get(..3).is_some_and(are_digits)
                && !before.iter().rfind(is_outside).is_some_and(is_in_string)
        }
        _ => false,
    };
    // Fewer than 128 digits with an exponent below 100 are in range.
    text.as_chunks::<64>().0.iter().any(|chunk| are_digits(chunk))
        || memchr3_iter(b'\\', b'e', b'E', text).any(is_doubtful_at)
}
