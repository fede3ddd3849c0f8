//! The destination of an export: standard output or a file.
//!
//! A file is written under a temporary name and renamed, so a failed export leaves no partial file.

use std::{
    fs::File,
    io::{self, BufWriter, Write},
    path::{Path, PathBuf},
};

use anyhow::Context;
use tempfile::NamedTempFile;

use crate::cli::support::output::Output;

pub(in crate::cli::commands) enum Target<'o> {
    Stdout(&'o mut Output),
    File {
        out: BufWriter<NamedTempFile>,
        path: PathBuf,
    },
    /// A device or named pipe, which cannot be replaced by renaming.
    Device(BufWriter<File>),
}

impl Target<'_> {
    /// Opens `path` for writing.
    ///
    /// # Errors
    /// Fails if the directory does not exist or is not writable.
    pub(in crate::cli::commands) fn file(path: &Path) -> anyhow::Result<Target<'static>> {
        let context = || format!("cannot write {}", path.display());
        // Resolve symbolic links, so that the rename replaces the target and not the link.
        let path = &path.canonicalize().unwrap_or_else(|_| path.to_owned());
        if path.exists() && !path.is_file() {
            let file = File::options().write(true).open(path);
            return Ok(Target::Device(BufWriter::new(file.with_context(context)?)));
        }
        let directory = match path.parent() {
            Some(directory) if directory != Path::new("") => directory,
            _ => Path::new("."),
        };
        // Check the directory first: tempfile's error would name the temporary file.
        directory.metadata().with_context(context)?;
        let mut builder = tempfile::Builder::new();
        builder.prefix(".kafscope-");
        #[cfg(unix)]
        {
            use std::os::unix::fs::PermissionsExt;
            // The umask applies, as for any new file.
            builder.permissions(std::fs::Permissions::from_mode(0o666));
        }
        let out = builder.tempfile_in(directory).with_context(context)?;
        Ok(Target::File {
            out: BufWriter::with_capacity(1 << 16, out),
            path: path.clone(),
        })
    }

    /// Flushes the output and renames a temporary file into place.
    pub(in crate::cli::commands) fn finish(self) -> anyhow::Result<()> {
        match self {
            Target::Stdout(output) => Ok(output.flush()?),
            Target::Device(mut out) => Ok(out.flush()?),
            Target::File { out, path } => {
                let context = || format!("cannot write {}", path.display());
                let file = out.into_inner().map_err(io::IntoInnerError::into_error);
                file.with_context(context)?
                    .persist(&path)
                    .map_err(|failed| failed.error)
                    .with_context(context)?;
                Ok(())
            }
        }
    }
}

impl Write for Target<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        match self {
            Target::Stdout(output) => output.raw().write(bytes),
            Target::File { out, .. } => out.write(bytes),
            Target::Device(out) => out.write(bytes),
        }
    }

    fn flush(&mut self) -> io::Result<()> {
        match self {
            Target::Stdout(output) => output.flush(),
            Target::File { out, .. } => out.flush(),
            Target::Device(out) => out.flush(),
        }
    }
}
