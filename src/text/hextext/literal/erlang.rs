//! Erlang and Elixir binaries: `<<0,0,0,18>>`, `<<-1:32/signed>>`, `<<3::16, "bar"::binary>>`.
//!
//! Each non-empty `<<...>>` is one part. Widths are never guessed: an integer without a size has 8
//! bits. A variable or an expression becomes a gap of its declared size, and so does the trailing
//! `...` that `inspect` prints. A `<<` that is not followed by segments (a here-document or shift) is
//! skipped.

use std::ops::Range;

use crate::text::hextext::{
    confidence,
    findings::{Findings, RawCandidate, RawError, RawPart},
    lex::{
        bytes::{byte, hex_value, line_start, slice, word_end},
        ellipsis,
        scan::{Scan, StringLiteral},
        unescape::{self, EscapeRules},
    },
    outcome::Family,
};

/// Finds binaries.
pub(crate) fn find(scan: &Scan, found: &mut Findings) {
    let mut parts = Vec::new();
    let mut sized = 0;
    let mut elixir = false;
    let mut warnings = Vec::new();
    let mut at = 0;
    let mut budget = BASE_BUDGET + scan.code.len().saturating_mul(BUDGET_PER_BYTE);
    while let Some(len) = memchr::memmem::find(scan.code.get(at..).unwrap_or_default(), b"<<") {
        let start = at + len;
        let mut parser = BinaryParser {
            scan,
            at: start + 2,
            bits: BitWriter::default(),
            sized: 0,
            elixir: false,
            budget,
            too_wide: None,
        };
        let read = parser.segments();
        if let Some(segment) = parser.too_wide {
            found.errors.push(too_wide(scan, segment));
            return;
        }
        if read.is_none() {
            at = start + 2;
            continue;
        }
        at = parser.at;
        budget = parser.budget;
        sized += parser.sized;
        elixir |= parser.elixir;
        if parser.bits.count > 0 {
            let bits = parser.bits.count;
            warnings.push((start, format!("ignored {bits} trailing bits that do not fill a byte")));
        }
        let mut part = parser.bits.part;
        let line = line_start(&scan.code, start, 80);
        part.label = Some(line..start).filter(|range| is_label(slice(&scan.code, range.clone())));
        parts.push(part);
    }
    let bytes: usize = parts.iter().map(|part| part.bytes.len()).sum();
    let evidence = match sized {
        0 => format!("{bytes} bytes between << and >>"),
        _ => format!("{bytes} bytes between << and >>, {sized} segments with an explicit size"),
    };
    found.add(RawCandidate {
        family: Family::BitSyntax,
        notation: if elixir { "Elixir binary" } else { "Erlang binary" },
        is_table: false,
        confidence: confidence::BIT_SYNTAX,
        evidence,
        parts,
        warnings,
        comments: scan.comments.clone(),
    });
}

/// Whether the text before a binary is `name = ` or `name: `.
fn is_label(text: &[u8]) -> bool {
    let text = text.trim_ascii_end();
    matches!(text.last(), Some(b'=' | b':')) && text.iter().any(u8::is_ascii_alphabetic)
}

/// Packs bits into bytes.
#[derive(Default)]
struct BitWriter {
    part: RawPart,
    pending: u8,
    count: u32,
    /// Text offset of the first pending bit.
    from: usize,
}

impl BitWriter {
    /// Appends the low `width` bits of `value`, most significant first, sign-extending beyond 64.
    fn push(&mut self, value: i64, width: u32, at: usize) {
        for idx in (0..width).rev() {
            let bit = (value >> idx.min(63)) & 1;
            if self.count == 0 {
                self.from = at;
            }
            self.pending = self.pending << 1 | bit as u8;
            self.count += 1;
            if self.count == 8 {
                self.part.push(self.pending, self.from);
                self.count = 0;
            }
        }
    }
}

struct BinaryParser<'a> {
    scan: &'a Scan<'a>,
    at: usize,
    bits: BitWriter,
    sized: usize,
    elixir: bool,
    /// Remaining output budget, in bytes.
    budget: usize,
    /// The segment that exceeded the budget.
    too_wide: Option<Range<usize>>,
}

/// A segment's value before its size is known.
enum SegmentValue {
    Integer(i64),
    Float(f64),
    Text(Range<usize>),
    Variable,
    Nested,
}

/// A segment's size and type specifiers.
#[derive(Default)]
struct SegmentSpec {
    size: Option<u32>,
    little: bool,
    float: bool,
    bytes: bool,
    utf16: bool,
}

impl BinaryParser<'_> {
    /// Reads up to `>>`. Returns `None` if this is not a binary.
    fn segments(&mut self) -> Option<()> {
        // Segments must be separated by commas.
        let (mut is_separated, mut has_comma) = (true, false);
        loop {
            self.skip_space();
            match byte(&self.scan.code, self.at) {
                b'>' if byte(&self.scan.code, self.at + 1) == b'>' => {
                    self.at += 2;
                    return Some(());
                }
                b',' => {
                    (is_separated, has_comma) = (true, true);
                    self.at += 1;
                }
                // Keep the bytes read so far if the paste ends inside the binary.
                // Without a comma, `<<` is more likely Ruby's append operator.
                0 if !self.bits.part.bytes.is_empty() && has_comma => {
                    self.bits.part.mark_unclosed(self.at);
                    return Some(());
                }
                // An ellipsis needs no preceding comma.
                b'.' | b'[' | b'(' => self.segment()?,
                _ if is_separated => {
                    is_separated = false;
                    self.segment()?;
                }
                _ => return None,
            }
        }
    }

    fn skip_space(&mut self) {
        while byte(&self.scan.code, self.at).is_ascii_whitespace() {
            self.at += 1;
        }
    }

    fn segment(&mut self) -> Option<()> {
        let start = self.at;
        if let Some((end, len)) = ellipsis::at(&self.scan.code, start) {
            self.bits.part.push_gap(len, start);
            self.at = end;
            return Some(());
        }
        let value = self.value()?;
        let spec = self.spec();
        self.sized += usize::from(spec.size.is_some());
        match value {
            SegmentValue::Integer(value) if spec.float => self.float(value as f64, &spec, start),
            SegmentValue::Integer(value) => {
                let width = spec.size.unwrap_or(8);
                self.reserve(1, width, start)?;
                if spec.little && width.is_multiple_of(8) {
                    let mut rest = value;
                    for _ in 0..width / 8 {
                        self.bits.push(rest & 0xff, 8, start);
                        rest >>= 8;
                    }
                } else {
                    self.bits.push(value, width, start);
                }
            }
            SegmentValue::Float(value) => self.float(value, &spec, start),
            SegmentValue::Text(body) => {
                let width = match spec.size {
                    Some(size) if !spec.bytes => size,
                    _ if spec.utf16 => 16,
                    _ => 8,
                };
                let mut text = RawPart::default();
                unescape::append(self.scan, body, EscapeRules::Common, &mut text).ok()?;
                self.reserve(text.bytes.len(), width, start)?;
                for (value, at) in text.bytes.into_iter().zip(text.offsets) {
                    self.bits.push(i64::from(value), width, at);
                }
            }
            SegmentValue::Variable => {
                let bits = spec.size.map(|size| if spec.bytes { size * 8 } else { size });
                let len =
                    bits.filter(|bits| bits.is_multiple_of(8)).map(|bits| u64::from(bits / 8));
                self.bits.part.push_gap(len, start);
            }
            SegmentValue::Nested => {}
        }
        Some(())
    }

    /// Charges `count` values of `width` bits to the budget.
    fn reserve(&mut self, count: usize, width: u32, start: usize) -> Option<()> {
        let bytes = count.saturating_mul(width as usize) / 8;
        let left = self.budget.checked_sub(bytes);
        if left.is_none() {
            self.too_wide = Some(start..self.at);
        }
        self.budget = left?;
        Some(())
    }

    fn float(&mut self, value: f64, spec: &SegmentSpec, at: usize) {
        let bytes = match spec.size {
            Some(32) => (value as f32).to_be_bytes().to_vec(),
            _ => value.to_be_bytes().to_vec(),
        };
        for byte in bytes {
            self.bits.push(i64::from(byte), 8, at);
        }
    }

    fn value(&mut self) -> Option<SegmentValue> {
        let code = &self.scan.code;
        match byte(code, self.at) {
            b'"' | b'\'' | b'`' => {
                let idx = self.scan.strings.partition_point(|s| s.body.start <= self.at);
                let string: &StringLiteral = self.scan.strings.get(idx)?;
                if string.prefix.end != self.at {
                    return None;
                }
                self.at = string.end();
                Some(SegmentValue::Text(string.body.clone()))
            }
            b'$' | b'?' => {
                // `$k` and `?k` are characters, `?\n` an escaped one.
                let (value, len) = match byte(code, self.at + 1) {
                    b'\\' => (unescape::simple(byte(code, self.at + 2))?, 3),
                    plain @ 0x21..=0x7e => (plain, 2),
                    _ => return None,
                };
                self.at += len;
                Some(SegmentValue::Integer(i64::from(value)))
            }
            b'<' if byte(code, self.at + 1) == b'<' => {
                // Flatten a nested binary into this one. Only one level is allowed, which bounds
                // recursion.
                self.at += 2;
                let mut inner = BinaryParser {
                    scan: self.scan,
                    at: self.at,
                    bits: std::mem::take(&mut self.bits),
                    sized: 0,
                    elixir: false,
                    budget: self.budget,
                    too_wide: None,
                };
                let read = inner.nested_segments();
                self.budget = inner.budget;
                self.too_wide = inner.too_wide;
                self.bits = inner.bits;
                self.at = inner.at;
                read.map(|()| SegmentValue::Nested)
            }
            b'(' => {
                // An expression is not evaluated.
                let mut depth = 0;
                let len = code.iter().skip(self.at).take(MAX_EXPRESSION_LEN).position(|&it| {
                    depth += i32::from(it == b'(') - i32::from(it == b')');
                    depth == 0
                })?;
                self.at += len + 1;
                Some(SegmentValue::Variable)
            }
            b'-' | b'0'..=b'9' => self.number(),
            b'_' | b'a'..=b'z' | b'A'..=b'Z' => {
                self.at = word_end(code, self.at);
                Some(SegmentValue::Variable)
            }
            _ => None,
        }
    }

    /// Reads the segments of a nested binary, rejecting further nesting.
    fn nested_segments(&mut self) -> Option<()> {
        loop {
            self.skip_space();
            match byte(&self.scan.code, self.at) {
                b'>' if byte(&self.scan.code, self.at + 1) == b'>' => {
                    self.at += 2;
                    return Some(());
                }
                b',' => self.at += 1,
                b'<' => return None,
                _ => self.segment()?,
            }
        }
    }

    fn number(&mut self) -> Option<SegmentValue> {
        let code = &self.scan.code;
        let negative = byte(code, self.at) == b'-';
        let start = self.at + usize::from(negative);
        let end = word_end(code, start);
        let word: String = slice(code, start..end)
            .iter()
            .filter(|byte| **byte != b'_')
            .map(|&byte| char::from(byte))
            .collect();
        let sign = if negative { -1 } else { 1 };
        self.at = end;
        if byte(code, end) == b'.' && byte(code, end + 1).is_ascii_digit() {
            self.at = word_end(code, end + 1);
            let text = std::str::from_utf8(slice(code, start..self.at)).ok()?;
            return Some(SegmentValue::Float(text.parse::<f64>().ok()? * sign as f64));
        }
        let value = if byte(code, end) == b'#' {
            self.at = word_end(code, end + 1);
            let digits = std::str::from_utf8(slice(code, end + 1..self.at)).ok()?;
            let radix = word.parse().ok().filter(|radix| (2..=36).contains(radix))?;
            u64::from_str_radix(digits, radix).ok()?
        } else {
            let radix = |digits: &str, radix| u64::from_str_radix(digits, radix).ok();
            match word.get(..2) {
                Some("0x" | "0X") => radix(word.get(2..)?, 16)?,
                Some("0b") => radix(word.get(2..)?, 2)?,
                Some("0o") => radix(word.get(2..)?, 8)?,
                _ => radix(&word, 10)?,
            }
        };
        Some(SegmentValue::Integer((value as i64).wrapping_mul(sign)))
    }

    /// Reads `:32/signed-little`, `:: 32`, `::size(4)-unit(8)`, `/utf8`.
    fn spec(&mut self) -> SegmentSpec {
        let mut spec = SegmentSpec::default();
        let mut unit = 1;
        self.skip_space();
        let code = &self.scan.code;
        if !matches!(byte(code, self.at), b':' | b'/') {
            return spec;
        }
        self.elixir |= byte(code, self.at + 1) == b':';
        loop {
            match byte(code, self.at) {
                b':' | b'/' | b'-' | b' ' | b'*' => self.at += 1,
                b'0'..=b'9' | b'a'..=b'z' | b'_' | b'A'..=b'Z' => {
                    let end = word_end(code, self.at);
                    let word = slice(code, self.at..end);
                    self.at = end;
                    let argument = self.argument();
                    match word {
                        b"little" => spec.little = true,
                        b"float" => spec.float = true,
                        b"binary" | b"bytes" => spec.bytes = true,
                        b"utf16" => spec.utf16 = true,
                        b"native" => spec.little = true,
                        b"size" => spec.size = argument.or(spec.size),
                        b"unit" => unit = argument.unwrap_or(1),
                        digits => {
                            if let Some(size) = decimal(digits) {
                                spec.size = Some(size);
                            }
                        }
                    }
                }
                _ => break,
            }
        }
        spec.size = spec.size.map(|size| size.saturating_mul(unit).min(MAX_SEGMENT_BITS));
        spec
    }

    fn argument(&mut self) -> Option<u32> {
        let code = &self.scan.code;
        if !matches!(byte(code, self.at), b'(' | b':') {
            return None;
        }
        let end = word_end(code, self.at + 1);
        let value = decimal(slice(code, self.at + 1..end));
        value?;
        self.at = end + usize::from(byte(code, end) == b')');
        value
    }
}

const MAX_EXPRESSION_LEN: usize = 80;

/// Maximum segment width in bits. No Kafka integer exceeds 128, and without a limit a hostile size
/// could produce any number of zeros.
const MAX_SEGMENT_BITS: u32 = 4096;

/// Output budget for a whole paste: a base amount plus an allowance per input byte. It stops many
/// wide segments from bypassing [`MAX_SEGMENT_BITS`].
const BASE_BUDGET: usize = 1 << 16;
const BUDGET_PER_BYTE: usize = 8;

fn too_wide(scan: &Scan, segment: Range<usize>) -> RawError {
    let text = slice(&scan.code, segment.start..segment.end.min(segment.start + 32));
    RawError {
        at: segment.start,
        confidence: confidence::BIT_SYNTAX,
        found: format!("segments as wide as `{}`", String::from_utf8_lossy(text)),
        expected: format!("at most {BUDGET_PER_BYTE} bytes for each character of the paste"),
    }
}

fn decimal(digits: &[u8]) -> Option<u32> {
    // Checked digit by digit: `parse` would also take a sign.
    digits
        .iter()
        .try_fold(0u32, |value, &digit| {
            if !digit.is_ascii_digit() {
                return None;
            }
            value.checked_mul(10)?.checked_add(u32::from(hex_value(digit)))
        })
        .filter(|_| !digits.is_empty())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::text::hextext::lex::scan::{ScanMode, scan};

    fn read(text: &str) -> Vec<Vec<u8>> {
        let mut found = Findings::default();
        find(&scan(text.as_bytes(), &[], ScanMode::Strict), &mut found);
        let candidates = found.candidates.into_iter();
        candidates.flat_map(|s| s.parts).map(|part| part.bytes).collect()
    }

    #[test]
    fn segments_use_their_declared_width() {
        assert_eq!(
            read(r#"<<18:32, 3 :: 16, "ab"::binary, -1:32/signed-integer, 16#ff, $k>>"#),
            [b"\0\0\0\x12\0\x03ab\xff\xff\xff\xff\xffk".to_vec()]
        );
        assert_eq!(read("<<1:4, 2:4, 258::little-16, 0x12::size(16)>>"), [[0x12, 2, 1, 0, 0x12]]);
        assert_eq!(read("<<1.5:64/float>>"), [1.5f64.to_be_bytes()]);
        assert_eq!(read("<< <<1,2>>/binary, 3 >>"), [[1, 2, 3]]);
    }

    #[test]
    fn many_wide_segments_are_refused() {
        let count = 1000;
        for text in [
            format!("<<{}>>", "1:4096,".repeat(count)),
            format!("<<\"{}\":4096>>", "a".repeat(count)),
            format!("<< <<{}>> >>", "1:4096,".repeat(count)),
            "<<1:4096>>".repeat(count),
        ] {
            let mut found = Findings::default();
            find(&scan(text.as_bytes(), &[], ScanMode::Strict), &mut found);
            assert_eq!((found.candidates.len(), found.errors.len()), (0, 1));
        }
        assert_eq!(read("<<0:4096>>"), [[0; 512]]);
    }

    #[test]
    fn skips_text_that_is_not_a_binary() {
        assert_eq!(read("cat <<EOF\nx << 3; <<1,2>>"), [[1, 2]]);
        assert_eq!(read("<<>> <<"), Vec::<Vec<u8>>::new());
    }

    #[test]
    fn variables_and_ellipses_become_gaps() {
        let mut found = Findings::default();
        let text = b"<<1, Len:32, 2, ...>>";
        find(&scan(text, &[], ScanMode::Strict), &mut found);
        let part = &found.candidates[0].parts[0];
        assert_eq!(part.gaps, [(1, Some(4), 5), (2, None, 16)]);
    }
}
