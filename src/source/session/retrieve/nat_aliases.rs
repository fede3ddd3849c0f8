//! The alternative address pairs of connections that were captured on both sides of NAT.
//!
//! The few packets of one message may not reveal the translation, so reassembly relies on the
//! translations detected during indexing.

use std::sync::{PoisonError, RwLock};

use foldhash::HashSet;

use crate::traffic::flow::Translation;
use crate::traffic::net::Ends;

/// Pairs of original and translated addresses. Locked separately and only briefly, because messages
/// are reassembled with the index locked.
#[derive(Debug, Default)]
pub(crate) struct NatAliases(RwLock<HashSet<(Ends, Ends)>>);

impl NatAliases {
    pub(crate) fn add(&self, translations: &[Translation]) {
        let mut all = self.0.write().unwrap_or_else(PoisonError::into_inner);
        all.extend(translations.iter().map(|new| (new.original, new.alias)));
    }

    /// Whether a packet with the addresses `ends` belongs to the stream `original`.
    pub(super) fn matches(&self, ends: Ends, original: Ends) -> bool {
        if ends == original {
            return true;
        }
        let reversed = |(source, destination)| (destination, source);
        let all = self.0.read().unwrap_or_else(PoisonError::into_inner);
        all.contains(&(original, ends)) || all.contains(&(reversed(original), reversed(ends)))
    }
}
