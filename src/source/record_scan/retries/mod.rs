//! Decides which produced records were sent before. The mark `retry`, `duplicate-writes` and the fate
//! of a refused write all rest on this.
//!
//! A record repeats another if it has the same sequence number and contents (`sequences`), or if it has
//! the key and value of one that its client had reason to send again (`attempts`). Some clients give
//! a retry new timestamps, another batch or another partition (`habits`), so the second rule links single
//! records.
//! Records are decoded only while their client may owe a retry.

mod attempts;
mod habits;
mod links;
mod request;
mod sequences;
mod tails;

use std::cell::LazyCell;

use foldhash::{HashMap, HashSet};

use crate::protocol::event::SECOND;
use crate::protocol::schema::ApiKey;
use crate::source::session::{Exchange, Index, Libraries, NameId, Relays, Session};
use attempts::{Attempts, by_partition};
pub(crate) use habits::Habits;
pub(crate) use links::{Attempt, Placement};
use links::{Certainty, Link, Links};
use request::{Request, SentRecord, first_timestamp, hash, records};
pub(super) use sequences::RepeatedSequences;
use tails::Tails;

/// The most entries for records that may come again, in about 100 MB. A record has up to three.
const MAX_ENTRIES: usize = 1_000_000;

/// The most for requests whose response was not captured, which must leave room for real failures.
const MAX_GUESSED_ENTRIES: usize = MAX_ENTRIES / 2;

/// How often the attempts of all clients are swept while room is scarce.
const SWEEP_INTERVAL: i64 = 10 * SECOND;

/// The links between the attempts to write one record.
#[derive(Debug, Default)]
pub(crate) struct Retries {
    links: Links,
    /// The first certain retry of each attempt that was acknowledged, and where that was stored.
    stored: HashMap<Attempt, (Attempt, Placement)>,
    /// The exchanges of those attempts.
    repeated: HashSet<u32>,
    clients: HashMap<Client, ClientState>,
    capacity: Capacity,
}

/// The producers with one client id, on any host. A relay's copies of their requests are another
/// client, so that they repeat nothing.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Client {
    id: Option<NameId>,
    is_relay: bool,
}

#[derive(Debug, Default)]
struct ClientState {
    attempts: Attempts,
    tails: Tails,
    last_exchange: u32,
}

/// Bounds the memory for the attempts of all clients.
#[derive(Debug, Default)]
struct Capacity {
    n_entries: usize,
    next_sweep: i64,
    /// The exchanges for whose records there was no room.
    untracked: HashSet<u32>,
}

impl Retries {
    /// The links in all exchanges. `cluster_of` tells apart the topics of different clusters.
    pub(crate) fn of(
        session: &Session,
        index: &Index,
        cluster_of: impl Fn(&Exchange) -> usize,
    ) -> Retries {
        // The requests that follow a lost segment are numbered late.
        let writes = index.exchanges().filter(|it| it.api_key() == ApiKey::PRODUCE);
        let mut order = Vec::from_iter(writes.map(|it| (it.time(), it.n)));
        order.sort();
        let relays = session.relays(index);
        let mut retries = Retries::default();
        for exchange in order.into_iter().filter_map(|(_, n)| index.exchange(n as usize)) {
            retries.add(session, index, &relays, &exchange, &cluster_of);
        }
        let stored = retries.links.stored_retries();
        let repeated = stored.keys().map(|attempt| attempt.exchange).collect();
        Retries { stored, repeated, clients: HashMap::default(), ..retries }
    }

    /// Whether the record is certain to have been sent before.
    pub(super) fn is_retry(&self, attempt: Attempt) -> bool {
        self.links.is_retry(attempt)
    }

    /// Whether any record of exchange `n` is linked to another attempt.
    pub(crate) fn has_links(&self, n: u32) -> bool {
        self.links.has_exchange(n)
    }

    /// Whether any record of exchange `n` has a [stored retry](Retries::stored_retry).
    pub(crate) fn is_repeated(&self, n: u32) -> bool {
        self.repeated.contains(&n)
    }

    /// The attempt that this one may repeat.
    pub(crate) fn predecessor(&self, attempt: Attempt) -> Option<Attempt> {
        self.links.predecessor(attempt)
    }

    /// Whether a later record may be its retry.
    pub(crate) fn may_be_retried(&self, attempt: Attempt) -> bool {
        self.links.retried(attempt).is_some()
    }

    /// The first certain retry that was acknowledged, and where that was stored. Only [`Retries::of`]
    /// finds it.
    pub(crate) fn stored_retry(&self, attempt: Attempt) -> Option<(Attempt, Placement)> {
        self.stored.get(&attempt).copied()
    }

    /// Whether a retry of exchange `n` would have been missed, because too many records awaited one.
    pub(crate) fn is_untracked(&self, n: u32) -> bool {
        self.capacity.untracked.contains(&n)
    }

    /// Whether that holds for any exchange, so that a count of retries is only a lower bound.
    pub(crate) fn has_untracked(&self) -> bool {
        !self.capacity.untracked.is_empty()
    }

    /// Adds the next Produce exchange.
    pub(super) fn add(
        &mut self,
        session: &Session,
        index: &Index,
        relays: &Relays,
        exchange: &Exchange,
        cluster_of: impl Fn(&Exchange) -> usize,
    ) {
        if !exchange.answered && exchange.response.is_none() {
            return;
        }
        let mut request = Request::of(index, exchange, cluster_of(exchange));
        self.make_room(request.time);
        let client =
            Client { id: exchange.client_id, is_relay: relays.is_upstream(exchange.connection) };
        let ClientState { attempts, tails, last_exchange } =
            self.clients.entry(client).or_default();
        *last_exchange = exchange.n;
        request.connection_start = tails.add(index, &request);
        self.capacity.n_entries -= attempts.len();
        let timestamp = LazyCell::new(|| first_timestamp(session, index, exchange));
        if tails.has_lost() {
            tails.rewind(*timestamp, |n| {
                let exchange = index.exchange(n as usize)?;
                let records = records(session, index, &exchange, false);
                let earlier = Request::of(index, &exchange, cluster_of(&exchange));
                self.capacity.open(attempts, &Request { is_rewound: true, ..earlier }, &records);
                records.iter().map(|record| record.timestamp).max()?.filter(|&latest| latest > 0)
            });
        }
        let may_repeat = attempts.may_repeat(&request, || *timestamp);
        if may_repeat || !request.is_prompt {
            request.library = Libraries::of(session, index).get(exchange.connection);
            let records = records(session, index, exchange, may_repeat || !exchange.is_accepted());
            for batch in by_partition(&records) {
                link_batch(client, &request, batch, attempts, &mut self.links);
            }
            if !request.is_prompt {
                self.capacity.open(attempts, &request, &records);
            }
        }
        attempts.advance(exchange.records as usize + 1, request.time, &self.links);
        self.capacity.n_entries += attempts.len();
    }

    /// Removes the expired attempts of all clients if room is scarce, since a client that has
    /// stopped never removes its own.
    fn make_room(&mut self, now: i64) {
        if self.capacity.n_entries >= MAX_GUESSED_ENTRIES && now >= self.capacity.next_sweep {
            self.capacity.next_sweep = now.saturating_add(SWEEP_INTERVAL);
            self.clients.values_mut().for_each(|state| state.attempts.sweep(now, &self.links));
            self.count_entries();
        }
    }

    fn count_entries(&mut self) {
        self.capacity.n_entries = self.clients.values().map(|state| state.attempts.len()).sum();
    }

    /// Forgets the first `n` exchanges, which have left the window of live input.
    pub(super) fn discard(&mut self, n: usize) {
        let is_kept = |exchange: u32| exchange as usize > n;
        self.links.retain(is_kept);
        self.capacity.untracked.retain(|&exchange| is_kept(exchange));
        self.clients.retain(|_, state| {
            state.tails.retain(is_kept);
            is_kept(state.last_exchange)
        });
        self.count_entries();
    }
}

impl Capacity {
    /// Remembers `records` among the `attempts` of a client, which `n_entries` omits meanwhile. If there
    /// is no room, the older ones stay, because a broker is more likely to have stored those.
    fn open(&mut self, attempts: &mut Attempts, request: &Request, records: &[SentRecord]) {
        let is_guess = request.is_uncaptured && !request.is_rewound;
        let limit = if is_guess { MAX_GUESSED_ENTRIES } else { MAX_ENTRIES };
        if self.n_entries + attempts.len() < limit {
            attempts.open(request, records);
        } else if !records.is_empty() {
            self.untracked.insert(request.n);
        }
    }
}

/// Links each record of one partition in `request` to its earlier attempt, if it has one.
fn link_batch(
    client: Client,
    request: &Request,
    batch: &[SentRecord],
    attempts: &mut Attempts,
    links: &mut Links,
) {
    let Some(first) = batch.first() else { return };
    let sender = hash((client, request.sender(first)));
    let mut is_new = true;
    for record in batch {
        if let Some((earlier, certainty)) = attempts.take(request, record, links) {
            let retry = Attempt { exchange: request.n, ordinal: record.ordinal };
            let place = record.provenance.partition.zip(record.offset);
            let placement = place.map(|(partition, offset)| Placement { partition, offset });
            links.insert(retry, Link { earlier, certainty, sender, placement });
            is_new &= certainty == Certainty::Redacted;
        }
    }
    if is_new {
        attempts.add_new_batch(request, first);
    }
}
