//! Computes the checksums of batches (CRC-32C) and messages (CRC-32), and explains mismatches.

use std::ops::Range;

use crc_fast::{CrcAlgorithm, Digest, crc32_iscsi, crc32_iso_hdlc};

/// Above this length, the CRC library switches to SIMD instructions.
const MAX_SCALAR_LEN: usize = 256;

/// Lengths at which setting up SIMD costs more than it saves, typically batches of a few records.
const CHUNKED_LENGTHS: Range<usize> = MAX_SCALAR_LEN + 1..4 * MAX_SCALAR_LEN;

/// The CRC variant of a record format.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Polynomial {
    /// CRC-32C (Castagnoli), for magic 2 (KIP-98).
    Crc32c,
    /// CRC-32 as used by gzip, for magic 0 and 1.
    Crc32,
}

impl Polynomial {
    pub(super) fn name(self) -> &'static str {
        match self {
            Polynomial::Crc32c => "CRC-32C",
            Polynomial::Crc32 => "CRC-32",
        }
    }

    /// The checksum of `bytes`.
    pub fn of(self, bytes: &[u8]) -> u32 {
        match self {
            Polynomial::Crc32c if CHUNKED_LENGTHS.contains(&bytes.len()) => {
                Polynomial::crc32c_of(bytes.chunks(MAX_SCALAR_LEN))
            }
            Polynomial::Crc32c => crc32_iscsi(bytes),
            Polynomial::Crc32 => crc32_iso_hdlc(bytes),
        }
    }

    /// The CRC-32C of the concatenated `pieces`.
    pub(super) fn crc32c_of<'p>(pieces: impl Iterator<Item = &'p [u8]>) -> u32 {
        let mut digest = Digest::new(CrcAlgorithm::Crc32Iscsi);
        pieces.for_each(|piece| digest.update(piece));
        digest.finalize() as u32
    }

    fn other(self) -> Polynomial {
        match self {
            Polynomial::Crc32c => Polynomial::Crc32,
            Polynomial::Crc32 => Polynomial::Crc32c,
        }
    }
}

/// Describes a mismatch between `stored` and `computed`, the checksum of `bytes[from..]`. If a
/// known mistake yields the stored value, the message names it.
pub(super) fn mismatch_message(
    polynomial: Polynomial,
    stored: u32,
    computed: u32,
    bytes: &[u8],
    from: usize,
) -> String {
    let mistake = mistake(polynomial, stored, computed, bytes, from);
    let mistake =
        mistake.map_or(String::new(), |mistake| format!("; the stored value is {mistake}"));
    format!(
        "crc is 0x{stored:08x}, computed 0x{computed:08x} ({} of the {} after it){mistake}",
        polynomial.name(),
        crate::protocol::event::n_bytes(bytes.len().saturating_sub(from) as u64),
    )
}

fn mistake(
    polynomial: Polynomial,
    stored: u32,
    computed: u32,
    bytes: &[u8],
    from: usize,
) -> Option<String> {
    let name = polynomial.name();
    if stored == !computed {
        return Some("the bitwise NOT of the computed one".to_owned());
    }
    if stored == computed.swap_bytes() {
        return Some("the computed one in reverse byte order".to_owned());
    }
    let covered = bytes.get(from..)?;
    let other = polynomial.other();
    if stored == other.of(covered) {
        return Some(format!("the {} of these bytes", other.name()));
    }
    // A common mistake is to include the checksum field itself, still zeroed.
    let mut before = bytes.get(..from)?.to_vec();
    if let Some(own) = before.last_chunk_mut::<4>() {
        *own = [0; 4];
    }
    let of = |parts: Option<[&[u8]; 2]>| parts.map(|parts| polynomial.of(&parts.concat()));
    let with = |n_before: usize| of(Some([before.get(from.checked_sub(n_before)?..)?, covered]));
    // The magic precedes the checksum in batches and follows it in messages.
    let is_batch = polynomial == Polynomial::Crc32c;
    let magic = before.iter().nth_back(4).filter(|_| is_batch);
    let magic = magic.map(std::slice::from_ref);
    let ranges = [
        (with(1), "these bytes plus one at the start"),
        (of(covered.get(1..).map(|less| [less, &[]])), "these bytes without the first"),
        (of(covered.split_last().map(|(_, less)| [less, &[]])), "these bytes without the last"),
        // A batch is followed by the next base offset, which starts with a zero.
        (of(Some([covered, &[0]])), "these bytes plus one at the end"),
        (with(4), "these bytes and the zeroed crc field"),
        (of(magic.map(|magic| [magic, covered])), "these bytes and the magic"),
        (with(5).filter(|_| is_batch), "these bytes, the magic and the zeroed crc field"),
        (with(from), "the entire entry with the crc field zeroed"),
    ];
    for (sum, what) in ranges {
        if sum == Some(stored) {
            return Some(format!("the {name} of {what}"));
        }
    }
    if stored == 0 {
        return Some("zero, so it was probably never computed".to_owned());
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn checksums_match_reference_implementations() {
        assert_eq!(Polynomial::Crc32.of(b"123456789"), 0xcbf4_3926);
        assert_eq!(Polynomial::Crc32c.of(b"123456789"), 0xe306_9283);
        for len in [0, 1, 7, 8, 9, 255, 257, 700, 1023, 4095, 4096, 70_000] {
            let bytes: Vec<u8> = (0..len).map(|n| (n * 7) as u8).collect();
            let mut crc = flate2::Crc::new();
            crc.update(&bytes);
            assert_eq!(Polynomial::Crc32.of(&bytes), crc.sum(), "{len}");
            let castagnoli = crc32c::crc32c(&bytes);
            assert_eq!(Polynomial::Crc32c.of(&bytes), castagnoli, "{len}");
            for size in [1, 5, 1448] {
                assert_eq!(Polynomial::crc32c_of(bytes.chunks(size)), castagnoli);
            }
        }
    }
}
