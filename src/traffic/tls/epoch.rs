//! The negotiated parameters of a connection, and the sequence of keys (epochs) that follows from
//! them and from the key log.

use super::handshake::ServerHello;
use super::keylog::{KeyLog, Label, Random, Secrets};
use super::record_cipher::{MacOrder, RecordCipher};
use super::suite::{Hash, Suite, Version};
use super::{DecryptionFailure, Peer, key_schedule};

/// The parameters established by the handshake so far.
#[derive(Default)]
pub(super) struct Negotiated {
    /// The random of the latest ClientHello.
    pub(super) client_random: Option<Random>,
    /// The server name (SNI) in that ClientHello.
    pub(super) server_name: Option<Box<str>>,
    /// The ServerHello that answers it.
    pub(super) server_hello: Option<ServerHello>,
    /// ServerHello messages seen. There is more than one after a TLS 1.2 renegotiation.
    pub(super) n_hellos: u32,
    /// Version and cipher suite of the first decrypted record.
    pub(super) decrypted_with: Option<(Version, Suite)>,
}

/// One direction's records under one set of keys.
pub(super) struct Epoch {
    pub(super) cipher: RecordCipher,
    /// The sequence number of the next record, assuming that none is lost.
    pub(super) seq: u64,
    pub(super) phase: Phase,
}

/// The part of a connection that a set of keys protects.
#[derive(Clone, PartialEq, Eq)]
pub(super) enum Phase {
    /// TLS 1.2 after the `n_hellos`-th handshake.
    Tls12 { n_hellos: u32 },
    /// The encrypted part of the TLS 1.3 handshake.
    Handshake,
    /// TLS 1.3 application data under this traffic secret.
    Application { secret: Vec<u8> },
}

impl Negotiated {
    /// Records a ClientHello. After a HelloRetryRequest, the client sends a second one with the
    /// same random.
    pub(super) fn set_client_random(&mut self, random: Random) {
        if self.client_random != Some(random) {
            self.client_random = Some(random);
            self.server_hello = None;
        }
    }

    /// Whether the hello message of `peer` has been seen.
    pub(super) fn has_hello(&self, peer: Peer) -> bool {
        match peer {
            Peer::Client => self.client_random.is_some(),
            Peer::Server => self.server_hello.is_some(),
        }
    }

    /// Version and cipher suite in the ServerHello.
    pub(super) fn selected(&self) -> Option<(Version, Suite)> {
        let hello = self.server_hello.as_ref()?;
        Some((hello.version, hello.suite))
    }

    /// The epochs that may follow `phase`, each with its version and cipher suite.
    pub(super) fn next_epochs(
        &self,
        from: Peer,
        phase: Option<&Phase>,
        keys: &KeyLog,
    ) -> Vec<(Epoch, (Version, Suite))> {
        let mut next = Vec::new();
        if self.is_tls13() == Some(false) {
            let n_hellos = self.n_hellos;
            if phase != Some(&Phase::Tls12 { n_hellos })
                && let (Some(epoch), Some(selected)) =
                    (self.tls12_epoch(from, keys), self.selected())
            {
                next.push((epoch, selected));
            }
            return next;
        }
        let suites: &[Suite] = match (self.decrypted_with, self.selected()) {
            (Some((_, suite)), _) | (None, Some((_, suite))) => &[suite],
            // Without a ServerHello, try each supported suite. Only the right one authenticates.
            (None, None) => &[Suite(0x1301), Suite(0x1302), Suite(0x1303)],
        };
        for &suite in suites {
            let mut push = |secret: Option<&[u8]>, phase: fn(&[u8]) -> Phase| {
                let epoch = secret.and_then(|secret| tls13_epoch(suite, secret, phase(secret)));
                next.extend(epoch.map(|epoch| (epoch, (Version::TLS13, suite))));
            };
            let application = |secret: &[u8]| Phase::Application { secret: secret.to_vec() };
            match phase {
                Some(Phase::Application { secret }) => {
                    if let Some((_, hash)) = suite.protection() {
                        let updated =
                            key_schedule::expand_label(hash, secret, "traffic upd", secret.len());
                        push(updated.as_deref(), application);
                    }
                }
                _ => {
                    let (handshake, traffic) = labels(from);
                    let secrets = self.secrets(keys);
                    let secret = |label| secrets.and_then(|secrets| secrets.of(label));
                    if phase.is_none() {
                        push(secret(handshake), |_| Phase::Handshake);
                    }
                    push(secret(traffic), application);
                }
            }
        }
        next
    }

    pub(super) fn tls12_epoch(&self, from: Peer, keys: &KeyLog) -> Option<Epoch> {
        let hello = self.server_hello.as_ref()?;
        let (protection, hash) = hello.suite.protection()?;
        let order = if hello.encrypt_then_mac {
            MacOrder::EncryptThenMac
        } else {
            MacOrder::MacThenEncrypt
        };
        let randoms = (self.client_random.as_ref()?, &hello.random);
        let master = self.secrets(keys)?.of(Label::Master)?;
        (hello.version == Version::TLS12).then_some(Epoch {
            cipher: RecordCipher::tls12(protection, hash, order, master, randoms, from)?,
            seq: 0,
            phase: Phase::Tls12 { n_hellos: self.n_hellos },
        })
    }

    fn secrets<'k>(&self, keys: &'k KeyLog) -> Option<&'k Secrets> {
        keys.session(self.client_random.as_ref()?, self.session_id())
    }

    /// The session id in the ServerHello, or an empty one.
    pub(super) fn session_id(&self) -> &[u8] {
        self.server_hello.as_ref().map_or(&[], |it| &it.session_id)
    }

    /// Whether the connection uses TLS 1.3; `None` while the version is unknown.
    pub(super) fn is_tls13(&self) -> Option<bool> {
        let version = self.selected().or(self.decrypted_with)?.0;
        Some(version == Version::TLS13)
    }

    /// Explains why there are no keys for the next record from `from`.
    pub(super) fn missing_keys_cause(&self, from: Peer, keys: &KeyLog) -> DecryptionFailure {
        if self.client_random.is_none() {
            return DecryptionFailure::NoClientHello;
        }
        let Some(secrets) = self.secrets(keys) else {
            return DecryptionFailure::NoSession;
        };
        let label = match self.is_tls13() {
            None => return DecryptionFailure::NoServerHello,
            Some(true) => labels(from).1,
            Some(false) => Label::Master,
        };
        match secrets.of(label) {
            Some(_) => DecryptionFailure::Unauthentic,
            None => DecryptionFailure::NoSecret { label },
        }
    }
}

/// The key log labels of the handshake and application traffic secrets of `sender`.
fn labels(sender: Peer) -> (Label, Label) {
    match sender {
        Peer::Client => (Label::ClientHandshake, Label::ClientTraffic),
        Peer::Server => (Label::ServerHandshake, Label::ServerTraffic),
    }
}

fn tls13_epoch(suite: Suite, secret: &[u8], phase: Phase) -> Option<Epoch> {
    let (protection, hash): (_, Hash) = suite.protection()?;
    Some(Epoch { cipher: RecordCipher::tls13(protection, hash, secret)?, seq: 0, phase })
}
