//! Names from release 0.1.0 that have since been moved or renamed.

use super::{Conversation, ExchangeId, Side, StreamEvent};

pub use super::{
    ExchangeId as Ticket, MatchStatus as Standing, MatchedRequest as Answers,
    ProxyProtocolHeader as Prelude, RequestHeader as RequestHead, StreamEvent as Found,
};

impl Conversation {
    #[deprecated(note = "has no effect")]
    #[doc(hidden)]
    pub fn prefetch_pending(&self) {}

    #[deprecated(note = "renamed to `set_tail_uncertain`")]
    #[doc(hidden)]
    pub fn doubt(&mut self, side: Side, at: u64, is_untold: bool) {
        self.set_tail_uncertain(side, at, is_untold);
    }

    #[deprecated(note = "renamed to `next_in_segment`")]
    #[doc(hidden)]
    #[inline(always)]
    pub fn first_in(
        &mut self,
        side: Side,
        segment: (u64, &[u8]),
        other_end: u64,
        ticket: ExchangeId,
        take: impl FnOnce(StreamEvent),
    ) -> Option<u32> {
        self.next_in_segment(side, segment, other_end, ticket, take)
    }

    #[deprecated(note = "renamed to `possibly_lost_responses`")]
    #[doc(hidden)]
    pub fn unheard(&self) -> impl Iterator<Item = ExchangeId> {
        self.possibly_lost_responses()
    }
}
