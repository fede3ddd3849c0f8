//! Prints the timeline for `stats`.

use std::fmt::{self, Write};

use super::{
    chart::{Chart, ChartRow, Columns},
    wording::span_text,
};
use crate::analysis::stats::timeline::{Axis, Timeline};
use crate::output::render::{
    report::stats::{
        cells::Tone,
        chart::Glyphs,
        duration,
        tables::RowLimit,
        text_table::{Fit, LineWidth},
    },
    text::{MAX_ALIGNED_WIDTH, Palette, wrap},
};
use crate::protocol::event::Severity;

/// Writes the lanes in lines that `fit`, with at most `max_cells` cells, then a legend and
/// the periods of the findings. `row_limit` applies to the lanes and to the periods. Flat lanes
/// are folded unless it asks for all.
pub(crate) fn timeline_text(
    out: &mut impl Write,
    timeline: &Timeline,
    palette: Palette,
    glyphs: Glyphs,
    row_limit: RowLimit,
    fit: Fit<'_>,
    max_cells: Option<usize>,
) -> fmt::Result {
    let lanes = match row_limit {
        RowLimit::All => &timeline.lanes,
        RowLimit::Top(_) => &timeline.folded_lanes(),
    };
    let width = fit.width.columns();
    let full_label = Columns::full_label(lanes);
    let mut columns = Columns::fitting(width, full_label);
    if let LineWidth::Free(_) = fit.width {
        columns.label = full_label.min(MAX_ALIGNED_WIDTH);
    }
    columns.cells = columns.cells.min(max_cells.unwrap_or(usize::MAX));
    let axis = Axis::covering(timeline.period, columns.cells);
    let chart = Chart { timeline, axis, columns, glyphs, names: fit.names };
    write_row(out, &chart.axis_row(), palette)?;
    write_row(out, &chart.findings_row(None), palette)?;
    let n_lanes = lanes.len();
    let lanes = lanes.get(..row_limit.of(n_lanes)).unwrap_or_default();
    for lane in lanes {
        write_row(out, &chart.lane_row(lane), palette)?;
    }
    if lanes.len() < n_lanes {
        writeln!(out, "  {}", glyphs.and_more(n_lanes - lanes.len()))?;
    }
    let dim = palette.dim();
    let step = duration(chart.axis.step);
    let legend = format!("{step} per column; {}", chart.legend(lanes));
    for line in wrap(&legend, width.saturating_sub(2)) {
        writeln!(out, "  {dim}{line}{dim:#}")?;
    }
    let spans = timeline.alarms().map(|(_, span)| span);
    let periods: Vec<_> =
        spans.flat_map(|span| span.periods.iter().map(move |&period| (span, period))).collect();
    let n_shown = row_limit.of(periods.len());
    for (span, period) in periods.iter().take(n_shown) {
        writeln!(out, "  {}", span_text(span, *period))?;
    }
    if n_shown < periods.len() {
        writeln!(out, "  {}", glyphs.and_more(periods.len() - n_shown))?;
    }
    Ok(())
}

fn write_row(out: &mut impl Write, row: &ChartRow, palette: Palette) -> fmt::Result {
    let painted = |text: &str, tone| {
        let style = match tone {
            _ if text.trim().is_empty() => return text.to_owned(),
            Tone::Dim => palette.dim(),
            Tone::Warning => palette.severity(Severity::Warning),
            Tone::Error => palette.severity(Severity::Error),
            Tone::Normal | Tone::Accent => return text.to_owned(),
        };
        format!("{style}{text}{style:#}")
    };
    let mut line = painted(&row.label, row.label_tone);
    for run in row.cells.chunk_by(|left, right| left.1 == right.1) {
        let text: String = run.iter().map(|&(symbol, _)| symbol).collect();
        line += &painted(&text, run.first().map_or(Tone::Normal, |&(_, tone)| tone));
    }
    line += &row.figure;
    writeln!(out, "{}", line.trim_end())
}
