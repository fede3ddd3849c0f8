//! The tables that `stats --by` selects.

use super::{Scope, extent};
use crate::analysis::history::{History, endings::Endings};
use crate::analysis::stats::{
    By, Encrypted, InferredTopics, Sort, Supplement, Table, clients::Clients, encrypted,
    entity_table, host_rows, report,
};
use crate::cli::{
    args::{StatsArgs, StatsBy, StatsSort},
    support::{output::Output, screen},
};
use crate::output::render::{
    AccountBuilder, Fit,
    clients::{Length, RowAccounts, clients_text},
    codecs_table, encrypted_json, encrypted_text, endings_table, entity_table_json,
    entity_table_text, host_json, host_table_text, marked_totals, offsets_table, table_json,
    table_text, topic_clients_table, total_json, total_text, waits_table,
};
use crate::source::session::Entity;

const DEFAULT_BUCKETS: usize = 20;

/// A table that `--by` selects.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Section {
    By(By),
    Entity(Entity),
    Hosts,
}

/// The requested tables and accounts in order, without duplicates.
pub(super) fn sections(tables: &[StatsBy]) -> (Vec<Section>, Vec<AccountBuilder>) {
    let (mut sections, mut accounts) = (Vec::new(), Vec::<AccountBuilder>::new());
    for (nth, by) in tables.iter().enumerate() {
        if tables.iter().take(nth).any(|earlier| earlier == by) {
            continue;
        }
        match by {
            StatsBy::Api => sections.push(Section::By(By::Api)),
            StatsBy::Client => sections.push(Section::By(By::Client)),
            StatsBy::Topic => sections.push(Section::By(By::Topic)),
            StatsBy::Partition => sections.push(Section::By(By::Partition)),
            StatsBy::Connection => sections.push(Section::By(By::Connection)),
            StatsBy::Server => sections.push(Section::By(By::Server)),
            StatsBy::Host => sections.push(Section::Hosts),
            StatsBy::Error => sections.push(Section::By(By::Error)),
            StatsBy::Time => sections.push(Section::By(By::Time)),
            StatsBy::Group => sections.push(Section::Entity(Entity::Group)),
            StatsBy::TransactionalId => sections.push(Section::Entity(Entity::TransactionalId)),
            StatsBy::Waits => accounts.push(waits_table),
            StatsBy::Offsets => accounts.push(offsets_table),
            StatsBy::TopicClients => accounts.push(topic_clients_table),
            StatsBy::Endings => accounts.push(endings_table),
            StatsBy::Codec => accounts.push(codecs_table),
        }
    }
    (sections, accounts)
}

pub(super) fn print_tables(
    args: &StatsArgs,
    sections: &[Section],
    scope: Scope<'_>,
    output: &mut Output,
) -> anyhow::Result<()> {
    let Scope { session, index, keep, fit, .. } = scope;
    let sort = sort(args.sort.unwrap_or(StatsSort::Exchanges));
    let buckets = args.buckets.unwrap_or(DEFAULT_BUCKETS);
    let by = sections.iter().filter_map(|section| match section {
        Section::By(by) => Some(*by),
        Section::Entity(_) | Section::Hosts => None,
    });
    let inferred = if args.json { InferredTopics::ById } else { InferredTopics::ByName };
    let mut report =
        report(session, index, keep, &by.collect::<Vec<By>>(), sort, buckets, inferred);
    for table in report.stats.tables.iter_mut().filter(|_| !args.json) {
        table.rows.retain(|row| row.key.topic().is_none_or(|topic| scope.shows(topic)));
        if let (None, Some(sort)) = (args.sort, table.by.default_text_sort()) {
            table.sort(sort);
        }
    }
    let (stats, supplement) = (&report.stats, &report.supplement);
    let (palette, marks, rows) = (output.palette(), screen::marks(), extent(args));
    if args.json {
        output.json(&marked_totals(total_json(stats), supplement.total))?;
    } else {
        output.stream(|out| total_text(out, stats, supplement.total, fit.width))?;
    }
    for &section in sections {
        match section {
            Section::By(by) => {
                let mut tables = stats.tables.iter();
                let Some(table) = tables.find(|table| table.by == by && !table.rows.is_empty())
                else {
                    continue;
                };
                if !args.json {
                    output.line("")?;
                    let fit = Fit { sort: fit.sort.or(by.default_text_sort()), ..fit };
                    output.stream(|out| {
                        table_text(out, table, supplement, palette, marks, rows, fit)
                    })?;
                }
                // The default tables need only the index, and stay fast without the history.
                if by == By::Client && args.by.is_some() {
                    print_clients(args, table, supplement, scope, output)?;
                } else if args.json {
                    table_json(table, supplement).try_for_each(|line| output.json(&line))?;
                }
            }
            Section::Hosts => {
                let hosts = host_rows(session, index, keep, sort);
                if args.json {
                    hosts.iter().try_for_each(|row| output.json(&host_json(row)))?;
                } else {
                    output.line("")?;
                    output.stream(|out| host_table_text(out, &hosts, palette, marks, rows, fit))?;
                }
            }
            Section::Entity(entity) => {
                let selected = scope.selected(entity);
                let mut table = entity_table(session, index, keep, entity, sort);
                table.rows.retain(|row| selected.contains(&row.id));
                if table.rows.is_empty() {
                    output.note(&format!("no exchanges have a {}", entity.name()));
                } else if args.json {
                    entity_table_json(&table).try_for_each(|line| output.json(&line))?;
                } else {
                    output.line("")?;
                    output
                        .stream(|out| entity_table_text(out, &table, palette, marks, rows, fit))?;
                }
            }
        }
    }
    let encrypted = encrypted(index);
    if !args.json && !encrypted.is_empty() {
        output.line("")?;
    }
    print_encrypted(args, &encrypted, output)
}

/// Prints what each client did. In JSON, that is a member of each row of `table`.
fn print_clients(
    args: &StatsArgs,
    table: &Table,
    supplement: &Supplement,
    scope: Scope<'_>,
    output: &mut Output,
) -> anyhow::Result<()> {
    let endings = Endings::of(scope.session, scope.index);
    let clients = Clients::of(&History::new(scope.session, scope.index, &endings), scope.keep);
    if args.json {
        let mut accounts = RowAccounts::new(&clients);
        for row in &table.rows {
            output
                .json(&marked_totals(accounts.row_json(table, row), supplement.precisions(row)))?;
        }
        return Ok(());
    }
    let palette = output.palette();
    let cut = screen::truncation(args.wide);
    output.line("")?;
    output.stream(|out| clients_text(out, &clients, Length::Full, palette, extent(args), cut))
}

/// Prints the connections that could not be decrypted.
pub(super) fn print_encrypted(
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

pub(super) fn sort(sort: StatsSort) -> Sort {
    match sort {
        StatsSort::Exchanges => Sort::Exchanges,
        StatsSort::Bytes => Sort::Bytes,
        StatsSort::Latency => Sort::Latency,
        StatsSort::Errors => Sort::Errors,
    }
}
