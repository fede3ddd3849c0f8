//! Computes the checksums of batches (CRC-32C) and messages (CRC-32).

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

    /// The name with that by which libraries tell the two apart.
    pub(super) fn full_name(self) -> &'static str {
        match self {
            Polynomial::Crc32c => "CRC-32C (Castagnoli)",
            Polynomial::Crc32 => "CRC-32 (IEEE)",
        }
    }

    /// The checksum of `bytes`.
    pub fn of(self, bytes: &[u8]) -> u32 {
        match self {
            Polynomial::Crc32c if CHUNKED_LENGTHS.contains(&bytes.len()) => {
                Polynomial::Crc32c.of_pieces(bytes.chunks(MAX_SCALAR_LEN))
            }
            Polynomial::Crc32c => crc32_iscsi(bytes),
            Polynomial::Crc32 => crc32_iso_hdlc(bytes),
        }
    }

    /// The checksum of the concatenated `pieces`.
    pub(super) fn of_pieces<'p>(self, pieces: impl Iterator<Item = &'p [u8]>) -> u32 {
        let mut digest = Digest::new(match self {
            Polynomial::Crc32c => CrcAlgorithm::Crc32Iscsi,
            Polynomial::Crc32 => CrcAlgorithm::Crc32IsoHdlc,
        });
        pieces.for_each(|piece| digest.update(piece));
        digest.finalize() as u32
    }

    pub(super) fn other(self) -> Polynomial {
        match self {
            Polynomial::Crc32c => Polynomial::Crc32,
            Polynomial::Crc32 => Polynomial::Crc32c,
        }
    }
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
                assert_eq!(Polynomial::Crc32c.of_pieces(bytes.chunks(size)), castagnoli);
            }
        }
    }
}
