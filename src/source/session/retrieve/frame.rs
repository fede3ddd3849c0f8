//! The bytes of a message without the packets that they came from, for passes over many messages.

use std::{borrow::Cow, hash::BuildHasher, iter, ops::Range};

use foldhash::fast::FixedState;

use crate::protocol::decode::Framing;
use crate::source::session::{Exchange, Message, Session};

/// The bytes before the content of a response: the size prefix and the correlation id.
pub(super) const BODY_AT: usize = 8;

/// The bytes before the client id of a request: the size prefix, the API, its version and the
/// correlation id.
pub(super) const CLIENT_ID_AT: usize = 12;

/// A message, starting with its size prefix.
pub(crate) struct Frame<'s> {
    /// Uncaptured bytes are zero.
    pub(crate) bytes: Cow<'s, [u8]>,
    /// Ranges of `bytes` that were not captured or are masked, in order.
    pub(crate) missing: Vec<Range<usize>>,
}

impl Frame<'_> {
    pub(crate) fn framing(&self) -> Framing<'_> {
        framing(&self.missing)
    }
}

/// The framing with which to decode a message that lacks the `missing` ranges.
pub(super) fn framing(missing: &[Range<usize>]) -> Framing<'_> {
    match missing {
        [] => Framing::Sized,
        holes => Framing::Cut { holes },
    }
}

impl Session {
    /// Like [`Session::bytes`], but borrows a message that lies within one packet.
    pub(crate) fn frame(&self, message: &Message) -> Frame<'_> {
        self.last_packet.note(message);
        let (bytes, missing) = match self.contiguous(message) {
            Some(bytes) => (Cow::Borrowed(bytes), Vec::new()),
            None => {
                let reassembled = self.bytes(message);
                (Cow::Owned(reassembled.bytes), reassembled.missing)
            }
        };
        Frame { bytes, missing }
    }

    /// A hash of the API, version and content of a response, by which equal ones are decoded only once.
    pub(crate) fn response_hash(&self, exchange: &Exchange) -> Option<u64> {
        let frame = self.frame(exchange.response.as_ref()?);
        Some(FixedState::default().hash_one((exchange.api, frame.bytes.get(BODY_AT..))))
    }

    fn contiguous(&self, message: &Message) -> Option<&[u8]> {
        let (place, size) = (message.place, message.size as usize);
        if place.is_derived() || !message.is_in_one_packet() || !message.is_fully_captured() {
            return None;
        }
        if !self.may_borrow(message) {
            return None;
        }
        self.capture.before_reread();
        self.capture.after_reread(iter::once((place.file(), place.offset())));
        // The file may have been truncated since it was indexed.
        Some(self.capture.bytes(place, size)).filter(|bytes| bytes.len() == size)
    }
}
