//! Stores the notes of a capture. A snap length causes one for every packet, so beyond a limit they
//! are only counted.

use std::mem::{self, Discriminant};

use foldhash::HashMap;

use super::{Note, Subject};
use crate::traffic::flow::{Endpoint, GapCause};

/// Notes beyond this number are counted but not listed.
const MAX_NOTES: usize = 10_000;

#[derive(Clone, Debug, Default)]
pub(super) struct NoteLog {
    listed: Vec<Note>,
    n_unlisted: usize,
    /// The first of each kind of unlisted note, and their number.
    unlisted: Vec<(Note, u64)>,
    positions: HashMap<NoteKind, usize>,
}

/// What notes have in common that are counted together.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct NoteKind {
    connection: Option<u32>,
    sender: Option<Endpoint>,
    subject: Discriminant<Subject>,
    is_truncation: bool,
}

impl super::Index {
    /// Notes about problems with the capture.
    pub fn notes(&self) -> &[Note] {
        self.notes.listed()
    }

    /// The number of notes that exceeded the limit and were dropped.
    pub fn n_more_notes(&self) -> usize {
        self.notes.n_unlisted()
    }

    /// For each connection, sender and kind, the first note that exceeded the limit, and their number.
    pub(crate) fn unlisted_notes(&self) -> &[(Note, u64)] {
        self.notes.unlisted()
    }
}

impl NoteLog {
    pub(super) fn listed(&self) -> &[Note] {
        &self.listed
    }

    pub(super) fn n_unlisted(&self) -> usize {
        self.n_unlisted
    }

    pub(super) fn unlisted(&self) -> &[(Note, u64)] {
        &self.unlisted
    }

    pub(super) fn add(&mut self, note: Note) {
        if !self.count(NoteKind::of(note.connection, None, &note.subject)) {
            self.store(note);
        }
    }

    /// Adds a note about what `sender` sent. Its address is formatted only if the note is stored.
    pub(super) fn add_about(
        &mut self,
        connection: u32,
        sender: Option<Endpoint>,
        subject: impl Fn(String) -> Subject,
    ) {
        let connection = Some(connection);
        if !self.count(NoteKind::of(connection, sender, &subject(String::new()))) {
            let address = sender.map_or_default(|sender| sender.to_string());
            self.store(Note { connection, subject: subject(address) });
        }
    }

    /// Forgets the unlisted notes of the connections that have left the window.
    pub(super) fn retain(&mut self, is_kept: impl Fn(&u32) -> bool) {
        let mut unlisted = Vec::from_iter(mem::take(&mut self.positions));
        unlisted.retain(|(kind, _)| kind.connection.as_ref().is_none_or(&is_kept));
        unlisted.sort_unstable_by_key(|&(_, position)| position);
        self.positions = unlisted.into_iter().map(|(kind, _)| kind).zip(0..).collect();
        self.unlisted.retain(|(note, _)| note.connection.as_ref().is_none_or(&is_kept));
    }

    /// Counts a note beyond the limit. Returns `false` if the caller must store it.
    fn count(&mut self, kind: NoteKind) -> bool {
        if self.listed.len() < MAX_NOTES {
            return false;
        }
        self.n_unlisted += 1;
        let position = *self.positions.entry(kind).or_insert(self.unlisted.len());
        let Some((_, n)) = self.unlisted.get_mut(position) else {
            return false;
        };
        *n += 1;
        true
    }

    fn store(&mut self, note: Note) {
        if self.listed.len() < MAX_NOTES {
            self.listed.push(note);
        } else {
            self.unlisted.push((note, 1));
        }
    }
}

impl NoteKind {
    fn of(connection: Option<u32>, sender: Option<Endpoint>, subject: &Subject) -> NoteKind {
        NoteKind {
            connection,
            sender,
            subject: mem::discriminant(subject),
            is_truncation: matches!(subject, Subject::Gap { lost: GapCause::SnapLength, .. }),
        }
    }
}
