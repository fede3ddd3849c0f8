//! Prevents a command from overwriting the files that it reads.

use std::{
    io,
    path::{Path, PathBuf},
};

use same_file::Handle;

use super::{Finder, Input};
use crate::platform::is_regular_file;

/// Input arguments. They are resolved at each check, because a followed directory gains files.
#[derive(Clone, Debug, Default)]
pub(crate) struct InputFiles {
    /// Captures or hex text: files, directories, patterns and `-`.
    pub(crate) captures: Vec<PathBuf>,
    /// Key logs, topic ids and schemas: files, or directories with everything below them.
    pub(crate) auxiliary: Vec<PathBuf>,
}

impl InputFiles {
    /// Fails if `output` is one of the inputs, under any name.
    pub(crate) fn check_output(&self, output: &Path) -> io::Result<()> {
        match regular_file(output) {
            Some(handle) => self.check(&handle, &output.display().to_string()),
            None => Ok(()),
        }
    }

    /// Fails if standard output is redirected to one of the inputs.
    pub(crate) fn check_stdout(&self) -> io::Result<()> {
        match Handle::stdout() {
            Ok(handle) if is_regular_file(handle.as_file()) => {
                self.check(&handle, "standard output")
            }
            _ => Ok(()),
        }
    }

    fn check(&self, output: &Handle, name: &str) -> io::Result<()> {
        for input in self.resolve() {
            let (handle, input) = match input {
                Input::Stdin => (Handle::stdin().ok(), "standard input".to_owned()),
                Input::File(path) | Input::Found(path) => {
                    (regular_file(&path), format!("the input {}", path.display()))
                }
            };
            if handle.as_ref() == Some(output) {
                return Err(io::Error::other(format!(
                    "refusing to overwrite {name}: it is the same file as {input}"
                )));
            }
        }
        Ok(())
    }

    fn resolve(&self) -> impl Iterator<Item = Input> {
        // An argument that cannot be resolved is reported when it is opened.
        let found = self.captures.chunks(1).filter_map(|path| Finder::new(path).find().ok());
        let auxiliary = self.auxiliary.iter().flat_map(walkdir::WalkDir::new).flatten();
        let auxiliary = auxiliary.map(|entry| Input::File(entry.into_path()));
        found.flat_map(|found| found.inputs).chain(auxiliary)
    }
}

/// Only regular files are opened: opening a named pipe would block.
fn regular_file(path: &Path) -> Option<Handle> {
    path.is_file().then(|| Handle::from_path(path).ok())?
}
