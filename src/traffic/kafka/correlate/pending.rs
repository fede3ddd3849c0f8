//! The queue of requests that await a response.
//!
//! Brokers respond in request order, so a response belongs to the oldest request with its
//! correlation id. When ids are reused, a request whose response was lost must not capture the next
//! response with that id, so *skipped* requests match last. A request is skipped when:
//!
//! - a later request is answered;
//! - it is the oldest, and a response is lost;
//! - a client that never pipelines sends another request while responses are being resynchronised.
//!
//! A skipped request can still be matched, because proxies may reorder responses. Thousands of
//! them accumulate when responses are lost, so lookups pass over them by binary search.

use std::collections::VecDeque;
use std::ops::RangeInclusive;

use super::MatchStatus;
use super::reused_ids::{OrderTracker, RequestLoss};
use crate::traffic::kafka::{ExchangeId, RequestHeader, limits};

/// A request or raw SASL token that awaits its response.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::traffic::kafka) struct PendingRequest {
    pub(in crate::traffic::kafka) exchange: ExchangeId,
    pub(in crate::traffic::kafka) correlation_id: i32,
    /// API key and version; `None` for a token.
    pub(in crate::traffic::kafka) api: Option<(i16, i16)>,
    /// No response is expected, although some brokers send one anyway.
    pub(in crate::traffic::kafka) one_way: bool,
    /// End of the broker's stream when the request was sent. The response cannot start earlier.
    pub(in crate::traffic::kafka) earliest_response: u64,
    /// The broker appears to have moved on to later requests.
    pub(super) skipped: bool,
    /// A later request has been answered.
    pub(in crate::traffic::kafka) overtaken: bool,
    /// Upper bound on the requests lost immediately before this one.
    pub(super) max_lost_before: u32,
}

impl PendingRequest {
    #[inline(always)]
    pub(in crate::traffic::kafka) fn new(
        exchange: ExchangeId,
        header: RequestHeader,
        one_way: bool,
        earliest_response: u64,
    ) -> PendingRequest {
        PendingRequest {
            correlation_id: header.correlation_id,
            api: Some((header.api_key, header.version)),
            earliest_response,
            ..PendingRequest::token(exchange, one_way)
        }
    }

    /// A raw SASL token, which has no header.
    #[inline(always)]
    pub(in crate::traffic::kafka) fn token(exchange: ExchangeId, one_way: bool) -> PendingRequest {
        PendingRequest {
            exchange,
            correlation_id: 0,
            api: None,
            one_way,
            earliest_response: 0,
            skipped: false,
            overtaken: false,
            max_lost_before: 0,
        }
    }

    /// The status of a response that is matched to this request.
    #[inline]
    pub(super) fn match_status(&self) -> MatchStatus {
        if self.one_way {
            MatchStatus::Unexpected
        } else if self.overtaken {
            MatchStatus::Late
        } else {
            MatchStatus::InTurn
        }
    }

    /// Whether this request awaits a response with this correlation id at offset `at`.
    #[inline(always)]
    fn awaits(&self, correlation_id: i32, at: u64) -> bool {
        self.is_awaited() && self.correlation_id == correlation_id && self.earliest_response <= at
    }

    fn is_awaited(&self) -> bool {
        self.api.is_some() && !self.one_way && !self.skipped
    }
}

/// An empty queue with a larger capacity is deallocated.
const MAX_RETAINED_CAPACITY: usize = 64;

/// The pending requests, oldest first.
#[derive(Debug, Default)]
pub(in crate::traffic::kafka) struct PendingQueue {
    requests: VecDeque<PendingRequest>,
    /// From this exchange on, the correlation ids increase.
    ascending_from: u32,
    /// The requests of all earlier exchanges are skipped.
    skipped_before: u32,
    /// The client has sent a request before the previous one was answered.
    is_pipelined: bool,
    /// The client has used the same correlation id twice in a row.
    reuses_ids: bool,
    /// The correlation id of the last request.
    last_id: Option<i32>,
    /// Requests were lost before the first captured one.
    joined_midstream: bool,
    /// Needed only after a loss or when ids are reused, so allocated on demand.
    order: Option<Box<OrderTracker>>,
}

impl PendingQueue {
    /// Appends the request at offset `at` of the client's stream.
    #[inline(always)]
    pub(super) fn push(&mut self, mut pending: PendingRequest, at: u64, responses_in_sync: bool) {
        let last_id = self.last_id;
        if pending.api.is_some() {
            self.last_id = Some(pending.correlation_id);
            self.reuses_ids |= self.last_id == last_id;
        }
        let order = self.order.as_deref_mut();
        pending.max_lost_before = order.map_or(0, |order| order.take_loss(at));
        self.joined_midstream |= pending.max_lost_before > 0 && last_id.is_none();
        if self.requests.back().is_some_and(|last| last.correlation_id >= pending.correlation_id) {
            self.ascending_from = pending.exchange.0;
        }
        if self.requests.back().is_some_and(PendingRequest::is_awaited) {
            if responses_in_sync {
                if self.joined_midstream && !self.is_pipelined {
                    // The client may have pipelined before the capture began, and those responses
                    // may still arrive.
                    let order = self.order.get_or_insert_default();
                    order.reset(&mut self.requests);
                }
                self.is_pipelined = true;
            } else if !self.is_pipelined {
                let awaited = self.requests.iter_mut().rev();
                awaited
                    .take_while(|pending| pending.is_awaited())
                    .for_each(|pending| pending.skipped = true);
                self.advance_skipped();
            }
        }
        let max_len = match self.requests.front() {
            Some(first) if first.one_way => limits::MAX_PENDING_ONE_WAY,
            _ => limits::MAX_PENDING,
        };
        if self.requests.len() >= max_len {
            self.requests.pop_front();
        }
        if self.requests.capacity() == 0 {
            // Most clients never have two requests in flight.
            self.requests.reserve_exact(1);
        }
        self.requests.push_back(pending);
    }

    /// The request that matches a response with this correlation id at offset `at`.
    pub(in crate::traffic::kafka) fn find(
        &self,
        correlation_id: i32,
        at: u64,
    ) -> Option<PendingRequest> {
        self.position(correlation_id, at).and_then(|idx| self.requests.get(idx)).copied()
    }

    /// Whether any pending request has this correlation id.
    pub(in crate::traffic::kafka) fn contains(&self, correlation_id: i32) -> bool {
        self.position(correlation_id, u64::MAX).is_some()
    }

    /// Whether the client is known to have several requests in flight.
    pub(super) fn is_pipelined(&self) -> bool {
        self.is_pipelined
    }

    /// Whether the client reuses correlation ids.
    pub(in crate::traffic::kafka) fn reuses_ids(&self) -> bool {
        self.reuses_ids
    }

    pub(in crate::traffic::kafka) fn len(&self) -> usize {
        self.requests.len()
    }

    /// The pending requests, oldest first.
    pub(in crate::traffic::kafka) fn iter(
        &self,
    ) -> impl DoubleEndedIterator<Item = &PendingRequest> {
        self.requests.iter()
    }

    pub(super) fn lose_requests(&mut self, loss: RequestLoss) {
        self.order.get_or_insert_default().lose_requests(loss);
    }

    /// Records that responses were lost, starting at offset `at`.
    pub(super) fn lose_responses(&mut self, at: u64) {
        self.order.get_or_insert_default().lose_responses(at);
    }

    /// Forgets the assumed order, after evidence that earlier responses were matched wrongly.
    pub(super) fn reset_order(&mut self) {
        self.is_pipelined = true;
        let order = self.order.get_or_insert_default();
        order.reset(&mut self.requests);
    }

    /// Removes the request that order and content identify for a response at offset `at`.
    pub(super) fn take_by_order(
        &mut self,
        at: u64,
        fits: impl FnMut(&PendingRequest) -> bool,
    ) -> Option<PendingRequest> {
        let order = self.order.get_or_insert_default();
        let exchange = order.take(&mut self.requests, at, fits)?;
        self.take_exchange(exchange)
    }

    /// API key and version of the requests most recently matched by content.
    pub(super) fn recently_matched(&self) -> impl Iterator<Item = (i16, i16)> + '_ {
        let order = self.order.iter();
        order.flat_map(|order| order.recently_matched())
    }

    /// Every request that a response with this correlation id at offset `at` could belong to.
    pub(in crate::traffic::kafka) fn candidates(
        &self,
        correlation_id: i32,
        at: u64,
    ) -> impl DoubleEndedIterator<Item = &PendingRequest> {
        let requests = self.with_id(correlation_id).map(|(_, pending)| pending);
        requests.filter(move |pending| pending.earliest_response <= at && !pending.one_way)
    }

    /// Removes the request that matches a response with this correlation id at offset `at`.
    #[inline(always)]
    pub(super) fn take(&mut self, correlation_id: i32, at: u64) -> Option<PendingRequest> {
        let is_next = |first: &PendingRequest| first.awaits(correlation_id, at);
        if self.requests.front().is_some_and(is_next)
            && self.requests.capacity() <= MAX_RETAINED_CAPACITY
        {
            return self.requests.pop_front();
        }
        let idx = self.position(correlation_id, at)?;
        self.take_at(idx)
    }

    /// Removes the request of `exchange`.
    pub(super) fn take_exchange(&mut self, exchange: ExchangeId) -> Option<PendingRequest> {
        let is_match = |pending: &PendingRequest| pending.exchange == exchange;
        let idx = self.requests.iter().position(is_match)?;
        let taken = self.take_at(idx)?;
        self.order.get_or_insert_default().remember(taken.api);
        Some(taken)
    }

    fn take_at(&mut self, idx: usize) -> Option<PendingRequest> {
        let taken = self.requests.remove(idx);
        // The broker has skipped all earlier requests. Those that expect no response are dropped.
        for before in (0..idx).rev() {
            match self.requests.get_mut(before) {
                Some(pending) if pending.one_way => drop(self.requests.remove(before)),
                Some(pending) if pending.overtaken => break,
                Some(pending) => {
                    pending.skipped = pending.api.is_some();
                    pending.overtaken = pending.skipped;
                }
                None => {}
            }
        }
        self.advance_skipped();
        if self.requests.is_empty() && self.requests.capacity() > MAX_RETAINED_CAPACITY {
            self.requests = VecDeque::new();
        }
        taken
    }

    /// Removes the oldest entry if it is a SASL token.
    pub(super) fn take_token(&mut self) -> Option<PendingRequest> {
        self.requests.pop_front_if(|pending| pending.api.is_none())
    }

    /// Marks the oldest awaited request as skipped, because its response was lost.
    pub(super) fn skip_oldest(&mut self) {
        let mut later = self.requests.range_mut(self.n_skipped()..);
        if let Some(first) = later.find(|pending| pending.is_awaited()) {
            first.skipped = true;
        }
        self.advance_skipped();
    }

    /// The oldest request that has not been skipped, or else the oldest of all.
    pub(in crate::traffic::kafka) fn oldest(&self) -> Option<PendingRequest> {
        let mut later = self.requests.range(self.n_skipped()..);
        let awaited = later.find(|pending| !pending.skipped);
        awaited.or(self.requests.front()).copied()
    }

    /// The range of the pending correlation ids.
    pub(in crate::traffic::kafka) fn id_range(&self) -> Option<RangeInclusive<i32>> {
        let n_unordered = self.n_unordered();
        let ends = [self.requests.get(n_unordered), self.requests.back()];
        let requests = self.requests.range(..n_unordered).chain(ends.into_iter().flatten());
        let ids = requests.map(|pending| pending.correlation_id);
        Some(ids.clone().min()?..=ids.max()?)
    }

    fn position(&self, correlation_id: i32, at: u64) -> Option<usize> {
        let next = self.requests.partition_point(|pending| pending.overtaken);
        if !self.reuses_ids
            && self.requests.get(next).is_some_and(|next| next.awaits(correlation_id, at))
        {
            return Some(next);
        }
        let (mut skipped, mut one_way) = (None, None);
        for (idx, pending) in self.with_id(correlation_id) {
            if pending.earliest_response > at {
                continue;
            }
            if pending.one_way {
                // Requests that expect a response take priority.
                one_way.get_or_insert(idx);
            } else if !pending.skipped {
                return Some(idx);
            } else if !self.is_pipelined || skipped.is_none() {
                skipped = Some(idx);
            }
        }
        skipped.or(one_way)
    }

    /// The requests with this correlation id and their indices, oldest first.
    fn with_id(&self, id: i32) -> impl DoubleEndedIterator<Item = (usize, &PendingRequest)> {
        let ordered = self.requests.partition_point(|pending| {
            pending.exchange.0 < self.ascending_from || pending.correlation_id < id
        });
        let unordered = self.requests.range(..self.n_unordered()).enumerate();
        unordered
            .chain(self.requests.get(ordered).map(|pending| (ordered, pending)))
            .filter(move |(_, pending)| pending.api.is_some() && pending.correlation_id == id)
    }

    /// The number of requests before those whose correlation ids increase.
    fn n_unordered(&self) -> usize {
        self.requests.partition_point(|pending| pending.exchange.0 < self.ascending_from)
    }

    /// A number of leading requests that are all skipped.
    fn n_skipped(&self) -> usize {
        self.requests.partition_point(|pending| pending.exchange.0 < self.skipped_before)
    }

    fn advance_skipped(&mut self) {
        let later = self.requests.range(self.n_skipped()..);
        if let Some(last) = later.take_while(|pending| pending.skipped).last() {
            self.skipped_before = last.exchange.0.saturating_add(1);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn lookups_agree_with_a_scan_when_ids_wrap_or_repeat() {
        let ids = [5, 6, i32::MAX, i32::MIN, -1, 6, 6, 7, 9, 12, 3, 4, 8, 10];
        let mut queue = PendingQueue::default();
        for (n, correlation_id) in (0..).zip(ids.repeat(3)) {
            let request = PendingRequest {
                correlation_id,
                api: Some((1, 4)),
                ..PendingRequest::token(ExchangeId(n), false)
            };
            queue.push(request, 0, n > 4);
            match n % 7 {
                2 | 3 => queue.skip_oldest(),
                6 => assert!(queue.take(correlation_id, 0).is_some()),
                _ => {}
            }
            let all = || queue.iter().map(|pending| pending.correlation_id);
            assert_eq!(queue.id_range(), Some(all().min().unwrap()..=all().max().unwrap()));
            let oldest = queue.iter().find(|pending| !pending.skipped);
            assert_eq!(queue.oldest().as_ref(), oldest.or(queue.iter().next()));
            for id in ids {
                let scanned = queue.iter().filter(|pending| pending.correlation_id == id);
                assert!(queue.candidates(id, 0).eq(scanned), "{id} after {n}");
            }
        }
    }
}
