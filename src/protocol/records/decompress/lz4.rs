//! Decompresses LZ4 frames block by block.
//!
//! A frame's header checksum is the second byte of the XXH32 of its descriptor. Kafka clients
//! before 0.10 included the magic number (KAFKA-3160), and brokers still do so in messages of magic
//! 0, so such frames are accepted. Dictionaries are not supported, as Kafka does not use them.

use std::cell::Cell;

use lz4_flex::block;
use twox_hash::XxHash32;

use super::{Decompressed, Stopped};
use crate::protocol::event::{Code, Severity, n_bytes, n_trailing_bytes, only_n_remain};
use crate::protocol::wire::{BufferId, Cursor, ReadError};

const MAGIC: u32 = 0x184d_2204;
/// The magic number of skippable frames, whose low four bits are arbitrary.
const SKIPPABLE: u32 = 0x184d_2a50;
/// The flag of a frame whose blocks do not refer to each other.
const INDEPENDENCE_BIT: u8 = 5;
/// How far back a linked block can refer.
const WINDOW: usize = 64 << 10;

thread_local! {
    /// The block buffer, of up to 4 MiB. Zeroing one takes longer than decompressing a small batch.
    static SCRATCH: Cell<Vec<u8>> = const { Cell::new(Vec::new()) };
}

pub(super) fn decompress_into(magic: i8, input: &[u8], limit: usize, out: &mut Decompressed) {
    let mut frames = FrameReader {
        input: Cursor::new(input, BufferId::FRAME),
        magic,
        limit,
        scratch: SCRATCH.take(),
    };
    if input.is_empty() {
        out.invalid(0..0, "lz4 data is empty".to_owned());
    }
    while frames.input.left() > 0 {
        // The error has already been recorded in `out`.
        if frames.frame(out).is_err() {
            break;
        }
    }
    SCRATCH.set(frames.scratch);
}

/// The offset of the flags, if `input` starts with a frame whose blocks depend on earlier ones.
pub(in crate::protocol::records) fn linked_flag(input: &[u8]) -> Option<usize> {
    let flags = input.strip_prefix(&MAGIC.to_le_bytes())?.first()?;
    (flags & (1 << INDEPENDENCE_BIT) == 0).then_some(size_of_val(&MAGIC))
}

struct FrameReader<'a> {
    input: Cursor<'a>,
    /// Format version of the message or batch.
    magic: i8,
    limit: usize,
    /// Buffer for one block.
    scratch: Vec<u8>,
}

/// The settings in a frame descriptor.
struct Descriptor {
    is_linked: bool,
    has_block_checksums: bool,
    has_content_checksum: bool,
    content_size: Option<u64>,
    /// Maximum decompressed size of a block.
    block: usize,
}

impl<'a> FrameReader<'a> {
    fn frame(&mut self, out: &mut Decompressed) -> Result<(), Stopped> {
        let from = self.input.at();
        let before = out.bytes.len();
        let magic = self.word("magic number", out)?;
        if magic & !0xf == SKIPPABLE {
            let length = self.word("length of a skippable frame", out)?;
            self.take(length as usize, "skippable frame", out)?;
            return out.count_empty_part(from..self.input.end());
        }
        if magic != MAGIC {
            let range = from..self.input.end();
            if from == 0 {
                let message = "not lz4 data: expected the magic bytes 04 22 4d 18".to_owned();
                return Err(out.invalid(0..4, message));
            }
            let message = format!("{} after the lz4 data", n_trailing_bytes(range.len()));
            out.report(Severity::Warning, Code::TrailingBytes, range, message);
            return Err(Stopped);
        }
        let descriptor = self.descriptor(out)?;
        self.blocks(&descriptor, before, out)?;
        let content = out.bytes.get(before..).unwrap_or_default();
        let len = content.len();
        let sum = if descriptor.has_content_checksum { XxHash32::oneshot(0, content) } else { 0 };
        let at = self.input.at();
        if descriptor.content_size.is_some_and(|size| size != len as u64) {
            let message = format!(
                "lz4 frame decompresses to {}, which differs from its declared content size",
                n_bytes(len as u64)
            );
            out.report(Severity::Error, Code::Decompression, from..at, message);
        }
        if descriptor.has_content_checksum {
            let stored = self.word("content checksum", out)?;
            if stored != sum {
                let message =
                    format!("lz4 content checksum is 0x{stored:08x}, computed 0x{sum:08x}");
                out.report(Severity::Error, Code::Checksum, at..at + 4, message);
            }
        }
        if len == 0 {
            out.count_empty_part(from..self.input.end())?;
        } else if from > 0 {
            out.later_lz4_frame.get_or_insert(from..self.input.at());
        }
        Ok(())
    }

    fn descriptor(&mut self, out: &mut Decompressed) -> Result<Descriptor, Stopped> {
        let from = self.input.at();
        let bytes = self.input.rest();
        let &[flags, sizes] = self.array("frame descriptor", out)?;
        if flags >> 6 != 1 {
            let message = format!("lz4 frame has version {}, expected 1", flags >> 6);
            return Err(out.invalid(from..from + 1, message));
        }
        let has = |bit: u8| flags & (1 << bit) != 0;
        let content_size =
            if has(3) { Some(u64::from_le_bytes(*self.array("content size", out)?)) } else { None };
        if has(0) {
            let message = "lz4 frame requires a dictionary, which Kafka does not use".to_owned();
            return Err(out.invalid(from..from + 1, message));
        }
        for (at, reserved) in [(from, flags & 0x02), (from + 1, sizes & 0x8f)] {
            if reserved != 0 {
                let message = format!(
                    "lz4 frame descriptor has the reserved bits 0x{reserved:02x} set, which Kafka rejects"
                );
                out.report(Severity::Warning, Code::Inconsistent, at..at + 1, message);
            }
        }
        let block = match sizes >> 4 & 7 {
            4 => 64 << 10,
            5 => 256 << 10,
            6 => 1 << 20,
            7 => 4 << 20,
            size => {
                let message = format!("lz4 block size code is {size}, expected 4 to 7");
                return Err(out.invalid(from + 1..from + 2, message));
            }
        };
        let length = self.input.at() - from;
        let &[stored] = self.array("header checksum", out)?;
        self.header_checksum(stored, bytes.get(..length).unwrap_or_default(), from, out);
        Ok(Descriptor {
            is_linked: !has(INDEPENDENCE_BIT),
            has_block_checksums: has(4),
            has_content_checksum: has(2),
            content_size,
            block,
        })
    }

    fn header_checksum(&self, stored: u8, descriptor: &[u8], from: usize, out: &mut Decompressed) {
        let sum = |bytes: &[u8]| (XxHash32::oneshot(0, bytes) >> 8) as u8;
        let expected = sum(descriptor);
        if stored == expected {
            return;
        }
        let old = sum(&[&MAGIC.to_le_bytes(), descriptor].concat());
        let (severity, why) = match (stored == old, self.magic) {
            (true, 0) => {
                (Severity::Note, "; it includes the magic number, as old clients computed it")
            }
            (true, _) => (
                Severity::Warning,
                "; it includes the magic number, which Kafka accepts only with magic 0",
            ),
            (false, 0) => (Severity::Note, "; Kafka ignores it with magic 0"),
            (false, _) => (Severity::Error, ""),
        };
        let at = from + descriptor.len();
        let message =
            format!("lz4 header checksum is 0x{stored:02x}, computed 0x{expected:02x}{why}");
        out.report(severity, Code::Checksum, at..at + 1, message);
    }

    /// Decompresses blocks up to the end mark. The frame's output begins at offset `start`.
    fn blocks(
        &mut self,
        frame: &Descriptor,
        start: usize,
        out: &mut Decompressed,
    ) -> Result<(), Stopped> {
        let limit = self.limit;
        loop {
            let from = self.input.at();
            let word = self.word("block size", out)?;
            if word == 0 {
                return Ok(());
            }
            let (is_raw, length) = (word >> 31 == 1, (word & 0x7fff_ffff) as usize);
            if length > frame.block {
                let message = format!(
                    "lz4 block declares {}, but the maximum in this frame is {}",
                    n_bytes(length as u64),
                    frame.block
                );
                return Err(out.invalid(from..from + 4, message));
            }
            if out.is_cut && !is_raw && length > self.input.left() {
                // The decoder fills the buffer until its input ends.
                let mut buffer = vec![0; frame.block.min(limit)];
                let _ = block::decompress_into(self.input.rest(), &mut buffer);
                out.bytes.extend(buffer);
                return Err(Stopped);
            }
            let data = self.take(length, "block", out)?;
            if frame.has_block_checksums {
                let at = self.input.at();
                let (stored, sum) = (self.word("block checksum", out)?, XxHash32::oneshot(0, data));
                if stored != sum {
                    let message =
                        format!("lz4 block checksum is 0x{stored:08x}, computed 0x{sum:08x}");
                    out.report(Severity::Error, Code::Checksum, at..at + 4, message);
                }
            }
            let range = from..self.input.at();
            let content =
                if is_raw { data } else { self.block(frame, data, start, range.clone(), out)? };
            if content.is_empty() {
                out.count_empty_part(range.clone())?;
            }
            let capacity = limit.saturating_sub(out.bytes.len());
            match content.get(..capacity) {
                Some(fitting) if fitting.len() < content.len() => {
                    out.bytes.extend_from_slice(fitting);
                    return Err(out.limit_reached(range, limit));
                }
                _ => out.bytes.extend_from_slice(content),
            }
        }
    }

    fn block(
        &mut self,
        frame: &Descriptor,
        data: &[u8],
        start: usize,
        range: std::ops::Range<usize>,
        out: &mut Decompressed,
    ) -> Result<&[u8], Stopped> {
        if self.scratch.len() < frame.block {
            self.scratch.resize(frame.block, 0);
        }
        let buffer = self.scratch.get_mut(..frame.block).unwrap_or_default();
        let content = out.bytes.get(start..).unwrap_or_default();
        let result = if frame.is_linked {
            let seen = content.len().saturating_sub(WINDOW);
            block::decompress_into_with_dict(data, buffer, content.get(seen..).unwrap_or_default())
        } else {
            block::decompress_into(data, buffer)
        };
        match result {
            Ok(len) => Ok(self.scratch.get(..len).unwrap_or_default()),
            Err(error) => Err(out.invalid(range, format!("invalid lz4 block: {error}"))),
        }
    }

    fn word(&mut self, what: &str, out: &mut Decompressed) -> Result<u32, Stopped> {
        self.array(what, out).map(|word| u32::from_le_bytes(*word))
    }

    fn array<const N: usize>(
        &mut self,
        what: &str,
        out: &mut Decompressed,
    ) -> Result<&'a [u8; N], Stopped> {
        let bytes = self.take(N, what, out)?;
        bytes.first_chunk().ok_or(Stopped)
    }

    fn take(
        &mut self,
        length: usize,
        what: &str,
        out: &mut Decompressed,
    ) -> Result<&'a [u8], Stopped> {
        let (at, end) = (self.input.at(), self.input.end());
        self.input.take(length).map_err(|fault| {
            let needed = match fault {
                ReadError::Short { needed, .. } => needed,
                ReadError::LongVarint { limit } => limit as u64,
            };
            let message = format!(
                "lz4 data is truncated: {what} needs {}, but {}",
                n_bytes(needed),
                only_n_remain(end - at)
            );
            out.invalid(at..end, message)
        })
    }
}

#[cfg(test)]
mod tests {
    use std::{assert_matches, io::Write};

    use lz4_flex::frame::{BlockMode, BlockSize, FrameEncoder, FrameInfo};

    use super::super::{Codec, CodecProblem, Decompressed, decompress};
    use crate::protocol::event::{Code, Severity};

    fn lz4(input: &[u8], magic: i8, limit: usize) -> Decompressed {
        decompress(Codec::Lz4, magic, input, limit)
    }

    fn frame(info: FrameInfo, content: &[u8]) -> Vec<u8> {
        let mut encoder = FrameEncoder::with_frame_info(info, Vec::new());
        encoder.write_all(content).unwrap();
        // This leaves the content size to `info`.
        encoder.flush().unwrap();
        encoder.finish().unwrap()
    }

    /// A frame with every optional part, and content that is larger than a block and a window.
    fn full(content: &[u8]) -> Vec<u8> {
        let info = FrameInfo::new()
            .block_size(BlockSize::Max64KB)
            .block_mode(BlockMode::Linked)
            .block_checksums(true)
            .content_checksum(true)
            .content_size(Some(content.len() as u64));
        frame(info, content)
    }

    fn text() -> Vec<u8> {
        (0..40_000_u32).flat_map(|n| (n * n % 1000).to_string().into_bytes()).collect()
    }

    #[test]
    fn reads_linked_independent_and_skippable_frames() {
        let text = text();
        let independent = FrameInfo::new().block_mode(BlockMode::Independent);
        let skippable = [0x5f, 0x2a, 0x4d, 0x18, 1, 0, 0, 0, 9];
        let input = [full(&text), skippable.to_vec(), frame(independent, b"end")].concat();
        let out = lz4(&input, 2, 1 << 20);
        assert_eq!(out.problems, []);
        assert!(out.bytes == [&text[..], b"end"].concat());
        let out = lz4(&input, 2, 100_000);
        assert!(out.bytes == text[..100_000]);
        assert_eq!(out.problems[0].code, Code::Bound);
    }

    #[test]
    fn a_wrong_header_checksum_is_a_note_only_with_magic_0() {
        let mut input = frame(FrameInfo::new(), b"hello");
        let sum = twox_hash::XxHash32::oneshot(0, &input[..6]);
        assert_ne!(input[6], (sum >> 8) as u8);
        input[6] = (sum >> 8) as u8;
        let problem = |input: &[u8], magic| -> CodecProblem {
            let mut out = lz4(input, magic, 100);
            assert_eq!((out.bytes.as_slice(), out.problems.len()), (&b"hello"[..], 1));
            out.problems.remove(0)
        };
        assert_eq!(problem(&input, 0).severity, Severity::Note);
        assert_eq!(problem(&input, 1).severity, Severity::Warning);
        assert_eq!(problem(&input, 2).severity, Severity::Warning);
        input[6] ^= 1;
        assert_eq!(problem(&input, 0).severity, Severity::Note);
        assert_eq!(problem(&input, 1).severity, Severity::Error);
        assert_eq!(problem(&input, 0).range, 6..7);
    }

    #[test]
    fn each_reserved_bit_is_a_warning() {
        for (at, bit) in [(4, 1), (5, 0), (5, 1), (5, 2), (5, 3), (5, 7)] {
            let mut input = frame(FrameInfo::new(), b"hello");
            input[at] |= 1 << bit;
            input[6] = (twox_hash::XxHash32::oneshot(0, &input[4..6]) >> 8) as u8;
            let out = lz4(&input, 2, 100);
            assert_eq!(out.bytes, b"hello");
            assert_matches!(&out.problems[..], [it] if it.severity == Severity::Warning && it.range.start == at);
        }
    }

    #[test]
    fn detects_every_truncation_and_corrupted_byte() {
        let content = b"hello hello hello hello hello";
        let input = full(content);
        for end in 0..input.len() {
            assert!(!lz4(&input[..end], 2, 100).problems.is_empty(), "{end}");
        }
        for at in 0..input.len() {
            let mut input = input.clone();
            input[at] ^= 0x55;
            assert!(!lz4(&input, 2, 100).problems.is_empty(), "{at}");
        }
        let out = lz4(&[input.as_slice(), b"tail"].concat(), 2, 100);
        assert_eq!(out.bytes, content);
        assert_eq!(out.problems[0].code, Code::TrailingBytes);
    }
}
