//! `stats`: prints tables and timelines that summarise a capture.

mod tables;

use anyhow::anyhow;
use serde_json::json;

use super::segment;
use crate::analysis::check::{Coverage, Extent, Options, check_with_history, timeline::spans};
use crate::analysis::history::{
    ExchangeFilter,
    endings::Endings,
    groups::{Group, groups},
    infer_topic_names,
    topology::Topology,
    transactions::{Transactions, transactions},
    usable::timeline_caveat,
};
use crate::analysis::model::escape_user_input;
use crate::analysis::query::{Filter, Matches};
use crate::analysis::stats::{
    encrypted,
    timeline::{LagScope, Timeline},
};
use crate::cli::{
    Outcome,
    args::{StatsArgs, StatsBy},
    support::{
        capture_notes,
        entity_selection::EntitySelection,
        filter::{note_no_match, parse_filter, resolve_names, warn_undecided, warn_unresolved},
        input_kind::Input,
        live_input::{self, LiveInput},
        output::Output,
        screen,
    },
};
use crate::output::render::{
    AccountTable, Fit, LineWidth, Names, RowLimit, TimelineStyle, account_text, changes_table,
    group_json, groups_text,
    timeline::{timeline_json, timeline_text},
    transactions_json, transactions_text,
    wording::Known,
};
use crate::protocol::schema::ApiKey;
use crate::source::session::{Entity, Exchange, Index, Session};
use tables::{print_encrypted, print_tables, sections, sort};

/// Keeps the default tables within a screen or two.
const DEFAULT_ROWS: usize = 15;

const DEFAULT_TABLES: [StatsBy; 5] =
    [StatsBy::Api, StatsBy::Client, StatsBy::Topic, StatsBy::Error, StatsBy::Time];

const DEFAULT_JSON_TIMELINE_BUCKETS: usize = 100;

/// The exchanges that the statistics cover.
#[derive(Clone, Copy)]
struct Scope<'a> {
    session: &'a Session,
    index: &'a Index,
    filter: Option<&'a Filter>,
    keep: ExchangeFilter<'a>,
    fit: Fit<'a>,
}

impl<'a> Scope<'a> {
    /// Whether a text table has the rows of `topic`.
    fn shows(self, topic: &str) -> bool {
        self.filter.is_none_or(|filter| filter.is_about_topic(topic, self.index))
    }

    fn selected(self, entity: Entity) -> EntitySelection<'a> {
        EntitySelection::new(self.session, self.index, self.filter, self.keep, entity)
    }
}

pub(super) fn run(args: &StatsArgs, output: &mut Output) -> anyhow::Result<Outcome> {
    let options = &args.exchange_options;
    match Input::resolve(&args.inputs, &args.input, options, &["by"], output)? {
        Input::Index(path, file) => Err(anyhow!(
            "{} is {}, which has no statistics; use list, show or check",
            path.display(),
            file.layout().description
        )),
        Input::Logs(logs) if args.by.iter().flatten().any(|by| *by != StatsBy::Codec) => {
            Err(anyhow!("{}: a log segment only supports --by codec", logs.name))
        }
        Input::Logs(logs) => segment::stats(args, &logs, output),
        Input::Traffic => live_input::scope(&args.live, output, |input, output| {
            run_on_capture(args, input, output)
        }),
    }
}

fn run_on_capture(
    args: &StatsArgs,
    input: &mut LiveInput<'_>,
    output: &mut Output,
) -> anyhow::Result<Outcome> {
    let tables = args.by.clone().unwrap_or(DEFAULT_TABLES.into());
    let (by, accounts) = sections(&tables);
    if by.is_empty() && (args.sort.is_some() || args.buckets.is_some()) {
        return Err(anyhow!(
            "--sort and --buckets do not apply to waits, offsets, topic-clients, version, settings, endings or codec"
        ));
    }
    let mut filter = parse_filter(&args.filter, output)?;
    let session = input.index(&args.inputs, &args.input, output)?;
    resolve_names(&args.filter, &session, &mut filter)?;
    let has_topics = tables.iter().any(|by| matches!(by, StatsBy::Topic | StatsBy::Partition));
    if !args.json && (has_topics || args.transactions) {
        infer_topic_names(&session);
    }
    capture_notes::print(&session, output);
    warn_unresolved(filter.as_ref(), &session, output);
    let index = session.index();
    print_losses(args, &session, &index, output)?;
    // Connections end, and fail, even if they have no exchanges.
    if index.is_empty() && !tables.contains(&StatsBy::Endings) && !args.timeline {
        output.note(&session.explain_no_exchanges());
        if !args.groups && !args.transactions {
            print_encrypted(args, &encrypted(&index), output)?;
        }
        return Ok(Outcome::Failure);
    }
    let matches = Matches::new(filter.as_ref(), &session, &index);
    warn_undecided(filter.as_ref(), output);
    let keep = |exchange: &Exchange| matches.contains(exchange);
    if filter.is_some() && !index.exchanges().any(|exchange| keep(&exchange)) {
        note_no_match(filter.as_ref(), &index, output);
        return Ok(Outcome::Failure);
    }
    capture_notes::print_relays(&session, &index, &keep, output);
    if (args.groups || args.transactions)
        && let Some(caveat) = timeline_caveat(&index, &keep)
    {
        output.note(&caveat);
    }
    let width = width(args);
    let names = match width {
        LineWidth::Bound(_) if !args.json => &Names::of_capture(&session, &index),
        _ => Names::NONE,
    };
    let fit = Fit { width, names, sort: args.sort.map(sort) };
    let scope =
        Scope { session: &session, index: &index, filter: filter.as_ref(), keep: &keep, fit };
    if args.timeline {
        return print_timeline(args, scope, output);
    }
    if args.groups {
        let selected = scope.selected(Entity::Group);
        let mut groups = groups(&session, &index, &keep);
        groups.retain(|group| selected.contains(&group.id));
        return print_groups(args, &groups, fit, output);
    }
    if args.transactions {
        return print_transactions(args, scope, output);
    }
    let mut has_output = !by.is_empty() && !index.is_empty();
    if has_output {
        print_tables(args, &by, scope, output)?;
    }
    for build in accounts {
        let mut table = build(&session, &index, &keep);
        if !args.json {
            table = table.for_text(|topic| scope.shows(topic));
        }
        has_output |= print_account(args, &table, fit, has_output, output)?;
    }
    Ok(outcome(has_output))
}

/// Says what the numbers that follow leave out.
fn print_losses(
    args: &StatsArgs,
    session: &Session,
    index: &Index,
    output: &mut Output,
) -> anyhow::Result<()> {
    for loss in Coverage::losses(session, index) {
        let (severity, message) = (loss.severity.name(), loss.text);
        if args.json {
            output.json(&json!({"type": "loss", "severity": severity, "message": message}))?;
        } else {
            output.line(format_args!("{severity}: {}", escape_user_input(&message)))?;
        }
    }
    Ok(())
}

fn outcome(has_output: bool) -> Outcome {
    if has_output { Outcome::Success } else { Outcome::Failure }
}

/// Prints the lanes, then the changes.
fn print_timeline(
    args: &StatsArgs,
    scope: Scope<'_>,
    output: &mut Output,
) -> anyhow::Result<Outcome> {
    let (session, index, keep) = (scope.session, scope.index, scope.keep);
    let options = Options { extent: Extent::All, slow: None };
    let endings = Endings::of(session, index);
    let focus = scope.filter.map_or_default(|filter| filter.focus(session, index));
    let (entries, history) = check_with_history(session, index, &endings, keep, &focus, options);
    let timeline = Timeline::of(&history, keep, spans(&entries), LagScope::Group);
    match &timeline {
        None if index.is_empty() => output.note(&session.explain_no_exchanges()),
        None => output.note("all exchanges have the same timestamp, so there are no lanes"),
        Some(timeline) if args.json => {
            let n_buckets = args.buckets.unwrap_or(DEFAULT_JSON_TIMELINE_BUCKETS);
            timeline_json(timeline, n_buckets).try_for_each(|line| output.json(&line))?;
        }
        Some(timeline) => {
            let palette = output.palette();
            let glyphs = screen::marks();
            output.stream(|out| {
                timeline_text(out, timeline, palette, glyphs, extent(args), scope.fit, args.buckets)
            })?;
        }
    }
    let has_lanes = timeline.is_some();
    let changes = changes_table(&history, keep, args.all || args.json);
    let has_changes = print_account(args, &changes, scope.fit, has_lanes, output)?;
    Ok(outcome(has_lanes || has_changes))
}

/// Returns whether the table has rows.
fn print_account(
    args: &StatsArgs,
    table: &AccountTable,
    fit: Fit<'_>,
    follows_output: bool,
    output: &mut Output,
) -> anyhow::Result<bool> {
    if table.rows.is_empty() {
        output.note(&format!("the capture shows no {}", table.noun));
        return Ok(false);
    }
    if args.json {
        table.rows.iter().try_for_each(|row| output.json(&row.json))?;
        return Ok(true);
    }
    if follows_output {
        output.line("")?;
    }
    let palette = output.palette();
    let rows = if args.timeline && args.top.is_none() { RowLimit::All } else { extent(args) };
    output.stream(|out| account_text(out, table, palette, screen::marks(), rows, fit))?;
    Ok(true)
}

/// The timelines of the transactional ids that the filter selects. Markers name only a producer id,
/// so a condition on the transactional id does not exclude the exchanges that carry them.
fn selected_transactions(scope: Scope<'_>) -> Transactions {
    let selected = scope.selected(Entity::TransactionalId);
    let may_have_markers = |exchange: &Exchange| match exchange.api.map(|(key, _)| ApiKey(key)) {
        Some(ApiKey::FETCH) => exchange.records > 0,
        api => api == Some(ApiKey::WRITE_TXN_MARKERS),
    };
    let keep = |exchange: &Exchange| {
        (scope.keep)(exchange) || may_have_markers(exchange) && selected.would_match(exchange)
    };
    let topology = Topology::of(scope.session, scope.index);
    let mut timelines = transactions(scope.session, scope.index, &topology, &keep);
    timelines.ids.retain(|entry| selected.contains(&entry.id));
    timelines.producers.retain(|producer| match &producer.transactional_id {
        Some(id) => selected.contains(id),
        // A producer without a client is known only from its markers.
        None => selected.is_all() || !producer.clients.is_empty(),
    });
    timelines
}

fn print_transactions(
    args: &StatsArgs,
    scope: Scope<'_>,
    output: &mut Output,
) -> anyhow::Result<Outcome> {
    let timelines = &selected_transactions(scope);
    if timelines.ids.is_empty() && timelines.producers.is_empty() {
        output.note("the capture contains no transactions or idempotent producers");
        return Ok(Outcome::Failure);
    }
    let known = Known::of(scope.index, scope.keep);
    if args.json {
        for line in transactions_json(timelines, known.written) {
            output.json(&line)?;
        }
        return Ok(Outcome::Success);
    }
    let (palette, marks) = (output.palette(), screen::marks());
    let extent = args.top.map_or(RowLimit::All, RowLimit::Top);
    output.stream(|out| transactions_text(out, timelines, known, palette, marks, extent))?;
    Ok(Outcome::Success)
}

fn print_groups(
    args: &StatsArgs,
    groups: &[Group],
    fit: Fit<'_>,
    output: &mut Output,
) -> anyhow::Result<Outcome> {
    if groups.is_empty() {
        output.note("the capture contains no decodable group requests");
        return Ok(Outcome::Failure);
    }
    if args.json {
        for line in groups.iter().flat_map(group_json) {
            output.json(&line)?;
        }
        return Ok(Outcome::Success);
    }
    let style = TimelineStyle {
        palette: output.palette(),
        glyphs: screen::marks(),
        row_limit: args.top.map_or(RowLimit::All, RowLimit::Top),
        truncation: screen::truncation(args.wide),
        folds_loops: !args.all,
        fit,
    };
    output.stream(|out| groups_text(out, groups, style))?;
    Ok(Outcome::Success)
}

fn width(args: &StatsArgs) -> LineWidth {
    match (screen::line_width(), args.wide) {
        (LineWidth::Bound(columns), true) => LineWidth::Free(columns),
        (width, _) => width,
    }
}

/// The number of rows to print per table.
fn extent(args: &StatsArgs) -> RowLimit {
    if args.all { RowLimit::All } else { RowLimit::Top(args.top.unwrap_or(DEFAULT_ROWS)) }
}
