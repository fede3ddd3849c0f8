//! `offset-rewind`: a group's committed offset moves back or vanishes, or the group seeks to records
//! that it has committed. One case is reported, as a note, because a replay may be intended.
//!
//! Returning to records that are not yet committed is how a consumer retries, and does not count.

use std::collections::HashSet;

use super::evidence::{Citations, Shown, by_consumer, n_offsets, share};
use crate::analysis::check::incidents::{
    figure::Figure, incident::Incident, kind::IncidentKind, traffic::Traffic,
};
use crate::analysis::history::{
    Subject,
    offsets::{ConsumerProgress, JumpCause, Offsets, Position, latest},
};
use crate::protocol::event::{Text, times};
use crate::protocol::schema::ApiKey;
use crate::source::session::Partition;

pub(super) const VANISHED_OFFSET_ADVICE: &str = "find out who deleted the group, its offsets or \
    the topic, or whether the offsets outlived the brokers' offsets.retention.minutes";

/// A step from a committed offset to a lower one, or to none.
struct Rewind {
    partition: Partition,
    from: Position,
    to: Position,
    kind: RewindKind,
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum RewindKind {
    /// OffsetFetch returned no offset.
    Vanished,
    /// A client outside the group committed the lower offset, or the capture lacks that commit.
    Reset,
    Seek,
    Commit,
}

/// Reports one incident per group, about the first of the [`RewindKind`]s that it shows: lower
/// commits are the natural consequence of a seek.
pub(super) fn detect(traffic: &Traffic<'_>, offsets: &Offsets<'_>) -> Vec<Incident> {
    let incidents = by_consumer(traffic).into_iter().filter_map(|((consumer, _), partitions)| {
        let group = consumer.group()?;
        let mut found = Vec::new();
        let mut n_commits = 0;
        for (partition, progress) in partitions {
            found.extend(rewinds(traffic, group, partition, progress));
            n_commits += offsets.commits(group, partition).len();
        }
        let kind = found.iter().map(|rewind| rewind.kind).min()?;
        found.retain(|rewind| rewind.kind == kind);
        let share = share(found.len() as i64, n_commits as i64);
        Some(Incident { share, ..report(traffic, group, &found)? })
    });
    incidents.collect()
}

fn rewinds(
    traffic: &Traffic<'_>,
    group: &str,
    partition: Partition,
    progress: &ConsumerProgress,
) -> Vec<Rewind> {
    let offsets = traffic.history.offsets();
    let mut committed = offsets.commits(group, partition).to_vec();
    if committed.is_empty() && progress.fetch_runs.is_empty() {
        return Vec::new();
    }
    let stored = offsets.groups.get(group).and_then(|group| group.stored.get(&partition));
    committed.extend(stored.into_iter().flat_map(|stored| &stored.resumes));
    committed.sort_by_key(|at| (at.time, at.n));
    let jumps = |cause| {
        progress.jumps.iter().filter(move |jump| jump.cause == cause && jump.distance() < 0)
    };
    let resets: HashSet<u32> = jumps(JumpCause::Reset).map(|jump| jump.to.n).collect();
    let steps = committed.iter().copied().zip(committed.iter().copied().skip(1));
    let seeks = jumps(JumpCause::Seek)
        .filter_map(|jump| Some((latest(&committed, jump.to.time)?, jump.to)));
    let backward =
        steps.chain(seeks).filter(|(from, to)| to.offset < from.offset && from.offset >= 0);
    let rewinds = backward.filter_map(|(from, to)| {
        let before = traffic.index.exchange(from.n as usize)?;
        let after = traffic.index.exchange(to.n as usize)?;
        // Concurrent requests on two connections take effect in either order, and the offsets of a
        // transaction only when it commits.
        let is_ordered = before.response?.time <= after.time()
            || before.connection == after.connection
                && before.time() <= after.time()
                && before.n != after.n;
        if !is_ordered || before.api_key() == ApiKey::TXN_OFFSET_COMMIT {
            return None;
        }
        let kind = match after.api_key() {
            ApiKey::OFFSET_FETCH if to.offset < 0 => RewindKind::Vanished,
            ApiKey::OFFSET_FETCH => RewindKind::Reset,
            ApiKey::OFFSET_COMMIT if resets.contains(&to.n) => RewindKind::Reset,
            ApiKey::OFFSET_COMMIT => RewindKind::Commit,
            ApiKey::FETCH => RewindKind::Seek,
            _ => return None,
        };
        Some(Rewind { partition, from, to, kind })
    });
    rewinds.collect()
}

fn report(traffic: &Traffic<'_>, group: &str, rewinds: &[Rewind]) -> Option<Incident> {
    let offsets = traffic.history.offsets();
    let first = rewinds.iter().min_by_key(|rewind| rewind.to.time)?;
    let describe = |rewind: &Rewind| match rewind.kind {
        RewindKind::Vanished => format!("no committed offset, after {}", rewind.from.offset),
        _ => format!("back at offset {}, after {}", rewind.to.offset, rewind.from.offset),
    };
    let mut evidence = Citations::default();
    evidence.name(first.to.n, first.partition, Shown::Position, describe(first));
    for rewind in std::iter::once(first).chain(rewinds) {
        let detail = format!("offset {} is committed", rewind.from.offset);
        evidence.add(rewind.from.n, rewind.partition, Shown::Position, detail);
        evidence.add(rewind.to.n, rewind.partition, Shown::Position, describe(rewind));
    }
    let (what, advice) = match first.kind {
        RewindKind::Vanished => ("its committed offset vanished", VANISHED_OFFSET_ADVICE),
        RewindKind::Reset => (
            "its committed offset was moved back",
            "unless a replay is intended, find out who reset the group's offsets",
        ),
        RewindKind::Seek => (
            "went back to records that it had committed",
            "unless a replay is intended, look for a seek in the application or its error handler",
        ),
        RewindKind::Commit => (
            "its own commits moved its offset backwards",
            "commit each partition in order, and only up to its first unfinished record; otherwise \
             a restart repeats or skips records",
        ),
    };
    let subject = Text::named("group", group);
    let mut incident =
        evidence.incident(traffic, offsets, IncidentKind::OffsetRewind, subject, Some(group));
    let label = offsets.label(first.partition);
    incident.summary = format!("{what} {}", times(rewinds.len()));
    incident.figures = vec![(Figure::Rewinds, rewinds.len() as i64)];
    if first.kind == RewindKind::Vanished {
        incident.summary += &format!("; the first was offset {} of {label}", first.from.offset);
    } else {
        let distances =
            rewinds.iter().map(|rewind| rewind.from.offset.saturating_sub(rewind.to.offset));
        let furthest = distances.max()?;
        incident.summary += &format!(
            ", by up to {}; the first went from {} to {} on {label}",
            n_offsets(furthest),
            first.from.offset,
            first.to.offset,
        );
        incident.figures.push((Figure::MaxRewoundOffsets, furthest));
    }
    incident.advice = advice.to_owned();
    let subjects = [Subject::Partition(offsets.identity(first.partition))];
    Some(incident.after_last_change(traffic, &subjects, first.to.time))
}
