//! Finds a small part of a capture that shows one finding.
//!
//! Each candidate excerpt is written and checked like any capture, so the search need not know what
//! a detector reads. The search starts with the evidence and adds connections until `check` reports
//! the same finding. It then shortens the period and drops clients while the finding is unchanged.

mod cut;
mod exchanges;
mod fidelity;

use std::{collections::BTreeSet, io};

use super::{
    Entry, Root,
    redacted::{Headline, absent_from, check_all, with_index},
};
use crate::message::tree::Secrecy;
use crate::source::session::{Excerpt, Index, RedactedCopy, Selection, Session, WriteOptions};
pub(crate) use cut::cited_exchanges;
use cut::{Cut, Cutter, Edge, MAX_CHEAP_BYTES};
pub(crate) use exchanges::ExchangePackets;
use fidelity::Fidelity;
pub(crate) use fidelity::Loss;

/// The seconds to keep before and after the evidence, in the order in which they are tried.
const MARGINS: [i64; 4] = [0, 2, 15, 120];

/// How many clients the search tries to drop from an excerpt. Each try reads the capture once.
const MAX_DROPPED_CLIENTS: usize = 6;

/// Whether an excerpt has the original packets, which may be masked, or redacted ones.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Payloads {
    Original(Secrecy),
    Redacted,
}

/// The part of a capture that shows a finding best.
pub(crate) struct FindingExcerpt<'s> {
    pub(crate) packets: Packets<'s>,
    /// The numbers that the excerpt's exchanges have in the original capture.
    pub(crate) exchanges: Vec<usize>,
    /// Why `check` does not report the finding in the excerpt; `None` if it does.
    pub(crate) loss: Option<Loss>,
    /// The findings that the excerpt has and the original capture lacks.
    pub(crate) added: Vec<Headline>,
    fidelity: Fidelity,
}

pub(crate) enum Packets<'s> {
    Original(Box<Excerpt<'s>>),
    Redacted(Box<RedactedCopy>),
}

/// All findings of a capture, in the order of `check`.
pub(crate) fn findings(session: &Session) -> Vec<Entry> {
    with_index(session, |index| check_all(session, index))
}

/// A key that identifies a finding, and stays the same while a live capture grows.
pub(crate) fn identity(entry: &Entry) -> String {
    match &entry.root {
        // The summary of an incident changes with its evidence.
        Root::Incident(_) => format!("{} {}", entry.kind(), entry.subject()),
        Root::Finding(finding) => {
            format!("{} {} {}", entry.kind(), finding.subject, finding.detail)
        }
    }
}

/// The excerpt for `wanted`, which is one of the capture's [`findings`].
pub(crate) fn excerpt_of<'s>(
    session: &'s Session,
    findings: &[Entry],
    wanted: &Entry,
    payloads: Payloads,
    options: WriteOptions<'_>,
) -> io::Result<FindingExcerpt<'s>> {
    with_index(session, |index| {
        let search = ExcerptSearch {
            session,
            index,
            findings,
            wanted,
            payloads,
            max_redacted_bytes: u64::MAX,
            options,
        };
        match payloads {
            Payloads::Original(Secrecy::Hide) => search.run_masked(),
            Payloads::Original(Secrecy::Show) => Ok(search.run()?.excerpt),
            Payloads::Redacted => search.run_redacted(),
        }
    })
}

impl FindingExcerpt<'_> {
    /// Whether a warning or error is reported only as a note.
    pub(crate) fn is_demoted(&self) -> bool {
        !self.fidelity.keeps_severity
    }

    /// Whether the finding is reported, but with another diagnosis or as a symptom.
    pub(crate) fn changes_conclusion(&self) -> bool {
        self.fidelity.is_reported && !self.fidelity.has_same_conclusion
    }
}

struct ExcerptSearch<'s, 'a> {
    session: &'s Session,
    index: &'a Index,
    findings: &'a [Entry],
    wanted: &'a Entry,
    payloads: Payloads,
    /// A larger candidate keeps its original packets, although `payloads` asks for redaction.
    max_redacted_bytes: u64,
    options: WriteOptions<'a>,
}

/// A selection of traffic, and the checked excerpt that was written from it.
struct Candidate<'s> {
    cut: Cut,
    excerpt: FindingExcerpt<'s>,
}

impl<'s> ExcerptSearch<'s, '_> {
    /// Masks only the result, since masking a candidate costs more than checking it.
    fn run_masked(&self) -> io::Result<FindingExcerpt<'s>> {
        let unmasked = ExcerptSearch { payloads: Payloads::Original(Secrecy::Show), ..*self };
        let best = unmasked.run()?;
        if best.excerpt.loss.is_some() {
            return Ok(best.excerpt);
        }
        let masked = self.attempt(best.cut)?.excerpt;
        if masked.loss.is_none() {
            return Ok(masked);
        }
        Ok(self.attempt(Cutter::new(self.index, self.wanted).evidence())?.excerpt)
    }

    /// Of the large candidates, redacts only the best. If that changes the finding, the search starts
    /// again and redacts each of them.
    fn run_redacted(&self) -> io::Result<FindingExcerpt<'s>> {
        let best = ExcerptSearch { max_redacted_bytes: MAX_CHEAP_BYTES, ..*self }.run()?;
        if matches!(best.excerpt.packets, Packets::Redacted(_)) {
            return Ok(best.excerpt);
        }
        let redacted = self.attempt(best.cut)?.excerpt;
        if redacted.loss.is_none() && redacted.fidelity >= best.excerpt.fidelity {
            return Ok(redacted);
        }
        Ok(self.run()?.excerpt)
    }

    fn run(&self) -> io::Result<Candidate<'s>> {
        let cutter = Cutter::new(self.index, self.wanted);
        let full = Fidelity::full(self.wanted);
        let is_ideal = |it: &Candidate<'_>| {
            it.excerpt.fidelity
                == if self.is_stand_in(&it.cut) { full.without_words() } else { full }
        };
        let mut best = self.attempt(cutter.evidence())?;
        if is_ideal(&best) {
            return Ok(best);
        }
        let mut is_widened = false;
        for cut in cutter.candidates() {
            let wider = self.attempt(cut)?;
            if wider.excerpt.loss.is_none() && wider.excerpt.fidelity > best.excerpt.fidelity {
                best = wider;
                is_widened = true;
            }
            if is_ideal(&best) {
                break;
            }
        }
        if is_widened {
            self.narrow(&cutter, &mut best)?;
        }
        Ok(best)
    }

    fn narrow(&self, cutter: &Cutter<'_>, best: &mut Candidate<'s>) -> io::Result<()> {
        for edge in [Edge::End, Edge::Start] {
            for seconds in MARGINS {
                if self.accept(cutter.trimmed(&best.cut, edge, seconds), best)? {
                    break;
                }
            }
        }
        let clients = cutter.uncited_clients(&best.cut);
        // A client that is too small for a try of its own is dropped together with the next.
        let mut dropped = BTreeSet::new();
        for client in clients.into_iter().take(MAX_DROPPED_CLIENTS) {
            dropped.extend(client.connections);
            let cut = cutter.without(&best.cut, &dropped);
            if cut.is_clearly_smaller_than(&best.cut) {
                self.accept(cut, best)?;
                dropped.clear();
            }
        }
        Ok(())
    }

    /// Replaces `best` if `cut` is clearly smaller and shows the finding as well.
    fn accept(&self, cut: Cut, best: &mut Candidate<'s>) -> io::Result<bool> {
        if !cut.is_clearly_smaller_than(&best.cut) {
            return Ok(false);
        }
        let smaller = self.attempt(cut)?;
        let is_as_good = smaller.excerpt.fidelity >= best.excerpt.fidelity;
        if is_as_good {
            *best = smaller;
        }
        Ok(is_as_good)
    }

    /// Writes a candidate excerpt, runs `check` on it, and rates how well it shows the finding.
    fn attempt(&self, cut: Cut) -> io::Result<Candidate<'s>> {
        let (packets, entries) = match self.payloads {
            Payloads::Redacted if self.is_stand_in(&cut) => self.original(&cut, Secrecy::Show)?,
            Payloads::Redacted => self.redacted(&cut)?,
            Payloads::Original(secrecy) => self.original(&cut, secrecy)?,
        };
        if (self.options.stop)() {
            return Err(io::ErrorKind::Interrupted.into());
        }
        let added = absent_from(self.findings, entries.iter());
        let mut fidelity = Fidelity::of(self.wanted, &entries, added.is_empty());
        if self.is_stand_in(&cut) {
            fidelity = fidelity.without_words();
        }
        let excerpt = FindingExcerpt {
            packets,
            exchanges: cut.exchanges.clone(),
            loss: (!fidelity.is_reported).then(|| self.loss()),
            added,
            fidelity,
        };
        Ok(Candidate { cut, excerpt })
    }

    /// Whether the original packets of `cut` are checked in place of redacted ones. Their words do not
    /// count, since they may quote a key that no redacted excerpt can match.
    fn is_stand_in(&self, cut: &Cut) -> bool {
        cut.n_bytes > self.max_redacted_bytes
    }

    fn redacted(&self, cut: &Cut) -> io::Result<(Packets<'s>, Vec<Entry>)> {
        let selection = Selection {
            exchanges: cut.exchanges.iter().copied().collect(),
            connections: cut.connections.iter().copied().collect(),
            ..Selection::default()
        };
        let copy = RedactedCopy::new(self.session, &selection, self.options)?;
        let entries = findings(&copy.session);
        Ok((Packets::Redacted(Box::new(copy)), entries))
    }

    fn original(&self, cut: &Cut, secrecy: Secrecy) -> io::Result<(Packets<'s>, Vec<Entry>)> {
        let exchanges = cut.exchanges.iter().filter_map(|&n| self.index.exchange(n));
        let connections = cut.connections.iter().copied();
        let excerpt = Excerpt::during(
            self.session,
            exchanges,
            connections,
            cut.period.start..=cut.period.end,
            self.options,
        );
        let entries = findings(&excerpt.indexed(secrecy, self.options.stop)?);
        Ok((Packets::Original(Box::new(excerpt)), entries))
    }

    fn loss(&self) -> Loss {
        match self.payloads {
            Payloads::Original(Secrecy::Show) => Loss::NotInPackets,
            Payloads::Original(Secrecy::Hide) => Loss::MaskedBytes,
            Payloads::Redacted => Loss::by_redaction(self.wanted),
        }
    }
}
