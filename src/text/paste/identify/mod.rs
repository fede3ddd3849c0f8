//! Ranks the types that a pasted frame may have.

pub(super) mod confidence;
pub(super) mod evidence;
pub(super) mod frame_type;
pub(super) mod label;
pub(super) mod lone_response;
pub(super) mod raw_evidence;
mod record_evidence;
pub(super) mod scoring;
pub(super) mod self_evident;
pub(super) mod settle;
pub(super) mod verdict;
