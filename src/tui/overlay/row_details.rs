//! The text of the pop-up that shows one row in full.

use ratatui::style::Style;
use unicode_width::UnicodeWidthStr;

use crate::analysis::model::escape_user_input;
use crate::output::render::ExchangeWait;
use crate::tui::{Theme, widgets::json::indented};

/// Maximum number of characters shown of a value, which suffices for Kafka's default limit of 1 MB
/// as indented JSON.
const MAX_VALUE_CHARS: usize = 4 << 20;

/// What stands for a tab.
const TAB: &str = "    ";

/// Each field's name, beside the lines of its text. JSON is indented.
pub(super) fn lines(fields: &[(String, String)]) -> Vec<(String, String)> {
    let width = fields.iter().map(|(name, _)| name.width()).max();
    let width = width.unwrap_or(0) + 2;
    let mut lines = Vec::new();
    for (name, text) in fields {
        let text = displayed(text);
        for (nth, line) in text.lines().enumerate() {
            let name = if nth == 0 { name.as_str() } else { "" };
            lines.push((format!("{name:width$}"), line.to_owned()));
        }
    }
    lines
}

/// The wait of an exchange in lines of `width` cells: in brief, with what limited a slow
/// `transfer`, as one bar, and part by part.
pub(super) fn wait_lines(
    wait: &ExchangeWait,
    transfer: Option<&str>,
    width: usize,
    theme: Theme,
) -> Vec<(String, Style)> {
    // The name of a short last part extends beyond the bar.
    let [bar, names] = wait.bar(width.saturating_sub("receiving".len()));
    let plain = |line| (line, Style::new());
    let mut lines = vec![plain(wait.to_string())];
    let sentence = transfer.into_iter().flat_map(|text| textwrap::wrap(text, width));
    lines.extend(sentence.map(|line| plain(line.into_owned())));
    lines.extend([(bar, theme.accent()), (names, theme.dim())]);
    lines.extend(wait.part_lines().chain([String::new()]).map(plain));
    lines
}

/// The escaped lines of a value with any JSON indented, cut at [`MAX_VALUE_CHARS`].
pub(super) fn displayed(text: &str) -> String {
    let mut value = indented(text).unwrap_or_else(|| text.to_owned());
    if let Some((end, _)) = value.char_indices().nth(MAX_VALUE_CHARS) {
        value.truncate(end);
        value.push('…');
    }
    Vec::from_iter(value.lines().map(|line| escape_user_input(&line.replace('\t', TAB)))).join("\n")
}
