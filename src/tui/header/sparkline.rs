//! Draws the request rate over the whole capture in one row.

use ratatui::{
    buffer::Buffer,
    layout::Rect,
    style::{Color, Modifier},
};

use super::Summary;
use crate::analysis::stats::timeline::Timeline;
use crate::protocol::event::Severity;
use crate::tui::{Theme, source::traffic::Traffic, widgets::text_at};

const BARS: [&str; 8] = ["▁", "▂", "▃", "▄", "▅", "▆", "▇", "█"];

/// Draws one bar per cell of `area`. A period with errors is underlined and, unless they are
/// harmless, red or `!`. An incident has the colour of its severity, and `!` where it begins.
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
            (true, false) => ("◆", theme.title(false).bg(Color::Reset)),
            (false, true) if theme == Theme::Plain && is_alarming => ("!", theme.error()),
            // The underline keeps the lowest bar visible.
            (false, true) => {
                (bar(period.n_exchanges, peak), error.add_modifier(Modifier::UNDERLINED))
            }
            (false, false) if period.n_exchanges == 0 => ("·", theme.faint()),
            (false, false) => (bar(period.n_exchanges, peak), theme.ansi(Color::Blue)),
        };
        let (symbol, style) = match incident.filter(|_| !is_selected) {
            Some((severity, true)) => ("!", theme.severity(severity)),
            Some((severity, _)) if !is_alarming => (symbol, theme.severity(severity)),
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

/// For each cell, the severity of the worst finding in it and whether any begins there.
fn incidents(
    summary: &Summary<'_>,
    traffic: &Traffic,
    width: usize,
) -> Vec<Option<(Severity, bool)>> {
    let mut cells = vec![None; width];
    let spans = summary.timeline.into_iter().flat_map(Timeline::alarms);
    for (_, span) in spans {
        for &period in &span.periods {
            let [first, last] =
                [period.start, period.end].map(|time| traffic.period_of(time, width));
            let covered = first.and_then(|first| cells.get_mut(first..=last?));
            for (nth, cell) in covered.unwrap_or_default().iter_mut().enumerate() {
                cell.get_or_insert((span.severity, false)).1 |= nth == 0;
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
