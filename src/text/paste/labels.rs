//! The labels of bytes that are displayed without being decoded. They are `name` in the JSON output.

pub(super) const AFTER_GAP: &str = "bytes behind a gap";
pub(super) const AROUND_BATCHES: &str = "bytes outside a batch";
/// A size of 0.
pub(super) const EMPTY_FRAME: &str = "empty frame";
pub(super) const POSSIBLE_RESPONSE: &str = "possibly a response";
pub(super) const UNRECOGNISED: &str = "not recognised as Kafka";
/// Stands for the name of another protocol or format, which the bytes themselves show.
pub(crate) const UNDECODED: &str = "undecoded bytes";

pub(super) const ALL: [&str; 6] =
    [AFTER_GAP, AROUND_BATCHES, EMPTY_FRAME, POSSIBLE_RESPONSE, UNRECOGNISED, UNDECODED];
