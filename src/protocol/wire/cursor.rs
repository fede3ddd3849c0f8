//! The bounds-checked reader that all decoders use.
//!
//! A [`Cursor`] reads a window of a buffer but reports offsets relative to the entire buffer. Each
//! read either advances past exactly what it consumed, or returns a [`ReadError`] and does not move.

use super::{BufferId, Span};

/// Why a value could not be read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReadError {
    /// The value needs `needed` bytes, but only `found` remain.
    Short { needed: u64, found: usize },
    /// A varint is longer than the `limit` bytes that its type allows.
    LongVarint { limit: usize },
}

/// A position in a window of one buffer.
// To backtrack, save `at` rather than the cursor: copying the struct right after `at` has changed
// stalls until that store completes.
#[derive(Clone, Copy, Debug)]
pub struct Cursor<'a> {
    /// The buffer up to the end of the window.
    bytes: &'a [u8],
    /// Never exceeds `bytes.len()`.
    at: usize,
    buffer: BufferId,
}

impl<'a> Cursor<'a> {
    /// Starts at the beginning of `bytes`, the entire content of `buffer`.
    pub fn new(bytes: &'a [u8], buffer: BufferId) -> Cursor<'a> {
        Cursor { bytes, at: 0, buffer }
    }

    /// Offset of the next byte in the buffer.
    #[inline]
    pub fn at(&self) -> usize {
        self.at
    }

    /// Offset just past the last byte of the window.
    #[inline]
    pub fn end(&self) -> usize {
        self.bytes.len()
    }

    /// The buffer that offsets refer to.
    #[inline]
    pub fn buffer(&self) -> BufferId {
        self.buffer
    }

    /// Number of bytes left in the window.
    #[inline]
    pub fn left(&self) -> usize {
        self.end() - self.at
    }

    /// The remaining bytes of the window, without advancing.
    #[inline]
    pub fn rest(&self) -> &'a [u8] {
        self.bytes.get(self.at..).unwrap_or_default()
    }

    /// The span from offset `from` to the current position.
    #[inline]
    pub fn since(&self, from: usize) -> Span {
        Span::new(self.buffer, from, self.at)
    }

    /// Moves to the end of the window.
    pub fn finish(&mut self) {
        self.at = self.end();
    }

    /// Moves back to the earlier offset `at`.
    #[inline]
    pub fn back(&mut self, at: usize) {
        self.at = self.at.min(at);
    }

    /// Consumes the next `len` bytes and returns a cursor over them.
    #[inline]
    pub fn window(&mut self, len: usize) -> Result<Cursor<'a>, ReadError> {
        let at = self.at;
        self.take(len)?;
        Ok(Cursor { bytes: self.bytes.get(..self.at).unwrap_or_default(), at, buffer: self.buffer })
    }

    /// Reads `len` bytes.
    #[inline]
    pub fn take(&mut self, len: usize) -> Result<&'a [u8], ReadError> {
        let rest = self.bytes.get(self.at..);
        match rest.and_then(|rest| rest.get(..len)) {
            Some(bytes) => {
                self.at += len;
                Ok(bytes)
            }
            None => Err(self.too_short(len)),
        }
    }

    /// Reads `N` bytes as an array.
    #[inline]
    pub fn array<const N: usize>(&mut self) -> Result<[u8; N], ReadError> {
        let rest = self.bytes.get(self.at..);
        match rest.and_then(|rest| rest.first_chunk()) {
            Some(bytes) => {
                self.at += N;
                Ok(*bytes)
            }
            None => Err(self.too_short(N)),
        }
    }

    #[cold]
    fn too_short(&self, needed: usize) -> ReadError {
        ReadError::Short { needed: needed as u64, found: self.left() }
    }

    /// Reads an unsigned byte.
    #[inline]
    pub fn u8(&mut self) -> Result<u8, ReadError> {
        self.array().map(u8::from_be_bytes)
    }

    /// Reads an `INT8`.
    #[inline]
    pub fn i8(&mut self) -> Result<i8, ReadError> {
        self.array().map(i8::from_be_bytes)
    }

    /// Reads a big-endian `INT16`.
    #[inline]
    pub fn i16(&mut self) -> Result<i16, ReadError> {
        self.array().map(i16::from_be_bytes)
    }

    /// Reads a big-endian `UINT16`.
    #[inline]
    pub fn u16(&mut self) -> Result<u16, ReadError> {
        self.array().map(u16::from_be_bytes)
    }

    /// Reads a big-endian `INT32`.
    #[inline]
    pub fn i32(&mut self) -> Result<i32, ReadError> {
        self.array().map(i32::from_be_bytes)
    }

    /// Reads a big-endian `UINT32`.
    #[inline]
    pub fn u32(&mut self) -> Result<u32, ReadError> {
        self.array().map(u32::from_be_bytes)
    }

    /// Reads a big-endian `INT64`.
    #[inline]
    pub fn i64(&mut self) -> Result<i64, ReadError> {
        self.array().map(i64::from_be_bytes)
    }

    /// Reads a big-endian IEEE 754 `FLOAT64`.
    #[inline]
    pub fn f64(&mut self) -> Result<f64, ReadError> {
        self.array().map(f64::from_be_bytes)
    }

    /// Reads an unsigned varint of at most 32 bits: seven bits per byte, least significant first.
    #[inline]
    pub fn uvarint(&mut self) -> Result<u32, ReadError> {
        // The fifth byte carries the top four bits. As in Kafka's `ByteUtils`, higher bits are
        // dropped and only a continuation bit is rejected.
        self.unsigned_varint(5).map(|value| value as u32)
    }

    /// Reads an unsigned varint of at most 64 bits.
    #[inline]
    pub fn uvarlong(&mut self) -> Result<u64, ReadError> {
        self.unsigned_varint(10)
    }

    /// Reads a zigzag varint of at most 32 bits, which records use for lengths and offset deltas.
    #[inline]
    pub fn varint(&mut self) -> Result<i32, ReadError> {
        self.uvarint().map(|value| (value >> 1) as i32 ^ -((value & 1) as i32))
    }

    /// Reads a zigzag varint of at most 64 bits, which records use for timestamp deltas.
    #[inline]
    pub fn varlong(&mut self) -> Result<i64, ReadError> {
        self.uvarlong().map(|value| (value >> 1) as i64 ^ -((value & 1) as i64))
    }

    #[inline]
    fn unsigned_varint(&mut self, limit: usize) -> Result<u64, ReadError> {
        // Most varints are a single byte.
        match self.bytes.get(self.at) {
            Some(&byte @ ..0x80) => {
                self.at += 1;
                Ok(byte.into())
            }
            _ => self.multi_byte_varint(limit),
        }
    }

    fn multi_byte_varint(&mut self, limit: usize) -> Result<u64, ReadError> {
        let mut value = 0u64;
        for (idx, &byte) in self.rest().iter().take(limit).enumerate() {
            value |= u64::from(byte & 0x7f) << (7 * idx);
            if byte & 0x80 == 0 {
                self.at += idx + 1;
                return Ok(value);
            }
        }
        if self.left() >= limit {
            return Err(ReadError::LongVarint { limit });
        }
        Err(self.too_short(self.left() + 1))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn cursor(bytes: &[u8]) -> Cursor<'_> {
        Cursor::new(bytes, BufferId::FRAME)
    }

    #[test]
    fn reads_kafka_varints() {
        for (bytes, value) in [
            (&[0x00][..], 0),
            (&[0x7f], 127),
            (&[0x80, 0x01], 128),
            (&[0xff, 0xff, 0xff, 0xff, 0x0f], u32::MAX),
        ] {
            assert_eq!(cursor(bytes).uvarint(), Ok(value), "{bytes:02x?}");
        }
        assert_eq!(cursor(&[0x01]).varint(), Ok(-1));
        assert_eq!(cursor(&[0x02]).varint(), Ok(1));
        assert_eq!(cursor(&[0xa2, 0xd9, 0x9e, 0xea, 0x82, 0x68]).varlong(), Ok(1_787_086_231_121));
    }

    #[test]
    fn a_fault_does_not_move_the_cursor() {
        let mut c = cursor(&[0xff; 6]);
        assert_eq!(c.uvarint(), Err(ReadError::LongVarint { limit: 5 }));
        assert_eq!(c.i64(), Err(ReadError::Short { needed: 8, found: 6 }));
        assert_eq!(c.at(), 0);
        let mut c = cursor(&[0x80]);
        assert_eq!(c.uvarint(), Err(ReadError::Short { needed: 2, found: 1 }));
    }

    #[test]
    fn a_window_keeps_the_offsets_of_its_buffer() {
        let mut c = cursor(&[1, 2, 3, 4, 5]);
        c.u8().unwrap();
        let mut window = c.window(2).unwrap();
        assert_eq!((window.at(), window.end(), c.at()), (1, 3, 3));
        window.u8().unwrap();
        assert_eq!(window.i16(), Err(ReadError::Short { needed: 2, found: 1 }));
    }
}
