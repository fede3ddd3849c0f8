//! One open capture file, and the state that its readers share.

use std::collections::HashMap;
use std::fmt;
use std::fs::File;
use std::io;
use std::net::IpAddr;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use parking_lot::{Mutex, MutexGuard};

use super::comment_count::CommentCount;
use super::content::Content;
use super::followed_file::FollowedFile;
use super::limits::{self, LimitReport};
use super::map::Map;
use super::restore::Repairs;
use super::resync::Resync;
use super::spool::{READ_AHEAD, SpoolEnd, SpoolFailure, SpoolMode, SpoolProgress, SpoolScheduler};
use crate::traffic::capture::{
    CaptureWarning, Error, FileOffset, Format,
    format::{Codec, pcap::PcapLayout, pcapng::Section},
};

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

/// The largest decompressed size that is worth waiting for: a tenth of a second of work.
const MAX_SETTLED_LEN: u64 = 64 << 20;

// The size has to settle before a reader requests more.
const _: () = assert!(MAX_SETTLED_LEN <= READ_AHEAD);

/// The bytes that tell one capture from another: more than its headers.
const HEAD_LEN: usize = 1024;

const FULL_WINDOW_POLL_INTERVAL: Duration = Duration::from_millis(2);

/// One opened input.
#[derive(Debug)]
pub(crate) struct Source {
    name: String,
    map: Map,
    resync: Resync,
    limit_report: LimitReport,
    progress: Arc<SpoolProgress>,
    format: Format,
    codec: Option<Codec>,
    is_live: bool,
    is_spooled: bool,
    /// The mapped file, if another process may truncate it.
    file: Option<File>,
    /// A copy of the first bytes of that file.
    head: Vec<u8>,
    /// The file being followed, if any.
    followed: Option<Arc<FollowedFile>>,
    /// Time of the first packet, if it has been determined.
    first_time: Option<i64>,
    /// The file header of a pcap input that has discarded it.
    discarded_header: OnceLock<Option<PcapLayout>>,
    sections: Mutex<Vec<Arc<Section>>>,
    secrets: Mutex<Vec<Secret>>,
    hosts: Mutex<Hosts>,
    /// The number of dropped packets, by the offset of an interface's description block.
    drops: Mutex<HashMap<u64, u64>>,
    comments: CommentCount,
}

impl Source {
    /// Opens content as a capture.
    pub(crate) fn new(content: Content, scheduler: &SpoolScheduler) -> Result<Source, Error> {
        let Some(format) = Format::detect(content.available()) else {
            return Err(content.reject());
        };
        let resync = match limits::INVALID_BYTES.configured() {
            Ok(limit) => Resync::new(limit),
            Err(source) => {
                content.progress.abandon();
                let name = content.name;
                return Err(Error::Open { name, source });
            }
        };
        if let Some(spool) = content.map.spool().filter(|_| content.is_live) {
            spool.make_ring();
        }
        let head = content.file.iter().flat_map(|_| content.available()).take(HEAD_LEN);
        Ok(Source {
            head: head.copied().collect(),
            resync,
            limit_report: scheduler.limit_report.clone(),
            name: content.name,
            map: content.map,
            progress: content.progress,
            format,
            codec: content.codec,
            is_live: content.is_live,
            is_spooled: content.is_spooled,
            file: content.file,
            followed: None,
            first_time: None,
            discarded_header: OnceLock::new(),
            sections: Mutex::default(),
            secrets: Mutex::default(),
            hosts: Mutex::default(),
            drops: Mutex::default(),
            comments: CommentCount::default(),
        })
    }

    /// Opens a file that is still being written.
    pub(crate) fn follow(
        followed: &Arc<FollowedFile>,
        scheduler: &Arc<SpoolScheduler>,
    ) -> Result<Source, Error> {
        let name = followed.name();
        let reader =
            followed.reader().map_err(|source| Error::Open { name: name.clone(), source })?;
        let mut source = Source::new(Content::live(name.clone(), reader, scheduler)?, scheduler)?;
        source.followed = Some(Arc::clone(followed));
        match source.codec {
            Some(codec) => Err(Error::FollowCompressed { name, kind: codec.name() }),
            None => Ok(source),
        }
    }

    /// Replaces this unread input with the capture that a converter makes of it. A window applies
    /// to the result, so the converter must [discard](Self::discard_before) what it has read.
    pub(crate) fn convert<R: io::Read + Send + 'static>(
        mut self,
        name: String,
        scheduler: &Arc<SpoolScheduler>,
        new_converter: impl FnOnce(Source) -> Result<R, Error>,
    ) -> Result<Source, Error> {
        if let Some(spool) = self.map.spool() {
            spool.shorten_ring();
        }
        let (is_live, followed) = (self.is_live, self.followed.take());
        let converter = new_converter(self)?;
        let content = if is_live {
            Content::live(name, converter, scheduler)?
        } else {
            let scheduler = scheduler.without_window(1);
            Content::spool(name, converter, &scheduler, SpoolMode::Immediate)?
        };
        let mut converted = Source::new(content, scheduler)?;
        converted.followed = followed;
        Ok(converted)
    }

    /// The available bytes, once there are `len` or the input has ended. Does not wait for a
    /// followed file to grow, which would hold up the others.
    pub(crate) fn head(&self, len: usize) -> &[u8] {
        let n_written = self.followed.as_ref().map_or(u64::MAX, |file| file.len());
        self.progress.wait_for(n_written.min(len as u64));
        self.bytes_from(0)
    }

    /// For how long a followed file that seems to be rotated has been idle; zero for any other input.
    pub(crate) fn idle_time(&self) -> Duration {
        self.followed.as_ref().map_or(Duration::ZERO, |file| file.idle_time())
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
        if self.is_spooled && filled > MAX_SETTLED_LEN {
            return Some(None);
        }
        complete.then_some(Some(filled))
    }

    /// Why the input ended prematurely, if it did.
    pub(crate) fn failure(&self) -> Option<CaptureWarning> {
        match &*self.progress.end() {
            Some(SpoolEnd::Failed(SpoolFailure::Decompress(error))) => {
                Some(CaptureWarning::Decompression { message: error.to_string() })
            }
            Some(SpoolEnd::Failed(SpoolFailure::Read(error) | SpoolFailure::Spool(error))) => {
                Some(CaptureWarning::Read { message: error.to_string() })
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
            self.report_limit(error);
        }
    }

    /// Records that a limit truncated this input.
    pub(crate) fn report_limit(&self, cause: &dyn fmt::Display) {
        self.limit_report.record(&self.name, cause);
    }

    pub(crate) fn repairs(&self) -> &Repairs {
        &self.progress.repairs
    }

    pub(crate) fn resync(&self) -> &Resync {
        &self.resync
    }

    /// Waits for more bytes or until the timeout.
    pub(crate) fn wait(&self, timeout: Duration) {
        // Only the reader's own thread may be able to make room.
        self.progress.wait(if self.is_window_full() {
            timeout.min(FULL_WINDOW_POLL_INTERVAL)
        } else {
            timeout
        });
    }

    pub(crate) fn is_window_full(&self) -> bool {
        self.map.spool().is_some_and(|spool| spool.room() == 0)
    }

    /// The length of the largest packet record or block that can be read.
    pub(crate) fn max_record_len(&self) -> u64 {
        let window = self.map.spool().and_then(|spool| spool.ring());
        window.map_or(u64::MAX, |window| window.max_record_len())
    }

    /// Frees the space before `offset`, or all of it. Nobody may be reading it.
    pub(crate) fn discard_before(&self, offset: Option<u64>) {
        let Some(spool) = self.map.spool().filter(|_| offset != Some(0)) else {
            return;
        };
        self.discarded_header.get_or_init(|| PcapLayout::parse(self.bytes_from(0)));
        match offset {
            Some(offset) => spool.discard_before(offset),
            None => return spool.close(),
        }
        self.progress.request_more(0);
    }

    /// The file header, if this is a pcap file.
    pub(crate) fn pcap_layout(&self) -> Option<PcapLayout> {
        PcapLayout::parse(self.bytes_from(0)).or_else(|| *self.discarded_header.get()?)
    }

    /// The available bytes from `offset` on.
    pub(crate) fn bytes_from(&self, offset: u64) -> &[u8] {
        if let Some(spool) = self.map.spool() {
            return spool.bytes_from(offset);
        }
        let filled = self.progress.filled() as usize;
        let bytes = self.map.bytes();
        let available = bytes.get(..filled).unwrap_or(bytes);
        usize::try_from(offset).ok().and_then(|offset| available.get(offset..)).unwrap_or_default()
    }

    /// Detects that another process has truncated or overwritten the file, since pages past the new
    /// end must not be accessed. Call it periodically before reading. A truncation between the check and
    /// the access still terminates the program.
    pub(crate) fn check_length(&self) {
        let length = || Some(self.file.as_ref()?.metadata().ok()?.len());
        let (Some(len), filled) = (length(), self.progress.filled()) else {
            return;
        };
        let has_head = || self.bytes_from(0).iter().zip(&self.head).all(|(now, old)| now == old);
        if len >= filled && has_head() {
            return;
        }
        // A truncation just after the first look also changes the head.
        let (len, cause) = match length().map_or(len, |now| now.min(len)) {
            len if len < filled => (len, "the file was truncated while being read"),
            _ => (0, "the file was overwritten while being read"),
        };
        self.report_limit(&cause);
        self.progress.shrink(len, io::Error::other(cause));
    }

    /// Removes the input from the resident set. It stays readable.
    pub(crate) fn release_pages(&self) {
        self.map.release(0, self.progress.filled() as usize);
    }

    pub(crate) fn map(&self) -> &Map {
        &self.map
    }

    /// The pcapng sections read so far, sorted by offset.
    pub(crate) fn sections(&self) -> MutexGuard<'_, Vec<Arc<Section>>> {
        self.sections.lock()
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

    /// Records the statistics of the interface described at `interface_at`. They are cumulative.
    pub(crate) fn add_drops(&self, interface_at: u64, n_dropped: u64) {
        let mut drops = self.drops.lock();
        let known = drops.entry(interface_at).or_default();
        *known = n_dropped.max(*known);
    }

    /// The packets dropped on all interfaces, according to the blocks read so far.
    pub(crate) fn n_dropped(&self) -> u64 {
        let drops = self.drops.lock();
        drops.values().copied().fold(0, u64::saturating_add)
    }

    pub(crate) fn comments(&self) -> &CommentCount {
        &self.comments
    }

    pub(crate) fn host(&self, address: IpAddr) -> Option<String> {
        // Called for every listed exchange, so avoid the lock for formats without names.
        if self.format != Format::Pcapng {
            return None;
        }
        self.hosts().names.get(&address).cloned()
    }

    pub(crate) fn host_names(&self) -> Vec<(IpAddr, String)> {
        self.hosts().names.iter().map(|(address, name)| (*address, name.clone())).collect()
    }

    fn hosts(&self) -> MutexGuard<'_, Hosts> {
        self.hosts.lock()
    }

    pub(crate) fn add_secret(&self, secret: Secret) {
        let mut secrets = self.secrets.lock();
        if secrets.last().is_none_or(|last| last.place < secret.place) {
            secrets.push(secret);
        }
    }

    /// Discards the secrets found so far; the next reader adds them again.
    pub(crate) fn forget_secrets(&self) {
        let mut secrets = self.secrets.lock();
        secrets.clear();
    }

    pub(crate) fn secrets(&self) -> Vec<Secret> {
        let secrets = self.secrets.lock();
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
    use std::assert_matches;

    use super::*;
    use crate::traffic::capture::Input;
    use std::io::Write;

    #[test]
    fn reads_a_truncated_file_up_to_its_new_end() {
        let mut file = tempfile::NamedTempFile::new().unwrap();
        let head = [0xd4, 0xc3, 0xb2, 0xa1, 2, 0, 4, 0];
        file.write_all(&head).unwrap();
        file.write_all(&[0; 100_000]).unwrap();
        let input = Input::File(file.path().to_owned());
        let scheduler = SpoolScheduler::new(1, None);
        let content = Content::open(&input, 0, &scheduler).unwrap();
        let source = Source::new(content, &scheduler).unwrap();
        source.check_length();
        assert_eq!(source.filled().0, 100_008);
        file.as_file().set_len(5000).unwrap();
        source.check_length();
        assert_eq!(source.bytes_from(4990).len(), 10);
        assert_matches!(source.failure(), Some(CaptureWarning::Read { .. }));
    }
}
