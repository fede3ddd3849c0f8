//! Draws the lanes of the timeline, and the time axis of all charts.

use std::{
    cmp,
    collections::BTreeSet,
    fmt::{self, Write},
    ops::Range,
};

use crate::analysis::stats::timeline::{Axis, CellValue, Lane, Sample, Timeline};
use crate::output::render::{
    report::stats::timeline::{level, wording},
    text::Markup,
};

/// More lanes or findings than this would push the exchanges too far down.
const MAX_LANES: usize = 24;
const MAX_FINDINGS: usize = 8;
const MAX_TICKS: usize = 7;

/// A lane with more bars than this merges those at the baseline, since each adds an exchange to the list.
const MAX_UNMERGED_BARS: usize = 10;

/// The height of the lowest bar in percent, at which it can still be seen and clicked.
const MIN_HEIGHT: f64 = 6.0;

/// Returns the fragment that shows an exchange, if the page has one.
pub(super) type Anchor<'a> = &'a dyn Fn(u32) -> Option<String>;

/// Writes figures that share one time axis.
pub(super) struct Figures<'a> {
    pub(super) out: &'a mut dyn Write,
    pub(super) axis: Axis,
    pub(super) anchor: Anchor<'a>,
}

/// Adjacent cells of a lane, and the sample that they link to.
struct Bar<'l> {
    cells: Range<usize>,
    sample: &'l Sample,
    is_raised: bool,
    /// Whether the bar stands for several samples, of which `sample` is the largest.
    is_merged: bool,
}

/// The exchanges that the bars and marks of the lanes link to.
pub(super) fn linked(timeline: &Timeline, axis: &Axis) -> Vec<u32> {
    let mut numbers = Vec::new();
    for lane in timeline.lanes.iter().take(MAX_LANES) {
        let readings = lane.readings(axis);
        numbers.extend(bars(&readings, timeline.scale(lane)).iter().map(|bar| bar.sample.n));
        numbers.extend(readings.iter().filter_map(|reading| reading.mark?.n));
    }
    numbers
}

impl Figures<'_> {
    pub(super) fn time_axis(&mut self) -> fmt::Result {
        self.open("axis", "Time (UTC)")?;
        let (ticks, interval) = self.axis.ticks(MAX_TICKS);
        for time in ticks {
            let cells = (time - self.axis.start) as f64 / self.axis.step as f64;
            let x = 100.0 * cells / self.axis.n_cells as f64;
            write!(
                self.out,
                "<text x=\"{x:.2}%\" y=\"75%\" dx=\"-0.15em\">|{}</text>",
                wording::clock(time, interval)
            )?;
        }
        self.close("")
    }

    /// A figure for each of the worst findings, and one for each of the first lanes.
    pub(super) fn timeline(&mut self, timeline: &Timeline) -> fmt::Result {
        let alarms = timeline.alarms().map(|(_, span)| span);
        let alarms = alarms.filter(|span| !span.periods.is_empty());
        for span in alarms.take(MAX_FINDINGS) {
            self.open("span", span.kind)?;
            for &period in &span.periods {
                let (cells, title) = (self.axis.cells_of(period), wording::span_text(span, period));
                self.bar(cells, 0.4, span.severity.name(), &title, None)?;
            }
            self.close("")?;
        }
        let lanes = timeline.folded_lanes();
        for lane in lanes.iter().take(MAX_LANES) {
            self.lane(timeline, lane)?;
        }
        self.legend(lanes.iter().take(MAX_LANES))?;
        let scales = wording::scale_texts(timeline, &lanes).join("; ");
        writeln!(self.out, "<p>Full height: {scales}</p>")?;
        match lanes.len().saturating_sub(MAX_LANES) {
            0 => Ok(()),
            n_more => writeln!(self.out, "<p>{n_more} more lanes</p>"),
        }
    }

    fn lane(&mut self, timeline: &Timeline, lane: &Lane) -> fmt::Result {
        self.open("lane", &wording::lane_name(lane))?;
        let (readings, scale) = (lane.readings(&self.axis), timeline.scale(lane));
        let worst = lane.spans.first().and_then(|&span_idx| timeline.spans.get(span_idx));
        let class = worst.map_or("value", |span| span.severity.name());
        for (cells, reading) in runs(&readings, |reading| reading.is_capture_gap) {
            if reading.is_capture_gap {
                self.bar(cells, 1.0, "blind", wording::CAPTURE_GAP, None)?;
            }
        }
        for Bar { cells, sample, is_raised, is_merged } in bars(&readings, scale) {
            let (text, n) = (wording::sample_text(sample), Some(sample.n));
            if is_raised {
                self.bar(cells, sample.height as f64 / scale as f64, class, &text, n)?;
            } else if is_merged {
                self.bar(cells, 0.0, "value", &format!("quiet; at most: {text}"), n)?;
            } else {
                self.bar(cells, 0.0, "value", &text, n)?;
            }
        }
        for (cell, reading) in readings.iter().enumerate() {
            if let Some(mark) = reading.mark {
                let element = format!(
                    "<text class=\"mark{}\" x=\"{:.2}%\" y=\"45%\"><title>{}</title>{}</text>",
                    if mark.is_harmless { " harmless" } else { "" },
                    self.percent(cell),
                    Markup(wording::mark_text(mark).as_str()),
                    wording::mark_names(mark.kind).0,
                );
                self.link(&element, mark.n)?;
            }
        }
        let mut peak = wording::peak_text(&readings);
        // A bare duration would be read as the latency, which the list of exchanges shows.
        if readings.iter().filter_map(|it| it.largest).any(|sample| sample.request.is_some()) {
            peak.push_str(" unintended wait");
        }
        self.close(&peak)
    }

    /// Explains the marks in `lanes`, the most important first.
    fn legend<'l>(&mut self, lanes: impl Iterator<Item = &'l Lane>) -> fmt::Result {
        let readings = lanes.flat_map(|lane| lane.readings(&self.axis));
        let marks = Vec::from_iter(readings.filter_map(|reading| reading.mark));
        if marks.is_empty() {
            return Ok(());
        }
        let kinds = BTreeSet::from_iter(marks.iter().map(|mark| mark.kind));
        let mut parts = Vec::from_iter(kinds.into_iter().rev().map(|kind| {
            let (symbol, _, meaning) = wording::mark_names(kind);
            format!("<b>{symbol}</b> {meaning}")
        }));
        if marks.iter().any(|mark| mark.is_harmless) {
            parts.push("a faint mark is harmless".to_owned());
        }
        writeln!(self.out, "<p class=\"marks\">Marks: {}</p>", parts.join("; "))
    }

    pub(super) fn open(&mut self, class: &str, caption: &str) -> fmt::Result {
        write!(
            self.out,
            "<figure class=\"{class}\"><figcaption>{0}</figcaption>\
             <svg role=\"group\" aria-label=\"{0}\">",
            Markup(caption)
        )
    }

    pub(super) fn close(&mut self, peak: &str) -> fmt::Result {
        writeln!(self.out, "</svg><span>{}</span></figure>", Markup(peak))
    }

    /// A bar that fills `share` of the height, and links to exchange `n`.
    pub(super) fn bar(
        &mut self,
        cells: Range<usize>,
        share: f64,
        class: &str,
        title: &str,
        n: Option<u32>,
    ) -> fmt::Result {
        let height = (100.0 * share).max(MIN_HEIGHT);
        let element = format!(
            "<rect class=\"{class}\" x=\"{:.2}%\" y=\"{:.1}%\" width=\"{:.2}%\" \
             height=\"{height:.1}%\"><title>{}: {}</title></rect>",
            self.percent(cells.start),
            100.0 - height,
            self.percent(cells.len()),
            wording::clock(self.axis.start_of(cells.start), self.axis.step),
            Markup(title),
        );
        self.link(&element, n)
    }

    fn link(&mut self, element: &str, n: Option<u32>) -> fmt::Result {
        match n.and_then(self.anchor) {
            Some(id) => write!(self.out, "<a href=\"#{id}\">{element}</a>"),
            None => self.out.write_str(element),
        }
    }

    fn percent(&self, n_cells: usize) -> f64 {
        100.0 * n_cells as f64 / self.axis.n_cells as f64
    }
}

fn bars<'l>(readings: &[CellValue<'l>], scale: i64) -> Vec<Bar<'l>> {
    let key = |reading: &CellValue<'_>| reading.sample.map(|it| (it.n, it.height, it.value));
    let bars = runs(readings, key).into_iter().filter_map(|(cells, reading)| {
        let sample = reading.sample?;
        Some(Bar { cells, sample, is_raised: level(sample.height, scale) > 0, is_merged: false })
    });
    let mut bars = Vec::from_iter(bars);
    if bars.len() > MAX_UNMERGED_BARS {
        bars.dedup_by(|later, earlier| {
            let is_quiet = !later.is_raised && !earlier.is_raised;
            if !is_quiet || earlier.cells.end != later.cells.start {
                return false;
            }
            earlier.cells.end = later.cells.end;
            earlier.sample = cmp::max_by_key(later.sample, earlier.sample, |it| it.value);
            earlier.is_merged = true;
            true
        });
    }
    bars
}

/// The cells of each run of readings with the same `key`, and its first reading.
fn runs<'r, 'l, K: PartialEq>(
    readings: &'r [CellValue<'l>],
    key: impl Fn(&CellValue<'l>) -> K,
) -> Vec<(Range<usize>, &'r CellValue<'l>)> {
    let mut end = 0;
    let runs = readings.chunk_by(|left, right| key(left) == key(right));
    let runs = runs.filter_map(|run| {
        end += run.len();
        Some((end - run.len()..end, run.first()?))
    });
    runs.collect()
}
