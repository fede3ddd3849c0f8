//! Names from release 0.1.0 that have since been renamed.

use super::Reassembler;

pub use super::EndpointPairs as Pairs;
pub use super::GapCause as Lost;
pub use super::NextBatch as Next;
pub use super::Reassembler as Flows;
pub use super::StreamStats as Counts;
pub use crate::traffic::capture::FileOffset as Place;

impl Reassembler {
    #[deprecated(note = "renamed to `n_pending`")]
    #[doc(hidden)]
    pub fn n_waiting(&self) -> usize {
        self.n_pending()
    }
}
