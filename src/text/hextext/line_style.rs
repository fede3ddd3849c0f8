//! How a line of bytes is written, so that a line with one short field can be compared with its
//! neighbours.

use super::outcome::LineColumn;

/// The text around the bytes of a line, reduced to what the lines of one listing share.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct LineStyle {
    before: Margin,
    after: Margin,
    /// The length of its first group of digits.
    width: usize,
    /// Whether the line has one byte and nothing else, as a printed count also does.
    is_lone_byte: bool,
}

/// The text on one side of the bytes, by its character that is closest to them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Margin {
    Empty,
    Word,
    /// A delimiter or a comment marker, such as `:` or `#`.
    Mark(char),
}

impl LineStyle {
    /// The style of `line`, whose bytes start at the sorted `places`.
    pub(super) fn of(line: &str, places: &[LineColumn]) -> Option<LineStyle> {
        let chars = Vec::from_iter(line.chars());
        let before = chars.get(..(places.first()?.column as usize).saturating_sub(1))?;
        let after = chars.get(places.last()?.column as usize..)?;
        let width = chars.iter().skip(before.len()).take_while(|c| c.is_alphanumeric()).count();
        let before = Margin::of(before.iter().rev());
        let after = Margin::of(after.iter().skip_while(|c| c.is_alphanumeric()));
        let is_lone_byte = places.len() == 1 && [before, after] == [Margin::Empty; 2];
        Some(LineStyle { before, after, width, is_lone_byte })
    }
}

impl Margin {
    fn of<'a>(mut outwards: impl Iterator<Item = &'a char>) -> Margin {
        match outwards.find(|c| !c.is_whitespace()) {
            None => Margin::Empty,
            Some(c) if c.is_alphanumeric() => Margin::Word,
            Some(&c) => Margin::Mark(c),
        }
    }
}
