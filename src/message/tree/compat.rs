//! Names from release 0.1.0 that have since been renamed.

use std::sync::Arc;

pub use super::NodeProblem as Found;
use super::{Builder, Tree};
use crate::protocol::explain::{Cluster, Known};
use crate::protocol::wire::{BufferId, Span};

#[doc(hidden)]
impl Builder {
    #[deprecated(note = "renamed to `with_cluster`")]
    pub fn knowing(cluster: Arc<Cluster>) -> Builder {
        Builder::with_cluster(cluster)
    }
}

#[doc(hidden)]
impl Tree {
    #[deprecated(note = "renamed to `gap_at`")]
    pub fn hole_at(&self, buffer: BufferId, at: usize) -> Option<Span> {
        self.gap_at(buffer, at)
    }

    #[deprecated(note = "renamed to `overlaps_gap`")]
    pub fn lacks(&self, span: Span) -> bool {
        self.overlaps_gap(span)
    }

    #[deprecated(note = "renamed to `has_gaps`")]
    pub fn has_holes(&self) -> bool {
        self.has_gaps()
    }

    #[deprecated(note = "renamed to `cluster`")]
    pub fn known(&self) -> Known<'_> {
        self.cluster()
    }

    #[deprecated(note = "renamed to `needs_diagnosis`")]
    pub fn is_doubtful(&self) -> bool {
        self.needs_diagnosis()
    }
}
