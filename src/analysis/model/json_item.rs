//! The JSON line of a pasted item: that of its message, with the ranking that chose its type.

use serde::{Serialize, Serializer};

use super::json::{DecodedAs, JsonLine};
use crate::text::paste::{PasteItem, Verdict};

pub(crate) struct ItemLine<'a> {
    pub item: &'a PasteItem,
    /// Whether to include the object tree.
    pub shows_tree: bool,
}

#[derive(Serialize)]
struct Members<'a> {
    #[serde(flatten)]
    message: JsonLine<'a>,
    #[serde(skip_serializing_if = "Option::is_none")]
    identification: Option<&'a Verdict>,
}

impl Serialize for ItemLine<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let item = self.item;
        let head = DecodedAs::from(&item.kind);
        let members = Members {
            message: JsonLine {
                places: item.positions(),
                shows_tree: self.shows_tree,
                ..JsonLine::new(&item.tree, &head)
            },
            identification: item.verdict.as_ref(),
        };
        members.serialize(serializer)
    }
}
