//! Opens inputs for the TUI: those of the command line, and those that are opened from inside it.
//! Nothing here prints, because the TUI may own the terminal.

use std::{
    io,
    path::{Path, PathBuf},
    slice,
    sync::Arc,
};

use anyhow::anyhow;

use super::{
    indexing::{self, InputMode},
    input_kind::{Input, Sniffed, Traffic},
    output::Output,
    paste_input,
};
use crate::analysis::model::escape_user_input;
use crate::cli::args::{Args, ColorWhen, ExchangeOptions, InputArgs, TopicArg};
use crate::message::annotate::Annotated;
use crate::message::tree::TreeBudget;
use crate::platform;
use crate::protocol::schema::Catalogue;
use crate::source::log_segment::{
    Logs,
    index::{IndexFile, to_tree},
};
use crate::source::session::Session;
use crate::tui::{
    Bookmarks, DecodedMessage, Launch, ListedContent, ListedInput, Opened, Opener, messages_within,
};

/// The options that say how inputs are read.
pub(in crate::cli) struct TuiInputs {
    args: InputArgs,
    schemas: Option<PathBuf>,
    /// The file of `--write`.
    copy: Option<PathBuf>,
    pub reading: InputMode,
}

impl TuiInputs {
    pub(in crate::cli) fn new(args: &Args) -> TuiInputs {
        TuiInputs {
            args: args.input.clone(),
            schemas: args.schemas.clone(),
            copy: args.live.write.clone(),
            reading: InputMode { follows: args.follow, window: args.window.for_screen() },
        }
    }

    /// Opens later inputs with the same options, except `--topic` and `--follow`, which describe the
    /// first input.
    pub(in crate::cli) fn into_opener(mut self) -> Opener {
        self.args.topic = TopicArg::default();
        self.reading.follows = false;
        Opener(Arc::new(move |paths: &[PathBuf]| {
            self.open(paths).map_err(|error| format!("{error:#}"))
        }))
    }

    fn open(&self, paths: &[PathBuf]) -> anyhow::Result<Opened> {
        if let Some(path) = paths.iter().find(|path| may_be_keyboard(path)) {
            let name = paste_input::name(path);
            return Err(anyhow!("{name} cannot be opened from inside the TUI"));
        }
        let output = &mut Output::new(ColorWhen::Never);
        let kind = Input::detect(paths, &self.args, &ExchangeOptions::default(), output)?;
        let input = match (kind, paths) {
            (Input::Index(path, file), _) => return Ok(index_file(path, &file)),
            (Input::Logs(logs), _) => self.logs(logs),
            (Input::Traffic, [path]) if Sniffed::of(path).is_paste() => {
                match self.dump(path, output)? {
                    Some(input) => input,
                    None => return paste(path),
                }
            }
            (Input::Traffic, _) => self.captures(paths, output)?,
        };
        Ok(Opened::Input(Box::new(input)))
    }

    pub(in crate::cli) fn logs(&self, logs: Logs) -> ListedInput {
        let files: Vec<PathBuf> = logs.paths().collect();
        let launch = self.launch(&files);
        ListedInput { content: ListedContent::Logs(logs), launch }
    }

    /// Returns `None` unless `path` is a dump of traffic that has exchanges.
    pub(in crate::cli) fn dump(
        &self,
        path: &PathBuf,
        output: &mut Output,
    ) -> anyhow::Result<Option<ListedInput>> {
        let paths = slice::from_ref(path);
        let Traffic::Dump(_, dump) = Traffic::read(paths, false)? else {
            return Ok(None);
        };
        let session = indexing::open_bytes(path, dump.bytes, &self.args, output)?;
        session.run(&mut session.summariser());
        if session.index().is_empty() {
            return Ok(None);
        }
        let launch = Launch {
            title: Some(escape_user_input(&paste_input::name(path))),
            notes: dump.notes,
            bookmarks: bookmarks(paths),
            ..self.launch(paths)
        };
        let content = ListedContent::Dump(Box::new(session));
        Ok(Some(ListedInput { content, launch }))
    }

    pub(in crate::cli) fn captures(
        &self,
        paths: &[PathBuf],
        output: &mut Output,
    ) -> anyhow::Result<ListedInput> {
        let session = indexing::open_capture_or_dump(paths, &self.args, self.reading, output)?;
        Ok(self.session(session, paths))
    }

    /// The input for a session that reads `paths`, or live traffic if there are none.
    pub(in crate::cli) fn session(&self, session: Session, paths: &[PathBuf]) -> ListedInput {
        let has_no_file = paths.is_empty() && self.copy.is_none();
        let is_volatile = has_no_file || paths.iter().any(|path| is_pipe(path));
        let is_volatile = is_volatile && session.capture().is_live();
        ListedInput {
            content: ListedContent::Capture(Box::new(session)),
            launch: Launch { is_volatile, bookmarks: bookmarks(paths), ..self.launch(paths) },
        }
    }

    /// Protects `paths` and the files of the options from being saved over.
    pub(in crate::cli) fn launch(&self, paths: &[PathBuf]) -> Launch {
        let mut input_files = self.args.auxiliary.input_files(paths, self.schemas.as_deref());
        input_files.auxiliary.extend(self.copy.clone());
        Launch { input_files, ..Launch::default() }
    }
}

pub(in crate::cli) fn index_file(path: &Path, file: &IndexFile) -> Opened {
    let annotated = Annotated { tree: to_tree(file, None), decoded: None };
    let messages = vec![DecodedMessage::from_annotated(annotated)];
    Opened::Messages { name: paste_input::name(path), messages }
}

/// Decodes hex text or raw bytes.
pub(in crate::cli) fn paste(path: &Path) -> anyhow::Result<Opened> {
    let name = paste_input::name(path);
    let content = paste_input::content(path)?;
    Ok(match messages_within(Catalogue::current(), &content, TreeBudget::USUAL) {
        Some(messages) => Opened::Messages { name, messages },
        None => Opened::Text { name, content },
    })
}

/// Whether `path` is standard input or a device, which could take the keys away from the TUI.
fn may_be_keyboard(path: &Path) -> bool {
    let is_device = |real: PathBuf| real.starts_with("/dev") && is_pipe(&real);
    path.as_os_str() == "-" || path.canonicalize().is_ok_and(is_device)
}

/// Whether `path` is neither a regular file nor a directory.
fn is_pipe(path: &Path) -> bool {
    if path.as_os_str() == "-" {
        !platform::duplicate(io::stdin()).is_ok_and(|file| platform::is_regular_file(&file))
    } else {
        path.metadata().is_ok_and(|file| !file.is_file() && !file.is_dir())
    }
}

/// The bookmarks file of a single capture file. Multiple inputs and pipes have none.
fn bookmarks(paths: &[PathBuf]) -> Option<PathBuf> {
    match paths {
        [path] if path.is_file() => Some(Bookmarks::file(path)),
        _ => None,
    }
}
