//! Text in which only unprintable bytes are escaped: `^@^@^@^RM-^?` (`cat -v`, vim), `<86>` (less),
//! `%00%12` (URLs), `&#0;` (HTML) and `=00=12` (quoted-printable).
//!
//! A run starts at the first escape. It extends to the end of the line if it starts the line, and
//! otherwise to the end of the word with the last escape. An escape could also be literal text, so
//! candidates carry a warning.

use std::ops::Range;

use crate::text::hextext::{
    confidence,
    findings::{Findings, RawCandidate, RawPart},
    lex::{
        bytes::{byte, hex_value, line_end, slice},
        scan::Scan,
    },
    outcome::Family,
    size_prefix::frame_ends,
};

/// Minimum number of escapes, to avoid false positives.
const MIN_ESCAPES: usize = 4;

/// Maximum indentation of a run that occupies a whole line.
const MAX_INDENT: usize = 256;

/// An escape syntax.
#[derive(Clone, Copy, PartialEq, Eq)]
enum EscapeStyle {
    Caret,
    Angle,
    /// Angle brackets, with carets for control characters.
    AngleCaret,
    Percent,
    Entity,
    QuotedPrintable,
}

impl EscapeStyle {
    fn mark(self) -> &'static [u8] {
        match self {
            EscapeStyle::Caret => b"^@",
            EscapeStyle::Angle | EscapeStyle::AngleCaret => b"<00>",
            EscapeStyle::Percent => b"%",
            EscapeStyle::Entity => b"&#",
            EscapeStyle::QuotedPrintable => b"=00",
        }
    }

    /// Returns the value and length of the escape at `at`.
    fn escape_at(self, code: &[u8], at: usize) -> Option<(u8, usize)> {
        match self {
            EscapeStyle::Caret => caret(code, at),
            EscapeStyle::Angle => angle(code, at),
            EscapeStyle::AngleCaret => angle(code, at).or_else(|| caret(code, at)),
            EscapeStyle::Percent | EscapeStyle::QuotedPrintable => match slice(code, at..at + 3) {
                [b'%', high, low] if self == EscapeStyle::Percent => Some((pair(*high, *low)?, 3)),
                [b'=', high, low] if self == EscapeStyle::QuotedPrintable => {
                    Some((pair(*high, *low)?, 3))
                }
                _ => None,
            },
            EscapeStyle::Entity => entity(code, at),
        }
    }

    fn name(self) -> &'static str {
        match self {
            EscapeStyle::Caret => "cat -v",
            EscapeStyle::Angle | EscapeStyle::AngleCaret => "hex in angle brackets",
            EscapeStyle::Percent => "percent-encoding",
            EscapeStyle::Entity => "numeric entities",
            EscapeStyle::QuotedPrintable => "quoted-printable",
        }
    }

    /// Whether line feeds in the data appear as actual line breaks.
    fn keeps_lines(self) -> bool {
        matches!(
            self,
            EscapeStyle::Caret
                | EscapeStyle::Angle
                | EscapeStyle::AngleCaret
                | EscapeStyle::QuotedPrintable
        )
    }

    /// Describes how this syntax can be misread.
    fn caveat(self) -> &'static str {
        match self {
            EscapeStyle::Caret => "`^@`, `M-^?` and similar sequences could also be literal text",
            EscapeStyle::Angle | EscapeStyle::AngleCaret => {
                "`<00>` and similar sequences could also be literal text"
            }
            EscapeStyle::QuotedPrintable => {
                "`=00` and similar sequences could also be literal text"
            }
            EscapeStyle::Percent => "`+` is read literally; in form data it means a space",
            EscapeStyle::Entity => "characters above U+00FF are not bytes",
        }
    }
}

/// Finds runs in each syntax. `raw` is the same text with its comments retained.
pub(crate) fn find(scan: &Scan, raw: &Scan, found: &mut Findings) {
    for style in [
        EscapeStyle::Caret,
        EscapeStyle::Angle,
        EscapeStyle::AngleCaret,
        EscapeStyle::Percent,
        EscapeStyle::Entity,
        EscapeStyle::QuotedPrintable,
    ] {
        let mut parser = RunParser {
            code: &scan.code,
            raw: &raw.code,
            style,
            parts: Vec::new(),
            escapes: 0,
            nuls: 0,
            is_mixed: false,
            ambiguous: None,
        };
        if memchr::memmem::find(&scan.code, style.mark()).is_some() {
            parser.read();
        }
        parser.join_lines();
        // A message starts with a size prefix, and therefore with a NUL.
        if parser.escapes < MIN_ESCAPES || parser.nuls == 0 {
            continue;
        }
        // Bracketed pairs with no literal text between them are plain hex.
        let in_angles = matches!(style, EscapeStyle::Angle | EscapeStyle::AngleCaret);
        if in_angles && !parser.is_mixed {
            continue;
        }
        // Only the size prefix shows whether carets are literal here.
        let is_framed = in_angles && parser.parts.iter().all(RawPart::is_frame);
        let first = parser.parts.first().and_then(|part| part.offsets.first());
        let caveat = parser.ambiguous.or(first.copied()).unwrap_or(0);
        let mut warnings = match (style, parser.ambiguous) {
            (EscapeStyle::Percent | EscapeStyle::QuotedPrintable, None) => Vec::new(),
            _ => vec![(caveat, style.caveat().to_owned())],
        };
        if let Some(at) = parser.final_line_mark() {
            let text = "read the final `$` as a line feed, but it could also be literal text";
            warnings.push((at, text.to_owned()));
        }
        found.add(RawCandidate {
            family: Family::Escaped,
            notation: style.name(),
            is_table: false,
            confidence: if is_framed {
                confidence::FRAMED_DISPLAY_ESCAPES
            } else {
                confidence::DISPLAY_ESCAPES
            },
            evidence: format!("{} bytes are escaped, {} of them NUL", parser.escapes, parser.nuls),
            warnings,
            parts: parser.parts,
            comments: scan.comments.clone(),
        });
    }
}

struct RunParser<'a> {
    code: &'a [u8],
    /// With its comments, which are data within a run.
    raw: &'a [u8],
    style: EscapeStyle,
    parts: Vec<RawPart>,
    escapes: usize,
    nuls: usize,
    /// Whether there are literal characters other than whitespace.
    is_mixed: bool,
    /// Offset of the first ambiguous character.
    ambiguous: Option<usize>,
}

impl RunParser<'_> {
    fn read(&mut self) {
        let mut at = 0;
        // End of the previous run, if it extended to the end of its line.
        let mut last_end = None;
        let mut line = 0..line_end(self.code, 0);
        while at < self.code.len() {
            while line.end < at {
                line = line.end + 1..line_end(self.code, line.end + 1);
            }
            if self.style.escape_at(self.code, at).is_none() {
                at += 1;
                continue;
            }
            let run = match last_end {
                // After a run that ended its line, the whole next line is data.
                Some(end) if end + 1 == line.start => line.clone(),
                _ => self.run(at, &line),
            };
            at = run.end.max(at + 1);
            let mut part = RawPart::default();
            self.decode_run(run, &mut part);
            self.continue_lines(&mut at, &mut part);
            let is_line = self.style.keeps_lines() && byte(self.code, at) == b'\n';
            last_end = is_line.then_some(at);
            self.parts.push(part);
        }
    }

    /// Returns the extent of the run that begins at `start`.
    fn run(&self, start: usize, line: &Range<usize>) -> Range<usize> {
        let end = line.end;
        let before = slice(self.code, line.start..line.end.min(line.start + MAX_INDENT));
        let indent = before.iter().take_while(|byte| byte.is_ascii_whitespace());
        if self.style.keeps_lines() && line.start + indent.count() == start {
            let text = slice(self.code, start..end);
            let text = text.trim_suffix(b"\r");
            return start..start + text.len();
        }
        let mut last = start;
        let mut at = start;
        while at < end {
            match self.style.escape_at(self.code, at) {
                Some((_, len)) => {
                    at += len;
                    last = at;
                }
                None if self.is_end(byte(self.code, at)) => break,
                None => at += 1,
            }
        }
        let rest = slice(self.code, last..end).iter();
        let tail = rest.take_while(|byte| !self.is_end(**byte) && !byte.is_ascii_whitespace());
        start..last + tail.count()
    }

    fn is_end(&self, byte: u8) -> bool {
        match self.style {
            EscapeStyle::Caret | EscapeStyle::Angle | EscapeStyle::AngleCaret => {
                b"\"'`".contains(&byte)
            }
            EscapeStyle::QuotedPrintable => byte.is_ascii_whitespace() || b"\"'`".contains(&byte),
            EscapeStyle::Entity => byte.is_ascii_whitespace(),
            EscapeStyle::Percent => byte.is_ascii_whitespace() || b"\"'`&#<>".contains(&byte),
        }
    }

    fn decode_run(&mut self, run: Range<usize>, part: &mut RawPart) {
        let mut at = run.start;
        while at < run.end {
            let (value, len) = match self.style.escape_at(self.raw, at) {
                Some((value, len)) => {
                    self.escapes += 1;
                    self.nuls += usize::from(value == 0);
                    (value, len)
                }
                None => {
                    let value = byte(self.raw, at);
                    self.is_mixed |= !value.is_ascii_whitespace();
                    if self.style == EscapeStyle::Percent && value == b'+' {
                        self.ambiguous = self.ambiguous.or(Some(at));
                    }
                    (value, 1)
                }
            };
            part.push(value, at);
            at += len;
        }
    }

    /// Joins all lines, including apparent comments, if that yields complete frames. Line feeds in
    /// the data are printed unescaped.
    fn join_lines(&mut self) {
        let raw = self.raw;
        let first = self.parts.iter().find_map(|part| part.offsets.first().copied());
        let last = self.parts.iter().rev().find_map(|part| part.offsets.last().copied());
        let (Some(first), Some(last), true) = (first, last, self.style.keeps_lines()) else {
            return;
        };
        if self.code == raw && self.parts.iter().all(RawPart::is_frame) {
            return;
        }
        // An escape in a later comment may be data, or only a remark about the notation.
        let in_comment = (last + 1..raw.len()).rfind(|&at| self.style.escape_at(raw, at).is_some());
        let frames = self.joined_frames(first, last);
        if let Some(frames) = frames.or_else(|| self.joined_frames(first, in_comment?)) {
            self.parts = vec![frames];
        }
    }

    /// The complete frames that start at `first`, include the byte at `last` and end with a line.
    fn joined_frames(&self, first: usize, last: usize) -> Option<RawPart> {
        let raw = self.raw;
        let mut joined = RawPart::default();
        let mut at = first;
        // `cat -A` ends every line with `$`, except an unterminated last line.
        let text = slice(raw, first..raw.len().min(line_end(raw, last) + 1));
        let has_mark = |line: &[u8]| line.ends_with(b"$") || line.ends_with(b"$\r");
        let is_marked = self.style == EscapeStyle::Caret
            && has_mark(slice(text, 0..line_end(text, 0)))
            && text.split(|&it| it == b'\n').rev().skip(2).all(has_mark);
        // After the last escape, only that mark tells a line of data from a prompt.
        let mut end = line_end(raw, last);
        while is_marked && end < raw.len() && has_mark(slice(raw, 0..end)) {
            end = line_end(raw, end + 1);
        }
        while at < end {
            let here = byte(raw, at);
            let rest = slice(raw, at..raw.len().min(at + 3));
            at += match self.style.escape_at(raw, at) {
                Some((value, len)) => {
                    joined.push(value, at);
                    len
                }
                None if self.style == EscapeStyle::QuotedPrintable && rest.starts_with(b"=\n") => 2,
                None if self.style == EscapeStyle::QuotedPrintable && rest == b"=\r\n" => 3,
                None if rest.starts_with(b"\r\n") => 1,
                None if is_marked && matches!(rest, [b'$', b'\r' | b'\n', ..]) => 1,
                None if is_marked && rest == b"$" => {
                    joined.push(b'\n', at);
                    1
                }
                None => {
                    joined.push(here, at);
                    1
                }
            };
        }
        let ends_line = |&len: &usize| {
            joined.offsets.get(len).is_none_or(|&at| {
                at >= last
                    && (byte(raw, at - 1) == b'\n'
                        || matches!(slice(raw, at..line_end(raw, at)), b"" | b"$" | b"="))
            })
        };
        let len = frame_ends(&joined.bytes)
            .find(ends_line)
            .or(joined.is_frame().then_some(joined.bytes.len()))?;
        joined.truncate(len);
        Some(joined)
    }

    /// The offset of a `$` that was read as a line feed although no line break follows it. A paste
    /// often lacks its last line break.
    fn final_line_mark(&self) -> Option<usize> {
        let part = self.parts.last()?;
        let at = *part.offsets.last()?;
        (part.bytes.ends_with(b"\n") && self.raw.get(at..)? == b"$").then_some(at)
    }

    /// Continues across quoted-printable soft line breaks (`=` at the end of a line).
    fn soft_lines(&mut self, at: &mut usize, part: &mut RawPart) {
        while self.style == EscapeStyle::QuotedPrintable && part.bytes.last() == Some(&b'=') {
            let sign = part.offsets.last().copied().unwrap_or(0);
            if byte(self.code, sign + 1).is_ascii_hexdigit() {
                return;
            }
            part.truncate(part.bytes.len() - 1);
            let next = line_end(self.code, *at) + 1;
            if next >= self.code.len() {
                return;
            }
            *at = self.decode_line(next, part);
        }
    }

    /// Decodes the line at `start` without its line break, and returns its end.
    fn decode_line(&mut self, start: usize, part: &mut RawPart) -> usize {
        let line = slice(self.code, start..line_end(self.code, start));
        let end = start + line.trim_suffix(b"\r").len();
        self.decode_run(start..end, part);
        end
    }

    /// Continues across soft line breaks and lines that `cat -A` ends with `$`.
    fn continue_lines(&mut self, at: &mut usize, part: &mut RawPart) {
        self.soft_lines(at, part);
        while self.style == EscapeStyle::Caret && part.bytes.last() == Some(&b'$') {
            // The `$` represents a line feed.
            let sign = part.offsets.last().copied().unwrap_or(0);
            part.truncate(part.bytes.len() - 1);
            let is_last = slice(self.code, *at..self.code.len()).trim_ascii().is_empty();
            if !(is_last && part.is_frame()) {
                part.push(b'\n', sign);
            }
            let next = line_end(self.code, *at) + 1;
            if is_last || next >= self.code.len() {
                return;
            }
            *at = self.decode_line(next, part);
        }
    }
}

/// `^@`, `^?`, `M-^@`, `M-a`, `<86>`.
pub(super) fn caret(code: &[u8], at: usize) -> Option<(u8, usize)> {
    let control = |letter: u8| match letter {
        b'?' => Some(0x7f),
        b'@'..=b'_' => Some(letter - b'@'),
        _ => None,
    };
    match slice(code, at..code.len().min(at + 4)) {
        [b'M', b'-', b'^', letter @ b'?'..=b'_'] => Some((control(*letter)? | 0x80, 4)),
        [b'M', b'-', letter @ 0x20..=0x7e, ..] => Some((letter | 0x80, 3)),
        [b'<', high @ (b'8'..=b'9' | b'a'..=b'f' | b'A'..=b'F'), low, b'>'] => {
            Some((pair(*high, *low)?, 4))
        }
        [b'^', letter, ..] => Some((control(*letter)?, 2)),
        _ => None,
    }
}

/// `<00>`.
fn angle(code: &[u8], at: usize) -> Option<(u8, usize)> {
    match slice(code, at..at + 4) {
        [b'<', high, low, b'>'] => Some((pair(*high, *low)?, 4)),
        _ => None,
    }
}

/// `&#0;`, `&#x12;`.
fn entity(code: &[u8], at: usize) -> Option<(u8, usize)> {
    let text = slice(code, at..code.len().min(at + 10));
    let inner = text.strip_prefix(b"&#")?;
    let len = memchr::memchr(b';', inner)?;
    let digits = std::str::from_utf8(inner.get(..len)?).ok()?;
    let value = match digits.strip_prefix(['x', 'X']) {
        Some(digits) => u8::from_str_radix(digits, 16),
        None => digits.parse(),
    };
    Some((value.ok()?, len + 3))
}

fn pair(high: u8, low: u8) -> Option<u8> {
    let is_hex = high.is_ascii_hexdigit() && low.is_ascii_hexdigit();
    is_hex.then(|| hex_value(high) << 4 | hex_value(low))
}
