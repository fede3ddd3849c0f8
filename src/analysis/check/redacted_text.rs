//! Removes from the text of one finding what redaction removes from its capture.
//!
//! The finding keeps its kind, figures and evidence. A text stays if `check` has the same words for a
//! redacted copy of the capture, so this module need not know what a detector quotes. Otherwise the
//! finding itself gets the words that `check` has for its own redacted excerpt.

use std::{collections::HashSet, io, path::Path};

use super::{
    Entry, Evidence, Finding, Incident, Kind, Root,
    excerpt::{self, Packets, Payloads, excerpt_of},
    redacted::{WHOLE_REPORT, check_copy, without_numbers},
};
use crate::analysis::history::focus::Focus;
use crate::protocol::schema::secrets::HIDDEN;
use crate::source::session::{Index, Session, WriteOptions, unconfirmed_exchanges};

const WITHHELD: &str = "details redacted";

/// `entry`, which is one of the capture's `findings`, without the text that redaction would remove.
pub(crate) fn redact_text(
    session: &Session,
    findings: &[Entry],
    entry: &Entry,
) -> io::Result<Entry> {
    let mut redacted = confirmed_by_copy(session, findings, entry)?;
    if texts_mut(&mut redacted).iter().all(|text| *text != WITHHELD) {
        return Ok(redacted);
    }
    let excerpt =
        excerpt_of(session, findings, entry, Payloads::Redacted, WriteOptions::default())?;
    let Packets::Redacted(copy) = excerpt.packets else {
        return Ok(redacted);
    };
    copy.cite_numbers_of(session);
    let is_twin = |it: &Entry| it.kind() == entry.kind() && it.subject() == entry.subject();
    let Some(mut twin) = excerpt::findings(&copy.session).into_iter().find(is_twin) else {
        return Ok(redacted);
    };
    let mut original = entry.clone();
    let choices = texts_mut(&mut original).into_iter().zip(texts_mut(&mut twin));
    for (text, (own, twins)) in texts_mut(&mut redacted).into_iter().zip(choices) {
        if text == WITHHELD {
            // An incident's own figures are those of the whole capture. A finding's may be record data.
            let is_same = matches!(entry.root, Root::Incident(_))
                && without_numbers(own) == without_numbers(twins);
            text.clone_from(if is_same { own } else { twins });
        }
    }
    Ok(redacted)
}

/// What an entry says happened, and its advice.
fn texts_mut(entry: &mut Entry) -> Vec<&mut String> {
    match &mut entry.root {
        Root::Incident(incident) => vec![&mut incident.summary, &mut incident.advice],
        Root::Finding(finding) => vec![&mut finding.detail],
    }
}

/// `entry` with the text that a redacted copy of the whole capture confirms.
fn confirmed_by_copy(session: &Session, findings: &[Entry], entry: &Entry) -> io::Result<Entry> {
    let copy = RedactedReport {
        entries: check_copy(session, findings, &|_| true, Focus::default(), WHOLE_REPORT)?,
        index: &session.index(),
        unconfirmed: unconfirmed_exchanges(session, &|| false),
    };
    let mut entry = entry.clone();
    match &mut entry.root {
        Root::Incident(incident) => copy.redact_incident(incident),
        Root::Finding(finding) => copy.redact_finding(finding),
    }
    entry.findings.iter_mut().chain(&mut entry.parts).for_each(|it| copy.redact_finding(it));
    entry
        .nearby_errors
        .retain(|error| copy.entries.iter().any(|it| it.nearby_errors.contains(error)));
    entry.is_among_hosts &= !copy.may_be_record_data(entry.evidence());
    Ok(entry)
}

/// What `check` reports for the redacted copy, in the numbers of the original.
struct RedactedReport<'a> {
    entries: Vec<Entry>,
    /// That of the original.
    index: &'a Index,
    /// The exchanges that the copy omits because they may lie inside a record.
    unconfirmed: HashSet<usize>,
}

impl RedactedReport<'_> {
    fn redact_incident(&self, incident: &mut Incident) {
        let roots = self.entries.iter().filter_map(|entry| match &entry.root {
            Root::Incident(root) => Some(root),
            Root::Finding(_) => None,
        });
        let all = roots.flat_map(|root| root.with_symptoms());
        let twins = Vec::from_iter(
            all.filter(|it| it.kind == incident.kind && it.subject == incident.subject),
        );
        incident.summary = confirmed(incident, &twins, |it| &it.summary);
        let is_suspect = twins.is_empty() && self.may_be_record_data(&incident.evidence);
        // Advice has names, and may quote the broker's reason for an error or a failed connection.
        let has_only_names = !is_suspect && self.cites_only_successes(&incident.evidence);
        if !has_only_names {
            incident.advice = confirmed(incident, &twins, |it| &it.advice);
        }
        if !twins.iter().any(|twin| twin.last_change == incident.last_change) {
            incident.last_change = None;
        }
        if is_suspect {
            incident.subject = HIDDEN.into();
            incident.scope.topics.clear();
        }
        incident.symptoms.iter_mut().for_each(|symptom| self.redact_incident(symptom));
    }

    fn redact_finding(&self, finding: &mut Finding) {
        match finding.kind {
            // These describe packets, and quote none of their bytes.
            Kind::Gap | Kind::SnapCut | Kind::Conflict | Kind::GivenUp | Kind::Unlisted => return,
            // Directories are omitted because they may be private.
            Kind::Capture => {
                let name = Path::new(&finding.subject).file_name().unwrap_or_default();
                finding.subject = name.to_string_lossy().into_owned();
            }
            _ => {}
        }
        let all = self.entries.iter().flat_map(|entry| {
            let root = match &entry.root {
                Root::Finding(root) => Some(root),
                Root::Incident(_) => None,
            };
            root.into_iter().chain(&entry.findings).chain(&entry.parts)
        });
        let twins = Vec::from_iter(
            all.filter(|it| it.kind == finding.kind && it.subject == finding.subject),
        );
        // Here a number may be record data that was misread, so it must be the same too.
        if !twins.iter().any(|twin| twin.detail == finding.detail) {
            WITHHELD.clone_into(&mut finding.detail);
        }
        if twins.is_empty() && self.may_be_record_data(&finding.evidence) {
            HIDDEN.clone_into(&mut finding.subject);
        }
    }

    fn may_be_record_data(&self, evidence: &[Evidence]) -> bool {
        evidence
            .iter()
            .filter_map(|piece| piece.n)
            .any(|n| self.unconfirmed.contains(&(n as usize)))
    }

    fn cites_only_successes(&self, evidence: &[Evidence]) -> bool {
        evidence.iter().all(|piece| {
            let exchange = piece.n.and_then(|n| self.index.exchange(n as usize));
            exchange.is_some_and(|it| self.index.errors(&it).is_empty())
        })
    }
}

/// As much of one `text` of an incident as its `twins` in the copy confirm.
fn confirmed(incident: &Incident, twins: &[&Incident], text: fn(&Incident) -> &str) -> String {
    let own = text(incident);
    // The copy's numbers can be wrong, because its batches have other sizes.
    if twins.iter().any(|twin| without_numbers(text(twin)) == without_numbers(own)) {
        return own.to_owned();
    }
    let shorter = twins.iter().find(|it| has_same_facts(it, incident) && only_omits(text(it), own));
    shorter.map_or(WITHHELD, |twin| text(twin)).to_owned()
}

/// Whether `short` is `whole` without some words, such as those that quote a key.
fn only_omits(short: &str, whole: &str) -> bool {
    let is_separator = |c: char| !c.is_alphanumeric();
    let mut words = whole.split(is_separator);
    let mut kept = short.split(is_separator).filter(|word| !word.is_empty());
    kept.all(|word| words.any(|other| other == word))
}

/// Whether `twin` cites the same exchanges, and has no other value for any figure.
fn has_same_facts(twin: &Incident, incident: &Incident) -> bool {
    let cited = |it: &Incident| Vec::from_iter(it.evidence.iter().map(|piece| piece.n));
    cited(twin) == cited(incident) && twin.figures.iter().all(|it| incident.figures.contains(it))
}
