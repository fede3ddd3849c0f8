//! Resource limits and evidence thresholds. A `_SIZE` is the value of a size prefix, which excludes
//! the prefix itself.

/// Largest frame accepted while in sync. By default, brokers accept requests of 100 MiB
/// (`socket.request.max.bytes`) and clients fetch 50 MiB (`fetch.max.bytes`). Neither would hold
/// more than 1 GiB in memory for one message.
pub(super) const MAX_FRAME_SIZE: u32 = 1 << 30;

/// Largest frame accepted during resynchronisation: the brokers' default request limit.
pub(super) const MAX_CANDIDATE_SIZE: u32 = 100 << 20;

/// Longest request with an invalid header that framing waits for. This bounds how long a corrupt
/// size can delay resynchronisation.
pub(super) const MAX_MALFORMED_LEN: u32 = 1 << 20;

/// Longest message that is measured again whenever more of it arrives, if its size is in doubt.
pub(super) const MAX_SHORT_MESSAGE_LEN: u64 = 1 << 12;

/// Bytes of an unclassified stream up to which its start may be recognised as a faulty request.
pub(super) const MAX_FAULTY_START_LEN: u64 = 1 << 20;

/// A size that omits or adds a field or two still shows that a segment was meant as one frame.
pub(super) const MAX_SIZE_ERROR: u64 = 8;

/// Exclusive bound for the versions of unknown APIs, which rules out text and noise. Vendors use keys up
/// to the highest, but few versions.
pub(super) const MAX_API_VERSION: i16 = 200;

/// Longest plausible client id.
pub(super) const MAX_CLIENT_ID_LEN: usize = 1024;

/// Bytes that the boundary scan reads at a time.
pub(super) const SCAN_CHUNK_LEN: usize = 1 << 16;

/// Incomplete candidates that a search keeps.
pub(super) const MAX_DEFERRED: usize = 16;

/// Bytes of an unclassified stream that are scanned before the scan starts skipping to segment
/// starts. This keeps large non-Kafka transfers cheap.
pub(super) const MAX_EXHAUSTIVE_SCAN_BYTES: u64 = 1 << 20;

/// Bytes retained per direction while a connection is unclassified.
pub(super) const MAX_UNCLASSIFIED_BYTES: u64 = 1 << 22;

/// Bytes of an incomplete message that are validated: enough for the fields before the first record.
pub(super) const MAX_PREFIX_LEN: usize = 1 << 10;

/// Segment starts of the opposite stream that are probed for the response to a candidate request.
/// Responses come promptly, and the probe is repeated as more bytes arrive.
pub(super) const MAX_RESPONSE_PROBES: usize = 1024;

/// Segment starts that are probed for a request in one step. The rest wait for the next step.
pub(super) const MAX_REQUEST_PROBES: usize = 64;

/// Incomplete chains of orphan responses that are kept until more bytes arrive.
pub(super) const MAX_OPEN_CHAINS: usize = 1024;

/// Frames that backfill visits to find the first message before a boundary.
pub(super) const MAX_BACKFILL_FRAMES: usize = 1 << 16;

/// Responses, nearest to the boundary first, that backfill validates against the definitions.
pub(super) const MAX_BACKFILL_VALIDATED: usize = 32;

/// Pending requests per connection; older ones are left unanswered. Clients have five in flight by
/// default and can be configured for hundreds.
pub(super) const MAX_PENDING: usize = 8192;

/// Pending `acks=0` requests that are kept in case the broker responds anyway.
pub(super) const MAX_PENDING_ONE_WAY: usize = 64;

/// Requests assumed to be in flight when a capture starts mid-connection.
pub(super) const MAX_IN_FLIGHT: u32 = 16;

/// Hypotheses about the next response that are tracked when ids are reused. With more, the order
/// counts as unknown.
pub(super) const MAX_HYPOTHESES: usize = 64;

/// Pending requests that are tried for each response while the order is unknown.
pub(super) const MAX_UNORDERED_REQUESTS: usize = 512;

/// The shortest request (a minimal header) and the shortest response (an error code). They bound
/// the number of messages in a gap.
pub(super) const MIN_REQUEST_LEN: u64 = 14;
pub(super) const MIN_RESPONSE_LEN: u64 = 10;

/// Largest jump in correlation ids, caused by packet loss, that is accepted while in sync.
pub(super) const MAX_CORRELATION_STEP: u32 = 10_000;

/// Largest distance from neighbouring correlation ids that counts as evidence for an orphan response.
pub(super) const MAX_ORPHAN_STEP: u32 = 2_000;

/// Largest increase in correlation id between consecutive messages.
pub(super) const MAX_SUCCESSOR_STEP: i32 = 64;

/// The same for small responses, which are weak evidence. It exceeds 1 because some requests get no
/// response.
pub(super) const MAX_SMALL_FRAME_STEP: i32 = 8;

/// Smallest frame that is unlikely to fit a definition by chance.
pub(super) const MIN_DISTINCTIVE_SIZE: u32 = 24;

/// Non-zero bytes that a body needs to count as evidence. Runs of zeros occur in any data.
pub(super) const MIN_NONZERO_BYTES: usize = 4;

/// Size and non-zero bytes with which a single response proves that a connection is Kafka.
pub(super) const MIN_CONCLUSIVE_SIZE: u32 = 64;
pub(super) const MIN_CONCLUSIVE_NONZERO_BYTES: usize = 16;

/// Consecutive status-only frames that are accepted as Heartbeat responses if some report an error.
pub(super) const MIN_STATUS_ONLY_FRAMES: u32 = 32;

/// The same if none reports an error.
pub(super) const MIN_ERROR_FREE_FRAMES: u32 = 128;
