//! What the command line hands to the TUI: the settings, an opened input, the first screen, and the
//! function that opens further inputs.

use std::{
    fmt,
    panic::{self, AssertUnwindSafe},
    path::PathBuf,
    sync::{
        Arc,
        mpsc::{self, RecvTimeoutError},
    },
    thread,
    time::Duration,
};

use super::{
    Config,
    source::{DecodedMessage, Exchanges, SegmentSource, SessionSource},
};
use crate::analysis::query::shorthand::Shorthand;
use crate::platform;
use crate::protocol::schema::Catalogue;
use crate::source::log_segment::Logs;
use crate::source::session::Session;
use crate::traffic::capture::{InputFiles, LiveMonitor};

/// A pipe that ends within this time is treated like a file.
const LIVE_THRESHOLD: Duration = Duration::from_millis(300);

/// Whether colour is allowed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) enum Colours {
    #[default]
    Wanted,
    /// Disabled by `NO_COLOR` or `--color never`.
    Unwanted,
}

/// What the command line says about the settings, the input and the first screen.
#[derive(Debug, Default)]
pub(crate) struct Launch {
    pub(crate) colours: Colours,
    /// The user's settings.
    pub(crate) config: Config,
    /// The bookmark file, if the input has one.
    pub(crate) bookmarks: Option<PathBuf>,
    /// `None` to not persist the history.
    pub(crate) history_file: Option<PathBuf>,
    /// Whether to start on the table of APIs.
    pub(crate) opens_reference: bool,
    /// Messages to open at startup, as if they had been pasted.
    pub(crate) pasted: Vec<DecodedMessage>,
    /// The name of the file that `pasted` was read from.
    pub(crate) pasted_file: Option<String>,
    /// Files that must not be saved over.
    pub(crate) input_files: InputFiles,
    /// The name of an input that was made from text.
    pub(crate) title: Option<String>,
    /// What had to be made up or left out for such an input.
    pub(crate) notes: Vec<String>,
    /// A valid filter for the list; empty for none.
    pub(crate) filter: String,
    /// The bare word in `filter`, which is looked up once the input has been indexed.
    pub(crate) shorthand: Option<Shorthand>,
    /// The index of the exchange to open once it has been indexed.
    pub(crate) exchange: Option<usize>,
    /// Whether the list starts by following new exchanges.
    pub(crate) follows: bool,
    /// Whether the traffic is lost on quitting, unless it is saved.
    pub(crate) is_volatile: bool,
    /// The capture program, if one is running.
    pub(crate) live: Option<LiveMonitor>,
    /// The capture program of an input that this one is stacked on.
    pub(crate) live_below: Option<LiveMonitor>,
    /// Serves `:open`; `None` if the caller offers no other input.
    pub(crate) opener: Option<Opener>,
    /// `None` if the caller has nothing to report after the TUI.
    pub(crate) conclusion: Option<Conclusion>,
}

impl Launch {
    /// The capture program, whichever input of the stack it feeds.
    pub(super) fn any_live(&self) -> Option<&LiveMonitor> {
        self.live.as_ref().or(self.live_below.as_ref())
    }
}

/// Opens paths as the command line does, or says why it cannot. It may block, and must not print.
#[derive(Clone)]
pub(crate) struct Opener(pub(crate) Arc<OpenFn>);

type OpenFn = dyn Fn(&[PathBuf]) -> Result<Opened, String> + Send + Sync;

impl fmt::Debug for Opener {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Opener")
    }
}

/// Prints the caller's final messages and returns the exit status. The TUI calls it if it ends the
/// process instead of returning.
#[derive(Clone)]
pub(crate) struct Conclusion(pub(crate) Arc<dyn Fn(Ended) -> u8 + Send + Sync>);

impl fmt::Debug for Conclusion {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Conclusion")
    }
}

/// Why the TUI exited.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Ended {
    /// The user quit.
    Quit,
    /// The process received the signal with this number.
    Signal(i32),
}

impl Ended {
    /// The conventional exit status.
    pub(super) fn code(self) -> i32 {
        match self {
            Ended::Quit => 0,
            Ended::Signal(number) => 128 + number,
        }
    }
}

/// What some paths have turned out to be.
pub(crate) enum Opened {
    Input(Box<ListedInput>),
    /// Hex text, raw bytes or an index file, which are shown like a paste.
    Messages {
        name: String,
        messages: Vec<DecodedMessage>,
    },
    /// A file that holds no message, such as a log.
    Text {
        name: String,
        content: Vec<u8>,
    },
}

/// An input with its own list of exchanges or batches.
pub(crate) struct ListedInput {
    pub(crate) content: ListedContent,
    pub(crate) launch: Launch,
}

pub(crate) enum ListedContent {
    /// Not yet indexed.
    Capture(Box<Session>),
    /// A capture that was made from text, and is completely indexed.
    Dump(Box<Session>),
    Logs(Logs),
}

impl ListedInput {
    /// Calls `browse`, and indexes the input in the background until that returns.
    pub(crate) fn while_indexing<T>(self, browse: impl FnOnce(&dyn Exchanges, Launch) -> T) -> T {
        match &self.content {
            ListedContent::Capture(session) => index_capture(session, self.launch, browse),
            ListedContent::Dump(session) => {
                browse(&SessionSource::new(session, Catalogue::current()), self.launch)
            }
            ListedContent::Logs(logs) => index_logs(logs, self.launch, browse),
        }
    }
}

fn index_capture<T>(
    session: &Session,
    mut launch: Launch,
    browse: impl FnOnce(&dyn Exchanges, Launch) -> T,
) -> T {
    session.release_always();
    let mut digest = session.summariser();
    let source = SessionSource::new(session, Catalogue::current());
    let (sender, finished) = mpsc::channel::<()>();
    thread::scope(|scope| {
        let indexer = thread::Builder::new().spawn_scoped(scope, || {
            platform::lower_priority();
            let index = || {
                session.run(&mut digest);
                drop(sender);
            };
            if panic::catch_unwind(AssertUnwindSafe(index)).is_err() {
                source.fail();
            }
        });
        if indexer.is_err() {
            source.fail();
        }
        let stays_open = || finished.recv_timeout(LIVE_THRESHOLD) == Err(RecvTimeoutError::Timeout);
        launch.follows = launch.exchange.is_none()
            && session.capture().is_live()
            && (launch.live.is_some() || stays_open());
        // After a panic too, or the scope would wait for live input to end.
        let _stop = StopOnDrop(session);
        browse(&source, launch)
    })
}

struct StopOnDrop<'s>(&'s Session);

impl Drop for StopOnDrop<'_> {
    fn drop(&mut self) {
        self.0.stop();
    }
}

fn index_logs<T>(
    logs: &Logs,
    launch: Launch,
    browse: impl FnOnce(&dyn Exchanges, Launch) -> T,
) -> T {
    let source = SegmentSource::new(logs);
    thread::scope(|scope| {
        let indexer = thread::Builder::new().spawn_scoped(scope, || {
            platform::lower_priority();
            if panic::catch_unwind(AssertUnwindSafe(|| source.run())).is_err() {
                source.fail();
            }
        });
        if indexer.is_err() {
            source.fail();
        }
        let result = browse(&source, launch);
        source.stop();
        result
    })
}
