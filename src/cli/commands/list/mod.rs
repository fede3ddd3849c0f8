//! `list`: prints one row per exchange.

mod live;
mod rows;

use std::{cell::LazyCell, time::Duration};

use super::{index_file, segment};
use crate::analysis::history::infer_topic_names;
use crate::analysis::query::{Column, Filter, Matches, columns};
use crate::cli::{
    Outcome,
    args::ListArgs,
    support::{
        capture_notes::{self, RelayNote},
        filter::{
            note_no_match, resolve_live_names, resolve_names, selection, warn_undecided,
            warn_unresolved,
        },
        indexing::{self, InputMode},
        input_kind::Input,
        live_input::{self, LiveInput},
        output::Output,
    },
};
use rows::RowWriter;

/// A pipe that ends within this time is treated like a file.
const LIVE_THRESHOLD: Duration = Duration::from_millis(300);

pub(super) fn run(args: &ListArgs, output: &mut Output) -> anyhow::Result<Outcome> {
    live_input::scope(&args.live, output, |input, output| list(args, input, output))
}

fn list(
    args: &ListArgs,
    input: &mut LiveInput<'_>,
    output: &mut Output,
) -> anyhow::Result<Outcome> {
    let mut rows = RowWriter::new(args, selection(&args.filter, &args.rows, output)?, output)?;
    let is_sorted = rows.selection.sort.is_some();
    let options = &args.exchange_options;
    match Input::resolve(&args.inputs, &args.input, options, &[], output)? {
        Input::Index(path, file) => return index_file::list(args, path, &file, output),
        Input::Logs(logs) => return segment::list(args, &logs, output),
        Input::Traffic => {}
    }
    let reading =
        InputMode { follows: args.follow, window: args.window.for_rows().filter(|_| !is_sorted) };
    let session = match input.open(&args.input, reading.window, output)? {
        Some(session) => session,
        None => indexing::open_capture_or_dump(&args.inputs, &args.input, reading, output)?,
    };
    input.announce(output)?;
    let chosen = args.columns.as_deref().and_then(|list| columns(list).ok());
    let needs_end = is_sorted
        || args.filter.shorthand.is_some()
        || rows.selection.filter.as_ref().is_some_and(Filter::is_provisional)
        || chosen.iter().flatten().any(Column::is_provisional);
    let mut relay_note = RelayNote::new(args.filter.filter.as_deref());
    if session.capture().is_live() {
        indexing::run_in_background(&session, |done| match done.wait(LIVE_THRESHOLD) {
            true => Ok(()),
            // The last row to arrive may sort first.
            false if is_sorted => indexing::wait_for_end(&session, done),
            false => {
                resolve_live_names(&args.filter, &session, &mut rows.selection.filter, output)?;
                rows.expect_more(chosen.clone());
                live::print_rows(&session, done, &mut rows, &mut relay_note, output)
            }
        })?;
    } else if let Some(limit) = rows.selection.limit.filter(|_| !needs_end) {
        indexing::run_up_to_limit(&session, rows.selection.filter.as_ref(), limit);
    } else {
        indexing::run_to_end(&session);
    }
    if args.filter.shorthand.is_some() && !rows.has_started() && !session.index().is_empty() {
        resolve_names(&args.filter, &session, &mut rows.selection.filter)?;
    }
    let needs_names = !args.json
        || rows.selection.filter.as_ref().is_some_and(Filter::uses_inferred_names)
        || chosen.iter().flatten().any(Column::is_info);
    if needs_names && !rows.has_started() {
        infer_topic_names(&session);
    }
    capture_notes::print(&session, output);
    if !rows.has_started() && session.index().n_discarded() == 0 {
        rows.write_all(&session, output)?;
    }
    rows.note_hidden_columns(output);
    rows.note_stalls(output);
    rows.note_partial_figures(output);
    let filter = rows.selection.filter.as_ref();
    warn_undecided(filter, output);
    warn_unresolved(filter, &session, output);
    let index = session.index();
    if index.is_empty() {
        output.note(&session.explain_no_exchanges());
        return Ok(Outcome::Failure);
    }
    if rows.n_written() == 0 && filter.is_some() {
        note_no_match(filter, &index, output);
        return Ok(Outcome::Failure);
    }
    if !relay_note.is_done {
        let matches = LazyCell::new(|| Matches::new(filter, &session, &index));
        capture_notes::print_relays(&session, &index, &|it| matches.contains(it), output);
    }
    Ok(Outcome::Success)
}
