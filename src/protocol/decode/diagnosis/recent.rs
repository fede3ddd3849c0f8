//! Remembers the latest searches of responses. A broker gives every client that polls it the same
//! response, with the same mistake.
//!
//! Invariant: an entry holds all that its search depends on, so it never changes an answer.

use std::{cell::RefCell, collections::VecDeque};

use super::{Case, Repair, Subject, openings::Opening};
use crate::protocol::decode::{DecodeAs, search::Anchors};

/// A client repeats only a few requests.
const MAX_ENTRIES: usize = 8;

/// A longer response is rarely repeated, and its entry would hold much memory.
const MAX_BYTES: usize = 64 << 10;

#[derive(PartialEq)]
struct Key {
    claim: DecodeAs,
    request: Anchors,
    /// The bytes after the correlation id.
    content: Vec<u8>,
    repeats_id: bool,
}

thread_local! {
    static RECENT: RefCell<VecDeque<(Key, Vec<Repair>)>> = RefCell::default();
}

impl Case<'_> {
    /// The result of `search`, which is called unless the same response has just been searched.
    pub(super) fn recall_or(&self, search: impl FnOnce() -> Vec<Repair>) -> Vec<Repair> {
        let Some(key) = self.key() else {
            return search();
        };
        let is_known = |(known, _): &(Key, _)| *known == key;
        let known = RECENT.with_borrow_mut(|all| all.remove(all.iter().position(is_known)?));
        let repairs = known.map_or_else(search, |(_, repairs)| repairs);
        RECENT.with_borrow_mut(|all| {
            all.push_front((key, repairs.clone()));
            all.truncate(MAX_ENTRIES);
        });
        repairs
    }

    /// `None` unless the search starts after the correlation id.
    fn key(&self) -> Option<Key> {
        let (Subject::Message(claim, _), [Opening { start, .. }]) =
            (self.subject, &*self.openings())
        else {
            return None;
        };
        let content =
            self.bytes.get(start.at..).filter(|it| start.follows_id && it.len() <= MAX_BYTES)?;
        let repeats_id = content.starts_with(self.bytes.get(start.at.checked_sub(4)?..start.at)?);
        let request = self.premises.request?.without_id();
        Some(Key { claim, request, content: content.to_vec(), repeats_id })
    }
}
