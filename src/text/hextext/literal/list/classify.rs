//! Decides which number lists contain bytes, and names their source language.
//!
//! The text before a list on its line may give its type. Without a type, only long lists and
//! prefixed numbers qualify.

use std::collections::HashMap;

use std::ops::Range;

use super::List;
use crate::text::hextext::{
    confidence,
    findings::{Findings, RawCandidate, RawError},
    lex::{
        bytes::{byte, line_start, slice, word_end},
        scan::Scan,
    },
    outcome::Family,
};

/// Adds one candidate made of the lists that contain bytes.
pub(super) fn choose(scan: &Scan, lists: Vec<(u8, List)>, found: &mut Findings) {
    let mut kept: Vec<(u8, List)> = Vec::new();
    // A short list is a piece of the bytes if it is introduced like a list of bytes.
    let lead = |list: &List| list.open.map(|_| context(list, &scan.code).trim_ascii());
    let certain = lists
        .iter()
        .filter(|(confidence, list)| *confidence >= confidence::CERTAIN_LIST && list.elements > 1);
    let leads: HashMap<_, _> = certain.filter_map(|(it, list)| Some((lead(list)?, *it))).collect();
    let as_piece = |list: &List| {
        let lead = lead(list).filter(|lead| list.explicit > 0 || lead.ends_with(b"("))?;
        leads.get(lead).copied()
    };
    for (confidence, list) in lists {
        let confidence = confidence.max(as_piece(&list).unwrap_or(0));
        if list.out_of_range.is_some() {
            found.errors.extend(range_error(&list));
        } else if confidence > 0 {
            kept.push((confidence, list));
        }
    }
    let is_piece = |list: &List| is_byte_literal(list, &scan.code) || as_piece(list).is_some();
    let confidences = kept.iter().map(|(confidence, _)| *confidence);
    let best = confidences.max().unwrap_or(0);
    let lens = kept.iter().map(|(_, list)| list.part.bytes.len());
    let longest = lens.max().unwrap_or(0);
    // Next to long lists, a short one is probably an argument or an index.
    kept.retain(|(confidence, list)| {
        let is_short = longest >= 16 && list.part.bytes.len() < 4 && list.explicit == 0;
        confidence + 20 >= best && (!is_short || is_piece(list))
    });
    // A lone number next to a list is metadata, such as a checksum.
    if longest >= 16 && kept.iter().any(|(_, list)| list.elements > 1) {
        kept.retain(|(_, list)| list.elements > 1 || is_piece(list));
    }
    let Some((_, first)) = kept.first() else {
        return;
    };
    let notation = name(first, &scan.code);
    let wide = kept.iter().find(|(_, list)| list.wide > 0 && list.elements > 1);
    let wide = wide.map(|(_, list)| {
        let at = list.part.offsets.first().copied().unwrap_or(0);
        (at, "numbers with more than two hex digits are read in printed order".into())
    });
    let mut warnings: Vec<(usize, String)> = wide.into_iter().collect();
    for (_, list) in &mut kept {
        warnings.append(&mut list.warnings);
    }
    found.add(RawCandidate {
        family: Family::List,
        notation,
        is_table: false,
        confidence: best,
        evidence: evidence(&kept),
        warnings,
        comments: scan.comments.clone(),
        parts: kept
            .into_iter()
            .map(|(_, mut list)| {
                list.part.label = label(&list, &scan.code);
                list.part
            })
            .collect(),
    });
}

/// Returns the error for an out-of-range number in a list that is otherwise almost all bytes.
fn range_error(list: &List) -> Option<RawError> {
    let (at, text) = list.out_of_range.as_ref()?;
    // Eight-digit elements are binary.
    let bits = list.width == Some(8) && !list.uneven;
    (!bits && list.elements >= 8 && list.n_out_of_range * 8 <= list.elements).then(|| RawError {
        at: *at,
        confidence: confidence::LIST_RANGE_ERROR,
        found: format!("the number {text} in a list of bytes"),
        expected: "a value from -128 to 255".into(),
    })
}

/// Confidence that the list contains bytes; 0 if it does not.
pub(super) fn score(list: &List, code: &[u8]) -> u8 {
    let n = list.elements;
    if n == 1 && !is_byte_literal(list, code) {
        return if list.hex == 1 && list.part.bytes.len() >= 4 {
            confidence::HEX_INTEGER
        } else {
            0
        };
    }
    // F# lists are bracketed; durations such as `10y` rarely are.
    if list.years > 0 && (list.open.is_none() || n < 4) {
        return 0;
    }
    let typed = typed(list, code).is_some();
    // Outranks reading the `\u` characters as strings.
    if (list.paired == n || list.unicode > 0) && n >= 4 {
        return confidence::CHARACTER_LIST;
    }
    match list.indexed {
        0 => {}
        // Outranks the parsers that would match only some of the elements.
        indexed if indexed == n && n >= 4 => return confidence::INDEXED_LIST,
        // A number before only the first element labels the list and is not an index.
        1 if n > 1 => {}
        _ => return 0,
    }
    if list.explicit > 0 || list.hex > 0 {
        return match n {
            2..=3 if !typed && list.open.is_none() => confidence::FEW_HEX_NUMBERS,
            4..=7 if list.hours == n && !typed => confidence::NUMBERS_LIKE_HOURS,
            _ if list.casts > 0 || typed || list.open.is_some() => confidence::BYTE_LIST,
            _ => confidence::HEX_NUMBERS,
        };
    }
    let even_padding = list.padded > 0 && !list.uneven && list.width == Some(3);
    if list.padded > 0 && !even_padding || is_in_hex_row(list, code) {
        return 0;
    }
    // Uniformly two-digit elements could also be unprefixed hex.
    let ambiguous = !list.uneven && list.width == Some(2) && !typed;
    match (list.open.is_some(), list.casts > 0 || typed) {
        (_, true) => confidence::BYTE_LIST,
        _ if list.rows > 0 && list.uneven && n >= 4 => confidence::DECIMAL_ROWS,
        (true, _) if ambiguous => confidence::BRACKETED_TWO_DIGIT_DECIMALS,
        (true, _) if n >= 8 => confidence::BRACKETED_DECIMALS,
        (true, _) if n >= 4 => confidence::FEW_BRACKETED_DECIMALS,
        (false, _) if ambiguous && n >= 4 => confidence::TWO_DIGIT_DECIMALS,
        (false, _) if n >= 8 && list.commas + 1 >= n => confidence::DECIMALS_WITH_COMMAS,
        (false, _) if n >= 8 => confidence::DECIMALS_WITH_SPACES,
        (false, _) if n >= 4 && list.commas + 1 >= n => confidence::FEW_DECIMALS,
        _ => 0,
    }
}

/// Whether two-digit numbers are hex pairs that happen to have no letter: the text calls them hex,
/// or their row goes on with a pair that has one, as in `68 65 6c`.
fn is_in_hex_row(list: &List, code: &[u8]) -> bool {
    let offsets = &list.part.offsets;
    let (Some(&first), Some(&last)) = (offsets.first(), offsets.last()) else {
        return false;
    };
    let is_pair_at = |at: usize| {
        let before = at.checked_sub(1).map_or(b' ', |at| byte(code, at));
        let word = slice(code, at..word_end(code, at));
        !before.is_ascii_alphanumeric() && word.len() == 2 && word.iter().all(u8::is_ascii_hexdigit)
    };
    let step = offsets.get(1).map_or(0, |second| second.saturating_sub(first));
    let has_neighbour = matches!(step, 3 | 4)
        && (is_pair_at(last + step) || first.checked_sub(step).is_some_and(is_pair_at));
    let is_called_hex =
        || memchr::memmem::find(&context(list, code).to_ascii_lowercase(), b"hex").is_some();
    list.width == Some(2) && !list.uneven && list.signed == 0 && (has_neighbour || is_called_hex())
}

/// Whether the list directly follows the constructor of a byte array, and so is data however short.
pub(super) fn is_byte_literal(list: &List, code: &[u8]) -> bool {
    let constructors: [&[u8]; 6] =
        [b"[]byte", b"[]uint8", b"byte[]", b"byteArrayOf", b"bytes(", b"bytearray("];
    let context = context(list, code).trim_ascii_end();
    list.open.is_some() && constructors.iter().any(|name| context.ends_with(name))
}

/// The text before the list on its line.
fn context<'a>(list: &List, code: &'a [u8]) -> &'a [u8] {
    let Some(open) = list.open.or_else(|| list.part.offsets.first().copied()) else {
        return b"";
    };
    slice(code, line_start(code, open, 160).max(list.from)..open)
}

/// Returns the notation name if the text before the list declares a byte type.
fn typed(list: &List, code: &[u8]) -> Option<&'static str> {
    let context = context(list, code);
    let table: [(&[u8], &str); 20] = [
        (b"[]byte", "Go []byte"),
        (b"[]uint8", "Go []byte"),
        (b"byteArrayOf", "Kotlin byteArrayOf"),
        (b"Array[Byte]", "Scala Array[Byte]"),
        (b"Uint8Array", "JavaScript Uint8Array"),
        (b"Array(", "Scala Array"),
        (b"byte[]", "Java byte[]"),
        (b"sbyte[]", "C# sbyte[]"),
        (b"\"data\"", "JSON Buffer"),
        (b"Buffer", "JavaScript Buffer"),
        (b"uint8_t", "C array"),
        (b"char", "C array"),
        (b"UInt8", "Swift [UInt8]"),
        (b"vec!", "Rust byte array"),
        (b"u8", "Rust byte array"),
        (b"&[", "Rust byte array"),
        (b"bytearray(", "Python bytearray list"),
        (b"bytes(", "Python bytes list"),
        (b"bytes", "list of bytes"),
        (b"payload", "list of bytes"),
    ];
    if context.ends_with(b"&") && list.open.is_some() {
        return Some("Rust byte array");
    }
    table
        .iter()
        .find(|(mark, _)| memchr::memmem::find(context, mark).is_some())
        .map(|(_, name)| *name)
}

fn name(list: &List, code: &[u8]) -> &'static str {
    if let Some(name) = typed(list, code) {
        return name;
    }
    match list {
        _ if list.first_index.is_some() => "list with indexes",
        _ if list.indexed > 0 => "JSON of a typed array",
        _ if list.casts > 0 => "list with casts",
        _ if list.hex == 1 && list.elements == 1 => "hex literal",
        _ if list.hex == list.elements => "0x list",
        _ if list.hex > 0 => "list of hex and decimal numbers",
        _ if list.chars > 0 => "list with characters",
        _ if list.signed > 0 => "list of signed numbers",
        _ => "list of decimal numbers",
    }
}

fn evidence(kept: &[(u8, List)]) -> String {
    let elements: usize = kept.iter().map(|(_, list)| list.elements).sum();
    let lists = if kept.len() == 1 { String::new() } else { format!(" in {} lists", kept.len()) };
    let signed = kept.iter().any(|(_, list)| list.signed > 0);
    let range = if signed { "-128..=255" } else { "0..=255" };
    format!("{elements} elements{lists}, all of them in {range}")
}

/// The words before the list, up to its bracket.
fn label(list: &List, code: &[u8]) -> Option<Range<usize>> {
    let open = list.open?;
    let start = line_start(code, open, 160).max(list.from);
    let text = slice(code, start..open);
    // The `::` in `std::array{` does not end a label.
    let is_path = |at: usize| byte(text, at) == b':' && byte(text, at.saturating_sub(1)) == b':';
    let len = text
        .iter()
        .rposition(|byte| matches!(byte, b'=' | b':'))
        .filter(|&at| !is_path(at))
        .unwrap_or(0);
    text.iter().take(len).any(|byte| byte.is_ascii_alphabetic()).then_some(start..start + len)
}
