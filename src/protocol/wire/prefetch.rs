//! Cache prefetch hints. No result depends on them.
//!
//! They hide misses on the next packet records, on message headers that another core has read, and
//! on connection state when there are many connections.

use std::ptr;

/// Size of a cache line.
const LINE_LEN: usize = 64;

/// The locality hint for the L1 cache.
const L1: i32 = 0;

/// Starts loading `value` into the CPU cache.
#[inline(always)]
pub fn prefetch<T: ?Sized>(value: &T) {
    let first = ptr::from_ref(value).cast::<u8>();
    // The value is not aligned to a line, so its last byte may be in one more.
    let last = size_of_val(value).saturating_sub(1);
    let mut at = 0;
    while at < last {
        branches::prefetch_read_data::<u8, L1>(first.wrapping_add(at));
        at += LINE_LEN;
    }
    branches::prefetch_read_data::<u8, L1>(first.wrapping_add(last));
}

/// Prefetches the first `len` bytes of `bytes`.
#[inline(always)]
pub fn prefetch_front(bytes: &[u8], len: usize) {
    prefetch(bytes.get(..len).unwrap_or(bytes));
}
