//! Reads packets from pcap and pcapng files and pipes, plain, compressed or in an archive.
//!
//! A [`Capture`] holds the memory-mapped inputs, whose formats are detected from their content. A
//! [`PacketReader`] yields their [`Packet`]s, merged by time and numbered from 1. Damage within a
//! capture produces a [`Note`]; an [`Error`] means that an entire input is unusable.
//!
//! Invariant: the bytes at a [`FileOffset`] never change or move while the [`Capture`] lives, so
//! higher layers store offsets instead of copies. With a window, old bytes cease to be readable.

mod annotation;
mod error;
mod exported_pdu;
mod file_offset;
mod follow;
mod format;
mod input;
mod live;
mod loss;
mod made_up;
mod note;
mod reader;
mod reset_cause;
mod window;
mod writer;

#[cfg(test)]
mod tests;

pub use error::Error;
pub use file_offset::{FileOffset, Piece};
pub(crate) use format::{Codec, SNIFF_LEN, broker_text_file, file_type, with_article};
pub use format::{Format, may_be_capture};
pub(crate) use input::limits::{LimitReport, parse_size, size_text};
pub use input::{BOOKMARKS_EXTENSION, Finder, FoundInputs, Input, MappedFile, Secret};
pub(crate) use input::{InputFiles, Map, Peeked, StandardInput, WindowSize};
pub(crate) use live::{
    CopyOptions, LiveCapture, LiveMonitor, LiveOptions, LiveSource, LiveStatus, PacketFeed,
};
pub(crate) use made_up::{InitialSeqs, MadeUpSegment, SegmentKind};
pub use note::{CaptureWarning, Note};
pub use reader::PacketReader;
pub(crate) use reset_cause::{Failure, FailureKind, ResetCause};
pub(crate) use window::Horizon;
pub use writer::{CaptureWriter, WriterProfile};

use std::collections::BTreeMap;
use std::fmt;
use std::io;
use std::net::IpAddr;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, OnceLock};
use std::thread;
use std::time::Duration;

use follow::Follower;
use input::{Content, DerivedStore, Opened, Rereads, Source, SpoolScheduler};
use reader::{Checkpoints, first_packet_time};
use window::Horizons;

/// A link-layer header type, by its registered number (<https://www.tcpdump.org/linktypes.html>).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct LinkType(pub u16);

impl fmt::Display for LinkType {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let name = match self.0 {
            105 => "IEEE 802.11",
            127 => "IEEE 802.11 with radiotap",
            147..=162 => "reserved for private use",
            187 | 201 => "Bluetooth",
            189 | 220 | 249 => "USB",
            195 | 215 | 230 | 283 => "IEEE 802.15.4",
            227 => "CAN",
            252 => "Wireshark upper PDU",
            253 => "netlink",
            _ => return write!(f, "{}", self.0),
        };
        write!(f, "{} ({name})", self.0)
    }
}

/// One captured packet.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Packet<'a> {
    /// Position in the merged capture, counting from 1.
    pub number: u64,
    /// Position in the packet's own file, counting from 1.
    pub number_in_file: u64,
    /// Nanoseconds since 1970-01-01 UTC.
    pub time: i64,
    /// The type of the first header.
    pub link: LinkType,
    /// The bytes that were captured.
    pub bytes: &'a [u8],
    /// Length on the wire. It exceeds `bytes.len()` if the snap length truncated the packet.
    pub original_len: u32,
    /// Where a reader can resume at this packet: the record's offset, or the packet number if
    /// inputs are merged. Increases from packet to packet.
    pub record: FileOffset,
    /// Offset of the pcap record or pcapng block in its file.
    pub header: FileOffset,
    /// Offset of `bytes`.
    pub place: FileOffset,
}

impl Packet<'_> {
    /// A complete packet that is in no input, for writing.
    pub(crate) fn made_up(time: i64, link: LinkType, bytes: &[u8]) -> Packet<'_> {
        Packet {
            number: 0,
            number_in_file: 0,
            time,
            link,
            bytes,
            original_len: bytes.len() as u32,
            record: FileOffset::default(),
            header: FileOffset::default(),
            place: FileOffset::default(),
        }
    }
}

/// The result of reading the next packet.
#[derive(Debug)]
pub enum Step<'a> {
    /// The next packet.
    Packet(Packet<'a>),
    /// The input has no more data yet, but may grow.
    Pending,
    /// The end of the capture.
    End,
}

/// A set of open inputs that are read as one capture.
#[derive(Debug)]
pub struct Capture {
    /// Sorted by first packet time. Followed files are appended as they are found.
    sources: Vec<OnceLock<Box<Source>>>,
    n_sources: AtomicUsize,
    /// Why inputs were skipped.
    skipped: Vec<Error>,
    checkpoints: Checkpoints,
    scheduler: Arc<SpoolScheduler>,
    follower: Option<Follower>,
    derived: DerivedStore,
    rereads: Rereads,
    horizons: Horizons,
    monitor: Option<LiveMonitor>,
}

impl Capture {
    /// Opens the inputs. Compressed files and pipes are spooled to temporary files by background
    /// threads, so this returns once each file's first packet and each pipe's first bytes are
    /// available. An archive contributes every capture in it. If the only input is a pipe, reading
    /// it pauses at the size of `window` until packets are discarded.
    ///
    /// # Errors
    /// An input is unreadable, or is neither pcap nor pcapng. Empty inputs are skipped unless all
    /// are empty.
    pub(crate) fn open(inputs: FoundInputs, window: Option<WindowSize>) -> Result<Capture, Error> {
        let FoundInputs { inputs, left_out: mut skipped } = inputs;
        crate::platform::raise_file_limit(inputs.len());
        let scheduler = SpoolScheduler::new(inputs.len(), window.filter(|_| inputs.len() == 1));
        let mut sources = Vec::new();
        for (rank, input) in inputs.iter().enumerate() {
            let content = Content::open(input, rank, &scheduler);
            let opened = content.and_then(|content| Opened::new(content, &scheduler));
            match (opened, input) {
                (Ok(opened), _) => {
                    for source in opened.sources {
                        sources.push(exported_pdu::convert(source, &scheduler)?);
                    }
                    skipped.extend(opened.skipped);
                }
                (Err(error @ Error::Empty { .. }), _) => skipped.push(error),
                (
                    Err(
                        error @ (Error::NotCapture { .. }
                        | Error::Decompress { .. }
                        | Error::NothingFound { .. }
                        | Error::Read { .. }
                        | Error::Sealed { .. }
                        | Error::Refused { .. }),
                    ),
                    Input::Found(_),
                ) => skipped.push(error),
                (Err(error), _) => return Err(error),
            }
        }
        if sources.is_empty() && !skipped.is_empty() {
            return Err(skipped.swap_remove(0));
        }
        Ok(Capture::from_sources(sources, scheduler)?.with_skipped(skipped))
    }

    /// Opens the files that `finder` finds now or later, and reads each as it grows until its
    /// successor appears. The files are spooled like pipes, with `window` as for [`Capture::open`].
    ///
    /// # Errors
    /// An input is unreadable, compressed, or neither pcap nor pcapng.
    pub(crate) fn follow(finder: Finder, window: Option<WindowSize>) -> Result<Capture, Error> {
        Follower::open(finder, window)
    }

    /// Opens a stream that is read like standard input.
    pub(crate) fn from_pipe(
        name: String,
        pipe: impl io::Read + Send + 'static,
        window: Option<WindowSize>,
    ) -> Result<Capture, Error> {
        let scheduler = SpoolScheduler::new(1, window);
        let source = Source::new(Content::live(name, pipe, &scheduler)?, &scheduler)?;
        Capture::from_sources(vec![source], scheduler)
    }

    /// Opens a complete, uncompressed capture that no other process can change.
    pub(crate) fn from_file(name: &str, file: &std::fs::File) -> Result<Capture, Error> {
        let scheduler = SpoolScheduler::new(1, None);
        let source = Source::new(Content::from_file(name.to_owned(), file)?, &scheduler)?;
        Capture::from_sources(vec![source], scheduler)
    }

    /// Opens in-memory inputs.
    ///
    /// # Errors
    /// An input is neither pcap nor pcapng.
    pub fn from_bytes(inputs: Vec<Vec<u8>>) -> Result<Capture, Error> {
        let scheduler = SpoolScheduler::new(inputs.len(), None);
        let (mut sources, mut skipped) = (Vec::new(), Vec::new());
        for (number, bytes) in (1..).zip(inputs) {
            let content = Content::from_bytes(format!("input {number}"), bytes, &scheduler)?;
            let opened = Opened::new(content, &scheduler)?;
            sources.extend(opened.sources);
            skipped.extend(opened.skipped);
        }
        Ok(Capture::from_sources(sources, scheduler)?.with_skipped(skipped))
    }

    /// Sorts the inputs by their first packet.
    fn from_sources(
        mut sources: Vec<Source>,
        scheduler: Arc<SpoolScheduler>,
    ) -> Result<Capture, Error> {
        if sources.len() > file_offset::MAX_INPUTS {
            return Err(Error::TooManyInputs { found: sources.len() });
        }
        if sources.len() > 1 {
            for source in &mut sources {
                let time = first_packet_time(source);
                source.set_first_time(time);
                // Their offsets were recorded before the input's index was known.
                source.forget_secrets();
            }
            // Inputs without packets, and pipes that have none yet, sort last.
            sources.sort_by_key(|source| (source.first_time().is_none(), source.first_time()));
        }
        Ok(Capture {
            n_sources: AtomicUsize::new(sources.len()),
            sources: sources.into_iter().map(|source| OnceLock::from(Box::new(source))).collect(),
            skipped: Vec::new(),
            monitor: None,
            checkpoints: Checkpoints::default(),
            scheduler,
            follower: None,
            derived: DerivedStore::default(),
            rereads: Rereads::default(),
            horizons: Horizons::default(),
        })
    }

    /// Notes the inputs that were `skipped`. If one may be a capture, this one is incomplete.
    fn with_skipped(mut self, skipped: Vec<Error>) -> Capture {
        if let Some(name) = skipped.iter().find_map(Error::lost_capture) {
            self.limit_report().record("the input", &format_args!("{name} cannot be read"));
        }
        self.skipped = skipped;
        self
    }

    /// Names of the inputs, in order.
    pub fn names(&self) -> impl Iterator<Item = &str> {
        self.sources().map(Source::name)
    }

    /// Name of the input that contains `place`.
    pub fn name(&self, place: FileOffset) -> &str {
        self.source(place.file()).map_or("", Source::name)
    }

    /// Why inputs were skipped.
    pub fn skipped_inputs(&self) -> &[Error] {
        &self.skipped
    }

    /// Whether one of the inputs was skipped or not read to its end.
    pub(crate) fn limit_report(&self) -> &LimitReport {
        &self.scheduler.limit_report
    }

    /// Whether a followed file grew after it was taken to have been rotated, as far as that is known.
    pub(crate) fn has_outgrown_file(&self) -> bool {
        self.follower.as_ref().is_some_and(Follower::has_outgrown_file)
    }

    /// Looks once more for such a file.
    pub(crate) fn check_rotated_files(&self) {
        if let Some(follower) = &self.follower {
            follower.check_rotated_files(self);
        }
    }

    /// The `len` bytes at `place`, or fewer if the input ends first.
    pub fn bytes(&self, place: FileOffset, len: usize) -> &[u8] {
        if place.is_derived() {
            let rest = self.derived.bytes_from(place.offset());
            return rest.get(..len).unwrap_or(rest);
        }
        let Some(source) = self.source(place.file()) else {
            return &[];
        };
        let rest = source.bytes_from(place.offset());
        rest.get(..len).unwrap_or(rest)
    }

    /// Stores decrypted bytes and returns their offset.
    ///
    /// # Errors
    /// The temporary file cannot be created or written, or would exceed the spool limit.
    pub fn store_derived(&self, bytes: &[u8]) -> io::Result<FileOffset> {
        self.derived
            .add(bytes, &self.scheduler, self.window())
            .inspect_err(|error| self.limit_report().record("TLS traffic", error))
    }

    /// Detects files that another process has truncated. Call it before accessing their bytes.
    pub fn check_lengths(&self) {
        self.sources().for_each(Source::check_length);
    }

    /// Like [`Capture::check_lengths`], but cheap enough to call before every message.
    pub(crate) fn before_reread(&self) {
        if self.rereads.is_length_check_due() {
            self.check_lengths();
        }
    }

    /// Records reads, each as an input and an offset in it, and releases all mapped pages once
    /// several megabytes are resident. This bounds memory for any order of access.
    pub(crate) fn after_reread(&self, reads: impl Iterator<Item = (usize, u64)>) {
        if self.rereads.record(reads) {
            self.sources().for_each(Source::release_pages);
            self.derived.release_pages();
        }
    }

    /// Total size of the inputs so far, and whether it is final.
    pub fn size(&self) -> (u64, bool) {
        self.sources().fold((0, true), |(sum, done), source| {
            let (len, complete) = source.filled();
            (sum + len, done && complete)
        })
    }

    /// Whether [`Capture::settled_size`] has reached its final value.
    pub fn is_settled(&self) -> bool {
        self.is_live() || self.sources().all(|source| source.settled().is_some())
    }

    /// Waits for a compressed input of unknown size to make progress, or until the timeout.
    pub fn settle(&self, timeout: Duration) {
        let unsettled = self.sources().find(|source| source.settled().is_none());
        if let Some(source) = unsettled {
            source.wait(timeout);
        }
    }

    /// Total size of the inputs; `None` for pipes, followed files, and compressed inputs of more
    /// than 64 MiB. Deterministic once [`Capture::is_settled`].
    pub fn settled_size(&self) -> Option<u64> {
        if self.is_live() {
            return None;
        }
        self.sources().map(|source| source.settled().flatten()).sum()
    }

    /// Whether an input is a pipe or a followed file, and so may grow indefinitely.
    pub fn is_live(&self) -> bool {
        self.follower.is_some() || self.sources().any(Source::is_live)
    }

    /// Whether any input is pcapng, which can embed secrets.
    pub fn may_carry_secrets(&self) -> bool {
        self.sources().any(|source| source.format() == Format::Pcapng)
    }

    /// Whether several inputs are merged, so that record offsets are not in packet order.
    pub fn is_merged(&self) -> bool {
        self.follower.is_some() || self.n_sources() != 1
    }

    /// Waits for one input to grow, after checking for new files to follow.
    fn wait_for(&self, file: usize, timeout: Duration) {
        if let Some(follower) = &self.follower {
            follower.poll(self);
        }
        match self.source(file) {
            Some(source) => source.wait(timeout),
            // The next file of a rotation does not exist yet.
            None => thread::sleep(timeout),
        }
    }

    /// Whether the inputs are followed files.
    pub(crate) fn is_following(&self) -> bool {
        self.follower.is_some()
    }

    /// A host's name from the name resolution blocks read so far.
    pub fn host(&self, address: IpAddr) -> Option<String> {
        self.sources().find_map(|source| source.host(address))
    }

    /// Each address that has a [name](Capture::host), with that name.
    pub(crate) fn hosts(&self) -> BTreeMap<IpAddr, String> {
        let mut hosts = BTreeMap::new();
        for (address, name) in self.sources().flat_map(Source::host_names) {
            hosts.entry(address).or_insert(name);
        }
        hosts
    }

    /// The decryption secrets in the blocks read so far.
    pub fn secrets(&self) -> Vec<Secret> {
        self.sources().flat_map(Source::secrets).collect()
    }

    fn sources(&self) -> impl Iterator<Item = &Source> {
        (0..self.n_sources()).filter_map(|file| self.source(file))
    }

    fn source(&self, file: usize) -> Option<&Source> {
        self.sources.get(file)?.get().map(Box::as_ref)
    }

    fn n_sources(&self) -> usize {
        self.n_sources.load(Ordering::Acquire)
    }

    /// Time of an input's first packet; `None` for inputs that are read after all others.
    fn first_time(&self, file: usize) -> Option<i64> {
        self.source(file)?.first_time()
    }

    fn checkpoints(&self) -> &Checkpoints {
        &self.checkpoints
    }
}
