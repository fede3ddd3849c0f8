//! Limits that protect against decompression bombs and runaway error reports.

/// Base limit on the decompressed bytes that are held at once: those of a batch, or of a message if
/// the sink keeps its nodes. A kilobyte can expand to gigabytes, and by default brokers accept no
/// batch this large.
pub(super) const MAX_DECOMPRESSED_BYTES: usize = 128 << 20;

/// Additional decompressed bytes allowed per byte of the message, because a large Fetch response
/// legitimately holds many compressed batches.
pub(super) const DECOMPRESSED_PER_BYTE: usize = 8;

/// The same allowance for all batches together, if each is dropped before the next. It bounds the
/// time that a message takes. Real logs compress about 15 times.
pub(super) const STREAMED_PER_BYTE: usize = 200;

/// Base limit on the nodes from one message's decompressed data. A stored node needs far more
/// memory than the two bytes that can encode one.
pub(super) const MAX_NODES: usize = 500_000;

/// Message bytes per additional node allowed; uncompressed data yields about the same density.
pub(super) const BYTES_PER_NODE: usize = 2;

/// Nesting depth of compressed message sets. Kafka allows one level, and each further level
/// multiplies the possible expansion.
pub(super) const MAX_NESTING: u32 = 4;

/// Empty members, frames or blocks in one compressed value. They cost time but produce no output
/// for the other limits to count.
pub(super) const MAX_EMPTY_PARTS: u32 = 4096;

/// Malformed records reported per batch. After a wrong record length, every following byte could
/// produce an error.
pub(super) const MAX_MALFORMED_RECORDS: u32 = 64;

/// The bytes of a cut batch that are decompressed to search them for secrets. Brokers accept no larger
/// batch by default.
pub(super) const MAX_CUT_BYTES: usize = 1 << 20;

/// The same limit for each byte of a short cut batch, of which a message can have thousands.
pub(super) const CUT_PER_BYTE: usize = 1024;
