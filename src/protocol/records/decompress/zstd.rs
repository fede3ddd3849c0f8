//! Decompresses concatenated Zstandard frames (RFC 8878).

use std::cell::Cell;

use zstd::{stream::read::Decoder, zstd_safe::DCtx};

use super::Decompressed;

const MAGIC: [u8; 4] = [0x28, 0xb5, 0x2f, 0xfd];

/// A context that has grown beyond this size, for an unusually large window, is not kept.
const MAX_KEPT_BYTES: usize = 10 << 20;

thread_local! {
    /// A context between two frames. A new one would allocate its tables and window per batch.
    static CONTEXT: Cell<Option<DCtx<'static>>> = const { Cell::new(None) };
}

pub(super) fn decompress_into(input: &[u8], limit: usize, out: &mut Decompressed) {
    let all = 0..input.len();
    if input.is_empty() {
        out.invalid(all, "zstd data is empty".to_owned());
        return;
    }
    let mut context = CONTEXT.take().unwrap_or_default();
    match out.read(Decoder::with_context(input, &mut context), limit) {
        Ok(false) => CONTEXT.set((context.sizeof() <= MAX_KEPT_BYTES).then_some(context)),
        Ok(true) => {
            out.limit_reached(all, limit);
        }
        Err(_) if out.bytes.is_empty() && !input.starts_with(&MAGIC) => {
            let message = "not zstd data: expected the magic bytes 28 b5 2f fd".to_owned();
            out.invalid(0..input.len().min(MAGIC.len()), message);
        }
        Err(error) => {
            out.invalid(all, format!("invalid zstd data: {error}"));
        }
    }
}

#[cfg(test)]
mod tests {
    use super::super::{Codec, decompress};
    use crate::protocol::event::Code;

    #[test]
    fn concatenates_frames_and_ignores_skippable_ones() {
        let mut input = zstd::encode_all(&b"hello "[..], 3).unwrap();
        input.extend([0x50, 0x2a, 0x4d, 0x18, 2, 0, 0, 0, 0xaa, 0xbb]);
        input.extend(zstd::encode_all(&b"zstd"[..], 19).unwrap());
        let out = decompress(Codec::Zstd, 2, &input, 100);
        assert_eq!(out.bytes, b"hello zstd");
        assert_eq!(out.problems, []);
        let out = decompress(Codec::Zstd, 2, &input, 7);
        assert_eq!(out.bytes, b"hello z");
        assert_eq!(out.problems[0].code, Code::Bound);
        let out = decompress(Codec::Zstd, 2, &input[..input.len() - 1], 100);
        assert_eq!(out.bytes.get(..6), Some(&b"hello "[..]));
        assert_eq!(out.problems[0].code, Code::Decompression);
    }

    #[test]
    fn reports_data_that_is_not_zstd() {
        for input in [&b""[..], b"z", b"no zstd at all"] {
            let out = decompress(Codec::Zstd, 2, input, 100);
            assert_eq!(out.problems.len(), 1, "{input:?}");
        }
    }
}
