//! Reads PEM as Kafka does: line breaks are optional, since a properties file removes them.

use base64::{Engine, engine::general_purpose::STANDARD};
use rustls::pki_types::PrivateKeyDer;

use super::contents::{Contents, Fault};
use super::pkcs12::decrypt_key;

const DAMAGED: Fault = Fault::Damaged("PEM");

pub(super) fn read(text: &str, key_password: &str) -> Result<Contents, Fault> {
    let (_, sections) = text.split_once("-----BEGIN ").ok_or(Fault::UnknownFormat)?;
    let (mut certificates, mut keys) = (Vec::new(), Vec::new());
    for section in sections.split("-----BEGIN ") {
        let (label, rest) = section.split_once("-----").ok_or(DAMAGED)?;
        let (body, _) = rest.split_once("-----END ").ok_or(DAMAGED)?;
        match label {
            "CERTIFICATE" | "X509 CERTIFICATE" => certificates.push(decode(body)?.into()),
            _ if label.ends_with("PRIVATE KEY") => keys.push(key(body, key_password)),
            _ => {}
        }
    }
    let keys = keys.into_iter().collect();
    Ok(Contents { certificates, keys })
}

fn key(body: &str, password: &str) -> Result<PrivateKeyDer<'static>, Fault> {
    // OpenSSL's encryption from before PKCS#8.
    if body.contains("DEK-Info:") {
        return Err(Fault::Encryption);
    }
    let der = decode(body)?;
    decrypt_key(&der, password).unwrap_or_else(|| PrivateKeyDer::try_from(der).or(Err(DAMAGED)))
}

/// librdkafka's format has no escapes, so a line break may still be written as `\n`.
fn decode(body: &str) -> Result<Vec<u8>, Fault> {
    let digits = String::from_iter(body.replace("\\n", "").split_whitespace());
    STANDARD.decode(digits).or(Err(DAMAGED))
}
