//! The file that keeps the packets of a live capture, or its rotation into numbered files.
//!
//! Invariant: only files of this run are deleted, and none is overwritten.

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
    /// The number of this run's first file, which follows those of earlier runs.
    first_number: u64,
    /// The number of the open file, and its length.
    number: u64,
    len: u64,
    /// What every file starts with.
    headers: Vec<u8>,
}

impl CopyFile {
    /// Creates the first file, or opens a device or named pipe, which has no content to lose.
    pub(super) fn create(options: CopyOptions<'_>) -> io::Result<CopyFile> {
        let number = options.max_len.map(|_| last_number(options.path) + 1);
        let file = create(&numbered(options.path, number)).map_err(io::Error::other)?;
        Ok(CopyFile {
            file,
            path: options.path.to_owned(),
            max_len: options.max_len,
            max_files: options.max_files.unwrap_or(u64::MAX),
            first_number: number.unwrap_or(1),
            number: number.unwrap_or(1),
            len: 0,
            headers: Vec::new(),
        })
    }

    /// Removes the empty file, so that the same command can be repeated.
    pub(super) fn discard(self) {
        let path = self.path_of(self.first_number);
        drop(self.file);
        if files::is_replaced(&path) {
            let _ = fs::remove_file(path);
        }
    }

    /// Tells the user if the directory has files of an earlier run.
    pub(super) fn continuation_notice(&self) -> Option<String> {
        (self.first_number > 1).then(|| {
            format!(
                "{} exists, so this run starts at {}; the earlier files are kept",
                self.path_of(self.first_number - 1).display(),
                self.path_of(self.first_number).display()
            )
        })
    }

    /// The names of the oldest and the newest file of this run.
    pub(super) fn names(&self) -> (String, String) {
        let name = |number| self.path_of(number).display().to_string();
        let oldest = self.number.saturating_sub(self.max_files) + 1;
        (name(oldest.max(self.first_number)), name(self.number))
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
        self.file.write_all(bytes).map_err(|error| self.failed(&error))
    }

    pub(super) fn flush(&mut self) -> Result<(), String> {
        self.file.flush().map_err(|error| self.failed(&error))
    }

    fn rotate(&mut self) -> Result<(), String> {
        self.flush()?;
        self.file = create(&self.path_of(self.number + 1))?;
        (self.number, self.len) = (self.number + 1, self.headers.len() as u64);
        if self.number - self.first_number >= self.max_files {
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
        format!("cannot write {}: {error}", self.path_of(self.number).display())
    }
}

/// The highest number among the existing files of the series of `path`, or 0.
fn last_number(path: &Path) -> u64 {
    let number_of = |entry: fs::DirEntry| {
        let name = entry.file_name();
        let text = name.to_string_lossy();
        let runs = text.split(|character: char| !character.is_ascii_digit());
        // 32 bits leave room to count on.
        let numbers = runs.filter_map(|digits| digits.parse::<u32>().ok().map(u64::from));
        let is_name = |&number: &u64| numbered(path, Some(number)).file_name() == Some(&*name);
        numbers.filter(is_name).max()
    };
    // If the directory cannot be listed, a file that is in the way is still never overwritten.
    let entries = fs::read_dir(files::directory_of(path)).into_iter().flatten();
    entries.flatten().filter_map(number_of).max().unwrap_or(0)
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
