//! Exports exchanges as a capture: their original packets, or redacted ones.

use super::print_redaction;
use crate::{
    cli::{args::ExportArgs, support::output::Output},
    schema::{ApiKey, Catalogue, Direction, secrets::carries_secrets},
    session::{
        CarriedSecrets, Excerpt, Exchange, Index, Kind, Session, WriteOptions,
        write_redacted_capture,
    },
};

/// Writes the packets of the exchanges with these numbers.
pub(super) fn write(
    args: &ExportArgs,
    session: &Session,
    numbers: &[usize],
    output: &mut Output,
) -> anyhow::Result<()> {
    let flags = [
        ("--messages", args.messages.is_some()),
        ("--request", args.request),
        ("--response", args.response),
    ];
    for (flag, _) in flags.iter().filter(|(_, is_given)| *is_given) {
        output.report(&format!(
            "warning: {flag} has no effect on pcap output; only --redact removes payloads"
        ));
    }
    match args.redact {
        true => write_redacted(args, session, numbers, output),
        false => write_original(args, session, numbers, output),
    }
}

fn write_redacted(
    args: &ExportArgs,
    session: &Session,
    numbers: &[usize],
    output: &mut Output,
) -> anyhow::Result<()> {
    let mut target = args.target(output)?;
    let written = write_redacted_capture(session, numbers, &mut target, WriteOptions::default())?;
    target.finish()?;
    if written.omitted_packets > 0 {
        output.report(&format!(
            "omitted {} of {} packets (unselected, not Kafka, or not decoded)",
            written.omitted_packets,
            session.index().n_packets()
        ));
    }
    if written.decrypted_connections > 0 {
        output.report("decrypted TLS traffic was written as redacted plaintext, without TLS keys");
    }
    print_redaction(&written.report, output);
    Ok(())
}

fn write_original(
    args: &ExportArgs,
    session: &Session,
    numbers: &[usize],
    output: &mut Output,
) -> anyhow::Result<()> {
    let index = session.index();
    let selected: Vec<_> = numbers.iter().filter_map(|&n| index.exchange(n)).collect();
    drop(index);
    let excerpt = Excerpt::new(session, selected.iter().copied());
    let secrets = match args.show_secrets {
        true => CarriedSecrets::Keep,
        false => CarriedSecrets::LeaveOut,
    };
    let mut target = args.target(output)?;
    excerpt.write(&mut target, secrets)?;
    target.finish()?;

    let index = session.index();
    let unselected = excerpt.unselected(&index, &selected);
    if !unselected.is_empty() {
        output.report(&format!(
            "warning: the capture also contains data of {} unselected {} ({} with records), \
             because packets are copied in full; --redact writes only the selected ones",
            unselected.len(),
            exchanges(unselected.len()),
            unselected
                .iter()
                .filter(|exchange| exchange.records > 0)
                .count(),
        ));
    }
    if args.show_secrets {
        return Ok(());
    }
    let written = selected.iter().chain(&unselected);
    let exposed = written
        .filter(|exchange| exposes_secrets(session, &index, exchange))
        .count();
    if exposed > 0 {
        output.report(&format!(
            "warning: the capture contains credentials in {exposed} {}; --redact removes them",
            exchanges(exposed)
        ));
    }
    if excerpt.needs_secrets() {
        output.note("TLS secrets were omitted; use --show-secrets to embed them in the capture");
    }
    Ok(())
}

fn exchanges(count: usize) -> &'static str {
    if count == 1 { "exchange" } else { "exchanges" }
}

/// Whether the packets of an exchange contain an unencrypted secret.
fn exposes_secrets(session: &Session, index: &Index, exchange: &Exchange) -> bool {
    if index
        .connection(exchange.connection)
        .is_some_and(|connection| connection.tls.is_some())
    {
        return false;
    }
    [Direction::Request, Direction::Response]
        .into_iter()
        .any(|direction| {
            let is_candidate = exchange.kind == Kind::SaslToken
                || exchange
                    .api
                    .is_some_and(|(key, _)| carries_secrets(ApiKey(key), direction))
                || index
                    .topics(exchange)
                    .any(|topic| topic == "__cluster_metadata");
            is_candidate
                && session
                    .decode_message(Catalogue::current(), exchange, direction)
                    .is_some_and(|message| !message.tree.hidden().is_empty())
        })
}
