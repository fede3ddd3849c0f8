//! The file that keeps the packets of a live capture, or its rotation into numbered files.

use std::fs::{self, File};
use std::io::{self, BufWriter, Write};
use std::path::{Path, PathBuf};

use super::pump::Part;
use crate::files;

/// Where the packets are written.
#[derive(Clone, Copy, Debug)]
pub(crate) struct CopyOptions<'a> {
    pub(crate) path: &'a Path,
    /// The size that a file may not exceed, unless it holds one packet.
    pub(crate) max_len: Option<u64>,
    /// The number of files that are kept.
    pub(crate) max_files: Option<u64>,
}

pub(super) struct CopyFile {
    file: BufWriter<File>,
    path: PathBuf,
    max_len: Option<u64>,
    max_files: u64,
    /// The number of the open file, from 1, and its length.
    number: u64,
    len: u64,
    /// What every file starts with.
    headers: Vec<u8>,
}

impl CopyFile {
    /// Creates the first file, or opens a device or named pipe, which has no content to lose.
    pub(super) fn create(options: CopyOptions<'_>) -> io::Result<CopyFile> {
        let number = options.max_len.map(|_| 1);
        let file = create(&numbered(options.path, number)).map_err(io::Error::other)?;
        Ok(CopyFile {
            file,
            path: options.path.to_owned(),
            max_len: options.max_len,
            max_files: options.max_files.unwrap_or(u64::MAX),
            number: 1,
            len: 0,
            headers: Vec::new(),
        })
    }

    /// Removes the empty file, so that the same command can be repeated.
    pub(super) fn discard(self) {
        let path = self.path_of(1);
        drop(self.file);
        if files::is_replaced(&path) {
            let _ = fs::remove_file(path);
        }
    }

    /// The names of the oldest and the newest file.
    pub(super) fn names(&self) -> (String, String) {
        let name = |number| self.path_of(number).display().to_string();
        (
            name(self.number.saturating_sub(self.max_files) + 1),
            name(self.number),
        )
    }

    pub(super) fn write(&mut self, part: Part, bytes: &[u8]) -> Result<(), String> {
        let is_full = |max_len| self.len + bytes.len() as u64 > max_len;
        let has_packets = self.len > self.headers.len() as u64;
        match part {
            Part::Header => self.headers.extend_from_slice(bytes),
            Part::Packet if has_packets && self.max_len.is_some_and(is_full) => self.rotate()?,
            Part::Packet | Part::Other => {}
        }
        self.len += bytes.len() as u64;
        self.file
            .write_all(bytes)
            .map_err(|error| self.failed(&error))
    }

    pub(super) fn flush(&mut self) -> Result<(), String> {
        self.file.flush().map_err(|error| self.failed(&error))
    }

    fn rotate(&mut self) -> Result<(), String> {
        self.flush()?;
        self.file = create(&self.path_of(self.number + 1))?;
        (self.number, self.len) = (self.number + 1, self.headers.len() as u64);
        if self.number > self.max_files {
            // The user may have moved it away.
            let _ = fs::remove_file(self.path_of(self.number - self.max_files));
        }
        let written = self.file.write_all(&self.headers);
        written.map_err(|error| self.failed(&error))
    }

    fn path_of(&self, number: u64) -> PathBuf {
        numbered(&self.path, self.max_len.map(|_| number))
    }

    fn failed(&self, error: &io::Error) -> String {
        format!(
            "cannot write {}: {error}",
            self.path_of(self.number).display()
        )
    }
}

/// `k.pcapng` as `k_00001.pcapng`, as dumpcap numbers its files.
fn numbered(path: &Path, number: Option<u64>) -> PathBuf {
    let (Some(number), Some(stem)) = (number, path.file_stem()) else {
        return path.to_owned();
    };
    let mut name = stem.to_owned();
    name.push(format!("_{number:05}"));
    if let Some(extension) = path.extension() {
        name.push(".");
        name.push(extension);
    }
    path.with_file_name(name)
}

fn create(path: &Path) -> Result<BufWriter<File>, String> {
    let name = path.display();
    match files::open_stream(path) {
        Ok(file) => Ok(BufWriter::with_capacity(1 << 16, file)),
        Err(error) if error.kind() == io::ErrorKind::AlreadyExists => {
            Err(format!("{name} exists; remove it or choose another name"))
        }
        Err(error) => Err(format!("cannot write {name}: {error}")),
    }
}
