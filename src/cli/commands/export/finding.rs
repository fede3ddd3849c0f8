//! `export --finding`: selects a finding of `check`, and writes it as a capture.

use anyhow::anyhow;

use super::pcap;
use crate::analysis::check::{
    Differences, Entry, Place,
    excerpt::{Packets, Payloads, cited_exchanges, excerpt_of, findings},
    places, redact_text,
    redacted::Headline,
};
use crate::analysis::model::escape_unquoted;
use crate::cli::{
    args::{ExportArgs, ExportFormat},
    support::output::Output,
};
use crate::output::render::Fact;
use crate::protocol::event::counted;
use crate::source::session::{Index, Session};

/// A finding, and the others of its capture.
pub(super) struct SelectedFinding {
    pub(super) entry: Entry,
    /// The place of its primary evidence in the original messages.
    pub(super) place: Option<Place>,
    all: Vec<Entry>,
}

impl SelectedFinding {
    /// Selects finding `n`, from 1.
    pub(super) fn new(session: &Session, n: usize) -> anyhow::Result<SelectedFinding> {
        let all = findings(session);
        let entry = n.checked_sub(1).and_then(|idx| all.get(idx)).cloned();
        let entry = entry.ok_or_else(|| match all.len() {
            0 => anyhow!("there is no finding {n}; check reports none for this capture"),
            len => anyhow!(
                "there is no finding {n}; check reports {} for this capture",
                counted(len, "finding")
            ),
        })?;
        let primary = entry.primary_evidence();
        let place = places(session, &session.index(), primary.as_slice()).pop().flatten();
        Ok(SelectedFinding { entry, place, all })
    }

    /// Removes from the finding's text what redaction removes from the capture.
    pub(super) fn redact(&mut self, session: &Session) -> anyhow::Result<()> {
        self.entry = redact_text(session, &self.all, &self.entry)?;
        Ok(())
    }

    /// The exchanges for a document or a table. Only Markdown can do without any.
    pub(super) fn numbers(
        &self,
        index: &Index,
        format: ExportFormat,
    ) -> anyhow::Result<Vec<usize>> {
        let numbers = cited_exchanges(index, &self.entry);
        if numbers.is_empty() && format != ExportFormat::Markdown {
            return Err(anyhow!(
                "{} cites no exchanges; export it as pcap or Markdown",
                self.headline()
            ));
        }
        Ok(numbers)
    }

    /// Describes the finding at the top of a document. Its text may quote what redaction removes.
    pub(super) fn fact(&self, args: &ExportArgs) -> Fact {
        let headline = Headline::of(&self.entry);
        if args.redact {
            Fact::new("Finding", headline.kind)
        } else {
            Fact::new("Finding", format!("{headline}: {}", self.entry.message()))
        }
    }

    /// Writes as much traffic as the finding needs.
    pub(super) fn write_capture(
        &self,
        args: &ExportArgs,
        session: &Session,
        output: &mut Output,
    ) -> anyhow::Result<()> {
        let payloads =
            if args.redact { Payloads::Redacted } else { Payloads::Original(args.secrecy()) };
        let options = pcap::write_options(args);
        let excerpt = excerpt_of(session, &self.all, &self.entry, payloads, options)?;
        let headline = self.headline();
        output.report(&match excerpt.loss {
            Some(loss) => format!(
                "warning: the export does not show this finding: {headline}; {loss}, so only its \
                 evidence is written"
            ),
            None if excerpt.is_demoted() => {
                format!("warning: the export shows this finding only as a note: {headline}")
            }
            None if excerpt.changes_conclusion() => {
                format!("warning: the export shows {headline}, but check explains it differently")
            }
            None => format!(
                "the export shows {headline}; it has {} of {}",
                excerpt.exchanges.len(),
                counted(session.index().len(), "exchange")
            ),
        });
        match &excerpt.packets {
            Packets::Redacted(copy) => pcap::write_copy(args, session, copy, output)?,
            Packets::Original(packets) => {
                let mut target = args.target(output)?;
                let changes = packets.write(&mut target, args.secrecy(), options.stop)?;
                target.finish()?;
                pcap::report_changes(args, session, packets, &excerpt.exchanges, changes, output);
            }
        }
        let differences = Differences { added: excerpt.added, ..Differences::default() };
        pcap::report_differences(&differences, output);
        Ok(())
    }

    fn headline(&self) -> String {
        escape_unquoted(&Headline::of(&self.entry).to_string())
    }
}
