//! Group membership timelines as text.

use std::fmt::{self, Write};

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
use crate::protocol::event::{Severity, Text, counted, ranges};

/// Members listed for a group with a folded loop, in which each restart adds one.
const MAX_FOLDED_MEMBERS: usize = 5;

/// Topics listed for a subscription, unless the output is wide.
const MAX_NAMED_TOPICS: usize = 5;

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
    fn shorten(self, text: &Text, indent: usize) -> String {
        match self.fit.width {
            LineWidth::Bound(columns) => {
                self.fit.names.shorten(text, columns.saturating_sub(indent))
            }
            LineWidth::Free(_) => text.to_string(),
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
    let member = event.member.map_or_else(Text::default, |at| name(analysis, at) + " ");
    let place = format!("{}  {:>n_width$}", time_of_day(event.time), event.n);
    let text = member + &event_text(analysis, event);
    let text = timeline_style.shorten(&text, place.len() + 4);
    writeln!(out, "  {dim}{place}{dim:#}  {style}{text}{style:#}")?;
    if let GroupEventKind::Began { epoch } = event.what
        && let Some(rebalance) = analysis.rebalances.get(epoch)
    {
        let indent = " ".repeat(place.len() + 6);
        let is_cited = rebalance.member.is_some() || rebalance.n != event.n;
        let exchange = is_cited.then(|| format!(" (exchange {})", rebalance.n));
        let cause = analysis.cause(rebalance).escaped(escape_str);
        let cause = "cause: " + cause + exchange.unwrap_or_default();
        writeln!(out, "{indent}{}", timeline_style.shorten(&cause, indent.len()))?;
        if let Some(unowned) = rebalance.unowned.as_ref().filter(|all| !all.is_empty()) {
            writeln!(out, "{indent}{warning}no member owns {}{warning:#}", assigned(unowned))?;
        }
    }
    Ok(())
}

fn name(analysis: &GroupAnalysis<'_>, member: usize) -> Text {
    analysis.member_name(member).escaped(escape_str)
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
    let limit = if truncation == Truncation::Wide { usize::MAX } else { MAX_NAMED_TOPICS };
    let names = |names: &[Box<str>]| Text::list(limit, names.iter().map(|name| escape_str(name)));
    if !member.topics.is_empty() {
        parts.push(format!("subscribes to {}", names(&member.topics)));
    }
    if !member.topic_patterns.is_empty() {
        let patterns = names(&member.topic_patterns);
        parts.push(format!("subscribes to topics matching {patterns}"));
    }
    parts.join(", ")
}

pub(crate) fn event_text(analysis: &GroupAnalysis<'_>, event: &Event) -> Text {
    let group = analysis.group;
    let epoch = epoch_term(group);
    let reason_suffix = |reason: &Option<Box<str>>| match reason {
        Some(reason) => format!(", reason: {}", escape_str(reason)),
        None => String::new(),
    };
    let with_assignment = |start: String, assignment: Option<&[Assigned]>| {
        let assignment = assignment.map(|it| " and is assigned " + assigned(it));
        Text::from(start) + assignment.unwrap_or_default()
    };
    match &event.what {
        GroupEventKind::Named => "is assigned a member id to join with".into(),
        GroupEventKind::Asked { reason } => {
            format!("requests to join{}; no response captured", reason_suffix(reason)).into()
        }
        GroupEventKind::Waits => format!("has joined and is waiting for its first {epoch}").into(),
        GroupEventKind::Joined { epoch: number, is_leader, waited, reason, assignment } => {
            let leader = if *is_leader { " as leader" } else { "" };
            with_assignment(format!("joins {epoch} {number}{leader}"), assignment.as_deref())
                + format!(", {} after its request{}", duration(*waited), reason_suffix(reason))
        }
        GroupEventKind::Began { epoch: at } => epoch_start_text(analysis, *at),
        GroupEventKind::Assigned { epoch: number, assignment } => {
            let text = match (assignment.as_deref(), group.workload(event)) {
                (partitions, Some(workload)) => workload_text(partitions, workload),
                (Some(partitions), None) => "is assigned " + assigned(partitions),
                (None, None) => "receives its assignment".into(),
            };
            text + format!(" in {epoch} {number}")
        }
        GroupEventKind::AssignedNothing { epoch: number } => {
            format!("receives an empty assignment in {epoch} {number}").into()
        }
        GroupEventKind::Moved { from, to, assignment } => {
            let moved = match from {
                Some(from) if from == to => format!("stays in {epoch} {to}"),
                Some(from) => format!("moves from {epoch} {from} to {to}"),
                None => format!("is in {epoch} {to}"),
            };
            with_assignment(moved, assignment.as_deref())
        }
        GroupEventKind::Left { comes_back: true, .. } => "leaves temporarily".into(),
        GroupEventKind::Left { reason, .. } => format!("leaves{}", reason_suffix(reason)).into(),
        GroupEventKind::Gone { since, timeout_ms } => {
            dropout_text(group, event, *since, *timeout_ms).into()
        }
        GroupEventKind::Failed(failed) if event.member.is_some() => {
            format!("receives {}", failure(failed)).into()
        }
        GroupEventKind::Failed(failed) => failure(failed).into(),
    }
}

/// Describes an assignment of Connect or Streams, e.g. `is assigned logins-1; task 0_1`.
fn workload_text(partitions: Option<&[Assigned]>, workload: &Workload) -> Text {
    let list = |noun: &str, names: &[String]| match names {
        [] => Text::default(),
        [name] => format!("{noun} {}", escape_str(name)).into(),
        _ => format!("{noun}s {}", escape_str(&names.join(", "))).into(),
    };
    let given = [
        partitions.map_or_default(assigned),
        list("connector", &workload.connectors),
        list("task", &workload.tasks),
        list("standby task", &workload.standby_tasks),
    ];
    let revoked =
        [list("connector", &workload.revoked_connectors), list("task", &workload.revoked_tasks)];
    let (given, revoked) = (Text::joined("; ", given), Text::joined("; ", revoked));
    match (given.as_str(), revoked.as_str()) {
        ("", "") => "is assigned no new connectors or tasks".into(),
        (_, "") => "is assigned " + given,
        ("", _) => "must stop " + revoked,
        _ => "is assigned " + given + " and must stop " + revoked,
    }
}

pub(crate) fn epoch_start_text(analysis: &GroupAnalysis<'_>, at: usize) -> Text {
    let group = analysis.group;
    let Some(epoch) = group.epochs.get(at) else {
        return Text::default();
    };
    let mut text = Text::from(format!("{} {} begins", epoch_term(group), epoch.number));
    if group.kind == Some(GroupKind::Classic) && !epoch.members.is_empty() {
        let mut members = epoch.members.clone();
        members.sort_unstable();
        let known = if epoch.is_complete { "" } else { " (possibly more)" };
        text += " with " + Text::joined(", ", members.iter().map(|&at| name(analysis, at))) + known;
    }
    if let Some(leader) = epoch.leader {
        text += ", leader " + name(analysis, leader);
    }
    if let Some(protocol) = &epoch.protocol {
        text += format!(", protocol {}", escape_str(protocol));
    }
    if let Some(took) = epoch.took() {
        text += format!(", all assigned {} after the first join request", duration(took));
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
pub(crate) fn assigned(assignment: &[Assigned]) -> Text {
    let parts = assignment.iter().filter(|assigned| !assigned.partitions.is_empty());
    let parts = parts.map(|Assigned { of, partitions }| match of {
        AssignmentTarget::Topic(name) => {
            let partitions = partitions.iter().map(|&index| (&**name, index));
            Text::joined("", Text::by_topic(partitions, |_| false))
        }
        AssignmentTarget::Subtopology { id, task } => {
            let task = match task {
                Task::Active => String::new(),
                task => format!(" ({})", task.name()),
            };
            format!("subtopology {id}{task} {}", ranges(partitions.iter().copied())).into()
        }
    });
    let text = Text::joined("; ", parts).escaped(escape_str);
    if text.is_empty() { "no partitions".into() } else { text }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn truncates_topics_unless_wide() {
        let mut member = Member::default();
        member.topics = ["a", "b", "c", "d", "e", "f"].map(Into::into).into();
        assert!(member_text(&member, Truncation::Short).ends_with(" a, b, c, d, e and 1 more"));
        assert!(member_text(&member, Truncation::Wide).ends_with(" a, b, c, d, e, f"));
    }
}
