//! The places in a paste's text that stand for a secret in one of its interpretations.
//!
//! Another interpretation has the same digits in another order or base, where no rule recognises them.
//! For example, `hexdump` prints `correct` so that it also reads as `ocrrce`.

use std::collections::HashSet;

use crate::protocol::wire::{BufferId, Span};
use crate::text::hextext::LineColumn;
use crate::text::paste::{
    error::PasteError,
    item::{PasteItem, PasteNote, PasteVisitor},
    options::Purpose,
};

#[derive(Debug, Default)]
pub(crate) struct SecretText {
    places: HashSet<LineColumn>,
}

impl SecretText {
    pub(crate) fn is_empty(&self) -> bool {
        self.places.is_empty()
    }

    /// Masks the bytes of `item` that come from these places.
    pub(crate) fn mask(&self, item: &mut PasteItem) {
        if self.is_empty() {
            return;
        }
        let places = item.positions().unwrap_or_default().iter().take(item.tree.frame_len());
        let offsets = places.enumerate().filter(|(_, place)| self.places.contains(place));
        let offsets = Vec::from_iter(offsets.map(|(at, _)| at));
        let runs = offsets.chunk_by(|at, next| at + 1 == *next);
        let spans =
            runs.filter_map(|run| Some(Span::new(BufferId::FRAME, *run.first()?, run.last()? + 1)));
        item.tree.add_secrets(spans.collect());
    }
}

/// Adds the secrets of the items that it visits to `text`.
pub(crate) struct SecretCollector<'a> {
    pub text: &'a mut SecretText,
    pub topic: Option<&'a str>,
    pub purpose: Purpose,
}

impl PasteVisitor for SecretCollector<'_> {
    type Error = PasteError;

    fn item(&mut self, item: PasteItem) -> Result<(), PasteError> {
        let places = item.positions().unwrap_or_default();
        let frame = Span::new(BufferId::FRAME, 0, item.tree.frame_len().min(places.len()));
        for secret in item.tree.secret_parts(frame) {
            self.text.places.extend(places.get(secret.at..secret.end()).unwrap_or_default());
        }
        Ok(())
    }

    fn note(&mut self, _: PasteNote) {}

    fn wants_notes(&self) -> bool {
        false
    }

    fn purpose(&self) -> Purpose {
        self.purpose
    }

    fn topic(&self) -> Option<&str> {
        self.topic
    }
}
