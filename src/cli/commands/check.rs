//! `check`: reports problems in a capture, log segment or index file.

use std::{collections::HashMap, fmt::Write};

use crate::analysis::check::{
    ClusterSummary, Coverage, Entry, Evidence, Extent, Finding, Options, Places, Root, Severity,
    check_beside, check_index_file, check_logs,
};
use crate::analysis::history::endings::Endings;
use crate::analysis::history::offsets::ClientKey;
use crate::analysis::query::{Filter, Matches};
use crate::analysis::stats::clients::Clients;
use crate::cli::{
    Outcome,
    args::CheckArgs,
    support::{
        capture_notes,
        filter::{note_no_match, parse_filter, resolve_names, warn_undecided, warn_unresolved},
        input_kind::Input,
        live_input::{self, LiveInput},
        output::Output,
        screen,
    },
};
use crate::output::render::{
    RowLimit,
    clients::{Length, clients_text},
    cluster_lines, cluster_text, coverage_json, coverage_lines, entries_summary, entries_text,
    entry_json, fitted_width, reflowed, selection_summary,
};
use crate::protocol::event::counted;
use crate::source::log_segment::Logs;
use crate::source::session::{Exchange, Index};

/// Maximum number of exchanges listed per finding, without `--all`.
const MAX_LISTED_EXCHANGES: usize = 5;

/// How many clients the report ends with.
const LISTED_CLIENTS: RowLimit = RowLimit::Top(10);

pub(super) fn run(args: &CheckArgs, output: &mut Output) -> anyhow::Result<Outcome> {
    let options = &args.exchange_options;
    match Input::resolve(&args.inputs, &args.input, options, &[], output)? {
        Input::Index(_, file) => {
            let findings = check_index_file(&file, extent(args));
            let entries = counted(file.n_entries(), "entry");
            print_file_findings(args, findings, None, &entries, output)
        }
        Input::Logs(logs) => run_on_logs(args, &logs, output),
        Input::Traffic => live_input::scope(&args.live, output, |input, output| {
            run_on_capture(args, input, output)
        }),
    }
}

fn run_on_capture(
    args: &CheckArgs,
    input: &mut LiveInput<'_>,
    output: &mut Output,
) -> anyhow::Result<Outcome> {
    let mut filter = parse_filter(&args.filter, output)?;
    let session = input.index(&args.inputs, &args.input, output)?;
    resolve_names(&args.filter, &session, &mut filter)?;
    capture_notes::print_skipped(&session, output);
    if filter.as_ref().is_some_and(Filter::uses_topics) {
        capture_notes::print_unresolved(&session.index(), output);
        warn_unresolved(filter.as_ref(), &session, output);
    }
    let index = session.index();
    let extent = extent(args);
    let options =
        Options { extent, slow: args.slow.map(|ms| (ms * 1e6).min(i64::MAX as f64) as i64) };
    let matches = Matches::new(filter.as_ref(), &session, &index);
    warn_undecided(filter.as_ref(), output);
    let keep = |exchange: &Exchange| matches.contains(exchange);
    let endings = Endings::of(&session, &index);
    let selects_nothing = !index.is_empty() && !index.exchanges().any(|exchange| keep(&exchange));
    if selects_nothing {
        note_no_match(filter.as_ref(), &index, output);
    }
    let focus = filter.as_ref().map_or_default(|filter| filter.focus(&session, &index));
    let mut clients = None;
    let (entries, history) =
        check_beside(&session, &index, &endings, &keep, &focus, options, |history| {
            clients = (!args.json).then(|| Clients::of(history, &keep));
        });
    let places = Places::in_capture(&session, &index, &printed_evidence(args, &entries));
    let cluster = ClusterSummary::of(&history, &keep, &focus);
    if !args.json {
        let (palette, width) = (output.palette(), fitted_width(screen::truncation(args.wide)));
        output.stream(|out| cluster_text(out, &cluster_lines(&cluster, extent), palette, width))?;
    }
    print_entries(args, &entries, &places, output)?;
    let has_facts = |clients: &Clients<'_>| {
        let has_attempts = clients.accounts.iter().any(|it| it.activity.has_failed_attempts());
        !entries.is_empty() || !index.is_empty() || has_attempts
    };
    if let Some(mut clients) = clients.filter(has_facts) {
        link_findings(&mut clients, &cluster, &entries, &index);
        let connections = index.connections();
        let n_silent = connections.iter().filter(|connection| connection.n_exchanges == 0).count();
        let others = match n_silent {
            0 => String::new(),
            n => format!("; {} without exchanges", counted(n, "connection")),
        };
        let total = format!(
            "{} in {} on {}{others}",
            selection_summary(&entries, selects_nothing),
            counted(index.len(), "exchange"),
            counted(connections.len() - n_silent, "connection")
        );
        let cut = screen::truncation(args.wide);
        let coverage = coverage_lines(&Coverage::of(&history)).join("\n");
        output.stream(|out| reflowed(out, cut, |out| writeln!(out, "{total}\n{coverage}")))?;
        let palette = output.palette();
        output.stream(|out| {
            clients_text(out, &clients, Length::Brief, palette, LISTED_CLIENTS, cut)
        })?;
    }
    if args.coverage {
        output.json(&coverage_json(&Coverage::of(&history)))?;
    }
    if index.is_empty() {
        if !entries.iter().any(Entry::is_no_progress) {
            output.note(&session.explain_no_exchanges());
        }
        return Ok(Outcome::Failure);
    }
    // An incident may consist of connections that failed.
    let has_incident = entries.iter().any(|entry| matches!(entry.root, Root::Incident(_)));
    if selects_nothing && !has_incident && !focus.has_traffic(&index) {
        output.note("nothing was checked, because the period or topic has no traffic");
        return Ok(Outcome::Failure);
    }
    let worst = entries.iter().map(Entry::severity).max();
    Ok(args.fail_on.outcome(worst))
}

/// Ranks first the clients that did not recover, then those that a `who:` line names, and then
/// those that a warning or error affects.
fn link_findings(
    clients: &mut Clients<'_>,
    cluster: &ClusterSummary<'_>,
    entries: &[Entry],
    index: &Index,
) {
    let mut ranks: HashMap<ClientKey<'_>, usize> = HashMap::new();
    let named = entries.iter().filter(|entry| entry.is_among_hosts);
    let failures = entries.iter().filter(|entry| entry.severity() > Severity::Note);
    let unrecovered = cluster.failed.iter().chain(&cluster.dropped).copied();
    let named =
        unrecovered.chain(named.flat_map(|entry| entry.who().clients())).map(|client| vec![client]);
    for (rank, involved) in named.chain(failures.map(|it| affected(it, index))).enumerate() {
        for client in involved {
            ranks.entry(client).or_insert(rank);
        }
    }
    for account in &mut clients.accounts {
        account.finding = ranks.get(&account.client).copied();
    }
}

/// The clients that a finding affects. The evidence of an incident may be another client's.
fn affected<'e>(entry: &'e Entry, index: &'e Index) -> Vec<ClientKey<'e>> {
    let mut clients = match &entry.root {
        Root::Incident(incident) => {
            let clients = incident.scope.clients.iter();
            Vec::from_iter(clients.map(|(id, address)| ClientKey { id, address: *address }))
        }
        Root::Finding(finding) => {
            let cited = finding.evidence.iter().filter_map(|it| index.exchange(it.n? as usize));
            cited.map(|exchange| ClientKey::of(index, &exchange)).collect()
        }
    };
    clients.retain(|client| !client.id.is_empty());
    let cited = entry.evidence().iter().filter_map(|it| it.connection);
    let unused = cited.filter(|&n| index.connection(n).is_some_and(|it| it.n_exchanges == 0));
    clients.extend(unused.map(|n| ClientKey { id: "", address: index.client_address(n) }));
    clients
}

fn run_on_logs(args: &CheckArgs, logs: &Logs, output: &mut Output) -> anyhow::Result<Outcome> {
    let (findings, n_batches) = check_logs(logs, extent(args), &mut |_| true);
    let mut batches = counted(n_batches, "batch");
    if logs.has_several_files() {
        batches += &format!(" of {} files", logs.files().count());
    }
    print_file_findings(args, findings, Some(logs), &batches, output)
}

/// Prints the findings about a broker's file. `checked` counts its batches or entries.
fn print_file_findings(
    args: &CheckArgs,
    findings: Vec<Finding>,
    logs: Option<&Logs>,
    checked: &str,
    output: &mut Output,
) -> anyhow::Result<Outcome> {
    let entries: Vec<Entry> = findings.into_iter().map(Entry::from).collect();
    let places = logs.map(|logs| Places::in_logs(logs, &printed_evidence(args, &entries)));
    print_entries(args, &entries, &places.unwrap_or_default(), output)?;
    if !args.json {
        output.line(format_args!("{} in {checked}", entries_summary(&entries)))?;
    }
    let worst = entries.iter().map(Entry::severity).max();
    Ok(args.fail_on.outcome(worst))
}

fn extent(args: &CheckArgs) -> Extent {
    if args.all { Extent::All } else { Extent::First(MAX_LISTED_EXCHANGES) }
}

/// The evidence whose place is printed. Text gives only the primary piece of an incident.
fn printed_evidence<'e>(args: &CheckArgs, entries: &'e [Entry]) -> Vec<&'e Evidence> {
    let of_entry = |entry: &'e Entry| match entry.root {
        _ if args.json => entry.listed_evidence(extent(args)),
        Root::Incident(_) => Vec::from_iter(entry.primary_evidence()),
        Root::Finding(_) => Vec::new(),
    };
    entries.iter().flat_map(of_entry).collect()
}

fn print_entries<'e>(
    args: &CheckArgs,
    entries: &'e [Entry],
    places: &Places<'e>,
    output: &mut Output,
) -> anyhow::Result<()> {
    let extent = extent(args);
    if args.json {
        for line in entries.iter().flat_map(|entry| entry_json(entry, places, extent)) {
            output.json(&line)?;
        }
        return Ok(());
    }
    let palette = output.palette();
    let cut = screen::truncation(args.wide);
    let width = fitted_width(cut);
    output.stream(|out| {
        reflowed(out, cut, |out| entries_text(out, entries, places, palette, extent, width))
    })
}
