//! Cache prefetch hints. No result depends on them.

/// Size of a cache line.
const LINE_LEN: usize = 64;

/// The locality hint for the L1 cache.
const L1: i32 = 0;

/// Starts loading the first `len` bytes of `bytes` into the CPU cache.
#[inline(always)]
pub fn prefetch_front(bytes: &[u8], len: usize) {
    let front = bytes.get(..len).unwrap_or(bytes);
    let hint = |byte: &u8| branches::prefetch_read_data::<u8, L1>(byte);
    let mut at = 0;
    while let Some(byte) = front.get(at) {
        hint(byte);
        at += LINE_LEN;
    }
    // The range is not aligned, so its last byte may be in one more line.
    if let Some(byte) = front.last() {
        hint(byte);
    }
}
