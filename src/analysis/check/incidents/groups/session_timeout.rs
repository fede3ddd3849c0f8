//! `session-timeout`: a member that is still running is evicted because it sent nothing for longer
//! than its session timeout.

use std::collections::{BTreeMap, BTreeSet};

use super::evidence::{
    AFTERMATH, consequences, departure, library, scope, session_timeout_setting, silence,
};
use crate::analysis::check::incidents::{
    incident::Incident,
    kind::IncidentKind,
    libraries::Library,
    phrases::{alternatives, duration, list},
    requests::wording::times,
    traffic::Traffic,
};
use crate::analysis::history::{
    groups::{GroupAnalysis, GroupEventKind, Member},
    periods::Period,
};
use crate::protocol::event::{MILLISECOND, SECOND};

/// Stands for the timeout of a member whose join was not captured: `group.min.session.timeout.ms`.
const MIN_SESSION_TIMEOUT: i64 = 6 * SECOND;

pub(super) struct Eviction<'g> {
    member: &'g Member,
    /// The exchange that shows it.
    n: u32,
    silent_since: i64,
    time: i64,
}

/// The evictions by member index, apart from poll timeouts. A member that closed its connection has
/// stopped.
pub(super) fn evictions<'g>(
    traffic: &Traffic<'_>,
    analysis: &GroupAnalysis<'g>,
) -> BTreeMap<usize, Eviction<'g>> {
    let group = analysis.group;
    let gone = group.events.iter().filter_map(|event| {
        let GroupEventKind::Gone { since, timeout_ms: Some(_) } = event.what else {
            return None;
        };
        let (connection, n) = group.members.get(event.member?)?.last_request?;
        let connection = traffic.endings.connection(connection)?;
        let close = connection.client_close().or(connection.server_close().map(|(time, _)| time));
        // In a crash loop, the connections of dead members can stay open.
        let is_used_again = connection.last_exchange().is_some_and(|it| it.time() > event.time);
        let is_open = close.is_none_or(|time| time > event.time);
        let is_running = (is_used_again || is_open && analysis.loops.is_empty())
            && traffic.index.exchange(n as usize)?.response.is_some();
        is_running.then_some((event.member?, event.n, Period::new(since, event.time)))
    });
    let members = group.members.iter().enumerate();
    let rejected = members.filter_map(|(at, member)| {
        let (n, silence) = member.silence_before_eviction?;
        Some((at, n, silence))
    });
    let evictions = gone.chain(rejected).filter_map(|(at, n, silence)| {
        let member = group.members.get(at)?;
        let timeout = member.session_timeout_ms.map(|ms| ms.saturating_mul(MILLISECOND));
        let eviction = Eviction { member, n, silent_since: silence.start, time: silence.end };
        (eviction.silence() >= timeout.unwrap_or(MIN_SESSION_TIMEOUT)).then_some((at, eviction))
    });
    let mut evictions = BTreeMap::from_iter(evictions);
    for timeout in &analysis.poll_timeouts {
        evictions.remove(&timeout.member);
    }
    evictions
}

impl Eviction<'_> {
    fn silence(&self) -> i64 {
        self.time.saturating_sub(self.silent_since)
    }
}

pub(super) fn incident(
    traffic: &Traffic<'_>,
    analysis: &GroupAnalysis<'_>,
    evictions: &BTreeMap<usize, Eviction<'_>>,
) -> Option<Incident> {
    let group = analysis.group;
    let members = || evictions.values().map(|it| it.member);
    let longest = evictions.values().map(Eviction::silence).max()?;
    let timeout_ms = members().filter_map(|it| it.session_timeout_ms).min();
    let timeout = timeout_ms.map(|ms| format!(" of {}", duration(ms.saturating_mul(MILLISECOND))));
    let periods = evictions
        .values()
        .map(|it| Period::new(it.silent_since, it.time.saturating_add(AFTERMATH)));
    let absences = evictions.values();
    let absences = absences
        .filter_map(|it| silence(traffic, it.member, Period::new(it.silent_since, it.time)));
    let library = library(traffic, members());
    let evidence = evictions.iter().filter_map(|(&at, it)| {
        let (name, silence) = (analysis.member_name(at), duration(it.silence()));
        departure(traffic, it.n, format!("{name} was evicted after {silence} of silence"))
    });
    let figures = [
        ("timeouts", Some(evictions.len() as i64)),
        ("session_timeout_ms", timeout_ms),
        ("max_silence_ms", Some(longest / MILLISECOND)),
    ];
    Some(Incident {
        summary: format!(
            "the coordinator evicted {} after up to {} without a heartbeat, longer than the session timeout{} ({})",
            list(BTreeSet::from_iter(members().map(Member::client))),
            duration(longest),
            timeout.unwrap_or_default(),
            times(evictions.len()),
        ),
        advice: alternatives(&[
            remedy(library),
            &session_timeout_setting("raise ", group.kind, library),
        ]),
        scope: scope(group, members()),
        figures: figures.into_iter().filter_map(|(name, value)| Some((name, value?))).collect(),
        absences: absences.collect(),
        primary: evictions.values().position(|eviction| eviction.silence() == longest),
        periods: evictions
            .values()
            .map(|eviction| Period::new(eviction.silent_since, eviction.time))
            .collect(),
        explained_exchanges: consequences(traffic, analysis, periods),
        ..Incident::new(
            IncidentKind::SessionTimeout,
            format!("group {}", group.id),
            evidence.collect(),
        )
    })
}

/// What stops heartbeats depends on where the library sends them from.
fn remedy(library: Library) -> &'static str {
    match library {
        Library::KafkaJs => "call heartbeat() during slow handlers",
        Library::Aiokafka => "keep blocking work off the event loop, which sends the heartbeats",
        Library::Other | Library::Unknown => "keep slow work off the thread that sends heartbeats",
        _ => "find what pauses the whole process, since heartbeats do not wait for the handler",
    }
}
