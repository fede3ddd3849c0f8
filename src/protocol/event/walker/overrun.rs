//! Decides whether a gap explains a field that is longer than the bytes at hand.
//!
//! A gap excuses only what fits in the declared size. In a frame of 100 bytes of which 40 were captured,
//! a string of 50 bytes at offset 30 is truncated, and one of 80 bytes is malformed.

use std::fmt;

use super::{Stop, Walker};
use crate::protocol::event::{Code, FieldRef, Node, Severity, Sink, n_bytes, only_n_remain};
use crate::protocol::wire::{BufferId, Cursor, Span};

impl<S: Sink> Walker<'_, S> {
    /// Takes the end of a truncated message from the size prefix at the cursor, if that was captured.
    pub(crate) fn read_declared_end(&mut self, cursor: &Cursor<'_>) {
        let mut front = self.captured(cursor);
        let Ok(size) = front.u32() else {
            return;
        };
        let end = front.at().saturating_add(size as usize);
        if end > cursor.end() {
            self.gaps.push(cursor.end()..end);
        }
        self.declared_end = Some(end.max(cursor.end()));
    }

    /// Runs `content` on a part of the message that declares its own `end`. That is `None` for a part
    /// that the sender may have truncated.
    #[inline]
    pub(crate) fn ending_at<T>(
        &mut self,
        end: Option<usize>,
        content: impl FnOnce(&mut Self) -> T,
    ) -> T {
        let before = self.declared_end;
        self.declared_end = before.and(end);
        let result = content(self);
        self.declared_end = before;
        result
    }

    /// The most bytes that the sender can have had for the rest of the window.
    #[inline]
    pub(crate) fn room(&self, cursor: &Cursor<'_>) -> usize {
        if !self.is_truncated {
            return cursor.left();
        }
        cursor.left().saturating_add(self.n_beyond(cursor.buffer(), cursor.end()))
    }

    /// Reports a field that has `found` of its `needed` bytes, unless the others may be uncaptured. `span`
    /// extends to the end of the window.
    #[cold]
    pub(crate) fn overrun(
        &mut self,
        place: FieldRef,
        span: Span,
        claim: fmt::Arguments<'_>,
        needed: u64,
        found: usize,
    ) -> Stop {
        let room = found.saturating_add(self.n_beyond(span.buffer, span.end()));
        if !self.is_truncated || needed > room as u64 {
            let message = format!("{claim} {}, but {}", n_bytes(needed), only_n_remain(room));
            self.problem(Severity::Error, Code::Short, place, span, message);
        }
        Stop
    }

    /// Tells the sink of a string of `len` bytes that starts at the cursor and exceeds its window.
    #[cold]
    pub(crate) fn short_string(&mut self, node: &Node, len: usize, cursor: &Cursor<'_>) {
        if !self.is_skipping() {
            let text = Span::new(cursor.buffer(), cursor.at(), cursor.end());
            self.sink.short_string(node, text, len);
        }
    }

    /// By how many bytes a gap may have shortened a window that ends at `end`.
    fn n_beyond(&self, buffer: BufferId, end: usize) -> usize {
        if !self.is_truncated {
            return 0;
        }
        let Some(declared_end) = self.declared_end else {
            return usize::MAX;
        };
        let next = self.gaps.get(self.gaps.partition_point(|gap| gap.end <= end));
        let is_cut = buffer == BufferId::FRAME && next.is_some_and(|gap| gap.start <= end);
        if is_cut { declared_end.saturating_sub(end) } else { 0 }
    }
}
