//! Redacts a capture with the connections that its findings cite, checks the result, and reports
//! the findings that differ.

use std::{
    collections::{BTreeSet, HashSet},
    fmt, io,
};

use super::{
    Entry, Evidence, Extent, Incident, Options, Root, Severity, check, check_with_history,
};
use crate::analysis::history::{
    endings::{Endings, connections_to_brokers},
    focus::{Focus, Passes},
};
use crate::source::session::{Exchange, Index, RedactedCopy, Selection, Session, WriteOptions};

pub(super) const WHOLE_REPORT: Options = Options { extent: Extent::All, slow: None };

/// Identifies a finding in both a capture and its redacted copy. The subject is not escaped.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Headline {
    pub(crate) kind: &'static str,
    pub(crate) subject: String,
}

/// The incidents, warnings and errors on which a copy and its original disagree.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Differences {
    /// Findings about the selected exchanges that the copy does not show.
    pub(crate) lost: Vec<Headline>,
    /// Warnings and errors that it shows only as notes.
    pub(crate) demoted: Vec<Headline>,
    /// Findings that only the copy has, or warns of.
    pub(crate) added: Vec<Headline>,
}

/// Redacts the exchanges with these numbers, or all of them.
pub(crate) fn redact_capture(
    session: &Session,
    numbers: Option<&[usize]>,
    options: WriteOptions<'_>,
) -> io::Result<(RedactedCopy, Differences)> {
    let original = Original::check(session, numbers);
    let connections = cited_connections(original.relevant());
    let selection = match &original.selected {
        Some((exchanges, _)) => Selection {
            exchanges: exchanges.iter().map(|&n| n as usize).collect(),
            connections,
            ..Selection::default()
        },
        None => Selection { connections, ..whole_capture(session) },
    };
    let copy = RedactedCopy::new(session, &selection, options)?;
    let entries = check_all(&copy.session, &copy.session.index());
    Ok((copy, original.compare(&entries)))
}

/// The findings about the exchanges with these numbers, derived from a redacted copy of the capture
/// but numbered like the original.
pub(crate) fn check_redacted(
    session: &Session,
    numbers: &[usize],
    focus: Focus<'_>,
    options: Options,
) -> io::Result<(Vec<Entry>, Differences)> {
    let original = Original::check(session, Some(numbers));
    let selected: HashSet<u32> = numbers.iter().map(|&n| n as u32).collect();
    let entries =
        check_copy(session, &original.entries, &|n| selected.contains(&n), focus, options)?;
    let differences = original.compare(&entries);
    Ok((entries, differences))
}

/// Checks a redacted copy of a capture that has these `findings`. `is_selected` and the result have the
/// numbers of the original.
pub(super) fn check_copy(
    session: &Session,
    findings: &[Entry],
    is_selected: &(dyn Fn(u32) -> bool + Sync),
    focus: Focus<'_>,
    options: Options,
) -> io::Result<Vec<Entry>> {
    let selection =
        Selection { connections: cited_connections(findings.iter()), ..whole_capture(session) };
    let copy = RedactedCopy::new(session, &selection, WriteOptions::default())?;
    let (numbering, index) = (copy.cite_numbers_of(session), copy.session.index());
    let keep = |exchange: &Exchange| numbering.exchange(exchange.n).is_some_and(is_selected);
    let passes = focus.passes.map(|passes| -> Passes<'_> {
        Box::new(move |idx, n| numbering.exchange(n).is_some_and(|n| passes(idx, n)))
    });
    let (focus, endings) = (Focus { passes, ..focus }, Endings::of(&copy.session, &index));
    let (mut entries, _) =
        check_with_history(&copy.session, &index, &endings, &keep, &focus, options);
    for entry in &mut entries {
        // Redaction can add and remove findings, so their numbers do not carry over.
        entry.number = None;
        entry.renumber(&|n| numbering.exchange(n), &|n| numbering.connection(n));
    }
    Ok(entries)
}

/// All exchanges, and every connection that `check` counts as a broker's.
pub(super) fn whole_capture(session: &Session) -> Selection {
    let to_brokers = connections_to_brokers(&session.index()).collect();
    Selection { to_brokers, ..Selection::all(session) }
}

impl Headline {
    pub(crate) fn of(entry: &Entry) -> Headline {
        headline(entry.kind(), &entry.subject())
    }
}

impl fmt::Display for Headline {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "[{}] {}", self.kind, self.subject)
    }
}

/// The distinct kinds of some findings, as a comma-separated list.
pub(crate) fn kinds(headlines: &[Headline]) -> String {
    let mut listed = HashSet::new();
    let kinds: Vec<_> = headlines
        .iter()
        .map(|headline| headline.kind)
        .filter(|&kind| listed.insert(kind))
        .collect();
    kinds.join(", ")
}

/// The findings of the original capture.
pub(super) struct Original {
    entries: Vec<Entry>,
    /// The numbers of the selected exchanges and of their connections; `None` for all.
    selected: Option<(HashSet<u32>, HashSet<u32>)>,
}

impl Original {
    pub(super) fn check(session: &Session, numbers: Option<&[usize]>) -> Original {
        with_index(session, |index| {
            let selected = numbers.filter(|numbers| numbers.len() < index.len()).map(|numbers| {
                let exchanges = numbers.iter().filter_map(|&n| index.exchange(n));
                exchanges.map(|exchange| (exchange.n, exchange.connection)).unzip()
            });
            Original { entries: check_all(session, index), selected }
        })
    }

    /// The entries that have evidence in the selection.
    pub(super) fn relevant(&self) -> impl Iterator<Item = &Entry> {
        self.entries.iter().filter(|entry| {
            self.selected.as_ref().is_none_or(|(exchanges, connections)| {
                entry.evidence().iter().any(|piece| match piece.n {
                    Some(n) => exchanges.contains(&n),
                    None => piece.connection.is_some_and(|n| connections.contains(&n)),
                })
            })
        })
    }

    pub(super) fn compare(&self, copy: &[Entry]) -> Differences {
        Differences {
            lost: absent_from(copy, self.relevant()),
            demoted: notes_in(copy, self.relevant()),
            added: [absent_from(&self.entries, copy.iter()), notes_in(&self.entries, copy.iter())]
                .concat(),
        }
    }
}

/// Calls `read` with the index, or with a copy if a reader would block the indexing of live input.
pub(super) fn with_index<T>(session: &Session, read: impl FnOnce(&Index) -> T) -> T {
    if session.progress().finished {
        return read(&session.index());
    }
    let snapshot = session.index().clone();
    read(&snapshot)
}

pub(super) fn check_all(session: &Session, index: &Index) -> Vec<Entry> {
    check(session, index, &|_| true, WHOLE_REPORT)
}

pub(super) fn cited_connections<'e>(entries: impl Iterator<Item = &'e Entry>) -> HashSet<u32> {
    let parts = entries.filter(|entry| entry.is_notable()).flat_map(parts);
    let occurrences = parts.flat_map(|(_, occurrences)| occurrences);
    let of_connections = occurrences.filter(|piece| piece.n.is_none());
    of_connections.filter_map(|piece| piece.connection).collect()
}

/// The incidents, warnings and errors among `entries` that the report `others` has neither as a
/// cause nor as a symptom.
pub(super) fn absent_from<'e>(
    others: &[Entry],
    entries: impl Iterator<Item = &'e Entry>,
) -> Vec<Headline> {
    let mut known: BTreeSet<Headline> =
        others.iter().flat_map(parts).map(|(headline, _)| headline).collect();
    let roots = entries.filter(|entry| entry.is_notable()).map(Headline::of);
    roots.filter(|headline| known.insert(headline.clone())).collect()
}

/// The warnings and errors among `entries` that the report `others` has only within notes.
pub(super) fn notes_in<'e>(
    others: &[Entry],
    entries: impl Iterator<Item = &'e Entry>,
) -> Vec<Headline> {
    let is_alarm = |entry: &&Entry| entry.severity() > Severity::Note;
    let mut notes: BTreeSet<Headline> = others.iter().flat_map(parts).map(|(it, _)| it).collect();
    for (headline, _) in others.iter().filter(is_alarm).flat_map(parts) {
        notes.remove(&headline);
    }
    entries.filter(is_alarm).map(Headline::of).filter(|headline| notes.remove(headline)).collect()
}

/// The cause and the symptoms of an entry, each with its occurrences.
pub(super) fn parts(entry: &Entry) -> Vec<(Headline, &[Evidence])> {
    let mut parts = vec![(Headline::of(entry), entry.evidence())];
    let findings = entry.findings.iter();
    parts.extend(
        findings
            .map(|finding| (headline(finding.kind.name(), &finding.subject), &*finding.evidence)),
    );
    let mut symptoms: Vec<&Incident> = match &entry.root {
        Root::Incident(incident) => incident.symptoms.iter().collect(),
        Root::Finding(_) => Vec::new(),
    };
    while let Some(symptom) = symptoms.pop() {
        parts.push((headline(symptom.kind.name(), &symptom.subject), symptom.evidence()));
        symptoms.extend(&symptom.symptoms);
    }
    parts
}

fn headline(kind: &'static str, subject: &str) -> Headline {
    let subject = subject.to_owned();
    Headline { kind, subject }
}

/// The words of a finding's text. Its figures and exchange numbers may differ in a copy.
pub(super) fn without_numbers(text: &str) -> String {
    text.replace(|c: char| c.is_numeric() || c == '.', "")
}
