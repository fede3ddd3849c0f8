//! Released names that have since been renamed, and released functions that kafscope no longer uses.

use super::{App, Bookmarks, Config, Effect, History, Link, Pattern, TextLine, View, ViewText};
use crate::message::tree::Tree;
use crate::protocol::wire::Span;

pub use super::{
    DecodedMessage as Page, EmptySource as Bare, History as Memory, MatchCount as Counted,
    QueryResult as Chosen, SaveRequest as Saving, SeekOrigin as From, SessionSource as Live,
    ViewText as Text,
};

impl App {
    #[deprecated(note = "renamed to `set_bookmarks`")]
    #[doc(hidden)]
    pub fn remember(&mut self, bookmarks: Bookmarks) {
        self.set_bookmarks(bookmarks);
    }

    #[deprecated(note = "renamed to `set_history`")]
    #[doc(hidden)]
    pub fn recall(&mut self, history: History) {
        self.set_history(history);
    }

    #[deprecated(note = "renamed to `history`")]
    #[doc(hidden)]
    pub fn memory(&self) -> &History {
        self.history()
    }

    #[deprecated(note = "renamed to `take_history_changed`")]
    #[doc(hidden)]
    pub fn has_typed(&mut self) -> bool {
        self.take_history_changed()
    }

    #[deprecated(note = "renamed to `notify`")]
    #[doc(hidden)]
    pub fn say(&mut self, notice: impl Into<String>) {
        self.notify(notice);
    }

    #[deprecated(note = "renamed to `open_view`")]
    #[doc(hidden)]
    pub fn begin_with(&mut self, view: View) -> Effect {
        self.open_view(view)
    }

    #[deprecated(note = "renamed to `set_paste_file`")]
    #[doc(hidden)]
    pub fn name_file(&mut self, file: String, n_messages: usize) {
        self.set_paste_file(file, n_messages);
    }
}

impl Config {
    #[deprecated(note = "renamed to `load`")]
    #[doc(hidden)]
    pub fn of_user() -> Config {
        Config::load()
    }
}

impl Pattern {
    #[deprecated(note = "renamed to `find_all`")]
    #[doc(hidden)]
    pub fn places(&self, tree: &Tree) -> Vec<Span> {
        self.find_all(tree)
    }
}

// For text from other crates. kafscope's own lines get their links from typed targets.
impl ViewText {
    /// Splits `text` into lines with [`TextLine::of`].
    pub fn new(title: impl Into<String>, text: &str) -> ViewText {
        ViewText { title: title.into(), lines: text.lines().map(TextLine::of).collect() }
    }
}

impl TextLine {
    /// A line that links to the first exchange it mentions, if any.
    pub fn of(text: &str) -> TextLine {
        TextLine { link: mentioned_exchange(text).map(Link::Exchange), text: text.to_owned() }
    }
}

/// The first exchange that a line mentions, written as `exchange 12` or `exchanges 3, 5`.
fn mentioned_exchange(text: &str) -> Option<usize> {
    let (_, rest) = text.split_once("exchange")?;
    let rest = rest.strip_prefix('s').unwrap_or(rest).trim_start();
    let digits: String = rest.chars().take_while(char::is_ascii_digit).collect();
    digits.parse::<usize>().ok()?.checked_sub(1)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lines_link_to_the_first_exchange_they_mention() {
        let link = |text| TextLine::of(text).link;
        assert_eq!(link("warning: broker: slow (exchanges 3, 5)"), Some(Link::Exchange(2)));
        assert_eq!(link("exchange 12: truncated"), Some(Link::Exchange(11)));
        assert_eq!(link("7 exchanges in all"), None);
        assert_eq!(link("exchange 0"), None);
    }
}
