//! How all object trees are shown.

use std::sync::Arc;

use crate::output::render::TreeColumn;
use crate::source::session::InferredNames;

#[derive(Clone, Debug)]
pub(crate) struct TreeOptions {
    pub columns: Vec<TreeColumn>,
    /// Whether each description has a line of its own, below its row.
    pub describes_below: bool,
    /// The names to show for the topic ids of captured messages.
    pub inferred_names: Arc<InferredNames>,
}

impl Default for TreeOptions {
    fn default() -> TreeOptions {
        TreeOptions {
            columns: TreeColumn::ALL.to_vec(),
            describes_below: false,
            inferred_names: Arc::default(),
        }
    }
}
