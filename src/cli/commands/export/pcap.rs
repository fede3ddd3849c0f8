//! Exports exchanges as a capture: their original packets, or redacted ones.

use super::print_redaction;
use crate::analysis::check::{Differences, kinds, redact_capture};
use crate::analysis::model::escape_unquoted;
use crate::cli::{args::ExportArgs, support::output::Output};
use crate::protocol::event::counted;
use crate::protocol::schema::{
    ApiKey, Direction, connect_secrets::may_contain_secrets, secrets::carries_secrets,
    token_secrets::has_secret,
};
use crate::source::session::{
    CarriedSecrets, Excerpt, Exchange, Index, Kind, RedactedCopy, Session, WriteOptions,
};

/// Findings beyond this number are only counted.
const MAX_NAMED_FINDINGS: usize = 10;

/// Writes the packets of the exchanges with these numbers. Returns false, and writes nothing, if
/// there are neither exchanges nor failed connections.
pub(super) fn write(
    args: &ExportArgs,
    session: &Session,
    numbers: &[usize],
    output: &mut Output,
) -> anyhow::Result<bool> {
    warn_of_unused_flags(args, output);
    if args.redact {
        return write_redacted(args, session, numbers, output);
    }
    let excerpt = Excerpt::new(session, exchanges(session, numbers).into_iter());
    if excerpt.is_empty() && numbers.is_empty() {
        return Ok(false);
    }
    write_excerpt(args, session, &excerpt, numbers, output).map(|()| true)
}

pub(super) fn warn_of_unused_flags(args: &ExportArgs, output: &mut Output) {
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
}

/// Writes the exchanges with these numbers, redacted. Returns false, and writes nothing, if no
/// packet would remain.
fn write_redacted(
    args: &ExportArgs,
    session: &Session,
    numbers: &[usize],
    output: &mut Output,
) -> anyhow::Result<bool> {
    let (copy, differences) = redact_capture(session, Some(numbers), WriteOptions::default())?;
    if copy.written.n_packets == 0 && numbers.is_empty() {
        return Ok(false);
    }
    write_copy(args, session, &copy, output)?;
    report_differences(&differences, output);
    Ok(true)
}

/// Writes a redacted capture, and reports what it lacks.
pub(super) fn write_copy(
    args: &ExportArgs,
    session: &Session,
    copy: &RedactedCopy,
    output: &mut Output,
) -> anyhow::Result<()> {
    let written = &copy.written;
    let mut target = args.target(output)?;
    copy.write_to(&mut target)?;
    target.finish()?;
    let n_packets = session.index().n_packets();
    if written.n_packets < n_packets {
        output.report(&format!(
            "omitted {} of {n_packets} packets (unselected, not Kafka, or not decoded)",
            n_packets - written.n_packets
        ));
    }
    report_unconfirmed(written.n_unconfirmed, output);
    if let n @ 1.. = written.n_naming {
        let exchanges = counted(n, "unselected exchange");
        output.report(&format!("added {exchanges} to name the topics"));
    }
    if written.n_decrypted_connections > 0 {
        output.report("decrypted TLS traffic was written as redacted plaintext, without TLS keys");
    }
    print_redaction(&written.report, output);
    Ok(())
}

/// Reports the exchanges that redaction omits because they may be record data.
pub(super) fn report_unconfirmed(n: usize, output: &mut Output) {
    if n > 0 {
        output.report(&format!(
            "omitted {} that may lie inside a record, after uncaptured or malformed data",
            counted(n, "exchange")
        ));
    }
}

/// Warns about each finding that the export has lost or gained.
pub(super) fn report_differences(differences: &Differences, output: &mut Output) {
    for (headlines, what) in [
        (&differences.lost, "does not show this finding"),
        (&differences.demoted, "shows this finding only as a note"),
        (&differences.added, "has a finding that the original lacks"),
    ] {
        for headline in headlines.iter().take(MAX_NAMED_FINDINGS) {
            let headline = escape_unquoted(&headline.to_string());
            output.report(&format!("warning: the export {what}: {headline}"));
        }
        if let Some(others @ [_, ..]) = headlines.get(MAX_NAMED_FINDINGS..) {
            let (n, kinds) = (others.len(), kinds(others));
            output.report(&format!("warning: likewise {n} more ({kinds})"));
        }
    }
}

/// Writes the original packets of the exchanges with these numbers, and warns of what they expose.
pub(super) fn write_excerpt(
    args: &ExportArgs,
    session: &Session,
    excerpt: &Excerpt<'_>,
    numbers: &[usize],
    output: &mut Output,
) -> anyhow::Result<()> {
    let selected = exchanges(session, numbers);
    let secrets = if args.show_secrets { CarriedSecrets::Keep } else { CarriedSecrets::LeaveOut };
    let mut target = args.target(output)?;
    excerpt.write(&mut target, secrets)?;
    target.finish()?;

    let index = session.index();
    let unselected = excerpt.unselected(&index, &selected);
    if !unselected.is_empty() {
        output.report(&format!(
            "warning: the capture also contains data of {} ({} with records), \
             because packets are copied in full; --redact writes only the selected ones",
            counted(unselected.len(), "unselected exchange"),
            unselected.iter().filter(|exchange| exchange.records > 0).count(),
        ));
    }
    if args.show_secrets {
        return Ok(());
    }
    let written = selected.iter().chain(&unselected);
    let exposed = written.filter(|exchange| exposes_secrets(session, &index, exchange)).count();
    if exposed > 0 {
        output.report(&format!(
            "warning: the capture contains credentials in {}; --redact removes them",
            counted(exposed, "exchange")
        ));
    }
    if excerpt.needs_secrets() {
        output.note("TLS secrets were omitted; use --show-secrets to embed them in the capture");
    }
    Ok(())
}

fn exchanges(session: &Session, numbers: &[usize]) -> Vec<Exchange> {
    let index = session.index();
    numbers.iter().filter_map(|&n| index.exchange(n)).collect()
}

/// Whether the packets of an exchange contain an unencrypted secret.
fn exposes_secrets(session: &Session, index: &Index, exchange: &Exchange) -> bool {
    if index.connection(exchange.connection).is_some_and(|connection| connection.tls.is_some()) {
        return false;
    }
    [Direction::Request, Direction::Response].into_iter().any(|direction| {
        let is_candidate = exchange.kind == Kind::SaslToken
            || exchange.api.is_some_and(|(key, _)| carries_secrets(ApiKey(key), direction))
            || index.topics(exchange).any(|topic| topic == "__cluster_metadata")
            || exchange.message(direction).is_some_and(|message| {
                let frame = session.frame(message).bytes;
                let is_doubtful = exchange.problems > 0 || exchange.api.is_none();
                message.may_be_secret
                    || may_contain_secrets(&frame)
                    || is_doubtful && has_secret(&frame)
            });
        is_candidate
            && session.outline(exchange, direction).is_some_and(|tree| !tree.hidden().is_empty())
    })
}
