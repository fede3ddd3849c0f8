//! Names from release 0.1.0 that have since been renamed.

use super::{App, Bookmarks, Config, Effect, History, Pattern, View};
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
