//! The user's choice of the columns of the object tree.

/// A column of the object tree.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum TreeColumn {
    Name,
    Value,
    Type,
    /// Offset and size.
    Place,
    /// The field description.
    Meaning,
}

impl TreeColumn {
    /// All columns in their default order.
    pub(crate) const ALL: [TreeColumn; 5] = [
        TreeColumn::Name,
        TreeColumn::Type,
        TreeColumn::Value,
        TreeColumn::Place,
        TreeColumn::Meaning,
    ];

    /// Whether its text may use the blank space of its neighbours, and they its own.
    pub(super) fn is_flexible(self) -> bool {
        matches!(self, TreeColumn::Name | TreeColumn::Type | TreeColumn::Value)
    }

    /// The name in `config.toml`.
    pub(crate) fn name(self) -> &'static str {
        match self {
            TreeColumn::Name => "name",
            TreeColumn::Value => "value",
            TreeColumn::Type => "type",
            TreeColumn::Place => "place",
            TreeColumn::Meaning => "meaning",
        }
    }
}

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
