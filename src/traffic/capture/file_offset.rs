//! Compact references to bytes in the inputs, small enough to store for every message.

use bytemuck::{Pod, Zeroable};

/// A file index and a byte offset in that file. For compressed inputs, the offset counts
/// decompressed bytes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Pod, Zeroable)]
#[repr(transparent)]
pub struct FileOffset(u64);

/// Sixteen bits for the file leave 256 TiB for each.
const OFFSET_BITS: u32 = 48;

/// Reserved file index of [`FileOffset::numbered`].
const NUMBERED: usize = 0xffff;

/// Reserved file index of [`FileOffset::derived`].
const DERIVED: usize = 0xfffe;

/// The most inputs that a capture can have.
pub(super) const MAX_INPUTS: usize = DERIVED;

impl FileOffset {
    /// Byte `offset` of input `file`; both count from 0.
    pub fn new(file: usize, offset: u64) -> FileOffset {
        FileOffset((file as u64) << OFFSET_BITS | offset & ((1 << OFFSET_BITS) - 1))
    }

    /// Refers to packet `number` of merged inputs, where file offsets are not ordered.
    pub fn numbered(number: u64) -> FileOffset {
        FileOffset::new(NUMBERED, number)
    }

    /// The packet number, if this was created by [`FileOffset::numbered`].
    pub fn number(self) -> Option<u64> {
        (self.file() == NUMBERED).then_some(self.offset())
    }

    /// Byte `offset` of the data derived from the inputs by decryption.
    pub fn derived(offset: u64) -> FileOffset {
        FileOffset::new(DERIVED, offset)
    }

    /// Whether this refers to derived data rather than to an input.
    pub fn is_derived(self) -> bool {
        self.file() == DERIVED
    }

    /// The index of the input.
    pub fn file(self) -> usize {
        (self.0 >> OFFSET_BITS) as usize
    }

    /// The offset in the input.
    pub fn offset(self) -> u64 {
        self.0 & ((1 << OFFSET_BITS) - 1)
    }

    /// Packs this into one number. Distances within one input are preserved.
    pub fn to_bits(self) -> u64 {
        self.0
    }

    /// The inverse of [`FileOffset::to_bits`].
    pub fn from_bits(bits: u64) -> FileOffset {
        FileOffset(bits)
    }

    /// The offset `n` bytes earlier in the same input.
    #[must_use]
    pub fn minus(self, n: u64) -> FileOffset {
        FileOffset(self.0.wrapping_sub(n))
    }

    /// The offset `n` bytes later in the same input.
    #[must_use]
    pub fn plus(self, n: u64) -> FileOffset {
        FileOffset(self.0.wrapping_add(n))
    }
}

/// A run of payload bytes in one packet.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Piece {
    /// Offset of the first byte.
    pub place: FileOffset,
    /// Where a reader can resume to reread the packet; see `Packet::record`.
    pub record: FileOffset,
    /// Number of bytes.
    pub len: u32,
    /// Number of the packet.
    pub packet: u64,
    /// Time of the packet, nanoseconds since 1970-01-01 UTC.
    pub time: i64,
}

impl Piece {
    /// The piece without its first `n` bytes.
    #[must_use]
    pub fn skip(self, n: u32) -> Piece {
        let n = n.min(self.len);
        Piece { place: self.place.plus(u64::from(n)), len: self.len - n, ..self }
    }

    /// The first `n` bytes of the piece.
    #[must_use]
    pub fn take(self, n: u32) -> Piece {
        Piece { len: self.len.min(n), ..self }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn packs_file_and_offset_without_overlap() {
        let place = FileOffset::new(65535, (1 << 48) - 1);
        assert_eq!((place.file(), place.offset()), (65535, (1 << 48) - 1));
        assert!(FileOffset::new(0, u64::MAX >> 16) < FileOffset::new(1, 0));
    }
}
