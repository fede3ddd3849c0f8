//! Decompresses concatenated gzip members (RFC 1952).

use std::io::ErrorKind;

use flate2::bufread::GzDecoder;
use miniz_oxide::inflate::{TINFLStatus, decompress_to_vec_with_limit};

use super::{Decompressed, Stopped};
use crate::protocol::event::{Code, Severity, n_trailing_bytes};

const MAGIC: [u8; 2] = [0x1f, 0x8b];

pub(super) fn decompress_into(input: &[u8], limit: usize, out: &mut Decompressed) {
    // Any error has already been recorded in `out`.
    let _ = members(input, limit, out);
}

fn members(input: &[u8], limit: usize, out: &mut Decompressed) -> Result<(), Stopped> {
    let mut rest = input;
    loop {
        let from = input.len() - rest.len();
        let (member, before) = (rest, out.bytes.len());
        let mut decoder = GzDecoder::new(rest);
        let result = out.read(&mut decoder, limit);
        rest = decoder.into_inner();
        let at = input.len() - rest.len();
        match result {
            Ok(false) => {}
            Ok(true) => return Err(out.limit_reached(at..input.len(), limit)),
            Err(_) if from == 0 && !input.starts_with(&MAGIC) => {
                let message = "not gzip data: expected the magic bytes 1f 8b".to_owned();
                return Err(out.invalid(0..input.len().min(2), message));
            }
            Err(error) => {
                let mut message = format!("invalid gzip data: {error}");
                if error.kind() != ErrorKind::UnexpectedEof
                    && let Some(start) = before_corruption(member, limit.saturating_sub(before))
                {
                    out.bytes.splice(before.., start);
                    message = "invalid gzip data: corrupt deflate stream".to_owned();
                }
                return Err(out.invalid(from..input.len(), message));
            }
        }
        if rest.is_empty() {
            return Ok(());
        }
        if !rest.starts_with(&MAGIC) {
            let message = format!("{} after the gzip data", n_trailing_bytes(rest.len()));
            let range = at..input.len();
            out.report(Severity::Warning, Code::TrailingBytes, range, message);
            return Ok(());
        }
        if out.bytes.len() == before {
            out.count_empty_part(at..input.len())?;
        }
    }
}

/// All that a member yields before its deflate stream is corrupt; `None` if that stream is not. What
/// flate2 returns of it depends on its backend, and so on the features of the build.
fn before_corruption(member: &[u8], limit: usize) -> Option<Vec<u8>> {
    let decoder = GzDecoder::new(member);
    decoder.header()?;
    let error = decompress_to_vec_with_limit(decoder.into_inner(), limit).err()?;
    (error.status == TINFLStatus::Failed).then_some(error.output)
}

#[cfg(test)]
mod tests {
    use super::super::{Codec, Decompressed, decompress};
    use crate::protocol::event::Code;

    /// `hello ` and `gzip`, each a member with a file name, as Python's gzip module writes them.
    const TWO: &[u8] = &[
        0x1f, 0x8b, 0x08, 0x08, 0x00, 0x00, 0x00, 0x00, 0x02, 0xff, 0x78, 0x00, 0xcb, 0x48, 0xcd,
        0xc9, 0xc9, 0x57, 0x00, 0x00, 0xf6, 0xf9, 0x81, 0xed, 0x06, 0x00, 0x00, 0x00, 0x1f, 0x8b,
        0x08, 0x08, 0x00, 0x00, 0x00, 0x00, 0x02, 0xff, 0x78, 0x00, 0x4b, 0xaf, 0xca, 0x2c, 0x00,
        0x00, 0xf2, 0x5c, 0xe9, 0x3a, 0x04, 0x00, 0x00, 0x00,
    ];

    fn gzip(input: &[u8], limit: usize) -> Decompressed {
        decompress(Codec::Gzip, 2, input, limit)
    }

    #[test]
    fn concatenates_members() {
        let out = gzip(TWO, 100);
        assert_eq!((out.bytes.as_slice(), out.problems.len()), (&b"hello gzip"[..], 0));
    }

    #[test]
    fn keeps_output_before_an_error() {
        let out = gzip(&[TWO, b"tail"].concat(), 100);
        assert_eq!(out.bytes, b"hello gzip");
        assert_eq!(out.problems[0].code, Code::TrailingBytes);
        assert_eq!(out.problems[0].range, TWO.len()..TWO.len() + 4);
        let out = gzip(&TWO[..TWO.len() - 3], 100);
        assert_eq!(out.bytes, b"hello gzip");
        assert_eq!(out.problems[0].code, Code::Decompression);
        assert_eq!(gzip(b"", 100).problems.len(), 1);
        assert!(gzip(b"no", 100).problems[0].message.contains("1f 8b"));
    }

    #[test]
    fn keeps_every_byte_before_a_corrupt_block() {
        // A stored block of 1,000 bytes, and then a block of the reserved type.
        let input = [&TWO[..12], &[0, 0xe8, 0x03, 0x17, 0xfc], &[b'x'; 1_000], &[0x07; 9]].concat();
        let out = gzip(&input, 2_000);
        assert_eq!(out.bytes, [b'x'; 1_000]);
        assert!(out.problems[0].message.ends_with("corrupt deflate stream"));
    }

    #[test]
    fn respects_the_output_limit_exactly() {
        let out = gzip(TWO, 8);
        assert_eq!(out.bytes, b"hello gz");
        assert_eq!(out.problems[0].code, Code::Bound);
        assert_eq!(gzip(TWO, 10).problems, []);
    }
}
