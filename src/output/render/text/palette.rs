//! Terminal styles for message sections, severities and headings.

use anstyle::{AnsiColor, Style};

use crate::protocol::event::{Section, Severity};

/// Whether and how text is coloured.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Palette {
    /// No escape sequences at all.
    Plain,
    /// The sixteen standard ANSI colours.
    Ansi,
}

impl Palette {
    /// The style of a section's bytes and names. None is red, which means an error.
    pub fn section(self, section: Section) -> Style {
        let colour = match section {
            Section::Frame => AnsiColor::BrightBlack,
            Section::Header => AnsiColor::Blue,
            Section::Request => AnsiColor::Green,
            Section::Response => AnsiColor::Cyan,
            Section::RecordBatch => AnsiColor::Yellow,
            Section::Record => AnsiColor::Magenta,
            Section::TaggedFields => AnsiColor::BrightMagenta,
        };
        self.only_coloured(colour.on_default())
    }

    /// The style of secondary text: meanings, labels and separators.
    pub fn dim(self) -> Style {
        self.only_coloured(Style::new().dimmed())
    }

    /// The style of what a person has written on some bytes.
    pub(crate) fn comment(self) -> Style {
        self.only_coloured(AnsiColor::BrightGreen.on_default().italic())
    }

    /// The `style` of a byte that has a comment.
    pub(crate) fn commented(self, style: Style) -> Style {
        self.only_coloured(style.underline())
    }

    /// The style of a severity label.
    pub fn severity(self, severity: Severity) -> Style {
        let colour = match severity {
            Severity::Note => AnsiColor::Blue,
            Severity::Warning => AnsiColor::Yellow,
            Severity::Error => AnsiColor::Red,
        };
        self.only_coloured(colour.on_default().bold())
    }

    /// The style of headings.
    pub fn title(self) -> Style {
        self.only_coloured(Style::new().bold())
    }

    fn only_coloured(self, style: Style) -> Style {
        match self {
            Palette::Plain => Style::new(),
            Palette::Ansi => style,
        }
    }
}
