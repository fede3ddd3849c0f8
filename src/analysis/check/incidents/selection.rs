//! Decides which incidents a filter of exchanges selects.
//!
//! An incident is selected by one of its exchanges, or by what it affects while it lasts. The latter
//! matters because evidence is sparse: that of a failing consumer may be two Fetch responses to
//! another client, which name neither its group nor the seconds in between.

use std::borrow::Cow;

use foldhash::{HashMap, HashSet};

use super::incident::Incident;
use crate::analysis::history::{ExchangeFilter, History, focus::Focus, periods::Period};
use crate::protocol::{event::MILLISECOND, schema::ApiKey};
use crate::source::session::{Entity, Exchange, Index, Session};

/// A set of exchanges that a filter can select as a whole.
#[derive(Clone, PartialEq, Eq, Hash)]
enum Subject<'a> {
    Capture,
    Topic(&'a str),
    Client(&'a str),
    Id(Entity, Cow<'a, str>),
}

/// What a filter does with the exchanges of one subject.
struct Coverage {
    has_kept: bool,
    /// The period around all kept exchanges in which none of the subject is rejected; `None` if the
    /// filter rejects one between them.
    period: Option<Period>,
}

/// Keeps the incidents that `keep` selects, or of which it selects a symptom. If it selects no
/// exchange, the filter's window decides, because a stalled cluster may have none for a while.
pub(super) fn retain(
    incidents: &mut Vec<Incident>,
    session: &Session,
    index: &Index,
    keep: ExchangeFilter<'_>,
    focus: &Focus,
) {
    if !focus.names.is_empty() {
        incidents.retain(|root| root.with_symptoms().any(|it| concerns(it, index, keep, focus)));
    }
    let window = focus.window;
    let is_kept = |n: u32| index.exchange(n as usize).is_some_and(|exchange| keep(&exchange));
    let is_in_window = |root: &Incident| {
        window.is_none_or(|window| root.with_symptoms().any(|it| extent(it).overlaps(window)))
    };
    let is_cited = |root: &Incident| {
        // Only its time can reject evidence that is a TCP segment.
        root.evidence.iter().any(|piece| piece.n.is_none()) && is_in_window(root)
            || root.with_symptoms().flat_map(Incident::exchanges).any(is_kept)
    };
    if incidents.iter().all(is_cited) {
        return;
    }
    let affected = incidents.iter().flat_map(Incident::with_symptoms).flat_map(subjects_of);
    let selected = selected_periods(affected, session, index, keep)
        .unwrap_or_else(|| window.map(|window| (Subject::Capture, window)).into_iter().collect());
    let is_affected = |incident: &Incident| {
        let period = extent(incident);
        let mut periods = subjects_of(incident).filter_map(|subject| selected.get(&subject));
        periods.any(|selected| selected.overlaps(period))
    };
    // No exchange has a partition that only Metadata reports.
    let is_named = |incident: &Incident| {
        focus.is_whole_filter
            && is_in_window(incident)
            && incident
                .partitions()
                .any(|(topic, partition)| focus.has(index, topic, Some(partition)))
    };
    let is_selected = |root: &Incident| {
        is_cited(root) || root.with_symptoms().any(|it| is_affected(it) || is_named(it))
    };
    let verdicts: Vec<bool> = incidents.iter().map(is_selected).collect();
    let mut verdicts = verdicts.into_iter();
    incidents.retain(|_| verdicts.next() == Some(true));
}

fn extent(incident: &Incident) -> Period {
    let cited = incident.period().unwrap_or(Period::ALWAYS);
    // Clients stop trying a broker long before it is back.
    let downtime = incident.figure("downtime_ms").unwrap_or(0).saturating_mul(MILLISECOND);
    let cited = cited.union(Period::at(cited.start.saturating_add(downtime)));
    incident.periods.iter().copied().fold(cited, Period::union)
}

/// Whether the incident is about what `focus` names, or may have hit it. An outage does so through any
/// exchange but Metadata, which lists topics that its client never uses.
fn concerns(incident: &Incident, index: &Index, keep: ExchangeFilter<'_>, focus: &Focus) -> bool {
    let cites_partitions = incident.evidence.iter().all(|piece| piece.partition().is_some());
    let mut exchanges = incident.exchanges().filter_map(|n| index.exchange(n as usize));
    is_about(incident, index, focus)
        || incident.scope.topics.is_empty() && incident.partitions().next().is_none()
        || !cites_partitions && exchanges.any(|it| it.api_key() != ApiKey::METADATA && keep(&it))
}

/// Whether it has a named partition, or a named topic of which it singles out no partition.
fn is_about(incident: &Incident, index: &Index, focus: &Focus) -> bool {
    let mut partitions =
        incident.partitions().filter(|(topic, _)| focus.has(index, topic, None)).peekable();
    match partitions.peek() {
        Some(_) => partitions.any(|(topic, partition)| focus.has(index, topic, Some(partition))),
        None => incident.scope.topics.iter().any(|topic| focus.has(index, topic, None)),
    }
}

/// The exchanges whose errors all belong to other topics or partitions than `focus` names.
pub(in crate::analysis::check) fn errors_of_others(
    history: &History<'_>,
    focus: &Focus,
) -> HashSet<u32> {
    let (mut own, mut others) = (HashSet::default(), HashSet::default());
    for run in history.error_fates().runs().iter().take_while(|_| !focus.names.is_empty()) {
        let is_own = run
            .target
            .topic
            .as_ref()
            .is_none_or(|topic| focus.has(history.index, topic, run.target.partition));
        let set = if is_own { &mut own } else { &mut others };
        set.extend(run.failures.iter().map(|failure| failure.n));
    }
    &others - &own
}

/// The subjects that a filter selects as a whole, each with the period in which it keeps all their
/// exchanges; `None` if it keeps nothing. `--topic` selects a topic for ever, `--since` and `--until`
/// select the capture for a period, and together they select the topic for that period.
fn selected_periods<'a>(
    subjects: impl Iterator<Item = Subject<'a>>,
    session: &Session,
    index: &'a Index,
    keep: ExchangeFilter<'_>,
) -> Option<HashMap<Subject<'a>, Period>> {
    let kept = index.exchanges().filter(|exchange| keep(exchange));
    let span = kept.map(|exchange| Period::at(exchange.time())).reduce(Period::union)?;
    let unseen = |subject| (subject, Coverage { has_kept: false, period: Some(Period::ALWAYS) });
    let mut coverage: HashMap<_, _> = subjects.map(unseen).collect();
    // Ids are decoded on demand, so they are looked up only if an incident has one.
    let entities = Entity::ALL.into_iter().filter(|&entity| {
        coverage.keys().any(|subject| matches!(subject, Subject::Id(other, _) if *other == entity))
    });
    let entities: Vec<Entity> = entities.collect();
    for exchange in index.exchanges() {
        let is_kept = keep(&exchange);
        for subject in subjects_in(&exchange, session, index, &entities) {
            match coverage.get_mut(&subject) {
                Some(coverage) if is_kept => coverage.has_kept = true,
                Some(coverage) => coverage.reject(exchange.time(), span),
                None => {}
            }
        }
    }
    let whole = coverage.into_iter().filter(|(_, coverage)| coverage.has_kept);
    Some(whole.filter_map(|(subject, coverage)| Some((subject, coverage.period?))).collect())
}

impl Coverage {
    /// Notes a rejected exchange. `span` reaches from the first to the last kept one.
    fn reject(&mut self, time: i64, span: Period) {
        match &mut self.period {
            Some(period) if time < span.start => period.start = period.start.max(time + 1),
            Some(period) if time > span.end => period.end = period.end.min(time - 1),
            _ => self.period = None,
        }
    }
}

fn subjects_of(incident: &Incident) -> impl Iterator<Item = Subject<'_>> {
    let scope = &incident.scope;
    let ids = [(Entity::Group, &scope.groups), (Entity::TransactionalId, &scope.transactional_ids)];
    let ids = ids
        .into_iter()
        .flat_map(|(entity, ids)| ids.iter().map(move |id| Subject::Id(entity, id.into())));
    let topics = scope.topics.iter().map(|name| Subject::Topic(name));
    let clients = scope.client_ids().into_iter().map(Subject::Client);
    [Subject::Capture].into_iter().chain(topics).chain(clients).chain(ids)
}

/// The subjects of an exchange. Inferred names stand in place of topic ids, as in incidents.
fn subjects_in<'a>(
    exchange: &Exchange,
    session: &Session,
    index: &'a Index,
    entities: &[Entity],
) -> Vec<Subject<'a>> {
    let mut subjects = vec![Subject::Capture];
    let topics = index.topics(exchange).map(|topic| index.inferred_name(topic).unwrap_or(topic));
    subjects.extend(topics.map(Subject::Topic));
    subjects.extend(exchange.client_id.map(|id| Subject::Client(index.name(id))));
    for &entity in entities {
        let ids = session.entity_ids(exchange, entity).into_iter();
        subjects.extend(ids.map(|id| Subject::Id(entity, id.into())));
    }
    subjects
}
