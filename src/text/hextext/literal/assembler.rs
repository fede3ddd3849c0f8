//! Assembler data directives as `gcc -S` emits them: `.string "\022"`, `.zero 3`, `.value 4608`.
//!
//! Each label starts a new part. `.string` and `.asciz` append an implicit NUL; `.ascii` does not.
//! Text with only `.byte` directives is left to the list parser.

use std::ops::Range;

use crate::text::hextext::{
    confidence,
    findings::{Findings, RawCandidate, RawPart},
    lex::{
        bytes::{byte, line_end, slice},
        gdb_repeats,
        number::{self, Number},
        scan::Scan,
        unescape::{self, EscapeRules},
    },
    outcome::Family,
};

/// Minimum number of bytes, to avoid false positives.
const MIN_BYTES: usize = 4;

/// The operand type of a directive.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Operand {
    /// Strings.
    Text,
    /// NUL-terminated strings.
    NulTerminated,
    /// A count of zero bytes.
    Zeros,
    /// Little-endian integers of the given size in bytes.
    Numbers(usize),
}

/// The data directives of the GNU assembler.
const DIRECTIVES: [(&[u8], Operand); 20] = [
    (b".ascii", Operand::Text),
    (b".string", Operand::NulTerminated),
    (b".string8", Operand::NulTerminated),
    (b".asciz", Operand::NulTerminated),
    (b".zero", Operand::Zeros),
    (b".skip", Operand::Zeros),
    (b".space", Operand::Zeros),
    (b".byte", Operand::Numbers(1)),
    (b".1byte", Operand::Numbers(1)),
    (b".value", Operand::Numbers(2)),
    (b".short", Operand::Numbers(2)),
    (b".half", Operand::Numbers(2)),
    (b".hword", Operand::Numbers(2)),
    (b".2byte", Operand::Numbers(2)),
    (b".long", Operand::Numbers(4)),
    (b".int", Operand::Numbers(4)),
    (b".4byte", Operand::Numbers(4)),
    (b".quad", Operand::Numbers(8)),
    (b".xword", Operand::Numbers(8)),
    (b".8byte", Operand::Numbers(8)),
];

/// Finds assembler data and returns whether there is any. `scan` must retain quotes and comments.
pub(crate) fn find(scan: &Scan, found: &mut Findings) -> bool {
    let mut parser = DirectiveParser {
        scan,
        parts: Vec::new(),
        is_open: false,
        label: None,
        n_zeros: 0,
        word: None,
        has_non_byte_directive: false,
    };
    let mut at = 0;
    while at < scan.code.len() {
        let end = line_end(&scan.code, at);
        parser.line(at..end);
        at = end + 1;
    }
    let DirectiveParser { mut parts, word, has_non_byte_directive, .. } = parser;
    // Drop the program's string constants if there is also binary data.
    if parts.iter().any(|part| !is_text(part)) {
        parts.retain(|part| !is_text(part));
    }
    let len: usize = parts.iter().map(|part| part.bytes.len()).sum();
    if len < MIN_BYTES || !has_non_byte_directive {
        return false;
    }
    let warning = "words are read as little-endian (least significant byte first)";
    found.add(RawCandidate {
        family: Family::Escaped,
        notation: "assembler data",
        is_table: false,
        confidence: confidence::ASSEMBLER,
        evidence: "data directives of an assembler".into(),
        parts,
        warnings: word.map(|at| (at, warning.to_owned())).into_iter().collect(),
        comments: Vec::new(),
    });
    true
}

fn is_text(part: &RawPart) -> bool {
    let text = part.bytes.trim_suffix(b"\0");
    text.iter().all(|b| matches!(b, b'\t' | b'\n' | 0x20..=0x7e))
}

struct DirectiveParser<'a, 'b> {
    scan: &'a Scan<'b>,
    parts: Vec<RawPart>,
    /// Whether the next directive continues the last part.
    is_open: bool,
    label: Option<Range<usize>>,
    n_zeros: usize,
    /// Offset of the first multi-byte integer.
    word: Option<usize>,
    /// Whether a directive other than `.byte` was seen.
    has_non_byte_directive: bool,
}

impl DirectiveParser<'_, '_> {
    fn line(&mut self, line: Range<usize>) {
        let code = &self.scan.code;
        let blanks = |from: usize| {
            let rest = slice(code, from..line.end).iter();
            from + rest.take_while(|b| b.is_ascii_whitespace()).count()
        };
        let mut at = blanks(line.start);
        let word = |at: usize| {
            let rest = slice(code, at..line.end).iter();
            at + rest.take_while(|b| b.is_ascii_alphanumeric() || b"._$".contains(b)).count()
        };
        let mut end = word(at);
        if end > at && byte(code, end) == b':' {
            self.is_open = false;
            self.label = Some(at..end);
            at = blanks(end + 1);
            end = word(at);
        }
        if at >= line.end {
            return;
        }
        let name = slice(code, at..end);
        let known = DIRECTIVES.iter().find(|(directive, _)| *directive == name);
        let read = known.and_then(|(_, data)| self.data(*data, blanks(end)..line.end));
        // An address operand or a non-data line ends the part.
        if read.is_none() {
            self.is_open = false;
            self.label = None;
        }
    }

    /// Reads the operands of a directive.
    fn data(&mut self, data: Operand, operands: Range<usize>) -> Option<()> {
        let mut read = RawPart::default();
        match data {
            Operand::Text | Operand::NulTerminated => self.strings(data, operands, &mut read)?,
            Operand::Zeros => {
                let count = self.number(operands.start)?.0;
                let count = usize::try_from(count).ok()?;
                self.n_zeros = self.n_zeros.saturating_add(count);
                if self.n_zeros <= gdb_repeats::MAX_REPEATED_BYTES {
                    (0..count).for_each(|_| read.push(0, operands.start))
                } else {
                    read.push_gap(Some(count as u64), operands.start)
                }
            }
            Operand::Numbers(size) => self.numbers(size, operands, &mut read)?,
        }
        self.has_non_byte_directive |= data != Operand::Numbers(1);
        if !self.is_open {
            self.is_open = true;
            self.parts.push(RawPart { label: self.label.take(), ..RawPart::default() });
        }
        let part = self.parts.last_mut()?;
        let len = part.bytes.len();
        part.bytes.append(&mut read.bytes);
        part.offsets.append(&mut read.offsets);
        let gaps = read.gaps.into_iter();
        part.gaps.extend(gaps.map(|(before, n, at)| (len + before, n, at)));
        Some(())
    }

    fn strings(&mut self, data: Operand, operands: Range<usize>, read: &mut RawPart) -> Option<()> {
        let code = &self.scan.code;
        let mut at = operands.start;
        loop {
            let start = (byte(code, at) == b'"').then_some(at + 1)?;
            let mut end = start;
            while end < operands.end && byte(code, end) != b'"' {
                end += 1 + usize::from(byte(code, end) == b'\\');
            }
            if end >= operands.end {
                return None;
            }
            unescape::append(self.scan, start..end, EscapeRules::Common, read).ok()?;
            if data == Operand::NulTerminated {
                read.push(0, end);
            }
            match self.next_operand(end + 1, operands.end) {
                Some(next) => at = next,
                None => return Some(()),
            }
        }
    }

    fn numbers(&mut self, size: usize, operands: Range<usize>, read: &mut RawPart) -> Option<()> {
        let mut at = operands.start;
        loop {
            let (value, end) = self.number(at)?;
            let bytes = value.to_le_bytes();
            let (kept, rest) = bytes.split_at_checked(size)?;
            // Reject values that do not fit in `size` bytes.
            let sign = if value < 0 { 0xff } else { 0 };
            if rest.iter().any(|b| *b != sign) {
                return None;
            }
            kept.iter().for_each(|&b| read.push(b, at));
            if size > 1 {
                self.word = self.word.or(Some(at));
            }
            match self.next_operand(end, operands.end) {
                Some(next) => at = next,
                None => return Some(()),
            }
        }
    }

    /// Returns the number at `at` and its end offset.
    fn number(&self, at: usize) -> Option<(i128, usize)> {
        let code = &self.scan.code;
        let negative = byte(code, at) == b'-';
        let found = number::read(code, at + usize::from(negative))?;
        let value = match found.number {
            Number::Digits(digits) => {
                let digits = std::str::from_utf8(slice(code, digits)).ok()?;
                u64::from_str_radix(digits, 16).ok()?
            }
            Number::Value(value) | Number::Decimal(value, _) => value,
        };
        let value = i128::from(value);
        Some((if negative { -value } else { value }, found.end))
    }

    /// Returns the start of the next operand, if a comma follows.
    fn next_operand(&self, at: usize, end: usize) -> Option<usize> {
        let code = &self.scan.code;
        let skip = |from: usize| {
            let rest = slice(code, from..end).iter();
            from + rest.take_while(|b| matches!(b, b' ' | b'\t')).count()
        };
        let at = skip(at);
        (byte(code, at) == b',').then(|| skip(at + 1))
    }
}
