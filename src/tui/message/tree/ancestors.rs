//! Says in one line where the selection is: `orders-0 › batch 3-4, zstd › offset 4, 2 of 2 › value`.

use unicode_width::UnicodeWidthStr;

use super::summary::Summariser;
use crate::message::tree::NodeId;
use crate::output::render::{Names, cut_to_width};
use crate::protocol::event::{Role, Shape, Text};
use crate::protocol::schema::ApiKey;
use crate::tui::message::open::open_message::OpenMessage;
use crate::tui::widgets::truncate_start;

pub(in crate::tui::message) const SEPARATOR: &str = " › ";

/// A partition gives way to its record rather than having fewer cells than this.
const MIN_PARTITION_WIDTH: usize = 6;

/// The label of one node that encloses the selection.
struct Step {
    label: Text,
    is_record: bool,
}

/// The ancestors of the selection in `width` cells. Its partition and its record are left out last.
pub(super) fn ancestors_line(message: &OpenMessage, names: &Names, width: usize) -> String {
    let steps = steps(message, message.selected());
    let labels = Vec::from_iter(steps.iter().map(|step| step.label.clone()));
    let whole = Text::joined(SEPARATOR, &labels);
    if whole.width() <= width {
        return whole.to_string();
    }
    let partition = labels.first().filter(|outermost| outermost.names().next().is_some());
    let record_at = steps.iter().position(|step| step.is_record);
    let record = record_at.and_then(|at| labels.get(at));
    let kept = Vec::from_iter(partition.into_iter().chain(record).cloned());
    if kept.is_empty() {
        return truncate_start(&names.shorten(&whole, width), width).into_owned();
    }
    let inner = labels.get(record_at.unwrap_or(0) + 1..).unwrap_or_default();
    let mut lines = (0..=inner.len()).map(|n_omitted| {
        let ellipsis = Vec::from_iter((n_omitted > 0).then(|| Text::from("…")));
        let shown = [&kept, &ellipsis, inner.get(n_omitted..).unwrap_or_default()].concat();
        names.shorten(&Text::joined(SEPARATOR, shown), width)
    });
    if let Some(line) = lines.find(|line| line.width() <= width) {
        return line;
    }
    let Some(record) = record else {
        return partition.map_or_default(|it| names.fit(it, width));
    };
    match (partition, width.saturating_sub(record.width() + SEPARATOR.width())) {
        (Some(partition), room @ MIN_PARTITION_WIDTH..) => {
            format!("{}{SEPARATOR}{record}", names.fit(partition, room))
        }
        _ => cut_to_width(record, width),
    }
}

/// The ancestors of node `id` below the body, without those that the next step implies. A record is
/// its own first step.
fn steps(message: &OpenMessage, id: NodeId) -> Vec<Step> {
    let tree = message.tree.as_ref();
    let summariser =
        Summariser { tree, leaves: &message.leaves, inferred_names: &message.inferred_names };
    let record = message.record_around(id);
    let own = (record == Some(id)).then_some(id);
    let mut steps: Vec<Step> = Vec::new();
    let mut is_list = false;
    for step in own.into_iter().chain(tree.ancestors(id)).take_while(|&it| !message.is_whole(it)) {
        let Some(node) = tree.node(step) else {
            continue;
        };
        // An element stands for its list, and a field for what only wraps it.
        let is_wrapper = node.role == Role::Compressed
            || matches!(node.shape, Shape::TaggedFields { .. } | Shape::TaggedField { .. });
        let is_implied = is_list || is_wrapper && !steps.is_empty();
        is_list = node.index.is_some();
        if record == Some(step) {
            let label = record_label(message, summariser, step).into();
            steps.push(Step { label, is_record: true });
            continue;
        }
        let subject = node.index.and_then(|_| summariser.subject(step, NodeId::ROOT));
        let label = match (node.role, node.index, subject) {
            (_, None, _) if is_implied => continue,
            (_, None, _) => tree.name(step).into(),
            (Role::Batch, ..) => match batch_details(message, summariser, step) {
                details if details.is_empty() && record.is_some() => continue,
                details => format!("batch{details}").into(),
            },
            (.., Some(subject)) => {
                // A partition is named with its topic.
                let is_subject = |name: &str| subject.names().any(|own| own == name);
                let has_topic = |inner: &Step| inner.label.names().any(is_subject);
                if steps.iter().any(has_topic) {
                    continue;
                }
                subject
            }
            (_, Some(index), None) => format!("{}[{index}]", tree.name(step)).into(),
        };
        steps.push(Step { label, is_record: false });
    }
    steps.reverse();
    steps
}

/// Whether the offsets in the message are placeholders, which the broker replaces.
fn is_produced(message: &OpenMessage) -> bool {
    message.decoded.as_ref().is_some_and(|decoded| decoded.api == ApiKey::PRODUCE)
}

/// The offsets and the codec of a batch, as far as it has them: ` 3-4, zstd`.
fn batch_details(message: &OpenMessage, summariser: Summariser<'_>, id: NodeId) -> String {
    let offsets = if is_produced(message) { None } else { summariser.batch_facts(id).offsets };
    let mut details = match offsets {
        Some((first, last)) if first == last => format!(" {first}"),
        Some((first, last)) => format!(" {first}-{last}"),
        None => String::new(),
    };
    for node in message.tree.children(id).filter_map(|child| message.tree.node(child)) {
        if let (Role::Compressed, Shape::Content { ty, .. }) = (node.role, node.shape) {
            details += &format!(", {ty}");
        }
    }
    details
}

/// The offset of a record, if that is known, and its place in its batch: `offset 10, 1 of 4`.
fn record_label(message: &OpenMessage, summariser: Summariser<'_>, id: NodeId) -> String {
    let tree = &message.tree;
    let role = |id| tree.node(id).map(|node| node.role);
    let offset = if is_produced(message) {
        tree.assigned_offset(id)
    } else {
        tree.children(id).find_map(|field| match role(field)? {
            Role::Offset { absolute } => Some(absolute),
            _ => None,
        })
    };
    let nth = tree.node(id).and_then(|node| node.index).map_or(1, |index| i64::from(index) + 1);
    let batch = tree.ancestors(id).find(|&outer| role(outer) == Some(Role::Batch));
    let n_records = batch.and_then(|batch| summariser.batch_facts(batch).n_records);
    match (offset, n_records.filter(|&n| i64::from(n) >= nth)) {
        (Some(offset), Some(n)) => format!("offset {offset}, {nth} of {n}"),
        (Some(offset), None) => format!("offset {offset}"),
        (None, Some(n)) => format!("record {nth} of {n}"),
        (None, None) => format!("record {nth}"),
    }
}
