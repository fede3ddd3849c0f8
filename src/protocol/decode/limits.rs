//! Bounds on the work done by decoding and diagnosis.

/// Elements shown of an array whose elements occupy no bytes. A hostile count would otherwise cost
/// time at no cost to the sender.
pub(super) const MAX_EMPTY_ELEMENTS: u32 = 256;

/// The largest count for which the elements of an incomplete array are shown. A larger one is
/// probably not a count, so the bytes after it are not elements.
pub(super) const MAX_PARTIAL_ARRAY_COUNT: u32 = 100_000;

/// Repairs that a diagnosis returns. Further ones mostly fit by chance.
pub(super) const MAX_REPAIRS: usize = 6;

/// Equally likely attempts whose edits are worked out, to see whether they differ.
pub(super) const MAX_COMPARED_ATTEMPTS: usize = 32;

/// Repairs listed in addition to the most likely one.
pub(super) const MAX_ALTERNATIVES: usize = 3;

/// How often all trial decodes of one message together may read it.
pub(super) const MAX_TRIAL_PASSES: usize = 600;

/// Bytes that they may read however short it is, since each trial also has a fixed cost.
pub(super) const MIN_TRIAL_BYTES: usize = 6 << 20;

/// Bytes that they may read however long it is.
pub(super) const MAX_TRIAL_BYTES: usize = 24 << 20;

/// Mistakes tried in combination. With more, almost anything fits.
pub(super) const MAX_MISTAKES: usize = 3;

/// Bytes of body for each mistake after the first. A shorter one fits several mistakes by chance.
pub(super) const MIN_BYTES_PER_MISTAKE: usize = 2;

/// Fields of other versions tried in combination, unless they make up one version.
pub(super) const MAX_VERSION_FIELDS: usize = 5;

/// Attempts of each specificity that the search extends with a further mistake.
pub(super) const BEAM_WIDTH: usize = 12;

/// Attempts that the search extends with a further field of another version.
pub(super) const VERSION_BEAM_WIDTH: usize = 64;

/// Distinct sites that a trace records. The largest definition has fewer.
pub(super) const MAX_TRACED_SITES: usize = 256;

/// Bytes fields whose content is diagnosed in one message.
pub(super) const MAX_DIAGNOSED_CONTENTS: usize = 256;

/// Recent decisions that a trace keeps; decoding usually fails soon after a mistake.
pub(super) const MAX_TRACED_STEPS: usize = 512;

/// Recent decisions at which unspecific mistakes, which explain almost anything, are tried.
pub(super) const MAX_UNSPECIFIC_STEPS: usize = 48;

/// Recent decisions at which a further mistake is tried.
pub(super) const MAX_FOLLOW_UP_STEPS: usize = 24;

/// Recent lengths in which a damaged byte is tried.
pub(super) const MAX_DAMAGED_LENGTHS: usize = 48;

/// Bytes that may follow a bytes field or an array whose length is missing.
pub(super) const MAX_BYTES_AFTER_FIELD: usize = 12;

/// Replacement values tried for an out-of-range length.
pub(super) const MAX_LENGTHS_TRIED: usize = 128;

/// The longest run of unexpected bytes that is tried before a field.
pub(super) const MAX_EXTRA_BYTES: usize = 32;

/// Maximum number of offsets tried when resynchronising after malformed bytes, and of
/// resynchronisations in one input.
pub(super) const MAX_RESYNC_ATTEMPTS: usize = 16;

/// Recent requests tried for a response whose correlation id matches none.
pub(super) const MAX_MISMATCHED_REQUESTS: usize = 8;

/// Suspect lengths recorded per message. Each is tried with every replacement value.
pub(super) const MAX_SUSPECT_LENGTHS: usize = 4;

/// Bytes of readable text needed to identify a message; with fewer it could belong to almost any
/// API.
pub(super) const MIN_TEXT_EVIDENCE: usize = 3;

/// Additional bytes that a partial explanation must make valid.
pub(super) const MIN_PROGRESS: usize = 8;

/// The largest array count accepted in a truncated message. A larger one is probably not a count.
pub(super) const MAX_TRUNCATED_COUNT: usize = 10_000;

/// Messages per paste that are tried against every response schema. Input with more unidentified
/// messages than this is probably not Kafka.
pub(super) const MAX_GUESSED_MESSAGES: usize = 1000;
