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
    /// The user's choice; `None` shows descriptions if they fit.
    pub show_descriptions: Option<bool>,
}

impl Default for TreeOptions {
    fn default() -> TreeOptions {
        TreeOptions { columns: TreeColumn::ALL.to_vec(), show_descriptions: None }
    }
}

impl TreeOptions {
    /// Whether `column` is shown if there is room.
    pub(super) fn wants(&self, column: TreeColumn) -> bool {
        match (column, self.show_descriptions) {
            (TreeColumn::Meaning, Some(is_wanted)) => is_wanted,
            _ => self.columns.contains(&column),
        }
    }

    /// The wanted columns in their order.
    pub(super) fn wanted(&self) -> Vec<TreeColumn> {
        let mut columns = self.columns.clone();
        if !columns.contains(&TreeColumn::Meaning) {
            columns.push(TreeColumn::Meaning);
        }
        columns.retain(|&column| self.wants(column));
        columns
    }
}
