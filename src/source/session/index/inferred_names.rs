//! The topic names that are inferred from the traffic. On live input they are provisional: later traffic
//! may add or withdraw a name.

use std::{
    collections::HashMap,
    sync::{Arc, OnceLock},
};

use super::Index;

/// The names inferred for topic ids, by id in base64.
pub(crate) type InferredNames = HashMap<Arc<str>, Arc<str>>;

#[derive(Clone, Debug, Default)]
pub(super) struct NameInference {
    /// From exactly these exchanges. It is set once an index, or a copy of it, no longer grows.
    settled: OnceLock<Arc<InferredNames>>,
    /// From the latest copy that was analysed.
    provisional: Arc<InferredNames>,
    n_provisional_changes: usize,
}

impl NameInference {
    fn names(&self) -> &Arc<InferredNames> {
        self.settled.get().unwrap_or(&self.provisional)
    }

    /// Grows whenever the names change.
    pub(super) fn revision(&self) -> usize {
        let has_any = |settled: &Arc<InferredNames>| settled.len() + self.provisional.len() > 0;
        self.n_provisional_changes + usize::from(self.settled.get().is_some_and(has_any))
    }

    pub(super) fn remove(&mut self, is_removed: impl Fn(&str) -> bool) {
        for names in self.settled.get_mut().into_iter().chain([&mut self.provisional]) {
            Arc::make_mut(names).retain(|_, name| !is_removed(name));
        }
    }
}

impl Index {
    /// The name that was inferred for a topic which [`Index::topics`] lists by its id.
    pub(crate) fn inferred_name(&self, id: &str) -> Option<&str> {
        self.inference.names().get(id).map(AsRef::as_ref)
    }

    /// Stores the names that were inferred from all of this index, unless that has been done.
    pub(crate) fn settle_names(&self, infer: impl FnOnce() -> InferredNames) {
        if self.inference.settled.get().is_none() {
            // Inferring reads the index, and so must not hold the cell.
            let _ = self.inference.settled.set(infer().into());
        }
    }

    pub(in crate::source::session) fn set_provisional_names(&mut self, names: Arc<InferredNames>) {
        if names != self.inference.provisional {
            self.inference.provisional = names;
            self.inference.n_provisional_changes += 1;
        }
    }

    pub(crate) fn inferred_names(&self) -> Arc<InferredNames> {
        Arc::clone(self.inference.names())
    }

    pub(crate) fn n_inferred_names(&self) -> usize {
        self.inference.names().len()
    }
}
