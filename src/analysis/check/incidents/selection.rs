//! Decides which incidents a filter of exchanges selects.
//!
//! An incident is selected by its exchanges, or by its topics. The latter matters because the
//! evidence of a failing consumer is often a Heartbeat or LeaveGroup, which names no topic.

use foldhash::{HashMap, HashSet};

use super::incident::Incident;
use crate::analysis::history::{ExchangeFilter, periods::Period};
use crate::source::session::{Exchange, Index};

/// Keeps the incidents that `keep` selects, or of which it selects a symptom.
pub(super) fn retain(incidents: &mut Vec<Incident>, index: &Index, keep: ExchangeFilter<'_>) {
    let is_kept = |n: u32| index.exchange(n as usize).is_some_and(|exchange| keep(&exchange));
    let mut topics = None;
    let mut has_selected_topic = |incident: &Incident| {
        let topics = topics.get_or_insert_with(|| selected_topics(index, keep));
        let period = incident.period().unwrap_or(Period::ALWAYS);
        let mut selected = incident.scope.topics.iter().filter_map(|name| topics.get(name));
        selected.any(|selected| selected.overlaps(period))
    };
    incidents.retain(|root| {
        // A filter of exchanges cannot reject evidence that is only a TCP segment.
        root.evidence.iter().any(|piece| piece.n.is_none())
            || root.with_symptoms().flat_map(Incident::exchanges).any(is_kept)
            || root.with_symptoms().any(&mut has_selected_topic)
    });
}

/// The topics that a filter selects as a whole, each with a period: during that period, the filter
/// keeps exactly the exchanges that name the topic. `--topic` is such a filter, also with `--since`
/// and `--until`.
fn selected_topics(index: &Index, keep: ExchangeFilter<'_>) -> HashMap<String, Period> {
    let mut kept = index.exchanges().filter(|exchange| keep(exchange));
    let Some(first) = kept.next() else {
        return HashMap::default();
    };
    let mut topics: HashMap<_, _> =
        topic_names(index, &first).map(|name| (name.to_owned(), Period::ALWAYS)).collect();
    let mut span = Period::at(first.time());
    let mut topic_lists = HashSet::default();
    for exchange in kept {
        span = span.union(Period::at(exchange.time()));
        if topic_lists.insert(exchange.topics) {
            let named: HashSet<_> = topic_names(index, &exchange).collect();
            topics.retain(|name, _| named.contains(name.as_str()));
        }
    }
    for rejected in index.exchanges().filter(|exchange| !keep(exchange)) {
        for name in topic_names(index, &rejected) {
            match topics.get_mut(name) {
                Some(period) if rejected.time() < span.start => period.start = span.start,
                Some(period) if rejected.time() > span.end => period.end = span.end,
                _ => {
                    topics.remove(name);
                }
            }
        }
    }
    topics
}

/// The topics of an exchange, with inferred names in place of their ids, as incidents name them.
fn topic_names<'a>(index: &'a Index, exchange: &'a Exchange) -> impl Iterator<Item = &'a str> {
    index.topics(exchange).map(|topic| index.inferred_name(topic).unwrap_or(topic))
}
