//! Compares the traffic of two captures, or of one before and after a time.

use std::path::PathBuf;

use anyhow::{Context, anyhow};

use super::options::reject_decode_flags;
use crate::analysis::comparison::{Known, Side, TrafficComparison, When, compare_traffic};
use crate::analysis::history::{ExchangeFilter, periods::Period};
use crate::analysis::model::timestamp;
use crate::analysis::query::{Filter, Matches};
use crate::cli::{
    Outcome,
    args::{DiffArgs, DiffPart, InputArgs},
    support::{
        filter::{note_no_match, parse_filter, resolve_names, warn_undecided, warn_unresolved},
        indexing,
        output::Output,
        screen,
    },
};
use crate::output::render::{
    changes::{ReportStyle, caveats, change_json, traffic_text},
    fitted_width,
};
use crate::source::session::{Exchange, Index, Session};

/// The exchanges of a capture that the filter selects, with their findings.
pub(super) struct Checked<'a> {
    capture: (&'a Session, &'a Index, ExchangeFilter<'a>),
    period: Period,
    known: Known,
}

impl<'a> Checked<'a> {
    pub(super) fn new(
        capture @ (session, index, _): (&'a Session, &'a Index, ExchangeFilter<'a>),
        filter: Option<&Filter>,
    ) -> Checked<'a> {
        let focus = filter.map_or_default(|filter| filter.focus(session, index));
        Checked { capture, period: focus.period(index), known: Known::of(capture, &focus) }
    }

    pub(super) fn side(&self) -> Side<'_> {
        Side::new(self.capture, self.period, &self.known)
    }
}

/// `time` is the operand of a filter.
pub(super) fn run_at(args: &DiffArgs, time: &str, output: &mut Output) -> anyhow::Result<Outcome> {
    reject_decode_flags(args)?;
    if args.only.is_some_and(|part| part != DiffPart::Traffic) {
        return Err(anyhow!("--at compares only the traffic, so --only can select no other part"));
    }
    let mut filter = parse_filter(&args.filter, output)?;
    let session = open(args, &Vec::from_iter(args.operands.iter().map(PathBuf::from)), output)?;
    resolve_names(&args.filter, &session, &mut filter)?;
    warn_unresolved(filter.as_ref(), &session, output);
    let index = &*session.index();
    let matches = Matches::new(filter.as_ref(), &session, index);
    warn_undecided(filter.as_ref(), output);
    let keep = |exchange: &Exchange| matches.contains(exchange);
    let (first, last) = index.times().ok_or_else(|| anyhow!(session.explain_no_exchanges()))?;
    if !index.exchanges().any(|exchange| keep(&exchange)) {
        note_no_match(filter.as_ref(), index, output);
    }
    let checked = Checked::new((&session, index, &keep), filter.as_ref());
    let at = Filter::instant(time, &session, index).context("--at: the time is out of range")?;
    let comparison = compare_traffic(checked.side().split(at)).map_err(|side| {
        let [at, first, last] = [at, first, last].map(|time| timestamp(time).strftime("%FT%T"));
        anyhow!(
            "--at: no {}traffic {} {at}; times are in UTC, and the exchanges are from {first} to {last}",
            if filter.is_some() { "selected " } else { "" },
            When::name(side),
        )
    })?;
    print(args, &comparison, None, output)
}

pub(super) fn open(
    args: &DiffArgs,
    paths: &[PathBuf],
    output: &mut Output,
) -> anyhow::Result<Session> {
    let input = InputArgs { auxiliary: args.auxiliary.clone(), ..InputArgs::default() };
    indexing::index(paths, &input, output)
}

/// Prints the changes. `names` are the escaped names of two captures.
pub(super) fn print(
    args: &DiffArgs,
    comparison: &TrafficComparison,
    names: Option<[String; 2]>,
    output: &mut Output,
) -> anyhow::Result<Outcome> {
    if args.json {
        caveats(comparison).iter().for_each(|caveat| output.note(caveat));
        comparison.changes.iter().try_for_each(|change| output.json(&change_json(change)))?;
    } else {
        let style = report_style(args, output);
        output.stream(|out| traffic_text(out, comparison, names, style))?;
    }
    Ok(if comparison.changes.is_empty() { Outcome::Success } else { Outcome::Failure })
}

pub(super) fn report_style(args: &DiffArgs, output: &Output) -> ReportStyle {
    let width = fitted_width(screen::truncation(args.wide));
    ReportStyle { palette: output.palette(), width, is_whole: args.all }
}
