//! Bookmarked exchanges with their notes, and the file that stores them.
//!
//! The file is kept next to the capture so that the two can be moved together. It has one JSON
//! object per line, keyed by exchange number: `{"n":12,"note":"first rebalance"}`.

use std::{
    collections::BTreeMap,
    fs, io,
    path::{Path, PathBuf},
};

use serde_json::{Value as Json, json};

use crate::{session::BOOKMARKS_EXTENSION, tui::Step};

/// The bookmarks of one capture.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Bookmarks {
    /// Notes by zero-based exchange index.
    notes: BTreeMap<usize, String>,
}

impl Bookmarks {
    /// The path of the bookmark file for a capture.
    pub fn file(capture: &Path) -> PathBuf {
        let mut name = capture.file_name().unwrap_or_default().to_owned();
        name.push(".");
        name.push(BOOKMARKS_EXTENSION);
        capture.with_file_name(name)
    }

    /// Reads a bookmark file. A missing file means no bookmarks.
    ///
    /// # Errors
    /// The file cannot be read or contains an invalid line.
    pub fn read(file: &Path) -> io::Result<Bookmarks> {
        let text = match fs::read_to_string(file) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => {
                return Ok(Bookmarks::default());
            }
            read => read?,
        };
        let mut notes = BTreeMap::new();
        for (line, number) in text.lines().zip(1..).filter(|(line, _)| !line.is_empty()) {
            let invalid = || {
                let message = format!("{}: line {number} is not a valid bookmark", file.display());
                io::Error::new(io::ErrorKind::InvalidData, message)
            };
            let json: Json = serde_json::from_str(line).map_err(|_| invalid())?;
            let n = json.get("n").and_then(Json::as_u64).ok_or_else(invalid)?;
            let note = json.get("note").and_then(Json::as_str).unwrap_or_default();
            let n = usize::try_from(n).ok().and_then(|n| n.checked_sub(1));
            notes.insert(n.ok_or_else(invalid)?, note.to_owned());
        }
        Ok(Bookmarks { notes })
    }

    /// Writes the bookmark file, or deletes it if there are no bookmarks.
    ///
    /// # Errors
    /// The file cannot be written or deleted.
    pub fn write(&self, file: &Path) -> io::Result<()> {
        if self.notes.is_empty() {
            return match fs::remove_file(file) {
                Err(error) if error.kind() != io::ErrorKind::NotFound => Err(error),
                _ => Ok(()),
            };
        }
        let lines: String = self
            .notes
            .iter()
            .map(|(idx, note)| format!("{}\n", json!({ "n": idx + 1, "note": note })))
            .collect();
        fs::write(file, lines)
    }

    /// The note on an exchange; `None` if it is not bookmarked.
    pub fn note(&self, idx: usize) -> Option<&str> {
        self.notes.get(&idx).map(String::as_str)
    }

    /// Bookmarks an exchange, replacing any previous note.
    pub fn set(&mut self, idx: usize, note: String) {
        self.notes.insert(idx, note);
    }

    /// Removes a bookmark and returns whether it existed.
    pub fn remove(&mut self, idx: usize) -> bool {
        self.notes.remove(&idx).is_some()
    }

    /// The bookmarked exchanges in ascending order.
    pub fn all(&self) -> impl DoubleEndedIterator<Item = usize> + '_ {
        self.notes.keys().copied()
    }

    /// The nearest bookmark after or before exchange `idx`.
    pub(crate) fn next_from(&self, idx: usize, step: Step) -> Option<usize> {
        match step {
            Step::Forward => self.all().find(|&other| other > idx),
            Step::Back => self.all().rev().find(|&other| other < idx),
        }
    }

    /// A filter that selects the bookmarked exchanges; `None` if there are none.
    pub(crate) fn filter(&self) -> Option<String> {
        let numbers: Vec<String> = self.all().map(|idx| (idx + 1).to_string()).collect();
        (!numbers.is_empty()).then(|| format!("n in [{}]", numbers.join(", ")))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn bookmarks_round_trip_through_their_file() {
        let dir = tempfile::tempdir().unwrap();
        let file = Bookmarks::file(&dir.path().join("a.pcap"));
        assert_eq!(Bookmarks::read(&file).unwrap(), Bookmarks::default());
        let mut bookmarks = Bookmarks::default();
        bookmarks.set(11, "first \"rebalance\"\n".to_owned());
        bookmarks.set(2, String::new());
        bookmarks.write(&file).unwrap();
        assert_eq!(Bookmarks::read(&file).unwrap(), bookmarks);
        assert!(bookmarks.remove(11) && bookmarks.remove(2) && !bookmarks.remove(2));
        bookmarks.write(&file).unwrap();
        assert!(!file.exists());
    }

    #[test]
    fn invalid_file_is_rejected_with_its_line_number() {
        let dir = tempfile::tempdir().unwrap();
        let file = dir.path().join("marks");
        fs::write(&file, "{\"n\":1}\n{\"n\":0}\n").unwrap();
        let error = Bookmarks::read(&file).unwrap_err().to_string();
        assert!(error.ends_with("line 2 is not a valid bookmark"), "{error}");
    }
}
