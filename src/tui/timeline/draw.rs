//! Draws the visible rows of the timeline, and names what is under the cursor.

use std::ops::Range;

use ratatui::{
    buffer::Buffer,
    layout::Rect,
    style::{Modifier, Style},
};

use super::{FIXED_ROWS, TimelineView};
use crate::analysis::stats::timeline::Axis;
use crate::output::render::timeline::{Chart, ChartRow, wording};
use crate::protocol::event::Text;
use crate::tui::{
    Theme,
    source::tables::model::Tone,
    widgets::{DrawContext, draw_title, text_at, title_width},
};

impl TimelineView {
    /// `finding` is the index of the selected one, whose span is highlighted.
    pub(crate) fn draw(
        &self,
        ui: DrawContext<'_>,
        finding: Option<usize>,
        area: Rect,
        buffer: &mut Buffer,
    ) {
        let (theme, chart) = (ui.theme, Chart { names: ui.names, ..self.chart(area.width) });
        let height = usize::from(area.height.saturating_sub(FIXED_ROWS));
        let lanes = self.lanes();
        let visible = lanes.get(self.scroll..lanes.len().min(self.scroll + height));
        let visible = visible.unwrap_or_default();
        let position = match lanes.len() - visible.len() {
            0 => String::new(),
            _ => format!(", {} of {} lanes", visible.len(), lanes.len()),
        };
        let title = if self.has_focus {
            self.describe_cursor(&chart.axis, finding)
        } else {
            format!("timeline{position}; {}", chart.legend(visible)).into()
        };
        let area = area.intersection(buffer.area);
        let title = ui.names.shorten(&title, title_width(area));
        let body = draw_title(theme, self.has_focus, &title, area, buffer);
        let rows = [chart.axis_row(), chart.findings_row(finding)].into_iter();
        let rows = rows.chain(visible.iter().map(|lane| chart.lane_row(lane)));
        for (row, line) in rows.zip(body.rows()) {
            draw_row(theme, &row, line, buffer);
        }
        let mut paint = |row: usize, cells: Range<usize>, style: Style| {
            let to_u16 = |value: usize| u16::try_from(value).unwrap_or(u16::MAX);
            let x = body.x.saturating_add(to_u16(chart.columns.label + cells.start));
            let y = body.y.saturating_add(to_u16(row));
            let cells = Rect::new(x, y, to_u16(cells.len()), 1);
            if cells.intersects(body) {
                buffer.set_style(cells.intersection(body), style);
            }
        };
        let highlight = Style::new().add_modifier(Modifier::REVERSED);
        if !self.has_focus {
            let span = finding.and_then(|span_idx| self.timeline.spans.get(span_idx));
            for &period in span.iter().flat_map(|span| &span.periods) {
                paint(1, chart.axis.cells_of(period), highlight);
            }
            return;
        }
        let cells = chart.axis.cells_of(self.selected_period(&chart.axis));
        let lane_row = |lane_idx: usize| 2 + lane_idx.saturating_sub(self.scroll);
        let row = self.lane_idx.map_or(1, lane_row);
        paint(0, cells.clone(), highlight);
        paint(row, cells, theme.selection());
        self.underline_label(&chart, row, body, buffer);
    }

    /// A full bar in reverse video is blank, so the label and the axis point to the cursor too.
    fn underline_label(&self, chart: &Chart<'_>, row: usize, body: Rect, buffer: &mut Buffer) {
        if let Some(line) = body.rows().nth(row) {
            let width = u16::try_from(chart.columns.label.saturating_sub(1)).unwrap_or(0);
            let style = Style::new().add_modifier(Modifier::REVERSED);
            buffer.set_style(Rect { width, ..line }, style);
        }
    }

    fn describe_cursor(&self, axis: &Axis, finding: Option<usize>) -> Text {
        let period = self.selected_period(axis);
        let time = wording::clock(period.start, axis.step);
        let whole = Axis::covering(period, 1);
        if let Some(lane) = self.lane() {
            let reading = lane.readings(&whole).pop().unwrap_or_default();
            let (name, what) = (wording::lane_name(lane), wording::reading_text(&reading));
            return Text::from(time) + " " + name + ": " + what;
        }
        let selected = finding.and_then(|span_idx| self.timeline.spans.get(span_idx));
        let alarms = self.timeline.alarms().map(|(_, span)| span);
        let described = selected.into_iter().chain(alarms).find_map(|span| {
            let mut periods = span.periods.iter().copied();
            let period = periods.find(|&period| !whole.cells_of(period).is_empty())?;
            Some(wording::span_text(span, period))
        });
        described.unwrap_or_else(|| format!("{time} no finding").into())
    }
}

fn draw_row(theme: Theme, row: &ChartRow, line: Rect, buffer: &mut Buffer) {
    let mut x = text_at(buffer, line, 0, 0, &row.label, row.label_tone.style(theme));
    for run in row.cells.chunk_by(|left, right| left.1 == right.1) {
        let style = match run.first() {
            Some((_, Tone::Normal)) | None => theme.accent(),
            Some((_, tone)) => tone.style(theme),
        };
        let text = String::from_iter(run.iter().map(|&(symbol, _)| symbol));
        x = text_at(buffer, line, x, 0, &text, style);
    }
    text_at(buffer, line, x, 0, &row.figure, Style::new());
}
