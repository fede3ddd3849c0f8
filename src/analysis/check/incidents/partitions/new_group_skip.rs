//! `new-group-skip`: a client comes back in a new group, which starts at the end of the log, and so
//! skips what was written while it was away. One occurrence loses data, and is reported.

use std::{collections::BTreeMap, net::IpAddr};

use foldhash::HashMap;

use super::evidence::{Citations, nothing_between, share, skipped_records};
use crate::analysis::check::incidents::{
    figure::Figure,
    incident::{Incident, RecordHarm},
    kind::IncidentKind,
    phrases::list,
    settings::Setting,
    traffic::{ClientKey, Traffic},
};
use crate::analysis::history::offsets::{
    ConsumerProgress, Jump, JumpCause, Offsets, Position, RecordCount, latest,
};
use crate::source::session::Partition;

/// What identifies an application across restarts: its host or its client id. Either can change,
/// since Java derives the default client id from the group id, and a container gets a new address.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
enum Identity<'a> {
    Host(Option<IpAddr>),
    ClientId(&'a str),
}

/// The range of a partition that one group read, and the client that began reading it.
struct Run<'o> {
    group: &'o str,
    partition: Partition,
    client: ClientKey<'o>,
    start: Position,
    /// The furthest offset that the group fetched or committed, with the time of its last new fetch
    /// offset or commit.
    end: Position,
    /// Whether the group had no committed offset and began reading after the log start offset.
    has_started_late: bool,
}

pub(super) fn detect(traffic: &Traffic<'_>, offsets: &Offsets<'_>) -> Vec<Incident> {
    let partitions = traffic.history.fetch_attribution().progress.iter();
    let mut runs: Vec<_> = partitions
        .filter_map(|((consumer, partition), progress)| {
            Run::of(offsets, consumer.group()?, *partition, progress)
        })
        .collect();
    runs.sort_by_key(|run| run.start.time);
    let mut previous: HashMap<(Identity<'_>, Partition), &Run<'_>> = HashMap::default();
    let mut skips: BTreeMap<ClientKey<'_>, Vec<[&Run<'_>; 2]>> = BTreeMap::new();
    for run in &runs {
        let ClientKey { id, address } = run.client;
        let identities = [Identity::Host(address), Identity::ClientId(id)];
        let keys = identities.map(|identity| (identity, run.partition));
        let mut earlier = keys.iter().filter_map(|key| previous.get(key).copied());
        let before = earlier.find(|before| {
            before.end.time < run.start.time && before.end.offset < run.start.offset
        });
        let has_skipped = |before: &Run<'_>| run.skipped_since(traffic, before).has_records;
        if let Some(before) = before.filter(|it| run.continues(it) && has_skipped(it)) {
            skips.entry(run.client).or_default().push([before, run]);
        }
        // A group that never commits, such as that of a console consumer, has no position to lose.
        if !offsets.commits(run.group, run.partition).is_empty() {
            previous.extend(keys.map(|key| (key, run)));
        }
    }
    skips.iter().filter_map(|(client, skips)| incident(traffic, offsets, client, skips)).collect()
}

impl<'o> Run<'o> {
    fn of(
        offsets: &Offsets<'o>,
        group: &'o str,
        partition: Partition,
        progress: &ConsumerProgress,
    ) -> Option<Run<'o>> {
        let (first, last) = progress.fetch_runs.first().zip(progress.fetch_runs.last())?;
        let stored = offsets.groups.get(group)?.stored.get(&partition)?;
        let resume = latest(&stored.resumes, first.start.time);
        let commit = offsets.commits(group, partition).last();
        Some(Run {
            group,
            partition,
            client: offsets.fetchers.get(&first.connection)?.client,
            start: first.start,
            end: Position {
                offset: last.end.max(commit.map_or(0, |commit| commit.offset)),
                time: last.position.time.max(commit.map_or(i64::MIN, |commit| commit.time)),
                n: last.position.n,
            },
            has_started_late: resume.is_some_and(|resume| resume.offset < 0)
                && first.bounds.is_some_and(|(log_start, _)| log_start < first.start.offset),
        })
    }

    fn jump_from(&self, before: &Run<'_>) -> Jump {
        Jump { from: before.end, to: self.start, cause: JumpCause::NoOffset }
    }

    fn skipped_since(&self, traffic: &Traffic<'_>, before: &Run<'_>) -> RecordCount {
        skipped_records(traffic, self.group, self.partition, &self.jump_from(before))
    }

    /// Whether the application that read `before` has restarted under this new group id, past the
    /// start of the log. Either its client id and host are both unchanged, or the group ids are
    /// similar.
    fn continues(&self, before: &Run<'_>) -> bool {
        self.has_started_late
            && (self.client == before.client || are_similar(self.group, before.group))
    }
}

/// Whether two group ids have the same first word and about the same length, like `app-17` and
/// `app-42`.
fn are_similar(one: &str, other: &str) -> bool {
    let [word, other_word] = [one, other].map(|id| id.split(|c: char| !c.is_alphabetic()).next());
    word != Some("") && word == other_word && one.len().abs_diff(other.len()) <= 1
}

fn incident(
    traffic: &Traffic<'_>,
    offsets: &Offsets<'_>,
    client: &ClientKey<'_>,
    skips: &[[&Run<'_>; 2]],
) -> Option<Incident> {
    let mut evidence = Citations::default();
    for [before, run] in skips {
        evidence.add_jump(run.partition, &run.jump_from(before));
    }
    let skipped: RecordCount =
        skips.iter().map(|[before, run]| run.skipped_since(traffic, before)).sum();
    let spans =
        skips.iter().map(|[before, run]| run.end.offset.saturating_sub(before.start.offset));
    let covered = spans.fold(0, i64::saturating_add);
    let [before, run] = skips.first()?;
    evidence.name_jump(run.partition, &run.jump_from(before));
    let kind = IncidentKind::NewGroupSkip;
    let subject = client.text();
    let incident = evidence.incident(traffic, offsets, kind, subject, Some(run.group));
    let first_fetch = traffic.index.exchange(run.start.n as usize)?;
    let library = traffic.library([first_fetch.connection]);
    Some(Incident {
        summary: format!(
            "skipped {} of {} that were written while it was away: it stopped in group {} and came \
             back in the new group {}, which started at the latest offset",
            skipped.text(),
            list(&incident.scope.topics),
            before.group,
            run.group,
        ),
        advice: format!(
            "keep the same group id{} across restarts, so that it resumes at its committed offsets",
            library.mention(" in ", Setting::GroupId),
        ),
        figures: vec![(Figure::Ranges, skips.len() as i64), (Figure::SkippedOffsets, skipped.most)],
        records: RecordHarm::Lost,
        absences: vec![nothing_between(traffic, before.end, run.start)],
        share: share(skipped.most, covered),
        ..incident
    })
}

#[cfg(test)]
mod tests {
    use super::are_similar;

    #[test]
    fn similar_group_ids_share_a_whole_word() {
        assert!(are_similar("app-17", "app-42") && are_similar("billing9", "billing10"));
        assert!(!are_similar("order-fulfilment-reader-eu-01", "offline-fraud-scoring-batch-a"));
        assert!(!are_similar("order-17", "orders-4"));
        assert!(!are_similar("17-audit", "18-email"));
        assert!(!are_similar("app-17", "app-reporting"));
    }
}
