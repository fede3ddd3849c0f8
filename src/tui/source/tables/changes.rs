//! The table of what changed in the traffic: around a time, since before a marked period, or since
//! another capture.

use std::{mem::discriminant, sync::Arc};

use super::{
    TableInput,
    analysis::{Analysis, Findings},
    cells::{details, text, text_column},
    model::{ExchangeSet, RowTarget, RowValues, TableData, TableRow, Tone},
};
use crate::analysis::comparison::{
    Change, Known, Side, TrafficComparison, What, When, compare_traffic,
};
use crate::analysis::history::{focus::Focus, infer_topic_names, periods::Period};
use crate::analysis::model::escape_str;
use crate::analysis::query::{Filter, Matches};
use crate::output::render::changes::{ChangeText, caveats, change_json, side_text};
use crate::protocol::event::{Text, counted};
use crate::source::session::{Exchange, Session};

/// What the traffic is compared with.
#[derive(Clone, Debug)]
pub(crate) enum Baseline {
    /// The time before this marked period.
    Before(Period),
    /// The time before this one, which is the operand of a filter.
    Around(String),
    Capture(Arc<OtherCapture>),
}

/// A completely indexed capture that is open only to be compared.
#[derive(Debug)]
pub(crate) struct OtherCapture {
    /// Escaped.
    pub(crate) name: String,
    pub(crate) session: Box<Session>,
}

pub(super) fn changes(input: TableInput<'_>, baseline: &Baseline) -> TableData {
    let TableInput { session, index, keep, filter, .. } = input;
    let analysis = Analysis::of(input);
    let selected = input.is_filtered.then(|| Findings::of(input));
    let findings = selected.as_ref().unwrap_or(&analysis.findings);
    let (entries, groups) = (Arc::clone(&findings.entries), Arc::clone(&analysis.groups));
    let known = Known { entries, events: findings.events.clone(), groups };
    let focus = filter.map_or_default(|filter| filter.focus(session, index));
    let own = Side::new((session, index, keep), focus.period(index), &known);
    match baseline {
        Baseline::Before(marked) => of_period(own, *marked),
        Baseline::Around(time) => of_time(own, time),
        Baseline::Capture(other) => of_captures(own, other, filter),
    }
}

fn of_period(whole: Side<'_>, marked: Period) -> TableData {
    let end = marked.start.saturating_sub(1);
    let periods = [Period::new(end.saturating_sub(marked.length()), end), marked];
    match compare_traffic(periods.map(|period| whole.within(period))) {
        Ok(comparison) => table(&comparison, ["", "the marked period, "], &When::BOTH),
        Err(When::Before) => nothing("there is no traffic before the marked period".to_owned()),
        Err(When::After) => nothing("there is no traffic in the marked period".to_owned()),
    }
}

fn of_time(whole: Side<'_>, time: &str) -> TableData {
    let Some(at) = Filter::instant(time, whole.session, whole.index) else {
        return nothing("the time is out of range".to_owned());
    };
    match compare_traffic(whole.split(at)) {
        Ok(comparison) => table(&comparison, ["", ""], &When::BOTH),
        Err(side) => {
            nothing(format!("there is no traffic {} that time; times are in UTC", side.name()))
        }
    }
}

/// The capture that starts first is the one before.
fn of_captures(own: Side<'_>, other: &OtherCapture, filter: Option<&Filter>) -> TableData {
    let session = &*other.session;
    if filter.is_some_and(Filter::uses_inferred_names) {
        infer_topic_names(session);
    }
    let index = &*session.index();
    let matches = Matches::new(filter, session, index);
    let keep = &|exchange: &Exchange| matches.contains(exchange);
    let focus: Focus<'_> = filter.map_or_default(|filter| filter.focus(session, index));
    let known = Known::of((session, index, keep), &focus);
    let mut sides = [Side::new((session, index, keep), focus.period(index), &known), own];
    let mut names = [format!("{}, ", other.name), "this capture, ".to_owned()];
    let mut own_side = When::After;
    if own.period.start < focus.period(index).start {
        sides.reverse();
        names.reverse();
        own_side = When::Before;
    }
    match compare_traffic(sides) {
        Ok(comparison) => table(&comparison, names.each_ref().map(String::as_str), &[own_side]),
        Err(side) if side == own_side => nothing("this capture has no such traffic".to_owned()),
        Err(_) => nothing(format!("{} has no such traffic", other.name)),
    }
}

/// The table without a comparison.
pub(crate) fn nothing(placeholder: String) -> TableData {
    TableData { title: "nothing to compare".into(), placeholder, ..TableData::default() }
}

/// `own_sides` are those whose exchanges are in the list.
fn table(comparison: &TrafficComparison, names: [&str; 2], own_sides: &[When]) -> TableData {
    let heading =
        |side: When| format!("{}: {}{}", side.name(), side.of(&names), side_text(comparison, side));
    TableData {
        title: counted(comparison.changes.len(), "change").into(),
        columns: vec![
            text_column("subject", 24, 0),
            text_column("change", 40, 1),
            text_column("clients and hosts", 24, 2),
        ],
        rows: comparison.changes.iter().map(|change| row(change, own_sides)).collect(),
        preface: When::BOTH.map(heading).into(),
        note: caveats(comparison).into_iter().reduce(|all, caveat| all + "; " + &caveat),
        placeholder: "no change in the traffic beyond its usual variation".to_owned(),
        ..TableData::default()
    }
}

fn row(change: &Change, own_sides: &[When]) -> TableRow {
    let ChangeText { mark, subject, change: words, source } = ChangeText::of(change);
    let tone = if change.is_new_trouble() { Tone::Warning } else { Tone::Normal };
    let indent =
        if matches!(change.what, What::ErrorCode { cause: Some(_), .. }) { "  " } else { "" };
    let numbers = own_sides.iter().flat_map(|side| side.of(&change.exchanges)).copied();
    let exchanges = ExchangeSet::of_numbers(subject.as_str(), numbers);
    let subject = Text::from(format!("{indent}{mark} ")) + &subject;
    let clients = Text::joined(", ", change.clients.iter().map(|id| escape_str(id)));
    let hosts = Text::joined(", ", change.hosts.iter().map(ToString::to_string));
    let json = change_json(change);
    TableRow {
        id: format!("{subject} {:?} {:?}", change.stage, discriminant(&change.what)),
        details: details([("change", words.as_str()), ("clients", &clients), ("hosts", &hosts)]),
        cells: vec![text(subject).toned(tone), text(words), text(source)],
        values: RowValues::new(move || json.clone()),
        target: (!exchanges.members.is_empty()).then_some(RowTarget::Exchanges(exchanges)),
        ..TableRow::default()
    }
}
