//! `offset-out-of-range`: a consumer's position is not in the log, so it stops or jumps.
//!
//! An automatic reset is reported too: it skips records or reads them again, and the application
//! is not notified. Sarama and kafka-go compare the committed offset with ListOffsets and reset
//! without fetching it, so they get no error code.

use std::collections::{BTreeMap, BTreeSet};

use super::{
    early_deletion,
    evidence::{Citations, Shown, distances, n_offsets, nothing_between},
};
use crate::analysis::check::{
    evidence::FieldRef,
    incidents::{
        figure::Figure,
        incident::{Incident, RecordHarm},
        kind::IncidentKind,
        requests::wording::clients,
        settings::Setting,
        traffic::Traffic,
    },
};
use crate::analysis::history::{
    Subject,
    offsets::{ConsumerProgress, Jump, JumpCause, Offsets, Position},
    retries::Resolution,
};
use crate::protocol::event::{Text, counted, times};
use crate::protocol::schema::error_codes::OFFSET_OUT_OF_RANGE;
use crate::source::session::Partition;

/// OFFSET_OUT_OF_RANGE from what may be a follower is reported only if it lasts three times
/// `retry.backoff.max.ms`. A lagging follower uses that error to send the consumer back to the
/// leader, which may not be captured (KIP-392).
const MAX_FOLLOWER_LAG: i64 = Resolution::Unresolved.min_duration();

/// The positions that are out of range in one topic.
#[derive(Default)]
struct Topic {
    /// Each out-of-range offset, in the response that rejects it or, without an error code, in the
    /// last exchange that states it.
    positions: Vec<(Partition, Position)>,
    rejections: BTreeSet<u32>,
    jumps: Vec<(Partition, Jump)>,
    groups: BTreeSet<String>,
    has_stopped: bool,
    /// Whether a reset led to the start of a log that has records.
    has_restarted: bool,
}

/// Reports one incident per topic.
pub(super) fn detect(traffic: &Traffic<'_>, offsets: &Offsets<'_>) -> Vec<Incident> {
    let mut topics: BTreeMap<usize, Topic> = BTreeMap::new();
    for ((consumer, partition), progress) in &traffic.history.fetch_attribution().progress {
        let topic = topics.entry(partition.topic).or_default();
        let before = topic.positions.len();
        topic.add(offsets, *partition, progress);
        let group = consumer.group().filter(|_| topic.positions.len() > before);
        topic.groups.extend(group.map(str::to_owned));
    }
    topics.into_values().filter_map(|topic| report(traffic, offsets, topic)).collect()
}

impl Topic {
    fn add(&mut self, offsets: &Offsets<'_>, partition: Partition, progress: &ConsumerProgress) {
        for (at, fetch_run) in progress.fetch_runs.iter().enumerate() {
            let next = progress.fetch_runs.get(at + 1);
            let fetcher = offsets.fetchers.get(&fetch_run.connection);
            let is_final = match next {
                Some(next) => {
                    next.start.offset != fetch_run.position.offset || next.bounds.is_none()
                }
                None => fetcher.is_some_and(|fetcher| !fetcher.has_rack),
            };
            if !fetch_run.rejections.is_empty()
                && (is_final || fetch_run.rejected_for() >= MAX_FOLLOWER_LAG)
            {
                self.positions.extend(fetch_run.rejections.iter().map(|&at| (partition, at)));
                self.rejections.extend(fetch_run.rejections.iter().map(|at| at.n));
                self.has_stopped |= next.is_none() && fetch_run.answered.is_none();
            }
        }
        for &jump in &progress.jumps {
            match jump.cause {
                JumpCause::OutOfRange => self.positions.push((partition, jump.from)),
                JumpCause::Rejected => {}
                _ => continue,
            }
            self.jumps.push((partition, jump));
            let run = progress.fetch_runs.iter().find(|run| run.start.n == jump.to.n);
            self.has_restarted |= run
                .and_then(|run| run.bounds)
                .is_some_and(|(start, high)| jump.to.offset <= start && start < high);
        }
    }
}

fn report(traffic: &Traffic<'_>, offsets: &Offsets<'_>, topic: Topic) -> Option<Incident> {
    let &(partition, first) = topic.positions.iter().min_by_key(|(_, at)| at.time)?;
    let mut evidence = Citations::default();
    let describe = |Position { n, offset, .. }| {
        if topic.rejections.contains(&n) {
            (Shown::Own(FieldRef::error(OFFSET_OUT_OF_RANGE)), "OFFSET_OUT_OF_RANGE".to_owned())
        } else {
            (Shown::Position, format!("at offset {offset}"))
        }
    };
    let (shown, detail) = describe(first);
    evidence.name(first.n, partition, shown, detail);
    for &(partition, position) in &topic.positions {
        let (shown, detail) = describe(position);
        evidence.add(position.n, partition, shown, detail);
    }
    for (partition, jump) in
        topic.jumps.iter().filter(|(_, jump)| jump.cause == JumpCause::OutOfRange)
    {
        evidence.add_jump(*partition, jump);
    }
    let subject = Text::named("topic", offsets.reader.topic(partition));
    let mut incident =
        evidence.incident(traffic, offsets, IncidentKind::OffsetOutOfRange, subject, None);
    incident.scope.groups = topic.groups;
    let (skipped, rewound) = distances(topic.jumps.iter().map(|(_, jump)| jump));
    let partitions: BTreeSet<_> = topic.positions.iter().map(|(at, _)| at).collect();
    let mut place = format!("partition {}", partition.index);
    if first.offset >= 0 {
        place = format!("offset {} of {place}", first.offset);
    }
    if partitions.len() > 1 {
        place += &format!(" and {}", counted(partitions.len() - 1, "other partition"));
    }
    let consequence = match (skipped, rewound) {
        (0, 0) if topic.has_stopped => "no later fetch succeeded".to_owned(),
        (0, 0) => "it resumed later".to_owned(),
        (_, 0) => format!("the reset skipped {}", n_offsets(skipped)),
        (0, _) => format!("the reset went back {}", n_offsets(rewound)),
        _ => format!("resets skipped {} and went back {rewound}", n_offsets(skipped)),
    };
    let exchanges =
        topic.positions.iter().filter_map(|(_, at)| traffic.index.exchange(at.n as usize));
    let who = clients(exchanges.map(|exchange| traffic.client(&exchange)));
    let n_failed = topic.rejections.len();
    incident.summary = match n_failed {
        0 => format!(
            "{who} had to resume outside the log, at {place}; {consequence} without an error code"
        ),
        n => format!("{who} got OFFSET_OUT_OF_RANGE {} at {place}; {consequence}", times(n)),
    };
    let skip = topic.jumps.first().filter(|_| rewound == 0);
    let deletion =
        skip.and_then(|(partition, jump)| early_deletion::explain(traffic, *partition, jump.to));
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
            "find out why the position lay beyond the end of the log, which has either shrunk or \
             never reached it"
        }
    };
    incident.advice = format!(
        "{advice}; a reset to the earliest offset{} skips the fewest records, but can repeat some",
        traffic.library_of(&incident).mention(" with ", Setting::ResetToEarliest),
    );
    if let Some(deletion) = deletion {
        incident.summary += &format!("; {}", deletion.fact);
        incident.advice = deletion.advice.to_owned();
        incident.evidence.extend(deletion.evidence);
    }
    // A reset from beyond the log to its end goes back, but reads nothing again.
    let repeated = if topic.has_restarted { rewound } else { 0 };
    incident.records = RecordHarm::of_jumps(skipped, repeated);
    // Without an error code, a commit that the capture missed could explain the consumer's jump.
    let jump = topic.jumps.first().filter(|_| n_failed == 0);
    incident.absences =
        jump.into_iter().map(|(_, jump)| nothing_between(traffic, jump.from, jump.to)).collect();
    incident.figures = vec![
        (Figure::FailedRequests, n_failed as i64),
        (Figure::Partitions, partitions.len() as i64),
        (Figure::SkippedOffsets, skipped),
        (Figure::RewoundOffsets, rewound),
    ];
    let subjects = [Subject::Partition(offsets.identity(partition))];
    Some(incident.after_last_change(traffic, &subjects, first.time))
}
