//! Search patterns and their matches within a message.

use std::{borrow::Cow, iter, ops::Range, sync::Arc};

use memchr::arch::all::packedpair::Pair;

use super::{exchanges::Side, field_match::matches_field};
use crate::analysis::model::scalar_text;
use crate::message::tree::{BatchTree, Comment, NodeId, Place, Secrecy, Tree};
use crate::protocol::event::{Descend, DynSink, Node, Problem, Sink, Value};
use crate::protocol::explain::{self, ClusterLookup};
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

/// The matches of a pattern in one message.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Matches {
    pub spans: Vec<Span>,
    pub skipped: Skipped,
}

/// What a search has passed over.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Skipped {
    #[default]
    Nothing,
    MaskedBytes,
}

impl Skipped {
    pub(crate) fn in_tree(tree: &Tree) -> Skipped {
        if tree.hidden().is_empty() { Skipped::Nothing } else { Skipped::MaskedBytes }
    }

    /// The `notice` of a search for `pattern` without a match, and what that search did not see.
    pub(crate) fn qualify(self, notice: &str, pattern: Option<&Pattern>) -> String {
        if self == Skipped::Nothing || pattern.is_some_and(Pattern::is_field) {
            return notice.to_owned();
        }
        format!("{notice}; masked bytes were skipped, s shows them")
    }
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
        self.ranges_in(bytes).next().is_some()
    }

    /// Where the text or byte sequence is in `bytes`.
    fn ranges_in<'a>(&'a self, bytes: &'a [u8]) -> impl Iterator<Item = Range<usize>> {
        let (len, is_match) = self.window_test();
        let anchor = self.anchor();
        let mut from = 0;
        let starts = iter::from_fn(move || {
            let start = from
                + match anchor {
                    Some((idx, [one, other])) => {
                        memchr::memchr2(one, other, bytes.get(from + idx..)?)?
                    }
                    None => 0,
                };
            from = start + 1;
            Some((start, bytes.get(start..start + len.max(1))?))
        });
        starts.filter(move |(_, window)| is_match(window)).map(move |(start, _)| start..start + len)
    }

    /// The index of a rare byte that every match has, and that byte in both cases.
    fn anchor(&self) -> Option<(usize, [u8; 2])> {
        match self {
            Pattern::Text(text) => {
                let idx = Pair::new(text.as_bytes()).map_or(0, |pair| pair.index1().into());
                let byte = text.as_bytes().get(idx)?;
                Some((idx, [*byte, byte.to_ascii_uppercase()]))
            }
            Pattern::Bytes(wanted) => {
                let known =
                    wanted.iter().enumerate().filter_map(|(idx, byte)| Some((idx, (*byte)?)));
                known.max_by_key(|(_, byte)| *byte).map(|(idx, byte)| (idx, [byte; 2]))
            }
            Pattern::Path(_) => None,
        }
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
        if self.is_field() {
            return self.field_addresses(tree);
        }
        let mut finder = Finder::new(self, tree);
        finder.add_matches(tree, NodeId::ROOT);
        let comments = tree.comments().iter().filter_map(|it| self.in_comment(it, tree.secrecy()));
        // One below the last byte is shown in the first row.
        let is_below = |span: &Span| span.buffer == BufferId::FRAME && span.at >= tree.frame_len();
        finder
            .matches
            .extend(comments.map(|span| if is_below(&span) { Span::default() } else { span }));
        let n_outer = finder.matches.len();
        for batch in tree.deferred_batches() {
            finder.has_candidate = false;
            tree.replay(batch, &mut DynSink(&mut finder));
            if let Some(part) =
                finder.has_candidate.then(|| tree.opaque_batch_tree(batch.node)).flatten()
            {
                finder.add_matches(&part.tree, part.node);
            }
            if finder.matches.len() - n_outer >= MAX_MATCHES {
                break;
            }
        }
        finder.finish()
    }

    /// The bytes of `comment`, if this is text that it shows.
    pub(crate) fn in_comment(&self, comment: &Comment, secrecy: Secrecy) -> Option<Span> {
        let Place { buffer, at, end } = comment.place;
        let is_match = matches!(self, Pattern::Text(_))
            && self.is_literally_in(comment.text(secrecy)?.as_bytes());
        is_match.then_some(Span::new(BufferId(buffer.try_into().ok()?), at, end))
    }

    fn field_addresses(&self, tree: &Tree) -> Vec<Span> {
        let mut found = Vec::new();
        for id in tree.nodes() {
            if self.matches_field(tree, id) {
                found.push(tree.address(tree, tree.span(id)));
            }
            if let Some(BatchTree { tree: part, node }) = tree.batch_tree(id) {
                let fields = part.descendants(node).filter(|&id| self.matches_field(&part, id));
                found.extend(fields.map(|id| tree.address(&part, part.span(id))));
            }
            if found.len() >= MAX_MATCHES {
                break;
            }
        }
        found.truncate(MAX_MATCHES);
        found
    }

    pub(crate) fn matches_field(&self, tree: &Tree, id: NodeId) -> bool {
        matches!(self, Pattern::Path(part) if matches_field(tree, id, part))
    }

    /// The nodes that a field pattern matches, in the order of [`Pattern::find_all`]. Those of
    /// deferred batches are not among them.
    pub(crate) fn fields(&self, tree: &Tree) -> Vec<NodeId> {
        tree.nodes().filter(|&id| self.matches_field(tree, id)).take(MAX_MATCHES).collect()
    }

    /// Whether this is text that does not also stand for bytes.
    pub(crate) fn is_plain_text(&self) -> bool {
        matches!(self, Pattern::Text(_)) && self.as_hex().is_none()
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

    /// Like [`Pattern::find_all`], with this `secrecy` instead of the tree's own.
    pub(crate) fn matches(&self, mut tree: Cow<'_, Tree>, secrecy: Secrecy) -> Matches {
        if (tree.has_secrets() || !tree.comments().is_empty()) && tree.secrecy() != secrecy {
            tree.to_mut().set_secrecy(secrecy);
        }
        Matches { spans: self.find_all(&tree), skipped: Skipped::in_tree(&tree) }
    }

    /// Like [`Pattern::matches`], in a tree whose keys and values have not been decoded.
    pub(crate) fn find_in(&self, tree: Tree, secrecy: Secrecy) -> Matches {
        let tree = if self.is_field() { tree.with_payloads() } else { tree };
        self.matches(Cow::Owned(tree), secrecy)
    }
}

fn ignores_case(text: &str) -> bool {
    !text.chars().any(char::is_uppercase)
}

/// Collects the matches of text or bytes. As a sink, it tells whether a deferred batch is worth opening.
struct Finder<'a> {
    pattern: &'a Pattern,
    as_hex: Option<Pattern>,
    /// Whether the pattern can be part of a number or a UUID.
    is_numeric: bool,
    message: &'a Tree,
    cluster: ClusterLookup<'a>,
    matches: Vec<Span>,
    /// The compressed bytes whose decompressed form has a match.
    sources: Vec<Span>,
    has_candidate: bool,
}

impl<'a> Finder<'a> {
    fn new(pattern: &'a Pattern, message: &'a Tree) -> Finder<'a> {
        let is_numeric = matches!(pattern, Pattern::Text(text)
            if text.contains(|c: char| c.is_ascii_digit())
                && text.chars().all(|c| c.is_ascii_hexdigit() || "-.".contains(c)));
        Finder {
            pattern,
            as_hex: pattern.as_hex(),
            is_numeric,
            message,
            cluster: message.cluster(),
            matches: Vec::new(),
            sources: Vec::new(),
            has_candidate: false,
        }
    }

    fn literals(&self) -> impl Iterator<Item = &Pattern> {
        iter::once(self.pattern).chain(&self.as_hex)
    }

    /// Adds the matches at and below `root` in `part`, which is the message or the tree of a batch.
    /// Hidden secrets are skipped.
    fn add_matches(&mut self, part: &Tree, root: NodeId) {
        let mut found = Vec::new();
        // The frame is searched once, with the message.
        let buffers = part.open_buffers().skip(usize::from(root != NodeId::ROOT));
        for literal in self.literals() {
            let spans = buffers.clone().flat_map(|(id, buffer)| {
                literal.ranges_in(&buffer.raw_bytes).map(move |it| Span::new(id, it.start, it.end))
            });
            found.extend(spans.filter(|&span| !part.hides_any(span)).take(MAX_MATCHES));
        }
        let shown = iter::once(root).chain(part.descendants(root)).filter(|&id| {
            part.node(id).zip(part.value(id)).is_some_and(|(node, it)| self.is_in_value(node, it))
                && !(part.is_all_hidden(id) || part.is_syntax(id) || part.is_missing(id))
        });
        found.extend(shown.take(MAX_MATCHES).map(|id| part.span(id)));
        let buffers = found.chunk_by(|a, b| a.buffer == b.buffer).filter_map(<[Span]>::first);
        let sources = buffers.filter_map(|it| part.buffers().get(usize::from(it.buffer.0))?.source);
        self.sources.extend(sources.map(|span| self.message.address(part, span)));
        self.matches.extend(found.iter().map(|&span| self.message.address(part, span)));
    }

    /// Whether the pattern is in text that the tree derives from a value: the name of an error code or
    /// a topic id, say, or a number.
    fn is_in_value(&self, node: &Node, value: Value<'_>) -> bool {
        let is_in = |text: &str| self.pattern.is_literally_in(text.as_bytes());
        matches!(self.pattern, Pattern::Text(_))
            && (explain::meaning(node, &value, self.cluster).is_some_and(|it| is_in(&it))
                || self.is_numeric && scalar_text(value).is_some_and(|it| is_in(&it)))
    }

    fn finish(self) -> Vec<Span> {
        let Finder { pattern, mut matches, sources, .. } = self;
        matches.sort_by_key(|span| (span.buffer, span.at));
        matches.dedup_by_key(|span| (span.buffer, span.at));
        if let Pattern::Text(_) = pattern {
            // Codecs copy literal text, so a match in compressed bytes would repeat a decoded field.
            matches.retain(|&span| !sources.iter().any(|source| source.covers(span)));
        }
        matches.truncate(MAX_MATCHES);
        matches
    }
}

impl Sink for Finder<'_> {
    fn enter(&mut self, _: &Node, _: BufferId, _: usize) -> Descend {
        if self.has_candidate { Descend::Skip } else { Descend::Into }
    }

    fn value(&mut self, node: &Node, value: Value<'_>, _: Span) {
        self.has_candidate = self.has_candidate || self.is_in_value(node, value);
    }

    fn leave(&mut self, _: usize) {}

    fn problem(&mut self, _: Problem) {}

    fn buffer(&mut self, _: BufferId, _: Span, bytes: &Arc<Vec<u8>>) {
        let is_in_bytes = self.literals().any(|literal| literal.is_literally_in(bytes));
        self.has_candidate |= is_in_bytes;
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
