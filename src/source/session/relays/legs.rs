//! Recognises the legs of a relay by the first exchanges of each connection.
//!
//! The legs carry the same bytes, and each upstream exchange lies within its downstream one. A retry
//! does not: it follows the response, or the first attempt has none.

use std::collections::{BTreeMap, VecDeque};

use foldhash::{HashMap, HashSet};

use crate::source::session::{Direction, Exchange, Index, Message, NameId, Session};

/// How many answered exchanges are compared from the start of each connection.
const MAX_SAMPLES: usize = 16;

/// How many equal exchanges prove a relay. Two instances of one application also start with a few.
const MIN_COPIES: usize = 8;

/// The same, if only one of the connections is on loopback. Instances of one application reach their
/// broker alike.
const MIN_LOOPBACK_COPIES: usize = 2;

/// How many earlier samples are searched for the exchange on the other leg.
const MAX_DISTANCE: usize = 64;

/// The evidence so far.
#[derive(Debug, Default)]
pub(super) struct LegSearch {
    /// By connection number.
    counts: HashMap<u32, SampleCounts>,
    /// The exchanges that will be samples if they are answered.
    unanswered: Vec<usize>,
    /// The latest samples.
    recent: VecDeque<Sample>,
    /// By the numbers of the downstream and the upstream connection.
    candidates: BTreeMap<(u32, u32), Candidate>,
    /// Whether the evidence has changed since the last verdict.
    has_news: bool,
}

#[derive(Clone, Copy, Debug, Default)]
struct SampleCounts {
    n_answered: usize,
    /// The exchanges that lack a message, perhaps only so far.
    n_partial: usize,
    /// The number of the connection's first exchange.
    first: usize,
}

/// Two connections that may be the legs of a relay.
#[derive(Debug, Default)]
struct Candidate {
    /// The numbers of corresponding exchanges.
    exchanges: Vec<[u32; 2]>,
    /// How many of them have been compared.
    n_compared: usize,
    has_other_bytes: bool,
    /// See [`LegSearch::seq_shift`].
    seq_shift: u32,
}

/// An answered exchange near the start of its connection.
#[derive(Debug)]
struct Sample {
    n: u32,
    connection: u32,
    /// The correlation id, the client id and the sizes of both messages.
    key: (i32, Option<NameId>, u32, u32),
    /// The TCP sequence number of the request.
    seq: u32,
    sent: i64,
    answered: i64,
}

impl LegSearch {
    /// Samples the exchanges with these new `numbers`, and those that have been answered since.
    pub(super) fn add(&mut self, index: &Index, numbers: impl Iterator<Item = usize>) {
        let waiting = std::mem::take(&mut self.unanswered);
        for connection in waiting.iter().filter_map(|&n| index.connection_of(n)) {
            self.counts.entry(connection).and_modify(|counts| counts.n_partial -= 1);
        }
        for n in waiting.into_iter().chain(numbers) {
            let Some(connection) = index.connection_of(n) else { continue };
            let new = SampleCounts { first: n, ..SampleCounts::default() };
            let counts = self.counts.entry(connection).or_insert(new);
            if counts.n_answered + counts.n_partial >= MAX_SAMPLES {
                continue;
            }
            let Some(exchange) = index.exchange(n) else { continue };
            if !exchange.is_complete() {
                counts.n_partial += 1;
                self.unanswered.push(n);
            } else if let Some(sample) = Sample::of(&exchange) {
                counts.n_answered += 1;
                self.add_sample(sample);
            } else if exchange.request.is_none() {
                counts.n_partial += 1;
            }
        }
    }

    /// Either leg's sample may come first, because a lost segment delays the numbers of its connection.
    fn add_sample(&mut self, new: Sample) {
        if self.recent.len() > MAX_DISTANCE {
            self.recent.pop_front();
        }
        for old in
            self.recent.iter().filter(|old| old.sent < new.answered && new.sent < old.answered)
        {
            let (outer, inner) = if old.sent < new.sent { (old, &new) } else { (&new, old) };
            if outer.encloses(inner) {
                let legs = (outer.connection, inner.connection);
                let candidate = self.candidates.entry(legs).or_default();
                candidate.exchanges.push([outer.n, inner.n]);
                candidate.seq_shift = inner.seq.wrapping_sub(outer.seq);
            }
        }
        self.recent.push_back(new);
        self.has_news = true;
    }

    /// The number of the first exchange of a connection.
    pub(super) fn first_exchange(&self, connection: u32) -> Option<usize> {
        Some(self.counts.get(&connection)?.first)
    }

    /// How far the sequence numbers of the upstream leg's requests are ahead of the downstream leg's.
    pub(super) fn seq_shift(&self, down: u32, up: u32) -> u32 {
        self.candidates.get(&(down, up)).map_or(0, |candidate| candidate.seq_shift)
    }

    /// Records that two connections have sent different bytes, and so are no relay.
    pub(super) fn refute(&mut self, down: u32, up: u32) {
        self.candidates.entry((down, up)).or_default().has_other_bytes = true;
        self.has_news = true;
    }

    /// Forgets the connections that have left the window.
    pub(super) fn discard(&mut self, index: &Index) {
        let is_kept = |n: u32| index.connection(n).is_some();
        self.counts.retain(|&n, _| is_kept(n));
        self.candidates.retain(|&(down, up), _| is_kept(down) && is_kept(up));
        self.has_news = true;
    }

    /// The number of the downstream connection by that of the upstream one, if the evidence has changed.
    pub(super) fn verdict(
        &mut self,
        session: &Session,
        index: &Index,
    ) -> Option<BTreeMap<u32, u32>> {
        if !std::mem::take(&mut self.has_news) {
            return None;
        }
        let host = |n| index.connection(n).map(|connection| connection.client.addr);
        let is_loopback = |n| host(n).is_some_and(|host| host.is_loopback());
        let is_proof = |(down, up): (u32, u32), candidate: &Candidate| {
            let is_mixed = is_loopback(down) != is_loopback(up);
            candidate.exchanges.len() >= if is_mixed { MIN_LOOPBACK_COPIES } else { MIN_COPIES }
        };
        let candidates = self.candidates.iter_mut();
        let (proofs, short): (Vec<_>, Vec<_>) = candidates
            .filter(|(legs, candidate)| candidate.has_most_samples(**legs, &self.counts))
            .partition(|(legs, candidate)| is_proof(**legs, candidate));
        let mut downstream = BTreeMap::new();
        let (mut relay_hosts, mut taken) = (HashSet::default(), HashSet::default());
        for (&(down, up), candidate) in proofs.into_iter().chain(short) {
            if (is_proof((down, up), candidate) || relay_hosts.contains(&host(up)))
                && !taken.contains(&down)
                && !downstream.contains_key(&up)
                && candidate.has_same_bytes(session, index)
            {
                relay_hosts.insert(host(up));
                taken.insert(down);
                downstream.insert(up, down);
            }
        }
        Some(downstream)
    }
}

impl Candidate {
    /// Whether three quarters of the samples correspond. The rest allows for packet loss, and for
    /// exchanges that the start or end of the capture cuts on one leg. A whole upstream exchange does not
    /// count against them if a downstream one is partial, as when the response has not reached the client.
    fn has_most_samples(&self, legs: (u32, u32), counts: &HashMap<u32, SampleCounts>) -> bool {
        let [down, up] = [legs.0, legs.1].map(|n| counts.get(&n).copied().unwrap_or_default());
        let n_compared = down.n_answered.max(up.n_answered.saturating_sub(down.n_partial));
        // Three quarters must correspond, because the capture may have lost messages of either leg.
        4 * self.exchanges.len() >= 3 * n_compared
    }

    fn has_same_bytes(&mut self, session: &Session, index: &Index) -> bool {
        while !self.has_other_bytes
            && let Some(&both) = self.exchanges.get(self.n_compared)
        {
            let differ_in = |direction| {
                let [one, other] =
                    both.map(|n| index.exchange(n as usize)?.message(direction).copied());
                one.zip(other).is_some_and(|(one, other)| differ(session, &one, &other))
            };
            self.has_other_bytes = differ_in(Direction::Request) || differ_in(Direction::Response);
            self.n_compared += 1;
        }
        !self.has_other_bytes
    }
}

impl Sample {
    fn of(exchange: &Exchange) -> Option<Sample> {
        let (request, response) = (exchange.request?, exchange.response?);
        Some(Sample {
            n: exchange.n,
            connection: exchange.connection,
            key: (exchange.correlation_id, exchange.client_id, request.size, response.size),
            seq: request.seq,
            sent: request.time,
            answered: response.time,
        })
    }

    fn encloses(&self, other: &Sample) -> bool {
        other.answered < self.answered
            && self.sent < other.sent
            && self.key == other.key
            && self.connection != other.connection
    }
}

/// Whether two messages differ in their sizes, or in a byte that was captured of both.
pub(super) fn differ(session: &Session, one: &Message, other: &Message) -> bool {
    if one.size != other.size {
        return true;
    }
    let (one, other) = (session.frame(one), session.frame(other));
    let len = one.bytes.len().min(other.bytes.len());
    let mut gaps = [one.missing.as_slice(), &other.missing].concat();
    gaps.push(len..len);
    gaps.sort_by_key(|gap| gap.start);
    let mut at = 0;
    gaps.into_iter().any(|gap| {
        let captured = at..gap.start.min(len);
        at = at.max(gap.end);
        !captured.is_empty() && one.bytes.get(captured.clone()) != other.bytes.get(captured)
    })
}
