//! One open input: decompressed if necessary, and memory-mapped.

use std::collections::HashMap;
use std::fs::File;
use std::io::{self, Read};
use std::net::IpAddr;
use std::path::PathBuf;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use super::followed_file::FollowedFile;
use super::limits;
use super::map::Map;
use super::readahead::SharedReadahead;
use super::resync::Resync;
use super::spool::{READ_AHEAD, SpoolEnd, SpoolFailure, SpoolMode, SpoolProgress, SpoolScheduler};
use crate::capture::format::LeadingBytes;
use crate::capture::format::pcapng::Section;
use crate::capture::{CaptureWarning, Compression, Error, FileOffset, Format};

/// Where packets are read from.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Input {
    /// A file; pipes and devices are read like standard input.
    File(PathBuf),
    /// A file from a directory or pattern, which is skipped if it is not a capture.
    Found(PathBuf),
    /// Standard input.
    Stdin,
}

impl Input {
    /// The input that an argument names: `-` is standard input.
    pub fn named(name: impl Into<PathBuf>) -> Input {
        let path = name.into();
        if path.as_os_str() == "-" {
            Input::Stdin
        } else {
            Input::File(path)
        }
    }

    fn name(&self) -> String {
        match self {
            Input::File(path) | Input::Found(path) => path.display().to_string(),
            Input::Stdin => "standard input".to_owned(),
        }
    }
}

/// The location of decryption secrets embedded in a pcapng file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Secret {
    /// The pcapng secrets type: `0x544c534b` for a TLS key log.
    pub kind: u32,
    /// Offset of the first byte.
    pub place: FileOffset,
    /// Number of bytes.
    pub len: u32,
}

/// Host names from name resolution blocks.
#[derive(Debug, Default)]
struct Hosts {
    names: HashMap<IpAddr, String>,
    /// Offset of the last block that contributed a name.
    last: u64,
}

/// Host names kept per input. More would not help a human reader.
const MAX_HOSTS: usize = 10_000;

/// Bytes needed to detect the format.
const DETECTION_LEN: u64 = 12;

/// The largest decompressed size that is worth waiting for: a tenth of a second of work.
const MAX_SETTLED_LEN: u64 = 64 << 20;

// The size has to settle before a reader requests more.
const _: () = assert!(MAX_SETTLED_LEN <= READ_AHEAD);

/// One opened input.
#[derive(Debug)]
pub(crate) struct Source {
    name: String,
    map: Map,
    readahead: SharedReadahead,
    resync: Resync,
    progress: Arc<SpoolProgress>,
    format: Format,
    compression: Option<Compression>,
    is_live: bool,
    /// The mapped file, if another process may truncate it.
    file: Option<File>,
    /// The file being followed, if any.
    followed: Option<Arc<FollowedFile>>,
    /// Time of the first packet, if it has been determined.
    first_time: Option<i64>,
    sections: Mutex<Vec<Arc<Section>>>,
    secrets: Mutex<Vec<Secret>>,
    hosts: Mutex<Hosts>,
}

impl Source {
    /// Opens an input. `rank` is its priority for decompression.
    pub(crate) fn open(
        input: &Input,
        rank: usize,
        scheduler: &Arc<SpoolScheduler>,
    ) -> Result<Source, Error> {
        let name = input.name();
        let path = match input {
            Input::File(path) | Input::Found(path) => path,
            Input::Stdin => {
                return Source::spool(name, io::stdin(), scheduler, SpoolMode::Immediate)
                    .map(Source::live);
            }
        };
        let failed = |source| Error::Open {
            name: name.clone(),
            source,
        };
        let file = File::open(path).map_err(failed)?;
        let metadata = file.metadata().map_err(failed)?;
        if metadata.is_dir() {
            return Err(Error::Directory { name });
        }
        if !metadata.is_file() {
            return Source::spool(name, file, scheduler, SpoolMode::Immediate).map(Source::live);
        }
        let map = Map::new(&file, metadata.len()).map_err(|source| Error::Read {
            name: name.clone(),
            at: 0,
            source,
        })?;
        if Compression::detect(map.bytes()).is_some() {
            return Source::spool(name, file, scheduler, SpoolMode::Queued(rank));
        }
        let mut source = Source::unspooled(name, map)?;
        source.file = Some(file);
        Ok(source)
    }

    /// Opens a file that is still being written.
    pub(crate) fn follow(
        followed: &Arc<FollowedFile>,
        scheduler: &Arc<SpoolScheduler>,
    ) -> Result<Source, Error> {
        let name = followed.name();
        let reader = followed.reader().map_err(|source| Error::Open {
            name: name.clone(),
            source,
        })?;
        let mut source = Source::spool(name.clone(), reader, scheduler, SpoolMode::Immediate)?;
        source.followed = Some(Arc::clone(followed));
        match source.compression {
            Some(kind) => Err(Error::FollowCompressed {
                name,
                kind: kind.name(),
            }),
            None => Ok(source.live()),
        }
    }

    pub(crate) fn from_bytes(
        name: String,
        bytes: Vec<u8>,
        scheduler: &Arc<SpoolScheduler>,
    ) -> Result<Source, Error> {
        if Compression::detect(&bytes).is_some() {
            return Source::spool(
                name,
                io::Cursor::new(bytes),
                scheduler,
                SpoolMode::Immediate,
            );
        }
        Source::unspooled(name, Map::Memory(bytes))
    }

    fn live(mut self) -> Source {
        self.is_live = true;
        self
    }

    fn unspooled(name: String, map: Map) -> Result<Source, Error> {
        let progress = SpoolProgress::completed(map.bytes().len() as u64);
        Source::detect(name, map, Arc::new(progress), None)
    }

    fn detect(
        name: String,
        map: Map,
        progress: Arc<SpoolProgress>,
        compression: Option<Compression>,
    ) -> Result<Source, Error> {
        let filled = progress.filled() as usize;
        let prefix = map.bytes().get(..filled).unwrap_or(map.bytes());
        let Some(format) = Format::detect(prefix) else {
            progress.abandon();
            return Err(
                match (prefix.is_empty(), progress.end().take(), compression) {
                    (
                        true,
                        Some(SpoolEnd::Failed(SpoolFailure::Decompress(source))),
                        Some(kind),
                    ) => Error::Decompress {
                        name,
                        kind: kind.name(),
                        source,
                    },
                    (true, Some(SpoolEnd::Failed(SpoolFailure::Spool(source))), _) => {
                        Error::Spool { name, source }
                    }
                    (true, Some(SpoolEnd::Failed(SpoolFailure::Read(source))), _) => Error::Read {
                        name,
                        at: 0,
                        source,
                    },
                    (true, ..) => Error::Empty { name },
                    _ => match Format::describe_unsupported(prefix) {
                        Some(why) => Error::Refused { name, why },
                        None => Error::NotCapture {
                            name,
                            found: LeadingBytes::new(prefix),
                        },
                    },
                },
            );
        };
        let resync = match limits::INVALID_BYTES.configured() {
            Ok(limit) => Resync::new(limit),
            Err(source) => {
                progress.abandon();
                return Err(Error::Open { name, source });
            }
        };
        Ok(Source {
            resync,
            name,
            map,
            readahead: SharedReadahead::default(),
            progress,
            format,
            compression,
            is_live: false,
            file: None,
            followed: None,
            first_time: None,
            sections: Mutex::default(),
            secrets: Mutex::default(),
            hosts: Mutex::default(),
        })
    }

    /// Opens an input that can only be read sequentially, by spooling it.
    fn spool(
        name: String,
        mut from: impl Read + Send + 'static,
        scheduler: &Arc<SpoolScheduler>,
        mode: SpoolMode,
    ) -> Result<Source, Error> {
        let mut prefix = Vec::new();
        from.by_ref()
            .take(DETECTION_LEN)
            .read_to_end(&mut prefix)
            .map_err(|source| Error::Read {
                name: name.clone(),
                at: 0,
                source,
            })?;
        let compression = Compression::detect(&prefix);
        let from = io::Cursor::new(prefix).chain(from);
        let (map, progress) =
            SpoolProgress::start(from, compression, scheduler, mode).map_err(|source| {
                Error::Spool {
                    name: name.clone(),
                    source,
                }
            })?;
        progress.wait_for(DETECTION_LEN);
        Source::detect(name, map, progress, compression)
    }

    pub(crate) fn name(&self) -> &str {
        &self.name
    }

    /// Whether the input is a pipe or a followed file.
    pub(crate) fn is_live(&self) -> bool {
        self.is_live
    }

    pub(crate) fn format(&self) -> Format {
        self.format
    }

    pub(crate) fn compression(&self) -> Option<Compression> {
        self.compression
    }

    /// Time of the first packet; `None` for inputs that are read after all others.
    pub(crate) fn first_time(&self) -> Option<i64> {
        self.first_time
    }

    pub(crate) fn set_first_time(&mut self, time: Option<i64>) {
        self.first_time = time;
    }

    /// Number of bytes available, and whether the input is complete.
    pub(crate) fn filled(&self) -> (u64, bool) {
        // The order matters: bytes that arrive between the two loads are seen by the next call.
        let done = self.progress.is_complete();
        (self.progress.filled(), done)
    }

    /// The final size, `Some(None)` if it is too large to wait for, or `None` while it is unknown.
    pub(crate) fn settled(&self) -> Option<Option<u64>> {
        let (filled, complete) = self.filled();
        match self.compression {
            Some(_) if filled > MAX_SETTLED_LEN => Some(None),
            _ if complete => Some(Some(filled)),
            _ => None,
        }
    }

    /// Why the input ended prematurely, if it did.
    pub(crate) fn failure(&self) -> Option<CaptureWarning> {
        match &*self.progress.end() {
            Some(SpoolEnd::Failed(SpoolFailure::Decompress(error))) => {
                Some(CaptureWarning::Decompression {
                    message: error.to_string(),
                })
            }
            Some(SpoolEnd::Failed(SpoolFailure::Read(error) | SpoolFailure::Spool(error))) => {
                Some(CaptureWarning::Read {
                    message: error.to_string(),
                })
            }
            _ => None,
        }
    }

    /// Signals that a reader has consumed the first `filled` bytes and needs more.
    pub(crate) fn request_more(&self, filled: u64) {
        self.progress.request_more(filled);
    }

    /// Stops spooling once a reader can go no further, and reports it if the spool ran out of
    /// space.
    pub(crate) fn finish(&self) {
        self.progress.abandon();
        if let Some(SpoolEnd::Failed(SpoolFailure::Spool(error))) = &*self.progress.end() {
            limits::report(&self.name, error);
        }
    }

    pub(crate) fn resync(&self) -> &Resync {
        &self.resync
    }

    /// Waits for more bytes or until the timeout.
    pub(crate) fn wait(&self, timeout: Duration) {
        self.progress.wait(timeout);
    }

    /// The available bytes from `offset` on.
    pub(crate) fn bytes_from(&self, offset: u64) -> &[u8] {
        let filled = self.progress.filled() as usize;
        let bytes = self.map.bytes();
        let available = bytes.get(..filled).unwrap_or(bytes);
        usize::try_from(offset)
            .ok()
            .and_then(|offset| available.get(offset..))
            .unwrap_or_default()
    }

    /// Detects that another process has truncated the file, since pages past the new end must not
    /// be accessed. Call it periodically before reading. A truncation between the check and the
    /// access still terminates the program.
    pub(crate) fn check_length(&self) {
        let Some(Ok(metadata)) = self.file.as_ref().map(File::metadata) else {
            return;
        };
        if metadata.len() < self.progress.filled() {
            let error = io::Error::other("the file was truncated while being read");
            self.progress.shrink(metadata.len(), error);
        }
    }

    pub(crate) fn map(&self) -> &Map {
        &self.map
    }

    pub(crate) fn readahead(&self) -> &SharedReadahead {
        &self.readahead
    }

    /// The pcapng sections read so far, sorted by offset.
    pub(crate) fn sections(&self) -> MutexGuard<'_, Vec<Arc<Section>>> {
        self.sections.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// The section that contains offset `at`, if it has been read.
    pub(crate) fn section(&self, at: u64) -> Option<Arc<Section>> {
        let sections = self.sections();
        let after = sections.partition_point(|section| section.at <= at);
        sections.get(after.checked_sub(1)?).map(Arc::clone)
    }

    /// Adds a host name from the block at `at`.
    pub(crate) fn add_host(&self, at: u64, address: IpAddr, name: String) {
        let mut hosts = self.hosts();
        // Earlier blocks have been read before. One block may add several names.
        if at < hosts.last || hosts.names.len() >= MAX_HOSTS {
            return;
        }
        hosts.last = at;
        hosts.names.entry(address).or_insert(name);
    }

    pub(crate) fn host(&self, address: IpAddr) -> Option<String> {
        // Called for every listed exchange, so avoid the lock for formats without names.
        if self.format != Format::Pcapng {
            return None;
        }
        self.hosts().names.get(&address).cloned()
    }

    fn hosts(&self) -> MutexGuard<'_, Hosts> {
        self.hosts.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(crate) fn add_secret(&self, secret: Secret) {
        let mut secrets = self.secrets.lock().unwrap_or_else(PoisonError::into_inner);
        if secrets.last().is_none_or(|last| last.place < secret.place) {
            secrets.push(secret);
        }
    }

    /// Discards the secrets found so far; the next reader adds them again.
    pub(crate) fn forget_secrets(&self) {
        let mut secrets = self.secrets.lock().unwrap_or_else(PoisonError::into_inner);
        secrets.clear();
    }

    pub(crate) fn secrets(&self) -> Vec<Secret> {
        let secrets = self.secrets.lock().unwrap_or_else(PoisonError::into_inner);
        secrets.clone()
    }
}

impl Drop for Source {
    fn drop(&mut self) {
        self.progress.abandon();
        if let Some(followed) = &self.followed {
            followed.end();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::io::Write;

    #[test]
    fn reads_a_truncated_file_up_to_its_new_end() {
        let mut file = tempfile::NamedTempFile::new().unwrap();
        let head = [0xd4, 0xc3, 0xb2, 0xa1, 2, 0, 4, 0];
        file.write_all(&head).unwrap();
        file.write_all(&[0; 100_000]).unwrap();
        let input = Input::File(file.path().to_owned());
        let source = Source::open(&input, 0, &SpoolScheduler::new(1)).unwrap();
        source.check_length();
        assert_eq!(source.filled().0, 100_008);
        file.as_file().set_len(5000).unwrap();
        source.check_length();
        assert_eq!(source.bytes_from(4990).len(), 10);
        assert!(matches!(
            source.failure(),
            Some(CaptureWarning::Read { .. })
        ));
    }
}
