//! Names the nodes that enclose the selection in one line: `orders-0 › batch 3-4, zstd › record 1`.

use unicode_width::UnicodeWidthStr;

use super::{open_message::OpenMessage, summary::Summariser};
use crate::message::tree::NodeId;
use crate::output::render::Names;
use crate::protocol::event::{Role, Shape, Text};
use crate::tui::widgets::truncate_start;

pub(super) const SEPARATOR: &str = " › ";

/// The ancestors of the selection in `width` cells. The steps between the partition and the innermost
/// are left out before the partition is.
pub(super) fn ancestors_line(message: &OpenMessage, names: &Names, width: usize) -> String {
    let labels = labels(message, message.selected());
    let line = |labels: &[Text]| names.shorten(&Text::joined(SEPARATOR, labels), width);
    let whole = line(&labels);
    if whole.width() > width
        && let [outermost, inner @ ..] = labels.as_slice()
        && outermost.names().next().is_some()
    {
        let mut shorter = (1..=inner.len()).map(|n_omitted| {
            let start = [outermost.clone(), "…".into()];
            line(&[&start, inner.get(n_omitted..).unwrap_or_default()].concat())
        });
        let fitting = shorter.find(|line| line.width() <= width);
        return fitting.unwrap_or_else(|| names.fit(outermost, width));
    }
    truncate_start(&whole, width).into_owned()
}

/// The ancestors of node `id` below the body, without those that the next step implies.
fn labels(message: &OpenMessage, id: NodeId) -> Vec<Text> {
    let tree = message.tree.as_ref();
    let summariser =
        Summariser { tree, leaves: &message.leaves, inferred_names: &message.inferred_names };
    let mut labels = Vec::new();
    let mut is_list = false;
    for step in tree.ancestors(id).take_while(|&step| !message.is_whole(step)) {
        let Some(node) = tree.node(step) else {
            continue;
        };
        // An element stands for its list, and a field for what only wraps it.
        let is_wrapper = node.role == Role::Compressed
            || matches!(node.shape, Shape::TaggedFields { .. } | Shape::TaggedField { .. });
        let is_implied = is_list || is_wrapper && !labels.is_empty();
        is_list = node.index.is_some();
        let subject = node.index.and_then(|_| summariser.subject(step, NodeId::ROOT));
        labels.push(match (node.role, node.index, subject) {
            (_, None, _) if is_implied => continue,
            (_, None, _) => tree.name(step).into(),
            (Role::Batch, ..) => batch_label(summariser, step).into(),
            (Role::Record, Some(index), _) => format!("record {index}").into(),
            (.., Some(subject)) => {
                // A partition is named with its topic.
                let has_topic = |inner: &Text| inner.names().any(|name| *name == *subject);
                if labels.iter().any(has_topic) {
                    continue;
                }
                subject
            }
            (_, Some(index), None) => format!("{}[{index}]", tree.name(step)).into(),
        });
    }
    labels.reverse();
    labels
}

fn batch_label(summariser: Summariser<'_>, id: NodeId) -> String {
    let batch = summariser.batch_facts(id);
    let name = match batch.offsets {
        Some((first, last)) if first == last => format!("batch {first}"),
        Some((first, last)) => format!("batch {first}-{last}"),
        None => "batch".to_owned(),
    };
    match batch.attributes {
        Some(attributes) => format!("{name}, {attributes}"),
        None => name,
    }
}
