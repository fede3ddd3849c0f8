//! `offset-out-of-range`: a consumer's position is not in the log, so it stops or jumps.
//!
//! An automatic reset is reported too: it skips records or reads them again, and the application
//! is not notified.

use std::collections::{BTreeMap, BTreeSet};

use super::{
    recent_requests::{RecentRequests, Request},
    streaks::{Streak, incident, streaks},
    wording::{clients, times},
};
use crate::analysis::check::incidents::{
    incident::Incident, kind::IncidentKind, settings::Setting, traffic::Traffic,
};
use crate::protocol::event::counted;
use crate::protocol::schema::{ApiKey, error_codes::OFFSET_OUT_OF_RANGE};

/// The offset that was rejected and the one that was accepted next, where the capture has them.
#[derive(Clone, Copy)]
struct Positions {
    rejected: Option<i64>,
    resumed: Option<i64>,
}

/// Reports one incident per topic.
pub(super) fn detect(traffic: &Traffic<'_>) -> Vec<Incident> {
    let mut by_topic: BTreeMap<String, (Vec<Streak<'_>>, Vec<Positions>)> = BTreeMap::new();
    let mut requests = RecentRequests::default();
    for streak in streaks(traffic, traffic.of_api(ApiKey::FETCH), |code| {
        code == OFFSET_OUT_OF_RANGE
    }) {
        if let Some(positions) = judge(traffic, &mut requests, &streak) {
            let topic = by_topic.entry(streak.target.name.clone()).or_default();
            topic.0.push(streak);
            topic.1.push(positions);
        }
    }
    let topics = by_topic.into_iter();
    topics
        .map(|(topic, (streaks, positions))| report(traffic, topic, &streaks, &positions))
        .collect()
}

/// `None` for a follower, and for a consumer whose retry at the same offset may have succeeded.
fn judge(
    traffic: &Traffic<'_>,
    requests: &mut RecentRequests,
    streak: &Streak<'_>,
) -> Option<Positions> {
    let request = requests.get(traffic, streak.failures.last()?.n)?;
    if request.is_from_replica() {
        return None;
    }
    let offset = |request: &Request| request.partitions.get(&streak.target)?.int("FetchOffset");
    let recovery = streak
        .recovery
        .and_then(|recovery| requests.get(traffic, recovery.n));
    let rejected = offset(&request);
    // An incremental request omits a partition whose offset has not changed (KIP-227).
    let resumed = recovery
        .and_then(|request| offset(&request))
        .filter(|&new| Some(new) != rejected);
    let is_final = match streak.recovery {
        Some(_) => resumed.is_some(),
        // A lagging follower sends the consumer to the leader, which may not be captured (KIP-392).
        None => request.fields.text("RackId").is_none_or(str::is_empty),
    };
    (is_final || streak.persists()).then_some(Positions { rejected, resumed })
}

fn report(
    traffic: &Traffic<'_>,
    topic: String,
    streaks: &[Streak<'_>],
    positions: &[Positions],
) -> Incident {
    let subject = format!("topic {topic}");
    let mut incident = incident(traffic, IncidentKind::OffsetOutOfRange, subject, streaks);
    incident.scope.topics.insert(topic);
    let jumps = || {
        let known = positions
            .iter()
            .filter_map(|at| at.resumed.zip(at.rejected));
        known.map(|(resumed, rejected)| resumed.saturating_sub(rejected))
    };
    let skipped = jumps()
        .filter(|&jump| jump > 0)
        .fold(0, i64::saturating_add);
    let rewound = jumps()
        .filter(|&jump| jump < 0)
        .fold(0, i64::saturating_sub);
    let partitions: BTreeSet<i64> = streaks
        .iter()
        .filter_map(|streak| streak.target.partition)
        .collect();
    let mut place = format!("partition {}", partitions.first().unwrap_or(&0));
    if let Some((streak, first)) = streaks.first().zip(positions.first())
        && let Some((partition, offset)) = streak.target.partition.zip(first.rejected)
    {
        place = format!("offset {offset} of partition {partition}");
    }
    if partitions.len() > 1 {
        place += &format!(" and {}", counted(partitions.len() - 1, "other partition"));
    }
    let offsets = |n: i64| counted(usize::try_from(n).unwrap_or(usize::MAX), "offset");
    let consequence = match (skipped, rewound) {
        (0, 0) if streaks.iter().any(|streak| streak.recovery.is_none()) => {
            "no later fetch succeeded".to_owned()
        }
        (0, 0) => "it resumed later".to_owned(),
        (_, 0) => format!("the reset skipped {}", offsets(skipped)),
        (0, _) => format!("the reset went back {}", offsets(rewound)),
        _ => format!(
            "resets skipped {} and went back {rewound}",
            offsets(skipped)
        ),
    };
    let n_failed = incident.evidence.len();
    incident.summary = format!(
        "{} got OFFSET_OUT_OF_RANGE {} at {place}; {consequence}",
        clients(streaks.iter().map(|streak| streak.client)),
        times(n_failed),
    );
    let advice = match (skipped, rewound) {
        (0, 0) => {
            "seek to a valid offset or reset the group (kafka-consumer-groups.sh --reset-offsets), \
             which skips any unread records before that offset"
        }
        (_, 0) => {
            "raise the topic's retention.ms or retention.bytes, or consume sooner, so that records \
             are not deleted unread"
        }
        _ => {
            "check for a wrong seek or commit, a recreated topic, or a log truncated by an \
             unclean leader election"
        }
    };
    incident.advice = format!(
        "{advice}; a reset to the earliest offset{} skips the fewest records, but can repeat some",
        traffic
            .library_of(&incident)
            .mention(" with ", Setting::ResetToEarliest),
    );
    incident.figures = vec![
        ("failed_requests", n_failed as i64),
        ("partitions", partitions.len() as i64),
        ("skipped_offsets", skipped),
        ("rewound_offsets", rewound),
    ];
    incident
}
