//! The top of an exported capture: its findings, and a chart of rate, latency and errors.

use std::fmt::{self, Write};

use super::severity_class;
use crate::analysis::check::{Entry, Options, Root, Severity, check_with_incidents};
use crate::analysis::model::{DetailLabel, escape_str, escape_unquoted};
use crate::analysis::stats::{Activity, ExchangeFilter, Interval, Measure, activity};
use crate::output::render::{
    report::{entries_summary, entry_details},
    text::{Markup, latency_text, time_of_day},
};
use crate::source::session::{Exchange, Index, Session};

/// The size of one chart in SVG units, which are stretched to the page's width.
const CHART_HEIGHT: f64 = 60.0;
const BAR_PITCH: usize = 10;

/// What an exported capture opens with.
pub(crate) struct Overview {
    pub(crate) entries: Vec<Entry>,
    pub(crate) activity: Option<Activity>,
}

/// Returns the fragment that shows an exchange, if the page has one.
type Anchor<'a> = &'a dyn Fn(u32) -> Option<String>;

impl Overview {
    /// The exchanges of a finding that are linked.
    pub(crate) const LINKED_EVIDENCE: usize = 5;
    /// The most intervals that a chart can show.
    pub(crate) const MAX_INTERVALS: usize = 100;

    /// The overview of `exchanges`, which `keep` selects. They are checked unless `entries` are given.
    pub(crate) fn of(
        session: &Session,
        index: &Index,
        exchanges: impl Iterator<Item = Exchange> + Clone,
        keep: ExchangeFilter<'_>,
        entries: Option<Vec<Entry>>,
        options: Options,
    ) -> Overview {
        Overview {
            entries: entries.unwrap_or_else(|| check_with_incidents(session, index, keep, options)),
            activity: activity(session, index, exchanges, Overview::MAX_INTERVALS),
        }
    }

    /// The exchanges that the findings link to, most important first.
    pub(crate) fn evidence(&self) -> impl Iterator<Item = u32> {
        self.entries.iter().flat_map(linked_evidence)
    }

    /// The exchanges that the charts link to.
    pub(crate) fn charted(&self) -> impl Iterator<Item = u32> {
        let intervals = self.activity.iter().flat_map(|all| &all.intervals);
        intervals
            .flat_map(|it| [it.exchanges.n, it.latency.n, it.errors.n])
            .flatten()
    }

    pub(crate) fn write(&self, out: &mut dyn Write, anchor: Anchor<'_>) -> fmt::Result {
        findings(out, &self.entries, anchor)?;
        match &self.activity {
            Some(activity) if activity.intervals.len() > 1 => charts(out, activity, anchor),
            _ => Ok(()),
        }
    }
}

fn linked_evidence(entry: &Entry) -> Vec<u32> {
    let numbers = entry.occurrences().iter().filter_map(|seen| seen.n);
    let mut numbers: Vec<u32> = numbers.take(Overview::LINKED_EVIDENCE).collect();
    numbers.dedup();
    numbers
}

fn findings(out: &mut dyn Write, entries: &[Entry], anchor: Anchor<'_>) -> fmt::Result {
    let summary = match entries.is_empty() {
        true => "none".to_owned(),
        false => entries_summary(entries),
    };
    writeln!(
        out,
        "<section class=\"findings\"><h2>Findings: {summary}</h2>"
    )?;
    // Notes about single messages are routine and would push the chart off the screen.
    let (minor, major): (Vec<&Entry>, _) = entries.iter().partition(|entry| {
        entry.severity() == Severity::Note && matches!(entry.root, Root::Finding(_))
    });
    finding_list(out, &major, anchor)?;
    if !minor.is_empty() {
        let n = minor.len();
        write!(
            out,
            "<details><summary>Notes on single messages ({n})</summary>"
        )?;
        finding_list(out, &minor, anchor)?;
        writeln!(out, "</details>")?;
    }
    writeln!(out, "</section>")
}

fn finding_list(out: &mut dyn Write, entries: &[&Entry], anchor: Anchor<'_>) -> fmt::Result {
    if entries.is_empty() {
        return Ok(());
    }
    writeln!(out, "<ul class=\"problems\">")?;
    for entry in entries {
        write!(
            out,
            "<li class=\"{}\"><b class=\"severity\">{}</b> <span class=\"code\">[{}]</span> \
             <b>{}</b>: {}<dl>",
            severity_class(entry.severity()),
            entry.severity().name(),
            entry.kind(),
            Markup(&escape_str(entry.subject())),
            Markup(&escape_unquoted(entry.summary())),
        )?;
        let evidence = linked_evidence(entry);
        if !evidence.is_empty() {
            write!(out, "<dt>exchanges</dt><dd>")?;
            for &n in &evidence {
                match anchor(n) {
                    Some(id) => write!(out, "<a href=\"#{id}\">#{n}</a> ")?,
                    None => write!(out, "#{n} ")?,
                }
            }
            if entry.count() > evidence.len() as u64 {
                write!(out, "({} occurrences)", entry.count())?;
            }
            write!(out, "</dd>")?;
        }
        for (label, text) in entry_details(entry) {
            if label != DetailLabel::Evidence || evidence.is_empty() {
                let name = label.name();
                write!(out, "<dt>{name}</dt><dd>{}</dd>", Markup(&text))?;
            }
        }
        writeln!(out, "</dl></li>")?;
    }
    writeln!(out, "</ul>")
}

/// One of the charts.
struct Series {
    class: &'static str,
    title: &'static str,
    measure: fn(&Interval) -> Measure,
    /// Formats a value, given the length of an interval.
    text: fn(i64, i64) -> String,
}

const SERIES: [Series; 3] = [
    Series {
        class: "rate",
        title: "Exchanges per second",
        measure: |interval| interval.exchanges,
        text: |count, width| {
            let rate = count as f64 * 1e9 / width as f64;
            format!("{rate:.*}/s", if rate < 10.0 { 2 } else { 0 })
        },
    },
    Series {
        class: "latency",
        title: "Slowest response, without long polls and joins",
        measure: |interval| interval.latency,
        text: |nanos, _| latency_text(nanos),
    },
    Series {
        class: "errors",
        title: "Responses with an error",
        measure: |interval| interval.errors,
        text: |count, _| count.to_string(),
    },
];

fn charts(out: &mut dyn Write, activity: &Activity, anchor: Anchor<'_>) -> fmt::Result {
    writeln!(
        out,
        "<section class=\"charts\" aria-label=\"Traffic over time\">"
    )?;
    for series in &SERIES {
        chart(out, activity, series, anchor)?;
    }
    writeln!(
        out,
        "<p class=\"axis\"><span>{}</span><span>each bar is {} and links to an exchange</span>\
         <span>{}</span></p></section>",
        time_of_day(activity.start),
        latency_text(activity.width),
        time_of_day(start_of(activity, activity.intervals.len())),
    )
}

fn start_of(activity: &Activity, interval: usize) -> i64 {
    let offset = activity.width.saturating_mul(interval as i64);
    activity.start.saturating_add(offset)
}

fn chart(
    out: &mut dyn Write,
    activity: &Activity,
    series: &Series,
    anchor: Anchor<'_>,
) -> fmt::Result {
    let measures = activity.intervals.iter().map(series.measure);
    let max = measures.clone().map(|it| it.value).max().unwrap_or(0);
    write!(
        out,
        "<figure class=\"{}\"><figcaption>{title} <span>maximum {}</span></figcaption>\
         <svg viewBox=\"0 0 {} {CHART_HEIGHT}\" preserveAspectRatio=\"none\" role=\"group\" \
         aria-label=\"{title}\">",
        series.class,
        (series.text)(max, activity.width),
        activity.intervals.len() * BAR_PITCH,
        title = series.title,
    )?;
    for (at, Measure { value, n }) in measures.enumerate() {
        let Some(n) = n else {
            continue;
        };
        // The smallest bar stays visible and can be clicked.
        let height = (CHART_HEIGHT * value as f64 / max.max(1) as f64).max(3.0);
        let bar = format!(
            "<rect x=\"{}\" y=\"{:.1}\" width=\"{}\" height=\"{height:.1}\">\
             <title>{}: {}, exchange {n}</title></rect>",
            at * BAR_PITCH,
            CHART_HEIGHT - height,
            BAR_PITCH - 1,
            time_of_day(start_of(activity, at)),
            (series.text)(value, activity.width),
        );
        match anchor(n) {
            Some(id) => write!(out, "<a href=\"#{id}\">{bar}</a>")?,
            None => out.write_str(&bar)?,
        }
    }
    writeln!(out, "</svg></figure>")
}
