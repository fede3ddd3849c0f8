//! `rebalance-loop`: a group keeps rebalancing without becoming stable.

use std::collections::BTreeMap;

use super::evidence::{
    REBALANCE_NOTICE, consequences, departure, leave, library, scope, sender,
    session_timeout_setting, static_membership,
};
use crate::analysis::check::{
    Who,
    evidence::{Evidence, FieldRef},
    incidents::{
        figure::Figure,
        incident::Incident,
        kind::IncidentKind,
        libraries::Library,
        phrases::alternatives,
        settings::Setting,
        traffic::{ClientKey, Traffic},
    },
};
use crate::analysis::history::{
    groups::{GroupAnalysis, GroupKind, Rebalance, Trigger},
    periods::Period,
};
use crate::protocol::event::{MILLISECOND, Text, counted, duration, times};
use crate::protocol::schema::error_codes::FENCED_INSTANCE_ID;

/// How many of a rebalance loop's most frequent causes the summary names.
const MAX_NAMED_CAUSES: usize = 2;

pub(super) fn incident(traffic: &Traffic<'_>, analysis: &GroupAnalysis<'_>) -> Option<Incident> {
    let group = analysis.group;
    let loops = analysis.loops.iter().filter_map(|range| analysis.rebalances.get(range.clone()));
    let rebalances: Vec<Rebalance> = loops.flatten().cloned().collect();
    let (first, last) = rebalances.first().zip(rebalances.last())?;
    let end = group.epochs.get(last.epoch)?.start;
    let span = end.saturating_sub(first.time);
    let causes = analysis.count_causes(&rebalances);
    let named: Vec<String> = causes
        .iter()
        .take(MAX_NAMED_CAUSES)
        .map(|(cause, n)| format!("{cause} ({})", times(*n)))
        .collect();
    let mut summary =
        format!("went through {} in {}", counted(rebalances.len(), "rebalance"), duration(span));
    let n_unowned = analysis.n_unowned();
    if n_unowned > 0 {
        summary += &format!(", leaving {} without an owner", counted(n_unowned, "partition"));
    }
    summary += &format!(": {}", named.join(", "));
    let evidence = rebalances
        .iter()
        .filter_map(|rebalance| cite(traffic, rebalance, analysis.cause(rebalance)));
    let has_main_cause = |rebalance: &Rebalance| {
        let cause = analysis.count_causes(std::slice::from_ref(rebalance));
        cause.first().zip(causes.first()).is_some_and(|((cause, _), (main, _))| cause == main)
    };
    let main = rebalances.iter().filter(|rebalance| has_main_cause(rebalance));
    let triggers = main.filter_map(|rebalance| group.members.get(rebalance.member?));
    let subject = Text::named("group", &group.id);
    Some(Incident {
        summary,
        advice: advice(&rebalances, group.kind, library(traffic, &group.members)),
        scope: scope(group, &group.members),
        who: Some(most_frequent(triggers.map(sender))),
        primary: rebalances.iter().position(has_main_cause),
        figures: vec![
            (Figure::Rebalances, rebalances.len() as i64),
            (Figure::DurationMs, span / MILLISECOND),
            (Figure::UnownedPartitions, n_unowned as i64),
        ],
        explained_exchanges: consequences(
            traffic,
            analysis,
            std::iter::once(Period::new(first.time, end.saturating_add(REBALANCE_NOTICE))),
        ),
        ..Incident::new(IncidentKind::RebalanceLoop, subject, evidence.collect())
    })
}

/// The clients that occur more than half as often as the most frequent. A healthy pod may also have
/// been restarted once during the loop.
fn most_frequent<'c>(clients: impl Iterator<Item = ClientKey<'c>>) -> Who {
    let mut counts: BTreeMap<ClientKey<'_>, u64> = BTreeMap::new();
    clients.for_each(|client| *counts.entry(client).or_default() += 1);
    let most = counts.values().copied().max().unwrap_or(0);
    Who::ranked(counts.into_iter().filter(|&(_, n)| 2 * n > most))
}

/// The field that shows the trigger of a rebalance.
fn cite(traffic: &Traffic<'_>, rebalance: &Rebalance, detail: impl Into<Text>) -> Option<Evidence> {
    let field = match rebalance.trigger {
        Trigger::Joined | Trigger::Restarted { .. } => FieldRef::request(&["MemberId"]),
        Trigger::Left { .. } => leave(),
        Trigger::PollTimeout | Trigger::SessionExpired | Trigger::Dropped => {
            return departure(traffic, rebalance.n, detail);
        }
        Trigger::Rejected { code, .. } => FieldRef::error(code),
        Trigger::SubscriptionChanged => FieldRef::request(&[
            "Topics",
            "SubscribedTopicRegex",
            "SubscribedTopicNames",
            "Protocols",
        ]),
        Trigger::MetadataChanged | Trigger::Requested { .. } => {
            FieldRef::request(&["Reason", "MemberId"])
        }
        Trigger::TopicChanged { .. } => FieldRef::request(&["Topics", "TopicNames"]),
        Trigger::ConfigChanged => FieldRef::request(&["ConfigOffset"]),
        Trigger::SecondRound | Trigger::Scheduled | Trigger::Simultaneous | Trigger::Unknown => {
            FieldRef::response(&["GenerationId", "MemberEpoch"])
        }
    };
    traffic.cite(rebalance.n, field, detail)
}

/// The advice for the most frequent trigger of the rebalances. Joins do not count, because a member
/// rejoins after every fault.
fn advice(rebalances: &[Rebalance], kind: Option<GroupKind>, library: Library) -> String {
    let mut counts = BTreeMap::new();
    for remedy in
        rebalances.iter().filter_map(|rebalance| remedy(&rebalance.trigger, kind, library))
    {
        *counts.entry(remedy).or_insert(0_usize) += 1;
    }
    let most_frequent = counts.into_iter().max_by_key(|&(_, n)| n);
    most_frequent.map_or_else(|| restarts(kind, library), |(remedy, _)| remedy)
}

fn restarts(kind: Option<GroupKind>, library: Library) -> String {
    let lead = "; a quick restart causes no rebalance with ";
    "find out why the consumer restarts, and keep one consumer open instead of creating it anew"
        .to_owned()
        + &static_membership(lead, kind, library)
}

fn remedy(trigger: &Trigger, kind: Option<GroupKind>, library: Library) -> Option<String> {
    Some(match trigger {
        Trigger::Joined
        | Trigger::Restarted { .. }
        | Trigger::SecondRound
        | Trigger::TopicChanged { .. }
        | Trigger::Simultaneous
        | Trigger::ConfigChanged
        | Trigger::Scheduled => return None,
        Trigger::Left { .. } | Trigger::Dropped => restarts(kind, library),
        Trigger::PollTimeout => alternatives(&[
            &library.mention("raise ", Setting::PollInterval),
            "do less work between polls",
        ]),
        Trigger::SessionExpired => alternatives(&[
            "find out why the consumer stops without leaving",
            &session_timeout_setting("if it only pauses, raise ", kind, library),
        ]),
        Trigger::Rejected { code: FENCED_INSTANCE_ID, .. } => {
            "give each process its own instance id".to_owned()
                + &static_membership(" with ", kind, library)
        }
        Trigger::Rejected { .. } => {
            "look in the coordinator's log for why it drops members or starts generations without \
             them"
                .to_owned()
        }
        Trigger::SubscriptionChanged | Trigger::MetadataChanged => {
            "subscribe once rather than repeatedly, and narrow any pattern that matches \
             short-lived topics"
                .to_owned()
        }
        Trigger::Requested { .. } | Trigger::Unknown => {
            "look in the coordinator's log for the reason of each rebalance, and in the \
             application for calls that subscribe or force one"
                .to_owned()
        }
    })
}
