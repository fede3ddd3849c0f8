//! Builds any table for any source.

use std::{cell::RefCell, sync::Arc};

use super::{
    TableInput,
    analysis::{Analysis, Findings},
    capture_table,
    changes::{Baseline, changes},
    findings::{self, FindingsSummary},
    model::{Detail, TableData, TableId, Tone},
    packets, reference_table,
    segment_statistics::segment_statistics,
    with_whole_names,
};
use crate::analysis::check::{Entry, Extent, check_logs};
use crate::analysis::query::Filter;
use crate::analysis::stats::timeline::{Selection, Timeline};
use crate::output::render::{coverage_lines, encrypted_share};
use crate::protocol::event::{Severity, counted};
use crate::source::log_segment::BatchIndex;
use crate::source::session::{Exchange, Index, Session};
use crate::tui::source::{
    exchanges::Exchanges,
    query::{Query, QueryResult},
};

/// A table and, for the findings, their summary and timeline.
#[derive(Debug, Default)]
pub(crate) struct BuiltTable {
    pub data: TableData,
    pub findings: Option<FindingsSummary>,
    pub timeline: Option<Timeline>,
}

impl From<TableData> for BuiltTable {
    fn from(data: TableData) -> BuiltTable {
        BuiltTable { data, ..BuiltTable::default() }
    }
}

/// Builds a table of the exchanges that match a valid `filter`, or of all if it is empty.
/// `progress` receives the number of each exchange as it is reached.
pub(crate) fn build(
    exchanges: &dyn Exchanges,
    id: &TableId,
    filter: &str,
    stop: &dyn Fn() -> bool,
    progress: &mut dyn FnMut(usize),
) -> BuiltTable {
    if let Some(data) = reference_table(id) {
        return data.into();
    }
    // A filter on exchanges does not apply to segments.
    let is_segments = matches!(id, TableId::Segments(_));
    let members = match matching(exchanges, if is_segments { "" } else { filter }, stop) {
        Ok(members) => members,
        Err(error) => return placeholder(&error),
    };
    let members = members.as_ref().map(Arc::as_ref);
    if let Some(session) = exchanges.session() {
        let filter = Filter::parse(filter).ok();
        return of_capture(session, id, members, filter.as_ref(), stop, progress);
    }
    let mut built = None;
    exchanges.with_batches(&mut |batches| built = Some(of_logs(batches, id, stop, progress)));
    built.unwrap_or_else(|| placeholder("no capture is open"))
}

/// Like [`build`], for the table of changes.
pub(crate) fn build_changes(
    exchanges: &dyn Exchanges,
    baseline: &Baseline,
    filter: &str,
    stop: &dyn Fn() -> bool,
    progress: &mut dyn FnMut(usize),
) -> BuiltTable {
    let Some(session) = exchanges.session() else {
        return placeholder("this view applies only to captures");
    };
    let members = match matching(exchanges, filter, stop) {
        Ok(members) => members,
        Err(error) => return placeholder(&error),
    };
    let filter = Filter::parse(filter).ok();
    with_input(session, members.as_deref(), stop, progress, |input| {
        with_whole_names(changes(TableInput { filter: filter.as_ref(), ..input }, baseline)).into()
    })
}

/// The numbers of the exchanges that match a valid `filter` in some cells of the timeline.
pub(crate) fn selected_exchanges(
    exchanges: &dyn Exchanges,
    selection: &Selection,
    filter: &str,
    stop: &dyn Fn() -> bool,
) -> Vec<u32> {
    let (Some(session), Ok(members)) = (exchanges.session(), matching(exchanges, filter, stop))
    else {
        return Vec::new();
    };
    with_input(session, members.as_deref(), stop, &mut |_| {}, |input| {
        selection.exchanges(session, input.index, input.keep)
    })
}

/// The zero-based indexes of the exchanges that match `filter`; `None` for all.
fn matching(
    exchanges: &dyn Exchanges,
    filter: &str,
    stop: &dyn Fn() -> bool,
) -> Result<Option<Arc<Vec<u32>>>, String> {
    let mut members = None;
    if !filter.is_empty() {
        let query = Query { filter: filter.to_owned(), ..Query::default() };
        let mut found = |result: QueryResult| members = Some(result.members);
        let chosen = exchanges.run_query(&query, QueryResult::default(), stop, &mut found);
        chosen.map_err(|error| error.to_string())?;
    }
    Ok(members)
}

/// Builds a table of the exchanges with the zero-based indexes in `members`, or of all. `filter` is
/// what selected them, if that is known.
fn of_capture(
    session: &Session,
    id: &TableId,
    members: Option<&Vec<u32>>,
    filter: Option<&Filter>,
    stop: &dyn Fn() -> bool,
    progress: &mut dyn FnMut(usize),
) -> BuiltTable {
    with_input(session, members, stop, progress, |input| {
        if let TableId::Segments(scope) = id {
            return packets::segments(session, input.index, *scope, stop).into();
        }
        let input = TableInput { filter, ..input };
        match id {
            TableId::Findings if input.is_filtered => {
                let selected = Findings::of(input);
                let mut built = of_findings(&selected, input.index);
                built.data.note = hidden_findings(&Analysis::of(input).findings, &selected);
                built
            }
            TableId::Findings => {
                let analysis = Analysis::of(input);
                let mut built = of_findings(&analysis.findings, input.index);
                built
                    .findings
                    .iter_mut()
                    .for_each(|summary| summary.correction = analysis.correction);
                built
            }
            _ => capture_table(input, id).into(),
        }
    })
}

/// Says how many errors and warnings of the `whole` capture the `selected` exchanges lack.
fn hidden_findings(whole: &Findings, selected: &Findings) -> Option<String> {
    let hidden = [Severity::Error, Severity::Warning].into_iter().filter_map(|severity| {
        let count =
            |of: &Findings| of.entries.iter().filter(|it| it.severity() == severity).count();
        let n_hidden = count(whole).saturating_sub(count(selected));
        (n_hidden > 0).then(|| counted(n_hidden, severity.name()))
    });
    let hidden = Vec::from_iter(hidden);
    (!hidden.is_empty()).then(|| format!("the filter hides {}", hidden.join(" and ")))
}

fn of_findings(findings: &Findings, index: &Index) -> BuiltTable {
    let mut built = of_entries(&findings.entries, Some(index), findings.selects_nothing);
    built.timeline.clone_from(&findings.timeline);
    if let Some(summary) = &mut built.findings {
        summary.encrypted = encrypted_share(&findings.coverage);
    }
    let coverage = coverage_lines(&findings.coverage).join("; ");
    built.data.placeholder += &format!("; {coverage}");
    built.data.preface.clone_from(&findings.cluster);
    // The preface may lack the room for all of them.
    if let Some(first) = built.data.rows.first_mut() {
        first.details.extend(findings.cluster.iter().map(|line| Detail::new("cluster", line)));
    }
    for row in &mut built.data.rows {
        row.details.push(Detail::new("", &coverage).toned(Tone::Dim));
    }
    built
}

/// Calls `build` with an index that it may keep for as long as it needs.
pub(crate) fn with_input<T>(
    session: &Session,
    members: Option<&Vec<u32>>,
    stop: &dyn Fn() -> bool,
    progress: &mut dyn FnMut(usize),
    build: impl FnOnce(TableInput<'_>) -> T,
) -> T {
    // A reader blocks the indexer, which in turn blocks every later reader, including the screen.
    let (guard, snapshot);
    let index = if session.progress().finished {
        guard = session.index();
        &*guard
    } else {
        snapshot = Index::clone(&session.index());
        &snapshot
    };
    let is_member = members.map(|members| {
        let mut is_member = vec![false; index.len()];
        for &idx in members {
            if let Some(flag) = is_member.get_mut(idx as usize) {
                *flag = true;
            }
        }
        is_member
    });
    let progress = RefCell::new(progress);
    let keep = |exchange: &Exchange| {
        // Rejecting every exchange skips all decoding, so a cancelled scan ends quickly.
        if stop() {
            return false;
        }
        let n = exchange.n as usize;
        (progress.borrow_mut())(n);
        let flags = is_member.as_ref();
        flags.is_none_or(|flags| flags.get(n.wrapping_sub(1)) == Some(&true))
    };
    let is_filtered =
        members.is_some_and(|members| members.len() < index.len() - index.n_discarded());
    build(TableInput { session, index, keep: &keep, filter: None, is_filtered, stop })
}

/// Builds a table of log segments.
fn of_logs(
    batches: &BatchIndex<'_>,
    id: &TableId,
    stop: &dyn Fn() -> bool,
    progress: &mut dyn FnMut(usize),
) -> BuiltTable {
    match id {
        TableId::Findings => {
            let (found, _) = check_logs(batches.logs(), Extent::All, &mut |n| {
                progress(n as usize);
                !stop()
            });
            let entries: Arc<[Entry]> = found.into_iter().map(Entry::from).collect();
            of_entries(&entries, None, false)
        }
        TableId::Stats(_) | TableId::Versions | TableId::Settings(_) => {
            segment_statistics(batches, stop).into()
        }
        _ => placeholder("this view applies only to captures"),
    }
}

fn of_entries(entries: &Arc<[Entry]>, index: Option<&Index>, selects_nothing: bool) -> BuiltTable {
    BuiltTable {
        data: findings::table(entries, index, selects_nothing),
        findings: Some(findings::summary(entries)),
        timeline: None,
    }
}

fn placeholder(text: &str) -> BuiltTable {
    BuiltTable::from(TableData {
        title: "nothing to show".into(),
        placeholder: text.to_owned(),
        ..TableData::default()
    })
}
