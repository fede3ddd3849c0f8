//! `no-commits`: a group reads without committing, so it loses its position when it restarts.

use std::collections::BTreeSet;

use super::evidence::{
    Citations, Shown, by_consumer, distances, n_offsets, nothing_between, skipped_records,
};
use crate::analysis::check::incidents::{
    figure::Figure,
    incident::{Incident, RecordHarm},
    kind::IncidentKind,
    traffic::Traffic,
};
use crate::analysis::history::{
    defaults::{AUTO_COMMIT_INTERVAL, CONNECT_OFFSET_FLUSH_INTERVAL},
    offsets::{FetchRun, JumpCause, Offsets},
};
use crate::protocol::event::{MILLISECOND, duration};

/// A group that lost its position in a restart is reported if it read without committing for 1.5
/// times `auto.commit.interval.ms`, so that an automatic commit was overdue.
const MIN_WITH_RESTART: i64 = 3 * AUTO_COMMIT_INTERVAL / 2;
/// A group that did not restart is reported if it read without committing for twice the longest
/// default commit interval, Kafka Connect's `offset.flush.interval.ms`.
const MIN_WITHOUT_RESTART: i64 = 2 * CONNECT_OFFSET_FLUSH_INTERVAL;

pub(super) fn detect(traffic: &Traffic<'_>, offsets: &Offsets<'_>) -> Vec<Incident> {
    let incidents =
        by_consumer(traffic).into_iter().filter_map(|((consumer, cluster), partitions)| {
            let id = consumer.group().filter(|id| !is_console_group(id))?;
            let group = offsets
                .groups
                .get(id)
                .filter(|group| !group.clusters_with_commits.contains(&cluster))?;
            // A member is known not to commit only if its connections to the coordinator have no
            // capture gaps.
            let is_whole = |&n: &u32| {
                traffic.index.connection(n).is_some_and(|connection| connection.counts.a.lost == 0)
            };
            let captured_members: BTreeSet<_> = group
                .members
                .iter()
                .filter(|(_, all)| all.iter().all(is_whole))
                .map(|(member, _)| member)
                .collect();
            let is_member_captured = |fetch_run: &FetchRun| {
                offsets
                    .fetchers
                    .get(&fetch_run.connection)
                    .is_some_and(|fetcher| captured_members.contains(&(cluster, fetcher.client)))
            };
            let mut evidence = Citations::default();
            let mut jumps = Vec::new();
            let mut fetch_runs = Vec::new();
            for (partition, progress) in partitions {
                let mut restarted = None;
                for jump in &progress.jumps {
                    if matches!(jump.cause, JumpCause::NoOffset | JumpCause::Uncommitted)
                        && (jump.distance() < 0
                            || skipped_records(traffic, id, partition, jump).has_records)
                    {
                        evidence.add_jump(partition, jump);
                        if jumps.is_empty() {
                            evidence.name_jump(partition, jump);
                        }
                        jumps.push(jump);
                        restarted = Some(jump.to.time);
                    }
                }
                // Up to a restart, OffsetFetch proves that nothing was committed.
                let is_proven = |fetch_run: &&FetchRun| {
                    Some(fetch_run.start.time) < restarted || is_member_captured(fetch_run)
                };
                for fetch_run in progress.fetch_runs.iter().filter(is_proven) {
                    fetch_runs.push(fetch_run);
                    for at in [fetch_run.start, fetch_run.position] {
                        evidence.add(
                            at.n,
                            partition,
                            Shown::Position,
                            format!("fetches from offset {}", at.offset),
                        );
                    }
                }
            }
            let fetch_run = fetch_runs.into_iter().max_by_key(|fetch_run| fetch_run.duration())?;
            let longest = fetch_run.duration();
            // A skip at a restart is certain only if the capture missed no fetch just before it.
            // Without a restart, the capture must have missed no commit while the group read.
            let absence = match jumps.first() {
                Some(jump) if jump.distance() > 0 => Some((jump.from, jump.to)),
                Some(_) => None,
                None => Some((fetch_run.start, fetch_run.position)),
            };
            let (skipped, rewound) = distances(jumps);
            let (min_duration, consequence) = match (skipped, rewound) {
                (0, 0) => (MIN_WITHOUT_RESTART, "a restart would lose its position".to_owned()),
                (0, _) => {
                    (MIN_WITH_RESTART, format!("on resuming it went back {}", n_offsets(rewound)))
                }
                _ => (MIN_WITH_RESTART, format!("on resuming it skipped {}", n_offsets(skipped))),
            };
            let kind = IncidentKind::NoCommits;
            let subject = consumer.text();
            (longest >= min_duration).then(|| Incident {
                summary: format!(
                    "read for {} without committing an offset; {consequence}",
                    duration(longest)
                ),
                advice: "commit each offset after processing its record, and before closing the \
                     consumer; if automatic commits are on, check that the application marks or \
                     stores the offsets"
                    .to_owned(),
                figures: vec![
                    (Figure::DurationMs, longest / MILLISECOND),
                    (Figure::SkippedOffsets, skipped),
                    (Figure::RewoundOffsets, rewound),
                ],
                records: RecordHarm::of_jumps(skipped, rewound),
                absences: absence
                    .into_iter()
                    .map(|(from, to)| nothing_between(traffic, from, to))
                    .collect(),
                ..evidence.incident(traffic, offsets, kind, subject, Some(id))
            })
        });
    incidents.collect()
}

/// Without `--group`, the console consumer makes up a group for one run, and turns off its commits.
fn is_console_group(id: &str) -> bool {
    id.strip_prefix("console-consumer-").is_some_and(|number| number.parse::<u32>().is_ok())
}
