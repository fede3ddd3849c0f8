//! Measures, pads and truncates text by its display width in terminal columns.

use unicode_width::{UnicodeWidthChar, UnicodeWidthStr};

/// Truncates `text` to `width` columns, ending in `…` if anything was removed.
pub fn cut_to_width(text: &str, width: usize) -> String {
    if text.width() <= width {
        return text.to_owned();
    }
    let mut short = String::new();
    let mut left = width.saturating_sub(1);
    for c in text.chars() {
        let Some(rest) = left.checked_sub(c.width().unwrap_or(0)) else {
            break;
        };
        left = rest;
        short.push(c);
    }
    short.push('…');
    short
}

/// The display width of UTF-8 text.
#[inline]
pub fn width_of(text: &[u8]) -> usize {
    match text.is_ascii() {
        true => text.len(),
        false => std::str::from_utf8(text).map_or(text.len(), UnicodeWidthStr::width),
    }
}

/// Appends `n` spaces.
#[inline(always)]
pub fn push_spaces(out: &mut Vec<u8>, n: usize) {
    const SPACES: [u8; 16] = [b' '; 16];
    let end = out.len() + n;
    if n <= SPACES.len() {
        // A fixed-size copy is one instruction, whereas `resize` calls `memset`.
        out.extend_from_slice(&SPACES);
        out.truncate(end);
    } else {
        out.resize(end, b' ');
    }
}

/// Inserts `n_spaces` spaces before `out[from..]`.
pub fn indent(out: &mut Vec<u8>, from: usize, n_spaces: usize) {
    push_spaces(out, n_spaces);
    if let Some(cell) = out.get_mut(from..) {
        cell.rotate_right(n_spaces);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn does_not_split_wide_characters() {
        assert_eq!(cut_to_width("orders", 6), "orders");
        assert_eq!(cut_to_width("orders", 4), "ord…");
        assert_eq!(cut_to_width("日本語", 4), "日…");
    }
}
