//! An object or array within a key or value, on one line.

use crate::analysis::model::{MAX_VALUE_CHARS, Truncation, Wording, stored_node_text};
use crate::message::tree::{NodeId, Tree};
use crate::output::render::text::cut_to_width;
use crate::protocol::event::{Role, Shape};

/// The content of node `id`, as in `{city: "Oslo", tags: ["a"]}`; `None` for any other kind of node.
pub(crate) fn inline_value(tree: &Tree, id: NodeId, truncation: Truncation) -> Option<String> {
    if tree.value(id).is_some() || !tree.is_in_payload(tree.parent(id)?) {
        return None;
    }
    let text = content(tree, id, truncation)?;
    Some(match truncation {
        Truncation::Wide => text,
        Truncation::Short | Truncation::Fit(_) => cut_to_width(&text, MAX_VALUE_CHARS),
    })
}

fn content(tree: &Tree, id: NodeId, truncation: Truncation) -> Option<String> {
    let node = tree.node(id)?;
    if node.role == Role::Encoding {
        return None;
    }
    if tree.value(id).is_some() {
        return stored_node_text(tree, id, Wording::Counted, truncation)?.value;
    }
    let is_array = matches!(node.shape, Shape::Array { .. });
    let parts = tree.children(id).filter_map(|child| {
        let text = content(tree, child, truncation)?;
        Some(if is_array { text } else { format!("{}: {text}", tree.name(child)) })
    });
    let parts = Vec::from_iter(parts).join(", ");
    Some(if is_array { format!("[{parts}]") } else { format!("{{{parts}}}") })
}
