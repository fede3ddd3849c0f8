//! Reads Java's JKS key stores.

use jks::{Entry, KeyStoreError, decoder::Decoder, keyprotector};
use rustls::pki_types::PrivateKeyDer;
use sha1::{Digest, Sha1};

use super::contents::{Contents, StoreError};

pub(super) const MAGIC: [u8; 4] = [0xfe, 0xed, 0xfe, 0xed];

const DAMAGED: StoreError = StoreError::Damaged("JKS");

/// Like Java, skips the integrity check if there is no `password`.
pub(super) fn read(
    bytes: &[u8],
    password: &str,
    key_password: &str,
) -> Result<Contents, StoreError> {
    let (body, digest) = bytes.split_last_chunk::<20>().ok_or(DAMAGED)?;
    let entries = entries(body).ok_or(DAMAGED)?;
    let hasher = Sha1::new().chain_update(utf16(password));
    let expected = hasher.chain_update(b"Mighty Aphrodite").chain_update(body).finalize();
    let is_verified = expected.as_slice() == digest;
    if !is_verified && !password.is_empty() {
        return Err(StoreError::Password);
    }
    let (mut certificates, mut keys) = (Vec::new(), Vec::new());
    for entry in entries {
        match entry {
            Entry::TrustedCertificate(entry) => certificates.push(entry.certificate),
            Entry::PrivateKey(entry) => {
                certificates.extend(entry.certificate_chain);
                keys.push(entry.private_key);
            }
        }
    }
    let keys = keys.iter().map(|key| {
        if is_verified { decrypt(key, key_password) } else { Err(StoreError::Password) }
    });
    Ok(Contents {
        certificates: Vec::from_iter(
            certificates.into_iter().map(|certificate| certificate.content.into()),
        ),
        distrusted: Vec::new(),
        keys: keys.collect(),
    })
}

fn entries(mut body: &[u8]) -> Option<Vec<Entry>> {
    let mut header = Decoder::new(&mut body);
    let (_magic, version, count) =
        (header.read_u32().ok()?, header.read_u32().ok()?, header.read_u32().ok()?);
    let mut entries = Vec::new();
    for _ in 0..count {
        // The decoder allocates a chain before reading it.
        if chain_len(body).is_some_and(|len| len as usize > body.len()) {
            return None;
        }
        entries.push(Decoder::new(&mut body).read_entry(version).ok()?.1);
    }
    Some(entries)
}

/// The number of certificates that `entry` announces, if it is a private key.
fn chain_len(entry: &[u8]) -> Option<u32> {
    const TIMESTAMP_LEN: usize = 8;
    let (alias_len, rest) = entry.strip_prefix(&1_u32.to_be_bytes())?.split_first_chunk()?;
    let rest = rest.get(usize::from(u16::from_be_bytes(*alias_len)) + TIMESTAMP_LEN..)?;
    let (key_len, rest) = rest.split_first_chunk()?;
    let rest = rest.get(u32::from_be_bytes(*key_len) as usize..)?;
    rest.first_chunk().copied().map(u32::from_be_bytes)
}

fn decrypt(key: &[u8], password: &str) -> Result<PrivateKeyDer<'static>, StoreError> {
    // The crate trusts the lengths in the key.
    if !super::pkcs12::is_encrypted_key(key) {
        return Err(DAMAGED);
    }
    match keyprotector::decrypt(key, &utf16(password), <[u8]>::to_vec) {
        Ok(key) => Ok(PrivateKeyDer::Pkcs8(key.into())),
        Err(KeyStoreError::InvalidDigest) => Err(StoreError::KeyPassword),
        Err(_) => Err(StoreError::Encryption),
    }
}

/// The crate's own conversion is right only for ASCII.
fn utf16(password: &str) -> Vec<u8> {
    password.encode_utf16().flat_map(u16::to_be_bytes).collect()
}
