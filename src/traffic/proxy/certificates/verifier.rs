//! Verifies a broker's certificate with webpki, and also accepts what Java and OpenSSL accept: one
//! that is itself trusted, one of version 1 or with the CA flag, and a name that is only in CN.
//!
//! Invariant: no option skips the chain, the validity period or the handshake signature.

use std::{collections::HashSet, net::IpAddr, sync::Arc};

use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::client::{verify_server_cert_signed_by_trust_anchor, verify_server_name};
use rustls::crypto::{
    CryptoProvider, WebPkiSupportedAlgorithms, verify_tls13_signature_with_raw_key,
};
use rustls::pki_types::{CertificateDer, ServerName, SignatureVerificationAlgorithm, UnixTime};
use rustls::server::ParsedCertificate;
use rustls::{
    CertificateError, DigitallySignedStruct, Error, OtherError, RootCertStore, SignatureScheme,
};
use x509_parser::oid_registry::{OID_NIST_EC_P521, OID_X509_EXT_NAME_CONSTRAINTS};
use x509_parser::prelude::{GeneralName, X509Certificate, X509Version};

use super::{contents::Contents, store::Store};

pub(in crate::traffic::proxy) const SUPPORTED_KEYS: &str =
    "RSA of at least 2048 bits, P-256, P-384 or Ed25519, not P-521, Ed448 or DSA";

/// The name that a broker's certificate must have.
#[derive(Clone, Debug)]
pub(crate) enum NameCheck {
    /// The host that the proxy connects to.
    Host,
    AnyOf(Vec<ServerName<'static>>),
    Off,
}

impl NameCheck {
    /// The name to send in the handshake. `host` is `None` if TLS cannot express it.
    pub(super) fn server_name(&self, host: Option<ServerName<'_>>) -> Option<ServerName<'static>> {
        let host = host.map(|host| host.to_owned());
        match self {
            NameCheck::Host => host,
            NameCheck::AnyOf(names) => {
                host.filter(|host| names.contains(host)).or(names.first().cloned())
            }
            // No name is sent for an address.
            NameCheck::Off => host.or(Some(IpAddr::from([0; 4]).into())),
        }
    }
}

/// The refusals for which rustls has no error, or none with readable names.
#[derive(Debug, thiserror::Error)]
pub(in crate::traffic::proxy) enum Rejection {
    #[error("its certificate is for {}, not for {expected}", presented.join(", "))]
    WrongName { expected: String, presented: Vec<String> },
    #[error("its certificate has no name that can be verified")]
    NoName,
    #[error(
        "its certificate is of version 1 or has the CA flag, and was not signed directly by a trusted CA"
    )]
    IndirectIssuer,
    #[error("its certificate has a P-521 key, which kafscope does not support")]
    P521,
}

impl From<Rejection> for Error {
    fn from(rejection: Rejection) -> Error {
        CertificateError::Other(OtherError(Arc::new(rejection))).into()
    }
}

#[derive(Debug)]
pub(super) struct Verifier {
    trust: Trust,
    name_check: NameCheck,
    algorithms: WebPkiSupportedAlgorithms,
}

#[derive(Debug)]
enum Trust {
    System(Box<rustls_platform_verifier::Verifier>),
    Store(Vec<CertificateDer<'static>>),
}

fn trusted_certificates(stores: &[Store]) -> Result<Vec<CertificateDer<'static>>, String> {
    let mut trusted = Vec::new();
    for store in stores {
        let Contents { mut certificates, distrusted, .. } = store.read()?;
        let distrusted: HashSet<&[u8]> = distrusted.iter().map(|der| der.as_ref()).collect();
        certificates.retain(|der| parse(der).is_ok() && !distrusted.contains(der.as_ref()));
        if certificates.is_empty() {
            return Err(if distrusted.is_empty() {
                format!("{} has no CA certificate", store.name)
            } else {
                format!("the trust settings in {} exclude serverAuth", store.name)
            });
        }
        trusted.extend(certificates);
    }
    Ok(trusted)
}

impl Verifier {
    pub(super) fn new(
        ca: &[Store],
        name_check: NameCheck,
        provider: &Arc<CryptoProvider>,
    ) -> Result<Verifier, String> {
        let trust = match ca {
            [_, ..] => Trust::Store(trusted_certificates(ca)?),
            [] => {
                let system = rustls_platform_verifier::Verifier::new(Arc::clone(provider));
                Trust::System(Box::new(system.map_err(|error| {
                    format!("cannot read the system's root certificates: {error}; use --tls-ca")
                })?))
            }
        };
        Ok(Verifier { trust, name_check, algorithms: provider.signature_verification_algorithms })
    }

    fn verify_chain(
        &self,
        der: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        trusted: &[CertificateDer<'_>],
        now: UnixTime,
    ) -> Result<(), Error> {
        let certificate = parse(der)?;
        if trusted.contains(der) {
            return verify_period_and_purpose(&certificate, now);
        }
        if certificate.version() != X509Version::V1 && !certificate.is_ca() {
            let mut roots = RootCertStore::empty();
            roots.add_parsable_certificates(trusted.iter().cloned());
            let parsed = ParsedCertificate::try_from(der)?;
            return verify_server_cert_signed_by_trust_anchor(
                &parsed,
                &roots,
                intermediates,
                now,
                self.algorithms.all,
            );
        }
        // webpki builds no path for these, so only the shortest is accepted.
        if !certificate.extensions().is_empty() {
            // Refuses unknown critical extensions.
            ParsedCertificate::try_from(der)?;
        }
        let trusted = unconstrained(trusted);
        let issuers = trusted.iter().filter_map(|der| parse(der).ok());
        let mut issuers = issuers
            .filter(|issuer| issuer.subject().as_raw() == certificate.issuer().as_raw())
            .peekable();
        if issuers.peek().is_none() {
            return Err(Rejection::IndirectIssuer.into());
        }
        let (message, signature) =
            (certificate.tbs_certificate.as_ref(), &certificate.signature_value.data);
        if !issuers.any(|issuer| has_signed(&issuer, message, signature, self.algorithms.all)) {
            return Err(CertificateError::BadSignature.into());
        }
        verify_period_and_purpose(&certificate, now)
    }
}

impl ServerCertVerifier for Verifier {
    fn verify_server_cert(
        &self,
        der: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        host: &ServerName<'_>,
        ocsp: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        let certificate = parse(der)?;
        let curve = certificate.public_key().algorithm.parameters.as_ref();
        if curve.is_some_and(|curve| curve.data == OID_NIST_EC_P521.as_bytes()) {
            return Err(Rejection::P521.into());
        }
        let expected = match &self.name_check {
            NameCheck::Host => vec![host.to_owned()],
            NameCheck::AnyOf(names) => names.clone(),
            NameCheck::Off => Vec::new(),
        };
        let mut presented = alternative_names(&certificate);
        let parsed = ParsedCertificate::try_from(der);
        let has_name = |name: &ServerName<'_>| {
            parsed.as_ref().is_ok_and(|parsed| verify_server_name(parsed, name).is_ok())
        };
        let mut is_named = expected.is_empty() || expected.iter().any(has_name);
        match &self.trust {
            Trust::System(system) => {
                // The system verifies a chain only together with a name, so it gets one that matches.
                let own = presented
                    .iter()
                    .filter_map(|name| ServerName::try_from(name.replace('*', "any")).ok());
                let name = expected.iter().cloned().chain(own).find(has_name);
                system.verify_server_cert(
                    der,
                    intermediates,
                    name.as_ref().unwrap_or(host),
                    ocsp,
                    now,
                )?;
            }
            Trust::Store(trusted) => {
                self.verify_chain(der, intermediates, trusted, now)?;
                // webpki does not apply name constraints to CN, so it needs a path without any.
                if let Some(name) = common_name(&certificate).filter(|_| !is_named)
                    && self
                        .verify_chain(
                            der,
                            &unconstrained(intermediates),
                            &unconstrained(trusted),
                            now,
                        )
                        .is_ok()
                {
                    is_named = expected.iter().any(|expected| matches_common_name(name, expected));
                    presented.push(name.to_owned());
                }
            }
        }
        if is_named {
            return Ok(ServerCertVerified::assertion());
        }
        if presented.is_empty() {
            return Err(Rejection::NoName.into());
        }
        let presented = presented.iter().take(8).map(|name| name.escape_debug().to_string());
        Err(Rejection::WrongName {
            expected: Vec::from_iter(expected.iter().map(ServerName::to_str)).join(" or "),
            presented: presented.collect(),
        }
        .into())
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        der: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        let certificate = parse(der)?;
        let is_valid = self.algorithms.mapping.iter().any(|(scheme, algorithms)| {
            *scheme == signed.scheme
                && has_signed(&certificate, message, signed.signature(), algorithms)
        });
        if is_valid {
            Ok(HandshakeSignatureValid::assertion())
        } else {
            Err(CertificateError::BadSignature.into())
        }
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        der: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        let key = parse(der)?.public_key().raw.to_vec().into();
        verify_tls13_signature_with_raw_key(message, &key, signed, &self.algorithms)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.algorithms.supported_schemes()
    }
}

pub(super) fn parse<'a>(der: &'a CertificateDer<'_>) -> Result<X509Certificate<'a>, Error> {
    match x509_parser::parse_x509_certificate(der) {
        Ok(([], certificate)) => Ok(certificate),
        _ => Err(CertificateError::BadEncoding.into()),
    }
}

fn verify_period_and_purpose(
    certificate: &X509Certificate<'_>,
    now: UnixTime,
) -> Result<(), Error> {
    let (validity, now) = (certificate.validity(), now.as_secs().cast_signed());
    let is_for_servers = certificate
        .extended_key_usage()
        .is_ok_and(|usage| usage.is_none_or(|usage| usage.value.server_auth || usage.value.any));
    if now < validity.not_before.timestamp() {
        Err(CertificateError::NotValidYet.into())
    } else if now > validity.not_after.timestamp() {
        Err(CertificateError::Expired.into())
    } else if !is_for_servers {
        Err(CertificateError::InvalidPurpose.into())
    } else {
        Ok(())
    }
}

/// The certificates without name constraints.
fn unconstrained<'a>(certificates: &[CertificateDer<'a>]) -> Vec<CertificateDer<'a>> {
    let mut certificates = certificates.to_vec();
    certificates.retain(|der| {
        parse(der).is_ok_and(|ca| {
            ca.iter_extensions().all(|extension| extension.oid != OID_X509_EXT_NAME_CONSTRAINTS)
        })
    });
    certificates
}

fn has_signed(
    signer: &X509Certificate<'_>,
    message: &[u8],
    signature: &[u8],
    algorithms: &[&dyn SignatureVerificationAlgorithm],
) -> bool {
    let key = signer.public_key().raw.into();
    webpki::RawPublicKeyEntity::try_from(&key).is_ok_and(|key| {
        algorithms
            .iter()
            .any(|algorithm| key.verify_signature(*algorithm, message, signature).is_ok())
    })
}

/// The DNS names and IP addresses among the subject alternative names.
fn alternative_names(certificate: &X509Certificate<'_>) -> Vec<String> {
    let extension = certificate.subject_alternative_name().ok().flatten();
    let names = extension.iter().flat_map(|extension| &extension.value.general_names);
    let names = names.filter_map(|name| match *name {
        GeneralName::DNSName(name) => Some(name.to_owned()),
        GeneralName::IPAddress(bytes) => {
            let v4 = <[u8; 4]>::try_from(bytes).map(IpAddr::from);
            let address = v4.or(<[u8; 16]>::try_from(bytes).map(IpAddr::from));
            Some(address.ok()?.to_string())
        }
        _ => None,
    });
    names.collect()
}

/// The most specific CN, which counts only if no alternative name is a DNS name (RFC 2818, 3.1).
fn common_name<'a>(certificate: &'a X509Certificate<'_>) -> Option<&'a str> {
    let extension = certificate.subject_alternative_name().ok()?;
    let mut names = extension.iter().flat_map(|extension| &extension.value.general_names);
    if names.any(|name| matches!(name, GeneralName::DNSName(_) | GeneralName::Invalid(..))) {
        return None;
    }
    certificate.subject().iter_common_name().last()?.as_str().ok()
}

/// A wildcard stands for the first label. An IP address never matches.
fn matches_common_name(pattern: &str, name: &ServerName<'_>) -> bool {
    let ServerName::DnsName(name) = name else {
        return false;
    };
    let name = name.as_ref().trim_end_matches('.');
    match pattern.strip_prefix("*.").zip(name.split_once('.')) {
        Some((domain, (_, rest))) => domain.contains('.') && domain.eq_ignore_ascii_case(rest),
        None => pattern.eq_ignore_ascii_case(name),
    }
}
