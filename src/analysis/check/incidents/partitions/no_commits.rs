//! `no-commits`: a group reads without committing, so it loses its position when it restarts.

use std::collections::BTreeSet;

use super::evidence::{Citations, Shown, by_consumer, distances, n_offsets, nothing_between};
use crate::analysis::check::incidents::{
    incident::{Incident, RecordHarm},
    kind::IncidentKind,
    phrases::duration,
    traffic::Traffic,
};
use crate::analysis::history::offsets::{COMMIT_INTERVAL, FetchRun, JumpCause, Offsets};
use crate::protocol::event::{MILLISECOND, SECOND};

/// A group that has lost its position must also have missed an automatic commit, by half an interval.
const MIN_WITH_RESTART: i64 = 3 * COMMIT_INTERVAL / 2;
/// Otherwise twice the longest default interval, Connect's `offset.flush.interval.ms`.
const MIN_WITHOUT_RESTART: i64 = 120 * SECOND;

pub(super) fn detect(traffic: &Traffic<'_>, offsets: &Offsets<'_>) -> Vec<Incident> {
    let consumers = by_consumer(traffic).into_iter();
    let incidents = consumers.filter_map(|((consumer, cluster), flows)| {
        let id = consumer.group()?;
        let group = offsets
            .groups
            .get(id)
            .filter(|group| !group.clusters_with_commits.contains(&cluster))?;
        // A commit would be in the capture if the member's requests to its coordinator all are.
        let is_whole =
            |&n: &u32| traffic.index.connection(n).is_some_and(|it| it.counts.a.lost == 0);
        let watched = group.members.iter().filter(|(_, all)| all.iter().all(is_whole));
        let watched: BTreeSet<_> = watched.map(|(member, _)| member).collect();
        let is_watched = |pass: &FetchRun| {
            offsets
                .fetchers
                .get(&pass.connection)
                .is_some_and(|fetcher| watched.contains(&(cluster, fetcher.client)))
        };
        let mut evidence = Citations::default();
        let (mut jumps, mut passes) = (Vec::new(), Vec::new());
        for (partition, flow) in flows {
            let mut restarted = None;
            for jump in &flow.jumps {
                if matches!(jump.cause, JumpCause::NoOffset | JumpCause::Uncommitted) {
                    evidence.add_jump(partition, jump);
                    if jumps.is_empty() {
                        evidence.name_jump(partition, jump);
                    }
                    jumps.push(jump);
                    restarted = Some(jump.to.time);
                }
            }
            // Up to a restart, OffsetFetch proves that nothing was committed.
            let is_proven =
                |pass: &&FetchRun| Some(pass.start.time) < restarted || is_watched(pass);
            for pass in flow.fetch_runs.iter().filter(is_proven) {
                passes.push(pass);
                for at in [pass.start, pass.position] {
                    evidence.add(
                        at.n,
                        partition,
                        Shown::Position,
                        format!("fetches from offset {}", at.offset),
                    );
                }
            }
        }
        let pass = passes.into_iter().max_by_key(|pass| pass.duration())?;
        let longest = pass.duration();
        // A restart proves the lack of commits; its extent rests on the fetches just before it.
        let absence = match jumps.first() {
            Some(jump) if jump.distance() > 0 => Some((jump.from, jump.to)),
            Some(_) => None,
            None => Some((pass.start, pass.position)),
        };
        let (skipped, rewound) = distances(jumps);
        let (min_duration, consequence) = match (skipped, rewound) {
            (0, 0) => (MIN_WITHOUT_RESTART, "a restart would lose its position".to_owned()),
            (0, _) => {
                (MIN_WITH_RESTART, format!("on resuming it went back {}", n_offsets(rewound)))
            }
            _ => (MIN_WITH_RESTART, format!("on resuming it skipped {}", n_offsets(skipped))),
        };
        let (kind, subject) = (IncidentKind::NoCommits, consumer.to_string());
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
                ("duration_ms", longest / MILLISECOND),
                ("skipped_offsets", skipped),
                ("rewound_offsets", rewound),
            ],
            records: RecordHarm::of_jumps(skipped, rewound),
            absences: Vec::from_iter(absence.map(|(from, to)| nothing_between(traffic, from, to))),
            ..evidence.incident((traffic, offsets), kind, subject, Some(id))
        })
    });
    incidents.collect()
}
