//! Decides which rows of a tree a field search matches.
//!
//! The match must end in the row's own name, so `topics` matches `Topics` and nothing below it. It
//! may start in the rows above: `topics[1].name` follows the path, and `recordbatch[0].crc` the names
//! of the rows, where an element is named after its type.

use std::iter;

use crate::message::tree::{NodeId, Tree};
use crate::protocol::event::{Role, Shape};

/// Whether `part`, which is in lower case, matches node `id`.
pub(super) fn matches_field(tree: &Tree, id: NodeId, part: &str) -> bool {
    let name = row_name(tree, id);
    let is_match = name.contains(part) || matches_with_ancestors(tree, id, &name, part);
    is_match && !tree.is_syntax(id) && !is_wrapper(tree, id)
}

/// The name in the tree, in lower case.
fn row_name(tree: &Tree, id: NodeId) -> String {
    let name = tree.name(id).to_lowercase();
    match tree.node(id).and_then(|node| node.index) {
        Some(index) => format!("{name}[{index}]"),
        None => name,
    }
}

fn matches_with_ancestors(tree: &Tree, id: NodeId, name: &str, part: &str) -> bool {
    // Building paths is slow, so the last step of `part` is compared with the name first.
    let Some(last_step) = part.rfind(['.', '[']).and_then(|at| part.get(at..)) else {
        return false;
    };
    let index = name.rfind('[').and_then(|at| name.get(at..));
    let is_candidate = match last_step.strip_prefix('.') {
        Some(start) => name.starts_with(start),
        None => index.is_some_and(|index| index.starts_with(last_step)),
    };
    if !is_candidate {
        return false;
    }
    // `topics[1].` ends just before the name, and so matches the fields of that element.
    let ends_in = |path: &str, own: &str| {
        let end = path.rfind(part).map(|at| at + part.len() + usize::from(part.ends_with('.')));
        path.ends_with(own) && end.is_some_and(|end| end > path.len() - own.len())
    };
    let rows = iter::once(id).chain(tree.ancestors(id));
    let mut names: Vec<String> = rows.map(|row| row_name(tree, row)).collect();
    names.reverse();
    ends_in(&names.join("."), name) || ends_in(&tree.path(id).to_lowercase(), index.unwrap_or(name))
}

/// Whether the node only encloses the field of the same name, as a tag or a compression codec does.
fn is_wrapper(tree: &Tree, id: NodeId) -> bool {
    let Some(node) = tree.node(id) else {
        return false;
    };
    let encloses = node.role == Role::Compressed
        || matches!(node.shape, Shape::Message { .. } | Shape::TaggedField { .. });
    encloses && tree.children(id).any(|child| tree.name(child) == tree.name(id))
}
