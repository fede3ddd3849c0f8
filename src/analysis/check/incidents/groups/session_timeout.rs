//! `session-timeout`: a member that is still running is evicted because it sent nothing for longer
//! than its session timeout. If the member's join was not captured, the timeout is taken to be
//! `group.min.session.timeout.ms`.

use std::collections::{BTreeMap, BTreeSet};

use super::evidence::{
    REBALANCE_NOTICE, consequences, departure, library, scope, session_timeout_setting, silence,
};
use crate::analysis::check::incidents::{
    figure::Figure,
    incident::Incident,
    kind::IncidentKind,
    libraries::Library,
    phrases::{alternatives, list},
    traffic::Traffic,
};
use crate::analysis::history::{
    defaults::MIN_SESSION_TIMEOUT,
    groups::{GroupAnalysis, GroupEventKind, Member},
    periods::Period,
};
use crate::protocol::event::{MILLISECOND, Text, duration, times};
use crate::protocol::schema::{ApiKey, ApiProperty};
use crate::source::session::Entity;

pub(super) struct Eviction<'g> {
    member: &'g Member,
    /// The number of the exchange that shows the eviction.
    n: u32,
    /// From the member's last accepted request until the capture shows its eviction.
    silence: Period,
}

/// The running members whose sessions expired, by member index. Omits members that had a poll
/// timeout, and members that closed their connection and so had stopped.
pub(super) fn evictions<'g>(
    traffic: &Traffic<'_>,
    analysis: &GroupAnalysis<'g>,
) -> BTreeMap<usize, Eviction<'g>> {
    let group = analysis.group;
    let gone = group.events.iter().filter_map(|event| {
        let GroupEventKind::Gone { since, timeout_ms: Some(_) } = event.what else {
            return None;
        };
        let member = group.members.get(event.member?)?;
        let (connection, n) = member.last_request?;
        let connection = traffic.endings.connection(connection)?;
        let close = connection.client_close().or(connection.server_close().map(|(time, _)| time));
        // In a crash loop, the connections of dead members can stay open.
        let is_used_again = connection.last_exchange().is_some_and(|last| last.time() > event.time);
        let is_open = close.is_none_or(|time| time > event.time);
        let is_running = is_used_again || is_open && analysis.loops.is_empty();
        let answered = traffic.index.exchange(n as usize)?.response?.time;
        let mut silence = Period::new(since, event.time);
        if member.silence_before_eviction.is_none() {
            // A member is not silent while it waits for a response, or joins under a new member id.
            let mut later = connection.exchanges().filter(|it| it.n > n);
            let rejoined = later.find(|it| it.api_key() == ApiKey::JOIN_GROUP);
            let unheard = Period::new(answered, rejoined.map_or(i64::MAX, |it| it.time()));
            silence = silence.intersection(unheard);
        }
        is_running.then_some((event.member?, event.n, silence))
    });
    let members = group.members.iter().enumerate();
    let rejected = members.filter_map(|(member_idx, member)| {
        let (n, silence) = member.silence_before_eviction?;
        Some((member_idx, n, silence))
    });
    let mut evictions: BTreeMap<_, _> = gone
        .chain(rejected)
        .filter_map(|(member_idx, n, silence)| {
            let member = group.members.get(member_idx)?;
            let timeout = member.session_timeout_ms.map(|ms| ms.saturating_mul(MILLISECOND));
            let eviction = Eviction { member, n, silence };
            (eviction.silence.length() >= timeout.unwrap_or(MIN_SESSION_TIMEOUT))
                .then_some((member_idx, eviction))
        })
        .collect();
    for timeout in &analysis.poll_timeouts {
        evictions.remove(&timeout.member);
    }
    evictions
}

/// Whether the group may have moved to an uncaptured broker during the silence that exchange `n`
/// ends: the cluster changed, and no other member was heard in its middle half.
pub(super) fn may_have_other_coordinator(
    traffic: &Traffic<'_>,
    group_id: &str,
    n: u32,
    silence: Period,
) -> bool {
    let brokers = traffic.history.brokers();
    let has_changed = traffic.cluster_at(n).is_some_and(|it| brokers.has_change(it, silence))
        || brokers.events.iter().any(|event| event.absence().overlaps(silence));
    if !has_changed || traffic.history.reach().served.has_all_brokers() {
        return false;
    }
    let middle =
        Period::new(silence.start + silence.length() / 4, silence.end - silence.length() / 4);
    let heartbeats = ApiKey::having(ApiProperty::Heartbeat).flat_map(|api| traffic.of_api(api));
    !heartbeats
        .filter(|it| middle.contains(it.time()) && it.is_accepted())
        .any(|it| traffic.session.entity_ids(&it, Entity::Group).iter().any(|id| id == group_id))
}

pub(super) fn incident(
    traffic: &Traffic<'_>,
    analysis: &GroupAnalysis<'_>,
    evictions: &BTreeMap<usize, Eviction<'_>>,
) -> Option<Incident> {
    let group = analysis.group;
    let mut evictions = BTreeMap::from_iter(evictions);
    evictions.retain(|_, it| !may_have_other_coordinator(traffic, &group.id, it.n, it.silence));
    let members = || evictions.values().map(|eviction| eviction.member);
    let longest = evictions.values().map(|eviction| eviction.silence.length()).max()?;
    let timeout_ms = members().filter_map(|member| member.session_timeout_ms).min();
    let timeout = timeout_ms.map(|ms| format!(" of {}", duration(ms.saturating_mul(MILLISECOND))));
    let periods = evictions.values().map(|eviction| {
        Period::new(eviction.silence.start, eviction.silence.end.saturating_add(REBALANCE_NOTICE))
    });
    let absences = evictions
        .values()
        .filter_map(|eviction| silence(traffic, eviction.member, eviction.silence));
    let library = library(traffic, members());
    let evidence = evictions.iter().filter_map(|(&&member_idx, eviction)| {
        let name = analysis.member_name(member_idx);
        let silence = duration(eviction.silence.length());
        departure(traffic, eviction.n, name + format!(" was evicted after {silence} of silence"))
    });
    let figures = [
        (Figure::Timeouts, Some(evictions.len() as i64)),
        (Figure::SessionTimeoutMs, timeout_ms),
        (Figure::MaxSilenceMs, Some(longest / MILLISECOND)),
    ];
    Some(Incident {
        summary: format!(
            "the coordinator evicted {} after up to {} without a heartbeat, longer than the session timeout{} ({})",
            list(members().map(Member::client).collect::<BTreeSet<_>>()),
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
        primary: evictions.values().position(|eviction| eviction.silence.length() == longest),
        periods: evictions.values().map(|eviction| eviction.silence).collect(),
        explained_exchanges: consequences(traffic, analysis, periods),
        ..Incident::new(
            IncidentKind::SessionTimeout,
            Text::named("group", &group.id),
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
