//! Unquoted hex and Base64 without offsets.
//!
//! This module parses hex streams, pairs and groups. Consecutive hex lines are joined until a line
//! of words intervenes, which labels the next part. Within prose, only digits that are almost
//! certainly data are accepted.

pub(super) mod base64;
pub(super) mod fields;
mod lines;
pub(super) mod log_frames;
mod non_data;
mod runs;
pub(super) mod table;

use std::ops::Range;

use self::lines::{Entry, HexLines, Line};
use super::confidence;
use super::findings::{Findings, RawCandidate, RawError, RawPart};
use super::outcome::Family;
use crate::text::hextext::lex::{
    bytes::{hex_value, slice},
    endpoint::Endpoints,
    hex::{self, Cell},
    scan::Scan,
};

/// How `od -t a` prints the two NULs that start a typical message.
const NAMED_NULS: &[u8] = b" nul nul";

/// Maximum number of warnings of one kind.
const MAX_WARNINGS: usize = 3;

/// Finds plain hex.
pub(super) fn find(scan: &Scan, endpoints: &Endpoints, found: &mut Findings) {
    if let Some(at) = memchr::memmem::find(&scan.code, NAMED_NULS) {
        return found.errors.push(named_characters_error(at + 1));
    }
    let lines = HexLines::of(&scan.code, endpoints);
    let only_hex = [lines.words, lines.labelled, lines.notes.len(), lines.rejected] == [0; 4];
    if let Some(error) = lines.error {
        found.errors.push(error);
        return;
    }
    // Notes next to bytes do not lower the confidence, but lines of prose do.
    let mostly_hex = lines.leading >= lines.words;
    let fields = lines.are_fields(&scan.code);
    let layout = if fields { LabelRole::Fields } else { LabelRole::Parts };
    let wanted =
        |entry: &Entry| only_hex || fields || entry.is_certain || (entry.leads && mostly_hex);
    let mut groups = group(&scan.code, &lines, layout, wanted);
    drop_numbers(&mut groups);
    let mut stats = DigitStats::default();
    for (_, cells) in &groups {
        stats.observe(&scan.code, cells);
    }
    if let Some(candidate) = triples(scan, &groups) {
        return found.add(candidate);
    }
    let confidence = stats.score(only_hex, lines.leading > 0 && mostly_hex);
    if confidence == 0 {
        return;
    }
    let parts = match build_parts(&scan.code, &groups, confidence.min(confidence::ODD_DIGITS_ERROR))
    {
        Ok(parts) => parts,
        Err(error) => return found.errors.push(error),
    };
    let mut comments = scan.comments.clone();
    comments.extend(lines.notes.iter().cloned());
    if fields {
        comments.extend(lines.labels(&scan.code));
    }
    comments.sort_by_key(|comment| comment.start);
    let bits = stats.is_bits().then(|| bits(&scan.code, &groups));
    let mut warnings = ignored_digit_warnings(&lines, wanted);
    if stats.uneven && stats.longest <= 2 {
        warnings.extend(single_digit_warning(&scan.code, &groups));
    }
    found.add(RawCandidate {
        family: Family::Hex,
        notation: stats.name(),
        is_table: false,
        confidence: if bits.is_some() { confidence::BINARY_DIGITS_AS_HEX } else { confidence },
        evidence: if only_hex {
            "hex digits and separators only".into()
        } else {
            "the hex digits stand out from the surrounding text".into()
        },
        parts,
        warnings,
        comments: comments.clone(),
    });
    if let Some(parts) = bits {
        found.add(RawCandidate {
            family: Family::Binary,
            notation: "binary digits",
            is_table: false,
            confidence: confidence::BINARY_DIGITS,
            evidence: "the digits are all 0 or 1, eight per byte".into(),
            parts,
            warnings: Vec::new(),
            comments,
        });
    }
}

/// The error for `od -t a` output, which loses one bit of each byte.
fn named_characters_error(at: usize) -> RawError {
    RawError {
        at,
        confidence: confidence::OD_NAMES_ERROR,
        found: "character names from `od -t a`, which drops the high bit of each byte".into(),
        expected: "the output of `od -t x1`".into(),
    }
}

/// Drops single bytes next to a message; they are unrelated numbers, such as an exit status.
fn drop_numbers(groups: &mut Vec<Group<'_>>) {
    let n_digits = |group: &Group<'_>| {
        let widths = group.1.iter().map(|cell| match cell {
            Cell::Digits(range) => range.len(),
            _ => 0,
        });
        widths.sum::<usize>()
    };
    if groups.iter().any(|group| n_digits(group) >= 16) {
        groups.retain(|group| n_digits(group) > 2);
    }
}

/// Decodes each group into labelled parts.
fn build_parts(
    code: &[u8],
    groups: &[Group<'_>],
    confidence: u8,
) -> Result<Vec<RawPart>, RawError> {
    let mut parts = Vec::new();
    for (label, cells) in groups {
        let mut part = hex::join(code, cells.iter().copied(), confidence)?;
        part.label = label.clone();
        parts.extend(part.split_frames());
    }
    Ok(parts)
}

/// Decodes the groups as three-digit octal or decimal bytes, if they all have that form.
fn triples(scan: &Scan, groups: &[Group<'_>]) -> Option<RawCandidate> {
    let bases = [
        (8, "octal bytes", "groups of three octal digits up to 377"),
        (10, "decimal bytes", "groups of three decimal digits up to 255"),
    ];
    bases.into_iter().find_map(|(radix, notation, evidence)| {
        Some(RawCandidate {
            family: Family::Hex,
            notation,
            is_table: false,
            confidence: confidence::DIGIT_TRIPLES,
            evidence: evidence.into(),
            parts: triples_of(radix, &scan.code, groups)?,
            warnings: Vec::new(),
            comments: scan.comments.clone(),
        })
    })
}

/// Warns about single digits among pairs, which may be unpadded or may have lost a digit.
fn single_digit_warning(code: &[u8], groups: &[Group<'_>]) -> Option<(usize, String)> {
    let mut alone = groups.iter().flat_map(|(_, cells)| cells).filter_map(|cell| match cell {
        Cell::Digits(range) if range.len() == 1 => Some(range.start),
        _ => None,
    });
    let first = alone.next()?;
    let digit = String::from_utf8_lossy(slice(code, first..first + 1)).into_owned();
    let others = match alone.count() {
        0 => String::new(),
        n => format!(", and so are {n} more"),
    };
    Some((first, format!("the single digit `{digit}` is read as the byte 0{digit}{others}")))
}

/// Warns about digits that look like bytes but were ignored.
fn ignored_digit_warnings(
    lines: &HexLines,
    wanted: impl Fn(&Entry) -> bool,
) -> Vec<(usize, String)> {
    let mut warnings = Vec::new();
    for line in &lines.lines {
        let Line::Entry(entry) = line else { continue };
        let cells = lines.cells.get(entry.cells.clone()).unwrap_or_default();
        let pairs =
            cells.iter().filter(|cell| matches!(cell, Cell::Digits(range) if range.len() == 2));
        if let (false, Some(Cell::Digits(first)), 2..) =
            (wanted(entry), cells.first(), pairs.count())
        {
            let text = "ignored these digits because they are surrounded by text";
            warnings.push((first.start, text.to_owned()));
        }
    }
    warnings.truncate(MAX_WARNINGS);
    warnings
}

/// The label and cells of one part.
type Group<'a> = (Option<Range<usize>>, Vec<&'a Cell>);

/// How to interpret the words before digits.
#[derive(Clone, Copy, PartialEq, Eq)]
enum LabelRole {
    /// As the label of a new part.
    Parts,
    /// As the name of one field within a part.
    Fields,
}

/// The cells of each part, with its label.
fn group<'l>(
    code: &[u8],
    lines: &'l HexLines,
    layout: LabelRole,
    wanted: impl Fn(&Entry) -> bool,
) -> Vec<Group<'l>> {
    let mut groups: Vec<Group<'_>> = Vec::new();
    let mut label: Option<Range<usize>> = None;
    let mut open = false;
    for line in &lines.lines {
        match line {
            Line::Blank => {
                if let (true, Some((_, cells))) = (open, groups.last_mut()) {
                    cells.push(&Cell::Break);
                }
            }
            Line::Words(range)
                if layout == LabelRole::Fields
                    && fields::is_empty_field(slice(code, range.clone())) => {}
            Line::Words(range) => {
                label = Some(range.clone());
                open = false;
            }
            Line::Entry(entry) if wanted(entry) => {
                let cells = lines.cells.get(entry.cells.clone()).unwrap_or_default();
                let own = entry.label.clone();
                let own = own.filter(|_| layout == LabelRole::Parts);
                match groups.last_mut() {
                    Some((_, last)) if open && own.is_none() => last.extend(cells),
                    _ => groups.push((own.or(label.take()), cells.iter().collect())),
                }
                open = true;
            }
            Line::Gap(cells) => {
                let cells = lines.cells.get(cells.clone()).unwrap_or_default();
                match groups.last_mut() {
                    Some((_, last)) if open => last.extend(cells),
                    _ => groups.push((label.take(), cells.iter().collect())),
                }
                open = true;
            }
            // Digits within prose that are not data.
            Line::Entry(_) => open = false,
        }
    }
    groups
}

/// Statistics about the digit groups, from which the confidence is derived.
#[derive(Default)]
struct DigitStats {
    cells: usize,
    digits: usize,
    letters: bool,
    padded: bool,
    uneven: bool,
    width: Option<usize>,
    longest: usize,
    zeros: bool,
    not_bits: bool,
    uuid: bool,
    /// Whether any part has more than one group.
    has_row: bool,
}

impl DigitStats {
    fn observe(&mut self, code: &[u8], cells: &[&Cell]) {
        let mut all_bits = true;
        for cell in cells {
            let Cell::Digits(range) = cell else { continue };
            let digits = slice(code, range.clone());
            self.zeros |= self.cells == 0 && digits.starts_with(b"00");
            self.cells += 1;
            self.digits += digits.len();
            self.letters |= digits.iter().any(|digit| digit.is_ascii_alphabetic());
            self.padded |= digits.len() > 1 && digits.first() == Some(&b'0');
            self.uneven |= self.width.is_some_and(|width| width != digits.len());
            self.width = Some(digits.len());
            self.longest = self.longest.max(digits.len());
            all_bits &= digits.len().is_multiple_of(8)
                && digits.iter().all(|digit| matches!(digit, b'0' | b'1'));
        }
        self.not_bits |= !all_bits;
        self.has_row |= cells.len() > 1;
        let owned: Vec<Cell> = cells.iter().take(6).map(|cell| (*cell).clone()).collect();
        self.uuid |= self.cells == 5 && hex::is_uuid(&owned);
    }

    fn score(&self, only_hex: bool, annotated: bool) -> u8 {
        let hexlike = self.letters || self.padded;
        if self.cells == 0 {
            return 0;
        }
        if self.uuid {
            return confidence::UUID;
        }
        if !hexlike && self.uneven && self.longest <= 3 {
            // `0 18 116` is decimal. Without a three-digit group it may still be hex.
            return if self.longest <= 2 { confidence::UNEVEN_DECIMALS_AS_HEX } else { 0 };
        }
        // Decimal numbers that stand alone are ports, ids and counts.
        if !hexlike && !self.has_row && self.longest > 2 {
            return if only_hex && self.digits.is_multiple_of(2) {
                confidence::DECIMAL_NUMBER_AS_HEX
            } else {
                0
            };
        }
        match self.digits {
            8.. if only_hex => confidence::PLAIN_HEX,
            4.. if only_hex => confidence::SHORT_HEX,
            _ if only_hex => confidence::SINGLE_BYTE,
            // A single byte within prose is just a number.
            ..=2 => 0,
            16.. if self.zeros => confidence::HEX_WITH_ZEROS_IN_TEXT,
            8.. if annotated => confidence::ANNOTATED_HEX,
            _ if annotated && self.zeros => confidence::ANNOTATED_HEX,
            16.. => confidence::LONG_HEX_IN_TEXT,
            8.. => confidence::HEX_IN_TEXT,
            _ => confidence::SHORT_HEX_IN_TEXT,
        }
    }

    fn is_bits(&self) -> bool {
        self.digits >= 24 && !self.not_bits
    }

    fn name(&self) -> &'static str {
        match (self.cells, self.width) {
            (1, _) => "hex stream",
            (_, Some(2)) if !self.uneven => "hex bytes",
            _ => "hex groups",
        }
    }
}

/// Minimum number of three-digit groups, to avoid false positives.
const MIN_TRIPLES: usize = 12;

/// Decodes three-digit bytes in one radix. `od -An -b` prints them in octal.
fn triples_of(radix: u32, code: &[u8], groups: &[Group<'_>]) -> Option<Vec<RawPart>> {
    let mut parts = Vec::with_capacity(groups.len());
    let mut n_bytes = 0;
    for (label, cells) in groups {
        let mut part = RawPart { label: label.clone(), ..RawPart::default() };
        for cell in cells {
            match cell {
                Cell::Digits(range) if range.len() == 3 => {
                    let digits = std::str::from_utf8(slice(code, range.clone())).ok()?;
                    part.push(u8::from_str_radix(digits, radix).ok()?, range.start);
                    n_bytes += 1;
                }
                Cell::Digits(_) => return None,
                Cell::Gap(len, at) => part.push_gap(*len, *at),
                Cell::Break => {}
            }
        }
        parts.push(part);
    }
    (n_bytes >= MIN_TRIPLES).then_some(parts)
}

/// The same groups read as binary digits.
fn bits(code: &[u8], groups: &[Group<'_>]) -> Vec<RawPart> {
    let part = |cells: &Vec<&Cell>| {
        let mut part = RawPart::default();
        for cell in cells {
            match cell {
                Cell::Digits(range) => {
                    for start in range.clone().step_by(8) {
                        let digits = slice(code, start..start + 8).iter();
                        let value = digits.fold(0, |value, &digit| value << 1 | hex_value(digit));
                        part.push(value, start);
                    }
                }
                Cell::Gap(len, at) => part.push_gap(*len, *at),
                Cell::Break => {}
            }
        }
        part
    };
    groups.iter().map(|(_, cells)| part(cells)).collect()
}
