//! Draws the request rate over the whole capture in one row.

use ratatui::{
    buffer::Buffer,
    layout::Rect,
    style::{Color, Modifier},
};

use crate::tui::{Theme, source::traffic::Traffic, widgets::text_at};

const BARS: [&str; 8] = ["▁", "▂", "▃", "▄", "▅", "▆", "▇", "█"];

/// Draws one bar per cell of `area`. A period with errors is red or, without colour, `!`. `◆` marks
/// the time `selected`.
pub(super) fn draw(
    theme: Theme,
    traffic: &Traffic,
    selected: Option<i64>,
    area: Rect,
    buffer: &mut Buffer,
) {
    let width = usize::from(area.width);
    let periods = traffic.periods(width);
    let selected = selected.and_then(|time| traffic.period_of(time, width));
    let peak = periods.iter().map(|it| it.n_exchanges).max().unwrap_or(0);
    for (x, period) in (0..area.width).zip(&periods) {
        let (is_selected, has_errors) = (selected == Some(x.into()), period.first_error.is_some());
        let (symbol, style) = match (is_selected, has_errors) {
            (true, true) => ("◆", theme.error()),
            (true, false) => ("◆", theme.title(false).bg(Color::Reset)),
            (false, true) if theme == Theme::Plain => ("!", theme.error()),
            // The underline keeps the lowest bar visible.
            (false, true) => (
                bar(period.n_exchanges, peak),
                theme.error().add_modifier(Modifier::UNDERLINED),
            ),
            (false, false) if period.n_exchanges == 0 => ("·", theme.faint()),
            (false, false) => (bar(period.n_exchanges, peak), theme.ansi(Color::Blue)),
        };
        text_at(buffer, area, x, 0, symbol, style);
    }
}

/// The bar for `count`, on a square-root scale so that one burst does not flatten the rest.
fn bar(count: u64, peak: u64) -> &'static str {
    let top = BARS.len() as u64 - 1;
    let level = (count * top * top / peak.max(1)).isqrt();
    BARS.get(level as usize).copied().unwrap_or("█")
}
