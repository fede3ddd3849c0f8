//! `poll-timeout`: a consumer loses its partitions because it does not poll in time.

use std::collections::BTreeSet;

use super::evidence::{AFTERMATH, disrupted, occurrence, scope};
use crate::{
    check::incidents::{
        incident::Incident,
        kind::IncidentKind,
        phrases::{MILLISECOND, count, duration, list},
        traffic::Traffic,
    },
    stats::{GroupAnalysis, Member, PollTimeout, PollTimeoutSign, software},
};

pub(super) fn detect(traffic: &Traffic<'_>) -> Vec<Incident> {
    let groups = traffic.groups().iter().map(GroupAnalysis::of);
    groups
        .filter_map(|analysis| incident(traffic, &analysis))
        .collect()
}

fn incident(traffic: &Traffic<'_>, analysis: &GroupAnalysis<'_>) -> Option<Incident> {
    let (group, timeouts) = (analysis.group, &analysis.poll_timeouts);
    let (first, last) = timeouts.first().zip(timeouts.last())?;
    let members = timeouts
        .iter()
        .filter_map(|of| group.members.get(of.member));
    let members: Vec<&Member> = members.collect();
    let clients: BTreeSet<&str> = members.iter().map(|member| member.client()).collect();
    let interval_ms = timeouts.iter().filter_map(|of| of.interval_ms).min();
    let absence = timeouts.iter().filter_map(|of| of.absence).max();

    let is_stated = timeouts.iter().any(|of| of.sign == PollTimeoutSign::Stated);
    let mut summary = format!(
        "{} {} {}exceeded max.poll.interval.ms{} and dropped out of the group {}",
        if clients.len() == 1 {
            "client"
        } else {
            "clients"
        },
        list(&clients),
        if is_stated { "" } else { "apparently " },
        interval_ms.map_or(String::new(), |ms| format!(
            " ({})",
            duration(ms.saturating_mul(MILLISECOND))
        )),
        count(timeouts.len(), "time"),
    );
    if let Some(absence) = absence {
        summary += &format!(", rejoining up to {} later", duration(absence));
    }
    let figures = [
        ("timeouts", Some(timeouts.len() as i64)),
        ("max_poll_interval_ms", interval_ms),
        ("max_absence_ms", absence.map(|nanos| nanos / MILLISECOND)),
    ];

    // The consumer's late commit fails when it resumes, and its return is another rebalance.
    let end = last
        .time
        .saturating_add(absence.unwrap_or(0))
        .saturating_add(AFTERMATH);
    let period = first.time..=end;
    let rebalances = analysis
        .rebalances
        .iter()
        .filter(|of| period.contains(&of.time));
    let mut explained_exchanges: Vec<u32> = rebalances.map(|of| of.n).collect();
    explained_exchanges.extend(disrupted(traffic, group, period));
    let evidence = timeouts.iter();
    let evidence = evidence.filter_map(|of| occurrence(traffic, of.n, detail(analysis, of)));
    let subject = format!("group {}", group.id);
    Some(Incident {
        summary,
        advice: advice(traffic, members.first()?).to_owned(),
        scope: scope(group, members),
        figures: figures
            .into_iter()
            .filter_map(|(name, value)| Some((name, value?)))
            .collect(),
        explained_exchanges,
        ..Incident::new(IncidentKind::PollTimeout, subject, evidence.collect())
    })
}

fn detail(analysis: &GroupAnalysis<'_>, timeout: &PollTimeout) -> String {
    let what = match timeout.sign {
        PollTimeoutSign::Stated => "left because its poll timeout expired",
        PollTimeoutSign::Left => "left without a reason after a whole poll interval",
        PollTimeoutSign::Paused => "stopped its heartbeats after a whole poll interval",
        PollTimeoutSign::MissedRebalance => "sent heartbeats but did not rejoin in time",
    };
    let member = analysis.member_name(timeout.member);
    match timeout.absence {
        Some(absence) => format!("{member} {what}; it rejoined {} later", duration(absence)),
        None => format!("{member} {what}"),
    }
}

fn advice(traffic: &Traffic<'_>, member: &Member) -> &'static str {
    let connection = member.last_request.map(|(connection, _)| connection);
    let software = software(traffic.session, traffic.index, &|of| {
        Some(of.connection) == connection
    });
    // Its bindings report their own names.
    let is_librdkafka = software
        .values()
        .any(|of| of.name.contains("rdkafka") || of.name.starts_with("confluent-kafka"));
    match is_librdkafka {
        true => "raise max.poll.interval.ms, or consume fewer records per call and poll more often",
        false => {
            "lower max.poll.records, raise max.poll.interval.ms, or move slow work off the polling thread"
        }
    }
}
