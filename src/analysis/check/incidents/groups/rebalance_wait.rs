//! `rebalance-wait`: a rebalance or an assignment waits unusually long for one member.

use std::collections::HashSet;

use super::evidence::{
    REBALANCE_NOTICE, consequences, departure, library, scope, sender, session_timeout_setting,
    silence, static_membership,
};
use super::{idleness::Idleness, session_timeout::may_have_other_coordinator};
use crate::analysis::check::{
    Who,
    evidence::{Evidence, FieldRef},
    incidents::{
        figure::Figure, incident::Incident, kind::IncidentKind, libraries::Library,
        phrases::alternatives, settings::Setting, traffic::Traffic,
    },
};
use crate::analysis::history::{
    Absence, Subject,
    groups::{GroupAnalysis, GroupKind, Holdup, Member, MemberWait},
    offsets::latest,
    periods::Period,
    waits::allowed_wait,
};
use crate::protocol::event::{MILLISECOND, Text, duration};
use crate::protocol::schema::{ApiKey, error_codes::*};

/// Reports a group's longest wait for a member, and counts the other waits. Omits the waits that
/// `poll-timeout`, `session-timeout` (the `evicted` members) or `rebalance-loop` already explain.
pub(super) fn incident(
    traffic: &Traffic<'_>,
    analysis: &GroupAnalysis<'_>,
    evicted: impl Iterator<Item = usize>,
) -> Option<Incident> {
    let group = analysis.group;
    let timed_out: HashSet<usize> =
        analysis.poll_timeouts.iter().map(|timeout| timeout.member).chain(evicted).collect();
    let mut waits = analysis.waits(traffic.index);
    let mut idleness = Idleness::default();
    waits.retain(|wait| {
        let is_silence =
            matches!(wait.holdup, Holdup::Session | Holdup::Takeover | Holdup::Vanished(_));
        let member = wait.member.and_then(|member_idx| group.members.get(member_idx));
        let has_moved = member.is_some_and(|member| has_lost_coordinator(traffic, member));
        let is_explained = wait.member.is_some_and(|member_idx| timed_out.contains(&member_idx))
            || (is_silence && (has_moved || analysis.is_in_loop(wait.period.end)));
        let is_harmful = match &wait.holdup {
            Holdup::Vanished(partitions) => {
                let has_stopped = |member| {
                    traffic.history.reach().served.has_all_brokers()
                        && idleness.stops_at(traffic, member, wait.period.start)
                };
                (has_kept_coordinator(traffic, analysis, wait) || member.is_some_and(has_stopped))
                    && has_grown(traffic, partitions, wait)
            }
            _ => true,
        };
        !is_explained && is_harmful && !is_overdue(traffic, wait)
    });
    let longest = waits.iter().max_by_key(|wait| wait.duration())?;
    let member = longest.member.and_then(|member_idx| group.members.get(member_idx));
    let mut summary = describe(traffic, analysis, longest);
    if waits.len() > 1 {
        summary += format!(". This is the longest of {} waits", waits.len());
    }
    let library = match member.filter(|member| member.last_request.is_some()) {
        Some(member) => library(traffic, [member]),
        None => library(traffic, &group.members),
    };
    let evidence =
        waits.iter().filter_map(|wait| cite(traffic, wait, describe(traffic, analysis, wait)));
    let periods = waits.iter().map(|wait| {
        Period::new(wait.period.start, wait.period.end.saturating_add(REBALANCE_NOTICE))
    });
    let figures = [
        (Figure::Waits, Some(waits.len() as i64)),
        (Figure::LongestMs, Some(longest.duration() / MILLISECOND)),
        (Figure::SessionTimeoutMs, member.and_then(|member| member.session_timeout_ms)),
    ];
    let awaited = waits.iter().filter_map(|wait| group.members.get(wait.member?));
    let incident = Incident {
        summary: summary.into(),
        advice: advice(&longest.holdup, group.kind, library),
        scope: scope(group, &group.members),
        who: Some(Who::of(awaited.map(sender))),
        figures: figures.into_iter().filter_map(|(name, value)| Some((name, value?))).collect(),
        periods: waits.iter().map(|wait| wait.period).collect(),
        lead: member.map_or(0, |member| longest.period.start.saturating_sub(member.last).max(0)),
        absences: absence(traffic, longest, member).into_iter().collect(),
        explained_exchanges: consequences(traffic, analysis, periods),
        ..Incident::new(
            IncidentKind::RebalanceWait,
            Text::named("group", &group.id),
            evidence.collect(),
        )
    };
    let subjects = [Subject::Group(group.id.clone())];
    Some(incident.naming_exchange(longest.n).after_last_change(
        traffic,
        &subjects,
        longest.period.start,
    ))
}

/// The evidence of a wait for a member: the late response, the timeout of an unanswered JoinGroup,
/// or the assignment or status in a heartbeat response.
fn cite(traffic: &Traffic<'_>, wait: &MemberWait, detail: impl Into<Text>) -> Option<Evidence> {
    let exchange = traffic.index.exchange(wait.n as usize)?;
    let field = match wait.holdup {
        Holdup::Topics(_) => FieldRef::response(&["StatusDetail", "Status"]),
        Holdup::Takeover | Holdup::Vanished(_) | Holdup::Revocation => {
            return departure(traffic, wait.n, detail);
        }
        _ if exchange.response.is_some() || exchange.api_key() != ApiKey::JOIN_GROUP => {
            return Some(Evidence::wait(&exchange, detail));
        }
        _ => FieldRef::request(&["RebalanceTimeoutMs", "SessionTimeoutMs"]),
    };
    Some(Evidence::field(&exchange, field, detail))
}

/// Whether the last response to a member said that its coordinator was moving. The member's silence
/// is then due to that broker's restart or failure, and does not show that the member stopped.
fn has_lost_coordinator(traffic: &Traffic<'_>, member: &Member) -> bool {
    let last = member.last_request.and_then(|(_, n)| traffic.index.exchange(n as usize));
    let is_move = |code: &i16| {
        matches!(*code, NOT_COORDINATOR | COORDINATOR_NOT_AVAILABLE | COORDINATOR_LOAD_IN_PROGRESS)
    };
    last.is_some_and(|last| traffic.index.sent_errors(&last).iter().any(is_move))
}

/// Whether the coordinator that last heard the member of a wait is the one that ended the wait.
fn has_kept_coordinator(
    traffic: &Traffic<'_>,
    analysis: &GroupAnalysis<'_>,
    wait: &MemberWait,
) -> bool {
    let group = analysis.group;
    let server = |n: u32| Some(traffic.index.exchange(n as usize)?.server());
    let last = wait.member.and_then(|member_idx| group.members.get(member_idx)?.last_request);
    last.is_some_and(|(_, n)| server(n) == server(wait.n))
        && !may_have_other_coordinator(traffic, &group.id, wait.n, wait.period)
}

/// Whether records were written to any of `partitions` during a wait. If their producers are not
/// captured, the first fetch afterwards shows that.
fn has_grown(traffic: &Traffic<'_>, partitions: &[(Box<str>, i32)], wait: &MemberWait) -> bool {
    let offsets = traffic.history.offsets();
    let Period { start, end } = wait.period;
    let mut logs = offsets.logs.iter().filter(|&(&(_, partition), _)| {
        let topic = offsets.reader.topic(partition);
        partitions.iter().any(|(other, index)| *index == partition.index && **other == *topic)
    });
    logs.any(|(_, log)| {
        let first_after =
            |time| log.watermarks.get(log.watermarks.partition_point(|it| it.time < time));
        let before =
            log.watermarks.iter().take_while(|it| it.time < start + REBALANCE_NOTICE).last();
        let is_written =
            latest(&log.appends, end).is_some_and(|it| it.time > start + REBALANCE_NOTICE);
        is_written || before.zip(first_after(end)).is_some_and(|(old, new)| old.high < new.high)
    })
}

/// Whether a JoinGroup has outlasted its rebalance timeout, so that the coordinator is at fault.
fn is_overdue(traffic: &Traffic<'_>, wait: &MemberWait) -> bool {
    let request = traffic.index.exchange(wait.n as usize);
    let pending = request.filter(|request| request.response.is_none());
    pending.is_some_and(|request| {
        wait.duration() > allowed_wait(traffic.session, traffic.index, &request)
    })
}

/// The period in which the capture must have missed nothing for a wait to be real; `None` if a late
/// response proves the wait by itself.
fn absence(traffic: &Traffic<'_>, wait: &MemberWait, member: Option<&Member>) -> Option<Absence> {
    let request = traffic.index.exchange(wait.n as usize)?;
    match wait.holdup {
        _ if request.response.is_none() => Some(Absence {
            period: wait.period,
            client: Some(traffic.index.connection(request.connection)?.client.addr),
            server: Some(request.server()),
        }),
        // A leave would have come in place of the next heartbeat.
        Holdup::Session => {
            let last = member?.last.min(wait.period.start);
            // A leave is a request, so a gap in the responses alone cannot hide it.
            let connection = traffic.endings.connection(member?.last_request?.0)?;
            let harmless =
                connection.tcp.jumps.last().filter(|_| connection.info.counts.a.lost == 0);
            let start = harmless.map_or(last, |gap| last.max(gap.end().saturating_add(1)));
            silence(traffic, member?, Period::new(start, last.saturating_add(REBALANCE_NOTICE)))
        }
        Holdup::Takeover | Holdup::Vanished(_) | Holdup::Revocation => {
            silence(traffic, member?, wait.period)
        }
        Holdup::Rejoin | Holdup::Sync | Holdup::Unseen | Holdup::Topics(_) => None,
    }
}

fn describe(traffic: &Traffic<'_>, analysis: &GroupAnalysis<'_>, wait: &MemberWait) -> Text {
    let name = wait.member.map_or_default(|member_idx| analysis.member_name(member_idx));
    let member = wait.member.and_then(|member_idx| analysis.group.members.get(member_idx));
    let at_least = if wait.is_over { "" } else { "at least " };
    let time = format!("{at_least}{}", duration(wait.duration()));
    let session = || {
        let timeout = member
            .and_then(|member| member.session_timeout_ms)
            .map(|ms| format!(" ({})", duration(ms.saturating_mul(MILLISECOND))));
        let silence = super::evidence::describe_silence(traffic, member);
        let start = Text::from(format!("the session timeout{} of ", timeout.unwrap_or_default()));
        start + &name + format!(", which {silence}")
    };
    let timed = |words: &str| Text::from(format!("{words} {time}"));
    let waited = timed("a rebalance waited") + " for ";
    match &wait.holdup {
        Holdup::Session => waited + session(),
        Holdup::Takeover => {
            timed("partitions went unread for") + ", until " + session() + ", had passed"
        }
        Holdup::Vanished(_) => {
            let silence = super::evidence::describe_silence(traffic, member);
            timed("partitions went unread for up to") + ", after " + name + " " + silence
        }
        Holdup::Rejoin => waited + name + " to rejoin",
        Holdup::Sync => waited + "the assignment from its leader, " + name,
        Holdup::Revocation => timed("partitions waited") + " for " + name + " to give them up",
        Holdup::Unseen => waited + "a member whose requests are not in the capture",
        Holdup::Topics(status) => {
            let status = format!("; the coordinator says \"{status}\"");
            name + timed(" was assigned no tasks for") + status
        }
    }
}

fn advice(holdup: &Holdup, kind: Option<GroupKind>, library: Library) -> String {
    match holdup {
        Holdup::Session | Holdup::Takeover | Holdup::Vanished(_) => alternatives(&[
            "close the consumer before its process ends so that it leaves the group",
            &static_membership("let its successor take its place with ", kind, library),
            &session_timeout_setting("lower ", kind, library),
        ]),
        Holdup::Rejoin | Holdup::Revocation => format!(
            "shorten that member's work between polls and in its rebalance callback, as it gives \
             up its partitions only afterwards{}",
            library.mention("; lower ", Setting::MaxPollRecords),
        ),
        Holdup::Sync => "find what delays the leader between JoinGroup and SyncGroup, where it \
                         fetches the topics' metadata and runs the assignor"
            .to_owned(),
        Holdup::Unseen => "capture at the coordinator, or read its log, to find the member that \
                           was slow to rejoin or did not leave"
            .to_owned(),
        Holdup::Topics(_) => "create the topics that the coordinator names, with the partitions \
                              that the topology needs"
            .to_owned(),
    }
}
