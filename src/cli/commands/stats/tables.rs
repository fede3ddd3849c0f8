//! The tables that `stats --by` selects.

use std::cmp::Reverse;

use super::{Scope, extent};
use crate::analysis::history::{History, endings::Endings};
use crate::analysis::stats::{
    By, Encrypted, InferredTopics, Key, Sort, Table, clients::Clients, encrypted, stats,
};
use crate::cli::{
    args::{StatsArgs, StatsBy, StatsSort},
    support::{output::Output, screen},
};
use crate::output::render::{
    AccountBuilder, Fit, account_text,
    clients::{Length, RowAccounts, clients_text},
    codecs_table, encrypted_json, encrypted_text, endings_table, offsets_table, own_settings_table,
    row_json, settings_table, table_text, topic_clients_table, total_json, total_text,
    versions_table, waits_table,
};
use crate::source::session::Entity;

const DEFAULT_BUCKETS: usize = 20;

/// The requested tables and accounts in order, without duplicates.
pub(super) fn sections(tables: &[StatsBy]) -> (Vec<By>, Vec<AccountBuilder>) {
    let (mut sections, mut accounts) = (Vec::new(), Vec::<AccountBuilder>::new());
    for (nth, by) in tables.iter().enumerate() {
        if tables.iter().take(nth).any(|earlier| earlier == by) {
            continue;
        }
        match by {
            StatsBy::Api => sections.push(By::Api),
            StatsBy::Client => sections.push(By::Client),
            StatsBy::Topic => sections.push(By::Topic),
            StatsBy::Partition => sections.push(By::Partition),
            StatsBy::Connection => sections.push(By::Connection),
            StatsBy::Server => sections.push(By::Server),
            StatsBy::Host => sections.push(By::Host),
            StatsBy::Error => sections.push(By::Error),
            StatsBy::Time => sections.push(By::Time),
            StatsBy::Group => sections.push(By::Entity(Entity::Group)),
            StatsBy::TransactionalId => sections.push(By::Entity(Entity::TransactionalId)),
            StatsBy::Waits => accounts.push(waits_table),
            StatsBy::Offsets => accounts.push(offsets_table),
            StatsBy::TopicClients => accounts.push(topic_clients_table),
            StatsBy::Version => accounts.push(versions_table),
            StatsBy::Settings => accounts.push(settings_table),
            StatsBy::Endings => accounts.push(endings_table),
            StatsBy::Codec => accounts.push(codecs_table),
        }
    }
    (sections, accounts)
}

pub(super) fn print_tables(
    args: &StatsArgs,
    by: &[By],
    scope: Scope<'_>,
    output: &mut Output,
) -> anyhow::Result<()> {
    let Scope { session, index, keep, fit, .. } = scope;
    let sort = sort(args.sort.unwrap_or(StatsSort::Exchanges));
    let buckets = args.buckets.unwrap_or(DEFAULT_BUCKETS);
    let inferred = if args.json { InferredTopics::ById } else { InferredTopics::ByName };
    let mut stats = stats(session, index, keep, by, sort, buckets, inferred);
    let until = scope.filter.and_then(|filter| filter.until(session, index));
    stats.add_replication(session, index, keep, until, |topic| scope.shows(topic));
    let (palette, marks, rows) = (output.palette(), screen::marks(), extent(args));
    if args.json {
        output.json(&total_json(&stats))?;
    } else {
        output.stream(|out| total_text(out, &stats, fit.width))?;
    }
    for table in &mut stats.tables {
        if let By::Entity(entity) = table.by {
            let selected = scope.selected(entity);
            table.rows.retain(|row| matches!(&row.key, Key::Id(id) if selected.contains(id)));
            if table.rows.is_empty() {
                output.note(&format!("no exchanges have a {}", entity.name()));
            }
        }
        if !args.json {
            table.rows.retain(|row| row.key.topic().is_none_or(|topic| scope.shows(topic)));
        }
        if table.rows.is_empty() {
            continue;
        }
        if !args.json {
            if let (None, Some(sort)) = (args.sort, table.by.default_text_sort()) {
                table.sort(sort);
                table.rows.sort_by_key(|row| Reverse(row.partition_trouble()));
            }
            output.line("")?;
            let fit = Fit { sort: fit.sort.or(table.by.default_text_sort()), ..fit };
            let total = stats.total.precisions;
            output.stream(|out| table_text(out, table, total, palette, marks, rows, fit))?;
        }
        // The default tables need only the index, and stay fast without the history.
        if table.by == By::Client && args.by.is_some() {
            print_clients(args, table, scope, output)?;
        } else if args.json {
            table.rows.iter().try_for_each(|row| output.json(&row_json(table, row)))?;
        }
    }
    let encrypted = encrypted(index);
    if !args.json && !encrypted.is_empty() {
        output.line("")?;
    }
    print_encrypted(args, &encrypted, output)
}

/// Prints what each client did, and its settings. In JSON, the former is a member of each row of `table`.
fn print_clients(
    args: &StatsArgs,
    table: &Table,
    scope: Scope<'_>,
    output: &mut Output,
) -> anyhow::Result<()> {
    let endings = Endings::of(scope.session, scope.index);
    let clients = Clients::of(&History::new(scope.session, scope.index, &endings), scope.keep);
    if args.json {
        let mut accounts = RowAccounts::new(&clients);
        table.rows.iter().try_for_each(|row| output.json(&accounts.row_json(table, row)))?;
        return Ok(());
    }
    let palette = output.palette();
    let cut = screen::truncation(args.wide);
    output.line("")?;
    output.stream(|out| clients_text(out, &clients, Length::Full, palette, extent(args), cut))?;
    let settings = own_settings_table(scope.session, scope.index, scope.keep);
    if settings.rows.is_empty() {
        return Ok(());
    }
    let (title, marks) = (palette.title(), screen::marks());
    output.line(format_args!("\n{title}settings{title:#}"))?;
    output.stream(|out| account_text(out, &settings, palette, marks, extent(args), scope.fit))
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
