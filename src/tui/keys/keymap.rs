//! The effective key bindings: the default table with the user's overrides applied.

use ratatui::crossterm::event::{KeyCode, KeyEvent};

use super::{Action, Binding, Key, Scope, bindings, sections};
use crate::tui::{Pane, suggest::unknown_name};

/// Default keys that were added to older actions, so a valid `config.toml` may already use them.
const ADDED_KEYS: [Key; 2] = [Key::Ctrl('b'), Key::Ctrl('f')];

/// Maps key presses to actions.
#[derive(Clone, Debug)]
pub(crate) struct Keymap {
    rows: Vec<ActiveBinding>,
}

/// A binding and the keys currently assigned to it.
#[derive(Clone, Debug)]
pub(crate) struct ActiveBinding {
    pub keys: Vec<Key>,
    /// The help section that lists it.
    pub section: &'static str,
    pub binding: &'static Binding,
}

impl Default for Keymap {
    fn default() -> Keymap {
        let rows = sections().flat_map(|section| {
            section.bindings.iter().map(|binding| ActiveBinding {
                keys: binding.keys.to_vec(),
                section: section.name,
                binding,
            })
        });
        Keymap { rows: rows.collect() }
    }
}

impl Keymap {
    pub(crate) fn rows(&self) -> &[ActiveBinding] {
        &self.rows
    }

    /// The first key bound to an action.
    pub(crate) fn key_of(&self, action: Action) -> Option<Key> {
        let mut rows = self.rows.iter();
        let row = rows.find(|row| row.binding.action == action)?;
        row.keys.first().copied()
    }

    /// The name of that key; empty if the action is unbound.
    pub(crate) fn name_of(&self, action: Action) -> String {
        self.key_of(action).map_or_default(Key::name)
    }

    /// Replaces the keys of the named action in every scope. Where two bindings of that name apply
    /// in the same pane, the second keeps its keys, so that the two do not conflict.
    pub(crate) fn bind(&mut self, name: &str, keys: Vec<Key>) -> Result<(), String> {
        let mut rebound: Vec<Scope> = Vec::new();
        for row in &mut self.rows {
            let scope = row.binding.scope;
            if row.binding.name == name
                && (keys.is_empty() || !rebound.iter().any(|&other| overlap(scope, other)))
            {
                row.keys.clone_from(&keys);
                rebound.push(scope);
            }
        }
        if !rebound.is_empty() {
            Ok(())
        } else {
            let names = Vec::from_iter(bindings().map(|binding| binding.name));
            Err(unknown_name("action", name, names.into_iter()))
        }
    }

    /// Unbinds the default keys newer than release 0.1.0 that the user has given another meaning.
    pub(crate) fn release_taken_defaults(&mut self) {
        let is_default = |row: &ActiveBinding| row.keys == row.binding.keys;
        let others =
            self.rows.iter().filter(|row| !is_default(row) && row.binding.scope != Scope::Editing);
        let taken: Vec<Key> = others
            .flat_map(|row| &row.keys)
            .map(|&key| match key {
                Key::Pair(first, _) => Key::Char(first),
                key => key,
            })
            .collect();
        for row in self.rows.iter_mut().filter(|row| is_default(row)) {
            let action = row.binding.action;
            let yields = |key: &Key| action.is_recent() || ADDED_KEYS.contains(key);
            row.keys.retain(|key| !(yields(key) && taken.contains(key)));
        }
    }

    /// The action for `event` in `pane`. `first` is the pending key of a two-key sequence.
    pub(crate) fn action(
        &self,
        first: Option<char>,
        event: KeyEvent,
        pane: Pane,
    ) -> Option<Action> {
        let rows = self.rows.iter();
        let rows =
            rows.filter(|row| row.binding.scope.applies_in(pane) && row.matches(first, event));
        // Shift-Down also matches the binding of Down.
        let row = rows.min_by_key(|row| !row.keys.contains(&Key::Shift(event.code)));
        row.map(|row| row.binding.action)
    }

    /// The first binding for `event` in any scope.
    pub(crate) fn in_any_scope(
        &self,
        first: Option<char>,
        event: KeyEvent,
    ) -> Option<&ActiveBinding> {
        self.rows.iter().find(|row| row.matches(first, event))
    }

    /// The character of `event` if it starts a two-key sequence.
    pub(crate) fn sequence_start(&self, event: KeyEvent) -> Option<char> {
        let KeyCode::Char(c) = event.code else {
            return None;
        };
        let mut keys = self.rows.iter().flat_map(|row| &row.keys);
        keys.any(|key| matches!(key, Key::Pair(first, _) if *first == c)).then_some(c)
    }

    /// Describes each key that can follow `first`, such as `e with an error`.
    pub(crate) fn continuations(&self, first: char) -> Vec<String> {
        let rows = self.rows.iter().filter_map(|row| {
            let second = row.keys.iter().find_map(|key| match key {
                Key::Pair(one, two) if *one == first => Some(two),
                _ => None,
            })?;
            // The first key already gives the direction.
            let description = match row.binding.action {
                Action::Next(target) | Action::Previous(target) => target.name(),
                Action::NextBookmark | Action::PreviousBookmark => "bookmark",
                _ => row.binding.help,
            };
            Some(format!("{second} {description}"))
        });
        rows.collect()
    }

    /// The action for `event` in edit mode: an editing binding, or else a movement key that does
    /// not type a character.
    pub(crate) fn action_while_editing(&self, event: KeyEvent) -> Option<Action> {
        let types = matches!(event.code, KeyCode::Char(_));
        let editing = |row: &&ActiveBinding| row.binding.scope == Scope::Editing;
        let moving = |row: &&ActiveBinding| {
            row.binding.scope.applies_in(Pane::Grid) && row.binding.action.is_move() && !types
        };
        let mut first = self.rows.iter().filter(editing);
        let mut second = self.rows.iter().filter(moving);
        first
            .find(|row| row.matches(None, event))
            .or_else(|| second.find(|row| row.matches(None, event)))
            .map(|row| row.binding.action)
    }

    /// Describes a key that is bound to two actions in overlapping scopes, if there is one.
    pub(crate) fn find_conflict(&self) -> Option<String> {
        self.rows.iter().enumerate().find_map(|(idx, row)| {
            let others = self.rows.iter().skip(idx + 1);
            let mut others = others.filter(|other| overlap(row.binding.scope, other.binding.scope));
            others.find_map(|other| {
                let key = row.keys.iter().find(|key| other.keys.contains(key))?;
                Some(format!(
                    "{} is bound to both {} and {}; using the default keys",
                    key.name(),
                    row.binding.name,
                    other.binding.name
                ))
            })
        })
    }
}

/// Whether both scopes can apply at once.
fn overlap(one: Scope, other: Scope) -> bool {
    let mut panes = Pane::ALL.into_iter();
    one == other || panes.any(|pane| one.applies_in(pane) && other.applies_in(pane))
}

impl ActiveBinding {
    /// The name of the first key; empty if there is none.
    pub(crate) fn name(&self) -> String {
        self.keys.first().map_or_default(|key| key.name())
    }

    fn matches(&self, first: Option<char>, event: KeyEvent) -> bool {
        self.keys.iter().any(|key| key.matches(first, event))
    }
}

/// Names of special keys in `config.toml`.
const NAMED_KEYS: [(&str, KeyCode); 15] = [
    ("tab", KeyCode::Tab),
    ("shift-tab", KeyCode::BackTab),
    ("enter", KeyCode::Enter),
    ("esc", KeyCode::Esc),
    ("up", KeyCode::Up),
    ("down", KeyCode::Down),
    ("left", KeyCode::Left),
    ("right", KeyCode::Right),
    ("pgup", KeyCode::PageUp),
    ("pgdn", KeyCode::PageDown),
    ("home", KeyCode::Home),
    ("end", KeyCode::End),
    ("insert", KeyCode::Insert),
    ("delete", KeyCode::Delete),
    ("backspace", KeyCode::Backspace),
];

fn named(lower: &str) -> Option<KeyCode> {
    let found = NAMED_KEYS.iter().find(|(name, _)| *name == lower);
    found.map(|&(_, code)| code)
}

/// Parses a key from `config.toml`: `q`, `Q`, `ctrl-q`, `space`, `f5`, `pgdn`, or a sequence such
/// as `] e`.
pub(crate) fn parse_key(text: &str) -> Result<Key, String> {
    let single_char = |text: &str| {
        let mut chars = text.chars();
        chars.next().filter(|_| chars.next().is_none())
    };
    let lower = text.to_lowercase();
    if let Some((first, second)) = text.split_once(' ')
        && let (Some(first), Some(second)) = (single_char(first), single_char(second))
    {
        return Ok(Key::Pair(first, second));
    }
    if let Some(c) = single_char(text) {
        return Ok(Key::Char(c));
    }
    if let Some(c) = lower.strip_prefix("ctrl-").and_then(single_char) {
        return Ok(Key::Ctrl(c));
    }
    if let Some(code) = lower.strip_prefix("shift-").and_then(named)
        && lower != "shift-tab"
    {
        return Ok(Key::Shift(code));
    }
    if lower == "space" {
        return Ok(Key::Char(' '));
    }
    if let Some(code) = named(&lower) {
        return Ok(Key::Code(code));
    }
    let function = lower.strip_prefix('f').and_then(|digits| digits.parse().ok());
    match function {
        Some(n @ 1..=24) => Ok(Key::Code(KeyCode::F(n))),
        _ => Err(unknown_name("key", text, NAMED_KEYS.iter().map(|(name, _)| *name))),
    }
}

#[cfg(test)]
mod tests {
    use ratatui::crossterm::event::KeyModifiers;

    use super::*;

    #[test]
    fn default_bindings_do_not_conflict() {
        assert_eq!(Keymap::default().find_conflict(), None);
    }

    #[test]
    fn every_action_can_be_rebound() {
        for name in bindings().map(|binding| binding.name) {
            let mut keymap = Keymap::default();
            keymap.bind(name, vec![Key::Code(KeyCode::F(20))]).unwrap();
            assert_eq!(keymap.find_conflict(), None, "{name}");
        }
    }

    #[test]
    fn newer_default_keys_yield_to_the_configuration() {
        for key in ["ctrl-f", "ctrl-b", "delete"] {
            let mut keymap = Keymap::default();
            keymap.bind("search", vec![parse_key(key).unwrap()]).unwrap();
            keymap.release_taken_defaults();
            assert_eq!(keymap.find_conflict(), None, "{key}");
            let action = keymap.action(None, KeyCode::Char('d').into(), Pane::Exchanges);
            assert_eq!(action, Some(Action::RemovePaste));
        }
    }

    #[test]
    fn parses_key_names() {
        assert_eq!(parse_key("Q"), Ok(Key::Char('Q')));
        assert_eq!(parse_key("Ctrl-Q"), Ok(Key::Ctrl('q')));
        assert_eq!(parse_key("-"), Ok(Key::Char('-')));
        assert_eq!(parse_key("Space"), Ok(Key::Char(' ')));
        assert_eq!(parse_key("] e"), Ok(Key::Pair(']', 'e')));
        assert_eq!(parse_key("F12"), Ok(Key::Code(KeyCode::F(12))));
        assert_eq!(parse_key("shift-left"), Ok(Key::Shift(KeyCode::Left)));
        assert_eq!(parse_key("shift-tab"), Ok(Key::Code(KeyCode::BackTab)));
        assert_eq!(parse_key("PgDn"), Ok(Key::Code(KeyCode::PageDown)));
        for invalid in ["", "qq", "f0", "f25", "ctrl-", "alt-x"] {
            assert!(parse_key(invalid).is_err(), "{invalid}");
        }
    }

    #[test]
    fn rebinding_replaces_the_default_keys() {
        let mut keymap = Keymap::default();
        let press = |keymap: &Keymap, c| {
            let event = KeyEvent::new(KeyCode::Char(c), KeyModifiers::NONE);
            keymap.action(None, event, Pane::Tree)
        };
        assert_eq!(press(&keymap, 'q'), Some(Action::Quit));
        keymap.bind("quit", vec![Key::Char('Q')]).unwrap();
        assert_eq!(press(&keymap, 'q'), None);
        assert_eq!(press(&keymap, 'Q'), Some(Action::Quit));
        assert!(keymap.bind("quits", Vec::new()).unwrap_err().contains("quit"));
    }
}
