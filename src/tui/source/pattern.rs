//! Search patterns and their matches within a message.

use super::{exchanges::Side, field_match::matches_field};
use crate::analysis::model::scalar_text;
use crate::message::tree::{NodeId, Tree};
use crate::protocol::explain;
use crate::protocol::value_format::Literal;
use crate::protocol::wire::{BufferId, Span};

/// A search pattern.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Pattern {
    /// Literal text. The match ignores ASCII case unless the text has an upper-case letter.
    /// Hex pairs with spaces between them, such as `75 30`, also match those bytes.
    Text(String),
    /// A byte sequence, in which `None` matches any byte.
    Bytes(Vec<Option<u8>>),
    /// A part of the name of a field, or a part of its path that ends in that name, in lower case.
    Path(String),
}

/// A search match in a capture.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Hit {
    /// Zero-based exchange index.
    pub idx: usize,
    pub side: Side,
    pub span: Span,
    /// The one-based number of this match in its message, and the total for that message.
    pub nth: (usize, usize),
}

impl Hit {
    /// The span of text that only the row of the list has: the size prefix.
    pub(in crate::tui) const ROW: Span =
        Span { buffer: BufferId::FRAME, at: 0, len: size_of::<i32>() };
}

/// A partial result of counting a pattern in consecutive exchanges.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct MatchCount {
    /// Number of matches, counting at most 10,000 per message.
    pub n_places: usize,
    /// Whether any message reached that limit.
    pub is_cut: bool,
    /// Zero-based indexes of the exchanges that match.
    pub exchanges: Vec<u32>,
    /// Index of the first exchange that has not been examined.
    pub examined: usize,
    /// Whether every indexed exchange has been examined.
    pub done: bool,
}

/// Limit on matches per message, since a one-byte pattern can match almost everywhere.
pub(crate) const MAX_MATCHES: usize = 10_000;

impl Pattern {
    /// Parses a search: `0x` or `x:` introduces hex bytes (`??` is a wildcard), `.` introduces a
    /// field path, and anything else is text.
    ///
    /// # Errors
    /// The pattern is empty or has invalid hex digits.
    pub fn parse(text: &str) -> Result<Pattern, String> {
        if let Some(digits) = text.strip_prefix("0x").or_else(|| text.strip_prefix("x:")) {
            return bytes(digits);
        }
        if let Some(path) = text.strip_prefix('.') {
            return if path.is_empty() {
                Err("expected a field name after the dot".to_owned())
            } else {
                Ok(Pattern::Path(path.to_lowercase()))
            };
        }
        if text.is_empty() {
            Err("expected a search pattern".to_owned())
        } else {
            Ok(Pattern::Text(text.to_owned()))
        }
    }

    /// Whether the text or byte sequence occurs in `bytes`.
    pub(crate) fn is_in(&self, bytes: &[u8]) -> bool {
        self.is_literally_in(bytes) || self.as_hex().is_some_and(|it| it.is_literally_in(bytes))
    }

    /// The byte pattern for text that is written like a row of the hex grid.
    fn as_hex(&self) -> Option<Pattern> {
        let Pattern::Text(text) = self else {
            return None;
        };
        let is_pairs = text.trim().len() > 2 && text.split_whitespace().all(|it| it.len() == 2);
        is_pairs.then(|| bytes(text).ok())?
    }

    fn is_literally_in(&self, bytes: &[u8]) -> bool {
        let (len, is_match) = self.window_test();
        bytes.windows(len.max(1)).any(is_match)
    }

    /// What a key or value must have for its bytes or its decoded form to match.
    pub(crate) fn literal(&self) -> Option<Literal> {
        match self {
            Pattern::Text(_) if self.as_hex().is_some() => None,
            Pattern::Text(text) => Literal::of_shown(text, ignores_case(text)),
            Pattern::Bytes(_) | Pattern::Path(_) => None,
        }
    }

    /// The length of a match, and a test of that many bytes.
    fn window_test(&self) -> (usize, impl Fn(&[u8]) -> bool) {
        let (len, ignore_case) = match self {
            Pattern::Text(text) => (text.len(), ignores_case(text)),
            Pattern::Bytes(wanted) => (wanted.len(), false),
            Pattern::Path(_) => (0, false),
        };
        let is_match = move |bytes: &[u8]| match self {
            Pattern::Text(text) if ignore_case => bytes.eq_ignore_ascii_case(text.as_bytes()),
            Pattern::Text(text) => bytes == text.as_bytes(),
            Pattern::Bytes(wanted) => {
                let mut pairs = bytes.iter().zip(wanted);
                pairs.all(|(byte, wanted)| wanted.is_none_or(|wanted| wanted == *byte))
            }
            Pattern::Path(_) => false,
        };
        (len, is_match)
    }

    /// All matches in a message, in document order.
    pub fn find_all(&self, tree: &Tree) -> Vec<Span> {
        let mut matches = Vec::new();
        match self {
            Pattern::Path(_) => matches.extend(self.fields(tree).iter().map(|&id| tree.span(id))),
            Pattern::Text(_) | Pattern::Bytes(_) => {
                let (len, is_match) = self.window_test();
                scan_buffers(tree, len, &mut matches, is_match);
            }
        }
        if let Pattern::Text(text) = self {
            matches.extend(self.as_hex().iter().flat_map(|hex| hex.find_all(tree)));
            let has_digit = text.contains(|c: char| c.is_ascii_digit());
            let shown = tree.nodes().filter(|&id| self.is_in_shown_value(tree, id, has_digit));
            matches.extend(shown.take(MAX_MATCHES).map(|id| tree.span(id)));
            matches.sort_by_key(|span| (span.buffer, span.at));
            matches.dedup_by_key(|span| (span.buffer, span.at));
            drop_compressed_copies(tree, &mut matches);
            matches.truncate(MAX_MATCHES);
        }
        matches
    }

    /// Whether the pattern is in text that the tree derives from the bytes of node `id`: the name of
    /// an error code or a topic id, say, or with `has_digit` a number.
    fn is_in_shown_value(&self, tree: &Tree, id: NodeId, has_digit: bool) -> bool {
        let Some((node, value)) = tree.node(id).zip(tree.value(id)) else {
            return false;
        };
        let is_in = |text: &str| self.is_literally_in(text.as_bytes());
        let is_match = explain::meaning(node, &value, tree.cluster()).is_some_and(|it| is_in(&it))
            || has_digit && scalar_text(value).is_some_and(|it| is_in(&it));
        is_match && !tree.is_hidden(id) && !tree.is_syntax(id) && !tree.is_missing(id)
    }

    /// The nodes that a field pattern matches, in the order of [`Pattern::find_all`].
    pub(crate) fn fields(&self, tree: &Tree) -> Vec<NodeId> {
        let Pattern::Path(part) = self else {
            return Vec::new();
        };
        tree.nodes().filter(|&id| matches_field(tree, id, part)).take(MAX_MATCHES).collect()
    }

    pub(crate) fn is_field(&self) -> bool {
        matches!(self, Pattern::Path(_))
    }

    /// The field pattern for text that could be a name, such as `RecordBatch[0]`.
    pub(crate) fn as_field(&self) -> Option<Pattern> {
        let Pattern::Text(text) = self else {
            return None;
        };
        let has_index = text.contains('[');
        let is_in_name =
            |c: char| c.is_alphabetic() || "_.[]".contains(c) || has_index && c.is_ascii_digit();
        text.chars().all(is_in_name).then(|| Pattern::Path(text.to_lowercase()))
    }

    /// Like [`Pattern::find_all`], in a tree whose keys and values have not been decoded.
    pub(crate) fn find_in(&self, tree: Tree) -> Vec<Span> {
        match self {
            Pattern::Path(_) => self.find_all(&tree.with_payloads()),
            Pattern::Text(_) | Pattern::Bytes(_) => self.find_all(&tree),
        }
    }
}

/// Removes the matches in compressed bytes whose decompressed form matches too. Codecs copy literal
/// text, so those would only repeat the decoded fields. `matches` is sorted.
fn drop_compressed_copies(tree: &Tree, matches: &mut Vec<Span>) {
    let buffers = matches.chunk_by(|a, b| a.buffer == b.buffer).filter_map(<[Span]>::first);
    let sources = buffers.filter_map(|span| tree.buffers().get(usize::from(span.buffer.0))?.source);
    let sources: Vec<Span> = sources.collect();
    matches.retain(|&span| !sources.iter().any(|source| source.covers(span)));
}

fn ignores_case(text: &str) -> bool {
    !text.chars().any(char::is_uppercase)
}

/// Tests every window of `len` bytes in every buffer, skipping hidden secrets.
fn scan_buffers(
    tree: &Tree,
    len: usize,
    matches: &mut Vec<Span>,
    is_match: impl Fn(&[u8]) -> bool,
) {
    for (number, buffer) in (0..).zip(tree.buffers()) {
        let id = BufferId(number);
        for (at, bytes) in buffer.bytes.windows(len.max(1)).enumerate() {
            if is_match(bytes) && !(at..at + len).any(|at| tree.hides(id, at)) {
                matches.push(Span::new(id, at, at + len));
                if matches.len() == MAX_MATCHES {
                    return;
                }
            }
        }
    }
}

fn bytes(digits: &str) -> Result<Pattern, String> {
    let digits: Vec<char> = digits.chars().filter(|c| !c.is_whitespace()).collect();
    if digits.is_empty() || !digits.len().is_multiple_of(2) {
        return Err(format!(
            "expected two hex digits or ?? per byte, found {} digits",
            digits.len()
        ));
    }
    digits
        .chunks(2)
        .map(|pair| {
            let pair: String = pair.iter().collect();
            match pair.as_str() {
                "??" => Ok(None),
                _ => u8::from_str_radix(&pair, 16)
                    .map(Some)
                    .map_err(|_| format!("expected two hex digits or ??, found {pair}")),
            }
        })
        .collect::<Result<_, _>>()
        .map(Pattern::Bytes)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parses_bytes_paths_and_text() {
        assert_eq!(
            Pattern::parse("0x00 14 ??"),
            Ok(Pattern::Bytes(vec![Some(0), Some(0x14), None]))
        );
        assert_eq!(Pattern::parse(".ErrorCode"), Ok(Pattern::Path("errorcode".to_owned())));
        assert_eq!(Pattern::parse("orders"), Ok(Pattern::Text("orders".to_owned())));
        for invalid in ["", ".", "0x", "0x1", "0xzz"] {
            assert!(Pattern::parse(invalid).is_err(), "{invalid}");
        }
    }
}
