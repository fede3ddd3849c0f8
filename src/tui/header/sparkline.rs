//! Draws the request rate over the whole capture in one row.

use ratatui::{
    buffer::Buffer,
    layout::Rect,
    style::{Modifier, Style},
};

use super::Summary;
use crate::analysis::stats::timeline::Timeline;
use crate::protocol::event::Severity;
use crate::tui::{Theme, source::traffic::Traffic, widgets::text_at};

const BARS: [&str; 8] = ["▁", "▂", "▃", "▄", "▅", "▆", "▇", "█"];

/// Draws one bar per cell of `area`. A period with errors is underlined and, unless they are
/// harmless, red or `!`. An incident begins with a `!` in the colour of its severity.
/// `◆` marks the selection, and reverse video the time range.
pub(super) fn draw(
    theme: Theme,
    traffic: &Traffic,
    summary: &Summary<'_>,
    area: Rect,
    buffer: &mut Buffer,
) {
    let width = usize::from(area.width);
    let periods = traffic.periods(width);
    let period_of = |time| traffic.period_of(time, width);
    let selected = summary.selected.and_then(period_of);
    let range = summary.time_range.as_ref();
    let range = range.and_then(|times| Some(period_of(*times.start())?..=period_of(*times.end())?));
    let peak = periods.iter().map(|it| it.n_exchanges).max().unwrap_or(0);
    let incidents = incidents(summary, traffic, width);
    for ((x, period), incident) in (0..area.width).zip(&periods).zip(incidents) {
        let (is_selected, has_errors) = (selected == Some(x.into()), period.first_error.is_some());
        let is_alarming = period.first_trouble.is_some() && summary.is_alarming();
        let error = if is_alarming { theme.error() } else { theme.dim() };
        let (symbol, style) = match (is_selected, has_errors) {
            (true, true) => ("◆", error),
            (true, false) => ("◆", Style::new().add_modifier(Modifier::BOLD)),
            (false, true) if theme == Theme::Plain && is_alarming => ("!", theme.error()),
            // The underline keeps the lowest bar visible.
            (false, true) => {
                (bar(period.n_exchanges, peak), error.add_modifier(Modifier::UNDERLINED))
            }
            (false, false) if period.n_exchanges == 0 => ("·", theme.faint()),
            (false, false) => (bar(period.n_exchanges, peak), theme.accent()),
        };
        let (symbol, style) = match incident {
            Some(severity) if !is_selected => ("!", theme.severity(severity)),
            _ => (symbol, style),
        };
        let style = if range.as_ref().is_some_and(|it| it.contains(&usize::from(x))) {
            style.add_modifier(Modifier::REVERSED)
        } else {
            style
        };
        text_at(buffer, area, x, 0, symbol, style);
    }
}

/// For each cell, the severity of the worst finding that begins there.
fn incidents(summary: &Summary<'_>, traffic: &Traffic, width: usize) -> Vec<Option<Severity>> {
    let mut cells = vec![None; width];
    for (_, span) in summary.timeline.into_iter().flat_map(Timeline::alarms) {
        for period in &span.periods {
            if let Some(cell) =
                traffic.period_of(period.start, width).and_then(|at| cells.get_mut(at))
            {
                cell.get_or_insert(span.severity);
            }
        }
    }
    cells
}

/// The bar for `count`, on a square-root scale so that one burst does not flatten the rest.
fn bar(count: u64, peak: u64) -> &'static str {
    let top = BARS.len() as u64 - 1;
    let level = (count * top * top / peak.max(1)).isqrt();
    BARS.get(level as usize).copied().unwrap_or("█")
}
