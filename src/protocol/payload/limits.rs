//! Limits on the decoding of embedded content.

/// Maximum nesting of bytes fields. Kafka's own formats need three levels: a record, its group
/// metadata, and the user data in that.
pub const MAX_DEPTH: u32 = 4;

/// Maximum decompressed size of client metrics. By default, brokers accept at most a megabyte.
pub const MAX_METRICS_BYTES: usize = 16 << 20;

/// Maximum size of an Envelope's inner response for which every API and version is tried.
/// Controller responses are small.
pub const MAX_SEARCH_BYTES: usize = 1 << 16;

/// Maximum nesting of protobuf messages; attribute values are recursive.
pub(super) const MAX_PROTOBUF_NESTING: u32 = 16;

/// Maximum nodes for the metrics of one message. Two bytes can encode a node, so compressed metrics
/// could otherwise need far more memory than was sent.
pub(super) const MAX_METRICS_NODES: usize = 200_000;

/// Keys and values shorter than this are parsed to detect JSON; longer ones are judged by their
/// first and last characters.
pub(super) const MAX_JSON_BYTES: usize = 1 << 16;

/// Bytes of a key or value that are sampled to detect text.
pub(super) const MAX_TEXT_SAMPLE: usize = 1 << 16;
