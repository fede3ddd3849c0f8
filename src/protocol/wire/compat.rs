//! Names from release 0.1.0 that have since been renamed or retired.

use super::Pieces;

/// Formerly a cache prefetch hint.
#[deprecated(note = "has no effect")]
#[inline]
pub fn prefetch_later<T>(_entry: &T) {}

/// Formerly a cache prefetch hint.
#[deprecated(note = "has no effect")]
#[inline]
pub fn prefetch_behind<T>(_list: &[T]) {}

impl<'p> Pieces<'p> {
    #[deprecated(note = "renamed to `as_contiguous`")]
    #[doc(hidden)]
    #[inline]
    pub fn together(&self) -> Option<&'p [u8]> {
        self.as_contiguous()
    }
}
