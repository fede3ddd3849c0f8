//! Saves packets as a capture, rows as CSV or JSON, a message as bytes, text or HTML, a key or value,
//! or pastes as commented hex.
//!
//! A worker thread writes the file and can be cancelled. An existing file is replaced only after
//! confirmation.

use std::{
    fmt,
    io::{self, ErrorKind, Write},
    path::Path,
    sync::Arc,
};

use super::{
    capture::{CaptureChoice, CaptureContent, ListedExchanges, is_capture_name},
    copy::{SECRET_ERROR, write_annotated},
    file_names::{LastSeen, SaveFormat, expand_home, has_saved_pastes, is_pastes_name},
    rows::{ListedRows, RowFormat, RowsContent},
};
use crate::analysis::model::Truncation;
use crate::files::{Access, OutputFile};
use crate::message::annotate::Interpretation;
use crate::message::tree::{NodeId, Secrecy, Tree};
use crate::output::render::{
    MessageSection,
    html::{self, page},
    reveals_secret,
};
use crate::protocol::decode::Decoded;
use crate::source::log_segment::Recording;
use crate::traffic::capture::InputFiles;
use crate::tui::{
    Exchanges,
    message::{OpenMessage, head},
    pastes::PastesFile,
};

/// Bytes written between two progress reports.
const PROGRESS_INTERVAL: usize = 1 << 18;

/// Whether an existing file may be overwritten.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Existing {
    Keep,
    Replace,
}

/// A file to write, with a snapshot of its content that later edits and filters do not affect.
#[derive(Clone, Debug)]
pub struct SaveRequest {
    /// The path to write to.
    pub name: String,
    pub existing: Existing,
    content: SaveContent,
    /// Whether the screens showed secrets when the save began.
    secrecy: Secrecy,
}

#[derive(Clone, Debug)]
enum SaveContent {
    Message(Box<MessageContent>),
    Capture(CaptureContent),
    Rows(RowsContent),
    Payload(Arc<[u8]>),
    Pastes(PastesFile),
}

#[derive(Clone, Debug)]
struct MessageContent {
    format: SaveFormat,
    tree: Arc<Tree>,
    bytes: Arc<Vec<u8>>,
    decoded: Option<Decoded>,
    interpretation: Interpretation,
}

/// Tracks the save in progress.
#[derive(Debug, Default)]
pub(crate) struct Saver {
    /// The file being written and the number of bytes so far.
    progress: Option<(String, usize)>,
    /// The last request, kept so that it can be retried once overwriting is confirmed.
    last_request: Option<SaveRequest>,
    /// Files that must never be overwritten.
    pub input_files: InputFiles,
    /// When the file of the pastes was opened or saved here.
    pastes_seen: LastSeen,
    /// The packets that are being named or saved; `None` for a message.
    pub choice: Option<CaptureChoice>,
    /// The key or value that was chosen last.
    payload: Arc<[u8]>,
    pub quits_when_saved: bool,
    /// Whether the traffic is in no file but those that are saved here.
    pub is_volatile: bool,
    /// Number of packets read so far, if the input is live.
    pub n_packets: u64,
    /// The value of `n_packets` when the last save started.
    n_packets_at_start: u64,
    n_saved_packets: u64,
}

/// How a save ended.
pub(crate) enum SaveOutcome {
    /// It succeeded or was cancelled, as the notice explains.
    Finished(String),
    /// It succeeded, and was the last step before quitting.
    ReadyToQuit(String),
    /// The file exists, and the user must confirm overwriting it.
    FileExists,
    Failed(String),
}

impl Saver {
    pub(crate) fn progress(&self) -> Option<&(String, usize)> {
        self.progress.as_ref()
    }

    pub(crate) fn set_progress(&mut self, n_bytes: usize) {
        if let Some((_, n_written)) = &mut self.progress {
            *n_written = n_bytes;
        }
    }

    /// Validates a save to `name` and returns the request for the worker thread.
    pub(crate) fn start(
        &mut self,
        message: Option<&OpenMessage>,
        name: &str,
    ) -> Result<SaveRequest, String> {
        self.ensure_idle()?;
        let message = message.ok_or("no message is open")?;
        let request = SaveRequest::new(message, &self.output_path(name)?)?;
        (self.choice, self.quits_when_saved) = (None, false);
        Ok(self.track(request))
    }

    /// Like [`Self::start`], for the rows of a screen.
    pub(crate) fn start_rows(
        &mut self,
        rows: ListedRows,
        name: &str,
        secrecy: Secrecy,
    ) -> Result<SaveRequest, String> {
        self.ensure_idle()?;
        let request = SaveRequest {
            name: self.output_path(name)?,
            existing: Existing::Keep,
            content: SaveContent::Rows(RowsContent::new(rows, name)?),
            secrecy,
        };
        (self.choice, self.quits_when_saved) = (None, false);
        Ok(self.track(request))
    }

    /// Like [`Self::start`], for a file of pastes. It may replace the one that the work was resumed from,
    /// unless that could lose what it leaves out.
    pub(crate) fn start_pastes(
        &mut self,
        file: PastesFile,
        name: &str,
        secrecy: Secrecy,
    ) -> Result<SaveRequest, String> {
        self.ensure_idle()?;
        let name = match (self.output_path(name), file.omitted()) {
            (Ok(path), _) => path,
            (Err(error), _) if !has_saved_pastes(&expand_home(name)) => return Err(error),
            (Err(_), Some(omitted)) => {
                return Err(format!("{name} would lose {omitted}; show secrets first"));
            }
            (Err(_), None) if self.pastes_seen.is_outdated(&expand_home(name)) => {
                return Err(format!("{name} has changed since it was opened; choose another name"));
            }
            (Err(_), None) => expand_home(name),
        };
        (self.choice, self.quits_when_saved) = (None, false);
        Ok(self.track(SaveRequest {
            name,
            existing: Existing::Keep,
            content: SaveContent::Pastes(file),
            secrecy,
        }))
    }

    /// Takes a copy of the selected key or value for [`Self::start_payload`].
    pub(crate) fn choose_payload(
        &mut self,
        message: &OpenMessage,
        id: NodeId,
    ) -> Result<(), &'static str> {
        let (tree, span) = (&message.tree, message.tree.span(id));
        message.check_decoded()?;
        if reveals_secret(tree, span) {
            return Err(SECRET_ERROR);
        }
        if tree.overlaps_gap(span) {
            return Err("cannot save: some of these bytes were not captured");
        }
        self.payload = tree.raw_bytes(tree.value_span(id)).into();
        Ok(())
    }

    /// Like [`Self::start`], for the chosen key or value.
    pub(crate) fn start_payload(
        &mut self,
        name: &str,
        secrecy: Secrecy,
    ) -> Result<SaveRequest, String> {
        self.ensure_idle()?;
        if name.is_empty() {
            return Err("expected a file name".to_owned());
        }
        let (name, content) = (self.output_path(name)?, SaveContent::Payload(self.payload.clone()));
        (self.choice, self.quits_when_saved) = (None, false);
        Ok(self.track(SaveRequest { name, existing: Existing::Keep, content, secrecy }))
    }

    pub(crate) fn is_saving_payload(&self) -> bool {
        self.last_request.as_ref().is_some_and(|it| matches!(it.content, SaveContent::Payload(_)))
    }

    /// Selects the packets for [`Self::start_capture`].
    pub(crate) fn choose(&mut self, choice: CaptureChoice) {
        (self.choice, self.quits_when_saved) = (Some(choice), false);
    }

    /// Like [`Self::start`], for the chosen packets.
    pub(crate) fn start_capture(
        &mut self,
        listed: &ListedExchanges,
        name: &str,
    ) -> Result<SaveRequest, String> {
        self.ensure_idle()?;
        let choice = self.choice.ok_or("no packets are chosen")?;
        let name = self.output_path(&choice.file_name(name))?;
        let content = SaveContent::Capture(CaptureContent::new(choice, listed, &name)?);
        let secrecy = listed.secrecy;
        Ok(self.track(SaveRequest { name, existing: Existing::Keep, content, secrecy }))
    }

    pub(crate) fn ensure_idle(&self) -> Result<(), String> {
        match &self.progress {
            Some((name, _)) => Err(format!("{name} is still being saved; Esc cancels")),
            None => Ok(()),
        }
    }

    /// Whether quitting would lose packets.
    pub(crate) fn has_unsaved_traffic(&self) -> bool {
        self.is_volatile && self.n_packets > self.n_saved_packets
    }

    fn output_path(&self, name: &str) -> Result<String, String> {
        let path = expand_home(name);
        let allowed = self.input_files.check_output(Path::new(&path));
        allowed.map(|()| path).map_err(|error| error.to_string())
    }

    /// Retries the last request if `overwrite` is set, and otherwise discards it.
    pub(crate) fn confirm_overwrite(&mut self, overwrite: bool) -> Option<SaveRequest> {
        let request = self.last_request.take().filter(|_| overwrite)?;
        Some(self.track(SaveRequest { existing: Existing::Replace, ..request }))
    }

    /// Records the worker thread's result.
    pub(crate) fn finish(&mut self, name: &str, result: io::Result<usize>) -> SaveOutcome {
        self.progress = None;
        let outcome = match result {
            Ok(len) => self.succeed(format!("saved {len} bytes to {name}")),
            Err(error) => match error.kind() {
                ErrorKind::AlreadyExists if self.last_request.is_some() => {
                    return SaveOutcome::FileExists;
                }
                ErrorKind::Interrupted => {
                    SaveOutcome::Finished("cancelled; nothing was saved".to_owned())
                }
                _ => SaveOutcome::Failed(format!("cannot write {name}: {error}")),
            },
        };
        self.last_request = None;
        outcome
    }

    fn succeed(&mut self, notice: String) -> SaveOutcome {
        let content = self.last_request.as_ref().map(|request| &request.content);
        if let Some(SaveContent::Pastes(file)) = content {
            file.set_saved();
            if self.last_request.as_ref().is_some_and(|it| self.output_path(&it.name).is_err()) {
                self.pastes_seen = LastSeen::default();
            }
            let omitted = file.omitted().map(|omitted| format!(", without {omitted}"));
            return SaveOutcome::Finished(notice + &omitted.unwrap_or_default());
        }
        let Some(SaveContent::Capture(capture)) = content else {
            return SaveOutcome::Finished(notice);
        };
        let notice = format!("{notice}, {}", capture.caveat());
        if capture.choice != CaptureChoice::default() {
            return SaveOutcome::Finished(notice);
        }
        self.n_saved_packets = self.n_packets_at_start;
        if self.quits_when_saved {
            SaveOutcome::ReadyToQuit(notice)
        } else {
            SaveOutcome::Finished(notice)
        }
    }

    /// Forgets the save in progress after a worker thread has panicked.
    pub(crate) fn abort(&mut self) {
        self.progress = None;
    }

    fn track(&mut self, request: SaveRequest) -> SaveRequest {
        self.progress = Some((request.name.clone(), 0));
        self.last_request = Some(request.clone());
        self.n_packets_at_start = self.n_packets;
        request
    }
}

/// Whether the file name has a supported extension.
pub(crate) fn is_savable(name: &str) -> bool {
    SaveFormat::of(name).is_some()
        || is_pastes_name(name)
        || RowFormat::of(name).is_some()
        || is_capture_name(name)
}

impl SaveRequest {
    /// Takes a snapshot of `message` in the format that the extension of `name` selects.
    fn new(message: &OpenMessage, name: &str) -> Result<SaveRequest, &'static str> {
        let format = match SaveFormat::of(name) {
            Some(SaveFormat::Bytes) if !message.tree.hidden().is_empty() => {
                return Err(SECRET_ERROR);
            }
            Some(SaveFormat::Bytes) if message.has_holes() => {
                return Err("some bytes were not captured; save as .txt or .html to see which");
            }
            Some(SaveFormat::Html) if message.head().is_none() => {
                return Err("this message has no HTML form");
            }
            Some(format) => format,
            None => {
                return Err(
                    "the file name must end in .bin, .txt or .html, in .hex for commented hex, in .csv \
                     or .json for the listed rows, or in .pcap for all packets",
                );
            }
        };
        let content = MessageContent {
            format,
            tree: Arc::clone(&message.tree),
            // Only the binary format needs a copy of the frame.
            bytes: Arc::new(match format {
                SaveFormat::Bytes => message.raw_frame().to_vec(),
                SaveFormat::Text | SaveFormat::Html => Vec::new(),
            }),
            decoded: message.decoded.clone(),
            interpretation: message.interpretation().clone(),
        };
        Ok(SaveRequest {
            name: name.to_owned(),
            existing: Existing::Keep,
            content: SaveContent::Message(Box::new(content)),
            secrecy: message.tree.secrecy(),
        })
    }

    /// Writes the file and returns its size.
    ///
    /// # Errors
    /// The file cannot be written or already exists, or the save was cancelled.
    pub(crate) fn write(
        &self,
        exchanges: &dyn Exchanges,
        stop: &dyn Fn() -> bool,
        progress: &mut dyn FnMut(usize),
    ) -> io::Result<usize> {
        let path = Path::new(&self.name);
        Recording::replaced_at(path, self.content.recording())?;
        let file = match self.existing {
            Existing::Keep => OutputFile::create_new(path, self.access())?,
            Existing::Replace => OutputFile::create(path, self.access())?,
        };
        let mut out =
            ProgressWriter { out: file, n_bytes: 0, n_reported: 0, stop, progress, error: None };
        let result = match &self.content {
            SaveContent::Message(message) => message.write(&mut out),
            SaveContent::Capture(capture) => capture.write(exchanges.session(), &mut out, stop),
            SaveContent::Rows(rows) => rows.write(exchanges, &mut out, stop),
            SaveContent::Payload(bytes) => out.write_all(bytes),
            SaveContent::Pastes(file) => {
                Write::write_fmt(&mut out, format_args!("{}", file.pastes))
            }
        };
        if stop() {
            return Err(ErrorKind::Interrupted.into());
        }
        result.and_then(|()| out.out.commit()).map(|()| out.n_bytes)
    }

    fn access(&self) -> Access {
        let may_have_secrets = match &self.content {
            SaveContent::Capture(capture) => !capture.choice.is_redacted,
            _ => self.secrecy == Secrecy::Show,
        };
        if may_have_secrets { Access::Private } else { Access::Usual }
    }
}

impl SaveContent {
    fn recording(&self) -> Option<Recording> {
        match self {
            SaveContent::Message(message) => Recording::detect(&message.bytes),
            SaveContent::Capture(_) => Some(Recording::Capture),
            SaveContent::Rows(_) | SaveContent::Payload(_) | SaveContent::Pastes(_) => None,
        }
    }
}

impl MessageContent {
    fn write(&self, out: &mut ProgressWriter<'_>) -> io::Result<()> {
        let done = match self.format {
            SaveFormat::Bytes => {
                let mut chunks = self.bytes.chunks(PROGRESS_INTERVAL);
                return chunks.try_for_each(|chunk| out.write_all(chunk));
            }
            SaveFormat::Text => write_annotated(&mut *out, &self.tree),
            SaveFormat::Html => self.write_html(&mut *out),
        };
        match out.error.take() {
            Some(error) => Err(error),
            None => done.map_err(io::Error::other),
        }
    }

    fn write_html(&self, out: &mut dyn fmt::Write) -> fmt::Result {
        let head =
            head(&self.tree, &self.interpretation, self.decoded.as_ref()).ok_or(fmt::Error)?;
        let sheet = MessageSection::new(&self.tree, &head, Truncation::Short);
        page::open(out, &sheet.title, &[])?;
        html::message(out, &sheet, 2)?;
        page::close(out)
    }
}

/// A file writer that reports progress and can be cancelled.
struct ProgressWriter<'a> {
    out: OutputFile,
    n_bytes: usize,
    n_reported: usize,
    stop: &'a dyn Fn() -> bool,
    progress: &'a mut dyn FnMut(usize),
    /// The I/O error that ended the write, since `fmt::Error` cannot carry one.
    error: Option<io::Error>,
}

impl Write for ProgressWriter<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        if (self.stop)() {
            // Not `Interrupted`, which `write_all` would retry.
            return Err(io::Error::other("cancelled"));
        }
        self.out.write_all(bytes)?;
        self.n_bytes += bytes.len();
        if self.n_bytes - self.n_reported >= PROGRESS_INTERVAL {
            self.n_reported = self.n_bytes;
            (self.progress)(self.n_bytes);
        }
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        self.out.flush()
    }
}

impl fmt::Write for ProgressWriter<'_> {
    fn write_str(&mut self, text: &str) -> fmt::Result {
        self.write_all(text.as_bytes()).map_err(|error| {
            self.error = Some(error);
            fmt::Error
        })
    }
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;
    use crate::tui::message::tests::open;

    fn save(request: &SaveRequest, stop: &dyn Fn() -> bool) -> io::Result<usize> {
        request.write(&crate::tui::EmptySource, stop, &mut |_| {})
    }

    #[test]
    fn extension_selects_the_format() {
        let dir = tempfile::tempdir().unwrap();
        let message = open(2);
        let saved = |name: &str| {
            let path = dir.path().join(name);
            let request = SaveRequest::new(&message, path.to_str().unwrap()).unwrap();
            let len = save(&request, &|| false).unwrap();
            let bytes = fs::read(path).unwrap();
            assert_eq!(bytes.len(), len);
            bytes
        };
        assert_eq!(saved("a.bin"), message.raw_frame());
        let text = String::from_utf8(saved("a.TXT")).unwrap();
        assert!(text.contains("topic-1"));
        let page = String::from_utf8(saved("a.b.html")).unwrap();
        assert!(page.starts_with("<!DOCTYPE html>") && page.contains("topic-1"));
        assert!(SaveRequest::new(&message, "txt").is_err());
        assert!(SaveRequest::new(&message, "a.pcap").is_err());
    }

    #[test]
    fn overwrites_atomically_and_only_when_confirmed() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("a.txt");
        let mut request = SaveRequest::new(&open(2), path.to_str().unwrap()).unwrap();
        fs::write(&path, b"before").unwrap();
        let refused = save(&request, &|| false).unwrap_err();
        assert_eq!(refused.kind(), ErrorKind::AlreadyExists);
        assert_eq!(fs::read(&path).unwrap(), b"before");
        request.existing = Existing::Replace;
        let stopped = save(&request, &|| true).unwrap_err();
        assert_eq!(stopped.kind(), ErrorKind::Interrupted);
        assert_eq!(fs::read(&path).unwrap(), b"before");
        let len = save(&request, &|| false).unwrap();
        assert_eq!(fs::read(&path).unwrap().len(), len);
        // No temporary file is left.
        assert_eq!(fs::read_dir(dir.path()).unwrap().count(), 1);
        fs::remove_file(&path).unwrap();
        request.existing = Existing::Keep;
        assert!(save(&request, &|| true).is_err());
        assert!(!path.exists());
    }
}
