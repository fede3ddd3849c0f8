//! Authenticates and decrypts single records: AEAD ciphers in both TLS versions, and AES-CBC with
//! HMAC in either order (RFC 5246 section 6.2.3; RFC 5288; RFC 7366; RFC 7905; RFC 8446 section
//! 5.2).
//!
//! Invariant: plaintext is returned only after it authenticates under the reported sequence number.

use std::ops::RangeInclusive;

use aes::cipher::{BlockModeDecrypt, KeyIvInit};
use aes::{Aes128, Aes256};
use aes_gcm::aead::AeadInOut;
use aes_gcm::{Aes128Gcm, Aes256Gcm};
use chacha20poly1305::ChaCha20Poly1305;
use hmac::{Hmac, KeyInit, Mac as _};
use sha1::Sha1;
use sha2::{Sha256, Sha384};

use super::Peer;
use super::key_schedule;
use super::record::{ContentType, RecordHeader};
use super::suite::{Hash, Mac, Protection};

/// Decrypts the records of one direction under one set of keys.
pub(super) struct RecordCipher {
    cipher: Cipher,
    layout: RecordLayout,
}

/// How nonce, content type and MAC are arranged in a record.
enum RecordLayout {
    /// TLS 1.2 with GCM: the record carries the last eight bytes of the nonce.
    ExplicitNonce { salt: [u8; 4] },
    /// The nonce derives from the sequence number; the content type is in the header.
    Tls12 { iv: [u8; 12] },
    /// The nonce derives from the sequence number; the content type follows the content.
    Tls13 { iv: [u8; 12] },
    /// A block cipher with a separate HMAC.
    Cbc { mac: Box<MacKey>, order: MacOrder },
}

/// What the HMAC covers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum MacOrder {
    /// The plaintext; the MAC is encrypted with it.
    MacThenEncrypt,
    /// The ciphertext.
    EncryptThenMac,
}

enum Cipher {
    Aes128Gcm(Box<Aes128Gcm>),
    Aes256Gcm(Box<Aes256Gcm>),
    ChaCha20Poly1305(Box<ChaCha20Poly1305>),
    Aes128Cbc([u8; 16]),
    Aes256Cbc([u8; 32]),
}

enum MacKey {
    Sha1(Hmac<Sha1>),
    Sha256(Hmac<Sha256>),
    Sha384(Hmac<Sha384>),
}

/// The content type and sequence number of a decrypted record.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct DecryptedRecord {
    pub(super) kind: ContentType,
    /// Sequence numbers count per direction and restart with each change of keys.
    pub(super) seq: u64,
}

const TAG_LEN: usize = 16;
const BLOCK_LEN: usize = 16;

impl Protection {
    fn key_len(self) -> usize {
        match self {
            Protection::Aes128Gcm | Protection::Aes128Cbc(_) => 16,
            Protection::Aes256Gcm | Protection::ChaCha20Poly1305 | Protection::Aes256Cbc(_) => 32,
        }
    }

    fn mac(self) -> Option<Mac> {
        match self {
            Protection::Aes128Cbc(mac) | Protection::Aes256Cbc(mac) => Some(mac),
            _ => None,
        }
    }

    fn cipher(self, key: &[u8]) -> Option<Cipher> {
        Some(match self {
            Protection::Aes128Gcm => {
                Cipher::Aes128Gcm(Box::new(Aes128Gcm::new_from_slice(key).ok()?))
            }
            Protection::Aes256Gcm => {
                Cipher::Aes256Gcm(Box::new(Aes256Gcm::new_from_slice(key).ok()?))
            }
            Protection::ChaCha20Poly1305 => {
                Cipher::ChaCha20Poly1305(Box::new(ChaCha20Poly1305::new_from_slice(key).ok()?))
            }
            Protection::Aes128Cbc(_) => Cipher::Aes128Cbc(key.try_into().ok()?),
            Protection::Aes256Cbc(_) => Cipher::Aes256Cbc(key.try_into().ok()?),
        })
    }
}

impl RecordCipher {
    /// Derives TLS 1.3 keys from a traffic secret; `None` if the secret does not suit the cipher
    /// suite.
    pub(super) fn tls13(protection: Protection, hash: Hash, secret: &[u8]) -> Option<RecordCipher> {
        let hash_len = match hash {
            Hash::Sha256 => 32,
            Hash::Sha384 => 48,
        };
        if secret.len() != hash_len || protection.mac().is_some() {
            return None;
        }
        let key = key_schedule::expand_label(hash, secret, "key", protection.key_len())?;
        let iv = key_schedule::expand_label(hash, secret, "iv", 12)?;
        Some(RecordCipher {
            cipher: protection.cipher(&key)?,
            layout: RecordLayout::Tls13 { iv: iv.try_into().ok()? },
        })
    }

    /// Derives the TLS 1.2 keys of `sender` from the master secret and the client and server
    /// randoms.
    pub(super) fn tls12(
        protection: Protection,
        hash: Hash,
        order: MacOrder,
        master: &[u8],
        randoms: (&[u8; 32], &[u8; 32]),
        sender: Peer,
    ) -> Option<RecordCipher> {
        let mac_len = match protection.mac() {
            Some(Mac::Sha1) => 20,
            Some(Mac::Sha256) => 32,
            Some(Mac::Sha384) => 48,
            None => 0,
        };
        let key_len = protection.key_len();
        let iv_len = match protection {
            Protection::Aes128Gcm | Protection::Aes256Gcm => 4,
            Protection::ChaCha20Poly1305 => 12,
            _ => 0,
        };
        let block = key_schedule::prf(
            hash,
            master,
            "key expansion",
            &[randoms.1, randoms.0],
            2 * (mac_len + key_len + iv_len),
        );
        let mut rest = block.as_slice();
        let mut part = |len: usize| -> Option<&[u8]> {
            let (client, after) = rest.split_at_checked(len)?;
            let (server, after) = after.split_at_checked(len)?;
            rest = after;
            Some(match sender {
                Peer::Client => client,
                Peer::Server => server,
            })
        };
        let (mac_key, key, iv) = (part(mac_len)?, part(key_len)?, part(iv_len)?);
        let layout = match protection.mac() {
            Some(mac) => RecordLayout::Cbc { mac: Box::new(MacKey::new(mac, mac_key)?), order },
            None if iv_len == 4 => RecordLayout::ExplicitNonce { salt: iv.try_into().ok()? },
            None => RecordLayout::Tls12 { iv: iv.try_into().ok()? },
        };
        Some(RecordCipher { cipher: protection.cipher(key)?, layout })
    }

    pub(super) fn is_cbc(&self) -> bool {
        matches!(self.layout, RecordLayout::Cbc { .. })
    }

    /// Tries each sequence number in `seqs`. If one authenticates the record, appends its content
    /// to `plain`.
    pub(super) fn decrypt(
        &self,
        header: RecordHeader,
        fragment: &[u8],
        seqs: RangeInclusive<u64>,
        plain: &mut Vec<u8>,
    ) -> Option<DecryptedRecord> {
        let from = plain.len();
        let decrypted = match &self.layout {
            RecordLayout::Cbc { mac, order } => {
                self.decrypt_cbc_record(mac, *order, header, fragment, seqs, plain)
            }
            _ => self.decrypt_aead(header, fragment, seqs, plain),
        };
        if decrypted.is_none() {
            plain.truncate(from);
        }
        decrypted
    }

    fn decrypt_aead(
        &self,
        header: RecordHeader,
        fragment: &[u8],
        mut seqs: RangeInclusive<u64>,
        plain: &mut Vec<u8>,
    ) -> Option<DecryptedRecord> {
        let (explicit, ciphertext) = match self.layout {
            RecordLayout::ExplicitNonce { .. } => fragment.split_first_chunk::<8>()?,
            _ => (&[0; 8], fragment),
        };
        let (ciphertext, tag) = ciphertext.split_last_chunk::<TAG_LEN>()?;
        let from = plain.len();
        plain.extend_from_slice(ciphertext);
        let buffer = plain.get_mut(from..)?;
        let seq = seqs.find(|&seq| {
            let nonce = match self.layout {
                RecordLayout::ExplicitNonce { salt } => {
                    let mut nonce = [0; 12];
                    for (to, byte) in nonce.iter_mut().zip(salt.iter().chain(explicit)) {
                        *to = *byte;
                    }
                    nonce
                }
                RecordLayout::Tls12 { iv } | RecordLayout::Tls13 { iv } => record_nonce(iv, seq),
                RecordLayout::Cbc { .. } => return false,
            };
            match self.layout {
                RecordLayout::Tls13 { .. } => {
                    self.cipher.decrypt(nonce, &header.bytes(), buffer, tag)
                }
                _ => self.cipher.decrypt(
                    nonce,
                    &additional_data(seq, header, ciphertext.len()),
                    buffer,
                    tag,
                ),
            }
        })?;
        let mut kind = header.kind;
        if matches!(self.layout, RecordLayout::Tls13 { .. }) {
            // TLSInnerPlaintext: the content, its type, then any number of zeros.
            let content = plain.get(from..)?;
            let at = content.iter().rposition(|&byte| byte != 0)?;
            kind = ContentType(*content.get(at)?);
            plain.truncate(from + at);
        }
        Some(DecryptedRecord { kind, seq })
    }

    fn decrypt_cbc_record(
        &self,
        mac: &MacKey,
        order: MacOrder,
        header: RecordHeader,
        fragment: &[u8],
        mut seqs: RangeInclusive<u64>,
        plain: &mut Vec<u8>,
    ) -> Option<DecryptedRecord> {
        let from = plain.len();
        let (ciphertext, verified_seq) = match order {
            MacOrder::MacThenEncrypt => (fragment, None),
            MacOrder::EncryptThenMac => {
                let (ciphertext, tag) =
                    fragment.split_at_checked(fragment.len().checked_sub(mac.len())?)?;
                let seq = seqs.find(|&seq| {
                    mac.verify(&additional_data(seq, header, ciphertext.len()), ciphertext, tag)
                })?;
                (ciphertext, Some(seq))
            }
        };
        let (iv, ciphertext) = ciphertext.split_first_chunk::<BLOCK_LEN>()?;
        if ciphertext.is_empty() || ciphertext.len() % BLOCK_LEN != 0 {
            return None;
        }
        plain.extend_from_slice(ciphertext);
        self.cipher.decrypt_cbc(iv, plain.get_mut(from..)?)?;
        let content = plain.get(from..)?;
        let n_padding = usize::from(*content.last()?) + 1;
        let (content, padding) = content.split_at_checked(content.len().checked_sub(n_padding)?)?;
        if padding.iter().any(|&byte| usize::from(byte) + 1 != n_padding) {
            return None;
        }
        let (len, seq) = match verified_seq {
            Some(seq) => (content.len(), seq),
            None => {
                let (content, tag) =
                    content.split_at_checked(content.len().checked_sub(mac.len())?)?;
                let seq = seqs.find(|&seq| {
                    mac.verify(&additional_data(seq, header, content.len()), content, tag)
                })?;
                (content.len(), seq)
            }
        };
        plain.truncate(from + len);
        Some(DecryptedRecord { kind: header.kind, seq })
    }
}

impl Cipher {
    /// Decrypts `buffer` in place if the tag is valid, and otherwise leaves it unchanged.
    fn decrypt(
        &self,
        nonce: [u8; 12],
        data: &[u8],
        buffer: &mut [u8],
        tag: &[u8; TAG_LEN],
    ) -> bool {
        let (nonce, tag) = (nonce.into(), (*tag).into());
        match self {
            Cipher::Aes128Gcm(cipher) => {
                cipher.decrypt_inout_detached(&nonce, data, buffer.into(), &tag)
            }
            Cipher::Aes256Gcm(cipher) => {
                cipher.decrypt_inout_detached(&nonce, data, buffer.into(), &tag)
            }
            Cipher::ChaCha20Poly1305(cipher) => {
                cipher.decrypt_inout_detached(&nonce, data, buffer.into(), &tag)
            }
            Cipher::Aes128Cbc(_) | Cipher::Aes256Cbc(_) => return false,
        }
        .is_ok()
    }

    fn decrypt_cbc(&self, iv: &[u8; BLOCK_LEN], buffer: &mut [u8]) -> Option<()> {
        let (blocks, _) = aes::Block::slice_as_chunks_mut(buffer);
        match self {
            Cipher::Aes128Cbc(key) => {
                cbc::Decryptor::<Aes128>::new(key.into(), iv.into()).decrypt_blocks(blocks);
            }
            Cipher::Aes256Cbc(key) => {
                cbc::Decryptor::<Aes256>::new(key.into(), iv.into()).decrypt_blocks(blocks);
            }
            _ => return None,
        }
        Some(())
    }
}

impl MacKey {
    fn new(mac: Mac, key: &[u8]) -> Option<MacKey> {
        Some(match mac {
            Mac::Sha1 => MacKey::Sha1(Hmac::new_from_slice(key).ok()?),
            Mac::Sha256 => MacKey::Sha256(Hmac::new_from_slice(key).ok()?),
            Mac::Sha384 => MacKey::Sha384(Hmac::new_from_slice(key).ok()?),
        })
    }

    fn len(&self) -> usize {
        match self {
            MacKey::Sha1(_) => 20,
            MacKey::Sha256(_) => 32,
            MacKey::Sha384(_) => 48,
        }
    }

    fn verify(&self, prefix: &[u8], content: &[u8], tag: &[u8]) -> bool {
        match self {
            MacKey::Sha1(mac) => {
                mac.clone().chain_update(prefix).chain_update(content).verify_slice(tag)
            }
            MacKey::Sha256(mac) => {
                mac.clone().chain_update(prefix).chain_update(content).verify_slice(tag)
            }
            MacKey::Sha384(mac) => {
                mac.clone().chain_update(prefix).chain_update(content).verify_slice(tag)
            }
        }
        .is_ok()
    }
}

/// The per-record nonce (RFC 8446 section 5.3).
fn record_nonce(iv: [u8; 12], seq: u64) -> [u8; 12] {
    let mut nonce = iv;
    let [.., a, b, c, d, e, f, g, h] = &mut nonce;
    for (to, byte) in [a, b, c, d, e, f, g, h].into_iter().zip(seq.to_be_bytes()) {
        *to ^= byte;
    }
    nonce
}

/// The additional data that TLS 1.2 authenticates along with `len` bytes of content.
fn additional_data(seq: u64, header: RecordHeader, len: usize) -> [u8; 13] {
    let [a, b, c, d, e, f, g, h] = seq.to_be_bytes();
    let [kind, major, minor, high, low] = RecordHeader { len, ..header }.bytes();
    [a, b, c, d, e, f, g, h, kind, major, minor, high, low]
}
