//! Matches responses by order when a pipelining client reuses one correlation id and bytes are
//! lost.
//!
//! After a gap, the next response may belong to any of several pending requests, or to a request
//! that was itself lost. The length of the gap bounds how many messages it hides. The tracker keeps
//! one hypothesis per possibility, eliminates those that a response's content contradicts, and
//! matches a request only if all remaining hypotheses agree.
//!
//! Invariant: nothing is guessed. If all requests are alike, as for a consumer that only fetches,
//! the responses stay unmatched.

use std::collections::VecDeque;

use super::PendingRequest;
use crate::traffic::kafka::{
    ExchangeId,
    limits::{
        MAX_HYPOTHESES, MAX_IN_FLIGHT, MAX_UNORDERED_REQUESTS, MIN_REQUEST_LEN, MIN_RESPONSE_LEN,
    },
};

/// One possible position of the broker in the sequence of requests.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
struct Hypothesis {
    /// The next response belongs to the first pending request at or after this exchange id.
    from: u32,
    /// Responses already attributed to lost requests that precede that request.
    n_orphans: u32,
}

/// Where requests were lost.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::traffic::kafka) enum RequestLoss {
    BeforeCapture,
    /// Starting at this offset of the client's stream.
    From(u64),
}

/// Tracks which requests the next response can belong to.
#[derive(Debug)]
pub(super) struct OrderTracker {
    /// `None` if the order is unknown and any request may be next.
    hypotheses: Option<Vec<Hypothesis>>,
    /// Requests with a lower exchange id are no longer considered.
    min_exchange: u32,
    /// Offset at which a loss of responses starts.
    response_loss: Option<u64>,
    /// A loss of requests since the last captured one.
    request_loss: Option<RequestLoss>,
    /// The most recently matched requests, newest first.
    recently_matched: [RequestApi; MAX_RECENT],
}

/// API key and version of a request; `None` for a SASL token.
type RequestApi = Option<(i16, i16)>;

/// Matched requests that are remembered. If a response was matched one request too early, the
/// following responses belong to these.
const MAX_RECENT: usize = 4;

impl Default for OrderTracker {
    fn default() -> OrderTracker {
        OrderTracker {
            hypotheses: Some(vec![Hypothesis::default()]),
            min_exchange: 0,
            response_loss: None,
            request_loss: None,
            recently_matched: [None; MAX_RECENT],
        }
    }
}

/// Upper bound on the number of requests in a gap of `n_bytes`.
fn max_requests_in(n_bytes: u64) -> u32 {
    u32::try_from(n_bytes / MIN_REQUEST_LEN).map_or(u32::MAX, |n| n.max(1))
}

impl OrderTracker {
    /// Records that responses were lost, starting at offset `at`.
    pub(super) fn lose_responses(&mut self, at: u64) {
        self.response_loss.get_or_insert(at);
    }

    pub(super) fn lose_requests(&mut self, request_loss: RequestLoss) {
        self.request_loss.get_or_insert(request_loss);
    }

    /// Consumes the recorded loss, and returns an upper bound on the requests lost before the one
    /// at offset `at`.
    pub(super) fn take_loss(&mut self, at: u64) -> u32 {
        match self.request_loss.take() {
            Some(RequestLoss::From(from)) => max_requests_in(at.saturating_sub(from)),
            Some(RequestLoss::BeforeCapture) => MAX_IN_FLIGHT,
            None => 0,
        }
    }

    /// Records that a request was matched.
    pub(super) fn remember(&mut self, api: RequestApi) {
        self.recently_matched.rotate_right(1);
        if let Some(last) = self.recently_matched.first_mut() {
            *last = api;
        }
    }

    /// API key and version of the most recently matched requests.
    pub(super) fn recently_matched(&self) -> impl Iterator<Item = (i16, i16)> + '_ {
        self.recently_matched.iter().flatten().copied()
    }

    /// Discards all hypotheses, because there must be requests that were not captured.
    pub(super) fn reset(&mut self, requests: &mut VecDeque<PendingRequest>) {
        self.hypotheses = None;
        if let Some(first) = requests.iter_mut().find(|pending| self.is_eligible(pending)) {
            first.max_lost_before = first.max_lost_before.max(MAX_IN_FLIGHT);
        }
    }

    /// The request that a response at offset `at` belongs to, if it is unambiguous. `fits` reports
    /// whether the response's content allows a given request.
    pub(super) fn take(
        &mut self,
        requests: &mut VecDeque<PendingRequest>,
        at: u64,
        mut fits: impl FnMut(&PendingRequest) -> bool,
    ) -> Option<ExchangeId> {
        let (min_skipped, max_skipped) = match self.response_loss.take() {
            Some(from) if from < at => {
                let n_lost = usize::try_from((at - from) / MIN_RESPONSE_LEN);
                (1, n_lost.map_or(MAX_HYPOTHESES, |n| n.clamp(1, MAX_HYPOTHESES)))
            }
            _ => (0, 0),
        };
        let hypotheses = self.hypotheses.take().unwrap_or_else(|| {
            let all = requests.iter().filter(|pending| self.is_eligible(pending));
            let sent = all.filter(|pending| pending.earliest_response <= at);
            let hypotheses = sent.map(|pending| Hypothesis::starting_at(pending.exchange.0));
            hypotheses.take(MAX_UNORDERED_REQUESTS + 1).collect()
        });
        if hypotheses.len() > MAX_UNORDERED_REQUESTS {
            return None;
        }
        let mut next: Vec<Hypothesis> = Vec::new();
        let mut matches: Vec<ExchangeId> = Vec::new();
        let mut may_be_orphan = false;
        for hypothesis in hypotheses {
            let first = requests.partition_point(|pending| pending.exchange.0 < hypothesis.from);
            let mut later = requests.range(first..).filter(|pending| self.is_eligible(pending));
            // Try each possible number of requests whose responses were lost. The gap may instead
            // have held only responses to lost requests.
            let max_lost_before = later.clone().next().map_or(0, |first| first.max_lost_before);
            let min_skipped = if max_lost_before > hypothesis.n_orphans { 0 } else { min_skipped };
            let mut hypothesis = hypothesis;
            for n_skipped in 0..=max_skipped {
                let pending = later.next();
                if n_skipped >= min_skipped {
                    let max_lost_before = match pending {
                        Some(pending) => pending.max_lost_before,
                        None if self.request_loss.is_some() => u32::MAX,
                        None => 0,
                    };
                    if hypothesis.n_orphans < max_lost_before {
                        may_be_orphan = true;
                        next.push(Hypothesis { n_orphans: hypothesis.n_orphans + 1, ..hypothesis });
                    }
                    if let Some(pending) = pending
                        && pending.earliest_response <= at
                        && fits(pending)
                    {
                        matches.push(pending.exchange);
                        next.push(Hypothesis::starting_at(pending.exchange.0 + 1));
                    }
                }
                let Some(pending) = pending else {
                    break;
                };
                hypothesis = Hypothesis::starting_at(pending.exchange.0 + 1);
            }
        }
        next.sort_unstable();
        next.dedup_by_key(|hypothesis| hypothesis.from);
        matches.sort_unstable_by_key(|exchange| exchange.0);
        matches.dedup();
        if next.is_empty() {
            self.reset(requests);
            return None;
        }
        if next.len() <= MAX_HYPOTHESES {
            self.hypotheses = Some(next);
        }
        let &[only] = matches.as_slice() else {
            return None;
        };
        if may_be_orphan {
            return None;
        }
        self.min_exchange = only.0 + 1;
        Some(only)
    }

    fn is_eligible(&self, pending: &PendingRequest) -> bool {
        pending.api.is_some() && !pending.one_way && pending.exchange.0 >= self.min_exchange
    }
}

impl Hypothesis {
    fn starting_at(from: u32) -> Hypothesis {
        Hypothesis { from, n_orphans: 0 }
    }
}
