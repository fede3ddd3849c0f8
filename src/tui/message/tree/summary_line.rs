//! The parts of the summary of a compound node, and its forms for different widths.

use crate::protocol::event::Text;

/// A line that can be shortened by omitting details from its end.
#[derive(Debug, Default)]
pub(super) struct Summary {
    /// The index of the partition that the node is, if its parent names the topic.
    pub partition: Option<Text>,
    /// What else identifies the node, and any error in it.
    pub essence: Text,
    /// Text to append, each part with its leading separator.
    pub details: Vec<Text>,
    /// The number of details that are the main facts of a partition. They come first.
    pub n_facts: usize,
    /// The number of details that give way to the name of a topic. They come last.
    pub n_optional: usize,
    pub has_error: bool,
}

impl Summary {
    /// The line after `prefix` with more and more details; none if there is nothing to say. The
    /// shorter forms write `#3` for `partition 3`, to make room for its leader or offset.
    pub(super) fn forms(&self, prefix: &str) -> Vec<Text> {
        let form = |lead: &str, n_details: usize| {
            let lead = self.partition.iter().map(|index| lead + index.clone());
            let start = Text::joined(" ", lead.chain([self.essence.clone()]));
            let details = Text::joined("", self.details.iter().take(n_details));
            let is_cut = (1..self.details.len()).contains(&n_details);
            prefix + start + details + if is_cut { " …" } else { "" }
        };
        let brief = self.partition.iter().flat_map(|_| 0..=self.n_facts).map(|n| form("#", n));
        let first = self.partition.as_ref().map_or(0, |_| self.n_facts);
        let full = (first..=self.details.len()).map(|n| form("partition ", n));
        brief.chain(full).filter(|form| !form.is_empty()).collect()
    }

    pub(in crate::tui::message) fn push(&mut self, part: impl Into<Text>) {
        self.essence = Text::joined(" ", [std::mem::take(&mut self.essence), part.into()]);
    }
}
