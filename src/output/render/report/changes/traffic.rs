//! The changes in the traffic as text, for `diff` and the TUI.

use std::{
    fmt::{self, Write},
    mem::replace,
    net::IpAddr,
};

use super::sections::{Item, ReportStyle, Section, write_part};
use crate::analysis::comparison::{
    Aspect, Change, Figure, MIN_RATE_PERIOD, Shift, Stage, TrafficComparison, What, When,
};
use crate::analysis::model::{escape_str, escape_unquoted, timestamp};
use crate::analysis::stats::settings::Stated;
use crate::output::render::report::{
    cluster::event_text,
    stats::{duration, latency, setting_name, setting_text},
};
use crate::protocol::event::{SECOND, Text, counted, size_with_prefix};
use crate::protocol::explain::ErrorCode;
use crate::protocol::schema::ApiKey;

const MAX_LISTED: usize = 2;
const MAX_LISTED_HOSTS: usize = 5;

const SECTIONS: [(Stage, &str); 5] = [
    (Stage::Onset, "events and findings"),
    (Stage::Clients, "clients and settings"),
    (Stage::Rates, "rates"),
    (Stage::Later, "findings at other times"),
    (Stage::Latencies, "latencies"),
];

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
        let at_hosts = hosts_text(&it.hosts);
        let mark = |side: &When| side.pick(['-', '+']);
        let n_exchanges = |side: &When, noun| counted(side.of(&it.exchanges).len(), noun);
        let since = |side: &When| match (it.stage, it.time) {
            (Stage::Later, Some(time)) => {
                format!("{} {}; ", side.pick(["until", "from"]), timestamp(time).strftime("%T"))
            }
            _ => String::new(),
        };
        let senders = |api: &ApiKey, is_total: bool| {
            Text::from(format!("{api} from "))
                + if is_total { "all clients".into() } else { clients.clone() }
        };
        let (mark, subject, change, source) = match &it.what {
            What::Event { side, event } => {
                (mark(side), "cluster".into(), event_text(event).into(), Text::default())
            }
            What::Warning { side, kind, subject, summary, is_wider, .. } => {
                let subject = Text::from(*kind) + " " + &subject.escaped(escape_unquoted);
                let scope = if *is_wider { "in the whole capture, " } else { "" };
                let change = Text::from(since(side)) + scope + escape_unquoted(summary);
                (mark(side), subject, change, Text::default())
            }
            What::ErrorCode { side, code, apis, .. } => {
                let apis = Text::list(MAX_LISTED, apis.iter().map(ToString::to_string));
                let change =
                    Text::from(since(side) + &n_exchanges(side, "response")) + " to " + &apis;
                (mark(side), error_text(*code).into(), change, Text::from("for ") + &clients)
            }
            What::Client { side } => {
                let change = format!("{}, only {}", n_exchanges(side, "exchange"), side.name());
                (mark(side), clients, change.into(), at_hosts)
            }
            What::Configuration(items) => {
                ('~', clients, Text::joined(", ", items.iter().map(configuration_text)), at_hosts)
            }
            What::Hosts([was, is]) => {
                ('~', clients, format!("{was} -> {is} hosts at once").into(), Text::default())
            }
            What::Members { group, counts: [was, is] } => {
                let subject = Text::named("group", &escape_str(group));
                ('~', subject, format!("{was} -> {is} members").into(), clients + " " + &at_hosts)
            }
            What::Figures { api, is_total, is_partial, has_other_hosts, shifts } => {
                let is_batching = shifts.iter().any(|it| it.figure == Figure::RecordsPerRequest);
                let figures =
                    Text::joined(", ", shifts.iter().map(|it| shift_text(it, *is_partial)));
                let change = Text::from(if is_batching {
                    "as many records, in other batches: "
                } else {
                    ""
                }) + figures;
                let share = Text::from(if *has_other_hosts { "mostly" } else { "" });
                let causes = if *is_total { clients.clone() } else { Text::default() };
                ('~', senders(api, *is_total), change, Text::joined(" ", [share, causes, at_hosts]))
            }
            What::Skew { topic, partition, shares } => {
                let [was, is] = shares.map(|share| 100.0 * share);
                let change =
                    format!("partition {partition} gets {was:.0}% -> {is:.0}% of the records");
                (
                    '~',
                    Text::named("topic", &escape_str(topic)),
                    change.into(),
                    Text::from("from ") + &clients,
                )
            }
            What::Latency { api, is_total, medians, n_changed, n_compared } => {
                let [was, is] = medians.map(|nanos| latency(nanos.unsigned_abs()));
                let mut change = format!("median wait {was} -> {is}");
                if *n_compared > 1 {
                    change += &format!(" for {n_changed} of {n_compared} clients");
                }
                ('~', senders(api, *is_total), change.into(), at_hosts)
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

/// The count comes first, because a narrow cell keeps only the start.
fn hosts_text(hosts: &[IpAddr]) -> Text {
    let addresses = Text::list(MAX_LISTED_HOSTS, hosts.iter().map(ToString::to_string));
    match hosts.len() {
        0 => Text::default(),
        1 => Text::from("at ") + addresses,
        n => Text::from(format!("at {n} hosts: ")) + addresses,
    }
}

fn configuration_text((aspect, values): &(Aspect, [Stated; 2])) -> String {
    match *aspect {
        Aspect::Setting(setting) => {
            let [was, is] = values.each_ref().map(|it| setting_text(Some(setting), it));
            format!("{} {was} -> {is}", setting_name(setting))
        }
        Aspect::Version(api) => {
            let [was, is] = values.each_ref().map(|it| setting_text(None, it));
            format!("{api} v{was} -> v{is}")
        }
    }
}

fn shift_text(shift: &Shift, is_partial: bool) -> String {
    let mark = if is_partial { "~" } else { "" };
    let unit = match shift.figure {
        Figure::RecordsPerRequest => "records per request",
        Figure::RecordsPerBatch => "records per batch",
        Figure::Records => "records/s",
        Figure::Requests => "requests/s",
        Figure::Errors => "errors/s",
        Figure::Bytes => {
            let [before, after] = shift.values.map(|value| size_with_prefix(value.round() as u64));
            return format!("{mark}{before}/s -> {mark}{after}/s");
        }
    };
    let [before, after] = shift.values.map(|value| {
        let decimals =
            if value >= 9.95 || value == 0.0 { 0 } else { 1 + usize::from(value < 0.995) };
        format!("{mark}{value:.decimals$}")
    });
    format!("{before} -> {after} {unit}")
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
    let unread = When::BOTH.into_iter().filter_map(|side| {
        let hosts = side.of(&comparison.unread_hosts);
        let listed = Text::list(MAX_LISTED, hosts.iter().map(ToString::to_string));
        (!hosts.is_empty()).then(|| {
            format!(
                "the side {} has encrypted or uncaptured requests of {listed}, so less traffic from there \
                 is no change",
                side.name()
            )
        })
    });
    is_short.then_some(rates).into_iter().chain(incomplete).chain(unread).collect()
}

/// Writes the changes. `names` are the escaped names of two captures.
pub(crate) fn traffic_text(
    out: &mut impl Write,
    comparison: &TrafficComparison,
    names: Option<[String; 2]>,
    style: ReportStyle,
) -> fmt::Result {
    let mut above = Vec::from(When::BOTH.map(|side| {
        let name = names.as_ref().map_or_default(|names| format!("{}, ", side.of(names)));
        format!("{}: {name}{}", side.name(), side_text(comparison, side))
    }));
    above.extend(caveats(comparison));
    let sections = SECTIONS.map(|(stage, title)| {
        let mut items: Vec<Item> = Vec::new();
        let mut lead = "";
        for change in comparison.changes.iter().filter(|change| change.stage == stage) {
            if let What::ErrorCode { side, code, cause: Some(_), .. } = change.what
                && let Some(cause) = items.last_mut()
            {
                let count = side.of(&change.exchanges).len();
                cause.text += &format!("{}{count} {}", replace(&mut lead, ", "), error_text(code));
                continue;
            }
            let text = ChangeText::of(change);
            items.push(Item {
                mark: text.mark,
                is_trouble: change.is_new_trouble(),
                text: text.sentence(),
            });
            lead = "; error codes: ";
        }
        Section { title, items }
    });
    let total = match comparison.changes.len() {
        0 => "no change in the traffic beyond its usual variation".to_owned(),
        n => format!("{} in the traffic", counted(n, "change")),
    };
    write_part(out, [&above, &[total]], sections.into(), style)
}
