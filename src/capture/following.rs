//! Captures that are still being written: files as they grow, and the files behind them.
//!
//! Files that are named go on growing side by side. Of those that are found, in a directory or by a
//! pattern, all but the last of a series are over, since a writer that rotates ends one before it
//! begins the next. Their packets are merged by time as far as they are written (see `merge.rs`).

use std::collections::{BTreeMap, VecDeque};
use std::path::{Path, PathBuf};
use std::sync::atomic::Ordering;
use std::sync::{Arc, Mutex, OnceLock, PoisonError};
use std::thread;
use std::time::{Duration, Instant};

use super::fill::Turns;
use super::find::{self, Finder};
use super::follow::Followed;
use super::source::{Input, Source};
use super::{Capture, Error};

/// How often new files are looked for.
const STEP: Duration = Duration::from_millis(500);

/// Files that one run follows: places name no more.
const MAX_FILES: usize = super::place::MAX_INPUTS;

/// Address space is shared out among so many: then each may have 16 GiB.
const FILES_AT_A_TIME: usize = 4096;

/// Series that grow side by side; each that does not holds the others up for a moment.
const MAX_SERIES: usize = 16;

/// Where new files are looked for.
#[derive(Debug)]
pub(super) struct Following(Mutex<Look>);

#[derive(Debug)]
struct Look {
    finder: Finder,
    growing: Growing,
    next: Instant,
}

/// The files that were found.
#[derive(Debug, Default)]
struct Growing {
    /// The last of each series, the latest at the end.
    open: VecDeque<Arc<Followed>>,
    over: BTreeMap<PathBuf, Arc<Followed>>,
}

impl Growing {
    /// Adds a file, and ends the one that it succeeds.
    fn add(&mut self, file: Arc<Followed>) {
        let its = series(file.path());
        let before = self
            .open
            .iter()
            .position(|other| series(other.path()) == its);
        let before = before.or((self.open.len() >= MAX_SERIES).then_some(0));
        if let Some(before) = before.and_then(|idx| self.open.remove(idx)) {
            before.end();
            self.over.insert(before.path().to_owned(), before);
        }
        self.over.remove(file.path());
        self.open.push_back(file);
    }
}

/// What the files of one writer have in common: their names without what counts. tcpdump puts a
/// number at the end, times and the numbers of dumpcap have several digits; the one digit of
/// `eth0.pcap` stays.
fn series(path: &Path) -> PathBuf {
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    let name: Vec<char> = name
        .trim_end_matches(|c: char| c.is_ascii_digit())
        .chars()
        .collect();
    let runs = name.chunk_by(|a, b| a.is_ascii_digit() && b.is_ascii_digit());
    let name: String = runs.filter(|run| run.len() == 1).flatten().collect();
    path.with_file_name(name)
}

impl Following {
    /// Opens all files that are there, and remembers to look for others.
    ///
    /// # Errors
    /// Files that cannot be read or are compressed, and when there is none.
    pub(super) fn open(mut finder: Finder) -> Result<Capture, Error> {
        // tcpdump makes its file at once, and writes to it when its buffer is full.
        while matches!(finder.find(), Err(Error::NothingFound { .. })) && finder.has_empty_file() {
            thread::sleep(STEP);
        }
        let found = finder.find()?;
        let mut left_out = found.left_out;
        let n_inputs = found.inputs.len();
        for input in &found.inputs {
            let (path, is_found) = match input {
                Input::File(path) => (path, false),
                Input::Found(path) => (path, true),
                Input::Stdin => return Err(Error::FollowStdin),
            };
            if let Some(kind) = find::compression(path) {
                let name = path.display().to_string();
                let kind = kind.name();
                let error = Error::FollowCompressed { name, kind };
                if !is_found {
                    return Err(error);
                }
                left_out.push(error);
            }
        }
        let turns = Turns::new(if n_inputs == 1 { 64 } else { FILES_AT_A_TIME });
        // Files without a packet have just begun, or hold none: they stay behind those that
        // were written before.
        let mut paths = finder.fresh();
        if n_inputs > 1 {
            paths.sort_by_cached_key(|path| {
                let time = first_time(path, &turns);
                (time.is_none(), time)
            });
        }
        if let (true, [Input::File(path)]) = (paths.is_empty(), found.inputs.as_slice()) {
            // Its first bytes are waited for, or it is said what it is.
            paths.push(path.clone());
        }
        super::raise_file_limit(usize::MAX);
        let mut growing = Growing::default();
        let mut sources = Vec::new();
        for path in paths {
            let is_named = found
                .inputs
                .iter()
                .any(|input| matches!(input, Input::File(named) if *named == path));
            let file = Followed::new(path);
            sources.push(OnceLock::from(Box::new(Source::follow(&file, &turns)?)));
            if !is_named {
                growing.add(file);
            }
        }
        if sources.is_empty() {
            return Err(left_out.pop().unwrap_or(Error::NothingFound {
                name: "what is to be followed".to_owned(),
                n_others: 0,
            }));
        }
        let n_sources = sources.len();
        sources.resize_with(MAX_FILES, OnceLock::new);
        let mut capture = Capture::of(Vec::new(), turns)?;
        capture.sources = sources;
        capture.n_sources.store(n_sources, Ordering::Release);
        capture.left_out = left_out;
        capture.following = Some(Following(Mutex::new(Look {
            finder,
            growing,
            next: Instant::now() + STEP,
        })));
        Ok(capture)
    }

    /// The files that have grown after they were taken to be over.
    pub(super) fn outgrown(&self) -> Vec<Error> {
        let look = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let outgrown = |file: &Arc<Followed>| {
            let (name, n_unread) = (file.name(), file.n_unread());
            (n_unread > 0).then_some(Error::Outgrown { name, n_unread })
        };
        look.growing.over.values().filter_map(outgrown).collect()
    }

    /// Opens files that are new, now and then.
    pub(super) fn look(&self, capture: &Capture) {
        let mut look = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if Instant::now() < look.next {
            return;
        }
        for path in look.finder.fresh() {
            let file = Followed::new(path);
            // What cannot be opened now has gone again.
            let Ok(source) = Source::follow(&file, &capture.turns) else {
                continue;
            };
            let n_sources = capture.n_sources();
            let Some(slot) = capture.sources.get(n_sources) else {
                return;
            };
            if slot.set(Box::new(source)).is_ok() {
                capture.n_sources.store(n_sources + 1, Ordering::Release);
                look.growing.add(file);
            }
        }
        look.next = Instant::now() + STEP;
    }
}

/// When the first packet of a file was captured, as far as it was written.
fn first_time(path: &Path, turns: &Arc<Turns>) -> Option<i64> {
    let source = Source::open(&Input::File(path.to_owned()), 0, turns).ok()?;
    super::first_time(&source)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn counters_and_times_make_one_series_and_interfaces_two() {
        for (a, b, is_one) in [
            ("k.pcap", "k.pcap1", true),
            ("eth0.pcap9", "eth0.pcap10", true),
            ("k-2026-01-31T23:59.pcap", "k-2026-02-01T00:00.pcap", true),
            (
                "k_00001_20260131235900.pcapng",
                "k_00002_20260201000000.pcapng",
                true,
            ),
            ("eth0.pcap1", "eth1.pcap1", false),
            ("in.pcap", "out.pcap", false),
            ("10/k.pcap", "11/k.pcap", false),
        ] {
            assert_eq!(
                series(Path::new(a)) == series(Path::new(b)),
                is_one,
                "{a} {b}"
            );
        }
    }
}
