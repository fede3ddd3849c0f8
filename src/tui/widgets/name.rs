//! Shortens client ids and topic names by whole words.

use std::borrow::Cow;

use unicode_width::UnicodeWidthStr;

use crate::output::render::cut_to_width;

const SEPARATORS: [char; 7] = ['-', '.', '_', ':', '/', ',', ' '];

/// A shorter ending, such as the `1` of `consumer-1`, says nothing without the word before it.
const MIN_ENDING: usize = 4;

/// From this length, a word of hex digits is taken for a generated id.
const MIN_ID: usize = 8;

/// Fits `name` into `width` cells by leaving out words. Related names differ at the end, so that
/// is kept first, then the first word: `connect-cluster-configs` becomes `connect…configs`, then
/// `…configs`. A list, or a name that ends in a generated id, keeps its start instead.
pub(crate) fn cut_name(name: &str, width: usize) -> Cow<'_, str> {
    if name.width() <= width {
        return name.into();
    }
    let cuts = name
        .match_indices(SEPARATORS)
        .filter_map(|(at, separator)| Some((name.get(..at)?, name.get(at + separator.len()..)?)));
    let mut starts = cuts.clone().map(|(start, _)| start);
    let mut endings = cuts.map(|(_, end)| end).filter(|end| end.len() >= MIN_ENDING);
    let fits = |start: &str, end: &str| start.width() + end.width() < width;
    let is_id = |word: &str| word.len() >= MIN_ID && word.bytes().all(|it| it.is_ascii_hexdigit());
    if let Some(last) = endings.clone().next_back()
        && fits("", last)
        && !is_id(last)
        && !name.contains([',', ' '])
    {
        let first = starts.next().filter(|first| fits(first, last)).unwrap_or_default();
        let end = endings.find(|end| fits(first, end)).unwrap_or(last);
        return format!("{first}…{end}").into();
    }
    match starts.rfind(|start| fits(start, "")) {
        Some(start) if start.width() >= width / 2 => format!("{start}…").into(),
        _ => cut_to_width(name, width).into(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_lose_whole_words() {
        for (name, width, expected) in [
            ("connect-cluster-configs", 23, "connect-cluster-configs"),
            ("connect-cluster-configs", 16, "connect…configs"),
            ("connect-cluster-configs", 8, "…configs"),
            ("consumer-billing-1", 12, "…billing-1"),
            ("billing-5ac4461aad5e", 14, "billing…"),
            ("orders,payments", 12, "orders…"),
            ("a-verylongwordindeed", 8, "a-veryl…"),
            ("日本語-日本語", 8, "…日本語"),
        ] {
            assert_eq!(cut_name(name, width), expected);
        }
    }
}
