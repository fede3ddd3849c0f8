//! A text that is searched for in the bytes of a key or value, so that those without it need not be
//! decoded.
//!
//! Invariant: if a string or member name of the decoded fields contains the text, then either the
//! bytes may store it or the schema may supply it.

use foldhash::HashMap;
use memchr::{memchr, memmem::Finder};
use parking_lot::RwLock;
use regex::bytes::{Regex, RegexBuilder};

/// What a number, a boolean or null can become without a schema's help.
const WORDS: [&str; 5] = ["nan", "-inf", "true", "false", "null"];

#[derive(Debug)]
pub(crate) struct Literal {
    text: String,
    searcher: Regex,
    unicode_escape: Finder<'static>,
    /// Whether JSON has a two-character escape for one of its characters.
    has_short_escape: bool,
    /// Whether it may be in a Protobuf field that the schema does not declare.
    pub(super) may_be_undeclared: bool,
    /// Whether the schema at each address may supply it.
    is_supplied: RwLock<HashMap<usize, bool>>,
}

impl Literal {
    /// A text in a string or a member name; `None` if any bytes could decode to it. `is_named` says
    /// that it is in a member whose name is not a number.
    pub(crate) fn new(text: &str, is_named: bool) -> Option<Literal> {
        Literal::build(text, is_named, false)
    }

    /// A part of `text` that the fields must have if their escaped JSON shows `text`.
    pub(crate) fn of_shown(text: &str, ignores_case: bool) -> Option<Literal> {
        let is_syntax = |c| "{}[]:,\"\\ ".contains(c);
        // A match may start inside an escape sequence.
        let is_escape = |c: char| c.is_ascii_hexdigit() || "nrtux".contains(c);
        let parts = text.split(is_syntax);
        let parts = parts.map(|part| part.trim_start_matches(is_escape));
        let longest = parts.max_by_key(|part| part.len())?;
        Literal::build(longest, false, ignores_case).filter(|it| !it.is_like_number())
    }

    fn build(text: &str, is_named: bool, ignores_case: bool) -> Option<Literal> {
        let lower = text.to_ascii_lowercase();
        if text.contains(char::REPLACEMENT_CHARACTER) || WORDS.iter().any(|it| it.contains(&lower))
        {
            return None;
        }
        let mut searcher = RegexBuilder::new(&regex::escape(text));
        Some(Literal {
            text: text.to_owned(),
            searcher: searcher.case_insensitive(ignores_case).build().ok()?,
            unicode_escape: Finder::new(br"\u"),
            has_short_escape: text.contains(|c| matches!(c, '"' | '\\' | '/' | ..' ')),
            may_be_undeclared: !is_named,
            is_supplied: RwLock::default(),
        })
    }

    pub(crate) fn is_in(&self, bytes: &[u8]) -> bool {
        bytes.len() >= self.text.len() && self.searcher.is_match(bytes)
    }

    /// Whether `bytes` have the text, or a JSON escape that may be part of it.
    pub(super) fn may_be_stored_in(&self, bytes: &[u8]) -> bool {
        let has_escape = || {
            if self.has_short_escape {
                memchr(b'\\', bytes).is_some()
            } else {
                self.unicode_escape.find(bytes).is_some()
            }
        };
        self.is_in(bytes) || has_escape()
    }

    /// What `examine` says about `schema`, which is asked only once.
    pub(super) fn is_supplied_by<S>(
        &self,
        schema: &'static S,
        examine: fn(&S, &Literal) -> bool,
    ) -> bool {
        let address = std::ptr::from_ref(schema).addr();
        let known = self.is_supplied.read().get(&address).copied();
        known.unwrap_or_else(|| {
            let mut known = self.is_supplied.write();
            *known.entry(address).or_insert_with(|| examine(schema, self))
        })
    }

    /// Whether it can be part of an integer, or of bytes in hex.
    pub(super) fn is_like_hex(&self) -> bool {
        let digits = self.text.trim_prefix('-');
        digits.bytes().all(|byte| byte.is_ascii_hexdigit())
    }

    /// Whether it can be part of that, or of a decimal or a UUID.
    pub(super) fn is_like_number(&self) -> bool {
        self.text.bytes().all(|byte| byte.is_ascii_hexdigit() || b"+-.".contains(&byte))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_part_of_shown_json_requires_only_what_its_string_has() {
        let stored = "Order-17\nnext\ttab\u{1b}done \"quoted\" é";
        let shown = serde_json::json!([stored, 12.5e30, -7, null, true]).to_string();
        let bounds = Vec::from_iter((0..=shown.len()).filter(|&at| shown.is_char_boundary(at)));
        let mut n_literals = 0;
        for (idx, &start) in bounds.iter().enumerate() {
            for &end in bounds.iter().skip(idx).take(9) {
                let part = shown.get(start..end).unwrap().to_lowercase();
                if let Some(literal) = Literal::of_shown(&part, true) {
                    assert!(literal.is_in(stored.as_bytes()), "{part}");
                    n_literals += 1;
                }
            }
        }
        assert!(n_literals > 50);
        assert!(!Literal::of_shown("order-18", true).unwrap().is_in(stored.as_bytes()));
    }
}
