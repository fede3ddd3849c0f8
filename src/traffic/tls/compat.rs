//! Names from release 0.1.0 that have since been moved or renamed.

use super::{DecryptionFailure, Peer, Suite, Tls, Version};

pub use super::{
    DETECTION_LEN as LEAD, DecryptionFailure as Refusal, KeyLogFault as Fault, StreamStart as Start,
};

impl Tls {
    #[deprecated(note = "renamed to `selected`")]
    #[doc(hidden)]
    pub fn chosen(&self) -> Option<(Version, Suite)> {
        self.selected()
    }

    #[deprecated(note = "renamed to `decrypted_with`")]
    #[doc(hidden)]
    pub fn opened(&self) -> Option<(Version, Suite)> {
        self.decrypted_with()
    }

    #[deprecated(note = "renamed to `failure`")]
    #[doc(hidden)]
    pub fn refusal(&self) -> Option<DecryptionFailure> {
        self.failure()
    }

    #[deprecated(note = "renamed to `position`")]
    #[doc(hidden)]
    pub fn at(&self, from: Peer) -> u64 {
        self.position(from)
    }

    #[deprecated(note = "renamed to `set_joined_midstream`")]
    #[doc(hidden)]
    pub fn joined(&mut self, from: Peer) {
        self.set_joined_midstream(from);
    }

    #[deprecated(note = "renamed to `is_waiting`")]
    #[doc(hidden)]
    pub fn waits(&self, from: Peer) -> bool {
        self.is_waiting(from)
    }

    #[deprecated(note = "renamed to `can_resume`")]
    #[doc(hidden)]
    pub fn is_due(&self, from: Peer) -> bool {
        self.can_resume(from)
    }

    #[deprecated(note = "renamed to `is_tail_uncertain`")]
    #[doc(hidden)]
    pub fn is_untold(&self, from: Peer) -> bool {
        self.is_tail_uncertain(from)
    }
}
