//! TLS to the brokers: whom the proxy trusts, and which certificate it presents.

mod contents;
mod jks;
mod pem;
mod pkcs12;
mod store;
mod verifier;

pub(crate) use store::{Location, Password, Store};
pub(crate) use verifier::NameCheck;
pub(super) use verifier::{Rejection, SUPPORTED_KEYS};

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use rustls::client::ResolvesClientCert;
use rustls::crypto::CryptoProvider;
use rustls::pki_types::{CertificateDer, ServerName};
use rustls::sign::{CertifiedKey, SigningKey};
use rustls::{ClientConfig, ClientConnection, SignatureScheme};

use verifier::{Verifier, parse};

/// The stores that the user named.
#[derive(Clone, Copy, Debug)]
pub(crate) struct TlsOptions<'a> {
    /// `None` for the system's roots.
    pub(crate) ca: Option<&'a Store>,
    pub(crate) certificate: Option<&'a Store>,
    /// `None` if the key is in the store of the certificate.
    pub(crate) key: Option<&'a Store>,
    pub(crate) name_check: &'a NameCheck,
}

pub(super) struct TlsSettings {
    config: ClientConfig,
    identities: Vec<Arc<CertifiedKey>>,
    name_check: NameCheck,
}

impl TlsSettings {
    pub(super) fn load(options: TlsOptions<'_>) -> Result<TlsSettings, String> {
        #[allow(deprecated, reason = "the default provider takes much longer to build")]
        let provider = Arc::new(rustls::crypto::ring::default_provider());
        let verifier = Verifier::new(options.ca, options.name_check.clone(), &provider)?;
        let builder = ClientConfig::builder_with_provider(Arc::clone(&provider));
        let builder = builder.with_safe_default_protocol_versions();
        let builder = builder.map_err(|error| error.to_string())?.dangerous();
        let builder = builder.with_custom_certificate_verifier(Arc::new(verifier));
        let identities = match options.certificate {
            Some(store) => identities(store, options.key, &provider)?,
            None => Vec::new(),
        };
        Ok(TlsSettings {
            config: builder.with_no_client_auth(),
            identities,
            name_check: options.name_check.clone(),
        })
    }

    pub(super) fn has_identity(&self) -> bool {
        !self.identities.is_empty()
    }

    /// A client for `host`. It sets `is_lacking` if it is asked for a certificate and has none.
    pub(super) fn connection(
        &self,
        host: &str,
        is_lacking: &Arc<AtomicBool>,
    ) -> Result<ClientConnection, String> {
        let name = self.name_check.server_name(ServerName::try_from(host).ok());
        let name = name.ok_or("its host is not a valid name for TLS; give one with --tls-name")?;
        let mut config = self.config.clone();
        // A resumed session would skip the certificates, and brokers on one host share a name.
        config.resumption = rustls::client::Resumption::disabled();
        config.client_auth_cert_resolver = Arc::new(Resolver {
            identities: self.identities.clone(),
            is_lacking: Arc::clone(is_lacking),
        });
        ClientConnection::new(Arc::new(config), name).map_err(|error| error.to_string())
    }
}

/// Answers a broker's request for a client certificate.
#[derive(Debug)]
struct Resolver {
    identities: Vec<Arc<CertifiedKey>>,
    /// Set if a broker asks and there is no identity.
    is_lacking: Arc<AtomicBool>,
}

impl ResolvesClientCert for Resolver {
    /// Prefers a certificate from one of the `issuers` that the broker names.
    fn resolve(&self, issuers: &[&[u8]], _: &[SignatureScheme]) -> Option<Arc<CertifiedKey>> {
        self.is_lacking.store(self.identities.is_empty(), Ordering::Relaxed);
        let named = self.identities.iter().find(|identity| {
            let mut chain = identity.cert.iter().filter_map(|der| parse(der).ok());
            chain.any(|certificate| issuers.contains(&certificate.issuer().as_raw()))
        });
        named.or(self.identities.first()).cloned()
    }

    fn has_certs(&self) -> bool {
        true
    }
}

/// Each usable private key with its chain. There is at least one.
fn identities(
    store: &Store,
    key_store: Option<&Store>,
    provider: &CryptoProvider,
) -> Result<Vec<Arc<CertifiedKey>>, String> {
    let contents = store.read()?;
    let keys = match key_store {
        Some(key_store) => key_store.read()?.keys,
        None => contents.keys,
    };
    let key_store = key_store.unwrap_or(store);
    let (name, key_name) = (&store.name, &key_store.name);
    let mut problem = format!("{key_name} has no private key; name it with --tls-key");
    let mut identities = Vec::new();
    for key in keys.map_err(|fault| key_store.explain(fault))? {
        let Ok(key) = provider.key_provider.load_private_key(key) else {
            problem = format!(
                "the key in {key_name} is damaged or of an unsupported type; use {SUPPORTED_KEYS}"
            );
            continue;
        };
        match chain_for(key.as_ref(), &contents.certificates) {
            Some(chain) => identities.push(Arc::new(CertifiedKey::new(chain, key))),
            None => problem = format!("{name} has no certificate for the key in {key_name}"),
        }
    }
    match identities.is_empty() {
        true => Err(problem),
        false => Ok(identities),
    }
}

/// The certificate of `key`, followed by its issuers. A store may hold unrelated ones too.
fn chain_for(
    key: &dyn SigningKey,
    certificates: &[CertificateDer<'static>],
) -> Option<Vec<CertificateDer<'static>>> {
    let public_key = key.public_key()?;
    let parsed = certificates.iter().filter_map(|der| Some((der, parse(der).ok()?)));
    let mut rest = Vec::from_iter(parsed);
    let mut next = rest.iter().position(|(_, own)| own.public_key().raw == public_key.as_ref());
    let mut chain = Vec::new();
    while let Some(at) = next {
        let (der, certificate) = rest.remove(at);
        chain.push(der.clone());
        rest.retain(|(other, _)| *other != der);
        next = rest
            .iter()
            .position(|(_, other)| other.subject().as_raw() == certificate.issuer().as_raw());
    }
    (!chain.is_empty()).then_some(chain)
}
