//! Unnamed temporary files, whose errors name their directory and the variable that sets it.

use std::{
    env,
    fs::File,
    io::{self, BufReader, BufWriter, Seek, Write},
    path::Path,
};

use crate::platform::TEMPORARY_DIR_VARIABLE;

/// Puts temporary files in the working directory if the system has none for them and the user has
/// chosen none, as in a container that holds only the binary.
pub(crate) fn ensure_temporary_directory() {
    if env::var_os(TEMPORARY_DIR_VARIABLE).is_none() && !env::temp_dir().exists() {
        // Fails only if the directory has already been chosen.
        let _ = tempfile::env::override_temp_dir(Path::new("."));
    }
}

/// Buffer size that amortises a system call, and still fits in the processor's cache.
const BULK_BYTES: usize = 256 << 10;

/// Creates a file that disappears when it is closed. Pass errors from writing it through
/// [`in_temporary_directory`].
pub(crate) fn temporary_file() -> io::Result<File> {
    tempfile::tempfile().map_err(in_temporary_directory)
}

/// Buffers the writes to a temporary file that may be as large as a capture.
pub(crate) fn bulk_writer<W: Write>(file: W) -> BufWriter<W> {
    BufWriter::with_capacity(BULK_BYTES, file)
}

/// Copies a whole file to `out`.
pub(crate) fn copy_from_start(mut file: &File, mut out: impl Write) -> io::Result<()> {
    file.rewind()?;
    io::copy(&mut BufReader::with_capacity(BULK_BYTES, file), &mut out).map(drop)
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
