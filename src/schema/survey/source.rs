//! Where a survey reads: bytes that lie together, or in pieces.

use std::borrow::Cow;

use super::Surveyor;
use crate::wire::{BufferId, Cursor, Pieces};

/// What is left of a body. It is handed on by value, so that a slice stays in registers.
pub(super) trait Source<'b>: Copy {
    /// Number of bytes.
    fn left(self) -> usize;

    /// Takes the first `len` bytes off.
    fn take(&mut self, len: usize) -> Option<Self>;

    /// Takes as many bytes off as an array has.
    fn array<const N: usize>(&mut self) -> Option<[u8; N]>;

    fn uvarint(&mut self) -> Option<u32>;

    /// All bytes, together.
    fn bytes(self) -> Cow<'b, [u8]>;

    /// Takes `len` bytes off, and tells of them as records.
    fn take_records(&mut self, len: usize, to: &mut impl Surveyor) -> Option<()>;
}

impl<'b> Source<'b> for &'b [u8] {
    fn left(self) -> usize {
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

    fn take_records(&mut self, len: usize, to: &mut impl Surveyor) -> Option<()> {
        let Some(records) = self.split_off(..len) else {
            to.cut_records(self, len);
            return None;
        };
        to.records(records);
        Some(())
    }
}

/// The varint that `bytes` start with, and what is behind it.
#[inline(never)]
fn long_uvarint(bytes: &[u8]) -> Option<(u32, &[u8])> {
    let mut cursor = Cursor::new(bytes, BufferId::FRAME);
    Some((cursor.uvarint().ok()?, cursor.rest()))
}

impl<'b> Source<'b> for Pieces<'b> {
    fn left(self) -> usize {
        self.len()
    }

    fn take(&mut self, len: usize) -> Option<Self> {
        Pieces::take(self, len)
    }

    fn array<const N: usize>(&mut self) -> Option<[u8; N]> {
        Pieces::array(self)
    }

    fn uvarint(&mut self) -> Option<u32> {
        Pieces::uvarint(self)
    }

    fn bytes(self) -> Cow<'b, [u8]> {
        match self.together() {
            Some(bytes) => Cow::Borrowed(bytes),
            None => self.slices().flatten().copied().collect(),
        }
    }

    fn take_records(&mut self, len: usize, to: &mut impl Surveyor) -> Option<()> {
        let records = self.take(len)?;
        match records.together() {
            Some(mut bytes) => bytes.take_records(len, to),
            None => to.records_in_pieces(records),
        }
    }
}
