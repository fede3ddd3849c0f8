//! Back and forward navigation between exchanges, as in a text editor's jump list.

use crate::tui::Side;

/// The message that was selected before a jump.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct JumpLocation {
    /// Zero-based exchange index.
    pub idx: usize,
    pub side: Side,
}

/// The jump history.
#[derive(Clone, Debug, Default)]
pub(crate) struct JumpList {
    entries: Vec<JumpLocation>,
    /// The current position in `entries`; equal to its length unless the user has gone back.
    cursor: usize,
}

/// Maximum number of entries.
const MAX_JUMPS: usize = 200;

impl JumpList {
    /// Records a jump away from `location` and discards the forward history.
    pub(crate) fn push(&mut self, location: JumpLocation) {
        self.entries.truncate(self.cursor);
        if self.entries.last() != Some(&location) {
            self.entries.push(location);
        }
        if self.entries.len() > MAX_JUMPS {
            self.entries.remove(0);
        }
        self.cursor = self.entries.len();
    }

    /// Goes back one entry, first recording `current` so that `forward` can return to it.
    pub(crate) fn back(&mut self, current: JumpLocation) -> Option<JumpLocation> {
        if self.cursor == self.entries.len() {
            self.push(current);
            self.cursor = self.entries.len() - 1;
        }
        self.cursor = self.cursor.checked_sub(1)?;
        self.entries.get(self.cursor).copied()
    }

    /// Goes forward one entry.
    pub(crate) fn forward(&mut self) -> Option<JumpLocation> {
        let location = self.entries.get(self.cursor + 1).copied()?;
        self.cursor += 1;
        Some(location)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn location(idx: usize) -> JumpLocation {
        JumpLocation { idx, side: Side::Request }
    }

    #[test]
    fn back_and_forward_visit_the_same_locations() {
        let mut jumps = JumpList::default();
        jumps.push(location(1));
        jumps.push(location(5));
        assert_eq!(jumps.back(location(9)), Some(location(5)));
        assert_eq!(jumps.back(location(5)), Some(location(1)));
        assert_eq!(jumps.back(location(1)), None);
        assert_eq!(jumps.forward(), Some(location(5)));
        assert_eq!(jumps.forward(), Some(location(9)));
        assert_eq!(jumps.forward(), None);
        assert_eq!(jumps.back(location(9)), Some(location(5)));
        jumps.push(location(5));
        assert_eq!(jumps.forward(), None);
    }
}
