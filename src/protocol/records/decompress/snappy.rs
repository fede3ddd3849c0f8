//! Decompresses Snappy, either as one raw block or in the framing of the xerial Java library.
//!
//! A xerial stream is `82 S N A P P Y 00` and two int32 version words, followed by blocks that each
//! have an int32 length and raw Snappy data. Readers ignore the version words. Redpanda has written
//! them little-endian, so the lengths in such streams are tried in both byte orders. Concatenated
//! streams, with a header between two blocks, are read as one.

use super::{Decompressed, Stopped};
use crate::protocol::event::{Code, Severity, n_bytes, only_n_remain};

const XERIAL: [u8; 8] = *b"\x82SNAPPY\0";
/// Length of the magic and the version words.
const HEADER_LEN: usize = 16;

/// Upper bound on the expansion ratio: a 3-byte copy yields 64 bytes.
const MAX_EXPANSION: usize = 22;

pub(super) fn decompress_into(input: &[u8], limit: usize, out: &mut Decompressed) {
    // Any error has already been recorded in `out`.
    let _ = if input.starts_with(&XERIAL) {
        xerial(input, limit, out)
    } else if input.is_empty() {
        Err(out.invalid(0..0, "snappy data is empty".to_owned()))
    } else {
        block(input, 0, limit, out)
    };
}

fn xerial(input: &[u8], limit: usize, out: &mut Decompressed) -> Result<(), Stopped> {
    let mut at = 0;
    let (mut is_little, mut is_reported) = (false, false);
    while at < input.len() {
        if input.get(at..).unwrap_or_default().starts_with(&XERIAL) {
            is_little = header(input, at, out)?;
            at += HEADER_LEN;
            if at > HEADER_LEN {
                out.count_empty_part(at - HEADER_LEN..input.len())?;
            }
            continue;
        }
        let Some(length) = word(input, at) else {
            let message = format!(
                "xerial block length needs 4 bytes, but {}",
                only_n_remain(input.len() - at)
            );
            return Err(out.invalid(at..input.len(), message));
        };
        let left = input.len() - at - length.len();
        let mut claimed = u32::from_be_bytes(length) as usize;
        if is_little && claimed > left {
            claimed = u32::from_le_bytes(length) as usize;
            if claimed <= left && !std::mem::replace(&mut is_reported, true) {
                let message =
                    "xerial block length is little-endian, which Kafka rejects".to_owned();
                out.report(Severity::Warning, Code::Inconsistent, at..at + length.len(), message);
            }
        }
        if out.is_cut {
            claimed = claimed.min(left);
        }
        let from = at + length.len();
        let Some(data) = input.get(from..).and_then(|rest| rest.get(..claimed)) else {
            let message = format!(
                "xerial block declares {}, but {}",
                n_bytes(claimed as u64),
                only_n_remain(left)
            );
            return Err(out.invalid(at..input.len(), message));
        };
        let before = out.bytes.len();
        if !data.is_empty() {
            block(data, from, limit, out)?;
        }
        if out.bytes.len() == before {
            out.count_empty_part(at..input.len())?;
        }
        at = from + claimed;
    }
    Ok(())
}

/// Reads the header at `at`, and returns whether its version words are little-endian.
fn header(input: &[u8], at: usize, out: &mut Decompressed) -> Result<bool, Stopped> {
    let versions = at + XERIAL.len();
    let left = input.len() - at;
    let Some(version) = word(input, versions).filter(|_| left >= HEADER_LEN) else {
        let message =
            format!("xerial header needs {HEADER_LEN} bytes, but {}", only_n_remain(left));
        return Err(out.invalid(at..input.len(), message));
    };
    let is_little = version == [1, 0, 0, 0];
    if is_little {
        let message =
            "xerial version words are little-endian, expected big-endian; readers ignore them";
        out.report(
            Severity::Note,
            Code::Inconsistent,
            versions..at + HEADER_LEN,
            message.to_owned(),
        );
    }
    Ok(is_little)
}

/// Decompresses one raw block, located at offset `at` of the input.
fn block(data: &[u8], at: usize, limit: usize, out: &mut Decompressed) -> Result<(), Stopped> {
    let range = at..at + data.len();
    let claimed = match snap::raw::decompress_len(data) {
        Ok(claimed) => claimed,
        Err(error) => return Err(out.invalid(range, format!("invalid snappy data: {error}"))),
    };
    if claimed / MAX_EXPANSION > data.len() && !out.is_cut {
        let message = format!(
            "snappy data declares {} of output, more than {} of input can produce",
            n_bytes(claimed as u64),
            n_bytes(data.len() as u64)
        );
        return Err(out.invalid(range, message));
    }
    let before = out.bytes.len();
    if claimed > limit.saturating_sub(before) {
        return Err(out.limit_reached(range, before));
    }
    out.bytes.resize(before + claimed, 0);
    let buffer = out.bytes.get_mut(before..).unwrap_or_default();
    match snap::raw::Decoder::new().decompress(data, buffer) {
        Ok(found) => {
            out.bytes.truncate(before + found);
            Ok(())
        }
        Err(error) => {
            if !out.is_cut {
                out.bytes.truncate(before);
            }
            Err(out.invalid(range, format!("invalid snappy data: {error}")))
        }
    }
}

fn word(input: &[u8], at: usize) -> Option<[u8; 4]> {
    input.get(at..)?.first_chunk().copied()
}

#[cfg(test)]
mod tests {
    use super::super::{Codec, Decompressed, decompress};
    use crate::protocol::event::{Code, Severity};

    fn snappy(input: &[u8], limit: usize) -> Decompressed {
        decompress(Codec::Snappy, 2, input, limit)
    }

    fn raw(content: &[u8]) -> Vec<u8> {
        snap::raw::Encoder::new().compress_vec(content).unwrap()
    }

    fn xerial(words: [u8; 8], blocks: &[&[u8]], length: fn(u32) -> [u8; 4]) -> Vec<u8> {
        let mut stream = b"\x82SNAPPY\0".to_vec();
        stream.extend(words);
        for block in blocks {
            let block = raw(block);
            stream.extend(length(block.len() as u32));
            stream.extend(block);
        }
        stream
    }

    const BIG: [u8; 8] = [0, 0, 0, 1, 0, 0, 0, 1];
    const LITTLE: [u8; 8] = [1, 0, 0, 0, 1, 0, 0, 0];

    #[test]
    fn detects_raw_and_xerial_framing() {
        assert_eq!(snappy(&raw(b"hello"), 100).bytes, b"hello");
        let out = snappy(&xerial(BIG, &[b"hello ", b"snappy"], u32::to_be_bytes), 100);
        assert_eq!(out.bytes, b"hello snappy");
        assert_eq!(out.problems, []);
        assert_eq!(snappy(&xerial(BIG, &[], u32::to_be_bytes), 100).problems, []);
    }

    #[test]
    fn reads_concatenated_streams_as_one() {
        let first = xerial(BIG, &[b"hello "], u32::to_be_bytes);
        let second = xerial(LITTLE, &[b"snappy"], u32::to_le_bytes);
        let out = snappy(&[first.clone(), second, first.clone()].concat(), 100);
        assert_eq!(out.bytes, b"hello snappyhello ");
        let severities = Vec::from_iter(out.problems.iter().map(|it| it.severity));
        assert_eq!(severities, [Severity::Note, Severity::Warning]);
        let out = snappy(&[&first[..], &first[..12]].concat(), 100);
        assert_eq!(out.bytes, b"hello ");
        assert_eq!(out.problems[0].range, first.len()..first.len() + 12);
        let out = snappy(&super::XERIAL.repeat(2 * 5000), 100);
        assert_eq!(out.problems[0].code, Code::Bound);
    }

    #[test]
    fn reads_and_reports_little_endian_words() {
        for (n_warnings, length) in [u32::to_be_bytes, u32::to_le_bytes].into_iter().enumerate() {
            let out = snappy(&xerial(LITTLE, &[b"hello ", b"snappy"], length), 100);
            assert_eq!(out.bytes, b"hello snappy");
            let severities = Vec::from_iter(out.problems.iter().map(|it| it.severity));
            assert_eq!(severities, [Severity::Note, Severity::Warning][..=n_warnings]);
        }
    }

    #[test]
    fn keeps_output_before_an_error() {
        let mut stream = xerial(BIG, &[b"hello ", b"snappy"], u32::to_be_bytes);
        let len = stream.len();
        for n_removed in 1..=12 {
            let out = snappy(&stream[..len - n_removed], 100);
            assert_eq!(out.bytes, b"hello ");
            // Truncation between two blocks is undetectable.
            assert_eq!(out.problems.is_empty(), n_removed == 12);
        }
        stream[20] = 0x40;
        assert_eq!(snappy(&stream, 100).problems[0].code, Code::Decompression);
        assert_eq!(snappy(b"", 100).problems.len(), 1);
        // Six bytes that declare 4 GiB.
        let out = snappy(&[0xff, 0xff, 0xff, 0xff, 0x0f, 0], usize::MAX);
        assert!(out.problems[0].message.contains("of input can produce"));
    }

    #[test]
    fn respects_the_output_limit() {
        let stream = xerial(BIG, &[b"hello ", b"snappy"], u32::to_be_bytes);
        let out = snappy(&stream, 8);
        assert_eq!(out.bytes, b"hello ");
        assert_eq!(out.problems[0].code, Code::Bound);
    }
}
