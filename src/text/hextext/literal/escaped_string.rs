//! Strings with escapes: `b'\x00\x04test'`, `"\0\x12"`, `'\u0000'`, `echo -ne '\x00'`.
//!
//! Each string value that encodes bytes is one part. Where languages disagree (on how many digits
//! `\x` and `\0` take), each interpretation becomes a candidate. `\u` up to 00ff is a single byte,
//! since that is how binary data ends up in such strings; higher characters are encoded as UTF-8.
//! U+FFFD is an error, because the original bytes are lost.

use std::ops::Range;

use super::concatenation;
use super::interpolation::{self, Expansion};
use super::quoted_hex;
use super::unquoted_escapes::{self, is_bytea};
use crate::text::hextext::{
    confidence,
    findings::{Findings, RawCandidate, RawError, RawPart},
    lex::{
        bytes::{byte, line_start, slice},
        ellipsis, gdb_repeats,
        scan::{Scan, StringLiteral, has_byte_escape},
        unescape::{self, Decimal, EscapeRules},
    },
    outcome::Family,
    size_prefix::are_frames,
};

/// Finds strings with escapes or, if there are none, escapes outside quotes.
pub(crate) fn find(scan: &Scan, found: &mut Findings) {
    let ByteStrings { mut values, mut labels, first } = ByteStrings::of(scan);
    let quoted = first.is_some();
    if !quoted {
        values = unquoted_escapes::find(scan);
        labels = values.iter().map(|_| None).collect();
    }
    let rules = rules(scan, &values, first);
    let named = |rules: EscapeRules| match (rules, first) {
        (EscapeRules::Decimal, _) => "string with decimal escapes",
        (EscapeRules::Haskell, _) => "Haskell string",
        (_, Some(string)) => name(scan, string, &values),
        (_, None) => unquoted_escapes::NOTATION,
    };
    let confidence = if quoted { confidence::QUOTED_ESCAPES } else { confidence::UNQUOTED_ESCAPES };
    let mut candidate = match read(scan, &values, rules, TrailingDots::Elided, confidence) {
        Ok(candidate) => candidate,
        Err(error) => return found.errors.push(error),
    };
    for (part, label) in candidate.parts.iter_mut().zip(labels) {
        part.label = label;
    }
    candidate.notation = named(rules);
    let mut add_alternative = |rules: EscapeRules, dots: TrailingDots, evidence: &str| {
        let Ok(mut other) =
            read(scan, &values, rules, dots, confidence::ESCAPES_OF_ANOTHER_LANGUAGE)
        else {
            return;
        };
        if !other.same_bytes(&candidate) {
            other.notation = named(rules);
            other.evidence = evidence.into();
            found.add(other);
        }
    };
    let decimal = || EscapeRules::detect_decimal(scan, &values) != Decimal::No;
    // C has no `b'…'`. In Python and Rust, `\x` takes exactly two digits.
    let may_be_c = first
        .is_none_or(|string| !slice(&scan.code, string.prefix.clone()).eq_ignore_ascii_case(b"b"));
    let others = [EscapeRules::Common, EscapeRules::Latin1, EscapeRules::Rust, EscapeRules::Echo]
        .into_iter()
        .chain(may_be_c.then_some(EscapeRules::C))
        .chain(decimal().then_some(EscapeRules::Decimal));
    // Haskell's named escapes are unambiguous, so no alternatives apply.
    let is_named = rules == EscapeRules::Haskell;
    for other in others.filter(|&other| other != rules && !is_named) {
        add_alternative(other, TrailingDots::Elided, other.evidence());
    }
    if quoted {
        add_alternative(rules, TrailingDots::Verbatim, "if the trailing dots are data");
    }
    if let Some(restored) = with_last_zeros(&scan.code, &candidate) {
        found.add(restored);
    }
    found.add(candidate);
}

/// gdb does not print the zero that ends a char array. This alternative has it wherever the size prefix
/// counts one more byte. Only decoding can confirm it, since the size may be wrong instead.
fn with_last_zeros(code: &[u8], printed: &RawCandidate) -> Option<RawCandidate> {
    let lacks_zero = |part: &RawPart| {
        part.gaps.is_empty()
            && part.offsets.first().is_some_and(|&at| follows_history_number(slice(code, 0..at)))
            && are_frames(&[&part.bytes[..], &[0]].concat())
    };
    let mut restored = printed.parts.iter().any(lacks_zero).then(|| printed.clone())?;
    restored.confidence -= 1;
    restored.evidence = "if gdb omitted a final zero".into();
    for part in restored.parts.iter_mut().filter(|part| lacks_zero(part)) {
        part.push(0, *part.offsets.last()?);
    }
    Some(restored)
}

/// Whether `before` ends as in `$1 = "`.
fn follows_history_number(before: &[u8]) -> bool {
    let name = before.strip_suffix(b" = \"").unwrap_or_default();
    let n_digits = name.iter().rev().take_while(|byte| byte.is_ascii_digit()).count();
    n_digits > 0 && name.iter().rev().nth(n_digits) == Some(&b'$')
}

/// The string values that encode bytes.
#[derive(Default)]
struct ByteStrings<'a> {
    /// For each value, the text ranges of its pieces.
    values: Vec<Vec<Range<usize>>>,
    labels: Vec<Option<Range<usize>>>,
    /// The first literal of the first value.
    first: Option<&'a StringLiteral>,
}

impl<'a> ByteStrings<'a> {
    fn of(scan: &'a Scan) -> ByteStrings<'a> {
        let mut found_strings = ByteStrings::default();
        for strings in concatenation::chains_with_characters(scan) {
            let Some(head) = strings.first() else {
                continue;
            };
            // In `printf '%b' '...'` the format string is not part of the output.
            let (head, strings) = match strings {
                [format, head, ..] if is_format(scan, format) => (head, strings.get(1..)),
                _ => (head, Some(strings)),
            };
            let strings = strings.unwrap_or_default();
            if strings.iter().any(|string| encodes_bytes(scan, string)) {
                let pieces = strings.iter().map(|string| string.body.clone());
                found_strings.values.push(pieces.collect());
                found_strings.labels.push(concatenation::label(scan, head));
                found_strings.first = found_strings.first.or(Some(head));
            }
        }
        found_strings
    }
}

/// How to interpret an ellipsis at the end of a string.
#[derive(Clone, Copy, PartialEq, Eq)]
enum TrailingDots {
    /// As omitted bytes.
    Elided,
    /// As data, which only decoding can confirm.
    Verbatim,
}

/// Whether a string is a `printf` format for the strings that follow it.
fn is_format(scan: &Scan, string: &StringLiteral) -> bool {
    matches!(slice(&scan.code, string.body.clone()), b"%b" | b"%s" | b"%b\\n" | b"%s\\n")
}

/// Whether a string is meant to encode bytes.
fn encodes_bytes(scan: &Scan, string: &StringLiteral) -> bool {
    let body = slice(&scan.code, string.body.clone());
    match slice(&scan.code, string.prefix.clone()) {
        b"b" | b"B" | b"rb" | b"br" if !body.is_empty() => {
            // `b'00000012'` is the output of `hexlify`, which is parsed as quoted hex.
            has_byte_escape(body) || !quoted_hex::is_hex(&scan.code, string)
        }
        b"x" | b"X" => false,
        _ => has_byte_escape(body) && !is_bytea(body),
    }
}

/// Infers the escape dialect from the text.
fn rules(scan: &Scan, values: &[Vec<Range<usize>>], first: Option<&StringLiteral>) -> EscapeRules {
    if values.iter().flatten().any(|body| {
        let body = slice(&scan.code, body.clone());
        memchr::memchr_iter(b'\\', body)
            .any(|at| unescape::is_named(body, at + 1) || byte(body, at + 1) == b'&')
    }) {
        return EscapeRules::Haskell;
    }
    if EscapeRules::detect_decimal(scan, values) == Decimal::Certain {
        return EscapeRules::Decimal;
    }
    let Some(first) = first else {
        return EscapeRules::Common;
    };
    let line = slice(&scan.code, line_start(&scan.code, first.start, 200)..first.start);
    let has = |mark: &[u8]| memchr::memmem::find(line, mark).is_some();
    if has(b"echo ") || has(b"%b") {
        return EscapeRules::Echo;
    }
    // An unpadded `\0` in a `b"..."` literal indicates Rust; languages with octal escapes pad it.
    let rust = slice(&scan.code, first.prefix.clone()) == b"b" && first.quote == b'"';
    let short = values.iter().flatten().any(|body| {
        let body = slice(&scan.code, body.clone());
        memchr::memmem::find_iter(body, b"\\0").any(|at| !byte(body, at + 2).is_ascii_digit())
    });
    if rust && short { EscapeRules::Rust } else { EscapeRules::Common }
}

fn read(
    scan: &Scan,
    values: &[Vec<Range<usize>>],
    rules: EscapeRules,
    dots: TrailingDots,
    confidence: u8,
) -> Result<RawCandidate, RawError> {
    let mut parts = Vec::with_capacity(values.len());
    let mut warnings = Vec::new();
    let mut escapes = 0;
    let mut repeated = 0;
    for bodies in values {
        let mut part = RawPart::default();
        for body in bodies {
            let idx = scan.strings.partition_point(|string| string.body.start < body.start);
            if let Some([left, right]) = scan.strings.get(idx.saturating_sub(1)..=idx)
                && !part.bytes.is_empty()
                && concatenation::has_variable_between(scan, left, right)
            {
                part.push_gap(None, left.end());
            }
            let variables = interpolation::find(scan, body);
            let mut take = |piece: Range<usize>, part: &mut RawPart| {
                let (count, wide) = unescape::append(scan, piece, rules, part)?;
                escapes += count;
                if let Some(at) = wide {
                    let text = "a non-ASCII character is read as its UTF-8 bytes";
                    warnings.push((at, text.to_owned()));
                }
                Ok(())
            };
            let mut from = body.start;
            for variable in &variables {
                if variable.value != Expansion::Literal {
                    take(from..variable.range.start, &mut part)?;
                    from = variable.range.end;
                }
                if variable.value == Expansion::Unknown {
                    part.push_gap(None, variable.range.start);
                }
            }
            take(from..body.end, &mut part)?;
            warnings.extend(variables.iter().filter_map(|found| found.warning(scan)));
            repeat(scan, body, &mut repeated, &mut part);
        }
        if let Some(body) = bodies.last() {
            mark_truncation(scan, body, dots, &mut part);
        }
        parts.push(part);
    }
    warnings.truncate(3);
    Ok(RawCandidate {
        family: Family::Escaped,
        notation: "",
        is_table: false,
        confidence,
        evidence: format!("{escapes} escapes"),
        parts,
        warnings,
        comments: scan.comments.clone(),
    })
}

/// Repeats the character that precedes gdb's `<repeats 16 times>`.
fn repeat(scan: &Scan, body: &Range<usize>, repeated: &mut usize, part: &mut RawPart) {
    let Some((count, _)) = gdb_repeats::at(&scan.code, body.end + 1) else {
        return;
    };
    let more = count.saturating_sub(1);
    match (part.bytes.last().copied(), repeated.saturating_add(more)) {
        (Some(last), all @ ..=gdb_repeats::MAX_REPEATED_BYTES) => {
            *repeated = all;
            for _ in 0..more {
                part.push(last, body.start);
            }
        }
        _ => part.push_gap(Some(more as u64), body.end),
    }
}

/// Turns an ellipsis at the end of a string, or directly after it (`"..."...`), into a gap.
fn mark_truncation(scan: &Scan, body: &Range<usize>, dots: TrailingDots, part: &mut RawPart) {
    let quote = slice(&scan.code, body.end..body.end + 1);
    if !matches!(quote, b"\"" | b"'" | b"`") {
        return unquoted_escapes::mark_ellipsis(&scan.code, body, part);
    }
    let after = gdb_repeats::at(&scan.code, body.end + 1).map_or(body.end + 1, |(_, end)| end);
    if byte(&scan.code, after) == b'.'
        && let Some((_, missing)) = ellipsis::at(&scan.code, after)
    {
        return part.push_gap(missing, after);
    }
    let Some((start, missing)) = ellipsis::tail(&scan.code, body.clone()) else {
        return;
    };
    if dots == TrailingDots::Elided {
        let len = part.offsets.partition_point(|&at| at < start);
        part.truncate(len);
        part.push_gap(missing, start);
    }
}

fn name(scan: &Scan, first: &StringLiteral, values: &[Vec<Range<usize>>]) -> &'static str {
    let line = slice(&scan.code, line_start(&scan.code, first.start, 200)..first.start);
    let has = |mark: &[u8]| memchr::memmem::find(line, mark).is_some();
    let uses = |escape: &[u8]| {
        let mut bodies = values.iter().flatten();
        bodies.any(|body| memchr::memmem::find(slice(&scan.code, body.clone()), escape).is_some())
    };
    let octal = || (b'0'..=b'7').any(|digit| uses(&[b'\\', digit]));
    match slice(&scan.code, first.prefix.clone()) {
        b"b" | b"B" if first.quote == b'"' => "b\"...\" literal",
        b"b" | b"B" | b"rb" | b"br" => "Python bytes literal",
        b"$" => "shell $'...' string",
        _ if has(b"printf") => "printf escapes",
        _ if has(b"echo") => "echo -e escapes",
        _ if uses(b"\\u") => "string with \\u escapes",
        _ if !uses(b"\\x") && octal() => "string with octal escapes",
        _ => "string with \\x escapes",
    }
}
