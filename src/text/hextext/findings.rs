//! Intermediate results of the notation parsers, which use text offsets instead of lines and
//! columns.
//!
//! Positions are resolved only for the few candidates that survive ranking.

use std::net::SocketAddr;
use std::ops::Range;

use super::comments;
use super::normalise::NormalisedText;
use super::outcome::{Candidate, Family, Gap, Heading, Note, ParseError, ParseWarning, Part};

/// A [`Part`] whose positions are not resolved yet.
#[derive(Clone, Debug, Default)]
pub(crate) struct RawPart {
    pub(crate) bytes: Vec<u8>,
    /// Text offset of each byte; always as long as `bytes`.
    pub(crate) offsets: Vec<usize>,
    /// `(index of the following byte, number of missing bytes, text offset)`.
    pub(crate) gaps: Vec<(usize, Option<u64>, usize)>,
    pub(crate) label: Option<Range<usize>>,
    pub(crate) heading: Option<Heading>,
    /// Source and destination, if the bytes are from a conversation.
    pub(crate) way: Option<(SocketAddr, SocketAddr)>,
    /// Indexes of the bytes that follow a blank line.
    pub(crate) breaks: Vec<usize>,
}

impl RawPart {
    pub(crate) fn push(&mut self, byte: u8, at: usize) {
        self.bytes.push(byte);
        self.offsets.push(at);
    }

    pub(crate) fn push_gap(&mut self, len: Option<u64>, at: usize) {
        self.gaps.push((self.bytes.len(), len, at));
    }

    /// Ends the part with a gap because its closing bracket is missing, unless it is complete.
    pub(crate) fn mark_unclosed(&mut self, offset: usize) {
        if !self.is_frame() && self.gaps.last().is_none_or(|gap| gap.0 < self.bytes.len()) {
            self.push_gap(None, offset.saturating_sub(1));
        }
    }

    pub(crate) fn truncate(&mut self, len: usize) {
        self.bytes.truncate(len);
        self.offsets.truncate(len);
        self.gaps.retain(|gap| gap.0 <= len);
    }

    /// Appends the bytes and gaps of `other`.
    pub(crate) fn append(&mut self, other: &RawPart) {
        let shift = self.bytes.len();
        let gaps = other.gaps.iter();
        self.gaps.extend(gaps.map(|&(idx, len, at)| (idx + shift, len, at)));
        self.bytes.extend(&other.bytes);
        self.offsets.extend(&other.offsets);
    }

    /// Removes and returns the bytes from index `from` on, with the gaps after that byte.
    pub(crate) fn split_off(&mut self, from: usize) -> RawPart {
        let from = from.min(self.bytes.len());
        let gaps = self.gaps.extract_if(.., |gap| gap.0 > from);
        RawPart {
            gaps: gaps.map(|(idx, len, at)| (idx - from, len, at)).collect(),
            bytes: self.bytes.split_off(from),
            offsets: self.offsets.split_off(from),
            ..RawPart::default()
        }
    }

    /// Makes bytes and gaps total `len`, by truncating or by adding a gap at text offset `at`.
    pub(crate) fn resize(&mut self, len: u64, at: usize) {
        let mut n_missing = 0u64;
        self.gaps.retain_mut(|(idx, gap, _)| {
            let room = len.saturating_sub(*idx as u64 + n_missing);
            *gap = gap.map(|gap| gap.min(room));
            n_missing += gap.unwrap_or(0);
            room > 0
        });
        let n_bytes = len - n_missing;
        let shortfall = n_bytes.saturating_sub(self.bytes.len() as u64);
        self.truncate(usize::try_from(n_bytes).unwrap_or(usize::MAX));
        match self.gaps.last_mut() {
            _ if shortfall == 0 => {}
            Some((idx, Some(gap), _)) if *idx == self.bytes.len() => *gap += shortfall,
            _ => self.push_gap(Some(shortfall), at),
        }
    }

    /// The bytes before the first gap.
    pub(crate) fn head(&self) -> &[u8] {
        let end = self.gaps.first().map_or(self.bytes.len(), |gap| gap.0);
        self.bytes.get(..end).unwrap_or_default()
    }

    /// Each run of contiguous bytes, with the number of bytes missing after it if that is known.
    pub(crate) fn spans(&self) -> impl Iterator<Item = (Range<usize>, Option<u64>)> {
        let ends = self.gaps.iter().map(|gap| (gap.0, gap.1));
        let ends = ends.chain([(self.bytes.len(), Some(0))]);
        ends.scan(0, |from, (end, gap)| Some((std::mem::replace(from, end)..end, gap)))
    }

    /// Whether the bytes are exactly one frame: a 4-byte size followed by that many bytes.
    pub(crate) fn is_frame(&self) -> bool {
        let size = self.bytes.first_chunk().copied().map(u32::from_be_bytes);
        size.is_some_and(|size| usize::try_from(size) == Ok(self.bytes.len() - 4))
    }

    /// Splits at blank lines if every piece is a complete frame. Only then is it certain that blank
    /// lines separate messages rather than fields. The last may instead be a message that starts with
    /// no size at all, which nothing else would separate from the frame before it.
    pub(crate) fn split_frames(self) -> Vec<RawPart> {
        let mut splits = self.breaks.clone();
        splits.dedup();
        splits.retain(|&split| split > 0 && split < self.bytes.len());
        if splits.is_empty() || !self.gaps.is_empty() {
            return vec![self];
        }
        splits.push(self.bytes.len());
        let mut from = 0;
        let mut pieces = Vec::with_capacity(splits.len());
        for split in splits {
            let bytes = self.bytes.get(from..split).unwrap_or_default();
            let Some((size, rest)) = bytes.split_first_chunk::<4>() else {
                return vec![self];
            };
            let lacks_size =
                from > 0 && split == self.bytes.len() && rest.len() >= 4 && !size.starts_with(&[0]);
            if u32::from_be_bytes(*size) as usize != rest.len() && !lacks_size {
                return vec![self];
            }
            pieces.push(RawPart {
                bytes: bytes.to_vec(),
                offsets: self.offsets.get(from..split).unwrap_or_default().to_vec(),
                label: self.label.clone().filter(|_| from == 0),
                ..RawPart::default()
            });
            from = split;
        }
        pieces
    }
}

/// A [`Candidate`] whose positions are not resolved yet.
#[derive(Clone, Debug)]
pub(crate) struct RawCandidate {
    pub(crate) family: Family,
    pub(crate) notation: &'static str,
    /// Whether the bytes are one column of a table, or the values of named fields.
    pub(crate) is_table: bool,
    pub(crate) confidence: u8,
    pub(crate) evidence: String,
    pub(crate) parts: Vec<RawPart>,
    pub(crate) warnings: Vec<(usize, String)>,
    /// Text ranges of comments, in order.
    pub(crate) comments: Vec<Range<usize>>,
}

impl RawCandidate {
    pub(crate) fn len(&self) -> usize {
        self.parts.iter().map(|part| part.bytes.len()).sum()
    }

    pub(crate) fn same_bytes(&self, other: &RawCandidate) -> bool {
        self.len() == other.len()
            && self
                .parts
                .iter()
                .flat_map(|part| &part.bytes)
                .eq(other.parts.iter().flat_map(|part| &part.bytes))
    }

    /// Converts text offsets to lines and columns.
    pub(crate) fn resolve(self, text: &NormalisedText) -> Candidate {
        let mut parts: Vec<Part> = Vec::with_capacity(self.parts.len());
        let notes = assign_comments(&self.parts, &self.comments, text.bytes());
        let written = self
            .parts
            .iter()
            .map(|it| comments::Written { bytes: &it.bytes, offsets: &it.offsets });
        let comments = comments::of_parts(&Vec::from_iter(written), &self.comments, text.bytes());
        // Each kind of offset increases across all parts, so each gets its own locator.
        let mut byte_locator = text.locator();
        let mut gap_locator = text.locator();
        let mut note_locator = text.locator();
        for ((part, notes), comments) in self.parts.into_iter().zip(notes).zip(comments) {
            let places = part.offsets.iter().map(|&at| byte_locator.position(at)).collect();
            let gaps = part
                .gaps
                .iter()
                .map(|&(at, len, offset)| Gap { at, len, place: gap_locator.position(offset) })
                .collect();
            let notes = notes
                .into_iter()
                .map(|(bytes, range)| Note {
                    at: bytes.start,
                    end: bytes.end,
                    text: strip_delimiters(text.bytes(), &range),
                    place: note_locator.position(range.start),
                })
                .filter(|note| !note.text.is_empty())
                .collect();
            parts.push(Part {
                label: part
                    .label
                    .map(|range| strip_delimiters(text.bytes(), &range))
                    .filter(|label| !label.is_empty()),
                heading: part.heading,
                way: part.way,
                bytes: part.bytes,
                places,
                holes: gaps,
                notes,
                comments,
            });
        }
        let mut locator = text.locator();
        Candidate {
            family: self.family,
            notation: self.notation,
            is_table: self.is_table,
            confidence: self.confidence,
            evidence: self.evidence,
            parts,
            warnings: self
                .warnings
                .into_iter()
                .map(|(at, text)| ParseWarning { place: locator.position(at), text })
                .collect(),
        }
    }
}

/// A range of bytes in a part, and the text range of the comment on them.
type CommentSpan = (Range<usize>, Range<usize>);

/// Assigns each comment to the bytes on its line or, for a heading, to the part that follows.
fn assign_comments(
    parts: &[RawPart],
    comments: &[Range<usize>],
    text: &[u8],
) -> Vec<Vec<CommentSpan>> {
    let mut assigned: Vec<Vec<CommentSpan>> = parts.iter().map(|_| Vec::new()).collect();
    let mut part_idx = 0;
    let mut line = 0;
    let mut seen = 0;
    for comment in comments {
        // Search only since the previous comment: one line may be the whole paste and hold many.
        let between = text.get(seen..comment.start).unwrap_or_default();
        line = memchr::memrchr(b'\n', between).map_or(line, |at| seen + at + 1);
        seen = comment.start;
        // Advance to the first part with a byte on or after this line.
        while part_idx + 1 < parts.len()
            && parts
                .get(part_idx)
                .and_then(|part| part.offsets.last())
                .is_some_and(|&last| last < line)
        {
            part_idx += 1;
        }
        if let (Some(part), Some(notes)) = (parts.get(part_idx), assigned.get_mut(part_idx)) {
            let from = part.offsets.partition_point(|&at| at < line);
            let to = part.offsets.partition_point(|&at| at < comment.start);
            notes.push((from..to.max(from), comment.clone()));
        }
    }
    assigned
}

/// Returns the text of a label or comment without its delimiters.
fn strip_delimiters(text: &[u8], range: &Range<usize>) -> String {
    let bytes = text.get(range.clone()).unwrap_or_default();
    let all = String::from_utf8_lossy(bytes.get(..bytes.len().min(400)).unwrap_or_default());
    all.trim()
        .trim_start_matches(['/', '#', '*', '%', ';', '-', '<', '=', '|'])
        .trim_end_matches("*/")
        .trim()
        .trim_end_matches(['$', '>', '|'])
        .trim()
        .to_owned()
}

/// A [`ParseError`] with an unresolved position: text that resembles a notation but is invalid.
#[derive(Clone, Debug)]
pub(crate) struct RawError {
    pub(crate) at: usize,
    /// Confidence, from 0 to 100, that the notation was intended.
    pub(crate) confidence: u8,
    pub(crate) found: String,
    pub(crate) expected: String,
}

impl RawError {
    pub(crate) fn resolve(self, text: &NormalisedText) -> ParseError {
        ParseError {
            place: text.locator().position(self.at),
            found: self.found,
            expected: self.expected,
        }
    }
}

/// The candidates and errors collected from all notation parsers.
#[derive(Debug, Default)]
pub(crate) struct Findings {
    pub(crate) candidates: Vec<RawCandidate>,
    pub(crate) errors: Vec<RawError>,
}

impl Findings {
    /// The highest confidence of any candidate or error.
    pub(crate) fn confidence(&self) -> u8 {
        let candidates = self.candidates.iter().map(|candidate| candidate.confidence);
        let errors = self.errors.iter().map(|error| error.confidence);
        candidates.chain(errors).max().unwrap_or(0)
    }

    /// Adds a candidate, dropping its empty parts. A candidate without bytes is ignored.
    pub(crate) fn add(&mut self, mut candidate: RawCandidate) {
        candidate.parts.retain(|part| !part.bytes.is_empty());
        if !candidate.parts.is_empty() {
            self.candidates.push(candidate);
        }
    }
}
