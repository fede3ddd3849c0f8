//! Decodes the escapes in a string body according to a language's [`EscapeRules`].
//!
//! Each byte is located at its escape or character. A malformed escape is an error, unless the
//! paste ends in the middle of it.

use std::ops::Range;

use super::bytes::{byte, hex_value, slice};
use super::scan::Scan;
use crate::text::hextext::{
    confidence,
    findings::{RawError, RawPart},
    normalise::Substitution,
};

/// The language-specific rules for escapes, mainly how many digits each one takes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum EscapeRules {
    /// `\x` takes two, `\0` up to two more octal digits: Python, Go, JavaScript, printf.
    Common,
    /// Like `Common`, but `\0` is always a NUL: Rust.
    Rust,
    /// Like `Common`, but `\0` takes up to three more digits: `echo -e`, `printf %b`.
    Echo,
    /// `\x` takes all digits that follow: C.
    C,
    /// Like `Common`, but a character up to U+00FF is one byte: text decoded as Latin-1, as Python
    /// and JavaScript print it.
    Latin1,
    /// `\` takes up to three decimal digits: OCaml, Lua.
    Decimal,
    /// `\` takes decimal digits or the name of a control character, `\&` is empty: Haskell.
    Haskell,
}

/// Whether numeric escapes are decimal.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Decimal {
    No,
    /// They are valid as both decimal and octal.
    Maybe,
    Certain,
}

impl EscapeRules {
    /// The assumption made by an alternative candidate that uses these rules.
    pub(crate) fn evidence(self) -> &'static str {
        match self {
            EscapeRules::Common => "if \\x takes two digits and \\ up to three octal ones",
            EscapeRules::Rust => "if \\0 takes no further digits, as in Rust",
            EscapeRules::Echo => "if \\0 takes three further digits, as in echo -e",
            EscapeRules::C => "if \\x takes all hex digits that follow, as in C",
            EscapeRules::Latin1 => "if characters up to U+00FF are one byte each",
            EscapeRules::Decimal => "if \\ takes decimal digits, as in OCaml and Lua",
            EscapeRules::Haskell => "if \\ takes decimal digits and names, as in Haskell",
        }
    }

    /// Determines whether the numeric escapes in these strings can or must be decimal.
    pub(crate) fn detect_decimal(scan: &Scan<'_>, values: &[Vec<Range<usize>>]) -> Decimal {
        let mut result = Decimal::No;
        for body in values.iter().flatten() {
            let body = slice(&scan.code, body.clone());
            let mut at = 0;
            while let Some(len) = memchr::memchr(b'\\', body.get(at..).unwrap_or_default()) {
                at += len + 1;
                let digits = slice(body, at..body.len().min(at + 3));
                let count = digits.iter().take_while(|b| b.is_ascii_digit()).count();
                let digits = digits.get(..count).unwrap_or_default();
                match (byte(body, at), count) {
                    (b'x' | b'u', _) => return Decimal::No,
                    // Unpadded decimal escapes never have a leading zero.
                    (b'0', 2) => return Decimal::No,
                    (_, 0) => {}
                    _ if decimal(digits).is_none() => return Decimal::No,
                    _ if digits.iter().any(|digit| matches!(digit, b'8' | b'9')) => {
                        result = Decimal::Certain;
                    }
                    _ if result == Decimal::No => result = Decimal::Maybe,
                    _ => {}
                }
                at += 1;
            }
        }
        result
    }
}

/// Parses decimal digits as a byte.
fn decimal(digits: &[u8]) -> Option<u8> {
    std::str::from_utf8(digits).ok()?.parse().ok()
}

/// Whether a three-letter Haskell control character name is at `at`. Two-letter names are too
/// easily confused with ordinary text.
pub(crate) fn is_named(text: &[u8], at: usize) -> bool {
    control_name(text, at).is_some_and(|(_, len)| len == 3)
}

/// The ASCII control character names, indexed by code.
const CONTROL_NAMES: [&[u8]; 32] = [
    b"NUL", b"SOH", b"STX", b"ETX", b"EOT", b"ENQ", b"ACK", b"BEL", b"BS", b"HT", b"LF", b"VT",
    b"FF", b"CR", b"SO", b"SI", b"DLE", b"DC1", b"DC2", b"DC3", b"DC4", b"NAK", b"SYN", b"ETB",
    b"CAN", b"EM", b"SUB", b"ESC", b"FS", b"GS", b"RS", b"US",
];

/// The name of a control character at `at`: its value and its length.
fn control_name(text: &[u8], at: usize) -> Option<(u8, usize)> {
    let rest = slice(text, at..text.len().min(at + 3));
    if !rest.first()?.is_ascii_uppercase() {
        return None;
    }
    if rest.starts_with(b"DEL") {
        return Some((0x7f, 3));
    }
    // `\SOH` is one character, not `\SO` and a letter.
    let names = (0u8..).zip(CONTROL_NAMES);
    let longest =
        names.filter(|(_, name)| rest.starts_with(name)).max_by_key(|(_, name)| name.len());
    longest.map(|(value, name)| (value, name.len()))
}

/// Appends the bytes of a string body to a part. Returns the number of escapes and the offset of
/// the first multi-byte character.
pub(crate) fn append(
    scan: &Scan<'_>,
    body: Range<usize>,
    rules: EscapeRules,
    part: &mut RawPart,
) -> Result<(usize, Option<usize>), RawError> {
    let unescaper = Unescaper {
        code: &scan.code,
        substitutions: scan.substitutions(&body),
        end: body.end,
        rules,
        part,
        escapes: 0,
        wide: None,
    };
    unescaper.body(body.start)
}

/// Decodes a single-character escape.
pub(crate) fn simple(letter: u8) -> Option<u8> {
    Some(match letter {
        b'n' => b'\n',
        b't' => b'\t',
        b'r' => b'\r',
        b'a' => 0x07,
        b'b' => 0x08,
        b'f' => 0x0c,
        b'v' => 0x0b,
        b'e' | b'E' => 0x1b,
        b'\\' | b'"' | b'\'' | b'`' | b'$' | b'#' | b'?' | b'/' => letter,
        _ => return None,
    })
}

struct Unescaper<'a, 'b> {
    code: &'a [u8],
    /// The remaining characters that normalisation replaced.
    substitutions: &'a [Substitution],
    end: usize,
    rules: EscapeRules,
    part: &'b mut RawPart,
    escapes: usize,
    /// Offset of the first multi-byte character.
    wide: Option<usize>,
}

impl Unescaper<'_, '_> {
    fn body(mut self, from: usize) -> Result<(usize, Option<usize>), RawError> {
        let mut at = from;
        while at < self.end {
            if let Some(end) = self.restore_original(at) {
                at = end;
                continue;
            }
            at = match byte(self.code, at) {
                b'\\' => self.escape(at)?,
                b'\n' | b'\r' => at + 1,
                0..=0x7f => {
                    self.part.push(byte(self.code, at), at);
                    at + 1
                }
                _ => self.character(at)?,
            };
        }
        Ok((self.escapes, self.wide))
    }

    /// If normalisation replaced the character at `at`, emits the original and returns the end of
    /// the replacement.
    fn restore_original(&mut self, at: usize) -> Option<usize> {
        while let [earlier, rest @ ..] = self.substitutions
            && earlier.at.start < at
        {
            self.substitutions = rest;
        }
        let substitution =
            self.substitutions.first().filter(|substitution| substitution.at.start == at)?;
        if !substitution.original.is_ascii() {
            self.wide = self.wide.or(Some(at));
        }
        for &value in &substitution.original {
            self.part.push(value, at);
        }
        Some(substitution.at.end)
    }

    fn escape(&mut self, at: usize) -> Result<usize, RawError> {
        self.escapes += 1;
        if self.rules == EscapeRules::Haskell
            && byte(self.code, at + 1).is_ascii_uppercase()
            && let Some((value, len)) = control_name(self.code, at + 1)
        {
            self.part.push(value, at);
            return Ok(at + 1 + len);
        }
        match byte(self.code, at + 1) {
            b'&' if self.rules == EscapeRules::Haskell => Ok(at + 2),
            b'0'..=b'9' if matches!(self.rules, EscapeRules::Decimal | EscapeRules::Haskell) => {
                self.decimal(at)
            }
            b'x' => self.hex(at),
            b'u' | b'U' => self.unicode(at),
            b'0'..=b'7' => Ok(self.octal(at)),
            // A terminal can wrap a line anywhere, even inside an escape.
            b'\n' if byte(self.code, at + 2) == b'x' && self.digits(at + 3, 2) == 2 => {
                self.part.push(self.value(at + 3, 2) as u8, at);
                Ok(at + 5)
            }
            // Line continuation.
            b'\n' => Ok(at + 2),
            b'\r' => Ok(at + 2),
            letter => match simple(letter) {
                Some(value) => {
                    self.part.push(value, at);
                    Ok(at + 2)
                }
                // Python keeps a backslash that escapes nothing.
                None => {
                    self.part.push(b'\\', at);
                    Ok(at + 1)
                }
            },
        }
    }

    fn digits(&self, from: usize, max_digits: usize) -> usize {
        let digits = slice(self.code, from..self.end.min(from.saturating_add(max_digits)));
        digits.iter().take_while(|b| b.is_ascii_hexdigit()).count()
    }

    fn value(&self, from: usize, len: usize) -> u32 {
        let digits = slice(self.code, from..from + len).iter();
        digits.fold(0u32, |value, &digit| value << 4 | u32::from(hex_value(digit)))
    }

    fn hex(&mut self, at: usize) -> Result<usize, RawError> {
        if byte(self.code, at + 2) == b'{' {
            return self.braces(at);
        }
        let max_digits = if self.rules == EscapeRules::C { 8 } else { 2 };
        let len = self.digits(at + 2, max_digits);
        if let Some((value, end)) = self.wrapped(at + 2, len) {
            self.part.push(value, at);
            return Ok(end);
        }
        if len == 0 {
            return self.incomplete(at, "two hex digits after \\x");
        }
        match u8::try_from(self.value(at + 2, len)) {
            Ok(value) => self.part.push(value, at),
            Err(_) => return Err(self.error(at, at + 2 + len, "a \\x escape up to \\xff")),
        }
        Ok(at + 2 + len)
    }

    /// Decodes the two digits of a `\x` escape that a line break interrupts, returning the value
    /// and end.
    fn wrapped(&self, at: usize, len: usize) -> Option<(u8, usize)> {
        if len > 1 || byte(self.code, at + len) != b'\n' || at + len >= self.end {
            return None;
        }
        let next = at + len + 1;
        let more = 2 - len;
        let is_complete = self.digits(next, more) == more;
        let value = self.value(at, len) << (4 * more as u32) | self.value(next, more);
        is_complete.then_some((u8::try_from(value).ok()?, next + more))
    }

    fn unicode(&mut self, at: usize) -> Result<usize, RawError> {
        let wanted = match byte(self.code, at + 1) {
            _ if byte(self.code, at + 2) == b'{' => return self.braces(at),
            b'u' => 4,
            _ => 8,
        };
        if self.digits(at + 2, wanted) < wanted {
            return self.incomplete(at, "four hex digits after \\u");
        }
        let value = self.value(at + 2, wanted);
        let mut end = at + 2 + wanted;
        let mut code_point = value;
        // A surrogate pair is one character in two escapes.
        if (0xd800..0xdc00).contains(&value)
            && byte(self.code, end) == b'\\'
            && byte(self.code, end + 1) == b'u'
            && self.digits(end + 2, 4) == 4
        {
            let low = self.value(end + 2, 4);
            if (0xdc00..0xe000).contains(&low) {
                code_point = 0x10000 + ((value - 0xd800) << 10) + (low - 0xdc00);
                end += 6;
            }
        }
        self.code_point(code_point, at, end)?;
        Ok(end)
    }

    /// `\x{12}` of Perl and Ruby, `\u{12}` of Rust, Swift and JavaScript.
    fn braces(&mut self, at: usize) -> Result<usize, RawError> {
        let len = self.digits(at + 3, 8);
        if len == 0 || byte(self.code, at + 3 + len) != b'}' {
            return self.incomplete(at, "hex digits in braces");
        }
        let end = at + 4 + len;
        self.code_point(self.value(at + 3, len), at, end)?;
        Ok(end)
    }

    fn decimal(&mut self, at: usize) -> Result<usize, RawError> {
        let max_digits = if self.rules == EscapeRules::Haskell { 7 } else { 3 };
        let digits = slice(self.code, at + 1..self.end.min(at + 1 + max_digits));
        let len = digits.iter().take_while(|b| b.is_ascii_digit()).count();
        let end = at + 1 + len;
        let digits = digits.get(..len).unwrap_or_default();
        let Some(value) = std::str::from_utf8(digits).ok().and_then(|d| d.parse().ok()) else {
            return Err(self.error(at, end, "a decimal escape up to \\255"));
        };
        match self.rules {
            EscapeRules::Haskell => self.code_point(value, at, end)?,
            _ => match decimal(digits) {
                Some(value) => self.part.push(value, at),
                None => return Err(self.error(at, end, "a decimal escape up to \\255")),
            },
        }
        Ok(end)
    }

    fn octal(&mut self, at: usize) -> usize {
        let zero = byte(self.code, at + 1) == b'0';
        let max_digits = match self.rules {
            EscapeRules::Rust => 1,
            EscapeRules::Echo if zero => 4,
            _ => 3,
        };
        let digits = slice(self.code, at + 1..self.end.min(at + 1 + max_digits));
        let digits = digits.iter().take_while(|digit| matches!(digit, b'0'..=b'7'));
        let (len, value) = digits.fold((0, 0u32), |(len, value), digit| {
            // A fourth digit, or a third one above \377, is a literal character.
            let next = value << 3 | u32::from(digit - b'0');
            if next > 0xff { (len, value) } else { (len + 1, next) }
        });
        self.part.push(value as u8, at);
        at + 1 + len.max(1)
    }

    /// Decodes an unescaped non-ASCII character.
    fn character(&mut self, at: usize) -> Result<usize, RawError> {
        let bytes = slice(self.code, at..self.end.min(at + 4));
        let valid = bytes.utf8_chunks().next().map_or("", |chunk| chunk.valid());
        let Some(c) = valid.chars().next() else {
            return Err(self.error(at, at + 1, "a character"));
        };
        let end = at + c.len_utf8();
        if c == char::REPLACEMENT_CHARACTER {
            return Err(self.replacement_char_error(at));
        }
        if let (EscapeRules::Latin1, Ok(value)) = (self.rules, u8::try_from(c)) {
            self.part.push(value, at);
            return Ok(end);
        }
        self.wide = self.wide.or(Some(at));
        for (idx, &value) in bytes.iter().take(c.len_utf8()).enumerate() {
            self.part.push(value, at + idx);
        }
        Ok(end)
    }

    fn code_point(&mut self, value: u32, at: usize, end: usize) -> Result<(), RawError> {
        if value == 0xfffd {
            return Err(self.replacement_char_error(at));
        }
        if let Ok(value) = u8::try_from(value) {
            self.part.push(value, at);
            return Ok(());
        }
        let Some(c) = char::from_u32(value) else {
            return Err(self.error(at, end, "a character"));
        };
        self.wide = self.wide.or(Some(at));
        for &byte in c.encode_utf8(&mut [0; 4]).as_bytes() {
            self.part.push(byte, at);
        }
        Ok(())
    }

    /// Handles an incomplete escape: a gap at the end of the paste, an error anywhere else.
    fn incomplete(&mut self, at: usize, expected: &str) -> Result<usize, RawError> {
        if slice(self.code, self.end..self.code.len()).trim_ascii().is_empty() {
            self.part.push_gap(None, at);
            return Ok(self.end);
        }
        Err(self.error(at, at + 4, expected))
    }

    fn error(&self, at: usize, end: usize, expected: &str) -> RawError {
        let text = String::from_utf8_lossy(slice(self.code, at..end.min(self.end))).into_owned();
        RawError {
            at,
            confidence: confidence::ESCAPE_ERROR,
            found: format!("`{text}`"),
            expected: expected.to_owned(),
        }
    }

    fn replacement_char_error(&self, at: usize) -> RawError {
        RawError {
            at,
            confidence: confidence::LOST_BYTES_ERROR,
            found: "U+FFFD, which replaces bytes that a text decoder discarded".into(),
            expected: "the original bytes: copy them as hex, or read them from the source".into(),
        }
    }
}
