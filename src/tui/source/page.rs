//! Identifies the pages that open in the pager, and holds their rendered text and links.

use std::fmt::Write;

use crate::analysis::model::Truncation;
use crate::output::render::{encodings::Encoding, reflowed};
use crate::protocol::schema::ApiKey;

/// A page that opens in the pager.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum PageId {
    /// Notes about the capture itself, such as packet loss.
    Notes,
    /// The documented layout of one API version.
    Layout(ApiKey, i16),
    /// One version of a structure that is no message.
    Structure(&'static str, i16),
    /// The differences between two versions of an API.
    Diff(ApiKey, i16, i16),
    /// One error code.
    Error(i16),
    /// The wire types, or the record batch.
    Encoding(Encoding),
}

/// The rendered content of a page.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PageText {
    pub title: String,
    pub lines: Vec<TextLine>,
}

/// One line of a page, styled with the same SGR escape sequences as the CLI output.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TextLine {
    pub text: String,
    /// The page that Enter opens.
    pub link: Option<PageId>,
}

impl PageText {
    /// Splits `text` into lines without links.
    pub fn plain(title: impl Into<String>, text: &str) -> PageText {
        PageText { title: title.into(), lines: text.lines().map(TextLine::plain).collect() }
    }

    /// Like [`Self::plain`], wrapped for a screen of `width` columns.
    pub(crate) fn wrapped(title: impl Into<String>, text: &str, width: usize) -> PageText {
        let mut lines = String::new();
        let fitted = Truncation::Fit(PageText::line_width(width));
        // Writing to a `String` cannot fail.
        let _ = reflowed(&mut lines, fitted, |out| out.write_str(text));
        PageText::plain(title, &lines)
    }

    /// The cells between the margins of the pager, on a screen of `width` columns.
    pub(crate) fn line_width(width: usize) -> usize {
        width.saturating_sub(4).max(20)
    }
}

impl TextLine {
    /// A line without a link.
    pub(crate) fn plain(text: impl Into<String>) -> TextLine {
        TextLine { text: text.into(), link: None }
    }

    pub(crate) fn to(text: impl Into<String>, link: PageId) -> TextLine {
        TextLine { text: text.into(), link: Some(link) }
    }
}
