//! Resynchronisation: finds a message boundary after a gap, or in a capture that starts mid-stream.
//!
//! `scan` proposes offsets whose first bytes resemble a header, `candidate` assesses each, and
//! `deferred` keeps those that need more bytes. `orphan` recognises responses when no request was
//! captured. Once a boundary is certain, `backfill` and `id_sequence` recover earlier messages.

mod backfill;
mod candidate;
mod deferred;
mod id_sequence;
mod orphan;
mod scan;
mod search;

pub(super) use candidate::{Assessment, assess_request, has_response};
pub(super) use orphan::{ChainContext, ChainOutcome, check_chain};
pub(super) use search::{Progress, Resynchroniser};
