//! Numbers in the log messages that brokers and clients print for invalid input.
//!
//! Its label identifies a number as a size, length, API key, version, correlation id or limit.
//! Converting it back to wire bytes lets `size = 1195725856` be recognised as `GET `.

use std::ops::Range;

use super::{
    log_label::{Label, is_any, is_generic, is_size},
    packet_summary::is_summary,
};
use crate::text::hextext::{
    findings::RawCandidate,
    lex::{
        bytes::{byte, line_end, slice, word_end},
        endpoint::Endpoints,
        scan::Scan,
    },
    normalise::NormalisedText,
    outcome::{Family, LogNumber, NumberRole},
};

/// Number of preceding words that a result quotes.
const QUOTED_WORDS: usize = 4;
/// Maximum number of results.
const MAX_NUMBERS: usize = 64;

/// The knowledge of protocols that a caller lends to the search.
#[derive(Clone, Copy)]
pub(crate) struct Vocabulary {
    /// Looks up the key of an API by its name.
    pub api_key: fn(&str) -> Option<i16>,
    /// Whether the bytes of a size are certainly the start of another protocol.
    pub starts_protocol: fn([u8; 4]) -> bool,
}

/// A number whose position is not resolved yet.
struct RawNumber {
    value: i64,
    role: NumberRole,
    at: usize,
}

/// Finds labelled numbers. The result is empty if they are all limits.
pub(crate) fn find(
    text: &NormalisedText,
    scan: &Scan,
    endpoints: &Endpoints,
    vocabulary: Vocabulary,
) -> Vec<LogNumber> {
    let code = &scan.code;
    let mut numbers = Vec::<LogNumber>::new();
    let mut locator = text.locator();
    let mut label = Label::default();
    // The offsets of the words since the last number of the line.
    let mut word_starts = Vec::new();
    // Whether the last word is a member or setting that is named only `size`.
    let mut follows_size = false;
    let mut at = 0;
    while at < code.len() && numbers.len() < MAX_NUMBERS {
        if (at == 0 || byte(code, at - 1) == b'\n')
            && is_summary(slice(text.bytes(), at..line_end(code, at)))
        {
            at = line_end(code, at);
        }
        let here = byte(code, at);
        if here == b'\n' {
            let key = numbers.last().filter(|number| number.role == NumberRole::ApiKey);
            label = Label::new(key.is_some_and(|key| key.place.line == locator.position(at).line));
            word_starts.clear();
        } else if matches!(here, b',' | b';') && slice(code, at + 1..at + 6) != b" got " {
            label.clear();
        }
        if !here.is_ascii_alphanumeric() && here != b'_' {
            at += separator_len(code, at);
            continue;
        }
        let range = at..grouped_end(code, at);
        at = range.end;
        let word = slice(code, range.clone());
        let is_number = word.iter().all(|byte| byte.is_ascii_digit() || *byte == b',');
        let found = if !is_number {
            named_api(code, &range, &label, vocabulary)
        } else if endpoints.end(range.start).is_none() {
            let spells_protocol = |value| {
                let size = i32::try_from(value).map(i32::to_be_bytes);
                follows_size && size.is_ok_and(vocabulary.starts_protocol)
            };
            number(code, &range, &label, spells_protocol)
        } else {
            None
        };
        if let Some(RawNumber { value, role, at }) = found
            && let Some(bytes) = wire_bytes(value, role)
        {
            let from = word_starts.iter().rev().take(QUOTED_WORDS).min().copied().unwrap_or(at);
            let label = String::from_utf8_lossy(slice(code, from..at)).trim().to_owned();
            numbers.push(LogNumber { value, role, bytes, label, place: locator.position(at) });
        }
        follows_size = false;
        if is_number {
            // The words before this number do not apply to the next one.
            label.clear();
            word_starts.clear();
            // Nor does its unit: `88 bytes @ 0`.
            let unit = at + 1..word_end(code, at + 1);
            if byte(code, at) == b' ' && is_any(slice(code, unit.clone()), &["bytes"]) {
                at = unit.end;
            }
        } else if is_generic(word) && is_member_or_setting(code, &range) {
            label.clear();
            follows_size = is_size(word);
        } else {
            label.push(word);
            word_starts.push(range.start);
        }
    }
    if numbers.iter().all(|number| number.role == NumberRole::Limit) {
        numbers.clear();
    }
    numbers
}

/// Whether `candidate` is only text in which JSON has escaped a character such as `=` or `>`.
pub(crate) fn is_json_text(code: &[u8], candidate: &RawCandidate) -> bool {
    let mut bytes = candidate.parts.iter().flat_map(|part| &part.bytes);
    let mut offsets = candidate.parts.iter().flat_map(|part| &part.offsets);
    candidate.family == Family::Escaped
        && bytes.all(|byte| byte.is_ascii_graphic() || byte.is_ascii_whitespace())
        && offsets.any(|&at| slice(code, at..at + 2) == b"\\u")
}

/// The length of the text at `at` that is no word. JSON may write `=` as `\u003d`.
fn separator_len(code: &[u8], at: usize) -> usize {
    match code.get(at..) {
        Some([b'\\', b'u', b'0', b'0', ..]) => 6,
        Some([b'\\', b't', ..]) => 2,
        _ => 1,
    }
}

/// Whether `word` is the whole name of a member, as in `"size":`, or ends that of a setting, as in
/// `batch.size`.
fn is_member_or_setting(code: &[u8], word: &Range<usize>) -> bool {
    match slice(code, 0..word.start) {
        [.., letter, b'.'] => letter.is_ascii_lowercase(),
        // The quotes of JSON within a JSON string are escaped.
        [.., quote @ (b'"' | b'\'')] => {
            let mut after = code.iter().skip(word.end).filter(|byte| !b"\\ \t".contains(byte));
            after.next() == Some(quote) && after.next() == Some(&b':')
        }
        _ => false,
    }
}

/// The key of the API that `word` names after a label such as `apiKey:`. Kafka writes `LIST_OFFSETS`.
fn named_api(
    code: &[u8],
    word: &Range<usize>,
    label: &Label<'_>,
    vocabulary: Vocabulary,
) -> Option<RawNumber> {
    if !label.is_api_key() {
        return None;
    }
    let name = String::from_utf8_lossy(slice(code, word.clone())).replace('_', "");
    let key = (vocabulary.api_key)(&name)?;
    Some(RawNumber { value: key.into(), role: NumberRole::ApiKey, at: word.start })
}

/// Returns the end of a word, or of a number with thousands separators: `1,195,725,856`.
fn grouped_end(code: &[u8], at: usize) -> usize {
    let mut end = word_end(code, at);
    let is_number = |range: Range<usize>| slice(code, range).iter().all(u8::is_ascii_digit);
    if !(1..=3).contains(&(end - at)) || !is_number(at..end) {
        return end;
    }
    while byte(code, end) == b','
        && word_end(code, end + 1) == end + 4
        && is_number(end + 1..end + 4)
    {
        end += 4;
    }
    end
}

/// The number in `range`, if it has a label or `spells_protocol`.
fn number(
    code: &[u8],
    range: &Range<usize>,
    label: &Label<'_>,
    spells_protocol: impl Fn(i64) -> bool,
) -> Option<RawNumber> {
    let before = |back: usize| range.start.checked_sub(back).map_or(b' ', |at| byte(code, at));
    let negative = before(1) == b'-' && !before(2).is_ascii_alphanumeric();
    // Part of a date, an address, a fraction.
    let previous = if negative { before(2) } else { before(1) };
    let after = (byte(code, range.end), byte(code, range.end + 1));
    if (before(2), before(1)) == (b'.', b'.') && before(3).is_ascii_digit() {
        // The end of a range, as in `(0..100000000)`.
        let limit = std::str::from_utf8(slice(code, range.clone())).ok()?.parse().ok()?;
        return Some(RawNumber { value: limit, role: NumberRole::Limit, at: range.start });
    }
    if previous.is_ascii_alphanumeric()
        || matches!(previous, b'.' | b'-' | b'/')
        || (matches!(after.0, b'.' | b':' | b'-' | b'/') && after.1.is_ascii_digit())
    {
        return None;
    }
    let digits = std::str::from_utf8(slice(code, range.clone())).ok()?;
    let value: i64 = digits.replace(',', "").parse().ok()?;
    let value = if negative { -value } else { value };
    let role = role_from_unit(code, value, range.end, label).or_else(|| label.role());
    let role = role.or_else(|| spells_protocol(value).then_some(NumberRole::Size))?;
    Some(RawNumber { value, role, at: range.start - usize::from(negative) })
}

/// Returns `None` if `value` is too large for its role.
fn wire_bytes(value: i64, role: NumberRole) -> Option<Vec<u8>> {
    let bytes = match role {
        NumberRole::Limit => Vec::new(),
        NumberRole::Size
        | NumberRole::FieldLength
        | NumberRole::CorrelationId
        | NumberRole::Count => i32::try_from(value).ok()?.to_be_bytes().to_vec(),
        // Larger values can only be lengths of compact strings.
        NumberRole::StringLength => match i16::try_from(value) {
            Ok(value) => value.to_be_bytes().to_vec(),
            Err(_) => i32::try_from(value).ok()?.to_be_bytes().to_vec(),
        },
        NumberRole::ApiKey | NumberRole::ApiVersion => {
            i16::try_from(value).ok()?.to_be_bytes().to_vec()
        }
    };
    Some(bytes)
}

/// The role given by the words after a number: `expected 1735156090 bytes > 61 remaining bytes`.
fn role_from_unit(code: &[u8], value: i64, end: usize, label: &Label<'_>) -> Option<NumberRole> {
    let unit = end + 1..word_end(code, end + 1);
    let next = slice(code, unit.end + 1..word_end(code, unit.end + 1));
    // In `len=300 remaining=2`, the word is the label of the next number.
    let is_label = byte(code, unit.end) == b'=';
    let unit = slice(code, unit);
    let is_rest = |word| is_any(word, &["remaining", "available", "left"]);
    let is_bytes = is_any(unit, &["bytes"]);
    if byte(code, end) != b' ' || is_label {
        None
    } else if is_rest(unit) || is_bytes && is_rest(next) {
        Some(NumberRole::Limit)
    } else if !is_bytes || !label.is_expectation() {
        None
    } else if matches!(value, 1 | 2 | 4 | 8) {
        // The width of an integer comes from the parser, not from the wire.
        Some(NumberRole::Limit)
    } else {
        Some(NumberRole::Size)
    }
}
