//! `skipped-records`: a group jumps over records that are still in the log. One jump loses data,
//! and is reported.
//!
//! A consumer without a group is free to seek, so it is not reported.

use super::{
    evidence::{Citations, by_consumer, nothing_between, skipped_records},
    offset_rewind::VANISHED_OFFSET_ADVICE,
};
use crate::analysis::check::incidents::{
    figure::Figure,
    incident::{Incident, RecordHarm},
    kind::IncidentKind,
    settings::Setting,
    traffic::Traffic,
};
use crate::analysis::history::{
    Subject,
    offsets::{Jump, JumpCause, Offsets, RecordCount, latest},
};

pub(super) fn detect(traffic: &Traffic<'_>, offsets: &Offsets<'_>) -> Vec<Incident> {
    let incidents = by_consumer(traffic).into_iter().filter_map(|((consumer, _), partitions)| {
        let group = consumer.group()?;
        let mut evidence = Citations::default();
        let mut skips = Vec::new();
        let mut skipped = RecordCount::default();
        for (partition, progress) in partitions {
            for jump in progress.jumps.iter().filter(|jump| jump.distance() > 0) {
                let count = skipped_records(traffic, group, partition, jump);
                if count.has_records && is_skip(traffic, jump) {
                    skipped = skipped + count;
                    evidence.add_jump(partition, jump);
                    skips.push((partition, jump));
                }
            }
        }
        let &(partition, first) = skips.iter().min_by_key(|(_, jump)| jump.to.time)?;
        let Jump { from, to, cause } = first;
        evidence.name_jump(partition, first);
        let kind = IncidentKind::SkippedRecords;
        let subject = consumer.text();
        let mut incident = evidence.incident(traffic, offsets, kind, subject, Some(group));
        let connection = traffic.index.exchange(to.n as usize)?.connection;
        let earliest = traffic.library([connection]).mention(" with ", Setting::ResetToEarliest);
        let (how, remedy) = match cause {
            JumpCause::Reset => (
                "a client outside the group committed the later offset",
                "find out who reset the group's offsets".to_owned(),
            ),
            JumpCause::NoOffset if latest(offsets.commits(group, partition), to.time).is_some() => {
                (
                    "its committed offset had vanished when it resumed",
                    VANISHED_OFFSET_ADVICE.to_owned(),
                )
            }
            JumpCause::NoOffset => (
                "it had no committed offset when it resumed",
                format!(
                    "commit before giving up a partition, and start at the earliest \
                     offset{earliest}"
                ),
            ),
            JumpCause::NewPartition => (
                "the partition was new and the group started at its end",
                format!("start on new partitions at the earliest offset{earliest}"),
            ),
            JumpCause::Recreated => (
                "the topic was recreated and the group kept its old position",
                "stop a topic's consumers before deleting it".to_owned(),
            ),
            _ => (
                "the client moved its own position",
                "look for a seek in the application or its error handler".to_owned(),
            ),
        };
        incident.summary = format!(
            "skipped {}, first from {} to {} on {}, where {how}",
            skipped.text(),
            from.offset,
            to.offset,
            offsets.label(partition),
        );
        incident.advice = format!(
            "{remedy}; to read the records, reset the group to the earlier offset \
             (kafka-consumer-groups.sh --reset-offsets), which repeats those after them"
        );
        incident.figures =
            vec![(Figure::Ranges, skips.len() as i64), (Figure::SkippedOffsets, skipped.most)];
        incident.records = RecordHarm::Lost;
        let subjects = [Subject::Partition(offsets.identity(partition))];
        Some(incident.after_last_change(traffic, &subjects, to.time))
    });
    incidents.collect()
}

/// Whether a jump forward stays within the log, and no packet that was dropped can explain it.
fn is_skip(traffic: &Traffic<'_>, jump: &Jump) -> bool {
    match jump.cause {
        JumpCause::Rejected | JumpCause::OutOfRange => false,
        // A capture gap cannot explain a skip on a new partition, since OffsetFetch shows that the
        // group had no offset there.
        JumpCause::NewPartition => true,
        _ => !traffic.history.capture_gaps().hides(&nothing_between(traffic, jump.from, jump.to)),
    }
}
