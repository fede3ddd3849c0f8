//! The top of an exported capture: its findings, its timeline, and counts of exchanges and errors.

use std::fmt::{self, Write};

use super::{
    evidence::{EvidenceLinks, LISTED_EVIDENCE, ResolvedLinks},
    severity_class,
    timeline::{Anchor, Figures, linked},
};
use crate::analysis::check::{
    Entry, Extent, Options, Root, check_with_history, timeline::spans, verdicts,
};
use crate::analysis::history::{ExchangeFilter, History, endings::Endings, focus::Focus};
use crate::analysis::model::{DetailLabel, escape_str, escape_unquoted};
use crate::analysis::stats::{
    Count, Interval, activity,
    timeline::{Axis, LagScope, Timeline},
};
use crate::analysis::trouble::Verdicts;
use crate::output::render::{
    report::{LISTED_HOSTS, entries_summary, entry_details},
    text::{Markup, latency_text},
};
use crate::source::session::{Exchange, Index, Session};

/// The number of cells of the time axis.
const N_CELLS: usize = 100;

/// How the findings of a report are checked.
pub(crate) const CHECK_OPTIONS: Options =
    Options { extent: Extent::First(LISTED_EVIDENCE), slow: None };

/// What an exported capture opens with.
pub(crate) struct Overview {
    pub(crate) entries: Vec<Entry>,
    pub(crate) verdicts: Verdicts,
    /// `None` if no time passes in the capture.
    charts: Option<Charts>,
}

struct Charts {
    timeline: Timeline,
    lag_scope: LagScope,
    axis: Axis,
    intervals: Vec<Interval>,
}

impl Overview {
    /// The overview of `exchanges`, which `keep` selects. They are checked unless `entries` are given.
    pub(crate) fn of(
        session: &Session,
        index: &Index,
        exchanges: impl Iterator<Item = Exchange>,
        keep: ExchangeFilter<'_>,
        focus: &Focus<'_>,
        entries: Option<Vec<Entry>>,
        lag_scope: LagScope,
    ) -> Overview {
        let endings = Endings::of(session, index);
        let (entries, history) = match entries {
            None => check_with_history(session, index, &endings, keep, focus, CHECK_OPTIONS),
            Some(entries) => (entries, History::new(session, index, &endings)),
        };
        let charts = Timeline::of(&history, keep, spans(&entries), lag_scope).map(|timeline| {
            let axis = Axis::covering(timeline.period, N_CELLS);
            Charts { timeline, lag_scope, axis, intervals: activity(index, exchanges, &axis) }
        });
        Overview { verdicts: verdicts(&history, &entries), entries, charts }
    }

    /// The exchanges that the charts link to.
    pub(crate) fn charted(&self) -> impl Iterator<Item = u32> {
        self.charts.iter().flat_map(|charts| {
            let intervals = charts.intervals.iter();
            let counted = intervals.flat_map(|interval| [interval.exchanges.n, interval.errors.n]);
            counted.flatten().chain(linked(&charts.timeline, &charts.axis))
        })
    }

    pub(crate) fn write(&self, out: &mut dyn Write, links: &EvidenceLinks<'_>) -> fmt::Result {
        findings(out, &self.entries, &links.resolve(&self.entries))?;
        let anchor = links.anchor;
        self.charts.iter().try_for_each(|charts| charts.write(out, anchor))
    }
}

fn findings(out: &mut dyn Write, entries: &[Entry], links: &ResolvedLinks<'_>) -> fmt::Result {
    let summary = entries_summary(entries);
    writeln!(out, "<section class=\"findings\"><h2>Findings: {summary}</h2>")?;
    // Notes about single messages are routine and would push the chart off the screen.
    let (minor, major): (Vec<&Entry>, _) = entries.iter().partition(|entry| !entry.is_notable());
    finding_list(out, &major, links)?;
    if !minor.is_empty() {
        let n = minor.len();
        write!(out, "<details><summary>Notes on single messages ({n})</summary>")?;
        finding_list(out, &minor, links)?;
        writeln!(out, "</details>")?;
    }
    writeln!(out, "</section>")
}

fn finding_list(out: &mut dyn Write, entries: &[&Entry], links: &ResolvedLinks<'_>) -> fmt::Result {
    if entries.is_empty() {
        return Ok(());
    }
    writeln!(out, "<ul class=\"problems\">")?;
    for entry in entries {
        let (emphasised, rest) = match &entry.root {
            Root::Incident(_) => (escape_unquoted(&entry.headline()), String::new()),
            Root::Finding(finding) => {
                (escape_str(&finding.subject), format!(": {}", escape_unquoted(&finding.detail)))
            }
        };
        write!(
            out,
            "<li class=\"{}\"><b class=\"severity\">{}</b> <span class=\"code\">[{}]</span> \
             <b>{}</b>{}{}<dl>",
            severity_class(entry.severity()),
            entry.severity().name(),
            entry.kind(),
            Markup(&emphasised),
            Markup(&rest),
            entry.number_suffix(),
        )?;
        for (label, text) in entry_details(entry, LISTED_HOSTS, Extent::All) {
            if label != DetailLabel::Evidence || entry.evidence().is_empty() {
                let name = label.name();
                write!(out, "<dt>{name}</dt><dd>{}</dd>", Markup(&text))?;
            }
        }
        links.write(out, entry)?;
        writeln!(out, "</dl></li>")?;
    }
    writeln!(out, "</ul>")
}

/// One of the charts of all exchanges. It shows counts: as a rate, one exchange in a bar of 50 ms
/// would read as 20 per second.
struct Series {
    class: &'static str,
    title: &'static str,
    count: fn(&Interval) -> Count,
}

const SERIES: [Series; 2] = [
    Series { class: "rate", title: "exchanges", count: |interval| interval.exchanges },
    Series { class: "errors", title: "responses with an error", count: |interval| interval.errors },
];

impl Charts {
    fn write(&self, out: &mut dyn Write, anchor: Anchor<'_>) -> fmt::Result {
        writeln!(out, "<section class=\"charts\" aria-label=\"Timeline\">")?;
        let axis = self.axis;
        let mut figures = Figures { out, axis, anchor };
        figures.time_axis()?;
        figures.timeline(&self.timeline)?;
        for series in &SERIES {
            self.write_series(&mut figures, series)?;
        }
        let lag = match self.lag_scope {
            LagScope::Group => {
                "the lag of all their partitions, to which other exchanges contribute"
            }
            LagScope::Exchanges => "the lag of only those partitions that each exchange names",
        };
        writeln!(
            figures.out,
            "<p>The charts cover the exported exchanges. Brokers and clients show the longest \
             unintended wait, which is the latency without long polls, joins and throttling; groups \
             show {lag}. The resolution is {}. Each wait, lag and count links to an exchange, and \
             the peak is on the right. The capture is incomplete where a lane is shaded.</p></section>",
            latency_text(axis.step),
        )
    }

    fn write_series(&self, figures: &mut Figures<'_>, series: &Series) -> fmt::Result {
        let counts = self.intervals.iter().map(series.count);
        let peak = counts.clone().map(|count| count.value).max().unwrap_or(0);
        figures.open(series.class, series.title)?;
        for (cell, Count { value, n }) in counts.enumerate().filter(|(_, count)| count.value > 0) {
            let share = value as f64 / peak as f64;
            figures.bar(cell..cell + 1, share, "value", &value.to_string(), n)?;
        }
        figures.close(&format!("{peak} per {}", latency_text(self.axis.step)))
    }
}
