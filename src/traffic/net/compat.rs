//! Names from release 0.1.0 that have since been renamed.

use super::{Segment, SegmentParser, UnsupportedLink};

pub use super::Fingerprint as Marks;
pub use super::SegmentParser as Reader;
pub use super::UnsupportedLink as Unread;
pub use super::plain_segment as usual_segment;
pub use crate::traffic::capture::FileOffset as Place;

impl Segment {
    #[deprecated(note = "renamed to `matches_ports`")]
    #[doc(hidden)]
    #[inline]
    pub fn is_at(&self, ports: &[u16]) -> bool {
        self.matches_ports(ports)
    }
}

impl SegmentParser {
    #[deprecated(note = "renamed to `take_unsupported_links`")]
    #[doc(hidden)]
    pub fn take_unread(&mut self) -> Vec<UnsupportedLink> {
        self.take_unsupported_links()
    }
}
