//! The destination of an export: standard output or a file.

use std::{
    io::{self, BufRead, IsTerminal, Write},
    path::{Path, PathBuf},
};

use anyhow::{Context, anyhow};

use crate::analysis::model::escape_user_input;
use crate::cli::support::{output::Output, progress};
use crate::files::{Access, OutputFile};
use crate::platform;

pub(in crate::cli::commands) struct Target<'o> {
    output: &'o mut Output,
    /// `None` for standard output.
    file: Option<(OutputFile, PathBuf)>,
}

/// The file that the value of an option names; `None` for `-`, which is standard output.
pub(in crate::cli::commands) fn file_at(path: Option<&Path>) -> Option<&Path> {
    path.filter(|&path| path != Path::new("-"))
}

impl<'o> Target<'o> {
    /// Opens `path`, or else standard output. An existing file stays as it is until [`Self::finish`].
    pub(in crate::cli::commands) fn new(
        path: Option<&Path>,
        access: Access,
        output: &'o mut Output,
    ) -> io::Result<Target<'o>> {
        let Some(path) = path else {
            return Ok(Target { output, file: None });
        };
        let file = OutputFile::create(path, access).map_err(|error| labelled(path, error))?;
        // A device or a pipe may lead to the terminal.
        if !file.is_pending() {
            progress::end_status();
        }
        Ok(Target { output, file: Some((file, path.to_owned())) })
    }

    /// Flushes the output. A file is put in place, unless something was left out.
    pub(in crate::cli::commands) fn finish(self) -> anyhow::Result<()> {
        self.finish_after(|_| {})
    }

    /// Like [`Self::finish`], once `report` has said what was left out.
    pub(in crate::cli::commands) fn finish_after(
        self,
        report: impl FnOnce(&mut Output),
    ) -> anyhow::Result<()> {
        report(self.output);
        let Some((file, path)) = self.file else {
            return Ok(self.output.flush()?);
        };
        if file.is_pending() {
            let complete = self.output.left_out.ensure_nothing();
            complete.with_context(|| format!("{} was not written", path.display()))?;
        }
        Ok(file.commit().map_err(|error| labelled(&path, error))?)
    }
}

impl Write for Target<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        match &mut self.file {
            Some((file, path)) => file.write(bytes).map_err(|error| labelled(path, error)),
            None => self.output.raw().write(bytes),
        }
    }

    fn flush(&mut self) -> io::Result<()> {
        match &mut self.file {
            Some((file, path)) => file.flush().map_err(|error| labelled(path, error)),
            None => self.output.flush(),
        }
    }
}

fn labelled(path: &Path, error: io::Error) -> io::Error {
    let message = format!("cannot write {}: {error}", path.display());
    io::Error::new(error.kind(), message)
}

/// Asks before a capture is replaced, and fails if nobody can answer. After `-o *.pcap`, the output
/// is a file that was meant as an input.
pub(super) fn confirm_replacing(path: &Path) -> anyhow::Result<()> {
    let (stdin, mut stderr) = (io::stdin(), io::stderr());
    let name = path.display().to_string();
    if !(platform::is_in_foreground() && stderr.is_terminal()) {
        return Err(anyhow!("{name} is a packet capture; use --force to replace it"));
    }
    progress::pause_status();
    let shown = escape_user_input(&name);
    write!(stderr, "kafscope: {shown} is a packet capture; replace it? [y/N] ")?;
    let mut answer = String::new();
    stdin.lock().read_line(&mut answer)?;
    match answer.trim().to_lowercase().as_str() {
        "y" | "yes" => Ok(()),
        _ => Err(anyhow!("{name} was not replaced")),
    }
}
