//! Compares the fields of the keys and values whose bytes differ in two messages.

use std::{cell::OnceCell, collections::HashMap};

use super::messages::{Difference, differences_below};
use crate::message::tree::{NodeId, Tree};
use crate::protocol::event::Role;
use crate::protocol::wire::BufferId;

/// Two trees, whose keys and values are decoded once one of them differs.
pub(crate) struct PayloadComparison<'t> {
    trees: [&'t Tree; 2],
    decoded: OnceCell<[DecodedTree; 2]>,
}

struct DecodedTree {
    tree: Tree,
    /// The keys and values that have fields, by where they start, and whether each is an object.
    payloads: HashMap<(BufferId, usize), (NodeId, bool)>,
}

impl<'t> PayloadComparison<'t> {
    pub(crate) fn new(trees: [&'t Tree; 2]) -> PayloadComparison<'t> {
        PayloadComparison { trees, decoded: OnceCell::new() }
    }

    /// The changed fields within `difference`, and the trees that have them. It is `None` unless both
    /// sides are of one kind and a field differs, which it does not if only white space has changed.
    pub(crate) fn fields(&self, difference: &Difference) -> Option<([&Tree; 2], Vec<Difference>)> {
        let start = |tree: &Tree, id: NodeId| {
            let span = tree.span(id);
            (tree.node(id)?.role == Role::Payload).then_some((span.buffer, span.at))
        };
        let [from, to] = self.trees;
        let (first, second) = (start(from, difference.from?)?, start(to, difference.to?)?);
        let [from, to] = self.decoded.get_or_init(|| self.trees.map(DecodedTree::of));
        let (&(was, was_object), &(is, is_object)) =
            (from.payloads.get(&first)?, to.payloads.get(&second)?);
        if was_object != is_object {
            return None;
        }
        let trees = [&from.tree, &to.tree];
        let fields = differences_below(trees, [was, is]);
        (!fields.is_empty()).then_some((trees, fields))
    }
}

impl DecodedTree {
    fn of(tree: &Tree) -> DecodedTree {
        let tree = tree.clone().with_payloads();
        let located = |id| {
            let is_object = tree.payload_value(id)?.json.as_ref().ok()?.root().json.is_object();
            Some(((tree.span(id).buffer, tree.span(id).at), (id, is_object)))
        };
        DecodedTree { payloads: tree.nodes().filter_map(located).collect(), tree }
    }
}
