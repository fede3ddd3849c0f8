//! `poll-timeout`: a consumer loses its partitions because it does not poll in time.

use std::collections::BTreeSet;

use super::evidence::{REBALANCE_NOTICE, consequences, departure, leave, library, scope, silence};
use crate::analysis::check::incidents::{
    figure::Figure,
    incident::Incident,
    kind::IncidentKind,
    phrases::{alternatives, list},
    settings::Setting,
    traffic::Traffic,
};
use crate::analysis::history::{
    defaults::RETRY_BACKOFF_MAX,
    groups::{GroupAnalysis, Member, PollTimeout, PollTimeoutSign},
    libraries::Library,
    periods::Period,
};
use crate::protocol::event::{MILLISECOND, Text, duration, times};
use crate::protocol::schema::{
    ApiKey,
    error_codes::{UNKNOWN_TOPIC_ID, UNKNOWN_TOPIC_OR_PARTITION},
};

pub(super) fn incident(traffic: &Traffic<'_>, analysis: &GroupAnalysis<'_>) -> Option<Incident> {
    let group = analysis.group;
    let timeouts = &analysis.poll_timeouts;
    let (first, last) = timeouts.first().zip(timeouts.last())?;
    let members: Vec<&Member> =
        timeouts.iter().filter_map(|timeout| group.members.get(timeout.member)).collect();
    let clients: BTreeSet<&str> = members.iter().map(|member| member.client()).collect();
    let interval_ms = timeouts.iter().filter_map(|timeout| timeout.interval_ms).min();
    let absence = timeouts.iter().filter_map(|timeout| timeout.absence).max();

    let library = library(traffic, members.iter().copied());
    let is_stated = timeouts.iter().any(|timeout| timeout.sign == PollTimeoutSign::Stated);
    // What aiokafka sends is the limit only for a rebalance that it has missed.
    let is_limit_unknown = library == Library::Aiokafka
        && timeouts.iter().any(|timeout| timeout.sign != PollTimeoutSign::MissedRebalance);
    let limit_ms = if is_limit_unknown { None } else { interval_ms };
    let origin = if library.name(Setting::PollInterval).is_some() { "" } else { "sent as " };
    let mut summary = format!(
        "{} {} {}exceeded {}{} and dropped out of the group {}",
        if clients.len() == 1 { "client" } else { "clients" },
        list(&clients),
        if is_stated { "" } else { "apparently " },
        library.name(Setting::PollInterval).unwrap_or("the poll interval"),
        limit_ms.map_or_default(|ms| format!(
            " ({origin}{})",
            duration(ms.saturating_mul(MILLISECOND))
        )),
        times(timeouts.len()),
    );
    if let Some(absence) = absence {
        summary += &format!(", rejoining up to {} later", duration(absence));
    }
    let figures = [
        (Figure::Timeouts, Some(timeouts.len() as i64)),
        (Figure::MaxPollIntervalMs, limit_ms),
        (Figure::MaxAbsenceMs, absence.map(|nanos| nanos / MILLISECOND)),
    ];

    // The consumer's late commit fails when it resumes, and its return is another rebalance.
    let end = last.time.saturating_add(absence.unwrap_or(0)).saturating_add(REBALANCE_NOTICE);
    let explained_exchanges =
        consequences(traffic, analysis, std::iter::once(Period::new(first.time, end)));
    // A poll timeout that no member stated assumes that the capture missed no commit or join during
    // the poll interval.
    let absences = timeouts.iter().filter(|_| !is_stated).filter_map(|timeout| {
        let member = group.members.get(timeout.member)?;
        let start = timeout.time.saturating_sub(timeout.interval_ms?.saturating_mul(MILLISECOND));
        silence(traffic, member, Period::new(start.max(member.first), timeout.time))
    });
    let evidence = timeouts.iter().filter_map(|timeout| match timeout.sign {
        PollTimeoutSign::Stated | PollTimeoutSign::Left => {
            traffic.cite(timeout.n, leave(), detail(analysis, timeout))
        }
        _ => departure(traffic, timeout.n, detail(analysis, timeout)),
    });
    let subject = Text::named("group", &group.id);
    Some(Incident {
        summary,
        advice: alternatives(&[
            &library.mention("lower ", Setting::MaxPollRecords),
            &library.mention("raise ", Setting::PollInterval),
            "move slow work off the polling thread",
        ]),
        scope: scope(group, members),
        figures: figures.into_iter().filter_map(|(name, value)| Some((name, value?))).collect(),
        absences: absences.collect(),
        primary: timeouts.iter().position(|timeout| timeout.sign == PollTimeoutSign::Stated),
        periods: timeouts
            .iter()
            .map(|timeout| {
                Period::new(timeout.time, timeout.time.saturating_add(timeout.absence.unwrap_or(0)))
            })
            .collect(),
        lead: interval_ms.unwrap_or(0).max(0).saturating_mul(MILLISECOND),
        explained_exchanges,
        awaits_topic: timeouts.iter().all(|timeout| awaits_topic(traffic, timeout)),
        ..Incident::new(IncidentKind::PollTimeout, subject, evidence.collect())
    })
}

/// Whether commits for an unknown topic were refused throughout the later half of the poll interval.
fn awaits_topic(traffic: &Traffic<'_>, timeout: &PollTimeout) -> bool {
    let exchange = traffic.index.exchange(timeout.n as usize);
    let connection = exchange.and_then(|it| traffic.endings.connection(it.connection));
    let Some((connection, ms)) = connection.zip(timeout.interval_ms) else { return false };
    let interval = ms.saturating_mul(MILLISECOND);
    let later_half = Period::new(timeout.time.saturating_sub(interval / 2), timeout.time);
    let is_unknown = |&code: &i16| matches!(code, UNKNOWN_TOPIC_OR_PARTITION | UNKNOWN_TOPIC_ID);
    let refused = connection.exchanges().filter(|it| {
        it.api_key() == ApiKey::OFFSET_COMMIT
            && later_half.contains(it.time())
            && traffic.index.sent_errors(it).iter().any(is_unknown)
    });
    // Automatic commits do not block the consumer, and come less often than retries.
    refused.count() as i64 > later_half.length() / (2 * RETRY_BACKOFF_MAX)
}

fn detail(analysis: &GroupAnalysis<'_>, timeout: &PollTimeout) -> Text {
    let what = match timeout.sign {
        PollTimeoutSign::Stated => "left because its poll timeout expired",
        PollTimeoutSign::Left => "left without a reason after a whole poll interval",
        PollTimeoutSign::Paused => "stopped its heartbeats after a whole poll interval",
        PollTimeoutSign::MissedRebalance => "sent heartbeats but did not rejoin in time",
    };
    let member = analysis.member_name(timeout.member);
    match timeout.absence {
        Some(absence) => member + format!(" {what}; it rejoined {} later", duration(absence)),
        None => member + " " + what,
    }
}
