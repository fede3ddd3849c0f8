//! Exports exchanges as a capture: their packets with secrets masked, or redacted ones.

use anyhow::anyhow;

use super::print_redaction;
use crate::analysis::check::{Differences, excerpt::ExchangePackets, kinds, redact_capture};
use crate::analysis::model::escape_unquoted;
use crate::cli::{args::ExportArgs, support::output::Output};
use crate::protocol::event::counted;
use crate::source::session::{Changes, Excerpt, RedactedCopy, Session, WriteOptions};
use crate::traffic::capture::Format;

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
    if args.redact {
        return write_redacted(args, session, numbers, output);
    }
    let packets = ExchangePackets::new(session, numbers, write_options(args));
    if packets.excerpt.is_empty() && numbers.is_empty() {
        return Ok(false);
    }
    let mut target = args.target(output)?;
    let (changes, differences) = packets.write(&mut target, args.secrecy(), &|| false)?;
    target.finish()?;
    report_changes(args, session, &packets.excerpt, numbers, changes, output);
    match differences {
        Ok(differences) => report_differences(&differences, output),
        Err(error) => output.report(&format!(
            "warning: the export is complete, but its findings were not compared with the capture's: {error}"
        )),
    }
    Ok(true)
}

/// Asks for pcapng if the output is named so.
pub(super) fn write_options(args: &ExportArgs) -> WriteOptions<'static> {
    let format = args.file().and_then(Format::of_name).unwrap_or(Format::Pcap);
    WriteOptions { format, ..WriteOptions::default() }
}

/// Rejects the flags that would leave out one direction, and warns of one that has no effect.
pub(super) fn check_flags(args: &ExportArgs, output: &mut Output) -> anyhow::Result<()> {
    if args.request || args.response {
        let flag = if args.request { "--request" } else { "--response" };
        return Err(anyhow!(
            "{flag} does not apply to pcap output, which has the packets of both directions"
        ));
    }
    if args.messages.is_some() {
        output.report(
            "warning: --messages has no effect on pcap output; only --redact removes payloads",
        );
    }
    Ok(())
}

/// Writes the exchanges with these numbers, redacted. Returns false, and writes nothing, if no
/// packet would remain.
fn write_redacted(
    args: &ExportArgs,
    session: &Session,
    numbers: &[usize],
    output: &mut Output,
) -> anyhow::Result<bool> {
    let (copy, differences) = redact_capture(session, Some(numbers), write_options(args))?;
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
    let n_omitted = session.index().n_packets().saturating_sub(written.n_packets);
    report_omitted(session, n_omitted, written.n_unstated_drops, output);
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

fn report_omitted(session: &Session, n_omitted: u64, n_unstated_drops: u64, output: &mut Output) {
    if n_omitted > 0 {
        output.report(&format!(
            "omitted {n_omitted} of {} packets (unselected, not Kafka, or not decoded)",
            session.index().n_packets()
        ));
    }
    if n_unstated_drops > 0 {
        output.report(&format!(
            "warning: pcap cannot state the packet loss of the capture ({} dropped); \
             name the output .pcapng to keep it",
            counted(n_unstated_drops, "packet")
        ));
    }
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

/// Reports what the written packets of the exchanges with these numbers have and lack.
pub(super) fn report_changes(
    args: &ExportArgs,
    session: &Session,
    excerpt: &Excerpt<'_>,
    numbers: &[usize],
    changes: Changes,
    output: &mut Output,
) {
    report_omitted(session, changes.n_omitted_packets, changes.n_unstated_drops, output);
    let unwanted = excerpt.unwanted(&session.index(), numbers, args.secrecy());
    if !unwanted.is_empty() {
        output.report(&format!(
            "warning: the capture also contains data of {} ({} with records), \
             because packets are copied in full; --redact writes only the selected ones",
            counted(unwanted.len(), "unselected exchange"),
            unwanted.iter().filter(|exchange| exchange.records > 0).count(),
        ));
    }
    if changes.n_masked_bytes > 0 {
        output.report(&format!(
            "masked {} (secrets, unselected or not decoded); --show-secrets keeps them",
            counted(changes.n_masked_bytes, "byte")
        ));
    }
    if let n @ 1.. = changes.n_unselected {
        let exchanges = counted(n, "unselected exchange");
        output.report(&format!("masked {exchanges} in the packets of selected ones"));
    }
    if let n @ 1.. = changes.n_compressed {
        let batches = counted(n, "compressed batch");
        output.report(&format!("warning: masked all records of {batches} with a secret"));
    }
    if let n @ 1.. = changes.n_malformed {
        let messages = counted(n, "malformed message");
        output.report(&format!("warning: masked {messages}, so the export may hide their faults"));
    }
    if excerpt.needs_secrets() && !args.show_secrets {
        output.note("TLS secrets were omitted; use --show-secrets to embed them in the capture");
    }
}
