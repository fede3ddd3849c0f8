//! Field paths such as `Topics[0].Partitions[2].Index`.

use std::fmt::Write;

use super::{NodeId, NodeProblem, Tree};
use crate::protocol::event::{FieldRef, Role, Shape};

impl Tree {
    /// The path of a node. Paths of body fields start inside the body, those of header fields with
    /// the header's name. The root has the empty path.
    pub fn path(&self, id: NodeId) -> String {
        self.path_with(id, true)
    }

    /// Like [`Self::path`], but the same for all elements of an array, as in `Topics[].Name`.
    pub(crate) fn generic_path(&self, id: NodeId) -> String {
        self.path_with(id, false)
    }

    fn path_with(&self, id: NodeId, has_indexes: bool) -> String {
        let mut chain: Vec<NodeId> =
            std::iter::successors(Some(id), |&id| self.parent(id)).collect();
        chain.reverse();
        let mut path = String::new();
        for &step in &chain {
            let Some(node) = self.node(step) else {
                continue;
            };
            if let Some(index) = node.index {
                // An array element is named by its array.
                if !self.is_list(self.parent(step)) {
                    join(&mut path, self.name(step));
                }
                let _ = if has_indexes { write!(path, "[{index}]") } else { path.write_str("[]") };
                continue;
            }
            // Decompressed content is named by the field that held the compressed bytes.
            let parent = self.parent(step).map(|parent| self.span(parent).buffer);
            if parent.is_some_and(|parent| parent != self.span(step).buffer) {
                continue;
            }
            match node.shape {
                // The wrappers around a known tagged field do not appear in its path.
                Shape::Message { .. } | Shape::Body { .. } => continue,
                Shape::TaggedFields { .. } | Shape::TaggedField { .. } if step != id => continue,
                _ => join(&mut path, self.name(step)),
            }
        }
        path
    }

    fn is_list(&self, id: Option<NodeId>) -> bool {
        let node = id.and_then(|id| self.node(id));
        node.is_some_and(|node| {
            matches!(node.shape, Shape::Array { .. }) || node.role == Role::Records
        })
    }

    /// The path of the field that a problem refers to.
    pub fn problem_path(&self, found: &NodeProblem) -> String {
        self.deferred_path(found)
            .unwrap_or_else(|| self.path_within(found.node, found.problem.place))
    }

    /// The path of a field of the compound `parent`. The field need not have a node.
    pub(super) fn path_within(&self, parent: NodeId, place: FieldRef) -> String {
        let is_tag_wrapper = |id: NodeId| {
            self.node(id).is_some_and(|node| {
                matches!(node.shape, Shape::TaggedFields { .. } | Shape::TaggedField { .. })
            })
        };
        let mut path = self.path(parent);
        match place {
            FieldRef::Here => {}
            FieldRef::Element(index) => {
                let _ = write!(path, "[{index}]");
            }
            FieldRef::Field(name) => {
                // Skip the wrappers around a tagged field, as `path` does.
                let owner = std::iter::successors(Some(parent), |&id| self.parent(id))
                    .find(|&id| !is_tag_wrapper(id));
                path = owner.map_or_default(|id| self.path(id));
                join(&mut path, name);
            }
        }
        path
    }
}

fn join(path: &mut String, name: &str) {
    if !path.is_empty() {
        path.push('.');
    }
    path.push_str(name);
}
