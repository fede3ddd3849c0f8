//! Names from release 0.1.0 that have since been renamed or are no longer used.

use std::ops::Range;

pub use super::FieldRef as Place;
use super::{Section, Sink, Walker, walker::DecompressionUsage};
use crate::protocol::wire::Cursor;

/// Formats a count with a verb: "none are", "1 is" or "2 are".
#[doc(hidden)]
pub fn n_are(n: usize) -> String {
    match n {
        0 => "none are".to_owned(),
        1 => "1 is".to_owned(),
        n => format!("{n} are"),
    }
}

/// Formats a byte count with a verb: "no bytes are", "1 byte is" or "2 bytes are".
#[doc(hidden)]
pub fn bytes_are(n: usize) -> String {
    match n {
        0 => "no bytes are".to_owned(),
        1 => "1 byte is".to_owned(),
        n => format!("{n} bytes are"),
    }
}

impl<S: Sink> Walker<'_, S> {
    #[deprecated(note = "renamed to `nested`")]
    #[doc(hidden)]
    pub fn inside<T>(&mut self, content: impl FnOnce(&mut Self) -> T) -> T {
        self.nested(content)
    }

    #[deprecated(note = "renamed to `in_section`")]
    #[doc(hidden)]
    pub fn within<T>(&mut self, section: Section, content: impl FnOnce(&mut Self) -> T) -> T {
        self.in_section(section, content)
    }

    #[deprecated(note = "renamed to `decompression_usage`")]
    #[doc(hidden)]
    pub fn spent(&self) -> DecompressionUsage {
        self.decompression_usage()
    }

    #[deprecated(note = "renamed to `is_skipping`")]
    #[doc(hidden)]
    pub fn is_quiet(&self) -> bool {
        self.is_skipping()
    }

    #[deprecated(note = "renamed to `set_truncated`")]
    #[doc(hidden)]
    pub fn cut(&mut self, holes: &[Range<usize>]) {
        self.set_truncated(holes)
    }

    #[deprecated(note = "renamed to `is_truncated`")]
    #[doc(hidden)]
    pub fn is_cut(&self) -> bool {
        self.is_truncated()
    }

    #[deprecated(note = "renamed to `mark_undecoded_secret`")]
    #[doc(hidden)]
    pub fn keep_remains_secret(&mut self) {
        self.mark_undecoded_secret()
    }

    #[deprecated(note = "renamed to `next_gap`")]
    #[doc(hidden)]
    pub fn hole(&self, cursor: &Cursor<'_>) -> Option<Range<usize>> {
        self.next_gap(cursor)
    }

    #[deprecated(note = "renamed to `until_gap`")]
    #[doc(hidden)]
    pub fn up_to_hole<'a, T>(
        &mut self,
        cursor: &mut Cursor<'a>,
        read: impl FnOnce(&mut Self, &mut Cursor<'a>) -> T,
    ) -> T {
        self.until_gap(cursor, read)
    }
}
