//! The candidates for the excerpt of a finding: some connections during some period.

use std::{
    cmp::Reverse,
    collections::{BTreeMap, BTreeSet},
};

use foldhash::HashSet;

use crate::analysis::check::{Entry, Root};
use crate::analysis::history::periods::Period;
use crate::protocol::event::SECOND;
use crate::protocol::schema::ApiKey;
use crate::source::session::{Exchange, Index};

/// The APIs that name a connection's client library and SASL mechanism.
const HANDSHAKE_APIS: [ApiKey; 2] = [ApiKey::API_VERSIONS, ApiKey::SASL_HANDSHAKE];

/// The estimated size of the packet headers of one exchange, or of one connection's handshake.
const OVERHEAD_BYTES: u64 = 200;

/// A larger excerpt takes long to check, and many times longer to redact.
pub(super) const MAX_CHEAP_BYTES: u64 = 4 << 20;

/// A smaller excerpt is tried only if it saves 1/20, or 1/3 of one that takes a second to check.
const MIN_SAVING: u64 = 20;
const MIN_SLOW_SAVING: u64 = 3;
const MIN_SLOW_BYTES: u64 = 32 << 20;

/// A client is heavy if it has 1/10 of an excerpt's size.
const HEAVY_SHARE: u64 = 10;

/// A candidate for an excerpt: some exchanges and connections of a capture.
pub(super) struct Cut {
    /// Exchange numbers, ascending.
    pub(super) exchanges: Vec<usize>,
    /// The connections whose TCP events during `period` are kept too.
    pub(super) connections: BTreeSet<u32>,
    pub(super) period: Period,
    /// The estimated size of the excerpt in bytes.
    pub(super) n_bytes: u64,
}

/// The traffic of one client id in a [`Cut`].
#[derive(Default)]
pub(super) struct Client {
    n_bytes: u64,
    pub(super) connections: BTreeSet<u32>,
}

#[derive(Clone, Copy)]
pub(super) enum Edge {
    Start,
    End,
}

/// Builds candidate excerpts that contain the evidence of a finding.
pub(super) struct Cutter<'a> {
    index: &'a Index,
    entry: &'a Entry,
    /// The exchanges in the finding's evidence, and the errors shown with it.
    exchanges: Vec<Exchange>,
    /// The connections of all exchanges and TCP segments in the finding's evidence.
    connections: BTreeSet<u32>,
}

/// The numbers of the exchanges that a finding cites. If the finding cites only connections,
/// returns all exchanges on those connections.
pub(crate) fn cited_exchanges(index: &Index, entry: &Entry) -> Vec<usize> {
    let cutter = Cutter::new(index, entry);
    if cutter.exchanges.is_empty() {
        cutter.cut(&cutter.connections, Period::ALWAYS).exchanges
    } else {
        cutter.exchanges.iter().map(|exchange| exchange.n as usize).collect()
    }
}

impl Cut {
    fn new(connections: BTreeSet<u32>, period: Period) -> Cut {
        let n_bytes = OVERHEAD_BYTES * connections.len() as u64;
        Cut { exchanges: Vec::new(), connections, period, n_bytes }
    }

    fn add(&mut self, exchange: &Exchange) {
        self.exchanges.push(exchange.n as usize);
        self.n_bytes += size(exchange);
    }

    fn add_connection(&mut self, n: u32) {
        if self.connections.insert(n) {
            self.n_bytes += OVERHEAD_BYTES;
        }
    }

    pub(super) fn is_clearly_smaller_than(&self, other: &Cut) -> bool {
        let share = if other.n_bytes >= MIN_SLOW_BYTES { MIN_SLOW_SAVING } else { MIN_SAVING };
        self.n_bytes < other.n_bytes - other.n_bytes / share
    }
}

impl<'a> Cutter<'a> {
    pub(super) fn new(index: &'a Index, entry: &'a Entry) -> Cutter<'a> {
        let pieces = entry.evidence().iter();
        let errors = entry.nearby_errors.iter().filter_map(|error| error.n);
        let numbers: BTreeSet<u32> =
            pieces.clone().filter_map(|piece| piece.n).chain(errors).collect();
        let exchanges: Vec<Exchange> =
            numbers.iter().filter_map(|&n| index.exchange(n as usize)).collect();
        let connections = pieces
            .filter_map(|piece| piece.connection)
            .chain(exchanges.iter().map(|exchange| exchange.connection))
            .collect();
        Cutter { index, entry, exchanges, connections }
    }

    /// The smallest excerpt: the cited exchanges and connections, with the ApiVersions and
    /// SaslHandshake exchanges of those connections.
    pub(super) fn evidence(&self) -> Cut {
        let pieces = self.entry.evidence().iter();
        let connections: BTreeSet<u32> =
            pieces.filter(|piece| piece.n.is_none()).filter_map(|piece| piece.connection).collect();
        let cited: HashSet<u32> = self.exchanges.iter().map(|exchange| exchange.n).collect();
        let exchanges = self.index.exchanges().filter(|exchange| {
            cited.contains(&exchange.n)
                || HANDSHAKE_APIS.contains(&exchange.api_key())
                    && self.connections.contains(&exchange.connection)
        });
        let mut cut = Cut::new(connections, Period::ALWAYS);
        exchanges.for_each(|exchange| cut.add(&exchange));
        cut
    }

    /// The [widenings](Self::widenings) in the order in which to try them. A large one is first
    /// tried without its heavy clients, which few findings need.
    pub(super) fn candidates(&self) -> Vec<Cut> {
        let (mut first, mut later) = (Vec::new(), Vec::new());
        for cut in self.widenings() {
            match self.without_heavy_clients(&cut) {
                Some(light) => {
                    first.push(light);
                    later.push(cut);
                }
                None => first.push(cut),
            }
        }
        first.dedup_by(|a, b| a.connections == b.connections);
        first.append(&mut later);
        first
    }

    /// Drops the largest uncited client while it is heavy and the excerpt is not cheap.
    fn without_heavy_clients(&self, cut: &Cut) -> Option<Cut> {
        let (mut n_bytes, mut heavy) = (cut.n_bytes, BTreeSet::new());
        for client in self.uncited_clients(cut) {
            if n_bytes <= MAX_CHEAP_BYTES || client.n_bytes < n_bytes / HEAVY_SHARE {
                break;
            }
            n_bytes -= client.n_bytes;
            heavy.extend(client.connections);
        }
        (!heavy.is_empty()).then(|| self.without(cut, &heavy))
    }

    /// Successively larger excerpts that span the whole capture. The first has the cited
    /// connections. The next ones add the connections of the same clients, those that use the same
    /// topics, the one with the last message, which dates the end of a lasting fault, and all
    /// connections to a broker's port.
    fn widenings(&self) -> Vec<Cut> {
        let index = self.index;
        let client_id = |exchange: &Exchange| Some(index.name(exchange.client_id?));
        let mut client_ids: HashSet<&str> = self.exchanges.iter().filter_map(client_id).collect();
        let mut topics: HashSet<&str> =
            self.exchanges.iter().flat_map(|exchange| index.topics(exchange)).collect();
        if let Root::Incident(incident) = &self.entry.root {
            client_ids.extend(incident.scope.client_ids());
            topics.extend(incident.scope.topics.iter().map(String::as_str));
        }
        let mut of_clients = BTreeSet::new();
        let mut of_topics = BTreeSet::new();
        for exchange in index.exchanges() {
            if client_id(&exchange).is_some_and(|id| client_ids.contains(id)) {
                of_clients.insert(exchange.connection);
            } else if index.topics(&exchange).any(|topic| topics.contains(topic)) {
                of_topics.insert(exchange.connection);
            }
        }
        let last = index.exchanges().max_by_key(|exchange| period_of(exchange).end);
        let of_last = last.iter().map(|exchange| exchange.connection).collect();
        let steps = [self.connections.clone(), of_clients, of_topics, of_last, self.to_brokers()];
        let mut connections = BTreeSet::new();
        let mut cuts = Vec::new();
        for step in steps {
            if !step.is_subset(&connections) {
                connections.extend(step);
                cuts.push(self.cut(&connections, Period::ALWAYS));
            }
        }
        cuts
    }

    /// Shortens an excerpt so that it starts `seconds` before the evidence, or ends `seconds` after
    /// the evidence.
    pub(super) fn trimmed(&self, cut: &Cut, edge: Edge, seconds: i64) -> Cut {
        let margin = seconds * SECOND;
        let Period { start, end } = self.evidence_period();
        let period = match edge {
            Edge::Start => Period::new(start.saturating_sub(margin), cut.period.end),
            Edge::End => Period::new(cut.period.start, end.saturating_add(margin)),
        };
        self.cut(&cut.connections, period)
    }

    /// The connections of `cut` that are not cited, by client id, largest client first.
    pub(super) fn uncited_clients(&self, cut: &Cut) -> Vec<Client> {
        let mut clients: BTreeMap<Option<&str>, Client> = BTreeMap::new();
        let exchanges = cut.exchanges.iter().filter_map(|&n| self.index.exchange(n));
        for exchange in
            exchanges.filter(|exchange| !self.connections.contains(&exchange.connection))
        {
            let client_id = exchange.client_id.map(|id| self.index.name(id));
            let client = clients.entry(client_id).or_default();
            client.n_bytes += size(&exchange);
            client.connections.insert(exchange.connection);
        }
        let mut clients: Vec<_> = clients.into_values().collect();
        clients.sort_by_key(|client| Reverse(client.n_bytes));
        clients
    }

    pub(super) fn without(&self, cut: &Cut, connections: &BTreeSet<u32>) -> Cut {
        self.cut(&(&cut.connections - connections), cut.period)
    }

    /// The excerpt with the traffic of these connections during `period`.
    fn cut(&self, connections: &BTreeSet<u32>, period: Period) -> Cut {
        let wanted = HashSet::from_iter(connections.iter().copied());
        let exchanges = self.index.exchanges().filter(|exchange| {
            period.overlaps(period_of(exchange)) && wanted.contains(&exchange.connection)
        });
        // An uncited connection whose exchanges all lie outside the period is omitted, because it
        // would look like a connection on which nothing was sent.
        let is_attempt = |n: u32| {
            self.index.connection(n).is_some_and(|connection| connection.n_exchanges == 0)
                && self.index.timeline(n).is_none_or(|timeline| {
                    period.overlaps(Period::new(timeline.start, timeline.end))
                })
        };
        let kept = connections
            .iter()
            .copied()
            .filter(|&n| self.connections.contains(&n) || is_attempt(n))
            .collect();
        let mut cut = Cut::new(kept, period);
        let mut active = HashSet::default();
        for exchange in exchanges {
            cut.add(&exchange);
            active.insert(exchange.connection);
        }
        active.into_iter().for_each(|n| cut.add_connection(n));
        cut
    }

    /// The connections to the port of a broker or of a cited connection.
    fn to_brokers(&self) -> BTreeSet<u32> {
        let numbered = || self.index.numbered_connections();
        let ports: HashSet<u16> = numbered()
            .filter(|(connection, n)| connection.n_exchanges > 0 || self.connections.contains(n))
            .map(|(connection, _)| connection.server.port)
            .collect();
        let kept = numbered().filter(|(connection, _)| ports.contains(&connection.server.port));
        kept.map(|(_, n)| n).collect()
    }

    fn evidence_period(&self) -> Period {
        let incident_period = match &self.entry.root {
            Root::Incident(incident) => incident.period(),
            Root::Finding(_) => None,
        };
        let periods = self.exchanges.iter().map(period_of).chain(incident_period);
        let times = self.entry.evidence().iter().filter_map(|piece| piece.time);
        times.map(Period::at).chain(periods).reduce(Period::union).unwrap_or(Period::ALWAYS)
    }
}

/// The period from the first to the last byte of an exchange.
fn period_of(exchange: &Exchange) -> Period {
    let last = exchange.response.or(exchange.request);
    let start = exchange.time();
    Period::new(start, last.map_or(start, |message| message.last_time))
}

fn size(exchange: &Exchange) -> u64 {
    let messages = exchange.request.iter().chain(&exchange.response);
    OVERHEAD_BYTES + messages.map(|message| u64::from(message.captured)).sum::<u64>()
}
