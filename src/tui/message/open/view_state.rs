//! Carries the fold state and cursor over to the next message of the same type.
//!
//! Nodes are identified by name and index, so `Topics[1].Partitions` stays unfolded from one
//! Metadata response to the next, even across versions.

use super::{
    folding::{FoldMode, Folding},
    open_message::OpenMessage,
};

use crate::message::tree::{NodeId, Tree};

/// Maximum number of fold overrides kept. Each costs a path lookup in the next message.
const MAX_OVERRIDES: usize = 500;

/// The name and array index of each node below the root.
type NodePath = Vec<(&'static str, Option<u32>)>;

/// The fold state, selection and scroll position of a message.
#[derive(Clone, Debug)]
pub(super) struct ViewState {
    mode: FoldMode,
    overrides: Vec<(NodePath, bool)>,
    /// `None` if the cursor is still where the message opened.
    selected: Option<NodePath>,
    /// Offset of the cursor within the selected node.
    offset_in_node: usize,
    /// Distance of the selected row from the top of the pane.
    row_in_pane: usize,
    hscroll: usize,
}

impl ViewState {
    pub(in crate::tui::message) fn of(message: &OpenMessage) -> ViewState {
        let mut overrides: Vec<(NodeId, bool)> = message.folding.overrides().collect();
        if message.is_at_start && !message.is_whole(message.selected()) {
            // The next message has its first record elsewhere.
            let to_record = Vec::from_iter(message.tree.ancestors(message.selected()));
            let record = message.record_around(message.selected());
            let is_in_record = |id| record.is_some() && message.tree.parent(id) == record;
            overrides.retain(|&(id, is_open)| {
                let is_folded_by_user = id == message.selected() && !is_open;
                is_folded_by_user || !to_record.contains(&id) && !is_in_record(id)
            });
        }
        overrides.sort_unstable();
        overrides.truncate(MAX_OVERRIDES);
        ViewState {
            mode: message.folding.mode(),
            overrides: overrides
                .into_iter()
                .map(|(id, is_open)| (path(&message.tree, id), is_open))
                .collect(),
            selected: (!message.is_at_start).then(|| path(&message.tree, message.selected())),
            offset_in_node: message.byte.saturating_sub(message.span().at),
            row_in_pane: message.cursor.saturating_sub(message.scroll),
            hscroll: message.hscroll,
        }
    }

    /// Applies the state to `message`, as far as it has the same nodes.
    pub(in crate::tui::message) fn apply(&self, message: &mut OpenMessage) {
        let unfolded = self.overrides.iter().filter(|(_, is_open)| *is_open).map(|(path, _)| path);
        let paths = self.selected.iter().chain(unfolded);
        let mut wanted = Vec::from_iter(paths.map(|path| find(&message.tree, path).0));
        if self.mode == FoldMode::Unfolded {
            wanted.extend(message.tree.batches().iter().map(|batch| batch.node));
        }
        message.open_batches(&wanted);
        let start = message.selected();
        message.folding = Folding::new(&message.tree, self.mode);
        for (path, is_open) in &self.overrides {
            match find(&message.tree, path) {
                (id, true) if *is_open => drop(message.folding.unfold(&message.tree, id)),
                (id, true) => drop(message.folding.fold(&message.tree, id)),
                _ => {}
            }
        }
        message.hscroll = self.hscroll;
        let Some(selected) = &self.selected else {
            return message.start_at(start);
        };
        let (id, is_exact) = find(&message.tree, selected);
        message.select(id);
        if !is_exact {
            message.offered = Some(id);
        }
        if is_exact && self.offset_in_node < message.span().len {
            message.byte += self.offset_in_node;
        }
        message.scroll = message.cursor.saturating_sub(self.row_in_pane);
    }
}

fn path(tree: &Tree, id: NodeId) -> NodePath {
    let mut path: NodePath = std::iter::successors(Some(id), |&id| tree.parent(id))
        .take_while(|&id| id != NodeId::ROOT)
        .filter_map(|id| tree.node(id))
        .map(|node| (node.name, node.index))
        .collect();
    path.reverse();
    path
}

/// The deepest existing node on `path`, and whether the full path exists.
fn find(tree: &Tree, path: &NodePath) -> (NodeId, bool) {
    let mut at = NodeId::ROOT;
    for step in path {
        let next = tree
            .children(at)
            .find(|&id| tree.node(id).is_some_and(|node| (node.name, node.index) == *step));
        match next {
            Some(id) => at = id,
            None => return (at, false),
        }
    }
    (at, true)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::tui::message::tests::open;

    #[test]
    fn folds_and_selection_carry_over_to_the_next_message() {
        let mut first = open(30);
        let node = |message: &OpenMessage, path: &str| {
            let mut nodes = message.tree.nodes();
            let found = nodes.find(|&id| message.tree.path(id) == path);
            found.unwrap_or_else(|| panic!("{path}"))
        };
        first.select(node(&first, "Topics[7].Partitions[2].LeaderId"));
        first.scroll = first.cursor - 5;
        first.byte += 2;
        let mut second = open(40);
        assert_eq!(second.kind(), first.kind());
        ViewState::of(&first).apply(&mut second);
        assert_eq!(second.tree.path(second.selected()), "Topics[7].Partitions[2].LeaderId");
        assert_eq!(second.byte, second.span().at + 2);
        assert_eq!(second.cursor - second.scroll, 5);
        assert!(second.is_unfolded(node(&second, "Topics[7]")));
        assert!(!second.is_unfolded(node(&second, "Topics[8]")));
        // In a shorter message, the deepest existing ancestor is selected.
        let mut third = open(6);
        ViewState::of(&second).apply(&mut third);
        assert_eq!(third.tree.path(third.selected()), "Topics");
    }
}
