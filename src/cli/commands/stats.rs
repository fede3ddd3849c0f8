//! `stats`: prints tables and timelines that summarise a capture.

use anyhow::anyhow;
use clap::ValueEnum;

use super::segment;
use crate::{
    cli::{
        Outcome,
        args::{StatsArgs, StatsBy, StatsSort},
        support::{
            filter::{note_no_match, parse_filter, warn_unresolved},
            index_input, indexing,
            output::Output,
            screen, segment_input,
        },
    },
    query::Matches,
    render::{
        LineWidth, RowLimit, TimelineStyle, attributed_text, encrypted_json, encrypted_text,
        group_json, groups_text, report_json, transactions_json, transactions_text,
    },
    session::{Exchange, Index, Session},
    stats::{
        By, Encrypted, ExchangeFilter, Group, Sort, Transactions, encrypted, groups, report,
        timeline_caveat, transactions,
    },
};

/// Keeps the default tables within a screen or two.
const DEFAULT_ROWS: usize = 15;

const DEFAULT_TABLES: [StatsBy; 5] = [
    StatsBy::Api,
    StatsBy::Client,
    StatsBy::Topic,
    StatsBy::Error,
    StatsBy::Time,
];

const DEFAULT_BUCKETS: usize = 20;

pub(super) fn run(args: &StatsArgs, output: &mut Output) -> anyhow::Result<Outcome> {
    if let Some((path, file)) = index_input::detect(&args.inputs, &args.exchange_options)? {
        return Err(anyhow!(
            "{} is {}, which has no statistics; use list, show or check",
            path.display(),
            file.layout().description
        ));
    }
    let options = &args.exchange_options;
    if let Some(logs) = segment_input::detect(&args.inputs, &args.topic, options, &["by"], output)?
    {
        let mut by = args.by.iter().flatten();
        if by.any(|by| *by != StatsBy::Codec) {
            return Err(anyhow!(
                "{}: a log segment only supports --by codec",
                logs.name
            ));
        }
        return segment::stats(args, &logs, output);
    }
    let by = sections(args.by.as_deref().unwrap_or(&DEFAULT_TABLES))?;
    let filter = parse_filter(&args.filter, output)?;
    let session = indexing::index(&args.inputs, &args.port, &args.auxiliary, output)?;
    warn_unresolved(filter.as_ref(), &session, output);
    let index = session.index();
    if index.is_empty() {
        output.note(&session.explain_no_exchanges());
        if !args.groups && !args.transactions {
            print_encrypted(args, &encrypted(&index), output)?;
        }
        return Ok(Outcome::Failure);
    }
    let matches = Matches::new(filter.as_ref(), &session, &index);
    let keep = |exchange: &Exchange| matches.contains(exchange);
    if filter.is_some() && !index.exchanges().any(|exchange| keep(&exchange)) {
        note_no_match(index.len(), output);
        return Ok(Outcome::Failure);
    }
    if (args.groups || args.transactions)
        && let Some(caveat) = timeline_caveat(&index, &keep)
    {
        output.note(&caveat);
    }
    if args.groups {
        return print_groups(args, &groups(&session, &index, &keep), output);
    }
    if args.transactions {
        return print_transactions(args, &transactions(&session, &index, &keep), output);
    }
    print_tables(args, &by, &session, &index, &keep, output)?;
    Ok(Outcome::Success)
}

fn print_transactions(
    args: &StatsArgs,
    timelines: &Transactions,
    output: &mut Output,
) -> anyhow::Result<Outcome> {
    if timelines.ids.is_empty() && timelines.producers.is_empty() {
        output.note("the capture contains no transactions or idempotent producers");
        return Ok(Outcome::Failure);
    }
    if args.json {
        for line in transactions_json(timelines) {
            output.json(&line)?;
        }
        return Ok(Outcome::Success);
    }
    let (palette, marks) = (output.palette(), screen::marks());
    let extent = args.top.map_or(RowLimit::All, RowLimit::Top);
    output.stream(|out| transactions_text(out, timelines, palette, marks, extent))?;
    Ok(Outcome::Success)
}

fn print_groups(
    args: &StatsArgs,
    groups: &[Group],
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
    };
    output.stream(|out| groups_text(out, groups, style, screen::line_width()))?;
    Ok(Outcome::Success)
}

fn print_tables(
    args: &StatsArgs,
    by: &[By],
    session: &Session,
    index: &Index,
    keep: ExchangeFilter<'_>,
    output: &mut Output,
) -> anyhow::Result<()> {
    let sort = sort(args.sort.unwrap_or(StatsSort::Exchanges));
    let buckets = args.buckets.unwrap_or(DEFAULT_BUCKETS);
    let report = report(session, index, keep, by, sort, buckets);
    if args.json {
        for line in report_json(&report) {
            output.json(&line)?;
        }
        return print_encrypted(args, &encrypted(index), output);
    }
    let (palette, marks) = (output.palette(), screen::marks());
    let width = match (screen::line_width(), args.wide) {
        (LineWidth::Bound(columns), true) => LineWidth::Free(columns),
        (width, _) => width,
    };
    let (stats, attributions) = (&report.stats, &report.attributions);
    output.stream(|out| {
        attributed_text(
            out,
            stats,
            attributions,
            palette,
            marks,
            extent(args),
            width,
        )
    })?;
    let encrypted = encrypted(index);
    if !encrypted.is_empty() {
        output.line("")?;
    }
    print_encrypted(args, &encrypted, output)
}

/// Prints the connections that could not be decrypted.
fn print_encrypted(
    args: &StatsArgs,
    encrypted: &[Encrypted],
    output: &mut Output,
) -> anyhow::Result<()> {
    if args.json {
        for connection in encrypted {
            output.json(&encrypted_json(connection))?;
        }
        return Ok(());
    }
    let (palette, marks) = (output.palette(), screen::marks());
    output.stream(|out| encrypted_text(out, encrypted, palette, marks, extent(args)))
}

/// The number of rows to print per table.
fn extent(args: &StatsArgs) -> RowLimit {
    match args.all {
        true => RowLimit::All,
        false => RowLimit::Top(args.top.unwrap_or(DEFAULT_ROWS)),
    }
}

/// The requested tables in order, without duplicates.
///
/// # Errors
/// Fails on `codec`, which only log segments have.
fn sections(by: &[StatsBy]) -> anyhow::Result<Vec<By>> {
    let mut sections = Vec::new();
    for by in by {
        let by = match by {
            StatsBy::Api => By::Api,
            StatsBy::Client => By::Client,
            StatsBy::Topic => By::Topic,
            StatsBy::Partition => By::Partition,
            StatsBy::Connection => By::Connection,
            StatsBy::Server => By::Server,
            StatsBy::Error => By::Error,
            StatsBy::Time => By::Time,
            StatsBy::Codec => {
                let names = StatsBy::value_variants().iter();
                let names = names.filter(|by| **by != StatsBy::Codec);
                let names = names.filter_map(StatsBy::to_possible_value);
                let names: Vec<String> = names.map(|name| name.get_name().to_owned()).collect();
                return Err(anyhow!(
                    "--by codec requires a log segment; captures support {}",
                    names.join(", ")
                ));
            }
        };
        if !sections.contains(&by) {
            sections.push(by);
        }
    }
    Ok(sections)
}

fn sort(sort: StatsSort) -> Sort {
    match sort {
        StatsSort::Exchanges => Sort::Exchanges,
        StatsSort::Bytes => Sort::Bytes,
        StatsSort::Latency => Sort::Latency,
        StatsSort::Errors => Sort::Errors,
    }
}
