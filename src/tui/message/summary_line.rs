//! The parts of the summary of a compound node, and its forms for different widths.

/// A line that can be shortened by omitting details from its end.
#[derive(Debug, Default)]
pub(super) struct Summary {
    /// The index of the partition that the node is, if its parent names the topic.
    pub partition: Option<String>,
    /// What else identifies the node, and any error in it.
    pub essence: String,
    /// Text to append, each part with its leading separator.
    pub details: Vec<String>,
    /// The number of details that are the main facts of a partition. They come first.
    pub n_facts: usize,
    /// The number of details that give way to the name of a topic. They come last.
    pub n_optional: usize,
    pub has_error: bool,
}

impl Summary {
    /// The line after `prefix` with more and more details; none if there is nothing to say. The word
    /// `partition` gives way to its facts.
    pub(super) fn forms(&self, prefix: &str) -> Vec<String> {
        let form = |lead: &str, n_details: usize| {
            let lead = self.partition.iter().map(|index| format!("{lead}{index}"));
            let essence = Some(self.essence.clone()).filter(|essence| !essence.is_empty());
            let start = Vec::from_iter(lead.chain(essence)).join(" ");
            let details = self.details.get(..n_details).unwrap_or_default().concat();
            let is_cut = (1..self.details.len()).contains(&n_details);
            format!("{prefix}{start}{details}{}", if is_cut { " …" } else { "" })
        };
        let brief = self.partition.iter().flat_map(|_| 0..=self.n_facts).map(|n| form("#", n));
        let first = self.partition.as_ref().map_or(0, |_| self.n_facts);
        let full = (first..=self.details.len()).map(|n| form("partition ", n));
        brief.chain(full).filter(|form| !form.is_empty()).collect()
    }

    pub(super) fn push(&mut self, part: &str) {
        if !self.essence.is_empty() && !part.is_empty() {
            self.essence.push(' ');
        }
        self.essence.push_str(part);
    }
}
