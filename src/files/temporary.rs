//! Unnamed temporary files, whose errors name their directory and the variable that sets it.

use std::{env, fs::File, io, path::Path};

use crate::platform::TEMPORARY_DIR_VARIABLE;

/// Puts temporary files in the working directory if the system has none for them and the user has
/// chosen none, as in a container that holds only the binary.
pub(crate) fn ensure_temporary_directory() {
    if env::var_os(TEMPORARY_DIR_VARIABLE).is_none() && !env::temp_dir().exists() {
        // Fails only if the directory has already been chosen.
        let _ = tempfile::env::override_temp_dir(Path::new("."));
    }
}

/// Creates a file that disappears when it is closed. Pass errors from writing it through
/// [`in_temporary_directory`].
pub(crate) fn temporary_file() -> io::Result<File> {
    tempfile::tempfile().map_err(in_temporary_directory)
}

/// Says where a temporary file failed, which is often on another disk than the output.
pub(crate) fn in_temporary_directory(error: io::Error) -> io::Error {
    let message = format!(
        "cannot write a temporary file in {}: {error}; set {TEMPORARY_DIR_VARIABLE} to another \
         directory",
        tempfile::env::temp_dir().display()
    );
    io::Error::new(error.kind(), message)
}
