//! Finds the requests that were meant for one broker and reached another.
//!
//! If Metadata has only ever named broker 1 as the leader of a partition, and broker 0 keeps
//! rejecting a new client's requests for it, then broker 1's host name leads that client to broker 0.

use std::collections::{BTreeMap, BTreeSet};

use foldhash::{HashMap, HashSet};

use super::{Clients, LeaderHistory, Miss, MissKind, Rejections, Served, named_coordinator};
use crate::analysis::history::{
    History,
    endings::TcpConnection,
    offsets::ClientKey,
    periods::Period,
    retries::{Resolution, outlasts_retries},
    topology::{Listener, Node, TopicPartition, canonical_server},
};
use crate::protocol::schema::{
    ApiProperty,
    error_codes::{COORDINATOR_LOAD_IN_PROGRESS, NOT_COORDINATOR},
};
use crate::source::session::{Endpoint, Exchange};

/// A request that was rejected by a server which was never seen to be the right broker for it.
struct Stray {
    exchange: Exchange,
    intended: Node,
    /// Whether the client cannot be acting on what it learned before the capture.
    is_informed: bool,
    /// Whether the server is known not to be the intended broker.
    is_other_broker: bool,
}

type Strays<'a> = BTreeMap<(ClientKey<'a>, Endpoint), Vec<Stray>>;

/// Returns the misses among the `rejected` requests, and removes them from `rejections`.
pub(super) fn find<'a>(
    history: &History<'a>,
    served: &Served<'a>,
    clients: &Clients<'_, 'a>,
    rejected: &[Exchange],
    rejections: &mut Rejections<'a>,
) -> Vec<Miss<'a>> {
    let search = Search { history, served, clients };
    let is_shared = |exchange: &Exchange| {
        history.topology.shared_listeners(canonical_server(exchange.server())).is_some()
    };
    let mut strays = Strays::new();
    for ((client, partition), leaders) in rejections.iter_mut() {
        // A client cannot choose among brokers that share an address.
        leaders.rejected.retain(|exchange| !is_shared(exchange));
        for stray in search.partition_strays(*client, partition, leaders) {
            let server = canonical_server(stray.exchange.server());
            strays.entry((*client, server)).or_default().push(stray);
        }
    }
    search.add_coordinator_strays(rejected, &mut strays);
    let mut misses: Vec<_> = strays
        .into_iter()
        .filter_map(|((client, server), strays)| search.miss(client, server, strays))
        .collect();
    let mut explained = HashSet::default();
    for miss in &misses {
        if let MissKind::ReachedAnother { rejected } = &miss.kind {
            explained.extend(rejected.iter().map(|exchange| exchange.n));
        }
    }
    for leaders in rejections.values_mut() {
        leaders.rejected.retain(|exchange| !explained.contains(&exchange.n));
    }
    misses.extend(shared_addresses(history, rejected));
    misses
}

struct Search<'h, 'a> {
    history: &'h History<'a>,
    served: &'h Served<'a>,
    clients: &'h Clients<'h, 'a>,
}

impl<'a> Search<'_, 'a> {
    fn partition_strays(
        &self,
        client: ClientKey<'a>,
        partition: &TopicPartition,
        leaders: &LeaderHistory,
    ) -> Vec<Stray> {
        let states = self.history.topology.partitions.get(partition).into_iter().flatten();
        let told = leaders.updates.iter().filter_map(|update| update.leader);
        let ever: BTreeSet<i64> = states.map(|state| state.row.leader).chain(told).collect();
        let is_new = self.connections(client).iter().all(|connection| connection.info.from_start);
        let strays = leaders.rejected.iter().filter_map(|&exchange| {
            let n_known = leaders.updates.partition_point(|update| update.time <= exchange.time());
            let update = leaders.updates.get(n_known.checked_sub(1)?)?;
            let intended = Node { cluster: partition.topic.instance.cluster, id: update.leader? };
            let may_have_led = self
                .answering_broker(&exchange)
                .map_or(ever.len() > 1, |node| ever.contains(&node.id))
                || self.history.offsets().has_served(&exchange, partition, Period::ALWAYS);
            (!may_have_led)
                .then(|| self.stray(exchange, intended, is_new || update.epoch == Some(0)))
        });
        strays.collect()
    }

    /// Adds the requests that a server rejected although FindCoordinator always named one broker. A
    /// server that has acted as the client's coordinator is not the wrong one.
    fn add_coordinator_strays(&self, rejected: &[Exchange], strays: &mut Strays<'a>) {
        let index = self.history.index;
        let mut coordinators = HashMap::default();
        for &exchange in rejected {
            let client = ClientKey::of(index, &exchange);
            if index.sent_errors(&exchange).contains(&NOT_COORDINATOR)
                && index.connection(exchange.connection).is_some_and(|info| info.from_start)
                && let Some((named_at, intended)) = *coordinators
                    .entry((client, exchange.server()))
                    .or_insert_with(|| self.sole_coordinator(client, exchange.server()))
                && named_at <= exchange.time()
            {
                let stray = self.stray(exchange, intended, true);
                let server = canonical_server(exchange.server());
                let of_path = strays.entry((client, server)).or_default();
                of_path.extend(stray.is_other_broker.then_some(stray));
            }
        }
    }

    /// When the client was first told of its only coordinator; `None` if `server` acted as one too.
    fn sole_coordinator(&self, client: ClientKey<'a>, server: Endpoint) -> Option<(i64, Node)> {
        let sent = || self.connections(client).iter().flat_map(|connection| connection.exchanges());
        let codes = |exchange: &Exchange| self.history.index.sent_errors(exchange);
        let refused = sent().filter(|exchange| codes(exchange).contains(&NOT_COORDINATOR));
        let apis = BTreeSet::from_iter(refused.map(|exchange| exchange.api_key()));
        let mut answers = sent().filter(|it| it.server() == server && apis.contains(&it.api_key()));
        if answers.any(|it| it.is_accepted() || codes(&it).contains(&COORDINATOR_LOAD_IN_PROGRESS))
        {
            return None;
        }
        let named =
            sent().filter_map(|it| Some((it.time(), named_coordinator(self.history, &it)?)));
        let named = Vec::from_iter(named);
        named.iter().copied().min().filter(|(_, first)| named.iter().all(|(_, node)| node == first))
    }

    fn stray(&self, exchange: Exchange, intended: Node, is_informed: bool) -> Stray {
        let server = canonical_server(exchange.server());
        let is_other_broker = match self.answering_broker(&exchange) {
            Some(node) => node != intended,
            None => self.served.elsewhere(intended, server, exchange.time()).next().is_some(),
        };
        Stray { exchange, intended, is_informed, is_other_broker }
    }

    fn miss(
        &self,
        client: ClientKey<'a>,
        server: Endpoint,
        mut strays: Vec<Stray>,
    ) -> Option<Miss<'a>> {
        let intended = |strays: &[Stray]| -> BTreeSet<Node> {
            strays.iter().map(|stray| stray.intended).collect()
        };
        // A client that takes the work of several brokers to one address, and none to any other,
        // needs no further proof.
        let mut others = self.connections(client).iter().filter(|other| other.server() != server);
        let is_funnelled = intended(&strays).len() > 1
            && others.all(|other| {
                other.exchanges().all(|sent| sent.api_key().is(ApiProperty::AnyBroker))
            });
        strays.retain(|stray| is_funnelled || stray.is_informed && stray.is_other_broker);
        let (listing, listeners) =
            self.clients.listing(&strays.first()?.exchange, &intended(&strays))?;
        // Name resolution chooses the IP address, but not the port.
        let is_name = |at: &Listener| at.address.is_none() && at.port == server.port;
        let rejected = persistent(strays.iter().map(|stray| stray.exchange).collect())?;
        let kind = MissKind::ReachedAnother { rejected };
        let is_shared = self.history.topology.shared_listeners(server).is_some();
        (listeners.iter().all(is_name) && !is_shared).then_some(Miss { listing, listeners, kind })
    }

    fn answering_broker(&self, exchange: &Exchange) -> Option<Node> {
        self.history.topology.broker_of(exchange.connection, exchange.server(), exchange.time())
    }

    fn connections(&self, client: ClientKey<'a>) -> &[&'a TcpConnection<'a>] {
        self.clients.connections.get(&client).map_or(&[], Vec::as_slice)
    }
}

/// Sharing an address is no fault by itself, since a proxy can route each request by its content.
fn shared_addresses<'a>(
    history: &History<'a>,
    rejected: &[Exchange],
) -> impl Iterator<Item = Miss<'a>> {
    let mut shared = BTreeMap::new();
    for &exchange in rejected {
        let server = canonical_server(exchange.server());
        if let Some((snapshot, listeners)) = history.topology.shared_listeners(server) {
            let address = listeners.first().map(ToString::to_string);
            let (.., rejected) = shared.entry(address).or_insert((snapshot, listeners, Vec::new()));
            rejected.push(exchange);
        }
    }
    shared.into_values().filter_map(|(snapshot, listeners, rejected)| {
        Some(Miss {
            kind: MissKind::SharedAddress { rejected: persistent(rejected)? },
            listing: snapshot.exchange,
            listeners: listeners.into_iter().cloned().collect(),
        })
    })
}

/// The distinct requests in time order, if their rejection outlasts a leader change.
fn persistent(mut rejected: Vec<Exchange>) -> Option<Vec<Exchange>> {
    rejected.sort_by_key(|exchange| (exchange.time(), exchange.n));
    rejected.dedup_by_key(|exchange| exchange.n);
    let elapsed = rejected.last()?.time().saturating_sub(rejected.first()?.time());
    outlasts_retries(rejected.iter().map(Exchange::time), elapsed, Resolution::Unresolved)
        .then_some(rejected)
}
