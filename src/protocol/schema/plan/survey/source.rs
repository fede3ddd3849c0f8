//! The input of a survey: a contiguous slice or a sequence of pieces.

use std::borrow::Cow;

use super::Surveyor;
use crate::protocol::wire::{BufferId, Cursor, Pieces};

/// The unread part of a body. It is passed by value so that a slice stays in registers.
pub(super) trait Source<'b>: Copy {
    /// The number of unread bytes.
    fn remaining(self) -> usize;

    /// Splits off the first `len` bytes.
    fn take(&mut self, len: usize) -> Option<Self>;

    /// Reads the next `N` bytes.
    fn array<const N: usize>(&mut self) -> Option<[u8; N]>;

    fn uvarint(&mut self) -> Option<u32>;

    /// All unread bytes, copied if they are not contiguous.
    fn bytes(self) -> Cow<'b, [u8]>;

    /// Reads `len` bytes and reports them to `surveyor` as records.
    fn take_records(&mut self, len: usize, surveyor: &mut impl Surveyor) -> Option<()>;
}

impl<'b> Source<'b> for &'b [u8] {
    fn remaining(self) -> usize {
        self.len()
    }

    fn take(&mut self, len: usize) -> Option<Self> {
        self.split_off(..len)
    }

    fn array<const N: usize>(&mut self) -> Option<[u8; N]> {
        self.split_off(..N)?.first_chunk().copied()
    }

    #[inline(always)]
    fn uvarint(&mut self) -> Option<u32> {
        let (value, rest) = match **self {
            [byte @ ..0x80, ref rest @ ..] => (byte.into(), rest),
            _ => long_uvarint(self)?,
        };
        *self = rest;
        Some(value)
    }

    fn bytes(self) -> Cow<'b, [u8]> {
        Cow::Borrowed(self)
    }

    fn take_records(&mut self, len: usize, surveyor: &mut impl Surveyor) -> Option<()> {
        let Some(records) = self.split_off(..len) else {
            surveyor.cut_records(self, len);
            return None;
        };
        surveyor.records(records);
        Some(())
    }
}

/// Reads a multi-byte varint and returns it with the remaining bytes.
#[inline(never)]
fn long_uvarint(bytes: &[u8]) -> Option<(u32, &[u8])> {
    let mut cursor = Cursor::new(bytes, BufferId::FRAME);
    Some((cursor.uvarint().ok()?, cursor.rest()))
}

impl<'b> Source<'b> for Pieces<'b> {
    fn remaining(self) -> usize {
        self.len()
    }

    #[inline(always)]
    fn take(&mut self, len: usize) -> Option<Self> {
        Pieces::take(self, len)
    }

    #[inline(always)]
    fn array<const N: usize>(&mut self) -> Option<[u8; N]> {
        Pieces::array(self)
    }

    #[inline(always)]
    fn uvarint(&mut self) -> Option<u32> {
        Pieces::uvarint(self)
    }

    fn bytes(self) -> Cow<'b, [u8]> {
        match self.as_contiguous() {
            Some(bytes) => Cow::Borrowed(bytes),
            None => self.slices().flatten().copied().collect(),
        }
    }

    #[inline(always)]
    fn take_records(&mut self, len: usize, surveyor: &mut impl Surveyor) -> Option<()> {
        let records = self.take(len)?;
        match records.as_contiguous() {
            Some(mut bytes) => bytes.take_records(len, surveyor),
            None => surveyor.records_in_pieces(records),
        }
    }
}
