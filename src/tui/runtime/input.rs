//! Reads terminal events, and recognises a paste that the terminal did not bracket.
//!
//! Such a paste arrives as a burst of keys, but so do keys that were typed ahead or sent by a
//! script. The content therefore decides. The Windows console never brackets a paste.

use std::{collections::VecDeque, io, time::Duration};

use ratatui::crossterm::event::{self, Event, KeyCode, KeyEventKind, KeyModifiers};

use super::typed_paths::is_dropped_file;
use crate::text::{
    hextext::{Family, ParseOutcome},
    paste::parses_as,
};

/// Shorter text is never a paste: it has fewer than [`MIN_BYTES`] in hex.
const MIN_CHARS: usize = 2 * MIN_BYTES;

/// Fewer bytes occur in key sequences by chance.
const MIN_BYTES: usize = 8;

/// The wait for input that has already arrived. With a timeout of zero, crossterm reads nothing. On
/// Windows, it also has to read past the events of Shift.
const PENDING: Duration = Duration::from_micros(if cfg!(windows) { 5000 } else { 200 });

/// The pause that ends a burst of at least [`MIN_CHARS`]. It is shorter than that of key repeat.
const BURST_GAP: Duration = Duration::from_millis(10);

/// The pause that ends a paste, which a slow connection delivers in pieces.
const PASTE_GAP: Duration = Duration::from_millis(100);

/// A shorter paste was not split into pieces.
const MIN_PIECE_CHARS: usize = 512;

/// The longest reply with a colour, `11;rgba:ffff/ffff/ffff/ffff`, is shorter.
const MAX_REPLY_CHARS: usize = 40;

/// Events that have been read but not yet handled.
#[derive(Default)]
pub(super) struct Input {
    queue: VecDeque<Event>,
    /// The event that ended the last burst.
    lookahead: Option<Event>,
    keys: ConsoleKeys,
}

impl Input {
    /// The next event, if there is one within `timeout`. While a prompt or the hex editor
    /// `takes_text`, the first line of a burst is input for it.
    pub(super) fn next(
        &mut self,
        timeout: Duration,
        takes_text: bool,
    ) -> io::Result<Option<Event>> {
        if self.queue.is_empty() {
            let mut text = String::new();
            self.read_burst(&mut text, timeout, PENDING)?;
            let judged =
                if takes_text { text.split_once('\n').map_or("", |(_, rest)| rest) } else { &text };
            if is_paste(judged) || !takes_text && is_dropped_file(&text) {
                if text.len() >= MIN_PIECE_CHARS {
                    self.read_burst(&mut text, PASTE_GAP, PASTE_GAP)?;
                }
                self.queue.clear();
                return Ok(Some(Event::Paste(text)));
            }
        }
        Ok(self.queue.pop_front().or_else(|| self.lookahead.take()))
    }

    /// Queues keys and appends their characters to `text`, until another event or a pause.
    fn read_burst(&mut self, text: &mut String, first: Duration, gap: Duration) -> io::Result<()> {
        let mut timeout = first;
        while self.lookahead.is_none() {
            // If the thread is preempted, a short timeout expires before crossterm has looked. With
            // the coarse timer of Windows, two waits could last as long as the pause of key repeat.
            let should_retry = !cfg!(windows) && !text.is_empty();
            let has_event = event::poll(timeout)? || should_retry && event::poll(PENDING)?;
            if !has_event {
                break;
            }
            let Some(event) = self.keys.normalise(event::read()?) else {
                timeout = timeout.min(gap.max(BURST_GAP));
                continue;
            };
            if is_key(&event, ']', KeyModifiers::ALT) && event::poll(PASTE_GAP)? {
                skip_reply()?;
                continue;
            }
            let Some(c) = character(&event) else {
                self.lookahead = Some(event);
                break;
            };
            // A line may end in CR LF.
            let is_after_enter = self.queue.back() == Some(&Event::Key(KeyCode::Enter.into()));
            if !(c == '\n' && is_after_enter && self.queue.back() != Some(&event)) {
                text.push(c);
            }
            self.queue.push_back(event);
            timeout = if text.len() < MIN_CHARS { gap } else { gap.max(BURST_GAP) };
        }
        Ok(())
    }
}

/// Discards the rest of a late reply to the query for the background. crossterm reads its `ESC ]` as
/// Alt-], and its end as Ctrl-g or Alt-backslash.
fn skip_reply() -> io::Result<()> {
    for _ in 0..MAX_REPLY_CHARS {
        if !event::poll(PASTE_GAP)? {
            break;
        }
        let event = event::read()?;
        if is_key(&event, 'g', KeyModifiers::CONTROL) || is_key(&event, '\\', KeyModifiers::ALT) {
            break;
        }
    }
    Ok(())
}

fn is_key(event: &Event, c: char, modifiers: KeyModifiers) -> bool {
    event
        .as_key_press_event()
        .is_some_and(|key| (key.code, key.modifiers) == (KeyCode::Char(c), modifiers))
}

/// Turns the key events of the Windows console into those of a terminal.
#[derive(Default)]
struct ConsoleKeys {
    last_pressed: Option<KeyCode>,
}

impl ConsoleKeys {
    /// `None` for the release of a key.
    fn normalise(&mut self, event: Event) -> Option<Event> {
        let Event::Key(mut key) = event else {
            return Some(event);
        };
        let alt_gr = KeyModifiers::CONTROL | KeyModifiers::ALT;
        match (key.kind, key.code) {
            // A symbol that is not on the keyboard, such as the border of a dump, is pasted as an
            // Alt code, which has only a release.
            (KeyEventKind::Release, KeyCode::Char(c))
                if !c.is_ascii() && !c.is_alphabetic() && self.last_pressed != Some(key.code) =>
            {
                return Some(Event::Key(key.code.into()));
            }
            (KeyEventKind::Release, _) => return None,
            (_, KeyCode::Char(c))
                if key.modifiers.contains(alt_gr) && !c.is_ascii_alphanumeric() =>
            {
                key.modifiers -= alt_gr;
            }
            // A line feed.
            (_, KeyCode::Enter) if key.modifiers == KeyModifiers::CONTROL => {
                key.code = KeyCode::Char('j');
            }
            _ => {}
        }
        self.last_pressed = Some(key.code);
        Some(Event::Key(key))
    }
}

/// The character of pasted text that `event` could be.
fn character(event: &Event) -> Option<char> {
    let key = event.as_key_press_event()?;
    match (key.code, key.modifiers - KeyModifiers::SHIFT) {
        // In raw mode, a line feed is Ctrl-J.
        (KeyCode::Enter, KeyModifiers::NONE) | (KeyCode::Char('j'), KeyModifiers::CONTROL) => {
            Some('\n')
        }
        (KeyCode::Tab, KeyModifiers::NONE) => Some('\t'),
        (KeyCode::Char(c), KeyModifiers::NONE) => Some(c),
        _ => None,
    }
}

/// Whether a burst is data, even malformed data, rather than keys.
fn is_paste(text: &str) -> bool {
    let is_repeated = text.chars().all(|c| c != '0' && text.starts_with(c));
    if text.len() < MIN_CHARS || is_repeated {
        return false;
    }
    let data: Vec<&str> = text.lines().filter(|line| !opens_prompt(line)).collect();
    let is_prose = |line: &&&str| line.split(' ').filter(|word| !word.is_empty()).count() > 3;
    let n_prose_lines = data.iter().filter(is_prose).count();
    let data = data.join("\n");
    let n_digits = data.chars().filter(char::is_ascii_hexdigit).count();
    let n_visible = data.chars().filter(|c| !c.is_whitespace()).count();
    if n_prose_lines > 1 || n_digits >= MIN_CHARS && 10 * n_digits >= 9 * n_visible {
        return true;
    }
    parses_as(data.as_bytes(), |outcome| match outcome {
        ParseOutcome::Numbers(_) => true,
        outcome => outcome.best().is_some_and(|best| {
            // Any letters are Base64, but sizes and offsets start with a zero byte.
            let bytes = best.bytes();
            bytes.len() >= MIN_BYTES && (best.family != Family::Base64 || bytes.starts_with(&[0]))
        }),
    })
}

/// Whether `line` enters a command, a search or a filter, any of which may quote bytes.
fn opens_prompt(line: &str) -> bool {
    let keys = line.split(' ').next().unwrap_or_default();
    let is_command = |rest: &str| rest.starts_with(|c: char| c.is_ascii_lowercase());
    let moved = keys.trim_start_matches(|c| matches!(c, '1'..='8' | '\t' | 'j' | 'k'));
    let is_hex = || line.chars().all(|c| c.is_ascii_hexdigit() || c == ' ');
    let is_source = ["//", "/*", " = ", " := "].iter().any(|it| line.contains(it));
    line.starts_with(':')
        || keys.split(':').skip(1).any(is_command) && !is_source
        || moved.starts_with(['/', 'f']) && !is_source && !is_hex()
}

#[cfg(test)]
mod tests {
    use ratatui::crossterm::event::KeyEvent;

    use super::*;

    #[test]
    fn bytes_that_a_prompt_follows_are_a_paste() {
        assert!(is_paste("0000000a001200000000root@0a1b2c3d4e5f:/#"));
        assert!(is_paste(r#"{"msg":"rejected","size":1195725856}"#));
        assert!(!is_paste("root@broker-1:/# ls"));
    }

    #[test]
    fn the_events_of_a_paste_in_a_windows_console_give_its_text() {
        let key = |code, modifiers| {
            let kinds = [KeyEventKind::Press, KeyEventKind::Release];
            kinds.map(|kind| KeyEvent::new_with_kind(code, modifiers, kind))
        };
        let [_, alt_code] = key(KeyCode::Char('│'), KeyModifiers::NONE);
        let events = [
            &key(KeyCode::Char('['), KeyModifiers::CONTROL | KeyModifiers::ALT)[..],
            &key(KeyCode::Char('A'), KeyModifiers::SHIFT),
            &[alt_code, alt_code],
            &key(KeyCode::Char('·'), KeyModifiers::NONE),
            &key(KeyCode::Enter, KeyModifiers::CONTROL),
        ];
        let mut keys = ConsoleKeys::default();
        let events = events.concat().into_iter().map(Event::Key);
        let events = events.filter_map(|event| keys.normalise(event));
        let text: Option<String> = events.map(|event| character(&event)).collect();
        assert_eq!(text.as_deref(), Some("[A││·\n"));
    }
}
