//! The result types of [`read`](super::read).
//!
//! [`Part::label`], [`Note::text`], [`Comment::text`] and [`ParseError::found`] come from the paste and must be
//! escaped before they are written to a terminal.

use std::fmt;
use std::net::SocketAddr;
use std::ops::Range;

/// The notation of a table's column, and of named fields.
pub(super) const TABLE_NOTATION: &str = "hex fields";

/// A position in the paste. Columns count characters: a tab is one, and a colour code counts as all
/// of its characters.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct LineColumn {
    /// Line number, starting at 1.
    pub line: u32,
    /// Column number, starting at 1.
    pub column: u32,
}

impl fmt::Display for LineColumn {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}", self.line, self.column)
    }
}

/// The outcome of [`read`](super::read).
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ParseOutcome {
    /// The input is not text and should be used as raw bytes.
    Binary(NotText),
    /// The text contains bytes. The candidates are sorted best first and never empty.
    Bytes(Vec<Candidate>),
    /// The text contains no bytes, but is a log message with numbers decoded from received bytes.
    Numbers(Vec<LogNumber>),
    /// The text contains no bytes, or only bytes that cannot be trusted.
    Refused(ParseError),
}

impl ParseOutcome {
    /// The most likely candidate, if the text contains bytes.
    pub fn best(&self) -> Option<&Candidate> {
        match self {
            ParseOutcome::Bytes(candidates) => candidates.first(),
            _ => None,
        }
    }
}

/// The reason why the input is treated as binary.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct NotText {
    /// Offset of the first byte that cannot occur in text.
    pub at: usize,
    /// The value of that byte.
    pub byte: u8,
}

impl fmt::Display for NotText {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "byte 0x{:02x} at offset {}", self.byte, self.at)
    }
}

/// One interpretation of the paste.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Candidate {
    /// The kind of notation.
    pub family: Family,
    /// The common name of the notation, such as `hexdump -C` or `Go []byte`.
    pub notation: &'static str,
    /// Whether the bytes are one column of a table, or the values of named fields.
    pub is_table: bool,
    /// Confidence, from 0 to 100, that these are the intended bytes.
    pub confidence: u8,
    /// The evidence for this interpretation, as a sentence fragment.
    pub evidence: String,
    /// The byte sequences, in paste order. There is at least one, and none is empty.
    pub parts: Vec<Part>,
    /// Non-fatal findings, such as an ASCII column that does not match the bytes.
    pub warnings: Vec<ParseWarning>,
}

impl Candidate {
    /// The bytes of all parts, concatenated.
    pub fn bytes(&self) -> Vec<u8> {
        let mut bytes = Vec::new();
        for part in &self.parts {
            bytes.extend_from_slice(&part.bytes);
        }
        bytes
    }
}

/// A kind of notation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Family {
    /// Rows that start with an offset.
    Dump,
    /// Hex digits, in groups or not.
    Hex,
    /// Binary digits, eight per byte.
    Binary,
    /// A list of numbers or characters.
    List,
    /// A string with escapes.
    Escaped,
    /// Erlang and Elixir `<<...>>`.
    BitSyntax,
    /// Base64, either alphabet.
    Base64,
}

/// One byte sequence in the paste.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Part {
    /// The text that precedes the bytes.
    pub label: Option<String>,
    /// The type of the bytes, if they are a grid that kafscope printed with its tree.
    pub heading: Option<Heading>,
    /// Source and destination address, if the bytes were extracted from packets.
    pub way: Option<(SocketAddr, SocketAddr)>,
    /// The bytes.
    pub bytes: Vec<u8>,
    /// The position of each byte in the paste; as long as `bytes`.
    pub places: Vec<LineColumn>,
    /// The gaps where the paste omits bytes.
    pub holes: Vec<Gap>,
    /// Any text beside the bytes, which may be evidence of what they are.
    pub notes: Vec<Note>,
    /// The texts that a person has written on the bytes, in their order.
    pub comments: Vec<Comment>,
}

impl Part {
    /// Appends the bytes of `other`, with their gaps, notes and comments.
    pub(crate) fn append(&mut self, other: &Part) {
        let shift = self.bytes.len();
        self.holes.extend(other.holes.iter().map(|gap| Gap { at: gap.at + shift, ..*gap }));
        let note = |it: &Note| Note { at: it.at + shift, end: it.end + shift, ..it.clone() };
        self.notes.extend(other.notes.iter().map(note));
        self.comments.extend(other.comments.iter().map(|Comment { bytes, text }| Comment {
            bytes: bytes.start + shift..bytes.end + shift,
            text: text.clone(),
        }));
        self.bytes.extend(&other.bytes);
        self.places.extend(&other.places);
    }
}

/// What the first rows of a printed object tree say about its message.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Heading {
    /// The name of the first row, such as `MetadataResponse`.
    pub name: String,
    /// Whether only the start of the name fitted the terminal.
    pub is_name_cut: bool,
    /// `None` if the type has no version, or the terminal was too narrow for it.
    pub version: Option<i16>,
    /// Whether the row calls the type a guess.
    pub is_guess: bool,
    /// The names of its first two children, such as `Frame` and `ResponseHeader`. They may be cut.
    pub first_rows: Vec<String>,
}

/// Bytes that the paste omits.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Gap {
    /// Index of the part's first byte after the gap.
    pub at: usize,
    /// Number of missing bytes, if the paste states it.
    pub len: Option<u64>,
    /// Position of the omission in the paste.
    pub place: LineColumn,
}

/// What a person has written on some bytes of a part.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Comment {
    /// Empty for a heading, and then at the next byte.
    pub bytes: Range<usize>,
    /// The whole text without its delimiters.
    pub text: String,
}

/// Text on the line of some bytes, or above them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Note {
    /// Index of the first byte on the comment's line or, for a heading, of the next byte.
    pub at: usize,
    /// Exclusive end of the byte range; equal to `at` for a heading.
    pub end: usize,
    /// The comment without its delimiters.
    pub text: String,
    /// Position of the comment in the paste.
    pub place: LineColumn,
}

/// A finding that the user should know about but that does not invalidate the candidate.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ParseWarning {
    /// The position that it refers to.
    pub place: LineColumn,
    /// One sentence, without a final full stop.
    pub text: String,
}

/// A number in a log message, with the wire bytes that it was decoded from.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LogNumber {
    /// The number as it is printed.
    pub value: i64,
    /// Its meaning according to the preceding words.
    pub role: NumberRole,
    /// The same number as bytes on the wire, big-endian; empty for a limit.
    pub bytes: Vec<u8>,
    /// The words before it.
    pub label: String,
    /// Its position in the paste.
    pub place: LineColumn,
}

/// The meaning of a number in a log message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum NumberRole {
    /// The size of a message or of a field with a 4-byte length.
    Size,
    /// The length of a string: 2 bytes, or 4 if it does not fit.
    StringLength,
    /// The length of a string, of bytes or of a tagged field, whose encodings differ: 4 bytes at most.
    FieldLength,
    /// How many elements an array has: 4 bytes.
    Count,
    /// An API key: 2 bytes.
    ApiKey,
    /// An API version: 2 bytes.
    ApiVersion,
    /// A correlation id: 4 bytes.
    CorrelationId,
    /// A configured limit that the other numbers are compared with.
    Limit,
}

/// The reason why a paste was rejected.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ParseError {
    /// Position of the problem.
    pub place: LineColumn,
    /// A description of the text at that position.
    pub found: String,
    /// A description of what was expected instead.
    pub expected: String,
}

impl fmt::Display for ParseError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "line {}, column {}: found {}, expected {}",
            self.place.line, self.place.column, self.found, self.expected
        )
    }
}

impl std::error::Error for ParseError {}
