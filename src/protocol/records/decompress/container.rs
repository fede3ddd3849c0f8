//! The formats in which encoders compress records by mistake, besides those that Kafka reads.

use std::{borrow::Cow, fmt, io::Read};

use flate2::read::{DeflateDecoder, ZlibDecoder};

use super::{Codec, Decompressed, decompress};

/// Output of one attempt. Brokers accept batches of 1 MiB by default.
const MAX_BYTES: usize = 2 << 20;

/// Upper bound on the expansion of an LZ4 block: one byte extends a match by 255.
const MAX_LZ4_EXPANSION: usize = 255;

/// A way to store compressed data.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Container {
    /// As Kafka stores this codec; `None` is uncompressed.
    Kafka(Option<Codec>),
    Zlib,
    Deflate,
    /// The Snappy framing format, which starts with `sNaPpY`.
    SnappyFrames,
    /// A Snappy block after a prefix of this length.
    SnappyBlock(usize),
    /// An LZ4 block after a prefix of this length.
    Lz4Block(usize),
}

const ALL: [Container; 13] = [
    Container::Kafka(None),
    Container::Kafka(Some(Codec::Gzip)),
    Container::Kafka(Some(Codec::Snappy)),
    Container::Kafka(Some(Codec::Lz4)),
    Container::Kafka(Some(Codec::Zstd)),
    Container::Zlib,
    Container::Deflate,
    Container::SnappyFrames,
    Container::SnappyBlock(4),
    Container::SnappyBlock(8),
    Container::Lz4Block(0),
    Container::Lz4Block(4),
    Container::Lz4Block(8),
];

impl Container {
    /// The first container in which `input` holds expected content, and that content.
    pub(crate) fn find(
        input: &[u8],
        is_expected: impl Fn(&[u8]) -> bool,
    ) -> Option<(Container, Cow<'_, [u8]>)> {
        ALL.into_iter().find_map(|container| {
            Some((container, container.unpack(input).filter(|content| is_expected(content))?))
        })
    }

    /// The content of `input`, if it is complete.
    pub(crate) fn unpack(self, input: &[u8]) -> Option<Cow<'_, [u8]>> {
        let standard = |codec, input| {
            let output = decompress(codec, 2, input, MAX_BYTES);
            (!output.is_partial()).then_some(output.bytes)
        };
        let content = match self {
            Container::Kafka(None) => return Some(input.into()),
            Container::Kafka(Some(codec)) => standard(codec, input),
            Container::Zlib => read_all(ZlibDecoder::new(input)),
            Container::Deflate => read_all(DeflateDecoder::new(input)),
            Container::SnappyFrames => read_all(snap::read::FrameDecoder::new(input)),
            Container::SnappyBlock(at) => standard(Codec::Snappy, input.get(at..)?),
            Container::Lz4Block(at) => {
                let mut content = vec![0; (MAX_LZ4_EXPANSION * input.len()).min(MAX_BYTES)];
                let len = lz4_flex::block::decompress_into(input.get(at..)?, &mut content).ok()?;
                content.truncate(len);
                Some(content)
            }
        };
        content.map(Cow::Owned)
    }
}

fn read_all(reader: impl Read) -> Option<Vec<u8>> {
    let mut output = Decompressed::default();
    let is_over_limit = output.read(reader, MAX_BYTES).ok()?;
    (!is_over_limit).then_some(output.bytes)
}

impl fmt::Display for Container {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Container::Kafka(None) => f.write_str("not compressed"),
            Container::Kafka(Some(codec)) => write!(f, "compressed with {codec}"),
            Container::Zlib => f.write_str("a zlib stream"),
            Container::Deflate => f.write_str("a raw deflate stream"),
            Container::SnappyFrames => f.write_str("in the Snappy framing format (sNaPpY)"),
            Container::SnappyBlock(len) => {
                write!(f, "a Snappy block after a prefix of {len} bytes")
            }
            Container::Lz4Block(0) => f.write_str("a bare LZ4 block"),
            Container::Lz4Block(len) => write!(f, "a bare LZ4 block after a prefix of {len} bytes"),
        }
    }
}
