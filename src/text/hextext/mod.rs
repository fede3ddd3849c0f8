//! Extracts bytes from pasted text in any notation, with the line and column of each byte.
//!
//! [`read`] returns the possible interpretations, most likely first. Bytes that the paste omits are
//! reported as gaps and never guessed. `RULES.md` in this directory has every notation and rule.
//!
//! The text passes through `normalise` and `preprocess`. The parsers in `conversation`, `dump`,
//! `plain`, `literal` and `tools`, built on `lex`, then each search all of it independently and
//! report candidates with a `confidence`, and `rank` selects among them. `skipped` checks
//! the reading that is finally chosen against the text.
//!
//! The only protocol knowledge used is the 4-byte size prefix. It decides whether blank lines
//! separate messages, whether `cat -v` lines or named fields form one message, and where the
//! messages of a stream end. `conversation` also looks at
//! request headers, to distinguish clients from brokers and Kafka from other data.

mod comments;
mod confidence;
mod conversation;
mod dump;
mod excerpt;
mod findings;
mod lex;
mod line_style;
mod literal;
mod normalise;
mod outcome;
mod own_text;
mod plain;
mod preprocess;
mod rank;
mod size_prefix;
mod skipped;
mod tools;

#[cfg(test)]
mod tests;

pub(crate) use conversation::{
    Chunk, Clock, Connection, Conversation, Side, Timestamp, join_payloads,
};
pub(crate) use excerpt::{Likeness, Lines};
pub use outcome::{
    Candidate, Comment, Family, Gap, Heading, LineColumn, LogNumber, Note, NumberRole, ParseError,
    ParseOutcome, ParseWarning, Part,
};
pub(crate) use own_text::{OwnText, read_own_text};
pub(crate) use preprocess::prompts::WithoutPrompts;
pub(crate) use size_prefix::are_frames;
pub(crate) use skipped::{SkippedKind, SkippedText, skipped_text};
pub(crate) use tools::log_numbers::Vocabulary;

use confidence::{CERTAIN, PLAUSIBLE};
use dump::{od_chars, od_words, repetitions};
use findings::Findings;
use lex::{
    endpoint::Endpoints,
    scan::{self, ScanMode},
};
use literal::{assembler, erlang, escaped_string, list, quoted_hex, unquoted_escapes};
use normalise::NormalisedText;
use plain::{base64, fields, log_frames, table};
use preprocess::nested_strings;
use tools::{display_escapes, log_numbers, node_buffer, packet_summary, sed_list, tshark, vim};

/// For callers that have no use for the numbers in log messages.
const NO_VOCABULARY: Vocabulary = Vocabulary { api_key: |_| None, starts_protocol: |_| false };

/// Parses a paste as it is, with any prompts of a shell.
///
/// Takes time and memory linear in the input, and never panics.
pub fn read(input: &[u8]) -> ParseOutcome {
    parse(input, NO_VOCABULARY)
}

/// Like [`read`], but also finds the numbers that only `vocabulary` explains.
pub(crate) fn parse(input: &[u8], vocabulary: Vocabulary) -> ParseOutcome {
    let text = match NormalisedText::new(input) {
        Ok(text) => text,
        Err(not_text) => return ParseOutcome::Binary(not_text),
    };
    parse_text(text, nested_strings::MAX_DEPTH, vocabulary)
}

/// The content of a text that may record network traffic.
#[derive(Debug)]
pub(crate) enum Traffic {
    Conversation(Conversation),
    /// Byte sequences that may be packets, and the time printed above each.
    Parts(Vec<Part>, Vec<Option<Timestamp>>),
}

/// Parses a dump, keeping the connections and times that [`read`] discards.
pub(crate) fn read_traffic(input: &[u8]) -> Option<Traffic> {
    let text = NormalisedText::new(input).ok()?;
    let parse = |text: &NormalisedText| {
        conversation::parse(text, &preprocess::blank_decoration(text.bytes()))
    };
    let conversation =
        parse(&text).or_else(|| parse(&nested_strings::unwrap_strings(&text, b"\"")?));
    if let Some(conversation) = conversation {
        return Some(Traffic::Conversation(conversation));
    }
    let code = text.bytes().to_vec();
    let ParseOutcome::Bytes(candidates) =
        parse_text(text, nested_strings::MAX_DEPTH, NO_VOCABULARY)
    else {
        return None;
    };
    let parts = candidates.into_iter().next()?.parts;
    let first_line = |part: &Part| part.places.first().map_or(0, |place| place.line);
    let times = conversation::times_before(&code, &Vec::from_iter(parts.iter().map(first_line)));
    Some(Traffic::Parts(parts, times))
}

/// The labelled numbers in log messages, which [`read`] returns only if it finds no bytes.
pub(crate) fn read_numbers(input: &[u8], vocabulary: Vocabulary) -> Vec<LogNumber> {
    let Ok(text) = NormalisedText::new(input) else {
        return Vec::new();
    };
    let raw = scan::scan(text.bytes(), text.substitutions(), ScanMode::QuotesAsText);
    log_numbers::find(&text, &raw, &Endpoints::of(text.bytes()), vocabulary)
}

/// `input` as text, whatever its encoding and line ends.
pub(crate) fn decoded_text(input: &[u8]) -> Option<String> {
    Some(NormalisedText::new(input).ok()?.source().to_owned())
}

/// Whether `input` is in an encoding that [`read`] accepts as text.
pub(crate) fn is_text(input: &[u8]) -> bool {
    NormalisedText::new(input).is_ok()
}

/// Parses normalised text, unwrapping up to `depth` levels of nested strings.
fn parse_text(text: NormalisedText, depth: usize, vocabulary: Vocabulary) -> ParseOutcome {
    if let Some(Ok(OwnText { candidate, .. })) = own_text::find(&text)
        && !candidate.parts.is_empty()
    {
        return ParseOutcome::Bytes(vec![candidate]);
    }
    let code = preprocess::blank_decoration(text.bytes());
    let mut found = Findings::default();
    tshark::find(&code, &mut found);
    node_buffer::find(&code, &mut found);
    conversation::find(&text, &code, &mut found);
    if found.candidates.is_empty() {
        dump::find(&code, &mut found);
        // Any string may hold a dump. With its quotes, the rows can pass for a worse one.
        if depth > 0
            && let Some(inner) = nested_strings::unwrap_strings(&text, b"\"'`")
            && dump_confidence(&inner) >= CERTAIN.max(found.confidence() + 1)
        {
            return parse_text(inner, depth - 1, vocabulary);
        }
    }
    if found.confidence() >= CERTAIN {
        return rank::decide(&text, found, Vec::new());
    }
    if depth > 0
        && log_frames::frames(&code).is_empty()
        && !nested_strings::has_byte_escapes(&text)
        && let Some(inner) = nested_strings::unwrap_strings(&text, b"\"")
    {
        return parse_text(inner, depth - 1, vocabulary);
    }
    // In these notations, quotes and comment markers may be data.
    let raw = scan::scan(&code, text.substitutions(), ScanMode::QuotesAsText);
    if sed_list::find(&raw, &mut found)
        // The first cells of its rows can pass for line numbers or quote marks.
        || od_chars::find(&repetitions::blank(text.bytes()), &mut found)
        || od_chars::find(&raw.code, &mut found)
        || assembler::find(&raw, &mut found)
        || od_words::find(&code, &mut found)
    {
        return rank::decide(&text, found, Vec::new());
    }
    // A log prefix that was blanked out may end between a host and its port.
    let endpoints = Endpoints::of(text.bytes());
    for mode in [ScanMode::Strict, ScanMode::CommentsAsText, ScanMode::QuotesAsText] {
        let scan = scan::scan(&code, text.substitutions(), mode);
        erlang::find(&scan, &mut found);
        escaped_string::find(&scan, &mut found);
        display_escapes::find(&scan, &raw, &mut found);
        list::find(&scan, &mut found);
        quoted_hex::find(&scan, &mut found);
        plain::find(&scan, &endpoints, &mut found);
        fields::find(&scan, &mut found);
        table::find(&scan, &mut found);
        if mode == ScanMode::Strict {
            base64::find(&code, &mut found);
        }
        // A quoted port has the syntax of quoted hex.
        found.candidates.retain(|candidate| {
            let mut offsets = candidate.parts.iter().flat_map(|part| &part.offsets);
            candidate.len() == 0 || offsets.any(|&at| endpoints.end(at).is_none())
        });
        if found.confidence() >= PLAUSIBLE {
            break;
        }
    }
    unquoted_escapes::find_verbatim(&raw, &mut found);
    vim::find(&text, &mut found);
    log_frames::find(&code, &mut found);
    if found.confidence() < PLAUSIBLE {
        packet_summary::find(text.bytes(), &mut found);
    }
    let numbers = log_numbers::find(&text, &raw, &endpoints, vocabulary);
    if !numbers.is_empty() {
        found.candidates.retain(|candidate| !log_numbers::is_json_text(&code, candidate));
    }
    rank::decide(&text, found, numbers)
}

fn dump_confidence(text: &NormalisedText) -> u8 {
    let mut found = Findings::default();
    dump::find(&preprocess::blank_decoration(text.bytes()), &mut found);
    found.confidence()
}
