//! Builds the help screen from the key table and the command table.

use ratatui::style::{Modifier, Style};
use unicode_width::UnicodeWidthStr;

use crate::output::render::wrap;
use crate::platform::CONFIG_LOCATION;
use crate::tui::{
    keys::{Action, ActiveBinding, Key},
    prompt::COMMANDS,
    tab::Tab,
    widgets::DrawContext,
};

/// Width of the key column.
const KEY_WIDTH: usize = 20;

/// Width of the column for a command and its arguments.
const COMMAND_WIDTH: usize = 24;

/// A description moves below its key if fewer cells than this are left beside it.
const MIN_DESCRIPTION_WIDTH: usize = 24;

/// Indent of a description below its key.
const DESCRIPTION_INDENT: usize = 6;

/// Maximum width of the list of action names.
const MAX_NAMES_WIDTH: usize = 96;

/// Help that comes from neither table.
const TIPS: [&str; 7] = [
    "sparkline: requests over time; red or ! marks errors, ◆ the selection; a click goes there",
    "+ after a latency: the response stalled after its first byte",
    "the tree keys, including ← and →, also scroll views and this help",
    "side-by-side request and response needs at least 160 columns",
    "{config} sets keys, columns and theme: docs/TUI.md",
    "paste hex in any notation to decode it",
    "mouse: click selects, double click unfolds, wheel scrolls, drag moves dividers",
];

/// Common tasks: the actions to perform in turn, and what they achieve.
const TASKS: [(&[Action], &str); 7] = [
    (
        &[Action::Tab(Tab::Findings), Action::Open],
        "find the main problem and see its exchanges",
    ),
    (
        &[Action::Tab(Tab::Groups), Action::Open],
        "learn why a group rebalanced",
    ),
    (
        &[Action::Tab(Tab::Records), Action::Search],
        "find a record: type its key",
    ),
    (
        &[Action::Filter, Action::Sort],
        "find the slowest produce: type Produce as the filter",
    ),
    (
        &[Action::Save],
        "save a redacted excerpt of the listed exchanges",
    ),
    (&[Action::NextProblem], "go to the next error"),
    (&[Action::HideRoutine], "hide routine traffic"),
];

/// A heading, and the lines of each entry below it.
struct Topic {
    heading: &'static str,
    entries: Vec<Vec<String>>,
    style: Style,
}

/// The lines of the help. A non-empty `search` keeps only the entries that contain all its words,
/// in their text or their heading.
pub(super) fn help(ui: DrawContext<'_>, search: &str) -> Vec<(String, Style)> {
    let bold = Style::new().add_modifier(Modifier::BOLD);
    let search = search.to_lowercase();
    let mut lines = Vec::new();
    for mut topic in topics(ui) {
        topic.entries.retain(|entry| {
            let text = format!("{} {}", topic.heading, entry.join(" ")).to_lowercase();
            search.split_whitespace().all(|word| text.contains(word))
        });
        if !topic.entries.is_empty() {
            lines.push((topic.heading.to_owned(), bold));
            let entries = topic.entries.into_iter().flatten();
            lines.extend(entries.map(|line| (line, topic.style)));
        }
    }
    if lines.is_empty() {
        lines.push(("nothing in the help matches".to_owned(), ui.theme.dim()));
    }
    lines
}

/// The tabs, common tasks and other views, then the remaining keys, commands and tips.
fn topics(ui: DrawContext<'_>) -> Vec<Topic> {
    let rows = ui.keymap.rows();
    let available = usize::from(ui.screen.width).saturating_sub(2);
    let topic = |heading, entries| Topic {
        heading,
        entries,
        style: Style::new(),
    };
    let key_entry = |(keys, description): (String, String)| {
        format_entry(&keys, KEY_WIDTH + 1, &description, available)
    };
    let tasks = TASKS.iter().filter_map(|(actions, description)| {
        let keys = actions
            .iter()
            .map(|&action| Some(ui.keymap.key_of(action)?.name()));
        let keys: Vec<String> = keys.collect::<Option<_>>()?;
        Some(key_entry((keys.join(", then "), (*description).to_owned())))
    });
    let mut topics = vec![topic("common tasks", tasks.collect())];
    for rows in rows.chunk_by(|one, other| one.section == other.section) {
        let heading = rows.first().map_or("", |row| row.section);
        topics.push(topic(
            heading,
            keys(rows).into_iter().map(key_entry).collect(),
        ));
    }
    topics.sort_by_key(|topic| match topic.heading {
        "tabs" => 0,
        "common tasks" => 1,
        "views" => 2,
        _ => 3,
    });
    let commands = COMMANDS.iter().map(|entry| {
        let command = format!("{} {}", entry.name, entry.arguments);
        format_entry(&command, COMMAND_WIDTH, entry.help, available)
    });
    let tips = TIPS.map(|line| line.replace("{config}", CONFIG_LOCATION));
    let tips = tips.iter().map(|line| wrap(line, available.max(1)));
    let names = names(rows, available.min(MAX_NAMES_WIDTH)).into_iter();
    topics.extend([
        topic("commands (after :)", commands.collect()),
        topic("tips", tips.collect()),
        Topic {
            heading: "action names for config.toml",
            entries: names.map(|line| vec![line]).collect(),
            style: ui.theme.dim(),
        },
    ]);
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
    let (first, indent) = match available >= column + MIN_DESCRIPTION_WIDTH {
        true => (None, column),
        false => (Some(format!("  {key}")), DESCRIPTION_INDENT),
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

/// The keys and descriptions of one section. Two opposite actions share a line.
fn keys(rows: &[ActiveBinding]) -> Vec<(String, String)> {
    let mut lines = Vec::new();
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
        lines.push((keys, description));
    }
    lines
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
    let words = words.iter().map(|(one, other)| match one == other {
        true => (*one).to_owned(),
        false => format!("{one}/{other}"),
    });
    Some(words.collect::<Vec<String>>().join(" "))
}

/// Each action name with its first key, in lines of at most `available` cells.
fn names(rows: &[ActiveBinding], available: usize) -> Vec<String> {
    let mut known: Vec<String> = Vec::new();
    let mut lines: Vec<String> = Vec::new();
    for row in rows {
        let name = row.binding.action.name();
        if known.contains(&name) {
            continue;
        }
        let item = format!("  {name} {}", row.name());
        known.push(name);
        match lines.last_mut() {
            Some(line) if line.width() + item.width() <= available => line.push_str(&item),
            _ => lines.push(item),
        }
    }
    lines
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tui::{
        Pane, Theme,
        keys::{Keymap, bindings},
    };

    fn lines(columns: u16) -> Vec<String> {
        let ui = DrawContext {
            theme: Theme::Plain,
            keymap: &Keymap::default(),
            focus: Pane::Exchanges,
            screen: ratatui::layout::Rect::new(0, 0, columns, 24),
        };
        help(ui, "").into_iter().map(|(line, _)| line).collect()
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
        assert!(shown(
            "] e, ] x / [ e, [ x  next/previous exchange with an error"
        ));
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
        for binding in bindings() {
            let name = format!("  {} ", binding.action.name());
            assert!(lines.iter().any(|line| line.contains(&name)), "{name}");
            for key in binding.keys {
                let key = key.name();
                assert!(lines.iter().any(|line| line.contains(&key)), "{key}");
            }
        }
    }
}
