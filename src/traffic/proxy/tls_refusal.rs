//! Says in words why TLS to a broker failed.

use std::io;

use rustls::{AlertDescription as Alert, CertificateError, Error};

use super::failure::{Failure, FailureKind};

const NEEDS_CERTIFICATE: &str =
    "certificate required: the broker asks for a client certificate; give one with --tls-cert";

/// The cause in TLS, if there is one, of a connection that ended before any data.
/// `lacks_certificate` is whether the broker asked for a certificate and there was none.
pub(super) fn refusal(error: Option<&io::Error>, lacks_certificate: bool) -> Option<Failure> {
    Some(Failure::new(
        FailureKind::Tls,
        cause(error, lacks_certificate)?,
        "",
    ))
}

fn cause(error: Option<&io::Error>, lacks_certificate: bool) -> Option<String> {
    let cause = error
        .and_then(io::Error::get_ref)
        .and_then(|it| it.downcast_ref());
    Some(match cause {
        Some(Error::InvalidCertificate(cause)) => invalid_certificate(cause),
        // A broker that only requests one may close for any other reason.
        _ if error.is_some() && lacks_certificate => NEEDS_CERTIFICATE.to_owned(),
        Some(Error::AlertReceived(
            alert @ (Alert::BadCertificate
            | Alert::CertificateExpired
            | Alert::CertificateRequired
            | Alert::CertificateRevoked
            | Alert::CertificateUnknown
            | Alert::UnknownCA
            | Alert::UnsupportedCertificate),
        )) => format!("the broker rejects the client certificate ({alert:?})"),
        Some(Error::InvalidMessage(_)) | None => return None,
        Some(other) => format!("TLS failed: {other}"),
    })
}

fn invalid_certificate(cause: &CertificateError) -> String {
    match cause {
        CertificateError::UnknownIssuer => {
            "its certificate has an unknown issuer; give the cluster's CA with --tls-ca".to_owned()
        }
        CertificateError::Expired | CertificateError::ExpiredContext { .. } => {
            "its certificate has expired".to_owned()
        }
        CertificateError::NotValidForName | CertificateError::NotValidForNameContext { .. } => {
            format!("wrong name: {cause}")
        }
        _ => format!("its certificate is invalid: {cause}"),
    }
}
