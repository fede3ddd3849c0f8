//! Keeps a line within the length of the field: names are shortened before any fact is left out.

use crate::protocol::event::Text;

/// The most characters of the field.
const MAX_CHARS: usize = 200;

/// A name is not shortened to fewer characters.
const MIN_NAME_CHARS: usize = 33;

/// The first of `lines` that fits once its names are short, or else the start of the last.
pub(super) fn bounded(lines: impl Iterator<Item = Text>) -> String {
    let mut shortest = String::new();
    for line in lines {
        if line.as_str().len() <= MAX_CHARS {
            return line.into();
        }
        let lens = Vec::from_iter(line.names().map(n_chars));
        let of_words = n_chars(line.as_str()) - lens.iter().sum::<usize>();
        let fits = |max: &usize| {
            of_words + lens.iter().map(|len| len.min(max)).sum::<usize>() <= MAX_CHARS
        };
        let max = (MIN_NAME_CHARS..=MAX_CHARS).rfind(fits);
        let name_chars = max.unwrap_or(MIN_NAME_CHARS);
        let short = line.map(|piece, text| {
            if piece.is_name() { without_middle(text, name_chars) } else { text.to_owned() }
        });
        shortest = short.into();
        if max.is_some() {
            return shortest;
        }
    }
    cut(&shortest)
}

fn n_chars(text: &str) -> usize {
    text.chars().count()
}

/// `name` in at most `max` characters. It loses its middle, because names differ at either end.
fn without_middle(name: &str, max: usize) -> String {
    let len = n_chars(name);
    if len <= max {
        return name.to_owned();
    }
    let end = name.chars().skip(len - max / 2);
    name.chars().take((max - 1) / 2).chain(['…']).chain(end).collect()
}

/// The start of `line`, without a number that would be cut.
fn cut(line: &str) -> String {
    let end = line.char_indices().nth(MAX_CHARS - 1).map_or(line.len(), |(at, _)| at);
    let (kept, dropped) = line.split_at(end);
    let is_digit = |c: char| c.is_ascii_digit();
    let kept = if dropped.starts_with(is_digit) { kept.trim_end_matches(is_digit) } else { kept };
    format!("{kept}…")
}
