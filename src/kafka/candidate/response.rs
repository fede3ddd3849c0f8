//! What speaks for a response.

use super::super::chain::{self, Proof};
use super::super::conversation::Conversation;
use super::super::judge::{self, Content, Verdict};
use super::super::pairing::Pending;
use super::super::window::array;
use super::super::{Side, Window, limits, orphan};
use super::{Opinion, ends_segment, follows};

/// What is thought of a response of `side` at `at`.
pub(super) fn judge(
    conversation: &Conversation,
    side: Side,
    at: u64,
    window: &mut impl Window,
) -> Opinion {
    let closed = conversation.stream(side).closed;
    let (Some(size), Some(correlation_id)) = (
        array::<4>(window, at).map(u32::from_be_bytes),
        array::<4>(window, at + 4).map(i32::from_be_bytes),
    ) else {
        return Opinion::Reject;
    };
    if !(4..=limits::MAX_SEARCHED).contains(&size) {
        return Opinion::Reject;
    }
    let end = at + 4 + u64::from(size);
    let starts_segment = window.starts_segment(at);
    if starts_segment && chain::is_fetched(conversation, at, window) {
        return Opinion::Accept;
    }
    let hole = window.lost(at..end);
    let response = Response {
        at,
        end,
        size,
        correlation_id,
        starts_segment,
        closed,
        is_holed: hole.is_some(),
        is_whole: hole.is_none() && window.end() >= end,
    };
    let Some(pending) = conversation.pending.find(correlation_id, at) else {
        return match chain::proves(conversation, at, window) {
            Proof::Yes => Opinion::Accept,
            Proof::Open(_) if !closed && !starts_segment => Opinion::Wait,
            Proof::Open(_) | Proof::No | Proof::Strange => {
                response.judge_orphan(conversation, window)
            }
        };
    };
    match response.is_whole {
        true => response.judge_whole(conversation, pending, window),
        false => response.judge_part(conversation, pending, window),
    }
}

/// What may be a response by its size.
struct Response {
    at: u64,
    end: u64,
    size: u32,
    correlation_id: i32,
    starts_segment: bool,
    /// Nothing more comes.
    closed: bool,
    /// Bytes of it are lost.
    is_holed: bool,
    /// All of it is there.
    is_whole: bool,
}

impl Response {
    /// What is thought of one that is there in part, and may answer `pending`.
    fn judge_part(
        &self,
        conversation: &Conversation,
        pending: Pending,
        window: &mut impl Window,
    ) -> Opinion {
        let &Response {
            at, end, closed, ..
        } = self;
        let is_first = conversation.pending.first() == Some(pending);
        let begins = begins(conversation, pending, at, self.size, window);
        if !self.is_holed && !closed {
            return if self.starts_segment && (begins || is_first) {
                Opinion::WaitFirmly
            } else {
                Opinion::Wait
            };
        }
        if !self.starts_segment {
            return Opinion::Reject;
        }
        // All that was captured of the answer to the request that has waited longest; zeros are met
        // everywhere.
        let is_cut = !self.is_holed && closed && is_first && self.correlation_id != 0;
        if is_cut && begins {
            return Opinion::Accept;
        }
        let is_next = is_first || follows(conversation.last_answered, self.correlation_id);
        if ends_segment(end, window) || is_next && lies_in(at, end, window) {
            Opinion::Accept
        } else if window.end() < end && !closed {
            Opinion::Wait
        } else {
            Opinion::Reject
        }
    }

    /// What is thought of one that may answer `pending`.
    fn judge_whole(
        &self,
        conversation: &Conversation,
        pending: Pending,
        window: &mut impl Window,
    ) -> Opinion {
        let &Response {
            at,
            end,
            size,
            correlation_id,
            starts_segment,
            closed,
            ..
        } = self;
        let frame = window.bytes(at, size as usize + 4);
        let fits_one = |pending: &Pending| {
            pending.asked.is_some_and(|(api_key, version)| {
                let verdict = judge::response_fits(conversation.catalogue, frame, api_key, version);
                matches!(verdict, Verdict::Fits(_))
            })
        };
        let mut candidates = conversation.pending.candidates(correlation_id, at);
        let fits = fits_one(&pending) || conversation.is_ambiguous() && candidates.any(fits_one);
        if fits && starts_segment {
            return Opinion::Accept;
        }
        // Behind a lost size, an id and a count look like the size and the id of an old request.
        if !fits && (!starts_segment || pending.overtaken) {
            return Opinion::Reject;
        }
        if ends_segment(end, window) && (starts_segment || size >= limits::TELLING) {
            return Opinion::Accept;
        }
        match next_response(conversation, correlation_id, at, end, window) {
            Some(true) if fits || self.is_more_than_numbers(conversation, window) => {
                Opinion::Accept
            }
            Some(_) => Opinion::Reject,
            // Nothing will ever tell what follows; so much that fits is no accident.
            None if fits && size >= limits::TELLING && is_lost_at(end, window) => Opinion::Accept,
            None if closed => Opinion::Accept,
            None => Opinion::Wait,
        }
    }

    /// A response to a request that was not captured: where its segment ends, or another one behind
    /// it, makes it certain.
    fn judge_orphan(&self, conversation: &Conversation, window: &mut impl Window) -> Opinion {
        let &Response {
            at,
            end,
            correlation_id,
            closed,
            ..
        } = self;
        if !self.starts_segment {
            return Opinion::Reject;
        }
        if !is_between(conversation, correlation_id) {
            // Where ids say nothing the content has to, and much of it.
            let speaks = self.is_whole && ends_segment(end, window) && {
                let bytes = window.bytes(at, (end - at) as usize);
                orphan::says(bytes, orphan::ALONE, orphan::MIN_SAID_ALONE)
                    && judge::content(conversation.catalogue, bytes) == Content::Speaks
            };
            return if speaks {
                Opinion::Accept
            } else {
                Opinion::Reject
            };
        }
        if !self.is_whole {
            let may_come = window.end() < end && !self.is_holed && !closed;
            return if may_come {
                Opinion::Wait
            } else {
                Opinion::Reject
            };
        }
        if ends_segment(end, window) {
            // A few bytes in the middle of a message may end there as well.
            let bytes = window.bytes(at, (end - at) as usize);
            let fits = match correlation_id {
                // Zeros are met everywhere.
                0 => judge::content(conversation.catalogue, bytes) == Content::Speaks,
                _ => judge::any_response_fits(conversation.catalogue, bytes),
            };
            if fits {
                return Opinion::Accept;
            }
            if correlation_id == 0 {
                return Opinion::Reject;
            }
        }
        match next_response(conversation, correlation_id, at, end, window) {
            Some(true) if self.is_more_than_numbers(conversation, window) => Opinion::Accept,
            None if !closed => Opinion::Wait,
            _ => Opinion::Reject,
        }
    }

    /// Whether more speaks for a whole one than that a size and a higher id follow it, as they do in
    /// any row of small numbers. One that is malformed has to be sent by itself, or be awaited like the
    /// one behind it.
    fn is_more_than_numbers(&self, conversation: &Conversation, window: &mut impl Window) -> bool {
        let next = orphan::frame_at(self.end, window).map(|(next, _)| next.id);
        let is_awaited =
            |id| id != self.correlation_id && conversation.pending.find(id, self.end).is_some();
        if ends_segment(self.end, window)
            || conversation.pending.has(self.correlation_id) && next.is_some_and(is_awaited)
        {
            return true;
        }
        let bytes = window.bytes(self.at, self.size as usize + 4);
        match next == self.correlation_id.checked_add(1) {
            true => judge::content(conversation.catalogue, bytes) != Content::Strange,
            false => judge::any_response_tells(conversation.catalogue, bytes),
        }
    }
}

/// Whether the front of a message at `at` is lost, as far as it is.
fn is_lost_at(at: u64, window: &impl Window) -> bool {
    window.lost(at..at + orphan::FRONT).is_some()
}

/// Whether what there is of a frame can be the front of the answer to a request.
fn begins(
    conversation: &Conversation,
    pending: Pending,
    at: u64,
    size: u32,
    window: &mut impl Window,
) -> bool {
    let Some((api_key, version)) = pending.asked else {
        return false;
    };
    let front = window.bytes(at, limits::MAX_FRONT);
    let len = size as usize + 4;
    judge::response_begins(conversation.catalogue, front, len, api_key, version)
}

/// Whether `at..end` lies in one segment, of which the capture need not hold the end.
fn lies_in(at: u64, end: u64, window: &impl Window) -> bool {
    end <= window.next_segment(at + 1).unwrap_or(window.end())
}

/// Whether a response that nobody waits for can come now: behind the last one that came, or near
/// the requests.
fn is_between(conversation: &Conversation, correlation_id: i32) -> bool {
    let near = |step: i32| step.unsigned_abs() <= limits::MAX_ORPHAN_STEP;
    let first = conversation
        .pending
        .first()
        .map(|first| first.correlation_id);
    match (
        conversation.last_answered,
        first.or(conversation.last_asked),
    ) {
        (Some(last), _) => {
            let step = correlation_id.wrapping_sub(last);
            step > 0 && near(step) || step == 0 && conversation.answered.repeats()
        }
        // Nobody counts up from -1, which many fields are.
        (None, Some(asked)) => {
            (correlation_id >= 0 || asked < 0) && near(asked.wrapping_sub(correlation_id))
        }
        // Before the first request has been read there is nothing to compare with.
        (None, None) => true,
    }
}

/// Whether another response follows the one at `at..end`; `None` if nothing has come yet.
fn next_response(
    conversation: &Conversation,
    correlation_id: i32,
    at: u64,
    end: u64,
    window: &mut impl Window,
) -> Option<bool> {
    let size = array::<4>(window, end).map(u32::from_be_bytes)?;
    let next = array::<4>(window, end + 4).map(i32::from_be_bytes)?;
    let step = next.wrapping_sub(correlation_id);
    // So few bytes say little; then only the very next number is believed.
    let is_telling = end - at >= u64::from(limits::TELLING);
    let most = if is_telling { limits::MAX_NEXT_STEP } else { 1 };
    let counts = (1..=most).contains(&step);
    Some(
        (4..=limits::MAX_SEARCHED).contains(&size)
            && (counts || conversation.pending.find(next, end).is_some()),
    )
}
