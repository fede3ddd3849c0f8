//! One replacement of bytes, and where it moves the offsets of the others.

use crate::message::tree::Place;
use crate::protocol::decode::Edit;

/// A replacement that can be undone.
#[derive(Clone, Debug)]
pub(crate) struct Splice {
    pub at: usize,
    pub removed: Vec<u8>,
    pub inserted: Vec<u8>,
    /// The length of all bytes before it is made.
    n_before: usize,
}

/// Where an offset goes if bytes are inserted exactly there.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Bias {
    Before,
    After,
}

impl Splice {
    /// Makes `edit` in `bytes`. Its range is clamped to them.
    pub(crate) fn make(bytes: &mut Vec<u8>, edit: &Edit) -> Splice {
        let (n_before, inserted) = (bytes.len(), edit.replacement.clone());
        let at = edit.range.start.min(n_before);
        let removed =
            bytes.splice(at..edit.range.end.clamp(at, n_before), inserted.iter().copied());
        Splice { at, removed: removed.collect(), inserted, n_before }
    }

    /// Makes it in the `bytes` that it was first made in.
    pub(crate) fn apply(&self, bytes: &mut Vec<u8>) {
        bytes.splice(self.at..self.at + self.removed.len(), self.inserted.iter().copied());
    }

    pub(crate) fn inverse(&self) -> Splice {
        let (removed, inserted) = (self.inserted.clone(), self.removed.clone());
        Splice { at: self.at, removed, inserted, n_before: self.n_after() }
    }

    pub(crate) fn changes_length(&self) -> bool {
        self.removed.len() != self.inserted.len()
    }

    /// Where the bytes of a comment are afterwards. One on the whole message stays on all of it.
    pub(crate) fn moved_place(&self, place: Place) -> Place {
        if place.buffer > 0 || place.end == 0 {
            return place;
        }
        if place == Place::in_frame(0..self.n_before) {
            return Place::in_frame(0..self.n_after());
        }
        let at = self.moved(place.at, Bias::After);
        Place::in_frame(at..self.moved(place.end, Bias::Before).max(at))
    }

    pub(super) fn moved(&self, offset: usize, bias: Bias) -> usize {
        let is_insertion_point = offset == self.at && self.removed.is_empty();
        if offset < self.at || is_insertion_point && bias == Bias::Before {
            offset
        } else if offset >= self.at + self.removed.len() {
            offset - self.removed.len() + self.inserted.len()
        } else {
            offset.min(self.at + self.inserted.len())
        }
    }

    fn n_after(&self) -> usize {
        self.n_before - self.removed.len() + self.inserted.len()
    }
}
