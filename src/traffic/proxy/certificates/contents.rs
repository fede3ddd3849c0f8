//! What a store holds, in any format.

use rustls::pki_types::{CertificateDer, PrivateKeyDer};

pub(super) struct Contents {
    pub(super) certificates: Vec<CertificateDer<'static>>,
    /// Those of `certificates` whose trust settings do not let them vouch for a server.
    pub(super) distrusted: Vec<CertificateDer<'static>>,
    /// Unreadable keys do not matter in a trust store.
    pub(super) keys: Result<Vec<PrivateKeyDer<'static>>, StoreError>,
}

/// Why a store cannot be read. It quotes nothing from the store.
#[derive(Clone, Copy)]
pub(super) enum StoreError {
    Password,
    KeyPassword,
    /// The encryption is unsupported, or its key derivation is unreasonably costly.
    Encryption,
    /// The store is not valid in the named format.
    Damaged(&'static str),
    Jceks,
    UnknownFormat,
}
