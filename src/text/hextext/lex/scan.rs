//! Finds comments and string literals in one linear pass, without knowing the language.
//!
//! Context decides what opens a comment: `#` after a letter does not, and `//` after a colon is
//! part of a URL. If a paste has its bytes inside comments or unusual quotes, it is scanned again
//! with a more lenient [`ScanMode`].

use std::ops::Range;

use super::bytes::{byte, line_end, slice};
use super::correction::is_correction;
use super::element_index;
use super::ellipsis;
use super::unescape;
use crate::text::hextext::normalise::Substitution;

/// Which constructs the scanner recognises.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ScanMode {
    /// Comments and strings.
    Strict,
    /// Strings only, for when the bytes are in a comment or `#` is a prompt.
    CommentsAsText,
    /// Neither: quotes are punctuation.
    QuotesAsText,
}

/// A quoted string.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct StringLiteral {
    /// Offset of the prefix, or of the opening quote.
    pub(crate) start: usize,
    /// The prefix directly before the quote, such as `b`, `x` or `$`; may be empty.
    pub(crate) prefix: Range<usize>,
    pub(crate) quote: u8,
    pub(crate) body: Range<usize>,
    /// Whether the closing quote is there.
    pub(crate) closed: bool,
}

impl StringLiteral {
    /// Offset just past the closing quotes.
    pub(crate) fn end(&self) -> usize {
        // As many closing quotes as opening ones.
        let quotes = self.body.start - self.prefix.end;
        self.body.end + if self.closed { quotes } else { 0 }
    }
}

/// Text with its comments and string literals identified.
pub(crate) struct Scan<'a> {
    /// The text with comments blanked out; offsets are preserved.
    pub(crate) code: Vec<u8>,
    pub(crate) comments: Vec<Range<usize>>,
    pub(crate) strings: Vec<StringLiteral>,
    substitutions: &'a [Substitution],
}

impl Scan<'_> {
    /// The characters in a string body that normalisation replaced.
    ///
    /// Empty if the opening quote was replaced too: a word processor or web page then altered the
    /// whole string, and the normalised form is the intended one.
    pub(crate) fn substitutions(&self, body: &Range<usize>) -> &[Substitution] {
        let from =
            self.substitutions.partition_point(|substitution| substitution.at.end < body.start);
        let to =
            self.substitutions.partition_point(|substitution| substitution.at.start < body.end);
        match self.substitutions.get(from..to).unwrap_or_default() {
            [quote, ..] if quote.at.end == body.start => &[],
            substitutions => substitutions,
        }
    }
}

/// Scans normalised text. `substitutions` lists the characters that normalisation replaced.
pub(crate) fn scan<'a>(
    text: &'a [u8],
    substitutions: &'a [Substitution],
    mode: ScanMode,
) -> Scan<'a> {
    let mut scanner = Scanner {
        text,
        scan: Scan {
            code: text.to_vec(),
            comments: Vec::new(),
            strings: Vec::new(),
            substitutions,
        },
        at: 0,
        hex_so_far: true,
        may_close_block: true,
        may_close_triple: true,
    };
    while scanner.at < text.len() {
        scanner.step(mode);
    }
    scanner.scan
}

struct Scanner<'a> {
    text: &'a [u8],
    scan: Scan<'a>,
    at: usize,
    /// Whether the line so far has hex digits and separators only.
    hex_so_far: bool,
    /// Whether a further `*/` may exist.
    may_close_block: bool,
    /// Whether further closing triple quotes may exist.
    may_close_triple: bool,
}

impl Scanner<'_> {
    fn step(&mut self, mode: ScanMode) {
        let here = byte(self.text, self.at);
        match here {
            b'\n' => {
                self.hex_so_far = true;
                if let (ScanMode::Strict, Some(end)) = (mode, self.correction_end()) {
                    self.at += 1;
                    self.comment(end);
                    return;
                }
            }
            b'\'' | b'"' | b'`' if mode != ScanMode::QuotesAsText && self.string(here) => return,
            b'/' | b'#' | b'%' | b';' | b'-' | b'<' | b'=' if mode == ScanMode::Strict => {
                // Keep omission markers such as `<64 bytes omitted>` and `--- 8< ---` for the
                // parsers.
                if let Some((end, _)) = ellipsis::at(self.text, self.at) {
                    self.at = end;
                    return;
                }
                if let Some(end) = self.comment_end(here) {
                    self.comment(end);
                    return;
                }
            }
            _ => {}
        }
        if !here.is_ascii_hexdigit() && !b" \t\n\r,:|-'\"xX_".contains(&here) {
            self.hex_so_far = false;
        }
        self.at += 1;
    }

    /// At a line feed, the end of the next line if that corrects this one.
    fn correction_end(&self) -> Option<usize> {
        let start = memchr::memrchr(b'\n', slice(self.text, 0..self.at)).map_or(0, |at| at + 1);
        let next = self.at + 1..line_end(self.text, self.at + 1);
        is_correction(slice(self.text, start..self.at), slice(self.text, next.clone()))
            .then_some(next.end)
    }

    fn comment_end(&mut self, here: u8) -> Option<usize> {
        let before = match self.at {
            0 => b'\n',
            at => byte(self.text, at - 1),
        };
        let next = byte(self.text, self.at + 1);
        let spaced = before.is_ascii_whitespace();
        // Computed lazily, since one line may be the whole paste.
        let end = || Some(line_end(self.text, self.at));
        match (here, next) {
            (b'/', b'*') if self.may_close_block => {
                let rest = self.text.get(self.at + 2..).unwrap_or_default();
                let found = memchr::memmem::find(rest, b"*/");
                self.may_close_block = found.is_some();
                found.map(|len| self.at + 2 + len + 2)
            }
            (b'/', b'/') if before != b':' => end(),
            (b'#', _) if spaced && !self.is_directive() => end(),
            // PHP's `0 => 18` is an index and its element.
            (b'=', b'>') if element_index::is_indexed_line(self.text, self.at) => None,
            (b'%', b'%' | b' ') if spaced => end(),
            // These start comments in assembly, SQL and handwritten notes but have other meanings
            // elsewhere, so only hex may precede them.
            (b';', _) | (b'-', b'-' | b'>') | (b'<', b'-') | (b'=', b'>')
                if spaced && self.hex_so_far =>
            {
                end()
            }
            _ => None,
        }
    }

    /// Whether a `#` starts code rather than a comment: `#define`, `#[rustfmt::skip]`, `#x00`, `#(0
    /// 18)`.
    fn is_directive(&self) -> bool {
        let rest = self.text.get(self.at + 1..).unwrap_or_default();
        if let [b'x' | b'X' | b'$', digits @ ..] = rest {
            let len = digits.iter().take_while(|b| b.is_ascii_hexdigit()).count();
            return matches!(len, 1 | 2) && !byte(digits, len).is_ascii_alphanumeric();
        }
        // A Lisp vector.
        let vectors: [&[u8]; 3] = [b"(", b"u8(", b"vu8("];
        let opened = vectors.iter().find_map(|vector| rest.strip_prefix(*vector));
        if opened.is_some_and(|list| byte(list, 0).is_ascii_digit() || byte(list, 0) == b'#') {
            return true;
        }
        rest.starts_with(b"[") || rest.starts_with(b"define") || rest.starts_with(b"include")
    }

    fn comment(&mut self, end: usize) {
        if let Some(bytes) = self.scan.code.get_mut(self.at..end) {
            for byte in bytes {
                if *byte != b'\n' {
                    *byte = b' ';
                }
            }
        }
        self.scan.comments.push(self.at..end);
        self.at = end;
    }

    /// Consumes the string that starts here. Returns false if this quote does not open one.
    fn string(&mut self, quote: u8) -> bool {
        let Some(prefix) = prefix(self.text, self.at) else {
            return false;
        };
        let rest = self.text.get(self.at..).unwrap_or_default();
        let triple = [quote; 3];
        let string = if rest.starts_with(&triple) {
            let found = if self.may_close_triple && quote != b'`' {
                memchr::memmem::find(rest.get(3..).unwrap_or_default(), &triple)
            } else {
                None
            };
            let Some(len) = found else {
                self.may_close_triple &= quote == b'`';
                // A Markdown fence, or quotes that are never closed: skipped as one.
                self.at += 3;
                return true;
            };
            StringLiteral {
                start: prefix.start,
                prefix,
                quote,
                body: self.at + 3..self.at + 3 + len,
                closed: true,
            }
        } else {
            let Some((end, closed)) = close(self.text, self.at + 1, quote) else {
                return false;
            };
            // For Markdown inline code that contains a string, use the inner string.
            if quote == b'`' && contains_string(slice(self.text, self.at + 1..end)) {
                return false;
            }
            StringLiteral { start: prefix.start, prefix, quote, body: self.at + 1..end, closed }
        };
        self.at = string.end();
        self.scan.strings.push(string);
        true
    }
}

/// Whether the text contains a string that begins with an escape.
fn contains_string(text: &[u8]) -> bool {
    let quotes = memchr::memchr2_iter(b'"', b'\'', text);
    let mut opening = quotes.filter(|at| byte(text, at + 1) == b'\\');
    opening.next().is_some_and(|at| {
        let rest = text.get(at + 1..).unwrap_or_default();
        memchr::memchr(byte(text, at), rest).is_some()
    })
}

/// The literal's prefix before the quote at `at`, or `None` if the quote is an apostrophe.
fn prefix(text: &[u8], at: usize) -> Option<Range<usize>> {
    let mut start = at;
    while start > 0 && at - start < 3 && byte(text, start - 1).is_ascii_alphanumeric() {
        start -= 1;
    }
    let outside = if start == 0 { b'\n' } else { byte(text, start - 1) };
    match slice(text, start..at) {
        b"" if outside == b'$' => Some(at - 1..at),
        b"" if matches!(outside, b'\\' | b'&') => None,
        b"" => Some(at..at),
        b"b" | b"B" | b"r" | b"R" | b"u" | b"U" | b"rb" | b"br" | b"Rb" | b"c" | b"x" | b"X"
        | b"h" | b"L" | b"e" | b"E" | b"f" | b"u8" | b"s"
            if !outside.is_ascii_alphanumeric() && outside != b'_' =>
        {
            Some(start..at)
        }
        _ => None,
    }
}

/// Returns the end of the string body starting at `from` and whether it has a closing quote, or
/// `None` if this is not a string.
fn close(text: &[u8], from: usize, quote: u8) -> Option<(usize, bool)> {
    let mut at = from;
    let mut escapes = false;
    loop {
        match byte(text, at) {
            0 => return escapes.then_some((text.len(), false)),
            b'\\' => {
                let next = byte(text, at + 1);
                escapes |=
                    matches!(next, b'x' | b'u' | b'0'..=b'7') || unescape::is_named(text, at + 1);
                at = (at + 2).min(text.len());
            }
            // Terminals and mail clients wrap long strings, so one with escapes may span lines.
            b'\n' if !escapes => return None,
            b'\n' => {
                let line = slice(text, at + 1..line_end(text, at + 1));
                // The line may have been wrapped inside an escape.
                let is_wrapped = matches!(slice(text, at.saturating_sub(2)..at), b"\\x")
                    || matches!(slice(text, at.saturating_sub(3)..at), [b'\\', b'x', _]);
                if !has_byte_escape(line) && !is_wrapped {
                    return Some((at, false));
                }
                at += 1;
            }
            here if here == quote => return Some((at, true)),
            _ => at += 1,
        }
    }
}

/// Whether a string body has an escape that stands for a byte value.
pub(crate) fn has_byte_escape(body: &[u8]) -> bool {
    let mut at = 0;
    while let Some(len) = memchr::memchr(b'\\', body.get(at..).unwrap_or_default()) {
        at += len;
        match byte(body, at + 1) {
            b'x' | b'u' | b'0'..=b'7' => return true,
            _ if unescape::is_named(body, at + 1) => return true,
            _ => at += 2,
        }
    }
    false
}

#[cfg(test)]
mod tests {
    use super::*;

    fn strings(text: &str) -> Vec<String> {
        let scan = scan(text.as_bytes(), &[], ScanMode::Strict);
        let body =
            |s: &StringLiteral| String::from_utf8_lossy(slice(&scan.code, s.body.clone())).into();
        scan.strings.iter().map(body).collect()
    }

    fn code(text: &str) -> String {
        String::from_utf8(scan(text.as_bytes(), &[], ScanMode::Strict).code).unwrap()
    }

    #[test]
    fn distinguishes_quotes_from_apostrophes() {
        assert_eq!(strings(r"Can't read b'\x00#' # isn't it"), [r"\x00#"]);
        assert_eq!(strings(r#"x = "a\"b" + 'c'"#), [r#"a\"b"#, "c"]);
        assert_eq!(strings("fn f(x: &'a str)"), [""; 0]);
        assert_eq!(strings("b'''a\nb''' ```sh"), ["a\nb"]);
    }

    #[test]
    fn unterminated_string_continues_while_lines_have_escapes() {
        assert_eq!(strings("b'\\x00\n\\x01\nend"), ["\\x00\n\\x01"]);
        assert_eq!(strings("'tis 00"), [""; 0]);
    }

    #[test]
    fn comments_are_blanked() {
        assert_eq!(code("00 // x\n01 /* y */ 02"), "00     \n01         02");
        assert_eq!(code("http://a #b"), "http://a   ");
        assert_eq!(code("[t::#F] 00 <- size"), "[t::#F] 00 <- size");
        assert_eq!(code("00 12 <- size"), "00 12        ");
        assert_eq!(code("#define M 1"), "#define M 1");
    }
}
