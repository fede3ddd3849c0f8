//! The available TLS secrets: a key log file, and key logs embedded in pcapng inputs.

use std::collections::HashSet;
use std::io;
use std::path::Path;
use std::sync::Arc;

use thiserror::Error;

use crate::files::TextFile;
use crate::traffic::capture::{Capture, PacketReader, Step};
use crate::traffic::tls::{BadLine, KeyLog};

/// An opened TLS key log: its content at that time, and the file for reading later additions.
#[derive(Clone)]
pub struct KeyLogFile {
    file: TextFile,
    text: Arc<[u8]>,
}

/// Why a key log cannot be used.
#[derive(Debug, Error)]
pub enum KeyLogError {
    /// The file cannot be opened or read.
    #[error("cannot read {name}")]
    Read { name: String, source: io::Error },
    /// The file has no secrets.
    #[error(
        "{name}: no secrets found in {n_lines} lines; expected lines such as \
         `CLIENT_RANDOM <64 hex digits> <96 hex digits>` or `SERVER_TRAFFIC_SECRET_0 ...`"
    )]
    Nothing { name: String, n_lines: u64 },
    /// The file has no secrets and at least one malformed line.
    #[error("{name}, line {}: {}", .first.line, .first.fault)]
    Broken { name: String, first: BadLine },
}

/// Enough for a million sessions.
const MAX_KEY_LOG_BYTES: u64 = 1 << 30;

impl KeyLogFile {
    /// Opens a key log.
    ///
    /// # Errors
    /// The file cannot be read or contains no secrets.
    pub fn open(path: &Path) -> Result<KeyLogFile, KeyLogError> {
        let name = path.display().to_string();
        let read = TextFile::read(path, MAX_KEY_LOG_BYTES);
        let (file, text) = read.map_err(|source| KeyLogError::Read {
            name: name.clone(),
            source,
        })?;
        let mut log = KeyLog::new();
        log.extend(text.as_bytes());
        log.end();
        match (log.n_sessions(), log.bad_lines().0.first()) {
            (0, Some(first)) => Err(KeyLogError::Broken {
                name,
                first: first.clone(),
            }),
            (0, None) => Err(KeyLogError::Nothing {
                name,
                n_lines: log.n_lines(),
            }),
            _ => Ok(KeyLogFile {
                file,
                text: text.into_bytes().into(),
            }),
        }
    }

    /// The lines for the sessions with these client randoms.
    pub(crate) fn lines_for(&self, randoms: &HashSet<[u8; 32]>) -> Vec<u8> {
        let hex = |random: &[u8; 32]| -> String {
            let digits = random.iter().map(|byte| format!("{byte:02x}"));
            digits.collect()
        };
        let wanted: HashSet<String> = randoms.iter().map(hex).collect();
        let is_wanted = |line: &&[u8]| {
            let mut words = line
                .split(u8::is_ascii_whitespace)
                .filter(|w| !w.is_empty());
            let random = words.nth(1).map(<[u8]>::to_ascii_lowercase);
            let random = random.and_then(|random| String::from_utf8(random).ok());
            random.is_some_and(|random| wanted.contains(&random))
        };
        let lines = self.text.split(|&byte| byte == b'\n').filter(is_wanted);
        lines.flat_map(|line| [line, b"\n"].concat()).collect()
    }
}

/// When secrets are missing, inputs up to this size are scanned for them once, which takes about a
/// second. In larger inputs and in pipes, the connection is buffered for a while instead.
const MAX_PRESCAN_BYTES: u64 = 1 << 30;

/// Whether connections are buffered to wait for secrets later in the capture.
pub(crate) fn waits_for_secrets(capture: &Capture) -> bool {
    capture.may_carry_secrets() && !can_prescan(capture)
}

fn can_prescan(capture: &Capture) -> bool {
    capture
        .settled_size()
        .is_some_and(|size| size <= MAX_PRESCAN_BYTES)
}

/// The secrets from all sources.
#[derive(Debug, Default)]
pub(super) struct Keyring {
    log: KeyLog,
    file: Option<FollowedFile>,
    /// Number of Decryption Secrets Blocks already loaded.
    n_blocks: usize,
    /// Whether the inputs may contain further secrets.
    may_have_embedded: bool,
}

/// The key log file, from which later additions are read.
#[derive(Debug)]
struct FollowedFile {
    text: TextFile,
    /// Whether to check for additions: the key log is a regular file and the capture is live.
    grows: bool,
}

/// The secrets type of a TLS key log (draft-ietf-opsawg-pcapng, 4.7).
pub(crate) const TLS_KEY_LOG: u32 = 0x544c_534b;

impl Keyring {
    pub(super) fn new(file: Option<&KeyLogFile>, capture: &Capture) -> Keyring {
        let mut keyring = Keyring {
            may_have_embedded: capture.may_carry_secrets(),
            ..Keyring::default()
        };
        if let Some(file) = file {
            keyring.log.extend(&file.text);
            let grows = file.file.path().is_file() && capture.is_live();
            if !grows {
                keyring.log.end();
            }
            keyring.file = Some(FollowedFile {
                text: file.file.clone(),
                grows,
            });
        }
        keyring
    }

    /// Whether there is neither a key log file nor any embedded secret.
    pub(super) fn is_empty(&self) -> bool {
        self.file.is_none() && self.log.n_sessions() == 0
    }

    pub(super) fn log(&self) -> &KeyLog {
        &self.log
    }

    /// The path of the key log file, for messages.
    pub(super) fn name(&self) -> Option<String> {
        let file = self.file.as_ref()?;
        Some(file.text.path().display().to_string())
    }

    /// Whether more secrets may still appear.
    pub(super) fn may_grow(&self) -> bool {
        self.may_have_embedded || self.file.as_ref().is_some_and(|file| file.grows)
    }

    /// Whether there are secrets for this client random. If not, reloads the sources first.
    pub(super) fn find(&mut self, random: &[u8; 32], capture: &Capture) -> bool {
        if self.log.has(random) {
            return true;
        }
        if self.may_have_embedded {
            // Secrets may follow the packets that need them. A complete input is scanned once.
            if can_prescan(capture) {
                let mut walk = PacketReader::new();
                while let Step::Packet(_) = walk.next(capture) {}
                self.may_have_embedded = false;
            }
            let secrets = capture.secrets();
            let new = secrets.get(self.n_blocks..).unwrap_or_default();
            for secret in new.iter().filter(|secret| secret.kind == TLS_KEY_LOG) {
                self.log
                    .extend(capture.bytes(secret.place, secret.len as usize));
                self.log.end();
            }
            self.n_blocks = secrets.len();
        }
        if let Some(file) = &mut self.file
            && file.grows
            && let Ok(text) = file.text.read_appended()
        {
            self.log.extend(text.as_bytes());
        }
        self.log.has(random)
    }
}

/// Omits the secrets.
impl std::fmt::Debug for KeyLogFile {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("KeyLogFile")
            .field("path", &self.file.path())
            .finish_non_exhaustive()
    }
}
