//! Text whose writer has said which parts are names, so that a table can shorten them without
//! searching for them.

use std::ops::{Add, Range};

use crate::protocol::event::INFERRED_MARK;

/// Words and names. It is not escaped.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Text {
    whole: String,
    /// The parts of `whole` that are not words, in ascending order.
    parts: Vec<(Range<usize>, Piece)>,
}

/// What a part of a [`Text`] is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Piece {
    Words,
    Name,
    /// The name of a topic of which the message has only the id.
    InferredName,
    /// The words that say so. A table has a short mark on the name instead.
    InferredMark,
}

impl Text {
    pub(crate) fn name(name: &str) -> Text {
        Text::of(Piece::Name, name)
    }

    /// An inferred name, with a `suffix` such as `-3` before its mark.
    pub(crate) fn inferred_name(name: &str, suffix: &str) -> Text {
        Text::of(Piece::InferredName, name) + suffix + Text::of(Piece::InferredMark, INFERRED_MARK)
    }

    fn of(piece: Piece, text: &str) -> Text {
        let part = (!text.is_empty()).then_some((0..text.len(), piece));
        Text { whole: text.to_owned(), parts: Vec::from_iter(part) }
    }

    pub(crate) fn as_str(&self) -> &str {
        &self.whole
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.whole.is_empty()
    }

    /// All parts in order. None is empty.
    pub(crate) fn pieces(&self) -> impl Iterator<Item = (Piece, &str)> {
        let end = (self.whole.len()..self.whole.len(), Piece::Words);
        let mut words_at = 0;
        let ranges = self.parts.iter().cloned().chain([end]).flat_map(move |(range, piece)| {
            let words = std::mem::replace(&mut words_at, range.end)..range.start;
            [(words, Piece::Words), (range, piece)]
        });
        let pieces = ranges.filter_map(|(range, piece)| Some((piece, self.whole.get(range)?)));
        pieces.filter(|(_, text)| !text.is_empty())
    }

    pub(crate) fn names(&self) -> impl Iterator<Item = &str> {
        self.pieces().filter(|(piece, _)| piece.is_name()).map(|(_, name)| name)
    }

    /// The same pieces, each with the text that `rewrite` returns for it.
    pub(crate) fn map(&self, rewrite: impl Fn(Piece, &str) -> String) -> Text {
        self.pieces().fold(Text::default(), |text, (piece, part)| match piece {
            Piece::Words => text + &*rewrite(piece, part),
            _ => text + Text::of(piece, &rewrite(piece, part)),
        })
    }
}

impl Piece {
    pub(crate) fn is_name(self) -> bool {
        matches!(self, Piece::Name | Piece::InferredName)
    }
}

impl From<String> for Text {
    fn from(words: String) -> Text {
        Text { whole: words, parts: Vec::new() }
    }
}

impl From<&str> for Text {
    fn from(words: &str) -> Text {
        words.to_owned().into()
    }
}

impl From<Text> for String {
    fn from(text: Text) -> String {
        text.whole
    }
}

impl Add<&str> for Text {
    type Output = Text;

    fn add(mut self, words: &str) -> Text {
        self.whole.push_str(words);
        self
    }
}

impl Add for Text {
    type Output = Text;

    fn add(mut self, other: Text) -> Text {
        let at = self.whole.len();
        let moved = |(range, piece): (Range<usize>, _)| (at + range.start..at + range.end, piece);
        self.parts.extend(other.parts.into_iter().map(moved));
        self + other.whole.as_str()
    }
}
