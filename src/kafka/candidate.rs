//! What speaks for a message at an offset of a stream whose boundaries are not known.

use super::conversation::Conversation;
use super::head::RequestHead;
use super::judge::{self, Verdict};
use super::window::array;
use super::{Side, Window, limits, sense};

pub(super) mod request;
mod response;

/// What is thought of a candidate.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Opinion {
    Accept,
    /// More bytes will tell; so much speaks for it already that nothing behind it is believed.
    WaitFirmly,
    /// More bytes will tell.
    Wait,
    /// A request so far, and believed once the other side is seen to answer it.
    IfAnswered(RequestHead),
    Reject,
}

/// What is thought of a message of `side` at `at`.
pub(super) fn judge(
    conversation: &Conversation,
    side: Side,
    at: u64,
    window: &mut impl Window,
) -> Opinion {
    if conversation.may_be_client(side) {
        request::judge(conversation, side, at, window)
    } else {
        response::judge(conversation, side, at, window)
    }
}

/// Whether more speaks for a message whose end has not come than for the numbers inside of it.
pub(super) fn is_likely(
    conversation: &Conversation,
    side: Side,
    at: u64,
    window: &mut impl Window,
) -> bool {
    match conversation.may_be_client(side) {
        true => request::is_likely(conversation, side, at, window),
        false => {
            window.starts_segment(at)
                || sense::begins_fetched(
                    conversation.catalogue,
                    window.bytes(at, limits::MAX_FRONT),
                )
        }
    }
}

/// Whether a correlation id is one of the next behind `last`.
fn follows(last: Option<i32>, correlation_id: i32) -> bool {
    last.is_some_and(|last| {
        (1..=limits::MAX_NEXT_STEP).contains(&correlation_id.wrapping_sub(last))
    })
}

/// Whether `other` holds what answers `head`.
pub(super) fn is_answered(
    conversation: &Conversation,
    head: RequestHead,
    other: &mut impl Window,
) -> bool {
    let mut next = other.next_segment(other.start());
    let mut n_starts = 0;
    while let Some(at) = next.filter(|_| n_starts < limits::MAX_STARTS) {
        match answer(conversation, head, at, other) {
            Answer::Yes => return true,
            Answer::TooShort => return false,
            Answer::Open | Answer::No => {}
        }
        n_starts += 1;
        next = other.next_segment(at + 1);
    }
    false
}

/// Whether the start of a segment starts an answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Answer {
    /// A response of the correlation id, which its definition consumes exactly, or which ends
    /// where a segment does where bytes of it are lost.
    Yes,
    /// It has the correlation id, and its end has not come.
    Open,
    /// Too little has come behind it.
    TooShort,
    No,
}

/// Whether what starts at `at` of `other` answers `head`.
pub(super) fn answer(
    conversation: &Conversation,
    head: RequestHead,
    at: u64,
    other: &mut impl Window,
) -> Answer {
    let (Some(size), Some(id)) = (
        array::<4>(other, at).map(u32::from_be_bytes),
        array::<4>(other, at + 4).map(i32::from_be_bytes),
    ) else {
        return match other.lost(at..at + 8) {
            Some(_) => Answer::No,
            None => Answer::TooShort,
        };
    };
    if id != head.correlation_id || !(4..=limits::MAX_SEARCHED).contains(&size) {
        return Answer::No;
    }
    let end = at + 4 + u64::from(size);
    if other.end() < end {
        return Answer::Open;
    }
    let is_one = if other.lost(at..end).is_some() {
        // Zeros are met everywhere.
        head.correlation_id != 0 && ends_segment(end, other)
    } else {
        let frame = other.bytes(at, size as usize + 4);
        let verdict =
            judge::response_fits(conversation.catalogue, frame, head.api_key, head.version);
        matches!(verdict, Verdict::Fits(_))
    };
    match is_one {
        true => Answer::Yes,
        false => Answer::No,
    }
}

/// Whether a message that ends at `end` ends where a segment does, or where all that has come
/// ends: its size said so far ahead what the sender did.
pub(super) fn ends_segment(end: u64, window: &impl Window) -> bool {
    let starts_hole = || {
        window
            .lost(end.saturating_sub(1)..end + 1)
            .is_some_and(|hole| hole.start == end)
    };
    window.end() == end || window.end() > end && (window.starts_segment(end) || starts_hole())
}
