//! Text whose writer has said which parts are names, so that a table can shorten them without
//! searching for them.

use std::{
    collections::{BTreeMap, BTreeSet},
    fmt,
    ops::{Add, AddAssign, Deref},
};

use super::ranges;

/// Follows the name of a topic, or a partition, if that name was inferred for a topic id.
const INFERRED_MARK: &str = " (inferred)";

/// Words and names. It dereferences to the whole text, and sorts like it.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Text {
    whole: String,
    /// The start and end of each part of `whole` that is not words, in ascending order.
    parts: Vec<(usize, usize, Piece)>,
}

/// What a part of a [`Text`] is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum Piece {
    Words,
    Name,
    /// The name of a topic of which the message has only the id.
    InferredName,
    /// The words that say so. A table has a short mark on the name instead.
    InferredMark,
    /// A client id that several hosts use, and the end of the address that follows it. The two share
    /// the width of one name. The number is the width of the id's widest such end.
    SharedId(u8),
    Host(u8),
    /// The value of any field, perhaps in quotes. It is a name only if the capture has that name.
    Value,
    /// The content of a record, which loses its end even if that is part of a number.
    Data,
}

/// One of several wordings of a cell, of which a table shows the first that fits.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Form {
    pub(crate) text: Text,
    pub(crate) naming: Naming,
}

/// What may stand for a name that does not fit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Naming {
    /// Nothing: the next form is tried.
    Whole,
    /// Only its label in the column, so that rows can be compared.
    Label,
    /// That label, or a wider one if that of the column is hard to read.
    WiderLabel,
    /// A narrower label too, because the next form loses more.
    AnyLabel,
}

impl From<Text> for Form {
    fn from(text: Text) -> Form {
        Form { text, naming: Naming::Label }
    }
}

impl Text {
    pub(crate) fn name(name: &str) -> Text {
        Text::of(Piece::Name, name)
    }

    /// A name after its noun, as in `group billing`.
    pub(crate) fn named(noun: &str, name: &str) -> Text {
        Text::from(noun) + " " + Text::name(name)
    }

    /// A client id and what tells its host from the others, of which the longest has `widest` cells.
    pub(crate) fn at_host(id: &str, host: &str, widest: u8) -> Text {
        Text::of(Piece::SharedId(widest), id) + Text::of(Piece::Host(widest), host)
    }

    pub(crate) fn value(value: &str) -> Text {
        Text::of(Piece::Value, value)
    }

    pub(crate) fn data(content: &str) -> Text {
        Text::of(Piece::Data, content)
    }

    /// A topic with a `suffix` such as `-3`, and then a mark if its name `is_inferred`.
    pub(crate) fn topic(name: &str, suffix: &str, is_inferred: bool) -> Text {
        if is_inferred {
            let mark = Text::of(Piece::InferredMark, INFERRED_MARK);
            Text::of(Piece::InferredName, name) + suffix + mark
        } else {
            Text::name(name) + suffix
        }
    }

    /// A partition, as in `orders-3`.
    pub(crate) fn partition(topic: &str, index: impl fmt::Display) -> Text {
        Text::name(topic) + format!("-{index}")
    }

    /// Each topic once with its sorted partitions, as in `audit-1` and `orders 0-2,5`.
    pub(crate) fn by_topic<'t>(
        partitions: impl IntoIterator<Item = (&'t str, i32)>,
        is_inferred: impl Fn(&str) -> bool,
    ) -> impl Iterator<Item = Text> {
        let mut topics: BTreeMap<&str, BTreeSet<i32>> = BTreeMap::new();
        for (topic, index) in partitions {
            topics.entry(topic).or_default().insert(index);
        }
        topics.into_iter().map(move |(topic, indexes)| match indexes.len() {
            1 => Text::topic(topic, &format!("-{}", ranges(indexes)), is_inferred(topic)),
            _ => Text::topic(topic, "", is_inferred(topic)) + " " + ranges(indexes),
        })
    }

    /// The parts that are not empty, with `separator` between them.
    pub(crate) fn joined(
        separator: &str,
        parts: impl IntoIterator<Item = impl Into<Text>>,
    ) -> Text {
        let parts = parts.into_iter().map(Into::into).filter(|part: &Text| !part.is_empty());
        parts.reduce(|text, part| text + separator + part).unwrap_or_default()
    }

    /// The first `limit` of `items` and the number of the others, as in `a, b and 3 more`.
    pub(crate) fn list(limit: usize, items: impl IntoIterator<Item = impl Into<Text>>) -> Text {
        let mut items = items.into_iter();
        let listed = Text::joined(", ", items.by_ref().take(limit));
        match items.count() {
            0 => listed,
            n_more => listed + format!(" and {n_more} more"),
        }
    }

    fn of(piece: Piece, text: &str) -> Text {
        let part = (piece != Piece::Words && !text.is_empty()).then_some((0, text.len(), piece));
        Text { whole: text.to_owned(), parts: Vec::from_iter(part) }
    }

    pub(crate) fn as_str(&self) -> &str {
        &self.whole
    }

    /// All parts in order. None is empty.
    pub(crate) fn pieces(&self) -> impl Iterator<Item = (Piece, &str)> {
        let last = (self.whole.len(), self.whole.len(), Piece::Words);
        let mut words_at = 0;
        let parts = self.parts.iter().copied().chain([last]);
        let ranges = parts.flat_map(move |(start, end, piece)| {
            [(std::mem::replace(&mut words_at, end)..start, Piece::Words), (start..end, piece)]
        });
        let pieces = ranges.filter_map(|(range, piece)| Some((piece, self.whole.get(range)?)));
        pieces.filter(|(_, text)| !text.is_empty())
    }

    pub(crate) fn names(&self) -> impl Iterator<Item = &str> {
        self.pieces().filter(|(piece, _)| piece.is_name()).map(|(_, name)| name)
    }

    /// The same pieces, each with the text that `rewrite` returns for it.
    pub(crate) fn map(&self, rewrite: impl Fn(Piece, &str) -> String) -> Text {
        let pieces = self.pieces().map(|(piece, part)| Text::of(piece, &rewrite(piece, part)));
        pieces.fold(Text::default(), Add::add)
    }

    /// The same pieces, escaped by `escape`.
    pub(crate) fn escaped(&self, escape: fn(&str) -> String) -> Text {
        self.map(|_, part| escape(part))
    }

    /// Replaces each value with what `identify` makes of it.
    pub(crate) fn with_values(&self, identify: impl Fn(&str) -> Text) -> Text {
        let pieces = self.pieces().map(|(piece, part)| match piece {
            Piece::Value => identify(part),
            _ => Text::of(piece, part),
        });
        pieces.fold(Text::default(), Add::add)
    }
}

impl Piece {
    pub(crate) fn is_name(self) -> bool {
        matches!(self, Piece::Name | Piece::InferredName | Piece::SharedId(_))
    }
}

impl Deref for Text {
    type Target = str;

    fn deref(&self) -> &str {
        &self.whole
    }
}

impl fmt::Display for Text {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self)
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

impl From<&String> for Text {
    fn from(words: &String) -> Text {
        words.clone().into()
    }
}

impl From<&Text> for Text {
    fn from(text: &Text) -> Text {
        text.clone()
    }
}

impl From<Text> for String {
    fn from(text: Text) -> String {
        text.whole
    }
}

impl AddAssign<&str> for Text {
    fn add_assign(&mut self, words: &str) {
        self.whole.push_str(words);
    }
}

impl AddAssign<String> for Text {
    fn add_assign(&mut self, words: String) {
        self.whole.push_str(&words);
    }
}

impl AddAssign<&Text> for Text {
    fn add_assign(&mut self, other: &Text) {
        let at = self.whole.len();
        self.parts
            .extend(other.parts.iter().map(|&(start, end, piece)| (at + start, at + end, piece)));
        self.whole.push_str(other);
    }
}

impl AddAssign for Text {
    fn add_assign(&mut self, other: Text) {
        *self += &other;
    }
}

impl<T> Add<T> for Text
where
    Text: AddAssign<T>,
{
    type Output = Text;

    fn add(mut self, other: T) -> Text {
        self += other;
        self
    }
}

impl Add<Text> for &str {
    type Output = Text;

    fn add(self, text: Text) -> Text {
        Text::from(self) + text
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_each_topic_once() {
        let partitions = [("orders", 5), ("audit", 1), ("orders", 0), ("orders", 1), ("orders", 5)];
        let text = Text::joined("; ", Text::by_topic(partitions, |topic| topic == "audit"));
        assert_eq!(text.as_str(), "audit-1 (inferred); orders 0-1,5");
        assert_eq!(Vec::from_iter(text.names()), ["audit", "orders"]);
    }

    #[test]
    fn a_list_counts_what_it_leaves_out() {
        let list = |limit| String::from(Text::list(limit, ["a", "b", "c"]));
        assert_eq!([list(1), list(3)], ["a and 2 more", "a, b, c"]);
    }
}
