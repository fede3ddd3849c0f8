//! `commit-off-by-one`: a group commits the offset of its last record instead of the next one, so it
//! reads that record again whenever it resumes.

use super::evidence::{Citations, Shown, by_consumer, n_records};
use crate::analysis::check::incidents::{
    incident::{Incident, RecordHarm},
    kind::IncidentKind,
    traffic::Traffic,
};
use crate::analysis::history::offsets::{
    COMMIT_INTERVAL, Delivery, Jump, JumpCause, Offsets, Position,
};
use crate::source::session::Partition;

/// Fewer can be the commits of a consumer that happened to be one record behind.
const MIN_PROOFS: usize = 3;

/// How the commits of a group compare with what it had received.
#[derive(Default)]
struct Tally {
    evidence: Citations,
    n_commits: usize,
    /// The commits that name the last record of a recent response.
    n_short: usize,
    /// Those of them that a record still in process does not explain.
    n_proofs: usize,
}

pub(super) fn detect(traffic: &Traffic<'_>, offsets: &Offsets<'_>) -> Vec<Incident> {
    let ownership = traffic.history.fetch_attribution();
    let consumers = by_consumer(traffic).into_iter();
    let incidents = consumers.filter_map(|((consumer, _), flows)| {
        let group = consumer.group()?;
        let mut tally = Tally::default();
        for &(partition, _) in &flows {
            let connections = ownership.fetches_of(group, partition).iter();
            let readings = connections.filter_map(|&(_, n)| offsets.readings.get(&(n, partition)));
            let deliveries = readings.flat_map(|reading| &reading.deliveries);
            let mut deliveries = Vec::from_iter(deliveries.filter(|it| it.last_record.is_some()));
            deliveries.sort_by_key(|delivery| delivery.end.time);
            tally.add(partition, offsets.commits(group, partition), &deliveries)?;
        }
        if tally.n_proofs < MIN_PROOFS || tally.n_short * 4 < tally.n_commits * 3 {
            return None;
        }
        let jumps = flows.iter().flat_map(|(_, flow)| &flow.jumps);
        let is_resumption = |jump: &&Jump| jump.cause == JumpCause::Uncommitted;
        let repeated = jumps.filter(is_resumption).count() as i64;
        let consequence = match repeated {
            0 => "after a restart or rebalance it would read that record again".to_owned(),
            _ => format!("on resuming it read {} twice", n_records(repeated)),
        };
        let (kind, subject) = (IncidentKind::CommitOffByOne, consumer.to_string());
        Some(Incident {
            summary: format!(
                "commits one too low, at the offset of the last record that it has read ({} of {} \
                 times); {consequence}",
                tally.n_short, tally.n_commits,
            ),
            advice: "commit the offset of the next record, which is that of the last one plus one"
                .to_owned(),
            figures: vec![("commits", tally.n_short as i64), ("records", repeated)],
            records: RecordHarm::of_jumps(0, repeated),
            share: tally.n_short as f64 / tally.n_commits as f64,
            ..(tally.evidence).incident((traffic, offsets), kind, subject, Some(group))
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
            let n_received = deliveries.partition_point(|it| it.end.time <= commit.time);
            let (received, later) = deliveries.split_at_checked(n_received)?;
            let Some(last) = received.last() else {
                continue;
            };
            if last.last_record < Some(commit.offset) {
                return None;
            }
            self.n_commits += 1;
            // The client may have fetched once more while the application was at work.
            let mut recent = received.iter().rev().take(2);
            let Some(named) = recent.find(|it| it.last_record == Some(commit.offset)) else {
                continue;
            };
            let idle_until = later.first().map(|next| next.end.time);
            let idle_until = idle_until.or(same.last().map(|repeat| repeat.time));
            let is_settled = last.last_record == named.last_record
                && idle_until >= Some(commit.time.saturating_add(COMMIT_INTERVAL));
            self.n_short += 1;
            self.n_proofs += usize::from(named.start < commit.offset || is_settled);
            let detail = format!("commits offset {}, the last received", commit.offset);
            self.evidence.add(commit.n, partition, Shown::Position, detail);
        }
        Some(())
    }
}
