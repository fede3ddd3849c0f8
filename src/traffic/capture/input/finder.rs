//! Expands command-line arguments (files, directories and glob patterns) into inputs.
//!
//! Captures are recognised by their first bytes, and directories are not searched recursively. The
//! search can be repeated to detect new and rewritten files.

use std::collections::HashMap;
use std::fs::{self, File};
use std::io::{self, Read};
use std::path::{Path, PathBuf};
use std::time::SystemTime;

use super::content::Input;
use crate::files::{is_pattern, matching_paths};
use crate::platform::{FileId, file_id};
use crate::traffic::capture::{
    Error, Format,
    format::{ArchiveFormat, Codec, SNIFF_LEN, transit::Start},
    may_be_capture,
};

/// Resolves files, directories and glob patterns to inputs.
#[derive(Debug)]
pub struct Finder {
    targets: Vec<Argument>,
    known: HashMap<PathBuf, KnownFile>,
}

#[derive(Debug)]
enum Argument {
    Input(Input),
    Directory(PathBuf),
    Pattern(String),
}

/// The state of a file when it was last seen.
#[derive(Debug)]
struct KnownFile {
    id: Option<FileId>,
    len: u64,
    prefix: Vec<u8>,
}

/// The result of [`Finder::find`].
#[derive(Debug, Default)]
pub struct FoundInputs {
    /// Captures, and compressed files and archives that may contain captures.
    pub inputs: Vec<Input>,
    /// Why other files were skipped.
    pub left_out: Vec<Error>,
}

impl From<&[Input]> for FoundInputs {
    fn from(inputs: &[Input]) -> FoundInputs {
        FoundInputs { inputs: inputs.to_vec(), left_out: Vec::new() }
    }
}

/// Prefix length that distinguishes files of the same name. It reaches the first packet's
/// timestamp.
const PREFIX_LEN: usize = 40;

/// The extension appended to a capture's file name to name its bookmark file.
pub const BOOKMARKS_EXTENSION: &str = "bookmarks";

impl Finder {
    /// Classifies each argument as a directory, a pattern (unless a file has that name), or an
    /// input.
    pub fn new(arguments: &[PathBuf]) -> Finder {
        let name = |path: &PathBuf| match path.to_str() {
            Some("-") => Argument::Input(Input::Stdin),
            _ if path.is_dir() => Argument::Directory(path.clone()),
            Some(text) if is_pattern(text) => Argument::Pattern(text.to_owned()),
            _ => Argument::Input(Input::File(path.clone())),
        };
        Finder { targets: arguments.iter().map(name).collect(), known: HashMap::new() }
    }

    /// Lists all inputs in argument order, sorted by name within a directory or pattern.
    ///
    /// # Errors
    /// An unreadable directory, an invalid pattern, or a directory or pattern without captures.
    pub fn find(&self) -> Result<FoundInputs, Error> {
        let mut found = FoundInputs::default();
        for name in &self.targets {
            let (paths, label) = match name {
                Argument::Input(input) => {
                    found.inputs.push(input.clone());
                    continue;
                }
                name => name.files()?,
            };
            let n_before = found.inputs.len();
            let mut n_others = 0;
            for path in paths {
                match is_candidate(&path) {
                    Ok(true) => found.inputs.push(Input::Found(path)),
                    Ok(false) if is_bookmark_file(&path) => {}
                    Ok(false) => n_others += 1,
                    Err(source) => found
                        .left_out
                        .push(Error::Open { name: path.display().to_string(), source }),
                }
            }
            if found.inputs.len() == n_before {
                return Err(Error::NothingFound { name: label, n_others });
            }
            if n_others > 0 {
                found.left_out.push(Error::Others { name: label, n_others });
            }
        }
        Ok(found)
    }

    /// Whether a directory or pattern has an empty file that may become a capture: its name
    /// suggests one, or all files are empty.
    pub(crate) fn has_empty_file(&self) -> bool {
        let found = self.targets.iter().filter_map(|name| name.files().ok());
        let (empty, others): (Vec<_>, Vec<_>) = found
            .flat_map(|(paths, _)| paths)
            .partition(|path| path.metadata().is_ok_and(|file| file.len() == 0));
        let mut targets = empty.iter().filter_map(|path| path.file_name());
        targets.any(|name| others.is_empty() || name.to_string_lossy().contains("cap"))
    }

    /// Captures that are new since the last call, oldest first. Unreadable files are retried on the
    /// next call.
    pub(crate) fn new_files(&mut self) -> Vec<PathBuf> {
        let mut new_files: Vec<(SystemTime, PathBuf)> = Vec::new();
        for name in &self.targets {
            let paths = match name {
                Argument::Input(Input::Stdin) => continue,
                Argument::Input(Input::File(path) | Input::Found(path)) => vec![path.clone()],
                name => name.files().map_or_default(|(paths, _)| paths),
            };
            for path in paths {
                let Ok((mut prefix, file)) = read_prefix(&path, SNIFF_LEN) else {
                    continue;
                };
                let (Some(Start::Capture { text_len }), Ok(metadata)) =
                    (Start::detect(&prefix, true), file.metadata())
                else {
                    continue;
                };
                prefix.truncate(text_len + PREFIX_LEN);
                let (id, len) = (file_id(&file).ok(), metadata.len());
                let is_known = self.known.get(&path).is_some_and(|known| {
                    id == known.id && len >= known.len && prefix.starts_with(&known.prefix)
                });
                if !is_known {
                    let time = metadata.modified().unwrap_or(SystemTime::UNIX_EPOCH);
                    new_files.push((time, path.clone()));
                }
                self.known.insert(path, KnownFile { id, len, prefix });
            }
        }
        new_files.sort();
        new_files.into_iter().map(|(_, path)| path).collect()
    }
}

impl Argument {
    /// The regular files of a directory or pattern, and its name for messages.
    fn files(&self) -> Result<(Vec<PathBuf>, String), Error> {
        let (mut paths, label): (Vec<PathBuf>, String) = match self {
            Argument::Input(_) => return Ok(Default::default()),
            Argument::Directory(dir) => {
                let name = dir.display().to_string();
                let failed = |source| Error::Open { name: name.clone(), source };
                let entries = fs::read_dir(dir).map_err(failed)?;
                let paths = entries.map(|entry| Ok(entry?.path()));
                let paths = paths.collect::<io::Result<_>>().map_err(failed)?;
                (paths, format!("directory {name}"))
            }
            Argument::Pattern(pattern) => {
                let paths = matching_paths(pattern).map_err(|error| Error::Pattern {
                    pattern: pattern.clone(),
                    at: error.pos,
                    why: error.msg,
                })?;
                (paths, pattern.clone())
            }
        };
        paths.retain(|path| path.is_file());
        paths.sort();
        Ok((paths, label))
    }
}

/// Whether a file may be a capture, including one in an unsupported format.
fn is_candidate(path: &Path) -> io::Result<bool> {
    let (prefix, _) = read_prefix(path, SNIFF_LEN)?;
    Ok(may_be_capture(&prefix) || Format::describe_unsupported(&prefix).is_some())
}

pub(super) fn read_prefix(path: &Path, len: u64) -> io::Result<(Vec<u8>, File)> {
    let file = File::open(path)?;
    let mut prefix = Vec::new();
    (&file).take(len).read_to_end(&mut prefix)?;
    Ok((prefix, file))
}

/// Whether a file holds the TUI's bookmarks for another file.
fn is_bookmark_file(path: &Path) -> bool {
    path.extension().is_some_and(|extension| extension == BOOKMARKS_EXTENSION)
        && path.with_extension("").is_file()
}

/// Fails if a file is compressed or an archive, and so cannot be read while it grows.
pub(crate) fn ensure_followable(path: &Path) -> Result<(), Error> {
    // Reading from a named pipe would consume it.
    let Some(Ok((prefix, _))) = path.is_file().then(|| read_prefix(path, SNIFF_LEN)) else {
        return Ok(());
    };
    let name = path.display().to_string();
    match (Codec::detect(&prefix), ArchiveFormat::detect(&prefix)) {
        (Some(codec), _) => Err(Error::FollowCompressed { name, kind: codec.name() }),
        (None, Some(_)) => Err(Error::FollowArchive { name }),
        (None, None) => Format::describe_unsupported(&prefix)
            .map_or(Ok(()), |why| Err(Error::Refused { name, why })),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const FILE_HEADER: [u8; 24] =
        [0xd4, 0xc3, 0xb2, 0xa1, 2, 0, 4, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0xff, 0xff, 0, 0, 1, 0, 0, 0];

    #[test]
    fn finds_captures_by_content() {
        let dir = tempfile::tempdir().unwrap();
        let at = |name: &str| dir.path().join(name);
        fs::write(at("b.txt"), FILE_HEADER).unwrap();
        fs::write(at("a.pcap"), "no capture").unwrap();
        fs::write(at("c.pcap"), FILE_HEADER).unwrap();
        fs::create_dir(at("d.pcap")).unwrap();
        fs::write(at("c.pcap.bookmarks"), "{\"n\":1,\"note\":\"\"}\n").unwrap();
        let found = Finder::new(&[dir.path().to_owned()]).find().unwrap();
        let files = [Input::Found(at("b.txt")), Input::Found(at("c.pcap"))];
        assert_eq!(found.inputs, files);
        let messages: Vec<String> = found.left_out.iter().map(Error::to_string).collect();
        assert_eq!(
            messages,
            [format!(
                "directory {}: skipped 1 file that is not a packet capture",
                dir.path().display()
            )]
        );
        let pattern = at("?.pcap");
        let found = Finder::new(std::slice::from_ref(&pattern)).find().unwrap();
        assert_eq!(found.inputs, files[1..]);
        // A file with this literal name takes precedence.
        fs::write(&pattern, FILE_HEADER).unwrap();
        let found = Finder::new(std::slice::from_ref(&pattern)).find().unwrap();
        assert_eq!(found.inputs, [Input::File(pattern)]);
        let empty = tempfile::tempdir().unwrap();
        let error = Finder::new(&[empty.path().join("*.pcap")]).find().unwrap_err();
        assert!(error.to_string().ends_with("no packet captures found"), "{error}");
        let invalid = Finder::new(&[empty.path().join("a[")]).find().unwrap_err();
        assert!(invalid.to_string().contains("is not a valid pattern"), "{invalid}");
    }

    #[test]
    fn reports_rewritten_files_as_new() {
        let dir = tempfile::tempdir().unwrap();
        let at = |name: &str| dir.path().join(name);
        let mut finder = Finder::new(&[dir.path().to_owned()]);
        assert!(finder.new_files().is_empty());
        fs::write(at("0"), FILE_HEADER).unwrap();
        assert_eq!(finder.new_files(), [at("0")]);
        let grown = [&FILE_HEADER[..], &[1; 30]].concat();
        fs::write(at("0"), &grown).unwrap();
        assert!(finder.new_files().is_empty());
        fs::write(at("1"), FILE_HEADER).unwrap();
        assert_eq!(finder.new_files(), [at("1")]);
        // First shorter, then long enough but with a different first packet.
        fs::write(at("0"), FILE_HEADER).unwrap();
        assert_eq!(finder.new_files(), [at("0")]);
        fs::write(at("0"), &grown).unwrap();
        assert!(finder.new_files().is_empty());
        fs::write(at("0"), [&FILE_HEADER[..], &[2; 40]].concat()).unwrap();
        assert_eq!(finder.new_files(), [at("0")]);
    }
}
