//! Names from release 0.1.0 that have since been renamed.

use std::net::SocketAddr;

use super::{Candidate, IdentifiedMessage, PasteCorrelator, Repair};
pub use super::{
    DecodeAs as Claim, FrameRange as Piece, Identification as Known, IdentifiedMessage as Turn,
    PasteCorrelator as Talk, StructurePrefix as Lead, broker_rejects_records as are_refused,
    repair_notes as verdict, split_messages as pieces,
};

impl Candidate {
    #[deprecated(note = "renamed to `has_valid_values`")]
    #[doc(hidden)]
    pub fn is_usual(self) -> bool {
        self.has_valid_values()
    }
}

impl Repair {
    #[deprecated(note = "renamed to `is_confident`")]
    #[doc(hidden)]
    pub fn is_sure(&self) -> bool {
        self.is_confident()
    }
}

impl PasteCorrelator {
    #[deprecated(note = "renamed to `set_endpoints`")]
    #[doc(hidden)]
    pub fn came(&mut self, way: Option<(SocketAddr, SocketAddr)>) {
        self.set_endpoints(way)
    }

    #[deprecated(note = "renamed to `identify`")]
    #[doc(hidden)]
    pub fn turns(&mut self, bytes: &[u8]) -> Vec<IdentifiedMessage> {
        self.identify(bytes)
    }

    #[deprecated(note = "renamed to `recognises`")]
    #[doc(hidden)]
    pub fn knows(&mut self, bytes: &[u8]) -> bool {
        self.recognises(bytes)
    }

    #[deprecated(note = "renamed to `find_resume_offset`")]
    #[doc(hidden)]
    pub fn resume(&mut self, bytes: &[u8]) -> Option<usize> {
        self.find_resume_offset(bytes)
    }
}
