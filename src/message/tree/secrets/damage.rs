//! Tells whether the fields of a tree can be trusted to be what they were decoded as.

use super::{NodeId, Tree};
use crate::protocol::event::{Role, Severity};

/// Whether any of the [notable nodes](Tree::notable_nodes) has one of the `roles`.
pub(in crate::message::tree) fn has_role(tree: &Tree, roles: &[Role]) -> bool {
    tree.notable_entries().any(|(_, entry)| roles.contains(&entry.node.role))
}

/// Whether any bytes of a tree are undecoded, or may have been read as the wrong field.
pub(super) fn is_damaged(tree: &Tree) -> bool {
    is_malformed(tree, NodeId::ROOT) || has_role(tree, &[Role::Undecoded])
}

pub(super) fn is_malformed(tree: &Tree, message: NodeId) -> bool {
    let nodes = message.0..tree.subtree_end(message);
    let mut problems = tree.problems.iter();
    problems.any(|found| found.problem.severity == Severity::Error && nodes.contains(&found.node.0))
        || !tree.numbers_with_text(message).is_empty()
}
