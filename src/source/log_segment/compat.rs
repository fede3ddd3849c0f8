//! Names from release 0.1.0 that have since been renamed.

use super::{Batch, Segment};

impl Segment<'_> {
    #[doc(hidden)]
    #[deprecated(note = "renamed to `is_segment`")]
    pub fn is_one(bytes: &[u8], is_named: bool) -> bool {
        Segment::is_segment(bytes, is_named)
    }

    #[doc(hidden)]
    #[deprecated(note = "renamed to `starts_with_valid_batch`")]
    pub fn starts(bytes: &[u8]) -> bool {
        Segment::starts_with_valid_batch(bytes)
    }

    #[doc(hidden)]
    #[deprecated(note = "renamed to `next_unvalidated`")]
    pub fn step(&mut self) -> Option<Batch> {
        self.next_unvalidated()
    }
}

impl Batch {
    #[doc(hidden)]
    #[deprecated(note = "renamed to `is_truncated`")]
    pub fn is_cut(&self) -> bool {
        self.is_truncated()
    }
}
