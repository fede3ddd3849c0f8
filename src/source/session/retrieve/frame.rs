//! The bytes of a message without the packets that they came from, for passes over many messages.

use std::{borrow::Cow, hash::BuildHasher, iter, ops::Range};

use foldhash::fast::FixedState;

use crate::protocol::decode::Framing;
use crate::protocol::schema::ApiKey;
use crate::source::session::{Exchange, Message, Session, Status};

/// The bytes before the content of a response: the size prefix and the correlation id.
pub(super) const BODY_AT: usize = 8;

/// Where the correlation id of a request is, after the size prefix, the API and its version.
const REQUEST_ID: Range<usize> = 8..12;

/// A smaller response is decoded quickly, and the text of a larger one should not be held in memory.
const REPEATED_LENS: Range<u32> = 1 << 10..2 << 20;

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

/// The bytes of a request before and after its correlation id.
pub(super) fn without_id(request: &[u8]) -> Option<[&[u8]; 2]> {
    Some([request.get(..REQUEST_ID.start)?, request.get(REQUEST_ID.end..)?])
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

    /// The correlation id of a large Metadata response, and all else that its tree depends on: its other
    /// bytes, and those of its request. `None` for any other exchange, or one with a problem.
    pub(crate) fn metadata_content(&self, exchange: &Exchange) -> Option<(i32, Vec<u8>)> {
        let (request, response) = exchange.request.zip(exchange.response)?;
        if exchange.api_key() != ApiKey::METADATA
            || !REPEATED_LENS.contains(&response.size)
            || exchange.status != Status::Answered
            || exchange.problems > 0
            || request.has_reused_id
        {
            return None;
        }
        let [request, response] = [request, response].map(|message| self.frame(&message));
        let [before_id, after_id] = without_id(&request.bytes)?;
        let (header, body) = response.bytes.split_first_chunk::<BODY_AT>()?;
        let id = i32::from_be_bytes(*header.last_chunk()?);
        let is_whole = request.missing.is_empty() && response.missing.is_empty();
        is_whole.then(|| (id, [before_id, after_id, body].concat()))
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
