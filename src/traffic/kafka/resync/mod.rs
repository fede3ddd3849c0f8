//! Resynchronisation: finds a message boundary after a gap, or in a capture that starts mid-stream.
//!
//! `scan` proposes offsets whose first bytes resemble a header, `candidate` assesses each, and
//! `deferred` keeps those that need more bytes. `orphan` recognises responses when no request was
//! captured. Once a boundary is certain, `backfill` and `id_sequence` recover earlier messages.
//!
//! Records can contain any bytes, so a match with a schema is not enough. These are accepted:
//!
//! - A request that matches its schema and has a client id or a topic. Without either, it must have
//!   been sent on its own, have a response, or be followed by another request.
//! - A response that matches the pending request with its correlation id.
//! - The start of a Produce request or Fetch response that begins a segment and parses through a
//!   topic to a record batch or message set, however much of the rest is lost.
//! - A truncated request that begins a segment and matches its schema as far as it goes. It needs a
//!   client id, and also a topic, a response, or an end that coincides with the end of a segment.
//! - Responses without requests, if their correlation ids increase, they match a schema and they
//!   have enough content; also a list of APIs.
//! - Messages whose size prefixes chain to or from one of the above.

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
