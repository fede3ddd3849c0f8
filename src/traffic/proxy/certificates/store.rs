//! A source of certificates and keys, whose format is detected from its content.

use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::{fmt, io};

use rustls::pki_types::PrivateKeyDer;

use super::contents::{Contents, StoreError};
use super::{jks, pem, pkcs12};
use crate::files::{MAX_TEXT_BYTES, decode_lossy, read_limited};

const JCEKS_MAGIC: [u8; 4] = [0xce; 4];

/// Only its name is ever shown.
pub(crate) struct Store {
    pub(crate) name: String,
    pub(crate) location: Location,
    /// For JKS and PKCS#12.
    pub(crate) password: Password,
    /// For its private keys.
    pub(crate) key_password: Password,
}

pub(crate) enum Location {
    /// A file, or a directory of certificates as `openssl rehash` prepares it.
    Path(PathBuf),
    Inline(String),
}

#[derive(Clone)]
pub(crate) struct Password {
    /// Empty if there is none.
    pub(crate) text: String,
    /// The variable or setting with which the user gives it.
    pub(crate) setting: String,
}

impl fmt::Debug for Store {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.name)
    }
}

impl Store {
    pub(super) fn read(&self) -> Result<Contents, String> {
        let bytes = match &self.location {
            Location::Inline(text) => Ok(text.clone().into_bytes()),
            Location::Path(path) if path.is_dir() => read_hashed_directory(path),
            Location::Path(path) => read_file(path),
        };
        let bytes = bytes.map_err(|error| format!("cannot read {}: {error}", self.name))?;
        self.decode(&bytes).map_err(|fault| self.explain(fault))
    }

    fn decode(&self, bytes: &[u8]) -> Result<Contents, StoreError> {
        let (password, key_password) = (&self.password.text, &self.key_password.text);
        if bytes.starts_with(&jks::MAGIC) {
            return jks::read(bytes, password, key_password);
        }
        if bytes.starts_with(&JCEKS_MAGIC) {
            return Err(StoreError::Jceks);
        }
        if let Some(contents) = pkcs12::read(bytes, password, key_password) {
            return contents;
        }
        let (mut certificates, mut keys) = (Vec::new(), Ok(Vec::new()));
        if x509_parser::parse_x509_certificate(bytes).is_ok_and(|(rest, _)| rest.is_empty()) {
            certificates.push(bytes.to_vec().into());
        } else if let Some(key) = pkcs12::decrypt_key(bytes, key_password) {
            keys = key.map(|key| vec![key]);
        } else if let Ok(key) = PrivateKeyDer::try_from(bytes) {
            keys = Ok(vec![key.clone_key()]);
        } else {
            // Comments around the sections may be in any encoding.
            return pem::read(&decode_lossy(bytes), key_password);
        }
        Ok(Contents { certificates, distrusted: Vec::new(), keys })
    }

    pub(super) fn explain(&self, fault: StoreError) -> String {
        let name = &self.name;
        match fault {
            StoreError::Password => {
                format!("wrong or missing password for {name}; set {}", self.password.setting)
            }
            StoreError::KeyPassword => format!(
                "wrong or missing password for the key in {name}; set {}",
                self.key_password.setting
            ),
            StoreError::Encryption => format!(
                "the encryption of {name} is not supported; encrypt it with AES, for a PEM key with \
                 openssl pkcs8 -topk8 -in OLD -out NEW"
            ),
            StoreError::Damaged(format) => {
                format!("{name} is not valid {format}: it is truncated or damaged")
            }
            StoreError::Jceks => format!(
                "{name} is a JCEKS store; convert it with keytool -importkeystore -srckeystore OLD \
                 -srcstoretype JCEKS -destkeystore NEW -deststoretype PKCS12"
            ),
            StoreError::UnknownFormat => format!("cannot read {name} as PEM, DER, PKCS#12 or JKS"),
        }
    }
}

fn read_file(path: &Path) -> io::Result<Vec<u8>> {
    read_limited(File::open(path)?, MAX_TEXT_BYTES)
}

/// Joins the files that OpenSSL would look up, which have names such as `5ed36f99.0`.
fn read_hashed_directory(directory: &Path) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    for entry in fs::read_dir(directory)? {
        let path = entry?.path();
        let number = path.extension().and_then(|extension| extension.to_str());
        if number.is_some_and(|number| number.parse::<u8>().is_ok()) && path.is_file() {
            bytes.extend(read_file(&path)?);
        }
    }
    if bytes.is_empty() {
        Err(io::Error::other(
            "it is a directory without hashed certificates; run openssl rehash on it",
        ))
    } else {
        Ok(bytes)
    }
}
