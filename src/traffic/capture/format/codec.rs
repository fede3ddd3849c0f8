//! The compression formats of input files: detection and streaming decompression.

use std::io::{self, BufRead, BufReader, Read};

/// The largest xz dictionary, in KiB. It equals the largest zstd window; `xz -9` uses 64 MiB.
const MAX_XZ_MEMORY_KIB: u32 = 2 << 20;

/// A failing read of the xz decoder discards its partial output, so reads are kept this small.
const MAX_XZ_READ_LEN: u64 = 4096;

/// A compression format.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Codec {
    Gzip,
    Zstd,
    Xz,
    Bzip2,
    Lz4,
}

impl Codec {
    /// The usual file name extensions.
    pub(crate) const EXTENSIONS: [&str; 5] = ["gz", "zst", "xz", "bz2", "lz4"];

    /// The compression of an input that starts with `prefix`.
    pub(crate) fn detect(prefix: &[u8]) -> Option<Codec> {
        match prefix {
            [0xfd, b'7', b'z', b'X', b'Z', 0, ..] => Some(Codec::Xz),
            // The magic number of a block or of the stream's end follows the block size.
            [b'B', b'Z', b'h', b'1'..=b'9', rest @ ..]
                if rest.starts_with(b"1AY&SY") || rest.starts_with(b"\x17rE8P\x90") =>
            {
                Some(Codec::Bzip2)
            }
            [0x04, 0x22, 0x4d, 0x18, ..] => Some(Codec::Lz4),
            [0x1f, 0x8b, ..] => Some(Codec::Gzip),
            [0x28, 0xb5, 0x2f, 0xfd, ..] => Some(Codec::Zstd),
            // A skippable frame, which pzstd and others put first.
            [0x50..=0x5f, 0x2a, 0x4d, 0x18, ..] => Some(Codec::Zstd),
            _ => None,
        }
    }

    /// The name of the command-line tool for this format.
    pub(crate) fn name(self) -> &'static str {
        match self {
            Codec::Gzip => "gzip",
            Codec::Zstd => "zstd",
            Codec::Xz => "xz",
            Codec::Bzip2 => "bzip2",
            Codec::Lz4 => "lz4",
        }
    }

    /// Decompresses `from`, which may consist of several members, each followed by any number of zeros.
    pub(crate) fn decoder(self, from: impl Read + Send + 'static) -> io::Result<Reader> {
        let member = Member::new(self, BufReader::with_capacity(64 << 10, Box::new(from)))?;
        Ok(Box::new(Decoder { codec: self, member: Some(member) }))
    }
}

type Reader = Box<dyn Read + Send>;
type Buffered = BufReader<Reader>;

/// Reads one member after another, and gives the errors of all decoders the same form.
struct Decoder {
    codec: Codec,
    /// `None` after the last one.
    member: Option<Member>,
}

impl Read for Decoder {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        if buffer.is_empty() {
            return Ok(0);
        }
        let name = self.codec.name();
        self.read_members(buffer).map_err(|error| {
            let is_corrupt = match error.kind() {
                io::ErrorKind::UnexpectedEof => return truncated(name),
                io::ErrorKind::InvalidData | io::ErrorKind::InvalidInput => true,
                // zstd uses this kind for its window limit too, and has clear messages.
                io::ErrorKind::Other if self.codec != Codec::Zstd => !is_truncation(&error),
                _ => false,
            };
            if is_corrupt {
                io::Error::other(format!("the {name} stream is corrupt ({error})"))
            } else {
                error
            }
        })
    }
}

impl Decoder {
    fn read_members(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        while let Some(member) = &mut self.member {
            let len = member.read(buffer)?;
            if len > 0 {
                return Ok(len);
            }
            if let Some(mut rest) = self.member.take().map(Member::into_input)
                && skip_padding(&mut rest)?
            {
                self.member = Some(Member::new(self.codec, rest)?);
            }
        }
        Ok(0)
    }
}

/// Skips zeros, with which bsdtar fills its last block. Returns whether anything follows them.
fn skip_padding(input: &mut Buffered) -> io::Result<bool> {
    loop {
        let bytes = input.fill_buf()?;
        match bytes.iter().take_while(|&&byte| byte == 0).count() {
            0 => return Ok(!bytes.is_empty()),
            n_zeros => input.consume(n_zeros),
        }
    }
}

/// The decoder of one gzip member, xz or bzip2 stream, or Zstandard or LZ4 frame.
enum Member {
    Gzip(flate2::bufread::GzDecoder<Buffered>),
    Zstd(zstd::Decoder<'static, Buffered>),
    Xz(Box<lzma_rust2::XzReader<Buffered>>),
    Bzip2(bzip2::bufread::BzDecoder<Buffered>),
    Lz4(lz4_flex::frame::FrameDecoder<Lz4Input>),
}

impl Member {
    fn new(codec: Codec, from: Buffered) -> io::Result<Member> {
        Ok(match codec {
            Codec::Gzip => Member::Gzip(flate2::bufread::GzDecoder::new(from)),
            Codec::Zstd => {
                let mut decoder = zstd::Decoder::with_buffer(from)?.single_frame();
                // `zstd --long=31` suits captures, because they repeat over long distances.
                decoder.window_log_max(if usize::BITS > 32 { 31 } else { 30 })?;
                Member::Zstd(decoder)
            }
            Codec::Xz => {
                let decoder = lzma_rust2::XzReader::new_mem_limit(from, false, MAX_XZ_MEMORY_KIB);
                Member::Xz(Box::new(decoder))
            }
            Codec::Bzip2 => Member::Bzip2(bzip2::bufread::BzDecoder::new(from)),
            Codec::Lz4 => Member::Lz4(lz4_flex::frame::FrameDecoder::new(Lz4Input(from))),
        })
    }

    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        match self {
            Member::Gzip(decoder) => decoder.read(buffer),
            Member::Zstd(decoder) => decoder.read(buffer),
            Member::Xz(decoder) => decoder.take(MAX_XZ_READ_LEN).read(buffer),
            Member::Bzip2(decoder) => decoder.read(buffer),
            Member::Lz4(decoder) => decoder.read(buffer),
        }
    }

    /// The input that follows the member.
    fn into_input(self) -> Buffered {
        match self {
            Member::Gzip(decoder) => decoder.into_inner(),
            Member::Zstd(decoder) => decoder.finish(),
            Member::Xz(decoder) => decoder.into_inner(),
            Member::Bzip2(decoder) => decoder.into_inner(),
            Member::Lz4(decoder) => decoder.into_inner().0,
        }
    }
}

#[derive(Debug, thiserror::Error)]
#[error("the {0} stream is truncated")]
struct Truncated(&'static str);

/// The error for a compressed stream that ends early.
pub(crate) fn truncated(codec: &'static str) -> io::Error {
    io::Error::other(Truncated(codec))
}

pub(crate) fn is_truncation(error: &io::Error) -> bool {
    error.get_ref().is_some_and(|cause| cause.is::<Truncated>())
}

/// Fails at the end of input, which `FrameDecoder` would accept in place of a frame's end mark.
struct Lz4Input(Buffered);

impl Read for Lz4Input {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        match self.0.read(buffer)? {
            0 if !buffer.is_empty() => Err(truncated("lz4")),
            n => Ok(n),
        }
    }
}
