//! `lost-records`: a log lacks records that had been acknowledged or read, because it was truncated
//! or because the broker took them for a retry.
//!
//! One truncation is reported: an acknowledged offset is lower than an earlier one, and is not for
//! a retry of the last 5 batches (`max.in.flight.requests.per.connection`); a high watermark grows
//! again from below; or a later leader epoch or OffsetForLeaderEpoch contradicts records that were
//! read.

use std::collections::BTreeMap;

use crate::analysis::check::{
    evidence::FieldRef,
    incidents::{
        figure::Figure,
        incident::Incident,
        kind::IncidentKind,
        partitions::evidence::{Citations, Shown},
        requests::wording::{RENUMBERING_ADVICE, clients},
        settings::Setting,
        traffic::Traffic,
    },
};
use crate::analysis::history::{
    Subject,
    offsets::{RecordCount, RepeatedAck, Truncation},
};
use crate::protocol::event::{Text, counted};

/// Reports one incident per topic. A truncation within a leader epoch is a broken guarantee.
pub(super) fn detect(traffic: &Traffic<'_>) -> Vec<Incident> {
    let mut topics: BTreeMap<usize, Vec<&Truncation>> = BTreeMap::new();
    let truncations = traffic.history.offsets().truncations.iter();
    let has_lost_records = |it: &&Truncation| !it.is_within_epoch && lost(traffic, it).has_records;
    for truncation in truncations.filter(has_lost_records) {
        topics.entry(truncation.partition.topic).or_default().push(truncation);
    }
    let mut discards: BTreeMap<usize, Vec<&RepeatedAck>> = BTreeMap::new();
    for ack in traffic.history.offsets().repeated_acks.iter().filter(|ack| ack.n_lost > 0) {
        discards.entry(ack.partition.topic).or_default().push(ack);
    }
    let truncated = topics.values().filter_map(|truncations| truncated(traffic, truncations));
    truncated.chain(discards.values().filter_map(|acks| discarded(traffic, acks))).collect()
}

fn discarded(traffic: &Traffic<'_>, acks: &[&RepeatedAck]) -> Option<Incident> {
    let offsets = traffic.history.offsets();
    let field = || Shown::Own(FieldRef::response(&["BaseOffset"]));
    let describe = |ack: &RepeatedAck| {
        format!("acknowledged with offset {}, which other records have", ack.at.offset)
    };
    let mut evidence = Citations::default();
    for ack in acks {
        evidence.add(ack.at.n, ack.partition, field(), describe(ack));
    }
    let first = acks.iter().min_by_key(|ack| ack.at.time)?;
    let sequence = first.header.base_sequence;
    let detail = format!("sequence number {sequence} is stored at offset {}", first.at.offset);
    evidence.add(first.original.n, first.partition, field(), detail);
    evidence.name(first.at.n, first.partition, field(), describe(first));
    let subject = Text::named("topic", offsets.reader.topic(first.partition));
    let mut incident =
        evidence.incident(traffic, offsets, IncidentKind::LostRecords, subject, None);
    let n_lost: usize = acks.iter().map(|ack| ack.n_lost).sum();
    let exchanges = acks.iter().filter_map(|ack| traffic.index.exchange(ack.at.n as usize));
    incident.summary = format!(
        "lost {} that had been acknowledged: {} sent different records with the same sequence \
         number, such as {sequence} in partition {}, and the broker discarded them as retries",
        counted(n_lost, "record"),
        clients(exchanges.map(|exchange| traffic.client(&exchange))),
        first.partition.index,
    );
    incident.advice = format!("{RENUMBERING_ADVICE}; send the lost records again");
    incident.figures = vec![(Figure::Records, n_lost as i64), (Figure::Batches, acks.len() as i64)];
    Some(incident)
}

fn truncated(traffic: &Traffic<'_>, truncations: &[&Truncation]) -> Option<Incident> {
    let offsets = traffic.history.offsets();
    let mut evidence = Citations::default();
    let describe = |truncation: &Truncation| {
        format!("the log is back at offset {}", truncation.resumed.offset)
    };
    for truncation in truncations {
        let reached = truncation.reached;
        let resumed = truncation.resumed;
        let detail = format!("the log reaches offset {}", reached.offset);
        evidence.add(reached.n, truncation.partition, Shown::LogEnd(reached.offset), detail);
        evidence.add(
            resumed.n,
            truncation.partition,
            Shown::LogEnd(resumed.offset),
            describe(truncation),
        );
    }
    // Unless they were committed, unknown offsets may hold batches that the leader never acknowledged.
    let is_counted = |it: &Truncation| !it.was_committed && lost(traffic, it).least > 0;
    let n_lost = |it: &Truncation| {
        let count = lost(traffic, it);
        if is_counted(it) { count.least } else { count.most }
    };
    let inexact = || truncations.iter().filter(|it| !lost(traffic, it).is_exact());
    let bound = match (inexact().any(|it| !is_counted(it)), inexact().any(|it| is_counted(it))) {
        (false, false) => "",
        (true, false) => "up to ",
        (false, true) => "at least ",
        (true, true) => "about ",
    };
    let worst = *truncations.iter().max_by_key(|truncation| n_lost(truncation))?;
    evidence.name(
        worst.resumed.n,
        worst.partition,
        Shown::LogEnd(worst.resumed.offset),
        describe(worst),
    );
    let total =
        truncations.iter().map(|truncation| n_lost(truncation)).fold(0, i64::saturating_add);
    let n_partitions = truncations.chunk_by(|a, b| a.partition == b.partition).count();
    let subject = Text::named("topic", offsets.reader.topic(worst.partition));
    let kind = IncidentKind::LostRecords;
    let mut incident = evidence.incident(traffic, offsets, kind, subject, None);
    incident.summary = format!(
        "lost {bound}{} that had been {}: the log of partition {} was truncated from offset {} to {}",
        counted(total, "record"),
        match truncations.iter().filter(|truncation| truncation.was_committed).count() {
            0 => "acknowledged by the leader alone",
            n if n == truncations.len() => "committed",
            _ => "committed or acknowledged",
        },
        worst.partition.index,
        worst.reached.offset,
        worst.resumed.offset,
    );
    if n_partitions > 1 {
        incident.summary += &format!(" ({n_partitions} partitions are affected)");
    }
    let remedy = match unclean_election(traffic, worst) {
        _ if !worst.was_committed => format!(
            "wait for all in-sync replicas{}, since a new leader lacks what was not replicated",
            traffic.library_of(&incident).mention(" with ", Setting::AcksAll),
        ),
        Some((leader, isr)) => {
            incident.summary += &format!(
                "; broker {leader} became its leader although the in-sync replicas were {isr:?}, \
                 which is an unclean election"
            );
            "set unclean.leader.election.enable=false, so that the partition waits for an in-sync \
             replica, and min.insync.replicas=2, so that there is a second one"
                .to_owned()
        }
        None => "keep three replicas with min.insync.replicas=2 and \
                 unclean.leader.election.enable=false, since the leader lacked committed records"
            .to_owned(),
    };
    incident.advice = format!("{remedy}; send the lost records again");
    incident.figures = vec![
        (Figure::Records, total),
        (Figure::Partitions, n_partitions as i64),
        (Figure::FromOffset, worst.reached.offset),
        (Figure::ToOffset, worst.resumed.offset),
    ];
    incident.bound = bound;
    let subjects = [Subject::Partition(offsets.identity(worst.partition))];
    Some(incident.after_last_change(traffic, &subjects, worst.resumed.time))
}

/// The records that the truncated offsets held just before.
fn lost(traffic: &Traffic<'_>, truncation: &Truncation) -> RecordCount {
    let Truncation { partition, resumed, reached, .. } = *truncation;
    let log = traffic.history.offsets().log_at(partition, resumed.time.saturating_sub(1), false);
    log.count(resumed.offset..reached.offset)
}

/// Finds an unclean election before a truncation. Returns the new leader, and the previous in-sync
/// replicas, which did not include that broker.
fn unclean_election<'t>(
    traffic: &'t Traffic<'_>,
    truncation: &Truncation,
) -> Option<(i64, &'t [i64])> {
    let partition = traffic.history.offsets().identity(truncation.partition);
    let states = traffic.history.topology.partitions.get(&partition)?;
    let n_begun = states.partition_point(|state| state.time <= truncation.resumed.time);
    let (new, earlier) = states.get(..n_begun)?.split_last()?;
    let leader = new.row.leader;
    let old = earlier.iter().rfind(|state| state.row.leader != leader)?;
    let is_unclean = leader >= 0 && !old.row.isr.is_empty() && !old.row.isr.contains(&leader);
    is_unclean.then_some((leader, &old.row.isr))
}
