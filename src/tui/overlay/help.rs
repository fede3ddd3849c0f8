//! The help. It opens with the keys that work on the screen, and the marks that the screen can show.
//! Its search covers all keys, marks and commands.

use ratatui::{
    crossterm::event::{KeyCode, KeyEvent, KeyModifiers},
    style::{Modifier, Style},
};
use unicode_width::UnicodeWidthStr;

use super::legend::{self, Legend};
use crate::analysis::model::escape_unquoted;
use crate::output::render::wrap;
use crate::platform::CONFIG_LOCATION;
use crate::tui::{
    Pane,
    keys::{Action, ActiveBinding, DUPLICATES, Hint, Key},
    prompt::COMMANDS,
    tab::Tab,
    widgets::DrawContext,
};

/// Width of the key column for the focused pane, which names one key of each action.
const HINT_KEY_WIDTH: usize = 9;

/// Width of the key column.
const KEY_WIDTH: usize = 20;

/// Width of the column for the symbols of a legend.
const SYMBOL_WIDTH: usize = 17;

/// Width of the column for a command and its arguments.
const COMMAND_WIDTH: usize = 24;

/// A description moves below its key if fewer cells than this are left beside it.
const MIN_DESCRIPTION_WIDTH: usize = 24;

/// Indent of a description below its key.
const DESCRIPTION_INDENT: usize = 6;

/// Help that comes from neither table.
const TIPS: [&str; 4] = [
    "side-by-side request and response needs at least 160 columns",
    "{config} sets keys, columns and theme: docs/CONFIGURATION.md",
    "paste hex in any notation to decode it",
    "mouse: click selects, double click unfolds, wheel scrolls, drag moves dividers",
];

const TASKS_HEADING: &str = "common tasks";

/// Common tasks in a capture: the actions to perform in turn, and what they achieve.
const TASKS: [(&[Action], &str); 5] = [
    (&[Action::Tab(Tab::Findings), Action::Open], "find the main problem and see its evidence"),
    (&[Action::Tab(Tab::Groups), Action::Open], "learn why a group rebalanced"),
    (&[Action::Tab(Tab::Records), Action::Search], "find a record: type its key"),
    (&[Action::Filter, Action::Sort], "find the slowest produce: type Produce as the filter"),
    (&[Action::Save], "save a redacted excerpt of the listed exchanges"),
];

/// How many of the [`topics`] the help opens with.
const N_FIRST_TOPICS: usize = 2;

/// The state of the open help.
#[derive(Clone, Debug)]
pub(crate) struct Help {
    /// Names the focused pane or screen.
    heading: String,
    /// The pane whose bindings apply there.
    pane: Pane,
    hints: Vec<Hint>,
    /// What the keys of a hint do here, where the key table says something else.
    pub descriptions: &'static [(Hint, &'static str)],
    /// The symbols on the screen and their meanings.
    pub legend: Vec<(&'static str, String)>,
    /// Those of the general legends that apply to the screen.
    legends: Vec<Legend>,
    /// Whether the tabs and the common tasks apply.
    pub has_capture: bool,
    /// The keys that stand in for those of the key table during a search.
    pub borrowed_keys: Vec<(Action, Key)>,
    /// The words that narrow the help.
    search: String,
    is_typing: bool,
    /// Whether all topics are listed, as they are from the start of a search until Esc.
    shows_all: bool,
    /// The index of the selected entry among those that match.
    selected: usize,
}

/// A key, command or tip.
struct Entry {
    lines: Vec<String>,
    /// What Enter performs.
    action: Option<Action>,
}

/// A line of the help.
struct Line {
    text: String,
    /// The index and action of its entry; `None` for a heading.
    entry: Option<(usize, Option<Action>)>,
}

impl Help {
    pub(crate) fn new(place: &str, pane: Pane, hints: Vec<Hint>) -> Help {
        Help {
            heading: format!("keys of the {place}"),
            pane,
            hints,
            descriptions: &[],
            legend: Vec::new(),
            legends: Vec::new(),
            has_capture: false,
            borrowed_keys: Vec::new(),
            search: String::new(),
            is_typing: false,
            shows_all: false,
            selected: 0,
        }
    }

    /// Explains `legends` before those that it has.
    pub(crate) fn with_legends(mut self, legends: &[Legend]) -> Help {
        self.legends.splice(..0, legends.iter().copied());
        self
    }

    /// Handles a key. Returns false if it is not for the search.
    pub(super) fn search_key(&mut self, event: KeyEvent, action: Option<Action>) -> bool {
        let is_ctrl = event.modifiers.contains(KeyModifiers::CONTROL);
        match (self.is_typing, event.code) {
            (_, KeyCode::Esc) if self.shows_all => {
                (self.search, self.is_typing, self.shows_all) = (String::new(), false, false);
            }
            (true, KeyCode::Enter) => self.is_typing = false,
            (true, KeyCode::Backspace) => self.is_typing = self.search.pop().is_some(),
            (true, KeyCode::Char('u')) if is_ctrl => self.search.clear(),
            (true, KeyCode::Char(c)) if !is_ctrl => self.search.push(c),
            (false, _) if action == Some(Action::Search) => {
                (self.search, self.is_typing, self.shows_all) = (String::new(), true, true);
            }
            _ => return false,
        }
        self.selected = 0;
        true
    }

    pub(super) fn title(&self) -> String {
        let text = escape_unquoted(&self.search);
        match (self.is_typing, self.shows_all) {
            (true, _) => format!("help: /{text}▏ Enter keeps, Esc clears"),
            (false, true) => format!("help: /{text}  Enter runs, Esc clears, q closes"),
            (false, false) => {
                "help: ↑ ↓ select, Enter runs, / searches all keys, q closes".to_owned()
            }
        }
    }

    /// The action of the selected entry.
    pub(super) fn action(&self, ui: DrawContext<'_>) -> Option<Action> {
        let mut entries = self.lines(ui).into_iter().filter_map(|line| line.entry);
        entries.find(|&(idx, _)| idx == self.selected)?.1
    }

    /// Moves the selection for `action`, after which `height` lines from `scroll` were to be shown.
    /// Returns the first line to show so that the selection is among them.
    pub(super) fn follow(
        &mut self,
        ui: DrawContext<'_>,
        action: Action,
        (scroll, height): (usize, usize),
    ) -> usize {
        let lines = self.lines(ui);
        let entry_of = |line: &Line| line.entry.map(|(idx, _)| idx);
        let last = lines.iter().rev().find_map(entry_of).unwrap_or(0);
        self.selected = match action {
            Action::Up => self.selected.saturating_sub(1),
            Action::Down => last.min(self.selected + 1),
            Action::Bottom => last,
            Action::Top | Action::PageUp | Action::PageDown | Action::OtherSide => {
                lines.iter().skip(scroll).find_map(entry_of).unwrap_or(last)
            }
            _ => self.selected,
        };
        let is_selected = |line: &Line| entry_of(line) == Some(self.selected);
        // The line above may be the entry's heading.
        let start = lines.iter().position(is_selected).unwrap_or(0);
        let end = lines.iter().rposition(is_selected).unwrap_or(0) + 1;
        scroll.min(start.saturating_sub(1)).max(end.saturating_sub(height.max(1)))
    }

    pub(super) fn styled_lines(&self, ui: DrawContext<'_>) -> Vec<(String, Style)> {
        let lines = self.lines(ui).into_iter().map(|line| {
            let style = match line.entry {
                None => Style::new().add_modifier(Modifier::BOLD),
                Some((idx, _)) if idx == self.selected => ui.theme.selection(),
                Some(_) => Style::new(),
            };
            (line.text, style)
        });
        match Vec::from_iter(lines) {
            none if none.is_empty() => {
                vec![("nothing in the help matches".to_owned(), ui.theme.dim())]
            }
            lines => lines,
        }
    }

    /// The entries that contain all words of the search, in their text or their heading.
    fn lines(&self, ui: DrawContext<'_>) -> Vec<Line> {
        let search = self.search.to_lowercase();
        let available = usize::from(ui.screen.width).saturating_sub(2);
        let here = self.hints.iter().filter_map(|&hint| self.hint_entry(ui, hint, available));
        let here = (self.heading.as_str(), here.collect());
        let legend = self.legend.iter().map(|(symbols, meaning)| Entry {
            lines: format_entry(symbols, HINT_KEY_WIDTH, meaning, available),
            action: None,
        });
        let legend = ("legend", legend.collect());
        let mut topics = topics(ui, available);
        if !self.shows_all {
            topics.truncate(if self.has_capture { N_FIRST_TOPICS } else { 0 });
            let key = ui.keymap.name_of(Action::Search);
            let description = "list all keys, marks, commands and tips; type to narrow them";
            let lines = format_entry(&key, KEY_WIDTH + 1, description, available);
            topics.push(("more", vec![Entry { lines, action: None }]));
        }
        let legends = if self.shows_all { legend::ALL } else { &self.legends };
        let legends = legends.iter().map(|&legend| legend_topic(legend, available));
        let at = if self.shows_all { N_FIRST_TOPICS } else { topics.len() };
        topics.splice(at..at, legends);
        topics.retain(|(heading, _)| self.has_capture || *heading != TASKS_HEADING);
        let (mut lines, mut n_entries) = (Vec::new(), 0);
        for (heading, mut entries) in [here, legend].into_iter().chain(topics) {
            entries.retain(|entry| {
                let text = format!("{heading} {}", entry.lines.join(" ")).to_lowercase();
                search.split_whitespace().all(|word| text.contains(word))
            });
            if !entries.is_empty() {
                let text = heading.to_owned();
                lines.push(Line { text, entry: None });
            }
            for Entry { lines: texts, action } in entries {
                let entry = Some((n_entries, action));
                lines.extend(texts.into_iter().map(|text| Line { text, entry }));
                n_entries += 1;
            }
        }
        lines
    }

    /// The entry for a hint: its keys, its label, and what the key table says about them.
    fn hint_entry(&self, ui: DrawContext<'_>, hint: Hint, available: usize) -> Option<Entry> {
        let (actions, label) = hint;
        let rows = actions.iter().filter_map(|&action| {
            let mut rows = ui
                .keymap
                .rows()
                .iter()
                .filter(|row| row.binding.action == action && !row.keys.is_empty());
            let local = rows.clone().find(|row| row.binding.scope.applies_in(self.pane));
            local.or_else(|| rows.next())
        });
        let rows = Vec::from_iter(rows);
        let (first, last) = (rows.first()?.binding, rows.last()?.binding);
        let help = merge_opposites(first.help, last.help).unwrap_or(first.help.to_owned());
        let is_implied = label.split(' ').any(|word| word.len() > 2 && help.contains(word));
        let own = self.descriptions.iter().find(|(described, _)| *described == hint);
        let description = match own {
            Some((_, description)) => (*description).to_owned(),
            None if first.action == Action::NextExchange => format!("next/previous {label}"),
            None if is_implied => help,
            None if help.contains(':') => label.to_owned(),
            None => format!("{label}: {help}"),
        };
        let keys = rows.iter().map(|row| {
            let mut borrowed = self.borrowed_keys.iter();
            let borrowed = borrowed.find(|(action, _)| *action == row.binding.action);
            borrowed.map_or_else(|| row.name(), |(_, key)| key.name())
        });
        let keys = Vec::from_iter(keys).join("/");
        Some(Entry {
            lines: format_entry(&keys, HINT_KEY_WIDTH, &description, available),
            action: Some(first.action),
        })
    }
}

fn legend_topic((heading, symbols): Legend, available: usize) -> (&'static str, Vec<Entry>) {
    let entries = symbols.iter().map(|(symbol, meaning)| Entry {
        lines: format_entry(symbol, SYMBOL_WIDTH, meaning, available),
        action: None,
    });
    (heading, entries.collect())
}

/// The tabs, common tasks and other views, then the remaining keys, commands and tips.
fn topics(ui: DrawContext<'_>, available: usize) -> Vec<(&'static str, Vec<Entry>)> {
    let passive = |lines| Entry { lines, action: None };
    let tasks = TASKS.iter().filter_map(|(actions, description)| {
        let keys = actions.iter().map(|&action| Some(ui.keymap.key_of(action)?.name()));
        let keys = keys.collect::<Option<Vec<String>>>()?.join(", then ");
        Some(Entry {
            lines: format_entry(&keys, KEY_WIDTH + 1, description, available),
            action: actions.first().copied(),
        })
    });
    let mut topics = vec![(TASKS_HEADING, tasks.collect())];
    for rows in ui.keymap.rows().chunk_by(|one, other| one.section == other.section) {
        let heading = rows.first().map_or("", |row| row.section);
        if heading != DUPLICATES {
            topics.push((heading, key_entries(rows, available)));
        }
    }
    topics.sort_by_key(|(heading, _)| match *heading {
        "tabs" => 0,
        TASKS_HEADING => 1,
        "views" => 2,
        _ => 3,
    });
    let commands = COMMANDS.iter().map(|entry| {
        let command = format!("{} {}", entry.name, entry.arguments);
        passive(format_entry(&command, COMMAND_WIDTH, entry.help, available))
    });
    let tips = TIPS.map(|line| line.replace("{config}", CONFIG_LOCATION));
    let tips = tips.iter().map(|line| passive(wrap(line, available.max(1))));
    topics.push(("commands (after :)", commands.collect()));
    topics.push(("tips", tips.collect()));
    topics
}

/// Formats a key and its description, which starts at `column`, in lines of at most `available`
/// cells.
fn format_entry(key: &str, column: usize, description: &str, available: usize) -> Vec<String> {
    let column = column + 2;
    let one_line = format!("  {key:<0$}{description}", column - 2);
    if one_line.width() <= available {
        return vec![one_line];
    }
    let (first, indent) = if available >= column + MIN_DESCRIPTION_WIDTH {
        (None, column)
    } else {
        (Some(format!("  {key}")), DESCRIPTION_INDENT)
    };
    let wrapped = wrap(description, available.saturating_sub(indent).max(1));
    let lines = wrapped.into_iter().enumerate().map(|(idx, line)| {
        let key = match (&first, idx) {
            (None, 0) => key,
            _ => "",
        };
        format!("  {key:<0$}{line}", indent - 2)
    });
    first.clone().into_iter().chain(lines).collect()
}

/// The keys of one section. Two opposite actions share an entry.
fn key_entries(rows: &[ActiveBinding], available: usize) -> Vec<Entry> {
    let mut entries = Vec::new();
    let mut rest = rows.iter().peekable();
    while let Some(row) = rest.next() {
        let other = rest.peek().and_then(|other| {
            let description = merge_opposites(row.binding.help, other.binding.help)?;
            let keys = format!("{} / {}", key_names(row), key_names(other));
            (keys.width() <= KEY_WIDTH).then_some((keys, description))
        });
        if other.is_some() {
            rest.next();
        }
        let alone = || (key_names(row), row.binding.help.to_owned());
        let (keys, description) = other.unwrap_or_else(alone);
        entries.push(Entry {
            lines: format_entry(&keys, KEY_WIDTH + 1, &description, available),
            action: Some(row.binding.action).filter(|action| !action.is_edit()),
        });
    }
    entries
}

fn key_names(row: &ActiveBinding) -> String {
    let keys: Vec<String> = row.keys.iter().copied().map(Key::name).collect();
    keys.join(", ")
}

/// Merges two descriptions that differ in exactly one word: `next/previous bookmark`.
fn merge_opposites(one: &str, other: &str) -> Option<String> {
    let words: Vec<(&str, &str)> = one.split(' ').zip(other.split(' ')).collect();
    let is_same_length = one.split(' ').count() == other.split(' ').count();
    let n_different = words.iter().filter(|(one, other)| one != other).count();
    if !is_same_length || n_different != 1 || words.len() < 2 {
        return None;
    }
    let words =
        words.iter().map(
            |(one, other)| if one == other { (*one).to_owned() } else { format!("{one}/{other}") },
        );
    Some(words.collect::<Vec<String>>().join(" "))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tui::{
        Theme,
        keys::{Keymap, sections},
    };

    fn lines(columns: u16) -> Vec<String> {
        let ui = DrawContext {
            theme: Theme::Plain,
            colours: Default::default(),
            keymap: &Keymap::default(),
            focus: Pane::Exchanges,
            screen: ratatui::layout::Rect::new(0, 0, columns, 24),
            names: crate::output::render::Names::NONE,
        };
        let help = Help { shows_all: true, ..Help::new("list", Pane::Exchanges, Vec::new()) };
        let lines = help.lines(ui);
        lines.into_iter().map(|line| line.text).collect()
    }

    #[test]
    fn opposites_share_a_line() {
        assert_eq!(
            merge_opposites("next bookmark", "previous bookmark").as_deref(),
            Some("next/previous bookmark")
        );
        assert_eq!(merge_opposites("up", "down"), None);
        assert_eq!(merge_opposites("a page up", "to the last"), None);
        assert_eq!(merge_opposites("a row up", "a row up and on"), None);
        let lines = lines(80);
        let shown = |text: &str| lines.iter().any(|line| line.contains(text));
        assert!(shown("] e, ] x / [ e, [ x  next/previous exchange with an error"));
        assert!(shown("k, ↑ / j, ↓"), "{lines:#?}");
    }

    #[test]
    fn fits_the_screen_and_lists_every_key() {
        for columns in [40, 60, 80, 200] {
            for line in lines(columns) {
                assert!(line.width() <= usize::from(columns) - 2, "{line}");
            }
        }
        let narrow = lines(40);
        let at = narrow.iter().position(|line| line == "  Ctrl-z").unwrap();
        assert_eq!(narrow[at + 1], "      suspend to the shell");
        let lines = lines(80);
        let listed = sections().filter(|section| section.name != DUPLICATES);
        for binding in listed.flat_map(|section| section.bindings) {
            for key in binding.keys {
                let key = key.name();
                assert!(lines.iter().any(|line| line.contains(&key)), "{key}");
            }
        }
    }
}
