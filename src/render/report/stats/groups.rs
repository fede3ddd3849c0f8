//! Group membership timelines as text.

use std::fmt::{self, Write};

use super::{Glyphs, counted, duration, failure::failure, tables::RowLimit, time_of_day};
use crate::{
    event::Severity,
    model::{Truncation, escape_str},
    render::text::Palette,
    stats::{Assigned, AssignmentTarget, Event, Group, GroupEventKind, GroupKind, Member, Task},
};

/// Characters of a member id shown without `--wide`. Clients append a 36-character UUID to a name.
const MAX_ID_CHARS: usize = 60;

/// Writes a group's summary, its members and up to `row_limit` events.
pub fn group_text(
    out: &mut impl Write,
    group: &Group,
    palette: Palette,
    glyphs: Glyphs,
    row_limit: RowLimit,
    truncation: Truncation,
) -> fmt::Result {
    let (bold, dim) = (palette.title(), palette.dim());
    writeln!(
        out,
        "{bold}group {}{bold:#}: {}",
        escape_str(&group.id),
        summary(group)
    )?;
    for (at, member) in group.members.iter().enumerate() {
        writeln!(
            out,
            "  member {}  {}",
            at + 1,
            member_text(member, truncation)
        )?;
    }
    let shown = row_limit.of(group.events.len());
    let n_width = group.events.iter().map(|event| event.n).max();
    let n_width = n_width.unwrap_or(0).to_string().len();
    for event in group.events.iter().take(shown) {
        let style = match event.what {
            GroupEventKind::Failed(_) => palette.severity(Severity::Error),
            GroupEventKind::Gone { .. } => palette.severity(Severity::Warning),
            GroupEventKind::Began { .. } => bold,
            _ => Palette::Plain.dim(),
        };
        let member = event
            .member
            .map_or(String::new(), |at| format!("member {} ", at + 1));
        writeln!(
            out,
            "  {dim}{}  {:>n_width$}{dim:#}  {style}{member}{}{style:#}",
            time_of_day(event.time),
            event.n,
            event_text(group, event)
        )?;
    }
    let more = group.events.len() - shown;
    if more > 0 {
        writeln!(out, "  {}", glyphs.and_more(more))?;
    }
    Ok(())
}

fn summary(group: &Group) -> String {
    let kind = match (group.kind, &group.protocol_type) {
        (None, _) => "no joins captured".to_owned(),
        (Some(GroupKind::Classic), Some(ty)) => format!("classic ({})", escape_str(ty)),
        (Some(kind), _) => format!("{} group", kind.name()),
    };
    let mut parts = vec![kind];
    let coordinators: Vec<String> = group
        .coordinators
        .iter()
        .map(|coordinator| match coordinator.node {
            Some(node) => format!("{} (node {node})", coordinator.endpoint),
            None => coordinator.endpoint.to_string(),
        })
        .collect();
    if !coordinators.is_empty() {
        parts.push(format!("coordinator {}", coordinators.join(", ")));
    }
    if group.kind.is_some() {
        parts.push(counted(group.members.len() as u64, "member"));
    }
    if !group.epochs.is_empty() {
        parts.push(counted(group.epochs.len() as u64, epoch_term(group)));
    }
    let rebalances = group.epochs.iter().filter(|epoch| epoch.took().is_some());
    let n_rebalances = rebalances.count() as u64;
    if n_rebalances > 0 {
        parts.push(format!(
            "{} in {}",
            duration(group.rebalancing()),
            counted(n_rebalances, "rebalance")
        ));
    }
    for (n, what) in [
        (group.heartbeats, "heartbeat"),
        (group.commits, "commit"),
        (group.offset_fetches, "offset fetch"),
    ] {
        match (n, what) {
            (0, _) => {}
            (2.., "offset fetch") => parts.push(format!("{n} offset fetches")),
            _ => parts.push(counted(n, what)),
        }
    }
    parts.join(", ")
}

/// The term for an epoch in this group's protocol.
fn epoch_term(group: &Group) -> &'static str {
    match group.kind {
        Some(GroupKind::Classic) | None => "generation",
        Some(_) => "epoch",
    }
}

fn member_text(member: &Member, truncation: Truncation) -> String {
    let mut parts = vec![id(&member.id, truncation)];
    if let Some(client_id) = &member.client_id {
        parts.push(format!("client {}", escape_str(client_id)));
    }
    if let Some(host) = member.host {
        parts.push(format!("from {host}"));
    }
    if let Some(instance_id) = &member.instance_id {
        parts.push(format!("instance {}", escape_str(instance_id)));
    }
    if let Some(timeout) = member.session_timeout_ms {
        let timeout = duration(timeout.saturating_mul(1_000_000));
        parts.push(format!("session timeout {timeout}"));
    }
    if !member.topics.is_empty() {
        parts.push(format!(
            "subscribes to {}",
            names(&member.topics, truncation)
        ));
    }
    if !member.topic_patterns.is_empty() {
        let patterns = names(&member.topic_patterns, truncation);
        parts.push(format!("subscribes to topics matching {patterns}"));
    }
    parts.join(", ")
}

/// Lists topics: the first few, or all with [`Truncation::Wide`].
fn names(topics: &[Box<str>], truncation: Truncation) -> String {
    const MAX_NAMED_TOPICS: usize = 5;
    let limit = match truncation {
        Truncation::Wide => usize::MAX,
        _ => MAX_NAMED_TOPICS,
    };
    let names: Vec<String> = topics
        .iter()
        .take(limit)
        .map(|name| escape_str(name))
        .collect();
    match topics.len() - names.len() {
        0 => names.join(", "),
        more => format!("{} and {more} more", names.join(", ")),
    }
}

fn id(id: &str, truncation: Truncation) -> String {
    match id.char_indices().nth(MAX_ID_CHARS) {
        Some((end, _)) if truncation != Truncation::Wide => {
            format!("{}...", escape_str(id.get(..end).unwrap_or_default()))
        }
        _ => escape_str(id),
    }
}

fn event_text(group: &Group, event: &Event) -> String {
    let epoch = epoch_term(group);
    let reason_suffix = |reason: &Option<Box<str>>| match reason {
        Some(reason) => format!(", reason: {}", escape_str(reason)),
        None => String::new(),
    };
    match &event.what {
        GroupEventKind::Named => "is assigned a member id to join with".to_owned(),
        GroupEventKind::Asked { reason } => {
            format!(
                "requests to join{}; no response captured",
                reason_suffix(reason)
            )
        }
        GroupEventKind::Waits => format!("has joined and is waiting for its first {epoch}"),
        GroupEventKind::Joined {
            epoch: number,
            is_leader,
            waited,
            reason,
            assignment,
        } => {
            let leader = if *is_leader { " as leader" } else { "" };
            let assigned = match assignment {
                Some(assignment) => format!(" and is assigned {}", assigned(assignment)),
                None => String::new(),
            };
            format!(
                "joins {epoch} {number}{leader}{assigned}, {} after its request{}",
                duration(*waited),
                reason_suffix(reason)
            )
        }
        GroupEventKind::Began { epoch: at } => epoch_start_text(group, *at),
        GroupEventKind::Assigned {
            epoch: number,
            assignment,
        } => match assignment {
            Some(assignment) => format!("is assigned {} in {epoch} {number}", assigned(assignment)),
            None => format!("receives its assignment in {epoch} {number}"),
        },
        GroupEventKind::AssignedNothing { epoch: number } => {
            format!("receives an empty assignment in {epoch} {number}")
        }
        GroupEventKind::Moved {
            from,
            to,
            assignment,
        } => {
            let moved = match from {
                Some(from) if from == to => format!("stays in {epoch} {to}"),
                Some(from) => format!("moves from {epoch} {from} to {to}"),
                None => format!("is in {epoch} {to}"),
            };
            match assignment {
                Some(assignment) => format!("{moved} and is assigned {}", assigned(assignment)),
                None => moved,
            }
        }
        GroupEventKind::Left { reason, comes_back } => match comes_back {
            true => "leaves temporarily".to_owned(),
            false => format!("leaves{}", reason_suffix(reason)),
        },
        GroupEventKind::Gone { since, timeout_ms } => {
            dropout_text(group, event, *since, *timeout_ms)
        }
        GroupEventKind::Failed(failed) if event.member.is_some() => {
            format!("receives {}", failure(failed))
        }
        GroupEventKind::Failed(failed) => failure(failed),
    }
}

fn epoch_start_text(group: &Group, at: usize) -> String {
    let Some(epoch) = group.epochs.get(at) else {
        return String::new();
    };
    let mut text = format!("{} {} begins", epoch_term(group), epoch.number);
    if group.kind == Some(GroupKind::Classic) && !epoch.members.is_empty() {
        let mut members = epoch.members.clone();
        members.sort_unstable();
        let texts: Vec<String> = members.iter().map(|at| (at + 1).to_string()).collect();
        let word = if texts.len() == 1 {
            "member"
        } else {
            "members"
        };
        let known = if epoch.is_complete {
            ""
        } else {
            " (possibly more)"
        };
        let _ = write!(text, " with {word} {}{known}", texts.join(", "));
    }
    if let Some(leader) = epoch.leader {
        let _ = write!(text, ", leader {}", leader + 1);
    }
    if let Some(protocol) = &epoch.protocol {
        let _ = write!(text, ", protocol {}", escape_str(protocol));
    }
    if let Some(took) = epoch.took() {
        let _ = write!(
            text,
            ", all assigned {} after the first join request",
            duration(took)
        );
    }
    text
}

fn dropout_text(group: &Group, event: &Event, since: i64, timeout_ms: Option<i64>) -> String {
    let silent = event.time.saturating_sub(since);
    let timeout = timeout_ms.map(|ms| ms.saturating_mul(1_000_000));
    let last_seen = format!(
        "last seen {} earlier, at {}",
        duration(silent),
        time_of_day(since)
    );
    match (timeout, group.kind) {
        (Some(timeout), Some(GroupKind::Classic)) if silent >= timeout => format!(
            "dropped out without leaving: its {} session probably timed out; {last_seen}",
            duration(timeout)
        ),
        (Some(timeout), Some(GroupKind::Classic)) => format!(
            "dropped out without leaving, before its {} session could time out; {last_seen}",
            duration(timeout)
        ),
        (Some(timeout), _) => format!(
            "is silent for {}, after which brokers remove a member by default; {last_seen}",
            duration(timeout)
        ),
        (None, _) => format!("dropped out without leaving; {last_seen}"),
    }
}

/// Formats an assignment, e.g. `orders 0-2,5; payments 1`.
fn assigned(assignment: &[Assigned]) -> String {
    let parts: Vec<String> = assignment
        .iter()
        .map(|assigned| {
            let subject = match &assigned.of {
                AssignmentTarget::Topic(name) => escape_str(name),
                AssignmentTarget::Subtopology { id, task } => {
                    let task = match task {
                        Task::Active => String::new(),
                        task => format!(" ({})", task.name()),
                    };
                    format!("subtopology {}{task}", escape_str(id))
                }
            };
            format!("{subject} {}", ranges(&assigned.partitions))
        })
        .collect();
    match parts.is_empty() {
        true => "no partitions".to_owned(),
        false => parts.join("; "),
    }
}

/// Formats sorted numbers, collapsing consecutive ones into ranges.
pub(super) fn ranges(numbers: &[i32]) -> String {
    let mut runs: Vec<(i32, i32)> = Vec::new();
    for &number in numbers {
        match runs.last_mut() {
            Some((_, end)) if end.checked_add(1) == Some(number) => *end = number,
            _ => runs.push((number, number)),
        }
    }
    let texts: Vec<String> = runs
        .into_iter()
        .map(|(from, to)| match from == to {
            true => from.to_string(),
            false => format!("{from}-{to}"),
        })
        .collect();
    texts.join(",")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn truncates_ids_and_topics_unless_wide() {
        let long = "x".repeat(MAX_ID_CHARS + 1);
        assert_eq!(id(&long, Truncation::Wide), long);
        assert_eq!(
            id(&long, Truncation::Short),
            format!("{}...", "x".repeat(MAX_ID_CHARS))
        );
        let topics: Vec<Box<str>> = ["a", "b", "c", "d", "e", "f"].map(Into::into).into();
        assert_eq!(
            names(&topics, Truncation::Short),
            "a, b, c, d, e and 1 more"
        );
        assert_eq!(names(&topics, Truncation::Wide), "a, b, c, d, e, f");
    }

    #[test]
    fn collapses_consecutive_partitions() {
        assert_eq!(ranges(&[0, 1, 2, 5, 7, 8]), "0-2,5,7-8");
        assert_eq!(ranges(&[]), "");
        assert_eq!(ranges(&[i32::MAX]), i32::MAX.to_string());
    }
}
