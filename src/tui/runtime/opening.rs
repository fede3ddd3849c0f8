//! Opens the paths of `:open` and `:diff` on a thread of its own.
//!
//! The thread is detached, because a named pipe or a network file system can block it for ever.
//! Dropping the [`Opening`] discards its result.

use std::{
    path::PathBuf,
    sync::mpsc::{self, Receiver, TryRecvError},
    thread,
};

use super::typed_paths::paths_in;
use crate::analysis::model::escape_user_input;
use crate::files::base_name;
use crate::message::tree::TreeBudget;
use crate::tui::{
    EmptySource, Exchanges, ListedContent, ListedInput, Msg, Opened, Opener, PasteRequest,
    app::Purpose,
    source::{explain_log_numbers, tables::changes::OtherCapture},
};

/// Paths that are being opened.
pub(super) struct Opening(Receiver<Outcome>);

/// The result of an [`Opening`].
pub(super) enum Outcome {
    /// An input to browse on top of the open one.
    Input(Box<ListedInput>),
    /// Any other result, which the open input shows.
    Update(Box<Msg>),
}

impl Opening {
    /// Starts opening the paths in `text`.
    pub(super) fn start(opener: Option<Opener>, text: String, purpose: Purpose) -> Opening {
        let (sender, receiver) = mpsc::channel();
        let reporter = sender.clone();
        let started = thread::Builder::new().spawn(move || {
            let paths = paths_in(&text);
            let opened = match opener {
                Some(Opener(open)) => open(&paths),
                None => Err("this program opens no other input".to_owned()),
            };
            let outcome = opened.map_or_else(failure, |opened| match purpose {
                Purpose::Browse => outcome(opened, paths),
                Purpose::Compare => baseline(opened, &text),
            });
            // Sending fails if the user has cancelled.
            drop(sender.send(outcome));
        });
        if let Err(error) = started {
            drop(reporter.send(failure(crate::parallel::start_error(error).to_string())));
        }
        Opening(receiver)
    }

    /// The result, once there is one.
    pub(super) fn poll(&self) -> Option<Outcome> {
        match self.0.try_recv() {
            Ok(outcome) => Some(outcome),
            Err(TryRecvError::Empty) => None,
            Err(TryRecvError::Disconnected) => {
                Some(failure("opening failed because of an internal error".to_owned()))
            }
        }
    }
}

fn outcome(opened: Opened, paths: Vec<PathBuf>) -> Outcome {
    let (name, content) = match opened {
        Opened::Input(input) => return Outcome::Input(input),
        Opened::Messages { name, messages } => {
            return Outcome::Update(Box::new(Msg::FileOpened { name, paths, messages }));
        }
        Opened::Text { name, content } => (name, content),
    };
    let text = String::from_utf8_lossy(&content);
    if let Some(lines) = explain_log_numbers(&text) {
        return Outcome::Update(Box::new(Msg::LogNumbers(lines)));
    }
    let reason = EmptySource.pasted(&PasteRequest::new(text), TreeBudget::WHOLE).err();
    failure(format!("{name}: {}", reason.as_deref().unwrap_or("no message found")))
}

/// Indexes a capture that the open one is compared with.
fn baseline(opened: Opened, text: &str) -> Outcome {
    let name = escape_user_input(base_name(text.trim()));
    let content = if let Opened::Input(input) = opened { Some(input.content) } else { None };
    let session = match content {
        Some(ListedContent::Capture(session)) if session.capture().is_live() => {
            return failure(format!("{name}: cannot compare with a pipe"));
        }
        Some(ListedContent::Capture(session)) => {
            session.run(&mut session.summariser());
            session
        }
        Some(ListedContent::Dump(session)) => session,
        Some(ListedContent::Logs(_)) | None => return failure(format!("{name} is not a capture")),
    };
    Outcome::Update(Box::new(Msg::Baseline(OtherCapture { name, session })))
}

fn failure(message: String) -> Outcome {
    Outcome::Update(Box::new(Msg::OpenFailed(message)))
}
