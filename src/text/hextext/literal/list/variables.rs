//! Variables, calls and spreads among the elements of a list. Their bytes are unknown.

use super::{List, classify::is_byte_literal};
use crate::text::hextext::lex::{
    bytes::{byte, slice},
    number,
};

/// A longer text is no element.
const MAX_LEN: usize = 120;

/// The marks of a spread in JavaScript, C#, and Kotlin, Python or Ruby.
const SPREADS: [&[u8]; 3] = [b"...", b"..", b"*"];

/// The end of the expression at `at`, if it stands for bytes of `list`. The last arguments of a call do
/// not, unless it makes bytes or they are spread.
pub(super) fn end(code: &[u8], list: &List, element_end: usize, at: usize) -> Option<usize> {
    let open = list.open?;
    let is_literal = || is_byte_literal(list, code);
    let rest = slice(code, at..code.len().min(at + MAX_LEN));
    let is_element = if list.elements == 0 {
        is_literal() || rest.starts_with(b"...")
    } else {
        slice(code, element_end..at).contains(&b',')
    };
    if !is_element {
        return None;
    }
    let name = SPREADS.iter().find_map(|mark| rest.strip_prefix(*mark));
    if !matches!(name.unwrap_or(rest), [b'a'..=b'z' | b'A'..=b'Z' | b'_', ..] | [b'$', b'g'..=b'z', ..])
    {
        return None;
    }
    let end = at + expression_len(rest)?;
    let is_in_array = byte(code, open) != b'(' && list.explicit > 0;
    let is_among_bytes =
        name.is_some() || is_in_array || is_literal() || precedes_number(code, end);
    // `bytes(name)` holds no list.
    (is_among_bytes && (list.elements > 0 || byte(code, end) == b',')).then_some(end)
}

/// The length up to the next comma or closing bracket outside any inner ones. Returns `None` for a
/// named argument, and for prose.
fn expression_len(text: &[u8]) -> Option<usize> {
    let mut depth = 0;
    let len = text.iter().position(|it| {
        match it {
            b'(' | b'[' | b'{' => depth += 1,
            b')' | b']' | b'}' if depth > 0 => depth -= 1,
            b')' | b']' | b'}' | b',' => return depth == 0,
            _ => {}
        }
        false
    })?;
    let expression = text.get(..len)?;
    let words =
        Vec::from_iter(expression.split(u8::is_ascii_whitespace).filter(|word| !word.is_empty()));
    let is_word = |word: &&[u8]| word.iter().all(u8::is_ascii_alphanumeric) && *word != b"as";
    let is_prose = words.array_windows().any(|[one, next]| is_word(one) && is_word(next));
    let is_named =
        expression.contains(&b'=') || expression.iter().filter(|&&it| it == b':').count() == 1;
    (!is_prose && !is_named).then_some(len)
}

/// Whether the comma at `at` is followed by a number.
fn precedes_number(code: &[u8], at: usize) -> bool {
    let rest = slice(code, at + 1..code.len());
    let next = code.len() - rest.trim_ascii_start().len();
    byte(code, at) == b',' && number::read(code, next).is_some()
}
