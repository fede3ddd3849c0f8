//! Decodes the input and removes what terminals, browsers and mail clients add to text: colour
//! codes, byte order marks, non-breaking spaces and curly quotes.
//!
//! Every byte of the result maps back to a line and column of the original paste.

mod charset;
mod typography;

use std::ops::Range;

use super::outcome::{LineColumn, NotText};
use typography::replacement;

/// A normalised paste, with the mapping back to the original.
pub(crate) struct NormalisedText {
    source: String,
    clean: Vec<u8>,
    /// Ascending `(offset in clean, offset in source)` pairs. Both texts advance together from one
    /// pair to the next.
    anchors: Vec<(usize, usize)>,
    substitutions: Vec<Substitution>,
}

/// A character that normalisation replaced. Inside a string literal the original may be data.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Substitution {
    /// Range of the replacement in the normalised text.
    pub(crate) at: Range<usize>,
    /// The original character.
    pub(crate) original: Box<[u8]>,
}

impl NormalisedText {
    /// Decodes and normalises the input, or reports that it is binary.
    pub(crate) fn new(input: &[u8]) -> Result<NormalisedText, NotText> {
        charset::decode(input).map(|source| {
            // The scanners take a NUL for the end of the text.
            NormalisedText::cleaned(normalise_line_ends(source.replace('\0', " ")))
        })
    }

    /// The normalised text.
    pub(crate) fn bytes(&self) -> &[u8] {
        &self.clean
    }

    /// The decoded text as it was pasted, with line feeds for lone carriage returns.
    pub(crate) fn source(&self) -> &str {
        &self.source
    }

    /// The offset in [`source`](Self::source) of offset `at` in the normalised text.
    pub(crate) fn source_offset(&self, at: usize) -> usize {
        let mut earlier = self.anchors.iter().take(self.anchors.partition_point(|it| it.0 <= at));
        earlier.next_back().map_or(at, |(clean, source)| source + (at - clean))
    }

    /// The inverse of [`source_offset`](Self::source_offset).
    pub(crate) fn normalised_offset(&self, at: usize) -> usize {
        let mut earlier = self.anchors.iter().take(self.anchors.partition_point(|it| it.1 <= at));
        earlier.next_back().map_or(at, |(clean, source)| clean + (at - source))
    }

    /// The replaced characters, in order.
    pub(crate) fn substitutions(&self) -> &[Substitution] {
        &self.substitutions
    }

    /// Returns a cursor that maps offsets to positions. It is fast if offsets mostly increase.
    pub(crate) fn locator(&self) -> Locator<'_> {
        Locator { text: self, anchor: 0, at: 0, position: LineColumn { line: 1, column: 1 } }
    }

    /// Starts replacing ranges of the normalised text.
    pub(crate) fn edit(&self) -> TextEdit<'_> {
        TextEdit {
            locator: self.locator(),
            from: 0,
            clean: Vec::with_capacity(self.clean.len()),
            anchors: vec![(0, 0)],
        }
    }

    fn cleaned(source: String) -> NormalisedText {
        let mut clean = Vec::with_capacity(source.len());
        let mut anchors = vec![(0, 0)];
        let mut substitutions = Vec::new();
        let bytes = source.as_bytes();
        let mut at = 0;
        while let Some(rest) = bytes.get(at..).filter(|rest| !rest.is_empty()) {
            let (skip, with) = replacement(rest, &clean);
            if skip == 0 {
                clean.extend(rest.first());
                at += 1;
                continue;
            }
            if !with.is_empty() {
                substitutions.push(Substitution {
                    at: clean.len()..clean.len() + with.len(),
                    original: rest.get(..skip).unwrap_or_default().into(),
                });
            }
            clean.extend_from_slice(with);
            at += skip;
            if skip != with.len() {
                anchors.push((clean.len(), at));
            }
        }
        NormalisedText { source, clean, anchors, substitutions }
    }
}

/// Replaces each lone carriage return, which terminals send for pasted line breaks, with a line
/// feed. Carriage returns directly before a line feed are kept. Offsets are preserved.
fn normalise_line_ends(source: String) -> String {
    if memchr::memchr(b'\r', source.as_bytes()).is_none() {
        return source;
    }
    let mut ended = String::with_capacity(source.len());
    for line in source.split_inclusive('\n') {
        let content = line.trim_suffix('\n');
        let inner =
            if content.len() < line.len() { content.trim_end_matches('\r') } else { content };
        ended.extend(inner.chars().map(|c| if c == '\r' { '\n' } else { c }));
        ended.push_str(line.get(inner.len()..).unwrap_or_default());
    }
    ended
}

/// Builds a copy of a normalised text with ranges replaced, in ascending order.
pub(crate) struct TextEdit<'a> {
    locator: Locator<'a>,
    /// Offset of the first byte of the old text that has not been copied yet.
    from: usize,
    clean: Vec<u8>,
    anchors: Vec<(usize, usize)>,
}

impl TextEdit<'_> {
    /// Replaces a range, which must come after all ranges replaced so far.
    pub(crate) fn replace(&mut self, range: Range<usize>, with: &[u8]) {
        self.copy_to(range.start);
        self.anchor(range.start);
        self.clean.extend_from_slice(with);
        self.from = range.end;
    }

    /// The edited text.
    pub(crate) fn finish(mut self) -> NormalisedText {
        self.copy_to(self.locator.text.clean.len());
        NormalisedText {
            source: self.locator.text.source.clone(),
            clean: self.clean,
            anchors: self.anchors,
            // In unwrapped strings the normalised characters are final.
            substitutions: Vec::new(),
        }
    }

    /// Copies the old text up to `end`.
    fn copy_to(&mut self, end: usize) {
        let mut from = self.from;
        while from < end {
            self.anchor(from);
            // Copy up to the next discontinuity in the mapping.
            let next = self.locator.next_anchor(from).min(end);
            let text = self.locator.text;
            let kept = text.clean.get(from..next).unwrap_or_default();
            self.clean.extend_from_slice(kept);
            from = next;
        }
        self.from = end;
    }

    /// Records that the following bytes come from `offset` in the old text.
    fn anchor(&mut self, offset: usize) {
        let source = self.locator.source_offset(offset);
        self.anchors.push((self.clean.len(), source));
    }
}

/// Maps offsets in the normalised text to lines and columns of the paste.
pub(crate) struct Locator<'a> {
    text: &'a NormalisedText,
    anchor: usize,
    /// The source offset that `position` refers to.
    at: usize,
    position: LineColumn,
}

impl Locator<'_> {
    /// Returns the position of the character at `offset` in the normalised text.
    pub(crate) fn position(&mut self, offset: usize) -> LineColumn {
        let target = self.text.source.floor_char_boundary(self.source_offset(offset));
        let source = self.text.source.as_bytes();
        if target < self.at {
            self.rewind(source, target);
        }
        let skipped = source.get(self.at..target).unwrap_or_default();
        for &byte in skipped {
            if byte == b'\n' {
                self.position.line = self.position.line.saturating_add(1);
                self.position.column = 1;
            } else if byte & 0xc0 != 0x80 {
                self.position.column = self.position.column.saturating_add(1);
            }
        }
        self.at = target;
        self.position
    }

    /// Moves back to `target`, or to the start of its line if that is an earlier line.
    fn rewind(&mut self, source: &[u8], target: usize) {
        let skipped = source.get(target..self.at).unwrap_or_default();
        let lines = memchr::memchr_iter(b'\n', skipped).count();
        if lines == 0 {
            let chars = skipped.iter().filter(|&&byte| byte & 0xc0 != 0x80).count();
            self.position.column = self.position.column.saturating_sub(chars as u32).max(1);
            self.at = target;
            return;
        }
        let before = source.get(..target).unwrap_or_default();
        self.at = memchr::memrchr(b'\n', before).map_or(0, |at| at + 1);
        self.position.line = self.position.line.saturating_sub(lines as u32).max(1);
        self.position.column = 1;
    }

    /// Returns the next offset after `offset` at which the mapping has a discontinuity.
    fn next_anchor(&mut self, offset: usize) -> usize {
        self.source_offset(offset);
        let next = self.text.anchors.get(self.anchor + 1);
        next.map_or(usize::MAX, |&(clean, _)| clean)
    }

    /// Returns the offset in the source of the character at `offset` in the normalised text.
    pub(crate) fn source_offset(&mut self, offset: usize) -> usize {
        let anchors = &self.text.anchors;
        while anchors.get(self.anchor + 1).is_some_and(|&(clean, _)| clean <= offset) {
            self.anchor += 1;
        }
        while self.anchor > 0 && anchors.get(self.anchor).is_some_and(|&(clean, _)| clean > offset)
        {
            self.anchor -= 1;
        }
        anchors
            .get(self.anchor)
            .map_or(offset, |&(clean, source)| source + offset.saturating_sub(clean))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn clean(text: &str) -> String {
        String::from_utf8(NormalisedText::new(text.as_bytes()).unwrap().clean).unwrap()
    }

    #[test]
    fn strips_colours_and_keeps_positions() {
        let paste = "\u{1b}[33mab\u{1b}[0m\n[36mcd[0m \u{201c}x\u{201d}";
        let text = NormalisedText::new(paste.as_bytes()).unwrap();
        assert_eq!(text.bytes(), b"ab\ncd \"x\"");
        let mut locator = text.locator();
        assert_eq!(locator.position(0).to_string(), "1:6");
        assert_eq!(locator.position(3).to_string(), "2:5");
        assert_eq!(locator.position(7).to_string(), "2:12");
        assert_eq!(locator.position(4).to_string(), "2:6");
        assert_eq!(locator.position(1).to_string(), "1:7");
    }

    #[test]
    fn every_byte_of_a_character_has_its_column() {
        let text = NormalisedText::new("aöb".as_bytes()).unwrap();
        let mut locator = text.locator();
        assert_eq!([0, 1, 2, 3, 2].map(|at| locator.position(at).column), [1, 2, 2, 3, 2]);
    }

    #[test]
    fn keeps_an_escaped_colour_code_in_a_string() {
        assert_eq!(clean(r"b'\x1b[0m'"), r"b'\x1b[0m'");
        assert_eq!(clean("[12, 13]"), "[12, 13]");
    }

    #[test]
    fn a_carriage_return_alone_ends_a_line() {
        for (paste, cleaned) in [
            ("ab\rcd\r", "ab\ncd\n"),
            ("ab\r\rcd", "ab\n\ncd"),
            ("ab\r\ncd\r\n", "ab\r\ncd\r\n"),
            ("ab\r\r\ncd", "ab\r\r\ncd"),
        ] {
            assert_eq!(clean(paste), cleaned, "{paste:?}");
        }
        let text = NormalisedText::new("größe\r00 zz\r01".as_bytes()).unwrap();
        let mut locator = text.locator();
        let at = |what: &[u8]| memchr::memmem::find(text.bytes(), what).unwrap();
        assert_eq!(locator.position(at(b"zz")).to_string(), "2:4");
        assert_eq!(locator.position(at(b"01")).to_string(), "3:1");
        assert_eq!(locator.position(at(b"00")).to_string(), "2:1");
    }

    #[test]
    fn distinguishes_binary_from_text() {
        assert!(NormalisedText::new(&[0, 0, 0, 4]).is_err());
        assert!(NormalisedText::new(&[0xa2, 0xd9, 0x9e, 0xea, 0x82, 0x68]).is_err());
        assert!(NormalisedText::new(b"\x01\x02abc").is_err());
        assert!(NormalisedText::new(b"00 00 00 12").is_ok());
        assert!(NormalisedText::new("00 00 00 12 // größe".as_bytes()).is_ok());
        let mut latin1 =
            b"00 00 00 12 00 03 00 00 00 00 00 01 // the size of the request, which counts \
            from behind the prefix, gr"
                .to_vec();
        latin1.extend([0xf6, b'e']);
        assert!(NormalisedText::new(&latin1).is_ok());
    }

    #[test]
    fn decodes_utf16_from_powershell() {
        let mut paste = vec![0xff, 0xfe];
        paste.extend("00 12".encode_utf16().flat_map(u16::to_le_bytes));
        assert_eq!(NormalisedText::new(&paste).unwrap().bytes(), b"00 12");
    }
}
