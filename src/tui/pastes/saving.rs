//! Takes the snapshot of the pasted messages that is saved as one file of commented hex.

use super::{Decoding, Pastes};
use crate::message::tree::Secrecy;
use crate::protocol::event::{counted, listed};
use crate::text::paste::saved::{SavedMessage, SavedPastes};
use crate::tui::message::{OpenMessage, SaveMark};

/// What a file of pastes has, and what it leaves out because secrets are hidden.
#[derive(Clone, Debug, Default)]
pub(crate) struct PastesFile {
    pub pastes: SavedPastes,
    /// Of the messages that it has whole.
    marks: Vec<SaveMark>,
    /// The numbers of the messages with a masked secret.
    masked: Vec<String>,
    n_hidden_comments: usize,
}

impl PastesFile {
    /// The file of one message, which stays unsaved as a paste.
    pub(crate) fn of_message(message: SavedMessage) -> PastesFile {
        let mut file = PastesFile::default();
        file.add(message, None);
        file
    }

    fn add(&mut self, message: SavedMessage, mark: Option<SaveMark>) {
        if message.n_hidden_comments == 0 {
            self.marks.extend(mark);
        }
        self.n_hidden_comments += message.n_hidden_comments;
        self.pastes.0.push(message);
    }

    /// What it leaves out, as in `message 2, which has a secret`.
    pub(crate) fn omitted(&self) -> Option<String> {
        let messages = match &self.masked[..] {
            [] => None,
            [only] => Some(format!("message {only}, which has a secret")),
            all => Some(format!("messages {}, which have secrets", listed(all))),
        };
        let comments =
            (self.n_hidden_comments > 0).then(|| counted(self.n_hidden_comments, "hidden comment"));
        comments.into_iter().chain(messages).reduce(|first, second| format!("{first} and {second}"))
    }

    /// Notes that the file has been written.
    pub(crate) fn set_saved(&self) {
        self.marks.iter().for_each(SaveMark::set_saved);
    }
}

impl Pastes {
    /// The messages as they are now. `open` is the selected one.
    pub(crate) fn to_file(
        &self,
        open: Option<&OpenMessage>,
        secrecy: Secrecy,
    ) -> Result<PastesFile, String> {
        let mut file = PastesFile::default();
        for (nth, ((tree, header), original)) in self.items(open).zip(&self.messages).enumerate() {
            let (edit, open) = (self.edits.get(&nth), open.filter(|_| nth == self.selected));
            let is_pending = edit.is_some_and(|edit| matches!(edit.decoding, Decoding::Pending(_)));
            if is_pending || open.is_some_and(|open| !open.is_decoded()) {
                return Err(format!("message {} has yet to be decoded; select it first", nth + 1));
            }
            let mark =
                open.and_then(OpenMessage::save_mark).or(edit.map(|it| it.buffer.save_mark()));
            match SavedMessage::of(tree, header, original.tree.omissions(), secrecy) {
                Some(message) => file.add(message, mark),
                None => file.masked.push((nth + 1).to_string()),
            }
        }
        match file.omitted() {
            Some(omitted) if file.pastes.0.is_empty() => {
                Err(format!("cannot save {omitted}; show secrets first"))
            }
            _ => Ok(file),
        }
    }
}
