//! An incident: the failure or wasteful pattern that a detector reports.

use std::{collections::BTreeSet, fmt, net::IpAddr};

use super::figure::Figure;
use super::kind::{Impact, IncidentKind, Property};
use crate::analysis::check::{
    Severity, Who,
    evidence::{Evidence, Renumbering},
    findings::Extent,
};
use crate::analysis::history::{
    Absence,
    offsets::ClientKey,
    periods::{Period, Periods},
};
use crate::protocol::event::Text;

/// A failure or wasteful pattern, with its evidence. Strings from the wire are not escaped.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Incident {
    pub(crate) kind: IncidentKind,
    /// What the incident affects, such as `topic orders` or `group billing`.
    pub(crate) subject: Text,
    /// What happened, with the numbers: a clause without a final full stop.
    pub(crate) summary: String,
    /// The setting or action that usually fixes the incident, as an imperative clause.
    pub(crate) advice: String,
    /// What the advice applies to, if neither the subject nor the scope settles it: an API, a server
    /// or a record. Incidents with different targets are never merged.
    pub(super) targets: BTreeSet<String>,
    pub(crate) scope: Scope,
    /// The clients at fault. A detector sets it only if they are not those of `scope`.
    pub(super) who: Option<Who>,
    /// The numbers of the clusters that the evidence comes from. The set is empty if the capture has
    /// only one cluster, or does not show to which cluster the incident's brokers belong.
    pub(super) clusters: BTreeSet<usize>,
    /// The numbers in `summary`.
    pub(crate) figures: Vec<(Figure, i64)>,
    /// The words before the figure `records`, such as `up to `, if that is not exact.
    pub(super) bound: &'static str,
    /// The fields and TCP segments that prove the incident, in time order; never empty.
    pub(crate) evidence: Vec<Evidence>,
    /// The index of the primary evidence, which the summary quotes; `None` for the earliest piece.
    pub(super) primary: Option<usize>,
    /// The periods in which the incident did harm. If empty, the times of the evidence are used.
    pub(super) periods: Vec<Period>,
    /// How long before each of `periods` the harm began unseen, as when a member stops polling.
    pub(crate) lead: i64,
    /// When the incident ended, if that is later than the time of its last evidence.
    pub(super) end: Option<i64>,
    /// Until when it may have gone on unseen: clients stop trying a broker long before it is back.
    /// `i64::MAX` stands for the end of the capture.
    pub(super) latest_end: Option<i64>,
    pub(super) impact: Impact,
    /// The worst harm that the incident or any of its symptoms did to records.
    pub(super) records: RecordHarm,
    /// The share of the traffic that a note affects, from 0 to 1.
    pub(super) share: f64,
    /// The traffic that the detector assumes was never sent, such as heartbeats. The incident is
    /// dropped if the capture could have missed that traffic.
    pub(super) absences: Vec<Absence>,
    /// Exchanges beyond the evidence whose errors or missing responses the incident explains.
    pub(super) explained_exchanges: Vec<u32>,
    /// Connections on which the incident explains every error and missing response.
    pub(super) explained_connections: Vec<u32>,
    /// Whether its clients were retrying commits for a topic that does not exist.
    pub(super) awaits_topic: bool,
    /// The incidents that this incident caused.
    pub(crate) symptoms: Vec<Incident>,
    /// The index of the symptom that did the worst harm to records, if that exceeds the incident's
    /// own.
    pub(super) worse_symptom_idx: Option<usize>,
    /// The last change to what the incident affects, before it began.
    pub(crate) last_change: Option<Circumstance>,
}

/// Something that happened around the start of a warning. It is a fact, and may not be the cause.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Circumstance {
    pub(super) text: String,
    /// The number of the exchange that shows it.
    pub(crate) n: Option<u32>,
}

/// What an incident did to records, in ascending order of harm.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum RecordHarm {
    #[default]
    Intact,
    Duplicated,
    Lost,
}

/// The clients, topics, groups, transactional ids and brokers that an incident affects.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Scope {
    /// Each client id with its host, since many unrelated clients have a library's default id.
    pub(crate) clients: BTreeSet<(String, Option<IpAddr>)>,
    pub(crate) topics: BTreeSet<String>,
    /// The partitions that are affected without being cited, by topic and index.
    pub(super) partitions: BTreeSet<(String, i32)>,
    pub(crate) groups: BTreeSet<String>,
    pub(crate) transactional_ids: BTreeSet<String>,
    /// Broker addresses as `host:port`.
    pub(crate) brokers: BTreeSet<String>,
}

impl Incident {
    /// An incident to be completed with struct update syntax.
    pub(super) fn new(
        kind: IncidentKind,
        subject: impl Into<Text>,
        evidence: Vec<Evidence>,
    ) -> Incident {
        Incident {
            kind,
            subject: subject.into(),
            summary: String::new(),
            advice: String::new(),
            targets: BTreeSet::new(),
            scope: Scope::default(),
            who: None,
            clusters: BTreeSet::new(),
            figures: Vec::new(),
            bound: "",
            evidence,
            primary: None,
            periods: Vec::new(),
            lead: 0,
            end: None,
            latest_end: None,
            impact: kind.impact(),
            records: if kind.has(Property::LosesRecords) {
                RecordHarm::Lost
            } else if kind.has(Property::DuplicatesRecords) {
                RecordHarm::Duplicated
            } else {
                RecordHarm::Intact
            },
            share: 0.0,
            absences: Vec::new(),
            explained_exchanges: Vec::new(),
            explained_connections: Vec::new(),
            awaits_topic: false,
            symptoms: Vec::new(),
            worse_symptom_idx: None,
            last_change: None,
        }
    }

    /// Makes `piece` the primary evidence, which the summary quotes. It replaces an existing piece
    /// of evidence from the same exchange.
    pub(super) fn naming(mut self, piece: Evidence) -> Incident {
        let is_same_exchange = |other: &Evidence| other.n.is_some() && other.n == piece.n;
        let idx = self
            .evidence
            .iter()
            .position(|other| *other == piece)
            .or_else(|| self.evidence.iter().position(is_same_exchange));
        self.primary = idx.or(Some(self.evidence.len()));
        match idx.and_then(|idx| self.evidence.get_mut(idx)) {
            Some(other) => *other = piece,
            None => self.evidence.push(piece),
        }
        self
    }

    /// Makes the evidence in exchange `n` the primary evidence, which the summary quotes.
    pub(super) fn naming_exchange(self, n: u32) -> Incident {
        let primary = self.evidence.iter().position(|piece| piece.n == Some(n));
        Incident { primary, ..self }
    }

    /// Makes the incident a note if `is_note`.
    pub(super) fn note_if(self, is_note: bool) -> Incident {
        Incident { impact: if is_note { Impact::Waste } else { self.impact }, ..self }
    }

    /// Makes the incident a note that says so, if the client soon succeeded.
    pub(super) fn resolved_if(mut self, is_resolved: bool) -> Incident {
        if is_resolved {
            self.summary += "; a later attempt succeeded";
        }
        self.note_if(is_resolved)
    }

    pub(super) fn sort_evidence(&mut self) {
        let named = self.primary.and_then(|idx| self.evidence.get(idx)).cloned();
        self.evidence.sort_by_key(|piece| (piece.time, piece.n));
        self.primary =
            named.and_then(|named| self.evidence.iter().position(|piece| *piece == named));
    }

    /// The summary, followed by the last change and by any symptom that did worse harm to records.
    pub(crate) fn message(&self) -> String {
        let mut message = self.summary.clone();
        if let Some(change) = &self.last_change {
            message += &format!("; {change}");
        }
        if let Some(symptom) = self.worse_symptom() {
            message += &format!(
                ". As a result, records were {} ({}: {})",
                symptom.fate_of_records(),
                symptom.subject,
                symptom.message(),
            );
        }
        message
    }

    pub(super) fn worse_symptom(&self) -> Option<&Incident> {
        self.symptoms.get(self.worse_symptom_idx?)
    }

    /// What became of records, as the word that follows `records were`.
    pub(super) fn fate_of_records(&self) -> &'static str {
        use IncidentKind::*;
        match (self.records, self.kind) {
            (RecordHarm::Intact, _) => "intact",
            (RecordHarm::Lost, LostRecords | BrokenGuarantee | SaslSessionExpiry) => "lost",
            (RecordHarm::Lost, _) => "skipped",
            (RecordHarm::Duplicated, DuplicateWrites | BrokenGuarantee) => "duplicated",
            (RecordHarm::Duplicated, _) => "read again",
        }
    }

    /// The partitions that it cites or affects.
    pub(super) fn partitions(&self) -> impl Iterator<Item = (&str, i32)> {
        let cited = self.evidence.iter().filter_map(|piece| piece.partition());
        cited.chain(self.scope.partitions.iter().map(|(topic, index)| (topic.as_str(), *index)))
    }

    pub(super) fn figure(&self, figure: Figure) -> Option<i64> {
        self.figures.iter().find(|(other, _)| *other == figure).map(|&(_, value)| value)
    }

    /// This incident, followed by its symptoms.
    pub(crate) fn with_symptoms(&self) -> impl Iterator<Item = &Incident> {
        std::iter::once(self).chain(&self.symptoms)
    }

    /// The numbers of the exchanges that the incident cites or explains.
    pub(super) fn exchanges(&self) -> impl Iterator<Item = u32> {
        let cited = self.evidence.iter().filter_map(|piece| piece.n);
        cited.chain(self.explained_exchanges.iter().copied())
    }

    pub(crate) fn who(&self) -> &Who {
        const NOBODY: &Who = &Who(Vec::new());
        self.who.as_ref().unwrap_or(NOBODY)
    }

    pub(crate) fn evidence(&self) -> &[Evidence] {
        &self.evidence
    }

    /// The index of the evidence that the summary names.
    pub(crate) fn primary_idx(&self) -> usize {
        self.primary.unwrap_or(0)
    }

    /// The evidence that a report lists: the first pieces, up to the limit of `extent`, and the
    /// primary piece. Also returns the index of the primary piece in that list.
    pub(crate) fn listed_evidence(&self, extent: Extent) -> (Vec<&Evidence>, usize) {
        let limit = extent.limit();
        let primary = self.primary_idx();
        let beyond = self.evidence.get(primary).filter(|_| primary >= limit);
        (self.evidence.iter().take(limit).chain(beyond).collect(), primary.min(limit))
    }

    /// The disjoint periods in which the incident did harm, in time order.
    pub(crate) fn periods(&self) -> Vec<Period> {
        let merged: Periods = self.periods.iter().copied().collect();
        let separate: Vec<_> = merged.within(Period::ALWAYS).collect();
        if separate.is_empty() { self.period().into_iter().collect() } else { separate }
    }

    pub(in crate::analysis::check) fn renumber(
        &mut self,
        exchange: Renumbering<'_>,
        connection: Renumbering<'_>,
    ) {
        for piece in &mut self.evidence {
            piece.renumber(exchange, connection);
        }
        if let Some(change) = &mut self.last_change {
            change.n = change.n.and_then(exchange);
        }
        for symptom in &mut self.symptoms {
            symptom.renumber(exchange, connection);
        }
    }

    /// The period from the incident's first evidence to the end of the incident.
    pub(crate) fn period(&self) -> Option<Period> {
        let times = || self.evidence.iter().filter_map(|piece| piece.time);
        Some(Period::new(times().min()?, times().max().max(self.end)?))
    }

    /// The severity of the incident's kind, or a note if its detector found no certain harm.
    pub(crate) fn severity(&self) -> Severity {
        if self.impact == Impact::Waste { Severity::Note } else { self.kind.severity() }
    }
}

impl fmt::Display for Circumstance {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.n {
            Some(n) => write!(f, "{} (exchange {n})", self.text),
            None => f.write_str(&self.text),
        }
    }
}

impl Scope {
    pub(crate) fn client_ids(&self) -> BTreeSet<&str> {
        self.clients.iter().map(|(id, _)| id.as_str()).filter(|id| !id.is_empty()).collect()
    }

    pub(super) fn add_client(&mut self, client: ClientKey<'_>) {
        self.clients.insert((client.id.to_owned(), client.address));
    }

    pub(super) fn has_client(&self, client: ClientKey<'_>) -> bool {
        self.clients.contains(&(client.id.to_owned(), client.address))
    }
}

/// Drops the minor parts of an incident, unless it has no others. Returns whether all are minor.
pub(super) fn retain_worst<T>(parts: &mut Vec<T>, is_minor: impl Fn(&T) -> bool) -> bool {
    let are_all_minor = parts.iter().all(&is_minor);
    parts.retain(|part| are_all_minor || !is_minor(part));
    are_all_minor
}
