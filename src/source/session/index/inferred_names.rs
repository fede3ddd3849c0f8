//! The topic names that are inferred once indexing has finished.

use std::{collections::HashMap, sync::Arc};

use super::Index;

/// The names inferred for topic ids, by id in base64.
pub(crate) type InferredNames = HashMap<Arc<str>, Arc<str>>;

impl Index {
    /// The name that was inferred for a topic which [`Index::topics`] lists by its id.
    pub(crate) fn inferred_name(&self, id: &str) -> Option<&str> {
        self.inferred_names.get()?.get(id).map(AsRef::as_ref)
    }

    /// Stores the inferred names by topic id, unless that has been done.
    pub(crate) fn set_inferred_names(&self, names: InferredNames) {
        self.inferred_names.get_or_init(|| names.into());
    }

    pub(crate) fn inferred_names(&self) -> Arc<InferredNames> {
        self.inferred_names.get().cloned().unwrap_or_default()
    }

    /// Whether names have been inferred, even if none was found.
    pub(crate) fn has_inferred_names(&self) -> bool {
        self.inferred_names.get().is_some()
    }

    pub(crate) fn n_inferred_names(&self) -> usize {
        self.inferred_names.get().map_or(0, |names| names.len())
    }
}
