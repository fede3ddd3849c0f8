//! File identity and permissions, and files without a name.

use std::{
    fs::{File, Metadata, Permissions},
    io::{self, IsTerminal, Seek},
    os::{
        fd::AsFd,
        unix::fs::{MetadataExt, OpenOptionsExt, PermissionsExt, fchown},
    },
    path::Path,
};

use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};

use crate::platform::FileId;

/// Whether a map may be longer than its file.
pub(crate) const CAN_MAP_BEYOND_END: bool = true;

/// The mode of a new file, to which the umask applies.
const NEW_FILE_MODE: u16 = 0o666;

const PRIVATE_MODE: u32 = 0o600;

const GROUP_BITS: u32 = 0o070;

pub(crate) fn file_id(file: &File) -> io::Result<FileId> {
    file.metadata().map(|it| (it.dev(), it.ino()))
}

/// Whether an open file is neither a directory, a pipe nor a device.
pub(crate) fn is_regular_file(file: &File) -> bool {
    file.metadata().is_ok_and(|it| it.is_file())
}

/// Whether an open file is neither a terminal nor a pipe, so that nobody watches what is written to it.
pub(crate) fn has_no_reader(mut file: &File) -> bool {
    !file.is_terminal() && file.stream_position().is_ok()
}

/// Whether `path` names a device that is not in the file system.
pub(crate) fn is_device_name(_path: &Path) -> bool {
    false
}

/// A file that shares its offset with a standard stream.
pub(crate) fn duplicate(stream: impl AsFd) -> io::Result<File> {
    Ok(stream.as_fd().try_clone_to_owned()?.into())
}

/// Creates a file without a name (`O_TMPFILE`), if the system and the file system can.
pub(crate) fn create_unnamed(_directory: &Path) -> io::Result<File> {
    #[cfg(target_os = "linux")]
    {
        use rustix::fs::{Mode, OFlags};
        let flags = OFlags::TMPFILE | OFlags::RDWR | OFlags::CLOEXEC;
        let mode = Mode::from_raw_mode(NEW_FILE_MODE.into());
        Ok(rustix::fs::open(_directory, flags, mode)?.into())
    }
    #[cfg(not(target_os = "linux"))]
    Err(io::ErrorKind::Unsupported.into())
}

/// Gives a file from [`create_unnamed`] a name.
pub(crate) fn link_unnamed(file: &File, name: &Path) -> io::Result<()> {
    use rustix::fs::{AtFlags, CWD};
    let source = format!("/proc/self/fd/{}", std::os::fd::AsRawFd::as_raw_fd(file));
    rustix::fs::linkat(CWD, source, CWD, name, AtFlags::SYMLINK_FOLLOW).map_err(Into::into)
}

/// The permissions with which to create a file that is not private.
pub(crate) fn new_file_permissions() -> Option<Permissions> {
    Some(Permissions::from_mode(NEW_FILE_MODE.into()))
}

/// Gives `file` the owner and mode of `old`, as far as that is permitted.
pub(crate) fn keep_access(file: &File, old: &Metadata) -> io::Result<()> {
    let has_group = fchown(file, Some(old.uid()), Some(old.gid()))
        .or_else(|_| fchown(file, None, Some(old.gid())))
        .is_ok();
    // What one group was allowed must not pass to another.
    let withheld = if has_group { 0 } else { GROUP_BITS };
    match file.set_permissions(Permissions::from_mode(old.mode() & 0o777 & !withheld)) {
        // File systems such as FAT give all files the same mode.
        Err(_) if file.metadata()?.mode() & 0o777 & !old.mode() == 0 => Ok(()),
        result => result,
    }
}

/// Creates a file that only its owner can read, unless one exists.
pub(crate) fn create_private(path: &Path) -> io::Result<File> {
    File::options().write(true).create_new(true).mode(PRIVATE_MODE).open(path)
}

/// Lets only its owner read `file`. Where that is permitted, the owner is that of `old`.
pub(crate) fn make_private(file: &File, old: Option<&Metadata>) -> io::Result<()> {
    let result = file.set_permissions(Permissions::from_mode(PRIVATE_MODE));
    if let Some(old) = old {
        let _ = fchown(file, Some(old.uid()), Some(old.gid()));
    }
    match result.as_ref().map_err(io::Error::kind) {
        // File systems such as FAT have no modes.
        Err(io::ErrorKind::PermissionDenied | io::ErrorKind::Unsupported) => Ok(()),
        _ => result,
    }
}

/// Raises the limit on open files if `n_files` come near the usual soft limit.
pub(crate) fn raise_file_limit(n_files: usize) {
    if n_files > 100 {
        let limit = getrlimit(Resource::Nofile);
        // macOS has no hard limit, but refuses a soft one above `OPEN_MAX`.
        let current = limit.maximum.or(limit.current.map(|it| it.max(10_240)));
        // If this fails, opening the files reports the error.
        let _ = setrlimit(Resource::Nofile, Rlimit { current, ..limit });
    }
}
