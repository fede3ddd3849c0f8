//! Names from release 0.1.0 that have since been moved or renamed.

use super::{Exchange, Facts, Index, Message, Session};

pub use super::{
    BOOKMARKS_EXTENSION as BOOKMARKS, CaptureWarning as Trouble, DecodedMessage as Opened,
    DecryptionFailure as Refusal, FirstBytes as First, FoundInputs as Found, GapCause as Lost,
    MappedFile as Plain, ReassembledMessage as Gathered, RequestHeader as RequestHead,
    SchemaSummariser as Digest, StreamStats as Counts, Termination as Ended,
};
pub use crate::message::annotate::{
    Annotated as Reread, Interpretation as Reading, annotate as reread,
};
pub use crate::source::log_segment::{Batch, Ending, Segment};
pub use crate::text::paste::{
    Fit, Unpacked, capture_in, fit, is_log, is_request, is_token, message_problem, owed, pieces,
    prepare, split, tree_problem, unpack,
};

impl Session {
    #[doc(hidden)]
    #[deprecated(note = "renamed to `explain_no_exchanges`")]
    pub fn absence(&self) -> String {
        self.explain_no_exchanges()
    }

    #[doc(hidden)]
    #[deprecated(note = "renamed to `prescan`")]
    pub fn foresee(&self) {
        self.prescan()
    }

    #[doc(hidden)]
    #[deprecated(note = "renamed to `is_numbering_final`")]
    pub fn is_settled(&self) -> bool {
        self.is_numbering_final()
    }

    #[doc(hidden)]
    #[deprecated(note = "renamed to `abandon`")]
    pub fn leave(&self) {
        self.abandon()
    }
}

impl Index {
    #[doc(hidden)]
    #[deprecated(note = "renamed to `exchange_inlined`")]
    #[inline(always)]
    pub fn exchange_in_line(&self, n: usize) -> Option<Exchange> {
        self.exchange_inlined(n)
    }
}

impl Message {
    #[doc(hidden)]
    #[deprecated(note = "renamed to `is_fully_captured`")]
    pub fn is_whole(&self) -> bool {
        self.is_fully_captured()
    }
}

impl Facts {
    #[doc(hidden)]
    #[deprecated(note = "renamed to `topics_truncated`")]
    pub fn topics_cut(&self) -> bool {
        self.topics_truncated()
    }
}
