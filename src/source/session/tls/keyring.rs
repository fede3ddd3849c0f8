//! The available TLS secrets: key log files, and key logs embedded in pcapng inputs.

use std::collections::HashSet;
use std::io;
use std::path::Path;
use std::sync::Arc;

use parking_lot::{Mutex, MutexGuard};
use thiserror::Error;

use crate::files::TextFile;
use crate::traffic::capture::{Capture, PacketReader, Step};
use crate::traffic::tls::{BadLine, KeyLog};

/// An opened TLS key log. Clones share what is read from it later.
#[derive(Clone, Debug)]
pub struct KeyLogFile(Vec<SharedFile>);

#[derive(Clone)]
struct SharedFile(Arc<Mutex<Content>>);

struct Content {
    file: TextFile,
    /// Everything read so far, also from files that have been replaced.
    text: String,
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
        let (file, if_final) = KeyLogFile::open_unfinished(path)?;
        if_final.map_or(Ok(file), Err)
    }

    /// Opens a key log that may still be missing or without secrets. In that case, also returns
    /// the error for a caller that cannot wait.
    pub(crate) fn open_unfinished(
        path: &Path,
    ) -> Result<(KeyLogFile, Option<KeyLogError>), KeyLogError> {
        let name = path.display().to_string();
        let mut file = TextFile::new(path, MAX_KEY_LOG_BYTES);
        let (text, error) = match file.read_appended() {
            Ok(text) => (text, None),
            Err(source) if source.kind() == io::ErrorKind::NotFound => {
                (String::new(), Some(source))
            }
            Err(source) => return Err(KeyLogError::Read { name, source }),
        };
        let mut log = KeyLog::new();
        log.extend(text.as_bytes());
        let has_bad_line = log.bad_lines().1 > 0;
        log.end();
        let n_lines = log.n_lines();
        let error = match (error, log.n_sessions(), log.bad_lines().0.first().cloned()) {
            (Some(source), ..) => Some(KeyLogError::Read { name, source }),
            (_, 0, Some(first)) if has_bad_line => return Err(KeyLogError::Broken { name, first }),
            (_, 0, Some(first)) => Some(KeyLogError::Broken { name, first }),
            (_, 0, None) => Some(KeyLogError::Nothing { name, n_lines }),
            _ => None,
        };
        Ok((KeyLogFile(vec![SharedFile(Arc::new(Mutex::new(Content { file, text })))]), error))
    }

    /// The key log that consists of both.
    pub(crate) fn and(mut self, other: KeyLogFile) -> KeyLogFile {
        self.0.extend(other.0);
        self
    }
}

/// A key log for the sessions with these client randoms or session ids, taken from the key logs
/// that `capture` embeds and from `file`.
pub(crate) fn key_log_for(
    ids: &[Box<[u8]>],
    capture: &Capture,
    file: Option<&KeyLogFile>,
) -> Vec<u8> {
    let ids: HashSet<String> = ids.iter().map(hex::encode).collect();
    let mut lines = Vec::new();
    for secret in capture.secrets().iter().filter(|secret| secret.kind == TLS_KEY_LOG) {
        let text = String::from_utf8_lossy(capture.bytes(secret.place, secret.len as usize));
        lines.extend(lines_for(&text, &ids));
    }
    for file in file.into_iter().flat_map(|log| &log.0) {
        lines.extend(lines_for(&file.content().text, &ids));
    }
    lines
}

/// The lines of a key log whose session has one of these ids, given in lower-case hex.
fn lines_for(text: &str, ids: &HashSet<String>) -> Vec<u8> {
    let is_wanted = |line: &&str| {
        let id = line.split_ascii_whitespace().nth(1).unwrap_or_default();
        let id = id.trim_start_matches("Session-ID:");
        !id.is_empty() && ids.contains(&id.to_ascii_lowercase())
    };
    let lines = text.split(['\n', '\r']).filter(is_wanted);
    String::from_iter(lines.flat_map(|line| [line, "\n"])).into_bytes()
}

impl SharedFile {
    fn content(&self) -> MutexGuard<'_, Content> {
        self.0.lock()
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
    capture.settled_size().is_some_and(|size| size <= MAX_PRESCAN_BYTES)
}

/// The secrets from all sources.
#[derive(Debug, Default)]
pub(super) struct Keyring {
    log: KeyLog,
    files: Vec<FollowedFile>,
    /// Number of Decryption Secrets Blocks already loaded.
    n_blocks: usize,
    /// Whether the inputs may contain further secrets.
    may_have_embedded: bool,
}

/// A key log file, from which later additions are read.
#[derive(Debug)]
struct FollowedFile {
    file: SharedFile,
    /// Has the unfinished line and the invalid ones. The secrets move to the keyring.
    parser: KeyLog,
    /// The length of its text that has been parsed.
    n_parsed: usize,
    /// Whether to check for additions: the key log is not a pipe and the capture is live.
    grows: bool,
    /// Why the last check failed.
    error: Option<io::ErrorKind>,
}

/// The secrets type of a TLS key log (draft-ietf-opsawg-pcapng, 4.7).
pub(crate) const TLS_KEY_LOG: u32 = 0x544c_534b;

impl Keyring {
    pub(super) fn new(file: Option<&KeyLogFile>, capture: &Capture) -> Keyring {
        let mut keyring =
            Keyring { may_have_embedded: capture.may_carry_secrets(), ..Keyring::default() };
        for file in file.into_iter().flat_map(|log| &log.0) {
            let Content { file: source, text } = &*file.content();
            let mut parser = KeyLog::new();
            parser.extend(text.as_bytes());
            let grows = capture.is_live() && (source.path().is_file() || !source.path().exists());
            if grows {
                parser.try_partial_line();
            } else {
                parser.end();
            }
            keyring.log.take_secrets(&mut parser);
            keyring.files.push(FollowedFile {
                file: file.clone(),
                parser,
                n_parsed: text.len(),
                grows,
                error: None,
            });
        }
        keyring
    }

    /// Whether there is neither a key log file nor any embedded secret.
    pub(super) fn is_empty(&self) -> bool {
        self.files.is_empty() && self.log.n_sessions() == 0
    }

    pub(super) fn log(&self) -> &KeyLog {
        &self.log
    }

    /// The paths of the key log files for messages, each with the reason if it gave no secrets.
    pub(super) fn name(&self) -> Option<String> {
        self.files.iter().map(FollowedFile::name).reduce(|all, name| format!("{all}, {name}"))
    }

    /// Whether there are key log files, and nothing has been read from any.
    pub(super) fn are_files_empty(&self) -> bool {
        !self.files.is_empty() && self.files.iter().all(|file| file.n_parsed == 0)
    }

    /// What has parsed each file, with its name, and then the embedded key logs.
    pub(super) fn parsers(&self) -> impl Iterator<Item = (Option<String>, &KeyLog)> {
        self.files.iter().map(|file| (Some(file.name()), &file.parser)).chain([(None, &self.log)])
    }

    /// The lines that have been read from all key logs.
    pub(super) fn n_lines(&self) -> u64 {
        self.files.iter().map(|file| &file.parser).chain([&self.log]).map(KeyLog::n_lines).sum()
    }

    /// Whether more secrets may still appear.
    pub(super) fn may_grow(&self) -> bool {
        self.may_have_embedded || self.is_following()
    }

    /// Whether a key log file may still grow.
    pub(super) fn is_following(&self) -> bool {
        self.files.iter().any(|file| file.grows)
    }

    /// Whether a session has all its secrets. If not, reloads the sources first.
    pub(super) fn find(&mut self, random: &[u8; 32], session_id: &[u8], capture: &Capture) -> bool {
        if self.log.is_complete(random, session_id) {
            return true;
        }
        if self.may_have_embedded {
            // Secrets may follow the packets that need them. A complete input is scanned once.
            if can_prescan(capture) {
                let mut walk = PacketReader::new();
                while let Step::Packet(_) = walk.next(capture) {}
                self.may_have_embedded = false;
            }
            self.read_embedded(capture);
        }
        self.read_file();
        self.log.is_complete(random, session_id)
    }

    /// Reads the Decryption Secrets Blocks that have been found since the last call.
    pub(super) fn read_embedded(&mut self, capture: &Capture) {
        let secrets = capture.secrets();
        let new = secrets.get(self.n_blocks..).unwrap_or_default();
        for secret in new.iter().filter(|secret| secret.kind == TLS_KEY_LOG) {
            self.log.extend(capture.bytes(secret.place, secret.len as usize));
            self.log.end();
        }
        self.n_blocks = secrets.len();
    }

    /// Reads the additions to the key log files.
    pub(super) fn read_file(&mut self) {
        for followed in self.files.iter_mut().filter(|file| file.grows) {
            let Content { file, text } = &mut *followed.file.content();
            let read = file.read_appended().map(|new| text.push_str(&new));
            followed.error = read.err().map(|error| error.kind());
            followed.parser.extend(text.get(followed.n_parsed..).unwrap_or_default().as_bytes());
            followed.n_parsed = text.len();
            self.log.take_secrets(&mut followed.parser);
        }
    }
}

impl FollowedFile {
    fn name(&self) -> String {
        let path = self.file.content().file.path().display().to_string();
        match (self.n_parsed, self.error) {
            (1.., _) => path,
            (0, Some(io::ErrorKind::NotFound)) => format!("{path} (never appeared)"),
            (0, Some(error)) => format!("{path} ({error})"),
            (0, None) => format!("{path} (stayed empty)"),
        }
    }
}

/// Omits the secrets.
impl std::fmt::Debug for SharedFile {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        std::fmt::Debug::fmt(self.content().file.path(), f)
    }
}
