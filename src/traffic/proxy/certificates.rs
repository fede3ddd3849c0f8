//! Reads the certificates for TLS to the brokers, from PEM or PKCS#12 files.

use std::fs::File;
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use p12_keystore::Pkcs12Archive;
use rustls::client::ResolvesClientCert;
use rustls::crypto::CryptoProvider;
use rustls::pki_types::{CertificateDer, PrivateKeyDer, ServerName, pem::PemObject};
use rustls::sign::{CertifiedKey, SigningKey};
use rustls::{ClientConfig, ClientConnection, InconsistentKeys, RootCertStore, SignatureScheme};
use rustls_platform_verifier::BuilderVerifierExt;

use crate::files::{MAX_TEXT_BYTES, decode_text, read_limited};

/// The variable with the password of PKCS#12 files. Other users can read a command line.
const PASSWORD_VARIABLE: &str = "KAFSCOPE_TLS_PASSWORD";

const JKS_MAGIC: [u8; 4] = [0xfe, 0xed, 0xfe, 0xed];

/// The files that the user named.
#[derive(Clone, Copy, Debug)]
pub(crate) struct TlsOptions<'a> {
    /// `None` for the system's roots.
    pub(crate) ca: Option<&'a Path>,
    pub(crate) certificate: Option<&'a Path>,
    /// `None` if the key is in the file of the certificate.
    pub(crate) key: Option<&'a Path>,
}

pub(super) struct TlsSettings {
    config: ClientConfig,
    identity: Option<Arc<CertifiedKey>>,
}

impl TlsSettings {
    pub(super) fn load(options: TlsOptions<'_>) -> Result<TlsSettings, String> {
        #[allow(deprecated, reason = "ring lacks only post-quantum key exchange")]
        let provider = Arc::new(rustls::crypto::ring::default_provider());
        let builder = ClientConfig::builder_with_provider(Arc::clone(&provider));
        let builder = builder.with_safe_default_protocol_versions();
        let builder = builder.map_err(|error| error.to_string())?;
        let builder = match options.ca {
            Some(path) => builder.with_root_certificates(roots(path)?),
            None => builder.with_platform_verifier().map_err(|error| {
                format!("cannot read the system's root certificates: {error}; use --tls-ca")
            })?,
        };
        let identity = options
            .certificate
            .map(|path| identity(path, options.key, &provider));
        Ok(TlsSettings {
            config: builder.with_no_client_auth(),
            identity: identity.transpose()?.map(Arc::new),
        })
    }

    pub(super) fn has_identity(&self) -> bool {
        self.identity.is_some()
    }

    /// A client for `host`. It sets `is_lacking` if it is asked for a certificate and has none.
    pub(super) fn connection(
        &self,
        host: &str,
        is_lacking: &Arc<AtomicBool>,
    ) -> Result<ClientConnection, String> {
        let name = ServerName::try_from(host.to_owned()).map_err(|error| error.to_string())?;
        let mut config = self.config.clone();
        // A resumed session would skip the certificates, and brokers on one host share a name.
        config.resumption = rustls::client::Resumption::disabled();
        config.client_auth_cert_resolver = Arc::new(Identity {
            key: self.identity.clone(),
            is_lacking: Arc::clone(is_lacking),
        });
        ClientConnection::new(Arc::new(config), name).map_err(|error| error.to_string())
    }
}

/// Answers a broker's request for a client certificate.
#[derive(Debug)]
struct Identity {
    key: Option<Arc<CertifiedKey>>,
    /// Set if a broker asks and there is no key.
    is_lacking: Arc<AtomicBool>,
}

impl ResolvesClientCert for Identity {
    fn resolve(&self, _: &[&[u8]], _: &[SignatureScheme]) -> Option<Arc<CertifiedKey>> {
        self.is_lacking.store(self.key.is_none(), Ordering::Relaxed);
        self.key.clone()
    }

    fn has_certs(&self) -> bool {
        true
    }
}

fn roots(path: &Path) -> Result<RootCertStore, String> {
    let mut roots = RootCertStore::empty();
    match roots.add_parsable_certificates(read(path)?.certificates) {
        (0, _) => Err(format!("{} has no CA certificate", path.display())),
        _ => Ok(roots),
    }
}

fn identity(
    path: &Path,
    key_path: Option<&Path>,
    provider: &CryptoProvider,
) -> Result<CertifiedKey, String> {
    let own = read(path)?;
    let key = match key_path {
        Some(key_path) => read(key_path)?.key,
        None => own.key,
    };
    let (name, key_name) = (path.display(), key_path.unwrap_or(path).display());
    let key =
        key.ok_or_else(|| format!("{key_name} has no private key; name it with --tls-key"))?;
    let key = provider.key_provider.load_private_key(key);
    let key = key.map_err(|error| format!("cannot use the key in {key_name}: {error}"))?;
    // The key's own certificate goes first.
    let mut chain = own.certificates;
    chain.sort_by_key(|certificate| KeyMatch::of(certificate, &key));
    match chain.first().map(|first| KeyMatch::of(first, &key)) {
        Some(KeyMatch::Same | KeyMatch::Unknown) => Ok(CertifiedKey::new(chain, key)),
        Some(KeyMatch::Different) | None => Err(format!(
            "{name} has no certificate for the key in {key_name}"
        )),
    }
}

/// Whether a certificate is for a private key. The best match sorts first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum KeyMatch {
    Same,
    /// A version 1 certificate cannot be compared.
    Unknown,
    Different,
}

impl KeyMatch {
    fn of(certificate: &CertificateDer<'static>, key: &Arc<dyn SigningKey>) -> KeyMatch {
        match CertifiedKey::new(vec![certificate.clone()], Arc::clone(key)).keys_match() {
            Ok(()) => KeyMatch::Same,
            Err(rustls::Error::InconsistentKeys(InconsistentKeys::KeyMismatch)) => {
                KeyMatch::Different
            }
            Err(_) => KeyMatch::Unknown,
        }
    }
}

/// What a PEM or PKCS#12 file holds.
struct Contents {
    certificates: Vec<CertificateDer<'static>>,
    /// The first private key.
    key: Option<PrivateKeyDer<'static>>,
}

fn read(path: &Path) -> Result<Contents, String> {
    let name = path.display();
    let bytes = File::open(path).and_then(|file| read_limited(file, MAX_TEXT_BYTES));
    let bytes = bytes.map_err(|error| format!("cannot read {name}: {error}"))?;
    if let Some(text) = decode_text(&bytes)
        .ok()
        .filter(|text| text.contains("-----BEGIN "))
    {
        if text.contains("ENCRYPTED") {
            return Err(format!(
                "the key in {name} is encrypted; convert it with openssl pkcs12 -export, and set \
                 {PASSWORD_VARIABLE}"
            ));
        }
        let certificates =
            CertificateDer::pem_slice_iter(text.as_bytes()).collect::<Result<_, _>>();
        let certificates =
            certificates.map_err(|error| format!("{name} is invalid PEM: {error}"))?;
        return Ok(Contents {
            certificates,
            key: PrivateKeyDer::from_pem_slice(text.as_bytes()).ok(),
        });
    }
    if bytes.starts_with(&JKS_MAGIC) {
        return Err(format!(
            "{name} is a JKS file; convert it with keytool -importkeystore -deststoretype PKCS12"
        ));
    }
    let password = std::env::var(PASSWORD_VARIABLE).unwrap_or_default();
    let archive = Pkcs12Archive::from_pkcs12(&bytes, &password).map_err(|error| match error {
        p12_keystore::error::Error::MacError(_) => {
            format!("wrong or missing password for {name}; set {PASSWORD_VARIABLE}")
        }
        _ => format!("cannot read {name} as PEM or PKCS#12: {error}"),
    })?;
    let certificates = archive
        .certs
        .iter()
        .map(|bag| bag.cert.as_der().to_vec().into());
    let key = archive.keys.first().map(|bag| bag.key.as_der().to_vec());
    Ok(Contents {
        certificates: certificates.collect(),
        key: key.map(|key| PrivateKeyDer::Pkcs8(key.into())),
    })
}
