//! Bounds on the memory and work that TLS decryption may use, whatever the input.

/// Longest record fragment: 2^14 bytes plus the expansion that TLS 1.2 allows for compression and
/// encryption (RFC 5246 section 6.2.3). TLS 1.3 allows less.
pub(super) const MAX_FRAGMENT_LEN: usize = (1 << 14) + 2048;

/// Longest ClientHello or ServerHello that is parsed. Post-quantum key shares and session tickets
/// take a few kilobytes.
pub(super) const MAX_HELLO_LEN: usize = 1 << 16;

/// Sequence numbers tried for one record, and so the number of consecutive records that may be
/// lost.
pub(super) const MAX_SEQUENCE_TRIALS: u64 = 4096;

/// Key log sessions tried when the ClientHello is missing. This takes tens of milliseconds per
/// connection.
pub(super) const MAX_SESSION_TRIALS: usize = 1024;

/// Sequence numbers tried with each of those sessions.
pub(super) const MAX_SEQUENCE_TRIALS_PER_SESSION: u64 = 8;

/// Cost of deriving a session's keys, as the number of bytes authenticated in the same time.
pub(super) const KEY_DERIVATION_COST: usize = 1 << 14;

/// Budget of bytes spent on failed authentication: a rate per input byte, plus a base amount. Noise
/// that resembles records at every offset then costs at most a second per megabyte.
pub(super) const WORK_BUDGET_PER_BYTE: u64 = 256;
pub(super) const BASE_WORK_BUDGET: u64 = 64 << 20;

/// Consecutive undecryptable records after which a direction is abandoned. Either the secrets
/// belong to another connection, or more than [`MAX_SEQUENCE_TRIALS`] records were lost.
pub(super) const MAX_CONSECUTIVE_FAILURES: u32 = 32;

/// Shortest protected record: header, tag and one byte. It bounds the number of records in a gap.
pub(super) const MIN_RECORD_LEN: u64 = 5 + 16 + 1;

/// Invalid key log lines that are reported individually.
pub(super) const MAX_BAD_LINES: usize = 20;

/// Longest key log line that is buffered. A valid line has about 200 characters.
pub(super) const MAX_LINE_LEN: usize = 1 << 12;
