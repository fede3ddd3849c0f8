//! The changes in the traffic as text, for `diff` and the TUI.

use std::fmt::{self, Write};

use super::sections::{ReportStyle, Section, write_part};
use crate::analysis::comparison::{
    Aspect, Change, Figure, MIN_RATE_PERIOD, Shift, TrafficComparison, What, When,
};
use crate::analysis::model::{escape_str, escape_unquoted, timestamp};
use crate::output::render::report::stats::{duration, latency, setting_name, setting_text};
use crate::protocol::event::{SECOND, Text, counted, size_with_prefix};
use crate::protocol::explain::ErrorCode;

const MAX_LISTED: usize = 2;

const SECTIONS: [&str; 3] = ["warnings and error codes", "rates and latencies", "clients"];

/// The escaped words of a [`Change`].
pub(crate) struct ChangeText {
    /// `+` for what came, `-` for what went, and otherwise `~`.
    pub(crate) mark: char,
    pub(crate) subject: Text,
    pub(crate) change: Text,
    /// Who causes it or is affected; may be empty.
    pub(crate) source: Text,
}

impl ChangeText {
    pub(crate) fn of(it: &Change) -> ChangeText {
        let clients = Text::list(MAX_LISTED, it.clients.iter().map(|id| client_text(id)));
        let hosts = Text::list(MAX_LISTED, it.hosts.iter().map(ToString::to_string));
        let at_hosts = Text::from("at ") + &hosts;
        let mark = |side: &When| side.pick(['-', '+']);
        let n_exchanges = |side: &When, noun| counted(side.of(&it.exchanges).len(), noun);
        let (mark, subject, change, source) = match &it.what {
            What::Warning { side, kind, subject, summary, is_wider, .. } => {
                let subject = Text::from(*kind) + " " + &subject.escaped(escape_unquoted);
                let scope = if *is_wider { "in the whole capture, " } else { "" };
                (mark(side), subject, Text::from(scope) + escape_unquoted(summary), Text::default())
            }
            What::ErrorCode { side, code, apis } => {
                let apis = Text::list(MAX_LISTED, apis.iter().map(ToString::to_string));
                let change = Text::from(n_exchanges(side, "response")) + " to " + &apis;
                (mark(side), error_text(*code).into(), change, Text::from("for ") + &clients)
            }
            What::Figures { api, is_total, is_partial, shifts } => {
                let change =
                    Text::joined(", ", shifts.iter().map(|it| shift_text(it, *is_partial)));
                let subject = Text::from(format!("{api} from "));
                if *is_total {
                    let source = Text::from("mostly ") + &clients + " " + &at_hosts;
                    ('~', subject + "all clients", change, source)
                } else {
                    ('~', subject + &clients, change, Text::from("mostly ") + &at_hosts)
                }
            }
            What::Client { side } => {
                let change = format!("{}, only {}", n_exchanges(side, "exchange"), side.name());
                (mark(side), clients, change.into(), at_hosts)
            }
            What::Configuration(items) => {
                let items = items.iter().map(|(aspect, values)| match *aspect {
                    Aspect::Setting(setting) => {
                        let [was, is] = values.each_ref().map(|it| setting_text(Some(setting), it));
                        format!("{} {was} -> {is}", setting_name(setting))
                    }
                    Aspect::Version(api) => {
                        let [was, is] = values.each_ref().map(|it| setting_text(None, it));
                        format!("{api} v{was} -> v{is}")
                    }
                });
                ('~', clients, Text::joined(", ", items), at_hosts)
            }
        };
        ChangeText { mark, subject, change, source }
    }

    pub(crate) fn sentence(&self) -> String {
        format!("{}: {}", self.subject, Text::joined("; ", [&self.change, &self.source]))
    }
}

pub(super) fn client_text(id: &str) -> Text {
    if id.is_empty() { "(no client id)".into() } else { Text::name(&escape_str(id)) }
}

pub(super) fn error_text(code: i16) -> String {
    ErrorCode(code).name().map_or_else(|| format!("error {code}"), str::to_owned)
}

fn shift_text(shift: &Shift, is_partial: bool) -> String {
    let mark = if is_partial { "~" } else { "" };
    let [before, after] = shift.values.map(|value| match shift.figure {
        Figure::Requests | Figure::Errors => {
            let decimals =
                if value >= 9.95 || value == 0.0 { 0 } else { 1 + usize::from(value < 0.995) };
            format!("{mark}{value:.decimals$}")
        }
        Figure::Bytes => format!("{mark}{}/s", size_with_prefix(value.round() as u64)),
        Figure::Latency => latency(value as u64),
    });
    match shift.figure {
        Figure::Requests => format!("{before} -> {after} requests/s"),
        Figure::Errors => format!("{before} -> {after} errors/s"),
        Figure::Bytes => format!("{before} -> {after}"),
        Figure::Latency => format!("median latency {before} -> {after}"),
    }
}

/// The period and the number of exchanges of one side.
pub(crate) fn side_text(comparison: &TrafficComparison, side: When) -> String {
    let period = side.of(&comparison.periods);
    // The side before a time ends a nanosecond earlier.
    let [start, end] = [period.start, period.end.saturating_add(1)].map(timestamp);
    format!(
        "{} to {} ({}), {}",
        start.strftime("%F %T"),
        end.strftime("%T"),
        duration(period.length().saturating_add(1)),
        counted(side.of(&comparison.n_exchanges), "exchange")
    )
}

/// What is not compared, and why.
pub(crate) fn caveats(comparison: &TrafficComparison) -> Vec<String> {
    let is_short = comparison.periods.iter().any(|period| period.length() < MIN_RATE_PERIOD);
    let seconds = MIN_RATE_PERIOD / SECOND;
    let rates = format!("no rates are compared, because a side is shorter than {seconds} s");
    let incomplete = comparison.incomplete.map(|side| {
        format!(
            "the side {} lacks many responses or bytes, so a warning or error code that it does not \
             show is no change",
            side.name()
        )
    });
    is_short.then_some(rates).into_iter().chain(incomplete).collect()
}

/// Writes the changes. `names` are the escaped names of two captures.
pub(crate) fn traffic_text(
    out: &mut impl Write,
    comparison: &TrafficComparison,
    names: Option<[String; 2]>,
    style: ReportStyle,
) -> fmt::Result {
    let mut above = Vec::from(When::BOTH.map(|side| {
        let name = names.as_ref().map(|names| format!("{}, ", side.of(names))).unwrap_or_default();
        format!("{}: {name}{}", side.name(), side_text(comparison, side))
    }));
    above.extend(caveats(comparison));
    let mut sections = SECTIONS.map(|title| Section { title, items: Vec::new() });
    let [warnings, rates, clients] = &mut sections;
    for change in &comparison.changes {
        let section = match change.what {
            What::Warning { .. } | What::ErrorCode { .. } => &mut *warnings,
            What::Figures { .. } => &mut *rates,
            What::Client { .. } | What::Configuration(_) => &mut *clients,
        };
        let text = ChangeText::of(change);
        section.items.push((text.mark, text.sentence()));
    }
    let total = match comparison.changes.len() {
        0 => "no change in the traffic beyond its usual variation".to_owned(),
        n => format!("{} in the traffic", counted(n, "change")),
    };
    write_part(out, [&above, &[total]], sections.into(), style)
}
