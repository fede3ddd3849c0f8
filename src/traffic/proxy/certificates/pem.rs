//! Reads PEM as Kafka does: line breaks are optional, since a properties file removes them.

use base64::{Engine, engine::general_purpose::STANDARD};
use der::asn1::{AnyRef, ObjectIdentifier};
use der::{Decode, Reader, SliceReader, Tag, TagNumber, Tagged};
use rustls::pki_types::{CertificateDer, PrivateKeyDer};

use super::contents::{Contents, StoreError};
use super::pkcs12::decrypt_key;

const DAMAGED: StoreError = StoreError::Damaged("PEM");

/// `id-kp-serverAuth` and `anyExtendedKeyUsage` of RFC 5280.
const SERVER_USES: [ObjectIdentifier; 2] = [
    ObjectIdentifier::new_unwrap("1.3.6.1.5.5.7.3.1"),
    ObjectIdentifier::new_unwrap("2.5.29.37.0"),
];

pub(super) fn read(text: &str, key_password: &str) -> Result<Contents, StoreError> {
    let (_, sections) = text.split_once("-----BEGIN ").ok_or(StoreError::UnknownFormat)?;
    let (mut certificates, mut keys) = (Vec::new(), Vec::new());
    let mut distrusted = Vec::new();
    for section in sections.split("-----BEGIN ") {
        let (label, rest) = section.split_once("-----").ok_or(DAMAGED)?;
        let (body, _) = rest.split_once("-----END ").ok_or(DAMAGED)?;
        match label {
            "CERTIFICATE" | "X509 CERTIFICATE" => certificates.push(decode(body)?.into()),
            "TRUSTED CERTIFICATE" => {
                let bytes = decode(body)?;
                let mut reader = SliceReader::new(&bytes).or(Err(DAMAGED))?;
                let certificate = reader.tlv_bytes().or(Err(DAMAGED))?;
                let certificate = CertificateDer::from(certificate.to_vec());
                if !is_trusted_for_servers(&mut reader).or(Err(DAMAGED))? {
                    distrusted.push(certificate.clone());
                }
                certificates.push(certificate);
            }
            _ if label.ends_with("PRIVATE KEY") => keys.push(key(body, key_password)),
            _ => {}
        }
    }
    let keys = keys.into_iter().collect();
    Ok(Contents { certificates, distrusted, keys })
}

/// Reads the optional settings that `openssl x509 -trustout` appends to a certificate: a list of its
/// only trusted uses, and a list of rejected uses.
fn is_trusted_for_servers(settings: &mut SliceReader<'_>) -> der::Result<bool> {
    if settings.is_finished() {
        return Ok(true);
    }
    let mut is_trusted = true;
    for field in Vec::<AnyRef<'_>>::decode(settings)? {
        match field.tag() {
            Tag::Sequence => is_trusted &= has_server_use(field)?,
            Tag::ContextSpecific { number: TagNumber(0), .. } => {
                is_trusted &= !has_server_use(field)?
            }
            _ => {}
        }
    }
    Ok(is_trusted)
}

fn has_server_use(list: AnyRef<'_>) -> der::Result<bool> {
    let uses: Vec<ObjectIdentifier> = AnyRef::new(Tag::Sequence, list.value())?.decode_as()?;
    Ok(uses.iter().any(|oid| SERVER_USES.contains(oid)))
}

fn key(body: &str, password: &str) -> Result<PrivateKeyDer<'static>, StoreError> {
    // OpenSSL's encryption from before PKCS#8.
    if body.contains("DEK-Info:") {
        return Err(StoreError::Encryption);
    }
    let der = decode(body)?;
    decrypt_key(&der, password).unwrap_or_else(|| PrivateKeyDer::try_from(der).or(Err(DAMAGED)))
}

/// librdkafka's format has no escapes, so a line break may still be written as `\n`.
fn decode(body: &str) -> Result<Vec<u8>, StoreError> {
    let digits = String::from_iter(body.replace("\\n", "").split_whitespace());
    STANDARD.decode(digits).or(Err(DAMAGED))
}
