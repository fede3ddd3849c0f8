//! Limits on decoding keys and values and on fetching their schemas.

use std::time::Duration;

/// Maximum nesting of fields, which bounds the recursion of walkers and outputs.
pub(super) const MAX_DEPTH: u32 = 100;

/// Maximum fields in a key or value of `len` bytes. An Avro null takes no bytes, so the length alone
/// does not bound them.
pub(super) fn max_fields(len: usize) -> usize {
    len.saturating_mul(8).saturating_add(1000).min(500_000)
}

/// Once the object tree of a message has this many payload fields, later keys and values stay bytes.
pub(crate) const MAX_FIELDS_PER_MESSAGE: usize = 500_000;

/// Maximum size of a decimal's unscaled value; converting it to digits takes quadratic time.
pub(super) const MAX_DECIMAL_BYTES: usize = 512;

/// Default time limit for one request to the registry.
pub(super) const REGISTRY_TIMEOUT: Duration = Duration::from_secs(5);

/// Maximum size of a registry response.
pub(super) const MAX_RESPONSE_BYTES: u64 = 16 << 20;

/// Maximum number of schemas that one schema refers to, directly or indirectly.
pub(super) const MAX_REFERENCES: usize = 500;

/// Failed lookups after which the registry is no longer queried. Binary data that only resembles the
/// framing can have a different id in every record.
pub(super) const MAX_FAILED_LOOKUPS: usize = 1000;
