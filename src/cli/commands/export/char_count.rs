//! Counts the characters of a document, to warn if Markdown is too long for a GitHub issue.

use std::fmt::{self, Write};

use crate::cli::support::output::Output;
use crate::output::render::markdown::MAX_ISSUE_CHARS;

/// The number of characters written.
#[derive(Default)]
pub(super) struct CharCount(usize);

/// Forwards text to `inner` and adds its length to `count`.
pub(super) struct CountingWriter<'a> {
    inner: &'a mut dyn Write,
    count: &'a mut CharCount,
}

impl Write for CountingWriter<'_> {
    fn write_str(&mut self, text: &str) -> fmt::Result {
        self.count.0 += text.chars().count();
        self.inner.write_str(text)
    }
}

impl CharCount {
    pub(super) fn wrap<'a>(&'a mut self, inner: &'a mut dyn Write) -> CountingWriter<'a> {
        CountingWriter { inner, count: self }
    }

    pub(super) fn warn_if_too_long(&self, output: &mut Output) {
        if self.0 > MAX_ISSUE_CHARS {
            output.note(&format!(
                "the Markdown has {} characters, but a GitHub issue allows {MAX_ISSUE_CHARS}; select fewer \
                 exchanges, or use --request or --response",
                self.0
            ));
        }
    }
}
