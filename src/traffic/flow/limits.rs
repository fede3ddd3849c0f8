//! Limits on how long the reassembler waits for a hole, and how much it holds meanwhile.

/// Pending bytes per direction. Multi-queue and multi-interface captures delay segments by the
/// queue length, and a retransmission takes a round trip, in which a fast network carries
/// megabytes.
pub(super) const MAX_PENDING_BYTES: u64 = 16 << 20;

/// Pending runs per direction, which is the tighter limit for small segments.
pub(super) const MAX_PENDING_RUNS: usize = 8192;

/// Pending runs of all connections, which keeps their memory within tens of megabytes.
pub(super) const MAX_TOTAL_PENDING_RUNS: usize = 1 << 18;

/// Acknowledged bytes are not retransmitted, so they can only have been captured late. Their hole
/// becomes a gap after this many packets of the connection and this many nanoseconds.
pub(super) const REORDER_PACKETS: u32 = 16;
pub(super) const REORDER_TIMEOUT: i64 = 2_000_000_000;

/// Nanoseconds by which the clocks of two taps may differ. A duplicate that is any later belongs to
/// a replayed connection.
pub(super) const MAX_CLOCK_SKEW: i64 = 60_000_000_000;

/// Nanoseconds within which a host forwards a packet, also through a full queue.
pub(super) const MAX_FORWARDING_TIME: i64 = 100_000_000;

/// Segments after a direction's first one that are searched for earlier bytes. This is less than
/// one batch of Ethernet packets.
pub(super) const MAX_LOOKAHEAD_SEGMENTS: usize = 128;

/// Sequence numbers this close to a finished connection are late duplicates; others belong to a new
/// connection on the same ports. Windows are rarely larger, and initial sequence numbers are
/// random.
pub(super) const MAX_SEQ_DISTANCE: u32 = 16 << 20;

/// The largest TCP window. Sequence and acknowledgment numbers further ahead are ignored.
pub(super) const MAX_WINDOW: u64 = 1 << 30;

/// Runs of all connections that can be compared with a retransmission, besides the last of each
/// direction. This covers a third of a second at 1 Gbit/s in less than a megabyte.
pub(super) const MAX_HISTORY_RUNS: u64 = 1 << 15;

/// Runs of one direction that are searched per retransmission. This covers a window of more than a
/// megabyte in a few microseconds.
pub(super) const MAX_COMPARED_RUNS: usize = 1024;
