//! Reads PKCS#12 stores, and encrypted PKCS#8 keys, which use the same ciphers.

use der::asn1::ObjectIdentifier;
use der::{Any, Decode, Encode, Tag};
use p12_keystore::{Pkcs12Archive, error::Error};
use pkcs12::cms::content_info::ContentInfo;
use pkcs12::pbe_params::EncryptedPrivateKeyInfo;
use pkcs12::pfx::{Pfx, Version};
use pkcs12::{PKCS_12_PKCS8_KEY_BAG_OID, safe_bag::SafeBag};
use rustls::pki_types::PrivateKeyDer;
use x509_parser::asn1_rs::{FromBer, Header};

use super::ber;
use super::contents::{Contents, StoreError};

/// `id-data` of RFC 5652.
const DATA: ObjectIdentifier = ObjectIdentifier::new_unwrap("1.2.840.113549.1.7.1");

/// The first field of a store: the INTEGER 3.
const VERSION: [u8; 3] = [2, 1, 3];

const DAMAGED: StoreError = StoreError::Damaged("PKCS#12");

/// `None` if `bytes` is not PKCS#12.
pub(super) fn read(
    bytes: &[u8],
    password: &str,
    key_password: &str,
) -> Option<Result<Contents, StoreError>> {
    let (fields, _) = Header::from_ber(bytes).ok()?;
    fields.starts_with(&VERSION).then(|| read_store(bytes, password, key_password))
}

fn read_store(bytes: &[u8], password: &str, key_password: &str) -> Result<Contents, StoreError> {
    // The safes keep their encoding for now, because the MAC covers it.
    let der = ber::to_der(bytes).ok_or(DAMAGED)?;
    let pfx = Pfx::from_der(&der).or(Err(DAMAGED))?;
    match Pkcs12Archive::from_pkcs12(&der, password) {
        Ok(archive) => Ok(contents(&[archive])),
        Err(Error::MacError(_)) if !password.is_empty() => Err(StoreError::Password),
        Err(_) => read_each_safe(&pfx, password, key_password),
    }
}

/// Java lets the keys have their own password, and reads unencrypted certificates without any.
fn read_each_safe(pfx: &Pfx, password: &str, key_password: &str) -> Result<Contents, StoreError> {
    let (mut archives, mut failure) = (Vec::new(), None);
    for safe in safes_in_der(pfx).ok_or(DAMAGED)? {
        match open(&safe, password).or_else(|_| open(&safe, key_password)) {
            Ok(archive) => archives.push(archive),
            // A safe that is not encrypted as a whole holds encrypted keys.
            Err(error) if safe.content_type == DATA => {
                failure = Some(fault(&error, StoreError::KeyPassword))
            }
            Err(error) => return Err(fault(&error, StoreError::Password)),
        }
    }
    let mut contents = contents(&archives);
    if let Some(fault) = failure {
        contents.keys = Err(fault);
    }
    Ok(contents)
}

fn safes_in_der(pfx: &Pfx) -> Option<Vec<ContentInfo>> {
    let der = ber::to_der(pfx.auth_safe.content.value())?;
    let mut safes = Vec::<ContentInfo>::from_der(&der).ok()?;
    for safe in safes.iter_mut().filter(|safe| safe.content_type == DATA) {
        safe.content = Any::new(Tag::OctetString, ber::to_der(safe.content.value())?).ok()?;
    }
    Some(safes)
}

fn contents(archives: &[Pkcs12Archive]) -> Contents {
    let certificates = archives.iter().flat_map(|archive| &archive.certs);
    let keys = archives.iter().flat_map(|archive| &archive.keys);
    Contents {
        certificates: certificates.map(|bag| bag.cert.as_der().to_vec().into()).collect(),
        distrusted: Vec::new(),
        keys: Ok(keys.map(|bag| PrivateKeyDer::Pkcs8(bag.key.as_der().to_vec().into())).collect()),
    }
}

pub(super) fn is_encrypted_key(der: &[u8]) -> bool {
    EncryptedPrivateKeyInfo::from_der(der).is_ok()
}

/// `None` if `der` is not an encrypted PKCS#8 key.
pub(super) fn decrypt_key(
    der: &[u8],
    password: &str,
) -> Option<Result<PrivateKeyDer<'static>, StoreError>> {
    if !is_encrypted_key(der) {
        return None;
    }
    let bag = SafeBag {
        bag_id: PKCS_12_PKCS8_KEY_BAG_OID,
        bag_value: der.to_vec(),
        bag_attributes: None,
    };
    match open(&data(&vec![bag]).ok()?, password) {
        Ok(archive) => contents(&[archive]).keys.ok()?.pop().map(Ok),
        Err(error) => Some(Err(fault(&error, StoreError::KeyPassword))),
    }
}

/// Decrypts one safe, as a store of its own without a MAC.
fn open(safe: &ContentInfo, password: &str) -> Result<Pkcs12Archive, Error> {
    let pfx = Pfx { version: Version::V3, auth_safe: data(&vec![safe.clone()])?, mac_data: None };
    Pkcs12Archive::from_pkcs12(&pfx.to_der()?, password)
}

fn data(content: &impl Encode) -> der::Result<ContentInfo> {
    Ok(ContentInfo { content_type: DATA, content: Any::new(Tag::OctetString, content.to_der()?)? })
}

/// A wrong password shows only as garbage after decryption.
fn fault(error: &Error, wrong_password: StoreError) -> StoreError {
    match error {
        Error::UnsupportedEncryptionScheme | Error::InvalidParameters => StoreError::Encryption,
        _ => wrong_password,
    }
}
