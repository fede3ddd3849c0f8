//! Variable interpolation in strings: `"$header\x00"`.
//!
//! Shells, Perl and PHP expand `$name` in double quotes, and JavaScript expands `${name}` in
//! backticks. Other languages treat it as text. The code before the string identifies the language;
//! if it does not, the name is read literally with a warning.

use std::ops::Range;

use crate::text::hextext::lex::{
    bytes::{byte, line_start, slice, word_end},
    scan::Scan,
};

/// Maximum number of characters examined before a string.
const MAX_CONTEXT_LEN: usize = 200;

/// Without other evidence, shorter names are ignored, since ordinary text contains `$` too.
const MIN_NAME_LEN: usize = 2;

/// Maximum length of a name quoted in a warning, and of a subscript.
const MAX_NAME_LEN: usize = 40;

/// Maximum length of a command substitution.
const MAX_COMMAND_LEN: usize = 200;

/// What a variable reference expands to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Expansion {
    /// The previous value of the variable being assigned: `req="$req\x00"` appends.
    SelfReference,
    /// Bytes that are not in the paste.
    Unknown,
    /// Its literal text, assuming that the language does not interpolate.
    Literal,
}

/// A variable reference in a string.
pub(super) struct Variable {
    pub(super) range: Range<usize>,
    pub(super) value: Expansion,
}

/// Returns the variable references in a string body, in order.
pub(super) fn find(scan: &Scan<'_>, body: &Range<usize>) -> Vec<Variable> {
    let code = &scan.code;
    let Some(quote) = body.start.checked_sub(1) else {
        return Vec::new();
    };
    let line = line_start(code, quote, MAX_CONTEXT_LEN);
    let before = slice(code, line..quote);
    let is_prefixed =
        before.last().is_some_and(|b| b.is_ascii_alphanumeric() || matches!(b, b'$' | b'@' | b'_'));
    let in_backticks = match byte(code, quote) {
        b'"' if !is_prefixed => false,
        b'`' => true,
        _ => return Vec::new(),
    };
    let interpolates = interpolates(before);
    let mut found = Vec::new();
    let mut at = body.start;
    while let Some(len) = memchr::memchr2(b'$', b'\\', slice(code, at..body.end)) {
        let start = at + len;
        if byte(code, start) == b'\\' {
            at = body.end.min(start + 2);
            continue;
        }
        at = start + 1;
        let Some((end, name)) = name(code, start, body.end) else {
            continue;
        };
        let in_braces = byte(code, start + 1) == b'{';
        let is_own = start == body.start && !name.is_empty() && is_assigned(before, name);
        let value = match interpolates {
            _ if in_backticks && !in_braces => continue,
            _ if in_backticks => Expansion::Unknown,
            _ if is_own => Expansion::SelfReference,
            true => Expansion::Unknown,
            false if name.len() < MIN_NAME_LEN => continue,
            false => Expansion::Literal,
        };
        found.push(Variable { range: start..end, value });
        at = end;
    }
    found
}

impl Variable {
    /// The warning for this reference, if any.
    pub(super) fn warning(&self, scan: &Scan<'_>) -> Option<(usize, String)> {
        let end = self.range.end.min(self.range.start + MAX_NAME_LEN);
        let name = String::from_utf8_lossy(slice(&scan.code, self.range.start..end));
        let text = match self.value {
            Expansion::SelfReference => return None,
            Expansion::Unknown => format!("`{name}` is a variable whose value is not in the paste"),
            Expansion::Literal => {
                format!("`{name}` is read literally; shells, Perl and PHP would expand it")
            }
        };
        Some((self.range.start, text))
    }
}

/// Parses the reference at a `$`, returning its end and its name (empty for a command
/// substitution).
fn name(code: &[u8], at: usize, end: usize) -> Option<(usize, &[u8])> {
    let start = at + 1;
    let closing = match byte(code, start) {
        b'{' => b'}',
        b'(' => b')',
        first if first.is_ascii_alphabetic() || first == b'_' => {
            let after = word_end(code, start).min(end);
            let name = slice(code, start..after);
            return Some((subscript(code, after, end).unwrap_or(after), name));
        }
        _ => return None,
    };
    let inner = slice(code, start + 1..end.min(start + 1 + MAX_COMMAND_LEN));
    let len = memchr::memchr2(closing, b'\\', inner)?;
    let inner = inner.get(..len)?;
    let is_name = closing == b'}' && inner.iter().all(|b| b.is_ascii_alphanumeric() || *b == b'_');
    let after = start + 1 + len;
    (byte(code, after) == closing).then_some((after + 1, if is_name { inner } else { b"" }))
}

/// Returns the end of a subscript: `[0]`, `{len}`.
fn subscript(code: &[u8], at: usize, end: usize) -> Option<usize> {
    let closing = match byte(code, at) {
        b'[' => b']',
        b'{' => b'}',
        _ => return None,
    };
    let inner = slice(code, at + 1..end.min(at + MAX_NAME_LEN));
    let is_key = |b: &&u8| b.is_ascii_alphanumeric() || b"_'$-".contains(b);
    let len = inner.iter().take_while(is_key).count();
    (len > 0 && inner.get(len) == Some(&closing)).then_some(at + 1 + len + 1)
}

/// Whether the text before a string indicates a language that interpolates: a shell command, a
/// shell assignment or a variable with a `$` sigil.
fn interpolates(before: &[u8]) -> bool {
    let has = |mark: &[u8]| memchr::memmem::find(before, mark).is_some();
    let is_name = |b: Option<&u8>| b.is_some_and(|b| b.is_ascii_alphanumeric() || *b == b'_');
    let assigned = before.strip_suffix(b"=");
    let assigned = assigned.map(|name| name.trim_suffix(b"+"));
    let has_sigil = || {
        let mut sigils = memchr::memchr_iter(b'$', before);
        sigils.any(|at| {
            let first = before.get(at + 1);
            is_name(first) && !first.is_some_and(u8::is_ascii_digit)
        })
    };
    has(b"echo ")
        || has(b"printf ")
        || assigned.is_some_and(|name| is_name(name.last()))
        || has_sigil()
}

/// Whether the string is assigned to the variable `name`.
fn is_assigned(before: &[u8], name: &[u8]) -> bool {
    let target = before.strip_suffix(b"=").and_then(|left| left.strip_suffix(name));
    target.is_some_and(|left| {
        let last = left.last();
        !last.is_some_and(|b| b.is_ascii_alphanumeric() || *b == b'_')
    })
}
