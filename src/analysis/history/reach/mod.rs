//! Whether each client reached the brokers that it needs, reached others, failed or never tried.
//!
//! Invariant: a port that several brokers advertise identifies none of them, and a missing attempt
//! is certain only if the capture would have shown it.

mod failed;
mod misrouted;
mod rejections;
mod served;
mod untried;
mod wrong_node;

use std::{
    collections::{BTreeMap, BTreeSet},
    net::IpAddr,
};

use foldhash::HashMap;

pub(crate) use rejections::{LeaderHistory, LeaderUpdate, Rejections};
pub(crate) use served::Served;

use super::{
    History,
    endings::TcpConnection,
    fields::fields,
    is_redirect,
    offsets::ClientKey,
    topology::{Listener, MetadataSnapshot, Node, canonical},
};
use crate::protocol::schema::{ApiKey, Direction};
use crate::source::session::{Endpoint, Exchange};

/// The brokers that the clients reached and missed.
pub(crate) struct Reach<'a> {
    /// The brokers that clients reached.
    pub(crate) served: Served<'a>,
    /// The brokers that clients needed and did not reach.
    pub(crate) misses: Vec<Miss<'a>>,
    /// The requests that a broker rejected as not the leader, apart from those in `misses`.
    pub(crate) rejections: Rejections<'a>,
}

/// Brokers that a client did not reach at their advertised addresses.
pub(crate) struct Miss<'a> {
    /// A Metadata exchange that gave the client the addresses.
    pub(crate) listing: Exchange,
    /// Never empty. For failed attempts, the brokers that the attempts may have been meant for.
    pub(crate) listeners: Vec<Listener>,
    pub(crate) kind: MissKind<'a>,
}

pub(crate) enum MissKind<'a> {
    /// Connections to one address were refused or timed out. Meanwhile the broker may have served
    /// other hosts `elsewhere`, under the same name.
    Failed { attempts: Vec<&'a TcpConnection<'a>>, elsewhere: BTreeSet<Endpoint> },
    /// The brokers advertise one address, and the broker that answered there rejected requests.
    SharedAddress { rejected: Vec<Exchange> },
    /// The brokers' host names led the client to another broker, which rejected its requests.
    ReachedAnother { rejected: Vec<Exchange> },
    /// The client kept looking the brokers up, and the capture has no connection to them.
    NeverTried {
        lookups: Vec<Exchange>,
        /// Whether a capture filter, or the place of the capture, could hide such a connection.
        may_be_filtered: bool,
    },
}

impl<'a> Reach<'a> {
    pub(super) fn of(history: &History<'a>) -> Reach<'a> {
        let served = Served::of(history);
        let clients = Clients::of(history);
        let index = history.index;
        let is_rejected =
            |sent: &Exchange| index.sent_errors(sent).iter().copied().any(is_redirect);
        let rejected: Vec<_> = index.exchanges().filter(is_rejected).collect();
        let mut rejections = rejections::collect(history, &rejected);
        let mut misses = failed::find(history, &served, &clients);
        misses.extend(misrouted::find(history, &served, &clients, &rejected, &mut rejections));
        misses.extend(wrong_node::find(history, &served, &clients));
        misses.extend(untried::find(history, &served, &clients));
        Reach { served, misses, rejections }
    }
}

/// The connections and Metadata responses of each client, in time order.
struct Clients<'h, 'a> {
    connections: BTreeMap<ClientKey<'a>, Vec<&'a TcpConnection<'a>>>,
    /// An attempt has no client id, so it is matched with the Metadata that its host received.
    snapshots: HashMap<IpAddr, Vec<&'h MetadataSnapshot>>,
    history: &'h History<'a>,
}

impl<'h, 'a> Clients<'h, 'a> {
    fn of(history: &'h History<'a>) -> Self {
        let mut connections: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for connection in
            history.endings.direct_connections().into_iter().filter(|it| !it.is_relayed)
        {
            if let Some(first) = connection.exchanges().find(|first| first.request.is_some()) {
                let client = ClientKey::of(history.index, &first);
                connections.entry(client).or_default().push(connection);
            }
        }
        let mut snapshots: HashMap<_, Vec<_>> = HashMap::default();
        for snapshot in &history.topology.snapshots {
            snapshots.entry(snapshot.client).or_default().push(snapshot);
        }
        Clients { connections, snapshots, history }
    }

    /// The Metadata responses to the client that sent `exchange`.
    fn snapshots_of(&self, exchange: &Exchange) -> impl Iterator<Item = &'h MetadataSnapshot> {
        let index = self.history.index;
        let client = ClientKey::of(index, exchange);
        let host = index.connection(exchange.connection).map(|info| canonical(info.client.addr));
        let of_host = host.and_then(|host| self.snapshots.get(&host)).into_iter().flatten();
        of_host.copied().filter(move |snapshot| ClientKey::of(index, &snapshot.exchange) == client)
    }

    /// The first Metadata exchange that listed all `brokers` to the client that sent `exchange`, and
    /// their listeners in it.
    fn listing(
        &self,
        exchange: &Exchange,
        brokers: &BTreeSet<Node>,
    ) -> Option<(Exchange, Vec<Listener>)> {
        self.snapshots_of(exchange).find_map(|snapshot| {
            let listeners = brokers.iter().map(|&node| snapshot.listener(node).cloned());
            let listeners: Vec<_> = listeners.collect::<Option<_>>()?;
            (!listeners.is_empty()).then_some((snapshot.exchange, listeners))
        })
    }
}

/// The broker that a successful FindCoordinator exchange names.
fn named_coordinator(history: &History<'_>, exchange: &Exchange) -> Option<Node> {
    if exchange.api_key() != ApiKey::FIND_COORDINATOR
        || !history.index.sent_errors(exchange).is_empty()
    {
        return None;
    }
    let response = fields(history.session, exchange, Direction::Response)?;
    let id = response.rows("Coordinators").next().unwrap_or(&response).int("NodeId")?;
    Some(Node { cluster: history.topology.cluster_of(exchange), id })
}
