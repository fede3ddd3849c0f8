//! `lost-records`: a log is truncated below offsets that had been acknowledged or read.

use std::collections::BTreeMap;

use crate::analysis::check::incidents::{
    incident::Incident,
    kind::IncidentKind,
    partitions::evidence::{Citations, Shown},
    settings::Setting,
    traffic::Traffic,
};
use crate::analysis::history::{Subject, offsets::Truncation};
use crate::protocol::event::counted;

/// Reports one incident per topic. A truncation within a leader epoch is a broken guarantee.
pub(super) fn detect(traffic: &Traffic<'_>) -> Vec<Incident> {
    let mut topics: BTreeMap<usize, Vec<&Truncation>> = BTreeMap::new();
    let truncations = traffic.history.offsets().truncations.iter();
    for cut in truncations.filter(|cut| !cut.is_within_epoch) {
        topics.entry(cut.partition.topic).or_default().push(cut);
    }
    let topics = topics.values();
    topics.filter_map(|cuts| incident(traffic, cuts)).collect()
}

fn incident(traffic: &Traffic<'_>, cuts: &[&Truncation]) -> Option<Incident> {
    let offsets = traffic.history.offsets();
    let mut evidence = Citations::default();
    let setback = |cut: &Truncation| format!("the log is back at offset {}", cut.resumed.offset);
    for cut in cuts {
        let (reached, resumed) = (cut.reached, cut.resumed);
        let detail = format!("the log reaches offset {}", reached.offset);
        evidence.add(reached.n, cut.partition, Shown::LogEnd(reached.offset), detail);
        evidence.add(resumed.n, cut.partition, Shown::LogEnd(resumed.offset), setback(cut));
    }
    let n_lost = |cut: &Truncation| cut.reached.offset.saturating_sub(cut.resumed.offset);
    let worst = *cuts.iter().max_by_key(|cut| n_lost(cut))?;
    evidence.name(
        worst.resumed.n,
        worst.partition,
        Shown::LogEnd(worst.resumed.offset),
        setback(worst),
    );
    let total = cuts.iter().map(|cut| n_lost(cut)).fold(0, i64::saturating_add);
    let n_partitions = cuts.chunk_by(|a, b| a.partition == b.partition).count();
    let subject = format!("topic {}", offsets.reader.topic(worst.partition));
    let kind = IncidentKind::LostRecords;
    let mut incident = evidence.incident((traffic, offsets), kind, subject, None);
    incident.summary = format!(
        "lost {} that had been {}: the log of partition {} was truncated from offset {} to {}",
        counted(total, "record"),
        match worst.was_committed {
            true => "committed",
            false => "acknowledged by the leader alone",
        },
        worst.partition.index,
        worst.reached.offset,
        worst.resumed.offset,
    );
    if n_partitions > 1 {
        incident.summary += &format!(" ({n_partitions} partitions are affected)");
    }
    let remedy = match outsider(traffic, worst) {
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
        ("records", total),
        ("partitions", n_partitions as i64),
        ("from_offset", worst.reached.offset),
        ("to_offset", worst.resumed.offset),
    ];
    let subjects = [Subject::Partition(offsets.identity(worst.partition))];
    Some(incident.after_last_change(traffic, &subjects, worst.resumed.time))
}

/// The new leader and the in-sync replicas before its election, if it was not one of them.
fn outsider<'t>(traffic: &'t Traffic<'_>, cut: &Truncation) -> Option<(i64, &'t [i64])> {
    let partition = traffic.history.offsets().identity(cut.partition);
    let states = traffic.history.topology.partitions.get(&partition)?;
    let n_begun = states.partition_point(|state| state.time <= cut.resumed.time);
    let (new, earlier) = states.get(..n_begun)?.split_last()?;
    let leader = new.row.leader;
    let old = earlier.iter().rfind(|state| state.row.leader != leader)?;
    let is_outsider = leader >= 0 && !old.row.isr.is_empty() && !old.row.isr.contains(&leader);
    is_outsider.then_some((leader, &old.row.isr))
}
