//! Asking for memory some time before it is read.
//!
//! A packet that another processor has read, or a connection that was not heard of for some thousand
//! packets, is not in this processor's cache, and to wait for it takes longer than all that is done
//! with it. These are hints: nothing is read, and no result depends on them.

use std::ptr;

/// Bytes of a line of the cache.
const LINE: usize = 64;

/// The cache that is nearest to the processor.
const NEAREST: i32 = 0;

/// Asks for all of a value.
#[inline(always)]
pub fn prefetch<T: ?Sized>(value: &T) {
    let first = ptr::from_ref(value).cast::<u8>();
    // Values begin anywhere in a line, so the last byte may lie in one more.
    let last = size_of_val(value).saturating_sub(1);
    let mut at = 0;
    while at < last {
        branches::prefetch_read_data::<u8, NEAREST>(first.wrapping_add(at));
        at += LINE;
    }
    branches::prefetch_read_data::<u8, NEAREST>(first.wrapping_add(last));
}

/// Asks for the first `len` of some bytes.
#[inline(always)]
pub fn prefetch_front(bytes: &[u8], len: usize) {
    prefetch(bytes.get(..len).unwrap_or(bytes));
}

/// Asks for an entry of a list that comes well behind this one. The processor does not do so by itself
/// across the end of a page.
#[inline(always)]
pub fn prefetch_later<T>(entry: &T) {
    let later = ptr::from_ref(entry).wrapping_add(24).cast::<u8>();
    for line in 0..size_of::<T>().div_ceil(LINE) {
        branches::prefetch_read_data::<u8, NEAREST>(later.wrapping_add(line * LINE));
    }
}

/// Asks for the room that a list will grow into a few entries from now, to write to it: where another
/// processor has read what was there, that has to give it up first.
#[inline(always)]
pub fn prefetch_behind<T>(list: &[T]) {
    let later = list.as_ptr_range().end.wrapping_add(8).cast::<u8>();
    for line in 0..size_of::<T>().div_ceil(LINE) {
        branches::prefetch_write_data::<u8, NEAREST>(later.wrapping_add(line * LINE));
    }
}
