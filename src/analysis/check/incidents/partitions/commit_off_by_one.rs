//! `commit-off-by-one`: a group commits the offset of its last record instead of the next one, so
//! it reads that record again whenever it resumes. After records 0 to 9, it commits 9 instead of
//! 10.
//!
//! A group is reported if none of its commits is right and three quarters are one too low.

use super::evidence::{Citations, Shown, by_consumer, n_records};
use crate::analysis::check::{
    evidence::FieldRef,
    incidents::{
        figure::Figure,
        incident::{Incident, RecordHarm},
        kind::IncidentKind,
        traffic::Traffic,
    },
};
use crate::analysis::history::{
    defaults::AUTO_COMMIT_INTERVAL,
    offsets::{Delivery, Jump, JumpCause, Offsets, Position},
};
use crate::source::session::Partition;

/// How many commits must be one too low without another explanation. A correct consumer can by
/// chance commit just before it processes the last record.
const MIN_PROOFS: usize = 3;

/// How the commits of a group compare with what it had received.
#[derive(Default)]
struct Tally {
    evidence: Citations,
    n_commits: usize,
    /// The commits that name the last record of a recent response.
    n_short: usize,
    /// The number of commits that are one too low although the application was unlikely to be still
    /// processing the last record.
    n_proofs: usize,
}

pub(super) fn detect(traffic: &Traffic<'_>, offsets: &Offsets<'_>) -> Vec<Incident> {
    let attribution = traffic.history.fetch_attribution();
    let incidents = by_consumer(traffic).into_iter().filter_map(|((consumer, _), partitions)| {
        let group = consumer.group()?;
        let mut tally = Tally::default();
        for &(partition, _) in &partitions {
            let connections = attribution.fetches_of(group, partition).iter();
            let readings = connections.filter_map(|&(_, n)| offsets.readings.get(&(n, partition)));
            let mut deliveries: Vec<_> = readings
                .flat_map(|reading| &reading.deliveries)
                .filter(|delivery| delivery.last_record.is_some())
                .collect();
            deliveries.sort_by_key(|delivery| delivery.end.time);
            tally.add(partition, offsets.commits(group, partition), &deliveries)?;
        }
        if tally.n_proofs < MIN_PROOFS || tally.n_short * 4 < tally.n_commits * 3 {
            return None;
        }
        let jumps = partitions.iter().flat_map(|(_, progress)| &progress.jumps);
        let is_resumption = |jump: &&Jump| jump.cause == JumpCause::Uncommitted;
        let repeated = jumps.filter(is_resumption).count() as i64;
        let consequence = match repeated {
            0 => "after a restart or rebalance it would read that record again".to_owned(),
            _ => format!("on resuming it read {} twice", n_records(repeated)),
        };
        let kind = IncidentKind::CommitOffByOne;
        let subject = consumer.text();
        Some(Incident {
            summary: format!(
                "commits one too low, at the offset of the last record that it has read ({} of {} \
                 commits); {consequence}",
                tally.n_short, tally.n_commits,
            ),
            advice: "commit the offset of the next record, which is that of the last one plus one"
                .to_owned(),
            figures: vec![(Figure::Commits, tally.n_short as i64), (Figure::Records, repeated)],
            records: RecordHarm::of_jumps(0, repeated),
            share: tally.n_short as f64 / tally.n_commits as f64,
            ..tally.evidence.incident(traffic, offsets, kind, subject, Some(group))
        })
    });
    incidents.collect()
}

impl Tally {
    /// Adds the commits of a partition; `None` once one of them is correct.
    fn add(
        &mut self,
        partition: Partition,
        commits: &[Position],
        deliveries: &[&Delivery],
    ) -> Option<()> {
        for same in commits.chunk_by(|a, b| a.offset == b.offset) {
            let commit = same.first()?;
            let n_received =
                deliveries.partition_point(|delivery| delivery.end.time <= commit.time);
            let (received, later) = deliveries.split_at_checked(n_received)?;
            let Some(last) = received.last() else {
                continue;
            };
            if last.last_record < Some(commit.offset) {
                return None;
            }
            self.n_commits += 1;
            // A commit is compared with the last two responses, because the client may have
            // prefetched one while the application processed the other.
            let mut recent = received.iter().rev().take(2);
            let Some(named) = recent.find(|delivery| delivery.last_record == Some(commit.offset))
            else {
                continue;
            };
            let idle_until =
                later.first().map(|next| next.end.time).or(same.last().map(|repeat| repeat.time));
            let is_settled = last.last_record == named.last_record
                && idle_until >= Some(commit.time.saturating_add(AUTO_COMMIT_INTERVAL));
            self.n_short += 1;
            self.n_proofs += usize::from(named.start < commit.offset || is_settled);
            let detail = format!("commits offset {}, the last received", commit.offset);
            if self.n_short == 1 {
                self.evidence.name(commit.n, partition, Shown::Position, detail);
                let records = Shown::Own(FieldRef::response(&["Records"]));
                let detail = format!("delivers records up to offset {}", commit.offset);
                self.evidence.add(named.end.n, partition, records, detail);
            } else {
                self.evidence.add(commit.n, partition, Shown::Position, detail);
            }
        }
        Some(())
    }
}
