//! Lists each incident under the incident that caused it.
//!
//! The table of kinds must allow the pair, and the cause must be able to produce the effect's error
//! code. It must then cite most of the effect's exchanges or connections, or share a [`Place`] with
//! it while it lasts. For example, if a broker is down from 10 s to 40 s, the failed writes of its
//! producers from 11 s to 41 s are a symptom of the outage. When in doubt, both remain findings.
//!
//! A cause comes before its effect. An effect is dated by its onset, and not by its evidence: an
//! eviction begins when the member falls silent, although its error may come a minute later.

use std::{
    cmp::Reverse,
    collections::{BTreeMap, BTreeSet},
    net::IpAddr,
};

use foldhash::{HashMap, HashSet};

use super::{
    figure::Figure,
    incident::{Incident, RecordHarm},
    kind::{IncidentKind, Property},
};
use crate::analysis::check::evidence::Evidence;
use crate::analysis::history::{
    defaults::{AUTO_COMMIT_INTERVAL, REQUEST_TIMEOUT, RETRY_BACKOFF_MAX},
    periods::{Period, Periods},
};
use crate::protocol::{event::Severity, explain::ErrorCode};

/// How far outside the period of its cause a symptom may lie. Clients notice a recovery only at
/// their next retry, at most `retry.backoff.max.ms` or `reconnect.backoff.max.ms` later.
const PERIOD_MARGIN: i64 = RETRY_BACKOFF_MAX;

/// How long before its cause the evidence of an effect may begin. Evidence often starts with the
/// last good state, such as an offset commit that is up to `auto.commit.interval.ms` old.
const MAX_LEAD: i64 = AUTO_COMMIT_INTERVAL;

/// How long after its cause a jump in offsets may show, because a client may first wait
/// `request.timeout.ms` for a failed broker.
const MAX_NOTICE: i64 = REQUEST_TIMEOUT;

/// After this long without evidence, an incident that consists of events is taken to have paused.
const MAX_PAUSE: i64 = REQUEST_TIMEOUT;

/// Moves each incident into the symptoms of its root cause, and returns the root causes. The
/// evidence of each incident must be in time order.
pub(super) fn fold(mut incidents: Vec<Incident>) -> Vec<Incident> {
    incidents.sort_by(|a, b| {
        let precedence = |incident: &Incident| (incident.kind, Reverse(incident.evidence.len()));
        (precedence(a), &a.subject).cmp(&(precedence(b), &b.subject))
    });
    let kinds: BTreeSet<IncidentKind> = incidents.iter().map(|incident| incident.kind).collect();
    let mut candidates = Candidates::default();
    let mut causes = Vec::new();
    for incident in &incidents {
        causes.push(candidates.cause_of(incident, &kinds));
        candidates.push(incident, &kinds);
    }
    let mut roots: Vec<Incident> = Vec::new();
    let mut root_of: Vec<usize> = Vec::new();
    for (incident, cause) in incidents.into_iter().zip(causes) {
        let root_idx = cause.and_then(|idx| root_of.get(idx).copied());
        let separate = match root_idx.and_then(|idx| roots.get_mut(idx)) {
            Some(root) => root.absorb(incident),
            None => Some(incident),
        };
        let new_root_idx = separate.is_some().then_some(roots.len());
        root_of.extend(new_root_idx.or(root_idx));
        roots.extend(separate);
    }
    roots.into_iter().map(Incident::naming_worse_symptom).collect()
}

impl Incident {
    /// Whether two incidents are known to be in different clusters, where equal names of topics,
    /// groups and clients do not imply any relation.
    fn is_in_other_cluster_than(&self, other: &Incident) -> bool {
        !self.clusters.is_empty()
            && !other.clusters.is_empty()
            && self.clusters.is_disjoint(&other.clusters)
    }

    /// When the incident was under way. That is not all the time from its first event to its last.
    fn active_periods(&self) -> Vec<Period> {
        use IncidentKind::{BrokerUnavailable, ConsumerLag, HotPartition};
        if !self.periods.is_empty() {
            let extended = |it: Period| Period::new(it.start.saturating_sub(self.lead), it.end);
            return self.periods().into_iter().map(extended).collect();
        }
        let is_continuous = self.kind.has(Property::Lasting)
            || self.kind.has(Property::Discontinuity)
            || matches!(self.kind, BrokerUnavailable | ConsumerLag | HotPartition);
        let times = Vec::from_iter(self.evidence.iter().filter_map(|piece| piece.time));
        let runs = times.chunk_by(|&a, &b| is_continuous || b.saturating_sub(a) <= MAX_PAUSE);
        runs.filter_map(|run| Some(Period::new(*run.first()?, *run.last()?))).collect()
    }

    /// When its harm began. The first tenth of its events is ignored, because healthy traffic also
    /// has a few such events, such as Metadata requests.
    fn onset(&self) -> Option<i64> {
        if self.periods.is_empty() {
            return self.evidence.get(self.evidence.len() / 10)?.time;
        }
        let periods = self.active_periods();
        periods.get(periods.len() / 10).map(|period| period.start)
    }

    /// The clients, groups, transactional ids and partitions that the incident affects.
    fn places(&self) -> HashSet<Place<'_>> {
        let scope = &self.scope;
        self.partitions()
            .map(|(topic, index)| Place::Partition(topic, index))
            .chain(scope.clients.iter().map(|(id, host)| Place::Client(id, *host)))
            .chain(scope.groups.iter().map(|id| Place::Group(id)))
            .chain(scope.transactional_ids.iter().map(|id| Place::TransactionalId(id)))
            .collect()
    }

    /// The exchanges and connections that the incident cites or explains.
    fn citations<'p>(&self) -> impl Iterator<Item = Place<'p>> {
        let connections = self.explained_connections.iter().copied().map(Place::Connection);
        self.exchanges().map(Place::Exchange).chain(connections)
    }

    /// Makes `effect` a symptom of this incident. Returns `effect` instead if it matters more than
    /// its cause, and so must remain a finding of its own.
    fn absorb(&mut self, mut effect: Incident) -> Option<Incident> {
        if effect.kind == IncidentKind::PersistentError {
            // The error responses are listed under the cause, so a `persistent-error` symptom would
            // only repeat them.
            let failed = effect.evidence.iter().filter_map(|piece| piece.n);
            self.explained_exchanges.extend(failed);
            self.latest_end = self.latest_end.max(effect.period().map(|period| period.end));
            return None;
        }
        if effect.figure(Figure::AllowedMs).is_some() {
            // A timeout that is shorter than the request allows is wrong whatever delays the response.
            self.advice += &format!("; also {}", effect.advice);
        } else if effect.kind == IncidentKind::NoProgress
            || (self.kind, effect.kind)
                == (IncidentKind::BrokerUnavailable, IncidentKind::IdleTimeout)
        {
            // The cause already says that the client got nothing done, and an outage has no idle limit.
            self.explained_connections.extend(effect.explained_connections);
            return None;
        }
        // Lost or duplicated records matter more than the network stall that caused them.
        if self.kind == IncidentKind::NetworkStall && effect.records > RecordHarm::Intact {
            effect.summary += &format!(". The cause was a network stall ({})", self.subject);
            return Some(effect);
        }
        if effect.records > self.records {
            self.advice += &format!("; also {}", effect.advice);
            self.records = effect.records;
            self.worse_symptom_idx = Some(self.symptoms.len());
        }
        self.symptoms.push(effect);
        None
    }

    /// If the headline is about a symptom, makes the proof of that symptom the primary evidence.
    fn naming_worse_symptom(self) -> Incident {
        let proof =
            self.worse_symptom().and_then(|symptom| symptom.evidence.get(symptom.primary_idx()));
        let Some(proof) = proof.cloned() else {
            return self;
        };
        let mut incident = Incident { periods: self.periods(), ..self }.naming(proof);
        incident.sort_evidence();
        incident
    }
}

/// What a cause and its effect can have in common. A client id, a topic or a broker is not enough,
/// since unrelated applications share those.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Place<'i> {
    Exchange(u32),
    Connection(u32),
    Client(&'i str, Option<IpAddr>),
    Partition(&'i str, i32),
    Group(&'i str),
    TransactionalId(&'i str),
}

/// The incidents that may be causes, indexed so that an effect is compared only with incidents that
/// share a place with it.
#[derive(Default)]
struct Candidates<'i> {
    /// Each with its active periods, widened by [`PERIOD_MARGIN`].
    all: Vec<(&'i Incident, Periods)>,
    /// The incidents of each kind at each place, as ascending indices into `all`.
    by_place: HashMap<(IncidentKind, Place<'i>), Vec<usize>>,
}

/// What a possible cause has in common with an effect.
#[derive(Default)]
struct Overlap {
    /// The indices of the effect's evidence whose exchange or connection the cause cites.
    cited: BTreeSet<usize>,
    /// Whether both affect a client, partition, group or transactional id.
    has_place: bool,
}

impl<'i> Candidates<'i> {
    /// Adds a possible cause. It is indexed only if it can cause one of `kinds`, the kinds of
    /// incidents that the capture has.
    fn push(&mut self, cause: &'i Incident, kinds: &BTreeSet<IncidentKind>) {
        if kinds.iter().any(|&effect| cause.kind.can_cause(effect)) {
            let mut places = cause.places();
            if !cause.kind.has(Property::AffectsPartitions) {
                places.retain(|place| !matches!(place, Place::Partition(..)));
            }
            for place in cause.citations().chain(places) {
                let related = self.by_place.entry((cause.kind, place)).or_default();
                if related.last() != Some(&self.all.len()) {
                    related.push(self.all.len());
                }
            }
        }
        let widened = cause.active_periods().into_iter().map(|Period { start, end }| {
            Period::new(start.saturating_sub(PERIOD_MARGIN), end.saturating_add(PERIOD_MARGIN))
        });
        self.all.push((cause, widened.collect()));
    }

    /// The index of the cause of `effect`: the first candidate that lasts through most of it, or else
    /// the first that qualifies.
    fn cause_of(&self, effect: &'i Incident, kinds: &BTreeSet<IncidentKind>) -> Option<usize> {
        let places = &effect.places();
        // Incidents are sorted by kind, so the candidates come in their order.
        let kinds = kinds.iter().filter(|kind| kind.can_cause(effect.kind));
        let mut causes = kinds.flat_map(|&kind| {
            let related = |place| self.by_place.get(&(kind, place)).into_iter().flatten().copied();
            let mut overlaps: BTreeMap<usize, Overlap> = BTreeMap::new();
            for (evidence_idx, piece) in effect.evidence.iter().enumerate() {
                let cited = [piece.n.map(Place::Exchange), piece.connection.map(Place::Connection)];
                for cause_idx in cited.into_iter().flatten().flat_map(related) {
                    overlaps.entry(cause_idx).or_default().cited.insert(evidence_idx);
                }
            }
            for cause_idx in places.iter().copied().flat_map(related) {
                overlaps.entry(cause_idx).or_default().has_place = true;
            }
            overlaps.into_iter().filter_map(|(idx, overlap)| {
                let (cause, periods) = self.all.get(idx)?;
                is_cause(cause, periods, effect, &overlap).then_some((idx, periods))
            })
        });
        let (first, periods) = causes.next()?;
        // The evidence of a jump spans the time since the last good state, not that of any harm.
        if effect.kind.has(Property::Discontinuity) || covers_half(periods, effect) {
            return Some(first);
        }
        Some(causes.find(|(_, periods)| covers_half(periods, effect)).map_or(first, |it| it.0))
    }
}

/// Whether `cause`, which is active in `periods`, explains `effect`.
fn is_cause(cause: &Incident, periods: &Periods, effect: &Incident, overlap: &Overlap) -> bool {
    let Overlap { cited, has_place } = overlap;
    let (kind, evidence) = (effect.kind, &effect.evidence);
    let is_cited = cited.len() * 2 > evidence.len();
    let code = effect.figure(Figure::ErrorCode);
    let is_claimed = is_cited || cause.figure(Figure::ErrorCode) == code;
    if cause.impact > effect.impact
        || cause.is_in_other_cluster_than(effect)
        || code.is_some_and(|code| !cause.kind.can_produce(code as i16, is_claimed))
    {
        return false;
    }
    // No client's fault stops a broker, but its failed connections can look like an outage.
    if kind == IncidentKind::BrokerUnavailable {
        return is_cited;
    }
    // A missing topic blocks only a consumer that retries its commit.
    if (cause.kind, kind) == (IncidentKind::UnknownTopic, IncidentKind::PollTimeout) {
        let is_concurrent = evidence.iter().filter_map(|it| it.time).any(|it| periods.contains(it));
        return effect.awaits_topic && *has_place && is_concurrent;
    }
    let is_active = |from: i64, to: i64| periods.overlaps(Period::new(from, to));
    let mut times = evidence.iter().filter_map(|piece| piece.time);
    if kind.has(Property::Discontinuity) {
        let is_noticed =
            |time: i64| is_active(time.saturating_sub(MAX_NOTICE - PERIOD_MARGIN), time);
        return is_cited || *has_place && times.any(is_noticed);
    }
    let Some(onset) = effect.onset() else { return is_cited };
    let starts_in_time = cause.kind.has(Property::ShowsLate)
        || is_active(onset, onset.saturating_add(MAX_LEAD - PERIOD_MARGIN));
    // A cause that is not under way at the onset must cite that moment, or be older.
    let first_idx = evidence.len() / 10;
    let cites_onset = cited.contains(&first_idx)
        && (is_active(i64::MIN, onset)
            || evidence.get(first_idx).and_then(|it| it.time) <= onset.checked_add(PERIOD_MARGIN));
    if !starts_in_time && !cites_onset {
        return false;
    }
    let is_concurrent = |time| *has_place && starts_in_time && periods.contains(time);
    if kind.has(Property::Lasting)
        && !cause.kind.has(Property::OnlyDelays)
        && times.any(is_concurrent)
    {
        return true;
    }
    // Their evidence is a few samples, which may be another client's exchanges.
    if matches!(kind, IncidentKind::ConsumerLag | IncidentKind::UnreadRecords) {
        return *has_place && covers_half(periods, effect);
    }
    // The cause must last until shortly before a period ends, unless that is a wait without a cause.
    let reach = if kind == IncidentKind::LongWait { i64::MAX } else { MAX_LEAD };
    let is_covered = |it: &&Period| is_active(it.start.max(it.end.saturating_sub(reach)), it.end);
    let n_covered = effect.periods.iter().filter(is_covered).count();
    if *has_place && starts_in_time && n_covered * 2 > effect.periods.len() {
        return true;
    }
    let explained = evidence
        .iter()
        .enumerate()
        .filter(|(idx, piece)| cited.contains(idx) || piece.time.is_some_and(is_concurrent));
    explained.count() * 2 > evidence.len()
}

fn covers_half(periods: &Periods, effect: &Incident) -> bool {
    let own = effect.active_periods();
    let covered = own.iter().flat_map(|&period| periods.within(period));
    let covered = covered.map(Period::length).fold(0, i64::saturating_add);
    covered >= own.into_iter().map(Period::length).fold(0, i64::saturating_add) / 2
}

/// The incidents that can explain the errors and missing responses of each exchange and connection.
#[derive(Debug, Default)]
pub(in crate::analysis::check) struct Causes(HashMap<Place<'static>, Vec<Explanation>>);

/// A root cause, and its part that cites a place.
#[derive(Debug)]
struct Explanation {
    root_idx: usize,
    severity: Severity,
    kind: IncidentKind,
    /// The earliest time of a response that it explains.
    since: i64,
}

impl Causes {
    pub(in crate::analysis::check) fn of(incidents: &[Incident]) -> Causes {
        let mut causes = Causes::default();
        for (root_idx, root) in incidents.iter().enumerate() {
            // Small batches cite ordinary writes, and cause neither an error nor a missing message.
            for incident in root.with_symptoms().filter(|it| it.kind != IncidentKind::TinyBatches) {
                let start = incident.active_periods().first().map_or(i64::MIN, |it| it.start);
                for place in incident.citations() {
                    causes.0.entry(place).or_default().push(Explanation {
                        root_idx,
                        severity: root.severity(),
                        kind: incident.kind,
                        since: match place {
                            Place::Connection(_) => start.saturating_sub(PERIOD_MARGIN),
                            _ => i64::MIN,
                        },
                    });
                }
            }
        }
        causes
    }

    /// The index of the first incident that explains an occurrence of a finding, which may be about
    /// an error `code`, or about a response that came at the time `answered`. A symptom is never listed
    /// under a less severe incident.
    pub(in crate::analysis::check) fn cause(
        &self,
        evidence: &Evidence,
        severity: Severity,
        code: Option<ErrorCode>,
        answered: Option<i64>,
    ) -> Option<usize> {
        let places = [evidence.n.map(Place::Exchange), evidence.connection.map(Place::Connection)];
        let causes = places.into_iter().flatten().filter_map(|place| self.0.get(&place)).flatten();
        let eligible = causes.filter(|cause| {
            cause.severity >= severity
                && code.is_none_or(|code| cause.kind.can_produce(code.0, true))
                && answered.is_none_or(|time| cause.since <= time)
        });
        eligible.map(|cause| cause.root_idx).min()
    }
}
