//! Numbers in the log messages that brokers and clients print for invalid input.
//!
//! The preceding words identify a number as a size, length, API key, version, correlation id or
//! limit. Converting it back to wire bytes lets `size = 1195725856` be recognised as `GET `.

use super::packet_summary::is_summary;
use crate::text::hextext::{
    lex::{
        bytes::{byte, line_end, slice, word_end},
        endpoint::Endpoints,
        scan::Scan,
    },
    normalise::NormalisedText,
    outcome::{LogNumber, NumberRole},
};

/// Number of preceding words that are examined.
const CONTEXT_WORDS: usize = 4;
/// Maximum number of results.
const MAX_NUMBERS: usize = 64;

/// Finds labelled numbers. The result is empty if they are all limits.
pub(crate) fn find(text: &NormalisedText, scan: &Scan, endpoints: &Endpoints) -> Vec<LogNumber> {
    let code = &scan.code;
    let mut numbers = Vec::new();
    let mut locator = text.locator();
    // The last words of the line, oldest first.
    let mut words: Vec<std::ops::Range<usize>> = Vec::new();
    let mut at = 0;
    while at < code.len() && numbers.len() < MAX_NUMBERS {
        if (at == 0 || byte(code, at - 1) == b'\n')
            && is_summary(slice(text.bytes(), at..line_end(code, at)))
        {
            at = line_end(code, at);
        }
        let here = byte(code, at);
        if here == b'\n' {
            words.clear();
        }
        if !here.is_ascii_alphanumeric() && here != b'_' {
            at += 1;
            continue;
        }
        let end = grouped_end(code, at);
        let range = at..end;
        at = end;
        let word = slice(code, range.clone());
        if !word.iter().all(|byte| byte.is_ascii_digit() || *byte == b',') {
            words.push(range);
            if words.len() > CONTEXT_WORDS {
                words.remove(0);
            }
            continue;
        }
        if endpoints.end(range.start).is_none()
            && let Some(number) = number(code, &range, &words)
        {
            let (value, role, bytes, start) = number;
            let label = words.first().map_or(start, |word| word.start);
            numbers.push(LogNumber {
                value,
                role,
                bytes,
                label: String::from_utf8_lossy(slice(code, label..start)).trim().to_owned(),
                place: locator.position(start),
            });
        }
        // The words before this number do not apply to the next one.
        words.clear();
        // Nor does its unit: `88 bytes @ 0`.
        let unit = at + 1..word_end(code, at + 1);
        if byte(code, at) == b' ' && is_word(code, &unit, b"bytes") {
            at = unit.end;
        }
    }
    if numbers.iter().all(|number| number.role == NumberRole::Limit) {
        numbers.clear();
    }
    numbers
}

/// Returns the end of a word, or of a number with thousands separators: `1,195,725,856`.
fn grouped_end(code: &[u8], at: usize) -> usize {
    let mut end = word_end(code, at);
    let is_number =
        |range: std::ops::Range<usize>| slice(code, range).iter().all(u8::is_ascii_digit);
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

/// Value, role, wire bytes and text offset.
type ParsedNumber = (i64, NumberRole, Vec<u8>, usize);

fn number(
    code: &[u8],
    range: &std::ops::Range<usize>,
    words: &[std::ops::Range<usize>],
) -> Option<ParsedNumber> {
    let before = |back: usize| range.start.checked_sub(back).map_or(b' ', |at| byte(code, at));
    let negative = before(1) == b'-' && !before(2).is_ascii_alphanumeric();
    // Part of a date, an address, a fraction.
    let previous = if negative { before(2) } else { before(1) };
    let after = (byte(code, range.end), byte(code, range.end + 1));
    if (before(2), before(1)) == (b'.', b'.') && before(3).is_ascii_digit() {
        // The end of a range, as in `(0..100000000)`.
        let limit = std::str::from_utf8(slice(code, range.clone())).ok()?.parse().ok()?;
        return Some((limit, NumberRole::Limit, Vec::new(), range.start));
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
    let start = range.start - usize::from(negative);
    let role = role_from_unit(code, value, range.end, words).or_else(|| role(code, words))?;
    let bytes = match role {
        NumberRole::Limit => Vec::new(),
        NumberRole::Size | NumberRole::CorrelationId | NumberRole::Count => {
            i32::try_from(value).ok()?.to_be_bytes().to_vec()
        }
        // Larger values can only be lengths of compact strings.
        NumberRole::StringLength => match i16::try_from(value) {
            Ok(value) => value.to_be_bytes().to_vec(),
            Err(_) => i32::try_from(value).ok()?.to_be_bytes().to_vec(),
        },
        NumberRole::ApiKey | NumberRole::ApiVersion => {
            i16::try_from(value).ok()?.to_be_bytes().to_vec()
        }
    };
    Some((value, role, bytes, start))
}

/// The role given by the words after a number: `expected 1735156090 bytes > 61 remaining bytes`.
fn role_from_unit(
    code: &[u8],
    value: i64,
    end: usize,
    words: &[std::ops::Range<usize>],
) -> Option<NumberRole> {
    let unit = end + 1..word_end(code, end + 1);
    let next = unit.end + 1..word_end(code, unit.end + 1);
    let is_any = |word: &std::ops::Range<usize>, names: &[&str]| {
        names.iter().any(|name| is_word(code, word, name.as_bytes()))
    };
    let is_rest = |word| is_any(word, &["remaining", "available", "left"]);
    let is_bytes = is_any(&unit, &["bytes"]);
    let verbs = ["expected", "expecting", "need", "needed", "wanted"];
    if byte(code, end) != b' ' {
        None
    } else if is_rest(&unit) || is_bytes && is_rest(&next) {
        Some(NumberRole::Limit)
    } else if !is_bytes || !is_any(words.last()?, &verbs) {
        None
    } else if matches!(value, 1 | 2 | 4 | 8) {
        // The width of an integer comes from the parser, not from the wire.
        Some(NumberRole::Limit)
    } else {
        Some(NumberRole::Size)
    }
}

fn role(code: &[u8], words: &[std::ops::Range<usize>]) -> Option<NumberRole> {
    let mut mentions_string = false;
    let mut mentions_array = false;
    let mut mentions_length = false;
    let mut mentions_version = false;
    let mut near = true;
    let mut precedes_size = false;
    for range in words.iter().rev() {
        let word = slice(code, range.clone()).to_ascii_lowercase();
        match word.as_slice() {
            b"maximum" | b"max" | b"largest" if precedes_size => return Some(NumberRole::Limit),
            b"than" | b"limit" | b"max" | b"maximum" | b"exceeds" | b"allowed" if near => {
                return Some(NumberRole::Limit);
            }
            b"size" | b"length" | b"len" | b"bytes" => mentions_length = true,
            b"negativearraysizeexception" => mentions_length = true,
            b"array" | b"collection" | b"elements" | b"entries" => mentions_array = true,
            b"byte" if mentions_array => return Some(NumberRole::Size),
            b"client_id" | b"clientid" | b"string" | b"topic" | b"name" => mentions_string = true,
            b"apikey" | b"api_key" => return Some(NumberRole::ApiKey),
            b"key" if words.iter().any(|word| is_word(code, word, b"api")) => {
                return Some(NumberRole::ApiKey);
            }
            b"correlationid" | b"correlation_id" | b"correlation" | b"corrid" => {
                return Some(NumberRole::CorrelationId);
            }
            b"version" | b"apiversion" | b"api_version" if near => mentions_version = true,
            b"is" | b"of" | b"the" | b"a" | b"was" => continue,
            _ => {}
        }
        // `a maximum size of`
        precedes_size = near && mentions_length;
        near = false;
    }
    match (mentions_length, mentions_string, mentions_version) {
        (true, ..) if mentions_array => Some(NumberRole::Count),
        (true, true, _) => Some(NumberRole::StringLength),
        (true, false, _) => Some(NumberRole::Size),
        (false, _, true) => Some(NumberRole::ApiVersion),
        _ => None,
    }
}

fn is_word(code: &[u8], range: &std::ops::Range<usize>, word: &[u8]) -> bool {
    slice(code, range.clone()).eq_ignore_ascii_case(word)
}
