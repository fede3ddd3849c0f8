//! Blanks out a length that is printed on the line above its bytes, as by `print(len(b))`.

use std::{borrow::Cow, ops::Range};

use crate::text::hextext::lex::bytes::{line_end, slice};

/// Digits in the shortest request. A shorter line may be one field of a message.
const MIN_DIGITS: usize = 2 * (4 + 8);

/// Blanks out each decimal number on a line of its own that counts the bytes in the hex lines below it,
/// unless it continues other hex.
pub(super) fn blank(code: &mut Cow<'_, [u8]>) {
    let (mut lengths, mut at, mut follows_hex) = (Vec::new(), 0, false);
    while at < code.len() {
        let line = at..line_end(code, at);
        let counted = if follows_hex { None } else { counted_end(code, &line) };
        follows_hex = counted.is_none() && n_digits(slice(code, line.clone())).is_some();
        at = counted.unwrap_or(line.end) + 1;
        lengths.extend(counted.map(|_| line));
    }
    for line in lengths {
        code.to_mut().get_mut(line).unwrap_or_default().fill(b' ');
    }
}

/// The end of the lines whose bytes `line` counts.
fn counted_end(code: &[u8], line: &Range<usize>) -> Option<usize> {
    let stated = length(slice(code, line.clone()))?;
    let below = |end: usize| slice(code, end + 1..line_end(code, end + 1));
    let first = below(line.end);
    if !first.trim_ascii_start().starts_with(b"00") || n_digits(first)? < MIN_DIGITS {
        return None;
    }
    let (mut end, mut n_counted) = (line.end, 0);
    while n_counted / 2 < stated {
        n_counted += n_digits(below(end))?;
        end = line_end(code, end + 1);
    }
    let is_last = n_digits(below(end)).is_none() || length(below(end)).is_some();
    (n_counted == 2 * stated && is_last).then_some(end)
}

fn length(line: &[u8]) -> Option<usize> {
    let digits = str::from_utf8(line.trim_ascii()).ok()?;
    if digits.starts_with(['0', '+']) { None } else { digits.parse().ok() }
}

/// The digits of a line that has only hex.
fn n_digits(line: &[u8]) -> Option<usize> {
    let is_hex = line.iter().all(|byte| byte.is_ascii_hexdigit() || byte.is_ascii_whitespace());
    let count = || line.iter().filter(|byte| byte.is_ascii_hexdigit()).count();
    is_hex.then(count).filter(|&count| count > 0)
}
