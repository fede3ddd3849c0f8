//! Finds traffic that was captured on both legs of a TCP relay, such as a sidecar or docker-proxy.
//!
//! The *downstream* leg leads from the client to the relay, and the *upstream* leg from there to the
//! broker. They carry the same bytes, and each upstream exchange lies within its downstream one. A
//! retry does not: it follows the response, or the first attempt has none.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;

use foldhash::{HashMap, HashSet};

use super::{Direction, Exchange, Index, NameId, Session};
use crate::protocol::event::{MILLISECOND, counted};
use crate::traffic::net::Ends;

/// How long a relay takes at most to pass on a request or a new connection. A client waits longer
/// before it retries.
pub(crate) const MAX_RELAY_DELAY: i64 = 40 * MILLISECOND;

/// How many answered exchanges are compared from the start of each connection.
const MAX_SAMPLES: usize = 16;

/// How many equal exchanges prove a relay. Two instances of one application also start with a few.
const MIN_COPIES: usize = 8;

/// How many earlier samples are searched for the downstream exchange.
const MAX_DISTANCE: usize = 64;

/// The relayed connections of a capture.
#[derive(Debug, Default)]
pub(crate) struct Relays {
    /// The number of the downstream connection, by that of the upstream one.
    downstream: BTreeMap<u32, u32>,
}

impl Session {
    /// The relayed connections in `index`, which must be this session's.
    pub(crate) fn relays(&self, index: &Index) -> Arc<Relays> {
        self.derive(index, || Relays::find(self, index))
    }

    /// The client and server of each connection that ends at a sidecar instead of that server.
    pub(crate) fn redirected(&self) -> HashSet<Ends> {
        self.nat_aliases.redirected()
    }
}

impl Relays {
    fn find(session: &Session, index: &Index) -> Relays {
        let (proofs, short): (Vec<_>, Vec<_>) =
            candidates(index).into_iter().partition(|it| it.exchanges.len() >= MIN_COPIES);
        let host = |n| index.connection(n).map(|connection| connection.client.addr);
        let mut relays = Relays::default();
        let (mut relay_hosts, mut taken) = (HashSet::default(), HashSet::default());
        for legs in proofs.iter().chain(&short) {
            if (legs.exchanges.len() >= MIN_COPIES || relay_hosts.contains(&host(legs.upstream)))
                && !taken.contains(&legs.downstream)
                && !relays.is_upstream(legs.upstream)
                && legs.exchanges.iter().all(|&both| have_same_bytes(session, index, both))
            {
                relay_hosts.insert(host(legs.upstream));
                taken.insert(legs.downstream);
                relays.downstream.insert(legs.upstream, legs.downstream);
            }
        }
        relays
    }

    /// Whether a connection only carries copies of another's messages.
    pub(crate) fn is_upstream(&self, connection: u32) -> bool {
        self.downstream.contains_key(&connection)
    }

    /// The connection whose messages `upstream` carries.
    pub(crate) fn downstream(&self, upstream: u32) -> Option<u32> {
        self.downstream.get(&upstream).copied()
    }

    /// The upstream connections of which `keep` selects both legs.
    pub(crate) fn copies(&self, index: &Index, keep: &dyn Fn(&Exchange) -> bool) -> BTreeSet<u32> {
        if self.downstream.is_empty() {
            return BTreeSet::new();
        }
        let kept: HashSet<_> = index.exchanges().filter(keep).map(|it| it.connection).collect();
        let legs = self.downstream.iter();
        let both = legs.filter(|&(up, down)| kept.contains(up) && kept.contains(down));
        both.map(|(&upstream, _)| upstream).collect()
    }

    /// The number of each upstream exchange, by that of the downstream exchange that it copies.
    pub(crate) fn copy_numbers(&self, index: &Index) -> HashMap<u32, u32> {
        let (mut sent, mut copies) = (HashMap::default(), HashMap::default());
        for exchange in index.exchanges_by_time().take_while(|_| !self.is_empty()) {
            let id = exchange.correlation_id;
            match self.downstream(exchange.connection) {
                Some(leg) => copies.extend(sent.remove(&(leg, id)).map(|n| (n, exchange.n))),
                None => sent.extend([((exchange.connection, id), exchange.n)]),
            }
        }
        copies
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.downstream.is_empty()
    }

    /// Says that `keep` selects traffic twice, and how to select it once.
    pub(crate) fn note(&self, index: &Index, keep: &dyn Fn(&Exchange) -> bool) -> Option<String> {
        let copies = self.copies(index, keep);
        let upstream = *copies.first()?;
        Some(format!(
            "the traffic of {} was captured twice, before and after a relay such as a sidecar \
             (connection {upstream} carries the messages of connection {}), and totals include \
             both legs; select one with the filter '{}'",
            counted(copies.len(), "connection"),
            self.downstream(upstream)?,
            self.filter(index),
        ))
    }

    /// A filter that rejects the upstream legs: by address if the relay has its own.
    pub(crate) fn filter(&self, index: &Index) -> String {
        let (mut relay_hosts, mut other_hosts) = (BTreeSet::new(), BTreeSet::new());
        for (connection, n) in index.numbered_connections().filter(|(it, _)| it.n_exchanges > 0) {
            let hosts = if self.is_upstream(n) { &mut relay_hosts } else { &mut other_hosts };
            hosts.insert(connection.client.addr);
        }
        if relay_hosts.is_disjoint(&other_hosts) {
            let terms = relay_hosts.iter().map(|host| {
                if host.is_ipv4() {
                    format!("!client.startsWith(\"{host}:\")")
                } else {
                    format!("!client.startsWith(\"[{host}]:\")")
                }
            });
            return Vec::from_iter(terms).join(" && ");
        }
        let numbers = Vec::from_iter(self.downstream.keys().map(u32::to_string));
        format!("!(connection in [{}])", numbers.join(","))
    }
}

/// Two connections that look like the legs of a relay, before their bytes are compared.
struct Legs {
    downstream: u32,
    upstream: u32,
    /// The numbers of corresponding exchanges.
    exchanges: Vec<[u32; 2]>,
}

/// An answered exchange near the start of its connection.
struct Sample {
    n: u32,
    connection: u32,
    /// The correlation id, the client id and the sizes of both messages.
    key: (i32, Option<NameId>, u32, u32),
    sent: i64,
    answered: i64,
}

impl Sample {
    fn of(exchange: &Exchange) -> Option<Sample> {
        let (request, response) = (exchange.request?, exchange.response?);
        Some(Sample {
            n: exchange.n,
            connection: exchange.connection,
            key: (exchange.correlation_id, exchange.client_id, request.size, response.size),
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

/// The pairs of connections in which three quarters of the samples correspond. The rest allows for
/// packet loss, and for exchanges that the start or end of the capture cuts on one leg.
fn candidates(index: &Index) -> Vec<Legs> {
    let mut n_samples = vec![0; index.connections().len()];
    let mut open: VecDeque<Sample> = VecDeque::new();
    let mut matches: BTreeMap<(u32, u32), Vec<[u32; 2]>> = BTreeMap::new();
    let mut sample = |n| {
        let count = n_samples.get_mut(index.connection_position(index.connection_of(n)?)?)?;
        let sample = (*count < MAX_SAMPLES).then(|| Sample::of(&index.exchange(n)?))??;
        *count += 1;
        Some(sample)
    };
    for new in index.numbers().filter_map(&mut sample) {
        while open.len() > MAX_DISTANCE || open.front().is_some_and(|it| it.answered < new.sent) {
            open.pop_front();
        }
        for outer in open.iter().filter(|outer| outer.encloses(&new)) {
            matches.entry((outer.connection, new.connection)).or_default().push([outer.n, new.n]);
        }
        open.push_back(new);
    }
    let n_samples = |n| n_samples.get(index.connection_position(n)?).copied();
    let legs = matches.into_iter().filter_map(|((downstream, upstream), exchanges)| {
        let n_compared = n_samples(downstream)?.max(n_samples(upstream)?);
        (4 * exchanges.len() >= 3 * n_compared).then_some(Legs { downstream, upstream, exchanges })
    });
    legs.collect()
}

/// Whether two exchanges agree in the messages that were captured in full on both.
fn have_same_bytes(session: &Session, index: &Index, numbers: [u32; 2]) -> bool {
    [Direction::Request, Direction::Response].into_iter().all(|direction| {
        let [one, other] = numbers.map(|n| {
            let message = *index.exchange(n as usize)?.message(direction)?;
            message.is_fully_captured().then(|| session.frame(&message).bytes)
        });
        one.zip(other).is_none_or(|(one, other)| one == other)
    })
}
