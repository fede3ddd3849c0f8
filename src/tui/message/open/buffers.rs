//! Moves the cursor between a message and its decompressed buffers.

use super::open_message::OpenMessage;

use crate::tui::Step;

impl OpenMessage {
    /// Selects the next or previous buffer, wrapping around. Returns false if there is only one.
    pub(crate) fn select_buffer(&mut self, step: Step) -> bool {
        let numbers = self.tree.buffer_numbers();
        // The user has not chosen the buffer of the record on which a message opens.
        let current = if self.is_at_start { 0 } else { self.tree.buffer_number(self.buffer()) };
        let next = match step {
            Step::Forward => numbers.filter(|&number| number > current).min().unwrap_or(0),
            Step::Back => numbers.filter(|&it| it < current || current == 0).max().unwrap_or(0),
        };
        let batch = self.tree.batch_of_buffer(next).map(|batch| batch.node);
        self.open_batches(batch.as_slice());
        match self.tree.buffer_id(next).and_then(|buffer| self.tree.nodes_in(buffer).next()) {
            Some(id) if next != current => {
                self.select(id);
                true
            }
            _ => false,
        }
    }

    /// Jumps from a compressed field to its decompressed bytes, or back. Returns false if the
    /// selection is neither.
    pub(crate) fn toggle_decompressed(&mut self) -> bool {
        let (tree, span) = (&self.tree, self.span());
        let mut batches = tree.batches().iter();
        let batch = batches.find(|it| it.n_buffers() > 0 && span.covers(tree.span(it.node)));
        self.open_batches(batch.map(|batch| batch.node).as_slice());
        let (tree, span) = (&self.tree, self.span());
        let source =
            tree.buffers().get(usize::from(span.buffer.0)).and_then(|buffer| buffer.source);
        let decompressed = tree.open_buffers().find(|(_, buffer)| {
            buffer.source.is_some_and(|source| source.len > 0 && span.covers(source))
        });
        let target = match (decompressed, source) {
            (Some((inner, _)), _) => tree.nodes_in(inner).next(),
            (None, Some(source)) => self.leaves.at(tree, source.buffer, source.at),
            (None, None) => None,
        };
        if let Some(id) = target {
            self.select(id);
        }
        target.is_some()
    }
}
