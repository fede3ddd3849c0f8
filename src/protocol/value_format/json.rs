//! Walks JSON text (RFC 8259). serde_json reports no offsets, so it only converts the scalars.
//!
//! The range of a member or element extends over its name and the comma that follows it.

use super::{
    error::{Budget, WalkError, utf8},
    field::{Content, Field},
};
use crate::protocol::wire::Cursor;

/// Whether `bytes` start like an object or array.
pub(super) fn starts_container(bytes: &[u8]) -> bool {
    matches!(bytes.trim_ascii_start(), [b'{' | b'[', ..])
}

/// Walks the entire window as one value.
pub(super) fn walk(cursor: Cursor<'_>) -> Result<Field, WalkError> {
    let budget = Budget::new(&cursor);
    let mut walker = JsonWalker { cursor, budget };
    let field = walker.value(0)?;
    match walker.cursor.left() {
        0 => Ok(field),
        _ => Err(walker.expected("the end of the text")),
    }
}

struct JsonWalker<'a> {
    cursor: Cursor<'a>,
    budget: Budget,
}

impl<'a> JsonWalker<'a> {
    /// Reads a value and the whitespace around it.
    fn value(&mut self, depth: u32) -> Result<Field, WalkError> {
        let from = self.cursor.at();
        self.budget.spend(depth, from)?;
        self.skip_whitespace();
        let (ty, content) = match self.cursor.rest().first() {
            Some(b'{') => {
                let members = self.sequence(b'}', |walker, _| walker.member(depth + 1))?;
                ("object", Content::Object(members))
            }
            Some(b'[') => {
                let elements =
                    self.sequence(b']', |walker, idx| match walker.value(depth + 1) {
                        Ok(element) => Ok(element.at_index(idx)),
                        Err(error) => Err(error.in_element(idx)),
                    })?;
                ("value", Content::Array(elements))
            }
            Some(b'"') => ("string", Content::Text(self.string()?)),
            _ => self.literal()?,
        };
        self.skip_whitespace();
        Ok(Field::new(ty, from..self.cursor.at(), content))
    }

    /// Reads from an opening bracket to `close`.
    fn sequence(
        &mut self,
        close: u8,
        item: impl Fn(&mut Self, usize) -> Result<Field, WalkError>,
    ) -> Result<Vec<Field>, WalkError> {
        let _ = self.cursor.u8();
        self.skip_whitespace();
        let mut fields = Vec::new();
        let mut has_more = self.cursor.rest().first() != Some(&close);
        while has_more {
            let from = self.cursor.at();
            let field = item(self, fields.len())?;
            has_more = self.eat(b',');
            self.skip_whitespace();
            let range = from..self.cursor.at();
            fields.push(Field { range, ..field });
        }
        match self.eat(close) {
            true => Ok(fields),
            false => Err(self.expected(&format!("',' or '{}'", char::from(close)))),
        }
    }

    fn member(&mut self, depth: u32) -> Result<Field, WalkError> {
        let name = self.string()?;
        self.skip_whitespace();
        if !self.eat(b':') {
            return Err(self.expected("':'"));
        }
        match self.value(depth) {
            Ok(field) => Ok(field.named(name)),
            Err(error) => Err(error.in_field(&name)),
        }
    }

    fn string(&mut self) -> Result<String, WalkError> {
        let (from, quoted) = (self.cursor.at(), self.cursor.rest());
        if !self.eat(b'"') {
            return Err(self.expected("a string"));
        }
        let is_plain = |byte| !matches!(byte, b'"' | b'\\' | ..0x20);
        let text = self.take_while(is_plain);
        if self.eat(b'"') {
            return utf8(text, self.cursor.at() - 1).map(str::to_owned);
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
        _ if text.contains(['.', 'e', 'E']) => Content::Float(text.parse().ok()?),
        _ => Content::Decimal(text.to_owned()),
    })
}
