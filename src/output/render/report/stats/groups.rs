//! Group membership timelines as text.

use std::{
    borrow::Cow,
    fmt::{self, Write},
};

use super::{
    Glyphs, duration,
    failure::failure,
    group_loops::{folds, write_fold},
    tables::RowLimit,
    text_table::{Fit, LineWidth},
    time_of_day,
};
use crate::analysis::history::groups::{
    Assigned, AssignmentTarget, Event, Group, GroupAnalysis, GroupEventKind, GroupKind, Member,
    Task, Workload,
};
use crate::analysis::model::{Truncation, escape_str};
use crate::output::render::text::Palette;
use crate::protocol::event::{Severity, counted, partition_list, ranges};

/// Members listed for a group with a folded loop, in which each restart adds one.
const MAX_FOLDED_MEMBERS: usize = 5;

/// How timelines are written.
#[derive(Clone, Copy, Debug)]
pub(crate) struct TimelineStyle<'n> {
    pub(crate) palette: Palette,
    pub(crate) glyphs: Glyphs,
    pub(crate) row_limit: RowLimit,
    pub(crate) truncation: Truncation,
    /// Whether to replace the middle of each rebalance loop by a count of its causes.
    pub(crate) folds_loops: bool,
    pub(crate) fit: Fit<'n>,
}

impl TimelineStyle<'_> {
    /// On a terminal, a line of events has short names if it would wrap after `indent` cells.
    fn shorten<'t>(self, text: &'t str, indent: usize) -> Cow<'t, str> {
        match self.fit.width {
            LineWidth::Bound(columns) => {
                self.fit.names.shorten(text, columns.saturating_sub(indent))
            }
            LineWidth::Free(_) => text.into(),
        }
    }
}

/// Writes a group's summary, its members and its events.
pub(super) fn timeline_text(
    out: &mut impl Write,
    analysis: &GroupAnalysis<'_>,
    style: TimelineStyle<'_>,
) -> fmt::Result {
    let (group, bold) = (analysis.group, style.palette.title());
    let id = escape_str(&group.id);
    writeln!(out, "{bold}group {id}{bold:#}: {}", summary(group))?;
    let folds = if style.folds_loops { folds(analysis) } else { Vec::new() };
    let n_listed = if folds.is_empty() { usize::MAX } else { MAX_FOLDED_MEMBERS };
    for (at, member) in group.members.iter().enumerate().take(n_listed) {
        let text = member_text(member, style.truncation);
        writeln!(out, "  member {}: {text}", name(analysis, at))?;
    }
    if group.members.len() > n_listed {
        writeln!(out, "  {}", style.glyphs.and_more(group.members.len() - n_listed))?;
    }
    let n_width = group.events.iter().map(|event| event.n).max();
    let n_width = n_width.unwrap_or(0).to_string().len();
    let mut folds = folds.iter().peekable();
    let mut next = 0;
    for _ in 0..style.row_limit.of(group.events.len()) {
        if let Some(fold) = folds.next_if(|fold| fold.events.start == next) {
            write_fold(out, analysis, fold, style.palette)?;
            next = fold.events.end;
        }
        let Some(event) = group.events.get(next) else {
            break;
        };
        write_event(out, analysis, event, n_width, style)?;
        next += 1;
    }
    let more = group.events.len() - next;
    if more > 0 {
        writeln!(out, "  {}", style.glyphs.and_more(more))?;
    }
    Ok(())
}

/// Writes an event. The start of an epoch is followed by its cause and its unowned partitions.
fn write_event(
    out: &mut impl Write,
    analysis: &GroupAnalysis<'_>,
    event: &Event,
    n_width: usize,
    timeline_style: TimelineStyle<'_>,
) -> fmt::Result {
    let palette = timeline_style.palette;
    let (dim, warning) = (palette.dim(), palette.severity(Severity::Warning));
    let style = match event.what {
        GroupEventKind::Failed(_) => palette.severity(Severity::Error),
        GroupEventKind::Gone { .. } => warning,
        GroupEventKind::Began { .. } => palette.title(),
        _ => Palette::Plain.dim(),
    };
    let member = event.member.map_or(String::new(), |at| name(analysis, at) + " ");
    let place = format!("{}  {:>n_width$}", time_of_day(event.time), event.n);
    let text = member + &event_text(analysis, event);
    let text = timeline_style.shorten(&text, place.len() + 4);
    writeln!(out, "  {dim}{place}{dim:#}  {style}{text}{style:#}")?;
    if let GroupEventKind::Began { epoch } = event.what
        && let Some(rebalance) = analysis.rebalances.get(epoch)
    {
        let indent = " ".repeat(place.len() + 6);
        let exchange = rebalance.member.map(|_| format!(" (exchange {})", rebalance.n));
        let cause = escape_str(&analysis.cause(rebalance));
        let cause = format!("cause: {cause}{}", exchange.unwrap_or_default());
        writeln!(out, "{indent}{}", timeline_style.shorten(&cause, indent.len()))?;
        if let Some(unowned) = rebalance.unowned.as_ref().filter(|all| !all.is_empty()) {
            writeln!(out, "{indent}{warning}no member owns {}{warning:#}", assigned(unowned))?;
        }
    }
    Ok(())
}

fn name(analysis: &GroupAnalysis<'_>, member: usize) -> String {
    escape_str(analysis.member_name(member))
}

pub(crate) fn summary(group: &Group) -> String {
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
        parts.push(counted(group.members.len(), "member"));
    }
    if !group.epochs.is_empty() {
        parts.push(counted(group.epochs.len(), epoch_term(group)));
    }
    if group.epochs.iter().any(|epoch| epoch.took().is_some()) {
        parts.push(format!("{} rebalancing", duration(group.rebalancing())));
    }
    for (n, what) in [
        (group.heartbeats, "heartbeat"),
        (group.commits, "commit"),
        (group.offset_fetches, "offset fetch"),
    ] {
        parts.extend((n > 0).then(|| counted(n, what)));
    }
    parts.join(", ")
}

/// The term for an epoch in this group's protocol.
pub(crate) fn epoch_term(group: &Group) -> &'static str {
    match group.kind {
        Some(GroupKind::Classic) | None => "generation",
        Some(_) => "epoch",
    }
}

fn member_text(member: &Member, truncation: Truncation) -> String {
    let mut parts = vec![format!("id {}", escape_str(&member.id))];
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
        parts.push(format!("subscribes to {}", names(&member.topics, truncation)));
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
    let names: Vec<String> = topics.iter().take(limit).map(|name| escape_str(name)).collect();
    match topics.len() - names.len() {
        0 => names.join(", "),
        more => format!("{} and {more} more", names.join(", ")),
    }
}

pub(crate) fn event_text(analysis: &GroupAnalysis<'_>, event: &Event) -> String {
    let group = analysis.group;
    let epoch = epoch_term(group);
    let reason_suffix = |reason: &Option<Box<str>>| match reason {
        Some(reason) => format!(", reason: {}", escape_str(reason)),
        None => String::new(),
    };
    match &event.what {
        GroupEventKind::Named => "is assigned a member id to join with".to_owned(),
        GroupEventKind::Asked { reason } => {
            format!("requests to join{}; no response captured", reason_suffix(reason))
        }
        GroupEventKind::Waits => format!("has joined and is waiting for its first {epoch}"),
        GroupEventKind::Joined { epoch: number, is_leader, waited, reason, assignment } => {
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
        GroupEventKind::Began { epoch: at } => epoch_start_text(analysis, *at),
        GroupEventKind::Assigned { epoch: number, assignment } => {
            let text = match (assignment.as_deref(), group.workload(event)) {
                (partitions, Some(workload)) => workload_text(partitions, workload),
                (Some(partitions), None) => format!("is assigned {}", assigned(partitions)),
                (None, None) => "receives its assignment".to_owned(),
            };
            format!("{text} in {epoch} {number}")
        }
        GroupEventKind::AssignedNothing { epoch: number } => {
            format!("receives an empty assignment in {epoch} {number}")
        }
        GroupEventKind::Moved { from, to, assignment } => {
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

/// Describes an assignment of Connect or Streams, e.g. `is assigned logins-1; task 0_1`.
fn workload_text(partitions: Option<&[Assigned]>, workload: &Workload) -> String {
    let list = |noun: &str, names: &[String]| match names {
        [] => None,
        [name] => Some(format!("{noun} {}", escape_str(name))),
        _ => Some(format!("{noun}s {}", escape_str(&names.join(", ")))),
    };
    let join = |lists: &[Option<String>]| {
        lists.iter().filter_map(Option::as_deref).collect::<Vec<_>>().join("; ")
    };
    let given = join(&[
        partitions.map(assigned),
        list("connector", &workload.connectors),
        list("task", &workload.tasks),
        list("standby task", &workload.standby_tasks),
    ]);
    let revoked = join(&[
        list("connector", &workload.revoked_connectors),
        list("task", &workload.revoked_tasks),
    ]);
    match (given.as_str(), revoked.as_str()) {
        ("", "") => "is assigned no new connectors or tasks".to_owned(),
        (_, "") => format!("is assigned {given}"),
        ("", _) => format!("must stop {revoked}"),
        _ => format!("is assigned {given} and must stop {revoked}"),
    }
}

pub(crate) fn epoch_start_text(analysis: &GroupAnalysis<'_>, at: usize) -> String {
    let group = analysis.group;
    let Some(epoch) = group.epochs.get(at) else {
        return String::new();
    };
    let mut text = format!("{} {} begins", epoch_term(group), epoch.number);
    if group.kind == Some(GroupKind::Classic) && !epoch.members.is_empty() {
        let mut members = epoch.members.clone();
        members.sort_unstable();
        let texts: Vec<String> = members.iter().map(|&at| name(analysis, at)).collect();
        let known = if epoch.is_complete { "" } else { " (possibly more)" };
        let _ = write!(text, " with {}{known}", texts.join(", "));
    }
    if let Some(leader) = epoch.leader {
        let _ = write!(text, ", leader {}", name(analysis, leader));
    }
    if let Some(protocol) = &epoch.protocol {
        let _ = write!(text, ", protocol {}", escape_str(protocol));
    }
    if let Some(took) = epoch.took() {
        let _ = write!(text, ", all assigned {} after the first join request", duration(took));
    }
    text
}

fn dropout_text(group: &Group, event: &Event, since: i64, timeout_ms: Option<i64>) -> String {
    let silent = event.time.saturating_sub(since);
    let timeout = timeout_ms.map(|ms| ms.saturating_mul(1_000_000));
    let last_seen = format!("last seen {} earlier, at {}", duration(silent), time_of_day(since));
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

/// Formats an assignment, e.g. `orders 0-2,5; payments-1`.
pub(crate) fn assigned(assignment: &[Assigned]) -> String {
    let parts = assignment.iter().filter(|assigned| !assigned.partitions.is_empty());
    let parts = Vec::from_iter(parts.map(|Assigned { of, partitions }| match of {
        AssignmentTarget::Topic(name) => {
            escape_str(&partition_list(partitions.iter().map(|&index| (&**name, index))))
        }
        AssignmentTarget::Subtopology { id, task } => {
            let task = match task {
                Task::Active => String::new(),
                task => format!(" ({})", task.name()),
            };
            format!("subtopology {}{task} {}", escape_str(id), ranges(partitions.iter().copied()))
        }
    }));
    if parts.is_empty() { "no partitions".to_owned() } else { parts.join("; ") }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn truncates_topics_unless_wide() {
        let topics: Vec<Box<str>> = ["a", "b", "c", "d", "e", "f"].map(Into::into).into();
        assert_eq!(names(&topics, Truncation::Short), "a, b, c, d, e and 1 more");
        assert_eq!(names(&topics, Truncation::Wide), "a, b, c, d, e, f");
    }
}
