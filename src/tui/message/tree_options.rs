//! The user's choice of the columns of the object tree.

use crate::output::render::TreeColumn;

/// The columns that the tree shows.
#[derive(Clone, Debug)]
pub(crate) struct TreeOptions {
    pub columns: Vec<TreeColumn>,
    /// Whether each description has a line of its own, below its row.
    pub describes_below: bool,
}

impl Default for TreeOptions {
    fn default() -> TreeOptions {
        TreeOptions { columns: TreeColumn::ALL.to_vec(), describes_below: false }
    }
}
