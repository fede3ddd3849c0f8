//! Tells a regular file, which is replaced, from a device, pipe or open descriptor, which is written.

use std::{
    fs::{self, File},
    io,
    path::{Path, PathBuf},
    process,
};

use crate::platform;

/// Linux follows as many symbolic links.
const MAX_LINKS: usize = 40;

/// What an output path leads to.
pub(super) enum Destination {
    /// A regular file, or none yet, with symbolic links resolved.
    File(PathBuf),
    /// A descriptor of this process, as in `/dev/stdout`. The shell may have opened any file for it.
    Descriptor(u32),
    /// A device or named pipe.
    Special,
}

impl Destination {
    pub(super) fn of(path: &Path) -> io::Result<Destination> {
        if platform::is_device_name(path) {
            return Ok(Destination::Special);
        }
        let own_descriptors = PathBuf::from(format!("/proc/{}/fd", process::id()));
        let mut path = path.to_owned();
        for _ in 0..MAX_LINKS {
            let directory = resolve_directory(directory_of(&path))?;
            if (directory == own_descriptors || directory == Path::new("/dev/fd"))
                && let Some(number) = path.file_name().and_then(|name| name.to_str()?.parse().ok())
            {
                return Ok(Destination::Descriptor(number));
            }
            if path.metadata().is_ok_and(|found| !found.is_file()) && !path.is_symlink() {
                return Ok(Destination::Special);
            }
            match fs::read_link(&path) {
                Ok(target) => path = directory.join(target),
                Err(_) => return Ok(Destination::File(path)),
            }
        }
        Err(io::Error::other("too many levels of symbolic links"))
    }

    /// Opens `path`, which leads here, to write to it directly. A regular file must not exist, and
    /// is created for its owner alone.
    pub(super) fn open(&self, path: &Path) -> io::Result<File> {
        match self {
            Destination::File(_) => platform::create_private(path),
            // A duplicate shares its offset with the shell, unlike a file that is opened again.
            Destination::Descriptor(1) => platform::duplicate(io::stdout()),
            Destination::Descriptor(2) => platform::duplicate(io::stderr()),
            Destination::Descriptor(_) => File::options().append(true).open(path),
            Destination::Special => File::options().write(true).open(path),
        }
    }
}

/// The canonical path of `directory`, or else an absolute one. Windows has no canonical paths on
/// volumes that its mount manager does not know, such as some RAM disks.
fn resolve_directory(directory: &Path) -> io::Result<PathBuf> {
    match directory.canonicalize() {
        Err(_) if directory.is_dir() => std::path::absolute(directory),
        canonical => canonical,
    }
}

/// Whether writing to `path` replaces an existing file.
pub(crate) fn is_replaced(path: &Path) -> bool {
    matches!(Destination::of(path), Ok(Destination::File(file)) if file.exists())
}

/// Opens an output that is of use while it grows and after an interruption, as a live capture is.
///
/// # Errors
/// [`io::ErrorKind::AlreadyExists`] if that would replace a file.
pub(crate) fn open_stream(path: &Path) -> io::Result<File> {
    Destination::of(path)?.open(path)
}

/// The name of a file without its folders.
pub(crate) fn base_name(path: &str) -> &str {
    Path::new(path).file_name().and_then(|name| name.to_str()).unwrap_or(path)
}

/// The name of a file with only its own folder.
pub(crate) fn name_in_folder(path: &str) -> String {
    let mut last = Vec::from_iter(Path::new(path).components().rev().take(2));
    last.reverse();
    PathBuf::from_iter(last).display().to_string()
}

/// The directory that holds `path`.
pub(crate) fn directory_of(path: &Path) -> &Path {
    let parent = path.parent().filter(|parent| *parent != Path::new(""));
    parent.unwrap_or(Path::new("."))
}
