//! Unnamed temporary files, whose errors name their directory and `TMPDIR`.

use std::{env, fs::File, io};

/// Creates a file that disappears when it is closed. Pass errors from writing it through
/// [`in_temporary_directory`].
pub(crate) fn temporary_file() -> io::Result<File> {
    tempfile::tempfile().map_err(in_temporary_directory)
}

/// Says where a temporary file failed, which is often on another disk than the output.
pub(crate) fn in_temporary_directory(error: io::Error) -> io::Error {
    let message = format!(
        "cannot write a temporary file in {}: {error}; set TMPDIR to another directory",
        env::temp_dir().display()
    );
    io::Error::new(error.kind(), message)
}
