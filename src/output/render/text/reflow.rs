//! Wraps styled lines that are wider than the terminal, with a hanging indent.

use std::fmt::{self, Write};

use unicode_width::UnicodeWidthChar;

use crate::analysis::model::Truncation;

/// How much further than its first line the rest of a wrapped line is indented.
const HANGING_INDENT: usize = 2;

/// Runs `write`. With [`Truncation::Fit`], its overlong lines are wrapped at spaces; otherwise its
/// text is passed on unchanged.
pub(crate) fn reflowed<W: Write>(
    out: &mut W,
    truncation: Truncation,
    write: impl FnOnce(&mut Reflow<'_, W>) -> fmt::Result,
) -> fmt::Result {
    let mut reflow = Reflow { out, columns: fitted_width(truncation), line: String::new() };
    write(&mut reflow)?;
    reflow.flush()
}

/// The width that lines must fit, if any.
pub(crate) fn fitted_width(truncation: Truncation) -> Option<usize> {
    match truncation {
        Truncation::Fit(columns) => Some(columns),
        Truncation::Short | Truncation::Wide => None,
    }
}

/// The writer that [`reflowed`] provides.
pub(crate) struct Reflow<'o, W> {
    out: &'o mut W,
    columns: Option<usize>,
    /// The current line, until it is complete.
    line: String,
}

impl<W: Write> Write for Reflow<'_, W> {
    #[inline]
    fn write_str(&mut self, mut text: &str) -> fmt::Result {
        if self.columns.is_none() {
            return self.out.write_str(text);
        }
        while let Some((end, rest)) = text.split_once('\n') {
            self.line.push_str(end);
            self.flush()?;
            self.out.write_char('\n')?;
            text = rest;
        }
        self.line.push_str(text);
        Ok(())
    }
}

impl<W: Write> Reflow<'_, W> {
    fn flush(&mut self) -> fmt::Result {
        let columns = self.columns.unwrap_or(usize::MAX);
        let mut rest = self.line.as_str();
        let leading = rest.len() - rest.trim_start_matches(' ').len();
        let indent = (leading + HANGING_INDENT).min(columns / 2);
        let mut available = columns;
        while let Some(at) = break_point(rest, available) {
            let (head, tail) = rest.split_at(at);
            write!(self.out, "{}\n{:indent$}", head.trim_end(), "")?;
            (rest, available) = (tail.trim_start_matches(' '), columns - indent);
        }
        self.out.write_str(rest)?;
        self.line.clear();
        Ok(())
    }
}

/// Where to break `line` if it is wider than `columns`: at the last space that fits, or else within
/// a word. Colour sequences have no width.
fn break_point(line: &str, columns: usize) -> Option<usize> {
    let (mut width, mut space) = (0, None);
    let (mut is_escape, mut has_word) = (false, false);
    for (at, c) in line.char_indices() {
        if is_escape || c == '\x1b' {
            is_escape = c != 'm';
            continue;
        }
        if c == ' ' && has_word {
            space = Some(at);
        }
        has_word |= c != ' ';
        width += c.width().unwrap_or(0);
        if width > columns && at > 0 {
            return Some(space.unwrap_or(at));
        }
    }
    None
}
