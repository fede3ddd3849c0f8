//! Loads and saves the bookmarks of a capture, and finds their exchanges while it is indexed.
//!
//! A bookmark of format version 1 has only the number that release 0.1.0 gave its exchange. The
//! capture is indexed a second time by the rules of that release to get the position.
//!
//! Invariant: a bookmark is shown only on an exchange that it is known to belong to. The others stay
//! detached, and are saved unchanged.

use std::{
    fs::{File, TryLockError},
    ops::Range,
    path::{Path, PathBuf},
    sync::Arc,
    thread,
    time::Duration,
};

use crate::source::session::{Index, Message, NoSummary, Position, Session};
use crate::tui::{App, Bookmarks, list::Anchor};

/// Exchanges that are searched between two frames; this takes about ten milliseconds.
const SEARCH_BATCH: usize = 1 << 18;

/// Another window holds the lock for about a millisecond.
const LOCK_INTERVAL: Duration = Duration::from_millis(5);
const LOCK_ATTEMPTS: usize = 40;

/// The bookmark file of the open capture.
#[derive(Default)]
pub(super) struct BookmarkStore<'s> {
    /// `None` if bookmarks are not persisted.
    file: Option<PathBuf>,
    /// This window's bookmarks when it last read or wrote the file. Only changes since are saved.
    saved: Bookmarks,
    session: Option<&'s Session>,
    first_release: Option<FirstReleaseIndex>,
    phase: Phase,
}

/// How far the search for the exchanges of detached bookmarks has come.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
enum Phase {
    /// Exchanges may still be renumbered, so nothing is searched.
    #[default]
    Numbering,
    /// The search keeps up with a growing index.
    Following(Searched),
    /// The index is complete, and the search goes through the rest of it.
    Finishing(Searched),
    Done,
}

/// The number of exchanges that each of the two passes has searched.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
struct Searched {
    /// For a message that starts at a position.
    starting: usize,
    /// For a message that contains a position, which is the second choice.
    containing: usize,
}

impl<'s> BookmarkStore<'s> {
    /// Reads `file` into `app`. Without a session, the stored numbers are used as they are.
    pub(super) fn open(
        file: Option<&Path>,
        session: Option<&'s Session>,
        app: &mut App,
    ) -> BookmarkStore<'s> {
        let Some(file) = file else {
            return BookmarkStore::default();
        };
        let mut store =
            BookmarkStore { file: Some(file.to_owned()), session, ..BookmarkStore::default() };
        let mut bookmarks = Bookmarks::read(file).unwrap_or_else(|error| {
            app.notify(format!("cannot read the bookmarks: {error}"));
            Bookmarks::default()
        });
        store.saved = bookmarks.clone();
        if let Some(session) = session {
            bookmarks.detach_all();
            if bookmarks.last_first_release_number().is_some() {
                store.first_release = FirstReleaseIndex::start(session, &file.with_extension(""));
            }
        }
        app.set_bookmarks(bookmarks);
        store
    }

    /// Writes the bookmarks, giving new ones the position of their exchange.
    pub(super) fn save(&mut self, app: &mut App) {
        let Some(file) = &self.file else {
            return;
        };
        if let Some(session) = self.session {
            let index = session.index();
            let position_of = |idx: usize| Position::of(&index.exchange(idx + 1)?);
            app.bookmarks_mut().anchor_new(position_of);
        }
        let _lock = lock_directory(file);
        let Ok(stored) = Bookmarks::read(file) else {
            let file = file.display();
            return app.notify(format!("bookmarks are not saved: {file} could not be read"));
        };
        match app.bookmarks().merged(&self.saved, &stored).write(file) {
            Ok(()) => {
                self.saved = app.bookmarks().clone();
                app.set_comments_stored();
            }
            Err(error) => app.notify(format!("cannot save the bookmarks: {error}")),
        }
    }

    /// Whether [`Self::advance`] has work that does not depend on more input.
    pub(super) fn is_busy(&self) -> bool {
        matches!(self.phase, Phase::Finishing(_))
    }

    /// Attaches the bookmarks whose exchanges have been indexed. Returns whether `app` changed.
    pub(super) fn advance(&mut self, app: &mut App) -> bool {
        let is_ready =
            |session: &&Session| self.phase != Phase::Done && session.is_numbering_final();
        let Some(session) = self.session.filter(is_ready) else {
            return false;
        };
        let bookmarks = app.bookmarks_mut();
        let is_first_call = self.phase == Phase::Numbering;
        if is_first_call {
            // Exchanges may have been renumbered since the user bookmarked them.
            bookmarks.detach_all();
            self.phase = Phase::Following(Searched::default());
        }
        if let Some(first_release) = &self.first_release {
            if !first_release.migrate(bookmarks) {
                return is_first_call;
            }
            self.first_release = None;
        }
        let n_detached = bookmarks.n_detached();
        self.phase = match n_detached {
            0 => Phase::Done,
            _ => self.phase.search(session, bookmarks),
        };
        let is_done = self.phase == Phase::Done;
        let n_left = bookmarks.n_detached();
        if is_done && n_left > 0 {
            app.notify(format!(
                "bookmarks without a matching exchange: {n_left}; they stay in the file"
            ));
        }
        app.show_stored_comments();
        is_first_call || is_done || n_left != n_detached
    }
}

impl Phase {
    /// Searches the next batch of exchanges, and returns the phase that follows.
    fn search(self, session: &Session, bookmarks: &mut Bookmarks) -> Phase {
        let progress = session.progress();
        let mut searched = match self {
            Phase::Numbering | Phase::Done => return self,
            // Responses may have been added to the exchanges that were searched.
            Phase::Following(searched) if progress.finished => {
                Searched { containing: 0, ..searched }
            }
            Phase::Following(searched) | Phase::Finishing(searched) => searched,
        };
        let index = session.index();
        let next_batch = |n_searched: &mut usize| {
            let batch = *n_searched..index.len().min(*n_searched + SEARCH_BATCH);
            *n_searched = batch.end;
            batch
        };
        if searched.starting < index.len() {
            let batch = next_batch(&mut searched.starting);
            attach(bookmarks, &index, batch, Position::starts);
        } else if progress.finished || progress.done >= progress.total {
            let batch = next_batch(&mut searched.containing);
            attach(bookmarks, &index, batch, |position, message| {
                position.is_in(message) || position.is_translated(message, session)
            });
        }
        match progress.finished {
            false => Phase::Following(searched),
            true if searched.containing == index.len() => Phase::Done,
            true => Phase::Finishing(searched),
        }
    }
}

/// Keeps other windows from saving until the result is dropped. The file itself cannot be locked,
/// because it is replaced. Gives up if there are no locks, or another program holds this one.
fn lock_directory(file: &Path) -> Option<File> {
    let directory = File::open(file.with_file_name(".")).ok()?;
    for _ in 0..LOCK_ATTEMPTS {
        match directory.try_lock() {
            Err(TryLockError::WouldBlock) => thread::sleep(LOCK_INTERVAL),
            result => return result.ok().map(|()| directory),
        }
    }
    None
}

/// Attaches each detached bookmark to the first exchange in `batch` that has a matching message.
fn attach(
    bookmarks: &mut Bookmarks,
    index: &Index,
    batch: Range<usize>,
    matches: impl Fn(&Position, &Message) -> bool,
) {
    let mut positions: Vec<Position> = bookmarks.detached_positions().collect();
    for idx in batch {
        let Some(exchange) = index.exchange_inlined(idx + 1) else {
            continue;
        };
        let messages = [exchange.request, exchange.response];
        positions.retain(|position| {
            let mut messages = messages.iter().flatten();
            let is_match = messages.any(|message| matches(position, message));
            if is_match {
                bookmarks.attach(Anchor::Position(*position), idx);
            }
            !is_match
        });
    }
}

/// The capture as release 0.1.0 indexed it. Indexing runs on its own thread until this is dropped.
struct FirstReleaseIndex(Arc<Session>);

impl FirstReleaseIndex {
    /// `None` if the capture cannot be opened again.
    fn start(current: &Session, capture: &Path) -> Option<FirstReleaseIndex> {
        let session = Arc::new(current.open_as_first_release(capture).ok()?);
        let indexed = Arc::clone(&session);
        thread::spawn(move || indexed.run(&mut NoSummary));
        Some(FirstReleaseIndex(session))
    }

    /// Gives the bookmarks of format version 1 a position. Returns `false` if it is too early.
    fn migrate(&self, bookmarks: &mut Bookmarks) -> bool {
        let (is_final, is_finished) = (self.0.is_numbering_final(), self.0.progress().finished);
        let index = self.0.index();
        let has_all = bookmarks.last_first_release_number() <= Some(index.len());
        let is_ready = is_finished || is_final && has_all;
        if is_ready {
            bookmarks.migrate(|n| Position::of(&index.exchange(n)?));
        }
        is_ready
    }
}

impl Drop for FirstReleaseIndex {
    fn drop(&mut self) {
        self.0.abandon();
    }
}
