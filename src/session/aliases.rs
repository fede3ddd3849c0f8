//! The other ends that packets of a connection have, behind address translation.
//!
//! A message is put together again from a few packets, which need not show that they belong together;
//! so what was learned while the capture was read is kept.

use std::sync::{PoisonError, RwLock};

use foldhash::HashSet;

use crate::flow::Translation;
use crate::net::Ends;

/// Original ends with their aliases. Its own lock, which nobody holds for long:
/// messages are opened by holders of the index.
#[derive(Debug, Default)]
pub(super) struct Aliases(RwLock<HashSet<(Ends, Ends)>>);

impl Aliases {
    pub(super) fn add(&self, translations: &[Translation]) {
        let mut all = self.0.write().unwrap_or_else(PoisonError::into_inner);
        all.extend(translations.iter().map(|new| (new.original, new.alias)));
    }

    /// Whether a packet with these ends counts as one with the `original` ones.
    pub(super) fn count_as(&self, ends: Ends, original: Ends) -> bool {
        if ends == original {
            return true;
        }
        let back = |(source, destination)| (destination, source);
        let all = self.0.read().unwrap_or_else(PoisonError::into_inner);
        all.contains(&(original, ends)) || all.contains(&(back(original), back(ends)))
    }
}
