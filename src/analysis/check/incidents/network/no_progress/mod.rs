//! `no-progress`: a client got nothing done, or keeps giving up. It states the outcome and needs no
//! cause; an incident that names one absorbs it.
//!
//! Invariant: it is a warning only if the packets show a failure.

mod failed_connections;
mod lookups;
mod replacements;
mod timeouts;

use foldhash::{HashMap, HashSet};

use super::connections::{TcpConnection, canonical};
use crate::analysis::check::incidents::{
    incident::Incident,
    traffic::{ClientKey, Traffic},
};
use crate::protocol::event::SECOND;
use crate::source::session::{Endpoint, Exchange};

/// How long a client must get nothing done. That is several retries at the longest default backoff
/// of Java's clients, and more than any client needs to start.
const MIN_DURATION: i64 = 5 * SECOND;

pub(super) fn detect(traffic: &Traffic<'_>) -> Vec<Incident> {
    let connections = traffic.endings.attempts();
    let progress = Progress::of(traffic, &connections);
    let mut incidents = failed_connections::detect(traffic, &connections, &progress);
    let in_use =
        connections.iter().filter(|it| it.is_established()).map(|it| it.server()).collect();
    // Several outages together can explain most of the attempts, although none does alone.
    incidents.retain(|incident| {
        let attempts = &incident.explained_connections;
        attempts.iter().filter(|&&n| met_outage(traffic, n, &in_use)).count() * 2 <= attempts.len()
    });
    incidents.extend(timeouts::detect(traffic, &connections));
    incidents.extend(lookups::detect(traffic, &progress));
    incidents
}

/// Whether attempt `n` failed at a listener of a broker that was down. Another port of its host counts
/// as its listener if it is `in_use`; otherwise the client may have dialled the wrong port.
fn met_outage(traffic: &Traffic<'_>, n: u32, in_use: &HashSet<Endpoint>) -> bool {
    let Some(attempt) = traffic.endings.connection(n).filter(|it| it.never_connected()) else {
        return false;
    };
    let dialled = attempt.server();
    let is_same_broker = |server: &Endpoint| {
        *server == dialled || server.addr == dialled.addr && in_use.contains(&dialled)
    };
    traffic.history.brokers().outages.iter().any(|outage| {
        (outage.start..outage.period().end).contains(&attempt.tcp.start)
            && outage.servers.iter().any(is_same_broker)
    })
}

/// How far a connection or a client got.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
enum Stage {
    #[default]
    Unanswered,
    /// It got answers that cannot be read, which may only be those to its bootstrap.
    Encrypted,
    /// Only start-up requests, such as Metadata, were answered.
    Starting,
    /// It did work, or may have done so in bytes that were not captured.
    Working,
}

/// The furthest stage of each client, and of each host under an empty client id.
struct Progress<'a>(HashMap<ClientKey<'a>, Stage>);

impl<'a> Progress<'a> {
    fn of(traffic: &Traffic<'a>, connections: &[&TcpConnection<'_>]) -> Progress<'a> {
        let mut stages = HashMap::default();
        for connection in connections {
            let stage = stage_of(connection);
            // Other traffic, such as the ssh session of the capture, says nothing about Kafka.
            if stage == Stage::Unanswered || !connection.is_kafka {
                continue;
            }
            let client = client_of(traffic, connection);
            for key in [client, ClientKey { id: "", ..client }, source_of(connection)] {
                let furthest = stages.entry(key).or_default();
                *furthest = stage.max(*furthest);
            }
        }
        Progress(stages)
    }

    /// A client that is told `localhost` continues from 127.0.0.1, if a port is forwarded there.
    fn stage(&self, client: ClientKey<'a>) -> Stage {
        let local = ClientKey { address: Some([127, 0, 0, 1].into()), ..client };
        let keys = [Some(client), (!client.id.is_empty()).then_some(local)];
        keys.iter().flatten().filter_map(|key| self.0.get(key)).copied().max().unwrap_or_default()
    }
}

/// The client of a connection, with its [`canonical`] address.
fn client_of<'a>(traffic: &Traffic<'a>, connection: &TcpConnection<'_>) -> ClientKey<'a> {
    let client = connection.client(traffic);
    ClientKey { address: client.address.map(canonical), ..client }
}

/// Any client at the source address of a connection, which is the proxy's if it has a PROXY header.
fn source_of(connection: &TcpConnection<'_>) -> ClientKey<'static> {
    ClientKey { id: "", address: Some(connection.host()) }
}

fn stage_of(connection: &TcpConnection<'_>) -> Stage {
    // A write with `acks=0` gets no response.
    let has_written = || connection.exchanges().any(|it| it.api.is_some() && !it.answered);
    if connection.ending.failure.is_some() {
        Stage::Unanswered
    } else if connection.has_failed_tls() || connection.last_heard().is_none() && !has_written() {
        let is_unseen = connection.tcp.is_one_sided || connection.info.counts.b.lost > 0;
        if is_unseen { Stage::Working } else { Stage::Unanswered }
    } else if connection.info.n_exchanges == 0 {
        Stage::Encrypted
    } else if connection.exchanges().all(|it| is_start_up(&it)) {
        Stage::Starting
    } else {
        Stage::Working
    }
}

fn is_start_up(exchange: &Exchange) -> bool {
    exchange.api.is_some() && exchange.api_key().is_start_up()
}
