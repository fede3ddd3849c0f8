//! A single-line editor with shell-style keys, history and Tab completion.

use ratatui::crossterm::event::{KeyCode, KeyEvent, KeyModifiers};

/// The purpose of a prompt.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub(crate) enum PromptKind {
    Filter,
    Search,
    RecordFilter,
    RecordSearch,
    Command,
    /// The field of the start screen: bytes, a path, or the name of an API or error.
    Start,
    /// The note for a bookmark.
    Note,
    /// The comment on the selection.
    Comment,
    /// The new value of the selected field.
    Value,
    /// The file to save to.
    SaveAs,
    /// The file to save a key or value to.
    SavePayload,
    /// The file to save packets to.
    SaveCapture,
    /// Offers to save the traffic before quitting.
    OfferSave,
    /// Confirms overwriting a file.
    ConfirmOverwrite,
    /// Another interpretation of the message.
    DecodeAs,
    /// Confirms quitting with unsaved comments or edits.
    ConfirmQuit,
    /// Confirms removing a pasted message that has edits.
    ConfirmRemove,
}

impl PromptKind {
    /// The text before the input.
    pub(crate) fn label(self) -> &'static str {
        match self {
            PromptKind::Filter => "filter: ",
            PromptKind::RecordFilter => "record filter: ",
            PromptKind::Search | PromptKind::RecordSearch => "/",
            PromptKind::Command => ":",
            PromptKind::Start => "> ",
            PromptKind::Note => "note: ",
            PromptKind::Comment => "comment: ",
            PromptKind::Value => "value: ",
            PromptKind::SaveAs | PromptKind::SavePayload | PromptKind::SaveCapture => "save as: ",
            PromptKind::OfferSave => "save the captured traffic before quitting? (y/n) ",
            PromptKind::ConfirmOverwrite => "file exists; overwrite? (y/n) ",
            PromptKind::DecodeAs => "decode as: ",
            PromptKind::ConfirmQuit => {
                "unsaved comments or edits will be lost; quit anyway? (y/n) "
            }
            PromptKind::ConfirmRemove => {
                "unsaved comments or edits will be lost; remove anyway? (y/n) "
            }
        }
    }

    /// The hint shown while the input is empty.
    pub(crate) fn usage(self) -> &'static str {
        match self {
            PromptKind::Filter => {
                "Produce, a topic, or latency_ms > 100   Tab completes, ↑ history, empty shows all"
            }
            PromptKind::Search => "text, 0x00 14 ?? for bytes, or .ErrorCode for a field",
            PromptKind::RecordFilter => {
                "key == \"order-17\"   Tab completes, ↑ history, empty shows all"
            }
            PromptKind::RecordSearch => "text in a key or value, or 0x00 14 ?? for bytes",
            PromptKind::Command => "a command or an exchange number; Tab completes, help lists all",
            PromptKind::Start => "hex, a path, or the name of an API or error",
            PromptKind::Note => "optional note for this bookmark",
            PromptKind::Comment => "Enter keeps it, and an empty text removes it",
            PromptKind::Value => "a number, text, \"quoted text\", 0x and hex digits, or null",
            PromptKind::SaveAs => {
                ".bin for bytes, .txt or .html for tree and grid, .hex for all pastes"
            }
            PromptKind::SaveCapture => "a .pcap or .pcapng file; Enter saves, Esc cancels",
            PromptKind::SavePayload => "any file name; Enter saves, Esc cancels",
            PromptKind::OfferSave => "Esc goes back",
            PromptKind::ConfirmOverwrite | PromptKind::ConfirmQuit | PromptKind::ConfirmRemove => {
                ""
            }
            PromptKind::DecodeAs => {
                "Metadata 12 response, RecordBatch, NAME:VERSION@OFFSET, --flags, captured"
            }
        }
    }

    /// Whether the prompt is a yes/no question.
    pub(crate) fn is_question(self) -> bool {
        matches!(
            self,
            PromptKind::ConfirmOverwrite
                | PromptKind::ConfirmQuit
                | PromptKind::ConfirmRemove
                | PromptKind::OfferSave
        )
    }
}

/// Given the text before the cursor, returns the length of its last word and the completions.
pub(crate) type Complete<'a> = &'a dyn Fn(PromptKind, &str) -> (usize, Vec<String>);

/// The result of a key press.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum PromptEvent {
    Edited,
    /// Tab found no completion.
    NoCompletion,
    /// The user pressed Enter, or answered a question with `y` or `n`.
    Entered(String),
    Cancelled,
}

/// An open prompt.
#[derive(Clone, Debug)]
pub(crate) struct Prompt {
    pub kind: PromptKind,
    text: Vec<char>,
    /// Cursor position, as an index into `text`.
    cursor: usize,
    /// Whether the text is a default, which typing replaces. A space or any other key keeps it.
    pub is_default: bool,
    /// The lines of the error that rejected the input.
    pub error: Vec<String>,
    /// The corrected input that the error offers, which Tab accepts.
    pub suggestion: Option<String>,
    /// Shown above the input when there is no error or completion.
    pub note: String,
    /// The hint shown while the input is empty.
    pub usage: &'static str,
    /// Earlier inputs, oldest first.
    history: Vec<String>,
    /// The history entry being shown.
    shown: Option<usize>,
    /// The completions that Tab cycles through, and the current one.
    completions: Option<(Vec<String>, usize)>,
}

impl Prompt {
    pub(crate) fn new(kind: PromptKind, text: &str, history: Vec<String>) -> Prompt {
        let text: Vec<char> = text.chars().collect();
        Prompt {
            kind,
            cursor: text.len(),
            is_default: false,
            text,
            error: Vec::new(),
            suggestion: None,
            note: String::new(),
            usage: kind.usage(),
            history,
            shown: None,
            completions: None,
        }
    }

    pub(crate) fn text(&self) -> String {
        self.text.iter().collect()
    }

    /// The text before and after the cursor.
    pub(crate) fn split_at_cursor(&self) -> (String, String) {
        let (before, after) = self.text.split_at_checked(self.cursor).unwrap_or_default();
        (before.iter().collect(), after.iter().collect())
    }

    /// The current completions and the index of the one inserted.
    pub(crate) fn completions(&self) -> Option<(&[String], usize)> {
        let (completions, at) = self.completions.as_ref()?;
        Some((completions, *at))
    }

    /// Inserts text at the cursor, replacing control characters with spaces.
    pub(crate) fn insert(&mut self, text: &str) {
        if std::mem::take(&mut self.is_default) {
            self.delete_to(0);
        }
        for c in text.chars() {
            let c = if c.is_control() { ' ' } else { c };
            self.text.insert(self.cursor, c);
            self.cursor += 1;
        }
        self.edited();
    }

    /// Handles a key press.
    pub(crate) fn key(&mut self, event: KeyEvent, complete: Complete<'_>) -> PromptEvent {
        let ctrl = event.modifiers.contains(KeyModifiers::CONTROL);
        let alt = event.modifiers.contains(KeyModifiers::ALT);
        if self.kind.is_question() {
            let is_cancel = event.code == KeyCode::Esc
                || ctrl && matches!(event.code, KeyCode::Char('c' | 'g'));
            let answer = match event.code {
                // Here, "no" discards the traffic.
                _ if is_cancel && self.kind == PromptKind::OfferSave => {
                    return PromptEvent::Cancelled;
                }
                _ if is_cancel => "n",
                KeyCode::Char('y' | 'Y') => "y",
                KeyCode::Char('n' | 'N') => "n",
                _ => return PromptEvent::Edited,
            };
            return PromptEvent::Entered(answer.to_owned());
        }
        self.is_default &= matches!(event.code, KeyCode::Char(c) if c != ' ') && !ctrl && !alt;
        match event.code {
            KeyCode::Enter => return PromptEvent::Entered(self.text()),
            KeyCode::Esc => return PromptEvent::Cancelled,
            KeyCode::Char('c' | 'g') if ctrl => return PromptEvent::Cancelled,
            KeyCode::Backspace if self.text.is_empty() => return PromptEvent::Cancelled,
            KeyCode::Tab if self.suggestion.is_some() => {
                let suggestion = self.suggestion.take().unwrap_or_default();
                (self.text, self.cursor) = (Vec::new(), 0);
                self.insert(&suggestion);
            }
            KeyCode::Tab => return self.cycle_completion(1, complete),
            KeyCode::BackTab => return self.cycle_completion(-1, complete),
            KeyCode::Up => self.recall(-1),
            KeyCode::Down => self.recall(1),
            KeyCode::Char('p') if ctrl => self.recall(-1),
            KeyCode::Char('n') if ctrl => self.recall(1),
            KeyCode::Left => self.cursor = self.cursor.saturating_sub(1),
            KeyCode::Right => self.cursor = (self.cursor + 1).min(self.text.len()),
            KeyCode::Home => self.cursor = 0,
            KeyCode::End => self.cursor = self.text.len(),
            KeyCode::Char('a') if ctrl => self.cursor = 0,
            KeyCode::Char('e') if ctrl => self.cursor = self.text.len(),
            KeyCode::Backspace if alt => self.delete_to(self.word_start()),
            KeyCode::Backspace => self.delete_to(self.cursor.saturating_sub(1)),
            KeyCode::Delete if self.cursor < self.text.len() => {
                self.text.remove(self.cursor);
                self.edited();
            }
            KeyCode::Char('w') if ctrl => self.delete_to(self.word_start()),
            KeyCode::Char('u') if ctrl => self.delete_to(0),
            KeyCode::Char('k') if ctrl => {
                self.text.truncate(self.cursor);
                self.edited();
            }
            KeyCode::Char(c) if !ctrl && !alt => self.insert(&c.to_string()),
            _ => {}
        }
        PromptEvent::Edited
    }

    fn edited(&mut self) {
        self.error.clear();
        self.suggestion = None;
        self.completions = None;
        self.shown = None;
    }

    /// The start of the word before the cursor.
    fn word_start(&self) -> usize {
        let before = self.text.get(..self.cursor).unwrap_or_default();
        let blanks = before.iter().rev().take_while(|c| c.is_whitespace()).count();
        let rest = before.len() - blanks;
        let word = before.iter().take(rest).rev().take_while(|c| !c.is_whitespace()).count();
        rest - word
    }

    fn delete_to(&mut self, from: usize) {
        self.text.drain(from.min(self.cursor)..self.cursor);
        self.cursor = from.min(self.cursor);
        self.edited();
    }

    /// Moves through the history.
    fn recall(&mut self, by: isize) {
        let len = self.history.len();
        let at = self.shown.unwrap_or(len).saturating_add_signed(by);
        let text = self.history.get(at).cloned().unwrap_or_default();
        self.text = text.chars().collect();
        self.cursor = self.text.len();
        self.edited();
        self.shown = (at < len).then_some(at);
    }

    /// Inserts the next or previous completion, wrapping around.
    fn cycle_completion(&mut self, by: isize, complete: Complete<'_>) -> PromptEvent {
        let (completions, next, start) = match self.completions.take() {
            Some((completions, at)) => self.next_completion(completions, at, by, complete),
            None => {
                let (word, completions) = complete(self.kind, &self.split_at_cursor().0);
                (completions, 0, self.cursor.saturating_sub(word))
            }
        };
        let Some(completion) = completions.get(next) else {
            return PromptEvent::NoCompletion;
        };
        self.text.drain(start..self.cursor);
        self.cursor = start;
        for c in completion.chars() {
            self.text.insert(self.cursor, c);
            self.cursor += 1;
        }
        self.error.clear();
        self.suggestion = None;
        self.completions = Some((completions, next));
        PromptEvent::Edited
    }

    /// Returns the completions, the index of the next one and its start in the text. After a sole
    /// completion, such as a directory or a structure, continues with its children.
    fn next_completion(
        &self,
        completions: Vec<String>,
        at: usize,
        by: isize,
        complete: Complete<'_>,
    ) -> (Vec<String>, usize, usize) {
        let shown = completions.get(at).map_or(0, |completion| completion.chars().count());
        let start = self.cursor.saturating_sub(shown);
        if completions.len() == 1 {
            let (word, inner) = complete(self.kind, &self.split_at_cursor().0);
            let is_directory = completions.iter().all(|it| it.ends_with('/'));
            if (word == shown || is_directory) && !inner.is_empty() {
                return (inner, 0, self.cursor.saturating_sub(word));
            }
        }
        let next = (at as isize + by).rem_euclid(completions.len().max(1) as isize) as usize;
        (completions, next, start)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn type_in(prompt: &mut Prompt, keys: &[KeyCode]) {
        let complete = |_: PromptKind, before: &str| {
            let word: String = before.chars().rev().take_while(|c| *c != ' ').collect();
            (word.len(), vec!["alpha".to_owned(), "beta".to_owned()])
        };
        for &code in keys {
            prompt.key(KeyEvent::new(code, KeyModifiers::NONE), &complete);
        }
    }

    #[test]
    fn edits_in_the_middle_of_the_line() {
        let mut prompt = Prompt::new(PromptKind::Filter, "ad", Vec::new());
        type_in(&mut prompt, &[KeyCode::Left, KeyCode::Char('b'), KeyCode::Char('c')]);
        assert_eq!(prompt.split_at_cursor(), ("abc".to_owned(), "d".to_owned()));
        type_in(&mut prompt, &[KeyCode::Home, KeyCode::Delete, KeyCode::Backspace]);
        assert_eq!(prompt.text(), "bcd");
        prompt.insert("x\ny");
        assert_eq!(prompt.text(), "x ybcd");
    }

    #[test]
    fn up_and_down_move_through_the_history() {
        let history = vec!["one".to_owned(), "two".to_owned()];
        let mut prompt = Prompt::new(PromptKind::Search, "", history);
        type_in(&mut prompt, &[KeyCode::Up, KeyCode::Up, KeyCode::Up]);
        assert_eq!(prompt.text(), "one");
        type_in(&mut prompt, &[KeyCode::Down, KeyCode::Down]);
        assert_eq!(prompt.text(), "");
    }

    #[test]
    fn tab_cycles_through_completions() {
        let mut prompt = Prompt::new(PromptKind::Command, "x a", Vec::new());
        type_in(&mut prompt, &[KeyCode::Tab]);
        assert_eq!(prompt.text(), "x alpha");
        type_in(&mut prompt, &[KeyCode::Tab]);
        assert_eq!(prompt.text(), "x beta");
        type_in(&mut prompt, &[KeyCode::BackTab, KeyCode::Char('!')]);
        assert_eq!(prompt.text(), "x alpha!");
    }

    #[test]
    fn tab_descends_into_a_sole_completion_and_reports_none() {
        let complete = |_: PromptKind, before: &str| {
            let completions = match before {
                "a" => vec!["a/".to_owned()],
                "a/" => vec!["a/b".to_owned(), "a/c".to_owned()],
                _ => Vec::new(),
            };
            (before.chars().count(), completions)
        };
        let tab = KeyEvent::new(KeyCode::Tab, KeyModifiers::NONE);
        let mut prompt = Prompt::new(PromptKind::SaveAs, "a", Vec::new());
        let texts = ["a/", "a/b", "a/c", "a/b"].map(|text| {
            assert_eq!(prompt.key(tab, &complete), PromptEvent::Edited);
            (prompt.text(), text.to_owned())
        });
        assert!(texts.iter().all(|(actual, expected)| actual == expected), "{texts:?}");
        let mut prompt = Prompt::new(PromptKind::SaveAs, "b", Vec::new());
        assert_eq!(prompt.key(tab, &complete), PromptEvent::NoCompletion);
        assert_eq!(prompt.text(), "b");
    }
}
