//! File identity and devices. A new file inherits the access control list of its directory.

use std::{
    fs::{File, Metadata, Permissions},
    io,
    os::windows::io::AsHandle,
    path::{self, Component, Path, Prefix},
};

use crate::platform::FileId;

pub(crate) const CAN_MAP_BEYOND_END: bool = false;

pub(crate) fn file_id(file: &File) -> io::Result<FileId> {
    winapi_util::file::information(file).map(|it| (it.volume_serial_number(), it.file_index()))
}

/// The metadata of a pipe is that of a file.
pub(crate) fn is_regular_file(file: &File) -> bool {
    winapi_util::file::typ(file).is_ok_and(|it| it.is_disk())
        && file.metadata().is_ok_and(|it| it.is_file())
}

pub(crate) fn has_no_reader(file: &File) -> bool {
    is_regular_file(file)
}

/// `NUL`, `CON` or `\\.\pipe\NAME`, but not `\\.\C:\NAME`.
pub(crate) fn is_device_name(path: &Path) -> bool {
    let path = path::absolute(path).unwrap_or_default();
    let Some(Component::Prefix(prefix)) = path.components().next() else {
        return false;
    };
    matches!(prefix.kind(), Prefix::DeviceNS(name) if !name.as_encoded_bytes().ends_with(b":"))
}

pub(crate) fn duplicate(stream: impl AsHandle) -> io::Result<File> {
    Ok(stream.as_handle().try_clone_to_owned()?.into())
}

pub(crate) fn create_unnamed(_: &Path) -> io::Result<File> {
    Err(io::ErrorKind::Unsupported.into())
}

pub(crate) fn link_unnamed(_: &File, _: &Path) -> io::Result<()> {
    Err(io::ErrorKind::Unsupported.into())
}

pub(crate) fn new_file_permissions() -> Option<Permissions> {
    None
}

pub(crate) fn keep_access(_: &File, _: &Metadata) -> io::Result<()> {
    Ok(())
}

pub(crate) fn create_private(path: &Path) -> io::Result<File> {
    File::create_new(path)
}

pub(crate) fn make_private(_: &File, _: Option<&Metadata>) -> io::Result<()> {
    Ok(())
}

/// A process may have millions of handles.
pub(crate) fn raise_file_limit(_: usize) {}
