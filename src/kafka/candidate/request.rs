//! What speaks for a request.

use super::super::conversation::Conversation;
use super::super::head::{self, Plausible, RequestHead};
use super::super::judge;
use super::super::sense::{MIN_NAME, Sense};
use super::super::window::{array, intact};
use super::super::{Side, Window, limits, orphan};
use super::{Opinion, ends_segment, follows};
use crate::schema::ApiKey;

/// Bytes of a produce request that hold its first topic, whose name has up to 249.
const FRONT: usize = 512;

/// What is thought of a request of `side` at `at`.
pub(in crate::kafka) fn judge(
    conversation: &Conversation,
    side: Side,
    at: u64,
    window: &mut impl Window,
) -> Opinion {
    let Some(request) = Request::read(conversation, side, at, window) else {
        return Opinion::Reject;
    };
    match request.lacks {
        _ if request.is_accident(conversation, window) => Opinion::Reject,
        _ if request.is_of_response(conversation, window) => Opinion::Reject,
        Lacks::Nothing => request.judge_whole(conversation, window),
        _ if request.is_proved_by_front(conversation) => Opinion::Accept,
        Lacks::Later if request.is_same && request.starts_segment => Opinion::WaitFirmly,
        Lacks::Later => Opinion::Wait,
        Lacks::Lost if !request.known && !request.begins(conversation, window) => {
            match request.shows_name && request.starts_segment {
                true => Opinion::IfAnswered(request.head),
                false => Opinion::Reject,
            }
        }
        Lacks::Lost => request.judge_part(conversation, window),
    }
}

/// Whether a request of `side` at `at` is of the same client as before, about a topic, or begins a
/// segment with a name.
pub(super) fn is_likely(
    conversation: &Conversation,
    side: Side,
    at: u64,
    window: &mut impl Window,
) -> bool {
    Request::read(conversation, side, at, window).is_some_and(|request| {
        request.is_same || request.has_topic() || request.starts_segment && !request.is_obscure
    })
}

/// What may be a request by its header.
struct Request {
    at: u64,
    end: u64,
    head: RequestHead,
    /// Its client has a name that can be one.
    is_named: bool,
    /// It [shows a name](RequestHead::shows_name), though perhaps not to its end.
    shows_name: bool,
    /// It has the name that the client had before.
    is_same: bool,
    /// Its name is seen to be too short to say anything.
    is_obscure: bool,
    /// What the front of its body says.
    sense: Sense,
    /// So much of it is there that its first topic would be.
    has_front: bool,
    /// It is known that this is Kafka, and who is the client.
    known: bool,
    starts_segment: bool,
    /// Nothing more comes.
    closed: bool,
    lacks: Lacks,
}

/// Which bytes of a message are not there.
enum Lacks {
    Nothing,
    /// Some have not come yet.
    Later,
    /// Some are lost, or will not come.
    Lost,
}

impl Request {
    fn read(
        conversation: &Conversation,
        side: Side,
        at: u64,
        window: &mut impl Window,
    ) -> Option<Request> {
        let closed = conversation.stream(side).closed;
        let size = array::<4>(window, at).map(u32::from_be_bytes)?;
        if !(8..=limits::MAX_SEARCHED).contains(&size) {
            return None;
        }
        let frame_len = size + 4;
        let end = at + u64::from(frame_len);
        let hole = window.lost(at..end);
        let there = hole
            .as_ref()
            .map_or(window.end().min(end), |hole| hole.start);
        let len = (there - at) as usize;
        // Most end here; the bytes behind may have to be put together.
        let front = window.bytes(at, len.min(head::FIXED_HEAD as usize));
        let (_, plausible) = RequestHead::read(conversation.catalogue, front, frame_len)?;
        if plausible != Plausible::Known {
            return None;
        }
        let bytes = window.bytes(at, len.min(head::MAX_HEAD));
        let (head, plausible) = RequestHead::read(conversation.catalogue, bytes, frame_len)?;
        // A name in no script that is known here proves nothing, and forbids nothing.
        let is_odd = plausible == Plausible::No && there == end && head.is_named();
        if plausible != Plausible::Known && !is_odd {
            return None;
        }
        let client_id = head.client_id(bytes).unwrap_or_default();
        let is_named = !client_id.is_empty() && !is_odd;
        let is_same = is_named && conversation.is_client_named(client_id);
        let is_short = head
            .client_id
            .is_none_or(|(_, len)| (len as usize) < MIN_NAME);
        Some(Request {
            at,
            end,
            head,
            is_named,
            shows_name: head.shows_name(bytes),
            is_same,
            has_front: there == end || len >= FRONT,
            is_obscure: is_odd
                || is_short && !is_same && (head.body_at > head::FIXED_HEAD || there == end),
            sense: Sense::of_request(conversation.catalogue, bytes, head),
            known: conversation.client.is_some(),
            starts_segment: window.starts_segment(at),
            closed,
            lacks: match there == end {
                true => Lacks::Nothing,
                false if hole.is_none() && !closed => Lacks::Later,
                false => Lacks::Lost,
            },
        })
    }

    /// Whether it is rather some numbers inside of a message: neither its header nor its body has a
    /// name, and it is not what its client would send.
    fn is_accident(&self, conversation: &Conversation, window: &impl Window) -> bool {
        if !self.is_obscure || self.sense.is_telling() || self.is_segment(window) {
            return false;
        }
        conversation.has_client_name() || self.produces_nothing() || !self.sense.is_sane()
    }

    /// Whether its client is rather the first topic of a response, see [`may_be_response`].
    fn is_of_response(&self, conversation: &Conversation, window: &mut impl Window) -> bool {
        if self.known || !self.is_named || !self.produces_nothing() {
            return false;
        }
        !self.starts_segment
            || !matches!(self.lacks, Lacks::Nothing)
            || !self.fits(conversation, window)
                && judge::any_response_fits(conversation.catalogue, self.bytes(window))
    }

    fn has_topic(&self) -> bool {
        self.sense.is_sane() && self.sense.names_topic()
    }

    /// Whether it is a request to produce that is seen to have no topic.
    fn produces_nothing(&self) -> bool {
        self.has_front && ApiKey(self.head.api_key) == ApiKey::PRODUCE && !self.sense.names_topic()
    }

    /// Whether its end need not be waited for. Inside of a segment it may be a piece of other traffic
    /// that a record holds, unless it is what this client sends next.
    fn is_proved_by_front(&self, conversation: &Conversation) -> bool {
        let is_next = self.is_same && follows(conversation.last_asked, self.head.correlation_id);
        self.sense.leads_to_batch() && (self.starts_segment || is_next)
    }

    /// Whether it was sent by itself.
    fn is_segment(&self, window: &impl Window) -> bool {
        self.starts_segment && ends_segment(self.end, window)
    }

    /// What is thought of one that is there in part.
    fn judge_part(&self, conversation: &Conversation, window: &mut impl Window) -> Opinion {
        let &Request {
            end, head, known, ..
        } = self;
        let ends_well = ends_segment(end, window)
            && (known || !may_be_response(head) || {
                next_request(conversation, head.correlation_id, end, window) == Some(true)
            });
        let is_next = known && follows(conversation.last_asked, head.correlation_id);
        let has_name = self.is_named || self.shows_name;
        // Where responses have said who the client is, there is no name to compare it with yet.
        let is_first = known && conversation.last_asked.is_none() && self.sense.is_sane();
        let is_telling = self.has_topic() && self.sense.is_telling();
        let is_believed = known && self.is_same
            || has_name && (ends_well || !self.is_obscure && (is_first || is_telling))
            || is_next;
        if self.starts_segment && is_believed {
            Opinion::Accept
        } else if self.starts_segment && !known && head.is_named() {
            Opinion::IfAnswered(head)
        } else if self.is_named && window.end() < end && !self.closed {
            Opinion::Wait
        } else {
            Opinion::Reject
        }
    }

    fn judge_whole(&self, conversation: &Conversation, window: &mut impl Window) -> Opinion {
        let &Request {
            end,
            head,
            is_named,
            known,
            starts_segment,
            closed,
            ..
        } = self;
        let fits = self.fits(conversation, window);
        let is_mute = self.is_obscure && !self.sense.is_telling() && !self.is_segment(window);
        let is_next = follows(conversation.last_asked, head.correlation_id);
        let is_evident = self.has_topic() && (self.sense.is_telling() || is_next)
            || known && starts_segment && is_next
            || !is_mute && (is_named || known && starts_segment);
        if fits && is_evident && !self.is_double(conversation, window) {
            return Opinion::Accept;
        }
        if !fits && !known && is_named && starts_segment && ends_segment(end, window) {
            // Its body is wrong; an answer that is none by accident makes up for it.
            return Opinion::IfAnswered(head);
        }
        if !(fits || self.is_same && starts_segment) {
            return Opinion::Reject;
        }
        let alone = match starts_segment && fits && !known {
            true => Opinion::IfAnswered(head),
            false => Opinion::Reject,
        };
        let next = match next_request(conversation, head.correlation_id, end, window) {
            // Where nothing is known and no client has a name, a header alone may be an accident.
            Some(true) if !known && !is_named || is_mute => next_fits(conversation, end, window),
            next => next,
        };
        match next {
            Some(true) => Opinion::Accept,
            Some(false) => alone,
            None if closed && starts_segment && known => Opinion::Accept,
            None if closed || alone != Opinion::Reject => alone,
            None => Opinion::Wait,
        }
    }

    fn bytes<'w>(&self, window: &'w mut impl Window) -> &'w [u8] {
        window.bytes(self.at, (self.end - self.at) as usize)
    }

    /// Whether its definition agrees with the front of it.
    fn begins(&self, conversation: &Conversation, window: &mut impl Window) -> bool {
        let len = (self.end - self.at) as u32;
        let front = intact(window, self.at, limits::MAX_FRONT.min(len as usize));
        self.sense.is_sane() && judge::request_begins(conversation.catalogue, front, len, self.head)
    }

    /// Whether its definition consumes it exactly.
    fn fits(&self, conversation: &Conversation, window: &mut impl Window) -> bool {
        judge::request_fits(conversation.catalogue, self.bytes(window), self.head)
    }

    /// Whether one that fits is a response as well, as far as anything is known.
    fn is_double(&self, conversation: &Conversation, window: &mut impl Window) -> bool {
        !self.known
            && may_be_response(self.head)
            && judge::any_response_fits(conversation.catalogue, self.bytes(window))
            && !(self.is_named && judge::holds_batch(self.bytes(window)))
    }
}

/// Whether the front of a request is also that of a response: its API and version are a small
/// correlation id then, its correlation id is a count, and its client id a topic.
fn may_be_response(head: RequestHead) -> bool {
    head.api_key == 0
}

/// Whether another request follows at `at`; `None` if nothing has come yet.
fn next_request(
    conversation: &Conversation,
    correlation_id: i32,
    at: u64,
    window: &mut impl Window,
) -> Option<bool> {
    let front = array::<14>(window, at)?;
    let size = u32::from_be_bytes(array::<4>(window, at)?);
    let plausible = RequestHead::read(conversation.catalogue, &front, size.saturating_add(4));
    Some(
        (8..=limits::MAX_SEARCHED).contains(&size)
            && plausible.is_some_and(|(head, plausible)| {
                // Once this is known to be Kafka two headers in a row are enough: clients may
                // choose their ids at random, or use one for all.
                plausible == Plausible::Known
                    && (conversation.client.is_some()
                        || follows(Some(correlation_id), head.correlation_id))
            }),
    )
}

/// Whether the request at `at` is consumed exactly and has something to say; `None` if its end has not
/// come.
fn next_fits(conversation: &Conversation, at: u64, window: &mut impl Window) -> Option<bool> {
    let size = array::<4>(window, at).map(u32::from_be_bytes)?;
    let end = at + 4 + u64::from(size);
    if window.end() < end && size <= limits::MAX_MALFORMED {
        return None;
    }
    if window.end() < end || window.lost(at..end).is_some() {
        return Some(false);
    }
    let bytes = window.bytes(at, size as usize + 4);
    let head = RequestHead::read(conversation.catalogue, bytes, size + 4);
    Some(head.is_some_and(|(head, plausible)| {
        plausible == Plausible::Known
            && judge::request_fits(conversation.catalogue, bytes, head)
            && orphan::says(bytes, 0, orphan::MIN_SAID)
    }))
}
