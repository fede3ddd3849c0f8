//! Opens captures and indexes them, either completely or as far as a command needs.

use std::{
    ops::RangeInclusive,
    path::{Path, PathBuf},
    slice,
    sync::mpsc::{self, RecvTimeoutError},
    thread,
    time::Duration,
};

use anyhow::{Context, anyhow};

use super::{
    capture_notes, input_kind::Traffic, interrupt::Interrupt, output::Output, paste_input,
    progress::IndexProgress,
};
use crate::analysis::history::waits::Transfer;
use crate::analysis::query::Filter;
use crate::cli::args::InputArgs;
use crate::parallel;
use crate::source::session::{
    Capture, Exchange, Finder, Index, KeyLogError, KeyLogFile, Options, Session, read_topic_ids,
};
use crate::traffic::capture::{Error, WindowSize};

/// How often the progress bar is updated and signals are checked.
const TICK_INTERVAL: Duration = Duration::from_millis(50);

/// How often a partial index is checked for the requested exchanges.
const POLL_INTERVAL: Duration = Duration::from_millis(2);

/// Captures up to this size are always indexed completely. That is fast, and later messages may
/// resolve the topic ids of earlier ones.
const MAX_SMALL_CAPTURE_BYTES: u64 = 64 << 20;

/// How inputs that may grow are read.
#[derive(Clone, Copy, Debug, Default)]
pub(in crate::cli) struct InputMode {
    /// Whether growing files are followed, and new ones picked up, until an interrupt.
    pub follows: bool,
    /// `None` to keep all traffic.
    pub window: Option<WindowSize>,
}

/// Opens files, directories and patterns without indexing them.
fn open(
    paths: &[PathBuf],
    args: &InputArgs,
    reading: InputMode,
    output: &mut Output,
) -> anyhow::Result<Session> {
    if paths.iter().filter(|path| *path == Path::new("-")).count() > 1 {
        return Err(anyhow!("standard input is given more than once but can only be read once"));
    }
    args.auxiliary.input_files(paths, None).check_stdout()?;
    new_session(args, output, || {
        let finder = Finder::new(paths);
        Ok(if !reading.follows {
            Capture::open(finder.find()?, reading.window)?
        } else {
            Capture::follow(finder, reading.window)?
        })
    })
}

/// Like [`open`], but also accepts a text dump, and prints how it was converted.
pub(in crate::cli) fn open_capture_or_dump(
    paths: &[PathBuf],
    args: &InputArgs,
    reading: InputMode,
    output: &mut Output,
) -> anyhow::Result<Session> {
    open_traffic(Traffic::read(paths, reading.follows)?, args, reading, output)
}

/// Opens captures or a dump. A paste fails with the error that says what it is instead.
pub(in crate::cli) fn open_traffic(
    traffic: Traffic<'_>,
    args: &InputArgs,
    reading: InputMode,
    output: &mut Output,
) -> anyhow::Result<Session> {
    match traffic {
        Traffic::Capture(paths) => open(paths, args, reading, output),
        Traffic::Dump(path, dump) => {
            for note in &dump.notes {
                output.note(&format!("{}: {note}", paste_input::name(path)));
            }
            open_bytes(path, dump.bytes, args, output)
        }
        Traffic::Paste(path, _) if path.is_file() => {
            open(slice::from_ref(path), args, reading, output)
        }
        Traffic::Paste(path, text) => open_bytes(path, text, args, output),
    }
}

/// Opens the capture in `bytes`, which came from `path`.
pub(in crate::cli) fn open_bytes(
    path: &Path,
    bytes: Vec<u8>,
    args: &InputArgs,
    output: &mut Output,
) -> anyhow::Result<Session> {
    let name = paste_input::name(path);
    let capture = Capture::from_bytes(vec![bytes]).map_err(|error| match error {
        Error::NotCapture { found, .. } => Error::NotCapture { name, found },
        Error::Refused { why, .. } => Error::Refused { name, why },
        other => other,
    })?;
    new_session(args, output, || Ok(capture))
}

/// Reads the auxiliary files first, since opening a pipe waits for its first bytes.
pub(super) fn new_session(
    args: &InputArgs,
    output: &mut Output,
    open_capture: impl FnOnce() -> anyhow::Result<Capture>,
) -> anyhow::Result<Session> {
    let opened = args.auxiliary.keylog.iter().map(|path| KeyLogFile::open_unfinished(path));
    let (keylogs, errors_unless_live): (Vec<_>, Vec<_>) =
        opened.collect::<Result<_, _>>().context("--keylog")?;
    let keylog = keylogs.into_iter().reduce(KeyLogFile::and);
    let options = Options { ports: args.port.clone(), keylog, ..Options::default() };
    let cluster = read_topic_ids(&args.auxiliary.topic_ids).context("--topic-ids")?;
    let capture = open_capture()?;
    output.left_out.watch(capture.limit_report());
    // The key log of an idle broker is empty.
    let has_secrets = errors_unless_live.iter().any(Option::is_none);
    let is_fatal =
        |error: &KeyLogError| !has_secrets || !matches!(error, KeyLogError::Nothing { .. });
    if !capture.is_live()
        && let Some(error) = errors_unless_live.into_iter().flatten().find(is_fatal)
    {
        return Err(error).context("--keylog");
    }
    Ok(Session::new(capture, options).with_cluster(cluster))
}

/// Opens and completely indexes `paths`, then prints notes about the capture to standard error. For
/// a pipe, an interrupt counts as the end of input.
pub(in crate::cli) fn index(
    paths: &[PathBuf],
    args: &InputArgs,
    output: &mut Output,
) -> anyhow::Result<Session> {
    let session = index_quietly(paths, args, output)?;
    capture_notes::print(&session, output);
    Ok(session)
}

/// Like [`index`], for commands that report capture problems themselves.
pub(in crate::cli) fn index_quietly(
    paths: &[PathBuf],
    args: &InputArgs,
    output: &mut Output,
) -> anyhow::Result<Session> {
    let session = open_capture_or_dump(paths, args, InputMode::default(), output)?;
    if session.capture().is_live() {
        run_in_background(&session, |done| wait_for_end(&session, done))?
    } else {
        run_to_end(&session)
    }
    Ok(session)
}

/// Opens `paths` and indexes until the given exchanges are complete. Small captures are indexed
/// completely.
pub(in crate::cli) fn index_up_to(
    paths: &[PathBuf],
    args: &InputArgs,
    numbers: &[RangeInclusive<usize>],
    output: &mut Output,
) -> anyhow::Result<Session> {
    let session = open_capture_or_dump(paths, args, InputMode::default(), output)?;
    if !run_if_small(&session) {
        run_up_to(&session, numbers);
    }
    capture_notes::print(&session, output);
    Ok(session)
}

/// Indexes the capture completely if it is small. Returns whether it was.
fn run_if_small(session: &Session) -> bool {
    let capture = session.capture();
    while !capture.is_settled() {
        capture.settle(TICK_INTERVAL);
    }
    let size = capture.settled_size();
    let is_small = size.is_some_and(|size| size <= MAX_SMALL_CAPTURE_BYTES);
    if is_small {
        run_to_end(session);
    }
    is_small
}

/// Indexes until the given exchanges have their responses and topic names. What limited a slow
/// transfer is known only at the end of its connection.
fn run_up_to(session: &Session, numbers: &[RangeInclusive<usize>]) {
    let bounds = || numbers.iter().map(|range| (*range.start(), *range.end()));
    let new_condition = || {
        let mut missing: Vec<(usize, usize)> = bounds().collect();
        move |index: &Index| {
            let is_final = |exchange: Exchange| {
                let awaits_timeline = index.timeline(exchange.connection).is_none()
                    && Transfer::slow(index, &exchange).is_some();
                !awaits_timeline && !awaits_name(session, index, &exchange)
            };
            missing.retain_mut(|(from, to)| {
                while *from <= *to && complete_exchange(index, *from).is_some_and(is_final) {
                    *from += 1;
                }
                *from <= *to
            });
            missing.is_empty()
        }
    };
    run_until(session, new_condition);
}

/// Indexes until `limit` complete exchanges match `filter`. Small captures are indexed completely.
pub(in crate::cli) fn run_up_to_limit(session: &Session, filter: Option<&Filter>, limit: usize) {
    if run_if_small(session) {
        return;
    }
    run_until(session, || {
        let (mut n, mut n_matched) = (1, 0);
        move |index: &Index| {
            while n_matched < limit {
                let Some(exchange) = complete_exchange(index, n) else {
                    return false;
                };
                let is_match =
                    filter.is_none_or(|filter| filter.matches(session, index, &exchange));
                let needs_name = is_match || filter.is_some_and(Filter::depends_on_names);
                if needs_name && awaits_name(session, index, &exchange) {
                    return false;
                }
                n += 1;
                n_matched += usize::from(is_match);
            }
            true
        }
    });
}

/// Exchange `n`, if it can no longer change.
fn complete_exchange(index: &Index, n: usize) -> Option<Exchange> {
    index.exchange(n).filter(Exchange::is_complete)
}

/// Whether to keep reading to resolve one of the exchange's topic ids. Never true for a pipe, which
/// may not end.
fn awaits_name(session: &Session, index: &Index, exchange: &Exchange) -> bool {
    index.has_unresolved_topic(exchange) && !session.capture().is_live()
}

/// Indexes until a condition holds and exchange numbers are final. `new_condition` creates a
/// stateful predicate over the growing index, and is called again if exchanges are renumbered.
fn run_until<W: FnMut(&Index) -> bool>(session: &Session, new_condition: impl Fn() -> W) {
    run_in_background(session, |done| {
        thread::scope(|scope| {
            let mut prescan = Some(parallel::spawn(scope, || session.prescan()));
            let mut condition = new_condition();
            let mut was_settled = false;
            let mut bar = IndexProgress::new(session);
            while !done.wait(POLL_INTERVAL) {
                // Read this before the index: once it is true, any renumbering has finished.
                let is_settled = session.is_numbering_final();
                if is_settled != was_settled {
                    was_settled = is_settled;
                    condition = new_condition();
                }
                let index = session.index();
                let is_satisfied = condition(&index);
                if is_satisfied && is_settled {
                    session.abandon();
                    break;
                }
                if is_satisfied && let Some(prescan) = prescan.take() {
                    // Holding the index lock pauses indexing, so only the timestamp scan runs.
                    prescan();
                }
                drop(index);
                bar.tick();
            }
        });
    });
}

/// A handle for waiting until indexing has finished.
#[derive(Debug)]
pub(in crate::cli) struct IndexingDone(mpsc::Receiver<()>);

impl IndexingDone {
    /// Waits up to `timeout`. Returns whether indexing has finished.
    pub(in crate::cli) fn wait(&self, timeout: Duration) -> bool {
        !matches!(self.0.recv_timeout(timeout), Err(RecvTimeoutError::Timeout))
    }
}

/// Indexes `session` on another thread while `meanwhile` runs on this one.
pub(in crate::cli) fn run_in_background<T>(
    session: &Session,
    meanwhile: impl FnOnce(&IndexingDone) -> T,
) -> T {
    let mut digest = session.summariser();
    let (sender, receiver) = mpsc::channel();
    thread::scope(|scope| {
        scope.spawn(move || {
            session.run(&mut digest);
            drop(sender);
        });
        meanwhile(&IndexingDone(receiver))
    })
}

/// Indexes `session` completely, with a progress bar on a terminal. Indexing stays on the calling
/// thread because glibc grows other threads' heaps page by page, at the cost of a system call every
/// few connections.
pub(in crate::cli) fn run_to_end(session: &Session) {
    let (sender, receiver) = mpsc::channel();
    thread::scope(|scope| {
        // Without its thread, there is only no progress bar.
        drop(thread::Builder::new().spawn_scoped(scope, || {
            let (done, mut bar) = (IndexingDone(receiver), IndexProgress::new(session));
            while !done.wait(TICK_INTERVAL) {
                bar.tick();
            }
        }));
        session.run(&mut session.summariser());
        drop(sender);
    });
}

/// Waits for live input to end or be interrupted, showing progress meanwhile.
pub(in crate::cli) fn wait_for_end(session: &Session, done: &IndexingDone) -> anyhow::Result<()> {
    let mut interrupt = Interrupt::register()?;
    let mut bar = IndexProgress::new(session);
    while !done.wait(TICK_INTERVAL) {
        bar.tick();
        interrupt.poll(session);
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A capture with a few exchanges followed by `n` packets of another protocol.
    fn padded(n: usize) -> Session {
        let sample = concat!(env!("CARGO_MANIFEST_DIR"), "/samples/topics.pcap");
        let mut bytes = std::fs::read(sample).unwrap();
        // One minute after the first packet.
        let mut time = u32::from_le_bytes(bytes[24..28].try_into().unwrap());
        time += 60;
        let mut record = [time, 0, 60, 60].map(u32::to_le_bytes).concat();
        record.resize(16 + 60, 0);
        bytes.extend(record.repeat(n));
        let capture = Capture::from_bytes(vec![bytes]).unwrap();
        Session::new(capture, Options::default())
    }

    #[test]
    fn stops_reading_once_exchanges_are_complete() {
        let session = padded(500_000);
        run_up_to(&session, slice::from_ref(&(1..=2)));
        assert!(session.index().exchange(2).unwrap().is_complete());
        let progress = session.progress();
        assert!(progress.done < progress.total, "{progress:?}");
        // A missing exchange causes the entire capture to be read.
        let session = padded(1_000);
        run_up_to(&session, slice::from_ref(&(1..=100_000)));
        let progress = session.progress();
        assert_eq!(progress.done, progress.total);
    }
}
