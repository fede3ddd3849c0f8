//! Decodes record batches (magic 2) and message sets (magic 0 and 1), in any mixture.
//!
//! Offsets and timestamps are resolved, checksums recomputed, and header fields checked against the
//! records. Compressed content gets a buffer of its own, within the bounds in `limits`, and leaf
//! spans tile every buffer. Higher layers decode keys and values through an [`Interpreter`].

mod attributes;
mod captured;
mod checksum;
mod compress;
mod count;
mod decompress;
mod header;
mod limits;
mod overview;
mod plausible;
mod produce;
mod reader;
mod wrong_checksum;

pub use attributes::{Attributes, TimestampType};
pub(crate) use captured::{BatchMeter, CapturedBatch, captured_batches, decompressed_start};
pub use checksum::Polynomial;
pub use compress::compress;
pub use count::{count_valid_batches, count_valid_batches_in_pieces};
pub use decompress::Codec;
pub(crate) use decompress::Container;
pub(crate) use header::{
    ATTRIBUTES_AT, BATCH_HEADER_LEN, BatchHeader, HEADER_FIELDS, HeaderField, LENGTH_AT,
    declared_len,
};
pub use header::{LOG_OVERHEAD, MAGIC_AT};
pub use overview::{BatchOverview, Overview};
pub(crate) use plausible::{
    displaced_magic, has_valid_checksum, holds_records, may_start_a_batch, why_not_records,
};
pub use plausible::{is_plausible_offset, looks_like_records};
pub(crate) use produce::{ProduceRules, Rejection};
pub(crate) use reader::unbatched_records;
pub use reader::{
    ControlType, Extent, Interpreter, Opaque, Part, Payload, PayloadKind, RecordSetReader, Source,
    batch_crc_matches, compressed, decompressed, is_preallocated,
};
