//! Draws the timeline as rows of character cells.
//!
//! Invariant: colour only repeats what the symbols show.

use std::collections::BTreeSet;

use unicode_width::UnicodeWidthStr;

use super::wording::{CAPTURE_GAP, clock, lane_name, mark_names, peak_text, scale_texts};
use crate::analysis::history::periods::Period;
use crate::analysis::stats::timeline::{Axis, CellValue, Lane, MarkKind, N_LEVELS, Span, Timeline};
use crate::output::render::{
    names::Names,
    report::stats::{cells::Tone, chart::Glyphs},
};
use crate::protocol::event::{SECOND, Severity, Text};

const FIGURE_WIDTH: usize = 9;
const FINDINGS: &str = "findings";

/// The narrowest row that has room for a figure, such as the peak, to the right of its cells.
const MIN_WIDTH_FOR_FIGURE: usize = 40;

/// The widths of the parts of a row, each with the space that sets it apart from the cells.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Columns {
    pub(crate) label: usize,
    pub(crate) cells: usize,
    pub(crate) figure: usize,
}

impl Columns {
    /// The width that shows every label in full.
    pub(crate) fn full_label(lanes: &[Lane]) -> usize {
        let widths = lanes.iter().map(|lane| lane_name(lane).width());
        widths.fold(FINDINGS.len(), usize::max) + "!  ".len()
    }

    /// Divides `width`, of which the labels get up to three tenths.
    pub(crate) fn fitting(width: usize, full_label: usize) -> Columns {
        let label = full_label.min(width * 3 / 10);
        let figure = usize::from(width >= MIN_WIDTH_FOR_FIGURE) * (FIGURE_WIDTH + 1);
        Columns { label, cells: (width - label - figure).max(1), figure }
    }
}

/// One row of the chart. Its label and figure are escaped, and padded to their columns.
pub(crate) struct ChartRow {
    pub(crate) label: String,
    pub(crate) label_tone: Tone,
    pub(crate) cells: Vec<(char, Tone)>,
    /// The peak of a lane, or when a finding began.
    pub(crate) figure: String,
}

/// A period of a timeline, laid out for one width.
#[derive(Clone, Copy)]
pub(crate) struct Chart<'t> {
    pub(crate) timeline: &'t Timeline,
    pub(crate) axis: Axis,
    pub(crate) columns: Columns,
    pub(crate) glyphs: Glyphs,
    pub(crate) names: &'t Names,
}

/// The height of a bar, from 0 to 7.
pub(crate) fn level(height: i64, scale: i64) -> usize {
    let level = i128::from(height.max(0)) * N_LEVELS as i128 / i128::from(scale.max(1));
    usize::try_from(level).map_or(0, |level| level.min(N_LEVELS - 1))
}

impl Chart<'_> {
    /// The time axis: labels of round times, each starting in the cell that contains its time.
    pub(crate) fn axis_row(&self) -> ChartRow {
        let mut cells = vec![(' ', Tone::Dim); self.axis.n_cells];
        let label_width = |interval| clock(0, interval).len() + 3;
        let (_, interval) = self.axis.ticks(cells.len() / label_width(SECOND));
        let (ticks, interval) = self.axis.ticks(cells.len() / label_width(interval));
        for time in ticks {
            let label = format!("{}{} ", self.symbol('╷', '|'), clock(time, interval));
            write_if_blank(&mut cells, self.axis.cell_at(time), &label, Tone::Dim);
        }
        self.row(&Text::default(), Tone::Dim, cells, "")
    }

    /// The row of findings, with worse findings drawn over lesser ones. A note is drawn only if it
    /// is `selected`.
    pub(crate) fn findings_row(&self, selected: Option<usize>) -> ChartRow {
        const BLANK: (char, Tone) = (' ', Tone::Normal);
        let selected = selected.and_then(|span_idx| self.timeline.spans.get(span_idx));
        let mut cells = vec![BLANK; self.axis.n_cells];
        let spans = Vec::from_iter(self.timeline.alarms().map(|(_, span)| span));
        let mut owners = vec![None; self.axis.n_cells];
        for (span_idx, span) in spans.iter().enumerate().rev() {
            for &period in &span.periods {
                self.draw_period(period, tone(span.severity), &mut cells);
                owners.get_mut(self.axis.cells_of(period)).unwrap_or_default().fill(Some(span_idx));
            }
        }
        if let Some(span) = selected {
            let mut top = vec![BLANK; cells.len()];
            self.draw_selected(span, &mut top);
            for ((cell, owner), drawn) in cells.iter_mut().zip(&mut owners).zip(top) {
                if drawn != BLANK {
                    (*cell, *owner) = (drawn, None);
                }
            }
        }
        let mut kinds = BTreeSet::from_iter(selected.map(|span| span.kind));
        for (span_idx, span) in spans.iter().enumerate() {
            let is_own = |at: usize| owners.get(at) == Some(&Some(span_idx));
            let is_named = self.name_within(span, &is_own, &mut cells);
            if kinds.insert(span.kind) && !is_named {
                self.name_beside(span, &mut cells);
            }
        }
        let first = selected.or(spans.first().copied()).and_then(|span| span.periods.first());
        let start = first.map(|period| clock(period.start, SECOND));
        self.row(&FINDINGS.into(), Tone::Normal, cells, &start.unwrap_or_default())
    }

    /// Draws a finding with its name, which covers some of its bars if it fits nowhere else.
    fn draw_selected(&self, span: &Span, cells: &mut [(char, Tone)]) {
        let tone = tone(span.severity);
        span.periods.iter().for_each(|&period| self.draw_period(period, tone, cells));
        if self.name_within(span, &|_| true, cells) || self.name_beside(span, cells) {
            return;
        }
        if let Some(first) = cells.iter().position(|&(symbol, _)| symbol != ' ') {
            let at = (first + 1).min(cells.len().saturating_sub(span.kind.len()));
            let named = cells.iter_mut().skip(at).zip(span.kind.chars());
            named.for_each(|(cell, letter)| *cell = (letter, tone));
        }
    }

    fn draw_period(&self, period: Period, tone: Tone, cells: &mut [(char, Tone)]) {
        let covered = cells.get_mut(self.axis.cells_of(period)).unwrap_or_default();
        covered.fill((self.symbol('─', '-'), tone));
        match covered {
            [] => {}
            [only] => only.0 = self.symbol('┃', '|'),
            [first, .., last] => {
                if period.start >= self.axis.start {
                    first.0 = self.symbol('├', '|');
                }
                if period.end < self.axis.start_of(self.axis.n_cells) {
                    last.0 = self.symbol('┤', '|');
                }
            }
        }
    }

    /// Names each period of a finding where no other finding covers it. Returns whether any had room.
    fn name_within(
        &self,
        span: &Span,
        is_own: &dyn Fn(usize) -> bool,
        cells: &mut [(char, Tone)],
    ) -> bool {
        let mut is_named = false;
        for &period in &span.periods {
            let covered = self.axis.cells_of(period);
            let inner = covered.start + 1..covered.end.saturating_sub(1);
            let has_room =
                |at: usize| (at..at + span.kind.len()).all(|at| inner.contains(&at) && is_own(at));
            if let Some(at) = inner.clone().find(|&at| has_room(at)) {
                let named = cells.iter_mut().skip(at + usize::from(has_room(at + 1)));
                named.zip(span.kind.chars()).for_each(|(cell, letter)| cell.0 = letter);
                is_named = true;
            }
        }
        is_named
    }

    /// Returns whether there was room.
    fn name_beside(&self, span: &Span, cells: &mut [(char, Tone)]) -> bool {
        let name = format!(" {} ", span.kind);
        let tone = tone(span.severity);
        let covered = span.periods.iter().map(|&period| self.axis.cells_of(period));
        for covered in covered.filter(|covered| !covered.is_empty()) {
            let places = [Some(covered.end), covered.start.checked_sub(name.len())];
            let mut places = places.into_iter().flatten();
            if places.any(|at| write_if_blank(cells, at, &name, tone)) {
                return true;
            }
        }
        false
    }

    /// A lane that a finding names begins with `!`, and has the finding's colour during it.
    pub(crate) fn lane_row(&self, lane: &Lane) -> ChartRow {
        let readings = lane.readings(&self.axis);
        let scale = self.timeline.scale(lane);
        let mut cells: Vec<_> = readings.iter().map(|reading| self.cell(reading, scale)).collect();
        let mut spans = lane.spans.iter().filter_map(|&span_idx| self.timeline.spans.get(span_idx));
        for span in spans.clone().rev() {
            for &period in &span.periods {
                for cell in cells.get_mut(self.axis.cells_of(period)).unwrap_or_default() {
                    cell.1 = tone(span.severity);
                }
            }
        }
        let label_tone = spans.next().map_or(Tone::Normal, |span| tone(span.severity));
        self.row(&lane_name(lane), label_tone, cells, &peak_text(&readings))
    }

    fn cell(&self, reading: &CellValue<'_>, scale: i64) -> (char, Tone) {
        let level = reading.sample.map(|sample| level(sample.height, scale));
        let bar = |level| {
            let bars = match self.glyphs {
                Glyphs::Unicode => "▁▂▃▄▅▆▇█",
                Glyphs::Ascii => "_2345678",
            };
            bars.chars().nth(level).unwrap_or(' ')
        };
        match (reading.mark, level, reading.ongoing) {
            (mark, Some(level @ 1..), _)
                if mark.is_none_or(|mark| mark.kind == MarkKind::Evidence || mark.is_harmless) =>
            {
                (bar(level), Tone::Normal)
            }
            (Some(mark), ..) | (.., Some(mark)) => {
                (mark_names(mark.kind).0, if mark.is_harmless { Tone::Dim } else { Tone::Normal })
            }
            _ if reading.is_capture_gap => (self.gap_symbol(), Tone::Dim),
            (_, Some(_), _) => (bar(0), Tone::Dim),
            _ => (' ', Tone::Dim),
        }
    }

    /// Explains the symbols in `lanes`.
    pub(crate) fn legend(&self, lanes: &[Lane]) -> String {
        let readings = lanes.iter().flat_map(|lane| lane.readings(&self.axis));
        let marks = readings.filter_map(|reading| reading.mark.or(reading.ongoing));
        let kinds: BTreeSet<_> = marks.map(|mark| mark.kind).collect();
        let scales = scale_texts(self.timeline, lanes).join(" or ");
        let full_bar = format!("full bar {} = {scales}", self.symbol('█', '8'));
        let mut parts = Vec::from_iter((!scales.is_empty()).then_some(full_bar));
        let period = self.axis.period_of(0..self.axis.n_cells);
        if lanes.iter().any(|lane| lane.capture_gaps.within(period).next().is_some()) {
            parts.push(format!("{} {CAPTURE_GAP}", self.gap_symbol()));
        }
        let names = kinds.into_iter().rev().map(mark_names);
        parts.extend(names.map(|(symbol, _, meaning)| format!("{symbol} {meaning}")));
        if lanes.iter().any(|lane| !lane.spans.is_empty()) {
            parts.push("! in a finding".to_owned());
        }
        parts.join("; ")
    }

    fn row(&self, name: &Text, tone: Tone, cells: Vec<(char, Tone)>, figure: &str) -> ChartRow {
        let flag = match tone {
            Tone::Warning | Tone::Error => '!',
            _ => ' ',
        };
        let Columns { label: width, .. } = self.columns;
        let mut label = match width {
            ..4 => String::new(),
            _ => format!("{flag} {}", self.names.fit(name, width - "!  ".len())),
        };
        if self.glyphs == Glyphs::Ascii {
            label = label.replace('…', "~");
        }
        label += &" ".repeat(width.saturating_sub(label.width()));
        ChartRow {
            label,
            label_tone: tone,
            cells,
            figure: match self.columns.figure {
                0 => String::new(),
                width => format!("{figure:>width$}"),
            },
        }
    }

    fn gap_symbol(&self) -> char {
        self.symbol('░', '?')
    }

    fn symbol(&self, unicode: char, ascii: char) -> char {
        match self.glyphs {
            Glyphs::Unicode => unicode,
            Glyphs::Ascii => ascii,
        }
    }
}

/// Writes `text` from cell `at` if it fits and covers nothing. Returns whether it did.
fn write_if_blank(cells: &mut [(char, Tone)], at: usize, text: &str, tone: Tone) -> bool {
    let place = cells.get_mut(at..at + text.chars().count());
    let Some(place) = place.filter(|place| place.iter().all(|&(symbol, _)| symbol == ' ')) else {
        return false;
    };
    for (cell, symbol) in place.iter_mut().zip(text.chars()) {
        *cell = (symbol, tone);
    }
    true
}

fn tone(severity: Severity) -> Tone {
    match severity {
        Severity::Error => Tone::Error,
        Severity::Warning => Tone::Warning,
        Severity::Note => Tone::Normal,
    }
}
