//! Parses `--filter` and `--sort`, and prints warnings about them.

use anyhow::Context;

use super::output::Output;
use crate::analysis::history::infer_topic_names;
use crate::analysis::model::timestamp;
use crate::analysis::query::{
    Filter, ObservedValues, Selection, Sort, UndecidedCounts,
    shorthand::{KnownNames, Rows},
};
use crate::cli::args::{FilterArg, RowArgs};
use crate::protocol::event::counted;
use crate::source::session::{Index, Session};

/// Parses and type-checks `--filter`, printing any warnings.
pub(in crate::cli) fn parse_filter(
    arg: &FilterArg,
    output: &mut Output,
) -> anyhow::Result<Option<Filter>> {
    let filter = arg.filter.as_deref().map(Filter::parse).transpose();
    let filter = filter.context("--filter")?;
    for warning in filter.iter().flat_map(Filter::warnings) {
        output.note(&format!("--filter: {warning}"));
        output.underline(warning);
    }
    Ok(filter)
}

/// Prepares `filter` for the names in the indexed capture: replaces a bare word with what it names,
/// and infers the names of topic ids if the filter needs them.
///
/// # Errors
/// The word is neither a name in the capture nor an expression.
pub(in crate::cli) fn resolve_names(
    arg: &FilterArg,
    session: &Session,
    filter: &mut Option<Filter>,
) -> anyhow::Result<()> {
    if filter.as_ref().is_some_and(Filter::uses_inferred_names) {
        infer_topic_names(session);
    }
    if let Some((text, shorthand)) = arg.filter.as_ref().zip(arg.shorthand.as_ref()) {
        let known = KnownNames::All(&ObservedValues::for_word(session, &shorthand.word));
        let text = shorthand.update(text, Rows::Exchanges, known).context("--filter")?;
        *filter = Some(Filter::parse(&text).context("--filter")?);
    }
    Ok(())
}

/// Like [`resolve_names`] for live input that has not ended, where an unknown word is no error.
pub(in crate::cli) fn resolve_live_names(
    arg: &FilterArg,
    session: &Session,
    filter: &mut Option<Filter>,
    output: &mut Output,
) -> anyhow::Result<()> {
    if let Some((text, shorthand)) = arg.filter.as_ref().zip(arg.shorthand.as_ref()) {
        if let Some(error) = shorthand.filter_error() {
            output.note(&format!("--filter: read as a name, because it is not valid: {error}"));
        }
        let known = KnownNames::SoFar(&ObservedValues::of_index(session));
        let text = shorthand.update(text, Rows::Exchanges, known).context("--filter")?;
        *filter = Some(Filter::parse(&text).context("--filter")?);
    }
    Ok(())
}

/// Reports that the filter rejected all exchanges and, if it is about time, when they were.
pub(in crate::cli) fn note_no_match(filter: Option<&Filter>, index: &Index, output: &mut Output) {
    let times = index.times().filter(|_| filter.is_some_and(Filter::uses_time));
    let period = times.map(|(first, last)| {
        let [first, last] = [first, last].map(|time| timestamp(time).strftime("%FT%T"));
        format!("; times are in UTC, and the exchanges are from {first} to {last}")
    });
    let (total, period) = (index.len(), period.unwrap_or_default());
    output.note(&format!("no exchanges match the filter ({total} total){period}"));
}

/// Warns about the exchanges that the filter could not decide. Call it after filtering.
pub(in crate::cli) fn warn_undecided(filter: Option<&Filter>, output: &mut Output) {
    warn_skipped(filter.map_or_default(Filter::undecided), "exchange", output);
}

/// Warns about the exchanges or records that a filter could not decide, if any.
pub(in crate::cli) fn warn_skipped(counts: UndecidedCounts, noun: &str, output: &mut Output) {
    counts.notes(noun).for_each(|note| output.note(&format!("--filter: {note}")));
    if let n @ 1.. = counts.n_undecoded() {
        output.left_out.record(&format!("the filter could not decode {}", counted(n, noun)));
    }
}

/// Warns that a filter on `topics` cannot match some exchanges by name.
pub(in crate::cli) fn warn_unresolved(
    filter: Option<&Filter>,
    session: &Session,
    output: &mut Output,
) {
    let index = session.index();
    if !filter.is_some_and(Filter::uses_topics)
        || session.was_abandoned()
        || index.unresolved_topic_ids().len() == index.n_inferred_names()
    {
        return;
    }
    let affected = index.exchanges().filter(|exchange| index.has_unresolved_topic(exchange));
    output.note(&format!(
        "--filter: a topic name does not match the unresolved ids in {} of {} exchanges; filter by \
         the id or pass --topic-ids",
        affected.count(),
        index.len()
    ));
}

/// Parses `--filter`, `--sort` and `--limit`.
pub(in crate::cli) fn selection(
    filter: &FilterArg,
    rows: &RowArgs,
    output: &mut Output,
) -> anyhow::Result<Selection> {
    let sort = rows.sort.as_deref().map(Sort::parse).transpose();
    Ok(Selection {
        filter: parse_filter(filter, output)?,
        sort: sort.context("--sort")?,
        limit: rows.limit,
    })
}
