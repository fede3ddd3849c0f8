//! Compresses records in the framing that Kafka's own clients use.

use std::io::{self, Write};

use bytes::BufMut;
use flate2::{Compression, write::GzEncoder};
use lz4_flex::frame::{BlockMode, BlockSize, FrameEncoder, FrameInfo};

use super::Codec;

/// The block size that the xerial Java library uses.
const XERIAL_BLOCK: usize = 32 << 10;

/// The default of the zstd library.
const ZSTD_LEVEL: i32 = 3;

/// Compresses `content`. The output may differ from that of other implementations.
pub fn compress(codec: Codec, content: &[u8]) -> io::Result<Vec<u8>> {
    match codec {
        Codec::Gzip => {
            let mut encoder = GzEncoder::new(Vec::new(), Compression::default());
            encoder.write_all(content)?;
            encoder.finish()
        }
        Codec::Snappy => xerial(content),
        Codec::Lz4 => {
            // Older Kafka readers support only these frame settings.
            let info =
                FrameInfo::new().block_size(BlockSize::Max64KB).block_mode(BlockMode::Independent);
            let mut encoder = FrameEncoder::with_frame_info(info, Vec::new());
            encoder.write_all(content)?;
            // Otherwise a frame of one block would state its content size, which Java's does not.
            encoder.flush()?;
            encoder.finish().map_err(io::Error::other)
        }
        Codec::Zstd => {
            // As a stream, whose frame has no content size either.
            let mut encoder = zstd::Encoder::new(Vec::new(), ZSTD_LEVEL)?;
            encoder.write_all(content)?;
            encoder.finish()
        }
    }
}

/// Snappy in the xerial framing, which the Java client writes and all clients read.
fn xerial(content: &[u8]) -> io::Result<Vec<u8>> {
    let mut out = b"\x82SNAPPY\0\0\0\0\x01\0\0\0\x01".to_vec();
    let mut encoder = snap::raw::Encoder::new();
    for block in content.chunks(XERIAL_BLOCK) {
        let block = encoder.compress_vec(block).map_err(io::Error::other)?;
        let length = u32::try_from(block.len()).map_err(io::Error::other)?;
        out.put_u32(length);
        out.extend(block);
    }
    Ok(out)
}

#[cfg(test)]
mod tests {
    use super::{super::decompress::decompress, *};

    #[test]
    fn lz4_frames_have_no_optional_fields() {
        for content in [&b""[..], b"a", &[7; 100_000]] {
            let frame = compress(Codec::Lz4, content).unwrap();
            assert_eq!(frame[..7], [0x04, 0x22, 0x4d, 0x18, 0x60, 0x40, 0x82]);
        }
    }

    #[test]
    fn compression_round_trips_without_problems() {
        let long: Vec<u8> = (0..200_000_u64).map(|n| ((n * n) >> 7) as u8).collect();
        for codec in [Codec::Gzip, Codec::Snappy, Codec::Lz4, Codec::Zstd] {
            for content in [&b""[..], b"a", &[7; 100_000], &long] {
                let compressed = compress(codec, content).unwrap();
                for magic in 0..=2 {
                    let out = decompress(codec, magic, &compressed, 1 << 20);
                    assert_eq!(out.bytes, content, "{codec}");
                    assert_eq!(out.problems, [], "{codec} {magic}");
                }
            }
        }
    }
}
