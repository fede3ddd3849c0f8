//! Bookmarked exchanges with their notes, the comments on their bytes, and the file that stores both.
//!
//! The file is kept next to the capture so that the two can be moved together. It has one JSON
//! object per line, which `docs/CONFIGURATION.md` describes.

use std::{
    collections::{BTreeMap, HashSet},
    fs, io,
    path::{Path, PathBuf},
};

use serde::{Deserialize, Serialize};

use crate::files;
use crate::message::tree::{Comment, Place, Secrecy};
use crate::source::session::{BOOKMARKS_EXTENSION, Position};
use crate::tui::{Side, Step};

/// The format versions of new lines. Lines of version 1 do not state theirs.
const BOOKMARK_VERSION: u32 = 2;
const COMMENT_VERSION: u32 = 3;

/// Enough for a million bookmarks.
const MAX_FILE_BYTES: u64 = 256 << 20;

/// The bookmarks of one capture.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Bookmarks {
    /// By zero-based exchange index, and then by the bytes of a comment.
    attached: BTreeMap<(usize, Option<Bytes>), Bookmark>,
    /// Those whose exchange has not been found, each with its last known index.
    detached: Vec<(usize, Bookmark)>,
}

/// A bookmark, or a comment if it has `bytes`.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Bookmark {
    note: String,
    anchor: Anchor,
    bytes: Option<Bytes>,
    is_secret: bool,
}

/// The bytes of a comment within its exchange.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
struct Bytes {
    direction: Side,
    buffer: u32,
    offset: usize,
    size: usize,
}

impl Bookmark {
    fn comment(&self) -> Option<(Side, Comment)> {
        let Bytes { direction, buffer, offset, size } = self.bytes?;
        let mut comment = Comment::new(
            Place { buffer, at: offset, end: offset.saturating_add(size) },
            &self.note,
        );
        comment.is_secret = self.is_secret;
        Some((direction, comment))
    }
}

/// What identifies the exchange of a bookmark.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(in crate::tui) enum Anchor {
    /// The number that release 0.1.0 gave it.
    FirstReleaseNumber,
    /// Its current number.
    Number,
    Position(Position),
}

/// A line of the file.
#[derive(Serialize, Deserialize)]
struct Line {
    #[serde(skip_serializing_if = "Option::is_none")]
    version: Option<u32>,
    n: usize,
    note: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    position: Option<Position>,
    #[serde(flatten)]
    bytes: Option<Bytes>,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    secret: bool,
}

impl Line {
    fn new(idx: usize, bookmark: &Bookmark) -> Line {
        let Bookmark { note, anchor, bytes, is_secret: secret } = bookmark.clone();
        let current = if bytes.is_some() { COMMENT_VERSION } else { BOOKMARK_VERSION };
        let (version, position) = match anchor {
            Anchor::FirstReleaseNumber => (None, None),
            Anchor::Number => (Some(current), None),
            Anchor::Position(position) => (Some(current), Some(position)),
        };
        Line { version, n: idx + 1, note: Some(note), position, bytes, secret }
    }

    /// The exchange index and bookmark in `text`, or what is wrong with it.
    fn parse(text: &str) -> Result<(usize, Bookmark), &'static str> {
        const INVALID: &str = "is not a valid bookmark";
        let line: Line = serde_json::from_str(text).map_err(|_| INVALID)?;
        let current = line.position.map_or(Anchor::Number, Anchor::Position);
        let (anchor, bytes) = match line.version {
            None | Some(1) => (Anchor::FirstReleaseNumber, None),
            Some(BOOKMARK_VERSION) => (current, None),
            Some(COMMENT_VERSION) => (current, Some(line.bytes.ok_or("is not a valid comment")?)),
            Some(_) => return Err("has an unsupported format version"),
        };
        let note = line.note.unwrap_or_default();
        let idx = line.n.checked_sub(1).ok_or(INVALID)?;
        Ok((idx, Bookmark { note, anchor, bytes, is_secret: line.secret }))
    }
}

impl Bookmarks {
    /// The path of the bookmark file for a capture.
    pub fn file(capture: &Path) -> PathBuf {
        let mut name = capture.file_name().unwrap_or_default().to_owned();
        name.push(".");
        name.push(BOOKMARKS_EXTENSION);
        capture.with_file_name(name)
    }

    /// Reads a bookmark file. A missing file means no bookmarks. The exchange numbers are those
    /// stored; the TUI corrects them once it has the capture.
    ///
    /// # Errors
    /// The file cannot be read or contains an invalid line.
    pub fn read(file: &Path) -> io::Result<Bookmarks> {
        let text = match files::read_text_up_to(file, MAX_FILE_BYTES) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => {
                return Ok(Bookmarks::default());
            }
            read => read?,
        };
        let mut bookmarks = Bookmarks::default();
        for (line, number) in text.lines().zip(1..).filter(|(line, _)| !line.is_empty()) {
            let (idx, bookmark) = Line::parse(line).map_err(|fault| {
                let message = format!("{}: line {number} {fault}", file.display());
                io::Error::new(io::ErrorKind::InvalidData, message)
            })?;
            // Lines of different versions can have the same number and mean different exchanges.
            let displaced = bookmarks.attached.insert((idx, bookmark.bytes), bookmark);
            bookmarks.detached.extend(displaced.map(|other| (idx, other)));
        }
        Ok(bookmarks)
    }

    /// Writes the bookmark file, or deletes it if there are no bookmarks.
    ///
    /// # Errors
    /// The file cannot be written or deleted.
    pub fn write(&self, file: &Path) -> io::Result<()> {
        if self.attached.is_empty() && self.detached.is_empty() {
            return match fs::remove_file(file) {
                Err(error) if error.kind() != io::ErrorKind::NotFound => Err(error),
                _ => Ok(()),
            };
        }
        let mut lines = String::new();
        for (idx, bookmark) in self.entries() {
            lines += &serde_json::to_string(&Line::new(idx, bookmark))?;
            lines.push('\n');
        }
        let mut comments = self.entries().filter_map(|(_, bookmark)| bookmark.comment());
        let has_secret = comments.any(|(_, comment)| comment.whole_text(Secrecy::Hide).is_none());
        files::write(
            file,
            if has_secret { files::Access::Private } else { files::Access::Usual },
            lines,
        )
    }

    /// Applies the changes from `base` to `self` to `stored`, which another window may have changed
    /// since `base`. If both changed one note, both versions stay, and are joined when loaded.
    pub(in crate::tui) fn merged(&self, base: &Bookmarks, stored: &Bookmarks) -> Bookmarks {
        let [ours, base, theirs] =
            [self, base, stored].map(|all| all.entries().map(identity).collect::<HashSet<_>>());
        let is_kept = |id| theirs.contains(&id) || !base.contains(&id);
        let is_foreign = |id| !base.contains(&id) && !ours.contains(&id);
        let own = self.entries().filter(|&it| is_kept(identity(it)));
        let foreign = stored.entries().filter(|&it| is_foreign(identity(it)));
        let entries = own.chain(foreign).map(|(idx, it)| (idx, it.clone()));
        Bookmarks { detached: entries.collect(), ..Bookmarks::default() }
    }

    fn entries(&self) -> impl Iterator<Item = (usize, &Bookmark)> {
        let detached = self.detached.iter().map(|(idx, bookmark)| (*idx, bookmark));
        detached.chain(self.attached.iter().map(|(&(idx, _), it)| (idx, it)))
    }

    /// The note on an exchange; `None` if it is not bookmarked.
    pub fn note(&self, idx: usize) -> Option<&str> {
        Some(&self.attached.get(&(idx, None))?.note)
    }

    /// Bookmarks an exchange, replacing any previous note.
    pub fn set(&mut self, idx: usize, note: String) {
        let bookmark = Bookmark { note, anchor: Anchor::Number, bytes: None, is_secret: false };
        self.attached.insert((idx, None), bookmark);
    }

    /// Removes a bookmark and returns whether it existed.
    pub fn remove(&mut self, idx: usize) -> bool {
        self.attached.remove(&(idx, None)).is_some()
    }

    /// The exchanges with a bookmark or a comment, in ascending order.
    pub fn all(&self) -> impl DoubleEndedIterator<Item = usize> + '_ {
        let mut indexes = Vec::from_iter(self.attached.keys().map(|&(idx, _)| idx));
        indexes.dedup();
        indexes.into_iter()
    }

    /// Whether an exchange has a bookmark or a comment.
    pub(crate) fn is_marked(&self, idx: usize) -> bool {
        self.of_exchange(idx).next().is_some()
    }

    fn of_exchange(&self, idx: usize) -> impl Iterator<Item = &Bookmark> {
        self.attached.range((idx, None)..(idx + 1, None)).map(|(_, bookmark)| bookmark)
    }

    /// The comments of one message, in the order of their bytes.
    pub(crate) fn comments(&self, (idx, side): (usize, Side)) -> Vec<Comment> {
        let comments = self.of_exchange(idx).filter_map(Bookmark::comment);
        Comment::arranged(
            comments.filter(|(it, _)| *it == side).map(|(_, comment)| comment).collect(),
        )
    }

    /// Every comment, with the exchange index and side of its message.
    pub(crate) fn all_comments(&self) -> impl Iterator<Item = ((usize, Side), Comment)> {
        let comments =
            self.attached.iter().filter_map(|(&(idx, _), it)| Some((idx, it.comment()?)));
        comments.map(|(idx, (side, comment))| ((idx, side), comment))
    }

    /// Replaces the comments of one message. Those that are unchanged keep their lines.
    pub(crate) fn set_comments(&mut self, (idx, direction): (usize, Side), comments: Vec<Comment>) {
        self.attached.retain(|&(other, _), bookmark| match bookmark.comment() {
            Some((side, comment)) if (other, side) == (idx, direction) => {
                comments.contains(&comment)
            }
            _ => true,
        });
        for comment in comments {
            let Comment { place, is_secret, .. } = comment;
            let bytes = Some(Bytes {
                direction,
                buffer: place.buffer,
                offset: place.at,
                size: place.len(),
            });
            let note = comment.raw_text().to_owned();
            self.attached.entry((idx, bytes)).or_insert(Bookmark {
                note,
                anchor: Anchor::Number,
                bytes,
                is_secret,
            });
        }
    }

    /// The nearest other exchange with a bookmark, or message with a comment. An exchange precedes its
    /// two sides.
    pub(crate) fn next_from(
        &self,
        here: (usize, Option<Side>),
        step: Step,
    ) -> Option<(usize, Option<Side>)> {
        let stops = self.attached.keys().map(|&(idx, bytes)| (idx, bytes.map(|it| it.direction)));
        let mut stops = stops.filter(|&stop| stop != (here.0, None));
        match step {
            Step::Forward => stops.find(|&stop| stop > here),
            Step::Back => stops.rfind(|&stop| stop < here),
        }
    }

    /// A filter that selects the bookmarked exchanges; `None` if there are none.
    pub(crate) fn filter(&self) -> Option<String> {
        let numbers: Vec<String> = self.all().map(|idx| (idx + 1).to_string()).collect();
        (!numbers.is_empty()).then(|| format!("n in [{}]", numbers.join(", ")))
    }

    /// Gives the bookmarks that have only a current number the position of that exchange index.
    pub(in crate::tui) fn anchor_new(&mut self, position_of: impl Fn(usize) -> Option<Position>) {
        for (&(idx, _), bookmark) in &mut self.attached {
            if bookmark.anchor == Anchor::Number {
                bookmark.anchor = position_of(idx).map_or(Anchor::Number, Anchor::Position);
            }
        }
    }

    /// Hides the bookmarks whose number may be out of date until they are attached again.
    pub(in crate::tui) fn detach_all(&mut self) {
        let is_anchored = |_: &_, bookmark: &mut Bookmark| bookmark.anchor != Anchor::Number;
        self.detached
            .extend(self.attached.extract_if(.., is_anchored).map(|((idx, _), it)| (idx, it)));
    }

    pub(in crate::tui) fn n_detached(&self) -> usize {
        self.detached.len()
    }

    /// The highest exchange number among the detached bookmarks of release 0.1.0.
    pub(in crate::tui) fn last_first_release_number(&self) -> Option<usize> {
        let detached = self.detached.iter();
        let old = detached.filter(|(_, bookmark)| bookmark.anchor == Anchor::FirstReleaseNumber);
        old.map(|(idx, _)| idx + 1).max()
    }

    /// Gives the detached bookmarks of release 0.1.0 the position of their exchange number.
    pub(in crate::tui) fn migrate(&mut self, position_of: impl Fn(usize) -> Option<Position>) {
        for (idx, bookmark) in &mut self.detached {
            if bookmark.anchor == Anchor::FirstReleaseNumber {
                bookmark.anchor = position_of(*idx + 1).map_or(bookmark.anchor, Anchor::Position);
            }
        }
    }

    pub(in crate::tui) fn detached_positions(&self) -> impl Iterator<Item = Position> {
        self.detached.iter().filter_map(|(_, bookmark)| match bookmark.anchor {
            Anchor::Position(position) => Some(position),
            _ => None,
        })
    }

    /// Shows the detached bookmarks with `anchor` on exchange `idx`. Notes on one exchange are joined.
    pub(in crate::tui) fn attach(&mut self, anchor: Anchor, idx: usize) {
        let found = self.detached.extract_if(.., |(_, bookmark)| bookmark.anchor == anchor);
        for (_, mut bookmark) in found {
            let key = (idx, bookmark.bytes);
            if let Some(other) = self.attached.remove(&key) {
                bookmark.is_secret |= other.is_secret;
                let mut notes = vec![other.note, bookmark.note];
                notes.retain(|note| !note.is_empty());
                notes.dedup();
                bookmark.note = notes.join("; ");
            }
            self.attached.insert(key, bookmark);
        }
    }
}

/// What makes two lines the same bookmark. With a position, the number does not matter.
fn identity((idx, bookmark): (usize, &Bookmark)) -> (Option<usize>, &Bookmark) {
    let has_position = matches!(bookmark.anchor, Anchor::Position(_));
    ((!has_position).then_some(idx), bookmark)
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
    fn a_merge_keeps_the_changes_of_both_windows() {
        let with = |notes: &[(usize, &str)]| {
            let mut bookmarks = Bookmarks::default();
            for &(idx, note) in notes {
                bookmarks.set(idx, note.to_owned());
            }
            bookmarks
        };
        let base = with(&[(0, "same"), (1, "we remove"), (2, "they remove"), (3, "old")]);
        let ours = with(&[(0, "same"), (2, "they remove"), (3, "ours"), (4, "we add")]);
        let stored = with(&[(0, "same"), (1, "we remove"), (3, "theirs"), (5, "they add")]);
        let merged = ours.merged(&base, &stored);
        let notes = Vec::from_iter(merged.entries().map(|(_, bookmark)| &bookmark.note));
        assert_eq!(notes, ["same", "ours", "we add", "theirs", "they add"]);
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
