//! Keeps values that are derived from the whole index, so that each is built once per revision.

use std::{
    any::{Any, TypeId},
    collections::HashMap,
    ptr,
    sync::Arc,
};

use parking_lot::Mutex;

use super::{Index, Session};

/// One slot for each type of value.
#[derive(Debug, Default)]
pub(super) struct Derived(Mutex<HashMap<TypeId, Arc<Slot>>>);

#[derive(Debug, Default)]
struct Slot {
    /// Held during a build, so that other threads wait for its result.
    building: Mutex<()>,
    latest: Mutex<Option<(Version, Arc<dyn Any + Send + Sync>)>>,
}

/// The revision of the index, and whether it is the finished one rather than a copy.
type Version = (u64, bool);

impl Session {
    /// The `T` of `index`, which must be this session's or a copy of it. Calls `build` unless there is
    /// one already.
    pub(crate) fn derive<T: Any + Send + Sync>(
        &self,
        index: &Index,
        build: impl FnOnce() -> T,
    ) -> Arc<T> {
        self.derive_unless(index, &|| false, build)
    }

    /// Like [`Self::derive`], but keeps no value whose build `was_cancelled`.
    pub(crate) fn derive_unless<T: Any + Send + Sync>(
        &self,
        index: &Index,
        was_cancelled: &dyn Fn() -> bool,
        build: impl FnOnce() -> T,
    ) -> Arc<T> {
        let is_final = self.progress().finished && ptr::eq(index, &*self.index());
        let (slot, version) = (self.slot::<T>(), (index.content_revision(), is_final));
        let _building = slot.building.lock();
        let kept = slot.latest.lock().clone().filter(|(built, _)| *built == version);
        if let Some(value) = kept.and_then(|(_, value)| value.downcast().ok()) {
            return value;
        }
        let value = Arc::new(build());
        if !was_cancelled() {
            *slot.latest.lock() = Some((version, Arc::<T>::clone(&value)));
        }
        value
    }

    /// The `T` that was built last, perhaps for an earlier revision. This never waits for a build.
    pub(crate) fn last_derived<T: Any + Send + Sync>(&self) -> Option<Arc<T>> {
        self.slot::<T>().latest.lock().clone()?.1.downcast().ok()
    }

    fn slot<T: Any>(&self) -> Arc<Slot> {
        Arc::clone(self.derived.0.lock().entry(TypeId::of::<T>()).or_default())
    }
}
