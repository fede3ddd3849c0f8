//! Message after message by their sizes, while the boundary is known.

use std::ops::ControlFlow::{self, Break, Continue};

use branches::likely;

use crate::schema::ApiKey;

use super::conversation::{Conversation, Mode};
use super::head::{self, Plausible, RequestHead};
use super::judge;
use super::pairing::Pending;
use super::standing;
use super::swallowed::{self, Behind};
use super::window::{array, intact};
use super::{Answers, Found, Frame, Side, Ticket, Window, answering, candidate, limits};

/// Bytes that always hold the header of a request and the acks field of a produce request.
const REQUEST_HEAD: usize = head::MAX_HEAD + 1024;

/// How the token begins with which a client ends GSSAPI (RFC 4752 section 3.1, RFC 4121 section 4.2.6.2).
const GSS_WRAP: [u8; 2] = [5, 4];

/// What there is to say of a frame, if anything: a thing that was found, or that more bytes will tell.
type Said<T = ()> = ControlFlow<Option<Found>, T>;

/// Finds the next message.
pub(super) fn step(
    conversation: &mut Conversation,
    side: Side,
    window: &mut impl Window,
    ticket: Ticket,
) -> Option<Found> {
    loop {
        let at = conversation.stream(side).at?;
        if let Break(said) = pass(conversation, side, at, window, ticket) {
            return said;
        }
    }
}

/// Passes the frame at `at`, unless there is something to say of it.
fn pass(
    conversation: &mut Conversation,
    side: Side,
    at: u64,
    window: &mut impl Window,
    ticket: Ticket,
) -> Said {
    conversation.reached = window.met(at);
    if conversation.stream(side).frame_len == 0 {
        if !conversation.tokens
            && let Some(found) = whole(
                conversation,
                side,
                at,
                window.segment(at),
                ticket,
                |found| found,
            )
        {
            return Break(Some(found));
        }
        read_size(conversation, side, at, window)?;
    }
    let end = at + u64::from(conversation.stream(side).frame_len);
    let is_malformed = check(conversation, side, at, window)?;
    match swallowed::next(conversation, side, at..end, window) {
        Behind::End => take(conversation, side, at, is_malformed, window, ticket),
        Behind::Open => Break(None),
        Behind::Next(next) => {
            let len = (next - at) as u32;
            let frame = Frame {
                side,
                at,
                len,
                had: len,
            };
            let found = answering::response(conversation, frame, window);
            conversation.stream_mut(side).frame_at(next);
            found.map_or(Continue(()), |found| Break(Some(found)))
        }
    }
}

/// Reads the size of the frame at `at`.
fn read_size(
    conversation: &mut Conversation,
    side: Side,
    at: u64,
    window: &mut impl Window,
) -> Said {
    let is_client = conversation.client == Some(side);
    if let Some(hole) = window.lost(at..at + 4) {
        if !is_client {
            conversation.pending.pass_first();
        }
        return Break(Some(lose(conversation, side, at, hole.end)));
    }
    let Some(size) = array::<4>(window, at).map(u32::from_be_bytes) else {
        let stream = conversation.stream_mut(side);
        if stream.closed {
            stream.mode = Mode::Ignored;
        }
        return Break(None);
    };
    let least = match (conversation.tokens, is_client) {
        (true, _) => 0,
        (false, true) => 8,
        (false, false) => 4,
    };
    if size < least || size > limits::MAX_FRAME {
        return Break(Some(lose(conversation, side, at, at)));
    }
    conversation.stream_mut(side).frame_len = size + 4;
    Continue(())
}

/// Looks whether the frame at `at` can be one once all has come that will; whether it can be one only
/// if it is malformed.
fn check(
    conversation: &mut Conversation,
    side: Side,
    at: u64,
    window: &mut impl Window,
) -> Said<bool> {
    let stream = conversation.stream(side);
    let (frame_len, is_checked, is_closed) = (stream.frame_len, stream.checked, stream.closed);
    let end = at + u64::from(frame_len);
    let known = window.end();
    let is_open = known < end && !is_closed;
    if is_open && (is_checked || known < at + u64::from(head::FIXED_HEAD + 2)) {
        return Break(None);
    }
    if is_checked || can_be_one(conversation, side, at, frame_len, window) {
        conversation.stream_mut(side).checked |= is_open;
        return if is_open {
            Break(None)
        } else {
            Continue(false)
        };
    }
    if !may_be_malformed(conversation, side, at, frame_len, window) {
        return Break(Some(lose(conversation, side, at, at)));
    }
    if is_open {
        return Break(None);
    }
    match ends_well(conversation, end, window) {
        Some(true) => Continue(true),
        None if !is_closed => Break(None),
        _ => Break(Some(lose(conversation, side, at, at))),
    }
}

/// Takes the frame at `at`, of which all has come that will, and goes on behind it.
fn take(
    conversation: &mut Conversation,
    side: Side,
    at: u64,
    is_malformed: bool,
    window: &mut impl Window,
    ticket: Ticket,
) -> Said {
    let len = conversation.stream(side).frame_len;
    let end = at + u64::from(len);
    let known = window.end();
    // A hole that begins in this frame and goes on behind it takes the boundary with it.
    let hole = window.lost(at..end.min(known));
    let last_hole = hole
        .clone()
        .and_then(|_| window.lost(end.saturating_sub(1)..end));
    let behind = last_hole.as_ref().filter(|hole| hole.end > end);
    let had = match (&last_hole, behind) {
        (Some(hole), Some(_)) => hole.start - at,
        _ => known.min(end) - at,
    };
    let frame = Frame {
        side,
        at,
        len,
        had: had as u32,
    };
    if hole.is_none() && had > 0 {
        // Who answers has it to its end; a hole is noticed late.
        conversation.reached = window.met(at + had - 1);
    }
    let found = if is_malformed {
        any_request(conversation, frame, window, ticket)
    } else if conversation.client == Some(side) {
        request(conversation, frame, window, ticket)
    } else {
        answering::response(conversation, frame, window)
    };
    let next = behind.map_or(end, |hole| hole.end);
    let stream = conversation.stream_mut(side);
    if known < end {
        stream.at = Some(known);
        stream.mode = Mode::Ignored;
    } else if behind.is_some() {
        stream.search_at(next);
        conversation.lose_messages(side, end);
    } else {
        stream.frame_at(next);
    }
    if found.is_some() {
        return Break(found);
    }
    // What it was, nobody knows.
    conversation.stream_mut(side).unbroken = false;
    conversation.lose_messages(side, at);
    match conversation.stream(side).mode {
        Mode::Framing => Continue(()),
        _ => Break(None),
    }
}

/// Finds a message that lies in one segment as most do, without asking the window again, and hands
/// it to `take`: in line, so that what was found is never written anywhere else than where it stays.
#[inline(always)]
pub(super) fn whole<T>(
    conversation: &mut Conversation,
    side: Side,
    at: u64,
    segment: &[u8],
    ticket: Ticket,
    take: impl FnOnce(Found) -> T,
) -> Option<T> {
    let (size, _) = segment.split_first_chunk::<4>()?;
    let size = u32::from_be_bytes(*size);
    let bytes = segment.get(..usize::try_from(size).ok()?.checked_add(4)?)?;
    let frame = Frame {
        side,
        at,
        len: size + 4,
        had: size + 4,
    };
    let taken = if conversation.client == Some(side) {
        let (head, plausible) = RequestHead::read(conversation.catalogue, bytes, frame.len)?;
        if !is_believed(head, plausible) {
            return None;
        }
        take(asked(conversation, frame, head, bytes, ticket))
    } else {
        let correlation_id = i32::from_be_bytes(*bytes.get(4..)?.first_chunk()?);
        // What is not waited for needs a second look.
        let is_alone = conversation.pending.len() < 2;
        if conversation.is_ambiguous()
            || !is_alone && swallowed::is_strange(conversation, bytes, correlation_id, at)
        {
            return None;
        }
        let pending = conversation.pending.take(correlation_id, at)?;
        let (api_key, asked) = pending.asked?;
        let falls_back = ApiKey(api_key) == ApiKey::API_VERSIONS;
        let certain = conversation.confidence() == 100;
        let version = if likely(certain && !falls_back) {
            asked
        } else {
            answering::judged_version(conversation, bytes, api_key, asked)
        };
        conversation.last_answered = Some(correlation_id);
        conversation.answered.push(correlation_id);
        take(Found::Response {
            frame,
            correlation_id,
            answers: Some(Answers {
                ticket: pending.ticket,
                api_key,
                request_version: asked,
                version,
            }),
            standing: standing::of_answer(&pending),
        })
    };
    let stream = conversation.stream_mut(side);
    (stream.at, stream.checked) = (Some(frame.end()), false);
    Some(taken)
}

fn is_believed(head: RequestHead, plausible: Plausible) -> bool {
    match plausible {
        Plausible::Known => true,
        Plausible::Shape => {
            head.api_key < limits::MAX_API_KEY && head.version < limits::MAX_VERSION
        }
        Plausible::No => false,
    }
}

/// Gives the boundary up at `at`, to find the next one behind `from`.
fn lose(conversation: &mut Conversation, side: Side, at: u64, from: u64) -> Found {
    conversation.stream_mut(side).search_at(from);
    conversation.lose_messages(side, at);
    Found::LostFraming { side, at }
}

/// Whether the front of the frame at `at`, as far as it is there, can be one.
fn can_be_one(
    conversation: &Conversation,
    side: Side,
    at: u64,
    frame_len: u32,
    window: &mut impl Window,
) -> bool {
    if conversation.tokens {
        return true;
    }
    if conversation.client != Some(side) {
        let Some(correlation_id) = array::<4>(window, at + 4).map(i32::from_be_bytes) else {
            return true;
        };
        return answering::can_answer(conversation, side, correlation_id);
    }
    let front = at..at + u64::from(head::FIXED_HEAD);
    if window.lost(front).is_some() {
        // The size led here and leads on; the frame itself is lost.
        return true;
    }
    let len = (frame_len as usize).min(head::MAX_HEAD);
    match RequestHead::read(conversation.catalogue, intact(window, at, len), frame_len) {
        Some((head, plausible)) => is_believed(head, plausible),
        None => true,
    }
}

/// Whether the frame at `at`, whose header cannot be right, may be a request all the same: the
/// size before it led here, and its API or its correlation id are what may come now.
fn may_be_malformed(
    conversation: &Conversation,
    side: Side,
    at: u64,
    frame_len: u32,
    window: &mut impl Window,
) -> bool {
    if conversation.client != Some(side) || frame_len > limits::MAX_MALFORMED {
        return false;
    }
    let Some(front) = array::<{ head::FIXED_HEAD as usize }>(window, at) else {
        return false;
    };
    let Some((head, _)) = RequestHead::read(conversation.catalogue, &front, frame_len) else {
        return false;
    };
    let follows = conversation.last_asked.is_some_and(|last| {
        let step = head.correlation_id.wrapping_sub(last);
        (0..=limits::MAX_NEXT_STEP).contains(&step)
    });
    follows || ApiKey(head.api_key).name().is_some()
}

/// Whether a request ends at `end`: where a segment does, or in front of another request; `None`
/// if too little has come behind it.
pub(super) fn ends_well(
    conversation: &Conversation,
    end: u64,
    window: &mut impl Window,
) -> Option<bool> {
    if window.end() < end {
        return Some(false);
    }
    if candidate::ends_segment(end, window) {
        return Some(true);
    }
    if window.lost(end..end + 1).is_some() {
        return Some(false);
    }
    let known = window.end() - end;
    if known < u64::from(head::FIXED_HEAD + 2) {
        return None;
    }
    let size = array::<4>(window, end).map(u32::from_be_bytes)?;
    Some(
        (8..=limits::MAX_FRAME).contains(&size)
            && conversation
                .client
                .is_some_and(|client| can_be_one(conversation, client, end, size + 4, window)),
    )
}

/// Notes a request by what is there of its front, right or wrong; without a client id of which bytes
/// are lost.
fn any_request(
    conversation: &mut Conversation,
    frame: Frame,
    window: &mut impl Window,
    ticket: Ticket,
) -> Option<Found> {
    let bytes = intact(window, frame.at, (frame.had as usize).min(REQUEST_HEAD));
    let (mut head, _) = RequestHead::read(conversation.catalogue, bytes, frame.len)?;
    if head.client_id(bytes).is_none() {
        head.client_id = None;
    }
    Some(asked(conversation, frame, head, bytes, ticket))
}

fn request(
    conversation: &mut Conversation,
    frame: Frame,
    window: &mut impl Window,
    ticket: Ticket,
) -> Option<Found> {
    let at = frame.at;
    let whole = window.lost(at..frame.end()).is_none() && frame.had == frame.len;
    if conversation.tokens {
        let bytes = intact(window, at, frame.had as usize);
        let head = RequestHead::read(conversation.catalogue, bytes, frame.len);
        let is_request = head.is_some_and(|(head, plausible)| {
            plausible == Plausible::Known
                && (!whole || judge::request_fits(conversation.catalogue, bytes, head))
        });
        if !is_request {
            let answered = bytes.get(4..6) != Some(&GSS_WRAP);
            let token = Pending {
                unasked: !answered,
                ..Pending::token(ticket)
            };
            conversation.pending.push(token, at, true);
            return Some(Found::TokenFromClient { frame, answered });
        }
        conversation.tokens = false;
    }
    any_request(conversation, frame, window, ticket)
}

/// Notes a request, of which `bytes` hold the front.
#[inline(always)]
fn asked(
    conversation: &mut Conversation,
    frame: Frame,
    head: RequestHead,
    bytes: &[u8],
    ticket: Ticket,
) -> Found {
    let answered = !judge::wants_no_answer(conversation.catalogue, bytes, head);
    if ApiKey(head.api_key) == ApiKey::SASL_HANDSHAKE && head.version == 0 {
        conversation.tokens = true;
    }
    if let Some(client_id) = head.client_id(bytes) {
        conversation.name_client(client_id);
    }
    conversation.last_asked = Some(head.correlation_id);
    let answers = conversation.stream(frame.side.other());
    let in_step = !matches!(answers.mode, Mode::Search(_));
    let pending = Pending {
        ticket,
        correlation_id: head.correlation_id,
        asked: Some((head.api_key, head.version)),
        unasked: !answered,
        since: conversation.reached,
        passed: false,
        overtaken: false,
        n_lost: 0,
    };
    conversation.pending.push(pending, frame.at, in_step);
    Found::Request {
        frame,
        head,
        answered,
    }
}
