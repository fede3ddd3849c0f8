//! Detects the terminal's width and whether it can display block characters.

use std::{
    env,
    io::{self, IsTerminal},
};

use ratatui::crossterm::terminal;

use crate::analysis::model::Truncation;
use crate::output::render::{Glyphs, LineWidth};

/// The width assumed if the terminal size is unknown.
const DEFAULT_WIDTH: usize = 100;

/// The available line width. Redirected output always uses the default.
pub(in crate::cli) fn line_width() -> LineWidth {
    if !io::stdout().is_terminal() {
        return LineWidth::Free(DEFAULT_WIDTH);
    }
    let size = terminal::size();
    size.map_or(LineWidth::Free(DEFAULT_WIDTH), |(columns, _)| {
        LineWidth::Bound(usize::from(columns).max(40))
    })
}

/// How to truncate long text. Without `--wide`, it is fitted to the terminal. Redirected output
/// does not depend on the terminal.
pub(in crate::cli) fn truncation(wide: bool) -> Truncation {
    match line_width() {
        _ if wide => Truncation::Wide,
        LineWidth::Bound(columns) => Truncation::Fit(columns),
        LineWidth::Free(_) => Truncation::Short,
    }
}

/// Uses Unicode blocks if the locale is UTF-8 and `TERM` is not `dumb`.
pub(in crate::cli) fn marks() -> Glyphs {
    let locale = ["LC_ALL", "LC_CTYPE", "LANG"]
        .into_iter()
        .filter_map(|name| env::var(name).ok())
        .find(|value| !value.is_empty())
        .unwrap_or_default()
        .to_ascii_lowercase();
    let is_utf8 = locale.contains("utf-8") || locale.contains("utf8");
    let is_dumb = env::var("TERM").is_ok_and(|term| term == "dumb");
    if is_utf8 && !is_dumb { Glyphs::Unicode } else { Glyphs::Ascii }
}
