//! `rebalance-loop`: a group keeps rebalancing without becoming stable.

use super::evidence::{AFTERMATH, disrupted, occurrence, scope};
use crate::{
    check::incidents::{
        incident::Incident,
        kind::IncidentKind,
        phrases::{MILLISECOND, count, duration},
        traffic::Traffic,
    },
    stats::{GroupAnalysis, GroupKind, Rebalance, Trigger},
};

/// Causes named in the summary.
const MAX_NAMED_CAUSES: usize = 2;

pub(super) fn detect(traffic: &Traffic<'_>) -> Vec<Incident> {
    let groups = traffic.groups().iter().map(GroupAnalysis::of);
    groups
        .filter_map(|analysis| incident(traffic, &analysis))
        .collect()
}

fn incident(traffic: &Traffic<'_>, analysis: &GroupAnalysis<'_>) -> Option<Incident> {
    let group = analysis.group;
    let loops = analysis.loops.iter();
    let loops = loops.filter_map(|range| analysis.rebalances.get(range.clone()));
    let rebalances: Vec<Rebalance> = loops.flatten().cloned().collect();
    let (first, last) = rebalances.first().zip(rebalances.last())?;
    let end = group.epochs.get(last.epoch)?.start;
    let span = end.saturating_sub(first.time);
    let causes = analysis.count_causes(&rebalances);
    let named = causes.iter().take(MAX_NAMED_CAUSES);
    let named: Vec<String> = named
        .map(|(cause, n)| format!("{cause} ({})", count(*n, "time")))
        .collect();
    let mut summary = format!(
        "{} in {}",
        count(rebalances.len(), "rebalance"),
        duration(span)
    );
    let n_unowned = analysis.n_unowned();
    if n_unowned > 0 {
        summary += &format!(
            ", leaving {} without an owner",
            count(n_unowned, "partition")
        );
    }
    summary += &format!(": {}", named.join(", "));
    let evidence = rebalances.iter();
    let evidence = evidence.filter_map(|of| occurrence(traffic, of.n, analysis.cause(of)));
    let subject = format!("group {}", group.id);
    Some(Incident {
        summary,
        advice: advice(&rebalances, group.kind).to_owned(),
        scope: scope(group, &group.members),
        figures: vec![
            ("rebalances", rebalances.len() as i64),
            ("duration_ms", span / MILLISECOND),
            ("unowned_partitions", n_unowned as i64),
        ],
        explained_exchanges: disrupted(traffic, group, first.time..=end.saturating_add(AFTERMATH)),
        ..Incident::new(IncidentKind::RebalanceLoop, subject, evidence.collect())
    })
}

/// The advice for the most frequent kind of trigger. A fault outranks the joins that follow it.
fn advice(rebalances: &[Rebalance], kind: Option<GroupKind>) -> &'static str {
    let remedies = || rebalances.iter().filter_map(|of| remedy(&of.trigger, kind));
    let mut counts = std::collections::BTreeMap::new();
    remedies().for_each(|remedy| *counts.entry(remedy).or_insert(0_usize) += 1);
    let most_frequent = counts.into_iter().max_by_key(|&(_, n)| n);
    most_frequent.map_or(RESTARTS, |(remedy, _)| remedy)
}

const RESTARTS: &str = "find out why the consumer restarts, and keep one consumer open instead of \
    creating it anew; with group.instance.id, a quick restart causes no rebalance";

fn remedy(trigger: &Trigger, kind: Option<GroupKind>) -> Option<&'static str> {
    Some(match trigger {
        Trigger::Joined | Trigger::Restarted | Trigger::SecondRound => return None,
        Trigger::Left { .. } | Trigger::Dropped => RESTARTS,
        Trigger::PollTimeout => "raise max.poll.interval.ms, or do less work between polls",
        Trigger::SessionExpired if kind == Some(GroupKind::Classic) => {
            "look for crashes, long pauses or network faults in the consumer, or raise \
             session.timeout.ms"
        }
        Trigger::SessionExpired => {
            "look for crashes, long pauses or network faults in the consumer, or raise the \
             broker's group.consumer.session.timeout.ms"
        }
        Trigger::Rejected { .. } => {
            "look in the coordinator's log for why it drops members or starts generations without \
             them, and check that each group.instance.id is unique"
        }
        Trigger::SubscriptionChanged | Trigger::MetadataChanged => {
            "subscribe once rather than repeatedly, and narrow any pattern that matches \
             short-lived topics"
        }
        Trigger::Requested { .. } | Trigger::Unknown => {
            "look in the coordinator's log for the reason of each rebalance, and in the \
             application for calls to subscribe() or enforceRebalance()"
        }
    })
}
