//! Loads the message definitions of another Kafka release from a directory of JSON files, a source
//! checkout, a kafka-clients jar or a binary distribution.
//!
//! Files are selected by location (Kafka keeps definitions in directories named `message` and
//! `metadata`), never by whether they parse. One invalid definition fails the load, because a
//! partially loaded release would silently misdecode messages.

use std::{
    borrow::Cow,
    collections::HashMap,
    fs::{self, File},
    io::{self, BufReader, Read},
    path::{Path, PathBuf},
};

use thiserror::Error;
use zip::ZipArchive;

use super::{Definition, LoadError, load};
use crate::files::{MAX_TEXT_BYTES, decode_text, read_limited};

/// A definition loaded from a release.
#[derive(Debug)]
pub struct ReleaseDefinition {
    pub definition: Definition,
    /// Its JSON source.
    pub text: String,
}

/// Why the definitions of a release could not be read.
#[derive(Debug, Error)]
pub enum ReleaseError {
    #[error("{place}: {error}")]
    Io { place: String, error: io::Error },
    #[error("{place} is neither a directory nor a jar: {reason}")]
    NoJar { place: String, reason: String },
    #[error(
        "{place} contains no message definitions; expected Kafka's JSON files (in this directory, \
         or in subdirectories named message or metadata) or kafka-*.jar files that contain them"
    )]
    Empty { place: String },
    #[error("{place}: too large for a definition ({size} bytes, limit {MAX_TEXT_BYTES})")]
    TooLong { place: String, size: u64 },
    #[error("{place}: not valid UTF-8 or UTF-16")]
    NoText { place: String },
    #[error("{name} is defined twice, in {first} and in {second}")]
    Twice { name: String, first: String, second: String },
    #[error(transparent)]
    Load(#[from] LoadError),
}

/// Maximum directory depth to search. A Kafka checkout has its definitions at depth eight.
const MAX_DEPTH: usize = 12;

/// Directories of a checkout that contain build output or test definitions.
const SKIPPED_DIRECTORIES: [&str; 4] = ["build", "out", "target", "test"];

/// Loads every definition in the directory or jar at `path`, in path order. The definitions are not
/// installed.
///
/// # Errors
/// Fails if there are no definitions, or if one is unreadable, invalid or a duplicate.
pub fn load_release(path: &Path) -> Result<Vec<ReleaseDefinition>, ReleaseError> {
    let mut sources = Vec::new();
    if path.is_dir() {
        read_directory(path, &mut sources)?;
    } else {
        read_jar(path, &mut sources)?;
    }
    if sources.is_empty() {
        return Err(ReleaseError::Empty { place: path.display().to_string() });
    }
    let mut locations: HashMap<String, String> = HashMap::new();
    let mut definitions = Vec::with_capacity(sources.len());
    for (place, text) in sources {
        let definition = load(&place, &text)?;
        if let Some(first) = locations.insert(definition.name.clone(), place.clone()) {
            return Err(ReleaseError::Twice { name: definition.name, first, second: place });
        }
        definitions.push(ReleaseDefinition { definition, text });
    }
    Ok(definitions)
}

/// The location and JSON source of each definition.
type Sources = Vec<(String, String)>;

/// Reads the definitions in or below a directory or, if there are none, those in its Kafka jars.
fn read_directory(path: &Path, sources: &mut Sources) -> Result<(), ReleaseError> {
    let mut found = CandidateFiles::default();
    find_candidates(path, 0, &mut found)?;
    let CandidateFiles { mut standard, mut top_level, mut jars } = found;
    let files = if standard.is_empty() { &mut top_level } else { &mut standard };
    files.sort();
    for file in files.iter() {
        let place = file.display().to_string();
        let reader = File::open(file).map_err(|error| io_error(&place, error))?;
        let size = reader.metadata().map_or(0, |metadata| metadata.len());
        sources.push((place.clone(), read_text(&place, reader, size)?));
    }
    if sources.is_empty() {
        jars.sort();
        for file in &jars {
            read_jar(file, sources)?;
        }
    }
    Ok(())
}

/// Files that may be or contain definitions.
#[derive(Default)]
struct CandidateFiles {
    /// JSON files in a `message` or `metadata` directory.
    standard: Vec<PathBuf>,
    /// Capitalised JSON files in the top directory.
    top_level: Vec<PathBuf>,
    /// Kafka jars in the top directory or its `libs`.
    jars: Vec<PathBuf>,
}

fn find_candidates(
    directory: &Path,
    depth: usize,
    found: &mut CandidateFiles,
) -> Result<(), ReleaseError> {
    let place = || directory.display().to_string();
    let entries = fs::read_dir(directory).map_err(|error| io_error(&place(), error))?;
    for entry in entries {
        let entry = entry.map_err(|error| io_error(&place(), error))?;
        let name = entry.file_name();
        let name = name.to_string_lossy();
        let kind = entry.file_type().map_err(|error| io_error(&place(), error))?;
        if kind.is_dir() {
            let is_skipped = name.starts_with('.') || SKIPPED_DIRECTORIES.contains(&name.as_ref());
            if !is_skipped && depth < MAX_DEPTH {
                find_candidates(&entry.path(), depth + 1, found)?;
            }
        } else if name.ends_with(".json") {
            if is_in_definition_directory(&entry.path()) {
                found.standard.push(entry.path());
            } else if depth == 0 && name.starts_with(|first: char| first.is_ascii_uppercase()) {
                found.top_level.push(entry.path());
            }
        } else if name.starts_with("kafka-") && name.ends_with(".jar") {
            let is_distribution_jar = depth == 0 || depth == 1 && directory.ends_with("libs");
            if is_distribution_jar {
                found.jars.push(entry.path());
            }
        }
    }
    Ok(())
}

/// Whether a file is in a directory where Kafka keeps definitions.
fn is_in_definition_directory(path: &Path) -> bool {
    path.parent()
        .is_some_and(|directory| directory.ends_with("message") || directory.ends_with("metadata"))
}

fn read_jar(path: &Path, sources: &mut Sources) -> Result<(), ReleaseError> {
    let place = path.display().to_string();
    let file = File::open(path).map_err(|error| io_error(&place, error))?;
    let not_a_jar = |reason: zip::result::ZipError| ReleaseError::NoJar {
        place: place.clone(),
        reason: reason.to_string(),
    };
    let mut archive = ZipArchive::new(BufReader::new(file)).map_err(not_a_jar)?;
    let mut names: Vec<String> = archive
        .file_names()
        .map(|name| name.map(Cow::into_owned))
        .collect::<Result<_, _>>()
        .map_err(not_a_jar)?;
    names.retain(|name| name.ends_with(".json") && is_in_definition_directory(Path::new(name)));
    names.sort();
    for name in names {
        let place = format!("{place}: {name}");
        let entry = archive.by_name(&name).map_err(|error| io_error(&place, error.into()))?;
        let size = entry.size();
        sources.push((place.clone(), read_text(&place, entry, size)?));
    }
    Ok(())
}

/// Reads a definition whose declared length is `size` bytes, which a jar may understate.
fn read_text(place: &str, reader: impl Read, size: u64) -> Result<String, ReleaseError> {
    let bytes = read_limited(reader, MAX_TEXT_BYTES).map_err(|error| match error.kind() {
        io::ErrorKind::FileTooLarge => ReleaseError::TooLong { place: place.to_owned(), size },
        _ => io_error(place, error),
    })?;
    decode_text(&bytes).map_err(|_| ReleaseError::NoText { place: place.to_owned() })
}

fn io_error(place: &str, error: io::Error) -> ReleaseError {
    ReleaseError::Io { place: place.to_owned(), error }
}
