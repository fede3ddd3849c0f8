//! `unread-records`: records are appended to a partition of a topic that a group reads, and no
//! member reads them for a long time. The detector relies on elapsed time and the growth of the
//! log, so it also works if the consumer sends nothing.

mod activity;
mod progress;
mod waits;

use std::collections::{BTreeMap, BTreeSet};

use super::{
    backoffs::Backoffs,
    evidence::{Citations, Shown},
};
use crate::analysis::check::incidents::{
    figure::Figure,
    groups,
    incident::{Incident, retain_worst},
    kind::{Impact, IncidentKind},
    libraries::Library,
    phrases::{list, list_partitions},
    settings::Setting,
    traffic::Traffic,
};
use crate::analysis::history::{
    Absence, PartitionOwners, Subject,
    defaults::AUTO_COMMIT_INTERVAL,
    endings::TcpConnection,
    groups::{Group, GroupAnalysis, Holdup, LogEnds, Member},
    offsets::{ClientKey, Offsets, RecordCount, latest},
    periods::Period,
};
use crate::protocol::event::{MILLISECOND, Text, duration};
use crate::protocol::explain::ErrorCode;
use crate::protocol::schema::{ApiKey, Direction};
use crate::source::session::{Exchange, Partition};
use waits::{MIN_WAIT, Obstacle, UnreadSearch, Wait};

/// Reports one incident for each group and each reason why its records went unread.
pub(super) fn detect(traffic: &Traffic<'_>, offsets: &Offsets<'_>) -> Vec<Incident> {
    let attribution = traffic.history.fetch_attribution();
    let log_ends = LogEnds::of(offsets);
    let mut backoffs = Backoffs::new(&traffic.history);
    let mut incidents = Vec::new();
    for owners in PartitionOwners::of_groups(&traffic.history, offsets, attribution) {
        let mut by_obstacle: BTreeMap<Obstacle, Vec<Wait>> = BTreeMap::new();
        let is_reported = |wait: &Wait| {
            let is_backing_off =
                matches!(wait.obstacle, Obstacle::NotFetched | Obstacle::NotProcessed)
                    && wait.period.length().saturating_sub(backoffs.of(wait.partition.topic))
                        < MIN_WAIT;
            !is_backing_off
                && !has_unseen_ending(traffic, &owners, wait)
                && !has_cut_fetch(traffic, &owners, wait)
                && !may_hold_records(traffic, &owners, wait)
                && !is_led_out_of_view(traffic, wait)
        };
        let search = UnreadSearch::new(traffic.index, offsets, attribution, &owners, &log_ends);
        for wait in search.waits(is_reported) {
            by_obstacle.entry(wait.obstacle).or_default().push(wait);
        }
        let mut found = Vec::new();
        for mut waits in by_obstacle.into_values() {
            let is_brief = retain_worst(&mut waits, |wait| wait.is_brief);
            let incident = incident(traffic, offsets, &owners, &waits);
            found.extend(incident.map(|incident| (is_brief, incident.note_if(is_brief))));
        }
        retain_worst(&mut found, |&(is_brief, _)| is_brief);
        incidents.extend(found.into_iter().map(|(_, incident)| incident));
    }
    incidents
}

/// Whether the capture may have dropped the requests with which a partition's owner left or
/// rejoined.
fn has_unseen_ending(traffic: &Traffic<'_>, owners: &PartitionOwners<'_>, wait: &Wait) -> bool {
    let member = owners.group().members.get(wait.ownership.member);
    let request = member.and_then(|member| exchange(traffic, member.last_request?.1));
    let since = wait.ownership.period.start;
    matches!(wait.obstacle, Obstacle::SilentOwner | Obstacle::NoMembers)
        && traffic.history.capture_gaps().hides(&Absence {
            period: Period::new(since, since.saturating_add(AUTO_COMMIT_INTERVAL)),
            client: member.and_then(|member| member.host),
            server: request.map(|request| request.server()),
        })
}

/// Whether the group may have asked for the partition in a Fetch request that was cut short. Any
/// client may fetch for a group whose own fetches are unknown, or whose owner is silent.
fn has_cut_fetch(traffic: &Traffic<'_>, owners: &PartitionOwners<'_>, wait: &Wait) -> bool {
    let group = owners.group();
    let is_fetcher_known = wait.obstacle != Obstacle::SilentOwner
        && traffic.history.fetch_attribution().fetches.contains_key(&*group.id);
    let owner = group.members.get(wait.ownership.member).map(|member| ClientKey {
        id: member.client_id.as_deref().unwrap_or_default(),
        address: member.host,
    });
    let client = if is_fetcher_known { owner } else { None };
    traffic.history.cut_messages().has((ApiKey::FETCH, Direction::Request), client, wait.period)
}

/// Whether the response to the partition's last fetch was cut short, so that the owner may still be
/// busy with any number of records.
fn may_hold_records(traffic: &Traffic<'_>, owners: &PartitionOwners<'_>, wait: &Wait) -> bool {
    let fetches =
        traffic.history.fetch_attribution().fetches_of(&owners.group().id, wait.partition);
    let positions = fetches.iter().filter_map(|&(_, connection)| {
        let fetched = traffic.history.offsets().fetched.get(&(connection, wait.partition))?;
        latest(fetched, wait.period.start)
    });
    let last = positions.max_by_key(|at| at.time).and_then(|at| exchange(traffic, at.n)?.response);
    wait.obstacle == Obstacle::NotFetched && last.is_some_and(|response| response.hides_fields)
}

/// Whether only replication shows the log, at a leader whose clients are not captured.
fn is_led_out_of_view(traffic: &Traffic<'_>, wait: &Wait) -> bool {
    let [_, last] = wait.observed_ends;
    let shown = exchange(traffic, last.n).and_then(|it| traffic.endings.connection(it.connection));
    let is_of_broker = |it: &TcpConnection<'_>| it.is_between_brokers(&traffic.history);
    wait.obstacle == Obstacle::NotFetched
        && shown.filter(|it| is_of_broker(it)).is_some_and(|replication| {
            let others = traffic.endings.connections.iter();
            let mut others = others.filter(|it| it.server().addr == replication.server().addr);
            let is_work = |it: Exchange| matches!(it.api_key(), ApiKey::PRODUCE | ApiKey::FETCH);
            others.all(|it| is_of_broker(it) || !it.exchanges().any(is_work))
        })
}

fn incident(
    traffic: &Traffic<'_>,
    offsets: &Offsets<'_>,
    owners: &PartitionOwners<'_>,
    waits: &[Wait],
) -> Option<Incident> {
    let group = owners.group();
    let longest = waits.iter().max_by_key(|wait| wait.period.length())?;
    let mut evidence = Citations::default();
    let detail = |offset| format!("has unread records before offset {offset}");
    let [_, last] = longest.observed_ends;
    evidence.name(last.n, longest.partition, Shown::LogEnd(last.offset), detail(last.offset));
    for wait in waits {
        for log_end in wait.observed_ends {
            evidence.add(
                log_end.n,
                wait.partition,
                Shown::LogEnd(log_end.offset),
                detail(log_end.offset),
            );
        }
    }
    let kind = IncidentKind::UnreadRecords;
    let subject = Text::named("group", &group.id);
    let mut incident = evidence.incident(traffic, offsets, kind, subject, Some(&group.id));
    let members: BTreeSet<_> = waits.iter().map(|wait| wait.ownership.member).collect();
    let members: Vec<_> = members.iter().filter_map(|&idx| group.members.get(idx)).collect();
    incident.scope.clients = members.iter().filter_map(|it| groups::evidence::client(it)).collect();
    incident.who = None;
    let requests = members.iter().filter_map(|member| member.last_request);
    let library = traffic.library(requests.map(|(connection, _)| connection));

    let partitions: BTreeSet<_> = waits.iter().map(|wait| wait.partition).collect();
    let records = waits.iter().map(|wait| wait.records).sum::<RecordCount>();
    // The log may have grown further than any response shows.
    let bound = if records.is_exact() { "at least " } else { "" };
    let period = longest.period.length();
    let clients = list(members.iter().map(|member| member.client()).collect::<BTreeSet<_>>());
    incident.summary = format!(
        "nobody read {} for {}, while {bound}{} waited: {}",
        list_partitions(partitions.iter().map(|&it| (offsets.reader.topic(it), it.index))),
        duration(period),
        records.text(),
        state(traffic, owners, longest, partitions.len(), &clients),
    );
    if waits.iter().all(|wait| wait.has_ended) {
        incident.summary += "; the group went on afterwards";
    }
    incident.advice = advice(traffic, longest, &partitions, library);
    if waits.iter().all(|wait| wait.may_be_intended) {
        incident.impact = Impact::Waste;
        incident.advice.insert_str(0, "unless the pause is intended, ");
    }
    incident.figures = vec![
        (Figure::Partitions, partitions.len() as i64),
        (Figure::Records, records.most),
        (Figure::DurationMs, period / MILLISECOND),
    ];
    incident.periods = waits.iter().map(|wait| wait.period).collect();
    incident.absences = absences(traffic, longest, group.members.get(longest.ownership.member)?);
    let subjects: Vec<_> = partitions
        .iter()
        .map(|&partition| offsets.identity(partition))
        .map(Subject::Partition)
        .chain([Subject::Group(group.id.clone())])
        .collect();
    let onset = waits.iter().map(|wait| wait.period.start).min()?;
    Some(incident.after_last_change(traffic, &subjects, onset))
}

/// The part of the summary that says why nobody read the partitions.
fn state(
    traffic: &Traffic<'_>,
    owners: &PartitionOwners<'_>,
    wait: &Wait,
    n_partitions: usize,
    clients: &str,
) -> String {
    let (they_are, them) = match n_partitions {
        1 => ("the partition is", "it"),
        _ => ("the partitions are", "them"),
    };
    let n = traffic.session.cited_exchange(wait.ownership.n);
    let owner = owners.group().members.get(wait.ownership.member);
    let eviction = owner.and_then(|member| member.silence_before_eviction);
    match wait.obstacle {
        Obstacle::Unassigned => format!("{they_are} not assigned to any member"),
        Obstacle::NoMembers => format!(
            "the group has no members, since {clients} went without finishing (exchange {n})"
        ),
        Obstacle::SilentOwner => format!(
            "{they_are} still assigned to {clients}, which {} (its last request is exchange {n})",
            groups::evidence::describe_silence(traffic, owner),
        ),
        Obstacle::Rebalance => match awaited(traffic, owners.group(), wait) {
            Some(member) => format!("a rebalance is waiting for {}", member.client()),
            None => format!("{clients} is waiting for a rebalance to end (exchange {n})"),
        },
        Obstacle::NotFetched if eviction.is_some_and(|(_, it)| it.overlaps(wait.period)) => {
            format!("{they_are} assigned to {clients}, which fell silent until it was evicted")
        }
        Obstacle::NotFetched if wait.is_unstarted => format!(
            "{they_are} assigned to {clients}, which stays in the group but has not fetched {them} \
             since that assignment{}",
            if lacks_offset(traffic, owners, wait) {
                "; the group has no committed offset"
            } else {
                ""
            }
        ),
        Obstacle::NotFetched => format!(
            "{they_are} assigned to {clients}, which stays in the group but has stopped fetching \
             {them}"
        ),
        Obstacle::FailedFetches => {
            let failed = wait.failure.unwrap_or(wait.ownership.n);
            let n = traffic.session.cited_exchange(failed);
            let errors = exchange(traffic, failed).map(|fetch| traffic.index.sent_errors(&fetch));
            let code = errors.and_then(|errors| ErrorCode(*errors.first()?).name());
            let outcome = match code {
                Some(name) if wait.has_failed_early => format!("fail with {name}"),
                Some(name) => format!("bring nothing until one fails with {name}"),
                None => "get responses that it never acknowledges".to_owned(),
            };
            format!("{they_are} assigned to {clients}, whose fetches {outcome} (exchange {n})")
        }
        Obstacle::NotProcessed => format!(
            "{they_are} assigned to {clients}, which went on fetching {them} but has stopped \
             committing"
        ),
    }
}

/// Whether the last OffsetFetch response before the end of a wait had no offset for its partition.
fn lacks_offset(traffic: &Traffic<'_>, owners: &PartitionOwners<'_>, wait: &Wait) -> bool {
    let group = traffic.history.offsets().groups.get(&*owners.group().id);
    let stored = group.and_then(|group| group.stored.get(&wait.partition));
    let resume = stored.and_then(|stored| latest(&stored.resumes, wait.period.end));
    resume.is_some_and(|resume| resume.offset < 0 && wait.ownership.period.contains(resume.time))
}

/// The member for which a rebalance was waiting.
fn awaited<'g>(traffic: &Traffic<'_>, group: &'g Group, wait: &Wait) -> Option<&'g Member> {
    let mut holdups = GroupAnalysis::of(group).waits(traffic.index).into_iter().filter(|it| {
        it.period.start < wait.period.end && !matches!(it.holdup, Holdup::Vanished(_))
    });
    let holdup = holdups.find(|holdup| wait.period.start < holdup.period.end)?;
    group.members.get(holdup.member?)
}

fn advice(
    traffic: &Traffic<'_>,
    wait: &Wait,
    partitions: &BTreeSet<Partition>,
    library: Library,
) -> String {
    let added = &traffic.history.fetch_attribution().added;
    match wait.obstacle {
        Obstacle::Unassigned
            if partitions.iter().all(|partition| added.contains_key(partition)) =>
        {
            let sooner = match library {
                Library::KafkaGo => library.mention(" with ", Setting::WatchPartitions),
                _ => library.mention(" with a lower ", Setting::MetadataMaxAge),
            };
            format!(
                "restart one member, so that the group rebalances and assigns the new partitions, \
                 and start them at the earliest offset{}; let the members notice new partitions \
                 sooner{sooner}",
                library.mention(" with ", Setting::ResetToEarliest),
            )
        }
        Obstacle::Unassigned => "restart the group's leader, whose metadata or assignor left the \
                                 partitions out, so that the group rebalances"
            .to_owned(),
        Obstacle::NoMembers => {
            "start a consumer in the group, and look in the log of the last one for why it ended"
                .to_owned()
        }
        Obstacle::SilentOwner => format!(
            "find out whether the member died, froze or cannot connect; its partitions move to another \
             member only when its session expires{}",
            library.mention(" after ", Setting::SessionTimeout),
        ),
        Obstacle::Rebalance => {
            "let every member return to its poll loop promptly, since a rebalance waits for the \
             slowest"
                .to_owned()
        }
        Obstacle::NotFetched if wait.is_unstarted => {
            "look in the consumer's log for why it does not start: it needs a committed offset or \
             a reset policy, and must not be paused or blocked"
                .to_owned()
        }
        Obstacle::NotFetched => {
            "resume what the application has paused, or else take a thread dump \
             to see where its handler is blocked; more consumers would not help"
                .to_owned()
        }
        Obstacle::FailedFetches => {
            "resolve the failure of the fetches; the records stay in the log until then".to_owned()
        }
        Obstacle::NotProcessed => {
            "take a thread dump to see where the application is blocked, since \
             its client fetches in the background"
                .to_owned()
        }
    }
}

/// The silences on which the finding rests: the member sent its coordinator only the captured
/// requests, and did not fetch from the partition's broker.
fn absences(traffic: &Traffic<'_>, wait: &Wait, member: &Member) -> Vec<Absence> {
    let [_, last] = wait.observed_ends;
    let at_broker = (wait.obstacle != Obstacle::Unassigned).then_some(last.n);
    let at_coordinator = member.last_request.map(|(_, n)| n);
    let exchanges = at_broker.into_iter().chain(at_coordinator);
    let absences = exchanges.map(|n| Absence {
        period: wait.period,
        client: member.host,
        server: exchange(traffic, n).map(|exchange| exchange.server()),
    });
    absences.collect()
}

fn exchange(traffic: &Traffic<'_>, n: u32) -> Option<Exchange> {
    traffic.index.exchange(n as usize)
}
