//! Follows captures that are still being written, including their rotation into new files.
//!
//! Explicitly named files are all followed concurrently. Among files from a directory or pattern,
//! the newest of each series is followed, because a rotating writer closes one file before it starts
//! the next. An older one is followed until it is idle, because a name alone does not show rotation.

use std::collections::{BTreeMap, VecDeque};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock};
use std::thread;
use std::time::{Duration, Instant};

use parking_lot::Mutex;

use super::file_offset::MAX_INPUTS;
use super::input::{
    Content, Finder, FollowedFile, Input, Source, SpoolScheduler, ensure_followable,
};
use super::reader::first_packet_time;
use super::{Capture, Error, WindowSize, exported_pdu};

/// How often to search for new files.
const POLL_INTERVAL: Duration = Duration::from_millis(500);

/// Series followed concurrently. Each idle one briefly delays the others.
const MAX_SERIES: usize = 16;

/// Discovers new files for a followed capture.
#[derive(Debug)]
pub(super) struct Follower {
    state: Mutex<FollowerState>,
    has_outgrown_file: AtomicBool,
}

#[derive(Debug)]
struct FollowerState {
    finder: Finder,
    rotation: Rotation,
    next_poll: Instant,
}

/// The files found in directories or by patterns.
#[derive(Debug, Default)]
struct Rotation {
    /// The newest file of each series, most recent last.
    open: VecDeque<Arc<FollowedFile>>,
    superseded: BTreeMap<PathBuf, Arc<FollowedFile>>,
}

impl Rotation {
    /// Adds a file, which supersedes the one before it in its series.
    fn add(&mut self, file: Arc<FollowedFile>) {
        let own_series = series(file.path());
        let predecessor = self.open.iter().position(|other| series(other.path()) == own_series);
        let predecessor = predecessor.or((self.open.len() >= MAX_SERIES).then_some(0));
        if let Some(predecessor) = predecessor.and_then(|idx| self.open.remove(idx)) {
            predecessor.supersede();
            self.superseded.insert(predecessor.path().to_owned(), predecessor);
        }
        self.superseded.remove(file.path());
        self.open.push_back(file);
    }
}

/// The name shared by the files of one rotation: the path without counters and timestamps. tcpdump
/// appends a number, while timestamps and dumpcap's counters have several digits. The single digit
/// in `eth0.pcap` is kept.
fn series(path: &Path) -> PathBuf {
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    let name: Vec<char> = name.trim_end_matches(|c: char| c.is_ascii_digit()).chars().collect();
    let runs = name.chunk_by(|a, b| a.is_ascii_digit() && b.is_ascii_digit());
    let name: String = runs.filter(|run| run.len() == 1).flatten().collect();
    path.with_file_name(name)
}

impl Follower {
    /// Opens the existing files and prepares to watch for more.
    ///
    /// # Errors
    /// A file is unreadable or compressed, or there is none.
    pub(super) fn open(mut finder: Finder, window: Option<WindowSize>) -> Result<Capture, Error> {
        // tcpdump creates its file immediately but writes only when its buffer is full.
        while matches!(finder.find(), Err(Error::NothingFound { .. })) && finder.has_empty_file() {
            thread::sleep(POLL_INTERVAL);
        }
        let found = finder.find()?;
        let mut skipped = found.left_out;
        let n_inputs = found.inputs.len();
        for input in &found.inputs {
            let (path, is_found) = match input {
                Input::File(path) => (path, false),
                Input::Found(path) => (path, true),
                Input::Stdin => return Err(Error::FollowStdin),
            };
            if let Err(error) = ensure_followable(path) {
                if !is_found {
                    return Err(error);
                }
                skipped.push(error);
            }
        }
        let scheduler = SpoolScheduler::new(MAX_INPUTS, window.map(WindowSize::halved));
        // Files without packets are new or empty, so they sort last.
        let mut paths = finder.new_files();
        if n_inputs > 1 {
            paths.sort_by_cached_key(|path| {
                let time = first_time(path, &scheduler);
                (time.is_none(), time)
            });
        }
        if let (true, [Input::File(path)]) = (paths.is_empty(), found.inputs.as_slice()) {
            // Opening the file waits for its first bytes or reports what it is.
            paths.push(path.clone());
        }
        crate::platform::raise_file_limit(usize::MAX);
        let mut rotation = Rotation::default();
        let mut sources = Vec::new();
        for path in paths {
            let is_named = found
                .inputs
                .iter()
                .any(|input| matches!(input, Input::File(named) if *named == path));
            let file = FollowedFile::new(path);
            sources.push(OnceLock::from(Box::new(follow(&file, &scheduler)?)));
            if !is_named {
                rotation.add(file);
            }
        }
        if sources.is_empty() {
            return Err(skipped.pop().unwrap_or(Error::NothingFound {
                name: "the input to follow".to_owned(),
                n_others: 0,
            }));
        }
        let n_sources = sources.len();
        sources.resize_with(MAX_INPUTS, OnceLock::new);
        let mut capture = Capture::from_sources(Vec::new(), scheduler)?;
        capture.sources = sources;
        capture.n_sources.store(n_sources, Ordering::Release);
        let state = FollowerState { finder, rotation, next_poll: Instant::now() + POLL_INTERVAL };
        capture.follower = Some(Follower { state: state.into(), has_outgrown_file: false.into() });
        Ok(capture.with_skipped(skipped))
    }

    pub(super) fn has_outgrown_file(&self) -> bool {
        self.has_outgrown_file.load(Ordering::Relaxed)
    }

    /// Reports the capture as incomplete if a file grew after it was no longer followed.
    pub(super) fn check_rotated_files(&self, capture: &Capture) {
        let state = self.state.lock();
        if let Some(file) = state.rotation.superseded.values().find(|it| it.n_unread() > 0) {
            let cause = format!(
                "it grew by {} bytes after another file appeared to replace it in a rotation; name \
                 the files individually to follow them all",
                file.n_unread()
            );
            capture.limit_report().record(&file.name(), &cause);
            self.has_outgrown_file.store(true, Ordering::Relaxed);
        }
    }

    /// Opens new files, at most once per [`POLL_INTERVAL`].
    pub(super) fn poll(&self, capture: &Capture) {
        let mut state = self.state.lock();
        if Instant::now() < state.next_poll {
            return;
        }
        for path in state.finder.new_files() {
            let file = FollowedFile::new(path);
            let n_sources = capture.n_sources();
            let Some(slot) = capture.sources.get(n_sources) else {
                return capture
                    .limit_report()
                    .record(&file.name(), &Error::TooManyInputs { found: n_sources + 1 });
            };
            let source = match follow(&file, &capture.scheduler) {
                Ok(source) => source,
                Err(Error::Spool { name, source }) => {
                    return capture.limit_report().record(&name, &source);
                }
                // The file has been deleted again.
                Err(_) => continue,
            };
            if slot.set(Box::new(source)).is_ok() {
                capture.n_sources.store(n_sources + 1, Ordering::Release);
                state.rotation.add(file);
            }
        }
        state.next_poll = Instant::now() + POLL_INTERVAL;
        drop(state);
        self.check_rotated_files(capture);
    }
}

fn follow(file: &Arc<FollowedFile>, scheduler: &Arc<SpoolScheduler>) -> Result<Source, Error> {
    exported_pdu::convert(Source::follow(file, scheduler)?, scheduler)
}

/// Time of a file's first packet, if one has been written.
fn first_time(path: &Path, scheduler: &Arc<SpoolScheduler>) -> Option<i64> {
    let content = Content::open(&Input::File(path.to_owned()), 0, scheduler).ok()?;
    first_packet_time(&Source::new(content, scheduler).ok()?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn series_ignores_counters_and_times_but_not_interfaces() {
        for (a, b, is_same_series) in [
            ("k.pcap", "k.pcap1", true),
            ("eth0.pcap9", "eth0.pcap10", true),
            ("k-2026-01-31T23:59.pcap", "k-2026-02-01T00:00.pcap", true),
            ("k_00001_20260131235900.pcapng", "k_00002_20260201000000.pcapng", true),
            ("eth0.pcap1", "eth1.pcap1", false),
            ("in.pcap", "out.pcap", false),
            ("10/k.pcap", "11/k.pcap", false),
        ] {
            assert_eq!(series(Path::new(a)) == series(Path::new(b)), is_same_series, "{a} {b}");
        }
    }
}
